//! The interface between a simulated program and the session that runs it.
//!
//! A program is a state machine that handles one [`Event`] at a time. It's a plain value, so it can
//! be saved at any point. Its [`Waiting`] value is derived from its state, which lets a front end
//! show the right prompt after restoring a saved session.
//!
//! A program never opens a file itself if the file might be on the user's real computer. Instead,
//! it makes a [`FileRequest`] and receives the result as an event. Slow computations are requested
//! the same way, with a [`Job`].
//!
//! To sign a file, a program requests only its digest, so the file can be any size.

use serde::Serialize;
use strum::IntoStaticStr;

use crate::{
    clock::LabTime,
    console::Prompt,
    crypto::{Job, JobOutput, keys::Hash},
};

/// An input for a program to handle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The program was launched with these arguments, which don't include its name.
    Started(Vec<String>),
    /// A line was entered at the program's prompt. The line break isn't included.
    Line(String),
    /// Data arrived on standard input from a pipe or file.
    Bytes(Vec<u8>),
    /// Standard input reached its end, or the user pressed Ctrl-D.
    EndOfInput,
    /// The user pressed Ctrl-C.
    Interrupt,
    /// The program's sleep ([`Waiting::Time`]) or yield ([`Waiting::Turn`]) is over, so it can
    /// resume.
    Time,
    /// All of the program's child processes have exited. Holds the last child's exit status.
    ChildrenExited(i32),
    /// A [`FileRequest`] finished. On success, holds the file's contents for a read, its digest for
    /// a hash request, or no bytes for a write.
    File(Result<Vec<u8>, FileFailure>),
    /// The [`Job`] that the program was waiting for finished with this output.
    Job(JobOutput),
}

/// What a program needs before it can continue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Waiting {
    /// The program is showing this prompt and waiting for a line of input.
    Line(Prompt),
    /// The program is waiting for data on standard input, without showing a prompt.
    Input,
    /// The program is waiting for keyboard input at this prompt, even if standard input is a pipe.
    Keyboard(Prompt),
    /// The program has more work to do but is yielding so that other processes can run.
    Turn,
    /// The program is sleeping until the simulated clock reaches this time.
    Time(LabTime),
    /// The program is waiting for this file operation to finish on the machine where it's running.
    File(FileRequest),
    /// The program is waiting for this cryptographic job to finish.
    Job(Job),
    /// The program's code hasn't been downloaded yet. The front end loads it on demand.
    Code,
    /// The program is waiting for the user to edit the file at this path in the front end's editor.
    ///
    /// After each change, the program receives the draft as [`Event::Bytes`]. When the editor
    /// closes, it receives an [`Event::File`] with the saved text, or a failure if the user quit
    /// without saving.
    Editor(String),
}

/// A file operation that a program requests. A relative path is resolved against the program's
/// working directory when the request is handled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileRequest {
    /// Reads a whole file.
    Read {
        /// The path as the user typed it, which may be relative.
        path: String,
    },
    /// Hashes a file. The file is read as a stream, so it can be any size.
    Digest {
        /// The path as the user typed it, which may be relative.
        path: String,
        /// The hash function to apply to the file's contents.
        hash: Hash,
    },
    /// Creates or overwrites a file.
    Write {
        /// The path as the user typed it, which may be relative.
        path: String,
        /// The file's complete new contents.
        bytes: Vec<u8>,
    },
}

/// A [`FileRequest`] failed, for example because the file is missing or access was denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileFailure;

/// Whether a program is still running after it handles an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The program is now [`Waiting`] for its next event.
    Running,
    /// The program exited with this status.
    Exited(i32),
}

/// What a program is asking for at its current prompt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, IntoStaticStr)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum InputKind {
    /// A prompt for a new command.
    #[default]
    Command,
    /// A prompt for the next line of a multiline command.
    #[strum(serialize = "rest")]
    #[serde(rename = "rest")]
    Continuation,
    /// A prompt for a password, which isn't echoed.
    Hidden,
    /// A yes-or-no prompt to confirm that a command should continue.
    Confirm,
    /// A prompt to retry, ignore, or abort after a failure.
    Retry,
    /// A prompt to retry, roll back, or ignore after a failure.
    Rollback,
    /// SSH's prompt to trust an unknown host key.
    HostKey,
    /// Any prompt that doesn't have a more specific `InputKind`.
    Answer,
}
