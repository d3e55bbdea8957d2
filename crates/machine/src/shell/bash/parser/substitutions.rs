//! Finds the end of `$(...)`, `<(...)`, and `>(...)` by parsing the commands inside.
//!
//! Both versions of Bash have bugs here, which get a notice. Bash 4.2 uses heuristics to find the
//! closing parenthesis. Bash 5.2 parses the commands, but then runs a reformatted copy of them.

use std::mem;

use super::{
    ParseResult, Parser, Version,
    cursor::Position,
    lexer::METACHARACTERS,
    scanner::{find_close, first_unit, split_with, units},
};

/// What the parser has seen so far in a substitution.
#[derive(Default)]
pub(super) struct Substitution {
    pub document_count: usize,
    pub has_case: bool,
    /// The line of the first `<<` that doesn't start a here-document.
    shift_line: Option<usize>,
}

impl Parser<'_> {
    pub(super) fn at_process_substitution(&self) -> bool {
        self.cursor.at("<(") || self.cursor.at(">(")
    }

    /// Skips a substitution or `$((...))`. The commands are parsed again when they run.
    pub(super) fn skip_substitution(&mut self) -> ParseResult<()> {
        let is_process = self.at_process_substitution();
        self.cursor.advance();
        // Bash only counts parentheses here, and decides later whether it's arithmetic.
        if self.cursor.at("((") {
            let start = self.cursor.position();
            self.skip_brackets('(', ')')?;
            let text = self.cursor.text_since(start);
            if text.contains("case ") && text.contains(" in") {
                self.warn("case in a substitution that opens with ((");
            }
            return Ok(());
        }
        self.cursor.advance();

        let start = self.cursor.position();
        let needed_extglob = self.needs_extglob;
        let outer_documents = mem::take(&mut self.pending_documents);
        let outer = self.substitution.replace(Substitution::default());
        self.nested(Self::optional_list)
            .and_then(|_| self.expect(")"))
            .map_err(|error| error.inside("a substitution"))?;
        let inner = mem::replace(&mut self.substitution, outer).unwrap_or_default();

        if !self.pending_documents.is_empty() {
            self.reject("a here-document whose body is outside of its substitution");
        }
        self.pending_documents.splice(..0, outer_documents);
        if self.version == Version::V4_2 {
            self.needs_extglob = needed_extglob;
            self.check_bash_4_heuristics(&inner, &self.cursor.text_since(start), is_process);
        }
        Ok(())
    }

    /// Checks a finished substitution, whose `text` includes the closing parenthesis.
    fn check_bash_4_heuristics(&mut self, found: &Substitution, text: &str, is_process: bool) {
        let feature = if found.shift_line.is_some_and(|line| line < self.cursor.line) {
            "this << inside a substitution"
        } else if found.has_case && ["<<", "#", "done"].iter().any(|it| text.contains(it)) {
            "case along with a loop, <<, or # inside a substitution"
        } else if found.has_case && text.trim_start().rfind("case") != Some(0) {
            "case after another command or keyword in a substitution"
        } else if is_process && !closes_at_end(text, "(", ")") {
            "an unmatched quote or parenthesis in a process substitution"
        } else {
            return;
        };
        self.warn_in(Version::V4_2, feature);
    }

    /// Checks the `${...}` that began at `start` for a substitution that hides its closing brace.
    pub(super) fn check_substitutions_in_braces(&mut self, start: Position) {
        if self.version == Version::V4_2 {
            let text = self.cursor.text_since(start);
            if text.contains("$(") && !closes_at_end(&text[2..], "${", "}") {
                let feature = "a brace or an unmatched quote in a substitution inside ${…}";
                self.warn_in(Version::V4_2, feature);
            }
        }
    }

    /// Checks a word or an arithmetic command for text that Bash 4.2 would take for a comment or a
    /// here-document while it looks for the end of a substitution.
    pub(super) fn check_text_in_substitution(&mut self, text: &str) {
        let (Some(substitution), Version::V4_2) = (&mut self.substitution, self.version) else {
            return;
        };
        let mut has_comment = false;
        let mut follows_separator = false;
        for (index, unit) in units(text) {
            if text[index..].starts_with("<<") {
                substitution.shift_line.get_or_insert(self.cursor.line);
            }
            has_comment |= follows_separator && unit == "#";
            follows_separator = unit.len() == 1 && unit.starts_with(METACHARACTERS);
        }
        if has_comment {
            self.warn_in(Version::V4_2, "this # inside a substitution");
        }
    }

    /// Call this at syntax that Bash 5.2 can misplace between a here-document's operator and body.
    pub(super) fn check_before_document_body(&mut self) {
        if self.substitution.is_some() && !self.pending_documents.is_empty() {
            let feature = "a complex command on a here-document's line in a substitution";
            self.warn_in(Version::V5_2, feature);
        }
    }

    /// Returns the number of here-documents so far in the current substitution, or 0 outside of one.
    pub(super) fn documents_in_substitution(&self) -> usize {
        self.substitution.as_ref().map_or(0, |it| it.document_count)
    }
}

/// Returns `true` if counting only quotes and brackets finds `close` at the end of `text`.
fn closes_at_end(text: &str, open: &str, close: &str) -> bool {
    let units = split_with(text, |rest| match rest.as_bytes() {
        [b'$' | b'<' | b'>', b'(', ..] => &rest[..1],
        [b'$', b'{', ..] => &rest[..2],
        _ => first_unit(rest),
    });
    find_close(units, open, close) == Some(text.len() - close.len())
}
