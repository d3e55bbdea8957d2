//! Matches up reserved words such as `if` and `fi`. Without this check, `brush-parser` would treat
//! a misplaced word as incomplete input, and could overflow the stack on deep nesting.

use std::ops::Range;

use brush_parser::Token;

use super::{
    NESTING_MAX, ParseError, TOO_DEEP, is_redirection, masks::mask_reserved_word,
    tokens::arithmetic_commands,
};
use crate::shell::bash::Version;

/// The parser reads a `case` branch twice if it doesn't end with `;;`, so each level of nesting can
/// double the parsing time.
const CASE_NESTING_MAX: usize = 8;

/// The reserved words that end a list of commands.
const TERMINATORS: [&str; 8] = ["then", "elif", "else", "fi", "do", "done", "esac", "}"];

/// Checks `tokens`, and rewrites the compound commands that the parser would misread.
///
/// # Errors
///
/// Fails at the first misplaced word, or if commands are nested too deeply.
pub(super) fn check(tokens: &mut Vec<Token>, version: Version) -> Result<(), ParseError> {
    let mut checker = Checker {
        arithmetic: arithmetic_commands(tokens),
        tokens,
        next: 0,
        version,
        open: Vec::new(),
        after_parentheses: Vec::new(),
        insertions: Vec::new(),
    };
    let mut position = Position::Command;
    while let Some(token) = checker.tokens.get(checker.next).cloned() {
        checker.next += 1;
        position = checker.read(&token, position)?;
        let cases = checker
            .open
            .iter()
            .filter(|it| matches!(it, Compound::Case(_)));
        if checker.open.len() > NESTING_MAX || cases.count() > CASE_NESTING_MAX {
            return Err(TOO_DEEP);
        }
    }

    let mut insertions = checker.insertions;
    insertions.sort_unstable();
    for (index, word) in insertions.into_iter().rev() {
        let span = tokens[index].location().clone();
        tokens.insert(index, Token::Word(word.to_owned(), span));
    }
    Ok(())
}

/// What the next word would be.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Position {
    Command,
    Argument,
    /// The first pattern of a `case` branch.
    Pattern,
}

#[derive(Clone, Copy)]
enum Compound {
    If,
    /// A `for` loop whose body hasn't started.
    For,
    Loop,
    /// A `for` loop with braces instead of `do` and `done`.
    BracedLoop,
    Group,
    /// Holds the index of the `case` token.
    Case(usize),
}

struct Checker<'a> {
    tokens: &'a mut [Token],
    next: usize,
    version: Version,
    arithmetic: Vec<Range<usize>>,
    /// The unfinished compound commands, innermost last.
    open: Vec<Compound>,
    /// The position to return to when each open parenthesis is closed.
    after_parentheses: Vec<Position>,
    /// Words to add, each with the index of the token that it goes before.
    insertions: Vec<(usize, &'static str)>,
}

