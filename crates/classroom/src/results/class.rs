//! Combines a class's results into a table of learners by exercise, and lists common mistakes.

use std::cmp::Reverse;

use dojo_base::text::escape_control;

use super::{AttemptEntry, GradeOverride, ResultFile, Verdict, Warning};

/// A result file and the outcome of verifying it.
#[derive(Clone, Debug, PartialEq)]
pub struct CheckedResult {
    /// The file's name, which identifies it in reports and remarks.
    pub file: String,
    /// The file's contents. In each verified claim, the step titles and takeaways have been updated
    /// to the lesson's current wording.
    pub result: ResultFile,
    /// Whether the claims in the file can be trusted.
    pub verdict: Verdict,
    /// The users, keys, and clusters that the learner had to keep but deleted in the graded
    /// attempt, such as `key payroll`.
    pub deleted: Vec<String>,
    /// The graded attempt's deletions, broken safeguards, and damage, with each reported once.
    pub harm: Vec<Warning>,
    /// The instructor's own grade, which is reported next to the computed one.
    pub grade_override: Option<GradeOverride>,
}

/// An overview of a class's results, with a row per learner and a column per exercise.
///
/// It refers to each result by its index in the slice that was passed to [`ClassReport::new`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClassReport {
    /// The ID and title of the exercise in each column, sorted by title.
    pub exercises: Vec<(String, String)>,
    /// The learners, sorted by name. Learners who share a name can have separate rows.
    pub rows: Vec<LearnerRow>,
    /// The class's mistakes, sorted by how many learners made each one, most common first.
    pub mistakes: Vec<CommonMistake>,
    /// A message for each file that was left out because it duplicates another.
    pub skipped: Vec<String>,
}

/// One learner's results in a class report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LearnerRow {
    /// The name that the learner entered when saving the result.
    pub name: String,
    /// For each exercise in the report, the index of the learner's result if they submitted one.
    pub results: Vec<Option<usize>>,
}

/// A mistake or unmet goal, aggregated across a class.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommonMistake {
    /// The takeaway from the mistake, or a description of the unmet goal.
    pub text: String,
    /// The names of the learners who made the mistake or missed the goal, without duplicates.
    pub learners: Vec<String>,
    /// The total number of occurrences across all attempts.
    pub times: usize,
}

impl CheckedResult {
    /// Names the first two entries in [`CheckedResult::deleted`] and counts the rest, as in
    /// `user alice, key payroll, and 2 more`.
    pub fn deleted_summary(&self) -> String {
        match self.deleted.as_slice() {
            [] => "nothing".to_owned(),
            [only] => only.clone(),
            [first, second] => format!("{first} and {second}"),
            [first, second, rest @ ..] => format!("{first}, {second}, and {} more", rest.len()),
        }
    }

    /// Returns `true` if replay confirmed what the file reports.
    pub const fn is_verified(&self) -> bool {
        matches!(self.verdict, Verdict::Verified(_))
    }

    /// Returns `true` if the two results have attempts with the same starting parameters, including
    /// the random seed. That indicates they were recorded in the same browser.
    pub(super) fn shares_lab(&self, other: &Self) -> bool {
        let theirs = &other.result.attempts;
        self.result
            .attempts
            .iter()
            .any(|ours| theirs.iter().any(|attempt| attempt.start == ours.start))
    }

    /// Returns `true` if `other` is from the same learner and adds nothing to this result.
    ///
    /// Only a verified result can supersede another. A result that was edited or failed
    /// verification is never superseded, so that the instructor still sees it.
    fn supersedes(&self, other: &Self) -> bool {
        let includes = |theirs: &AttemptEntry| {
            self.result.attempts.iter().any(|ours| {
                ours.is_same_attempt(theirs) && ours.inputs.len() >= theirs.inputs.len()
            })
        };
        self.is_verified()
            && !other.verdict.is_invalid()
            && self.is_from(&other.result.name)
            && other.result.attempts.iter().all(includes)
    }

    pub(super) fn is_from(&self, name: &str) -> bool {
        self.result.name.to_lowercase() == name.to_lowercase()
    }
}

