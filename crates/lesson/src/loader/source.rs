//! Parses a TOML file and collects the problems found in it, with their line numbers.

use std::{cell::RefCell, ops::Range};

use serde::de::DeserializeOwned;
use toml::de::{DeTable, Deserializer};

use super::LessonError;

/// The span of a value that stands in for an invalid or missing one. Its line number is 0.
pub(super) const STAND_IN: Range<usize> = usize::MAX..usize::MAX;

/// A TOML file that contains a lesson or definitions shared between lessons.
pub(super) struct Source<'a> {
    /// The file name shown in error messages.
    pub file: &'a str,
    text: &'a str,
    /// The byte offset of each line break in `text`.
    newlines: Vec<usize>,
    pub errors: RefCell<Vec<LessonError>>,
    pub warnings: RefCell<Vec<LessonError>>,
    /// The errors in a shared file that have been reported at a lesson's `shared` list instead.
    pub forwarded: RefCell<Vec<LessonError>>,
}

impl<'a> Source<'a> {
    pub(super) fn new(file: &'a str, text: &'a str) -> Self {
        Self {
            file,
            text,
            newlines: text.match_indices('\n').map(|(offset, _)| offset).collect(),
            errors: RefCell::default(),
            warnings: RefCell::default(),
            forwarded: RefCell::default(),
        }
    }

    /// Parses the file. If it isn't valid TOML, reports the syntax errors and returns `None`.
    pub(super) fn parse(&self) -> Option<toml::Spanned<DeTable<'a>>> {
        let (tree, mut errors) = DeTable::parse_recoverable(self.text);
        if errors.is_empty() {
            return Some(tree);
        }

        let line_of = |error: &toml::de::Error| self.line_number(error.span().unwrap_or_default());
        errors.sort_by_key(line_of);
        errors.dedup_by_key(|error| line_of(error));
        for error in &errors {
            self.toml_error(error);
            // After an unclosed string or bracket, the parser misreads the rest of the file.
            let is_local = ["duplicate key", "escape", "unicode"]
                .iter()
                .any(|cause| error.message().contains(cause));
            if !is_local {
                break;
            }
        }
        None
    }

    /// Deserializes `tree`, which must come from this file. Reports an error on failure.
    pub(super) fn deserialize<T: DeserializeOwned>(
        &self,
        tree: toml::Spanned<DeTable>,
    ) -> Option<T> {
        T::deserialize(Deserializer::from(tree))
            .inspect_err(|error| self.toml_error(error))
            .ok()
    }

    pub(super) fn error(&self, span: Range<usize>, message: &str) {
        let error = self.problem(self.line_number(span), message);
        self.errors.borrow_mut().push(error);
    }

    pub(super) fn warn(&self, span: Range<usize>, message: &str) {
        let warning = self.problem(self.line_number(span), message);
        self.warnings.borrow_mut().push(warning);
    }

    pub(super) fn problem(&self, line: usize, message: &str) -> LessonError {
        LessonError {
            file: self.file.to_owned(),
            line,
            message: message.trim().to_owned(),
        }
    }

    /// Returns the 1-based line number where `span` starts, or 0 for [`STAND_IN`].
    pub(super) fn line_number(&self, span: Range<usize>) -> usize {
        if span == STAND_IN {
            return 0;
        }
        self.newlines.partition_point(|offset| *offset < span.start) + 1
    }

    /// Moves the start of `span` to the first occurrence of `needle` in it, if there is one.
    pub(crate) fn narrow(&self, span: Range<usize>, needle: &str) -> Range<usize> {
        let written = self.text.get(span.clone()).unwrap_or_default();
        span.start + written.find(needle).unwrap_or(0)..span.end
    }

    /// Returns the file's line number for each line of `value`, the string written at `span`.
    pub(crate) fn lines_of_string(&self, span: Range<usize>, value: &str) -> Vec<usize> {
        let written = self.text.get(span.clone()).unwrap_or_default();
        let mut lines = written.split('\n').zip(self.line_number(span)..).peekable();
        // TOML drops a line break that comes right after the opening quotes.
        lines.next_if(|(line, _)| matches!(line.trim_end(), "\"\"\"" | "'''"));

        let is_literal = written.starts_with('\'');
        let mut numbers = Vec::new();
        let mut is_continued = false;
        for (line, number) in lines {
            if !is_continued {
                numbers.push(number);
            }
            if !is_literal {
                let escapes = line.replace("\\\\", "");
                numbers.extend(escapes.matches("\\n").map(|_| number));
                is_continued = escapes.trim_end().ends_with('\\')
                    || (is_continued && escapes.trim().is_empty());
            }
        }
        // A variable can add lines that aren't in the file.
        let last = numbers.last().copied().unwrap_or_default();
        numbers.resize(value.split('\n').count(), last);
        numbers
    }

    /// Reports a TOML error, adding the field name and likely cause if known.
    fn toml_error(&self, error: &toml::de::Error) {
        let span = error.span().unwrap_or_default();
        let line = self.line_text(span.clone());
        let message = explain(error.message(), line);
        match key_on(line) {
            Some(key) => self.error(span, &format!("{key}: {message}")),
            None => self.error(span, &message),
        }
    }

    fn line_text(&self, span: Range<usize>) -> &str {
        let previous = self.line_number(span).checked_sub(2);
        let start = previous.map_or(0, |index| self.newlines[index] + 1);
        self.text[start..].lines().next().unwrap_or_default()
    }
}

/// Rewrites the TOML parser's message about `line` for an author.
fn explain(message: &str, line: &str) -> String {
    if message.contains("duplicate key") {
        return if line.trim_start().starts_with('[') {
            "this table is defined more than once; to add an entry to a list, use double \
             brackets, as in [[steps]]"
        } else {
            "this field is set more than once; remove one, or add the missing table header, such \
             as [[steps]]"
        }
        .to_owned();
    }

    let advice = if message.contains("escape") || message.contains("unicode") {
        return "a backslash starts an escape sequence here; double each backslash, or put the \
                string in single quotes"
            .to_owned();
    } else if message.contains("multi-line") {
        "an earlier string might be missing its closing quotes"
    } else if message.contains("quoted") && line.contains(['“', '”', '„', '\u{a0}']) {
        "this line contains curly quotes or a nonbreaking space"
    } else {
        "check the quotes, commas, and brackets on this line and the ones before it"
    };
    format!("this isn't valid TOML ({message}); {advice}")
}

/// Returns the TOML key on `line`, if the line is a key-value pair.
fn key_on(line: &str) -> Option<&str> {
    let key = line.split_once('=')?.0.trim();
    let is_key_char = |c: char| c.is_alphanumeric() || "_-.".contains(c);
    (!key.is_empty() && key.chars().all(is_key_char)).then_some(key)
}
