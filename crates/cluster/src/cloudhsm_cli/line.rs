//! Word splitting, tab completion, and password detection for lines typed in interactive mode.

use std::{iter::Peekable, ops::Range, str::CharIndices};

use dojo_base::{
    arguments::{CommandSpec, Opt, Value},
    text,
};

use super::{
    global_options::GLOBAL,
    table::{self, PASSWORD_OPTIONS, ROOT},
};
use crate::{
    inferred,
    secret::{self, Salt},
};

/// The size limit, in bytes, for a command that spans multiple lines.
const MAX_CONTINUED_BYTES: usize = 1 << 16;

/// A word with its quotes removed, along with its byte range in the original line.
struct Word {
    text: String,
    range: Range<usize>,
}

/// Splits a line into words using POSIX shell quoting, where `#` starts a comment.
///
/// The rules match the `shlex` crate, which is common in interactive tools.
///
/// # Errors
///
/// Returns the tool's error message if a quote is unterminated or the line ends with a backslash.
pub fn words(line: &str) -> Result<Vec<String>, String> {
    match split(line) {
        (_, Some(rest)) if !rest.text.starts_with('#') => Err(inferred::INVALID_QUOTING.to_owned()),
        (words, _) => Ok(words.into_iter().map(|word| word.text).collect()),
    }
}

/// Returns `line` without its trailing backslash if the command continues on the next line
/// (`docs/reference/cloudhsm-cli-keys.md` §2).
///
/// Only `key` and `crypto` commands can be continued, because they never take a password. A partial
/// command is saved as plain text, so any password in it would be exposed.
pub(super) fn strip_continuation(line: &str) -> Option<&str> {
    let start = line.trim_end_matches('\r').strip_suffix('\\')?;
    if words(line).is_ok() {
        // The backslash is escaped or is part of a comment.
        return None;
    }

    let is_key_command = ["key", "crypto"].contains(&start.split_whitespace().next()?);
    let can_continue =
        is_key_command && start.len() < MAX_CONTINUED_BYTES && password_ranges(start).is_empty();
    can_continue.then_some(start)
}

/// Splits a line into its complete words and an unparsed remainder, which is either a comment or an
/// unterminated word.
fn split(line: &str) -> (Vec<Word>, Option<Word>) {
    // A line from a Windows file may still have its carriage return.
    let line = line.strip_suffix('\r').unwrap_or(line);
    let mut words = Vec::new();
    let mut chars = line.char_indices().peekable();
    loop {
        while chars.next_if(|(_, c)| is_separator(*c)).is_some() {}
        let Some(&(start, first)) = chars.peek() else {
            return (words, None);
        };

        let text = if first == '#' {
            None
        } else {
            read_word(&mut chars)
        };
        let Some(text) = text else {
            let remainder = Word {
                text: line[start..].to_owned(),
                range: start..line.len(),
            };
            return (words, Some(remainder));
        };

        let end = chars.peek().map_or(line.len(), |(end, _)| *end);
        words.push(Word {
            text,
            range: start..end,
        });
    }
}

/// Consumes one word and removes its quotes. Returns `None` if a quote is unterminated or nothing
/// follows a backslash.
fn read_word(chars: &mut Peekable<CharIndices>) -> Option<String> {
    let mut text = String::new();
    let mut quote = None;
    while let Some((_, c)) = chars.next_if(|(_, c)| quote.is_some() || !is_separator(*c)) {
        match (quote, c) {
            (Some(open), _) if open == c => quote = None,
            (None, '"' | '\'') => quote = Some(c),
            (None | Some('"'), '\\') => {
                let (_, escaped) = chars.next()?;
                if quote.is_some() && !['$', '`', '"', '\\'].contains(&escaped) {
                    text.push('\\');
                }
                text.push(escaped);
            }
            _ => text.push(c),
        }
    }
    quote.is_none().then_some(text)
}

fn is_separator(c: char) -> bool {
    [' ', '\t', '\n'].contains(&c)
}

/// The parser's state partway through a line: the current subcommand and any option that still
/// needs a value.
#[derive(Default)]
struct Position {
    /// The command and subcommands named so far.
    path: Vec<&'static CommandSpec>,
    /// The option whose value is the next word, if any.
    option: Option<&'static Opt>,
}

