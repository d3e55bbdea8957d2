//! Ends the shell and starts its `EXIT` trap. What that trap sees depends on why the shell is exiting.

use super::{
    Expander, Mode, Shell, Version, frame::Frame, interpreter::Flow, recovery::is_nested_script,
    script::Step, subshells::SubshellKind,
};
use crate::kernel::context::ProgramContext;

const INTERACTIVE_ERREXIT: &str = "A real shell would exit here, because a command failed while \
    set -e is on. This one stays open. Run set +e to turn the option off.";

impl Shell {
    /// Exits because of `set -e`. Unlike `exit`, this can end the running functions before the `EXIT`
    /// trap starts.
    pub(super) fn exit_on_error(&mut self, context: &mut ProgramContext) -> Flow {
        if self.bash.is_interactive() || self.postpones_exit(self.status) {
            self.exit_immediately(self.status, context);
            return Flow::Continue;
        }
        let is_compound = matches!(
            self.bash.subshell_kind,
            Some(SubshellKind::Parentheses | SubshellKind::CompoundStage)
        );
        if Version::of(context) == Version::V5_2 {
            self.leave_redirected_call(context);
            if !matches!(self.bash.mode, Mode::Subshell(_)) {
                self.drop_local_variables(context);
            }
        } else if is_compound && self.status > 1 {
            Expander::new(self, context)
                .warn("how Bash 4.2 changes a subshell's exit status to 1 with set -e");
        }
        if self.is_script_stage() && self.status > 1 {
            Expander::new(self, context).warn("the exit status of eval or source in a pipeline");
        }
        Flow::Exit
    }

    /// Ends the innermost function or built-in that has redirections, so they don't apply to the `EXIT`
    /// trap. A redirected group or loop doesn't count.
    fn leave_redirected_call(&mut self, context: &mut ProgramContext) {
        let frames = &self.bash.frames;
        // This happens only if what failed was a simple command.
        let failed = frames
            .iter()
            .rfind(|frame| !frame.is_trap)
            .and_then(Frame::last_command);
        let index = frames.array_windows().rposition(|[caller, callee]| {
            !callee.is_trap
                && caller
                    .last_command()
                    .is_some_and(|call| !call.redirections.is_empty())
        });
        if let Some(index) = index
            && failed.is_some()
            && self.bash.traps.contains_key("EXIT")
        {
            while self.bash.frames.len() > index + 1 {
                self.pop_frame(context);
            }
        }
    }

    /// Shows a warning if the `EXIT` trap's output could go elsewhere in real Bash, which undoes only
    /// some of the active redirections.
    fn warn_if_exit_trap_is_redirected(&mut self, context: &mut ProgramContext) {
        let current = &context.streams;
        let mut saved = self
            .bash
            .frames
            .iter()
            .flat_map(|frame| &frame.saved_streams);
        if self.bash.traps.contains_key("EXIT")
            && saved.any(|it| it.output != current.output || it.errors != current.errors)
        {
            Expander::new(self, context).warn("which redirections apply to this EXIT trap");
        }
    }

    /// Shows a warning if a pipeline stage failed to expand its words. At that point, a real stage
    /// still has its parent's `EXIT` trap.
    pub(super) fn warn_about_error_in_stage(&mut self, context: &mut ProgramContext) {
        if self.is_simple_stage()
            && self.bash.is_expanding_words
            && self.bash.parent_traps.contains_key("EXIT")
        {
            Expander::new(self, context)
                .warn("how an error in a pipeline can run the EXIT trap twice");
        }
    }

    fn drop_local_variables(&mut self, context: &ProgramContext) {
        let frames = self.bash.frames.iter_mut();
        let shadowed = frames
            .flat_map(|frame| std::mem::take(&mut frame.saved_variables))
            .collect();
        self.restore_variables(shadowed, context);
    }

