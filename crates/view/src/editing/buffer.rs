//! Text with a cursor.

use std::ops::Range;

/// Editable text with a cursor. All offsets are in bytes and must be on character boundaries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextBuffer {
    text: String,
    cursor: usize,
}

impl TextBuffer {
    /// Creates a buffer with the cursor at the end of `text`.
    pub fn new(text: String) -> Self {
        Self {
            cursor: text.len(),
            text,
        }
    }

    /// Creates a buffer with the cursor between `before` and `after`.
    pub fn from_parts(before: &str, after: &str) -> Self {
        Self {
            text: format!("{before}{after}"),
            cursor: before.len(),
        }
    }

    /// Returns the text on both sides of the cursor.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the cursor's byte offset.
    pub fn cursor(&self) -> usize {
        self.cursor
    }

    /// Returns the text to the left of the cursor.
    pub fn before_cursor(&self) -> &str {
        &self.text[..self.cursor]
    }

    /// Returns the text from the cursor onward.
    pub fn after_cursor(&self) -> &str {
        &self.text[self.cursor..]
    }

    /// Returns `true` if there's no text after the cursor.
    pub fn is_at_end(&self) -> bool {
        self.cursor == self.text.len()
    }

    /// Returns how many characters come before the cursor on its line.
    pub fn column(&self) -> usize {
        let start = self.line_at(self.cursor).start;
        self.text[start..self.cursor].chars().count()
    }

    /// Returns the line that contains `offset`, without its newline.
    pub(super) fn line_at(&self, offset: usize) -> Range<usize> {
        let is_in_line = |character| character != '\n';
        self.skip_back(offset, is_in_line)..self.skip_forward(offset, is_in_line)
    }

    /// Moves the cursor to `offset`, or to the nearest character boundary before it.
    pub fn move_to(&mut self, offset: usize) {
        self.cursor = self.text.floor_char_boundary(offset);
    }

    /// Inserts `text` at the cursor, and moves the cursor past it.
    pub fn insert(&mut self, text: &str) {
        self.text.insert_str(self.cursor, text);
        self.cursor += text.len();
    }

    /// Removes and returns the text in `range`, leaving the cursor in its place.
    pub(super) fn cut(&mut self, range: Range<usize>) -> String {
        self.cursor = range.start;
        self.text.drain(range).collect()
    }

    /// Returns the offset of the character before `offset`, or 0 at the start of the text.
    pub(super) fn previous(&self, offset: usize) -> usize {
        self.text.floor_char_boundary(offset.saturating_sub(1))
    }

    /// Returns the offset of the character after `offset`, or the text's length at its end.
    pub(super) fn next(&self, offset: usize) -> usize {
        self.text.ceil_char_boundary(offset + 1)
    }

    /// Moves left from `offset` past every character that matches `skip`.
    pub(super) fn skip_back(&self, offset: usize, skip: impl Fn(char) -> bool) -> usize {
        self.text[..offset].trim_end_matches(skip).len()
    }

    /// Moves right from `offset` past every character that matches `skip`.
    pub(super) fn skip_forward(&self, offset: usize, skip: impl Fn(char) -> bool) -> usize {
        self.text.len() - self.text[offset..].trim_start_matches(skip).len()
    }
}

#[cfg(test)]
impl TextBuffer {
    /// Parses text in which `|` marks the cursor.
    pub(super) fn marked(text: &str) -> Self {
        let (before, after) = text.split_once('|').unwrap();
        Self::from_parts(before, after)
    }

    pub(super) fn to_marked(&self) -> String {
        format!("{}|{}", self.before_cursor(), self.after_cursor())
    }
}
