//! Turns the expanded pieces of a word into fields, by splitting or joining them.

use crate::shell::bash::quoting::ends_with_escape;

/// A piece of a word that has been expanded but not yet split into fields.
pub(super) enum Segment {
    Text {
        text: String,
        /// Whether the text was quoted, which makes its glob characters literal.
        quoted: bool,
        /// Whether the text is subject to field splitting.
        splits: bool,
    },
    /// The boundary between two items of `$@` or an array.
    FieldBreak {
        quoted: bool,
        /// What goes between the items if the word isn't split.
        joiner: String,
    },
    /// A list with no items. It produces no field, even in double quotes.
    EmptyList,
}

impl Segment {
    /// Creates a segment that's exempt from field splitting and globbing.
    pub(super) fn literal(text: String) -> Self {
        Self::substituted(text, true)
    }

    /// Creates a segment for the result of a parameter expansion or command substitution. Unless
    /// `quoted` is set, the text is subject to field splitting and globbing.
    pub(crate) fn substituted(text: String, quoted: bool) -> Self {
        Self::Text {
            text,
            quoted,
            splits: !quoted,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        match self {
            Self::Text { text, .. } => text.is_empty(),
            Self::FieldBreak { .. } => false,
            Self::EmptyList => true,
        }
    }
}

/// One field of an expanded word, stored both as plain text and as a glob pattern.
#[derive(Default)]
pub(super) struct Field {
    pub text: String,
    /// The field as a glob pattern, with any quoted glob characters escaped.
    pub pattern: String,
    /// Whether the field has an unquoted glob character.
    pub is_glob: bool,
}

impl Field {
    fn push(&mut self, character: char, quoted: bool) {
        self.is_glob |= !quoted
            && matches!(character, '*' | '?' | '[' | '(')
            && !ends_with_escape(self.pattern.as_bytes());
        if quoted && "*?[]\\-!^(|)+@".contains(character) {
            self.pattern.push('\\');
        }
        self.pattern.push(character);
        self.text.push(character);
    }

    fn push_str(&mut self, text: &str, quoted: bool) {
        for character in text.chars() {
            self.push(character, quoted);
        }
    }
}

/// Concatenates segments into a single field.
pub(super) fn join(segments: Vec<Segment>) -> Field {
    let mut field = Field::default();
    for segment in segments {
        match segment {
            Segment::Text { text, quoted, .. } => field.push_str(&text, quoted),
            Segment::FieldBreak { joiner, .. } => field.push_str(&joiner, true),
            Segment::EmptyList => {}
        }
    }
    field
}

/// Performs field splitting. `separators` is the value of `IFS`.
pub(super) fn split(segments: Vec<Segment>, separators: &str) -> Vec<Field> {
    let mut splitter = Splitter::default();
    for segment in segments {
        match segment {
            Segment::FieldBreak { quoted: true, .. } => splitter.end_field(),
            Segment::FieldBreak { .. } => {
                splitter.separate(separators.chars().next().unwrap_or(' '));
            }
            Segment::Text {
                text, splits: true, ..
            } => {
                for character in text.chars() {
                    if separators.contains(character) {
                        splitter.separate(character);
                    } else {
                        splitter.field().push(character, false);
                    }
                }
            }
            Segment::Text { text, quoted, .. } if quoted || !text.is_empty() => {
                splitter.field().push_str(&text, quoted);
            }
            Segment::Text { .. } | Segment::EmptyList => {}
        }
    }
    splitter.fields.extend(splitter.current);
    splitter.fields
}

#[derive(Default)]
struct Splitter {
    fields: Vec<Field>,
    current: Option<Field>,
    /// Whether whitespace ended the last field. It merges with a separator that follows it.
    follows_whitespace: bool,
}

impl Splitter {
    fn field(&mut self) -> &mut Field {
        self.follows_whitespace = false;
        self.current.get_or_insert_default()
    }

    fn end_field(&mut self) {
        self.fields.push(self.current.take().unwrap_or_default());
    }

    fn separate(&mut self, separator: char) {
        if !separator.is_ascii_whitespace() {
            // Only a separator that isn't whitespace can produce an empty field.
            if !std::mem::take(&mut self.follows_whitespace) {
                self.end_field();
            }
        } else if self.current.is_some() {
            self.end_field();
            self.follows_whitespace = true;
        }
    }
}
