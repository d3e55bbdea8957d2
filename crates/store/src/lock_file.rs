//! Lock files that sit next to a state file.
//!
//! The operating system releases a lock as soon as its process exits, even if the process was
//! killed, hasn't been reaped yet, or ran in another container.
//!
//! To show that it's running, each process locks `.NAME.hsm-dojo-NUMBER`, where `NUMBER` is the
//! lowest one available. These numbers are used instead of process IDs so that identical runs
//! produce identical state files.

use std::{
    fs::{self, File, Metadata, OpenOptions, Permissions, TryLockError},
    io,
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::{Path, PathBuf},
};

/// The permissions of every lock file, regardless of the umask.
///
/// Anyone who can use the state file must be able to lock it, and NFS can only lock a file that's
/// open for writing. Lock files are empty, so there's no data to protect.
const LOCK_FILE_MODE: u32 = 0o666;

/// An exclusive lock, released on drop.
#[derive(Debug)]
pub(super) struct LockFile {
    path: PathBuf,
    file: File,
    /// The open file's device and inode.
    id: (u64, u64),
    /// Whether the lock file existed before this process opened it.
    pub already_existed: bool,
}

impl LockFile {
    /// Locks the file at `path`, creating it if needed. Returns `None` if it's already locked.
    pub(crate) fn try_acquire(path: &Path) -> io::Result<Option<Self>> {
        loop {
            let lock = Self::open(path)?;
            match lock.file.try_lock() {
                Ok(()) if lock.is_linked() => return Ok(Some(lock)),
                Ok(()) => {}
                Err(TryLockError::WouldBlock) => return Ok(None),
                Err(TryLockError::Error(error)) => return Err(error),
            }
        }
    }

    /// Locks the file at `path`, creating it if needed. Blocks until the lock is available.
    pub(crate) fn acquire(path: &Path) -> io::Result<Self> {
        loop {
            let lock = Self::open(path)?;
            lock.file.lock()?;
            if lock.is_linked() {
                return Ok(lock);
            }
        }
    }

    fn open(path: &Path) -> io::Result<Self> {
        let open = |create| {
            OpenOptions::new()
                .write(true)
                .create(create)
                .truncate(false)
                .open(path)
        };
        let (opened, already_existed) = match open(false) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => (open(true), false),
            opened => (opened, true),
        };

        // Another user may have created the file with stricter permissions. On a local disk, read
        // access is enough to lock it.
        let file = opened.or_else(|error| match error.kind() {
            io::ErrorKind::PermissionDenied => File::open(path).map_err(|_| error),
            _ => Err(error),
        })?;
        let metadata = file.metadata()?;
        if metadata.mode() & 0o777 != LOCK_FILE_MODE {
            // This fails harmlessly if another user owns the file.
            let _ = file.set_permissions(Permissions::from_mode(LOCK_FILE_MODE));
        }

        Ok(Self {
            path: path.to_owned(),
            file,
            id: file_id(&metadata),
            already_existed,
        })
    }

    /// Returns `true` if the path still refers to the open file. A lock on a deleted file is
    /// useless, because another process can create and lock a new file at the same path.
    fn is_linked(&self) -> bool {
        fs::metadata(&self.path).is_ok_and(|on_disk| file_id(&on_disk) == self.id)
    }

    /// Deletes the lock file. The lock itself is held until `self` is dropped.
    pub(crate) fn remove(&self) {
        let _ = fs::remove_file(&self.path);
    }
}

fn file_id(metadata: &Metadata) -> (u64, u64) {
    (metadata.dev(), metadata.ino())
}

impl Drop for LockFile {
    fn drop(&mut self) {
        // Closing the file isn't enough if the process has forked in the meantime, because the
        // child's copy of the descriptor would keep the lock held.
        let _ = self.file.unlock();
    }
}

/// Returns `true` if a process holds the lock at `path`, or if the check fails.
///
/// If the lock file exists but is unlocked, a killed process left it behind, so it's deleted.
pub(super) fn is_locked(path: &Path) -> bool {
    if !path.exists() {
        return false;
    }
    match LockFile::try_acquire(path) {
        Ok(Some(stale)) => {
            stale.remove();
            false
        }
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lock_is_exclusive_until_its_file_is_removed() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("lock");
        assert!(!is_locked(&path));

        let first = LockFile::try_acquire(&path).unwrap().unwrap();
        assert!(is_locked(&path));
        assert!(!first.already_existed);
        assert!(LockFile::try_acquire(&path).unwrap().is_none());

        first.remove();
        let second = LockFile::acquire(&path).unwrap();
        assert!(!first.is_linked());
        assert!(second.is_linked());

        drop(second);
        assert!(LockFile::acquire(&path).unwrap().already_existed);
        assert!(!is_locked(&path));
        assert!(!path.exists());
    }

    #[test]
    fn lock_is_released_even_if_its_descriptor_was_copied() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("lock");
        let lock = LockFile::acquire(&path).unwrap();
        let _inherited = lock.file.try_clone().unwrap();
        drop(lock);
        assert!(LockFile::try_acquire(&path).unwrap().is_some());
    }

    #[test]
    fn lock_file_is_made_writable_by_everyone() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("lock");
        fs::write(&path, "").unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
        LockFile::acquire(&path).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().mode() & 0o777, 0o666);
    }
}
