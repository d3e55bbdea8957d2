//! The compiled form of a Bash script.
//!
//! A shell has to be able to stop in the middle of a loop, be saved, and continue later. That's
//! hard to do while walking a syntax tree, so a script is a flat list of steps with jumps, and a
//! position in it is just an index.

use std::rc::Rc;

use serde::{Deserialize, Serialize};

use crate::shell::redirection::Redirection;

/// A compiled script. It's reference-counted because loops and functions run it repeatedly.
pub(super) type Script = Rc<[Step]>;

/// One instruction in a [`Script`]. Jump targets are indexes into the same script, and words are
/// stored unexpanded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Step {
    Command(CommandStep),
    /// Runs a pipeline. Holds one script per stage, each of which runs in its own subshell.
    Pipeline(Vec<Script>),
    Subshell(Script, Vec<Redirection>),
    /// Runs a compound command in the current shell, with redirections.
    Group(Script, Vec<Redirection>),
    /// Inverts the exit status, as `!` does.
    Not,
    Jump(usize),
    /// A conditional jump, as `(needs_success, target)`. Jumps to `target` unless the last
    /// command's result matches `needs_success`, so `true` jumps on failure and `false` on success.
    #[serde(rename = "unless")]
    JumpUnless(bool, usize),
    /// Starts a `while` or `until` loop. Contains the index of its [`Step::EndLoop`].
    Loop(usize),
    /// Starts a `for ((...))` loop. The first iteration begins at `first`, which skips the update.
    CountedLoop {
        first: usize,
        end: usize,
    },
    /// Marks the steps up to this index as a condition, where `set -e` doesn't apply.
    Condition(usize),
    /// Like [`Step::Condition`], for a command after `!`. It has no effect unless `set -e` is
    /// already on.
    Negation(usize),
    /// Sets the line number for the next step, which isn't a simple command.
    Line(usize),
    /// Applies `set -e` to the result of a whole `[[ ... ]]`.
    CheckStatus,
    /// Like [`Step::Arithmetic`], for the parts of `for ((...))`. An error ends the loop.
    Evaluate(String),
    /// Starts a `for` loop over `words`, or over the positional parameters if `words` is `None`.
    /// `end` is the index of the loop's [`Step::EndLoop`].
    For {
        variable: String,
        words: Option<Vec<String>>,
        end: usize,
    },
    /// Assigns the next word to a `for` loop's variable, or leaves the loop if there are no more.
    NextWord,
    /// Jumps back to the start of the innermost loop.
    Repeat,
    /// Ends the innermost loop and sets the exit status from the last command run in its body.
    EndLoop,
    /// Runs a `case` statement. `patterns` holds `(pattern, jump target)` pairs. Jumps to the first
    /// branch whose pattern matches `word`, or to `end` if none does.
    Case {
        word: String,
        patterns: Vec<(String, usize)>,
        end: usize,
    },
    /// Evaluates one test in `[[ ... ]]`. Contains the test's words, either `[operator, operand]`
    /// or `[left, operator, right]`.
    Test(Vec<String>),
    /// Evaluates the expression in `((...))`, and succeeds if the result is nonzero.
    Arithmetic(String),
    #[serde(rename = "define")]
    DefineFunction(String, Script),
    #[serde(rename = "status")]
    SetStatus(i32),
    /// Copies `$?` to `PIPESTATUS` for `[[ ... ]]` or `((...))`. Unlike other commands, they set it
    /// after any `!` or `ERR` trap.
    SetPipeStatus,
    /// Records the start time for the `time` keyword.
    #[serde(rename = "timer")]
    StartTimer,
    /// Prints the time that has elapsed since the matching [`Step::StartTimer`].
    #[serde(rename = "time")]
    PrintTime,
    /// Like [`Self::PrintTime`], for `time -p`.
    PrintPosixTime,
    /// Shows a notice that the next command runs in the foreground despite its trailing `&`.
    #[serde(rename = "foreground")]
    ForegroundNotice,
    /// Shows this notice and continues.
    Notice(String),
    /// Stops the script with a notice that a feature isn't simulated. Holds the feature's name.
    Unsupported(String),
    /// Reports a syntax error. Holds the source text, which is parsed again to get the message.
    /// Making this a step delays the message until the commands before the error have run.
    #[serde(rename = "mistake")]
    SyntaxError(String),
    /// Exits the shell.
    #[serde(rename = "end")]
    Exit,
    /// Exits the shell if `set -e` is on. This follows the `ERR` trap, which can change that
    /// option.
    ExitOnError,
    /// Stops the script with a notice unless the `extglob` option is on.
    RequireExtglob,
    /// Marks the end of a top-level command. Execution resumes here after an expansion error.
    #[serde(rename = "border")]
    Boundary,
}

/// A simple command, such as `LANG=C sort -u < names`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct CommandStep {
    /// The 1-based line number, for error messages.
    pub line: usize,
    #[serde(rename = "variables", default, skip_serializing_if = "Vec::is_empty")]
    pub assignments: Vec<Assignment>,
    pub words: Vec<String>,
    /// The array literals among the arguments, as in `local names=(a b)`. Each one's word has only
    /// the part up to the `=`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arrays: Vec<Assignment>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub redirections: Vec<Redirection>,
}

/// A `NAME=value` or `NAME+=value` at the start of a simple command.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Assignment {
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscript: Option<String>,
    pub value: String,
    /// The `(subscript, word)` pairs of an array literal, which takes the place of `value`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub elements: Option<Vec<(Option<String>, String)>>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub appends: bool,
}
