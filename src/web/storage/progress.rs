//! Stores progress in all lessons. The record is small and important, so entries are only ever added.

use std::{
    collections::{BTreeMap, BTreeSet},
    iter,
};

use dojo_base::saved;
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, StorageError,
    eviction::write_important,
    format::{FORMAT, check_format, damaged},
    keys::PROGRESS,
    quarantine::quarantine_record,
};
use crate::{course::Counter, lab::Lab, web::addresses::LabAddress};

/// Progress in all lessons.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgressBook {
    format: u32,
    lessons: BTreeMap<String, LessonRecord>,
}

/// Progress in one lesson, over all attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonRecord {
    /// Every step that is not optional was reached in one attempt.
    pub complete: bool,
    /// Ids of the steps that were reached.
    pub done: BTreeSet<String>,
    /// The last complete attempt. Records of versions before it have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<Attempt>,
}

/// What a complete attempt took.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// Its number among all complete attempts, from 1.
    pub number: usize,
    /// Lab time, in milliseconds.
    pub millis: usize,
    /// Commands that the learner entered.
    pub commands: usize,
    /// Hints that were asked for.
    pub hints: usize,
    /// Lines of the solution were typed for the learner.
    pub shown: bool,
}

impl Attempt {
    /// Returns the attempt that a complete lab holds.
    fn of(lab: &Lab, number: usize) -> Self {
        let of = |counter| lab.tally().of(counter);
        let shown = lab
            .steps()
            .iter()
            .any(|(step, _)| of(Counter::Shown(&step.id)) > 0);
        let (millis, commands, hints) = (
            of(Counter::Millis),
            of(Counter::Commands),
            of(Counter::Hints),
        );
        Self {
            number,
            millis,
            commands,
            hints,
            shown,
        }
    }
}

impl ProgressBook {
    /// Returns the progress in a lesson or a drill.
    pub fn lesson(&self, id: &str) -> LessonRecord {
        self.lessons.get(id).cloned().unwrap_or_default()
    }

    /// Adds what was reached in a lab. Returns true when that was new.
    fn add_lab(&mut self, lab: &Lab) -> bool {
        let (Some(lesson), Some(progress)) = (lab.lesson(), lab.progress()) else {
            return false;
        };
        let last = self
            .results()
            .next()
            .map_or(0, |(_, attempt)| attempt.number);
        let record = self.lessons.entry(lesson.id.clone()).or_default();
        let before = record.clone();
        record.done.extend(progress.done().iter().cloned());
        if lab.is_complete() {
            record.complete = true;
            // The same attempt is saved again and again.
            let same = before.result.as_ref().map_or(0, |attempt| attempt.number);
            let is_same = before.result == Some(Attempt::of(lab, same));
            record.result = Some(Attempt::of(lab, if is_same { same } else { last + 1 }));
        }
        *record != before
    }

    /// Returns the complete attempts with the ids of their lessons and drills, the latest first.
    pub fn results(&self) -> impl Iterator<Item = (&str, &Attempt)> {
        let all = || {
            self.lessons
                .iter()
                .filter_map(|(id, record)| Some((id.as_str(), record.result.as_ref()?)))
        };
        let mut before = usize::MAX;
        // There are few, so no sort is worth its code.
        iter::from_fn(move || {
            let earlier = all().filter(|(_, attempt)| attempt.number < before);
            let latest = earlier.max_by_key(|(_, attempt)| attempt.number)?;
            before = latest.1.number;
            Some(latest)
        })
    }

    /// Adds the progress of another book.
    fn add_book(&mut self, other: Self) {
        for (id, more) in other.lessons {
            let record = self.lessons.entry(id).or_default();
            record.done.extend(more.done);
            record.complete |= more.complete;
            record.result = record.result.take().or(more.result);
        }
    }
}

/// Reads the progress in all lessons, with a warning where that went wrong.
pub fn read_progress() -> (ProgressBook, Option<String>) {
    let Ok(storage) = BrowserStorage::open() else {
        return (
            ProgressBook::default(),
            Some(StorageError::Blocked.warning()),
        );
    };
    match storage
        .read(PROGRESS)
        .map(|text| text.map(|text| parse_progress(&text)))
    {
        Ok(None) => (ProgressBook::default(), None),
        Ok(Some(Ok(book))) => (book, None),
        Ok(Some(Err(why))) => {
            let what = "your lesson progress";
            (
                ProgressBook::default(),
                Some(quarantine_record(&storage, PROGRESS, what, &why).0),
            )
        }
        Err(error) => (ProgressBook::default(), Some(error.warning())),
    }
}

/// Adds what was reached in a lab to the record, which another tab may have changed.
///
/// # Errors
/// [`StorageError`] where there is no room, or where an unreadable record could not be quarantined.
pub fn save_progress(address: LabAddress, lab: &Lab) -> Result<(), StorageError> {
    let storage = BrowserStorage::open()?;
    let (mut book, warning) = read_progress();
    if !book.add_lab(lab) {
        return Ok(());
    }
    write_important(&storage, address, &mut || {
        write_progress(&storage, book.clone(), warning.is_some())
    })
}

/// Adds progress from a file to the record.
///
/// # Errors
/// [`StorageError`], as [`save_progress`].
pub fn add_progress(storage: &BrowserStorage, more: ProgressBook) -> Result<(), StorageError> {
    let (mut book, warning) = read_progress();
    book.add_book(more);
    write_progress(storage, book, warning.is_some())
}

/// Writes the record. With a warning, the old record was unreadable; if it is still there, it is not overwritten.
fn write_progress(
    storage: &BrowserStorage,
    mut book: ProgressBook,
    has_warning: bool,
) -> Result<(), StorageError> {
    if has_warning && storage.read(PROGRESS)?.is_some() {
        return Err(StorageError::Full);
    }
    book.format = FORMAT;
    storage.write(PROGRESS, &saved::write(&book))
}

/// Reads a record of progress.
///
/// # Errors
/// Why it cannot be read.
pub fn parse_progress(text: &str) -> Result<ProgressBook, String> {
    let tree = saved::parse(text).map_err(damaged)?;
    check_format(&tree, FORMAT)?;
    saved::read_tree(&tree).map_err(damaged)
}
