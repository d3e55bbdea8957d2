//! Reads a text file, such as a result or a lesson, that's specified on the command line.

use std::{fs::File, io::Read, path::Path};

/// Reads a text file, giving up as soon as its size exceeds `dojo_base::text_file::BYTES_MAX`.
///
/// # Errors
///
/// Returns a message for the user if the file can't be read, is too large, or isn't text.
pub(crate) fn read(path: &Path) -> Result<String, String> {
    dojo_base::text_file::decode_text(&read_bytes(path)?)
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
