//! Bash's glob patterns (`*`, `?`, and `[...]`), for matching both strings and file names.

mod sets;

use std::ops::Range;

use brush_parser::{pattern::pattern_to_regex_str, word::SubstringMatchKind};
use regex_lite::Regex;

pub(super) use self::sets::RangeOrder;
use super::longest_match::{LongestRegex, compile};
use crate::{
    kernel::context::ProgramContext,
    support::regex_tokens::{can_be_empty, groups, tokenize},
};

/// Each unclosed group doubles the time that `brush-parser` takes to read a pattern.
const GROUPS_MAX: usize = 16;

/// A glob pattern, in which a backslash escapes the next character. An invalid pattern matches
/// nothing.
pub(crate) struct Pattern {
    source: String,
    /// Whether groups such as `@(a|b)` are recognized.
    is_extended: bool,
    range_order: RangeOrder,
}

/// Which match to use when a pattern matches more than one prefix or suffix.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MatchLength {
    Shortest,
    Longest,
}

impl Pattern {
    pub(crate) fn new(source: &str) -> Self {
        Self {
            source: source.to_owned(),
            is_extended: false,
            range_order: RangeOrder::CodePoint,
        }
    }

    /// Creates a pattern that can have groups such as `@(a|b)`.
    ///
    /// # Errors
    ///
    /// Returns the name of the unsupported feature if there are too many groups, a negated group, or
    /// both a group and an unclosed `[`.
    pub(super) fn extended(source: &str) -> Result<Self, &'static str> {
        if source.contains("!(") {
            return Err("!(…) patterns");
        }
        let unescaped = source.replace(r"\[", "");
        if count_groups(source) > 0 && unescaped.rfind('[') > unescaped.rfind(']') {
            return Err("an unclosed [ in an extended pattern");
        }
        if count_groups(source) > GROUPS_MAX {
            return Err("a pattern with this many groups");
        }
        Ok(Self {
            is_extended: true,
            ..Self::new(source)
        })
    }

    pub(super) fn with_range_order(self, range_order: RangeOrder) -> Self {
        Self {
            range_order,
            ..self
        }
    }

    pub(super) fn normalize(&self) -> sets::NormalizedPattern {
        sets::normalize(&self.source, self.range_order)
    }

    /// Returns a broader pattern in which each set is replaced by `?`.
    pub(super) fn without_sets(&self) -> Self {
        Self {
            source: self.normalize().without_sets,
            ..*self
        }
    }

    pub(super) fn has_groups(&self) -> bool {
        self.is_extended && count_groups(&self.source) > 0
    }

    pub(super) fn has_optional_group_after_wildcard(&self) -> bool {
        let mut windows = self.source.as_bytes().windows(3);
        self.is_extended && windows.any(|it| matches!(it, [b'*' | b'?', b'*' | b'?', b'(']))
    }

    /// Returns `true` if a group that can be empty follows a wildcard or another group, as in
    /// `*@(a|)`. Bash can miss the empty match.
    pub(super) fn has_empty_group_after_wildcard(&self) -> bool {
        self.has_groups()
            && ["*@(", "*+(", "?@(", "?+(", ")@(", ")+("]
                .iter()
                .any(|it| self.source.contains(it))
            && self.regex_source("", "").is_some_and(|source| {
                groups(&tokenize(&source))
                    .any(|group| !group[0].repetition.contains(['?', '*']) && can_be_empty(group))
            })
    }

    /// Returns `true` if the pattern could match anything other than its own text.
    pub(super) fn has_wildcards(&self) -> bool {
        self.source.contains(['*', '?'])
            || self
                .source
                .find('[')
                .is_some_and(|open| self.source[open..].contains(']'))
            || (self.is_extended && self.source.contains('('))
    }

    /// Names the feature, if any, that makes Bash miscount the pattern's length in
    /// `${name/pattern/text}`, and so find the wrong matches.
    pub(super) fn miscounted_feature(&self) -> Option<&'static str> {
        let negates_bracket = self.source.contains("[^]") || self.source.contains("[!]");
        // A pattern with a `*` has no fixed length to miscount.
        if negates_bracket && !self.source.contains('*') {
            Some("a negated set that starts with ]")
        } else if self.normalize().has_special_in_unclosed_set {
            Some("a pattern with an unclosed [")
        } else {
            None
        }
    }

    /// Returns `true` if the pattern matches all of `text`.
    pub(crate) fn matches(&self, text: &str) -> bool {
        self.anchored_regex()
            .is_some_and(|regex| regex.is_match(text))
    }

    /// Removes a matching suffix from `text`, as `${name%pattern}` and `${name%%pattern}` do.
    pub(crate) fn remove_suffix(&self, text: &str, length: MatchLength) -> String {
        let Some(regex) = self.anchored_regex() else {
            return text.to_owned();
        };
        let is_match = |start: &usize| regex.is_match(&text[*start..]);
        let start = match length {
            MatchLength::Shortest => char_boundaries(text).rfind(is_match),
            MatchLength::Longest => char_boundaries(text).find(is_match),
        };
        text[..start.unwrap_or(text.len())].to_owned()
    }

    /// Removes a matching prefix from `text`, as `${name#pattern}` and `${name##pattern}` do.
    pub(crate) fn remove_prefix(&self, text: &str, length: MatchLength) -> String {
        let end = match length {
            MatchLength::Shortest => self.shortest_prefix(text),
            MatchLength::Longest => self
                .anchored_regex()
                .and_then(|regex| char_boundaries(text).rfind(|end| regex.is_match(&text[..*end]))),
        };
        text[end.unwrap_or(0)..].to_owned()
    }

    /// Returns the length in bytes of the shortest matching prefix. Every longer prefix starts with
    /// that match, so a binary search finds it. Trying each length in turn takes quadratic time.
    fn shortest_prefix(&self, text: &str) -> Option<usize> {
        let regex = compile(&self.regex_source("^", "")?)?;
        let ends: Vec<_> = char_boundaries(text).collect();
        let index = ends.partition_point(|&end| !regex.is_match(&text[..end]));
        ends.get(index).copied()
    }

    /// Replaces matches in `text` with the result of calling `replacement` on the matched text.
    pub(super) fn replace(
        &self,
        text: &str,
        kind: &SubstringMatchKind,
        replacement: impl Fn(&str) -> String,
    ) -> String {
        let (source, limit) = match kind {
            SubstringMatchKind::Suffix => (self.regex_source("", "$"), 1),
            // Bash only tries a pattern on empty text if it starts with `*`.
            _ if text.is_empty() && self.source.starts_with(|first| first != '*') => (None, 0),
            SubstringMatchKind::Prefix => (self.regex_source("^", ""), 1),
            _ if self.source.is_empty() => (None, 0),
            SubstringMatchKind::FirstOccurrence => (self.regex_source("", ""), 1),
            SubstringMatchKind::Anywhere => (self.regex_source("", ""), usize::MAX),
        };
        let ranges = source.and_then(|source| {
            // Without groups, the first match that the regex finds is already the longest.
            if self.has_groups() {
                let regex = LongestRegex::new(&source)?;
                Some(find_all(text, limit, |offset| regex.find_at(text, offset)))
            } else {
                let regex = compile(&source)?;
                Some(find_all(text, limit, |offset| {
                    Some(regex.find_at(text, offset)?.range())
                }))
            }
        });

        let mut result = String::new();
        let mut end = 0;
        for range in ranges.unwrap_or_default() {
            result += &text[end..range.start];
            end = range.end;
            result += &replacement(&text[range]);
        }
        result + &text[end..]
    }

    /// Returns the matching paths, unsorted, and calls `inspect` with each name that it tries. A
    /// relative pattern yields relative paths, and a trailing slash limits the results to directories.
    pub(super) fn glob(
        &self,
        context: &ProgramContext,
        mut inspect: impl FnMut(&str),
    ) -> Vec<String> {
        let relative = self.source.trim_start_matches('/');
        let root = &self.source[..self.source.len() - relative.len()];

        let mut paths = vec![root.to_owned()];
        let mut has_matched = false;
        for component in relative.split('/') {
            let component = Self {
                source: component.to_owned(),
                ..*self
            };
            has_matched |= component.has_wildcards();
            // Repeated slashes are kept only before the first wildcard.
            if has_matched && component.source.is_empty() {
                continue;
            }
            paths = paths
                .iter()
                .flat_map(|parent| glob_component(parent, &component, context, &mut inspect))
                .collect();
        }

        if relative.ends_with('/') {
            let files = context.files();
            paths.retain(|path| {
                files
                    .check_can_enter(&context.resolve(path), "root")
                    .is_ok()
            });
            for path in &mut paths {
                path.push('/');
            }
        }
        paths
    }

    fn anchored_regex(&self) -> Option<Regex> {
        compile(&self.regex_source("^", "$")?)
    }

    fn regex_source(&self, start: &str, end: &str) -> Option<String> {
        let source = pattern_to_regex_str(&self.normalize().source, self.is_extended).ok()?;
        Some(format!("{start}{source}{end}"))
    }
}

