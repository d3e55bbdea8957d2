//! Notices for changes to a file that's open.
//!
//! Input from a file is a copy, and output is appended by path. Real streams have their own offsets
//! and follow a file when it's renamed, so the two differ if something else changes the file.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    context::ProgramContext,
    streams::{PipeId, Sink, Source},
};
use crate::files::Path;

/// How much unread input to compare. Comparing all of it would make a `read` loop quadratic.
const COMPARED_BYTES: usize = 256;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OpenFiles {
    /// The path and original size of each file that was copied into a pipe.
    inputs: BTreeMap<PipeId, (Path, usize)>,
    /// The files that Bash opened with `>` instead of `>>`.
    truncated: Vec<Path>,
}

impl OpenFiles {
    pub(crate) fn is_empty(&self) -> bool {
        self.inputs.is_empty() && self.truncated.is_empty()
    }

    pub(crate) fn add_input(&mut self, pipe: PipeId, path: Path, size: usize) {
        self.inputs.insert(pipe, (path, size));
    }

    /// Returns the path and original size of the file that `pipe` is a copy of.
    pub(crate) fn input(&self, pipe: PipeId) -> Option<&(Path, usize)> {
        self.inputs.get(&pipe)
    }

    /// Stops watching `path` for changes.
    pub(crate) fn forget_input(&mut self, path: &Path) {
        self.inputs.retain(|_, (source, _)| source != path);
    }

    pub(crate) fn add_truncated(&mut self, path: Path) {
        if !self.truncated.contains(&path) {
            self.truncated.push(path);
        }
    }

    pub(crate) fn forget_output(&mut self, path: &Path) {
        self.truncated.retain(|other| other != path);
    }

    /// Forgets the files that are no longer open.
    pub(crate) fn retain(
        &mut self,
        has_reader: impl Fn(PipeId) -> bool,
        has_writer: impl Fn(&Path) -> bool,
    ) {
        self.inputs.retain(|pipe, _| has_reader(*pipe));
        self.truncated.retain(has_writer);
    }
}

impl ProgramContext<'_> {
    /// Shows a notice if standard input is a file that has changed since it was opened.
    pub(crate) fn report_changed_input(&mut self) {
        let Source::Pipe(pipe) = self.streams.input else {
            return;
        };
        let unread = self.pipes.unread(pipe);
        let next = &unread[..unread.len().min(COMPARED_BYTES)];
        if let Some((path, size)) = self.pipes.files.input(pipe)
            && let Ok(bytes) = self.files().read(path, &self.user)
            && (bytes.len() != *size
                || !bytes[size.saturating_sub(unread.len())..].starts_with(next))
        {
            self.console.notice_once(
                "The input file changed while it was being read. This lab keeps reading the \
                 original contents, but a real machine might read the new ones.",
            );
        }
    }

    /// Call this after moving, deleting, or replacing `path`. Real streams stay with the original file.
    pub(crate) fn report_replaced_file(&mut self, path: &Path) {
        self.pipes.files.forget_input(path);
        if self.streams.has_sink(&Sink::File(path.clone())) {
            self.report_lost_output();
        }
    }

    pub(super) fn report_lost_output(&mut self) {
        self.console.notice_once(
            "An output file was moved or deleted while it was open. This lab keeps writing to the \
             same path, but a real machine would keep writing to the original file.",
        );
    }

    /// Shows a notice if a program is about to read its own output. `-` means standard input.
    pub(crate) fn report_reading_output(&mut self, file: &str) {
        let path = match (file, self.streams.input) {
            ("-", Source::Pipe(pipe)) if let Some((path, _)) = self.pipes.files.input(pipe) => {
                path.clone()
            }
            _ => self.resolve(file),
        };
        let has_contents = self
            .files()
            .read(&path, &self.user)
            .is_ok_and(|bytes| !bytes.is_empty());
        if has_contents && self.streams.output == Sink::File(path) {
            self.console.notice_once(
                "This command reads its own output file, so it might fail on a real machine.",
            );
        }
    }

    /// Shows a notice if output is already going to `path`, unless both streams append.
    pub(super) fn report_reopened_output(&mut self, path: &Path, appends: bool) {
        let is_current = self.streams.has_sink(&Sink::File(path.clone()));
        if (is_current && !appends) || self.pipes.files.truncated.contains(path) {
            self.console.notice_once(
                "This opens the same output file twice. On a real machine, the two streams would \
                 overwrite each other. Combine them with 2>&1, or use >> for both.",
            );
        }
    }
}
