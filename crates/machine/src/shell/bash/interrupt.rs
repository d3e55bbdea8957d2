//! Handles Ctrl-C, including the `INT` trap.

use super::{Expander, Frame, PendingRead, Shell, Version, script::Step};
use crate::kernel::{context::ProgramContext, run::INTERRUPTED, streams::Sink};

const RESUMED_NOTICE: &str = "The INT trap didn't exit, so real Bash might continue differently \
    from here. If the script keeps running, press Ctrl-C again to stop it.";

impl Shell {
    /// Returns `true` if this is a script that runs a trap on Ctrl-C instead of being killed.
    pub(crate) fn catches_interrupt(&self) -> bool {
        !self.bash.is_interactive() && self.bash.traps.contains_key("SIGINT")
    }

    pub(crate) fn remove_interrupt_trap(&mut self) {
        self.bash.traps.remove("SIGINT");
    }

    /// Handles a Ctrl-C that arrived while this shell was waiting for its children.
    pub(super) fn interrupt_after_children(&mut self, status: i32, context: &mut ProgramContext) {
        if status == INTERRUPTED
            || self.catches_interrupt()
            || self.bash.pipe_statuses.contains(&INTERRUPTED)
        {
            self.interrupt(context);
        }
    }

    pub(super) fn interrupt(&mut self, context: &mut ProgramContext) {
        if let Some(behavior) = self.find_approximation(context) {
            Expander::new(self, context).warn(behavior);
        }
        if self.catches_interrupt()
            && let Some(command) = self.bash.traps.get("SIGINT").cloned()
        {
            return self.start_interrupt_trap(&command, context);
        }
        self.abort(INTERRUPTED, context);
        self.bash.is_pipe_status_approximate = true;
    }

    /// Returns the behavior to name in a warning, if real Bash might handle Ctrl-C differently now.
    fn find_approximation(&self, context: &ProgramContext) -> Option<&'static str> {
        let bash = &self.bash;
        let has_trap = |name| bash.traps.contains_key(name);
        let command = bash
            .frames
            .last()
            .and_then(|frame| frame.script.get(frame.next));
        let is_assigning = !bash.substitutions.is_empty()
            && matches!(command, Some(Step::Command(it)) if !it.assignments.is_empty());

        if bash.frames.iter().any(|frame| frame.is_trap) {
            Some("Ctrl-C while a trap is running")
        } else if !bash.timers.is_empty() {
            Some("the output of time after Ctrl-C")
        } else if !bash.is_interactive() {
            let is_piped = matches!(context.streams.output, Sink::Pipe(_));
            (is_piped && (has_trap("SIGINT") || has_trap("EXIT")))
                .then_some("traps after Ctrl-C closes a script's output pipe")
        } else if has_trap("SIGINT") || has_trap("ERR") {
            Some("how Ctrl-C triggers traps at the prompt")
        } else if is_assigning
            || bash
                .pending_read
                .as_ref()
                .is_some_and(PendingRead::is_mapfile)
        {
            Some("how Bash stores a partial value after Ctrl-C")
        } else if bash.has_yielded && Version::of(context) == Version::V4_2 {
            Some("the exit status of this interrupted loop")
        } else {
            None
        }
    }

    fn start_interrupt_trap(&mut self, command: &str, context: &mut ProgramContext) {
        // The trap can't run in the middle of a command's expansions, so give up on that command.
        if !self.bash.substitutions.is_empty() {
            let status = self.status;
            self.skip_command_in_frame(self.bash.frames.len().saturating_sub(1), context);
            self.status = status;
        }
        if self.bash.pending_read.take().is_some() {
            self.status = INTERRUPTED;
        }
        self.bash.has_yielded = false;

        // After the trap, `set -e` and the `ERR` trap still apply to the interrupted command.
        let check =
            (context.was_interrupted && !self.is_status_tested()).then_some(Step::CheckStatus);
        let notice = Step::Notice(RESUMED_NOTICE.to_owned());
        let mut after_trap = Frame::new([notice].into_iter().chain(check).collect());
        after_trap.line = self.bash.frames.last().map_or(1, |frame| frame.line);
        self.bash.frames.push(after_trap);
        self.start_trap(command, None, context);
    }
}
