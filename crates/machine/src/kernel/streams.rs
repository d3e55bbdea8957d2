//! Standard streams and pipes.
//!
//! A program reads and writes its standard streams without knowing whether they're connected to
//! the terminal, a pipe, or a file. The shell that starts the program decides that.

use std::collections::BTreeMap;

use dojo_base::{bytes::Bytes, console::Console};
use serde::{Deserialize, Serialize};

use super::open_files::OpenFiles;
use crate::{
    files::Path,
    shell::text::{Edit, ShellText},
};

/// Identifies a pipe within a session. IDs start at 1 and are never reused.
pub(crate) type PipeId = u32;

/// Where standard input comes from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Source {
    /// Input comes from the terminal, one line at a time.
    #[default]
    Terminal,
    /// Input comes from a pipe. Input redirected from a file uses a prefilled pipe with no writer.
    Pipe(PipeId),
}

/// Where standard output or standard error goes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Sink {
    #[default]
    Terminal,
    /// The front end's own standard error, for a program that runs without a shell.
    #[serde(rename = "errors")]
    Stderr,
    Pipe(PipeId),
    /// Output is appended to the file at this path.
    File(Path),
    /// The null device, which discards everything.
    #[serde(rename = "nothing")]
    Null,
}

/// A program's standard input, output, and error. All three default to the terminal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Streams {
    #[serde(default)]
    pub input: Source,
    #[serde(default)]
    pub output: Sink,
    #[serde(default)]
    pub errors: Sink,
}

impl Streams {
    /// Returns `true` if standard output or standard error is connected to `pipe`.
    pub(crate) fn writes_to(&self, pipe: PipeId) -> bool {
        self.has_sink(&Sink::Pipe(pipe))
    }

    pub(crate) fn has_sink(&self, sink: &Sink) -> bool {
        self.output == *sink || self.errors == *sink
    }
}

/// A pipe's buffer.
///
/// Consumed bytes stay in the buffer until they make up more than half of it. Removing them after
/// every read would make reading line by line take quadratic time.
#[derive(Clone, Debug, Default, Eq, Serialize, Deserialize)]
#[serde(from = "Bytes", into = "Bytes")]
struct Pipe {
    bytes: Vec<u8>,
    read_offset: usize,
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
            read_offset: 0,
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
        &self.bytes[self.read_offset..]
    }

    fn take(&mut self, length: usize) -> Vec<u8> {
        let taken = self.unread()[..length].to_vec();
        self.read_offset += length;
        if self.read_offset * 2 > self.bytes.len() {
            self.bytes.drain(..self.read_offset);
            self.read_offset = 0;
        }
        taken
    }
}

/// The maximum number of bytes that a pipe buffers. Without a limit, a command such as `x=$(yes)`
/// would use up all available memory.
pub(super) const PIPE_MAX: usize = 8 << 20;

/// How many bytes a Linux pipe holds before its writer has to wait.
pub(crate) const PIPE_CAPACITY: usize = 64 << 10;

/// The number of 32-byte blocks that each refill adds to a pipe that emulates `/dev/urandom`.
const RANDOM_BLOCKS: usize = 64;

/// What a pipe stands in for, in the cases where a reader could tell the difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum PipeRole {
    /// A file, so a reader that takes too much can seek backward.
    File,
    /// The input that a running shell has read its script from.
    Script,
    /// A Linux pipe between two commands that run at the same time.
    #[serde(alias = "delayed")]
    Pipeline,
    /// A [`Self::Pipeline`] pipe that has lost its reader but still accepts writes.
    Abandoned { late_writes: u32 },
}

/// Returns where to split `bytes` so that the first chunk has at most `limit` bytes. This never
/// splits a UTF-8 character, because the terminal decodes each chunk separately. It doesn't split a
/// password's stand-in either.
pub(super) fn chunk_end(bytes: &[u8], limit: usize) -> usize {
    if bytes.len() <= limit {
        return bytes.len();
    }
    if let Some(start @ 1..) = dojo_base::passwords::stand_in_around(bytes, limit) {
        return start;
    }
    (limit.saturating_sub(3).max(1)..=limit)
        .rfind(|end| !matches!(bytes[*end], 0x80..=0xbf))
        .unwrap_or(limit)
}

/// A session's open pipes. A pipe stays open at least as long as it has a reader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Pipes {
    #[serde(rename = "last")]
    last_id: PipeId,
    open: BTreeMap<PipeId, Pipe>,
    /// How many times each endless pipe of random bytes (like `/dev/urandom`) has been refilled.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    random: BTreeMap<PipeId, u32>,
    /// The pipes that can be opened as files, by path.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    paths: BTreeMap<String, PipeId>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    roles: BTreeMap<PipeId, PipeRole>,
    #[serde(default, skip_serializing_if = "OpenFiles::is_empty")]
    pub(crate) files: OpenFiles,
}

