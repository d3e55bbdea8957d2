//! Lets a command wait for input without being written as a state machine.
//!
//! The command is an ordinary function. When it needs a line, a file, or a cryptographic job's
//! output, it calls a [`Replay`] method and uses `?` to return early with a [`Need`]. The program
//! that runs the command waits for the response, records it, and calls the function again from the
//! start. This time, the `Replay` returns the recorded response and the function gets further.
//!
//! Only the responses have to be saved. The catch is that code before a request runs more than
//! once, so a command must make its requests before it changes anything. If an earlier step can't
//! be repeated, [record its result](Replay::record) along with the responses.

use std::slice;

use serde::{Deserialize, Serialize};

use crate::{
    bytes::Bytes,
    console::Prompt,
    crypto::{Job, JobOutput, keys::Hash},
    program::{FileRequest, Waiting},
};

/// A request that must be fulfilled before a command can continue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Need {
    /// A request to show this prompt and read a line of input.
    Line(String),
    /// A request to read the file at this path.
    Read(String),
    /// A request to hash a file. The file can be any size.
    Digest {
        /// The path as the user typed it, which may be relative.
        path: String,
        /// The hash function to apply to the file's contents.
        hash: Hash,
    },
    /// A request to create or overwrite a file.
    Write {
        /// The path as the user typed it, which may be relative.
        path: String,
        /// The file's complete new contents.
        bytes: Bytes,
    },
    /// A cryptographic job to run. The command continues with its output.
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

/// Why a command returned early.
#[derive(Debug, PartialEq)]
pub enum Stop<E, N = Need> {
    /// The command needs a line, a file, or a cryptographic job's output. Holds the request. Call
    /// the command again once the response arrives.
    Waiting(N),
    /// The command ended with this error or exit status.
    Ended(E),
}

impl<E> From<Need> for Stop<E> {
    fn from(need: Need) -> Self {
        Self::Waiting(need)
    }
}

/// A saved response to a [`Need`].
///
/// `T` is the type of any extra, program-specific responses. `B` holds a file's contents, so a
/// program can choose how they're serialized.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RecordedResponse<T = NoExtra, B = Bytes> {
    /// The line that was entered at a prompt.
    Line(String),
    /// The result of a file request. Holds the file's contents for a read, no bytes for a write, or
    /// `None` if the request failed.
    File(Option<B>),
    /// The digest of a file, or `None` if the file couldn't be read.
    Digest(Option<Bytes>),
    /// The output of a completed cryptographic job.
    Job(JobOutput),
    /// An extra kind of response that the program defines for itself.
    #[serde(untagged)]
    Other(T),
}

/// The default type for [`RecordedResponse::Other`], used by programs that have no extra responses
/// to record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NoExtra {}

impl<T, B: AsRef<[u8]>> RecordedResponse<T, B> {
    /// Returns the result of a file request: `Some(Some(bytes))` if it succeeded or `Some(None)` if
    /// it failed. Returns `None` if this isn't a [`Self::File`] response.
    pub fn file(&self) -> Option<Option<&[u8]>> {
        if let Self::File(file) = self {
            Some(file.as_ref().map(B::as_ref))
        } else {
            None
        }
    }
}

/// Supplies previously recorded responses, in order, to a command that's being rerun from the
/// start. Each run uses a new `Replay`.
pub struct Replay<'a, R> {
    responses: slice::Iter<'a, R>,
    /// The results of steps that must not be repeated, recorded during this run. The program must
    /// append them to its saved responses.
    recorded: Vec<R>,
}

impl<'a, R> Replay<'a, R> {
    /// Creates a `Replay` that returns `responses` in order, starting with the first.
    pub fn new(responses: &'a [R]) -> Self {
        Self {
            responses: responses.iter(),
            recorded: Vec::new(),
        }
    }

    /// Returns `true` if every response has been consumed, which means that the rest of the command
    /// is running for the first time.
    pub fn is_caught_up(&self) -> bool {
        self.responses.len() == 0
    }

