//! The sets in a glob pattern, such as `[a-z]` and `[![:digit:]]`.
//!
//! `brush-parser` copies a set into a regex almost as is, so each one is first rewritten in a form
//! that means the same thing in both syntaxes.

use std::{collections::BTreeSet, str::Chars};

use crate::support::{expression::CLASSES, unicode_classes::range_class};

/// The order of digits and letters in an English locale.
const DICTIONARY: &str = "0123456789aAbBcCdDeEfFgGhHiIjJkKlLmMnNoOpPqQrRsStTuUvVwWxXyYzZ";

/// How to decide which characters are in a range such as `a-z`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RangeOrder {
    CodePoint,
    /// Uppercase and lowercase letters alternate, so `a-z` includes `B`.
    Dictionary,
}

/// A pattern, or one of its sets, in a form that `brush-parser` translates correctly.
#[derive(Default)]
pub(crate) struct NormalizedPattern {
    pub source: String,
    /// The pattern with `?` instead of each set.
    pub without_sets: String,
    /// The POSIX classes of the non-ASCII characters that real Bash might also match.
    pub classes: BTreeSet<&'static str>,
    /// A range whose members in a real locale aren't known.
    pub unusual_range: Option<(char, char)>,
    /// Whether a `*` or a backslash follows a `[` that is never closed.
    pub has_special_in_unclosed_set: bool,
    /// The user-facing name of a feature that the rewritten pattern only approximates.
    pub unsupported: Option<&'static str>,
}

pub(super) fn normalize(pattern: &str, order: RangeOrder) -> NormalizedPattern {
    let mut result = NormalizedPattern::default();
    let mut rest = pattern.chars();
    let mut has_unclosed_set = false;
    while let Some(character) = rest.next() {
        if character == '\\' {
            if rest.as_str().is_empty() {
                result.unsupported = Some("a pattern that ends with a backslash");
            }
            result.push([character].into_iter().chain(rest.next()));
        } else if character != '[' {
            result.push([character]);
        } else if has_unclosed_set {
            // There's no usable `]`, so don't search for one again.
            result.push(r"\[".chars());
        } else if let Some((set, after)) = read_set(rest.as_str(), order) {
            result.source += &set.source;
            result.without_sets.push('?');
            result.classes.extend(set.classes);
            result.unusual_range = result.unusual_range.or(set.unusual_range);
            result.unsupported = result.unsupported.or(set.unsupported);
            rest = after.chars();
        } else {
            // Bash treats an unclosed `[` as text, unless it fails to read one of the members.
            let members = rest.as_str();
            if members.ends_with('-') || ["[.", "[=", "[:"].iter().any(|it| members.contains(it)) {
                result.unsupported = Some("an unclosed [ before a range or class");
            }
            result.has_special_in_unclosed_set = members.contains(['*', '\\']);
            has_unclosed_set = true;
            result.push(r"\[".chars());
        }
    }
    result
}

/// Reads the set that follows a `[`, and returns it along with the remaining text. Returns `None`
/// if the set isn't closed.
fn read_set(text: &str, order: RangeOrder) -> Option<(NormalizedPattern, &str)> {
    let (open, mut rest) = match text.strip_prefix(['!', '^']) {
        Some(members) => ("[^", members.chars()),
        None => ("[", text.chars()),
    };
    let mut set = NormalizedPattern::default();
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

impl NormalizedPattern {
    /// Appends text that's outside of any set.
    fn push(&mut self, text: impl IntoIterator<Item = char>) {
        for character in text {
            self.source.push(character);
            self.without_sets.push(character);
        }
    }

    fn read_member(&mut self, rest: &mut Chars, order: RangeOrder) -> Option<()> {
        if let Some((members, after)) = rest.as_str().strip_prefix('[').and_then(split_class) {
            self.classes
                .extend(CLASSES.into_iter().filter(|name| members.contains(name)));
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
        let is_dictionary = order == RangeOrder::Dictionary;
        self.classes
            .extend(is_dictionary.then(|| range_class((first, last))));
        let members = match DICTIONARY.find(first).zip(DICTIONARY.find(last)) {
            Some((start, end)) if is_dictionary => {
                (start <= end).then(|| DICTIONARY[start..=end].to_owned())
            }
            _ => {
                if is_dictionary || !first.is_ascii() || !last.is_ascii() {
                    self.unusual_range = Some((first, last));
                }
                (first <= last).then(|| format!("{}-{}", escape(first), escape(last)))
            }
        };
        // A backward range is empty, but a set can't be. No shell string contains a NUL.
        self.source += members.as_deref().unwrap_or("\0");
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