/// A copy of a file is left alone, because the file itself is saved as it is.
impl ShellText for Pipes {
    fn edit_text(&mut self, edit: Edit) {
        for (id, pipe) in &mut self.open {
            if self.files.input(*id).is_none()
                && let Some(edited) = str::from_utf8(pipe.unread()).ok().and_then(&mut *edit)
            {
                *pipe = Bytes(edited.into_bytes()).into();
            }
        }
    }
}

impl Pipes {
    /// Opens a pipe that's prefilled with `bytes`.
    pub(crate) fn open(&mut self, bytes: Vec<u8>) -> PipeId {
        self.last_id += 1;
        let buffer = Pipe {
            bytes,
            read_offset: 0,
        };
        self.open.insert(self.last_id, buffer);
        self.last_id
    }

    /// Opens an empty pipe that blocks its writers when it fills up.
    pub(crate) fn open_pipeline(&mut self) -> PipeId {
        let pipe = self.open(Vec::new());
        self.set_role(pipe, PipeRole::Pipeline);
        pipe
    }

    pub(crate) fn is_pipeline(&self, pipe: PipeId) -> bool {
        matches!(
            self.role(pipe),
            Some(PipeRole::Pipeline | PipeRole::Abandoned { .. })
        )
    }

    pub(super) fn has_late_writes(&self, pipe: PipeId) -> bool {
        matches!(
            self.role(pipe),
            Some(PipeRole::Abandoned { late_writes: 1.. })
        )
    }

    pub(super) fn feeds_pipeline(&self, streams: &Streams) -> bool {
        matches!(streams.output, Sink::Pipe(pipe) if self.is_pipeline(pipe))
    }

    /// Returns `true` if `pipe` holds more than a real one could. The excess stands for a write
    /// that hasn't finished.
    pub(super) fn blocks_writers(&self, pipe: PipeId) -> bool {
        self.is_pipeline(pipe) && self.unread(pipe).len() > PIPE_CAPACITY
    }

    /// Opens a pipe that holds a copy of the file at `path`.
    pub(crate) fn open_file(&mut self, path: Path, bytes: Vec<u8>) -> PipeId {
        let size = bytes.len();
        let pipe = self.open(bytes);
        self.set_role(pipe, PipeRole::File);
        self.files.add_input(pipe, path, size);
        pipe
    }

    pub(crate) fn has_read_from_file(&self, pipe: PipeId) -> bool {
        self.files
            .input(pipe)
            .is_some_and(|(_, size)| self.unread(pipe).len() < *size)
    }

    pub(crate) fn role(&self, pipe: PipeId) -> Option<PipeRole> {
        self.roles.get(&pipe).copied()
    }

    pub(crate) fn set_role(&mut self, pipe: PipeId, role: PipeRole) {
        self.roles.insert(pipe, role);
    }

    /// Shows a notice the first time that a command reads from a [`PipeRole::Script`] pipe.
    pub(crate) fn report_script_read(&mut self, pipe: PipeId, console: &mut Console) {
        if self.role(pipe) == Some(PipeRole::Script) {
            self.roles.remove(&pipe);
            console.notice(
                "Bash is reading this script from standard input. On a real machine, a command \
                 that also reads standard input consumes the script's next lines. In this lab, it \
                 gets no input.",
            );
        }
    }

    /// Opens a pipe that supplies endless random bytes, like `/dev/urandom`.
    pub(crate) fn open_random(&mut self) -> PipeId {
        let pipe = self.open(Vec::new());
        self.random.insert(pipe, 0);
        pipe
    }

    /// Returns `true` if `pipe` supplies endless random bytes. See [`Pipes::open_random`].
    pub(crate) fn is_random(&self, pipe: PipeId) -> bool {
        self.random.contains_key(&pipe)
    }

    /// Adds more random bytes to `pipe`, if it was opened with `open_random`. `random_bytes` must
    /// always return the same bytes for a given label.
    pub(crate) fn refill(&mut self, pipe: PipeId, random_bytes: impl Fn(&str) -> [u8; 32]) {
        let Some(refills) = self.random.get_mut(&pipe) else {
            return;
        };
        *refills = refills.wrapping_add(1);
        let refill = *refills;
        for block in 0..RANDOM_BLOCKS {
            self.write(pipe, &random_bytes(&format!("{pipe} {refill} {block}")));
        }
    }

    /// Writes `bytes` to `pipe`. Returns `false` if the pipe is closed or already full.
    ///
    /// A single write is allowed to overshoot [`PIPE_MAX`], so a program that writes all its output
    /// at once doesn't lose any.
    pub(crate) fn write(&mut self, pipe: PipeId, bytes: &[u8]) -> bool {
        match self.open.get_mut(&pipe) {
            Some(buffer) if buffer.unread().len() <= PIPE_MAX => {
                buffer.bytes.extend_from_slice(bytes);
                true
            }
            _ => false,
        }
    }

