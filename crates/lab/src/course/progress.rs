//! Tracks which lesson steps are complete and decides which coach notes an input triggers.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::event::ToolEvent;
use dojo_lesson::{
    Checkpoint, EventPattern, Goal, Inline, Lesson, Note, ReviewCheck, ReviewStatus, Step,
};
use dojo_world::registry;
use serde::{Deserialize, Serialize};

use super::{MatchableEvent, Scene, each_command::EarlierCommands};

/// A learner's progress through one lesson. A completed step stays completed, even if its goal is
/// no longer met.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    done: BTreeSet<String>,
    skipped: BTreeSet<String>,
    /// The IDs of steps that the learner completed before reaching them.
    #[serde(rename = "ahead", default, skip_serializing_if = "BTreeSet::is_empty")]
    done_early: BTreeSet<String>,
    /// The IDs of the checkpoints that have been met.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    checkpoints: BTreeSet<String>,
    /// The event patterns matched so far for each incomplete step or checkpoint, keyed by its ID.
    #[serde(
        rename = "matched",
        default,
        skip_serializing_if = "BTreeMap::is_empty"
    )]
    pub(crate) matched_events: BTreeMap<String, Vec<EventPattern>>,
    /// How formats 1 to 3 saved `matched_events`. Opening the lab converts and empties it.
    #[serde(rename = "happened")]
    pub(crate) matched_indexes: BTreeMap<String, Vec<usize>>,
    /// The [`Lesson::goals_digest`] that `matched_indexes` refers to.
    #[serde(rename = "goals", default)]
    pub(crate) indexed_digest: String,
    /// The number of audit events that have already been processed, by HSM ID.
    #[serde(rename = "read")]
    audit_positions: BTreeMap<String, usize>,
    #[serde(skip)]
    pub(super) earlier: EarlierCommands,
    /// The ID of the step that was current when the last line was entered.
    #[serde(rename = "typed", default, skip_serializing_if = "Option::is_none")]
    last_input_step: Option<String>,
    /// The ID of the most recently attempted step. An attempt is an input line that produces a tool
    /// or audit event. The learner gets automatic feedback on a step only after attempting it.
    #[serde(rename = "tried", default, skip_serializing_if = "Option::is_none")]
    attempted_step: Option<String>,
    /// The review checks that were failing after the previous input, or `None` before the first
    /// input. Only the checks that the lesson's coach notes watch are tracked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    failing_checks: Option<Vec<ReviewCheck>>,
    /// Like `failing_checks`, for the checks that were giving a warning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    warning_checks: Option<Vec<ReviewCheck>>,
    /// The IDs of the steps that the learner marked as failed, in a runbook's surprise.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) marked_failed: BTreeSet<String>,
    /// The IDs of the [final checks](Lesson::final_checks) that were met when a surprise ended. Once
    /// this is set, nothing else here changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) ending: Option<BTreeSet<String>>,
    /// The IDs of the steps whose question the learner has answered or skipped.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) answered: BTreeSet<String>,
    /// The lesson's revision when the lab was started.
    #[serde(default, skip_serializing_if = "dojo_base::saved::is_default")]
    revision: u32,
}

/// How a step appears in the lesson's list of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepState {
    /// The step comes after the current one. It may already have been completed early.
    Todo,
    /// The first step that's neither completed nor skipped.
    Current,
    /// The step's goal was met.
    Done,
    /// An optional step that the learner skipped, either explicitly or by completing a later one.
    Skipped,
}

impl StepState {
    /// Returns the value for the web app's `data-state` attribute, such as `todo`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Todo => "todo",
            Self::Current => "current",
            Self::Done => "done",
            Self::Skipped => "skipped",
        }
    }
}

/// Where an input came from. This determines whether it counts as an attempt at the current step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InputSource {
    /// The learner typed the input.
    Learner,
    /// **Show me** typed the input for the learner.
    ShowMe,
    /// The learner chose **I'm done**.
    DoneCheck,
    /// Nothing was typed. For example, a running program resumed or the lab was modified.
    Other,
}

/// How one input affected the lesson, such as which steps it completed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Observation {
    /// The IDs of the steps that the input completed.
    pub completed: Vec<String>,
    /// The IDs of the coach notes that the input triggered.
    pub notes: Vec<String>,
    /// Whether a command failed in a way that the current step's goal asks for.
    pub is_expected_error: bool,
}

