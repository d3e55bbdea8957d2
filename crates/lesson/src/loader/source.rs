//! Parses a TOML file and reports errors with line numbers.

use std::ops::Range;

use serde::de::DeserializeOwned;
use toml::de::{DeTable, Deserializer};

use super::LessonError;

/// The name and text of a TOML file that contains a lesson or definitions shared between lessons.
pub(super) struct Source<'a> {
    /// The file name shown in error messages.
    pub file: &'a str,
    pub text: &'a str,
}

impl Source<'_> {
    pub fn parse(&self) -> Result<toml::Spanned<DeTable<'_>>, LessonError> {
        DeTable::parse(self.text).map_err(|error| self.toml_error(&error))
    }

    /// Deserializes `tree`, which must come from this file so that errors have correct line
    /// numbers.
    pub fn deserialize<T: DeserializeOwned>(
        &self,
        tree: toml::Spanned<DeTable>,
    ) -> Result<T, LessonError> {
        T::deserialize(Deserializer::from(tree)).map_err(|error| self.toml_error(&error))
    }

    pub fn error(&self, span: Range<usize>, message: &str) -> LessonError {
        LessonError {
            file: self.file.to_owned(),
            line: self.line_number(span),
            message: message.trim().to_owned(),
        }
    }

    /// Returns the 1-based line number where `span` starts.
    pub fn line_number(&self, span: Range<usize>) -> usize {
        let before = self.text.get(..span.start).unwrap_or_default();
        before.matches('\n').count() + 1
    }

    /// Converts a TOML error to a `LessonError`, adding the field name and likely cause if known.
    fn toml_error(&self, error: &toml::de::Error) -> LessonError {
        let span = error.span().unwrap_or_default();
        let message = error.message();
        let prefix = match self.key_at(span.start) {
            // An error about a missing field spans the whole table, so the key on its first line
            // isn't the one at fault.
            Some(key) if !message.starts_with("missing field") => format!("{key}: "),
            _ => String::new(),
        };
        let advice = self.advice(span.clone(), message);
        self.error(span, &format!("{prefix}{message}{advice}"))
    }

    /// Returns a hint to append to a TOML error message, or an empty string if none applies.
    fn advice(&self, span: Range<usize>, message: &str) -> &'static str {
        let line_index = self.line_number(span) - 1;
        let line = self.text.lines().nth(line_index).unwrap_or_default();

        if message.contains("escape") || message.contains("unicode") {
            "; double each backslash, or put the string in single quotes"
        } else if message.contains("multi-line") {
            "; an earlier string might be missing its closing quotes"
        } else if message.contains("quoted") && line.contains(['“', '”', '„', '\u{a0}']) {
            "; this line contains curly quotes or a nonbreaking space"
        } else {
            ""
        }
    }

    /// Returns the TOML key on the line containing byte `offset`, if that line is a key-value pair.
    fn key_at(&self, offset: usize) -> Option<&str> {
        let before = self.text.get(..offset).unwrap_or_default();
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let line = self.text.get(line_start..)?.lines().next()?;

        let key = line.split_once('=')?.0.trim();
        let is_key_char = |c: char| c.is_alphanumeric() || "_-.".contains(c);
        (!key.is_empty() && key.chars().all(is_key_char)).then_some(key)
    }
}
