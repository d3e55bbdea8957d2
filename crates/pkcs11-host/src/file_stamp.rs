//! Detects changes to a state file with a single system call.

use std::{
    fs::{self, File, Metadata},
    os::unix::fs::MetadataExt,
    path::Path,
};

/// Identifies one version of a state file. A save either replaces the file or appends to it, so it
/// changes the inode or the size. Timestamps alone are too coarse.
pub(super) struct FileStamp {
    /// Keeping the file open stops a replacement from reusing its inode.
    pub file: File,
    version: Version,
}

#[derive(PartialEq)]
struct Version {
    inode: u64,
    size: u64,
    modified: (i64, i64),
}

impl From<Metadata> for Version {
    fn from(metadata: Metadata) -> Self {
        Self {
            inode: metadata.ino(),
            size: metadata.size(),
            modified: (metadata.mtime(), metadata.mtime_nsec()),
        }
    }
}

impl FileStamp {
    /// Returns `None` if the file can't be read.
    pub(crate) fn new(path: &Path) -> Option<Self> {
        let file = File::open(path).ok()?;
        Some(Self {
            version: file.metadata().ok()?.into(),
            file,
        })
    }

    pub(crate) fn is_current(&self, path: &Path) -> bool {
        fs::metadata(path).is_ok_and(|metadata| self.version == metadata.into())
    }
}
