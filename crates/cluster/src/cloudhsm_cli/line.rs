//! The lines of interactive mode: their words, their completion, and where their passwords are.

use std::{iter::Peekable, ops::Range, str::CharIndices};

use dojo_base::{
    arguments::{CommandSpec, Opt, Value},
    text,
};

use super::{
    later::GLOBAL,
    table::{self, ROOT},
};
use crate::{
    inferred,
    secret::{self, Salt},
};

/// The options whose values are passwords.
const PASSWORD_OPTIONS: [&str; 2] = ["password", "change-password"];

/// Bytes of a command in several lines at most.
const CONTINUED_MAX: usize = 1 << 16;

/// A word of a line, without its quotes, and where it is.
struct Word {
    text: String,
    range: Range<usize>,
}

/// Splits a line into words as a POSIX shell does, and as the crate `shlex`, which tools with such a prompt use. `#`
/// begins a comment.
///
/// # Errors
///
/// Returns what is printed for a quote that is not closed.
pub fn words(line: &str) -> Result<Vec<String>, String> {
    match split(line) {
        (_, Some(rest)) if !rest.text.starts_with('#') => Err(inferred::INVALID_QUOTING.to_owned()),
        (words, _) => Ok(words.into_iter().map(|word| word.text).collect()),
    }
}

/// Returns a line without the backslash at its end, where the command goes on in the next one
/// (`docs/reference/cloudhsm-cli-keys.md` 2). What is saved in between has no password, so only commands for keys do.
pub(super) fn continued(line: &str) -> Option<&str> {
    let start = line
        .trim_end_matches('\r')
        .strip_suffix('\\')
        .filter(|_| words(line).is_err())?;
    let is_about_keys = ["key", "crypto"].contains(&start.split_whitespace().next()?);
    (is_about_keys && start.len() < CONTINUED_MAX && passwords(start).is_empty()).then_some(start)
}

/// Returns the words of a line, and the rest of it as it was typed: a comment, or a word whose quote is not closed.
fn split(line: &str) -> (Vec<Word>, Option<Word>) {
    // A line of a Windows file may come with its carriage return.
    let line = line.strip_suffix('\r').unwrap_or(line);
    let (mut words, mut rest) = (Vec::new(), line.char_indices().peekable());
    loop {
        while rest.next_if(|(_, letter)| is_blank(*letter)).is_some() {}
        let Some(&(start, first)) = rest.peek() else {
            return (words, None);
        };
        let Some(text) = word(&mut rest).filter(|_| first != '#') else {
            return (
                words,
                Some(Word {
                    text: line[start..].to_owned(),
                    range: start..line.len(),
                }),
            );
        };
        let end = rest.peek().map_or(line.len(), |(end, _)| *end);
        words.push(Word {
            text,
            range: start..end,
        });
    }
}

/// Reads one word; `None` if a quote is not closed or nothing follows a backslash.
fn word(rest: &mut Peekable<CharIndices>) -> Option<String> {
    let (mut text, mut quote) = (String::new(), None);
    while let Some((_, letter)) = rest.next_if(|(_, letter)| quote.is_some() || !is_blank(*letter))
    {
        match (quote, letter) {
            (Some(open), _) if open == letter => quote = None,
            (None, '"' | '\'') => quote = Some(letter),
            (None | Some('"'), '\\') => {
                let (_, escaped) = rest.next()?;
                if quote.is_some() && !['$', '`', '"', '\\'].contains(&escaped) {
                    text.push('\\');
                }
                text.push(escaped);
            }
            _ => text.push(letter),
        }
    }
    quote.is_none().then_some(text)
}

fn is_blank(letter: char) -> bool {
    [' ', '\t', '\n'].contains(&letter)
}

/// A position in a line: the command so far, and the option whose value is next.
#[derive(Default)]
struct Position {
    path: Vec<&'static CommandSpec>,
    option: Option<&'static Opt>,
}

impl Position {
    fn command(&self) -> &'static CommandSpec {
        self.path.last().copied().unwrap_or(&ROOT)
    }

    /// Passes the next word. Returns false if the table has nothing of its kind there.
    fn pass(&mut self, word: &str) -> bool {
        if self.option.take().is_some() {
            return true;
        }
        if let Some(command) = self.command().find(word) {
            // The words behind `help` are those of a command.
            self.path.extend((!command.is_help()).then_some(command));
            return true;
        }
        let name = word.split_once('=').map_or(word, |(name, _)| name);
        let option = self
            .command()
            .options
            .iter()
            .chain(GLOBAL.options)
            .find(|option| name.strip_prefix("--") == Some(option.name));
        self.option = option.filter(|option| option.value != Value::None && name == word);
        option.is_some() || ["--help", "-h", "--version", "-V"].contains(&word)
    }

    fn takes_password(&self) -> bool {
        self.command()
            .options
            .iter()
            .any(|option| PASSWORD_OPTIONS.contains(&option.name))
    }
}

