//! Prints the lab's output and the coach's notices.

use dojo_base::console::Effect;

use super::Shell;
use crate::{
    failure::Failure,
    interactive::coach,
    terminal::screen::{self, Waiting},
};

impl Shell<'_> {
    pub(super) fn print_introduction(&mut self) {
        let width = screen::prose_width();
        print_notices(
            &self
                .coach
                .introduction(&self.lab.borrow(), self.terminal, width),
        );
    }

    /// Prints the output in `effects` and any lesson progress. Opens the text editor if the lab
    /// requests an edit.
    pub(super) fn print(&mut self, effects: &[Effect]) -> Result<Waiting, Failure> {
        let width = screen::prose_width();
        let waiting = self.screen.print_effects(effects, |effect| {
            if let Effect::Coach(id) = effect {
                print_notices(&coach::note(&self.lab.borrow(), self.terminal, id, width));
            }
        })?;
        if self.screen.is_terminal() && self.lab().prompt(self.terminal).is_some() {
            print_notices(&self.coach.volunteer(&self.lab.borrow(), width));
        }
        print_notices(
            &self
                .coach
                .after_input(&self.lab.borrow(), self.terminal, width),
        );

        if let Some(Effect::Edit(editing)) = effects.last() {
            let effects = self.edit_file(editing.clone())?;
            return self.print(&effects);
        }
        Ok(waiting)
    }

    /// Prints `lines` as a notice and returns the effects that redisplay the current prompt.
    pub(super) fn print_and_resume(&self, lines: Vec<String>) -> Vec<Effect> {
        print_notices(&lines);
        self.lab().resume(self.terminal)
    }
}

pub(super) fn print_notices(lines: &[String]) {
    screen::print_notice(&lines.join("\n"));
}
