//! Handles Ctrl-C, including the `INT` trap.

use super::{Expander, Frame, PendingRead, Shell, Version, script::Step};
use crate::kernel::{
    context::ProgramContext,
    run::INTERRUPTED,
    streams::{Sink, Streams},
};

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
        if status == INTERRUPTED || self.catches_interrupt() {
            self.interrupt(context);
        } else if self.bash.pipe_statuses.contains(&INTERRUPTED) {
            Expander::new(self, context)
                .warn("what happens when Ctrl-C stops only part of a pipeline");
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
        self.exit_on_signal(INTERRUPTED, context);
        self.bash.is_pipe_status_approximate = true;
    }

    /// Returns the behavior to name in a warning, if real Bash might handle Ctrl-C differently now.
    fn find_approximation(&self, context: &ProgramContext) -> Option<&'static str> {
        let bash = &self.bash;
        let has_process_substitution = bash
            .frames
            .last()
            .is_some_and(|frame| !frame.process_pipes.is_empty());
        if bash.frames.iter().any(|frame| frame.is_trap) {
            Some("Ctrl-C while a trap is running")
        } else if !bash.timers.is_empty() {
            Some("the output of time after Ctrl-C")
        } else if has_process_substitution && !bash.substitutions.is_empty() {
            Some("reading from <(…) before its command finishes")
        } else if bash.is_interactive() {
            self.find_prompt_approximation(Version::of(context))
        } else {
            self.find_script_approximation(&context.streams)
        }
    }

    fn find_script_approximation(&self, streams: &Streams) -> Option<&'static str> {
        let bash = &self.bash;
        if !self.catches_interrupt() && !bash.traps.contains_key("EXIT") {
            return None;
        }
        let is_reading_with_variables = matches!(&bash.frames[..], [.., caller, last]
            if last.is_reading && caller.last_command().is_some_and(|it| !it.assignments.is_empty()));
        let is_piped = [&streams.output, &streams.errors]
            .iter()
            .any(|sink| matches!(sink, Sink::Pipe(_)));
        if is_piped {
            Some("a trap that writes to a pipe after Ctrl-C")
        } else if !bash.substitutions.is_empty() {
            Some("a trap that runs after Ctrl-C interrupts $(…)")
        } else if is_reading_with_variables {
            Some("how a trap inherits the variables that were set for read")
        } else {
            None
        }
    }

    fn find_prompt_approximation(&self, version: Version) -> Option<&'static str> {
        let bash = &self.bash;
        let next_step = bash
            .frames
            .last()
            .and_then(|frame| frame.script.get(frame.next));
        let is_assigning = !bash.substitutions.is_empty()
            && matches!(next_step, Some(Step::Command(it)) if !it.assignments.is_empty());

        if bash.traps.contains_key("SIGINT") || bash.traps.contains_key("ERR") {
            Some("how Ctrl-C triggers traps at the prompt")
        } else if bash.exits_on_error() && !bash.frames.is_empty() {
            Some("how Ctrl-C can close a shell that has set -e on")
        } else if is_assigning
            || bash
                .pending_read
                .as_ref()
                .is_some_and(PendingRead::is_mapfile)
        {
            Some("how Bash stores a partial value after Ctrl-C")
        } else if version == Version::V4_2
            && (bash.has_yielded || matches!(next_step, Some(Step::Not)))
        {
            Some("the exit status of this interrupted command")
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
        // The trap runs before `read` fails, so it sees the previous command's status.
        let fail_read = self
            .bash
            .pending_read
            .take()
            .map(|_| Step::SetStatus(INTERRUPTED));
        self.bash.has_yielded = false;

        // After the trap, `set -e` and the `ERR` trap still apply to the interrupted command.
        let check =
            (context.was_interrupted && !self.is_status_tested()).then_some(Step::CheckStatus);
        let notice = Step::Notice(RESUMED_NOTICE.to_owned());
        let steps = [Some(notice), fail_read, check].into_iter().flatten();
        let mut after_trap = Frame::new(steps.collect());
        after_trap.line = self.bash.frames.last().map_or(1, |frame| frame.line);
        self.bash.frames.push(after_trap);
        self.start_trap(command, None, context);
    }
}

/// Shows the notice that follows an `INT` trap if the trap jumped past it, as `break` does. `frame`
/// has just been removed from the call stack.
pub(crate) fn report_skipped_notice(frame: &Frame, context: &mut ProgramContext) {
    if frame.next == 0
        && let Some(Step::Notice(text)) = frame.script.first()
    {
        context.console.notice_once(text);
    }
}
