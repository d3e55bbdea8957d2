//! The progress of a learner in one lesson.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::event::ToolEvent;
use serde::{Deserialize, Serialize};

use super::{Goal, Inline, Lesson, MatchableEvent, Note, Scene, Step};

/// Progress in one lesson. A step that was reached stays reached.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    done: BTreeSet<String>,
    skipped: BTreeSet<String>,
    /// Ids of the steps that were reached before their turn.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    ahead: BTreeSet<String>,
    /// By the id of a step that is not reached: indexes of the events of its goal that have happened.
    happened: BTreeMap<String, Vec<usize>>,
    /// Digest of the goals to which these indexes belong ([`Lesson::goals`]).
    #[serde(default)]
    goals: String,
    /// By the id of a device: number of its audit events that were read.
    read: BTreeMap<String, usize>,
    /// Id of the step that was the current one when a line was last typed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    typed: Option<String>,
    /// Id of the step that the learner has tried: something has happened since a line was typed in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    tried: Option<String>,
}

/// The state of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepState {
    /// Its turn has not come yet.
    Todo,
    /// The step to do next.
    Current,
    /// Reached.
    Done,
    /// Left out.
    Skipped,
}

impl StepState {
    /// Returns the word for the state, as in the attribute `data-state`.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Todo => "todo",
            Self::Current => "current",
            Self::Done => "done",
            Self::Skipped => "skipped",
        }
    }
}

/// Who an input comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The learner has typed it.
    Learner,
    /// A demonstration has typed it for the learner.
    Demonstration,
    /// The learner has said that the current step is done.
    Word,
    /// Nobody has typed it: a program goes on, or the lab is changed.
    Other,
}

/// What an input has led to in a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Observation {
    /// Ids of the steps that the input has reached.
    pub reached: Vec<String>,
    /// Ids of the coach's notes to show.
    pub notes: Vec<String>,
}

impl Progress {
    /// Returns the progress at the start of a lesson. Earlier audit events do not count.
    pub fn begin(scene: &Scene) -> Self {
        let mut progress = Self::default();
        progress.mark_audit_read(scene);
        progress
    }

