//! Keeps an attempt in the starting world that it began with, after its lesson gains changes.

use std::rc::Rc;

use dojo_lesson::Lesson;

use super::{
    Lab, Start,
    state::State,
    story::{self, Chapter},
};
use crate::grading::damage::DamageCache;

/// Returns the revision of a new attempt at `lesson`.
pub(super) fn latest(lesson: &Lesson) -> Option<u32> {
    highest_since(lesson).max(Chapter::of(lesson).map(|_| story::REVISION))
}

fn highest_since(lesson: &Lesson) -> Option<u32> {
    let steps = lesson.steps.iter().map(|step| step.since);
    let notes = lesson.coach.iter().map(|note| note.since);
    let changes = lesson.changes.iter().map(|change| change.since);
    steps.chain(notes).chain(changes).max().flatten()
}

/// Returns `true` if a recording has to name `revision` because the starting world depends on it.
fn is_recorded(lesson: &Lesson, revision: Option<u32>) -> bool {
    lesson.changes.iter().any(|change| change.since.is_some())
        || Chapter::at_revision(lesson, revision).is_some()
}

impl Lab {
    /// Creates the lab that an attempt began in, given its [revision](super::Attempt::revision).
    ///
    /// # Panics
    /// Panics if `lesson` isn't the lesson that `start` names.
    pub fn at_revision(start: Start, lesson: Rc<Lesson>, revision: Option<u32>) -> Self {
        start.assert_lesson_matches(Some(&lesson));
        // An attempt that didn't have to record its revision still had every step.
        let revision = if is_recorded(&lesson, revision) {
            revision
        } else {
            highest_since(&lesson)
        };
        let state = start.state_at_revision(Some(&lesson), revision);
        Self::with_state(start, Some(lesson), state).with_baseline()
    }

    /// Returns the current attempt's revision, if its starting world depends on it.
    pub(super) fn revision(&self) -> Option<u32> {
        let revision = self.progress()?.revision();
        revision.filter(|_| self.lesson().is_some_and(|it| is_recorded(it, revision)))
    }

    /// Switches to `state`, which may belong to another attempt, and returns the replaced state.
    pub(super) fn replace_state(&mut self, state: State) -> State {
        let revision = self.revision();
        let replaced = std::mem::replace(&mut self.state, state);
        if self.revision() == revision {
            self.damage_cache.invalidate();
        } else {
            self.damage_cache = DamageCache::default();
        }
        replaced
    }
}
