//! Bash's glob patterns (`*`, `?`, and `[...]`), for matching both strings and file names.

use brush_parser::{pattern::pattern_to_regex_str, word::SubstringMatchKind};
use regex_lite::{Captures, Regex};

use crate::{kernel::context::ProgramContext, support::collation::collation_key};

/// Each unclosed group doubles the time that `brush-parser` takes to read a pattern.
const GROUPS_MAX: usize = 16;

/// A glob pattern, in which a backslash escapes the next character. An invalid pattern matches
/// nothing.
pub struct Pattern {
    source: String,
    /// Whether groups such as `@(a|b)` are recognized.
    is_extended: bool,
}

/// Which match to use when a pattern matches more than one prefix or suffix.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MatchLength {
    Shortest,
    Longest,
}

impl Pattern {
    pub fn new(source: &str) -> Self {
        Self {
            source: source.to_owned(),
            is_extended: false,
        }
    }

    /// Creates a pattern that can have groups such as `@(a|b)`.
    ///
    /// # Errors
    ///
    /// Returns the name of the unsupported feature if there are too many groups, or a negated one,
    /// which the regular expression engine can't match.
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

    /// Returns `true` if the pattern could match anything other than its own text.
    pub(super) fn has_wildcards(&self) -> bool {
        self.source.contains(['*', '?'])
            || self
                .source
                .find('[')
                .is_some_and(|open| self.source[open..].contains(']'))
            || (self.is_extended && self.source.contains('('))
    }

    /// Returns `true` if Bash miscounts the pattern's length in `${name/pattern/text}`, and so finds
    /// the wrong matches. A pattern with a `*` has no fixed length to miscount.
    pub(super) fn has_length_bug(&self) -> bool {
        (self.source.contains("[^]") || self.source.contains("[!]")) && !self.source.contains('*')
    }

    /// Returns `true` if the pattern matches all of `text`.
    pub fn matches(&self, text: &str) -> bool {
        self.anchored_regex()
            .is_some_and(|regex| regex.is_match(text))
    }

    /// Removes a matching suffix from `text`, as `${name%pattern}` and `${name%%pattern}` do.
    pub fn remove_suffix(&self, text: &str, length: MatchLength) -> String {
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
    pub fn remove_prefix(&self, text: &str, length: MatchLength) -> String {
        let Some(regex) = self.anchored_regex() else {
            return text.to_owned();
        };
        let is_match = |end: &usize| regex.is_match(&text[..*end]);
        let end = match length {
            MatchLength::Shortest => char_boundaries(text).find(is_match),
            MatchLength::Longest => char_boundaries(text).rfind(is_match),
        };
        text[end.unwrap_or(0)..].to_owned()
    }

    /// Replaces matches in `text` with the result of calling `replacement` on the matched text.
    pub(super) fn replace(
        &self,
        text: &str,
        kind: &SubstringMatchKind,
        replacement: impl Fn(&str) -> String,
    ) -> String {
        let (regex, limit) = match kind {
            SubstringMatchKind::Prefix => (self.regex("^", ""), 1),
            SubstringMatchKind::Suffix => (self.regex("", "$"), 1),
            _ if self.source.is_empty() => (None, 0),
            SubstringMatchKind::FirstOccurrence => (self.regex("", ""), 1),
            SubstringMatchKind::Anywhere => (self.regex("", ""), usize::MAX),
        };
        let replace = |captures: &Captures| replacement(&captures[0]);
        match regex {
            Some(regex) => regex.replacen(text, limit, replace).into_owned(),
            None => text.to_owned(),
        }
    }

    /// Returns the matching paths in the order that `ls` would list them. A relative pattern yields
    /// relative paths, and a trailing slash limits the results to directories.
    pub fn glob(&self, context: &ProgramContext) -> Vec<String> {
        let (root, relative) = match self.source.strip_prefix('/') {
            Some(rest) => ("/", rest),
            None => ("", self.source.as_str()),
        };

        let mut paths = vec![root.to_owned()];
        for component in relative.split('/').filter(|part| !part.is_empty()) {
            let component = Self {
                source: component.to_owned(),
                is_extended: self.is_extended,
            };
            paths = paths
                .iter()
                .flat_map(|parent| glob_component(parent, &component, context))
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
        paths.sort_by_cached_key(|path| collation_key(path));
        paths
    }

    fn anchored_regex(&self) -> Option<Regex> {
        self.regex("^", "$")
    }

    fn regex(&self, start: &str, end: &str) -> Option<Regex> {
        let source = escape_leading_brackets(&self.source);
        let expression = pattern_to_regex_str(&source, self.is_extended).ok()?;
        Regex::new(&format!("{start}(?s:{expression}){end}")).ok()
    }
}

/// Counts the groups, such as `@(a|b)`, that `text` opens.
fn count_groups(text: &str) -> usize {
    text.match_indices('(')
        .filter(|(index, _)| text[..*index].ends_with(['?', '*', '+', '@', '!']))
        .count()
}

/// Escapes a `]` that's the first member of a set, as in `[][]`, where `brush-parser` would take it
/// for the end of the set.
fn escape_leading_brackets(source: &str) -> String {
    let mut escaped = String::with_capacity(source.len());
    let mut characters = source.chars().peekable();
    let mut is_in_set = false;
    while let Some(character) = characters.next() {
        escaped.push(character);
        match character {
            '\\' => escaped.extend(characters.next()),
            '[' if !is_in_set => {
                is_in_set = true;
                escaped.extend(characters.next_if(|next| matches!(next, '!' | '^')));
                if characters.next_if_eq(&']').is_some() {
                    escaped.push_str("\\]");
                }
            }
            // The end of a class such as `[:digit:]` isn't the end of the set.
            ']' if !escaped.ends_with(":]") => is_in_set = false,
            _ => {}
        }
    }
    escaped
}

/// Returns every byte offset at which `text` can be split, including both ends.
fn char_boundaries(text: &str) -> impl DoubleEndedIterator<Item = usize> {
    text.char_indices()
        .map(|(index, _)| index)
        .chain([text.len()])
}

/// Returns the paths in `parent` whose names match `component`, a single path segment of a glob.
fn glob_component(parent: &str, component: &Pattern, context: &ProgramContext) -> Vec<String> {
    let files = context.files();
    let join = |name: &str| match parent {
        "" | "/" => format!("{parent}{name}"),
        _ => format!("{parent}/{name}"),
    };

    let literal = component.source.replace('\\', "");
    if !component.has_wildcards() || literal == "." || literal == ".." {
        let path = join(&literal);
        let exists = files.find(&context.resolve(&path), &context.user).is_ok();
        return if exists || literal.starts_with('.') {
            vec![path]
        } else {
            Vec::new()
        };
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
        .filter(|name| regex.is_match(name))
        .map(join)
        .collect()
}
