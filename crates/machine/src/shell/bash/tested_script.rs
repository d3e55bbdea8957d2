//! Error handling inside an `eval` or `source` whose exit status is tested, as in
//! `source lib || exit`.
//!
//! Bash suspends `set -e` and the `ERR` trap there and restores them afterward. The simulator
//! treats the script as part of the condition instead, and warns when that could change the result.

use super::{Expander, Shell, Version, interpreter::Frame, recovery::is_nested_script};
use crate::kernel::context::ProgramContext;

impl Shell {
    pub(super) fn is_in_tested_script(&self) -> bool {
        let frames = &self.bash.frames;
        self.bash.is_parent_in_tested_script
            || frames
                .iter()
                .rposition(is_nested_script)
                .is_some_and(|index| index > 0 && self.has_condition_in(&frames[..index]))
    }

    /// Shows a warning if the shell is in a tested script.
    pub(super) fn warn_in_tested_script(&mut self, context: &mut ProgramContext) {
        if self.is_in_tested_script() {
            Expander::new(self, context)
                .warn("set -e and the ERR trap when eval or source is part of a condition");
        }
    }

    /// Records that `set -e` or `set +e` is about to run.
    pub(super) fn track_errexit_change(&mut self, enables: bool, context: &mut ProgramContext) {
        // Bash 5.2 keeps the option suspended even if it's set again, except in a substitution.
        if Version::of(context) == Version::V5_2 && !self.is_substitution() {
            return;
        }
        if enables {
            self.bash.has_resumed_error_handling |= self.is_in_tested_script();
        } else if self.bash.has_option('e') {
            self.warn_in_tested_script(context);
        }
    }

    /// Records that `trap` is about to list or change the `ERR` trap.
    pub(super) fn track_error_trap_use(&mut self, context: &mut ProgramContext) {
        let caller_has_trap = self
            .bash
            .frames
            .iter()
            .any(|it| it.saved_error_trap.is_some());
        if caller_has_trap
            || self.bash.traps.contains_key("ERR")
            || self.bash.parent_traps.contains_key("ERR")
        {
            self.warn_in_tested_script(context);
        }
        self.bash.has_resumed_error_handling |= self.is_in_tested_script();
    }

    /// Shows a warning if real Bash might handle the current failure because the tested script
    /// turned on `set -e` or set an `ERR` trap.
    pub(super) fn warn_about_ignored_failure(&mut self, context: &mut ProgramContext) {
        let frames = &self.bash.frames;
        let start = frames.iter().rposition(is_nested_script).unwrap_or(0);
        if self.bash.has_resumed_error_handling
            && !frames[start..].iter().any(Frame::is_in_condition)
        {
            self.warn_in_tested_script(context);
        }
    }
}
