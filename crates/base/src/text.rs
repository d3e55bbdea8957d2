//! Terminal text that's tagged by meaning instead of color, and helpers for displaying it safely.
//!
//! Each front end maps a [`Meaning`] to a color or CSS class. Text tagged [`Meaning::Secret`] is
//! replaced with [`MASK`] before it's saved.

use std::{borrow::Cow, ops::Range};

use serde::{Deserialize, Deserializer, Serialize};

/// The replacement for a secret in anything that's saved, exported, or shared. It has a fixed
/// length so that it doesn't reveal the length of the secret.
pub const MASK: &str = "********";

/// The role of a [`Span`], which determines how it's styled and whether it's masked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Meaning {
    /// Text that a program printed.
    Output,
    /// The prompt that precedes the learner's input.
    Prompt,
    /// Text that the learner entered.
    Typed,
    /// A password that the learner entered. It's visible on screen but masked when saved.
    Secret,
}

/// A run of text that has a single [`Meaning`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The text's role, which determines how it's styled and whether it's masked.
    pub meaning: Meaning,
    /// The text to display. Bidirectional formatting characters are escaped on deserialization.
    #[serde(deserialize_with = "deserialize_escaped")]
    pub text: String,
}

/// Escapes bidirectional formatting characters, because saved text might have been edited by hand.
fn deserialize_escaped<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    String::deserialize(deserializer).map(|text| escape_bidi(&text).into_owned())
}

/// Terminal text, made up of [`Span`]s that can each be styled differently.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Text(pub Vec<Span>);

impl Text {
    /// Creates a `Text` from a string, tagging all of it with `meaning`.
    pub fn of(meaning: Meaning, text: impl Into<String>) -> Self {
        Self::default().with(meaning, text)
    }

    /// Formats `line` as echoed input, marking the byte ranges in `secrets` as secret.
    ///
    /// # Panics
    /// Panics if the ranges overlap, are out of order, or aren't valid ranges of `line`.
    pub fn typed(line: &str, secrets: impl IntoIterator<Item = Range<usize>>) -> Self {
        let mut text = Self::default();
        let mut position = 0;
        for Range { start, end } in secrets {
            text.push(Meaning::Typed, &line[position..start]);
            text.push(Meaning::Secret, &line[start..end]);
            position = end;
        }
        text.with(Meaning::Typed, &line[position..])
    }

    /// Like [`Self::push`], but takes and returns `self` for chaining.
    #[must_use]
    pub fn with(mut self, meaning: Meaning, text: impl Into<String>) -> Self {
        self.push(meaning, text);
        self
    }

    /// Appends `text`, extending the last span if it has the same meaning. Empty text is ignored.
    pub fn push(&mut self, meaning: Meaning, text: impl Into<String>) {
        let text = text.into();
        if text.is_empty() {
            return;
        }
        match self.0.last_mut() {
            Some(last) if last.meaning == meaning => last.text.push_str(&text),
            _ => self.0.push(Span { meaning, text }),
        }
    }

    /// Concatenates the spans into a plain string. Secrets aren't masked.
    pub fn plain(&self) -> String {
        self.0.iter().map(|span| span.text.as_str()).collect()
    }

    /// Returns a copy in which every secret is replaced with [`MASK`].
    #[must_use]
    pub fn masked(&self) -> Self {
        let mut masked = Self::default();
        for span in &self.0 {
            match span.meaning {
                Meaning::Secret => masked.0.push(Span {
                    meaning: Meaning::Secret,
                    text: MASK.into(),
                }),
                meaning => masked.push(meaning, span.text.clone()),
            }
        }
        masked
    }

    /// Marks `secret` as [`Meaning::Secret`] wherever it appears as a whole word in program output.
    #[must_use]
    pub fn mark_secret(self, secret: &str) -> Self {
        let mut marked = Self::default();
        for Span { meaning, text } in self.0 {
            if meaning != Meaning::Output {
                marked.push(meaning, text);
                continue;
            }

            let mut position = 0;
            for (start, _) in text.match_indices(secret) {
                let end = start + secret.len();
                if is_whole_word(&text, start..end) {
                    marked.push(meaning, &text[position..start]);
                    marked.push(Meaning::Secret, secret);
                    position = end;
                }
            }
            marked.push(meaning, &text[position..]);
        }
        marked
    }

