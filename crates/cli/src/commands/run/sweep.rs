//! Removes the labs that killed runs have left in the temporary directory.
//!
//! A run locks its lab's directory, and the operating system releases the lock however the run ends.

use std::{
    env,
    ffi::OsString,
    fs::{self, File},
    io,
    os::unix::{
        ffi::{OsStrExt, OsStringExt},
        fs::MetadataExt,
    },
    path::{Path, PathBuf},
};

use dojo_store::{StateFile, client_directory::ClientDirectory};
use rustix::process::geteuid;

use super::lease::Lease;
use crate::failure::Failure;

/// How the name of every lab's directory starts.
pub(super) const PREFIX: &str = "hsm-dojo-";

/// Marks a directory as a lab that its run has locked. It holds the path from `--state`, if any.
const MARKER: &str = "claimed";

/// Protects the lab at `root` for as long as the returned file is open.
pub(super) fn claim(root: &Path, kept_state: Option<&Path>) -> io::Result<File> {
    let directory = File::open(root)?;
    directory.lock_shared()?;
    let state = kept_state.map(|path| path.as_os_str().as_bytes());
    fs::write(root.join(MARKER), state.unwrap_or_default())?;
    Ok(directory)
}

/// Errors are ignored, since they aren't this run's, and the next run will try again.
pub(super) fn remove_abandoned_labs() {
    let entries = env::temp_dir().canonicalize().and_then(fs::read_dir);
    for entry in entries.into_iter().flatten().flatten() {
        let is_own = |it: fs::Metadata| it.is_dir() && it.uid() == geteuid().as_raw();
        let root = entry.path();
        if entry.file_name().as_bytes().starts_with(PREFIX.as_bytes())
            && entry.metadata().is_ok_and(is_own)
            && let Ok(state) = fs::read(root.join(MARKER))
            && let Ok(directory) = File::open(&root)
            && directory.try_lock().is_ok()
        {
            let state = PathBuf::from(OsString::from_vec(state));
            if !state.is_file() || release(&root, &state).is_ok_and(|is_unused| is_unused) {
                let _ = fs::remove_dir_all(root);
            }
        }
    }
}

/// Moves the lab's configuration into the state file that it belongs to, as its run would have.
/// Returns `false` if another run is still using it.
fn release(root: &Path, state: &Path) -> Result<bool, Failure> {
    let file = StateFile::open(state)?.recent_records_only();
    let lock = file.lock()?;
    let etc = ClientDirectory::find(file.path(), lock.read()?.as_ref(), None);
    let lease = etc.filter(|etc| etc.path().starts_with(root));
    lease
        .and_then(Lease::take)
        .map_or(Ok(true), |lease| lease.end(&file, &lock))
}
