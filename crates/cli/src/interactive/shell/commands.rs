//! Simulator commands such as `:hint` and `:undo`, which work at any command prompt.

use dojo_base::console::{Effect, Prompt, PromptKind};
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_view::paste::WaitingLines;

use super::{Shell, output::print_notices, storage::Storage};
use crate::{
    commands::fault,
    failure::Failure,
    interactive::{audit_view, coach},
    terminal::screen,
};

/// The simulator commands and their descriptions, for `:help` and the help pages.
pub(crate) const COMMANDS: &[(&str, &str)] = &[
    (":help", "List the simulator commands"),
    (
        ":step",
        "Show the current step again, with the starting passwords",
    ),
    (":steps", "List the lesson's steps"),
    (
        ":done",
        "Check the current step and see what's still missing",
    ),
    (
        ":sheet",
        "Show the introduction again. In a drill, this includes the ticket that describes \
         what the cluster should look like",
    ),
    (":hint", "Get a hint. Run it again for a more specific hint"),
    (
        ":review",
        "Check whether the cluster is ready for production",
    ),
    (":quiz", "Show a finished lesson's next question"),
    (":answer", "Answer the question, as in ':answer 2'"),
    (
        ":skip",
        "Skip a question, or the current step if it's optional",
    ),
    (":connect", "Connect to the client instance automatically"),
    (
        ":terminal",
        "Switch terminals, opening a second one if needed",
    ),
    (
        ":audit",
        "Show the HSM audit logs. Use ':audit TEXT' to show only the records with TEXT in the \
         opcode, response, or username, or ':audit full' to show every field of each record",
    ),
    (
        ":why",
        "Explain the most recent error (a hint in unaided work, scenarios, and drills)",
    ),
    (":undo", "Undo the last command"),
    (":redo", "Redo the last command you undid"),
    (
        ":back",
        "Go back to before the damage that the coach pointed out",
    ),
    (
        ":fault",
        "List the HSMs, inject a fault (:fault ADDRESS CHANGE), or add an HSM (:fault add). See \
         'hsm-dojo help fault'",
    ),
    (":reset", "Start over (you can reverse this with :undo)"),
];

