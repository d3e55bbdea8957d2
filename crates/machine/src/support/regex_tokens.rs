//! Splits a regex in `regex-lite` syntax into tokens so that it can be inspected or rewritten.

use std::{iter::Peekable, str::Chars};

use regex_lite::Regex;

/// The symbols that swap places when a regex is reversed.
const OPPOSITES: [(&str, &str); 5] = [
    ("(", ")"),
    ("(?", ")"),
    ("^", "$"),
    (r"\A", r"\z"),
    (r"\<", r"\>"),
];

#[derive(Clone)]
pub(crate) struct Token {
    /// A character, an escape sequence, a whole set, or the `(?` that opens a special group.
    pub symbol: String,
    /// Operators such as `*` or `{2,3}`. A group stores them in both of its parentheses.
    pub repetition: String,
}

impl Token {
    /// Returns `true` if the token has a repetition that does more than make it optional.
    pub(crate) fn repeats(&self) -> bool {
        !matches!(self.repetition.as_str(), "" | "?" | "{0,1}")
    }

    pub(crate) fn is_anchor(&self) -> bool {
        ["^", "$", r"\A", r"\z", r"\b", r"\B", r"\<", r"\>"].contains(&self.symbol.as_str())
    }

    pub(crate) fn opens_group(&self) -> bool {
        matches!(self.symbol.as_str(), "(" | "(?")
    }
}

/// Turns `tokens` back into a regex.
pub(crate) fn join(tokens: &[Token]) -> String {
    let mut source = String::new();
    for token in tokens {
        source += &token.symbol;
        if !token.opens_group() {
            source += &token.repetition;
        }
    }
    source
}

/// Splits a generated regex, in which every literal `[`, `]`, and `{` is escaped.
pub(crate) fn tokenize(source: &str) -> Vec<Token> {
    let mut tokens: Vec<Token> = Vec::new();
    let mut open_groups = Vec::new();
    let mut rest = source.chars().peekable();
    while let Some(first) = rest.next() {
        let mut symbol = first.to_string();
        match first {
            '\\' => symbol.extend(rest.next()),
            '[' => read_through(']', &mut rest, &mut symbol),
            '(' => {
                symbol.extend(rest.next_if_eq(&'?'));
                open_groups.push(tokens.len());
                tokens.push(Token {
                    symbol,
                    repetition: String::new(),
                });
                continue;
            }
            _ => {}
        }

        let mut repetition = String::new();
        while let Some(operator) = rest.next_if(|next| "*+?{".contains(*next)) {
            repetition.push(operator);
            if operator == '{' {
                read_through('}', &mut rest, &mut repetition);
            }
        }
        if let Some(open) = open_groups.pop_if(|_| first == ')') {
            tokens[open].repetition.clone_from(&repetition);
        }
        tokens.push(Token { symbol, repetition });
    }
    tokens
}

/// Moves characters to `output` up to and including `close`. One that's escaped, or that ends a
/// class such as `[:digit:]`, doesn't count.
fn read_through(close: char, rest: &mut Peekable<Chars>, output: &mut String) {
    let mut is_in_class = false;
    while let Some(character) = rest.next() {
        output.push(character);
        match character {
            '\\' => output.extend(rest.next()),
            '[' => is_in_class = true,
            ']' if is_in_class => is_in_class = false,
            _ if character == close => break,
            _ => {}
        }
    }
}

/// Returns the tokens of a regex that matches the same text backward.
pub(crate) fn reverse(tokens: &[Token]) -> Vec<Token> {
    let mut tokens: Vec<_> = tokens.iter().rev().cloned().collect();
    for token in &mut tokens {
        let mut pairs = OPPOSITES.iter().flat_map(|&(a, b)| [(a, b), (b, a)]);
        if let Some((_, opposite)) = pairs.find(|(symbol, _)| *symbol == token.symbol) {
            opposite.clone_into(&mut token.symbol);
        }
    }
    tokens
}

/// Returns `true` if the regex might match text after one of its `$` anchors.
pub(crate) fn has_text_after_dollar(tokens: &[Token]) -> bool {
    has_text_before_caret(&reverse(tokens))
}

/// Returns `true` if the regex might match text before one of its `^` anchors.
pub(crate) fn has_text_before_caret(tokens: &[Token]) -> bool {
    let mut has_text = false;
    let mut open_groups = Vec::new();
    for token in tokens {
        match token.symbol.as_str() {
            "^" if has_text => return true,
            _ if token.opens_group() => {
                has_text |= token.repeats();
                open_groups.push(has_text);
            }
            "|" => has_text = open_groups.last() == Some(&true),
            ")" => {
                open_groups.pop();
                has_text = true;
            }
            _ => has_text = true,
        }
    }
    false
}

/// Returns the tokens of each group, from its opening parenthesis up to but not including the closing
/// one.
pub(crate) fn groups(tokens: &[Token]) -> impl Iterator<Item = &[Token]> {
    let mut starts = Vec::new();
    tokens.iter().enumerate().filter_map(move |(index, token)| {
        starts.extend(token.opens_group().then_some(index));
        let start = starts.pop_if(|_| token.symbol == ")")?;
        Some(&tokens[start..index])
    })
}

/// Returns `true` if the contents of a group from [`groups`] can match empty text. Regex engines
/// disagree about what such a group captures when it's repeated.
pub(crate) fn can_be_empty(group: &[Token]) -> bool {
    let mut group = group.to_vec();
    // A word boundary is empty too, but it never matches in empty text.
    group.retain(|token| !token.is_anchor());
    Regex::new(&(join(&group) + ")")).is_ok_and(|regex| regex.is_match(""))
}
