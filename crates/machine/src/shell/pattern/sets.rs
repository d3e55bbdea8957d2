//! The sets in a glob pattern, such as `[a-z]` and `[![:digit:]]`.
//!
//! `brush-parser` copies a set into a regex almost as is, so each one is first rewritten in a form
//! that means the same thing in both syntaxes.

use std::str::Chars;

use crate::support::expression::CLASSES;

/// The order of digits and letters in an English locale.
const DICTIONARY: &str = "0123456789aAbBcCdDeEfFgGhHiIjJkKlLmMnNoOpPqQrRsStTuUvVwWxXyYzZ";

/// How to decide which characters are in a range such as `a-z`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RangeOrder {
    CodePoint,
    /// Uppercase and lowercase letters alternate, so `a-z` includes `B`.
    Dictionary,
}

/// A pattern, or one of its sets, after rewriting.
#[derive(Default)]
pub struct Rewritten {
    pub source: String,
    /// Whether a class or range could also match non-ASCII characters in real Bash.
    pub is_ascii_only: bool,
    /// The user-facing name of a feature that the rewritten pattern only approximates.
    pub unsupported: Option<&'static str>,
}

pub fn rewrite(pattern: &str, order: RangeOrder) -> Rewritten {
    let mut result = Rewritten::default();
    let mut rest = pattern.chars();
    let mut has_unclosed_set = false;
    while let Some(character) = rest.next() {
        if character == '\\' {
            if rest.as_str().is_empty() {
                result.unsupported = Some("a pattern that ends with a backslash");
            }
            result.source.push(character);
            result.source.extend(rest.next());
        } else if character != '[' {
            result.source.push(character);
        } else if has_unclosed_set && split_class(rest.as_str()).is_none() {
            // Only a class can have a usable `]` now, so don't search for one again.
            result.source += r"\[";
        } else if let Some((set, after)) = read_set(rest.as_str(), order) {
            result.source += &set.source;
            result.is_ascii_only |= set.is_ascii_only;
            result.unsupported = result.unsupported.or(set.unsupported);
            rest = after.chars();
        } else {
            has_unclosed_set = true;
            result.source += r"\[";
        }
    }
    result
}

/// Reads the set that follows a `[`, and returns it along with the remaining text. Returns `None`
/// if the set isn't closed.
fn read_set(text: &str, order: RangeOrder) -> Option<(Rewritten, &str)> {
    let (open, mut rest) = match text.strip_prefix(['!', '^']) {
        Some(members) => ("[^", members.chars()),
        None => ("[", text.chars()),
    };
    let mut set = Rewritten::default();
    set.source += open;
    loop {
        // The first member can be a `]`.
        set.read_member(&mut rest, order)?;
        if let Some(after) = rest.as_str().strip_prefix(']') {
            set.source.push(']');
            return Some((set, after));
        }
    }
}

impl Rewritten {
    fn read_member(&mut self, rest: &mut Chars, order: RangeOrder) -> Option<()> {
        if let Some((members, after)) = rest.as_str().strip_prefix('[').and_then(split_class) {
            self.is_ascii_only |= !members.contains("digit");
            self.source += &members;
            *rest = after.chars();
            return Some(());
        }

        let first = self.read_character(rest)?;
        if rest.as_str().starts_with('-') && !rest.as_str().starts_with("-]") {
            rest.next();
            let last = self.read_character(rest)?;
            self.push_range(first, last, order);
        } else {
            self.source += &escape(first);
        }
        Some(())
    }

    fn read_character(&mut self, rest: &mut Chars) -> Option<char> {
        let character = rest.next()?;
        if character == '[' && rest.as_str().starts_with([':', '.', '=']) {
            self.unsupported = Some("[.x.], [=x=], or an unknown class in a pattern");
        }
        if character == '\\' {
            return rest.next();
        }
        Some(character)
    }

    fn push_range(&mut self, first: char, last: char, order: RangeOrder) {
        if order == RangeOrder::Dictionary {
            self.is_ascii_only = true;
            let bounds = DICTIONARY.find(first).zip(DICTIONARY.find(last));
            if let Some((start, end)) = bounds.filter(|(start, end)| start <= end) {
                self.source += &DICTIONARY[start..=end];
                return;
            }
        }
        if order == RangeOrder::Dictionary || first > last || !last.is_ascii() {
            self.unsupported = Some("this range of characters in a pattern");
        }
        self.source += &format!("{}-{}", escape(first), escape(last));
    }
}

/// Reads a class such as `[:digit:]` after its `[`. Returns its members and the remaining text.
fn split_class(text: &str) -> Option<(String, &str)> {
    let (name, after) = text.strip_prefix(':')?.split_once(':')?;
    let members = match name {
        "word" => "[:alnum:]_".to_owned(),
        "ascii" => "[:cntrl:][:print:]".to_owned(),
        _ if CLASSES.contains(&name) => format!("[:{name}:]"),
        _ => return None,
    };
    Some((members, after.strip_prefix(']')?))
}

fn escape(character: char) -> String {
    if r"\[]^!-&~:".contains(character) {
        format!(r"\{character}")
    } else {
        character.to_string()
    }
}
