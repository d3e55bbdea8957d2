//! What an instructor has decided about one learner's lesson, which needs no result to attach to.

use std::collections::BTreeSet;

use dojo_base::{bytes::to_hex, saved};
use dojo_lab::course::CourseLesson;
use sha2::{Digest, Sha256};

use super::{Submissions, submissions::LabKey};
use crate::results::GradeOverride;

/// Where one learner's score for a lesson can be overridden.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonOverride {
    /// The key in [`Submissions::lesson_overrides`](super::Submissions::lesson_overrides). It's
    /// safe in a URL, and doesn't contain the learner's name.
    pub id: String,
    /// The instructor's score, out of [`Self::TOTAL`], if they've set one.
    pub grade: Option<GradeOverride>,
    /// The instructor's reason for leaving the lesson out of the learner's course score, if any.
    pub excuse: Option<String>,
    /// Every ID that the learner's lesson could be stored under.
    aliases: Vec<String>,
}

impl LessonOverride {
    /// The points in a lesson's override are a percentage.
    pub const TOTAL: usize = 100;

    /// Returns `true` if `id` refers to the same learner and lesson.
    pub fn is_called(&self, id: &str) -> bool {
        self.aliases.iter().any(|alias| alias == id)
    }
}

/// The digests that identify a learner. Each covers one of their labs, so an override still applies
/// when they send more work, but not to someone else with the same name.
pub(super) struct LearnerIds(Vec<String>);

impl LearnerIds {
    pub(super) fn new(name: &str, labs: &BTreeSet<LabKey<'_>>, has_namesake: bool) -> Self {
        let digest = |text: String| to_hex(&Sha256::digest(text)[..16]);
        let mut ids: Vec<_> = labs.iter().map(|lab| digest(saved::write(lab))).collect();
        // A learner who had no recordings was known only by name.
        if labs.is_empty() || !has_namesake {
            ids.push(digest(saved::write(&name.to_lowercase())));
        }
        Self(ids)
    }

    pub(super) fn find(&self, lesson: CourseLesson, class: &Submissions) -> LessonOverride {
        let overrides = &class.lesson_overrides;
        let ids = || self.0.iter().map(|it| format!("{}.{it}", lesson.linux.id));
        let id = ids()
            .find(|id| overrides.contains_key(id) || class.excuses.contains_key(id))
            .or_else(|| ids().next())
            .unwrap_or_default();
        LessonOverride {
            grade: overrides.get(&id).cloned(),
            aliases: ids().collect(),
            excuse: class.excuses.get(&id).cloned(),
            id,
        }
    }
}
