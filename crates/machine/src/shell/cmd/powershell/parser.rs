//! Splits PowerShell input into statements, pipeline stages, and redirections.
//!
//! Each stage is kept as raw text, including its quotes, and isn't split into words until it runs.

use std::{iter::Peekable, mem, str::Chars};

use super::REPLACE_OPERATOR;
use crate::shell::{
    cmd::{
        ast::{ListOperator, Node},
        parser::ParseError,
    },
    redirection::{Redirection, STDERR, STDOUT},
};

const UNSUPPORTED_BRACKETS: ParseError =
    ParseError::Unsupported("syntax that uses parentheses, brackets, or braces");

/// Parses `text` into a `Node::List` of statements. Even a single statement is wrapped in a list.
pub(super) fn parse(text: &str) -> Result<Node, ParseError> {
    let parser = Parser {
        chars: text.chars().peekable(),
        command: String::new(),
        stages: Vec::new(),
        redirections: Vec::new(),
        statements: Vec::new(),
    };
    parser.parse()
}

struct Parser<'a> {
    chars: Peekable<Chars<'a>>,
    /// The text of the current pipeline stage.
    command: String,
    /// The text of each pipeline stage parsed so far in the current statement.
    stages: Vec<String>,
    /// The current statement's redirections, which all apply to the first command in its pipeline.
    redirections: Vec<Redirection>,
    statements: Vec<Node>,
}

impl Parser<'_> {
    fn parse(mut self) -> Result<Node, ParseError> {
        let mut quote = None;
        while let Some(character) = self.chars.next() {
            if character == '`' && quote != Some('\'') {
                let escaped = self.chars.next().ok_or(ParseError::Incomplete)?;
                self.command.extend([character, escaped]);
            } else if quote.is_some() || matches!(character, '"' | '\'') {
                quote = next_quote(quote, character);
                self.command.push(character);
            } else {
                self.handle_unquoted(character)?;
            }
        }
        if quote.is_some() {
            return Err(ParseError::Incomplete);
        }

        self.end_statement()?;
        Ok(Node::List(ListOperator::Sequence, self.statements))
    }

    fn handle_unquoted(&mut self, character: char) -> Result<(), ParseError> {
        match character {
            '#' if is_word_start(&self.command) => {
                while self.chars.next_if(|c| *c != '\n').is_some() {}
            }
            '$' if self.chars.peek() == Some(&'{') => {
                self.command.push('$');
                self.command
                    .extend(self.chars.by_ref().take_while(|c| *c != '}'));
                self.command.push('}');
            }
            '@' if !is_word_start(&self.command) => self.command.push('@'),
            '(' if self.command.trim().is_empty() => self.parenthesized_command()?,
            '{' | '}' | '(' | ')' | '@' => return Err(UNSUPPORTED_BRACKETS),
            '&' | '|' if self.chars.peek() == Some(&character) => {
                return Err(ParseError::Unexpected(format!("{character}{character}")));
            }
            '|' if self.command.trim().is_empty() => {
                return Err(ParseError::Unexpected("|".to_owned()));
            }
            '|' => self.end_stage(),
            ';' | '\n' => self.end_statement()?,
            '>' => self.redirection(),
            _ => self.command.push(character),
        }
        Ok(())
    }

    /// Parses what follows a `(` at the start of a stage. The only supported forms are
    /// `(command).Status`, `(command).Count`, and `(command) -replace ...`. Each is treated as a
    /// pipeline whose second stage is the text after the closing parenthesis.
    fn parenthesized_command(&mut self) -> Result<(), ParseError> {
        let mut inner = String::new();
        let mut quote = None;
        loop {
            let character = self.chars.next().ok_or(ParseError::Incomplete)?;
            match (quote, character) {
                (None, ')') => break,
                (None, '(' | '{' | '|' | ';' | '>') => return Err(UNSUPPORTED_BRACKETS),
                _ => quote = next_quote(quote, character),
            }
            inner.push(character);
        }

        let rest = self.chars.clone().collect::<String>().to_ascii_lowercase();
        let is_supported = rest.starts_with(".status")
            || rest.starts_with(".count")
            || rest.trim_start().starts_with(REPLACE_OPERATOR);
        if !is_supported {
            return Err(UNSUPPORTED_BRACKETS);
        }
        self.stages.push(inner);
        Ok(())
    }

    /// Parses the rest of an output redirection (`>`, `>>`, `2>`, or `2>&1`) after its first `>`.
    fn redirection(&mut self) {
        let is_stderr = self.command.strip_suffix('2').is_some_and(is_word_start);
        if is_stderr {
            self.command.pop();
        }
        let appends = self.chars.next_if_eq(&'>').is_some();

        // Any `>&` is treated as `2>&1`.
        if self.chars.next_if_eq(&'&').is_some() {
            self.chars.next();
            self.redirections.push(Redirection::Duplicate {
                stream: STDERR,
                target: STDOUT,
            });
            return;
        }

        let file = self.redirection_target();
        let is_null = file.eq_ignore_ascii_case("$null");
        if is_stderr || is_null {
            self.redirections.push(Redirection::Write {
                streams: vec![if is_stderr { STDERR } else { STDOUT }],
                file: if is_null { "nul".into() } else { file },
                appends,
            });
        } else {
            // In PowerShell, `> file` is equivalent to `| Out-File file`, which writes UTF-16.
            self.end_stage();
            let append_flag = if appends { "-Append " } else { "" };
            self.command = format!("Out-File {append_flag}-FilePath {file}");
        }
    }

    /// Parses the file name after a redirection operator, keeping its quotes.
    fn redirection_target(&mut self) -> String {
        while self.chars.next_if_eq(&' ').is_some() {}

        let mut file = String::new();
        let mut is_quoted = false;
        while let Some(character) = self.chars.next_if(|c| is_quoted || !" ;|\n>".contains(*c)) {
            if matches!(character, '"' | '\'') {
                is_quoted = !is_quoted;
            }
            file.push(character);
        }
        file
    }

    fn end_stage(&mut self) {
        self.stages.push(mem::take(&mut self.command));
    }

    fn end_statement(&mut self) -> Result<(), ParseError> {
        if self.command.trim().is_empty() {
            self.command.clear();
            // A line that ends with `|` continues on the next line.
            return if self.stages.is_empty() {
                Ok(())
            } else {
                Err(ParseError::Incomplete)
            };
        }
        self.end_stage();

        let mut commands: Vec<Node> = self
            .stages
            .drain(..)
            .map(|stage| Node::Command(stage.trim().into()))
            .collect();
        let first = commands.remove(0);
        commands.insert(
            0,
            first.with_redirections(mem::take(&mut self.redirections)),
        );
        self.statements.push(Node::pipeline(commands));
        Ok(())
    }
}

