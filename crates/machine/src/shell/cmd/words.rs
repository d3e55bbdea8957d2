//! Splits a cmd command into its name and arguments (`docs/reference/host.md` §14).

/// A simple command, split into its name and the rest of the line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct CommandLine {
    /// The command name, with any quotes removed.
    pub command: String,
    /// Whether the command name was quoted. A quoted name never matches a built-in.
    pub quoted: bool,
    /// Everything after the command name, including the leading delimiter.
    pub tail: String,
}

impl CommandLine {
    pub(super) fn new(text: &str) -> Self {
        let text = text.trim_start_matches([' ', '\t']);
        let (command, tail) = text.split_at(command_end(text));
        Self {
            command: command.replace('"', ""),
            quoted: command.contains('"'),
            tail: tail.to_owned(),
        }
    }

    /// Returns the arguments with their quotes removed.
    pub(super) fn arguments(&self, rules: SplitRules) -> Vec<String> {
        split(&self.tail, rules)
    }
}

/// The rules for splitting arguments, which differ between cmd's built-ins and external programs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SplitRules {
    /// The rules for built-ins: commas, semicolons, and equals signs separate arguments, just as
    /// spaces and tabs do.
    BuiltIn,
    /// The rules for external programs: only spaces and tabs separate arguments, and `\"` is a
    /// literal quote.
    Program,
}

/// Returns the length of the command name in bytes. The name ends at the first unquoted delimiter
/// or `/`. For a few built-ins, it can also end at other punctuation, as in `cd..` and `echo.`.
fn command_end(text: &str) -> usize {
    let (name, rest) = split_leading_letters(text);
    let allows_punctuation = ["cd", "echo", "md", "rd"]
        .iter()
        .any(|built_in| name.eq_ignore_ascii_case(built_in));
    if allows_punctuation && rest.starts_with(['.', '\\', ':', '(', ',', ';', '=']) {
        return name.len();
    }

    let mut is_quoted = false;
    for (index, character) in text.char_indices() {
        match character {
            '"' => is_quoted = !is_quoted,
            ' ' | '\t' | '/' | ',' | ';' | '=' if !is_quoted => return index,
            _ => {}
        }
    }
    text.len()
}

pub(crate) fn split_leading_letters(text: &str) -> (&str, &str) {
    let end = text
        .find(|c: char| !c.is_ascii_alphabetic())
        .unwrap_or(text.len());
    text.split_at(end)
}

pub(crate) fn strip_prefix_ignoring_case<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(prefix.len())?;
    start.eq_ignore_ascii_case(prefix).then_some(rest)
}

pub(crate) fn strip_enclosing(text: &str, quote: char) -> Option<&str> {
    text.strip_prefix(quote)?.strip_suffix(quote)
}

/// Splits `text` into words at unquoted delimiters, and removes the quotes.
pub(super) fn split(text: &str, rules: SplitRules) -> Vec<String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut is_quoted = false;
    let mut chars = text.chars().peekable();
    while let Some(character) = chars.next() {
        match character {
            '\\' if rules == SplitRules::Program && chars.peek() == Some(&'"') => {
                word.get_or_insert_default().extend(chars.next());
            }
            '"' => {
                is_quoted = !is_quoted;
                // Quotes produce a word even if there's nothing between them.
                word.get_or_insert_default();
            }
            ' ' | '\t' if !is_quoted => words.extend(word.take()),
            ',' | ';' | '=' if !is_quoted && rules == SplitRules::BuiltIn => {
                words.extend(word.take());
            }
            _ => word.get_or_insert_default().push(character),
        }
    }
    words.extend(word);
    words
}

/// Splits `text` into words at unquoted whitespace, leaving the quotes in place.
pub(crate) fn split_keeping_quotes(text: &str) -> Vec<String> {
    let mut is_quoted = false;
    let is_separator = |character: char| {
        if character == '"' {
            is_quoted = !is_quoted;
        }
        !is_quoted && character.is_whitespace()
    };
    text.split(is_separator)
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_command_name_from_arguments() {
        for (text, command, arguments) in [
            (
                r#""C:\Program Files\a.exe" "c d" x"#,
                r"C:\Program Files\a.exe",
                &["c d", "x"][..],
            ),
            (
                r"C:\Program Files\a.exe x",
                r"C:\Program",
                &[r"Files\a.exe", "x"],
            ),
            ("cd..", "cd", &[".."]),
            (r"CD\Users", "CD", &[r"\Users"]),
            ("dir/b", "dir", &["/b"]),
            ("./x", ".", &["/x"]),
            ("é", "é", &[]),
        ] {
            let line = CommandLine::new(text);
            assert_eq!(line.command, command);
            assert_eq!(line.arguments(SplitRules::BuiltIn), arguments);
        }
        assert_eq!(
            split(r#"--query "a[?b==\"c d\"]""#, SplitRules::Program),
            ["--query", r#"a[?b=="c d"]"#]
        );
    }
}
