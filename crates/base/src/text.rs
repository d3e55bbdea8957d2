//! Terminal text with meanings instead of colours.
//!
//! Each front end maps a [`Meaning`] to a colour or a CSS class. Saving replaces [`Meaning::Secret`] by a mask.

use std::{borrow::Cow, ops::Range};

use serde::{Deserialize, Deserializer, Serialize};

/// Replaces a secret in everything that is saved, exported or shared. Its length is fixed, so it does not give the
/// length of the secret away.
pub const MASK: &str = "********";

/// The meaning of a stretch of text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Meaning {
    /// Output of a program.
    Output,
    /// A prompt.
    Prompt,
    /// Input of the learner.
    Typed,
    /// A password at the prompt of an HSM tool. It is shown, and masked when it is saved.
    Secret,
}

/// A stretch of text with one meaning. It has no line break.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// Its meaning.
    pub meaning: Meaning,
    /// Its characters.
    #[serde(deserialize_with = "read_undirected")]
    pub text: String,
}

/// Reads text of a span. A file may have been written by hand.
fn read_undirected<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    String::deserialize(deserializer).map(|text| undirected(&text).into_owned())
}

/// A sequence of spans.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Text(pub Vec<Span>);

impl Text {
    /// Returns a text of one span.
    pub fn of(meaning: Meaning, text: impl Into<String>) -> Self {
        Self::default().with(meaning, text)
    }

    /// Returns a line that was typed, with secrets in these places, which are in order.
    pub fn typed(line: &str, secrets: impl IntoIterator<Item = Range<usize>>) -> Self {
        let (mut text, mut shown) = (Self::default(), 0);
        for Range { start, end } in secrets {
            text.push(Meaning::Typed, &line[shown..start]);
            text.push(Meaning::Secret, &line[start..end]);
            shown = end;
        }
        text.with(Meaning::Typed, &line[shown..])
    }

    /// Returns the text with one more span. An empty span is left out.
    #[must_use]
    pub fn with(mut self, meaning: Meaning, text: impl Into<String>) -> Self {
        self.push(meaning, text);
        self
    }

    /// Adds a span. It is joined to the last one if both have the same meaning.
    pub fn push(&mut self, meaning: Meaning, text: impl Into<String>) {
        let text = text.into();
        match self.0.last_mut() {
            _ if text.is_empty() => {}
            Some(last) if last.meaning == meaning => last.text.push_str(&text),
            _ => self.0.push(Span { meaning, text }),
        }
    }

    /// Returns the characters without their meanings.
    pub fn plain(&self) -> String {
        self.0.iter().map(|span| span.text.as_str()).collect()
    }

    /// Returns the text with [`MASK`] in place of every secret.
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

    /// Returns the text with every occurrence of a word in the output marked as a secret.
    #[must_use]
    pub fn hiding(self, word: &str) -> Self {
        let mut hiding = Self::default();
        for Span { meaning, text } in self.0 {
            let mut shown = 0;
            for (start, _) in text
                .match_indices(word)
                .filter(|_| meaning == Meaning::Output)
            {
                let end = start + word.len();
                let is_within = |byte: Option<&u8>| {
                    byte.is_some_and(|byte| byte.is_ascii_alphanumeric() || *byte == b'-')
                };
                if !is_within(text.as_bytes()[..start].last())
                    && !is_within(text.as_bytes().get(end))
                {
                    hiding.push(meaning, &text[shown..start]);
                    hiding.push(Meaning::Secret, word);
                    shown = end;
                }
            }
            hiding.push(meaning, &text[shown..]);
        }
        hiding
    }

    /// Returns true if there is nothing to show.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Returns what keeps a program that expects plain UTF-8 from reading a text file, as editors of Windows save it.
#[deprecated(note = "use `diagnosis::diagnose` with `Expected::Text`")]
pub fn encoding_flaw(bytes: &[u8]) -> Option<&'static str> {
    use crate::diagnosis::{Cause, Expected, diagnose};
    match diagnose(bytes, Expected::Text)?.cause {
        Cause::ByteOrderMark => Some("begins with a byte-order mark"),
        Cause::Utf16 => Some("is in UTF-16"),
        _ => None,
    }
}

