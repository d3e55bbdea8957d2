//! The line editor's text buffer and screen layout.

use dojo_base::text::{escape_bidi, escape_control};
use unicode_width::UnicodeWidthChar;

/// An editable line of text with a cursor. Words are separated by whitespace.
#[derive(Debug, Default)]
pub(crate) struct Line {
    text: String,
    /// The cursor's byte offset, which is always on a character boundary.
    cursor: usize,
}

/// A position on the screen, relative to the first column of the prompt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Position {
    pub row: usize,
    pub column: usize,
}

impl Position {
    pub fn next_row(self) -> Self {
        Self {
            row: self.row + 1,
            column: 0,
        }
    }
}

impl Line {
    /// Creates a line with the cursor at the end of `text`.
    pub fn new(text: String) -> Self {
        Self {
            cursor: text.len(),
            text,
        }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn before_cursor(&self) -> &str {
        &self.text[..self.cursor]
    }

    fn after_cursor(&self) -> &str {
        &self.text[self.cursor..]
    }

    pub fn is_at_end(&self) -> bool {
        self.cursor == self.text.len()
    }

    pub fn insert(&mut self, text: &str) {
        self.text.insert_str(self.cursor, text);
        self.cursor += text.len();
    }

    /// Replaces the text between the byte offset `start` and the cursor.
    pub fn replace_from(&mut self, start: usize, text: &str) {
        self.text.replace_range(start..self.cursor, text);
        self.cursor = start + text.len();
    }

    pub fn home(&mut self) {
        self.cursor = 0;
    }

    pub fn end(&mut self) {
        self.cursor = self.text.len();
    }

    pub fn left(&mut self) {
        self.cursor = self.left_of_cursor();
    }

    pub fn right(&mut self) {
        self.cursor = self.right_of_cursor();
    }

    pub fn word_left(&mut self) {
        self.cursor = self.word_start();
    }

    pub fn word_right(&mut self) {
        self.cursor = self.word_end();
    }

    /// Removes the character before the cursor.
    pub fn backspace(&mut self) {
        self.cut(self.left_of_cursor(), self.cursor);
    }

    /// Removes the character at the cursor.
    pub fn delete(&mut self) {
        self.cut(self.cursor, self.right_of_cursor());
    }

    pub fn cut_to_start(&mut self) -> String {
        self.cut(0, self.cursor)
    }

    pub fn cut_to_end(&mut self) -> String {
        self.cut(self.cursor, self.text.len())
    }

    pub fn cut_word_before(&mut self) -> String {
        self.cut(self.word_start(), self.cursor)
    }

    pub fn cut_word_after(&mut self) -> String {
        self.cut(self.cursor, self.word_end())
    }

    fn cut(&mut self, start: usize, end: usize) -> String {
        self.cursor = start;
        self.text.drain(start..end).collect()
    }

    fn left_of_cursor(&self) -> usize {
        self.before_cursor()
            .chars()
            .next_back()
            .map_or(0, |last| self.cursor - last.len_utf8())
    }

    fn right_of_cursor(&self) -> usize {
        self.after_cursor()
            .chars()
            .next()
            .map_or(self.cursor, |first| self.cursor + first.len_utf8())
    }

    fn word_start(&self) -> usize {
        self.before_cursor()
            .trim_end()
            .char_indices()
            .rfind(|(_, character)| character.is_whitespace())
            .map_or(0, |(offset, character)| offset + character.len_utf8())
    }

    fn word_end(&self) -> usize {
        let after_cursor = self.after_cursor();
        let spaces = after_cursor.len() - after_cursor.trim_start().len();
        after_cursor[spaces..]
            .find(char::is_whitespace)
            .map_or(self.text.len(), |length| self.cursor + spaces + length)
    }
}

/// Escapes control and bidirectional formatting characters for display, but keeps newlines.
pub(crate) fn escape(text: &str) -> String {
    escape_bidi(text)
        .split('\n')
        .map(escape_control)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Returns where the cursor ends up after printing `text` on a screen that's `columns` wide,
/// starting from the first column.
pub(crate) fn position_after(text: &str, columns: usize) -> Position {
    let mut position = Position::default();
    for character in text.chars() {
        if character == '\n' {
            position = position.next_row();
            continue;
        }
        let width = character.width().unwrap_or(0);
        if position.column + width > columns {
            position = position.next_row();
        }
        position.column += width;
    }

    if position.column >= columns {
        position.next_row()
    } else {
        position
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn edits_characters_and_words_at_the_cursor() {
        let mut line = Line::new("cat é漢 two  three".to_owned());
        assert_eq!(line.cut_word_before(), "three");
        assert_eq!(line.text(), "cat é漢 two  ");
        line.word_left();
        assert_eq!(line.before_cursor(), "cat é漢 ");
        line.left();
        line.backspace();
        assert_eq!(line.before_cursor(), "cat é");
        assert_eq!(line.text(), "cat é two  ");

        line.delete();
        line.right();
        assert_eq!(line.before_cursor(), "cat ét");
        assert_eq!(line.text(), "cat étwo  ");

        line.home();
        line.word_right();
        assert_eq!(line.cut_to_end(), " étwo  ");
        line.insert(" a");
        line.replace_from(4, "abc");
        assert_eq!(line.text(), "cat abc");
        assert_eq!(line.cut_to_start(), "cat abc");

        line.backspace();
        line.delete();
        line.right();
        assert_eq!(line.cut_word_after(), "");
        assert!(line.text().is_empty());
        assert!(line.is_at_end());
    }

    #[test]
    fn any_unicode_whitespace_separates_words() {
        for space in [" ", "\t", "\u{a0}", "\u{3000}"] {
            let mut line = Line::new(format!("cat{space}two{space}"));
            line.word_left();
            assert_eq!(line.before_cursor(), format!("cat{space}"));
            line.end();
            assert_eq!(line.cut_word_before(), format!("two{space}"));
            line.home();
            assert_eq!(line.cut_word_after(), "cat");
        }
    }

    #[test]
    fn positions_wrap_at_the_screen_width() {
        for (text, row, column) in [
            ("", 0, 0),
            ("abc", 0, 3),
            ("abcd", 1, 0),
            ("abcde", 1, 1),
            ("abc漢", 1, 2),
            ("a\nb", 1, 1),
            ("e\u{301}", 0, 1),
        ] {
            assert_eq!(
                position_after(text, 4),
                Position { row, column },
                "{text:?}"
            );
        }
    }
}
