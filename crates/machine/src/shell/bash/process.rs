//! A shell's process ID and the signals that reach it through its children.

use dojo_base::console::Console;
use serde::{Deserialize, Serialize};

use super::{Mode, Shell, script::Step, warn};
use crate::{
    kernel::{context::ProgramContext, run::BROKEN_PIPE},
    system::{
        flavour::Flavour,
        running::{LOGIN_SHELL_PID, SESSION_PID},
    },
};

/// Child shells are numbered from here, above the machine's other processes.
const FIRST_CHILD_ID: u32 = 20_000;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ProcessState {
    /// The values of `$$` and `$PPID`, unless this is the login shell or one of its subshells.
    ids: Option<(u32, u32)>,
    /// Whether a subshell started this shell. Subshells have no IDs here, so `$PPID` might be wrong.
    pub has_subshell_parent: bool,
    /// Only older saves have this. Loading moves it to the shell's process.
    #[serde(skip_serializing)]
    was_interrupted: bool,
    /// Whether the last program started was the external version of a built-in, like `/bin/echo`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    bypasses_built_in: bool,
    /// Whether the shell has a `SIGPIPE` to handle.
    has_broken_pipe: bool,
    /// The exit status for the signal that's killing the shell. The `EXIT` trap can't change it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signal_status: Option<i32>,
}

impl Shell {
    pub(crate) fn process_id(&self) -> u32 {
        self.bash.process.ids.map_or(LOGIN_SHELL_PID, |(id, _)| id)
    }

    pub(super) fn parent_process_id(&self) -> u32 {
        self.bash.process.ids.map_or(SESSION_PID, |(_, id)| id)
    }

    /// Gives a new shell its own `$RANDOM` sequence and, unless it's a subshell, its own `$$`.
    /// `number` is unique within the session.
    pub(crate) fn start_process(&mut self, number: u32, parent: &Self) {
        let is_exec = parent.bash.subshell_kind.is_none()
            && parent
                .bash
                .frames
                .last()
                .is_some_and(|frame| matches!(*frame.script, [Step::Exit]));
        let process = &mut self.bash.process;
        process.signal_status = None;
        match self.bash.mode {
            Mode::Subshell(_) => {}
            _ if is_exec => process.ids = parent.bash.process.ids,
            _ => process.ids = Some((FIRST_CHILD_ID.saturating_add(number), parent.process_id())),
        }
        process.has_subshell_parent |=
            self.bash.subshell_kind.is_none() && parent.bash.subshell_kind.is_some();
        if parent.ignores_broken_pipe() {
            self.bash
                .parent_traps
                .insert("SIGPIPE".to_owned(), String::new());
        }
        // Squaring keeps consecutive shells from getting evenly spaced values.
        self.bash.random ^= u64::from(number).pow(2) << 20;
    }

    pub(crate) fn is_interactive_bash(&self) -> bool {
        self.flavour() == Flavour::Linux && self.bash.is_interactive()
    }

    /// Returns `true` if a signal could trigger one of the shell's traps.
    pub(crate) fn has_cleanup_trap(&self) -> bool {
        self.bash
            .traps
            .keys()
            .any(|name| name == "EXIT" || name.starts_with("SIG"))
    }

    pub(crate) fn is_subshell(&self) -> bool {
        self.bash.subshell_kind.is_some()
    }

    pub(crate) fn mark_pipe_status_approximate(&mut self) {
        self.bash.is_pipe_status_approximate = true;
    }

    pub(crate) fn has_running_loop(&self) -> bool {
        self.bash.frames.iter().any(|frame| !frame.loops.is_empty())
    }

    /// Returns `false` if the shell is certain to have nothing to run after its current command.
    pub(crate) fn might_run_more(&self) -> bool {
        !self.cmd.tasks.is_empty()
            || self.has_cleanup_trap()
            || (self.steps_left()).any(|step| !matches!(step, Step::Boundary | Step::Exit))
    }

    /// Returns `true` if the shell's line or script has another command after the current one.
    pub(crate) fn has_commands_left(&self) -> bool {
        let is_command = |step: &Step| {
            matches!(
                step,
                Step::Command(_)
                    | Step::Pipeline(_)
                    | Step::Subshell(..)
                    | Step::Group(..)
                    | Step::Repeat
            )
        };
        self.cmd.has_commands_left()
            || (self.has_cleanup_trap() && !self.bash.is_interactive())
            || self.steps_left().any(is_command)
    }

    fn steps_left(&self) -> impl Iterator<Item = &Step> {
        let frames = self.bash.frames.iter();
        frames.flat_map(|frame| frame.script.iter().skip(frame.next))
    }

    /// Returns the file name of the script that this shell was started for. A subshell has none.
    pub(crate) fn own_script(&self) -> Option<&str> {
        match &self.bash.mode {
            Mode::Script(path) if !self.bash.runs_command_string => path.rsplit('/').next(),
            _ => None,
        }
    }

    /// Returns the file names of the shell's own script and any that it's sourcing.
    pub(crate) fn running_scripts(&self) -> impl Iterator<Item = &str> {
        let frames = self.bash.frames.iter();
        let sourced = frames.filter_map(|frame| frame.source.as_ref()?.rsplit('/').next());
        sourced.chain(self.own_script())
    }

    pub(crate) fn take_saved_interrupt(&mut self) -> bool {
        std::mem::take(&mut self.bash.process.was_interrupted)
    }

    /// Records the expanded name of the command that the shell is starting.
    pub(super) fn record_launch(&mut self, command: &str) {
        self.bash.process.bypasses_built_in = command
            .rsplit_once('/')
            .is_some_and(|(_, name)| Self::is_shell_built_in(name));
    }

    /// Returns `true` if the shell started its child program `name` as a built-in.
    pub(crate) fn is_running_built_in(&self, name: &str) -> bool {
        !self.bash.process.bypasses_built_in && Self::is_shell_built_in(name)
    }

    pub(crate) fn receive_sigpipe(&mut self) {
        self.bash.process.has_broken_pipe = true;
    }

    /// Shows a warning if a real child of this shell would get a write error instead of `SIGPIPE`.
    pub(crate) fn warn_about_ignored_sigpipe(&self, console: &mut Console) {
        if self.ignores_broken_pipe() {
            warn("the PIPE trap", console);
        }
    }

    /// Handles `SIGPIPE` if one of the shell's built-ins has written to a closed pipe.
    pub(super) fn handle_failed_write(&mut self, context: &mut ProgramContext) {
        self.bash.process.has_broken_pipe |= std::mem::take(&mut context.broken_pipe);
        if context.launch.is_some() || !std::mem::take(&mut self.bash.process.has_broken_pipe) {
            return;
        }
        if self.bash.traps.contains_key("SIGPIPE") || self.ignores_broken_pipe() {
            warn("the PIPE trap", context.console);
            self.status = 1;
        } else if self.bash.is_interactive() {
            warn(
                "how a closed pipe can end an interactive shell",
                context.console,
            );
            self.abort(BROKEN_PIPE, context);
        } else {
            self.exit_on_signal(BROKEN_PIPE, context);
        }
    }

    fn ignores_broken_pipe(&self) -> bool {
        let trap = self
            .bash
            .traps
            .get("SIGPIPE")
            .or(self.bash.parent_traps.get("SIGPIPE"));
        trap.is_some_and(String::is_empty)
    }
}
