//! The state of cmd and of PowerShell: plain values, so that a lab can be saved at any moment.

use std::{
    collections::{BTreeMap, VecDeque},
    rc::Rc,
};

use dojo_base::{console::Prompt, program::Waiting};
use serde::{Deserialize, Serialize};

use super::{
    grammar::{Join, Node},
    words::Letters,
};
use crate::{
    files::Path,
    kernel::{
        context::Variables,
        streams::{PipeId, Streams},
    },
};

/// What a shell is there for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Purpose {
    /// Somebody has logged in.
    #[default]
    Login,
    /// It takes lines, and was started by another program.
    Lines,
    /// It carries out its tasks, and ends.
    Tasks,
}

/// Something that is left to do.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Task {
    /// Carries out a tree.
    Run(Node),
    /// The rest of a list, the last command first.
    Rest(Join, Vec<Node>),
    /// The shell has these streams again.
    Streams(Streams),
    /// The next round of a loop.
    Repeat(Repetition),
    /// A loop over the lines that a command writes to a pipe.
    Lines {
        pipe: PipeId,
        division: Division,
        variable: char,
        body: Node,
    },
    /// A variable of PowerShell takes what a command writes to a pipe.
    Assign(String, PipeId),
    /// The rest of a batch file.
    Batch(Batch),
}

/// A batch file that is carried out, and how far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Batch {
    /// What has started it, as it was typed.
    pub name: String,
    pub lines: Rc<[String]>,
    pub next: usize,
    /// Its path, and what was typed behind it.
    pub arguments: Vec<String>,
    /// Lines were not shown before it began.
    pub was_quiet: bool,
    /// `!NAME!` was replaced before it began, or before `setlocal`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_delayed: bool,
    /// The variables before `setlocal`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variables: Option<BTreeMap<String, String>>,
}

/// A question that the shell itself asks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Question {
    /// `set /p`: the variable, and the prompt.
    Variable(String, String),
    /// `pause`
    Key,
    /// Ctrl-C in a batch file.
    Terminate,
}

/// The state of cmd.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Cmd {
    pub purpose: Purpose,
    /// The variables that were set, by name. An empty one was removed.
    pub variables: BTreeMap<String, String>,
    /// The variables of `for`.
    pub letters: Letters,
    /// Lines that are not a whole command yet.
    pub unfinished: Option<String>,
    /// What is left to do; the next task is the last one.
    pub tasks: Vec<Task>,
    pub question: Option<Question>,
    /// The folders of `pushd`.
    pub folders: Vec<Path>,
    /// Neither the prompt nor the lines of a batch file are shown.
    pub is_quiet: bool,
    /// `!NAME!` is replaced.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_delayed: bool,
    /// The last command has failed. That is not always in the status, which is `%ERRORLEVEL%`.
    pub has_failed: bool,
    /// There is more to do at the next turn.
    pub has_turn: bool,
    /// The shell is PowerShell.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub powershell: Option<PowerShell>,
}

impl Cmd {
    /// Returns true after `powershell`, until its `exit`.
    pub fn is_powershell(&self) -> bool {
        self.powershell.is_some()
    }

    /// Returns true if nothing has happened in it.
    pub fn is_new(&self) -> bool {
        *self == Self::default()
    }

    pub fn is_login(&self) -> bool {
        self.purpose == Purpose::Login
    }

    /// Returns true if the shell waits for a new command.
    pub fn is_idle(&self) -> bool {
        self.tasks.is_empty() && self.question.is_none() && self.unfinished.is_none()
    }

    /// Returns the variables that programs see.
    pub fn exported(&self) -> Variables {
        self.variables
            .iter()
            .map(|(name, value)| (name.clone(), value.clone()))
            .collect()
    }

    /// Takes variables of the program that has started it.
    pub fn inherit(&mut self, variables: impl IntoIterator<Item = (String, String)>) {
        self.variables.extend(variables);
    }

    /// Returns true if the shell will read what a command writes to this pipe.
    pub fn captures(&self, pipe: PipeId) -> bool {
        self.tasks
            .iter()
            .any(|task| matches!(task, Task::Lines { pipe: read, .. } | Task::Assign(_, read) if *read == pipe))
    }

    /// Returns the streams that the shell will have again.
    pub fn kept_streams(&self) -> impl Iterator<Item = &Streams> {
        self.tasks.iter().filter_map(|task| match task {
            Task::Streams(streams) => Some(streams),
            _ => None,
        })
    }

    pub fn waiting(&self, folder: &str) -> Waiting {
        let asks = |text: &str| Waiting::Line(Prompt::answer(text));
        match &self.question {
            Some(Question::Variable(_, prompt)) => asks(prompt),
            Some(Question::Key) => asks("Press any key to continue . . . "),
            Some(Question::Terminate) => asks("Terminate batch job (Y/N)? "),
            None if self.has_turn => Waiting::Turn,
            None if self.unfinished.is_some() => {
                let prompt = if self.powershell.is_some() {
                    ">> "
                } else {
                    "More? "
                };
                Waiting::Line(Prompt::command(prompt))
            }
            None if self.powershell.is_some() => {
                Waiting::Line(Prompt::command(format!("PS {folder}> ")))
            }
            None if self.is_quiet => Waiting::Line(Prompt::command("")),
            None => Waiting::Line(Prompt::command(format!("{folder}>"))),
        }
    }

    /// Returns the value of a variable that was set: an empty one if it was removed.
    pub fn own(&self, name: &str) -> Option<&String> {
        self.variables
            .iter()
            .find(|(known, _)| known.eq_ignore_ascii_case(name))
            .map(|(_, value)| value)
    }

    pub fn set(&mut self, name: &str, value: &str) {
        let known = self
            .variables
            .keys()
            .find(|known| known.eq_ignore_ascii_case(name));
        let name = known.cloned().unwrap_or_else(|| name.to_owned());
        self.variables.insert(name, value.into());
    }

    /// Returns the innermost batch file.
    pub fn batch(&mut self) -> Option<&mut Batch> {
        self.tasks.iter_mut().rev().find_map(|task| match task {
            Task::Batch(batch) => Some(batch),
            _ => None,
        })
    }
}

/// A loop that is carried out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Repetition {
    /// The letter of its variable. Further values of a round have the letters after it.
    pub variable: char,
    pub values: Values,
    pub body: Node,
    /// The variables before the loop.
    pub before: Letters,
}

/// What is left for a loop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Values {
    /// The values of each round.
    Texts(VecDeque<Vec<String>>),
    Numbers {
        next: i64,
        step: i64,
        last: i64,
    },
}

/// How `for /f` divides lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Division {
    pub delimiters: String,
    /// The numbers of the words that are taken, from 1.
    pub tokens: Vec<usize>,
    /// Everything behind them is one more value.
    pub has_rest: bool,
    /// Lines that are left out at the beginning.
    pub skipped: usize,
    /// Quotes are for names of files, and backquotes for commands.
    pub has_back_quotes: bool,
}

/// What only PowerShell has.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PowerShell {
    /// Its own variables, in small letters. Programs do not see them.
    pub variables: BTreeMap<String, String>,
    /// The line that is carried out, which messages repeat.
    pub line: String,
}
