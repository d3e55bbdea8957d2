//! Summarizes how a class did on each exercise.

use std::cmp::Reverse;

use dojo_lab::course::Achievement;

use super::{CheckedResult, CommonMistake, Grade, GradeOutcome, class::common_mistakes, grades};
use crate::exchange_file;

/// A class's grades for one exercise. Except for [`ExerciseSummary::flagged`], the counts include
/// only verified results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExerciseSummary {
    /// The ID of the lesson, drill, or task.
    pub id: String,
    /// The exercise's title.
    pub title: String,
    /// One grade for each result, sorted by learner.
    pub grades: Vec<Grade>,
    /// The mistakes that learners made, most common first.
    pub mistakes: Vec<CommonMistake>,
}

impl ExerciseSummary {
    /// Summarizes each exercise that appears in `results`, sorted by title.
    pub fn all(results: &[CheckedResult]) -> Vec<Self> {
        let mut summaries: Vec<Self> = Vec::new();
        for grade in grades(results) {
            let checked = &results[grade.index];
            let result = &checked.result;
            match summaries
                .iter_mut()
                .find(|other| other.id == result.exercise)
            {
                Some(summary) => {
                    // Verification replaces the title, so only then can it be trusted.
                    if checked.is_verified() {
                        summary.title.clone_from(&result.title);
                    }
                    summary.grades.push(grade);
                }
                None => summaries.push(Self {
                    id: result.exercise.clone(),
                    title: result.title.clone(),
                    grades: vec![grade],
                    mistakes: Vec::new(),
                }),
            }
        }

        for summary in &mut summaries {
            let submitted = summary
                .grades
                .iter()
                .filter(|grade| grade.outcome != GradeOutcome::Copy)
                .map(|grade| &results[grade.index]);
            summary.mistakes = common_mistakes(submitted, |_, reason| reason.to_owned());
        }
        summaries.sort_by(|a, b| a.title.cmp(&b.title));
        summaries
    }

    /// Suggests a file name for the exercise's gradebook.
    pub fn file_name(&self) -> String {
        format!(
            "hsm-dojo-grades-{}.csv",
            exchange_file::file_stem(&self.title)
        )
    }

    /// Returns the number of verified results, other than copies.
    pub fn verified(&self) -> usize {
        self.count(|grade| grade.outcome < GradeOutcome::NotVerified)
    }

    /// Returns the number of learners who completed the exercise. Watching doesn't count.
    pub fn completed(&self) -> usize {
        self.count(|grade| {
            grade.outcome == GradeOutcome::Complete
                && grade.best_achievement != Some(Achievement::Watched)
        })
    }

    /// Returns the number of results that aren't graded because they have the same attempt.
    pub fn on_hold(&self) -> usize {
        self.count(|grade| grade.outcome == GradeOutcome::Copy)
    }

    /// Returns the number of results that have a warning, including those that weren't verified.
    pub fn flagged(&self) -> usize {
        self.count(|grade| !grade.warnings.is_empty())
    }

    /// Returns the number of results that [need review](Grade::needs_review).
    pub fn needing_review(&self) -> usize {
        self.count(Grade::needs_review)
    }

    /// Returns the goal that the most learners missed and how many missed it. A tie goes to the
    /// earlier goal. Returns `None` if no one missed a goal.
    pub fn most_missed_goal(&self) -> Option<(&str, usize)> {
        let goals = self.grades.iter().find(|grade| !grade.goals.is_empty())?;
        let scored = goals
            .goals
            .iter()
            .enumerate()
            .filter(|(_, goal)| !goal.safeguard);
        let misses = scored.filter_map(|(index, _)| {
            // A goal's text can depend on whether it was met.
            let results = self
                .grades
                .iter()
                .filter_map(|grade| grade.goals.get(index));
            let mut missed = results.filter(|goal| !goal.met);
            Some((missed.next()?.text.as_str(), missed.count() + 1))
        });
        misses.min_by_key(|(_, count)| Reverse(*count))
    }

    fn count(&self, predicate: impl Fn(&Grade) -> bool) -> usize {
        self.grades.iter().filter(|grade| predicate(grade)).count()
    }
}
