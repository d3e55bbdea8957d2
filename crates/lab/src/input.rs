//! The inputs that a front end can pass to a lab.

use std::fmt;

use dojo_base::{
    clock::LabTime,
    crypto::{Job, JobOutput},
    program::FileFailure,
};
use dojo_machine::MachineId;
use dojo_world::{NodeChange, World};

use crate::course::InputSource;

/// The maximum number of characters in a line, as in a Linux terminal. Longer lines are rejected.
pub const LINE_MAX: usize = 4095;

/// Why an input line was rejected. Lines are never truncated, because a partial line could run a
/// different command than the learner intended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineError {
    /// The line exceeds [`LINE_MAX`]. Holds the line's length in characters.
    TooLong(usize),
    /// The line contains a NUL character, which isn't valid in arguments, paths, or passwords.
    Nul,
}

impl LineError {
    /// Returns why `line` must be rejected, or `None` if it's valid.
    pub fn check(line: &str) -> Option<Self> {
        let length = line.chars().count();
        if length > LINE_MAX {
            Some(Self::TooLong(length))
        } else {
            line.contains('\0').then_some(Self::Nul)
        }
    }
}

impl fmt::Display for LineError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooLong(length) => {
                write!(
                    f,
                    "The line wasn't run because it has {length} characters. The limit is \
                     {LINE_MAX}."
                )
            }
            Self::Nul => f.write_str("The line wasn't run because it contains a NUL character."),
        }
    }
}

/// An action by the learner or the front end, passed to [`Lab::apply`](super::Lab::apply).
#[derive(Clone, Debug)]
pub enum Input {
    /// The learner submitted a line at the prompt.
    Line(String),
    /// A line that **Show me** typed for the learner. It runs like any other line, but doesn't add
    /// to the learner's command or mistake counts.
    Show(String),
    /// The learner asked for a hint. The lab only counts the request.
    Hint,
    /// The learner marked the current step as finished and asked for it to be checked.
    Check,
    /// Completes the current step of a runbook's practice lab. Any other lab ignores it.
    CheckOff,
    /// Marks the current step of a surprise as failed. Any other lab ignores it.
    MarkFailed,
    /// Ends a surprise at its current step, unless that step is optional. Any other lab ignores it.
    Stop,
    /// The learner pressed Ctrl-C.
    Interrupt,
    /// The learner pressed Ctrl-D, or piped input ran out.
    EndOfInput,
    /// The time requested by an [`Effect::WakeAt`](dojo_base::console::Effect::WakeAt) has arrived.
    Tick,
    /// Advances the lab's clock to the given time, to avoid waiting for an AWS operation to finish.
    /// The skipped time isn't added to the learner's elapsed time.
    WaitUntil(LabTime),
    /// The learner chose **Connect**, which logs them in to the client instance without their
    /// having to type a command.
    Connect,
    /// Skips the optional lesson step with this ID.
    Skip(String),
    /// Writes or deletes a file on an emulated machine without going through a terminal. If the
    /// terminal has the file open in an editor, the editor writes it with its own permissions.
    PutFile {
        /// The machine to write the file to or delete it from.
        machine: MachineId,
        /// The path, in that machine's syntax. A relative path starts at the learner's home
        /// directory.
        path: String,
        /// The new contents, or `None` to delete the file.
        text: Option<String>,
    },
    /// The result of a file operation that the lab requested. The bytes are the file's contents for
    /// a read, its hash for a digest request, and empty for a write.
    File(Result<Vec<u8>, FileFailure>),
    /// Delivers the output of a cryptographic job that the front end ran. Holds `(job, output)`.
    /// It's ignored unless the terminal's program is still waiting for that job.
    Job(Job, JobOutput),
    /// Simulates a change to one HSM: a failure, a recovery, its removal, or a login or logout from
    /// another session.
    Fault {
        /// The HSM's IP address.
        address: String,
        /// What to do to the HSM.
        change: NodeChange,
    },
    /// Adds an HSM to the cluster, restored from a backup of the cluster's first HSM.
    AddHsm,
    /// Restores the state from before the last command.
    Undo,
    /// Reverses the most recent undo.
    Redo,
    /// Returns the lab to its starting state. This can be undone.
    Reset,
    /// Opens a new terminal with a shell. The shell runs on the client instance, except in a lesson
    /// whose first terminal is still on the laptop, or in a runbook's practice lab.
    OpenTerminal,
    /// Closes the terminal, unless it's the first one. Its HSM sessions end as if its programs had
    /// been killed.
    CloseTerminal,
    /// Stores a draft of the text in the terminal's editor, so that it's saved with the lab. The
    /// file being edited doesn't change.
    Draft(String),
    /// The learner answered or skipped the question of the step with this ID. This input isn't
    /// recorded for replay.
    Answered(String),
    /// Replaces the simulated environment, for example after another process changes a state file.
    /// New audit events aren't attributed to the learner, and this input isn't recorded for replay.
    ReplaceWorld(Box<World>),
}

impl Input {
    /// Returns the line that the learner or **Show me** entered.
    pub(super) fn line(&self) -> Option<&str> {
        match self {
            Self::Line(line) | Self::Show(line) => Some(crate::terminals::first_line(line)),
            _ => None,
        }
    }

    /// Returns `true` if the input goes to the program that's running in the terminal.
    pub(super) fn is_for_program(&self) -> bool {
        matches!(
            self,
            Self::Line(_)
                | Self::Show(_)
                | Self::Interrupt
                | Self::EndOfInput
                | Self::Tick
                | Self::Connect
                | Self::File(_)
                | Self::Job(..)
        )
    }

    pub(super) fn cause(&self) -> InputSource {
        match self {
            Self::Show(_) => InputSource::ShowMe,
            Self::Line(_) | Self::Interrupt | Self::EndOfInput => InputSource::Learner,
            Self::Check => InputSource::DoneCheck,
            _ => InputSource::Other,
        }
    }
}
