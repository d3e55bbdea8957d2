//! Decides which process runs first when several are ready.
//!
//! The order imitates real timing. Bash runs built-ins much faster than a program can start, so
//! `{ echo a; echo b; } | head -1` writes both lines before `head` reads any. After that, the later
//! stages of a pipeline go first, so a reader exits as early as a real one could.

use super::{Session, scheduler::Action};
use crate::kernel::{
    process::{PendingEvent, Process},
    streams::{PipeId, Sink, Source},
};

/// How far built-ins can get ahead of the program that reads their output.
const HEAD_START_LINES: usize = 100;
const HEAD_START_BYTES: usize = 4096;

impl Session {
    /// Returns the processes that aren't waiting for children, in pipeline order.
    pub(super) fn ordered_leaves(&self) -> Vec<&Process> {
        let mut leaves = Vec::new();
        let mut stack: Vec<_> = self.processes.iter().take(1).collect();
        while let Some(process) = stack.pop() {
            if !self.processes.has_children(process.id) {
                leaves.push(process);
            }
            stack.extend(
                self.processes
                    .iter()
                    .rev()
                    .filter(|it| it.parent == Some(process.id)),
            );
        }
        leaves
    }

    /// Picks one of the `ready` processes, which must be in pipeline order. Commands in `>(...)` go
    /// first, so that their output stays in step with the script's.
    pub(super) fn pick<'a>(
        &self,
        mut ready: Vec<(&'a Process, Action)>,
    ) -> Option<(&'a Process, Action)> {
        let is_in_background =
            |(process, _): &(&Process, Action)| self.processes.is_in_background(process.id);
        if ready.iter().any(is_in_background) {
            ready.retain(is_in_background);
        }
        ready
            .iter()
            .find(|(process, action)| self.is_quick(process, *action))
            .or(ready.last())
            .copied()
    }

    /// Returns `true` if a real process would normally finish `action` before its reader reacts.
    fn is_quick(&self, process: &Process, action: Action) -> bool {
        if matches!(action, Action::Turn | Action::Refill | Action::FinishWrite) {
            return false;
        }
        let outputs: Vec<_> = self
            .processes
            .lineage(process.id)
            .filter_map(|it| match it.streams.output {
                Sink::Pipe(pipe) => Some(pipe),
                _ => None,
            })
            .filter(|pipe| self.pipes.is_pipeline(*pipe))
            .collect();
        let is_quick_step = match (process.as_bash(), &process.pending_event) {
            // Forking takes long enough for a reader to act on earlier output.
            (Some(shell), Some(PendingEvent::Started(_))) => {
                shell.is_subshell()
                    && outputs
                        .iter()
                        .all(|pipe| self.pipes.unread(*pipe).is_empty())
            }
            (Some(_), _) => !process.is_exiting(),
            (None, _) => self.processes.is_built_in(process.id),
        };
        is_quick_step
            && outputs
                .first()
                .is_none_or(|pipe| self.has_head_start(*pipe))
    }

    /// Returns `true` if the reader of `pipe` is still starting, and its writer isn't too far
    /// ahead.
    fn has_head_start(&self, pipe: PipeId) -> bool {
        let unread = self.pipes.unread(pipe);
        let is_reader_starting = self.processes.iter().any(|process| {
            process.streams.input == Source::Pipe(pipe)
                && matches!(process.pending_event, Some(PendingEvent::Started(_)))
        });
        is_reader_starting
            && unread.len() <= HEAD_START_BYTES
            && unread.iter().filter(|byte| **byte == b'\n').count() <= HEAD_START_LINES
    }
}
