//! Keeps the passwords that a learner enters in a shell out of everything that's saved.
//!
//! The lab replaces each password with a *stand-in* before the shell reads the line. A stand-in is
//! one word with the password's length and salted hash, and no shell treats any of its characters
//! specially. Variables, history, undo, and recordings only ever hold that word. The password itself
//! stays in a [`PasswordMemory`], which supplies it wherever the text matters, such as in a file that
//! the learner writes or a key that they encrypt.

use std::{borrow::Cow, cell::RefCell, collections::BTreeMap, fmt, ops::Range, rc::Rc};

use crate::text::{MASK, Meaning, Span, Text};

/// A stand-in starts with punctuation so that it can follow a variable's name.
const PREFIX: &str = "+hashed-password-";
const SUFFIX: char = '+';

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

/// The passwords that have been entered since the lab was opened. It's never saved, and its clones
/// share their contents, so undo doesn't affect it.
#[derive(Clone, Default)]
pub struct PasswordMemory(Rc<RefCell<Remembered>>);

#[derive(Default)]
struct Remembered {
    /// Each password, by its stand-in.
    passwords: BTreeMap<String, String>,
    /// The passwords that the running command has been given as text, with their stand-ins.
    revealed: BTreeMap<String, String>,
    /// Whether a command needed a password that isn't remembered.
    has_missed: bool,
    joined: JoinedPasswords,
}

/// The stand-ins for passwords that the shell put together, as it does for `"${name}Secret1"`, by
/// the text that it produced. A replay can't work these out, so they're recorded.
pub type JoinedPasswords = BTreeMap<String, String>;

impl PasswordMemory {
    /// Remembers the password that `stand_in` replaces.
    pub fn insert(&self, stand_in: String, password: String) {
        self.0.borrow_mut().passwords.insert(stand_in, password);
    }

    /// Puts the passwords back in `text`. A stand-in stays if its password isn't remembered.
    pub fn recall<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let passwords = &self.0.borrow().passwords;
        replace(text, &mut |word| {
            passwords.get(word).map_or(word, String::as_str).to_owned()
        })
    }

    /// Like [`Self::recall`], for text that a command goes on to use. The passwords are then masked
    /// wherever that command prints them.
    pub fn reveal<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let remembered = &mut *self.0.borrow_mut();
        replace(text, &mut |word| {
            let password = remembered.passwords.get(word).cloned();
            remembered.has_missed |= password.is_none();
            remembered
                .revealed
                .extend(password.clone().zip(Some(word.to_owned())));
            password.unwrap_or_else(|| word.to_owned())
        })
    }

    /// Returns the stand-in for `text` if it's exactly a password that the running command revealed.
    pub fn stand_in_of(&self, text: &str) -> Option<String> {
        self.0.borrow().revealed.get(text).cloned()
    }

    /// Forgets which passwords the previous command was given.
    pub fn start_command(&self) {
        self.0.borrow_mut().revealed.clear();
    }

    /// Returns `true` if [`Self::reveal`] has lacked a password since the previous call.
    pub fn take_miss(&self) -> bool {
        std::mem::take(&mut self.0.borrow_mut().has_missed)
    }

    /// Returns one stand-in for `text`, which mixes stand-ins with other text. `conceal` gets the
    /// whole password. Returns `None` if part of it isn't remembered.
    pub fn join(&self, text: &str, conceal: &dyn Fn(&str) -> String) -> Option<String> {
        if let Some(joined) = self.0.borrow().joined.get(text) {
            return Some(joined.clone());
        }
        let password = self.reveal(text);
        let joined = (!has_stand_in(&password)).then(|| conceal(&password))?;
        (self.0.borrow_mut().joined).insert(text.to_owned(), joined.clone());
        Some(joined)
    }

    /// Replaces the results of [`Self::join`], and returns the previous ones.
    pub fn replace_joined(&self, joined: JoinedPasswords) -> JoinedPasswords {
        std::mem::replace(&mut self.0.borrow_mut().joined, joined)
    }

    /// Prepares a command's output for the screen. Each password is shown if it's remembered, and
    /// tagged so that it's masked when the screen is saved.
    pub fn display(&self, output: Text) -> Text {
        let mut shown = Text::default();
        for Span { meaning, text } in output.0 {
            let mut end = 0;
            for (start, found) in stand_ins(&text) {
                shown.push(meaning, &text[end..start]);
                let password = self.recall(found.word);
                shown.push(
                    Meaning::Secret,
                    crate::text::escape_control(&mask(&password)),
                );
                end = start + found.word.len();
            }
            match end {
                0 => shown.push(meaning, text),
                _ => shown.push(meaning, &text[end..]),
            }
        }
        let revealed = &self.0.borrow().revealed;
        (revealed.keys()).fold(shown, |shown, password| shown.mark_secret(password))
    }
}

impl fmt::Debug for PasswordMemory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PasswordMemory(..)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_measured_recalled_and_masked_by_its_passwords() {
        let (known, unknown) = (StandIn::write("hörse", "ab"), StandIn::write("cow", "cd"));
        let memory = PasswordMemory::default();
        memory.insert(known.clone(), "hörse".to_owned());

        let text = format!("a:{known}{unknown}!");
        assert_eq!((count_characters(&text), count_bytes(&text)), (11, 12));
        assert_eq!(mask(&text), "a:****************!");
        assert_eq!(memory.reveal(&text), format!("a:hörse{unknown}!"));
        assert!(memory.take_miss() && !memory.take_miss());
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
