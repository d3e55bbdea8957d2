//! `Show me`: starts, continues and stops a demonstration.

use super::{Demonstration, END_OF_INPUT, Model, NoteKind, Terminal};
use crate::{
    course,
    lab::{Input, TerminalId},
};

/// Shown where only the learner can type the next line.
const YOUR_TURN: &str = "Your turn. \"Show me\" doesn't know your password, so replace the placeholder in angle \
    brackets with the password you chose.";

/// Shown where only the learner can answer a hidden prompt.
const YOUR_ENTRY: &str =
    "Your turn. Enter the password or passphrase you chose, and \"Show me\" will continue.";

/// Shown where the whole solution was typed and the goal was not reached.
const NOT_REACHED: &str = "\"Show me\" couldn't complete this step. Check the terminal output, then try again, get a \
    hint, or undo your last few commands.";

impl Model {
    pub(super) fn start_demonstration(&mut self, id: TerminalId) {
        let Some(step) = self.current_step() else {
            return;
        };
        let (demonstration, title) = (Demonstration::new(id, step), step.title.clone());
        self.notes.remove_passing();
        if self.explain_no_way(id) {
            return;
        }
        self.demonstration = Some(demonstration);
        self.notes.add(NoteKind::Demonstrating(title));
        self.terminal_requests += 1;
    }

    /// Returns true where no line in this terminal leads further, and says what does. That may be another terminal.
    fn explain_no_way(&mut self, id: TerminalId) -> bool {
        let Some(situation) = self
            .lab
            .situation(id)
            .filter(|situation| situation.way.is_empty())
        else {
            return false;
        };
        let text = self.lab.filled(&situation.text, id);
        self.notes.add(NoteKind::NoWay(text));
        true
    }

    /// Goes on with a demonstration that has waited for the learner's entry in this terminal.
    pub(super) fn resume_demonstration(&mut self, id: TerminalId) {
        self.demonstration = self.paused.take().filter(|paused| paused.terminal == id);
    }

    /// Stops the demonstration and removes its note.
    pub(super) fn stop_demonstration(&mut self) {
        if self.demonstration.take().is_some() {
            self.notes
                .remove(|kind| matches!(kind, NoteKind::Demonstrating(_)));
        }
    }

    /// Enters the line of this number. The learner did not write it, so it does not join the history.
    pub(super) fn enter_demonstrated(&mut self, micros: u64, number: u64) {
        let Some(current) = self
            .demonstration
            .as_mut()
            .filter(|current| current.number == number)
        else {
            return;
        };
        let (id, Some(line)) = (current.terminal, current.line.take()) else {
            return;
        };
        self.with_terminal(id, Terminal::note_entered);
        let input = if &*line == END_OF_INPUT {
            Input::EndOfInput
        } else {
            Input::Show(line.to_string())
        };
        self.apply(micros, id, input);
    }

    /// Takes up the next line when the terminal asks for one.
    pub(super) fn continue_demonstration(&mut self) {
        let Some(current) = &mut self.demonstration else {
            return;
        };
        let (id, home) = (current.terminal, current.home);
        let waits = self
            .terminals
            .iter()
            .any(|terminal| terminal.id == id && terminal.screen.prompt().is_some());
        if current.line.is_some() || !waits {
            return;
        }
        // The answers of the solution are left out after that, because no program waits for them.
        if self.lab.asks_own_passphrase(id) && current.number > 0 {
            return self.leave_entry_to_learner(id);
        }
        let Some(marked) = self.lab.guided_line(home, &mut current.guide) else {
            return self.end_demonstration(home);
        };
        let Some((id, line)) = self.lab_mut().place_line(home, &marked) else {
            return self.continue_demonstration();
        };
        self.show_terminal(id);
        if line == course::YOURS {
            return self.leave_entry_to_learner(id);
        }
        if line.contains(course::YOURS) {
            return self.leave_line_to_learner(id, line.to_owned());
        }
        if let Some(current) = &mut self.demonstration {
            (current.terminal, current.line, current.number) =
                (id, Some(line.into()), current.number + 1);
        }
    }

    /// Waits until the learner has answered a hidden prompt.
    fn leave_entry_to_learner(&mut self, terminal: TerminalId) {
        self.paused = self.demonstration.clone().map(|current| Demonstration {
            terminal,
            ..current
        });
        self.stop_demonstration();
        self.terminal_requests += 1;
        self.notes.notify(YOUR_ENTRY);
    }

    /// Puts a line with a password that only the learner knows into the input, and stops.
    fn leave_line_to_learner(&mut self, id: TerminalId, line: String) {
        self.stop_demonstration();
        self.terminal_requests += 1;
        self.with_terminal(id, |terminal| terminal.put(line));
        self.notes.notify(YOUR_TURN);
    }

    /// Stops after the last line, and says so where the goal was not reached.
    fn end_demonstration(&mut self, id: TerminalId) {
        let demonstrated = self
            .demonstration
            .as_ref()
            .map(|current| current.guide.step().to_owned());
        self.stop_demonstration();
        self.terminal_requests += 1;
        if self.current_step().map(|step| &step.id) != demonstrated.as_ref() {
            return;
        }
        if self.lab.waits_for_word(id) {
            self.apply(self.micros, id, Input::Check);
        } else if !self.explain_no_way(id) {
            self.notes.notify(NOT_REACHED);
        }
    }
}
