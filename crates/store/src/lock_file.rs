//! Lock files that sit next to a state file.
//!
//! The operating system releases a lock as soon as its process exits, even if the process was killed, hasn't been
//! reaped yet, or ran in another container.
//!
//! Each process takes the lowest free number and locks `.NAME.hsm-dojo-NUMBER`. This keeps process IDs out of the state
//! file, so identical runs produce identical files.

use std::{
    fs::{self, File, Metadata, OpenOptions, Permissions, TryLockError},
    io,
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::{Path, PathBuf},
};

/// Mode of a lock file, whatever the umask says: whoever may use the state file may lock it. NFS locks only a file
/// that is open for writing. The file is empty.
const SHARED: u32 = 0o666;

/// An exclusive lock, released on drop.
#[derive(Debug)]
pub(super) struct LockFile {
    path: PathBuf,
    file: File,
    /// The file was there before.
    pub is_old: bool,
}

impl LockFile {
    /// Takes the lock of a file. Returns `None` if another process has it.
    pub fn try_take(path: &Path) -> io::Result<Option<Self>> {
        loop {
            let lock = Self::open(path)?;
            match lock.file.try_lock() {
                Ok(()) if lock.is_in_place() => return Ok(Some(lock)),
                Ok(()) => {}
                Err(TryLockError::WouldBlock) => return Ok(None),
                Err(TryLockError::Error(error)) => return Err(error),
            }
        }
    }

    /// Waits for the lock of a file.
    pub fn take(path: &Path) -> io::Result<Self> {
        loop {
            let lock = Self::open(path)?;
            lock.file.lock()?;
            if lock.is_in_place() {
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
        let (opened, is_old) = match open(false) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => (open(true), false),
            opened => (opened, true),
        };
        // Another user may have made it with fewer rights. A local disk locks it all the same.
        let file = opened.or_else(|error| match error.kind() {
            io::ErrorKind::PermissionDenied => File::open(path).map_err(|_| error),
            _ => Err(error),
        })?;
        if file.metadata()?.mode() & 0o777 != SHARED {
            // Only the owner may change it.
            let _ = file.set_permissions(Permissions::from_mode(SHARED));
        }
        Ok(Self {
            path: path.to_owned(),
            file,
            is_old,
        })
    }

    /// Returns false if the file was removed before the lock was taken. Then another process may lock a new one.
    fn is_in_place(&self) -> bool {
        let place = |metadata: Metadata| (metadata.dev(), metadata.ino());
        let (own, there) = (self.file.metadata(), fs::metadata(&self.path));
        own.is_ok_and(|own| there.is_ok_and(|there| place(own) == place(there)))
    }

    /// Removes the file. The lock is still to be released.
    pub fn remove(&self) {
        let _ = fs::remove_file(&self.path);
    }
}

/// Returns true while a process has the lock of a file, or if that cannot be found out. Removes a file that a killed
/// process has left.
pub(super) fn is_taken(path: &Path) -> bool {
    if !path.exists() {
        return false;
    }
    match LockFile::try_take(path) {
        Ok(Some(left)) => {
            left.remove();
            false
        }
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_is_taken_once_and_a_removed_file_does_not_count() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("lock");
        assert!(!is_taken(&path));
        let first = LockFile::try_take(&path).unwrap().unwrap();
        assert!(is_taken(&path) && !first.is_old);
        assert!(LockFile::try_take(&path).unwrap().is_none());
        first.remove();
        let second = LockFile::take(&path).unwrap();
        assert!(!first.is_in_place() && second.is_in_place());
        drop(second);
        assert!(LockFile::take(&path).unwrap().is_old);
        assert!(!is_taken(&path) && !path.exists());
    }

    #[test]
    fn everybody_may_lock_a_lock_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("lock");
        fs::write(&path, "").unwrap();
        fs::set_permissions(&path, Permissions::from_mode(0o600)).unwrap();
        LockFile::take(&path).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().mode() & 0o777, 0o666);
    }
}
