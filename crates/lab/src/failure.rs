//! Remembers the most recent failed command, so that a front end can explain it later.

use std::rc::Rc;

use dojo_base::{console::Effect, event::ToolEvent};
use dojo_world::{Session, World};

use super::{Lab, TerminalId};
use crate::{course::Scene, grading::damage};

/// A command that was rejected or showed a failed resource, with the state right after it.
#[derive(Debug)]
pub struct FailedCommand {
    number: u64,
    events: Vec<ToolEvent>,
    world: World,
    session: Session,
}

impl FailedCommand {
    /// Returns a number that's different for each command in an open lab.
    pub fn number(&self) -> u64 {
        self.number
    }

    /// Returns the events that came with the rejection, including the rejection itself.
    pub fn events(&self) -> &[ToolEvent] {
        &self.events
    }

    /// Returns the world and the terminal as the command left them.
    pub fn scene(&self) -> Scene<'_> {
        Scene::new(&self.world, Some(&self.session))
    }
}

/// This isn't saved, so it can't affect a goal or a result.
#[derive(Clone, Debug, Default)]
pub(super) struct FailureLog {
    commands: u64,
    last: Option<Rc<FailedCommand>>,
    /// Whether the latest command failed and then got a coach note or a notice, or was part of a step.
    is_explained: bool,
}

impl FailureLog {
    pub(crate) fn start_command(&mut self) {
        self.commands += 1;
        self.is_explained = false;
    }

    pub(crate) fn forget(&mut self) {
        self.last = None;
    }

    /// Notes that the current step asked for the latest command's error.
    pub(crate) fn expect(&mut self) {
        self.is_explained = true;
    }

    pub(crate) fn observe(&mut self, effects: &[Effect]) {
        self.is_explained |= self.is_current()
            && effects.iter().any(|effect| {
                matches!(
                    effect,
                    Effect::Coach(_) | Effect::Notice(_) | Effect::Progress
                )
            });
    }

    fn is_current(&self) -> bool {
        self.last
            .as_ref()
            .is_some_and(|last| last.number == self.commands)
    }
}

impl Lab {
    /// Returns the most recent failed command since the lab was opened, reset, or undone. Exams and
    /// standalone tools don't have one.
    pub fn last_failure(&self) -> Option<&FailedCommand> {
        self.failures.last.as_deref()
    }

    /// Returns `true` if no command has run since [`Lab::last_failure`].
    pub fn has_just_failed(&self) -> bool {
        self.failures.is_current()
    }

    /// Like [`Lab::last_failure`], but only if it was the latest command and nothing has explained it.
    pub fn unexplained_failure(&self) -> Option<&FailedCommand> {
        self.last_failure()
            .filter(|_| self.failures.is_current() && !self.failures.is_explained)
    }

    /// Returns `true` if finding an error's cause is part of the exercise. An explanation then
    /// appears only on request, and counts as a hint.
    pub fn withholds_explanations(&self) -> bool {
        !self.is_complete() && self.lesson().is_some_and(damage::is_strict)
    }

    pub(super) fn record_failure(&mut self, terminal: TerminalId, events: &[ToolEvent]) {
        let is_failure = |event: &ToolEvent| {
            matches!(
                event,
                ToolEvent::CommandRejected(_) | ToolEvent::FailedResource { .. }
            )
        };
        if events.iter().any(is_failure)
            && !self.is_exam()
            && let Some(session) = self
                .session(terminal)
                .filter(|session| !session.is_standalone())
        {
            self.failures.last = Some(Rc::new(FailedCommand {
                number: self.failures.commands,
                events: events.to_vec(),
                world: self.world().clone(),
                session: session.clone(),
            }));
        }
    }
}
