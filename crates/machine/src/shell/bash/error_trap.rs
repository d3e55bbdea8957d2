//! Decides whether a failure triggers the `ERR` trap.
//!
//! Bash avoids starting a process when it can reuse a subshell's, and a subshell that's been
//! replaced can't run its trap. The simple cases are simulated, and the others get a warning.

use super::{
    Expander, Shell, Version,
    script::{Script, Step},
    subshells::SubshellKind,
};
use crate::{kernel::context::ProgramContext, shell::redirection::Redirection};

impl Shell {
    /// Returns `true` if there's an `ERR` trap. An empty one doesn't count.
    pub(super) fn has_error_trap(&self) -> bool {
        self.bash.traps.get("ERR").is_some_and(|it| !it.is_empty())
    }

    /// Removes and returns the `ERR` trap, unless it's empty.
    pub(super) fn take_error_trap(&mut self) -> Option<String> {
        if !self.has_error_trap() {
            return None;
        }
        self.bash.traps.remove("ERR")
    }

    /// Returns the `ERR` trap, if the last command can trigger it.
    pub(super) fn error_trap(&self) -> Option<String> {
        let command = self.bash.traps.get("ERR")?;
        let was_set_during_call = self.bash.frames.last()?.predates_error_trap;
        // A pipeline triggers the trap as a whole, so its stages don't.
        let is_stage = matches!(
            self.bash.subshell_kind,
            Some(SubshellKind::SimpleStage | SubshellKind::CompoundStage)
        ) && matches!(
            self.only_step(),
            Some(Step::Command(_) | Step::Subshell(..))
        );
        (!self.is_in_error_or_signal_trap() && !was_set_during_call && !is_stage)
            .then(|| command.clone())
    }

    /// Removes the trap if the program that's about to start replaces the subshell, as in
    /// `(program)`.
    pub(super) fn drop_error_trap_if_replaced(&mut self) {
        if self.bash.subshell_kind == Some(SubshellKind::Parentheses) && self.only_step().is_some()
        {
            self.bash.traps.remove("ERR");
        }
    }

    /// Shows a warning if real Bash might skip or repeat the trap for the command that just failed.
    pub(super) fn warn_about_error_trap_count(&mut self, context: &mut ProgramContext) {
        if !self.has_error_trap() {
            return;
        }
        let Some(frame) = self.bash.frames.last() else {
            return;
        };
        let Some([name, ..]) = frame.last_command().map(|command| &*command.words) else {
            return;
        };
        let is_4_2 = Version::of(context) == Version::V4_2;
        let might_differ = if frame.used_command_built_in {
            // Bash 4.2 runs the trap for both `command` and whatever it started.
            is_4_2 || self.only_step().is_some()
        } else {
            // In Bash 4.2, the last line of `$(...)` or `bash -c` can replace the shell.
            let is_last = self.bash.frames.len() == 1
                && matches!(frame.script.get(frame.next..), Some([Step::Boundary]));
            let is_text = self.is_substitution() || self.bash.is_command_string_shell();
            is_4_2 && is_last && is_text && !self.runs_in_shell(name) && !self.is_in_condition()
        };
        if might_differ {
            Expander::new(self, context).warn("how many times this command triggers the ERR trap");
        }
    }

    /// Shows a warning if the body of `(...)` is a single `!` command or another subshell. Bash
    /// merges the two, which changes how failures are handled.
    pub(super) fn warn_about_merged_subshell(
        &mut self,
        script: &[Step],
        context: &mut ProgramContext,
    ) {
        let is_negated = matches!(script, [Step::Negation(end), ..] if *end == script.len());
        let (runs_script, is_single_command) = match script {
            [_, Step::Command(command), Step::Not] if let Some(name) = command.words.first() => (
                matches!(name.as_str(), "." | "eval" | "source"),
                !self.bash.functions.contains_key(name)
                    && !name.contains('$')
                    && !command.words.iter().any(|word| word.contains(['(', '`'])),
            ),
            _ => (false, false),
        };
        let can_exit_early = runs_script || (self.bash.exits_on_error() && !is_single_command);
        if is_negated && can_exit_early && !self.is_in_condition() {
            Expander::new(self, context).warn("set -e in ( ! … )");
        }
        let is_merged = is_negated || matches!(script, [Step::Line(_), Step::Subshell(..)]);
        if is_merged && self.bash.has_option('E') && self.has_error_trap() {
            Expander::new(self, context).warn("the ERR trap in ( (…) ) or ( ! … )");
        }
    }

    /// Shows a warning if the trap is for a pipeline whose line number real Bash counts differently.
    pub(super) fn warn_about_pipeline_line(&mut self, context: &mut ProgramContext) {
        let is_simple = |stage: &Script| match &**stage {
            [Step::Command(command)] => !command
                .redirections
                .iter()
                .any(|it| matches!(it, Redirection::HereDocument { .. })),
            _ => false,
        };
        if let Some(Step::Pipeline(stages)) = self.current_frame().last_step()
            && !stages.iter().all(is_simple)
        {
            Expander::new(self, context)
                .warn("$LINENO for a pipeline with a compound command or here-document");
        }
    }

    /// Returns the current step if it's the only thing that this shell runs.
    fn only_step(&self) -> Option<&Step> {
        match self.bash.frames.as_slice() {
            [frame] if frame.script.len() == 1 => frame.script.first(),
            _ => None,
        }
    }
}
