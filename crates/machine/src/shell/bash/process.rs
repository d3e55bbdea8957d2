//! A shell's process ID and the signals that reach it through its children.

use serde::{Deserialize, Serialize};

use super::{Expander, Mode, Shell};
use crate::kernel::{
    context::ProgramContext,
    run::{BROKEN_PIPE, INTERRUPTED},
};

const LOGIN_ID: u32 = 3347;
const LOGIN_PARENT_ID: u32 = 3186;

/// Child shells are numbered from here, above the machine's other processes.
const FIRST_CHILD_ID: u32 = 20_000;

/// How many writes to a closed pipe are ignored if no program runs between them. Real built-ins are
/// fast enough that `{ echo a; echo b; } | head -1` finishes before the pipe closes.
const QUICK_WRITES_MAX: u32 = 200;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ProcessState {
    /// The values of `$$` and `$PPID`, unless this is the login shell or one of its subshells.
    ids: Option<(u32, u32)>,
    /// Whether Ctrl-C was pressed while the current children were running.
    was_interrupted: bool,
    /// How many more failed writes to ignore, or `None` if no built-in has written to a pipe yet.
    quick_writes_left: Option<u32>,
    has_broken_pipe: bool,
}

impl Shell {
    pub(crate) fn process_id(&self) -> u32 {
        self.bash.process.ids.map_or(LOGIN_ID, |(id, _)| id)
    }

    pub(super) fn parent_process_id(&self) -> u32 {
        self.bash.process.ids.map_or(LOGIN_PARENT_ID, |(_, id)| id)
    }

    /// Gives a new shell its own `$RANDOM` sequence and, unless it's a subshell, its own `$$`.
    /// `number` is unique within the session.
    pub(crate) fn start_process(&mut self, number: u32, parent_id: u32) {
        let ids = match self.bash.mode {
            Mode::Subshell(_) => self.bash.process.ids,
            _ => Some((FIRST_CHILD_ID.saturating_add(number), parent_id)),
        };
        self.bash.process = ProcessState {
            ids,
            ..ProcessState::default()
        };
        self.bash.random ^= u64::from(number).pow(2) << 20;
    }

    pub(crate) fn record_interrupt(&mut self) {
        self.bash.process.was_interrupted = true;
    }

    /// Records that the child `name` exited while this shell's output was a pipe. Built-ins such as
    /// `echo` run as children here, but their `SIGPIPE` belongs to the shell.
    pub(crate) fn record_piped_child(
        &mut self,
        name: &str,
        shares_output: bool,
        has_failed_write: bool,
    ) {
        let process = &mut self.bash.process;
        let left = process.quick_writes_left;
        match name {
            "echo" | "printf" | "pwd" if shares_output && has_failed_write => {
                process.has_broken_pipe = left == Some(0);
                process.quick_writes_left =
                    Some(left.unwrap_or(QUICK_WRITES_MAX).saturating_sub(1));
            }
            "echo" | "printf" | "pwd" if shares_output => {
                process.quick_writes_left = Some(QUICK_WRITES_MAX);
            }
            _ if Self::is_shell_built_in(name) => {}
            _ => process.quick_writes_left = left.map(|_| 0),
        }
    }

    /// Acts on any signal that arrived while the children, which exited with `status`, were running.
    pub(super) fn handle_signals(&mut self, status: i32, context: &mut ProgramContext) {
        let was_interrupted = std::mem::take(&mut self.bash.process.was_interrupted);
        let has_broken_pipe = std::mem::take(&mut self.bash.process.has_broken_pipe);
        let traps_pipe = self.bash.traps.contains_key("SIGPIPE")
            || self
                .bash
                .parent_traps
                .get("SIGPIPE")
                .is_some_and(String::is_empty);
        if was_interrupted && status == INTERRUPTED {
            self.interrupt(context);
        } else if has_broken_pipe && traps_pipe {
            Expander::new(self, context).warn("the PIPE trap");
            self.status = 1;
        } else if has_broken_pipe {
            self.abort(BROKEN_PIPE, context);
        }
    }
}
