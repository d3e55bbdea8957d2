//! Splits the input of `read` into fields.

/// A character of input, and whether a backslash protects it from being a separator.
pub(super) type Character = (char, bool);

/// Splits a line of input at the characters in `IFS`.
#[derive(Clone)]
pub(super) struct Fields<'a> {
    rest: &'a [Character],
    separators: &'a str,
}

impl<'a> Fields<'a> {
    pub(super) fn new(characters: &'a [Character], separators: &'a str) -> Self {
        let mut fields = Self {
            rest: characters,
            separators,
        };
        fields.skip_padding();
        fields
    }

    fn is_separator(&self, (character, is_escaped): Character) -> bool {
        !is_escaped && self.separators.contains(character)
    }

    fn is_padding(&self, character: Character) -> bool {
        character.0.is_ascii_whitespace() && self.is_separator(character)
    }

    fn skip_padding(&mut self) {
        let count = self
            .rest
            .iter()
            .take_while(|c| self.is_padding(**c))
            .count();
        self.rest = &self.rest[count..];
    }

    /// Returns the rest of the line. If only one field is left, its final separator is dropped.
    pub(super) fn remainder(&self) -> String {
        let mut ahead = self.clone();
        let field = ahead.next().unwrap_or_default();
        if ahead.rest.is_empty() {
            return field;
        }
        // A carriage return isn't trimmed here, even if it's a separator.
        let is_trimmed =
            |c: &&Character| self.is_separator(**c) && matches!(c.0, ' ' | '\t' | '\n');
        let padding = self.rest.iter().rev().take_while(is_trimmed);
        to_text(&self.rest[..self.rest.len() - padding.count()])
    }
}

impl Iterator for Fields<'_> {
    type Item = String;

    fn next(&mut self) -> Option<String> {
        self.rest.first()?;
        let length = self.rest.iter().take_while(|c| !self.is_separator(**c));
        let field;
        (field, self.rest) = self.rest.split_at(length.count());

        // Skip one separator, along with the whitespace around it.
        self.skip_padding();
        if self.rest.first().is_some_and(|c| self.is_separator(*c)) {
            self.rest = &self.rest[1..];
            self.skip_padding();
        }
        Some(to_text(field))
    }
}

pub(super) fn to_text(characters: &[Character]) -> String {
    characters.iter().map(|(character, _)| character).collect()
}
