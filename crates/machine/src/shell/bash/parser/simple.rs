//! Parses simple commands and their assignments.

use super::{
    ParseResult, Parser, Version,
    lexer::WordKind,
    syntax::{Command, CommandKind},
};
use crate::shell::bash::{
    built_ins::is_declaration,
    script::{Assignment, CommandStep},
    variables::{is_identifier, is_identifier_char},
};

impl Parser<'_> {
    /// Parses a simple command, or a function definition that starts with `name()`.
    pub(super) fn simple_command(&mut self) -> ParseResult<Command> {
        let line = self.cursor.line;
        let mut step = Box::new(CommandStep {
            line,
            ..CommandStep::default()
        });
        let mut redirects = Vec::new();
        let mut has_words = false;
        let mut allows_arrays = true;
        loop {
            if let Some(redirect) = self.redirect()? {
                redirects.push(redirect);
                allows_arrays = !has_words;
                continue;
            }
            if step.words.is_empty() && self.at_process_substitution() {
                self.reject("a process substitution as a command");
            }
            if self.at_word_end() {
                break;
            }
            has_words = true;
            self.add_word(&mut step, allows_arrays)?;
            // Bash notes the line after a leading assignment, or one token past the command's name.
            let tokens_read = if step.assignments.is_empty() { 2 } else { 1 };
            if step.assignments.len() + step.words.len() + redirects.len() <= tokens_read {
                step.line = self.cursor.line;
            }
        }

        if redirects.is_empty() && step.assignments.is_empty() {
            match step.words.as_slice() {
                [] => return Err(self.unexpected()),
                [name] if self.eat("(") => {
                    self.expect(")")?;
                    return self.function_body(name.clone());
                }
                _ => {}
            }
        }
        Ok(Command {
            line,
            kind: CommandKind::Simple(step),
            redirects,
        })
    }

    /// Adds the next word to `step`, as either an assignment or an argument.
    fn add_word(&mut self, step: &mut CommandStep, allows_arrays: bool) -> ParseResult<()> {
        let start = self.cursor.position();
        let assignment = self.assignment(step.words.is_empty())?;
        let word = self.cursor.text_since(start);
        let has_array = allows_arrays && word.ends_with('=') && self.cursor.at("(");

        match (step.words.first(), assignment) {
            (None, Some(mut assignment)) => {
                if has_array && assignment.value.is_empty() {
                    assignment.elements = Some(self.array_literal()?);
                }
                step.assignments.push(assignment);
                return Ok(());
            }
            (Some(name), Some(mut array))
                if has_array && array.value.is_empty() && is_declaration(name) =>
            {
                if !step.assignments.is_empty() {
                    let feature = "declaring an array after a temporary assignment";
                    self.warn_in(Version::V4_2, feature);
                }
                array.elements = Some(self.array_literal()?);
                step.arrays.push(array);
            }
            (Some(name), _) if has_array && accepts_array_literals(name) => {
                self.reject("an array literal in this command's arguments");
                self.array_literal()?;
            }
            _ => {}
        }
        step.words.push(word);
        Ok(())
    }

    /// Consumes a word, and returns its parts if it's an assignment.
    fn assignment(&mut self, allows_subscript: bool) -> ParseResult<Option<Assignment>> {
        let start = self.cursor.position();
        self.cursor.advance_while(is_identifier_char);
        let name = self.cursor.text_since(start);
        let subscript = if allows_subscript && is_identifier(&name) {
            self.subscript()?
        } else {
            None
        };
        let rest = self.read_word(WordKind::Plain)?;
        let value = rest.strip_prefix("+=").or(rest.strip_prefix('='));
        Ok(value
            .filter(|_| is_identifier(&name))
            .map(|value| Assignment {
                name,
                subscript,
                value: value.to_owned(),
                elements: None,
                appends: rest.starts_with('+'),
            }))
    }

    /// Consumes `[...]` if it comes next, and returns its contents, which can include spaces.
    fn subscript(&mut self) -> ParseResult<Option<String>> {
        if !self.cursor.at("[") {
            return Ok(None);
        }
        let start = self.cursor.position();
        self.skip_brackets('[', ']')?;
        let text = self.cursor.text_since(start);
        self.check_text_in_substitution(&text);
        Ok(Some(text[1..text.len() - 1].to_owned()))
    }

    /// Parses `(a [key]=b)` into `(subscript, word)` pairs.
    fn array_literal(&mut self) -> ParseResult<Vec<(Option<String>, String)>> {
        let mut elements = Vec::new();
        self.cursor.advance();
        while !self.eat(")") {
            if self.at("\n") && !self.pending_documents.is_empty() {
                self.warn("a multiline array literal on the same line as a here-document");
            }
            if !self.eat_newline() {
                let element = self.element();
                elements.push(element.map_err(|error| error.inside("an array literal"))?);
            }
        }
        if !self.at_word_end() {
            self.reject("text directly after an array literal");
        }
        Ok(elements)
    }

    fn element(&mut self) -> ParseResult<(Option<String>, String)> {
        if self.at_word_end() {
            return Err(self.unexpected());
        }
        let start = self.cursor.position();
        let subscript = self.subscript()?;
        let rest = self.read_word(WordKind::Element)?;
        Ok(match rest.strip_prefix('=') {
            Some(value) if subscript.is_some() => (subscript, value.to_owned()),
            _ => (None, self.cursor.text_since(start)),
        })
    }
}

fn accepts_array_literals(command: &str) -> bool {
    is_declaration(command) || matches!(command, "alias" | "eval" | "let")
}
