//! Reads and writes the recordings in `real_shell/`, which pair Bash commands with the output of
//! the real programs.
//!
//! | Line | Meaning |
//! | --- | --- |
//! | `@ jq: jq-1.6` | A program that the file's commands use, and the version that was recorded |
//! | `# sed` | A heading |
//! | `= 3` | A line of output (stdout or stderr) from the preceding command |
//! | `? 1` | The preceding command's exit status, if it isn't 0 |
//! | `grep x f #! older wording` | A command whose output varies by version, and why |
//! | `echo a` | Any other line is a command |
//!
//! In a command, `⏎` is a line break. In output, a trailing `¬⏎` means there's no final newline,
//! symbols such as `␉` and `␍` are control characters, and `␠` is a space at the end of a line.
//!
//! To add a case, write the command and run `make oracle RENEW=1`, which records the output from
//! your computer. If the emulated version of the program prints something else, edit the output to
//! match, and give the reason after `#!`.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, unlike the simulator"
)]
#![allow(missing_docs, reason = "test helpers aren't a public API")]

mod compare;

use std::{
    fs,
    path::{Path, PathBuf},
};

pub use compare::assert_matches;

const NO_NEWLINE: &str = "¬⏎";

/// The first code point in Unicode's Control Pictures block. The block has a visible symbol for
/// each character from NUL through space, in ASCII order.
const CONTROL_PICTURES: u32 = 0x2400;

#[derive(Clone, PartialEq, Eq)]
pub struct Outcome {
    /// Stdout and stderr, interleaved.
    pub output: String,
    pub status: String,
}

impl Outcome {
    /// Returns a copy with normalized error messages. The shell's name, line numbers, and quote
    /// style vary by version and by how Bash was started.
    pub fn normalized(&self) -> Self {
        Self {
            output: self
                .output
                .split_inclusive('\n')
                .map(normalize_line)
                .collect(),
            status: self.status.clone(),
        }
    }
}

pub struct Case {
    pub command: String,
    /// Why this case's output depends on the real program's version. If set, `expected` holds the
    /// result for the version being emulated, and `make oracle RENEW=1` never overwrites it.
    pub reason: Option<String>,
    /// The recorded result, or `None` for a new case that hasn't been recorded yet.
    pub expected: Option<Outcome>,
}

/// A real program that a recording depends on.
pub struct Program {
    pub name: String,
    /// The first line of the program's version output, or empty if it hasn't been recorded yet.
    pub version: String,
}

pub enum Entry {
    Program(Program),
    /// A heading or a blank line, kept so that rewriting the file preserves it.
    Heading(String),
    Case(Case),
}

/// Returns the paths of all recordings, sorted by name.
pub fn files() -> Vec<PathBuf> {
    let directory =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../crates/machine/tests/suite/real_shell");
    let mut files: Vec<PathBuf> = fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|file| file.extension().is_some_and(|extension| extension == "txt"))
        .collect();
    files.sort();
    files
}

pub fn parse(text: &str) -> Vec<Entry> {
    let mut entries = Vec::new();
    for line in text.lines() {
        if line.is_empty() {
            entries.push(Entry::Heading(String::new()));
            continue;
        }

        let (marker, rest) = line.split_once(' ').unwrap_or((line, ""));
        match marker {
            "#" => entries.push(Entry::Heading(line.to_owned())),
            "@" => {
                let (name, version) = rest.split_once(": ").unwrap_or((rest, ""));
                entries.push(Entry::Program(Program {
                    name: name.to_owned(),
                    version: version.to_owned(),
                }));
            }
            "=" | "?" => {
                let Some(Entry::Case(case)) = entries.last_mut() else {
                    panic!("this line doesn't follow a command: {line}");
                };
                let expected = case.expected.get_or_insert_with(|| Outcome {
                    output: String::new(),
                    status: "0".to_owned(),
                });
                if marker == "?" {
                    expected.status = rest.to_owned();
                } else if let Some(unterminated) = rest.strip_suffix(NO_NEWLINE) {
                    expected.output += &unescape(unterminated);
                } else {
                    expected.output += &unescape(rest);
                    expected.output.push('\n');
                }
            }
            _ => {
                let (command, reason) = match line.split_once(" #! ") {
                    Some((command, reason)) => (command, Some(reason.to_owned())),
                    None => (line, None),
                };
                entries.push(Entry::Case(Case {
                    command: command.replace('⏎', "\n"),
                    reason,
                    expected: None,
                }));
            }
        }
    }
    entries
}

pub fn serialize(entries: &[Entry]) -> String {
    entries
        .iter()
        .map(|entry| match entry {
            Entry::Program(Program { name, version }) if version.is_empty() => {
                format!("@ {name}\n")
            }
            Entry::Program(Program { name, version }) => format!("@ {name}: {version}\n"),
            Entry::Heading(line) => format!("{line}\n"),
            Entry::Case(case) => serialize_case(case),
        })
        .collect()
}

fn serialize_case(case: &Case) -> String {
    let mut text = case.command.replace('\n', "⏎");
    if let Some(reason) = &case.reason {
        text += &format!(" #! {reason}");
    }
    text.push('\n');

    let Some(Outcome { output, status }) = &case.expected else {
        return text;
    };
    let output = match output.strip_suffix('\n') {
        Some(output) => output.to_owned(),
        None => format!("{output}{NO_NEWLINE}"),
    };
    for line in output.split('\n') {
        if line.is_empty() {
            text += "=\n";
        } else {
            text += &format!("= {}\n", escape(line));
        }
    }
    if status != "0" {
        text += &format!("? {status}\n");
    }
    text
}

fn control_picture(c: char) -> char {
    char::from_u32(CONTROL_PICTURES + u32::from(c)).unwrap_or(c)
}

/// Replaces control characters and a trailing space with visible symbols. An editor might otherwise
/// strip the space.
fn escape(line: &str) -> String {
    let line: String = line
        .chars()
        .map(|c| if c < ' ' { control_picture(c) } else { c })
        .collect();
    line.strip_suffix(' ')
        .map(|rest| format!("{rest}{}", control_picture(' ')))
        .unwrap_or(line)
}

/// Converts the visible symbols from [`escape`] back to control characters and spaces.
fn unescape(line: &str) -> String {
    line.chars()
        .map(|c| {
            u32::from(c)
                .checked_sub(CONTROL_PICTURES)
                .and_then(char::from_u32)
                .filter(|original| *original <= ' ')
                .unwrap_or(c)
        })
        .collect()
}

fn normalize_line(line: &str) -> String {
    let mut line = line.replace("bash: eval: line", "bash: line");
    if let Some(message) = line.strip_prefix("-bash: ") {
        line = format!("bash: {message}");
    } else if let Some(rest) = line.strip_prefix("bash: line ") {
        let message = rest.split_once(": ").map_or(rest, |(_, message)| message);
        line = format!("bash: {message}");
    }

    // An error message starts with a program's name and a colon.
    let is_error = line
        .split_once(": ")
        .is_some_and(|(name, _)| !name.contains(' '));
    if is_error {
        line.replace(['‘', '’', '`'], "'")
    } else {
        line
    }
}
