//! Moves through source text, hiding line continuations.
//!
//! A continuation can appear almost anywhere, even inside an operator. The `raw` methods are for
//! the places where it's ordinary text, such as single quotes and comments.

const CONTINUATION: &str = "\\\n";

#[derive(Clone, Copy)]
pub(super) struct Position {
    pub offset: usize,
    pub line: usize,
    continuation_count: usize,
}

pub(super) struct Cursor<'a> {
    text: &'a str,
    offset: usize,
    pub line: usize,
    /// The offset of each continuation skipped so far.
    continuations: Vec<usize>,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self {
            text,
            offset: 0,
            line: 1,
            continuations: Vec::new(),
        }
    }

    pub(super) fn position(&self) -> Position {
        Position {
            offset: self.offset,
            line: self.line,
            continuation_count: self.continuations.len(),
        }
    }

    pub(super) fn rewind(&mut self, position: Position) {
        self.offset = position.offset;
        self.line = position.line;
        self.continuations.truncate(position.continuation_count);
    }

    pub(crate) fn text_since(&self, start: Position) -> String {
        let mut text = String::new();
        let mut offset = start.offset;
        for &continuation in &self.continuations[start.continuation_count..] {
            text += &self.text[offset..continuation];
            offset = continuation + CONTINUATION.len();
        }
        text + &self.text[offset..self.offset]
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.raw_rest().chars().next()
    }

    /// Returns the text after `prefix`, if `prefix` comes next.
    pub(super) fn after(&self, prefix: &str) -> Option<&'a str> {
        let mut rest = self.raw_rest();
        for character in prefix.chars() {
            rest = rest.strip_prefix(character)?;
            while let Some(next_line) = rest.strip_prefix(CONTINUATION) {
                rest = next_line;
            }
        }
        Some(rest)
    }

    pub(super) fn at(&self, prefix: &str) -> bool {
        self.after(prefix).is_some()
    }

    /// Consumes `prefix` if it comes next.
    pub(crate) fn eat(&mut self, prefix: &str) -> bool {
        let is_next = self.at(prefix);
        if is_next {
            prefix.chars().for_each(|_| self.advance());
        }
        is_next
    }

    pub(super) fn advance(&mut self) {
        self.raw_next();
        self.skip_continuations();
    }

    pub(crate) fn advance_while(&mut self, predicate: impl Fn(char) -> bool) {
        while self.peek().is_some_and(&predicate) {
            self.advance();
        }
    }

    pub(crate) fn skip_continuations(&mut self) {
        while self.raw_rest().starts_with(CONTINUATION) {
            self.continuations.push(self.offset);
            self.offset += CONTINUATION.len();
            self.line += 1;
        }
    }

    pub(crate) fn ended_in_continuation(&self) -> bool {
        let last = self.continuations.last();
        last.is_some_and(|offset| offset + CONTINUATION.len() == self.text.len())
    }

    pub(crate) fn raw_before(&self) -> &'a str {
        &self.text[..self.offset]
    }

    pub(crate) fn raw_rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    pub(crate) fn raw_next(&mut self) -> Option<char> {
        let character = self.peek()?;
        self.offset += character.len_utf8();
        self.line += usize::from(character == '\n');
        Some(character)
    }

    /// Consumes the rest of the line, but not its newline.
    pub(crate) fn raw_line(&mut self) -> &'a str {
        let line = self.raw_rest().split('\n').next().unwrap_or_default();
        self.offset += line.len();
        line
    }
}