    /// Returns why the current step is not reached, if the learner has tried it or `asks`: a sentence for each part of
    /// its goal that is missing. Nobody has to try an optional step, so there the learner must ask.
    pub fn missing<'a>(&self, lesson: &'a Lesson, scene: &Scene, asks: bool) -> Vec<&'a [Inline]> {
        let Some(step) = self.current(lesson) else {
            return Vec::new();
        };
        let has_tried = !step.by_word && !step.optional && self.tried.as_ref() == Some(&step.id);
        if !has_tried && !asks {
            return Vec::new();
        }
        let is_known = self.goals == lesson.goals;
        let happened = self
            .happened
            .get(&step.id)
            .filter(|_| is_known)
            .map_or(&[][..], Vec::as_slice);
        step.goal.missing(scene, &|index| happened.contains(&index))
    }

    /// Updates the progress after an input, and returns what the input has led to. A line that is typed is a try of
    /// the step that is current then, as soon as something happens. A program that started in an earlier step is none.
    pub fn observe(
        &mut self,
        lesson: &Lesson,
        scene: &Scene,
        events: &[ToolEvent],
        cause: Cause,
    ) -> Observation {
        if self.goals != lesson.goals {
            // An earlier version of the lesson had other events.
            self.happened.clear();
            self.goals.clone_from(&lesson.goals);
        }
        let mut events: Vec<MatchableEvent> = events.iter().map(MatchableEvent::from).collect();
        events.extend(self.new_audit_events(scene));
        let matches = |goal: &Goal| self.new_matches(goal, &events, scene);
        let seen: Vec<(&Step, Vec<usize>)> = lesson
            .steps
            .iter()
            .map(|step| (step, matches(&step.goal)))
            .collect();
        let said = lesson.coach.iter().filter(|note| {
            let indexes = matches(&note.when);
            note.when
                .is_reached(scene, &|index| indexes.contains(&index))
        });
        let notes = without_overridden(said.collect());
        let current = self.current(lesson).map(|step| step.id.clone());
        if matches!(cause, Cause::Learner | Cause::Demonstration) {
            self.typed.clone_from(&current);
        }
        if self.typed == current && !events.is_empty() {
            self.tried.clone_from(&current);
        }
        let mut reached = Vec::new();
        let mut is_ahead = false;
        for (step, indexes) in seen {
            let is_current = current.as_ref() == Some(&step.id);
            let may_end = !lesson.ends_by_word(step) || (is_current && cause == Cause::Word);
            if self.record_events(step, indexes, scene, may_end) {
                reached.push(step.id.clone());
                self.ahead.extend(is_ahead.then(|| step.id.clone()));
            }
            is_ahead |= is_current;
        }
        Observation { reached, notes }
    }

    /// Marks all audit events as read, so that they do not count as done by the learner.
    pub fn mark_audit_read(&mut self, scene: &Scene) {
        self.new_audit_events(scene);
    }

    /// Leaves a step out, if it is optional and not reached.
    pub fn skip(&mut self, lesson: &Lesson, step: &str) {
        if lesson.step(step).is_some_and(|step| step.optional) && !self.done.contains(step) {
            self.skipped.insert(step.to_owned());
        }
    }

    /// Returns the steps of the lesson with their states. One that is reached shows as done when its turn has come.
    pub fn states<'a>(&self, lesson: &'a Lesson) -> Vec<(&'a Step, StepState)> {
        let last_done = lesson
            .steps
            .iter()
            .rposition(|step| self.done.contains(&step.id));
        let mut current = false;
        let state = |(index, step): (usize, &'a Step)| {
            let passed = step.optional && last_done.is_some_and(|last| index < last);
            let state = match () {
                () if current => StepState::Todo,
                () if self.done.contains(&step.id) => StepState::Done,
                () if passed || self.skipped.contains(&step.id) => StepState::Skipped,
                () => {
                    current = true;
                    StepState::Current
                }
            };
            (step, state)
        };
        lesson.steps.iter().enumerate().map(state).collect()
    }

    /// Returns the step to do next.
    pub fn current<'a>(&self, lesson: &'a Lesson) -> Option<&'a Step> {
        self.states(lesson)
            .into_iter()
            .find(|(_, state)| *state == StepState::Current)
            .map(|(step, _)| step)
    }

    /// Returns the steps just before the current one that were reached before their turn.
    pub fn done_ahead<'a>(&self, lesson: &'a Lesson) -> Vec<&'a Step> {
        let done = self
            .states(lesson)
            .into_iter()
            .filter(|(_, state)| *state == StepState::Done);
        let mut done: Vec<&Step> = done.map(|(step, _)| step).collect();
        let in_turn = done.iter().rposition(|step| !self.ahead.contains(&step.id));
        done.split_off(in_turn.map_or(0, |index| index + 1))
    }

    /// Returns the ids of the steps that were reached.
    pub fn done(&self) -> &BTreeSet<String> {
        &self.done
    }

    /// Returns true if every step is reached, apart from optional ones.
    pub fn is_complete(&self, lesson: &Lesson) -> bool {
        lesson
            .steps
            .iter()
            .all(|step| step.optional || self.done.contains(&step.id))
    }

    /// Returns the indexes of a goal's event patterns that one of these events matches and that count by now.
    fn new_matches(&self, goal: &Goal, events: &[MatchableEvent], scene: &Scene) -> Vec<usize> {
        let counts = |after: Option<&str>| after.is_none_or(|step| self.done.contains(step));
        let event_patterns = goal.event_patterns();
        let hit = event_patterns.iter().enumerate().filter(|(_, pattern)| {
            counts(pattern.after.as_deref())
                && events.iter().any(|event| event.matches(pattern, scene))
        });
        hit.map(|(index, _)| index).collect()
    }

    /// Records which events of a step's goal have happened. Returns true if the step is reached by that.
    fn record_events(
        &mut self,
        step: &Step,
        indexes: Vec<usize>,
        scene: &Scene,
        may_end: bool,
    ) -> bool {
        if self.done.contains(&step.id) {
            return false;
        }
        let happened = self.happened.entry(step.id.clone()).or_default();
        let new: Vec<usize> = indexes
            .into_iter()
            .filter(|index| !happened.contains(index))
            .collect();
        happened.extend(new);
        let reached = may_end
            && step
                .goal
                .is_reached(scene, &|index| happened.contains(&index));
        if reached {
            self.done.insert(step.id.clone());
        }
        if reached || happened.is_empty() {
            self.happened.remove(&step.id);
        }
        reached
    }

    fn new_audit_events(&mut self, scene: &Scene) -> Vec<MatchableEvent> {
        let mut events = Vec::new();
        for node in scene.world.cluster.nodes() {
            let log = node.hsm().audit_log();
            let read = self.read.entry(node.hsm().id().to_owned()).or_default();
            events.extend(
                log.since(*read)
                    .map(|event| MatchableEvent::audited(event, &node.eni_ip)),
            );
            *read = log.len();
        }
        events
    }
}

/// Returns the ids of notes. Where one names the true cause of a mistake, the other notes on mistakes are left out.
fn without_overridden(notes: Vec<&Note>) -> Vec<String> {
    let has_cause = notes.iter().any(|note| note.overrides);
    let stays =
        |note: &&Note| !has_cause || note.overrides || note.dead_end || note.teaches.is_none();
    notes
        .into_iter()
        .filter(stays)
        .map(|note| note.id.clone())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        course,
        host::{Flavour, Preset},
    };

    #[test]
    fn events_of_an_earlier_version_of_the_goals_do_not_count() {
        let lesson = course::built_in("several-hsms").unwrap();
        let world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let scene = Scene {
            world: &world,
            session: None,
        };
        let step = lesson
            .steps
            .iter()
            .rfind(|step| !step.goal.event_patterns().is_empty())
            .unwrap();
        for (goals, counts) in [(lesson.goals.as_str(), true), ("", false)] {
            let mut progress = Progress {
                goals: goals.to_owned(),
                ..Progress::begin(&scene)
            };
            progress.happened.insert(step.id.clone(), vec![0]);
            progress.observe(&lesson, &scene, &[], Cause::Other);
            assert_eq!(
                progress.happened.contains_key(&step.id) || progress.done.contains(&step.id),
                counts
            );
            assert_eq!(progress.goals, lesson.goals);
        }
    }
}
