//! Stores the learner's progress in all lessons.
//!
//! Progress accumulates across attempts, so restarting a lesson never clears a completed step.

use std::{
    collections::{BTreeMap, BTreeSet},
    iter,
};

use dojo_base::saved;
use dojo_lab::{
    Lab,
    course::{Achievement, Counter},
};
use dojo_view::Earned;
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, StorageError, fallback_store,
    format::{check_format, corrupted_message},
    keys::PROGRESS_KEY,
    recovery::set_aside_unreadable,
};

const FORMAT: u32 = 2;

/// The learner's progress in every lesson and drill, keyed by ID.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedProgress {
    format: u32,
    lessons: BTreeMap<String, LessonRecord>,
    /// Whether the learner's very first try was right, for each question that they've answered
    /// again since. The keys are `LESSON.QUESTION`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    first_answers: BTreeMap<String, bool>,
}

/// The learner's progress in one lesson, combined across all attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonRecord {
    /// Whether the learner has ever completed all of the required steps in a single attempt.
    pub complete: bool,
    /// The IDs of the steps that were completed in any attempt.
    pub done: BTreeSet<String>,
    /// A summary of the latest completed attempt. Older saves may lack it even if `complete` is
    /// set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<AttemptSummary>,
    /// The best result of any attempt. Older saves lack it, so use `achievement`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub best: Option<Achievement>,
    /// Whether every attempt that earned `best` left damage.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub has_damage: bool,
    /// The random seed of the exam that earned `best`, which can still do damage until it ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub best_exam: Option<u64>,
    /// Whether the first try was right the last time that each question was answered, by its ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub answers: BTreeMap<String, bool>,
}

impl LessonRecord {
    /// Returns the best result of any attempt, or `None` if the lesson has never been finished.
    pub(crate) fn achievement(&self) -> Option<Achievement> {
        self.complete
            .then(|| self.best.unwrap_or(Achievement::Completed))
    }

    /// Like [`Self::achievement`], along with whether the learner left damage.
    pub(crate) fn earned(&self) -> Option<Earned> {
        Some(Earned {
            achievement: self.achievement()?,
            is_clean: !self.has_damage,
        })
    }

    /// Records `earned`, unless the record has a better result.
    fn credit(&mut self, earned: Option<Earned>) {
        if let Some(best) = self.earned().max(earned) {
            self.complete = true;
            self.best = Some(best.achievement);
            self.has_damage = !best.is_clean;
        }
    }
}

/// Statistics for a completed attempt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttemptSummary {
    /// A sequence number, starting at 1, that orders completed attempts across all lessons.
    pub number: usize,
    /// The simulated time that the attempt took, in milliseconds.
    pub millis: usize,
    /// The number of commands that the learner entered.
    pub commands: usize,
    /// The number of hints that the learner requested.
    pub hints: usize,
    /// Whether **Show me** typed any part of the solution.
    #[serde(rename = "shown")]
    pub was_demonstrated: bool,
}

impl AttemptSummary {
    fn from_lab(lab: &Lab, number: usize) -> Self {
        let count = |counter| lab.tally().get(counter);
        let was_demonstrated = lab
            .steps()
            .iter()
            .any(|(step, _)| count(Counter::ShowMeLines(&step.id)) > 0);
        Self {
            number,
            millis: count(Counter::Millis),
            commands: count(Counter::Commands),
            hints: count(Counter::Hints),
            was_demonstrated,
        }
    }
}

impl SavedProgress {
    /// Returns the progress record for lesson or drill `id`, or an empty record if the learner
    /// hasn't started it.
    pub fn lesson(&self, id: &str) -> LessonRecord {
        self.lessons.get(id).cloned().unwrap_or_default()
    }

    /// Returns whether the learner's very first try at each of a lesson's questions was right.
    pub(crate) fn first_answers(&self, lesson: &str) -> BTreeMap<String, bool> {
        let mut answers = self.lesson(lesson).answers;
        for (question, correct) in &mut answers {
            if let Some(first) = self.first_answers.get(&answer_key(lesson, question)) {
                *correct = *first;
            }
        }
        answers
    }

    /// Merges in a lab's progress. Returns `true` if anything changed.
    fn add_lab(&mut self, lab: &Lab) -> bool {
        let Some(lesson) = lab.lesson().filter(|_| !lab.is_runbook_practice()) else {
            return false;
        };
        let Some(progress) = lab.progress() else {
            return false;
        };
        let latest_number = self
            .results()
            .next()
            .map_or(0, |(_, attempt)| attempt.number);

        let record = self.lessons.entry(lesson.id.clone()).or_default();
        let before = record.clone();
        record.done.extend(progress.done().iter().cloned());
        if lab.is_complete() {
            let (earned, exam) = (Earned::of(lab), lab.is_exam().then_some(lab.start().seed));
            if earned > record.earned() || (exam.is_some() && exam == record.best_exam) {
                (record.complete, record.best_exam) = (false, exam);
            }
            record.credit(earned);
            // This runs on every save, even after the lesson is complete. Assign a new sequence
            // number only if the summary changed, so that an old attempt doesn't become the newest.
            let saved_number = before.result.as_ref().map_or(0, |attempt| attempt.number);
            let mut attempt = AttemptSummary::from_lab(lab, saved_number);
            if before.result.as_ref() != Some(&attempt) {
                attempt.number = latest_number + 1;
            }
            record.result = Some(attempt);
        }
        *record != before
    }

