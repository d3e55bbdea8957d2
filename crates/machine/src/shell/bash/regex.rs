//! The `=~` operator in `[[ ... ]]`.

use super::{
    Expander, Halt, Version,
    locale::{NON_ASCII_IN_C_LOCALE, NON_ASCII_IN_SET},
    variables::Variable,
};
use crate::{
    shell::longest_match::LongestRegex,
    support::{
        expression::{self, PatternError, Syntax, is_portable_range},
        regex_tokens::{self, Token, has_text_after_dollar, has_text_before_caret},
    },
};

const INVALID_REGEX: i32 = 2;

/// The escape sequences that depend on which characters count as letters or spaces.
const CLASS_ESCAPES: [&str; 8] = [r"\w", r"\W", r"\s", r"\S", r"\b", r"\B", r"\<", r"\>"];

impl Expander<'_, '_> {
    /// Returns the exit status, and stores the match and its groups in `BASH_REMATCH`.
    pub(super) fn match_regex(&mut self, word: &str, regex: &str) -> Result<i32, Halt> {
        let text = self.expand_string(word)?;
        let pattern = self.expand_regex(regex)?;
        let source = match expression::translate(&pattern, Syntax::StrictExtended) {
            Ok(source) => source,
            Err(PatternError::Invalid(_)) => return Ok(INVALID_REGEX),
            Err(PatternError::Unsupported(feature)) => return Err(Halt::unsupported(feature)),
        };
        // `expression::compile` enforces the size limit.
        let regex = expression::compile(&source, false)
            .ok()
            .and_then(|_| LongestRegex::new(&source))
            .ok_or_else(|| Halt::unsupported("a regular expression this large"))?;
        self.check_regex(&source, &text);

        let captures = regex.captures(&text);
        let groups = captures.iter().flatten().map(|&group| group.to_owned());
        let mut variable = Variable::new_array(groups);
        if self.version() == Version::V4_2 {
            variable.attributes.push('r');
        }
        self.shell
            .store("BASH_REMATCH", Some(variable), self.context);
        Ok(i32::from(captures.is_none()))
    }

    /// Shows a notice if real Bash might match `text` differently.
    fn check_regex(&mut self, source: &str, text: &str) {
        let tokens = regex_tokens::tokenize(source);
        // glibc also matches these next to a newline, and can pick different groups around them.
        if has_text_before_caret(&tokens) || has_text_after_dollar(&tokens) {
            self.warn("^ or $ in the middle of a regular expression");
        }
        if !self.uses_byte_order() && !tokens.iter().flat_map(ranges).all(is_portable_range) {
            self.warn("this range of characters in a regular expression");
        }
        if regex_tokens::empty_groups(&tokens).any(Token::repeats) {
            self.warn("a repeated group that can be empty");
        }
        if !text.is_ascii() && self.uses_single_bytes() {
            self.warn(NON_ASCII_IN_C_LOCALE);
        } else if !text.is_ascii() && tokens.iter().any(has_class_or_range) {
            self.warn(NON_ASCII_IN_SET);
        }
    }
}

fn has_class_or_range(token: &Token) -> bool {
    CLASS_ESCAPES.contains(&token.symbol.as_str())
        || token.symbol.contains(":]")
        || !ranges(token).is_empty()
}

/// Returns the characters on either side of each unescaped `-` in a set.
fn ranges(token: &Token) -> Vec<(char, char)> {
    let mut ranges = Vec::new();
    let mut previous = None;
    let mut rest = token.symbol.chars().peekable();
    while let Some(character) = rest.next() {
        match character {
            '\\' => previous = rest.next(),
            '-' => ranges.extend(previous.zip(rest.peek().copied())),
            _ => previous = Some(character),
        }
    }
    ranges
}
