//! A recursive-descent parser for Bash.
//!
//! There's no separate tokenizer, because where a word ends depends on the grammar around it. The
//! [`syntax`] tree holds each word as source text, which [`words`] splits up when it's expanded.

mod compound;
mod conditions;
mod cursor;
mod error;
mod lexer;
mod lists;
pub(super) mod parameters;
mod redirections;
pub(super) mod scanner;
mod simple;
mod substitutions;
pub(super) mod syntax;
pub(super) mod words;

use std::{collections::BTreeSet, ops::Range, rc::Rc};

pub(super) use self::error::ParseError;
use self::{
    cursor::Cursor,
    syntax::{HereDocument, Statement},
};
use super::Version;

/// How deeply commands, quotes, and expansions can be nested. This prevents a stack overflow.
const NESTING_MAX: usize = 80;

type ParseResult<T> = Result<T, ParseError>;

pub(super) struct Program {
    /// The statements before the first error. Bash runs these before it reports the error.
    pub statements: Vec<Statement>,
    pub error: Option<ParseError>,
    /// The [`Statement::warning`] for the statement that has the error.
    pub warning: Option<String>,
    /// Whether that statement needs `extglob` to get as far as the error.
    pub needs_extglob: bool,
    /// The first here-document that's missing its closing delimiter.
    pub open_document: Option<Rc<HereDocument>>,
    /// Whether an interactive shell would prompt for another line.
    pub is_incomplete: bool,
}

pub(super) fn parse(text: &str, version: Version) -> Program {
    // Bash supplies a missing newline, but 5.2 doesn't let it turn into a line continuation.
    let is_terminated = text.ends_with('\n') || (version == Version::V5_2 && text.ends_with('\\'));
    let text = [text, if is_terminated { "" } else { "\n" }].concat();

    let mut parser = Parser::new(&text, version);
    let mut statements = Vec::new();
    // Each command of a fed script has a blank line for every line before it.
    let mut start = parser.cursor.position();
    start.offset = text.bytes().take_while(|byte| *byte == b'\n').count();
    start.line += start.offset;
    parser.cursor.rewind(start);
    parser.cursor.skip_continuations();
    let error = loop {
        match parser.statement() {
            Ok(Some(statement)) if parser.rejection.is_none() => statements.push(statement),
            result => break result.err(),
        }
    };
    Program {
        statements,
        is_incomplete: parser.cursor.ended_in_continuation()
            || parser.open_document.is_some()
            || error.as_ref().is_some_and(ParseError::is_incomplete),
        error: parser.rejection.or(error),
        warning: parser.warning,
        needs_extglob: parser.needs_extglob,
        open_document: parser.open_document,
    }
}

/// Returns the indexes of the lines that each of a script's top-level commands occupies. After a
/// syntax error, the rest of the script counts as one command.
pub fn statement_lines(script: &str) -> Vec<Range<usize>> {
    let text = format!("{script}\n");
    let mut parser = Parser::new(&text, Version::V5_2);
    let mut lines = Vec::new();
    parser.cursor.skip_continuations();
    loop {
        parser.skip_newlines();
        let start = parser.cursor.position().line - 1;
        match parser.statement() {
            Ok(Some(_)) => lines.push(start..parser.cursor.position().line - 1),
            Ok(None) => return lines,
            Err(_) => {
                lines.push(start..script.split('\n').count());
                return lines;
            }
        }
    }
}

/// Returns the [`Statement::warning`] for the expansions in a here-document's `body`.
pub(crate) fn document_warning(body: &str, version: Version) -> Option<String> {
    let mut parser = Parser::new(body, version);
    while parser.cursor.peek().is_some() {
        parser.skip_quoted_unit().ok()?;
    }
    parser.warning
}

struct Parser<'a> {
    cursor: Cursor<'a>,
    version: Version,
    depth: usize,
    /// The here-documents whose bodies follow the current line.
    pending_documents: Vec<Rc<HereDocument>>,
    /// The line where Bash 4.2 expects those bodies. It reads them as soon as a nested list ends,
    /// even if the current line is continued.
    documents_due: Option<usize>,
    open_document: Option<Rc<HereDocument>>,
    /// The innermost `$(...)`, `<(...)`, or `>(...)` that's being parsed.
    substitution: Option<substitutions::Substitution>,
    /// The offset of each `((` that turned out to open two subshells. Trying each one as arithmetic
    /// only once keeps nested input from taking exponential time.
    nested_subshells: BTreeSet<usize>,
    needs_extglob: bool,
    warning: Option<String>,
    rejection: Option<ParseError>,
}

impl<'a> Parser<'a> {
    fn new(text: &'a str, version: Version) -> Self {
        Self {
            cursor: Cursor::new(text),
            version,
            depth: 0,
            pending_documents: Vec::new(),
            documents_due: None,
            open_document: None,
            substitution: None,
            nested_subshells: BTreeSet::new(),
            needs_extglob: false,
            warning: None,
            rejection: None,
        }
    }

    /// Calls `parse` one level deeper. Every recursive rule must go through this method.
    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> ParseResult<T>) -> ParseResult<T> {
        if self.depth == NESTING_MAX {
            return Err(ParseError::Unsupported(
                "commands or expansions nested this deeply",
            ));
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    /// Rejects the current statement once it's complete. Failing right away would make the rest of
    /// a pasted statement run as separate commands.
    fn reject(&mut self, feature: &'static str) {
        self.rejection
            .get_or_insert(ParseError::Unsupported(feature));
    }

    /// Notes valid syntax that real Bash can misread. The statement still runs, because Bash often
    /// gets it right.
    fn warn(&mut self, feature: &'static str) {
        self.warning
            .get_or_insert_with(|| super::format_warning(&self.version.describe_bug(feature)));
    }

    fn warn_in(&mut self, version: Version, feature: &'static str) {
        if self.version == version {
            self.warn(feature);
        }
    }
}
