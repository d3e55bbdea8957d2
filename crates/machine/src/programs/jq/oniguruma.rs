//! Adapts `regex-lite` to behave like Oniguruma, the regex engine in real `jq`.

use std::ops::Range;

use regex_lite::{Regex, RegexBuilder};

use crate::support::{
    regex_tokens::{self, Token, has_text_after_dollar},
    unicode_classes::{might_match, token_classes},
};

/// Syntax that both engines accept, but with different meanings, or that only `regex-lite` accepts.
const DIFFERENT_SYNTAX: [&str; 7] = [r"\u", r"\U", r"\v", r"\b{", "(?P", "(?U", "(?R"];

/// The name prefix for the groups that stand in for `$`.
const END_GROUP: &str = "_end.";

pub struct Matcher(Regex);

pub struct Match<'a> {
    pub range: Range<usize>,
    pub groups: Vec<Group<'a>>,
}

pub struct Group<'a> {
    pub name: Option<&'a str>,
    /// `None` if the group wasn't part of the match.
    pub text: Option<&'a str>,
}

impl Matcher {
    /// Returns `None` if the pattern is invalid, or if real `jq` might match `text` differently.
    pub fn new(pattern: &str, flags: &str, text: &str) -> Option<Self> {
        // An escaped backslash can't start any of the syntax that's checked here.
        let syntax = pattern.replace(r"\\", "_");
        let mut tokens = regex_tokens::tokenize(pattern);
        if flags.contains(|flag| !"gix".contains(flag))
            || DIFFERENT_SYNTAX.iter().any(|it| syntax.contains(it))
            || has_non_ascii_byte(&syntax)
            || tokens.iter().any(is_possessive)
            || needs_unicode(&tokens, &syntax, flags, text)
        {
            return None;
        }

        for token in &mut tokens {
            // These aren't word boundaries in Oniguruma.
            if matches!(token.symbol.as_str(), r"\<" | r"\>") {
                token.symbol.remove(0);
            }
        }
        if text.ends_with('\n') {
            allow_final_newline(&mut tokens, &syntax)?;
        }
        let regex = RegexBuilder::new(&regex_tokens::join(&tokens))
            .case_insensitive(flags.contains('i'))
            .ignore_whitespace(flags.contains('x'))
            .build()
            .ok()?;
        Some(Self(regex))
    }

    /// Returns `true` if Oniguruma might find a different match or capture different groups.
    pub fn repeats_empty_group(&self) -> bool {
        regex_tokens::empty_groups(&regex_tokens::tokenize(self.0.as_str())).any(Token::repeats)
    }

    /// Returns the first match that starts at or after byte `offset`.
    pub fn find_at<'a>(&'a self, text: &'a str, offset: usize) -> Option<Match<'a>> {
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
            text: found.and_then(|found| text.get(found.start()..found.end().min(end))),
        });
        Some(Match {
            range: whole.start()..end,
            groups: groups.collect(),
        })
    }
}

/// Lets `$` match before a final newline. There's no lookahead, so a group consumes the newline and
/// [`Matcher::find_at`] trims it. Returns `None` if the pattern can't be rewritten that way.
fn allow_final_newline(tokens: &mut [Token], syntax: &str) -> Option<()> {
    if has_inline_flag(syntax, 'm') {
        // Here `$` already works, but only `regex-lite` matches `^` after the final newline.
        let matches_empty = Regex::new(&regex_tokens::join(tokens)).ok()?.is_match("");
        return (!matches_empty).then_some(());
    }
    if has_text_after_dollar(tokens) {
        return None;
    }
    for (index, token) in tokens.iter_mut().enumerate() {
        if token.symbol == "$" {
            token.symbol = format!(r"(?<{END_GROUP}{index}>\n?\z)");
        }
    }
    Some(())
}

fn has_inline_flag(syntax: &str, flag: char) -> bool {
    syntax.split("(?").skip(1).any(|rest| {
        rest.chars()
            .take_while(char::is_ascii_lowercase)
            .any(|letter| letter == flag)
    })
}

/// Oniguruma reads an escape such as `\xe9` as a byte, but `regex-lite` reads it as a character.
fn has_non_ascii_byte(syntax: &str) -> bool {
    let is_high = |digit: char| digit.to_digit(16) >= Some(8);
    syntax
        .split(r"\x")
        .skip(1)
        .any(|rest| rest.starts_with(is_high))
}

fn is_possessive(token: &Token) -> bool {
    token.repetition.len() > 1 && token.repetition.ends_with('+')
}

/// Returns `true` if the result depends on Unicode classes or case folding, which `regex-lite` lacks.
fn needs_unicode(tokens: &[Token], syntax: &str, flags: &str, text: &str) -> bool {
    let ignores_case = flags.contains('i') || has_inline_flag(syntax, 'i');
    // For example, `ß` matches `ss`.
    let folds_to_ascii = |it: char| {
        !it.is_ascii()
            && it
                .to_lowercase()
                .chain(it.to_uppercase())
                .any(|it| it.is_ascii())
    };
    let needs_folding =
        || !syntax.is_ascii() || syntax.contains(r"\x{") || text.contains(folds_to_ascii);
    let mut classes = tokens.iter().flat_map(token_classes);

    (ignores_case && needs_folding())
        || (!text.is_ascii() && classes.any(|class| might_match(class, text)))
}