    /// Returns `true` if there are no spans.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Returns `true` unless an ASCII letter, digit, or hyphen immediately precedes or follows `range`.
fn is_whole_word(text: &str, range: Range<usize>) -> bool {
    let is_word_char = |c: char| c.is_ascii_alphanumeric() || c == '-';
    !text[..range.start].ends_with(is_word_char) && !text[range.end..].starts_with(is_word_char)
}

/// Returns `true` if `bytes` contains [`MASK`]. A longer run of asterisks, such as the border of
/// CMU's CAUTION box, doesn't count.
pub fn has_mask(bytes: &[u8]) -> bool {
    bytes
        .split(|byte| *byte != b'*')
        .any(|stars| stars == MASK.as_bytes())
}

/// Escapes control characters in caret notation, such as `^[` for ESC, as a terminal driver does.
///
/// This keeps echoed input from moving the cursor or changing colors. C1 control characters have no
/// caret notation, so they become U+FFFD.
pub fn escape_control(text: &str) -> Cow<'_, str> {
    // Avoid copying in the common case, because the text can be very long.
    if text.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
        return Cow::Borrowed(text);
    }

    let mut escaped = String::with_capacity(text.len() + 8);
    for character in text.chars() {
        match character {
            '\0'..='\x1f' => escaped.extend(['^', char::from(b'@' + character as u8)]),
            '\x7f' => escaped.push_str("^?"),
            '\u{80}'..='\u{9f}' => escaped.push(char::REPLACEMENT_CHARACTER),
            _ => escaped.push(character),
        }
    }
    Cow::Owned(escaped)
}

/// Replaces bidirectional formatting characters with their code points, such as `<U+202E>`.
///
/// These characters reorder the text around them, which could make one name look like another.
/// Apply this to all displayed text. Files and pipes keep the original characters.
pub fn escape_bidi(text: &str) -> Cow<'_, str> {
    // Avoid copying in the common case, because the text can be very long.
    if text.is_ascii() || !text.contains(is_bidi_control) {
        return Cow::Borrowed(text);
    }

    let mut escaped = String::with_capacity(text.len() + 8);
    for character in text.chars() {
        if is_bidi_control(character) {
            escaped.push_str(&format!("<U+{:04X}>", u32::from(character)));
        } else {
            escaped.push(character);
        }
    }
    Cow::Owned(escaped)
}

fn is_bidi_control(character: char) -> bool {
    matches!(
        character,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    )
}

/// Splits `line` on Unicode whitespace, yielding each word with its byte offset.
pub fn words(line: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut end = 0;
    line.split_inclusive(char::is_whitespace)
        .filter_map(move |piece| {
            let start = end;
            let word = piece.trim_end();
            end += piece.len();
            (!word.is_empty()).then_some((start, word))
        })
}

/// Finds the first placeholder in `line`, such as `<NewPassword>`. The byte range includes the
/// angle brackets.
pub fn find_placeholder(line: &str) -> Option<Range<usize>> {
    let start = line.find('<')?;
    let length = line[start..].find('>')?;
    Some(start..start + length + 1)
}

/// Formats a count and a noun, adding `s` unless the count is 1: `1 hint`, `2 hints`.
pub fn pluralize(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saved;

    #[test]
    fn mask_length_does_not_depend_on_secret() {
        for secret in ["x", "a much longer secret than the mask"] {
            let text = Text::of(Meaning::Typed, "loginHSM CO admin ").with(Meaning::Secret, secret);
            assert_eq!(text.plain(), format!("loginHSM CO admin {secret}"));
            assert_eq!(text.masked().plain(), "loginHSM CO admin ********");
        }
    }

    #[test]
    fn marks_only_whole_words_in_output_as_secret() {
        let text = Text::of(Meaning::Output, "cat: at: no at (at) cat\n")
            .with(Meaning::Typed, "at")
            .mark_secret("at");
        assert_eq!(
            text.masked().plain(),
            "cat: ********: no ******** (********) cat\nat"
        );
    }

    #[test]
    fn control_characters_become_caret_notation() {
        assert_eq!(
            escape_control("a\x1b[31mb\x07\x7f\u{9b}"),
            "a^[[31mb^G^?\u{fffd}"
        );
        assert!(matches!(escape_control("plain"), Cow::Borrowed(_)));
    }

    #[test]
    fn escapes_bidi_control_characters() {
        assert_eq!(
            escape_bidi("a\u{202e}b\u{61c}\u{2069}\n"),
            "a<U+202E>b<U+061C><U+2069>\n"
        );
        for plain in ["plain", "zażółć", "עברית", "\u{200d}"] {
            assert!(matches!(escape_bidi(plain), Cow::Borrowed(_)), "{plain}");
        }
        let span = saved::read::<Span>(r#"{"meaning":"output","text":"a\u202eb"}"#).unwrap();
        assert_eq!(span.text, "a<U+202E>b");
    }

    #[test]
    fn finds_first_placeholder_in_angle_brackets() {
        assert_eq!(
            find_placeholder("changePswd PRECO admin <NewPassword>"),
            Some(23..36)
        );
        assert_eq!(find_placeholder("é <a> <b>"), Some(3..6));
        for line in ["", "a < b", "> <", "plain"] {
            assert_eq!(find_placeholder(line), None, "{line}");
        }
    }
}
