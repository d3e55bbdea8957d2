//! What's different in a runbook's practice lab, where the learner judges their own work.

use dojo_base::console::{Console, Effect};
use dojo_world::host::World;

use super::Lab;
use crate::course::practice::ID_PREFIX;

impl Lab {
    /// Returns `true` in a runbook's practice lab. It isn't recorded or checked for damage,
    /// [`Input::Check`](super::Input::Check) completes the current step, and every new terminal
    /// starts on the local computer.
    pub fn is_runbook_practice(&self) -> bool {
        let id = self.start.lesson.as_deref();
        self.custom_lesson.is_none() && id.is_some_and(|id| id.starts_with(ID_PREFIX))
    }

    /// Builds the world that the lab started in.
    pub fn starting_world(&self) -> World {
        self.starting_state(self.revision()).world
    }

    /// Completes the current step. This can be undone.
    pub(super) fn check_off(&mut self, console: &mut Console) {
        let Some(step) = self.current_step().cloned() else {
            return;
        };
        self.push_undo(format!("Check off: {}", step.title));
        if let Some(progress) = &mut self.state.progress {
            progress.complete(&step);
        }
        console.emit(Effect::Progress);
    }
}
