//! Attempts at a lesson's other versions, which a result carries so that it can stand alone.

use std::{collections::BTreeSet, rc::Rc};

use dojo_lab::{
    Attempt, RecordedInput, RecordingEntry, Start,
    course::{Achievement, Counter, Course, Entry, Exercise},
};
use serde::{Deserialize, Serialize};

use super::{AttemptEntry, DatedAttempt, ResultFile};

/// An attempt at another version of the lesson. It claims nothing, so only replay gives it credit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RelatedAttempt {
    pub(super) began: String,
    pub(super) ended: String,
    pub(super) start: Start,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) revision: Option<u32>,
    /// Empty if only the attempt's dates matter.
    pub(super) inputs: Vec<Rc<RecordingEntry>>,
}

/// Lists a built-in lesson's other versions: guided and unaided, on each host.
pub fn other_versions(id: &str) -> Vec<&'static Entry> {
    let Some(Exercise { entry, .. }) = Exercise::find(id) else {
        return Vec::new();
    };
    Course::of(entry)
        .into_iter()
        .flat_map(Course::lessons)
        .filter(|lesson| lesson.versions().any(|it| it.id == entry.guided_id()))
        .flat_map(|lesson| lesson.versions().flat_map(Entry::with_unaided))
        .filter(|version| version.id != id)
        .collect()
}

impl ResultFile {
    /// Sets the attempts at the lesson's [other versions](other_versions). Keeps only those that
    /// could be the learner's best achievement or that were made during the graded exam.
    pub fn set_related(&mut self, mut attempts: Vec<DatedAttempt>) {
        let versions = other_versions(&self.exercise);
        attempts.retain(|DatedAttempt { attempt, .. }| {
            let id = attempt.start.lesson.as_deref();
            versions.iter().any(|version| id == Some(version.id))
                && !attempt.outcome.tally.has_no_activity()
        });
        // Of several equivalent attempts, the newest is the most likely to replay.
        attempts.sort_by(|a, b| b.began.cmp(&a.began));

        let mut seen = BTreeSet::new();
        self.related.clear();
        for dated in &attempts {
            let attempt = &*dated.attempt;
            let (tally, done) = (&attempt.outcome.tally, &attempt.outcome.completed_steps);
            let was_shown = |step: &&String| tally.get(Counter::ShowMeLines(step)) > 0;
            let shown: Vec<_> = done.iter().filter(was_shown).collect();
            let had_help = tally.get(Counter::Hints) > 0 || tally.get(Counter::Undone) > 0;
            let may_be_best = may_have_achievement(attempt)
                && seen.insert((&attempt.start.lesson, done, shown, had_help));
            let overlaps = |exam: &AttemptEntry| exam.is_exam_during(&dated.began, &dated.ended);
            let inputs = if may_be_best {
                attempt.inputs.clone()
            } else if self.graded().is_some_and(overlaps) {
                Vec::new()
            } else {
                continue;
            };
            self.related.push(RelatedAttempt {
                began: dated.began.clone(),
                ended: dated.ended.clone(),
                start: attempt.start.clone(),
                revision: attempt.revision,
                inputs,
            });
        }
    }

    /// Returns the best achievement that replay confirmed in any version of the lesson. It's `None`
    /// until the result has been [checked](super::check).
    pub fn best_achievement(&self) -> Option<Achievement> {
        self.confirmed.iter().map(|(_, earned)| *earned).max()
    }
}

fn may_have_achievement(attempt: &Attempt) -> bool {
    let outcome = &attempt.outcome;
    let may_be_complete = outcome.tally.get(Counter::Completed) > 0
        || (attempt.start.exam.is_some() && !outcome.completed_steps.is_empty());
    may_be_complete
        && attempt
            .inputs
            .iter()
            .all(|it| it.input != RecordedInput::Gap)
}
