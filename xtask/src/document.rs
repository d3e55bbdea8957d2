//! Checked searches and edits in generated code.

use anyhow::{Result, ensure};
use regex_lite::Regex;

/// A text file whose searches and edits fail if nothing matches. That way, a change in a code
/// generator's output breaks the build instead of the app.
pub(crate) struct Document {
    name: String,
    text: String,
}

impl Document {
    pub(crate) fn new(name: &str, text: &str) -> Self {
        Self {
            name: name.to_owned(),
            text: text.to_owned(),
        }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Returns the first capture group of the only match for `pattern`.
    pub(crate) fn find(&self, pattern: &str) -> Result<String> {
        let mut matches = self.find_all(pattern)?;
        ensure!(
            matches.len() == 1,
            "{} has more than one match for `{pattern}`",
            self.name
        );
        Ok(matches.remove(0))
    }

    /// Returns the first capture group of each match for `pattern`. The result is never empty.
    pub(crate) fn find_all(&self, pattern: &str) -> Result<Vec<String>> {
        let matches: Vec<_> = Regex::new(pattern)?
            .captures_iter(&self.text)
            .map(|captures| captures[1].to_owned())
            .collect();
        ensure!(
            !matches.is_empty(),
            "{} has no match for `{pattern}`",
            self.name
        );
        Ok(matches)
    }

    /// Replaces `old`, which must appear exactly once.
    pub(crate) fn replace(&mut self, old: &str, new: &str) -> Result<()> {
        ensure!(
            self.text.matches(old).count() <= 1,
            "{} contains `{old}` more than once",
            self.name
        );
        self.replace_all(old, new)
    }

    /// Replaces `old`, which must appear at least once.
    pub(crate) fn replace_all(&mut self, old: &str, new: &str) -> Result<()> {
        ensure!(
            self.text.contains(old),
            "{} doesn't contain `{old}`",
            self.name
        );
        self.text = self.text.replace(old, new);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacements_are_literal() {
        let mut code = Document::new("a.js", "f(.) f(x) f(.)");
        code.replace_all("f(.)", "$0 && \\1").unwrap();
        assert_eq!(code.text(), "$0 && \\1 f(x) $0 && \\1");
    }

    #[test]
    fn missing_or_ambiguous_text_is_an_error() {
        let mut code = Document::new("a.js", "x x");
        for (error, message) in [
            (code.replace("y", "").err(), "a.js doesn't contain `y`"),
            (
                code.replace("x", "").err(),
                "a.js contains `x` more than once",
            ),
            (code.find("(y)").err(), "a.js has no match for `(y)`"),
            (
                code.find("(x)").err(),
                "a.js has more than one match for `(x)`",
            ),
        ] {
            assert_eq!(error.expect(message).to_string(), message);
        }
    }
}