    /// Returns `true` if `pipe` has passed the simulator's memory limit, [`PIPE_MAX`].
    pub(crate) fn exceeds_limit(&self, pipe: PipeId) -> bool {
        self.open
            .get(&pipe)
            .is_some_and(|buffer| buffer.unread().len() > PIPE_MAX)
    }

    /// Returns a pipe's unread bytes without consuming them.
    pub(crate) fn unread(&self, pipe: PipeId) -> &[u8] {
        self.open.get(&pipe).map_or(&[], Pipe::unread)
    }

    /// Consumes and returns all of a pipe's unread bytes.
    pub(crate) fn take(&mut self, pipe: PipeId) -> Vec<u8> {
        self.open
            .get_mut(&pipe)
            .map(|buffer| buffer.take(buffer.unread().len()))
            .unwrap_or_default()
    }

    /// Consumes and returns up to `limit` bytes.
    pub(super) fn take_chunk(&mut self, pipe: PipeId, limit: usize) -> Vec<u8> {
        self.open
            .get_mut(&pipe)
            .map(|buffer| buffer.take(chunk_end(buffer.unread(), limit)))
            .unwrap_or_default()
    }

    /// Drops the part of a blocked write that didn't fit in `pipe`.
    pub(super) fn cancel_write(&mut self, pipe: PipeId) {
        if let Some(buffer) = self.open.get_mut(&pipe) {
            buffer.bytes.truncate(buffer.read_offset + PIPE_CAPACITY);
        }
    }

    /// Returns bytes that a reader didn't need to the front of `pipe`.
    pub(crate) fn put_back(&mut self, pipe: PipeId, bytes: &[u8]) {
        if let Some(buffer) = self.open.get_mut(&pipe) {
            buffer.bytes = [bytes, buffer.unread()].concat();
            buffer.read_offset = 0;
        }
    }

    /// Consumes and returns one line, including its newline. If there's no newline, this takes all
    /// the unread bytes.
    pub(crate) fn take_line(&mut self, pipe: PipeId) -> Vec<u8> {
        let Some(buffer) = self.open.get_mut(&pipe) else {
            return Vec::new();
        };
        let unread = buffer.unread();
        let end = unread
            .iter()
            .position(|byte| *byte == b'\n')
            .map_or(unread.len(), |index| index + 1);
        buffer.take(end)
    }

    /// Discards up to `length` of a pipe's unread bytes.
    pub(crate) fn skip(&mut self, pipe: PipeId, length: usize) {
        if let Some(buffer) = self.open.get_mut(&pipe) {
            buffer.take(length.min(buffer.unread().len()));
        }
    }

    /// Gives `pipe` a path such as `/dev/fd/63`, which works until both ends are closed. As in
    /// Bash, the numbers count down.
    pub(crate) fn path_for(&mut self, pipe: PipeId) -> String {
        let path = (3..=63)
            .rev()
            .chain(64..=u32::MAX)
            .map(|descriptor| format!("/dev/fd/{descriptor}"))
            .find(|path| !self.paths.contains_key(path))
            .unwrap_or_default();
        self.paths.insert(path.clone(), pipe);
        path
    }

    /// Returns the pipe at `path`. See [`Pipes::path_for`].
    pub(crate) fn find_path(&self, path: &str) -> Option<PipeId> {
        self.paths.get(path).copied()
    }

    pub(crate) fn open_ids(&self) -> impl Iterator<Item = PipeId> {
        self.open.keys().copied()
    }

    pub(crate) fn is_open(&self, pipe: PipeId) -> bool {
        self.open.contains_key(&pipe)
    }

    pub(super) fn close(&mut self, pipe: PipeId) {
        self.open.remove(&pipe);
        self.random.remove(&pipe);
        self.roles.remove(&pipe);
    }

    /// Ends the grace period of each pipe that has lost its reader.
    pub(super) fn close_abandoned(&mut self) {
        for pipe in self.open_ids().collect::<Vec<_>>() {
            if let Some(PipeRole::Abandoned { .. }) = self.role(pipe) {
                self.close(pipe);
            }
        }
    }

    /// Frees the paths of closed pipes that no process can write to anymore.
    pub(super) fn release_paths(&mut self, has_writer: impl Fn(PipeId) -> bool) {
        self.paths
            .retain(|_, pipe| self.open.contains_key(pipe) || has_writer(*pipe));
    }

    /// Returns `true` if there's nothing to save. Even if every pipe has been closed, the last ID
    /// must be saved to keep it from being reused.
    pub(crate) fn is_unused(&self) -> bool {
        self.last_id == 0 && self.files.is_empty()
    }
}
