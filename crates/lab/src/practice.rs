//! What's different in a runbook's practice lab, where the learner judges their own work.

use dojo_base::console::{Console, Effect};
use dojo_base::iter::Gather;
use dojo_cluster::{
    cloud::ClusterState,
    service::{Account, ClusterRecord},
};
use dojo_lesson::{Goal, Step};
use dojo_world::World;

use super::{Lab, state::State, terminals::CONNECT_LABEL};
use crate::course::{ExerciseKind, Scene};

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

    /// Returns the cluster that the runbook is about, which is the newest that wasn't restored. A
    /// surprise can add someone else's, which it never initializes.
    pub fn production<'a>(&self, account: &'a Account) -> Option<&'a ClusterRecord> {
        let is_surprise = self.surprise().is_some();
        let is_initialized = |record: &ClusterRecord| {
            let state = record.cluster.state();
            matches!(state, ClusterState::Initialized | ClusterState::Active)
        };
        (account.live_records())
            .filter(|record| !record.is_restored())
            .max_by_key(|record| is_surprise && is_initialized(record))
    }

    /// Evaluates a goal that has no events on the [production](Self::production) cluster.
    pub fn production_meets(&self, goal: &Goal) -> bool {
        let world = self.world();
        let account = world.effective_account();
        let id = self.production(&account).map(|record| record.cluster.id());
        let mut scene = Scene::new(world, None);
        if let Some(production) = world.cluster.all().find(|it| Some(it.id()) == id) {
            scene.cluster = production;
        }
        goal.is_met(&scene, &|_| false)
    }

    /// Runs the final checks if a surprise has just ended.
    pub(super) fn record_ending(&mut self) {
        let is_open = self.progress().is_some_and(|it| it.ending.is_none());
        if self.surprise().is_none() || !is_open || self.current_step().is_some() {
            return;
        }
        let met = (self.lesson().into_iter())
            .flat_map(|lesson| &lesson.final_checks)
            .filter(|check| self.production_meets(&check.goal))
            .map(|check| check.id.clone())
            .gather();
        if let Some(progress) = &mut self.state.progress {
            progress.ending = Some(met);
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
        self.push_undo(format!("Check off: {}", step.title), None);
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
        self.push_undo("Stop here".to_owned(), None);
        if let Some((progress, lesson)) = self.state.progress.as_mut().zip(self.lesson.as_ref()) {
            progress.abandon(lesson);
        }
        console.emit(Effect::Progress);
    }
}
