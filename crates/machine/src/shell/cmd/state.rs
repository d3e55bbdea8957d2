//! The saved state of cmd and PowerShell, including the commands that are still running.

use std::{
    collections::{BTreeMap, VecDeque},
    rc::Rc,
};

use crate::LineUse;
use dojo_base::passwords::TypedPassword;
use dojo_base::{console::Prompt, program::Waiting};
use serde::{Deserialize, Serialize};

use super::{
    ast::{ListOperator, Node},
    expansion::ForVariables,
};
use crate::{
    files::Path,
    kernel::{
        context::Variables,
        streams::{PipeId, Streams},
    },
};

/// The part of a shell's state that's specific to Windows.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Cmd {
    #[serde(rename = "purpose")]
    pub mode: Mode,
    /// The environment variables that have been set in this shell. An empty value means that the
    /// variable was unset, which also hides a system variable with the same name.
    pub variables: BTreeMap<String, String>,
    #[serde(rename = "letters")]
    pub for_variables: ForVariables,
    /// The lines entered so far for an incomplete multiline command.
    #[serde(rename = "unfinished")]
    pub pending_input: Option<String>,
    /// The stack of remaining work, with the next task last.
    pub tasks: Vec<Task>,
    #[serde(rename = "question")]
    pub pending_prompt: Option<PendingPrompt>,
    /// The directory stack for `pushd` and `popd`.
    #[serde(rename = "folders")]
    pub directories: Vec<Path>,
    /// Whether `echo off` is in effect. If so, the prompt is hidden and batch commands aren't
    /// echoed.
    #[serde(rename = "is_quiet")]
    pub echo_off: bool,
    /// Whether delayed variable expansion (`!NAME!`) is enabled.
    #[serde(rename = "is_delayed", skip_serializing_if = "std::ops::Not::not")]
    pub delayed_expansion: bool,
    /// Whether the last command failed. `&&` and `||` test this flag instead of `%ERRORLEVEL%`,
    /// because many built-ins don't reset `%ERRORLEVEL%` when they succeed.
    pub(in crate::shell) has_failed: bool,
    /// Whether the shell is waiting to be resumed. It pauses after every `TASKS_PER_TURN` tasks so
    /// that Ctrl-C can stop a busy loop.
    #[serde(rename = "has_turn")]
    pub has_yielded: bool,
    /// PowerShell's state, or `None` if this shell is cmd.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub powershell: Option<PowerShell>,
}

impl Cmd {
    pub(crate) fn is_powershell(&self) -> bool {
        self.powershell.is_some()
    }

    /// Returns `true` if the shell is still in its default state and doesn't need to be saved.
    pub(crate) fn is_new(&self) -> bool {
        *self == Self::default()
    }

    pub(crate) fn is_login(&self) -> bool {
        self.mode == Mode::Login
    }

    /// Returns `true` if the shell is ready for a new command.
    pub(crate) fn is_idle(&self) -> bool {
        self.tasks.is_empty() && self.pending_prompt.is_none() && self.pending_input.is_none()
    }

    pub(crate) fn has_commands_left(&self) -> bool {
        self.tasks.iter().any(|task| match task {
            Task::RestoreStreams(_) | Task::AssignOutput(..) => false,
            Task::ContinueList(_, rest) => !rest.is_empty(),
            Task::Run(_) | Task::ContinueLoop(_) | Task::LoopOverOutput { .. } | Task::Batch(_) => {
                true
            }
        })
    }

    /// Returns the variables that child processes inherit. In cmd, every variable is exported.
    pub(crate) fn exported(&self) -> Variables {
        self.variables.clone()
    }

    pub(crate) fn inherit(&mut self, variables: impl IntoIterator<Item = (String, String)>) {
        self.variables.extend(variables);
    }

    /// Returns `true` if a task is waiting to read a command's output from `pipe`.
    pub(crate) fn captures(&self, pipe: PipeId) -> bool {
        self.tasks.iter().any(|task| match task {
            Task::LoopOverOutput { pipe: source, .. } | Task::AssignOutput(_, source) => {
                *source == pipe
            }
            _ => false,
        })
    }

    /// Returns the streams that were in effect before each active redirection.
    pub(crate) fn saved_streams(&self) -> impl Iterator<Item = &Streams> {
        self.tasks.iter().filter_map(|task| match task {
            Task::RestoreStreams(streams) => Some(streams),
            _ => None,
        })
    }

    pub(crate) fn waiting(&self, directory: &str) -> Waiting {
        if let Some(prompt) = &self.pending_prompt {
            return Waiting::Line(Prompt::answer(prompt.text()));
        }
        if self.has_yielded {
            return Waiting::Turn;
        }

        let prompt = if self.pending_input.is_some() {
            String::from(if self.is_powershell() {
                ">> "
            } else {
                "More? "
            })
        } else if self.is_powershell() {
            format!("PS {directory}> ")
        } else if self.echo_off {
            String::new()
        } else {
            format!("{directory}>")
        };
        Waiting::Line(Prompt::command(prompt))
    }

    /// Looks up a variable that was set in this shell, ignoring case. The value is empty if the
    /// variable was explicitly unset.
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.variables
            .iter()
            .find(|(key, _)| key.eq_ignore_ascii_case(name))
            .map(|(_, value)| value.as_str())
    }

    /// Sets a variable. An existing variable keeps the capitalization of its name.
    pub(crate) fn set(&mut self, name: &str, value: &str) {
        let existing = self
            .variables
            .keys()
            .find(|key| key.eq_ignore_ascii_case(name));
        let key = existing.cloned().unwrap_or_else(|| name.to_owned());
        self.variables.insert(key, value.into());
    }

    /// Returns the number of nested batch files and `call :label` subroutines that are running.
    pub(crate) fn batch_depth(&self) -> usize {
        self.tasks
            .iter()
            .filter(|task| matches!(task, Task::Batch(_)))
            .count()
    }

    pub(crate) fn is_in_batch(&self) -> bool {
        self.tasks.iter().any(|task| matches!(task, Task::Batch(_)))
    }

    /// Returns the innermost running batch file.
    pub(crate) fn current_batch(&mut self) -> Option<&mut Batch> {
        self.tasks.iter_mut().rev().find_map(|task| match task {
            Task::Batch(batch) => Some(batch),
            _ => None,
        })
    }
}