    /// Returns each lesson or drill's latest completed attempt as `(ID, summary)`, newest first.
    pub fn results(&self) -> impl Iterator<Item = (&str, &AttemptSummary)> {
        let all_results = || {
            self.lessons
                .iter()
                .filter_map(|(id, record)| Some((id.as_str(), record.result.as_ref()?)))
        };

        // Scan repeatedly instead of sorting. There are only a few results, and the sorting code
        // would increase the app's download size.
        let mut previous_number = usize::MAX;
        iter::from_fn(move || {
            let latest = all_results()
                .filter(|(_, attempt)| attempt.number < previous_number)
                .max_by_key(|(_, attempt)| attempt.number)?;
            previous_number = latest.1.number;
            Some(latest)
        })
    }

    /// Merges in `other`. If both have a result for a lesson, the existing result is kept.
    fn merge(&mut self, other: Self) {
        for (key, correct) in other.first_answers {
            self.first_answers.entry(key).or_insert(correct);
        }
        for (id, other_record) in other.lessons {
            let record = self.lessons.entry(id).or_default();
            if record.best.is_some() || other_record.best.is_some() {
                record.credit(other_record.earned());
            }
            for (question, correct) in other_record.answers {
                record.answers.entry(question).or_insert(correct);
            }
            record.done.extend(other_record.done);
            record.complete |= other_record.complete;
            record.result = record.result.take().or(other_record.result);
        }
    }
}

fn answer_key(lesson: &str, question: &str) -> String {
    format!("{lesson}.{question}")
}

/// Reads the learner's progress, including any that's only in memory. Also returns a warning if the
/// stored record can't be read.
///
/// A corrupted record is moved to a recovery copy.
pub fn read_progress() -> (SavedProgress, Option<String>) {
    let (stored, warning) = match try_read_progress() {
        Ok(book) => (book, None),
        Err(warning) => (SavedProgress::default(), Some(warning)),
    };
    let unsaved = fallback_store::read_from_memory(PROGRESS_KEY);
    let Some(mut book) = unsaved.and_then(|text| parse_progress(&text).ok()) else {
        return (stored, warning);
    };
    book.merge(stored);
    (book, warning)
}

fn try_read_progress() -> Result<SavedProgress, String> {
    let storage = BrowserStorage::open().map_err(StorageError::warning)?;
    let Some(text) = storage.read(PROGRESS_KEY).map_err(StorageError::warning)? else {
        return Ok(SavedProgress::default());
    };
    parse_progress(&text).map_err(|cause| {
        let (warning, _) =
            set_aside_unreadable(&storage, PROGRESS_KEY, "your lesson progress", &cause);
        warning
    })
}

/// Merges a lab's progress into the stored record. Rereads the record first, because another tab
/// may have changed it.
///
/// # Errors
///
/// Fails if storage is blocked or full, or if the stored record is unreadable and there's no room
/// for a recovery copy. The progress is then kept in memory.
pub fn save_progress(lab: &Lab) -> Result<(), StorageError> {
    update(&|book| book.add_lab(lab))
}

/// Records whether the learner's first try at a question was right this time.
pub(crate) fn save_answer(lesson: &str, question: &str, correct: bool) {
    _ = update(&|book| {
        let record = book.lessons.entry(lesson.to_owned()).or_default();
        if let Some(earlier) = record.answers.insert(question.to_owned(), correct) {
            book.first_answers
                .entry(answer_key(lesson, question))
                .or_insert(earlier);
        }
        true
    });
}

/// Credits work that was graded outside its lab, such as a submitted exam.
pub(crate) fn save_achievement(lesson: &str, achievement: Achievement) {
    _ = update(&|book| {
        let record = book.lessons.entry(lesson.to_owned()).or_default();
        let is_better = Some(achievement) > record.achievement();
        if is_better {
            record.credit(Some(Earned {
                achievement,
                is_clean: true,
            }));
        }
        is_better
    });
}

/// Tries again to store the progress that's only in memory.
pub(super) fn retry() -> Result<(), StorageError> {
    update(&|_| false)
}

/// Applies `change`, which returns whether it changed anything, and stores the result or else keeps
/// it in memory. Every page reports a failure, so callers can ignore it.
fn update(change: &dyn Fn(&mut SavedProgress) -> bool) -> Result<(), StorageError> {
    let storage = BrowserStorage::open();
    let (mut book, warning) = read_progress();
    if !change(&mut book) && fallback_store::read_from_memory(PROGRESS_KEY).is_none() {
        return storage.map(drop);
    }
    let text = serialize(book);
    let result = storage.and_then(|storage| write_progress(&storage, &text, warning.is_some()));
    fallback_store::set_in_memory(PROGRESS_KEY, result.is_err().then_some(text));
    result
}

/// Merges imported progress into the stored record.
pub(super) fn add_progress(
    storage: &BrowserStorage,
    imported: SavedProgress,
) -> Result<(), StorageError> {
    let (mut book, warning) = read_progress();
    book.merge(imported);
    write_progress(storage, &serialize(book), warning.is_some())
}

fn serialize(book: SavedProgress) -> String {
    saved::write(&SavedProgress {
        format: FORMAT,
        ..book
    })
}

/// Writes the progress record. Fails if `read_failed` is set and the unreadable record is still in
/// storage, because that means there was no room for a recovery copy.
fn write_progress(
    storage: &BrowserStorage,
    text: &str,
    read_failed: bool,
) -> Result<(), StorageError> {
    if read_failed && storage.read(PROGRESS_KEY)?.is_some() {
        return Err(StorageError::Full);
    }
    storage.write(PROGRESS_KEY, text)
}

/// Parses a progress record. On failure, returns an error message for the learner.
pub(crate) fn parse_progress(text: &str) -> Result<SavedProgress, String> {
    let tree = saved::parse(text).map_err(corrupted_message)?;
    check_format(&tree, FORMAT)?;
    saved::from_value(&tree).map_err(corrupted_message)
}
