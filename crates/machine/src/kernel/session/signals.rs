//! Delivers Ctrl-C, and shows notices where other signals are only approximated.

use dojo_base::{
    console::Console,
    program::{Event, Waiting},
};

use super::Session;
use crate::{
    kernel::{
        process::{PendingEvent, Process, ProcessId},
        program::Program,
        run::INTERRUPTED,
    },
    shell::Shell,
    world::World,
};

const LOST_OUTPUT_NOTICE: &str = "Stopping this command discarded buffered output, as it would on \
    a real machine. Most programs write to pipes and files in 4 KiB blocks unless you use an \
    option such as grep --line-buffered.";

impl Session {
    /// Sends Ctrl-C to every process that isn't waiting for children.
    pub fn interrupt(&mut self, world: &mut dyn World, console: &mut Console) {
        let ids: Vec<_> = self.processes.leaves().map(|process| process.id).collect();
        if self.has_trapped_interrupt {
            self.override_handlers(world, console);
        }
        self.has_trapped_interrupt |= self.processes.shells().any(Shell::catches_interrupt)
            || self.find_interrupt_catcher().is_some();

        for id in ids {
            self.processes.interrupt_ancestors(id);
            self.discard_pending_output(id, world, console);
            if self.processes.get(id).is_some_and(Process::is_exiting) {
                self.queue_event(id, PendingEvent::Exiting(INTERRUPTED));
            } else {
                self.step(id, Event::Interrupt, world, console);
            }
        }
        // A program without its state can't keep waiting for its children either.
        while let Some((id, _)) = { self.unsaved_programs().next() } {
            self.processes.interrupt_ancestors(id);
            self.exit(id, INTERRUPTED, world, console);
        }
        self.run(world, console);
    }

    /// Drops the unfinished writes of process `id` and its descendants, which are being stopped.
    pub(super) fn discard_pending_output(
        &mut self,
        id: ProcessId,
        world: &dyn World,
        console: &mut Console,
    ) {
        let children: Vec<_> = self.processes.children(id).map(|child| child.id).collect();
        for child in children {
            self.discard_pending_output(child, world, console);
        }

        let is_idle = self.waiting_of(id, world) == Some(Waiting::Input);
        let Some(index) = self.processes.index(id) else {
            return;
        };
        let output = std::mem::take(&mut self.processes.0[index].output);
        for pipe in &output.blocked_on {
            self.pipes.cancel_write(*pipe);
        }
        if is_idle && output.has_buffered_bytes() {
            console.notice_once(LOST_OUTPUT_NOTICE);
        }
    }

    /// Keeps processes from catching the second Ctrl-C in a row. There's no job control, so the
    /// learner would have no other way to stop a loop around one of them.
    fn override_handlers(&mut self, world: &dyn World, console: &mut Console) {
        for process in &mut self.processes.0 {
            if let Program::Shell(shell) = &mut process.program
                && shell.catches_interrupt()
            {
                shell.remove_interrupt_trap();
                console.notice_once("In this lab, a second Ctrl-C skips the INT trap.");
            }
        }
        while let Some(id) = self.find_interrupt_catcher() {
            self.processes.interrupt_ancestors(id);
            self.exit(id, INTERRUPTED, world, console);
            console
                .notice_once("In this lab, a second Ctrl-C also cancels the remaining commands.");
        }
    }

    /// Finds a program that would keep a loop running by exiting successfully on Ctrl-C, as `watch`
    /// does.
    fn find_interrupt_catcher(&self) -> Option<ProcessId> {
        self.processes
            .iter()
            .filter(|process| {
                self.processes
                    .lineage(process.id)
                    .filter_map(|it| it.program.as_shell())
                    .any(Shell::has_running_loop)
            })
            .find(|process| process.program.interactive().status_on_interrupt() == Some(0))
            .map(|process| process.id)
    }

    /// Shows a notice if removing process `id` also removes a script that has cleanup to do, as
    /// happens when `timeout` expires.
    pub(super) fn report_skipped_traps(&self, id: ProcessId, console: &mut Console) {
        for child in self.processes.children(id) {
            if child
                .program
                .as_shell()
                .is_some_and(Shell::has_cleanup_trap)
            {
                console.notice_once(
                    "This lab stopped a script without running its traps. Depending on the signal, \
                     real Bash might run them or keep going.",
                );
            }
            self.report_skipped_traps(child.id, console);
        }
    }
}
