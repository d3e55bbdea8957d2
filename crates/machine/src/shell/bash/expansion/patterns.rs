//! Expands words that are used as glob patterns or regular expressions.

use super::{
    Expander, Halt,
    fields::{Field, Segment, join},
};
use crate::{
    shell::{
        bash::{
            Version,
            locale::{NON_ASCII_IN_C_LOCALE, NON_ASCII_IN_SET},
        },
        pattern::Pattern,
    },
    support::{expression::ends_in_set, unicode_classes::might_match},
};

/// A longer regex is unlikely to compile, and rescanning it for each quoted part would be slow.
const REGEX_BYTES_MAX: usize = 5_000;

/// A longer glob pattern could exceed the regex engine's size limit, and then match nothing.
const PATTERN_BYTES_MAX: usize = 100_000;

impl Expander<'_, '_> {
    /// Expands a word into a glob pattern in which the quoted parts match literally. `text` is
    /// what the pattern will be matched against.
    pub(crate) fn expand_pattern(&mut self, word: &str, text: &str) -> Result<Pattern, Halt> {
        let segments = self.segments(word)?;
        self.join_pattern(segments, text)
    }

    /// Like [`Self::expand_pattern`], for a word that has already been expanded.
    pub(super) fn join_pattern(
        &mut self,
        segments: Vec<Segment>,
        text: &str,
    ) -> Result<Pattern, Halt> {
        let source = join(segments).pattern;
        self.checked_pattern(&source, self.shell.bash.has_named_option("extglob"), text)
    }

    /// Implements `==` in `[[ ... ]]`, which always recognizes groups such as `@(a|b)`.
    pub(crate) fn matches_extended_pattern(
        &mut self,
        text: &str,
        word: &str,
    ) -> Result<bool, Halt> {
        let field = join(self.segments(word)?);
        if !field.is_glob && !field.text.contains('\\') {
            return Ok(field.text == text);
        }
        let pattern = self.checked_pattern(&field.pattern, true, text)?;
        Ok(pattern.matches(text))
    }

    /// Expands the right side of `=~` into an extended regular expression in which the quoted parts
    /// match literally.
    pub(crate) fn expand_regex(&mut self, word: &str) -> Result<String, Halt> {
        let mut source = String::new();
        for segment in self.segments(word)? {
            let is_quoted = matches!(segment, Segment::Text { quoted: true, .. });
            // Bash 4.2 adds backslashes even inside a set, where they become members.
            let escapes = is_quoted && (self.version() == Version::V4_2 || !ends_in_set(&source));
            let text = join(vec![segment]).text;
            if is_quoted && !escapes && text.contains(']') {
                self.warn("a quoted ] in a bracket expression");
            }
            for character in text.chars() {
                if escapes && r"\.[()*+?{|^$".contains(character) {
                    source.push('\\');
                }
                source.push(character);
            }
            if source.len() > REGEX_BYTES_MAX {
                return Err(Halt::unsupported("a regular expression this large"));
            }
        }
        Ok(source)
    }

    /// Returns the paths that `field` matches, or the field itself if it doesn't match any.
    pub(super) fn glob(&mut self, field: Field) -> Result<Vec<String>, Halt> {
        if !field.is_glob || self.shell.bash.has_option('f') {
            return Ok(vec![field.text]);
        }
        let pattern = self.pattern(&field.pattern, self.shell.bash.has_named_option("extglob"))?;
        if !pattern.has_wildcards() {
            return Ok(vec![field.text]);
        }
        let matches_parent = |part: &str| {
            part.starts_with('.')
                && part.contains(['*', '?', '['])
                && Pattern::new(part).matches("..")
        };
        if self.version() == Version::V4_2 && field.text.split('/').any(matches_parent) {
            self.context.console.notice(
                "In Bash 4.2, a pattern such as .* also matches . and .., but this lab skips them.",
            );
        }

        let mut names = String::new();
        let mut paths = pattern.glob(self.context, |name| names += name);
        if !self.is_clearly_unmatched(&pattern) {
            self.check_pattern(&pattern, &names);
        }
        if paths.is_empty() {
            self.context.report_missing_system_path(&field.text);
        }
        if paths.is_empty() && !self.shell.bash.has_named_option("nullglob") {
            return Ok(vec![field.text]);
        }
        self.sort_paths(&mut paths);
        Ok(paths)
    }

    /// Returns `true` if no path could match, whatever the pattern's sets contain. This avoids
    /// warnings about words such as `[dry-run]`, which aren't meant as patterns.
    fn is_clearly_unmatched(&self, pattern: &Pattern) -> bool {
        pattern.normalize().unsupported.is_none()
            && !self.uses_single_bytes()
            && pattern.without_sets().glob(self.context, |_| {}).is_empty()
    }

    fn checked_pattern(
        &mut self,
        source: &str,
        is_extended: bool,
        text: &str,
    ) -> Result<Pattern, Halt> {
        if source.len() > PATTERN_BYTES_MAX {
            return Err(Halt::unsupported("a pattern this long"));
        }
        let pattern = self.pattern(source, is_extended)?;
        self.check_pattern(&pattern, text);
        Ok(pattern)
    }

    /// Shows a notice if real Bash might match `text` differently.
    fn check_pattern(&mut self, pattern: &Pattern, text: &str) {
        let sets = pattern.normalize();
        let separators = self.shell.field_separators(self.context);
        if separators.contains(|it| "*?[]".contains(it) && sets.source.contains(it)) {
            self.warn("a wildcard that's also in IFS");
        } else if let Some(feature) = sets.unsupported {
            self.warn(feature);
        } else if let Some(range) = sets.unusual_range {
            self.warn_about_range(range);
        } else if self.version() == Version::V4_2 && pattern.has_optional_group_after_wildcard() {
            self.warn("how Bash 4.2 matches ?(…) or *(…) after a wildcard");
        } else if pattern.has_empty_group_after_wildcard() {
            self.warn("a group that can be empty after a wildcard or another group");
        } else if !text.is_ascii() && sets.source.contains(['?', '[']) && self.uses_single_bytes() {
            self.warn(NON_ASCII_IN_C_LOCALE);
        } else if sets.classes.iter().any(|class| might_match(class, text)) {
            self.warn(NON_ASCII_IN_SET);
        }
    }

    fn pattern(&mut self, source: &str, is_extended: bool) -> Result<Pattern, Halt> {
        let pattern = if is_extended {
            Pattern::extended(source).map_err(Halt::unsupported)?
        } else {
            if has_group(source) {
                self.shell.report_extglob_default(self.context);
            }
            Pattern::new(source)
        };
        Ok(pattern.with_range_order(self.range_order()))
    }
}

/// Returns `true` if `source` would have a group such as `@(a|b)` with `extglob` on.
fn has_group(source: &str) -> bool {
    let (closed, _) = source.rsplit_once(')').unwrap_or_default();
    ["?(", "*(", "+(", "@(", "!("]
        .iter()
        .any(|opening| closed.contains(opening))
}
