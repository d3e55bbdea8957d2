//! Reads and writes the individual lines of a journal.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom, Write},
    os::unix::fs::FileExt,
};

use dojo_lab::save::chunks::ChunkKey;
pub(super) use dojo_lab::save::state_file::split_chunk_line;
use serde::de::DeserializeOwned;

use super::Error;
use crate::state_file::BYTES_MAX;

/// How many trailing bytes to search for the footer at first.
const TAIL_BYTES: u64 = 1 << 15;

/// A line's file offset and length in bytes. The length includes the line break.
pub(crate) type Span = (u64, u64);

pub(crate) struct ChunkLine<'a> {
    pub key: ChunkKey,
    pub text: &'a str,
    pub span: Span,
}

pub(super) fn format_chunk_line(key: &ChunkKey, text: &str) -> String {
    format!("{{\"key\":\"{}\",\"chunk\":{text}}}\n", key.as_str())
}

/// Finds the chunks in `bytes`, which were read from the file at `offset`. The chunks aren't
/// parsed, because there may be thousands.
pub(crate) fn chunk_lines(bytes: &[u8], offset: u64) -> impl Iterator<Item = ChunkLine<'_>> {
    let mut next = offset;
    // Split the valid UTF-8 parts as `str`, which is much faster than splitting bytes. A journal
    // line that contains invalid UTF-8 is skipped, so its chunk is treated as missing.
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

pub(crate) fn parse_line<T: DeserializeOwned>(line: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(line).map_err(|_| Error::Corrupted)
}

pub(crate) fn read_span(file: &File, (offset, length): Span) -> Result<Vec<u8>, Error> {
    if offset.saturating_add(length) > BYTES_MAX {
        return Err(Error::Corrupted);
    }
    let mut bytes = vec![0; length as usize];
    file.read_exact_at(&mut bytes, offset)?;
    Ok(bytes)
}

/// Reads from `offset` to the end of the file, even if another process is changing its length.
pub(super) fn read_rest(mut file: &File, offset: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.seek(SeekFrom::Start(offset))?;
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Checks that the combined length of `spans` is at most `end`. Without this check, a small file
/// could exhaust memory by listing many overlapping spans.
pub(crate) fn check_spans(spans: &[Span], end: u64) -> Result<(), Error> {
    let total = spans
        .iter()
        .fold(0, |sum: u64, (_, length)| sum.saturating_add(*length));
    if total <= end {
        Ok(())
    } else {
        Err(Error::Corrupted)
    }
}

/// Returns the last complete line before `end` that starts with `prefix`, and its offset. A line
/// without a line break is left over from an interrupted save, so it's skipped.
pub(crate) fn last_line(file: &File, prefix: &[u8], end: u64) -> Result<(Vec<u8>, u64), Error> {
    let mut length = TAIL_BYTES.min(end);
    loop {
        let tail = read_span(file, (end - length, length))?;
        let mut offset = end;
        for line in tail.split_inclusive(|byte| *byte == b'\n').rev() {
            offset -= line.len() as u64;
            // The tail may start in the middle of a line, so its first line doesn't count.
            let is_complete = offset > end - length && line.ends_with(b"\n");
            if is_complete && line.starts_with(prefix) {
                return Ok((line.to_vec(), offset));
            }
        }
        if length == end {
            return Err(Error::Corrupted);
        }
        length = end.min(length * 4);
    }
}

/// Truncates the file to `offset` and appends `bytes`. A partial write is rolled back.
pub(crate) fn append(file: &mut File, offset: u64, bytes: &[u8]) -> io::Result<()> {
    if file.seek(SeekFrom::End(0))? != offset {
        file.set_len(offset)?;
        file.seek(SeekFrom::Start(offset))?;
    }
    file.write_all(bytes).inspect_err(|_| {
        // If the rollback also fails, the next save will truncate the partial write.
        let _ = file.set_len(offset);
    })
}

/// Like [`append`], but waits until the file is on disk.
pub(crate) fn append_and_flush(file: &mut File, offset: u64, bytes: &[u8]) -> io::Result<()> {
    append(file, offset, bytes)?;
    file.sync_data().inspect_err(|_| _ = file.set_len(offset))
}
