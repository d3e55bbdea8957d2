//! Combines one learner's grades for all of a lesson's versions.

use std::cmp::Reverse;

use dojo_lab::course::Achievement;

use super::{LessonOverride, LessonVersion, ScoreSource, exam_rules::ExamRules};
use crate::results::{
    AttemptEntry, CheckedResult, Grade, GradeOutcome, GradeOverride, WarningKind,
};

/// How a learner did in a lesson, across its hosts and its guided, unaided, and exam attempts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonGrade {
    /// The best achievement that replay confirmed.
    pub achievement: Option<Achievement>,
    /// A better achievement that the learner's browser reports without a recording to confirm it.
    pub unverified: Option<Achievement>,
    /// The index of the result that decides the points: the first exam, or else the best practice.
    /// If the assigned exam is missing, this result earns nothing.
    pub result: Option<usize>,
    /// The outcome of the result that decides the points.
    pub outcome: Option<GradeOutcome>,
    /// The points as a percentage, rounded down, or `None` if nothing could be graded.
    pub percent: Option<usize>,
    /// Whether an exam decides the points.
    pub is_exam: bool,
    /// The warnings on any of the lesson's results, most serious first.
    pub warnings: Vec<WarningKind>,
    /// The kind of work that decides the points, or `None` if there's no result or assigned exam.
    pub source: Option<ScoreSource>,
    /// The version that the points come from, or `None` if there's no result or the assigned exam
    /// is missing.
    pub version: Option<LessonVersion>,
    /// The instructor's own grade, if it decides the points.
    pub grade_override: Option<GradeOverride>,
    /// The overrides that don't count because an exam decides the points, each with its result's
    /// index.
    pub unused_overrides: Vec<(usize, GradeOverride)>,
    /// The instructor's score for the whole lesson. It takes priority over any result.
    pub lesson_override: LessonOverride,
    /// Whether the lesson counts toward the course percentage. It doesn't if it was added after the
    /// learner's release, unless they submitted work for it or it has an assigned exam. An excused
    /// lesson never counts.
    pub is_counted: bool,
    /// Whether the learner only practiced, others took an exam, and the instructor has yet to say
    /// whether it was assigned.
    pub awaits_decision: bool,
}

impl LessonGrade {
    pub(super) fn new(
        rules: &ExamRules,
        results: &[CheckedResult],
        grades: &[&Grade],
        reported: Option<Achievement>,
        is_covered: bool,
        lesson_override: LessonOverride,
    ) -> Self {
        let exams = grades.iter().filter_map(|grade| {
            let exam = rules.eligible_exam(&results[grade.index].result)?;
            Some((&exam.began, grade))
        });
        // ISO 8601 timestamps in UTC sort chronologically as strings.
        let first_exam = exams.min_by_key(|(began, grade)| (*began, grade.outcome));
        let deciding = first_exam.map(|(_, grade)| grade).or_else(|| {
            grades.iter().max_by_key(|grade| {
                let is_overridden = grade.grade_override.is_some();
                (
                    is_overridden,
                    percent(results, grade),
                    grade.best_achievement,
                    Reverse(grade.outcome),
                )
            })
        });

        let achievement = grades
            .iter()
            .filter_map(|grade| grade.best_achievement)
            .max();
        let source = rules.source(first_exam.is_some(), deciding.is_some());
        let is_missing = source == Some(ScoreSource::MissingExam);
        let own_grade = lesson_override.grade.as_ref();
        let grade_override = own_grade
            .or_else(|| deciding.filter(|_| !is_missing)?.grade_override.as_ref())
            .cloned();
        let is_excused = lesson_override.excuse.is_some();
        let awaits_decision = rules.is_undecided
            && source == Some(ScoreSource::Practice)
            && own_grade.is_none()
            && !is_excused;
        let unused_overrides = grades
            .iter()
            .filter(|grade| {
                is_missing || first_exam.is_some_and(|(_, exam)| exam.index != grade.index)
            })
            .filter(|_| grade_override.is_none())
            .filter_map(|grade| Some((grade.index, grade.grade_override.clone()?)))
            .collect();
        let mut lesson = Self {
            unused_overrides,
            achievement,
            unverified: None,
            result: deciding.map(|grade| grade.index),
            outcome: deciding.map(|grade| grade.outcome),
            percent: if is_excused || awaits_decision {
                None
            } else if let Some(grade) = own_grade {
                grade.percent_of(LessonOverride::TOTAL)
            } else if is_missing {
                Some(0)
            } else {
                deciding.and_then(|grade| percent(results, grade))
            },
            is_exam: first_exam.is_some(),
            warnings: rules.warnings(source.filter(|_| !is_excused), results, grades),
            source,
            version: deciding
                .filter(|_| !is_missing)
                .and_then(|grade| rules.version_of(&results[grade.index].result)),
            grade_override,
            is_counted: !is_excused && (is_covered || source.is_some() || own_grade.is_some()),
            awaits_decision,
            lesson_override,
        };
        if reported > achievement && !lesson.is_disputed() {
            lesson.unverified = reported;
        }
        lesson
    }

