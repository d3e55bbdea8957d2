//! Parses lists and pipelines.

use super::{
    ParseResult, Parser, Version,
    syntax::{Chain, Connective, List, Pipeline, Redirect, Statement, Target, TimeFormat},
};

/// The reserved words that can't start a command.
pub(super) const CLOSING_WORDS: [&str; 10] = [
    "then", "elif", "else", "fi", "do", "done", "esac", "}", "in", "]]",
];

pub(super) const CASE_TERMINATORS: [&str; 3] = [";;", ";&", ";;&"];

impl Parser<'_> {
    /// Parses through the end of the next top-level line. Returns `None` at the end of the input.
    pub(super) fn statement(&mut self) -> ParseResult<Option<Statement>> {
        self.skip_newlines();
        let mut list = List::new();
        let mut is_separated = true;
        while !self.eat_newline() && self.cursor.peek().is_some() {
            if !is_separated {
                return Err(self.unexpected());
            }
            let chain = self.chain()?;
            is_separated = chain.is_background || self.eat(";");
            list.push(chain);
        }
        let needs_extglob = std::mem::take(&mut self.needs_extglob);
        Ok((!list.is_empty()).then_some(Statement {
            list,
            needs_extglob,
            warning: self.warning.take(),
        }))
    }

    /// Parses one or more commands and then the token `end`.
    pub(super) fn list_through(&mut self, end: &str) -> ParseResult<List> {
        let list = self.list()?;
        self.expect(end)?;
        Ok(list)
    }

    pub(super) fn list(&mut self) -> ParseResult<List> {
        let list = self.optional_list()?;
        if list.is_empty() {
            return Err(self.unexpected());
        }
        Ok(list)
    }

    pub(super) fn optional_list(&mut self) -> ParseResult<List> {
        let mut list = List::new();
        let mut has_semicolon = false;
        self.skip_newlines();
        while !self.at_any(&CLOSING_WORDS) && !self.at_any(&CASE_TERMINATORS) && !self.at(")") {
            if has_semicolon && self.documents_in_substitution() > 0 {
                self.warn_in(Version::V5_2, "a ; after a here-document in a substitution");
            }
            let chain = self.nested(Self::chain)?;
            has_semicolon = !chain.is_background && self.eat(";");
            let is_separated = self.skip_newlines() || has_semicolon || chain.is_background;
            list.push(chain);
            if !is_separated {
                break;
            }
        }
        if !self.pending_documents.is_empty() {
            self.documents_due.get_or_insert(self.cursor.line + 1);
        }
        Ok(list)
    }

    fn chain(&mut self) -> ParseResult<Chain> {
        let first = self.pipeline()?;
        let mut rest = Vec::new();
        loop {
            let connective = if self.eat("&&") {
                Connective::And
            } else if self.eat("||") {
                Connective::Or
            } else {
                break;
            };
            if !rest.is_empty() {
                self.check_before_document_body();
            }
            self.skip_newlines();
            rest.push((connective, self.pipeline()?));
        }
        Ok(Chain {
            first,
            rest,
            is_background: self.eat("&"),
        })
    }

    fn pipeline(&mut self) -> ParseResult<Pipeline> {
        let mut pipeline = Pipeline::default();
        while self.at_any(&["!", "time"]) {
            if self.eat("!") {
                pipeline.is_negated = !pipeline.is_negated;
            } else {
                pipeline.timing = Some(self.time_prefix());
            }
            if self.at(";") {
                self.warn_in(Version::V4_2, "! or time without a command");
            }
            if self.at_any(&["\n", ";"]) {
                return Ok(pipeline);
            }
        }

        loop {
            let mut command = self.command()?;
            let pipes_errors = self.eat("|&");
            if pipes_errors {
                command.redirects.push(Redirect {
                    descriptor: Some("2".to_owned()),
                    operator: ">&",
                    target: Target::Word("1".to_owned()),
                });
            }
            pipeline.commands.push(command);
            if !pipes_errors && !self.eat("|") {
                return Ok(pipeline);
            }
            self.skip_newlines();
        }
    }

    fn time_prefix(&mut self) -> TimeFormat {
        let before = self.cursor.raw_before().trim_end_matches([' ', '\t']);
        let follows = |tokens: &[&str]| tokens.iter().any(|token| before.ends_with(token));
        if follows(&["if", "while", "until", ")"]) {
            self.warn_in(
                Version::V4_2,
                "time at the start of a condition or case branch",
            );
        }

        self.eat("time");
        let format = if self.eat("-p") {
            TimeFormat::Posix
        } else {
            TimeFormat::Default
        };
        self.eat("--");
        if follows(&["$(", "<(", ">("]) && self.at_compound_command() {
            let feature = "timing a compound command at the start of a substitution";
            self.warn_in(Version::V5_2, feature);
        }
        format
    }
}
