//! Combines a class's results into a table of learners by exercise, and lists common mistakes.

use std::cmp::Reverse;

use dojo_base::text::escape_control;

use super::{AttemptEntry, ResultFile, Verdict, remarks};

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
    /// Messages for the instructor about the files, such as which duplicates were skipped.
    pub remarks: Vec<String>,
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
    /// Returns the graded attempt's status and a line of details, such as its time and counts. If
    /// the file was edited or failed verification, the claimed outcome is left out.
    pub fn status_and_details(&self) -> [String; 2] {
        if self.verdict.is_invalid() {
            return ["Not accepted".to_owned(), String::new()];
        }
        let Some(index) = self.result.graded_index() else {
            return ["No attempt".to_owned(), String::new()];
        };

        let AttemptEntry { claim, start, .. } = &self.result.attempts[index];
        let total = self.result.attempts.len();
        let mut details = claim.stats();
        if let Some(minutes) = start.exam {
            details += &format!("; {minutes}-minute exam");
        }
        if total > 1 {
            details += &format!("; attempt {} of {total}", index + 1);
        }
        [claim.status(), details]
    }

    /// Returns `true` if the two results have attempts with the same starting parameters, including
    /// the random seed. That indicates they were recorded in the same browser.
    fn shares_lab(&self, other: &Self) -> bool {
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
        matches!(self.verdict, Verdict::Verified(_))
            && !other.verdict.is_invalid()
            && self.is_from(&other.result.name)
            && other.result.attempts.iter().all(includes)
    }

    fn is_from(&self, name: &str) -> bool {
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

        report
            .mistakes
            .sort_by_key(|mistake| Reverse((mistake.learners.len(), mistake.times)));
        report
    }

    /// Returns the indexes of the results in the table, row by row. Skipped files aren't included.
    pub fn included_results(&self) -> impl Iterator<Item = usize> {
        self.rows
            .iter()
            .flat_map(|row| row.results.iter().flatten().copied())
    }

    fn add(&mut self, results: &[CheckedResult], index: usize) {
        let checked = &results[index];
        let CheckedResult { result, file, .. } = checked;
        let name = &result.name;

        let same_browser: Vec<_> = self
            .included_results()
            .map(|other| &results[other])
            .filter(|other| other.shares_lab(checked))
            .collect();
        if let Some(newer) = same_browser.iter().find(|other| other.supersedes(checked)) {
            self.remark(&format!(
                "Skipped {file}: all of its attempts are already in {}.",
                newer.file
            ));
            return;
        }
        if let Some(other) = same_browser.iter().find(|other| !other.is_from(name)) {
            self.remark(&format!(
                "{} and {name} submitted attempts from the same browser.",
                other.result.name
            ));
        }
        for remark in remarks(result) {
            self.remark(&format!("{name} ({file}): {remark}"));
        }

        let column = self
            .exercises
            .iter()
            .position(|(id, _)| *id == result.exercise)
            .unwrap_or_default();
        // Two learners can have the same name, so start a new row if this cell is already taken.
        let existing_row = self
            .rows
            .iter()
            .position(|row| checked.is_from(&row.name) && row.results[column].is_none());
        let row = existing_row.unwrap_or_else(|| {
            self.rows.push(LearnerRow {
                name: name.clone(),
                results: vec![None; self.exercises.len()],
            });
            self.rows.len() - 1
        });
        self.rows[row].results[column] = Some(index);

        if !checked.verdict.is_invalid() {
            self.add_mistakes(checked);
        }
    }

    fn remark(&mut self, message: &str) {
        self.remarks.push(escape_control(message).into_owned());
    }

    fn add_mistakes(&mut self, checked: &CheckedResult) {
        let result = &checked.result;
        for attempt in &result.attempts {
            for mistake in &attempt.claim.mistakes {
                self.add_mistake(&mistake.teaches, mistake.times, checked);
            }
        }

        if let Verdict::Verified(unmet_goals) = &checked.verdict {
            for sentence in unmet_goals {
                let text = format!("Didn't finish \"{}\". {sentence}", result.title);
                self.add_mistake(&text, 1, checked);
            }
        }
    }

    fn add_mistake(&mut self, text: &str, times: usize, source: &CheckedResult) {
        let existing = self
            .mistakes
            .iter()
            .position(|mistake| mistake.text == text);
        let index = existing.unwrap_or_else(|| {
            self.mistakes.push(CommonMistake {
                text: text.to_owned(),
                learners: Vec::new(),
                times: 0,
            });
            self.mistakes.len() - 1
        });

        let mistake = &mut self.mistakes[index];
        mistake.times = mistake.times.saturating_add(times);
        if !mistake.learners.iter().any(|name| source.is_from(name)) {
            mistake.learners.push(source.result.name.clone());
        }
    }
}
