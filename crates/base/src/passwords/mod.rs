//! Keeps the passwords that a learner enters in a shell out of everything that's saved.
//!
//! A running lab has the text of each password, and its [`PasswordMemory`] knows which text that is.
//! Whatever is saved or recorded has a *stand-in* instead: one word with the password's length and
//! salted hash, none of whose characters are special to a shell. A lab that's reopened or replayed
//! runs with the stand-ins, and notes when a command needs more than the hash.

mod memory;

use std::{borrow::Cow, ops::Range};

pub use self::memory::{JoinedPasswords, PasswordMemory};
use crate::text::MASK;

/// A stand-in starts with punctuation so that it can follow a variable's name.
const PREFIX: &str = "+hashed-password-";
const SUFFIX: char = '+';

/// The digits of a hash that describe the password. They follow its SHA-256 digest.
const PROPERTIES: Range<usize> = 64..66;

/// No stand-in is longer than this.
const BYTES_MAX: usize = 128;

/// A password in a line that the learner entered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedPassword {
    /// Where the password is in the line, in bytes.
    pub range: Range<usize>,
    /// The password without any escape characters.
    pub text: String,
}

impl TypedPassword {
    /// Returns the password that's spelled exactly as `line[range]`, or `None` if that's empty.
    pub fn at(line: &str, range: Range<usize>) -> Option<Self> {
        let text = line[range.clone()].to_owned();
        (!text.is_empty()).then_some(Self { range, text })
    }
}

/// A stand-in that was found in some text.
pub struct StandIn<'a> {
    /// The whole stand-in.
    pub word: &'a str,
    /// The password's length in characters.
    pub characters: usize,
    /// The password's length in bytes.
    pub bytes: usize,
    /// The hexadecimal digits that identify the password.
    pub hash: &'a str,
}

impl<'a> StandIn<'a> {
    /// Returns the stand-in for `password`, given its `hash` in hexadecimal.
    pub fn write(password: &str, hash: &str) -> String {
        let (characters, bytes) = (password.chars().count(), password.len());
        format!("{PREFIX}{characters}-{bytes}-{hash}{SUFFIX}")
    }

    /// Returns `false` if the password has no whitespace, which is the last bit of its properties.
    pub fn may_have_space(&self) -> bool {
        let properties = self
            .hash
            .get(PROPERTIES)
            .map(|it| u8::from_str_radix(it, 16));
        !matches!(properties, Some(Ok(bits)) if bits & 1 == 1)
    }

    fn at_start(text: &'a str) -> Option<Self> {
        let rest = text.strip_prefix(PREFIX)?;
        let (fields, _) = rest.split_once(SUFFIX)?;
        let (characters, rest) = fields.split_once('-')?;
        let (bytes, hash) = rest.split_once('-')?;
        let length = |digits: &str| digits.parse::<u16>().ok().map(usize::from);
        (hash.bytes().all(|byte| byte.is_ascii_hexdigit())).then_some(Self {
            word: &text[..=PREFIX.len() + fields.len()],
            characters: length(characters)?,
            bytes: length(bytes)?,
            hash,
        })
    }
}

/// Returns each stand-in in `text`, with its byte offset.
pub fn stand_ins(text: &str) -> impl Iterator<Item = (usize, StandIn<'_>)> {
    let mut end = 0;
    text.match_indices(PREFIX).filter_map(move |(start, _)| {
        let found = StandIn::at_start(&text[start..]).filter(|_| start >= end)?;
        end = start + found.word.len();
        Some((start, found))
    })
}

/// Returns `true` if any part of `text` is a stand-in.
pub fn has_stand_in(text: &str) -> bool {
    stand_ins(text).next().is_some()
}

/// Returns the start of the stand-in that splitting `bytes` at `index` would cut in two, if any.
pub fn stand_in_around(bytes: &[u8], index: usize) -> Option<usize> {
    let window = index.saturating_sub(BYTES_MAX);
    let start = window
        + bytes[window..index]
            .iter()
            .rposition(|byte| char::from(*byte) == SUFFIX)?;
    bytes[start..]
        .starts_with(PREFIX.as_bytes())
        .then_some(start)
}

/// Counts the characters that `text` would have with its passwords in place.
pub fn count_characters(text: &str) -> usize {
    stand_ins(text).fold(text.chars().count(), |count, (_, found)| {
        count - found.word.len() + found.characters
    })
}

/// Counts the bytes that `text` would have with its passwords in place.
pub fn count_bytes(text: &str) -> usize {
    stand_ins(text).fold(text.len(), |count, (_, found)| {
        count - found.word.len() + found.bytes
    })
}

/// Replaces each stand-in in `text` with [`MASK`].
pub fn mask(text: &str) -> Cow<'_, str> {
    replace(text, &mut |_| MASK.to_owned())
}

fn replace<'a>(text: &'a str, replacement: &mut dyn FnMut(&str) -> String) -> Cow<'a, str> {
    let mut replaced = String::new();
    let mut end = 0;
    for (start, found) in stand_ins(text) {
        replaced.push_str(&text[end..start]);
        replaced.push_str(&replacement(found.word));
        end = start + found.word.len();
    }
    if end == 0 {
        return Cow::Borrowed(text);
    }
    Cow::Owned(replaced + &text[end..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_measured_and_masked_by_its_passwords() {
        let (first, second) = (StandIn::write("hörse", "ab"), StandIn::write("cow", "cd"));
        let text = format!("a:{first}{second}!");
        assert_eq!((count_characters(&text), count_bytes(&text)), (11, 12));
        assert_eq!(mask(&text), "a:****************!");
    }

    #[test]
    fn malformed_and_overlapping_stand_ins_are_ordinary_text() {
        for fields in ["", "1-1", "1-1-xy", "x-1-ab", "99999999999999999999-1-ab"] {
            assert!(!has_stand_in(&format!("{PREFIX}{fields}+")), "{fields}");
        }
        let overlapping = format!("{PREFIX}1-1-ab{PREFIX}1-1-ab+");
        assert_eq!(mask(&overlapping), "********hashed-password-1-1-ab+");
    }
}
