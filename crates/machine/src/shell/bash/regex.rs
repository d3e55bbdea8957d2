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
        unicode_classes::{might_match, range_class, token_classes},
    },
};

const INVALID_REGEX: i32 = 2;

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
        // In glibc, an anchor also matches next to a newline that's part of the match.
        let has_inner_anchor = has_text_before_caret(&tokens) || has_text_after_dollar(&tokens);
        if (has_inner_anchor && text.contains('\n')) || repeats_anchor(&tokens) {
            self.warn("^ or $ in the middle of a regular expression");
        }
        let ranges: Vec<_> = tokens.iter().flat_map(ranges).collect();
        if let Some(range) = ranges.iter().find(|range| !is_portable_range(**range))
            && !self.uses_byte_order()
        {
            self.warn_about_range(*range);
        }
        if tokens
            .iter()
            .any(|token| token.opens_group() && token.repeats())
            && regex_tokens::empty_groups(&tokens).any(|group| !group.repetition.is_empty())
        {
            self.warn("a repeated group that can be empty");
        }

        let mut classes = tokens
            .iter()
            .flat_map(token_classes)
            .chain(ranges.into_iter().map(range_class));
        if !text.is_ascii() && self.uses_single_bytes() {
            self.warn(NON_ASCII_IN_C_LOCALE);
        } else if !text.is_ascii() && classes.any(|class| might_match(class, text)) {
            self.warn(NON_ASCII_IN_SET);
        }
    }
}

/// Returns `true` for a regex such as `(^a|b)+` or `(a$b)+`, which glibc can match incorrectly. A `$`
/// that ends an alternative is safe.
fn repeats_anchor(tokens: &[Token]) -> bool {
    let mut open_groups = Vec::new();
    tokens.array_windows().any(|[token, next]| {
        open_groups.extend(token.opens_group().then(|| token.repeats()));
        open_groups.pop_if(|_| token.symbol == ")");
        let is_last = matches!(next.symbol.as_str(), "|" | ")");
        (token.symbol == "^" || (token.symbol == "$" && !is_last)) && open_groups.contains(&true)
    })
}

/// Returns the characters on either side of each unescaped `-` in a set.
fn ranges(token: &Token) -> Vec<(char, char)> {
    let mut ranges = Vec::new();
    let mut previous = None;
    let mut rest = token.symbol.chars().peekable();
    while let Some(character) = rest.next() {
        match character {
            '\\' => previous = rest.next(),
            '-' => {
                rest.next_if_eq(&'\\');
                ranges.extend(previous.zip(rest.next()));
            }
            _ => previous = Some(character),
        }
    }
    ranges
}
