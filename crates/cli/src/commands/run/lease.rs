//! Keeps a lab's directory for as long as any run uses its configuration.
//!
//! A state file links to one configuration directory, so runs that share the file also share the
//! first one's. Take and end a lease only while the state file is locked.

use std::{
    fs::File,
    io,
    path::{Path, PathBuf},
};

use dojo_store::client_directory::ClientDirectory;

/// Marks a directory as a temporary lab. Each run that uses the lab has a shared lock on this file.
const MARKER: &str = "hsm-dojo-run.lock";

pub(super) struct Lease {
    marker: File,
    pub root: PathBuf,
    pub etc: ClientDirectory,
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

    /// Returns `true` if no other run has a lease.
    pub(super) fn end(&self) -> bool {
        let is_last = self.marker.try_lock().is_ok();
        let _ = self.marker.unlock();
        is_last
    }
}