    /// Ends the script after an error such as an unbound variable. In the `EXIT` trap, the script
    /// keeps its exit status.
    pub(super) fn exit_on_fatal_error(&mut self, context: &mut ProgramContext) {
        if self.bash.frames.iter().any(is_nested_script) {
            self.warn_if_exit_trap_is_redirected(context);
        }
        if self.is_in_exit_trap() {
            self.leave_exit_trap(context);
        } else if self.bash.is_command_string_shell() {
            self.abort(127, context);
        } else {
            self.abort(1, context);
        }
    }

    /// Handles a signal that has no trap. A script runs its `EXIT` trap without leaving its functions
    /// or undoing its redirections. An interactive shell returns to its prompt.
    pub(super) fn exit_on_signal(&mut self, status: i32, context: &mut ProgramContext) {
        if self.bash.is_interactive() {
            return self.abort(status, context);
        }
        // Real Bash also rejects `return` in the trap's subshells, which don't know about the signal here.
        if self
            .bash
            .traps
            .get("EXIT")
            .is_some_and(|it| it.contains("return"))
        {
            Expander::new(self, context).warn("return in an EXIT trap after a signal");
        }
        self.bash.process.signal_status = Some(status);
        self.cancel_command(status);
        if !self.start_exit_trap_in_place(context) {
            self.abort(status, context);
        }
    }

    /// Skips the rest of the running `EXIT` trap. The shell exits with the status it had before.
    pub(super) fn leave_exit_trap(&mut self, context: &mut ProgramContext) {
        while !self.current_frame().is_exit_trap() {
            self.pop_frame(context);
        }
        self.bash.errexit_applies = false;
    }

    /// Applies `set -e` without running the `ERR` trap or checking for a condition.
    pub(super) fn exit_immediately(&mut self, status: i32, context: &mut ProgramContext) {
        if self.bash.is_interactive() || self.postpones_exit(status) {
            if !self.record_exit(status, context) {
                context.console.notice(INTERACTIVE_ERREXIT);
            }
            return self.abort(status, context);
        }
        self.status = status;
        self.bash.errexit_applies = false;
        if !self.start_exit_trap_in_place(context) {
            self.bash.frames.push(Frame::new([Step::Exit].into()));
        }
    }

    pub(super) fn is_in_exit_trap(&self) -> bool {
        self.bash.frames.iter().any(Frame::is_exit_trap)
    }

    /// Starts the `EXIT` trap, if there is one. The shell exits once the trap has run.
    pub(super) fn start_exit_trap(&mut self, context: &mut ProgramContext) -> bool {
        if self.bash.is_command_string_shell() || self.is_substitution() {
            self.warn_if_exit_trap_is_redirected(context);
        }
        if self.bash.is_command_string_shell() && Version::of(context) == Version::V4_2 {
            self.drop_local_variables(context);
        }
        self.start_exit_trap_in_place(context)
    }

    /// Like [`Self::start_exit_trap`], but the trap always sees the current local variables.
    fn start_exit_trap_in_place(&mut self, context: &mut ProgramContext) -> bool {
        if self.is_in_exit_trap() {
            return false;
        }
        let Some(command) = self.bash.traps.remove("EXIT") else {
            return false;
        };
        // These shells can restore the callers' error handling before they run the trap.
        let can_unwind = self.is_substitution() || self.bash.is_command_string_shell();
        let hides_error_trap = self
            .bash
            .frames
            .iter()
            .any(|frame| frame.saved_error_trap.is_some());
        if can_unwind && (hides_error_trap || self.has_suspended_error_handling()) {
            Expander::new(self, context).warn("what happens if a command in this EXIT trap fails");
        }
        // This trap counts `LINENO` from its own first line. `bash -c` has left its loops by now, and
        // so has a shell that got a fatal signal.
        let has_left_loops =
            self.bash.is_command_string_shell() || self.bash.process.signal_status.is_some();
        for frame in &mut self.bash.frames {
            frame.line = 1;
            if has_left_loops {
                frame.loops.clear();
            }
        }
        self.start_trap(&command, Some(Step::Exit), context);
        true
    }
}
