//! The `=~` operator in `[[ ... ]]`.

use super::{
    Expander, Halt, Version,
    locale::{NON_ASCII_IN_C_LOCALE, NON_ASCII_IN_SET},
    variables::Variable,
};
use crate::{
    shell::longest_match::LongestRegex,
    support::{
        expression::{self, PatternError, Syntax, Translation, is_portable_range},
        regex_tokens::{
            self, Token, can_be_empty, groups, has_text_after_dollar, has_text_before_caret,
        },
        unicode_classes::{might_match, range_class},
    },
};

const INVALID_REGEX: i32 = 2;

impl Expander<'_, '_> {
    /// Returns the exit status, and stores the match and its groups in `BASH_REMATCH`.
    pub(super) fn match_regex(&mut self, word: &str, regex: &str) -> Result<i32, Halt> {
        let text = self.expand_string(word)?;
        let pattern = self.expand_regex(regex)?;
        let translation = match expression::translate_with_details(&pattern, Syntax::StrictExtended)
        {
            Ok(translation) => translation,
            Err(PatternError::Invalid(_)) => return Ok(INVALID_REGEX),
            Err(PatternError::Unsupported(feature)) => return Err(Halt::unsupported(feature)),
        };
        // `expression::compile` enforces the size limit.
        let regex = expression::compile(&translation.source, false)
            .ok()
            .and_then(|_| LongestRegex::new(&translation.source))
            .ok_or_else(|| Halt::unsupported("a regular expression this large"))?;
        self.check_regex(&translation, &text);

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
    fn check_regex(&mut self, translation: &Translation, text: &str) {
        let Translation {
            source,
            ranges,
            classes,
        } = translation;
        let tokens = regex_tokens::tokenize(source);
        // In glibc, an anchor also matches next to a newline that's part of the match.
        let has_inner_anchor = has_text_before_caret(&tokens) || has_text_after_dollar(&tokens);
        if (has_inner_anchor && text.contains('\n')) || repeats_anchor(&tokens) {
            self.warn("^ or $ in the middle of a regular expression");
        }
        if has_ambiguous_boundary(&tokens) {
            self.warn("which group captures the text next to a word boundary");
        }
        if let Some(range) = ranges.iter().find(|range| !is_portable_range(**range))
            && !self.uses_byte_order()
        {
            self.warn_about_range(*range);
        }
        if tokens
            .iter()
            .any(|token| token.opens_group() && token.repeats())
            && groups(&tokens).any(|group| !group[0].repetition.is_empty() && can_be_empty(group))
        {
            self.warn("a repeated group that can be empty");
        }

        let mut classes = ranges
            .iter()
            .copied()
            .map(range_class)
            .chain(classes.iter().copied());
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

/// Returns `true` if there's a group along with `\B`, or a group such as `(\b|a)`. In those cases,
/// glibc's choice between equally long matches isn't simulated.
fn has_ambiguous_boundary(tokens: &[Token]) -> bool {
    let has_non_boundary = tokens.iter().any(|token| token.symbol == r"\B");
    let is_boundary = |token: &Token| matches!(token.symbol.as_str(), r"\b" | r"\<" | r"\>");
    groups(tokens)
        .any(|group| has_non_boundary || (group.iter().any(is_boundary) && can_be_empty(group)))
}