impl Checker<'_> {
    /// Handles the token that was just consumed, and returns the position after it.
    fn read(&mut self, token: &Token, position: Position) -> Result<Position, ParseError> {
        let text = token.to_str();
        match (position, token) {
            (Position::Pattern, _) if text == "\n" => Ok(position),
            (Position::Pattern, _) if text != "esac" => {
                self.skip_patterns()?;
                Ok(Position::Command)
            }
            (Position::Command, _) if matches!(text, "<" | ">") && self.peek() == "(" => {
                // After a compound command, as in `done <(ls)`, it's an ordinary syntax error.
                match self.tokens[..self.next - 1].last().map(Token::to_str) {
                    Some("done" | "fi" | "esac" | "}" | ")") => self.read_operator(text),
                    _ => Err(ParseError::Unsupported(
                        "a process substitution as a command",
                    )),
                }
            }
            (_, Token::Operator(..)) => self.read_operator(text),
            // The words in an array literal aren't commands.
            _ if text.ends_with('=') && self.skip("(") => {
                self.skip_through(")");
                Ok(Position::Argument)
            }
            (Position::Argument, _) => {
                // The parser would accept `{ x=1 }`, but to Bash, that `}` is an ordinary word.
                if TERMINATORS.contains(&text) {
                    self.replace(&mask_reserved_word(text));
                }
                Ok(position)
            }
            _ => self.read_command_name(token),
        }
    }

    fn read_operator(&mut self, operator: &str) -> Result<Position, ParseError> {
        match operator {
            ";;" | ";&" | ";;&" if matches!(self.open.last(), Some(Compound::Case(_))) => {
                return Ok(Position::Pattern);
            }
            ")" => return Ok(self.after_parentheses.pop().unwrap_or(Position::Command)),
            "(" => self.read_parenthesis()?,
            "<" | ">" if self.skip("(") => self.after_parentheses.push(Position::Argument),
            _ if is_redirection(operator) => return Ok(Position::Argument),
            _ => {}
        }
        Ok(Position::Command)
    }

    fn read_parenthesis(&mut self) -> Result<(), ParseError> {
        let Ok(index) = self
            .arithmetic
            .binary_search_by_key(&(self.next - 1), |range| range.start)
        else {
            self.after_parentheses.push(Position::Command);
            return Ok(());
        };
        let range = self.arithmetic[index].clone();
        self.next = range.end;
        // If the arithmetic is invalid, the parser tries to read it as commands.
        let openers = self.tokens[range].iter().filter(|token| {
            matches!(
                token.to_str(),
                "case" | "for" | "if" | "until" | "while" | "{"
            )
        });
        if openers.count() > CASE_NESTING_MAX {
            return Err(TOO_DEEP);
        }
        match self.open.last() {
            Some(Compound::For) => Ok(()),
            _ => self.check_separator(),
        }
    }

    fn read_command_name(&mut self, token: &Token) -> Result<Position, ParseError> {
        use Compound::{BracedLoop, Case, For, Group, If, Loop};

        let index = self.next - 1;
        match (token.to_str(), self.open.last_mut()) {
            ("if", _) => self.open.push(If),
            ("while" | "until", _) => self.open.push(Loop),
            ("for", _) => {
                self.open.push(For);
                if self.peek() != "(" && self.skip_subject() {
                    return Ok(Position::Argument);
                }
            }
            ("case", _) => {
                self.open.push(Case(index));
                self.skip_subject();
                return Ok(Position::Pattern);
            }
            ("do", Some(open @ (For | Loop))) => *open = Loop,
            ("{", Some(open @ For)) => {
                *open = BracedLoop;
                self.replace("do");
            }
            ("{", _) => self.open.push(Group),
            ("}", Some(BracedLoop)) => {
                self.open.pop();
                self.replace("done");
            }
            ("esac", Some(&mut Case(start))) => {
                self.open.pop();
                // The parser would take `esac)` or `esac | cat)` for another pattern.
                if matches!(self.peek(), ")" | "|") {
                    self.insertions.extend([(start, "{"), (self.next, "}")]);
                }
            }
            ("fi", Some(If)) | ("done", Some(Loop)) | ("}", Some(Group)) => {
                self.open.pop();
            }
            ("then" | "elif" | "else", Some(If)) | ("!", _) => {}
            (text, _) if TERMINATORS.contains(&text) => {
                return Err(ParseError::unexpected(token));
            }
            ("[[", _) => {
                self.skip_through("]]");
                self.check_separator()?;
            }
            ("time", _) if starts_pipeline(&self.tokens[..index]) => {
                self.next += usize::from(self.peek() == "-p");
            }
            ("function", _) => self.next += 1,
            ("select", _) => return Err(ParseError::Unsupported("select")),
            ("coproc", _) => return Err(ParseError::Unsupported("coproc")),
            _ => return Ok(Position::Argument),
        }
        Ok(Position::Command)
    }

    /// After `]]` or `))`, Bash 4.2 needs a separator before a word such as `then`.
    fn check_separator(&self) -> Result<(), ParseError> {
        if self.version == Version::V4_2 && TERMINATORS.contains(&self.peek()) {
            return Err(ParseError::unexpected(&self.tokens[self.next]));
        }
        Ok(())
    }

    /// Skips the patterns of a `case` branch, the first token of which was just consumed.
    fn skip_patterns(&mut self) -> Result<(), ParseError> {
        let start = self.next - 1;
        self.skip_through(")");
        // Bash can take this for the end of an enclosing group.
        if self.tokens[start..self.next]
            .iter()
            .any(|token| token.to_str() == "}")
        {
            return Err(ParseError::Unsupported("an unquoted } as a case pattern"));
        }
        if self.version == Version::V4_2
            && self.after_parentheses.contains(&Position::Argument)
            && self.tokens[start].to_str() != "("
        {
            return Err(ParseError::Unsupported(
                "case inside a process substitution",
            ));
        }
        Ok(())
    }

    /// Replaces the word that was just consumed.
    fn replace(&mut self, word: &str) {
        let token = &mut self.tokens[self.next - 1];
        *token = Token::Word(word.to_owned(), token.location().clone());
    }

    /// Skips the word after `for` or `case`. Returns `true` if it also skipped an `in`.
    fn skip_subject(&mut self) -> bool {
        self.next += 1;
        while self.skip("\n") {}
        self.skip("in")
    }

    fn peek(&self) -> &str {
        self.tokens.get(self.next).map_or("", Token::to_str)
    }

    fn skip(&mut self, text: &str) -> bool {
        let is_match = self.peek() == text;
        self.next += usize::from(is_match);
        is_match
    }

    fn skip_through(&mut self, text: &str) {
        while self.next < self.tokens.len() && !self.skip(text) {
            self.next += 1;
        }
    }
}

/// Returns `true` if a command after the tokens in `before` would be the start of a pipeline.
fn starts_pipeline(before: &[Token]) -> bool {
    let mut words = before.iter().rev().map(Token::to_str).peekable();
    !matches!(words.peek(), Some(&("!" | "time" | "-p")))
        && !matches!(words.find(|word| *word != "\n"), Some("|" | "|&"))
}
