//! The Windows `findstr` command, which prints the lines that match any of several patterns.

use regex_lite::{Regex, RegexBuilder, escape};
use serde::{Deserialize, Serialize};

use super::{Arguments, find_recursively, lines, readable_files};
use crate::{
    kernel::context::ProgramContext,
    support::filter::{Filter, Wants},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Findstr {
    /// All of the search patterns, combined into one regular expression.
    pattern: String,
    ignores_case: bool,
    #[serde(rename = "is_reversed")]
    invert_match: bool,
    #[serde(rename = "has_numbers")]
    show_line_numbers: bool,
    /// Whether to print the names of matching files instead of their lines (`/m`).
    names_only: bool,
    /// Whether to prefix each line with its file name, such as when multiple files are searched.
    #[serde(rename = "has_names")]
    show_file_names: bool,
    /// The name of the current file, or empty for standard input.
    file: String,
    #[serde(rename = "line")]
    line_number: usize,
    #[serde(rename = "has_found")]
    found_any: bool,
}

const SWITCHES: &[&str] = &[
    "/i", "/v", "/n", "/m", "/r", "/l", "/x", "/b", "/e", "/c", "/s", "/p",
];
const UNSUPPORTED_SWITCHES: &[&str] = &["/o", "/f", "/g", "/d", "/a"];

/// Splits combined switches, so that `/ni` becomes `/n` and `/i`. Other arguments are unchanged.
fn split_switches(argument: &str) -> Vec<String> {
    let (letters, value) = argument.split_at(argument.find(':').unwrap_or(argument.len()));
    let is_switch = |letter: char| "/bcefgilmnoprsvxad".contains(letter.to_ascii_lowercase());
    let mut switches: Vec<String> = match letters.strip_prefix(['/', '-']) {
        Some(letters) if letters.chars().all(is_switch) => letters
            .chars()
            .filter(|letter| *letter != '/')
            .map(|letter| format!("/{letter}"))
            .collect(),
        _ => Vec::new(),
    };
    match switches.last_mut() {
        Some(last) => last.push_str(value),
        None => switches.push(argument.to_owned()),
    }
    switches
}

impl Filter for Findstr {
    const NAME: &'static str = "FINDSTR";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments: Vec<String> = arguments
            .iter()
            .flat_map(|argument| split_switches(argument))
            .collect();
        let arguments = Arguments::parse(
            "findstr",
            &arguments,
            SWITCHES,
            UNSUPPORTED_SWITCHES,
            context,
        )?;

        // Each `/c:text` switch supplies one pattern. If there are none, the first operand is a
        // space-separated list of patterns.
        let mut patterns = arguments.values("/c");
        let is_literal = arguments.has("/l") || (!patterns.is_empty() && !arguments.has("/r"));
        let mut files = arguments.operands.as_slice();
        if patterns.is_empty() {
            let Some((first, rest)) = files.split_first() else {
                context.print_error_line("FINDSTR: Bad command line");
                return Err(2);
            };
            patterns.extend(first.split(' ').filter(|pattern| !pattern.is_empty()));
            files = rest;
        }

        let translate = if is_literal { escape } else { to_regex };
        let alternatives: Vec<String> = patterns.into_iter().map(translate).collect();
        let whole_line = arguments.has("/x");
        let start = if whole_line || arguments.has("/b") {
            "^"
        } else {
            ""
        };
        let end = if whole_line || arguments.has("/e") {
            "$"
        } else {
            ""
        };
        self.pattern = format!("{start}(?:{}){end}", alternatives.join("|"));

        self.ignores_case = arguments.has("/i");
        self.invert_match = arguments.has("/v");
        self.show_line_numbers = arguments.has("/n");
        self.names_only = arguments.has("/m");
        self.show_file_names =
            files.len() > 1 || files.iter().any(|file| file.contains(['*', '?']));

        let recursive_files: Vec<String> = if arguments.has("/s") {
            files
                .iter()
                .flat_map(|file| find_recursively(file, context))
                .collect()
        } else {
            Vec::new()
        };
        if !recursive_files.is_empty() {
            self.show_file_names = true;
            files = &recursive_files;
        }
        readable_files(files, context, |file| {
            format!("FINDSTR: Cannot open {file}")
        })
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.line_number = 0;
        self.file = file.unwrap_or_default().to_owned();
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let Some(regex) = self.regex() else {
            return Wants::Nothing;
        };
        for line in lines(bytes) {
            self.line_number += 1;
            if regex.is_match(&line) == self.invert_match {
                continue;
            }
            self.found_any = true;
            if self.names_only {
                context.print_line(&self.file);
                return Wants::NextInput;
            }

            let name = if self.show_file_names {
                format!("{}:", self.file)
            } else {
                String::new()
            };
            let number = if self.show_line_numbers {
                format!("{}:", self.line_number)
            } else {
                String::new()
            };
            context.print_line(&format!("{name}{number}{line}"));
        }
        Wants::MoreInput
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(!self.found_any)
    }
}

impl Findstr {
    /// Compiles the pattern. Returns `None` if it's invalid, in which case nothing matches.
    fn regex(&self) -> Option<Regex> {
        RegexBuilder::new(&self.pattern)
            .case_insensitive(self.ignores_case)
            .build()
            .ok()
    }
}

/// Translates a `findstr` pattern to a standard regular expression. The only special syntax in
/// `findstr` is `.`, `*`, `^`, `$`, `[...]`, `\<`, and `\>`.
fn to_regex(pattern: &str) -> String {
    let mut regex = String::new();
    let mut chars = pattern.chars();
    while let Some(c) = chars.next() {
        match c {
            '.' | '*' | '^' | '$' => regex.push(c),
            '[' => {
                let class: String = chars.by_ref().take_while(|c| *c != ']').collect();
                let negation = if class.starts_with('^') { "^" } else { "" };
                let members = class
                    .trim_start_matches('^')
                    .replace('\\', r"\\")
                    .replace('[', r"\[")
                    .replace('&', r"\&");
                regex += &format!("[{negation}{members}]");
            }
            '\\' => match chars.next() {
                Some('<' | '>') => regex += r"\b",
                Some(escaped) => regex += &escape(&escaped.to_string()),
                None => regex += r"\\",
            },
            _ => regex += &escape(&c.to_string()),
        }
    }
    regex
}

#[cfg(test)]
mod tests {
    use super::{Regex, to_regex};

    #[test]
    fn translates_findstr_patterns_to_regexes() {
        for (pattern, line, expected) in [
            ("a.*c$", "xabbc", true),
            (r"\<host\>", "a host b", true),
            (r"\<host\>", "hostname", false),
            ("[0-9][0-9]*x", "12x", true),
            ("a+b", "aab", false),
            (r"10\.0", "1000", false),
        ] {
            assert_eq!(
                Regex::new(&to_regex(pattern)).unwrap().is_match(line),
                expected,
                "{pattern}"
            );
        }
    }
}
