//! Splits a history entry into the words that `!$`, `!:n`, and Alt-. select.
//!
//! Readline does this with simpler rules than the rest of history expansion. It doesn't recognize
//! `$'...'`, and it ignores quotes inside a substitution.

use std::str::Chars;

use crate::shell::bash::Version;

const SEPARATORS: &str = " \t\n;&|<>()";

/// The operators that have more than one character, longest first.
const LONG_OPERATORS: [&str; 10] = ["<<<", "<<-", "<<", ">>", "<&", ">&", "&>", "&&", "||", ";;"];

/// Returns the last word of `command`, with its quotes, as Bash 5.2 would for `!$`.
pub fn last_word(command: &str) -> &str {
    split(command, Version::V5_2).pop().unwrap_or(command)
}

/// Returns the words in `command`, with their quotes. Each operator counts as a word.
pub(super) fn split(command: &str, version: Version) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = command.trim_start_matches([' ', '\t']);
    while !rest.is_empty() && !rest.starts_with('#') {
        let tail = skip_operator(rest, version).unwrap_or_else(|| skip_word(rest, version));
        words.push(&rest[..rest.len() - tail.len()]);
        rest = tail.trim_start_matches([' ', '\t']);
    }
    words
}

/// Returns the text after the operator that `text` starts with, if there is one.
fn skip_operator(text: &str, version: Version) -> Option<&str> {
    // Bash 5.2 keeps a redirection's file descriptors with it, as in `2>&1`.
    if version == Version::V5_2 && skip_digits(text).starts_with(['<', '>']) {
        return match skip_digits(text).split_at_checked(2) {
            Some(("<&" | ">&", target)) => {
                let rest = skip_digits(target);
                Some(rest.strip_prefix('-').unwrap_or(rest))
            }
            Some((">|", rest)) => Some(rest),
            _ => skip_plain_operator(skip_digits(text)),
        };
    }
    skip_plain_operator(text)
}

fn skip_plain_operator(text: &str) -> Option<&str> {
    if opens_group(text) {
        return None;
    }
    LONG_OPERATORS
        .iter()
        .find_map(|operator| text.strip_prefix(operator))
        .or_else(|| text.strip_prefix(|it| SEPARATORS.contains(it)))
}

fn skip_digits(text: &str) -> &str {
    text.trim_start_matches(|it: char| it.is_ascii_digit())
}

/// Returns `true` if `text` starts with a substitution or a pattern such as `@(a|b)`.
fn opens_group(text: &str) -> bool {
    text.strip_prefix(|it| "$<>!@?+*".contains(it))
        .is_some_and(|rest| rest.starts_with('('))
}

fn skip_word(text: &str, version: Version) -> &str {
    let mut characters = text.chars();
    loop {
        let rest = characters.as_str();
        let is_first = rest.len() == text.len();
        // Bash 4.2 recognizes only substitutions, and only at the start of a word.
        let allows_group =
            version == Version::V5_2 || (is_first && rest.starts_with(['$', '<', '>']));
        match characters.next() {
            Some(_) if allows_group && opens_group(rest) => {
                characters.next();
                // Bash 5.2 skips the next character too, so it splits `$((1))` after the first `)`.
                if version == Version::V5_2 && !(is_first && rest.starts_with(['<', '>'])) {
                    characters.next();
                }
                skip_group(&mut characters);
            }
            Some('\\') => _ = characters.next(),
            Some(quote @ ('"' | '\'' | '`')) => skip_quoted(&mut characters, quote),
            Some(character) if !SEPARATORS.contains(character) => {}
            _ => return rest,
        }
    }
}

/// Advances past the parenthesis that closes the current group.
fn skip_group(characters: &mut Chars) {
    let mut depth = 1;
    while let Some(character) = characters.next() {
        match character {
            '\\' => _ = characters.next(),
            '(' => depth += 1,
            ')' if depth == 1 => return,
            ')' => depth -= 1,
            _ => {}
        }
    }
}

fn skip_quoted(characters: &mut Chars, quote: char) {
    while let Some(character) = characters.next()
        && character != quote
    {
        if character == '\\' && quote != '\'' {
            characters.next();
        }
    }
}
