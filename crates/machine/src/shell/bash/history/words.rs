//! Splits a history entry into the words that `!$` and `!:n` select.

use crate::shell::bash::Version;

const OPERATOR_CHARACTERS: [char; 5] = [';', '&', '|', '<', '>'];

/// The operators that count as one word, longest first.
const OPERATORS: [&str; 9] = ["<<<", "&>", "&&", "||", ">>", ">", "<", "|", ";"];

/// Redirections that count as one word only in Bash 5.2.
const NUMBERED_OPERATORS: [&str; 5] = ["2>&1", "1>&2", ">&2", "2>>", "2>"];

/// Returns the words in `command`, with their quotes. Readline doesn't use Bash's parser for this, so
/// this returns `None` for syntax such as subshells, where its rules depend on the version.
pub fn split(command: &str, version: Version) -> Option<Vec<&str>> {
    let mut words = Vec::new();
    let mut rest = command.trim_start_matches([' ', '\t']);
    while !rest.is_empty() && !rest.starts_with('#') {
        let (word, tail) = rest.split_at(word_length(rest, version)?);
        words.push(word);
        rest = tail.trim_start_matches([' ', '\t']);
    }
    Some(words)
}

fn word_length(text: &str, version: Version) -> Option<usize> {
    let numbered = NUMBERED_OPERATORS
        .iter()
        .filter(|_| version == Version::V5_2);
    if let Some(operator) = numbered.chain(&OPERATORS).find(|it| text.starts_with(**it)) {
        let is_longer = text[operator.len()..].starts_with(OPERATOR_CHARACTERS);
        return (!is_longer).then_some(operator.len());
    }

    let mut quote = None;
    let mut characters = text.char_indices();
    while let Some((offset, character)) = characters.next() {
        match (quote, character) {
            (_, '\\') if characters.as_str().starts_with('\n') => return None,
            (None | Some('"' | '`'), '\\') => _ = characters.next(),
            (Some(opening), _) if opening == character => quote = None,
            (None, '"' | '\'' | '`') => quote = Some(character),
            (None, '(') if text[..offset].ends_with('$') => quote = Some(')'),
            (Some(')'), '(' | '\\') => return None,
            (None, '(' | ')' | '\n') => return None,
            (None, '<' | '>' | '&') if text[..offset].bytes().all(|it| it.is_ascii_digit()) => {
                return None;
            }
            (None, ' ' | '\t') => return Some(offset),
            (None, _) if OPERATOR_CHARACTERS.contains(&character) => return Some(offset),
            _ => {}
        }
    }
    Some(text.len())
}