/// Returns the completions of the last word of a line, for the commands that HSM Dojo has.
pub fn complete(line: &str) -> Vec<String> {
    let (before, last) = line.split_at(line.rfind(' ').map_or(0, |blank| blank + 1));
    let Ok(words) = words(before) else {
        return Vec::new();
    };
    let mut position = Position::default();
    if !words.iter().all(|word| position.pass(word)) {
        return Vec::new();
    }
    let candidates: Vec<String> = match position.option {
        Some(option) => option
            .possible
            .iter()
            .map(|value| (*value).to_owned())
            .collect(),
        None => {
            let command = position.command();
            let leads_to_simulated = |sub: &&'static CommandSpec| {
                table::leads_to_simulated(&[&position.path[..], &[*sub]].concat())
            };
            let commands = command
                .all_commands()
                .into_iter()
                .filter(leads_to_simulated)
                .map(|sub| sub.name.to_owned());
            let has_options = table::is_simulated(&position.path) && words[0] != "help";
            let options = command
                .options
                .iter()
                .filter(|_| has_options)
                .map(|option| format!("--{}", option.name));
            commands
                .chain(options.filter(|option| !words.contains(option)))
                .collect()
        }
    };
    candidates
        .into_iter()
        .filter(|candidate| candidate.starts_with(last))
        .collect()
}

/// Returns true if a line begins with a command of the tool.
pub fn is_command(line: &str) -> bool {
    split(line)
        .0
        .first()
        .is_some_and(|first| ROOT.find(&first.text).is_some())
}

/// Returns the places of the passwords in a line.
pub fn passwords(line: &str) -> Vec<Range<usize>> {
    password_words(line)
        .into_iter()
        .map(|word| word.range)
        .collect()
}

/// Returns a line with a stand-in for each password. The tool divides it into the same words, or refuses it in the same
/// way.
pub fn with_stand_ins(salt: &Salt, line: &str) -> String {
    let mut kept = line.to_owned();
    for Word { text, range } in password_words(line)
        .into_iter()
        .rev()
        .filter(|word| word.text != "-h")
    {
        let (before, after) = (&kept[..range.start], &kept[range.end..]);
        let is_no_comment = text.starts_with('#') && line[range].starts_with(['"', '\'', '\\']);
        let start = format!(
            "{before}{}{}",
            if is_no_comment { "\\" } else { "" },
            secret::stand_in(salt, &text)
        );
        // A quote that began before the password may end with it, and one within it may be open.
        let [plain, others @ ..] = ["", "\"", "'"].map(|quote| format!("{start}{quote}{after}"));
        let is_alike = |other: &String| words(other).is_ok() == words(line).is_ok();
        kept = others
            .into_iter()
            .find(|other| !is_alike(&plain) && is_alike(other))
            .unwrap_or(plain);
    }
    kept
}

/// Returns the passwords of a line without their quotes, as errors repeat them.
pub(super) fn password_texts(line: &str) -> Vec<String> {
    password_words(line)
        .into_iter()
        .map(|word| word.text)
        .collect()
}

/// Returns the value of `--password`, whatever the command. In a command that has this option, a value that belongs to
/// no option counts too: the option was forgotten or misspelt, or the password has a blank.
fn password_words(line: &str) -> Vec<Word> {
    let (mut words, rest) = split(line);
    // A quote that is not closed has no meaning, and a comment may have a password too.
    if let Some(Word { text, range }) = rest {
        let word = |(start, text): (usize, &str)| Word {
            text: text.to_owned(),
            range: range.start + start..range.start + start + text.len(),
        };
        words.extend(text::words(&text).map(word));
    }
    let (mut passwords, mut position, mut follows) = (Vec::new(), Position::default(), false);
    for word in words {
        let is_stray = !position.pass(&word.text) && position.takes_password();
        let is_value = std::mem::take(&mut follows);
        let Some(option) = word.text.strip_prefix("--").filter(|_| !is_value) else {
            passwords.extend((is_value || is_stray).then_some(word));
            continue;
        };
        let behind = PASSWORD_OPTIONS
            .iter()
            .find_map(|name| option.strip_prefix(name));
        match (behind, option.split_once('=')) {
            (Some(""), _) => follows = true,
            // The blank is missing.
            (Some(behind), _) if !behind.starts_with('=') => passwords.push(word),
            (_, Some((_, value))) if is_stray || behind.is_some() => {
                let start = word.range.start
                    + line[word.range.clone()]
                        .find('=')
                        .map_or(0, |sign| sign + 1);
                passwords.push(Word {
                    text: value.to_owned(),
                    range: start..word.range.end,
                });
            }
            _ => {}
        }
    }
    passwords
}
