//! Commands that wait in the middle of their work, and have no states of their own.
//!
//! Such a command is a plain function. Where it needs a line, a file or a job, it asks its [`Replay`] and stops with
//! `?`. Its program waits, records what comes, and calls the function again from its start. This time the replay has
//! the answer. So only the answers are saved, and a command asks before it changes anything. What must not be done
//! twice is [kept](Replay::keep) among the answers.

use std::slice;

use serde::{Deserialize, Serialize};

use crate::{
    bytes::Bytes,
    console::Prompt,
    crypto::{Job, JobOutput, keys::Hash},
    program::{FileRequest, Waiting},
};

/// What a command waits for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Need {
    /// A line at this prompt.
    Line(String),
    /// The bytes of a file.
    Read(String),
    /// The digest of a file.
    Digest {
        /// Path as typed.
        path: String,
        /// The hash function.
        hash: Hash,
    },
    /// The write of a file.
    Write {
        /// Path as typed.
        path: String,
        /// The bytes.
        bytes: Bytes,
    },
    /// The output of a cryptographic job.
    Job(Job),
}

impl From<Need> for Waiting {
    fn from(need: Need) -> Self {
        match need {
            Need::Line(prompt) => Self::Line(Prompt::answer(prompt)),
            Need::Read(path) => Self::File(FileRequest::Read { path }),
            Need::Digest { path, hash } => Self::File(FileRequest::Digest { path, hash }),
            Need::Write { path, bytes } => Self::File(FileRequest::Write {
                path,
                bytes: bytes.0,
            }),
            Need::Job(job) => Self::Job(job),
        }
    }
}

/// Why a command does not go on.
#[derive(Debug, PartialEq)]
pub enum Stop<E, N = Need> {
    /// It waits, and is called again afterwards.
    Waits(N),
    /// It has ended early: with a refusal, or an exit status.
    Ended(E),
}

impl<E> From<Need> for Stop<E> {
    fn from(need: Need) -> Self {
        Self::Waits(need)
    }
}

/// Something that a command has waited for, in the form that's saved.
///
/// `T` lists whatever else a program records, and `B` determines how the bytes of a file are saved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Given<T = NothingElse, B = Bytes> {
    /// A line of input.
    Line(String),
    /// The contents of a file that was read, no bytes for a file that was written, or `None` if the request failed.
    File(Option<B>),
    /// The digest of a file, or `None` if the file couldn't be read.
    Digest(Option<Bytes>),
    /// The result of a job.
    Job(JobOutput),
    /// A program-specific value.
    #[serde(untagged)]
    Other(T),
}

/// The `T` of a [`Given`] for a program that records only the common answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NothingElse {}

impl<T, B: AsRef<[u8]>> Given<T, B> {
    /// Returns the result of a file request: the bytes, or `Some(None)` if it failed.
    pub fn file(&self) -> Option<Option<&[u8]>> {
        if let Self::File(file) = self {
            Some(file.as_ref().map(B::as_ref))
        } else {
            None
        }
    }
}

/// Hands a command its answers so far, in their order.
pub struct Replay<'a, A> {
    answers: slice::Iter<'a, A>,
    kept: Vec<A>,
}

impl<'a, A> Replay<'a, A> {
    /// Begins a call of a command.
    pub fn new(answers: &'a [A]) -> Self {
        Self {
            answers: answers.iter(),
            kept: Vec::new(),
        }
    }

    /// Returns true once all answers are taken: what the command does next, it does for the first time.
    pub fn is_caught_up(&self) -> bool {
        self.answers.len() == 0
    }

    /// Takes the next answer of one kind. Others are passed over, so a damaged record cannot make a command ask for
    /// ever.
    pub fn take<T>(&mut self, pick: impl FnMut(&'a A) -> Option<T>) -> Option<T> {
        self.answers.find_map(pick)
    }

    /// Keeps the result of something that must not be done twice. The next call takes it as an answer.
    pub fn keep(&mut self, answer: A) {
        self.kept.push(answer);
    }

    /// Ends the call, and returns what the program has to add to the answers.
    pub fn into_kept(self) -> Vec<A> {
        self.kept
    }
}

impl<'a, T, B: AsRef<[u8]>> Replay<'a, Given<T, B>> {
    /// Asks for a line.
    pub fn line(&mut self, prompt: &str) -> Result<&'a str, Need> {
        let line = self.take(|given| {
            if let Given::Line(line) = given {
                Some(line.as_str())
            } else {
                None
            }
        });
        line.ok_or_else(|| Need::Line(prompt.to_owned()))
    }

    /// Reads a file; `None` where that fails.
    pub fn read(&mut self, path: &str) -> Result<Option<&'a [u8]>, Need> {
        self.take(Given::file)
            .ok_or_else(|| Need::Read(path.to_owned()))
    }

    /// Writes a file; false where that fails.
    pub fn write(&mut self, path: &str, bytes: Vec<u8>) -> Result<bool, Need> {
        self.take(Given::file)
            .map(|file| file.is_some())
            .ok_or_else(|| Need::Write {
                path: path.to_owned(),
                bytes: Bytes(bytes),
            })
    }

    /// Has a job run.
    pub fn job(&mut self, job: Job) -> Result<&'a JobOutput, Need> {
        self.take(|given| {
            if let Given::Job(output) = given {
                Some(output)
            } else {
                None
            }
        })
        .ok_or(Need::Job(job))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(text: &str) -> Given {
        Given::Line(text.to_owned())
    }

    fn file(bytes: &[u8]) -> Given {
        Given::File(Some(Bytes(bytes.to_vec())))
    }

    fn copy(answers: &[Given]) -> Result<bool, Stop<&'static str>> {
        let mut replay = Replay::new(answers);
        let path = replay.line("From:")?;
        let bytes = replay.read(path)?.ok_or(Stop::Ended("no file"))?;
        Ok(replay.write("copy", bytes.to_vec())?)
    }

    #[test]
    fn a_command_gets_further_with_each_answer() {
        let answers = [line("a"), file(b"text"), Given::File(None)];
        let write = Need::Write {
            path: "copy".into(),
            bytes: Bytes(b"text".to_vec()),
        };
        for (count, need) in [Need::Line("From:".into()), Need::Read("a".into()), write]
            .into_iter()
            .enumerate()
        {
            assert_eq!(copy(&answers[..count]), Err(Stop::Waits(need)));
        }
        assert_eq!(copy(&answers), Ok(false));
    }

    #[test]
    fn an_answer_that_nobody_has_asked_for_is_passed_over() {
        assert_eq!(
            copy(&[file(b""), line("a"), Given::File(None)]),
            Err(Stop::Ended("no file"))
        );
    }
}
