//! Finds the longest match for a regular expression, as POSIX requires.
//!
//! `regex-lite` finds where that match starts, but it stops at the first alternative that works. To
//! find where the longest match ends, this module searches the reversed text with a reversed regex.

use std::ops::Range;

use regex_lite::Regex;

use crate::support::regex_tokens::{join, reverse, tokenize};

/// A regex that finds the leftmost, longest match. A `.` matches any character, even a newline.
pub(crate) struct LongestRegex {
    first: Regex,
    forward: SuffixRegex,
    backward: SuffixRegex,
}

impl LongestRegex {
    /// Compiles `source`, which is in `regex-lite` syntax but has no flags or lazy repetitions.
    /// Returns `None` if it's invalid or too large.
    pub(super) fn new(source: &str) -> Option<Self> {
        let first = compile(source)?;
        let reversed = join(&reverse(&tokenize(source)));
        Some(Self {
            first,
            forward: SuffixRegex::new(source)?,
            backward: SuffixRegex::new(&reversed)?,
        })
    }

    /// Returns the first match that starts at or after byte `offset`.
    pub(crate) fn find_at(&self, text: &str, offset: usize) -> Option<Range<usize>> {
        let start = self.first.find_at(text, offset)?.start();
        let reversed: String = text.chars().rev().collect();
        let (regex, prefix) = self.backward.ending_at(&reversed, text.len() - start);
        Some(start..text.len() - regex.find(prefix)?.start())
    }

    /// Returns the first match, followed by each of its groups. An unused group is empty.
    pub(super) fn captures<'t>(&self, text: &'t str) -> Option<Vec<&'t str>> {
        let range = self.find_at(text, 0)?;
        // glibc prefers alternatives that don't end with an anchor. Repeating the match's last
        // character keeps `$` and word boundaries from matching there, so try that first.
        let mut padded = text[..range.end].to_owned();
        padded.push(padded.chars().next_back().unwrap_or(' '));
        let captures = [&padded, text].into_iter().find_map(|text| {
            let (regex, prefix) = self.forward.ending_at(text, range.end);
            let captures = regex.captures_at(prefix, range.start)?;
            (captures.get(0)?.start() == range.start).then_some(captures)
        })?;
        let groups = captures.iter().skip(1);
        let mut texts = vec![&text[range]];
        texts.extend(groups.map(|group| group.map_or("", |group| &text[group.range()])));
        Some(texts)
    }
}

/// A regex whose matches must end at a particular position.
struct SuffixRegex {
    at_end: Regex,
    before_last_character: Regex,
}

impl SuffixRegex {
    fn new(source: &str) -> Option<Self> {
        Some(Self {
            at_end: compile(&format!(r"(?:{source})\z"))?,
            before_last_character: compile(&format!(r"(?:{source}).\z"))?,
        })
    }

    /// Returns the regex and the prefix of `text` to search for a match that ends at byte `end`.
    /// Both include the next character, if there is one, because anchors such as `\b` depend on it.
    fn ending_at<'t>(&self, text: &'t str, end: usize) -> (&Regex, &'t str) {
        match text[end..].chars().next() {
            Some(next) => (&self.before_last_character, &text[..end + next.len_utf8()]),
            None => (&self.at_end, text),
        }
    }
}

/// Compiles an ordinary regex in which `.` also matches a newline.
pub(super) fn compile(source: &str) -> Option<Regex> {
    Regex::new(&format!("(?s:{source})")).ok()
}