impl Shell<'_> {
    /// Runs `line` if it's a simulator command such as `:hint`. Otherwise, passes it to the lab.
    pub(super) fn handle_line(
        &mut self,
        line: String,
        prompt: &Prompt,
    ) -> Result<Vec<Effect>, Failure> {
        // Unlike the other commands, `:terminal` works at any prompt that echoes input. A tool may
        // be asking for a file that the user first has to create in the other terminal.
        if line.trim() == ":terminal" && prompt.echoes() {
            return self.switch_terminal();
        }
        // CMU asks whether to retry right after an error, which is when the cause matters most.
        if line.trim() == ":why" && prompt.echoes() && self.lab().has_just_failed() {
            return self.explain_error(screen::prose_width());
        }
        if prompt.kind != PromptKind::Command {
            return self.apply(Input::Line(line));
        }

        let width = screen::prose_width();
        let (command, arguments) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
        match command {
            ":audit" if self.lab().conceals("audit") => {
                return Ok(self.print_and_resume(vec![dojo_view::CONCEALED_MESSAGE.to_owned()]));
            }
            ":audit" => {
                let lines =
                    audit_view::format_records(self.lab().world().cluster.current(), arguments);
                return Ok(self.print_and_resume(lines));
            }
            ":fault" => return self.fault(arguments),
            ":answer" => {
                let lines = self.coach.answer(&self.lab.borrow(), arguments, width);
                return Ok(self.print_and_resume(lines));
            }
            _ => {}
        }

        // These would reveal the next step, which can give away the answer.
        if matches!(line.trim(), ":step" | ":hint" | ":done" | ":quiz")
            && let Some(lines) = self.coach.open_question(width)
        {
            return Ok(self.print_and_resume(lines));
        }

        // The remaining commands don't take arguments.
        match line.trim() {
            ":undo" => self.restore_state(Input::Undo),
            ":redo" => self.restore_state(Input::Redo),
            ":back" => self.undo_damage(),
            ":reset" => {
                self.coach.reset();
                self.reset()
            }
            ":connect" => self.apply(Input::Connect),
            ":skip" => self.skip(),
            ":quiz" => {
                let lines = self.coach.next_question(&self.lab.borrow(), width);
                Ok(self.print_and_resume(lines))
            }
            ":step" => {
                let mut lines = coach::step(&self.lab(), self.terminal, width);
                lines.extend(coach::credentials(&self.lab()));
                Ok(self.print_and_resume(lines))
            }
            ":steps" => Ok(self.print_and_resume(coach::steps(&self.lab()))),
            ":done" if self.lab().awaits_confirmation(self.terminal) => self.apply(Input::Check),
            ":done" => {
                self.apply(Input::Check)?;
                Ok(self.print_and_resume(coach::missing(&self.lab(), self.terminal, width, true)))
            }
            ":review" => {
                let shared = match &self.storage {
                    Storage::World(handle) => Some(&**handle),
                    Storage::Lab { .. } => None,
                };
                let lines = coach::review(&self.lab(), shared, width);
                Ok(self.print_and_resume(lines))
            }
            ":sheet" => Ok(self.print_and_resume(coach::sheet(&self.lab(), self.terminal, width))),
            ":hint" => {
                let lines = self.coach.hint(&self.lab.borrow(), self.terminal, width);
                print_notices(&lines);
                self.apply(Input::Hint)
            }
            ":why" => self.explain_error(width),
            ":help" => {
                let lines = COMMANDS
                    .iter()
                    .map(|(name, description)| format!("{name:<10} {description}"))
                    .collect();
                Ok(self.print_and_resume(lines))
            }
            _ => self.apply(Input::Line(line)),
        }
    }

    fn fault(&mut self, arguments: &str) -> Result<Vec<Effect>, Failure> {
        let parsed = fault::shell_input(&self.lab(), arguments);
        match parsed {
            Ok(input) => self.apply(input),
            Err(lines) => Ok(self.print_and_resume(lines)),
        }
    }

    fn explain_error(&mut self, width: usize) -> Result<Vec<Effect>, Failure> {
        let Some(diagnosis) = dojo_reference::why(&self.lab()) else {
            let message = dojo_reference::no_explanation(&self.lab());
            return Ok(self.print_and_resume(vec![message.to_owned()]));
        };
        let mut lines = coach::explanation(&self.lab(), &diagnosis, width);
        if !self.lab().withholds_explanations() {
            return Ok(self.print_and_resume(lines));
        }
        lines.push(dojo_reference::WHY_IS_A_HINT.to_owned());
        print_notices(&lines);
        self.apply(Input::Hint)
    }

    fn undo_damage(&mut self) -> Result<Vec<Effect>, Failure> {
        let cause = dojo_view::damage_report(&self.lab()).and_then(|report| report.cause);
        let Some((commands, _)) = cause else {
            let message = "The coach hasn't pointed out any damage that can be undone.";
            return Ok(self.print_and_resume(vec![message.to_owned()]));
        };
        for _ in 1..commands {
            self.apply(Input::Undo)?;
        }
        self.restore_state(Input::Undo)
    }

    /// Applies an undo, redo, or reset. Steps that are already complete in the restored state
    /// aren't announced again.
    fn restore_state(&mut self, input: Input) -> Result<Vec<Effect>, Failure> {
        let effects = self.apply(input)?;
        self.coach.catch_up(&self.lab.borrow());
        Ok(effects)
    }

    fn skip(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Some(lines) = self.coach.skip_questions(&self.lab.borrow()) {
            return Ok(self.print_and_resume(lines));
        }
        let step = self.lab().current_step().cloned();
        match step {
            Some(step) if step.optional => self.apply(Input::Skip(step.id)),
            Some(step) => {
                let message = format!(
                    "You can't skip '{}' because it's a required step.",
                    step.title
                );
                Ok(self.print_and_resume(vec![message]))
            }
            None => Ok(self.print_and_resume(coach::steps(&self.lab()))),
        }
    }

    /// Resets the lab to its starting state. If the world is shared with other processes, it's
    /// rebuilt from the initial settings in its state file.
    fn reset(&mut self) -> Result<Vec<Effect>, Failure> {
        let Storage::World(handle) = &self.storage else {
            return self.restore_state(Input::Reset);
        };
        self.waiting_lines = WaitingLines::default();
        let client = handle.client();
        let now = self.clock.now();
        let Some(origin) = handle.origin.clone() else {
            return Ok(self.print_and_resume(vec![
                "Can't start over because this state file doesn't record the environment's initial \
                 settings. To replace the environment, run 'hsm-dojo init --force'."
                    .to_owned(),
            ]));
        };

        self.update_lab(|lab| {
            let mut effects = lab.apply(now, FIRST_TERMINAL, Input::Reset);
            lab.set_world(origin.world());
            lab.open_shell_as(FIRST_TERMINAL, client);
            effects.retain(|effect| !matches!(effect, Effect::Prompt(_)));
            effects.extend(lab.resume(FIRST_TERMINAL));
            effects
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_web_app_knows_every_simulator_command() {
        let names: Vec<_> = COMMANDS.iter().map(|(name, _)| *name).collect();
        assert_eq!(names, dojo_view::simulator_lines::COMMANDS);
    }
}