/// Returns `true` if a character appended to `text` would start a new word.
fn is_word_start(text: &str) -> bool {
    text.is_empty() || text.ends_with(' ')
}

/// Returns the quoting state after reading `character`, where `open` is the previous state. Each
/// state is the opening quote character, or `None` outside quotes.
pub(crate) fn next_quote(open: Option<char>, character: char) -> Option<char> {
    match open {
        Some(quote) if quote == character => None,
        None if matches!(character, '"' | '\'') => Some(character),
        _ => open,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(text: &str) -> Node {
        Node::Command(text.into())
    }

    #[test]
    fn output_redirection_becomes_a_pipe_to_out_file() {
        let statements = parse("dir; \"a;b\" > 'x y.txt' 2>&1 # c").unwrap();
        let duplicate = Redirection::Duplicate {
            stream: 2,
            target: 1,
        };
        let first = Node::Redirected(Box::new(command("\"a;b\"")), vec![duplicate]);
        let pipe = Node::Pipe(vec![first, command("Out-File -FilePath 'x y.txt'")]);
        assert_eq!(
            statements,
            Node::List(ListOperator::Sequence, vec![command("dir"), pipe])
        );
    }

    #[test]
    fn distinguishes_incomplete_invalid_and_unsupported_input() {
        for text in ["echo \"a", "dir |", "dir `"] {
            assert_eq!(parse(text), Err(ParseError::Incomplete), "{text}");
        }
        assert_eq!(
            parse("a && b"),
            Err(ParseError::Unexpected("&&".to_owned()))
        );
        assert!(matches!(
            parse("if ($x) { y }"),
            Err(ParseError::Unsupported(_))
        ));
    }
}
