//! A line in the editor: its text, the cursor, and where both are on the screen.

use dojo_base::text::{undirected, visible};
use unicode_width::UnicodeWidthChar;

/// A line that is being written.
#[derive(Debug, Default)]
pub(crate) struct Line {
    text: String,
    /// Offset of the cursor in bytes.
    cursor: usize,
}

/// A position on the screen, relative to the first column of the prompt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Position {
    pub row: usize,
    pub column: usize,
}

impl Line {
    /// Returns a line with the cursor at its end.
    pub fn new(text: String) -> Self {
        Self {
            cursor: text.len(),
            text,
        }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn before(&self) -> &str {
        &self.text[..self.cursor]
    }

    fn after(&self) -> &str {
        &self.text[self.cursor..]
    }

    pub fn is_at_end(&self) -> bool {
        self.cursor == self.text.len()
    }

    pub fn insert(&mut self, text: &str) {
        self.text.insert_str(self.cursor, text);
        self.cursor += text.len();
    }

    /// Replaces the text between an offset and the cursor.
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
        self.before()
            .chars()
            .next_back()
            .map_or(0, |last| self.cursor - last.len_utf8())
    }

    fn right_of_cursor(&self) -> usize {
        self.after()
            .chars()
            .next()
            .map_or(self.cursor, |first| self.cursor + first.len_utf8())
    }

    fn word_start(&self) -> usize {
        let words = self.before().trim_end();
        let blank = words
            .char_indices()
            .rfind(|(_, character)| character.is_whitespace());
        blank.map_or(0, |(at, character)| at + character.len_utf8())
    }

    fn word_end(&self) -> usize {
        let after = self.after();
        let blanks = after.len() - after.trim_start().len();
        let word = after[blanks..].find(char::is_whitespace);
        word.map_or(self.text.len(), |length| self.cursor + blanks + length)
    }
}

/// Returns text as the editor shows it: control characters are visible, line breaks stay.
pub(crate) fn shown(text: &str) -> String {
    undirected(text)
        .split('\n')
        .map(visible)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Returns the position after text that begins at the first column of a screen of this width.
pub(crate) fn position_after(text: &str, columns: usize) -> Position {
    let mut at = Position::default();
    for character in text.chars() {
        if character == '\n' {
            at = Position {
                row: at.row + 1,
                column: 0,
            };
            continue;
        }
        let width = character.width().unwrap_or(0);
        if at.column + width > columns {
            at = Position {
                row: at.row + 1,
                column: 0,
            };
        }
        at.column += width;
    }
    if at.column >= columns {
        Position {
            row: at.row + 1,
            column: 0,
        }
    } else {
        at
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn characters_and_words_are_edited_at_the_cursor() {
        let mut line = Line::new("cat é漢 two  three".to_owned());
        assert_eq!(line.cut_word_before(), "three");
        assert_eq!(line.text(), "cat é漢 two  ");
        line.word_left();
        assert_eq!(line.before(), "cat é漢 ");
        line.left();
        line.backspace();
        assert_eq!((line.before(), line.text()), ("cat é", "cat é two  "));
        line.delete();
        line.right();
        assert_eq!((line.before(), line.text()), ("cat ét", "cat étwo  "));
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
        assert!(line.text().is_empty() && line.is_at_end());
    }

    #[test]
    fn words_end_at_blanks_of_any_width() {
        for blank in [" ", "\t", "\u{a0}", "\u{3000}"] {
            let mut line = Line::new(format!("cat{blank}two{blank}"));
            line.word_left();
            assert_eq!(line.before(), format!("cat{blank}"));
            line.end();
            assert_eq!(line.cut_word_before(), format!("two{blank}"));
            line.home();
            assert_eq!(line.cut_word_after(), "cat");
        }
    }

    #[test]
    fn positions_follow_the_width_of_the_screen() {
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
