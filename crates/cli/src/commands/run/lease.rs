//! Keeps a lab's directory for as long as any run uses its configuration.
//!
//! A state file links to one configuration directory, so runs that share the file also share the
//! first one's. Take and end a lease only while the state file is locked.

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
};

use dojo_store::{
    FileLock, State, StateFile, client_directory::ClientDirectory, installation::path_error,
    paths::directory_of,
};

use crate::failure::Failure;

/// How the name of each of the PKCS #11 library's logs starts.
const LOG_PREFIX: &str = "cloudhsm-pkcs11.log";

/// Marks a directory as a temporary lab. Each run that uses the lab has a shared lock on this file.
const MARKER: &str = "hsm-dojo-run.lock";

pub(super) struct Lease {
    marker: File,
    pub root: PathBuf,
    etc: ClientDirectory,
}

impl Lease {
    /// Lets other runs take a lease on the lab at `root`.
    pub(super) fn offer(root: &Path) -> io::Result<()> {
        File::create(root.join(MARKER)).map(drop)
    }

    /// Returns `None` if `etc` isn't in a lab that offers leases, such as one from `install`.
    pub(super) fn take(etc: ClientDirectory) -> Option<Self> {
        let root = etc.path().ancestors().nth(2)?.to_owned();
        let marker = File::open(root.join(MARKER)).ok()?;
        marker.lock_shared().ok()?;
        Some(Self { marker, root, etc })
    }

    /// Returns `true` if no other run has a lease. In that case, the configuration is saved in the
    /// state file, the library's log is put next to that file, and the lab can be deleted.
    pub(super) fn end(&self, file: &StateFile, lock: &FileLock) -> Result<bool, Failure> {
        let is_last = self.marker.try_lock().is_ok();
        let _ = self.marker.unlock();
        if !is_last {
            return Ok(false);
        }
        if let Some(mut state) = lock.read()?
            && self.etc.is_linked_from(file.path(), Some(&state))
            && let State::World(shared) = &mut state
        {
            self.etc.import(&mut shared.world);
            shared.installation = None;
            lock.save(&state)?;
        }
        let directory = directory_of(file.path());
        self.append_logs_to(directory)
            .map_err(|error| path_error(directory, &error.to_string()))?;
        Ok(true)
    }

    /// Adds each log to the end of the file with the same name in `directory`.
    fn append_logs_to(&self, directory: &Path) -> io::Result<()> {
        let logs = fs::read_dir(self.etc.path().with_file_name("run"));
        for log in logs.into_iter().flatten().flatten() {
            if log.file_name().to_string_lossy().starts_with(LOG_PREFIX) {
                let copy = directory.join(log.file_name());
                let mut copy = File::options().create(true).append(true).open(copy)?;
                io::copy(&mut File::open(log.path())?, &mut copy)?;
            }
        }
        Ok(())
    }
}
