//! The commands, answers, and terminal changes that make up a step.

use dojo_machine::Flavour;
use dojo_view::break_long_commands;
use serde::Deserialize;

use super::{Values, Variable, library};

/// Something to type in a [`RunbookStep`](super::RunbookStep).
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Entry {
    /// The variables to set because the next command is the first to use them.
    #[serde(skip)]
    Variables(Vec<&'static Variable>),
    /// A command for the shell or the running tool. It can contain `${NAME:-default}`, which an HSM
    /// tool doesn't expand, so use [`Entry::code`] to get the text to type.
    Command(String),
    /// A command to repeat until it prints the step's expected output.
    Poll(String),
    /// The answers to the previous command's prompts, in order.
    Answers(Vec<String>),
    /// The terminal to use for the following entries.
    Switch(Terminal),
}

/// One of the reader's terminals.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Terminal {
    /// The terminal that the reader started in.
    First,
    /// A second terminal, which the reader has to open.
    New,
    /// The second terminal, which is already open.
    Second,
    /// A separate terminal on the reader's local computer.
    Local,
}

impl Entry {
    /// Returns the sentence that introduces the entry, if it needs one. Code is in backticks. The
    /// sentence doesn't mention a default that `values` replaces.
    pub fn instruction(&self, values: &Values) -> Option<String> {
        match self {
            Self::Variables(variables) => Some(introduce(variables, values)),
            Self::Command(_) => None,
            Self::Switch(Terminal::First) => {
                Some("In the first terminal, on the client instance:".into())
            }
            Self::Switch(Terminal::Local) => {
                Some("In a second terminal, on your local computer:".into())
            }
            Self::Switch(Terminal::Second) => Some("In the second terminal:".into()),
            Self::Switch(Terminal::New) => Some(
                "Stay logged in. Open a second terminal on the client instance, and run these \
                 commands there:"
                    .into(),
            ),
            Self::Poll(_) => Some("Repeat this command until it passes:".into()),
            Self::Answers(answers) => Some(match &answers[..] {
                [first, second] if first == second => {
                    format!("When prompted, enter `{first}` twice.")
                }
                _ => format!("When prompted, enter `{}`.", answers.join("`, then `")),
            }),
        }
    }

    /// Returns the text for the entry's code block, with the reader's values. A missing or unsafe
    /// value keeps its placeholder, or the default that's written as `${NAME:-default}`.
    ///
    /// Returns `None` for answers, a switch of terminals, and variables that all have defaults.
    pub fn code(&self, values: &Values, flavour: Flavour) -> Option<String> {
        if let Self::Variables(variables) = self {
            let assign = |variable: &&Variable| {
                values
                    .get(&variable.name)
                    .and_then(|value| variable.assign(value, flavour).ok())
                    .unwrap_or_else(|| variable.assignment(flavour))
            };
            let assigned = variables.iter().filter(|it| it.default_value().is_none());
            let lines: Vec<_> = assigned.map(assign).collect();
            return (!lines.is_empty()).then(|| lines.join("\n"));
        }
        let mut command = self.command()?.to_owned();
        for variable in library::variables() {
            command = variable.insert_into(&command, values, flavour);
        }
        Some(if command.contains('\n') {
            command
        } else {
            break_long_commands(&command, flavour)
        })
    }

    pub(super) fn command(&self) -> Option<&str> {
        match self {
            Self::Command(command) | Self::Poll(command) => Some(command),
            Self::Variables(_) | Self::Answers(_) | Self::Switch(_) => None,
        }
    }
}

fn introduce(variables: &[&Variable], values: &Values) -> String {
    if variables.is_empty() || variables.iter().any(|it| it.default_value().is_none()) {
        return "Set your own values:".into();
    }
    let describe = |variable: &&Variable| {
        let description = &variable.description;
        match variable.default_value() {
            Some(default) if variable.value_in(values).is_none() => {
                format!("Unless you substitute your own, the {description} is `{default}`.")
            }
            _ => format!("The commands use the {description} that you filled in."),
        }
    };
    let sentences: Vec<_> = variables.iter().map(describe).collect();
    sentences.join(" ")
}
