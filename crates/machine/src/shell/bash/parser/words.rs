//! Screens a word before `brush-parser` looks for the expansions in it.
//!
//! That parser backtracks without remembering its results, so each level of nesting multiplies its
//! running time. It also panics on numbers that overflow. Each check's error is the name of the
//! unsupported feature.

use super::{super::variables::is_identifier_char, SCOPES_MAX, length_through_quote};

/// The parser may read this many characters in total, plus [`READS_PER_BYTE`] for each byte.
const READS_MAX: usize = 500_000;
const READS_PER_BYTE: usize = 32;

/// How much more a scope costs if it's never closed, since the parser then tries every alternative.
const UNCLOSED_FACTOR: usize = 3;

const TOO_DEEP: &str = "expansions nested this deeply";

pub fn check(word: &str) -> Result<(), &'static str> {
    check_text(word, Scope::Word)
}

/// Like [`check`], for text in which quotes are ordinary characters.
pub fn check_here_document(body: &str) -> Result<(), &'static str> {
    check_text(body, Scope::HereDocument)
}

/// Like [`check`], for a word that's about to undergo brace expansion.
pub fn check_braces(word: &str) -> Result<(), &'static str> {
    let overflows = |text| {
        let (digits, _) = split_number(text);
        !digits.is_empty() && digits.parse::<i64>().is_err()
    };
    let mut bounds = word.split('{').skip(1).flat_map(|rest| rest.split(".."));
    if bounds.any(overflows) {
        return Err("numbers this large in a brace expansion");
    }
    check_text(word, Scope::WordWithBraces)
}

fn check_text(text: &str, outermost: Scope) -> Result<(), &'static str> {
    if has_large_directory_number(text) {
        return Err("a number this large after ~");
    }
    let limit = READS_MAX.saturating_add(text.len().saturating_mul(READS_PER_BYTE));
    match estimate_reads(text, outermost) {
        Some(reads) if reads <= limit => Ok(()),
        _ => Err(TOO_DEEP),
    }
}

/// Splits `text` after its leading digits, discarding a sign before them.
fn split_number(text: &str) -> (&str, &str) {
    let text = text.strip_prefix(['+', '-']).unwrap_or(text);
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}

/// Returns `true` if a directory stack reference such as `~2` overflows a 32-bit `usize`.
fn has_large_directory_number(text: &str) -> bool {
    text.match_indices('~').any(|(index, _)| {
        let before = &text[..index];
        let (digits, after) = split_number(&text[index + 1..]);
        !digits.is_empty()
            && digits.parse::<u32>().is_err()
            && (after.is_empty() || after.starts_with(['/', ':', ';', '}']))
            && (before.is_empty() || before.ends_with(':') || before.contains("${"))
    })
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Word,
    WordWithBraces,
    HereDocument,
    DoubleQuotes,
    Braces,
    /// `${...}`, `$(...)`, or `$[...]`, with its closing bracket.
    Expansion(char),
    /// The brackets in `${name[...]}`.
    Subscript,
    Brackets,
    Parentheses,
}

impl Scope {
    fn closer(self) -> Option<char> {
        match self {
            Self::Word | Self::WordWithBraces | Self::HereDocument => None,
            Self::DoubleQuotes => Some('"'),
            Self::Braces => Some('}'),
            Self::Expansion(closer) => Some(closer),
            Self::Subscript | Self::Brackets => Some(']'),
            Self::Parentheses => Some(')'),
        }
    }

    /// Returns roughly how many times the parser reads this scope's contents.
    fn passes(self, is_closed: bool) -> usize {
        let factor = if is_closed { 1 } else { UNCLOSED_FACTOR };
        match self {
            Self::Expansion(_) | Self::Parentheses => 2 * factor,
            Self::Braces => 3 * factor,
            // The parser starts over for each operator that could follow the subscript.
            Self::Subscript => 12 * factor,
            _ => 1,
        }
    }

