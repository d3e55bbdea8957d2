//! Keeps an attempt in the starting world that it began with, after its lesson gains changes.

use std::rc::Rc;

use super::{Lab, Start, damage::DamageCache, state::State};
use crate::course::{Lesson, Progress};

/// Returns the highest `since` value in `lesson`, which is the revision of a new attempt.
pub(super) fn latest(lesson: &Lesson) -> Option<u32> {
    let steps = lesson.steps.iter().map(|step| step.since);
    let notes = lesson.coach.iter().map(|note| note.since);
    let changes = lesson.changes.iter().map(|change| change.since);
    steps.chain(notes).chain(changes).max().flatten()
}

fn has_revised_changes(lesson: &Lesson) -> bool {
    lesson.changes.iter().any(|change| change.since.is_some())
}

impl Lab {
    /// Creates the lab that an attempt began in, given its [revision](super::Attempt::revision).
    ///
    /// # Panics
    /// Panics if `lesson` isn't the lesson that `start` names.
    pub fn at_revision(start: Start, lesson: Rc<Lesson>, revision: Option<u32>) -> Self {
        if !has_revised_changes(&lesson) {
            return Self::new(start, Some(lesson));
        }
        start.assert_lesson_matches(Some(&lesson));
        let state = start.state_at_revision(Some(&lesson), revision);
        Self::with_state(start, Some(lesson), state).with_baseline()
    }

    /// Returns the current attempt's revision, if the lesson's scripted changes depend on it.
    pub(super) fn revision(&self) -> Option<u32> {
        self.lesson().filter(|lesson| has_revised_changes(lesson))?;
        self.progress().and_then(Progress::revision)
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
