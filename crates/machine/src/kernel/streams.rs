//! Where the bytes of a program come from and go to: the terminal, a pipe, or a file of the machine.
//!
//! A program writes to its standard output and standard error and does not know where they lead. The shell that starts
//! the program decides that. A program without a shell has a standard error of its own.

use std::collections::BTreeMap;

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::files::Path;

/// The number of a pipe of a session.
pub type PipeId = u32;

/// Where standard input comes from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Source {
    /// The terminal: a program that wants input asks for a line at a prompt.
    #[default]
    Terminal,
    /// A pipe. A file that is read in this way is a pipe, too, to which nobody writes.
    Pipe(PipeId),
}

/// Where standard output or standard error leads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Sink {
    /// The terminal.
    #[default]
    Terminal,
    /// The standard error that a front end gives to a program without a shell.
    Errors,
    /// A pipe.
    Pipe(PipeId),
    /// A file of the machine, to whose end the bytes are added.
    File(Path),
    /// Nowhere.
    Nothing,
}

/// The three standard streams of a program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Streams {
    /// Standard input.
    #[serde(default)]
    pub input: Source,
    /// Standard output.
    #[serde(default)]
    pub output: Sink,
    /// Standard error.
    #[serde(default)]
    pub errors: Sink,
}

impl Streams {
    /// Returns true if output or errors go into this pipe.
    pub fn write_to(&self, pipe: PipeId) -> bool {
        [&self.output, &self.errors].contains(&&Sink::Pipe(pipe))
    }
}

/// A pipe. What was read stays at the front of the bytes until it is more than half of them, so that reading line by
/// line takes no longer than reading at once.
#[derive(Clone, Debug, Default, Eq, Serialize, Deserialize)]
#[serde(from = "Bytes", into = "Bytes")]
struct Pipe {
    bytes: Vec<u8>,
    read: usize,
}

impl PartialEq for Pipe {
    fn eq(&self, other: &Self) -> bool {
        self.unread() == other.unread()
    }
}

impl From<Bytes> for Pipe {
    fn from(bytes: Bytes) -> Self {
        Self {
            bytes: bytes.0,
            read: 0,
        }
    }
}

impl From<Pipe> for Bytes {
    fn from(pipe: Pipe) -> Self {
        Self(pipe.unread().to_vec())
    }
}

impl Pipe {
    fn unread(&self) -> &[u8] {
        &self.bytes[self.read..]
    }

    fn take(&mut self, length: usize) -> Vec<u8> {
        let taken = self.unread()[..length].to_vec();
        self.read += length;
        if self.read * 2 > self.bytes.len() {
            self.bytes.drain(..std::mem::take(&mut self.read));
        }
        taken
    }
}

/// Bytes that a pipe can hold while nobody reads it, as when the output of `yes` is to become a variable.
pub(super) const PIPE_MAX: usize = 8 << 20;

/// Blocks of 32 random bytes in a refill.
const RANDOM_BLOCKS: usize = 64;

/// The pipes of a session. A pipe is here for as long as somebody reads it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pipes {
    last: PipeId,
    open: BTreeMap<PipeId, Pipe>,
    /// The pipes that never end, because random bytes refill them, each with the number of its refills.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    random: BTreeMap<PipeId, u32>,
}

impl Pipes {
    /// Opens a pipe that has these bytes already.
    pub fn open(&mut self, bytes: Vec<u8>) -> PipeId {
        self.last += 1;
        self.open.insert(self.last, Pipe { bytes, read: 0 });
        self.last
    }

    /// Opens a pipe from which random bytes come without end.
    pub fn open_random(&mut self) -> PipeId {
        let pipe = self.open(Vec::new());
        self.random.insert(pipe, 0);
        pipe
    }

    /// Returns true for such a pipe.
    pub fn is_random(&self, pipe: PipeId) -> bool {
        self.random.contains_key(&pipe)
    }

    /// Writes more bytes to such a pipe. `chance` gives the same bytes for the same words.
    pub fn refill(&mut self, pipe: PipeId, chance: impl Fn(&str) -> [u8; 32]) {
        let Some(refills) = self.random.get_mut(&pipe) else {
            return;
        };
        *refills = refills.wrapping_add(1);
        let refill = *refills;
        for block in 0..RANDOM_BLOCKS {
            self.write(pipe, &chance(&format!("{pipe} {refill} {block}")));
        }
    }

    /// Writes to a pipe. Returns false if nobody reads it any more, or it is full. The last write may be too long, so
    /// that a program which writes everything at once loses nothing.
    pub fn write(&mut self, pipe: PipeId, bytes: &[u8]) -> bool {
        let open = self
            .open
            .get_mut(&pipe)
            .filter(|open| open.bytes.len() <= PIPE_MAX);
        open.map(|open| open.bytes.extend_from_slice(bytes))
            .is_some()
    }

    /// Returns true if a pipe still has a reader but can't hold any more bytes.
    pub fn is_full(&self, pipe: PipeId) -> bool {
        self.open
            .get(&pipe)
            .is_some_and(|open| open.bytes.len() > PIPE_MAX)
    }

    /// Returns the bytes that nobody has read yet.
    pub fn unread(&self, pipe: PipeId) -> &[u8] {
        self.open.get(&pipe).map_or(&[], Pipe::unread)
    }

    /// Takes all bytes out of a pipe.
    pub fn take(&mut self, pipe: PipeId) -> Vec<u8> {
        self.open
            .get_mut(&pipe)
            .map(|open| open.take(open.unread().len()))
            .unwrap_or_default()
    }

    /// Takes a line out of a pipe, with its line break; what is there if it has none.
    pub fn take_line(&mut self, pipe: PipeId) -> Vec<u8> {
        let Some(open) = self.open.get_mut(&pipe) else {
            return Vec::new();
        };
        let unread = open.unread();
        let end = unread
            .iter()
            .position(|byte| *byte == b'\n')
            .map_or(unread.len(), |index| index + 1);
        open.take(end)
    }

    /// Returns the numbers of the open pipes.
    pub fn numbers(&self) -> impl Iterator<Item = PipeId> {
        self.open.keys().copied()
    }

    /// Closes every pipe that nobody reads.
    pub fn close_unread(&mut self, is_read: impl Fn(PipeId) -> bool) {
        self.open.retain(|pipe, _| is_read(*pipe));
        self.random.retain(|pipe, _| self.open.contains_key(pipe));
    }

    /// Returns true if there was no pipe yet. The number of the last one is never taken again.
    pub fn is_empty(&self) -> bool {
        self.last == 0
    }
}
