//! Decides which exams count toward a lesson, and warns about skipped and repeated ones.

use dojo_lab::course::CourseLesson;

use super::{LessonVersion, ScoreSource, Submissions};
use crate::results::{
    AttemptEntry, CheckedResult, Grade, ResultFile, WarningKind,
    exam_warnings::{graded_exam, has_retake},
};

/// What the instructor's choices and the whole class's results say about one lesson's exam.
pub(super) struct ExamRules {
    lesson: CourseLesson,
    assigned: Vec<LessonVersion>,
    /// Whether anyone took the lesson as an exam, and the instructor hasn't said if it was assigned.
    pub is_undecided: bool,
}

impl ExamRules {
    pub(super) fn new(lesson: CourseLesson, submissions: &Submissions) -> Self {
        Self {
            lesson,
            assigned: LessonVersion::all(lesson)
                .filter(|version| submissions.is_assigned_exam(*version))
                .collect(),
            is_undecided: LessonVersion::all(lesson).any(|it| submissions.has_exam(it))
                && !LessonVersion::all(lesson).any(|it| submissions.is_decided(it)),
        }
    }

    pub(crate) fn version_of(&self, result: &ResultFile) -> Option<LessonVersion> {
        LessonVersion::all(self.lesson).find(|version| version.id() == result.exercise)
    }

    /// Returns the result's exam, unless a different version of the lesson was assigned.
    pub(crate) fn eligible_exam<'a>(&self, result: &'a ResultFile) -> Option<&'a AttemptEntry> {
        let is_assigned = self.assigned.iter().any(|it| it.id() == result.exercise);
        graded_exam(result).filter(|_| is_assigned || self.assigned.is_empty())
    }

    /// Returns where a learner's score comes from, or `None` if there's nothing to score.
    pub(super) fn source(&self, has_eligible_exam: bool, has_results: bool) -> Option<ScoreSource> {
        match (self.assigned.is_empty(), has_eligible_exam) {
            (true, true) => Some(ScoreSource::Exam),
            (true, false) => has_results.then_some(ScoreSource::Practice),
            (false, true) => Some(ScoreSource::AssignedExam),
            (false, false) => Some(ScoreSource::MissingExam),
        }
    }

    /// Combines the warnings on one learner's grades for the lesson, most serious first.
    pub(super) fn warnings(
        &self,
        source: Option<ScoreSource>,
        results: &[CheckedResult],
        grades: &[&Grade],
    ) -> Vec<WarningKind> {
        // A single grade doesn't reflect the assigned exam, or which namesake did the other work.
        let mut warnings: Vec<_> = grades
            .iter()
            .flat_map(|grade| grade.warning_kinds())
            .filter(|kind| !matches!(kind, WarningKind::NotAnExam | WarningKind::Retake))
            .collect();
        if source == Some(ScoreSource::MissingExam)
            || (source == Some(ScoreSource::Practice) && self.is_undecided)
        {
            warnings.push(WarningKind::NotAnExam);
        }
        if has_retake(grades.iter().map(|grade| &results[grade.index].result)) {
            warnings.push(WarningKind::Retake);
        }
        warnings.sort();
        warnings.dedup();
        warnings
    }
}
