//! Files that a tool without a shell reads and writes: those of this machine. What it does not have is read in the lab.

use std::{
    borrow::Cow,
    fs, io,
    io::Read,
    path::{Path, PathBuf},
};

use dojo_base::program::FileFailure;

use super::{
    client_folder::{self, ClientFolder, ETC},
    screen,
};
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
    /// Reads what [`locate`] has found.
    pub fn read(path: Option<&Path>) -> Self {
        let Some(path) = path else { return Self::Missing };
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

/// Returns where this machine has the file that a tool asks for; `None` where it has none. The file is not opened,
/// because it may be a pipe.
pub(super) fn locate(path: &str, folder: Option<&ClientFolder>) -> Option<PathBuf> {
    let is_there = |path: &PathBuf| !fs::metadata(path).is_err_and(|error| is_missing(&error));
    let name = path.strip_prefix(ETC);
    let in_folder = folder.zip(name).map(|(folder, name)| folder.path().join(name)).filter(is_there);
    // A file that `install` has made there belongs to another world, or it would be in the folder of this one.
    let is_meant = |_: &PathBuf| !name.is_some_and(client_folder::is_installed_at_real_path);
    in_folder.or_else(|| Some(PathBuf::from(path)).filter(is_there).filter(is_meant))
}

/// Returns true if the lab answers for a path: this machine has no such file, or the lab has a copy of it.
pub(super) fn is_in_lab(path: &str, folder: Option<&ClientFolder>, world: &World) -> bool {
    let is_shared = folder.is_some() && path.strip_prefix(ETC).is_some_and(client_folder::is_shared);
    is_shared && world.instance.bytes(path).is_some() || locate(path, folder).is_none()
}

/// Writes a file of this machine, and says why where that fails.
pub(super) fn write(path: &str, bytes: &[u8]) -> Result<Vec<u8>, FileFailure> {
    fs::write(path, bytes).map(|()| Vec::new()).map_err(|error| {
        screen::say(&format!("{path} on this machine cannot be written: {error}."));
        FileFailure
    })
}

/// Returns true for the error of a file that is not there.
fn is_missing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory)
}