    /// Returns `true` if the opening bracket could be plain text, as in `${name//(/}`.
    fn may_be_literal(self) -> bool {
        matches!(self, Self::Brackets | Self::Parentheses)
    }
}

/// An open scope, and the number of characters read so far in one pass over it.
struct Frame {
    scope: Scope,
    reads: usize,
}

/// Estimates how many characters the parser would read, counting repeats. Returns `None` if the
/// nesting could overflow its stack.
fn estimate_reads(text: &str, outermost: Scope) -> Option<usize> {
    let mut frames = vec![Frame {
        scope: outermost,
        reads: 0,
    }];
    let mut rest = text;
    while let Some(character) = rest.chars().next() {
        let before = &text[..text.len() - rest.len()];
        let frame = frames.last_mut()?;
        let (length, opened) = next_piece(before, rest, frame.scope);
        frame.reads = frame.reads.saturating_add(length);
        rest = &rest[length..];

        if let Some(scope) = opened {
            frames.push(Frame { scope, reads: 1 });
        } else if let Some(index) = closed_frame(&frames, character) {
            pop_frames(&mut frames, index + 1, false);
            pop_frames(&mut frames, index, true);
        }
        if frames.len() > SCOPES_MAX {
            return None;
        }
    }
    pop_frames(&mut frames, 1, false);
    frames.pop().map(|frame| frame.reads)
}

/// Returns the length of the syntax at the start of `rest`, and the scope that it opens, if any.
fn next_piece(before: &str, rest: &str, scope: Scope) -> (usize, Option<Scope>) {
    let first_length = |text: &str| text.chars().next().map_or(0, char::len_utf8);
    let is_quoted = matches!(scope, Scope::DoubleQuotes | Scope::HereDocument);
    match rest.as_bytes() {
        [b'\\', ..] => (1 + first_length(&rest[1..]), None),
        [b'$', b'$', ..] => (2, None),
        [b'$', b'{', ..] => (2, Some(Scope::Expansion('}'))),
        [b'$', b'(', ..] => (2, Some(Scope::Expansion(')'))),
        [b'$', b'[', ..] => (2, Some(Scope::Expansion(']'))),
        [b'`', ..] => (
            1 + length_through_quote(&rest[1..], '`', true).unwrap_or(0),
            None,
        ),
        _ if is_quoted => (first_length(rest), None),
        [b'\'', ..] => {
            let length = length_through_quote(&rest[1..], '\'', before.ends_with('$'));
            (1 + length.unwrap_or(0), None)
        }
        [b'"', ..] => (1, Some(Scope::DoubleQuotes)),
        [b'{', ..] if matches!(scope, Scope::WordWithBraces | Scope::Braces) => {
            (1, Some(Scope::Braces))
        }
        _ if matches!(scope, Scope::WordWithBraces | Scope::Braces) => (first_length(rest), None),
        [b'(', ..] => (1, Some(Scope::Parentheses)),
        [b'[', ..] => {
            let before_name = before.trim_end_matches(is_identifier_char);
            if before_name.trim_end_matches(['!', '#']).ends_with("${") {
                (1, Some(Scope::Subscript))
            } else {
                (1, Some(Scope::Brackets))
            }
        }
        _ => (first_length(rest), None),
    }
}

/// Returns the index of the frame that `character` closes.
fn closed_frame(frames: &[Frame], character: char) -> Option<usize> {
    let is_match = |frame: &Frame| frame.scope.closer() == Some(character);
    frames
        .iter()
        .rposition(|frame| is_match(frame) || !frame.scope.may_be_literal())
        .filter(|index| is_match(&frames[*index]))
}

/// Pops all but `remaining` frames, adding each one's cost to its parent.
fn pop_frames(frames: &mut Vec<Frame>, remaining: usize, is_closed: bool) {
    while frames.len() > remaining
        && let Some(frame) = frames.pop()
        && let Some(parent) = frames.last_mut()
    {
        let reads = frame.reads.saturating_mul(frame.scope.passes(is_closed));
        parent.reads = parent.reads.saturating_add(reads);
    }
}
