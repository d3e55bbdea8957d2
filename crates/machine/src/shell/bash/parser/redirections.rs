//! Parses redirections and here-documents.

use std::{cell::OnceCell, mem, rc::Rc};

use super::{
    ParseResult, Parser, Version,
    lexer::WordKind,
    syntax::{HereDocument, Redirect, Target},
    words::{self, Context, Piece},
};
use crate::shell::bash::variables::{is_identifier, is_identifier_char};

impl Parser<'_> {
    /// Consumes a redirection if one comes next.
    pub(super) fn redirect(&mut self) -> ParseResult<Option<Redirect>> {
        let descriptor = self.eat_descriptor();
        let Some(operator) = self.peek_operator().filter(|it| it.contains(['<', '>'])) else {
            return Ok(None);
        };
        self.cursor.eat(operator);

        // In `2>&1>file`, the 1 belongs to the first redirection.
        let word = if operator.ends_with('&')
            && let Some(number) = self.eat_descriptor()
        {
            number
        } else {
            self.expect_word(WordKind::Plain)?
        };
        let target = match operator {
            "<<" | "<<-" => Target::Document(self.start_document(&word, operator == "<<-")),
            _ => Target::Word(word),
        };
        Ok(Some(Redirect {
            descriptor,
            operator,
            target,
        }))
    }

    fn eat_descriptor(&mut self) -> Option<String> {
        self.skip_spaces();
        let descriptor = self.peek_descriptor()?;
        self.cursor.eat(&descriptor);
        Some(descriptor)
    }

    /// Returns the number or `{name}` that comes next, if it's directly before `<` or `>`.
    pub(super) fn peek_descriptor(&mut self) -> Option<String> {
        let start = self.cursor.position();
        self.cursor
            .advance_while(|c| is_identifier_char(c) || c == '{' || c == '}');
        let has_operator = matches!(self.cursor.peek(), Some('<' | '>')) && self.at_word_end();
        let text = has_operator.then(|| self.cursor.text_since(start));
        self.cursor.rewind(start);

        let text = text.filter(|text| !text.is_empty())?;
        let name = text.strip_prefix('{').and_then(|it| it.strip_suffix('}'));
        if text.parse::<i32>().is_ok() || name.is_some_and(is_identifier) {
            return Some(text);
        }
        if text.bytes().all(|byte| byte.is_ascii_digit()) {
            self.warn_in(Version::V4_2, "a number this large directly before < or >");
        }
        None
    }

    fn start_document(&mut self, word: &str, strips_tabs: bool) -> Rc<HereDocument> {
        if let Some(substitution) = &mut self.substitution {
            substitution.document_count += 1;
            if !self.pending_documents.is_empty() {
                self.warn("two here-documents on one line inside a substitution");
            }
        }
        let delimiter = remove_quotes(word).unwrap_or_else(|| {
            self.reject("this here-document delimiter");
            word.replace(['\'', '"', '\\'], "")
        });
        let document = Rc::new(HereDocument {
            expands: delimiter == word,
            delimiter,
            line: self.cursor.line,
            strips_tabs,
            body: OnceCell::new(),
        });
        self.pending_documents.push(Rc::clone(&document));
        document
    }

    /// Reads the body of each here-document that started on the previous line.
    pub(super) fn read_documents(&mut self) {
        if let Some(line) = self.documents_due.take()
            && (line < self.cursor.line || self.pending_documents.is_empty())
        {
            self.warn_in(
                Version::V4_2,
                "this line break before a here-document's body",
            );
        }
        for document in mem::take(&mut self.pending_documents) {
            document.body.get_or_init(|| self.document_body(&document));
        }
    }

    fn document_body(&mut self, document: &Rc<HereDocument>) -> String {
        let mut body = String::new();
        while self.cursor.peek().is_some() {
            let start = self.cursor.position();
            let line = self.document_line(document.expands);
            let content = line.trim_start_matches(|c| c == '\t' && document.strips_tabs);
            if content == document.delimiter {
                return body;
            }
            if self.substitution.is_some() && closes_substitution(content, &document.delimiter) {
                self.reject("closing $(…) on the line that ends a here-document");
                self.cursor.rewind(start);
                return body;
            }
            body.extend([content, "\n"]);
        }
        if self.cursor.raw_before().ends_with("\\\n") {
            self.reject("an unclosed here-document that ends with a backslash");
        }
        self.open_document
            .get_or_insert_with(|| Rc::clone(document));
        body
    }

    fn document_line(&mut self, joins_continuations: bool) -> String {
        let mut line = String::new();
        loop {
            let part = self.cursor.raw_line();
            let backslashes = part.len() - part.trim_end_matches('\\').len();
            let has_newline = self.cursor.raw_next().is_some();
            if !joins_continuations || !has_newline || backslashes.is_multiple_of(2) {
                return line + part;
            }
            line += &part[..part.len() - 1];
        }
    }
}

/// Returns `true` for a line such as `EOF)`, which ends both a here-document and a `$(...)`.
fn closes_substitution(line: &str, delimiter: &str) -> bool {
    line.strip_prefix(delimiter)
        .is_some_and(|rest| rest.contains(')'))
}

/// Returns the text of a here-document's delimiter, or `None` if it looks like an expansion.
fn remove_quotes(word: &str) -> Option<String> {
    if word.contains(['$', '(', '\n']) {
        return None;
    }
    literal_text(words::parse(word, Context::Word).ok()?)
}

fn literal_text(pieces: Vec<Piece>) -> Option<String> {
    pieces
        .into_iter()
        .map(|piece| match piece {
            Piece::Text(text) | Piece::SingleQuoted(text) => Some(text.to_owned()),
            Piece::Escaped(character) => Some(character.to_string()),
            Piece::DoubleQuoted(inner) => literal_text(inner),
            _ => None,
        })
        .collect()
}
