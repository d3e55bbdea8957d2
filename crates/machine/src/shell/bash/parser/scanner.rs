//! Searches a word without looking inside its quotes and expansions.
//!
//! These functions run the Bash 5.2 grammar on any substitutions. That grammar must not call them
//! in turn, or nested input would take exponential time.

use super::{ParseResult, Parser, Version};

/// Returns the length of the quoted string, substitution, or bracketed expansion that starts `text`.
pub(crate) fn enclosed_length(text: &str) -> ParseResult<usize> {
    let mut parser = Parser::new(text, Version::V5_2);
    let result = if parser.at_process_substitution() {
        parser.skip_substitution()
    } else {
        parser.skip_unit()
    };
    parser.rejection.take().map_or(result, Err)?;
    Ok(consumed_length(&parser))
}

/// Returns the character, escape sequence, quoted string, substitution, or bracketed expansion that
/// starts `text`. One that's malformed extends to the end of the text.
pub(crate) fn first_unit(text: &str) -> &str {
    let mut parser = Parser::new(text, Version::V5_2);
    let result = if parser.at_process_substitution() {
        // This could also be a comparison in arithmetic, so don't parse it as commands.
        parser.cursor.advance();
        parser.skip_brackets('(', ')')
    } else {
        parser.skip_unit()
    };
    result.map_or(text, |()| &text[..consumed_length(&parser)])
}

/// Returns the length of what `parser` has read, without any line continuations at the end.
fn consumed_length(parser: &Parser) -> usize {
    let consumed = parser.cursor.raw_before();
    match consumed.trim_end_matches("\\\n") {
        "" => consumed.len(),
        unit => unit.len(),
    }
}

/// Splits `word` with [`first_unit`], and returns the offset and text of each unit.
pub(crate) fn units(word: &str) -> impl Iterator<Item = (usize, &str)> {
    split_with(word, first_unit)
}

/// Like [`units`], with a different rule for finding each unit.
pub(crate) fn split_with(
    word: &str,
    first: fn(&str) -> &str,
) -> impl Iterator<Item = (usize, &str)> {
    let unit_at = move |offset| (offset < word.len()).then(|| (offset, first(&word[offset..])));
    std::iter::successors(unit_at(0), move |(offset, unit)| {
        unit_at(offset + unit.len())
    })
}

/// Splits `word` at the first unquoted `close` that doesn't pair with an earlier `open`.
pub(crate) fn split_at_close<'a>(
    word: &'a str,
    open: &str,
    close: &str,
) -> Option<(&'a str, &'a str)> {
    let index = find_close(units(word), open, close)?;
    Some((&word[..index], &word[index + close.len()..]))
}

/// Returns the offset of the first `close` in `units` that doesn't pair with an earlier `open`.
pub(super) fn find_close<'a>(
    mut units: impl Iterator<Item = (usize, &'a str)>,
    open: &str,
    close: &str,
) -> Option<usize> {
    let mut depth = 0;
    units.find_map(|(index, unit)| {
        depth += i32::from(unit == open) - i32::from(unit == close);
        (depth < 0).then_some(index)
    })
}

pub(crate) fn has_process_substitution(word: &str) -> bool {
    units(word).any(|(_, unit)| unit.starts_with("<(") || unit.starts_with(">("))
}
