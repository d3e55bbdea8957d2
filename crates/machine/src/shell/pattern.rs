//! Patterns of bash: `*`, `?` and `[…]`, in names of files and in texts.

use regex_lite::Regex;

use crate::{kernel::context::ProgramContext, support::collation::place};

/// A pattern. A backslash makes the next character stand for itself.
pub struct Pattern {
    written: String,
}

impl Pattern {
    /// Returns a pattern.
    pub fn new(written: &str) -> Self {
        Self {
            written: written.to_owned(),
        }
    }

    /// Returns the regular expression for the whole of a text; `None` where the pattern has no meaning.
    fn regex(written: &str) -> Option<Regex> {
        let expression = brush_parser::pattern::pattern_to_regex_str(written, false).ok()?;
        Regex::new(&format!("^(?s:{expression})$")).ok()
    }

    /// Returns true if the pattern matches the whole of a text.
    pub fn matches(&self, text: &str) -> bool {
        Self::regex(&self.written).is_some_and(|regex| regex.is_match(text))
    }

    /// Returns a text without the shortest or longest end that matches.
    pub fn without_end(&self, text: &str, longest: bool) -> String {
        let Some(regex) = Self::regex(&self.written) else {
            return text.to_owned();
        };
        let mut starts: Vec<usize> = text
            .char_indices()
            .map(|(index, _)| index)
            .chain([text.len()])
            .collect();
        if !longest {
            starts.reverse();
        }
        let start = starts
            .into_iter()
            .find(|start| regex.is_match(&text[*start..]));
        text[..start.unwrap_or(text.len())].to_owned()
    }

    /// Returns a text without the shortest or longest start that matches.
    pub fn without_start(&self, text: &str, longest: bool) -> String {
        let Some(regex) = Self::regex(&self.written) else {
            return text.to_owned();
        };
        let mut ends: Vec<usize> = text
            .char_indices()
            .map(|(index, _)| index)
            .chain([text.len()])
            .collect();
        if longest {
            ends.reverse();
        }
        let end = ends.into_iter().find(|end| regex.is_match(&text[..*end]));
        text[end.unwrap_or(0)..].to_owned()
    }

    /// Returns a text with the first match replaced, or all of them.
    pub fn replace(&self, text: &str, by: &str, all: bool) -> String {
        let expression = brush_parser::pattern::pattern_to_regex_str(&self.written, false);
        let Some(regex) = expression
            .ok()
            .and_then(|expression| Regex::new(&format!("(?s:{expression})")).ok())
        else {
            return text.to_owned();
        };
        let by = regex_lite::NoExpand(by);
        if all {
            regex.replace_all(text, by).into_owned()
        } else {
            regex.replace(text, by).into_owned()
        }
    }

    /// Returns the paths of the files that match, as they are typed, in the order of `ls`.
    pub fn files(&self, context: &ProgramContext) -> Vec<String> {
        let (root, written) = match self.written.strip_prefix('/') {
            Some(rest) => ("/", rest),
            None => ("", &*self.written),
        };
        let parts = written.split('/').filter(|part| !part.is_empty());
        let mut found = vec![root.to_owned()];
        for part in parts {
            found = found
                .iter()
                .flat_map(|above| inside(above, part, context))
                .collect();
        }
        if written.ends_with('/') {
            found.retain(|path| {
                context
                    .files()
                    .enter(&context.resolve(path), "root")
                    .is_ok()
            });
            found.iter_mut().for_each(|path| path.push('/'));
        }
        found.sort_by_cached_key(|path| place(path));
        found
    }
}

/// Returns the paths in a folder that match one part of a pattern.
fn inside(above: &str, part: &str, context: &ProgramContext) -> Vec<String> {
    let files = context.files();
    let join = |name: &str| match above {
        "" | "/" => format!("{above}{name}"),
        above => format!("{above}/{name}"),
    };
    let plain = part.replace('\\', "");
    if !part.contains(['*', '?', '[']) || plain == "." || plain == ".." {
        let path = join(&plain);
        let exists = files.find(&context.resolve(&path), &context.user).is_ok();
        return if exists || plain.starts_with('.') {
            vec![path]
        } else {
            Vec::new()
        };
    }
    let Some(regex) = Pattern::regex(part) else {
        return Vec::new();
    };
    let listed = files
        .list(&context.resolve(above), &context.user)
        .unwrap_or_default();
    let names = listed.into_iter().map(|entry| &*entry.name);
    let is_shown = |name: &&str| !name.starts_with('.') || part.starts_with('.');
    names
        .filter(is_shown)
        .filter(|name| regex.is_match(name))
        .map(join)
        .collect()
}