/// Returns true if bytes have [`MASK`] in them. A longer row of stars is a rule, as in the CAUTION box.
pub fn has_mask(bytes: &[u8]) -> bool {
    bytes
        .split(|byte| *byte != b'*')
        .any(|stars| stars == MASK.as_bytes())
}

/// Returns the text with control characters written as a terminal driver echoes them, such as `^[` for escape. So input
/// that is echoed cannot move the cursor or change colours.
pub fn visible(text: &str) -> Cow<'_, str> {
    // Most text is plain, and some is very long.
    if text.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
        return Cow::Borrowed(text);
    }
    let mut shown = String::with_capacity(text.len() + 8);
    for character in text.chars() {
        match character {
            '\0'..='\x1f' => shown.extend(['^', char::from(character as u8 + 0x40)]),
            '\x7f' => shown.push_str("^?"),
            '\u{80}'..='\u{9f}' => shown.push(char::REPLACEMENT_CHARACTER),
            other => shown.push(other),
        }
    }
    Cow::Owned(shown)
}

/// Returns the text with each character that changes the direction of others written as its code, such as `<U+202E>`.
/// So a name cannot look like another one. Everything that is shown goes through here; what is saved or written to a
/// pipe keeps its characters.
pub fn undirected(text: &str) -> Cow<'_, str> {
    let is_control = |character: char| matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    // Most text is plain, and some is very long.
    if text.is_ascii() || !text.contains(is_control) {
        return Cow::Borrowed(text);
    }
    let mut shown = String::with_capacity(text.len() + 8);
    for character in text.chars() {
        match is_control(character) {
            true => shown.push_str(&format!("<U+{:04X}>", u32::from(character))),
            false => shown.push(character),
        }
    }
    Cow::Owned(shown)
}

/// Returns the words between white space of any kind, each with its offset.
pub fn words(line: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut end = 0;
    line.split_inclusive(char::is_whitespace)
        .filter_map(move |piece| {
            let (start, word) = (end, piece.trim_end());
            end += piece.len();
            (!word.is_empty()).then_some((start, word))
        })
}

/// Returns the first part of a line in angle brackets, as manuals mark a placeholder.
pub fn placeholder(line: &str) -> Option<Range<usize>> {
    let start = line.find('<')?;
    let length = line[start..].find('>')?;
    Some(start..start + length + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saved;

    #[test]
    fn masking_replaces_secrets_by_a_mask_of_fixed_length() {
        for secret in ["x", "a much longer secret than the mask"] {
            let text = Text::of(Meaning::Typed, "loginHSM CO admin ").with(Meaning::Secret, secret);
            assert_eq!(text.plain(), format!("loginHSM CO admin {secret}"));
            assert_eq!(text.masked().plain(), "loginHSM CO admin ********");
        }
    }

    #[test]
    fn a_word_is_hidden_where_it_stands_alone_in_the_output() {
        let text = Text::of(Meaning::Output, "cat: at: no at (at) cat\n")
            .with(Meaning::Typed, "at")
            .hiding("at");
        assert_eq!(
            text.masked().plain(),
            "cat: ********: no ******** (********) cat\nat"
        );
    }

    #[test]
    fn control_characters_become_caret_notation() {
        assert_eq!(visible("a\x1b[31mb\x07\x7f\u{9b}"), "a^[[31mb^G^?\u{fffd}");
        assert!(matches!(visible("plain"), Cow::Borrowed(_)));
    }

    #[test]
    fn characters_that_change_the_direction_are_written_as_their_codes() {
        assert_eq!(
            undirected("a\u{202e}b\u{61c}\u{2069}\n"),
            "a<U+202E>b<U+061C><U+2069>\n"
        );
        for plain in ["plain", "zażółć", "עברית", "\u{200d}"] {
            assert!(matches!(undirected(plain), Cow::Borrowed(_)), "{plain}");
        }
        let span = saved::read::<Span>(r#"{"meaning":"output","text":"a\u202eb"}"#).unwrap();
        assert_eq!(span.text, "a<U+202E>b");
    }

    #[test]
    fn a_placeholder_is_text_in_angle_brackets() {
        assert_eq!(
            placeholder("changePswd PRECO admin <NewPassword>"),
            Some(23..36)
        );
        assert_eq!(placeholder("é <a> <b>"), Some(3..6));
        for line in ["", "a < b", "> <", "plain"] {
            assert_eq!(placeholder(line), None, "{line}");
        }
    }
}