impl Position {
    fn command(&self) -> &'static CommandSpec {
        self.path.last().copied().unwrap_or(&ROOT)
    }

    /// Advances past `word`. Returns `false` if it isn't a valid subcommand, option, or option
    /// value at this position.
    fn advance(&mut self, word: &str) -> bool {
        if self.option.take().is_some() {
            return true;
        }
        if let Some(command) = self.command().find(word) {
            // Skip `help`, so that `help user` ends up at the same position as `user`.
            if !command.is_help() {
                self.path.push(command);
            }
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

    /// Returns the completion candidates at this position: simulated subcommands and unused
    /// options. `words` is the line so far.
    fn next_words(&self, words: &[String]) -> Vec<String> {
        let command = self.command();
        let mut candidates = Vec::new();
        for subcommand in command.all_subcommands() {
            if table::leads_to_simulated(&[&self.path[..], &[subcommand]].concat()) {
                candidates.push(subcommand.name.to_owned());
            }
        }

        if table::is_simulated(&self.path) && words[0] != "help" {
            let unused_options = command
                .options
                .iter()
                .map(|option| format!("--{}", option.name))
                .filter(|option| !words.contains(option));
            candidates.extend(unused_options);
        }
        candidates
    }
}

/// Returns the possible completions for the last word of a line. Commands that aren't simulated are
/// left out.
pub fn complete(line: &str) -> Vec<String> {
    let (before, last) = line.split_at(line.rfind(' ').map_or(0, |space| space + 1));
    let Ok(words) = words(before) else {
        return Vec::new();
    };
    let mut position = Position::default();
    if !words.iter().all(|word| position.advance(word)) {
        return Vec::new();
    }

    let candidates = if let Some(option) = position.option {
        option
            .possible_values
            .iter()
            .map(|value| (*value).to_owned())
            .collect()
    } else {
        position.next_words(&words)
    };
    candidates
        .into_iter()
        .filter(|candidate| candidate.starts_with(last))
        .collect()
}

/// Returns `true` if the first word of `line` is a CloudHSM CLI command.
pub fn is_command(line: &str) -> bool {
    let (words, _) = split(line);
    words
        .first()
        .is_some_and(|first| ROOT.find(&first.text).is_some())
}

/// Counts the password prompts of the command that `words` starts with.
pub fn password_prompts(words: &[String]) -> usize {
    let mut position = Position::default();
    for word in words {
        if is_password_option(word.split('=').next().unwrap_or_default()) {
            return 0;
        }
        if !position.advance(word) {
            break;
        }
    }
    match position.path.first() {
        _ if !position.takes_password() => 0,
        Some(command) if command.name == "login" => 1,
        // Any other command sets a password, and asks for it twice.
        _ => 2,
    }
}

/// Returns the byte ranges of possible passwords in `line`, so that the caller can mask them.
pub fn password_ranges(line: &str) -> Vec<Range<usize>> {
    password_words(line)
        .into_iter()
        .map(|word| word.range)
        .collect()
}

/// Returns `true` if `option`, which includes its dashes, takes a password.
pub fn is_password_option(option: &str) -> bool {
    option
        .strip_prefix("--")
        .is_some_and(|name| PASSWORD_OPTIONS.contains(&name))
}

/// Replaces each password in `line` with a stand-in (a word that encodes the password's digest).
/// The result can be recorded and replayed without revealing the password.
///
/// Word boundaries and quoting errors are preserved.
pub fn with_stand_ins(salt: &Salt, line: &str) -> String {
    let parses_like_original = |candidate: &String| words(candidate).is_ok() == words(line).is_ok();

    let mut masked = line.to_owned();
    // Work backward so that each replacement leaves the remaining ranges valid.
    for Word { text, range } in password_words(line).into_iter().rev() {
        if text == "-h" {
            continue;
        }

        let before = &masked[..range.start];
        let after = &masked[range.end..];
        // If a password starts with a quoted `#`, its stand-in starts with an unquoted `#`. Escape
        // that character so that it doesn't start a comment.
        let has_quoted_hash = text.starts_with('#') && line[range].starts_with(['"', '\'', '\\']);
        let escape = if has_quoted_hash { "\\" } else { "" };
        let prefix = format!("{before}{escape}{}", secret::stand_in(salt, &text));

        let unquoted = format!("{prefix}{after}");
        masked = if parses_like_original(&unquoted) {
            unquoted
        } else {
            // Replacing the password removed an unpaired quote, so put that quote back.
            ["\"", "'"]
                .into_iter()
                .map(|quote| format!("{prefix}{quote}{after}"))
                .find(parses_like_original)
                .unwrap_or(unquoted)
        };
    }
    masked
}

/// Returns the passwords in `line` with their quotes removed, as they'd appear in an error message.
pub(super) fn password_texts(line: &str) -> Vec<String> {
    password_words(line)
        .into_iter()
        .map(|word| word.text)
        .collect()
}

/// Finds the words in `line` that may be passwords.
///
/// The value of a password option is always included. If the command takes a password, unexpected
/// values are included too, because the user may have omitted or misspelled the option, or typed a
/// password that contains a space.
fn password_words(line: &str) -> Vec<Word> {
    let (mut words, remainder) = split(line);
    // A comment or an unterminated word can also contain a password, so split that text too,
    // ignoring quotes.
    if let Some(remainder) = remainder {
        for (offset, text) in text::words(&remainder.text) {
            let start = remainder.range.start + offset;
            words.push(Word {
                text: text.to_owned(),
                range: start..start + text.len(),
            });
        }
    }

    let mut passwords = Vec::new();
    let mut position = Position::default();
    let mut next_is_password = false;
    for word in words {
        let is_stray = !position.advance(&word.text) && position.takes_password();
        if std::mem::take(&mut next_is_password) {
            passwords.push(word);
            continue;
        }
        let Some(option) = word.text.strip_prefix("--") else {
            if is_stray {
                passwords.push(word);
            }
            continue;
        };

        let suffix = PASSWORD_OPTIONS
            .iter()
            .filter_map(|name| option.strip_prefix(name))
            .min_by_key(|suffix| suffix.len());
        match (suffix, option.split_once('=')) {
            (Some(""), _) => next_is_password = true,
            // The password is joined to the option name, as in `--passwordhunter2`.
            (Some(suffix), _) if !suffix.starts_with('=') => passwords.push(word),
            (_, Some((_, value))) if is_stray || suffix.is_some() => {
                let raw = &line[word.range.clone()];
                let value_offset = raw.find('=').map_or(0, |equals| equals + 1);
                passwords.push(Word {
                    text: value.to_owned(),
                    range: word.range.start + value_offset..word.range.end,
                });
            }
            _ => {}
        }
    }
    passwords
}
