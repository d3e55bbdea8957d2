//! Decides which of an instructor's saved overrides applies to each result.
//!
//! An override is stored either for one attempt, in points, or for one learner's lesson, as a
//! percentage. A lesson's override wins, so changing an attempt's override removes the lesson's.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    AttemptEntry, CourseReport, Grade, GradeOverride, LessonGrade, ResultFile, StoredOverride,
    Submissions, grades, migrate,
};

/// Where a front end keeps overrides between visits. Setting one to `None` removes it.
pub trait OverrideStore {
    /// Reads an attempt's override by its [ID](StoredOverride::id).
    fn attempt(&self, id: &str) -> Option<StoredOverride>;

    /// Writes an attempt's override under its [ID](StoredOverride::id).
    fn set_attempt(&mut self, id: &str, stored: Option<&StoredOverride>);

    /// Reads every lesson's override, keyed by its [ID](super::LessonOverride::id).
    fn lessons(&self) -> BTreeMap<String, GradeOverride>;

    /// Writes a lesson's override under its [ID](super::LessonOverride::id).
    fn set_lesson(&mut self, id: &str, grade: Option<&GradeOverride>);

    /// Lists the overrides that are still under [IDs from 0.1.2](migrate::original_override_ids).
    fn original_ids(&self) -> BTreeSet<String>;

    /// Moves one of the [`Self::original_ids`] to the attempt `id`, replacing any override there.
    fn move_original(&mut self, original_id: &str, id: &str);
}

impl Submissions {
    /// Replaces the class's overrides with the ones in `store`, and migrates any that an earlier
    /// release saved. Set the assigned exams first, because they affect which overrides apply.
    pub fn load_overrides(&mut self, store: &mut impl OverrideStore) {
        // An override can be found through one file and apply to another.
        for checked in &self.results {
            migrate::move_original_overrides(&checked.result, store);
        }
        for checked in &mut self.results {
            checked.grade_override = read(&checked.result, checked.result.graded(), store);
        }
        self.lesson_overrides = store.lessons();
        migrate::keep_stand_ins(self, store);
        self.share_lesson_overrides();
    }

    /// Sets or removes the override of the result at `index`, and removes the override of the
    /// lesson that the result decides. Without a `store`, nothing is saved.
    ///
    /// Other files that have the same attempt don't change until [`Self::load_overrides`].
    pub fn set_override(
        &mut self,
        index: usize,
        grade: Option<GradeOverride>,
        mut store: Option<&mut impl OverrideStore>,
    ) {
        let mut lessons = self.lesson_grades().into_iter();
        if let Some(lesson) = lessons.find(|lesson| lesson.graded_result() == Some(index)) {
            self.set_lesson_override(&lesson.lesson_override.id, None, store.as_deref_mut());
        }
        if let Some(store) = store {
            save(&self.results[index].result, grade.as_ref(), store);
        }
        self.results[index].grade_override = grade;
    }

    /// Sets or removes a lesson's override by its [ID](super::LessonOverride::id). The attempts
    /// keep their own overrides. Without a `store`, nothing is saved.
    pub fn set_lesson_override(
        &mut self,
        id: &str,
        grade: Option<GradeOverride>,
        store: Option<&mut impl OverrideStore>,
    ) {
        if let Some(store) = store {
            store.set_lesson(id, grade.as_ref());
        }
        match grade {
            Some(grade) => self.lesson_overrides.insert(id.to_owned(), grade),
            None => self.lesson_overrides.remove(id),
        };
    }

    /// Returns the override that `grade` lost when a different attempt became the graded one.
    pub fn replaced_override(
        &self,
        grade: &Grade,
        store: &impl OverrideStore,
    ) -> Option<GradeOverride> {
        if grade.grade_override.is_some() {
            return None;
        }
        let result = &self.results[grade.index].result;
        attempts(result).find_map(|attempt| read(result, attempt, store))
    }

    /// Gives each lesson's override to the result that it replaces, so that every table and export
    /// has the same score. Call this after setting the results' own overrides.
    pub fn share_lesson_overrides(&mut self) {
        if self.lesson_overrides.is_empty() {
            return;
        }
        for lesson in self.lesson_grades() {
            if let Some((index, grade)) = lesson.graded_result().zip(lesson.lesson_override.grade) {
                let total = self.total_points(index);
                self.results[index].grade_override = Some(grade.out_of(total));
            }
        }
    }

    /// Grades every learner's lessons in every course.
    pub(super) fn lesson_grades(&self) -> Vec<LessonGrade> {
        let courses = CourseReport::all(self, &grades(&self.results));
        let rows = courses.into_iter().flat_map(|course| course.rows);
        rows.flat_map(|row| row.lessons).collect()
    }
}

/// Iterates over what an override can be attached to, newest first. `None` is for a result that
/// was graded before it had any attempts.
pub(super) fn attempts(result: &ResultFile) -> impl Iterator<Item = Option<&AttemptEntry>> {
    result.attempts.iter().rev().map(Some).chain([None])
}

fn read(
    result: &ResultFile,
    attempt: Option<&AttemptEntry>,
    store: &impl OverrideStore,
) -> Option<GradeOverride> {
    let stored = store.attempt(&StoredOverride::id(result, attempt))?;
    Some(stored.for_result(result))
}

/// Sets or removes the graded attempt's override, and removes the other attempts' overrides.
pub(super) fn save(
    result: &ResultFile,
    grade: Option<&GradeOverride>,
    store: &mut impl OverrideStore,
) {
    let graded = StoredOverride::id(result, result.graded());
    let stored = grade.map(|grade| StoredOverride::new(grade, result));
    for id in attempts(result).map(|attempt| StoredOverride::id(result, attempt)) {
        store.set_attempt(&id, stored.as_ref().filter(|_| id == graded));
    }
}