/// Returns up to `limit` matches. Like Bash, it skips a character after an empty match, and stops
/// when no text is left.
fn find_all(
    text: &str,
    limit: usize,
    find_at: impl Fn(usize) -> Option<Range<usize>>,
) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut offset = 0;
    while let Some(range) = find_at(offset) {
        offset = text.ceil_char_boundary(range.end + usize::from(range.is_empty()));
        ranges.push(range);
        if ranges.len() == limit || offset == text.len() {
            break;
        }
    }
    ranges
}

/// Counts the groups, such as `@(a|b)`, that `text` opens.
fn count_groups(text: &str) -> usize {
    text.match_indices('(')
        .filter(|(index, _)| text[..*index].ends_with(['?', '*', '+', '@', '!']))
        .count()
}

/// Returns every byte offset at which `text` can be split, including both ends.
fn char_boundaries(text: &str) -> impl DoubleEndedIterator<Item = usize> {
    text.char_indices()
        .map(|(index, _)| index)
        .chain([text.len()])
}

/// Returns the paths in `parent` whose names match `component`, a single path segment of a glob.
fn glob_component(
    parent: &str,
    component: &Pattern,
    context: &ProgramContext,
    inspect: &mut impl FnMut(&str),
) -> Vec<String> {
    let files = context.files();
    let separator = if parent.trim_start_matches('/').is_empty() {
        ""
    } else {
        "/"
    };
    let join = |name: &str| format!("{parent}{separator}{name}");

    let literal = component.source.replace('\\', "");
    if !component.has_wildcards() || literal == "." || literal == ".." {
        let path = join(&literal);
        let exists = match literal.as_str() {
            "" => context.check_path(&path).is_ok(),
            "." | ".." => context.check_directory(&context.resolve(parent)).is_ok(),
            _ => files.find(&context.resolve(&path), &context.user).is_ok(),
        };
        return if exists { vec![path] } else { Vec::new() };
    }

    let Some(regex) = component.anchored_regex() else {
        return Vec::new();
    };
    let includes_hidden = component.source.starts_with('.');
    files
        .list(&context.resolve(parent), &context.user)
        .unwrap_or_default()
        .into_iter()
        .map(|entry| &*entry.name)
        .filter(|name| includes_hidden || !name.starts_with('.'))
        .inspect(|name| inspect(name))
        .filter(|name| regex.is_match(name))
        .map(join)
        .collect()
}
