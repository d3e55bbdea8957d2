//! Reads a file that somebody has handed over: a result or a lesson.

use std::{fs::File, io::Read, path::Path};

use dojo_lab::handed;

/// Returns the text of a file.
///
/// # Errors
/// Why it cannot be read, or is no text.
pub(crate) fn read(path: &Path) -> Result<String, String> {
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| {
        file.take(handed::BYTES_MAX as u64 + 1)
            .read_to_end(&mut bytes)
    });
    read.map_err(|error| format!("the file can't be read: {error}"))
        .and_then(|_| handed::text(&bytes))
}
