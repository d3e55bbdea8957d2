//! Adapts `regex-lite` to behave like Oniguruma, the regex engine in real `jq`.

mod syntax;

use std::ops::Range;

use regex_lite::{Regex, RegexBuilder};

use self::syntax::{Translation, translate};
use crate::support::{
    regex_tokens::{
        self, Token, can_be_empty, groups, has_text_after_dollar, has_text_before_caret,
    },
    unicode_classes::might_match,
};

/// Only some versions of Oniguruma include these in `[:punct:]`.
const SYMBOLS: [char; 9] = ['$', '+', '<', '=', '>', '^', '`', '|', '~'];

/// The name prefix for the groups that stand in for `$`.
const END_GROUP: &str = "_end.";

pub(super) enum RegexError {
    /// Contains Oniguruma's error message.
    Invalid(&'static str),
    /// Contains the user-facing name of a feature that isn't simulated.
    Unsupported(String),
}

impl<T: Into<String>> From<T> for RegexError {
    fn from(feature: T) -> Self {
        Self::Unsupported(feature.into())
    }
}

pub(crate) struct Matcher(Regex);

pub(super) struct Match<'a> {
    pub range: Range<usize>,
    pub groups: Vec<Group<'a>>,
}

pub(super) struct Group<'a> {
    pub name: Option<&'a str>,
    /// `None` if the group wasn't part of the match.
    pub text: Option<&'a str>,
    /// The byte offset where the group ends.
    pub end: Option<usize>,
}

impl Matcher {
    /// Compiles `pattern` for searching `text`.
    ///
    /// # Errors
    ///
    /// Fails if the pattern is invalid, or if real `jq` might match `text` differently.
    pub(super) fn new(pattern: &str, flags: &str, text: &str) -> Result<Self, RegexError> {
        let translation = translate(pattern, flags)?;
        check_characters(&translation, text)?;

        let mut tokens = regex_tokens::tokenize(&translation.source);
        if groups(&tokens).any(is_repeated_anchor) {
            return Err("a repeated group that can be just an anchor".into());
        }
        if translation.ignores_case && tokens.iter().any(is_folded_incorrectly) {
            return Err("ignoring case in a set such as [Z-a]".into());
        }
        if text.ends_with('\n') && !translation.is_multiline {
            allow_final_newline(&mut tokens)?;
        }
        let regex = RegexBuilder::new(&regex_tokens::join(&tokens))
            .case_insensitive(flags.contains('i'))
            .multi_line(translation.is_multiline)
            .build()
            .map_err(|error| format!("this pattern ({error})"))?;

        // Unlike Oniguruma, `regex-lite` sees an empty line after the final newline.
        if text.ends_with('\n')
            && translation.is_multiline
            && tokens.iter().any(|token| token.symbol == "^")
            && (has_text_before_caret(&tokens) || regex.is_match_at(text, text.len()))
        {
            return Err("a ^ that could follow the final newline".into());
        }
        Ok(Self(regex))
    }

    /// Returns `true` if Oniguruma might find a different match or capture different groups.
    pub(crate) fn repeats_empty_group(&self) -> bool {
        groups(&regex_tokens::tokenize(self.0.as_str()))
            .any(|group| group[0].repeats() && can_be_empty(group))
    }

    /// Returns the first match that starts at or after byte `offset`.
    pub(crate) fn find_at<'a>(&'a self, text: &'a str, offset: usize) -> Option<Match<'a>> {
        let captures = self.0.captures_at(text, offset)?;
        let whole = captures.get(0)?;
        let (anchors, groups): (Vec<_>, Vec<_>) = self
            .0
            .capture_names()
            .zip(captures.iter())
            .skip(1)
            .partition(|(name, _)| name.is_some_and(|name| name.starts_with(END_GROUP)));

        let anchor = anchors.into_iter().find_map(|(_, found)| found);
        let end = anchor.map_or(whole.end(), |anchor| anchor.start());
        let groups = groups.into_iter().map(|(name, found)| Group {
            name,
            end: found.map(|found| found.end().min(end)),
            text: found.and_then(|found| text.get(found.start()..found.end().min(end))),
        });
        Some(Match {
            range: whole.start()..end,
            groups: groups.collect(),
        })
    }
}

/// Lets `$` match before a final newline. There's no lookahead, so a group consumes the newline and
/// [`Matcher::find_at`] trims it.
fn allow_final_newline(tokens: &mut [Token]) -> Result<(), &'static str> {
    if has_text_after_dollar(tokens) {
        return Err("text after $");
    }
    for (index, token) in tokens.iter_mut().enumerate() {
        if token.symbol == "$" {
            token.symbol = format!(r"(?<{END_GROUP}{index}>\n?\z)");
        }
    }
    Ok(())
}

/// Returns `true` for a noncapturing group such as `(?:a|$)?`, which Oniguruma rejects.
fn is_repeated_anchor(group: &[Token]) -> bool {
    !group[0].repetition.is_empty()
        && regex_tokens::join(group).starts_with("(?:")
        && group.iter().any(Token::is_anchor)
        && can_be_empty(group)
}

/// When a range has both uppercase and lowercase letters, `regex-lite` folds only the lowercase ones.
fn is_folded_incorrectly(token: &Token) -> bool {
    token.symbol.starts_with('[')
        && Regex::new(&format!("(?i){}", token.symbol)).is_ok_and(|set| {
            let contains = |letter: char| set.is_match(&letter.to_string());
            ('a'..='z').any(|letter| contains(letter) != contains(letter.to_ascii_uppercase()))
        })
}

/// Fails if the engines might classify a character differently. Classes and case folding are
/// ASCII-only in `regex-lite`.
fn check_characters(translation: &Translation, text: &str) -> Result<(), &'static str> {
    let Translation {
        source, classes, ..
    } = translation;
    let needs_unicode =
        !source.is_ascii() || classes.contains("ascii") || text.contains(folds_to_ascii);
    if translation.ignores_case && needs_unicode {
        Err("ignoring the case of non-ASCII text")
    } else if classes.iter().any(|class| might_match(class, text)) {
        Err("matching non-ASCII text with a class")
    } else if classes.contains("punct") && text.contains(SYMBOLS) {
        Err("matching symbols such as + with [:punct:]")
    } else {
        Ok(())
    }
}

/// Returns `true` for a character such as `ß`, which matches `ss` when case is ignored.
fn folds_to_ascii(character: char) -> bool {
    let mut folded = character.to_lowercase().flat_map(char::to_uppercase);
    !character.is_ascii() && folded.any(|it| it.is_ascii())
}
