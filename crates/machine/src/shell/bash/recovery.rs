//! Decides where a script continues after a step stops early.

use dojo_base::{SIMULATOR, reason::Reason};

use super::{Expander, Halt, Mode, Shell, Version, frame::Frame, script::Step};
use crate::kernel::context::ProgramContext;

impl Shell {
    /// Handles a step that couldn't finish. Either reports the error, or starts the substitution
    /// that the step needs and undoes its variable assignments.
    pub(super) fn handle_halt(&mut self, halt: Halt, context: &mut ProgramContext) {
        let changes = std::mem::take(&mut self.bash.undo_log);
        let restarts = halt.restarts_step();
        if !restarts {
            self.warn_about_error_in_stage(context);
        }
        let is_pipe_status_approximate = match halt {
            Halt::Fatal(_) => true,
            Halt::Strict(_) | Halt::BadSubscript(_) => self.bash.exits_on_error(),
            Halt::Uncaught(_) => self.bash.frames.len() > 1,
            _ => false,
        };
        // After an uncaught error, Bash updates `PIPESTATUS` only if 5.2 has to change `$?`.
        let sets_pipe_status = match halt {
            Halt::Uncaught(_) => self.status == 0 && Version::of(context) == Version::V5_2,
            _ => !restarts,
        };
        if sets_pipe_status {
            self.bash.reset_pipe_statuses();
        }
        match halt {
            Halt::NeedsOutput(command) => self.start_substitution(&command, context),
            Halt::NeedsFile(command) => self.start_file_substitution(&command, context),
            Halt::NeedsReader(command) => self.add_reader(&command, context),
            Halt::Strict(message) | Halt::BadSubscript(message) if self.bash.exits_on_error() => {
                self.print_error(&message, context);
                self.warn_about_previous_status(context);
                self.exit_immediately(1, context);
            }
            Halt::Error(message) | Halt::Strict(message) | Halt::BadSubscript(message) => {
                self.print_error(&message, context);
                self.skip_top_level_command(context);
            }
            Halt::Uncaught(message) => {
                self.print_error(&message, context);
                self.warn_about_previous_status(context);
                self.unwind_to_top_level(context);
            }
            Halt::Fatal(message) if self.bash.exits_on_error() || self.postpones_exit(1) => {
                self.print_error(&message, context);
                self.exit_immediately(1, context);
            }
            Halt::Fatal(message) if self.bash.is_interactive() => {
                self.print_error(&message, context);
                self.skip_top_level_command(context);
            }
            Halt::Fatal(message) => {
                self.print_error(&message, context);
                self.exit_on_fatal_error(context);
            }
            Halt::Unsupported(feature) => {
                let reason = format!("{SIMULATOR} doesn't simulate {feature} in Bash.");
                self.abort_with_notice(&reason, context);
            }
            Halt::Bug(feature) => {
                let reason = Version::of(context).describe_bug(&feature);
                self.abort_with_notice(&reason, context);
            }
        }
        self.bash.is_pipe_status_approximate |= is_pipe_status_approximate;
        // The substitution's subshell has its own copy, so it still sees the step's assignments.
        if restarts {
            self.restore_variables(changes, context);
        }
    }

    /// Call this before an error ends a process with status 1. Depending on the error and the version,
    /// real Bash can keep the status of a command that just failed.
    pub(super) fn warn_about_previous_status(&mut self, context: &mut ProgramContext) {
        if self.status > 1 {
            Expander::new(self, context).warn("the exit status after this error");
        }
    }

    /// Shows a warning if a compound command's failed redirection could give a different status.
    /// Real Bash ignores the command's `!`, and doesn't always update `PIPESTATUS`.
    pub(super) fn warn_about_failed_redirection(&mut self, context: &mut ProgramContext) {
        let frame = self.current_frame();
        if matches!(
            frame.script.get(frame.next),
            Some(Step::Not | Step::SetPipeStatus)
        ) {
            Expander::new(self, context).warn("the exit status after this failed redirection");
        }
    }

    pub(super) fn abort_with_notice(&mut self, reason: &str, context: &mut ProgramContext) {
        let notice = format!("{reason} The command wasn't run.");
        context.console.not_simulated(notice);
        context.reject("", Reason::NotSimulated);
        self.abort(1, context);
    }

    /// Prints an error that makes only `command` fail, and returns the exit status. Any other kind
    /// of [`Halt`] is passed on.
    pub(super) fn report_failure(
        &self,
        command: &str,
        halt: Halt,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let message = match halt {
            Halt::Error(message) => message,
            Halt::Strict(message) | Halt::BadSubscript(message) if !self.bash.exits_on_error() => {
                message
            }
            other => return Err(other),
        };
        let separator = if command.is_empty() { "" } else { ": " };
        self.print_error(&format!("{command}{separator}{message}"), context);
        Ok(1)
    }

    /// Skips the rest of the current top-level command, breaking out of any functions and loops. An
    /// error in `eval`, a trap, or a sourced file doesn't affect the script that ran it.
    fn skip_top_level_command(&mut self, context: &mut ProgramContext) {
        match self.bash.frames.iter().rposition(is_nested_script) {
            Some(index) if !matches!(self.bash.mode, Mode::Subshell(_)) => {
                self.skip_command_in_frame(index, context);
            }
            None if self.bash.is_command_string_shell() => {
                self.skip_command_in_frame(0, context);
            }
            _ => self.unwind_to_top_level(context),
        }
    }

    /// Like [`Self::skip_top_level_command`], but also breaks out of nested scripts.
    pub(super) fn unwind_to_top_level(&mut self, context: &mut ProgramContext) {
        if self.is_in_exit_trap() {
            self.leave_exit_trap(context);
        } else if self.bash.runs_command_string || matches!(self.bash.mode, Mode::Subshell(_)) {
            self.abort(1, context);
        } else {
            self.skip_command_in_frame(0, context);
        }
    }

    /// Returns to the frame at `index` and ends its current command with status 1.
    pub(super) fn skip_command_in_frame(&mut self, index: usize, context: &mut ProgramContext) {
        while self.bash.frames.len() > index + 1 {
            self.pop_frame(context);
        }
        self.unwind_error_handling(context);
        self.status = 1;
        self.bash.errexit_applies = false;
        self.bash.substitutions.clear();

        let Some(frame) = self.bash.frames.last_mut() else {
            return;
        };
        let end = frame.script.len();
        frame.next = (frame.next..end)
            .find(|&index| matches!(frame.script[index], Step::Boundary))
            .unwrap_or(end);
        frame.loops.clear();
    }

    /// Abandons every running script and sets the exit status.
    pub(super) fn abort(&mut self, status: i32, context: &mut ProgramContext) {
        while !self.bash.frames.is_empty() {
            self.pop_frame(context);
        }
        self.cancel_command(status);
    }

    /// Forgets the command that's in progress, but leaves the call stack alone.
    pub(super) fn cancel_command(&mut self, status: i32) {
        self.status = status;
        self.bash.pending_read = None;
        self.bash.capture = None;
        self.bash.captures_file = false;
        self.bash.errexit_applies = false;
        self.bash.has_yielded = false;
        self.bash.substitutions.clear();
        self.bash.timers.clear();
    }
}

/// Returns `true` if `frame` runs `eval`, a trap, or a sourced file.
pub(crate) fn is_nested_script(frame: &Frame) -> bool {
    frame.source.is_some() || frame.line_offset.is_some()
}
