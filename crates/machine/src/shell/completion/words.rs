//! Finds the command that's being typed at the end of an unfinished line.
//!
//! The shells' own parsers reject unfinished lines and load in a later chunk, so this is a small,
//! forgiving scanner. It never expands or runs anything.

use std::mem;

use crate::Flavour;

/// Keywords and programs that are followed by another command.
const COMMAND_PREFIXES: [&str; 14] = [
    "!", "{", "command", "do", "elif", "else", "env", "exec", "if", "sudo", "then", "time",
    "until", "while",
];

/// The options of `sudo` and `env` whose value is the next word.
const PREFIX_OPTIONS_WITH_VALUE: [&str; 2] = ["-g", "-u"];

#[derive(Default)]
struct Command {
    words: Vec<String>,
    partial_word: Option<String>,
    open_quote: Option<char>,
    /// Whether the next word is a redirection's file instead of an argument.
    is_redirecting: bool,
    is_in_backticks: bool,
}

impl Command {
    fn push(&mut self, character: char) {
        self.partial_word.get_or_insert_default().push(character);
    }

    fn end_word(&mut self) {
        if let Some(word) = self.partial_word.take()
            && !mem::take(&mut self.is_redirecting)
        {
            self.words.push(word);
        }
    }

    fn start_redirection(&mut self) {
        // The `2` in `2>` is a file descriptor, not an argument.
        self.partial_word.take_if(|word| word.parse::<u8>().is_ok());
        self.end_word();
        self.is_redirecting = true;
    }
}

/// Returns the unquoted words of the last command in `text`, starting with the program's name. The
/// list is empty if the name comes next. Returns `None` if `text` ends in the middle of a word or
/// with a redirection operator.
pub(super) fn last_command(text: &str, flavour: Flavour) -> Option<Vec<String>> {
    let command = scan(text, flavour);
    if command.is_redirecting || command.partial_word.is_some_and(|word| !word.is_empty()) {
        return None;
    }

    let mut words = command.words.into_iter().peekable();
    while let Some(word) = words.next_if(|word| precedes_program(word)) {
        if PREFIX_OPTIONS_WITH_VALUE.contains(&word.as_str()) {
            words.next()?;
        }
    }
    Some(words.collect())
}

fn precedes_program(word: &str) -> bool {
    COMMAND_PREFIXES.contains(&word) || word.starts_with('-') || word.contains('=')
}

fn scan(text: &str, flavour: Flavour) -> Command {
    let is_bash = flavour == Flavour::Linux;
    let mut enclosing = Vec::new();
    let mut command = Command::default();
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let is_backtick = is_bash && character == '`';
        match (command.open_quote, character) {
            (Some(quote), _) if quote == character => command.open_quote = None,
            (Some('\''), _) => command.push(character),
            (_, '\\') if is_bash => command.push(characters.next().unwrap_or(character)),
            (_, '$') if characters.next_if_eq(&'(').is_some() => {
                enclosing.push(mem::take(&mut command));
            }
            _ if is_backtick && !command.is_in_backticks => {
                enclosing.push(mem::take(&mut command));
                command.is_in_backticks = true;
            }
            (None, ')' | '`') if character == ')' || is_backtick => {
                command = enclosing.pop().unwrap_or_default();
                // The substitution's output is unknown, but it still counts as a word.
                command.push('$');
            }
            (Some(_), _) => command.push(character),
            (None, '"' | '\'') => {
                command.open_quote = Some(character);
                command.partial_word.get_or_insert_default();
            }
            (None, '(') => enclosing.push(mem::take(&mut command)),
            (None, '|' | '&' | ';' | '\n') => {
                command = Command {
                    is_in_backticks: command.is_in_backticks,
                    ..Command::default()
                };
            }
            (None, '<' | '>') => {
                characters.next_if_eq(&'&');
                command.start_redirection();
            }
            (None, ' ' | '\t') => command.end_word(),
            (None, _) => command.push(character),
        }
    }
    command
}