impl Progress {
    /// Starts tracking a lesson. Events that are already in the audit logs won't count toward
    /// goals.
    pub fn start(scene: &Scene) -> Self {
        let mut progress = Self::default();
        progress.mark_audit_read(scene);
        progress
    }

    /// Records which revision of the lesson the lab starts with.
    pub(crate) fn at_revision(self, revision: u32) -> Self {
        Self { revision, ..self }
    }

    pub(crate) fn revision(&self) -> u32 {
        self.revision
    }

    /// Returns the goal that `step` has in this lab's revision.
    pub(crate) fn goal_of<'a>(&self, step: &'a Step) -> &'a Goal {
        match &step.earlier_goal {
            Some((revision, goal)) if self.predates(Some(*revision)) => goal,
            _ => &step.goal,
        }
    }

    /// Returns `true` if `pattern` has matched in the open step or checkpoint.
    pub(crate) fn has_matched(&self, id: &str, pattern: &EventPattern) -> bool {
        self.matched_events
            .get(id)
            .is_some_and(|matched| matched.contains(pattern))
    }

    /// Returns `true` if the checkpoint's goal has been met, even if it no longer is.
    pub fn has_passed(&self, checkpoint: &Checkpoint) -> bool {
        self.checkpoints.contains(&checkpoint.id)
    }

    /// Returns whether a final check was met when the surprise ended, or `None` before then.
    pub fn final_result(&self, check: &Checkpoint) -> Option<bool> {
        Some(self.ending.as_ref()?.contains(&check.id))
    }

    /// Returns `true` if the learner has answered or skipped the question of the step with this ID.
    pub fn has_answered(&self, step: &str) -> bool {
        self.answered.contains(step)
    }

    /// Returns `true` if the learner has marked the runbook step with this ID as failed.
    pub fn is_marked_failed(&self, step: &str) -> bool {
        self.marked_failed.contains(step)
    }

    /// Returns `true` if the most recent line was entered while `step` was the current step.
    pub fn last_typed_in(&self, step: &str) -> bool {
        self.last_input_step.as_deref() == Some(step)
    }

    /// Completes `step` at the end of the current input, which triggers its scripted changes.
    pub(crate) fn check_off(&mut self, step: &Step) {
        self.earlier.completed.push(step.id.clone());
    }

    /// Skips every step that isn't complete, even the required ones.
    pub(crate) fn abandon(&mut self, lesson: &Lesson) {
        for step in &lesson.steps {
            if !self.done.contains(&step.id) {
                self.skipped.insert(step.id.clone());
            }
        }
    }

    /// Returns `true` if the lab was started before the revision `since`. Its world may lack
    /// what a newer step needs, and work that was complete has to stay complete.
    pub fn predates(&self, since: Option<u32>) -> bool {
        Some(self.revision) < since
    }

    /// Returns a sentence for each unmet part of the current step's goal.
    ///
    /// `requested` is `true` if the learner asked for this feedback. Unrequested feedback is empty
    /// until the learner attempts the step, and is always empty for optional steps and steps that
    /// end with **I'm done**.
    pub fn missing<'a>(
        &self,
        lesson: &'a Lesson,
        scene: &Scene,
        requested: bool,
    ) -> Vec<&'a [Inline]> {
        let Some(step) = self.current(lesson) else {
            return Vec::new();
        };
        let show_unprompted = !step.needs_confirmation
            && !step.optional
            && self.attempted_step.as_ref() == Some(&step.id);
        if !show_unprompted && !requested {
            return Vec::new();
        }
        self.unmet_in(step, scene)
    }

    /// Returns a sentence for each unmet part of an open step's goal and checkpoints.
    pub(crate) fn unmet_in<'a>(&self, step: &'a Step, scene: &Scene) -> Vec<&'a [Inline]> {
        let checkpoints = self.open_checkpoints(step).map(|it| (&it.id, &it.goal));
        let mut messages = Vec::new();
        for (id, goal) in [(&step.id, self.goal_of(step))]
            .into_iter()
            .chain(checkpoints)
        {
            for message in goal.unmet_messages(scene, &|pattern| self.has_matched(id, pattern)) {
                if !messages.contains(&message) {
                    messages.push(message);
                }
            }
        }
        // A checkpoint can be open while its goal is met, such as right after it's undone.
        if messages.is_empty() {
            messages.extend(
                self.open_checkpoints(step)
                    .find_map(|it| it.goal.first_message()),
            );
        }
        messages
    }

    /// Checks the lesson's goals after an input. Returns the newly completed steps and the
    /// triggered coach notes.
    ///
    /// The current step is marked as attempted when a line entered during that step produces a tool
    /// or audit event. Events from a command that was entered during an earlier step don't count.
    ///
    /// The last required step stays open unless `accept` returns `true`.
    /// It's called only when that step's goal is met.
    pub(crate) fn observe(
        &mut self,
        lesson: &Lesson,
        scene: &Scene,
        events: &[ToolEvent],
        cause: InputSource,
        accept: &mut dyn FnMut() -> bool,
    ) -> Observation {
        let earlier = std::mem::take(&mut self.earlier);
        let mut events = earlier.unseen(events);
        events.extend(self.new_audit_events(scene));
        events.extend(self.new_findings(lesson, scene));

        // Match events against every step before completing any. Otherwise, one event could both
        // complete a step and match a pattern that's only active `after` that step.
        let step_matches: Vec<_> = lesson
            .steps
            .iter()
            .map(|step| (step, self.new_matches(&step.goal, &events, scene)))
            .collect();
        // Coach notes and feedback are about the whole input, including its earlier commands.
        let start = earlier.start.as_deref().unwrap_or(self);
        let current = start.current(lesson).map(|step| step.id.clone());
        let triggered = lesson.coach.iter().filter(|note| {
            let mut matches = start.new_matches(&note.when, &events, scene);
            if !earlier.events.is_empty() {
                matches.extend(start.new_matches(&note.when, &earlier.events, scene));
            }
            !self.predates(note.since)
                && note
                    .when
                    .is_met(scene, &|pattern| matches.contains(&pattern))
        });
        let notes = without_overridden(triggered.collect());
        self.update_checkpoints(lesson, &events, scene);

        if matches!(cause, InputSource::Learner | InputSource::ShowMe) {
            self.last_input_step.clone_from(&current);
        }
        if self.last_input_step == current && !(events.is_empty() && earlier.events.is_empty()) {
            self.attempted_step.clone_from(&current);
        }

        let mut completed = Vec::new();
        let mut is_after_current = false;
        let mut is_expected_error = false;
        for (step, matches) in step_matches {
            let is_current = current.as_ref() == Some(&step.id);
            is_expected_error |=
                is_current && matches.iter().any(|it| it.name == "command-refused");
            let can_complete = !lesson.ends_on_confirmation(step)
                || (is_current && cause == InputSource::DoneCheck);
            let is_accepted = self.update_step(step, matches, scene, can_complete)
                && (!self.is_last_required(lesson, step) || accept());
            if is_accepted || earlier.completed.contains(&step.id) {
                self.complete(step);
                completed.push(step.id.clone());
                if is_after_current {
                    self.done_early.insert(step.id.clone());
                }
            }
            is_after_current |= is_current && !step.stays_open;
        }
        Observation {
            completed,
            notes,
            is_expected_error,
        }
    }

    /// Skips to the end of every audit log, so that existing events aren't credited to the learner.
    pub(crate) fn mark_audit_read(&mut self, scene: &Scene) {
        self.new_audit_events(scene);
    }

    /// Marks the step with ID `step` as skipped, unless that step is required or already complete.
    pub fn skip(&mut self, lesson: &Lesson, step: &str) {
        if lesson.step(step).is_some_and(|step| step.optional) && !self.done.contains(step) {
            self.skipped.insert(step.to_owned());
        }
    }

    /// Returns every step with its state. A step that was completed early isn't reported as done
    /// until the learner gets to it, unless the current step is one that [stays
    /// open](Step::stays_open).
    pub fn states<'a>(&self, lesson: &'a Lesson) -> Vec<(&'a Step, StepState)> {
        let last_done = lesson
            .steps
            .iter()
            .rposition(|step| self.done.contains(&step.id));

        let mut states = Vec::with_capacity(lesson.steps.len());
        let mut current: Option<&Step> = None;
        for (index, step) in lesson.steps.iter().enumerate() {
            let bypassed =
                step.optional && !step.stays_open && last_done.is_some_and(|last| index < last);
            let state = if current.is_some_and(|current| !current.stays_open) {
                StepState::Todo
            } else if self.done.contains(&step.id) {
                StepState::Done
            } else if bypassed || self.predates(step.since) || self.skipped.contains(&step.id) {
                StepState::Skipped
            } else if current.is_some() {
                StepState::Todo
            } else {
                current = Some(step);
                StepState::Current
            };
            states.push((step, state));
        }
        states
    }

    /// Returns the step that the learner should work on, or `None` if no steps remain.
    pub fn current<'a>(&self, lesson: &'a Lesson) -> Option<&'a Step> {
        self.states(lesson)
            .into_iter()
            .find(|(_, state)| *state == StepState::Current)
            .map(|(step, _)| step)
    }

    /// Returns the run of steps, immediately before the current step, that were completed early.
    /// The lesson jumped over them, so the learner hasn't seen their instructions.
    pub fn completed_early<'a>(&self, lesson: &'a Lesson) -> Vec<&'a Step> {
        let mut done: Vec<&Step> = self
            .states(lesson)
            .into_iter()
            .filter(|(_, state)| *state == StepState::Done)
            .map(|(step, _)| step)
            .collect();
        let last_in_order = done
            .iter()
            .rposition(|step| !self.done_early.contains(&step.id));
        done.split_off(last_in_order.map_or(0, |index| index + 1))
    }

    /// Returns the IDs of all completed steps, including those completed early.
    pub fn done(&self) -> &BTreeSet<String> {
        &self.done
    }

    /// Returns `true` if every required step is complete.
    pub fn is_complete(&self, lesson: &Lesson) -> bool {
        lesson.steps.iter().all(|step| !self.still_requires(step))
    }

    /// Returns `true` if completing `step` would complete the lesson.
    pub(crate) fn is_last_required(&self, lesson: &Lesson, step: &Step) -> bool {
        lesson
            .steps
            .iter()
            .all(|other| self.still_requires(other) == (other.id == step.id))
    }

    fn still_requires(&self, step: &Step) -> bool {
        !step.optional && !self.predates(step.since) && !self.done.contains(&step.id)
    }

    /// Returns the event patterns in `goal` that match any of `events`. A pattern
    /// with an `after` step is ignored until that step is complete.
    pub(super) fn new_matches<'a>(
        &self,
        goal: &'a Goal,
        events: &[MatchableEvent],
        scene: &Scene,
    ) -> Vec<&'a EventPattern> {
        goal.event_patterns()
            .into_iter()
            .filter(|pattern| {
                let is_active = pattern
                    .after
                    .as_ref()
                    .is_none_or(|id| self.done.contains(id) || self.checkpoints.contains(id));
                is_active && events.iter().any(|event| event.matches(pattern, scene))
            })
            .collect()
    }

    /// Records a step's newly matched event patterns. Returns `true` if the step is still open,
    /// `can_complete` is set, and its goal is met.
    pub(super) fn update_step(
        &mut self,
        step: &Step,
        new_matches: Vec<&EventPattern>,
        scene: &Scene,
        can_complete: bool,
    ) -> bool {
        if self.done.contains(&step.id) {
            return false;
        }

        self.record_matches(&step.id, new_matches);
        can_complete && self.meets_goal_of(step, scene)
    }

    /// Returns `true` if an open step's goal and checkpoints are all met.
    pub(crate) fn meets_goal_of(&self, step: &Step, scene: &Scene) -> bool {
        self.open_checkpoints(step).next().is_none()
            && self.meets(&step.id, self.goal_of(step), scene)
    }

    pub(crate) fn complete(&mut self, step: &Step) {
        self.done.insert(step.id.clone());
        self.matched_events.remove(&step.id);
    }

    fn open_checkpoints<'a>(&self, step: &'a Step) -> impl Iterator<Item = &'a Checkpoint> {
        step.required_checkpoints(self.revision)
            .filter(|it| !self.checkpoints.contains(&it.id))
    }

    pub(crate) fn update_checkpoints(
        &mut self,
        lesson: &Lesson,
        events: &[MatchableEvent],
        scene: &Scene,
    ) {
        let checkpoints = lesson.steps.iter().flat_map(|step| &step.checkpoints);
        let updates: Vec<_> = checkpoints
            .map(|checkpoint| {
                let is_undone = checkpoint.undone_by.as_ref().is_some_and(|trigger| {
                    let matches = self.new_matches(trigger, events, scene);
                    trigger.is_met(scene, &|pattern| matches.contains(&pattern))
                });
                (
                    checkpoint,
                    is_undone,
                    self.new_matches(&checkpoint.goal, events, scene),
                )
            })
            .collect();
        for (Checkpoint { id, goal, .. }, is_undone, new_matches) in updates {
            if is_undone {
                self.checkpoints.remove(id);
                self.matched_events.remove(id);
            } else if !self.checkpoints.contains(id) {
                self.record_matches(id, new_matches);
                if self.meets(id, goal, scene) {
                    self.checkpoints.insert(id.clone());
                    self.matched_events.remove(id);
                }
            }
        }
    }

    fn record_matches(&mut self, id: &str, patterns: Vec<&EventPattern>) {
        for pattern in patterns {
            let matched = self.matched_events.entry(id.to_owned()).or_default();
            if !matched.contains(pattern) {
                matched.push(pattern.clone());
            }
        }
    }

    /// Evaluates the goal of the step or checkpoint `id`, using the events recorded for it.
    fn meets(&self, id: &str, goal: &Goal, scene: &Scene) -> bool {
        goal.is_met(scene, &|pattern| self.has_matched(id, pattern))
    }

    /// Returns an event for each watched review check that has started to fail or warn since the
    /// previous call. Problems that the lesson starts with aren't reported.
    pub(super) fn new_findings(&mut self, lesson: &Lesson, scene: &Scene) -> Vec<MatchableEvent> {
        let watched = lesson.watched_checks();
        if watched.is_empty() {
            return Vec::new();
        }
        let statuses: Vec<_> = watched
            .into_iter()
            .map(|check| {
                (
                    check,
                    registry::review_status(check, scene.world, scene.cluster),
                )
            })
            .collect();
        let changed_to = |wanted, tracked: &mut Option<Vec<ReviewCheck>>| -> Vec<String> {
            let mut now: Vec<_> = statuses
                .iter()
                .filter(|(_, status)| *status == Some(wanted))
                .map(|(check, _)| *check)
                .collect();
            let before = tracked.replace(now.clone());
            now.retain(|check| before.as_ref().is_some_and(|it| !it.contains(check)));
            now.iter().map(ToString::to_string).collect()
        };
        let failures = changed_to(ReviewStatus::MustFix, &mut self.failing_checks)
            .into_iter()
            .map(|check| ToolEvent::ReviewFinding { check });
        let warnings = changed_to(ReviewStatus::Warning, &mut self.warning_checks)
            .into_iter()
            .map(|check| ToolEvent::ReviewWarning { check });
        failures
            .chain(warnings)
            .map(|event| MatchableEvent::from(&event))
            .collect()
    }

    /// Returns the audit events that were logged since the previous call.
    pub(super) fn new_audit_events(&mut self, scene: &Scene) -> Vec<MatchableEvent> {
        let mut events = Vec::new();
        for node in scene.cluster.nodes() {
            let log = node.hsm().audit_log();
            let position = self
                .audit_positions
                .entry(node.hsm().id().to_owned())
                .or_default();
            events.extend(
                log.since(*position)
                    .map(|event| MatchableEvent::from_audit_event(event, &node.eni_ip)),
            );
            *position = log.len();
        }
        events
    }
}

/// Returns the IDs of the coach notes to show. A note with `overrides` set explains the root cause,
/// so it suppresses the other notes about mistakes (notes with a `takeaway`). Notes that warn of a
/// dead end are always kept.
fn without_overridden(mut notes: Vec<&Note>) -> Vec<String> {
    if notes.iter().any(|note| note.overrides) {
        notes.retain(|note| note.overrides || note.dead_end || note.takeaway.is_none());
    }
    notes.into_iter().map(|note| note.id.clone()).collect()
}
