//! Lets the simulator inspect the world between the commands of a line or script.
//!
//! A pause keeps the scheduler's next action and remaining budget, so the session does exactly the
//! same work for each input whether or not it pauses.

use dojo_base::console::Console;

use super::{Session, budget::Budget, scheduler::Action};
use crate::{
    World,
    kernel::process::{PendingEvent, Process, ProcessId},
    shell::Shell,
};

/// Where the scheduler stopped. A pause ends within the same input, so it's never saved.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Pause {
    /// The shell or tool that's about to continue.
    pub process: ProcessId,
    pub action: Action,
    pub budget: Budget,
}

impl Session {
    /// Sets whether the session pauses between commands. While it does, follow each input with calls
    /// to [`Self::resume`] until [`Self::is_paused`] returns `false`.
    pub fn pause_between_commands(&mut self, pauses: bool) {
        self.pauses = pauses;
    }

    /// Returns `true` if one command has finished and the next is waiting for [`Self::resume`].
    pub fn is_paused(&self) -> bool {
        self.pause.is_some()
    }

    /// Returns `true` if a Bash loop is running.
    pub fn is_in_loop(&self) -> bool {
        self.processes.shells().any(Shell::has_running_loop)
    }

    /// Continues until the next pause or the end of the input. Does nothing unless paused.
    pub fn resume(&mut self, world: &mut dyn World, console: &mut Console) {
        if let Some(pause) = self.pause.take() {
            self.perform(pause.process, pause.action, world, console);
            self.run_within(pause.budget, world, console);
        }
    }
}

/// Returns `true` if `action` moves a shell on to another command, or gives a tool more of its
/// piped input.
pub(super) fn is_between_commands(process: &Process, action: Action, world: &dyn World) -> bool {
    match (action, process.program.as_shell()) {
        (Action::DeliverPending, Some(shell)) => {
            matches!(process.pending_event, Some(PendingEvent::ChildrenExited(_)))
                && shell.might_run_more()
        }
        (Action::ReadLine | Action::EndInput, None) => process.program.is_from(world.extension()),
        _ => false,
    }
}
