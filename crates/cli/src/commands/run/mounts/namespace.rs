//! Moves this process into a private mount namespace that has the lab at `/opt/cloudhsm`.

use std::{
    env,
    fs::{self, File},
    io,
    os::{fd::AsRawFd, unix::fs::symlink},
    path::{Path, PathBuf},
};

use dojo_store::paths::directory_of;
use nix::{
    mount::{MsFlags, mount},
    sched::{CloneFlags, unshare},
};
use rustix::process::{getegid, geteuid};

use super::CLIENT;

const NONE: Option<&str> = None;

/// Shows the contents of `client` at `/opt/cloudhsm`, and hides `~/.aws` from programs that lose
/// their environment variables. The process must have only one thread.
pub(super) fn enter(client: &Path) -> io::Result<()> {
    let entries = fs::read_dir(client)?;
    unshare_mounts()?;
    // Without this, root's mounts could propagate to the rest of the system.
    mount(NONE, "/", NONE, MsFlags::MS_REC | MsFlags::MS_SLAVE, NONE)?;

    let target = Path::new(CLIENT);
    if !target.is_dir() {
        add_mount_point(target)?;
    }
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

    match env::home_dir().map(|home| home.join(".aws")) {
        Some(settings) if settings.is_dir() => cover(&settings),
        _ => Ok(()),
    }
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
fn add_mount_point(target: &Path) -> io::Result<()> {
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

    // A new entry would disappear with the namespace, so make creating one an error.
    let flags = MsFlags::MS_REMOUNT | MsFlags::MS_BIND | MsFlags::MS_RDONLY;
    Ok(mount(NONE, parent, NONE, flags, NONE)?)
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
