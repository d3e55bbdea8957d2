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

    /// Returns a stamp for what the file has grown into, without reopening it. Returns `None` if the
    /// file was replaced, or if `is_expected` rejects it.
    pub(crate) fn after_append(
        self,
        path: &Path,
        is_expected: impl FnOnce(&Metadata) -> bool,
    ) -> Option<Self> {
        let metadata = fs::metadata(path).ok()?;
        (metadata.ino() == self.version.inode && is_expected(&metadata)).then(|| Self {
            version: metadata.into(),
            ..self
        })
    }

    pub(crate) fn is_current(&self, path: &Path) -> bool {
        fs::metadata(path).is_ok_and(|metadata| self.version == metadata.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn follows_only_an_expected_append_to_the_same_file() {
        let directory = tempfile::tempdir().unwrap();
        let [path, other] = ["state", "other"].map(|name| directory.path().join(name));
        let is_expected = |metadata: &Metadata| metadata.len() == 2;
        fs::write(&path, "a").unwrap();
        let [own, overtaken, replaced] = [(); 3].map(|()| FileStamp::new(&path).unwrap());

        fs::write(&path, "ab").unwrap();
        let own = own.after_append(&path, is_expected).unwrap();
        assert!(own.is_current(&path));

        fs::write(&path, "abc").unwrap();
        assert!(!own.is_current(&path));
        assert!(overtaken.after_append(&path, is_expected).is_none());

        fs::write(&other, "ab").unwrap();
        fs::rename(&other, &path).unwrap();
        assert!(replaced.after_append(&path, is_expected).is_none());
    }
}
