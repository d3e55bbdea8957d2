//! Sorts the lines of a step's solution into commands and answers to prompts.

use super::{Variable, secrets, variables::insert_variables};
use crate::host::Flavour;

/// The example answers to OpenSSL's questions about a certificate's subject, each with the
/// placeholder that a runbook shows instead.
const SUBJECT_FIELDS: [(&str, &str); 6] = [
    ("US", "<CountryCode>"),
    ("WA", "<State>"),
    ("Seattle", "<City>"),
    ("Example Corp", "<Organization>"),
    ("Security", "<Department>"),
    ("Example Root CA", "<CaName>"),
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
}

impl Entry {
    /// Returns the sentence that introduces the entry, if it needs one. Code is in backticks.
    pub fn instruction(&self) -> Option<String> {
        match self {
            Self::Variables(_) => Some("Fill in your own values:".into()),
            Self::Command(_) => None,
            Self::Poll(_) => Some("Repeat this command until you see the expected output:".into()),
            Self::Answers(answers) => Some(match &answers[..] {
                [answer] => format!("When prompted, enter `{answer}`."),
                [first, second] if first == second => {
                    format!("When prompted, enter `{first}` twice.")
                }
                _ => format!(
                    "Answer the prompts in this order: `{}`",
                    answers.join("`, `")
                ),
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
            Self::Variables(_) | Self::Answers(_) => None,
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
    for line in lines {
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
            let command = insert_variables(line.strip_prefix("$ ").unwrap_or(line), flavour);
            match entries.last_mut() {
                Some(last) if last.command() == Some(&command) => *last = Entry::Poll(command),
                _ => entries.push(Entry::Command(command)),
            }
        }
    }
    entries
}

fn as_answer(line: &str) -> Option<&str> {
    if matches!(line, "y" | "yes") || secrets::is_placeholder(line) {
        return Some(line);
    }
    let answer = line.strip_prefix("> ")?;
    let field = SUBJECT_FIELDS
        .iter()
        .find(|(example, _)| *example == answer);
    Some(field.map_or(answer, |(_, placeholder)| placeholder))
}
