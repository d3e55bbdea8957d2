//! `findstr` of Windows: the lines that match one of several patterns.

use regex_lite::{Regex, RegexBuilder, escape};
use serde::{Deserialize, Serialize};

use super::{Arguments, below, lines, readable};
use crate::{
    kernel::context::ProgramContext,
    support::filter::{Filter, Wants},
};

/// `findstr`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Findstr {
    /// A regular expression for all patterns.
    pattern: String,
    ignores_case: bool,
    is_reversed: bool,
    has_numbers: bool,
    /// It prints only the names of files.
    names_only: bool,
    /// There are several files, so that each line has the name of its own.
    has_names: bool,
    file: String,
    line: usize,
    has_found: bool,
}

const KNOWN: &[&str] = &[
    "/i", "/v", "/n", "/m", "/r", "/l", "/x", "/b", "/e", "/c", "/s", "/p",
];
const OTHERS: &[&str] = &["/o", "/f", "/g", "/d", "/a"];

/// Divides joined switches: `/ni` means `/n /i`.
fn divided(argument: &str) -> Vec<String> {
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
            .flat_map(|argument| divided(argument))
            .collect();
        let arguments = Arguments::read("findstr", &arguments, KNOWN, OTHERS, context)?;
        let whole = arguments.values("/c");
        let is_plain = arguments.has("/l") || !whole.is_empty() && !arguments.has("/r");
        let mut files = arguments.operands.as_slice();
        let patterns = match files.split_first() {
            _ if !whole.is_empty() => whole,
            Some((patterns, rest)) => {
                files = rest;
                patterns
                    .split(' ')
                    .filter(|pattern| !pattern.is_empty())
                    .collect()
            }
            None => {
                context.error_line("FINDSTR: Bad command line");
                return Err(2);
            }
        };
        let expressions: Vec<String> = patterns
            .into_iter()
            .map(|text| {
                if is_plain {
                    escape(text)
                } else {
                    expression(text)
                }
            })
            .collect();
        let (start, end) = (
            arguments.has("/b") || arguments.has("/x"),
            arguments.has("/e") || arguments.has("/x"),
        );
        let (start, end) = (if start { "^" } else { "" }, if end { "$" } else { "" });
        self.pattern = format!("{start}(?:{}){end}", expressions.join("|"));
        (self.ignores_case, self.is_reversed) = (arguments.has("/i"), arguments.has("/v"));
        (self.has_numbers, self.names_only) = (arguments.has("/n"), arguments.has("/m"));
        self.has_names = files.len() > 1 || files.iter().any(|file| file.contains(['*', '?']));
        let deep: Vec<String> = files
            .iter()
            .filter(|_| arguments.has("/s"))
            .flat_map(|file| below(file, context))
            .collect();
        if !deep.is_empty() {
            self.has_names = true;
            files = &deep;
        }
        readable(files, context, |file| {
            format!("FINDSTR: Cannot open {file}")
        })
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        (self.line, self.file) = (0, file.unwrap_or_default().to_owned());
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let Some(regex) = self.regex() else {
            return Wants::Nothing;
        };
        for line in lines(bytes) {
            self.line += 1;
            if regex.is_match(&line) == self.is_reversed {
                continue;
            }
            self.has_found = true;
            if self.names_only {
                context.line(&self.file);
                return Wants::Next;
            }
            let name = if self.has_names {
                format!("{}:", self.file)
            } else {
                String::new()
            };
            let number = if self.has_numbers {
                format!("{}:", self.line)
            } else {
                String::new()
            };
            context.line(&format!("{name}{number}{line}"));
        }
        Wants::More
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(!self.has_found)
    }
}

impl Findstr {
    /// Returns the regular expression; `None` where the pattern has no meaning, and nothing matches.
    fn regex(&self) -> Option<Regex> {
        RegexBuilder::new(&self.pattern)
            .case_insensitive(self.ignores_case)
            .build()
            .ok()
    }
}

/// Returns the regular expression for a pattern of `findstr`, which knows `.`, `*`, `^`, `$`, `[…]`, `\<` and `\>`.
fn expression(pattern: &str) -> String {
    let (mut expression, mut letters) = (String::new(), pattern.chars());
    while let Some(letter) = letters.next() {
        match letter {
            '.' | '*' | '^' | '$' => expression.push(letter),
            '[' => {
                let class: String = letters
                    .by_ref()
                    .take_while(|letter| *letter != ']')
                    .collect();
                let negated = if class.starts_with('^') { "^" } else { "" };
                let class = class
                    .trim_start_matches('^')
                    .replace('\\', r"\\")
                    .replace('[', r"\[")
                    .replace('&', r"\&");
                expression += &format!("[{negated}{class}]");
            }
            '\\' => match letters.next() {
                Some('<' | '>') => expression += r"\b",
                Some(letter) => expression += &escape(&letter.to_string()),
                None => expression += r"\\",
            },
            letter => expression += &escape(&letter.to_string()),
        }
    }
    expression
}

#[cfg(test)]
mod tests {
    use super::{Regex, expression};

    #[test]
    fn patterns_are_those_of_findstr() {
        for (pattern, line, expected) in [
            ("a.*c$", "xabbc", true),
            (r"\<host\>", "a host b", true),
            (r"\<host\>", "hostname", false),
            ("[0-9][0-9]*x", "12x", true),
            ("a+b", "aab", false),
            (r"10\.0", "1000", false),
        ] {
            assert_eq!(
                Regex::new(&expression(pattern)).unwrap().is_match(line),
                expected,
                "{pattern}"
            );
        }
    }
}
