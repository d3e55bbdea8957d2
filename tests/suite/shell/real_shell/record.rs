//! The files of `real_shell/`: lines of bash, each with what real programs answer.
//!
//! | a line of a file | is |
//! | --- | --- |
//! | `@ jq: jq-1.6` | a program that the lines of the file run, and the version that has answered |
//! | `# sed` | a heading |
//! | `= 3` | a line of the output of the case above, errors included |
//! | `? 1` | its exit status, if that is not 0 |
//! | `grep x f #! older words` | a case that the emulated version answers in another way, and the reason |
//! | `echo a` | any other line is a case |
//!
//! `⏎` in a case is a line break. `¬⏎` at the end of the output says that there is none. `␉`, `␍` and the like are
//! control characters, and `␠` is a blank at the end of a line.
//!
//! To add a case, write its line. `make oracle RENEW=1` adds what this machine answers. If the emulated version answers
//! something else, write that in its place, and the reason.

use std::{
    fs,
    path::{Path, PathBuf},
};

/// Ends output whose last line has no line break.
const NO_LINE_BREAK: &str = "¬⏎";

/// What a line prints, errors included, and its exit status.
#[derive(Clone, PartialEq, Eq)]
pub struct Answer {
    pub output: String,
    pub status: String,
}

pub struct Case {
    pub line: String,
    /// Why programs of other versions answer something else. The answer is then that of the emulated version.
    pub reason: Option<String>,
    pub answer: Option<Answer>,
}

/// A program and what it calls its version.
pub struct Program {
    pub name: String,
    pub version: String,
}

pub enum Entry {
    Program(Program),
    /// A heading or an empty line.
    Heading(String),
    Case(Case),
}

/// Returns the files, in the order of their names.
pub fn files() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/suite/shell/real_shell");
    let files = fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let mut files: Vec<PathBuf> = files
        .filter(|file| file.extension().is_some_and(|end| end == "txt"))
        .collect();
    files.sort();
    files
}

pub fn read(text: &str) -> Vec<Entry> {
    let mut entries: Vec<Entry> = Vec::new();
    for line in text.lines() {
        let (mark, rest) = line.split_once(' ').unwrap_or((line, ""));
        match (mark, entries.last_mut()) {
            _ if line.is_empty() || mark == "#" => entries.push(Entry::Heading(line.to_owned())),
            ("@", _) => {
                let (name, version) = rest.split_once(": ").unwrap_or((rest, ""));
                entries.push(Entry::Program(Program {
                    name: name.to_owned(),
                    version: version.to_owned(),
                }));
            }
            ("=" | "?", Some(Entry::Case(case))) => {
                let none = || Answer {
                    output: String::new(),
                    status: "0".to_owned(),
                };
                let answer = case.answer.get_or_insert_with(none);
                match (mark, rest.strip_suffix(NO_LINE_BREAK)) {
                    ("?", _) => answer.status = rest.to_owned(),
                    (_, Some(rest)) => answer.output += &hidden(rest),
                    (_, None) => answer.output += &(hidden(rest) + "\n"),
                }
            }
            ("=" | "?", _) => panic!("there is no case above: {line}"),
            _ => {
                let (line, reason) = line
                    .split_once(" #! ")
                    .map_or((line, None), |(line, why)| (line, Some(why)));
                let (line, reason) = (line.replace('⏎', "\n"), reason.map(str::to_owned));
                entries.push(Entry::Case(Case {
                    line,
                    reason,
                    answer: None,
                }));
            }
        }
    }
    entries
}

pub fn write(entries: &[Entry]) -> String {
    let mut text = String::new();
    for entry in entries {
        text += &match entry {
            Entry::Program(Program { name, version }) if version.is_empty() => {
                format!("@ {name}\n")
            }
            Entry::Program(Program { name, version }) => format!("@ {name}: {version}\n"),
            Entry::Heading(line) => format!("{line}\n"),
            Entry::Case(Case {
                line,
                reason,
                answer,
            }) => {
                let reason = reason
                    .as_ref()
                    .map_or_else(String::new, |reason| format!(" #! {reason}"));
                let answer = answer.as_ref().map_or_else(String::new, written);
                format!("{}{reason}\n{answer}", line.replace('\n', "⏎"))
            }
        };
    }
    text
}

/// Returns an answer as lines of a file.
fn written(Answer { output, status }: &Answer) -> String {
    let output = output
        .strip_suffix('\n')
        .map_or_else(|| format!("{output}{NO_LINE_BREAK}"), str::to_owned);
    let line = |line: &str| {
        if line.is_empty() {
            "=\n".to_owned()
        } else {
            format!("= {}\n", visible(line))
        }
    };
    let status = if status == "0" {
        String::new()
    } else {
        format!("? {status}\n")
    };
    output.split('\n').map(line).collect::<String>() + &status
}

/// Where Unicode has a picture for each control character, and for the blank behind them.
const PICTURES: u32 = 0x2400;

fn picture(c: char) -> char {
    char::from_u32(PICTURES + u32::from(c)).unwrap_or(c)
}

/// Returns a line of output with pictures for what nobody sees, or what an editor would remove.
fn visible(line: &str) -> String {
    let line: String = line
        .chars()
        .map(|c| if c < ' ' { picture(c) } else { c })
        .collect();
    line.strip_suffix(' ')
        .map(|rest| format!("{rest}{}", picture(' ')))
        .unwrap_or(line)
}

/// The reverse of `visible`.
fn hidden(line: &str) -> String {
    let meant = |c: char| {
        u32::from(c)
            .checked_sub(PICTURES)
            .and_then(char::from_u32)
            .filter(|meant| *meant <= ' ')
    };
    line.chars().map(|c| meant(c).unwrap_or(c)).collect()
}

/// Returns an answer in a form in which versions do not differ: the name of the shell without a number of a line, and
/// messages with one kind of quotes.
pub fn plain(answer: &Answer) -> Answer {
    let line = |line: &str| {
        let line = &*line.replace("bash: eval: line", "bash: line");
        let said = line.strip_prefix("-bash: ").or_else(|| {
            line.strip_prefix("bash: line ")
                .map(|rest| rest.split_once(": ").map_or(rest, |(_, rest)| rest))
        });
        let line = said.map_or_else(|| line.to_owned(), |said| format!("bash: {said}"));
        let is_message = line
            .split_once(": ")
            .is_some_and(|(name, _)| !name.contains(' '));
        if is_message {
            line.replace(['‘', '’', '`'], "'")
        } else {
            line
        }
    };
    Answer {
        output: answer.output.split_inclusive('\n').map(line).collect(),
        status: answer.status.clone(),
    }
}
