//! Starts, advances, and stops a **Show me** demonstration.

use dojo_lab::{Input, TerminalId, course};

use super::{Demonstration, END_OF_INPUT, Model, NoteKind, Terminal};

const FILL_IN_PASSWORD: &str = "Your turn. \"Show me\" doesn't know your password, so replace the \
    placeholder in angle brackets with the password you chose.";

const ENTER_PASSWORD: &str =
    "Your turn. Enter the password or passphrase you chose, and \"Show me\" will continue.";

const STEP_NOT_COMPLETED: &str = "\"Show me\" couldn't complete this step. Check the terminal \
    output, then try again, get a hint, or undo your last few commands.";

const WAITING_FOR_SLEEP: &str = "\"Show me\" will start when the sleep command ends. To end it \
    now, choose \"Skip the wait.\"";

impl Model {
    pub(super) fn start_demonstration(&mut self, id: TerminalId) {
        let Some(step) = self.current_step() else {
            return;
        };
        let demonstration = Demonstration::new(id, step);
        let title = step.title.clone();

        self.notes.remove_transient();
        if self.explain_if_blocked(id) {
            return;
        }
        self.demonstration = Some(demonstration);
        self.notes.add(NoteKind::Demonstrating(title));
        if dojo_view::long_sleep(&self.lab, id).is_some() {
            self.notes.notify(WAITING_FOR_SLEEP);
        }
        self.reveal_requests += 1;
    }

    /// If the current step can't be advanced from terminal `id`, shows the lesson's advice (such as
    /// switching to another terminal) and returns `true`.
    fn explain_if_blocked(&mut self, id: TerminalId) -> bool {
        let Some(situation) = self
            .lab
            .situation(id)
            .filter(|situation| situation.recovery.is_empty())
        else {
            return false;
        };
        let text = self.lab.fill_placeholders(&situation.text, id);
        self.notes.add(NoteKind::DemonstrationBlocked(text));
        true
    }

    /// Resumes the paused demonstration if it was paused in terminal `id`. Otherwise, discards the
    /// demonstration.
    pub(super) fn resume_demonstration(&mut self, id: TerminalId) {
        self.demonstration = self
            .paused_demonstration
            .take()
            .filter(|paused| paused.terminal == id);
    }

    pub(super) fn stop_demonstration(&mut self) {
        if self.demonstration.take().is_some() {
            self.notes
                .remove(|kind| matches!(kind, NoteKind::Demonstrating(_)));
        }
    }

    /// Submits the demonstration's current line. Does nothing if `number` isn't that line's
    /// sequence number.
    pub(super) fn submit_demonstrated_line(&mut self, micros: u64, number: u64) {
        let Some(current) = &mut self.demonstration else {
            return;
        };
        if current.number != number {
            return;
        }
        let Some(line) = current.line.take() else {
            return;
        };

        let id = current.terminal;
        self.with_terminal(id, Terminal::count_line);
        let input = if &*line == END_OF_INPUT {
            Input::EndOfInput
        } else {
            Input::Show(line.to_string())
        };
        self.apply_and_remember(micros, id, input);
    }

    /// Picks the demonstration's next line once its terminal is prompting for input. If the last
    /// line is in a long `sleep`, the clock jumps to its end.
    pub(super) fn continue_demonstration(&mut self) {
        let Some(current) = &mut self.demonstration else {
            return;
        };
        let id = current.terminal;
        let home = current.home;
        // A line such as `exit` can close the terminal, and then it never prompts again.
        let Some(terminal) = self.terminals.iter().find(|terminal| terminal.id == id) else {
            return self.end_demonstration(self.active_terminal);
        };
        if current.line.is_some() {
            return;
        }
        if terminal.screen.prompt().is_none() {
            // A `sleep` from before the first line is the learner's, and could be any length.
            if current.number > 0
                && let Some((_, due)) = dojo_view::long_sleep(&self.lab, id)
            {
                self.apply(self.last_input_micros, id, Input::WaitUntil(due));
            }
            return;
        }

        self.notes
            .remove(|kind| matches!(kind, NoteKind::Notice(text) if text == WAITING_FOR_SLEEP));

        // Pause so that the learner can enter their own passphrase. When the demonstration resumes,
        // it skips the solution's passphrase, because the program is no longer prompting for one.
        if (self.lab.needs_learner_passphrase(id) && current.number > 0)
            || self.lab.is_asking_for_password(id)
        {
            return self.pause_for_password(id);
        }
        let Some(solution_line) = self.lab.next_demonstration_line(home, &mut current.guide) else {
            return self.end_demonstration(home);
        };
        let Some((id, line)) = self.lab_mut().route_line(home, &solution_line) else {
            return self.continue_demonstration();
        };

        self.show_terminal(id);
        if line == course::PASSWORD_PLACEHOLDER {
            return self.pause_for_password(id);
        }
        if line.contains(course::PASSWORD_PLACEHOLDER) {
            return self.leave_line_to_learner(id, line.to_owned());
        }
        if let Some(current) = &mut self.demonstration {
            current.terminal = id;
            current.line = Some(line.into());
            current.number += 1;
        }
    }

    fn pause_for_password(&mut self, terminal: TerminalId) {
        self.paused_demonstration = self.demonstration.clone().map(|current| Demonstration {
            terminal,
            ..current
        });
        self.stop_demonstration();
        self.reveal_requests += 1;
        self.notes.notify(ENTER_PASSWORD);
    }

    /// Stops the demonstration and puts `line` in the input field, so the learner can fill in a
    /// password that only they know.
    fn leave_line_to_learner(&mut self, id: TerminalId, line: String) {
        self.stop_demonstration();
        self.reveal_requests += 1;
        self.with_terminal(id, |terminal| terminal.fill_input(line));
        self.notes.notify(FILL_IN_PASSWORD);
    }

    /// Ends the demonstration after its last line. If all that remains is to click "I'm done," this
    /// confirms the step for the learner. If the step is incomplete for any other reason, this
    /// shows a note.
    fn end_demonstration(&mut self, id: TerminalId) {
        let demonstrated = self
            .demonstration
            .as_ref()
            .map(|current| current.guide.step_id().to_owned());
        self.stop_demonstration();
        self.reveal_requests += 1;

        if self.current_step().map(|step| &step.id) != demonstrated.as_ref() {
            return;
        }
        if self.lab.awaits_confirmation(id) {
            self.apply(self.last_input_micros, id, Input::Check);
        } else if !self.explain_if_blocked(id) {
            self.notes.notify(STEP_NOT_COMPLETED);
        }
    }
}
