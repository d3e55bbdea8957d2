//! Tracks quoting one character at a time. History expansion happens before parsing, so it has its
//! own, simpler rules.

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Quote {
    Double,
    Single,
    /// `$'...'`, where a backslash can escape the closing quote.
    Dollar,
}

#[derive(Clone, Default)]
pub(crate) struct Quotes {
    pub open: Option<Quote>,
    /// The previous character, unless it was escaped.
    previous: Option<char>,
    /// The quote to restore at each closing parenthesis.
    outer: Vec<Option<Quote>>,
}

impl Quotes {
    pub(super) fn new(open: Option<Quote>) -> Self {
        Self {
            open,
            ..Self::default()
        }
    }

    /// Returns `true` if a backslash escapes the next character.
    pub(crate) fn is_escaping(&self) -> bool {
        self.previous == Some('\\') && self.open != Some(Quote::Single)
    }

    /// Returns `true` if the next character has no special meaning.
    pub(super) fn is_literal(&self) -> bool {
        self.is_escaping() || matches!(self.open, Some(Quote::Single | Quote::Dollar))
    }

    pub(super) fn advance(&mut self, character: char) {
        if self.is_escaping() {
            self.previous = None;
            return;
        }
        self.open = match (self.open, character) {
            (None, '"') => Some(Quote::Double),
            (None, '\'') if self.previous == Some('$') => Some(Quote::Dollar),
            (None, '\'') => Some(Quote::Single),
            (Some(Quote::Double), '"') | (Some(Quote::Single | Quote::Dollar), '\'') => None,
            (open, _) => open,
        };
        self.previous = Some(character);
    }

    /// Like [`Self::advance`], but quoting starts over inside `$(...)`.
    pub(crate) fn advance_with_nesting(&mut self, character: char) {
        match character {
            _ if self.is_literal() => {}
            '(' if self.open.is_none() || self.previous == Some('$') => {
                self.outer.push(self.open.take());
            }
            ')' if self.open.is_none() => self.open = self.outer.pop().flatten(),
            _ => {}
        }
        self.advance(character);
    }
}
