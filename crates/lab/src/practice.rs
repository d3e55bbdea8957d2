//! What's different in a runbook's practice lab, where the learner judges their own work.

use dojo_base::console::{Console, Effect};
use dojo_lesson::Step;
use dojo_world::World;

use super::{Lab, state::State, terminals::CONNECT_LABEL};
use crate::course::ExerciseKind;

impl Lab {
    /// Returns `true` in a runbook's practice lab. It isn't recorded or checked for damage,
    /// the learner checks off each step, and every new terminal starts on the local computer.
    pub fn is_runbook_practice(&self) -> bool {
        matches!(self.kind, Some(ExerciseKind::Practice { .. }))
    }

    /// Returns what kind of built-in exercise this is, or `None` in the sandbox or a custom lesson.
    pub fn exercise_kind(&self) -> Option<ExerciseKind> {
        self.kind
    }

    /// Builds the world that the lab started in.
    pub fn starting_world(&self) -> World {
        self.starting_state(self.revision()).world
    }

    /// Returns the surprise's number, if this practice lab may hide a problem.
    pub fn surprise(&self) -> Option<u32> {
        match self.kind? {
            ExerciseKind::Practice { surprise, .. } => surprise,
            ExerciseKind::Lesson | ExerciseKind::Drill(_) => None,
        }
    }

    /// Returns the first line of each command entered during the current step. Returns `None` if
    /// the undo history doesn't go back that far.
    pub fn commands_in_step(&self) -> Option<Vec<&str>> {
        let step = &self.current_step()?.id;
        let snapshots: Vec<_> = (self.history.undoable())
            .take_while(|snapshot| self.is_at(&snapshot.state, step))
            .collect();
        let earliest = snapshots.last().map_or(&self.state, |it| &it.state);
        let labels = snapshots.iter().map(|snapshot| snapshot.label.as_str());
        (!earliest.progress.as_ref()?.last_typed_in(step))
            .then(|| labels.filter(|label| *label != CONNECT_LABEL).collect())
    }

    /// Returns how many undos lead back to the moment before the learner left `step`.
    pub fn undos_to(&self, step: &str) -> Option<usize> {
        let mut snapshots = self.history.undoable();
        Some(snapshots.position(|it| self.is_at(&it.state, step))? + 1)
    }

    fn is_at(&self, state: &State, step: &str) -> bool {
        let current = || state.progress.as_ref()?.current(self.lesson()?);
        current().is_some_and(|current| current.id == step)
    }

    /// Completes the current step. This can be undone.
    pub(super) fn check_off(&mut self) {
        let current = self.current_step().filter(|_| self.is_runbook_practice());
        let Some(step) = current.cloned() else {
            return;
        };
        self.push_undo(format!("Check off: {}", step.title));
        if let Some(progress) = &mut self.state.progress {
            progress.check_off(&step);
        }
    }

    pub(super) fn mark_failed(&mut self) {
        let step = self.surprise_step().map(|step| step.id.clone());
        if let Some((progress, step)) = self.state.progress.as_mut().zip(step) {
            progress.marked_failed.insert(step);
        }
    }

    fn surprise_step(&self) -> Option<&Step> {
        self.surprise().and(self.current_step())
    }

    /// Gives up the remaining steps. This can be undone.
    pub(super) fn stop(&mut self, console: &mut Console) {
        if self.surprise_step().is_none_or(|step| step.optional) {
            return;
        }
        self.push_undo("Stop here".to_owned());
        if let Some((progress, lesson)) = self.state.progress.as_mut().zip(self.lesson.as_ref()) {
            progress.abandon(lesson);
        }
        console.emit(Effect::Progress);
    }
}
