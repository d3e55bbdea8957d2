//! What happens when a command fails or Ctrl-C is pressed: `set -e` and traps.

use super::{
    Expander, Shell, Version, frame::Frame, interpreter::Flow, script::Step,
    subshells::SubshellKind,
};
use crate::kernel::context::ProgramContext;

impl Shell {
    pub(super) fn set_trap(&mut self, name: String, command: &str, context: &mut ProgramContext) {
        let can_skip = matches!(
            self.bash.subshell_kind,
            Some(
                SubshellKind::ProcessSubstitution
                    | SubshellKind::SimpleStage
                    | SubshellKind::CompoundStage
            )
        );
        if name == "EXIT" && can_skip && Version::of(context) == Version::V4_2 {
            Expander::new(self, context)
                .warn("how Bash 4.2 can skip an EXIT trap in this kind of subshell");
        }
        self.bash.traps.insert(name, command.to_owned());
    }

    /// Runs the `ERR` trap and applies `set -e` if the last command failed outside of a condition.
    /// Returns `None` if there's nothing to do.
    pub(super) fn handle_failure(&mut self, context: &mut ProgramContext) -> Option<Flow> {
        let applies = std::mem::take(&mut self.bash.errexit_applies);
        if !applies || self.status == 0 || self.defers_failure(context) {
            return None;
        }
        self.warn_about_error_trap_count(context);
        if self.is_status_tested() {
            self.warn_about_tested_command(context);
            return None;
        }

        let Some(command) = self.error_trap() else {
            return self
                .bash
                .exits_on_error()
                .then(|| self.exit_on_error(context));
        };
        if command.contains("LINENO") {
            self.warn_about_pipeline_line(context);
        }
        self.start_trap(&command, Some(Step::ExitOnError), context);
        Some(Flow::Continue)
    }

    /// Returns `true` if the current command's failure can't trigger `set -e` or the `ERR` trap.
    pub(super) fn is_status_tested(&self) -> bool {
        self.is_in_condition() || self.bash.frames.last().is_some_and(Frame::is_negated)
    }

    /// Returns `true` if the current command is part of a condition (`if`, `while`, `&&`, `||`, or
    /// `!`). That carries over to functions and subshells, but not to traps, `eval`, or `source`.
    pub(super) fn is_in_condition(&self) -> bool {
        let frames = &self.bash.frames;
        let start = frames
            .iter()
            .rposition(|frame| frame.is_trap || frame.ignores_outer_condition);
        // Inside a tested substitution, traps, `eval`, and `source` also inherit the condition.
        let inherits = start.is_none() || self.is_substitution();
        (inherits && self.bash.is_in_condition)
            || frames[start.unwrap_or(0)..]
                .iter()
                .any(Frame::is_in_condition)
    }

    pub(super) fn is_in_error_or_signal_trap(&self) -> bool {
        // With `set -e`, a finished `ERR` trap's frame stays on the stack during the `EXIT` trap.
        let is_running = |frame: &Frame| frame.is_trap && !frame.is_exit_trap() && frame.next == 0;
        self.bash.frames.iter().any(is_running)
    }

    /// Returns the status for `exit` or `return` without an argument. That's normally `$?`. Inside
    /// a trap that matches `predicate`, it's the value that `$?` had before the trap started.
    pub(super) fn implicit_status(
        &mut self,
        predicate: fn(&Frame) -> bool,
        context: &mut ProgramContext,
    ) -> i32 {
        if self
            .bash
            .status_before_parent_trap
            .is_some_and(|status| status != self.status)
        {
            Expander::new(self, context)
                .warn("exit or return without a status in a trap's subshell");
        }
        self.status_before_trap(predicate).unwrap_or(self.status)
    }

    /// Returns the value that `$?` had before the innermost running trap that satisfies
    /// `predicate`.
    pub(super) fn status_before_trap(&self, predicate: fn(&Frame) -> bool) -> Option<i32> {
        let frame = self.bash.frames.iter().rfind(|frame| predicate(frame))?;
        frame.status_before_trap()
    }

    /// Runs `command`, then restores `$?` and runs the step `then`.
    pub(super) fn start_trap(
        &mut self,
        command: &str,
        then: Option<Step>,
        context: &mut ProgramContext,
    ) {
        let line = self.bash.frames.last().map_or(1, |frame| frame.line);
        let steps = [Step::SetStatus(self.status)].into_iter().chain(then);
        let mut frame = Frame::new(steps.collect());
        frame.is_trap = true;
        frame
            .saved_pipe_statuses
            .clone_from(&self.bash.pipe_statuses);
        frame.line = line;
        self.bash.frames.push(frame);
        self.bash.errexit_applies = false;
        self.load_script_at_current_line(command, context);
    }
}
