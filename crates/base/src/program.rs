//! The form that every program has: what happens to it, what it waits for, and how it ends.
//!
//! A program is a plain value, so it can be saved at any moment. It handles one [`Event`] at a time together with its
//! context, and changes its state. What it waits for next follows from its state ([`Waiting`]), so a terminal can
//! be painted again after a reload. A program does not touch a file that may be one of the real machine: it asks for it
//! with a [`FileRequest`] and receives the result as an event. In the same way it asks for what takes long to compute,
//! with a [`Job`].

use serde::Serialize;
use strum::IntoStaticStr;

use crate::{
    clock::LabTime,
    console::Prompt,
    crypto::{Job, JobOutput, keys::Hash},
};

/// Something that happens to a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The program starts with these arguments, without its name.
    Started(Vec<String>),
    /// A line was submitted at its prompt, without the line break.
    Line(String),
    /// Bytes came over its standard input, which is a pipe or a file.
    Bytes(Vec<u8>),
    /// Its standard input has ended: Ctrl-D, or the end of a pipe.
    EndOfInput,
    /// Ctrl-C.
    Interrupt,
    /// The time that it asked for has come, or its turn.
    Time,
    /// The programs that it has started have ended, the last of them with this status.
    ProgramsEnded(i32),
    /// The file that it asked for: its bytes or its digest, or no bytes for a file that was written.
    File(Result<Vec<u8>, FileFailure>),
    /// What the job has given that it asked for.
    Job(JobOutput),
}

/// What a program waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Waiting {
    /// A line at a prompt.
    Line(Prompt),
    /// Bytes of its standard input, without a prompt.
    Input,
    /// A line from the keyboard, also where its standard input is a pipe.
    Keyboard(Prompt),
    /// Its next turn: it has more to do, and lets others work in between.
    Turn,
    /// A time.
    Time(LabTime),
    /// A file of the machine that it runs on.
    File(FileRequest),
    /// The answer to a cryptographic job.
    Job(Job),
    /// Its own code, which a front end loads on demand.
    Code,
    /// The editor of the front end, for the file at this path. What is saved there comes as [`Event::File`]; a failure
    /// means that the editor was left. Until then its text comes as [`Event::Bytes`] after each change.
    Editor(String),
}

/// A file that a program asks for. The path is as typed. It is resolved against the program's folder when the request
/// is served.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileRequest {
    /// The bytes of a file.
    Read {
        /// Path as typed.
        path: String,
    },
    /// The digest of a file. Whoever serves the request reads the file as a stream, so it can have any size.
    Digest {
        /// Path as typed.
        path: String,
        /// The hash function.
        hash: Hash,
    },
    /// A file is to hold these bytes.
    Write {
        /// Path as typed.
        path: String,
        /// The bytes.
        bytes: Vec<u8>,
    },
}

/// A requested file could not be read or written: it is missing, or the program's user may not do that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileFailure;

/// Whether a program continues after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It continues, and waits for what its state says.
    Running,
    /// It has ended with this exit status.
    Ended(i32),
}

/// What a program is asking for at its current prompt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, IntoStaticStr)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum InputKind {
    /// A new command.
    #[default]
    Command,
    /// The rest of a command that spans several lines.
    Rest,
    /// A password, which isn't echoed.
    Hidden,
    /// Yes or no, before a command continues.
    Confirm,
    /// Whether to retry, ignore or abort after a failure.
    Retry,
    /// Whether to retry, roll back or ignore after a failure.
    Rollback,
    /// Whether to trust an SSH host key.
    HostKey,
    /// The answer to any other question.
    Answer,
}
