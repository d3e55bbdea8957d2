//! Files that a tool without a shell reads and writes: those of this machine. What it does not have is read in the lab.

use std::{borrow::Cow, fs, io, io::Read};

use dojo_base::program::FileFailure;

use super::screen::Screen;
use crate::host::World;

/// Maximum number of bytes that are read of a file.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// A file of this machine, as far as it could be read.
#[derive(Debug)]
pub(super) enum LocalFile {
    Bytes(Vec<u8>),
    Missing,
    Unreadable(io::Error),
}

impl LocalFile {
    pub fn read(path: &str) -> Self {
        let mut bytes = Vec::new();
        let read = fs::File::open(path).and_then(|file| file.take(FILE_BYTES_MAX).read_to_end(&mut bytes));
        match read {
            Ok(_) => Self::Bytes(bytes),
            Err(error) if is_missing(&error) => Self::Missing,
            Err(error) => Self::Unreadable(error),
        }
    }

    /// Returns the bytes of the file, or those of the lab's own file if this machine has none.
    pub fn or_in_lab(&self, world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
        let machine = &world.instance;
        match self {
            Self::Bytes(bytes) => Ok(bytes.clone()),
            Self::Missing => {
                let path = machine.files.style().path(path);
                machine.files.read(&path, &machine.user).map(<[u8]>::to_vec).map_err(|_| FileFailure)
            }
            Self::Unreadable(_) => Err(FileFailure),
        }
    }

    /// Returns the text of the file, where this machine has it.
    pub fn text(&self) -> Option<Cow<'_, str>> {
        match self {
            Self::Bytes(bytes) => Some(String::from_utf8_lossy(bytes)),
            _ => None,
        }
    }
}

/// Returns true if this machine has no file at a path. The file is not opened, because it may be a pipe.
pub(super) fn is_absent(path: &str) -> bool {
    fs::metadata(path).is_err_and(|error| is_missing(&error))
}

/// Writes a file of this machine, and says why where that fails.
pub(super) fn write(path: &str, bytes: &[u8], screen: &Screen) -> Result<Vec<u8>, FileFailure> {
    fs::write(path, bytes).map(|()| Vec::new()).map_err(|error| {
        screen.notice(&format!("{path} on this machine cannot be written: {error}."));
        FileFailure
    })
}

/// Returns true for the error of a file that is not there.
fn is_missing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory)
}
