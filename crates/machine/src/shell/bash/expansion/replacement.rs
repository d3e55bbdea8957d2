//! `${name/pattern/replacement}` and its variants.

use brush_parser::word::SubstringMatchKind;

use super::{EXPANSION_BYTES_MAX, Expander, Halt, Segment, parameter::Value};
use crate::shell::bash::{
    Version,
    parser::{
        parameters::Subject,
        words::{Context, Piece},
    },
};

/// The maximum size of the result of `${name/pattern/replacement}`, in bytes. The worst-case size
/// is checked against this limit before anything is replaced.
const REPLACEMENT_BYTES_MAX: usize = EXPANSION_BYTES_MAX * 16;

/// The maximum size of a value in `${name//pattern/replacement}` if the pattern has a group such as
/// `+(a)`. Finding each of those matches takes a pass over the whole value.
const GROUP_SEARCH_BYTES_MAX: usize = 2_000;

impl Expander<'_, '_> {
    pub(super) fn replace(
        &mut self,
        (parameter, indirect): Subject,
        pattern: &str,
        replacement: &str,
        kind: &SubstringMatchKind,
        quoted: bool,
    ) -> Result<Value, Halt> {
        if matches!(kind, SubstringMatchKind::FirstOccurrence) && pattern.is_empty() {
            self.version().reject_if_4_2("${name/} with no pattern")?;
        }

        let (_, value) = self.require(parameter, indirect)?;
        self.check_locale(&value)?;
        if value.items().is_empty() {
            return Ok(value);
        }
        // After `#` or `%`, a tilde isn't at the start of the word.
        let is_anchored = matches!(
            kind,
            SubstringMatchKind::Prefix | SubstringMatchKind::Suffix
        );
        let escape = if is_anchored && pattern.starts_with('~') {
            "\\"
        } else {
            ""
        };
        let mut segments = self.segments(&format!("{escape}{pattern}"))?;
        let kind = match kind {
            SubstringMatchKind::FirstOccurrence => &take_anchor(&mut segments),
            other => other,
        };
        let pattern = self.join_pattern(segments, &value.items().concat())?;
        if let Some(feature) = pattern.miscounted_feature() {
            return Err(Halt::Unsupported(format!("replacing {feature}")));
        }
        let is_long = |item: &String| item.len() > GROUP_SEARCH_BYTES_MAX;
        if matches!(kind, SubstringMatchKind::Anywhere)
            && pattern.has_groups()
            && value.items().iter().any(is_long)
        {
            return Err(Halt::unsupported(
                "replacing an extended pattern in a value this long",
            ));
        }
        let parts = self.replacement_parts(replacement, quoted)?;

        let length: usize = value.items().iter().map(|item| item.len() + 1).sum();
        let worst_case = length.saturating_mul(parts.concat().len() + parts.len() - 1);
        if worst_case > REPLACEMENT_BYTES_MAX {
            return Err(Halt::out_of_memory(worst_case));
        }
        // In Bash 4.2, not even `*` matches an empty value.
        let skips_empty = self.version() == Version::V4_2 && pattern.has_wildcards();
        Ok(value.map(|text| {
            if skips_empty && text.is_empty() {
                return String::new();
            }
            pattern.replace(text, kind, |matched| parts.join(matched))
        }))
    }

    /// Expands a replacement and splits it wherever the matched text goes. In Bash 5.2, that's at
    /// each unquoted `&`.
    fn replacement_parts(&mut self, word: &str, quoted: bool) -> Result<Vec<String>, Halt> {
        let inserts_match = self.version() == Version::V5_2;
        let mut parts = Vec::new();
        let mut current = String::new();
        for segment in self.replacement_segments(word, quoted)? {
            match segment {
                Segment::Text {
                    text,
                    quoted: false,
                    ..
                } if inserts_match => {
                    let mut characters = text.chars().peekable();
                    while let Some(character) = characters.next() {
                        match character {
                            '&' => parts.push(std::mem::take(&mut current)),
                            '\\' => {
                                let escaped = characters.next_if(|next| "&\\".contains(*next));
                                current.push(escaped.unwrap_or('\\'));
                            }
                            _ => current.push(character),
                        }
                    }
                }
                Segment::Text { text, .. } | Segment::FieldBreak { joiner: text, .. } => {
                    current += &text;
                }
                Segment::EmptyList => {}
            }
        }
        parts.push(current);
        Ok(parts)
    }

    /// Inside double quotes, Bash 4.2 keeps a replacement's own quotes and most of its backslashes.
    fn replacement_segments(&mut self, word: &str, quoted: bool) -> Result<Vec<Segment>, Halt> {
        if !quoted || self.version() == Version::V5_2 {
            return self.segments(word);
        }
        let mut segments = Vec::new();
        for piece in self.parse(word, Context::Word)? {
            if let Piece::SingleQuoted(text) = piece {
                let text = self.expand_here_document(&text.replace("\\\"", "\""))?;
                segments.push(Segment::literal(format!("'{text}'")));
                continue;
            }
            let (before, after) = match piece {
                Piece::DoubleQuoted(_) => ("\"", "\""),
                Piece::Escaped('}') => ("\\", ""),
                _ => ("", ""),
            };
            segments.push(Segment::literal(before.to_owned()));
            self.push_pieces(vec![piece], Context::QuotedOperand, &mut segments)?;
            segments.push(Segment::literal(after.to_owned()));
        }
        Ok(segments)
    }
}

/// Removes a leading `#` or `%` that came from an unquoted expansion, which still anchors a pattern.
fn take_anchor(segments: &mut [Segment]) -> SubstringMatchKind {
    match segments.iter_mut().find(|segment| !segment.is_empty()) {
        Some(Segment::Text {
            text,
            quoted: false,
            ..
        }) if text.starts_with(['#', '%']) => match text.remove(0) {
            '#' => SubstringMatchKind::Prefix,
            _ => SubstringMatchKind::Suffix,
        },
        _ => SubstringMatchKind::FirstOccurrence,
    }
}
