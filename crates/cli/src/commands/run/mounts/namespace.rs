//! Moves this process into a private mount namespace that has the lab at `/opt/cloudhsm`.

use std::{
    env,
    fs::{self, File},
    io,
    os::{fd::AsRawFd, unix::fs::symlink},
    path::{Path, PathBuf},
    process::Command,
};

use dojo_store::paths::directory_of;
use nix::{
    mount::{MsFlags, mount},
    sched::{CloneFlags, unshare},
};
use rustix::{
    fs::{Access, access},
    process::{getegid, geteuid},
};

use super::CLIENT;

const NONE: Option<&str> = None;

pub(crate) struct Mounts {
    /// The real `/opt`, if it had to be covered to add a mount point.
    covered: Option<Covered>,
}

struct Covered {
    original: File,
    /// What the stand-in for the directory started with.
    entries: Vec<PathBuf>,
}

impl Mounts {
    /// Moves new entries to the real `/opt`, since they'd disappear with the namespace.
    pub(super) fn keep_new_entries(self) -> io::Result<()> {
        let Some(Covered { original, entries }) = self.covered else {
            return Ok(());
        };
        let mut added = list(directory_of(Path::new(CLIENT)))?;
        added.retain(|path| !entries.contains(path));
        if added.is_empty() {
            return Ok(());
        }
        // `mv` preserves owners, times, and links across file systems. It gets the hidden directory
        // as its standard input.
        let mut command = Command::new("mv");
        command.args(added).arg("/proc/self/fd/0/").stdin(original);
        let status = command.status()?;
        let failure = || io::Error::other(format!("mv ended with {status}"));
        status.success().then_some(()).ok_or_else(failure)
    }
}

fn list(directory: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(directory)?
        .map(|entry| Ok(entry?.path()))
        .collect()
}

/// Shows the contents of `client` at `/opt/cloudhsm`, and hides `~/.aws` from programs that lose
/// their environment variables. The process must have only one thread.
pub(super) fn enter(client: &Path) -> io::Result<Mounts> {
    let target = Path::new(CLIENT);
    let entries = fs::read_dir(client)?;
    let is_writable = access(directory_of(target), Access::WRITE_OK).is_ok();
    unshare_mounts()?;
    // Without this, root's mounts could propagate to the rest of the system.
    mount(NONE, "/", NONE, MsFlags::MS_REC | MsFlags::MS_SLAVE, NONE)?;

    let covered = (!target.is_dir())
        .then(|| add_mount_point(target, is_writable))
        .transpose()?;
    // A working directory would otherwise stay in the client that's about to be hidden.
    let hidden_directory = env::current_dir()
        .ok()
        .filter(|directory| directory.starts_with(target));
    cover(target)?;
    // Unlike a bind mount, links leave each of the lab's files with one canonical path.
    for entry in entries {
        let entry = entry?;
        symlink(entry.path(), target.join(entry.file_name()))?;
    }
    if let Some(directory) = hidden_directory {
        env::set_current_dir(directory)?;
    }

    if let Some(settings) = env::home_dir().map(|home| home.join(".aws"))
        && settings.is_dir()
    {
        cover(&settings)?;
    }
    Ok(Mounts { covered })
}

/// Root doesn't need a user namespace, and would lose access to other users' files in one. Other
/// users keep their IDs, so they have no capabilities once they start a program.
fn unshare_mounts() -> io::Result<()> {
    if unshare(CloneFlags::CLONE_NEWNS).is_ok() {
        return Ok(());
    }
    let user = geteuid().as_raw();
    let group = getegid().as_raw();
    unshare(CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS)?;
    fs::write("/proc/self/setgroups", "deny")?;
    fs::write("/proc/self/uid_map", format!("{user} {user} 1"))?;
    fs::write("/proc/self/gid_map", format!("{group} {group} 1"))
}

/// Replaces the parent of `target` with a directory that has the same entries plus `target`.
fn add_mount_point(target: &Path, is_writable: bool) -> io::Result<Covered> {
    let parent = directory_of(target);
    let handle = File::open(parent)?;
    let original = PathBuf::from(format!("/proc/self/fd/{}", handle.as_raw_fd()));
    cover(parent)?;
    fs::create_dir(target)?;

    for entry in fs::read_dir(original)? {
        let entry = entry?;
        let copy = parent.join(entry.file_name());
        let kind = entry.file_type()?;
        if copy == target {
            continue;
        }
        if kind.is_symlink() {
            symlink(fs::read_link(entry.path())?, &copy)?;
            continue;
        }
        if kind.is_dir() {
            fs::create_dir(&copy)?;
        } else {
            File::create(&copy)?;
        }
        let flags = MsFlags::MS_BIND | MsFlags::MS_REC;
        mount(Some(&entry.path()), &copy, NONE, flags, NONE)?;
    }

    if !is_writable {
        let flags = MsFlags::MS_REMOUNT | MsFlags::MS_BIND | MsFlags::MS_RDONLY;
        mount(NONE, parent, NONE, flags, NONE)?;
    }
    Ok(Covered {
        original: handle,
        entries: list(parent)?,
    })
}

/// Mounts an empty directory over `path`.
fn cover(path: &Path) -> io::Result<()> {
    let tmpfs = Some("tmpfs");
    Ok(mount(
        tmpfs,
        path,
        tmpfs,
        MsFlags::empty(),
        Some("mode=755"),
    )?)
}
