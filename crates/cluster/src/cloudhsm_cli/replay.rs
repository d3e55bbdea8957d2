//! What a command needs while it runs: an answer, a file, the result of a cryptographic job.
//!
//! A command is one function. Where it needs something, it stops, and the tool waits. Then the function is called again
//! from its start with everything that it was given so far, and takes that in the same order. So it asks before it
//! changes anything, and what must not be done twice goes through [`Replay::keep`].

use dojo_base::{
    bytes::Bytes,
    crypto::{Answer, Job},
};
use serde::{Deserialize, Serialize};

use super::reply::Refusal;
use crate::{hsm::HsmError, inferred, inferred::fill};

/// What a command waits for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Wants {
    /// A line at this prompt.
    Line(String),
    /// The bytes of a file.
    Read(String),
    /// A file with these bytes.
    Write { path: String, bytes: Bytes },
    /// The answer to a cryptographic job.
    Job(Job),
}

/// What a command was given.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Given {
    /// A line.
    Line(String),
    /// A file: its bytes, none for a file that was written, and `None` where that failed.
    File(Option<Bytes>),
    /// What a job has given.
    Job(Answer),
    /// What the command has kept: bytes of each server, by its index.
    Kept(Vec<(usize, Bytes)>),
}

/// Why a command does not go on.
pub(super) enum Stop {
    /// It is refused.
    Refused(Refusal),
    /// It waits for something.
    Wants(Wants),
}

impl<T: Into<Refusal>> From<T> for Stop {
    fn from(refusal: T) -> Self {
        Self::Refused(refusal.into())
    }
}

/// Hands a command what it was given, in the same order as before.
pub(super) struct Replay<'a> {
    given: &'a mut Vec<Given>,
    next: usize,
}

impl<'a> Replay<'a> {
    pub fn new(given: &'a mut Vec<Given>) -> Self {
        Self { given, next: 0 }
    }

    /// Returns true while the command was given nothing: it runs for the first time.
    pub fn is_first(&self) -> bool {
        self.given.is_empty()
    }

    fn take(&mut self) -> Option<&Given> {
        self.next += 1;
        self.given.get(self.next - 1)
    }

    /// Asks for a line.
    pub fn line(&mut self, prompt: &str) -> Result<String, Stop> {
        match self.take() {
            Some(Given::Line(line)) => Ok(line.clone()),
            _ => Err(Stop::Wants(Wants::Line(prompt.to_owned()))),
        }
    }

    /// Reads a file.
    pub fn read(&mut self, path: &str) -> Result<Vec<u8>, Stop> {
        match self.take() {
            Some(Given::File(Some(Bytes(bytes)))) => Ok(bytes.clone()),
            Some(Given::File(None)) => Err(failed("file-read", inferred::CLI_FILE_NOT_READ, path)),
            _ => Err(Stop::Wants(Wants::Read(path.to_owned()))),
        }
    }

    /// Writes a file.
    pub fn write(&mut self, path: &str, text: String) -> Result<(), Stop> {
        match self.take() {
            Some(Given::File(Some(_))) => Ok(()),
            Some(Given::File(None)) => Err(failed("file-write", inferred::CLI_FILE_NOT_WRITTEN, path)),
            _ => Err(Stop::Wants(Wants::Write { path: path.to_owned(), bytes: Bytes(text.into_bytes()) })),
        }
    }

    /// Has something computed.
    pub fn job(&mut self, job: Job) -> Result<Answer, Stop> {
        match self.take() {
            Some(Given::Job(answer)) => Ok(answer.clone()),
            _ => Err(Stop::Wants(Wants::Job(job))),
        }
    }

    /// Does something once, and keeps what it gives.
    pub fn keep(
        &mut self,
        make: impl FnOnce() -> Result<Vec<(usize, Vec<u8>)>, HsmError>,
    ) -> Result<Vec<(usize, Vec<u8>)>, Stop> {
        if let Some(Given::Kept(kept)) = self.take() {
            return Ok(kept.iter().map(|(server, bytes)| (*server, bytes.0.clone())).collect());
        }
        let made = make()?;
        self.given.push(Given::Kept(made.iter().map(|(server, bytes)| (*server, Bytes(bytes.clone()))).collect()));
        Ok(made)
    }
}

fn failed(id: &'static str, text: &str, path: &str) -> Stop {
    Refusal::new(id, fill(text, &[("path", path)])).into()
}
