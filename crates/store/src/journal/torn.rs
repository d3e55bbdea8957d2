//! Recognizes an append that a power failure left only partly on disk.
//!
//! The blocks that were never written read as NUL bytes, which JSON can't contain. Only the last
//! append is ever skipped, because going back further could undo any number of changes.

use std::fs::File;

use super::{
    Error, FOOTER_START, Footer,
    lines::{Span, last_line, parse_line, read_span},
};
use crate::state_file::SIGNATURE;

pub(super) fn is_torn(bytes: &[u8]) -> bool {
    bytes.contains(&0)
}

/// Returns the footer of the last save that isn't torn, and its location.
pub(super) fn last_footer(file: &File) -> Result<(Footer, Span), Error> {
    let size = file.metadata()?.len();
    let (line, start) = last_line(file, FOOTER_START, size)?;
    let footer = parse_line::<Footer>(&line);
    let end = start + line.len() as u64;

    let is_rewrite = footer.as_ref().is_ok_and(|it| it.compacted_bytes == start);
    if end == size
        && !is_rewrite
        && let Ok((previous, previous_start)) = last_line(file, FOOTER_START, start)
    {
        let append_start = previous_start + previous.len() as u64;
        let append = read_span(file, (append_start, end - append_start))?;
        // If an earlier footer was destroyed, these bytes also have that save's world line.
        let is_own = |offset| {
            (footer.as_ref().ok())
                .is_none_or(|it| start.checked_sub(it.world_bytes) == Some(append_start + offset))
        };
        if is_torn(&append) && world_lines(&append).all(is_own) {
            let span = (previous_start, previous.len() as u64);
            return Ok((parse_line(&previous)?, span));
        }
    }
    Ok((footer?, (start, line.len() as u64)))
}

/// Checks that `rest`, which follows the last whole save, is at most one more save.
pub(super) fn check_rest(rest: &[u8]) -> Result<(), Error> {
    if world_lines(rest).count() > 1 {
        Err(Error::Corrupted)
    } else {
        Ok(())
    }
}

/// Iterates over the offsets in `bytes` where a world line starts.
fn world_lines(bytes: &[u8]) -> impl Iterator<Item = u64> {
    let mut next = 0;
    let lines = bytes.split_inclusive(|byte| *byte == b'\n');
    lines.filter_map(move |line| {
        let start = next;
        next += line.len() as u64;
        line.starts_with(SIGNATURE).then_some(start)
    })
}
