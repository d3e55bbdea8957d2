//! Decides whether the learner's work has finished running, so that it can be judged.
//!
//! Goals are checked after each command of a line or script, but a lesson is completed only when
//! the whole line has finished.

use dojo_base::{console::PromptKind, program::Waiting};
use dojo_lesson::{Fact, Inline, Step};

use crate::{Lab, TerminalId};

impl Lab {
    /// Returns a terminal whose line has to finish before an input to `acting` can complete the
    /// lesson. That's any terminal with commands left to run, or `acting` itself until its last
    /// command ends. Another terminal can keep watching a log or waiting at a prompt.
    pub(crate) fn unfinished_terminal(&self, acting: TerminalId) -> Option<TerminalId> {
        let is_unfinished = |id: &TerminalId| {
            let session = &self.state.sessions[id];
            match session.waiting(self.world()) {
                None => false,
                _ if session.has_commands_left() => true,
                Some(Waiting::Editor(_)) => false,
                // A pager only shows what a finished command printed.
                Some(Waiting::Line(prompt)) => {
                    *id == acting
                        && matches!(prompt.kind, PromptKind::Answer | PromptKind::Hidden)
                        && !self.goal_is_about_prompt(acting)
                }
                Some(Waiting::Time(due)) => *id == acting || due <= self.world().clock,
                Some(_) => true,
            }
        };
        self.terminals().find(is_unfinished)
    }

    /// Returns `true` if the last step asks the learner to be where they are in a running program.
    fn goal_is_about_prompt(&self, terminal: TerminalId) -> bool {
        let scene = self.state.scene(terminal);
        let mut facts = (self.last_required_step().into_iter()).flat_map(|step| step.goal.facts());
        facts.any(|fact| match fact {
            // Returning to the shell doesn't mean stopping at a prompt from `read`.
            Fact::TopProgram(program) if program == "shell" => false,
            Fact::AtPrompt(_) | Fact::TopProgram(_) => fact.is_true(&scene),
            _ => false,
        })
    }

    fn last_required_step(&self) -> Option<&Step> {
        let (lesson, progress) = self.lesson().zip(self.progress())?;
        let mut steps = lesson.steps.iter();
        steps.find(|step| progress.is_last_required(lesson, step))
    }

    /// Says that the work can't be checked while a line is running. Unless the learner `requested` a
    /// check, it does that only if the lesson would otherwise be complete, and the wait isn't brief.
    pub(crate) fn running_line_feedback(
        &self,
        terminal: TerminalId,
        requested: bool,
    ) -> Option<Vec<Inline>> {
        let running = self.unfinished_terminal(terminal)?;
        let step = self.last_required_step()?;
        let is_brief = match self.session(running)?.waiting(self.world())? {
            Waiting::Time(due) => due <= self.world().clock.plus_micros(1_000_000),
            Waiting::Line(_) => !self.session(running)?.has_commands_left(),
            _ => true,
        };
        let is_due = if step.needs_confirmation {
            requested
        } else {
            let scene = self.state.scene(terminal);
            (requested || !is_brief) && self.progress()?.meets_goal_of(step, &scene)
        };
        let place = if running == terminal {
            "this"
        } else {
            "another"
        };
        is_due.then(|| {
            vec![Inline::Text(format!(
                "A command line or script in {place} terminal hasn't finished, so your work can't \
                 be checked yet. Let it finish, or press Ctrl-C there."
            ))]
        })
    }
}
