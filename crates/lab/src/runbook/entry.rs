//! Sorts the lines of a step's solution into commands and answers to prompts.

use super::{Variable, secrets, variables::insert_variables};
use crate::host::Flavour;

/// OpenSSL's questions about a certificate's subject, as `(example answer, placeholder, prompt)`.
const SUBJECT_FIELDS: [(&str, &str, &str); 6] = [
    ("US", "<CountryCode>", "Country Name"),
    ("WA", "<State>", "State or Province Name"),
    ("Seattle", "<City>", "Locality Name"),
    ("Example Corp", "<Organization>", "Organization Name"),
    ("Security", "<Department>", "Organizational Unit Name"),
    ("Example Root CA", "<CaName>", "Common Name"),
];

/// Something to type in a [`RunbookStep`](super::RunbookStep).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    /// The variables to set because the next command is the first to use them.
    Variables(Vec<&'static Variable>),
    /// A command for the shell or the running tool.
    Command(String),
    /// A command to repeat until it prints the step's expected output.
    Poll(String),
    /// The answers to the previous command's prompts, in order.
    Answers(Vec<String>),
    /// The terminal to use for the following entries.
    Switch(Terminal),
}

/// One of the reader's terminals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Terminal {
    /// The terminal that the reader started in.
    First,
    /// A second terminal, which the reader has to open.
    New,
    /// The second terminal, which is already open.
    Second,
}

impl Entry {
    /// Returns the sentence that introduces the entry, if it needs one. Code is in backticks.
    pub fn instruction(&self) -> Option<String> {
        match self {
            Self::Variables(_) => Some("Fill in your own values:".into()),
            Self::Command(_) => None,
            Self::Switch(Terminal::First) => Some("In the first terminal:".into()),
            Self::Switch(Terminal::Second) => Some("In the second terminal:".into()),
            Self::Switch(Terminal::New) => Some(
                "Stay logged in. Open a second terminal on the client instance, go to the same \
                 directory, and run these commands there:"
                    .into(),
            ),
            Self::Poll(_) => Some("Repeat this command until you see the expected output:".into()),
            Self::Answers(answers) => Some(match &answers[..] {
                [answer] => format!("When prompted, enter `{answer}`."),
                [first, second] if first == second => {
                    format!("When prompted, enter `{first}` twice.")
                }
                _ => {
                    let sentences: Vec<_> = answers
                        .iter()
                        .map(|answer| describe_answer(answer))
                        .collect();
                    sentences.join(" ")
                }
            }),
        }
    }

    /// Returns the text for the entry's code block, or `None` for answers.
    pub fn code(&self, flavour: Flavour) -> Option<String> {
        if let Self::Variables(variables) = self {
            let lines: Vec<_> = variables
                .iter()
                .map(|variable| variable.assignment(flavour))
                .collect();
            return Some(lines.join("\n"));
        }
        self.command().map(str::to_owned)
    }

    pub(super) fn command(&self) -> Option<&str> {
        match self {
            Self::Command(command) | Self::Poll(command) => Some(command),
            Self::Variables(_) | Self::Answers(_) | Self::Switch(_) => None,
        }
    }
}

/// Converts solution lines whose passwords are already hidden. A command that's entered several
/// times in a row becomes one [`Entry::Poll`]. Each variable is removed from `unset` where it's
/// introduced.
pub(super) fn from_lines(
    lines: &[String],
    flavour: Flavour,
    unset: &mut Vec<&'static Variable>,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    let uses_two_terminals = lines.iter().any(|line| line.starts_with(">> "));
    let mut is_in_first = true;
    for line in lines {
        let (terminal, line) = match line.split_once(' ') {
            Some(("$", rest)) => (Terminal::New, rest),
            Some((">>", rest)) => (Terminal::Second, rest),
            _ => (Terminal::First, line.as_str()),
        };
        if uses_two_terminals && is_in_first != (terminal == Terminal::First) {
            is_in_first = !is_in_first;
            entries.push(Entry::Switch(terminal));
        }

        if let Some(answer) = as_answer(line) {
            match entries.last_mut() {
                Some(Entry::Answers(answers)) => answers.push(answer.to_owned()),
                _ => entries.push(Entry::Answers(vec![answer.to_owned()])),
            }
        } else {
            let variables: Vec<_> = unset
                .extract_if(.., |variable| variable.is_in(line))
                .collect();
            if !variables.is_empty() {
                entries.push(Entry::Variables(variables));
            }
            let command = insert_variables(line, flavour);
            match entries.last_mut() {
                Some(last) if last.command() == Some(&command) => *last = Entry::Poll(command),
                _ => entries.push(Entry::Command(command)),
            }
        }
    }
    entries
}

fn describe_answer(answer: &str) -> String {
    match SUBJECT_FIELDS
        .iter()
        .find(|(_, placeholder, _)| *placeholder == answer)
    {
        Some((.., prompt)) => format!("For {prompt}, enter `{answer}`."),
        None if answer == "." => "Enter a period to leave the next field blank.".to_owned(),
        None => format!("When prompted, enter `{answer}`."),
    }
}

fn as_answer(line: &str) -> Option<&str> {
    if matches!(line, "y" | "yes") || secrets::is_placeholder(line) {
        return Some(line);
    }
    let answer = line.strip_prefix("> ")?;
    let field = SUBJECT_FIELDS
        .iter()
        .find(|(example, ..)| *example == answer);
    Some(field.map_or(answer, |(_, placeholder, _)| placeholder))
}
