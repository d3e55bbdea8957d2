//! Unblocks writers, closes pipes, and delivers `SIGPIPE`.
//!
//! A reader that exits early races with its writer. Here the writer gets a grace period: the pipe
//! stays open until it fills up, the session goes idle, or [`LATE_WRITES_MAX`] is reached. A write
//! during that period is called a late write. It might have failed on a real machine, so it gets a
//! warning if the learner could tell the difference.

use dojo_base::{console::Console, program::Waiting};

use super::Session;
use crate::{
    World,
    kernel::{
        output::{BLOCK_SIZE, PendingOutput},
        process::{PendingEvent, Process, ProcessId},
        run::BROKEN_PIPE,
        streams::{PipeId, PipeRole, Sink, Source},
    },
    shell::Shell,
};

/// Ends the grace period for a loop that would take too long to fill its pipe.
const LATE_WRITES_MAX: u32 = 200;

const EARLY_EXIT_NOTICE: &str = "A command exited before reading all of its input. On a real \
    machine, timing determines how far the commands writing to it get before they stop with \
    status 141.";

impl Session {
    /// Closes the pipes that are no longer needed, and signals the writers blocked on them.
    pub(super) fn update_pipes(&mut self, console: &mut Console) {
        self.unblock_parents();
        for pipe in self.pipes.open_ids().collect::<Vec<_>>() {
            if !self.processes.has_reader(pipe) && !self.extend_grace_period(pipe) {
                self.pipes.close(pipe);
            }
        }
        self.pipes
            .release_paths(|pipe| self.processes.has_writer(pipe));
        self.pipes.files.retain(
            |pipe| self.processes.has_reader(pipe),
            |path| self.processes.has_sink(&Sink::File(path.clone())),
        );

        let failed: Vec<_> = self
            .processes
            .iter()
            .filter(|process| {
                process
                    .output
                    .blocked_on
                    .iter()
                    .any(|pipe| !self.pipes.is_open(*pipe))
            })
            .map(|process| process.id)
            .collect();
        for id in failed {
            // Unlike Bash, a program keeps working after the write that should have blocked it.
            if self
                .processes
                .get(id)
                .is_some_and(|it| it.as_bash().is_none() && it.has_side_effects())
            {
                self.report_race(console);
            }
            self.send_sigpipe(id, console);
        }
    }

    /// Completes the writes of processes that the scheduler skips because they have children.
    fn unblock_parents(&mut self) {
        for index in 0..self.processes.0.len() {
            let process = &self.processes.0[index];
            if process.output.is_blocked() && self.processes.has_children(process.id) {
                let blocked_on = &mut self.processes.0[index].output.blocked_on;
                blocked_on.retain(|pipe| self.pipes.blocks_writers(*pipe));
            }
        }
    }

    pub(super) fn can_finish_write(&self, process: &Process, world: &dyn World) -> bool {
        process
            .output
            .blocked_on
            .iter()
            .all(|pipe| !self.pipes.blocks_writers(*pipe) || self.awaits_end_of_line(*pipe, world))
    }

    pub(super) fn finish_write(&mut self, id: ProcessId, console: &mut Console) {
        if let Some(index) = self.processes.index(id) {
            for pipe in std::mem::take(&mut self.processes.0[index].output.blocked_on) {
                self.record_write(pipe, console);
            }
        }
    }

    /// Marks a pipe that has no reader as abandoned. Returns `false` if it should close now
    /// instead.
    fn extend_grace_period(&mut self, pipe: PipeId) -> bool {
        let late_writes = match self.pipes.role(pipe) {
            // Filling the pipe with random bytes would be slow, and would end the same way.
            Some(PipeRole::Pipeline) if self.is_endless_random_stream(pipe) => return false,
            Some(PipeRole::Pipeline) => 0,
            Some(PipeRole::Abandoned { late_writes }) => late_writes,
            _ => return false,
        };
        self.pipes
            .set_role(pipe, PipeRole::Abandoned { late_writes });
        late_writes < LATE_WRITES_MAX
            && !self.pipes.blocks_writers(pipe)
            && self.processes.has_writer(pipe)
    }

    fn is_endless_random_stream(&self, pipe: PipeId) -> bool {
        let upstream = self.upstream_of(pipe);
        let is_endless = |process: &&Process| match process.streams.input {
            Source::Pipe(input) => {
                self.pipes.is_random(input) && matches!(process.program.name(), "cat" | "tr")
            }
            Source::Terminal => false,
        };
        upstream.iter().any(is_endless)
            && upstream
                .iter()
                .all(|it| !it.has_side_effects() && !it.is_exiting())
    }

