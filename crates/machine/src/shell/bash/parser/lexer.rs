//! Reads the operators and words that the grammar asks for.

use super::{ParseError, ParseResult, Parser, Version};

/// The characters that end an unquoted word.
pub(super) const METACHARACTERS: [char; 10] = [' ', '\t', '\n', ';', '&', '|', '(', ')', '<', '>'];

/// Every operator, with the longest first.
const OPERATORS: [&str; 24] = [
    ";;&", "<<<", "<<-", "&>>", ";;", ";&", "&&", "||", "|&", "<<", ">>", "<&", ">&", "<>", ">|",
    "&>", "\n", ";", "&", "|", "(", ")", "<", ">",
];

/// Where a word appears, which determines the metacharacters that it can contain.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WordKind {
    Plain,
    /// An element of an array literal.
    Element,
    /// The right side of `==` or `!=`, where `@(a|b)` doesn't need `extglob`.
    Pattern,
    /// The right side of `=~`, which can contain `|` and parentheses.
    Regex,
}

impl Parser<'_> {
    /// Skips spaces, tabs, and a comment. Call this only between tokens.
    pub(super) fn skip_spaces(&mut self) {
        self.cursor.advance_while(|c| c == ' ' || c == '\t');
        if self.cursor.peek() == Some('#') {
            self.cursor.raw_line();
        }
    }

    /// Consumes a newline and any here-documents that follow it.
    pub(super) fn eat_newline(&mut self) -> bool {
        if self.peek_operator() != Some("\n") {
            return false;
        }
        self.cursor.raw_next();
        self.read_documents();
        self.cursor.skip_continuations();
        true
    }

    /// Returns `true` if there was at least one newline to skip.
    pub(super) fn skip_newlines(&mut self) -> bool {
        let has_newline = self.eat_newline();
        while self.eat_newline() {}
        has_newline
    }

    pub(super) fn peek_operator(&mut self) -> Option<&'static str> {
        self.skip_spaces();
        if !self.at_word_end() {
            return None;
        }
        OPERATORS.into_iter().find(|it| self.cursor.at(it))
    }

    /// Returns `true` if the next token is the operator or unquoted word `token`.
    pub(super) fn at(&mut self, token: &str) -> bool {
        self.skip_spaces();
        let Some(rest) = self.cursor.after(token) else {
            return false;
        };
        match self.peek_operator() {
            Some(operator) => operator == token,
            None if rest.starts_with("<(") || rest.starts_with(">(") => false,
            None if self.at_pattern_group() || self.at_process_substitution() => false,
            None => rest.is_empty() || rest.starts_with(METACHARACTERS),
        }
    }

    pub(super) fn at_any(&mut self, tokens: &[&str]) -> bool {
        tokens.iter().any(|token| self.at(token))
    }

    pub(super) fn eat(&mut self, token: &str) -> bool {
        self.at(token) && self.cursor.eat(token)
    }

    pub(super) fn expect(&mut self, token: &str) -> ParseResult<()> {
        if self.eat(token) {
            Ok(())
        } else {
            Err(self.unexpected())
        }
    }

    /// Returns the syntax error for the next token.
    pub(super) fn unexpected(&mut self) -> ParseError {
        let token = match self.peek_operator() {
            Some("\n") => "newline".to_owned(),
            Some(operator) => operator.to_owned(),
            None if self.cursor.peek().is_none() => return ParseError::UnexpectedEnd,
            None => match self.read_word(WordKind::Plain) {
                Ok(word) => word,
                Err(error) => return error,
            },
        };
        let line = self.cursor.line;
        ParseError::Unexpected { token, line }
    }

    /// Consumes the next token if it's a word.
    pub(super) fn word(&mut self, kind: WordKind) -> ParseResult<Option<String>> {
        self.skip_spaces();
        if self.peek_descriptor().is_some() {
            return Ok(None);
        }
        Ok(Some(self.read_word(kind)?).filter(|word| !word.is_empty()))
    }

    pub(super) fn expect_word(&mut self, kind: WordKind) -> ParseResult<String> {
        self.word(kind)?.ok_or_else(|| self.unexpected())
    }

    pub(super) fn at_word_end(&self) -> bool {
        let next = self.cursor.peek();
        next.is_none_or(|it| METACHARACTERS.contains(&it) && !self.at_process_substitution())
    }

    fn at_pattern_group(&self) -> bool {
        matches!(
            self.cursor.raw_rest().as_bytes(),
            [b'?' | b'*' | b'+' | b'@' | b'!', b'(', ..]
        )
    }

    /// Reads to the end of the current word.
    pub(super) fn read_word(&mut self, kind: WordKind) -> ParseResult<String> {
        let start = self.cursor.position();
        loop {
            match self.cursor.peek() {
                Some('(') if kind == WordKind::Regex => self.skip_brackets('(', ')')?,
                Some('|') if kind == WordKind::Regex => self.cursor.advance(),
                _ if self.at_word_end() => break,
                Some('<' | '>') => self.skip_substitution()?,
                Some('$') if self.cursor.eat("$$") => {
                    if self.cursor.at("'") && self.substitution.is_some() {
                        self.warn_in(Version::V4_2, "$$'…' inside a substitution");
                    }
                }
                Some('\\') if kind == WordKind::Element && self.substitution.is_some() => {
                    let feature = "a backslash in an array literal inside a substitution";
                    self.warn_in(Version::V5_2, feature);
                    self.skip_character();
                }
                _ if self.at_pattern_group() => {
                    self.needs_extglob |= !matches!(kind, WordKind::Pattern | WordKind::Regex);
                    self.cursor.advance();
                    self.skip_brackets('(', ')')?;
                }
                _ => self.skip_unit()?,
            }
        }
        let word = self.cursor.text_since(start);
        self.check_text_in_substitution(&word);
        Ok(word)
    }

    /// Skips a character, an escape sequence, a quoted string, or a bracketed expansion.
    pub(super) fn skip_unit(&mut self) -> ParseResult<()> {
        match self.cursor.peek() {
            Some('\'') => self.skip_single_quotes(false),
            Some('$') if self.cursor.at("$'") => {
                if self.cursor.raw_before().ends_with('$') {
                    self.warn_in(Version::V4_2, "$$'…' inside an expansion");
                }
                self.cursor.advance();
                self.skip_single_quotes(true)
            }
            Some('"') => self.skip_enclosed('"', Self::skip_quoted_unit),
            _ => self.skip_quoted_unit(),
        }
    }

    /// Like [`Self::skip_unit`], inside double quotes.
    pub(super) fn skip_quoted_unit(&mut self) -> ParseResult<()> {
        match self.cursor.peek() {
            Some('`') => self.skip_enclosed('`', |parser| {
                parser.skip_character();
                Ok(())
            }),
            Some('$') if self.cursor.at("$(") => self.skip_substitution(),
            Some('$') if self.cursor.at("${") => {
                let start = self.cursor.position();
                self.cursor.advance();
                self.skip_enclosed('}', Self::skip_unit)?;
                self.check_substitutions_in_braces(start);
                Ok(())
            }
            Some('$') if self.cursor.at("$[") => {
                self.cursor.advance();
                self.skip_brackets('[', ']')
            }
            _ => {
                self.skip_character();
                Ok(())
            }
        }
    }

    /// Skips one character, along with the backslash that escapes it, if any.
    fn skip_character(&mut self) {
        if self.cursor.peek() == Some('\\') {
            self.cursor.raw_next();
        }
        self.cursor.advance();
    }

    pub(super) fn skip_brackets(&mut self, opening: char, closing: char) -> ParseResult<()> {
        self.skip_enclosed(closing, |parser| {
            if parser.cursor.peek() == Some(opening) {
                parser.skip_brackets(opening, closing)
            } else {
                parser.skip_unit()
            }
        })
    }

    /// Skips from an opening character through `closing`, calling `skip` for each part in between.
    fn skip_enclosed(
        &mut self,
        closing: char,
        skip: impl Fn(&mut Self) -> ParseResult<()>,
    ) -> ParseResult<()> {
        let line = self.cursor.line;
        self.cursor.advance();
        while let Some(next) = self.cursor.peek() {
            if next == closing {
                self.cursor.advance();
                return Ok(());
            }
            self.nested(&skip)?;
        }
        Err(ParseError::Unclosed { closing, line })
    }

    fn skip_single_quotes(&mut self, has_escapes: bool) -> ParseResult<()> {
        let (closing, line) = ('\'', self.cursor.line);
        self.cursor.raw_next();
        while let Some(character) = self.cursor.raw_next() {
            if character == closing {
                self.cursor.skip_continuations();
                return Ok(());
            }
            if character == '\\' && has_escapes {
                self.cursor.raw_next();
            }
        }
        Err(ParseError::Unclosed { closing, line })
    }
}