/// How a shell was started, which determines whether it's interactive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Mode {
    /// The shell that the user gets when logging in to a machine.
    #[default]
    Login,
    /// An interactive shell launched from another shell.
    #[serde(rename = "lines")]
    Interactive,
    /// A non-interactive shell that exits after its last task, such as `cmd /c` or a subshell.
    #[serde(rename = "tasks")]
    OneShot,
}

/// A unit of work on the interpreter's stack.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Task {
    Run(Node),
    /// Continues an `&`, `&&`, or `||` list, unless the last command's result short-circuits it.
    /// Holds the operator and the remaining commands, in reverse order.
    #[serde(rename = "rest")]
    ContinueList(ListOperator, Vec<Node>),
    /// Restores the shell's original streams after a redirected command finishes.
    #[serde(rename = "streams")]
    RestoreStreams(Streams),
    /// Runs a loop's next iteration, or ends the loop.
    #[serde(rename = "repeat")]
    ContinueLoop(ForLoop),
    /// Starts a `for /f` loop over the output that a command has written to `pipe`.
    #[serde(rename = "lines")]
    LoopOverOutput {
        pipe: PipeId,
        #[serde(rename = "division")]
        options: LineOptions,
        variable: char,
        body: Node,
    },
    /// Assigns a command's output to a PowerShell variable. Holds `(variable name, output pipe)`.
    #[serde(rename = "assign")]
    AssignOutput(String, PipeId),
    /// Runs the next command in a batch file.
    Batch(Batch),
}

/// A running batch file or `call :label` subroutine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Batch {
    /// The value of `%0`: the command name or label as typed.
    pub name: String,
    pub lines: Rc<[String]>,
    /// The index of the next line to run.
    pub next: usize,
    /// The batch file's full path, followed by its arguments with their quotes intact.
    pub arguments: Vec<String>,
    /// The value of [`Cmd::echo_off`] to restore when the file ends.
    #[serde(rename = "was_quiet")]
    pub saved_echo_off: bool,
    /// The value of [`Cmd::delayed_expansion`] to restore at `endlocal` or when the file ends.
    #[serde(
        rename = "was_delayed",
        default,
        skip_serializing_if = "std::ops::Not::not"
    )]
    pub saved_delayed_expansion: bool,
    /// The variables to restore at `endlocal` or when the file ends, or `None` if no `setlocal` is
    /// in effect.
    #[serde(rename = "variables", default, skip_serializing_if = "Option::is_none")]
    pub saved_variables: Option<BTreeMap<String, String>>,
}

/// An unanswered prompt from the shell itself, as opposed to one from a program.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum PendingPrompt {
    /// The prompt from `set /p`. Contains the variable's name and the prompt text.
    Variable(String, String),
    #[serde(rename = "key")]
    Pause,
    /// The prompt after Ctrl-C that asks whether to stop the running batch file.
    Terminate,
}

impl PendingPrompt {
    pub(crate) fn line_use(&self, line: &str) -> LineUse<'_> {
        match self {
            Self::Variable(name, _) => LineUse::Variables {
                names: std::slice::from_ref(name),
                is_hidden: false,
                values: Vec::from_iter(TypedPassword::at(line, 0..line.len())),
            },
            Self::Pause | Self::Terminate => LineUse::Other,
        }
    }

    fn text(&self) -> &str {
        match self {
            Self::Variable(_, text) => text,
            Self::Pause => "Press any key to continue . . . ",
            Self::Terminate => "Terminate batch job (Y/N)? ",
        }
    }
}

/// A running `for` loop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ForLoop {
    /// The loop variable's letter. If an iteration has several values, they're assigned to
    /// consecutive letters starting with this one, such as `%a`, `%b`, and `%c`.
    pub variable: char,
    pub values: LoopValues,
    pub body: Node,
    /// The `for` variables to restore when the loop ends.
    #[serde(rename = "before")]
    pub saved_variables: ForVariables,
}

/// The values for a loop's remaining iterations.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum LoopValues {
    /// One list of strings for each remaining iteration. Only `for /f` can have more than one
    /// string in a list.
    #[serde(rename = "texts")]
    Strings(VecDeque<Vec<String>>),
    /// The remaining numbers in a `for /l` loop, from `next` through `last` inclusive.
    Numbers { next: i64, step: i64, last: i64 },
}

/// The options of a `for /f` loop, which control how it splits lines into tokens.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LineOptions {
    pub delimiters: String,
    /// The 1-based positions of the tokens to assign to variables.
    pub tokens: Vec<usize>,
    /// Whether `tokens=` ends with `*`, which assigns the rest of the line to an extra variable.
    pub has_rest: bool,
    /// The number of lines to skip at the start of the input.
    pub skipped: usize,
    /// Whether the `usebackq` option is set. With it, backquotes enclose a command, single quotes
    /// enclose a string, and double quotes enclose a file name.
    pub has_back_quotes: bool,
}

/// The PowerShell-specific part of a shell's state.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct PowerShell {
    /// PowerShell variables, keyed by lowercase name. Child processes don't inherit them.
    pub variables: BTreeMap<String, String>,
    /// The current command line, which PowerShell quotes in its error messages.
    pub line: String,
}