    /// Returns `true` if replay confirmed that the learner completed the lesson. Watching doesn't
    /// count.
    pub fn is_completed(&self) -> bool {
        self.achievement >= Some(Achievement::Completed)
    }

    /// Returns the index of the result that an override of the lesson replaces.
    pub fn graded_result(&self) -> Option<usize> {
        self.result
            .filter(|_| self.source != Some(ScoreSource::MissingExam))
    }

    /// Returns `true` if the score depends on work that couldn't be verified and isn't overridden,
    /// or on [a decision](Self::awaits_decision).
    pub fn is_pending(&self) -> bool {
        match self.percent {
            _ if !self.is_counted => false,
            None => self.result.is_some() || self.unverified.is_some(),
            // The recordings show only part of a lesson that the learner reports finishing.
            Some(..100) => {
                self.source == Some(ScoreSource::Practice)
                    && self.grade_override.is_none()
                    && self.unverified >= Some(Achievement::Completed)
            }
            Some(_) => false,
        }
    }

    /// Iterates over the warnings that [`CourseRow::warnings`](super::CourseRow::warnings) doesn't
    /// already cover.
    pub fn own_warnings(&self) -> impl Iterator<Item = WarningKind> {
        let warnings = self.warnings.iter().copied();
        warnings.filter(|kind| *kind != WarningKind::OtherVersion)
    }

    /// Returns `true` if the deciding result is a copy or failed verification.
    pub(super) fn is_disputed(&self) -> bool {
        matches!(
            self.outcome,
            Some(GradeOutcome::Copy | GradeOutcome::NotAccepted)
        )
    }

    /// Describes the lesson's status, as in `Unaided` or `Completed (unverified)`.
    pub fn label(&self) -> String {
        if self.lesson_override.excuse.is_some() {
            return "Excused".to_owned();
        }
        let recorded = match (self.outcome, self.achievement) {
            // Practice doesn't make up for the exam that decides the points.
            (Some(outcome @ (GradeOutcome::Incomplete | GradeOutcome::TimedOut)), _)
                if self.is_exam =>
            {
                Some(outcome.label())
            }
            (Some(outcome), Some(best))
                if outcome < GradeOutcome::NotVerified || self.percent.is_some() =>
            {
                Some(best.label())
            }
            (outcome, _) => outcome.map(GradeOutcome::label),
        };
        match (recorded, self.unverified.map(Achievement::label)) {
            (Some(recorded), Some(reported)) => {
                format!("{recorded}, reported as {reported} (unverified)")
            }
            (None, Some(reported)) => format!("{reported} (unverified)"),
            (None, None) if !self.is_counted => "Added later".to_owned(),
            (recorded, None) => recorded.unwrap_or("Not started").to_owned(),
        }
    }

    /// Describes the points, as in `100%` or `Exam: 75%`.
    pub fn score_label(&self) -> Option<String> {
        let prefix = if self.is_exam { "Exam: " } else { "" };
        Some(format!("{prefix}{}%", self.percent?))
    }

    /// Describes where the points come from, as in `Guided practice`, `Assigned exam missing`, or
    /// `Unaided exam (overridden)`.
    pub fn source_label(&self) -> Option<String> {
        let mut label = match self.source {
            _ if self.lesson_override.excuse.is_some() => return None,
            None => {
                return self
                    .grade_override
                    .as_ref()
                    .map(|_| "Overridden".to_owned());
            }
            Some(ScoreSource::MissingExam) => "Assigned exam missing".to_owned(),
            Some(_) => self.version?.attempt_label(self.is_exam),
        };
        if self.grade_override.is_some() {
            label += " (overridden)";
        }
        Some(label)
    }
}

/// Converts a grade to a percentage. Without an exam or an override, the best attempt counts.
fn percent(results: &[CheckedResult], grade: &Grade) -> Option<usize> {
    let result = &results[grade.index].result;
    let graded = result.graded()?;
    if let Some(grade) = &grade.grade_override {
        return grade.percent_of(result.total_points()?);
    } else if graded.start.exam.is_some() {
        return percent_of(grade.points?, result.total_points()?);
    }
    if grade.best_achievement >= Some(Achievement::Completed) {
        return Some(100);
    }
    grade.points?;
    // Only the graded attempt's lab is checked for copying.
    let attempts = result
        .replayed
        .iter()
        .filter_map(|index| result.attempts.get(*index));
    attempts
        .filter(|it| it.start == graded.start)
        .filter_map(unwatched_percent)
        .max()
}

/// Scores an attempt without the steps that **Show me** worked on.
fn unwatched_percent(AttemptEntry { claim, .. }: &AttemptEntry) -> Option<usize> {
    let unwatched = claim
        .goals
        .iter()
        .filter(|goal| goal.met && !claim.shown.contains(&goal.text));
    percent_of(claim.points().min(unwatched.count()), claim.score().1)
}

fn percent_of(points: usize, total: usize) -> Option<usize> {
    points.min(total).saturating_mul(100).checked_div(total)
}
