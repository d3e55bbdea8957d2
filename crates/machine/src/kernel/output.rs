//! Writes a program's output, with the buffering that C's standard library adds.

use dojo_base::{SIMULATOR, bytes::Bytes};
use serde::{Deserialize, Serialize};

use super::{
    context::ProgramContext,
    streams::{PIPE_MAX, PipeId, Sink, chunk_end},
};
use crate::{
    files::FileError,
    shell::text::{Edit, ShellText},
    system::flavour::Flavour,
};

/// Buffered output is written in multiples of this many bytes.
pub(super) const BLOCK_SIZE: usize = 4096;

/// A process's unfinished writes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct PendingOutput {
    /// Standard output that doesn't fill a block yet, or `None` if the program is unbuffered.
    buffer: Option<Bytes>,
    /// The pipes that the process has overfilled. It can't run until their readers catch up.
    pub(super) blocked_on: Vec<PipeId>,
}

impl PendingOutput {
    pub(crate) fn is_blocked(&self) -> bool {
        !self.blocked_on.is_empty()
    }

    pub(super) fn has_buffered_bytes(&self) -> bool {
        self.buffer.as_ref().is_some_and(|it| !it.0.is_empty())
    }
}

impl ShellText for PendingOutput {
    fn edit_text(&mut self, edit: Edit) {
        self.buffer.edit_text(edit);
    }
}

impl ProgramContext<'_> {
    /// Makes the program write standard output in blocks, if it's a pipe or file on Linux. The
    /// session flushes the rest when the program exits normally.
    pub(crate) fn enable_buffering(&mut self) {
        if self.flavour() == Flavour::Linux
            && matches!(self.streams.output, Sink::Pipe(_) | Sink::File(_))
        {
            self.output.buffer.get_or_insert_default();
        }
    }

    pub(crate) fn disable_buffering(&mut self) {
        self.flush();
        self.output.buffer = None;
    }

    pub(crate) fn flush(&mut self) {
        if let Some(buffer) = &mut self.output.buffer
            && !buffer.0.is_empty()
        {
            let bytes = std::mem::take(&mut buffer.0);
            self.write_unbuffered(&bytes);
        }
    }

    pub(crate) fn is_output_closed(&self) -> bool {
        matches!(self.streams.output, Sink::Pipe(pipe) if !self.pipes.is_open(pipe))
    }

    /// Writes bytes to standard output.
    pub fn write(&mut self, bytes: &[u8]) {
        let Some(Bytes(buffer)) = &mut self.output.buffer else {
            return self.write_unbuffered(bytes);
        };
        buffer.extend_from_slice(bytes);
        if buffer.len() > BLOCK_SIZE {
            let end = chunk_end(buffer, (buffer.len() - 1) / BLOCK_SIZE * BLOCK_SIZE);
            let blocks: Vec<_> = buffer.drain(..end).collect();
            self.write_unbuffered(&blocks);
        }
    }

    fn write_unbuffered(&mut self, bytes: &[u8]) {
        let sink = std::mem::take(&mut self.streams.output);
        self.write_to(&sink, bytes);
        self.streams.output = sink;
    }

    /// Writes text to standard output without adding a newline.
    pub fn print(&mut self, text: &str) {
        self.write(text.as_bytes());
    }

    /// Writes text to standard output, followed by a newline.
    pub fn print_line(&mut self, text: &str) {
        self.print(&format!("{text}\n"));
    }

    /// Writes text to standard error without adding a newline. Like GNU programs, this flushes
    /// standard output first.
    pub fn print_error(&mut self, text: &str) {
        self.flush();
        self.write_error(text);
    }

    /// Writes text to standard error, ahead of any buffered standard output.
    pub(crate) fn write_error(&mut self, text: &str) {
        let sink = std::mem::take(&mut self.streams.errors);
        self.write_to(&sink, text.as_bytes());
        self.streams.errors = sink;
    }

    /// Writes text to standard error, followed by a newline.
    pub fn print_error_line(&mut self, text: &str) {
        self.print_error(&format!("{text}\n"));
    }

    /// Writes an error message with the shell's prefix, such as `-bash: `. Use this in programs
    /// that imitate Bash built-ins.
    pub(crate) fn print_shell_error(&mut self, message: &str) {
        self.print_error_line(&format!("{}: {message}", self.shell_prefix));
    }

    /// Writes bytes to `sink`. A failed write sets `broken_pipe` or `disk_is_full`.
    pub(crate) fn write_to(&mut self, sink: &Sink, bytes: &[u8]) {
        match sink {
            Sink::Terminal => self.console.print(&String::from_utf8_lossy(bytes)),
            Sink::Stderr => self.console.print_error(&String::from_utf8_lossy(bytes)),
            Sink::Pipe(pipe) => self.write_to_pipe(*pipe, bytes),
            Sink::Null => {}
            Sink::File(path) => {
                let now = self.now();
                let user = self.user.clone();
                if matches!(self.files().find(path, &user), Err(FileError::Missing)) {
                    self.report_lost_output();
                }
                // Permissions were checked when the file was opened. If a directory has replaced
                // the file since then, the bytes are discarded.
                let bytes = self.recall(bytes);
                self.examine_bytes(&bytes);
                let result = self.files_mut().append(path, &bytes, &user, now);
                self.disk_is_full |= result == Err(FileError::Full);
            }
        }
    }

    fn write_to_pipe(&mut self, pipe: PipeId, bytes: &[u8]) {
        if bytes.is_empty() {
            return;
        }
        if self.pipes.exceeds_limit(pipe) && !self.broken_pipe {
            let limit = PIPE_MAX >> 20;
            self.console.notice(format!(
                "{SIMULATOR} stopped a program because more than {limit} MiB of its output was \
                 waiting to be read from a pipe."
            ));
        }
        self.broken_pipe |= !self.pipes.write(pipe, bytes);
        if !self.written_pipes.contains(&pipe) {
            self.written_pipes.push(pipe);
        }
        if self.pipes.blocks_writers(pipe) && !self.output.blocked_on.contains(&pipe) {
            self.output.blocked_on.push(pipe);
        }
    }
}