impl ClassReport {
    /// Builds the report. If a learner saved several results from one browser, an older file is
    /// skipped when a newer one contains all of its attempts.
    pub fn new(results: &[CheckedResult]) -> Self {
        let mut report = Self::default();
        for CheckedResult { result, .. } in results {
            if !report
                .exercises
                .iter()
                .any(|(id, _)| *id == result.exercise)
            {
                report
                    .exercises
                    .push((result.exercise.clone(), result.title.clone()));
            }
        }
        report.exercises.sort_by(|(_, a), (_, b)| a.cmp(b));

        // Add each learner's newest file first, so that it can supersede the older ones.
        let mut order: Vec<usize> = (0..results.len()).collect();
        order.sort_by_key(|index| {
            let result = &results[*index].result;
            (result.name.to_lowercase(), Reverse(&result.date))
        });
        for index in order {
            report.add(results, index);
        }

        let included = report.included_results().map(|index| &results[index]);
        report.mistakes = common_mistakes(included, |result, reason| {
            format!("Didn't finish \"{}\". {reason}", result.title)
        });
        report
    }

    /// Returns the indexes of the results in the table, row by row. Skipped files aren't included.
    pub(crate) fn included_results(&self) -> impl Iterator<Item = usize> {
        self.rows
            .iter()
            .flat_map(|row| row.results.iter().flatten().copied())
    }

    fn add(&mut self, results: &[CheckedResult], index: usize) {
        let checked = &results[index];
        let CheckedResult { result, file, .. } = checked;
        let name = &result.name;

        // Results are added in order of name, so this learner's rows are the last ones.
        let first_row = self
            .rows
            .iter()
            .rposition(|row| !checked.is_from(&row.name))
            .map_or(0, |row| row + 1);
        let newer = self.rows[first_row..]
            .iter()
            .flat_map(|row| row.results.iter().flatten())
            .map(|&other| &results[other])
            .find(|other| other.shares_lab(checked) && other.supersedes(checked));
        if let Some(newer) = newer {
            let message = format!(
                "Skipped {file}: all of its attempts are already in {}.",
                newer.file
            );
            self.skipped.push(escape_control(&message).into_owned());
            return;
        }

        let column = self
            .exercises
            .iter()
            .position(|(id, _)| *id == result.exercise)
            .unwrap_or_default();
        // Two learners can have the same name, so start a new row if this cell is already taken.
        let existing_row =
            (first_row..self.rows.len()).find(|&row| self.rows[row].results[column].is_none());
        let row = existing_row.unwrap_or_else(|| {
            self.rows.push(LearnerRow {
                name: name.clone(),
                results: vec![None; self.exercises.len()],
            });
            self.rows.len() - 1
        });
        self.rows[row].results[column] = Some(index);
    }
}

/// Lists the mistakes in the verified `results`, sorted by how many learners made each one. The
/// list includes the reasons that learners didn't finish, as worded by `describe_unfinished`.
/// `results` must be sorted by learner.
pub(super) fn common_mistakes<'a>(
    results: impl Iterator<Item = &'a CheckedResult>,
    describe_unfinished: impl Fn(&ResultFile, &str) -> String,
) -> Vec<CommonMistake> {
    let mut mistakes = Vec::new();
    for checked in results {
        let Verdict::Verified(unmet_goals) = &checked.verdict else {
            continue;
        };
        let result = &checked.result;
        for attempt in &result.attempts {
            for mistake in &attempt.claim.mistakes {
                add_mistake(&mut mistakes, &mistake.teaches, mistake.times, checked);
            }
        }
        for sentence in unmet_goals {
            let text = describe_unfinished(result, sentence);
            add_mistake(&mut mistakes, &text, 1, checked);
        }
    }
    mistakes.sort_by_key(|mistake| Reverse((mistake.learners.len(), mistake.times)));
    mistakes
}

fn add_mistake(
    mistakes: &mut Vec<CommonMistake>,
    text: &str,
    times: usize,
    source: &CheckedResult,
) {
    let existing = mistakes.iter().position(|mistake| mistake.text == text);
    let index = existing.unwrap_or_else(|| {
        mistakes.push(CommonMistake {
            text: text.to_owned(),
            learners: Vec::new(),
            times: 0,
        });
        mistakes.len() - 1
    });

    let mistake = &mut mistakes[index];
    mistake.times = mistake.times.saturating_add(times);
    let previous = mistake.learners.last();
    if !previous.is_some_and(|name| source.is_from(name)) {
        mistake.learners.push(source.result.name.clone());
    }
}
