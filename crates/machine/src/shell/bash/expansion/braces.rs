//! Brace expansion, such as `{a,b}` and `{1..3}`.

use std::num::IntErrorKind;

use super::{EXPANSION_BYTES_MAX, Halt};
use crate::shell::bash::{
    Version,
    parser::scanner::{first_unit, split_at_close, split_with},
};

/// Even an empty word counts as this many bytes, which limits the number of words.
const WORD_BYTES_MIN: usize = 8;

/// The maximum number of unquoted `{` in one word. Each one can add a level of recursion or
/// another pass over the word.
const BRACES_MAX: usize = 100;

/// Expands the braces in `word`. The caller must apply all other expansions to the results.
pub(super) fn expand(word: &str, version: Version) -> Result<Vec<String>, Halt> {
    expand_within(word, version, EXPANSION_BYTES_MAX)
}

pub(crate) fn has_brace_expansion(word: &str, version: Version) -> bool {
    expand(word, version).is_ok_and(|words| words.len() > 1)
}

fn expand_within(word: &str, version: Version, bytes_max: usize) -> Result<Vec<String>, Halt> {
    let has_separator = word.contains(',') || word.contains("..");
    if !word.contains('{') || !has_separator {
        return Ok(vec![word.to_owned()]);
    }
    let starts: Vec<usize> = split_with(word, first_brace_unit)
        .filter_map(|(index, unit)| (unit == "{").then_some(index))
        .collect();
    if starts.len() > BRACES_MAX {
        return Err(Halt::unsupported("this many braces in one word"));
    }

    // Bash ignores a leading `{}`, which is common in arguments to `find`.
    let first_group = starts
        .into_iter()
        .skip(usize::from(word.starts_with("{}")))
        .find_map(|start| Some((&word[..start], split_group(&word[start + 1..])?)));
    let Some((prefix, (members, rest))) = first_group else {
        return Ok(vec![word.to_owned()]);
    };
    let middles = match members[..] {
        [range] if !range.replace("\\,", "").contains(',') => {
            if range.split("..").any(exceeds_32_bits) {
                version.reject_if_4_2("numbers this large in a brace expansion")?;
            }
            match (expand_range(range), version) {
                (Some(words), _) => collect_limited(words, bytes_max)?,
                (None, Version::V4_2) => return Ok(vec![word.to_owned()]),
                (None, Version::V5_2) => vec![format!("{{{range}}}")],
            }
        }
        _ => alternatives(&members, version, bytes_max)?,
    };
    let suffixes = expand_within(rest, version, bytes_max / middles.len())?;
    let words = middles.iter().flat_map(|middle| {
        suffixes
            .iter()
            .map(move |suffix| format!("{prefix}{middle}{suffix}"))
    });
    collect_limited(words, bytes_max)
}

/// Like [`first_unit`], except that brace expansion also pairs up the plain braces inside `${...}`.
fn first_brace_unit(text: &str) -> &str {
    if !text.starts_with("${") {
        return first_unit(text);
    }
    split_at_close(&text[2..], "{", "}").map_or(text, |(_, rest)| &text[..text.len() - rest.len()])
}

/// Splits the text after a `{` into comma-separated members and whatever follows the closing brace.
/// As in Bash, a `}` closes the group only after a comma or `..`.
fn split_group(text: &str) -> Option<(Vec<&str>, &str)> {
    let mut members = Vec::new();
    let mut member_start = 0;
    let mut depth = 0_usize;
    let mut has_range = false;
    for (index, unit) in split_with(text, first_brace_unit) {
        let after = &text[index + unit.len()..];
        match (unit, depth) {
            ("}", 0) if has_range || !members.is_empty() => {
                members.push(&text[member_start..index]);
                return Some((members, after));
            }
            (",", 0) => {
                members.push(&text[member_start..index]);
                member_start = index + 1;
            }
            (".", 0) => has_range |= after.starts_with('.') && !after.starts_with(".}"),
            ("{", _) => depth += 1,
            ("}", _) => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    None
}

fn alternatives(
    members: &[&str],
    version: Version,
    mut bytes_max: usize,
) -> Result<Vec<String>, Halt> {
    let mut words = Vec::new();
    for member in members {
        for word in expand_within(member, version, bytes_max)? {
            bytes_max = subtract_size(bytes_max, &word)?;
            words.push(word);
        }
    }
    Ok(words)
}

/// Expands a range such as `1..9..2` or `a..f`. Returns `None` if it's invalid.
fn expand_range(range: &str) -> Option<impl Iterator<Item = String>> {
    let (first, rest) = range.split_once("..")?;
    let (last, increment) = rest.split_once("..").unwrap_or((rest, "1"));
    let step = increment.parse::<i64>().ok()?.saturating_abs().max(1);
    let letters = letter_code(first).zip(letter_code(last));
    let (start, end) = letters.or(first.parse().ok().zip(last.parse().ok()))?;
    let width = padded_width(first, last);

    let step = if start > end { -step } else { step };
    let numbers = std::iter::successors(Some(start), move |number| number.checked_add(step))
        .take_while(move |number| (start.min(end)..=start.max(end)).contains(number));
    Some(numbers.map(move |number| match u8::try_from(number) {
        Ok(code) if letters.is_some() => char::from(code).to_string(),
        _ => format!("{number:0width$}"),
    }))
}

fn exceeds_32_bits(number: &str) -> bool {
    number.parse::<i32>().is_err_and(|error| {
        matches!(
            error.kind(),
            IntErrorKind::PosOverflow | IntErrorKind::NegOverflow
        )
    })
}

fn letter_code(text: &str) -> Option<i64> {
    match text.as_bytes() {
        [letter] if letter.is_ascii_alphabetic() => Some(i64::from(*letter)),
        _ => None,
    }
}

/// Returns the width to pad a range's numbers to, which is 0 unless a bound has a leading zero.
fn padded_width(first: &str, last: &str) -> usize {
    let is_padded = |text: &str| {
        let digits = text.trim_start_matches('-');
        digits.len() > 1 && digits.starts_with('0')
    };
    if is_padded(first) || is_padded(last) {
        first.len().max(last.len()).min(u16::MAX.into())
    } else {
        0
    }
}

/// Collects `words`, failing as soon as their total size exceeds `bytes_max`.
fn collect_limited(
    words: impl Iterator<Item = String>,
    mut bytes_max: usize,
) -> Result<Vec<String>, Halt> {
    let mut collected = Vec::new();
    for word in words {
        bytes_max = subtract_size(bytes_max, &word)?;
        collected.push(word);
    }
    Ok(collected)
}

fn subtract_size(bytes: usize, word: &str) -> Result<usize, Halt> {
    bytes
        .checked_sub(WORD_BYTES_MIN.max(word.len() + 1))
        .ok_or_else(Halt::argument_list_too_long)
}
