//! Brace expansion, such as `{a,b}` and `{1..3}`.

use brush_parser::{
    ParserOptions,
    word::{BraceExpression, BraceExpressionMember, BraceExpressionOrText, parse_brace_expansions},
};

use super::{EXPANSION_BYTES_MAX, Halt};
use crate::shell::bash::parser::words;

/// The maximum number of words that brace expansion can produce from one word.
const WORDS_MAX: usize = EXPANSION_BYTES_MAX / 8;

/// Expands the braces in `word`. The caller must apply all other expansions to the results.
pub fn expand(word: &str) -> Result<Vec<String>, Halt> {
    let has_separator = word.contains(',') || word.contains("..");
    if !word.contains('{') || !has_separator {
        return Ok(vec![word.to_owned()]);
    }
    words::check_braces(word).map_err(Halt::unsupported)?;
    match parse_brace_expansions(word, &ParserOptions::default()) {
        Ok(Some(parts)) => combinations(&parts, word),
        Ok(None) => Ok(vec![word.to_owned()]),
        Err(_) => Err(Halt::bad_substitution(word)),
    }
}

pub fn has_brace_expansion(word: &str) -> bool {
    expand(word).is_ok_and(|words| words.len() > 1)
}

/// Returns `true` for the `{b` in `{a,{b}}`, where the parser closes the outer braces too early.
fn has_unclosed_brace(part: &BraceExpressionOrText) -> bool {
    let BraceExpressionOrText::Text(text) = part else {
        return false;
    };
    !text.contains(['\\', '\'', '"']) && text.matches('{').count() > text.matches('}').count()
}

/// Expands each brace expression in `parts` and returns every combination. For example,
/// `{a,b}{1,2}` gives `a1`, `a2`, `b1`, and `b2`.
fn combinations(parts: &[BraceExpressionOrText], source: &str) -> Result<Vec<String>, Halt> {
    let mut words = vec![String::new()];
    for part in parts {
        let suffixes = match part {
            BraceExpressionOrText::Text(text) => vec![text.clone()],
            BraceExpressionOrText::Expr(expression) => alternatives(expression, source)?,
        };
        words = collect_limited(words.iter().flat_map(|prefix| {
            suffixes
                .iter()
                .map(move |suffix| format!("{prefix}{suffix}"))
        }))?;
    }
    Ok(words)
}

/// Expands a single brace expression, such as `{a,b}` or `{1..3}`, into its words.
fn alternatives(expression: &BraceExpression, source: &str) -> Result<Vec<String>, Halt> {
    let mut words = Vec::new();
    for member in expression {
        let member_words = match *member {
            BraceExpressionMember::Child(ref parts) if parts.iter().any(has_unclosed_brace) => {
                return Err(Halt::Unsupported(
                    "literal braces inside a brace expansion".to_owned(),
                ));
            }
            BraceExpressionMember::Child(ref parts) => combinations(parts, source)?,
            BraceExpressionMember::NumberSequence {
                start,
                end,
                increment,
            } => {
                let width = padded_width(source, start, end);
                let numbers = start.min(end)..=start.max(end);
                sequence(numbers, start > end, increment, |number| {
                    format!("{number:0width$}")
                })?
            }
            BraceExpressionMember::CharSequence {
                start,
                end,
                increment,
            } => sequence(
                start.min(end)..=start.max(end),
                start > end,
                increment,
                String::from,
            )?,
        };
        words = collect_limited(words.into_iter().chain(member_words))?;
    }
    Ok(words)
}

/// Returns the width to pad a sequence's numbers to, which is 0 unless `source` writes `start` or
/// `end` with a leading zero. The parser discards those zeros.
fn padded_width(source: &str, start: i64, end: i64) -> usize {
    let is_padded = |text: &str| {
        let digits = text.trim_start_matches('-');
        digits.len() > 1 && digits.starts_with('0')
    };
    source
        .split(['{', '}'])
        .find_map(|part| {
            let mut bounds = part.split("..");
            let (first, last) = (bounds.next()?, bounds.next()?);
            let is_match = first.parse() == Ok(start) && last.parse() == Ok(end);
            (is_match && (is_padded(first) || is_padded(last))).then(|| first.len().max(last.len()))
        })
        .unwrap_or(0)
        .min(u16::MAX.into())
}

fn sequence<T>(
    ascending: impl DoubleEndedIterator<Item = T>,
    is_reversed: bool,
    increment: i64,
    format: impl Fn(T) -> String,
) -> Result<Vec<String>, Halt> {
    let step = usize::try_from(increment.unsigned_abs().max(1)).unwrap_or(usize::MAX);
    if is_reversed {
        collect_limited(ascending.rev().step_by(step).map(format))
    } else {
        collect_limited(ascending.step_by(step).map(format))
    }
}

/// Collects `words`, failing as soon as their count exceeds `WORDS_MAX` or their total size exceeds
/// `EXPANSION_BYTES_MAX`.
fn collect_limited(words: impl Iterator<Item = String>) -> Result<Vec<String>, Halt> {
    let mut collected = Vec::new();
    let mut bytes = 0;
    for word in words {
        bytes += word.len() + 1;
        if bytes > EXPANSION_BYTES_MAX || collected.len() == WORDS_MAX {
            return Err(Halt::argument_list_too_long());
        }
        collected.push(word);
    }
    Ok(collected)
}
