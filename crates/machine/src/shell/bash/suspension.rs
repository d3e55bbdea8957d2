//! Suspends `set -e` and the `ERR` trap during an `eval`, `source`, or `command` that's part of a
//! condition, as in `source lib || exit`.
//!
//! The commands that these built-ins run don't count as part of the condition, so a script that sets
//! its own trap still triggers it.

use serde::{Deserialize, Serialize};

use super::{Expander, Shell, Version};
use crate::kernel::context::ProgramContext;

/// The settings to restore when the built-in ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Suspension {
    had_errexit: bool,
    was_errexit_suspended: bool,
    pub error_trap: Option<String>,
}

impl Shell {
    /// Suspends error handling if the command that's about to run needs it.
    pub(super) fn suspend_error_handling(&mut self, command: &str, version: Version) {
        if !matches!(command, "." | "command" | "eval" | "source")
            || self.is_simple_stage()
            || !self.is_in_condition()
        {
            return;
        }
        self.current_frame().suspension = Some(Suspension {
            had_errexit: self.bash.has_option('e'),
            was_errexit_suspended: self.bash.is_errexit_suspended,
            error_trap: self.take_error_trap(),
        });
        match version {
            // The script can turn the option back on.
            Version::V4_2 => self.bash.set_option('e', false),
            Version::V5_2 => self.bash.is_errexit_suspended = true,
        }
    }

    /// Restores whatever the current frame's last command suspended.
    pub(super) fn restore_error_handling(&mut self, context: &ProgramContext) {
        let frame = self.bash.frames.last_mut();
        let Some(suspension) = frame.and_then(|frame| frame.suspension.take()) else {
            return;
        };
        self.bash.is_errexit_suspended = suspension.was_errexit_suspended;
        if suspension.had_errexit && Version::of(context) == Version::V4_2 {
            self.bash.set_option('e', true);
        }
        if let Some(command) = suspension.error_trap {
            self.bash.traps.insert("ERR".to_owned(), command);
        }
    }

    /// Like [`Self::restore_error_handling`], for a built-in that `return` or an error cut short.
    /// Real Bash can then undo a change to `set -e`, so that case gets a warning.
    pub(super) fn unwind_error_handling(&mut self, context: &mut ProgramContext) {
        let frame = self.bash.frames.last();
        let Some(suspension) = frame.and_then(|frame| frame.suspension.as_ref()) else {
            return;
        };
        let had_errexit = suspension.had_errexit;
        self.restore_error_handling(context);
        if self.bash.has_option('e') != had_errexit {
            Expander::new(self, context)
                .warn("changes to set -e in an eval or source that ends early");
        }
    }

    /// Shows a warning if `command` just failed in a condition with `set -e` in effect. Real Bash can
    /// exit, because whatever `command` ran isn't part of the condition.
    pub(super) fn warn_about_tested_command(&mut self, context: &mut ProgramContext) {
        let used_command = self
            .bash
            .frames
            .last()
            .is_some_and(|frame| frame.used_command_built_in);
        if used_command && self.bash.exits_on_error() && !self.is_simple_stage() {
            Expander::new(self, context).warn("how set -e applies to this use of command");
        }
    }

    /// Returns `true` if a running built-in has suspended `set -e` or an `ERR` trap.
    pub(super) fn has_suspended_error_handling(&self) -> bool {
        let mut suspensions = self.bash.frames.iter().flat_map(|frame| &frame.suspension);
        suspensions.any(|it| it.had_errexit || it.error_trap.is_some() || self.bash.has_option('e'))
    }
}
