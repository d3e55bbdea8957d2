//! Reads a file, such as a result or a lesson, that's specified on the command line.

use std::{fs::File, io::Read, path::Path};

/// Reads a text file, giving up as soon as its size exceeds `dojo_base::text_file::BYTES_MAX`.
///
/// # Errors
///
/// Returns a message for the user if the file can't be read, is too large, or isn't text.
pub(crate) fn read(path: &Path) -> Result<String, String> {
    dojo_base::text_file::decode_text(&read_bytes(path)?)
}

/// Reads a regular file that can hold any data. Fails if it's too large, and doesn't wait for a
/// pipe or a device.
pub(crate) fn read_regular(path: &Path) -> Result<Vec<u8>, String> {
    if path.is_dir() {
        return Err("this is a directory. Specify each file separately".to_owned());
    }
    if path.exists() && !path.is_file() {
        return Err("this is a pipe or a device. Save the data in a file first".to_owned());
    }
    let bytes = read_bytes(path)?;
    if bytes.len() > dojo_base::text_file::BYTES_MAX {
        return Err("the file is too large".to_owned());
    }
    Ok(bytes)
}

/// Like [`read`], but leaves decoding, and rejecting a file that's too large, to the caller.
pub(crate) fn read_bytes(path: &Path) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| {
            file.take(dojo_base::text_file::BYTES_MAX as u64 + 1)
                .read_to_end(&mut bytes)
        })
        .map_err(|error| format!("the file can't be read: {error}"))?;
    Ok(bytes)
}
