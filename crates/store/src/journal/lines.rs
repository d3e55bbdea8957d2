//! Reads and writes the individual lines of a journal.

use std::{
    fs::File,
    io::{self, Seek, SeekFrom, Write},
    os::unix::fs::FileExt,
};

use dojo_lab::lab::ChunkKey;
use serde::de::DeserializeOwned;

use super::Error;
use crate::state_file::BYTES_MAX;

/// How much of the end of a file is searched for the footer before resorting to the whole file.
const TAIL_BYTES: u64 = 1 << 15;

/// The offset and length of a line, including its line break.
pub(super) type Span = (u64, u64);

/// A line that holds a chunk.
pub(super) struct ChunkLine<'a> {
    pub key: ChunkKey,
    pub text: &'a str,
    pub span: Span,
}

/// Formats the line for a chunk.
pub(super) fn chunk_line(key: &ChunkKey, text: &str) -> String {
    format!("{{\"key\":\"{}\",\"chunk\":{text}}}\n", key.as_str())
}

/// Finds the chunks in a part of a file that starts at `offset`. They aren't parsed, because there may be thousands.
pub(super) fn chunk_lines(bytes: &[u8], offset: u64) -> impl Iterator<Item = ChunkLine<'_>> {
    let mut next = offset;
    // Splitting text is much faster than splitting bytes. A chunk that isn't valid UTF-8 counts as missing.
    bytes.utf8_chunks().flat_map(move |part| {
        let mut start = next;
        next += (part.valid().len() + part.invalid().len()) as u64;
        part.valid().split_inclusive('\n').filter_map(move |line| {
            let span = (start, line.len() as u64);
            start += line.len() as u64;
            let (key, text) = split_chunk_line(line)?;
            Some(ChunkLine {
                key: key.into(),
                text,
                span,
            })
        })
    })
}

/// Returns the name and the text of the chunk on a line.
pub(super) fn split_chunk_line(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("{\"key\":\"")?
        .strip_suffix("}\n")?
        .split_once("\",\"chunk\":")
}

pub(super) fn parse_line<T: DeserializeOwned>(line: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(line).map_err(|_| Error::Damaged)
}

pub(super) fn read_span(file: &File, (offset, length): Span) -> Result<Vec<u8>, Error> {
    if offset.saturating_add(length) > BYTES_MAX {
        return Err(Error::Damaged);
    }
    let mut bytes = vec![0; length as usize];
    file.read_exact_at(&mut bytes, offset)?;
    Ok(bytes)
}

/// Checks that spans could all lie before `end`. Overlapping spans could otherwise fill the memory from a small file.
pub(super) fn check_spans(spans: &[Span], end: u64) -> Result<(), Error> {
    let total = spans
        .iter()
        .fold(0, |sum: u64, (_, length)| sum.saturating_add(*length));
    if total <= end {
        Ok(())
    } else {
        Err(Error::Damaged)
    }
}

/// Parses the last complete line that begins with `start`.
///
/// An interrupted save can only leave a line without its line break. So a complete line that doesn't parse is damage,
/// and falling back to an earlier one would silently undo a change.
pub(super) fn last_line<T: DeserializeOwned>(
    file: &File,
    start: &[u8],
) -> Result<(T, Span), Error> {
    let size = file.metadata()?.len();
    for length in [TAIL_BYTES.min(size), size] {
        let tail = read_span(file, (size - length, length))?;
        let mut offset = size;
        for line in tail.split_inclusive(|byte| *byte == b'\n').rev() {
            offset -= line.len() as u64;
            // The tail may begin in the middle of a line.
            let is_whole = offset > size - length && line.ends_with(b"\n");
            if is_whole && line.starts_with(start) {
                return Ok((parse_line(line)?, (offset, line.len() as u64)));
            }
        }
    }
    Err(Error::Damaged)
}

/// Writes bytes at an offset and removes whatever follows. A write that fails leaves nothing behind.
pub fn append(file: &mut File, offset: u64, bytes: &[u8]) -> io::Result<()> {
    file.set_len(offset)?;
    file.seek(SeekFrom::Start(offset))?;
    file.write_all(bytes).inspect_err(|_| {
        // If this fails too, the next save cleans up.
        let _ = file.set_len(offset);
    })
}
