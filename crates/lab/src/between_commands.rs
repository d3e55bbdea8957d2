//! Checks the lesson between the commands of a line, a script, or a tool's piped input.

use dojo_base::console::Console;

use super::{Lab, TerminalId, state::State};
use crate::course::Scene;

impl Lab {
    /// Finishes an input that has been passed to terminal `id`, stopping after each command.
    pub(super) fn run_remaining_commands(&mut self, id: TerminalId, console: &mut Console) {
        while self.session(id).is_some_and(|session| session.is_paused()) {
            // Only programs see the real time. Goals have to be the same in a replay.
            self.state.world.real_time = None;
            if let Some(record) = console.record() {
                self.finish_command(record.operator());
            }
            self.unlabel_look_alikes(console);
            self.between_commands(id, console);
            self.state.world.real_time = self.real_time;
            if let Some(session) = self.state.sessions.get_mut(&id) {
                session.resume(&mut self.state.world, console);
            }
        }
        if let Some(session) = self.state.sessions.get_mut(&id) {
            session.pause_between_commands(false);
        }
    }

    /// Runs in a lesson whenever one command has finished and another may follow. The last command
    /// is left to [`Lab::finish_input`].
    ///
    /// A loop can get here thousands of times, so this has to be fast. It must not change the world,
    /// or recorded attempts would replay differently.
    fn between_commands(&mut self, id: TerminalId, console: &Console) {
        self.watch_for_outage();
        let State {
            world,
            sessions,
            progress,
            ..
        } = &mut self.state;
        if let (Some(lesson), Some(progress)) = (&self.lesson, progress)
            && progress.ending.is_none()
        {
            progress.observe_command(lesson, &Scene::new(world, sessions.get(&id)), console);
        }
    }
}