    /// Counts a write to `pipe` if it's late, and warns if a failure could have skipped other work.
    pub(super) fn record_write(&mut self, pipe: PipeId, console: &mut Console) {
        let Some(PipeRole::Abandoned { late_writes }) = self.pipes.role(pipe) else {
            return;
        };
        let upstream = self.upstream_of(pipe);
        // Each block that a filter passes on can take a loop thousands of writes to produce.
        let is_filtered_loop = self.pipes.unread(pipe).len() >= BLOCK_SIZE
            && upstream
                .iter()
                .any(|it| !it.writes_to(pipe) && it.as_bash().is_some_and(Shell::has_running_loop));
        let late_writes = if is_filtered_loop {
            LATE_WRITES_MAX
        } else {
            late_writes.saturating_add(1)
        };
        if late_writes >= LATE_WRITES_MAX || upstream.into_iter().any(Process::has_side_effects) {
            self.report_race(console);
        }
        self.pipes
            .set_role(pipe, PipeRole::Abandoned { late_writes });
    }

    fn report_race(&mut self, console: &mut Console) {
        if !std::mem::replace(&mut self.has_reported_race, true) {
            console.notice(EARLY_EXIT_NOTICE);
        }
    }

    /// Returns the processes whose output reaches `pipe`, directly or through other processes.
    fn upstream_of(&self, pipe: PipeId) -> Vec<&Process> {
        let mut remaining: Vec<_> = self.processes.iter().collect();
        let mut upstream = Vec::new();
        let mut pipes = vec![pipe];
        while let Some(pipe) = pipes.pop() {
            for writer in remaining.extract_if(.., |process| process.writes_to(pipe)) {
                if let Source::Pipe(input) = writer.streams.input {
                    pipes.push(input);
                }
                upstream.push(writer);
            }
        }
        upstream
    }

    /// Passes the exit status of a pipeline stage other than the last one to its shell.
    pub(super) fn record_stage_status(
        &mut self,
        stage: &Process,
        status: i32,
        console: &mut Console,
    ) {
        let later_stages = self
            .processes
            .iter()
            .filter(|it| it.parent == stage.parent && it.id > stage.id);
        let has_late_writes = later_stages
            .chain([stage])
            .any(|it| match it.streams.output {
                Sink::Pipe(pipe) => self.pipes.has_late_writes(pipe),
                _ => false,
            });
        let Some(shell) = stage.parent.and_then(|id| self.processes.bash_mut(id)) else {
            return;
        };
        shell.record_stage_status(stage.id, status);
        if status != BROKEN_PIPE && has_late_writes {
            shell.mark_pipe_status_approximate();
            if shell.has_pipefail() {
                self.report_race(console);
            }
        }
    }

    /// Stops a process whose write failed. Bash handles the signal itself, so that it can run
    /// traps.
    pub(super) fn send_sigpipe(&mut self, id: ProcessId, console: &mut Console) {
        let Some(index) = self.processes.index(id) else {
            return;
        };
        let process = &mut self.processes.0[index];
        process.output = PendingOutput::default();
        let parent = process.parent;
        if !process.is_exiting()
            && let Some(shell) = self.processes.bash_mut(id)
        {
            return shell.receive_sigpipe();
        }

        // Built-ins such as `echo` run as children here, but their signal belongs to the shell.
        if self.processes.is_built_in(id)
            && let Some(shell) = parent.and_then(|id| self.processes.bash_mut(id))
        {
            shell.receive_sigpipe();
        } else if let Some(shell) = self.processes.shell_of(id) {
            shell.warn_about_ignored_sigpipe(console);
        }
        self.queue_event(id, PendingEvent::Exiting(BROKEN_PIPE));
    }

    /// Returns `true` if a process can't take anything from `pipe` until it gets a newline.
    fn awaits_end_of_line(&self, pipe: PipeId, world: &dyn World) -> bool {
        let has_line_reader = self.processes.iter().any(|process| {
            process.streams.input == Source::Pipe(pipe)
                && process.pending_event.is_none()
                && matches!(self.waiting_of(process.id, world), Some(Waiting::Line(_)))
        });
        has_line_reader && !self.pipes.unread(pipe).contains(&b'\n')
    }
}
