//! Keeps an attempt in the revision that it began with, after its lesson changes.

use std::rc::Rc;

use dojo_lesson::Lesson;

use crate::{Lab, Start, course::Progress, grading::damage::DamageCache, migrate, state::State};

impl Lab {
    /// Creates the lab that an attempt began in, given its [revision](crate::Attempt::revision).
    ///
    /// # Panics
    /// Panics if `lesson` isn't the lesson that `start` names.
    pub fn at_revision(start: Start, lesson: Rc<Lesson>, revision: Option<u32>) -> Self {
        start.assert_lesson_matches(Some(&lesson));
        let revision = migrate::replayed_revision(&start, revision);
        let state = start.state_at_revision(Some(&lesson), revision);
        Self::with_state(start, Some(lesson), state).with_baseline()
    }

    /// Returns the revision that the current attempt began at, which is 0 in the sandbox.
    pub fn revision(&self) -> u32 {
        self.progress().map_or(0, Progress::revision)
    }

    /// Switches to `state`, which may belong to another attempt, and returns the replaced state.
    pub(crate) fn replace_state(&mut self, state: State) -> State {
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
