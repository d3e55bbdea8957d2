//! Reads and writes real files on behalf of a standalone tool.
//!
//! If a requested file doesn't exist on this computer, the tool reads the same path from the
//! simulated instance instead.

use std::{
    borrow::Cow,
    fs,
    io::{self, Read},
    path::{Path, PathBuf},
};

use dojo_base::{
    crypto::{Hasher, keys::Hash},
    program::FileFailure,
};
use dojo_world::World;

use crate::{
    client_directory::{self, ClientDirectory, ETC},
    notice,
};

/// The maximum size of a file that's read into memory, in bytes. Larger files are rejected. The
/// limit doesn't apply to hashing, which streams the file.
const FILE_BYTES_MAX: u64 = 1 << 20;

const BUFFER_BYTES: usize = 64 << 10;

/// The result of reading a real file.
#[derive(Debug)]
pub enum LocalFile {
    /// The file's contents.
    Bytes(Vec<u8>),
    /// There's no such file.
    Missing,
    /// The file couldn't be read for another reason.
    Unreadable(io::Error),
}

impl LocalFile {
    /// Reads the file at `path`. Returns `Missing` if `path` is `None`, meaning that [`locate`]
    /// found no file.
    pub fn read(path: Option<&Path>) -> Self {
        let Some(path) = path else {
            return Self::Missing;
        };
        match fs::File::open(path).and_then(read_whole) {
            Ok(bytes) => Self::Bytes(bytes),
            Err(error) if is_missing(&error) => Self::Missing,
            Err(error) => Self::Unreadable(error),
        }
    }

    /// Returns an error message if the file couldn't be read because it exceeds the size limit.
    pub fn size_error(&self, path: &str) -> Option<String> {
        match self {
            Self::Unreadable(error) if error.kind() == io::ErrorKind::FileTooLarge => {
                Some(format!("Can't read {path}: {error}."))
            }
            _ => None,
        }
    }

    /// Returns the file's contents. If the real file is missing, this reads `path` from the
    /// simulated instance instead.
    pub fn bytes_or_emulated(&self, world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
        let machine = &world.instance;
        match self {
            Self::Bytes(bytes) => Ok(bytes.clone()),
            Self::Missing => {
                let path = machine.files.style().path(path);
                machine
                    .files
                    .read(&path, &machine.user)
                    .map(<[u8]>::to_vec)
                    .map_err(|_| FileFailure)
            }
            Self::Unreadable(_) => Err(FileFailure),
        }
    }

    /// Returns the real file's contents as text, replacing any invalid UTF-8.
    pub fn text(&self) -> Option<Cow<'_, str>> {
        match self {
            Self::Bytes(bytes) => Some(String::from_utf8_lossy(bytes)),
            _ => None,
        }
    }
}

/// Reads a stream to its end, or fails as soon as it exceeds [`FILE_BYTES_MAX`].
fn read_whole(stream: impl Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    stream.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > FILE_BYTES_MAX {
        let message = format!(
            "it's larger than HSM Dojo's limit of {} MiB",
            FILE_BYTES_MAX >> 20
        );
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, message));
    }
    Ok(bytes)
}

/// Hashes a stream in constant memory. Some streams, such as `/dev/zero`, never end, so this calls
/// `is_canceled` after each read and returns `None` if the user has canceled.
pub fn digest(
    mut stream: impl Read,
    hash: Hash,
    is_canceled: impl Fn() -> bool,
) -> io::Result<Option<Vec<u8>>> {
    let mut hasher = Hasher::new(hash);
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        let read = stream.read(&mut buffer);
        // Check for cancellation after the read, not before. Ctrl-C also kills the process at the
        // other end of a pipe, so a canceled read can look like a normal end of file.
        if is_canceled() {
            return Ok(None);
        }
        match read {
            Ok(0) => return Ok(Some(hasher.finish())),
            Ok(count) => hasher.update(&buffer[..count]),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}

/// Finds the real file for a `path` that a tool requested. Returns `None` if there isn't one.
///
/// A path in `/opt/cloudhsm/etc` is looked up in the configuration directory first. This never
/// opens the file, because opening a named pipe can block.
pub fn locate(path: &str, directory: Option<&ClientDirectory>) -> Option<PathBuf> {
    let etc_name = path.strip_prefix(ETC);
    if let Some(directory) = directory
        && let Some(name) = etc_name
    {
        let in_directory = directory.path().join(name);
        if may_exist(&in_directory) {
            return Some(in_directory);
        }
    }

    // Ignore a file that `install` created in the real `/opt/cloudhsm/etc`. If it belonged to this
    // world, the lookup above would have found it, so it must belong to another world.
    let is_usable = may_exist(Path::new(path))
        && !etc_name.is_some_and(client_directory::is_installed_at_real_path);
    is_usable.then(|| PathBuf::from(path))
}

/// Returns `true` if `path` should be read from the simulated instance, either because the lab has
/// a synced copy or because there's no real file.
pub fn is_in_lab(path: &str, directory: Option<&ClientDirectory>, world: &World) -> bool {
    let is_synced = directory.is_some()
        && path
            .strip_prefix(ETC)
            .is_some_and(client_directory::is_synced);
    (is_synced && world.instance.read_file(path).is_some()) || locate(path, directory).is_none()
}

/// Writes a real file and prints a notice if that fails. On success, returns an empty `Vec`, which
/// is how `Input::File` reports a completed write.
pub fn write(path: &str, bytes: &[u8]) -> Result<Vec<u8>, FileFailure> {
    if let Err(error) = fs::write(path, bytes) {
        notice::print_notice(&format!("Can't write to {path} on this computer: {error}."));
        return Err(FileFailure);
    }
    Ok(Vec::new())
}

/// Like [`Path::exists`], but also returns `true` on an error such as "permission denied", so that
/// the error is reported when the file is read.
fn may_exist(path: &Path) -> bool {
    !fs::metadata(path).is_err_and(|error| is_missing(&error))
}

fn is_missing(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory
    )
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn reads_a_file_at_the_limit_and_rejects_a_larger_one() {
        let bytes = read_whole(io::repeat(7).take(FILE_BYTES_MAX)).unwrap();
        assert_eq!(bytes.len() as u64, FILE_BYTES_MAX);
        for length in [FILE_BYTES_MAX + 1, u64::MAX] {
            let error = read_whole(io::repeat(7).take(length)).unwrap_err();
            assert_eq!(error.kind(), io::ErrorKind::FileTooLarge);
        }
    }

    #[test]
    fn hashes_a_stream_one_buffer_at_a_time() {
        let bytes = vec![7; 40 * BUFFER_BYTES + 1];
        let reads = Cell::new(0);
        let count_read = || {
            reads.set(reads.get() + 1);
            false
        };
        let streamed = digest(bytes.as_slice(), Hash::Sha256, count_read).unwrap();
        assert_eq!(streamed, Some(Hash::Sha256.digest(&bytes)));
        assert_eq!(reads.get(), 42);
    }

    #[test]
    fn hashing_an_endless_stream_can_be_canceled() {
        assert_eq!(digest(io::repeat(0), Hash::Sha256, || true).unwrap(), None);
    }
}