    /// Consumes responses until `extract` returns `Some`, and returns that value. Returns `None` if
    /// the responses run out first, which means that the command has to make its request.
    ///
    /// Responses of the wrong kind are skipped. Otherwise, one unexpected response in corrupt saved
    /// data would block all later ones, and the command would repeat the same request forever.
    pub fn take<T>(&mut self, extract: impl FnMut(&'a R) -> Option<T>) -> Option<T> {
        self.responses.find_map(extract)
    }

    /// Records the result of a step that must not be repeated. When the command is replayed, it
    /// receives this result as a response.
    pub fn record(&mut self, response: R) {
        self.recorded.push(response);
    }

    /// Ends the run and returns the step results passed to `record`. The program must append them
    /// to its saved responses.
    pub fn into_recorded(self) -> Vec<R> {
        self.recorded
    }
}

impl<'a, T, B: AsRef<[u8]>> Replay<'a, RecordedResponse<T, B>> {
    /// Prompts for a line of input.
    ///
    /// # Errors
    /// Returns a `Need::Line` request if the line hasn't been entered yet.
    pub fn line(&mut self, prompt: &str) -> Result<&'a str, Need> {
        let line = self.take(|response| match response {
            RecordedResponse::Line(line) => Some(line.as_str()),
            _ => None,
        });
        line.ok_or_else(|| Need::Line(prompt.to_owned()))
    }

    /// Reads a file, returning `Ok(None)` if it can't be read.
    ///
    /// # Errors
    /// Returns a `Need::Read` request if the read hasn't been attempted yet.
    pub fn read(&mut self, path: &str) -> Result<Option<&'a [u8]>, Need> {
        self.take(RecordedResponse::file)
            .ok_or_else(|| Need::Read(path.to_owned()))
    }

    /// Writes a file, returning `Ok(false)` if it can't be written.
    ///
    /// # Errors
    /// Returns a `Need::Write` request if the write hasn't been attempted yet.
    pub fn write(&mut self, path: &str, bytes: Vec<u8>) -> Result<bool, Need> {
        match self.take(RecordedResponse::file) {
            Some(result) => Ok(result.is_some()),
            None => Err(Need::Write {
                path: path.to_owned(),
                bytes: Bytes(bytes),
            }),
        }
    }

    /// Runs a cryptographic job and returns its output.
    ///
    /// # Errors
    /// Returns a `Need::Job` request if the job hasn't run yet.
    pub fn job(&mut self, job: Job) -> Result<&'a JobOutput, Need> {
        let output = self.take(|response| match response {
            RecordedResponse::Job(output) => Some(output),
            _ => None,
        });
        output.ok_or(Need::Job(job))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(text: &str) -> RecordedResponse {
        RecordedResponse::Line(text.to_owned())
    }

    fn file(bytes: &[u8]) -> RecordedResponse {
        RecordedResponse::File(Some(Bytes(bytes.to_vec())))
    }

    fn copy(responses: &[RecordedResponse]) -> Result<bool, Stop<&'static str>> {
        let mut replay = Replay::new(responses);
        let path = replay.line("From:")?;
        let bytes = replay.read(path)?.ok_or(Stop::Ended("no file"))?;
        Ok(replay.write("copy", bytes.to_vec())?)
    }

    #[test]
    fn command_advances_with_each_response() {
        let responses = [line("a"), file(b"text"), RecordedResponse::File(None)];
        let write = Need::Write {
            path: "copy".into(),
            bytes: Bytes(b"text".to_vec()),
        };
        let needs = [Need::Line("From:".into()), Need::Read("a".into()), write];
        for (count, need) in needs.into_iter().enumerate() {
            assert_eq!(copy(&responses[..count]), Err(Stop::Waiting(need)));
        }
        assert_eq!(copy(&responses), Ok(false));
    }

    #[test]
    fn skips_unrequested_responses() {
        assert_eq!(
            copy(&[file(b""), line("a"), RecordedResponse::File(None)]),
            Err(Stop::Ended("no file"))
        );
    }
}
