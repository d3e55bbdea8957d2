//! What can happen to a lab.

use std::fmt;

use dojo_base::{
    clock::LabTime,
    crypto::{Job, JobOutput},
    program::FileFailure,
};

use crate::{
    course::Cause,
    host::{MachineId, NodeChange, World},
};

/// The most characters that a line can have, as in a Linux terminal. A longer line is rejected.
pub const LINE_MAX: usize = 4095;

/// Why a line can't be passed to a program in full. Running only part of it would be a different command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineError {
    /// The line has this many characters, which is more than [`LINE_MAX`].
    TooLong(usize),
    /// The line contains a NUL character, which arguments, paths and passwords can't hold.
    Nul,
}

impl LineError {
    /// Returns what's wrong with a line, if anything.
    pub fn of(line: &str) -> Option<Self> {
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
                    "The line wasn't run because it has {length} characters. The limit is {LINE_MAX}."
                )
            }
            Self::Nul => f.write_str("The line wasn't run because it contains a NUL character."),
        }
    }
}

/// Something that happens to a lab.
#[derive(Clone, Debug)]
pub enum Input {
    /// A line was submitted at the prompt.
    Line(String),
    /// A line was typed for the learner, to show the solution. It acts as a line does, but its mistakes are not
    /// counted.
    Show(String),
    /// A hint was asked for.
    Hint,
    /// The learner says that the current step is done.
    Check,
    /// Ctrl-C.
    Interrupt,
    /// Ctrl-D, or the end of a pipe.
    EndOfInput,
    /// The time that a program asked for has come.
    Tick,
    /// The wait for a change of the service is over: lab time moves on to this time, which is not time of the learner.
    WaitUntil(LabTime),
    /// The Connect button: to the client instance without typing.
    Connect,
    /// An optional step of the lesson is left out. Holds its id.
    Skip(String),
    /// A file of a machine is edited from outside, or removed if there is no text.
    PutFile {
        /// The machine.
        machine: MachineId,
        /// Path as that machine writes it. A relative path begins at the learner's home.
        path: String,
        /// The text.
        text: Option<String>,
    },
    /// The result of the file request of an effect: the file's bytes or digest, or no bytes if it was written.
    File(Result<Vec<u8>, FileFailure>),
    /// The answer to the job of an effect. It counts for the program that waits for such a job now, if there is one.
    Job(Job, JobOutput),
    /// The simulator changes an HSM: it fails, recovers, is in use by somebody else, or is removed.
    Fault {
        /// Address of the HSM.
        address: String,
        /// The change.
        change: NodeChange,
    },
    /// The simulator adds an HSM to the cluster, from a backup of the first one.
    AddHsm,
    /// The last command is undone.
    Undo,
    /// The command that was undone last is redone.
    Redo,
    /// The lab starts over. This can be undone.
    Reset,
    /// Opens a shell in a terminal that doesn't exist yet. It's on the client instance, unless the first terminal of a
    /// lesson is still on the learner's own computer.
    OpenTerminal,
    /// Closes a terminal other than the first. Its programs' HSM sessions end as if their process had been killed.
    CloseTerminal,
    /// Keeps the unsaved text of the terminal's editor, so that it's saved with the lab. The file doesn't change.
    Draft(String),
    /// Replaces the environment, for example with changes that another process made to a state file. New audit events
    /// don't count as the learner's. This isn't recorded in an attempt.
    ReplaceWorld(Box<World>),
}

impl Input {
    /// Returns who the input comes from.
    pub(super) fn cause(&self) -> Cause {
        match self {
            Self::Show(_) => Cause::Demonstration,
            Self::Line(_) | Self::Interrupt | Self::EndOfInput => Cause::Learner,
            Self::Check => Cause::Word,
            _ => Cause::Other,
        }
    }
}
