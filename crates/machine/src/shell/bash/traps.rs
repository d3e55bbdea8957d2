//! What happens when a command fails, Ctrl-C is pressed, or the shell exits: `set -e` and traps.

use super::{
    Expander, Mode, Shell, Version,
    interpreter::{Flow, Frame},
    script::Step,
};
use crate::kernel::{context::ProgramContext, run::INTERRUPTED};

const INTERACTIVE_ERREXIT: &str = "A real shell would exit here, because a command failed while \
    set -e is on. This one stays open. Run set +e to turn the option off.";

impl Shell {
    /// Runs the `ERR` trap and applies `set -e` if the last command failed outside of a condition.
    /// Returns `None` if there's nothing to do.
    pub(super) fn handle_failure(&mut self, context: &mut ProgramContext) -> Option<Flow> {
        let applies = std::mem::take(&mut self.bash.errexit_applies);
        if !applies || self.status == 0 || self.is_status_tested() {
            return None;
        }

        let exits = self.bash.has_option('e');
        if let Some(command) = self.error_trap() {
            let exit = (exits && !self.bash.is_interactive()).then_some(Step::ExitOnError);
            self.start_trap(&command, exit, context);
            Some(Flow::Continue)
        } else if exits && self.bash.is_interactive() {
            context.console.notice(INTERACTIVE_ERREXIT);
            self.abort(self.status, context);
            Some(Flow::Continue)
        } else {
            exits.then(|| self.exit_on_error(context))
        }
    }

    /// Exits because of `set -e`. Unlike `exit`, this hides local variables from the `EXIT` trap,
    /// except in a subshell or in a script file that Bash 4.2 runs.
    pub(super) fn exit_on_error(&mut self, context: &mut ProgramContext) -> Flow {
        let is_subshell = matches!(self.bash.mode, Mode::Subshell(_));
        let is_4_2 = Version::of(context) == Version::V4_2;
        if is_4_2 && self.bash.is_compound_subshell && self.status > 1 {
            Expander::new(self, context)
                .warn("how Bash 4.2 changes a subshell's exit status to 1 with set -e");
        }
        let is_bash_4_file = is_4_2 && !self.bash.runs_command_string;
        if !is_subshell && !is_bash_4_file {
            self.drop_local_variables(context);
        }
        Flow::Exit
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
        if self.bash.frames.iter().any(Frame::is_exit_trap) {
            self.leave_exit_trap(context);
        } else if self.bash.is_command_string_shell() {
            self.abort(127, context);
        } else {
            self.abort(1, context);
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
    pub(super) fn exit_immediately(&mut self, context: &mut ProgramContext) {
        if self.bash.is_interactive() {
            context.console.notice(INTERACTIVE_ERREXIT);
            return self.abort(1, context);
        }
        self.status = 1;
        self.bash.errexit_applies = false;
        if !self.start_exit_trap_in_place(context) {
            self.bash.frames.push(Frame::new([Step::Exit].into()));
        }
    }

    /// Returns `true` if the current command is part of a condition (`if`, `while`, `&&`, `||`, or
    /// `!`), where `set -e` and the `ERR` trap don't apply.
    pub(super) fn is_status_tested(&self) -> bool {
        let frames = &self.bash.frames;
        self.bash.is_in_condition
            || frames.iter().any(Frame::is_in_condition)
            || frames.last().is_some_and(Frame::is_negated)
    }

    /// Returns the `ERR` trap, unless a trap is already running.
    fn error_trap(&self) -> Option<String> {
        let command = self.bash.traps.get("ERR")?;
        let is_in_trap = self.bash.frames.iter().any(|frame| frame.is_trap);
        (!is_in_trap).then(|| command.clone())
    }

    /// Starts the `EXIT` trap, if there is one. The shell exits once the trap has run.
    pub(super) fn start_exit_trap(&mut self, context: &mut ProgramContext) -> bool {
        if self.bash.is_command_string_shell() && Version::of(context) == Version::V4_2 {
            self.drop_local_variables(context);
        }
        self.start_exit_trap_in_place(context)
    }

    /// Like [`Self::start_exit_trap`], but the trap always sees the current local variables.
    fn start_exit_trap_in_place(&mut self, context: &mut ProgramContext) -> bool {
        let Some(command) = self.bash.traps.remove("EXIT") else {
            return false;
        };
        // This trap counts `LINENO` from its own first line. `bash -c` has left its loops by now.
        let has_left_loops = self.bash.is_command_string_shell();
        for frame in &mut self.bash.frames {
            frame.line = 1;
            if has_left_loops {
                frame.loops.clear();
            }
        }
        self.start_trap(&command, Some(Step::Exit), context);
        true
    }

    /// Handles Ctrl-C. A script that traps `INT` continues after running the trap.
    pub(super) fn interrupt(&mut self, context: &mut ProgramContext) {
        // A trap that ignores Ctrl-C would leave the learner with no way to stop a loop, so it
        // applies only once.
        let trap = (!self.bash.is_interactive()).then(|| self.bash.traps.remove("SIGINT"));
        match trap.flatten() {
            Some(command) if self.bash.substitutions.is_empty() => {
                self.status = INTERRUPTED;
                self.bash.pending_read = None;
                self.bash.has_yielded = false;
                self.start_trap(&command, None, context);
            }
            _ => self.abort(INTERRUPTED, context),
        }
    }

    /// Returns the status for `exit` or `return` without an argument. That's `$?`, except in a trap that
    /// satisfies `is_wanted`, whose own commands don't count.
    pub(super) fn implicit_status(
        &mut self,
        is_wanted: fn(&Frame) -> bool,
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
        self.status_before_trap(is_wanted).unwrap_or(self.status)
    }

    /// Returns the value that `$?` had before the innermost running trap that satisfies `is_wanted`.
    pub(super) fn status_before_trap(&self, is_wanted: fn(&Frame) -> bool) -> Option<i32> {
        let frame = self.bash.frames.iter().rfind(|frame| is_wanted(frame))?;
        match frame.script.first() {
            Some(Step::SetStatus(status)) => Some(*status),
            _ => None,
        }
    }

    /// Runs `command`, then restores `$?` and runs the step `then`.
    fn start_trap(&mut self, command: &str, then: Option<Step>, context: &mut ProgramContext) {
        let line = self.bash.frames.last().map_or(1, |frame| frame.line);
        let steps = [Step::SetStatus(self.status)].into_iter().chain(then);
        let mut frame = Frame::new(steps.collect());
        frame.is_trap = true;
        frame.line = line;
        self.bash.frames.push(frame);
        self.bash.errexit_applies = false;
        self.load_script_at_current_line(command, context);
    }
}
