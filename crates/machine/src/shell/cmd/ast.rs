//! The syntax tree for cmd and PowerShell commands.

use serde::{Deserialize, Serialize};

use crate::shell::redirection::Redirection;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Node {
    /// The text of a simple command without its redirections. In cmd, `^` escapes have already been
    /// removed, and a leading `@` means that the command isn't echoed.
    Command(String),
    /// A list of commands that run in order. Holds the operator that joins them, and the commands.
    List(ListOperator, Vec<Node>),
    /// Commands that run concurrently, each piping its output to the next.
    Pipe(Vec<Node>),
    Redirected(Box<Node>, Vec<Redirection>),
    If {
        condition: Condition,
        then: Box<Node>,
        otherwise: Option<Box<Node>>,
    },
    /// A loop of the form `for %variable in (set) do body`.
    For {
        #[serde(rename = "over")]
        kind: ForKind,
        variable: char,
        set: String,
        body: Box<Node>,
    },
}

impl Node {
    pub(crate) fn with_redirections(self, redirections: Vec<Redirection>) -> Self {
        if redirections.is_empty() {
            self
        } else {
            Self::Redirected(Box::new(self), redirections)
        }
    }

    /// Joins `commands` into a pipeline. A single command is returned unchanged.
    pub(crate) fn pipeline(mut commands: Vec<Self>) -> Self {
        if commands.len() == 1 {
            commands.remove(0)
        } else {
            Self::Pipe(commands)
        }
    }

    /// Returns the text that cmd echoes before running this node as a loop body. Returns `None` if
    /// the node contains an `@` command, a pipeline, an `if`, or a `for`.
    pub(crate) fn echo_text(&self) -> Option<String> {
        match self {
            Self::Command(text) if text.starts_with('@') => None,
            Self::Command(text) => Some(format!("{text} ")),
            Self::List(ListOperator::Sequence, group) if group.len() == 1 => {
                Some(format!("({}) ", group[0].echo_text()?))
            }
            Self::List(operator, commands) => {
                let separator = match operator {
                    ListOperator::Sequence => " & ",
                    ListOperator::And => " && ",
                    ListOperator::Or => " || ",
                };
                let parts: Option<Vec<_>> = commands.iter().map(Self::echo_text).collect();
                Some(parts?.join(separator))
            }
            Self::Redirected(command, redirections) => {
                let mut text = command.echo_text()?;
                text.extend(redirections.iter().filter_map(echo_redirection));
                Some(text)
            }
            Self::Pipe(_) | Self::If { .. } | Self::For { .. } => None,
        }
    }
}

/// Formats a redirection as cmd echoes it, with an explicit file descriptor and a trailing space.
fn echo_redirection(redirection: &Redirection) -> Option<String> {
    match redirection {
        Redirection::Read(file) => Some(format!("0<{file} ")),
        Redirection::Write {
            streams,
            file,
            appends,
        } => {
            let operator = if *appends { ">>" } else { ">" };
            Some(format!("{}{operator}{file} ", streams[0]))
        }
        Redirection::Duplicate { stream, target } => Some(format!("{stream}>&{target} ")),
        Redirection::HereDocument { .. } | Redirection::HereString(_) => None,
    }
}

/// The operator between the commands in a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ListOperator {
    /// The `&` operator, which runs every command whether or not the previous one succeeded.
    #[serde(rename = "always")]
    Sequence,
    /// The `&&` operator, which runs commands until one fails.
    #[serde(rename = "succeeding")]
    And,
    /// The `||` operator, which runs commands until one succeeds.
    #[serde(rename = "failing")]
    Or,
}

/// The condition of an `if`, including its `not` and `/i` modifiers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Condition {
    pub is_negated: bool,
    pub ignores_case: bool,
    pub test: Test,
}

/// The test in an `if` condition. Operands keep their quotes and are expanded when the test runs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Test {
    Exist(String),
    /// The `if errorlevel N` test, which is true if `%ERRORLEVEL%` is at least `N`. Holds `N`.
    ErrorLevel(String),
    Defined(String),
    /// A comparison, as `(left, operator, right)`. The operator is lowercase, such as `equ` or
    /// `==`.
    Compare(String, String, String),
}

/// What a `for` loop iterates over, as selected by its switch.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ForKind {
    /// A plain `for` loop, which iterates over words and expands wildcards to file names.
    Words,
    /// A `for /l` loop, which iterates over a range of numbers.
    Numbers,
    /// A `for /f` loop, which iterates over lines of text. Holds its options, such as `tokens=2`.
    Lines(String),
    /// A `for /d` loop, which iterates over words and expands wildcards to directory names.
    #[serde(rename = "folders")]
    Directories,
    /// A `for /r` loop, which repeats in every directory of a tree. Holds the root directory, or an
    /// empty string for the working directory.
    #[serde(rename = "below")]
    Recursive(String),
}
