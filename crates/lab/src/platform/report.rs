//! What a platform is told about a lesson at some moment.

use std::collections::BTreeSet;

use super::{Interaction, Record, Standard, write};
use crate::lab::Lab;

/// What a platform is told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// Percentage of the lesson that was reached.
    pub progress: u8,
    /// Best score in percent; `None` while the lesson is not complete.
    pub score: Option<u8>,
    /// Id of the step to do next; `end` where there is none, because some platforms refuse an empty text.
    pub step: String,
    /// The record as the platform keeps it.
    pub record: String,
    /// The same without the lab.
    pub brief: String,
    /// The name under which a failure is told.
    pub failure: String,
    /// The mistakes and drills that the platform does not know yet.
    pub interactions: Vec<Interaction>,
    /// Time since the lesson was launched, in seconds.
    pub seconds: u64,
    /// What the platform has taken already and must not be told twice.
    pub told: BTreeSet<String>,
}

impl Report {
    /// Returns the report on a lab and the record of its lesson.
    pub fn new(standard: Standard, record: &Record, lab: &Lab, seconds: u64) -> Self {
        Self {
            progress: record.progress(lab),
            score: record.score(),
            step: lab.current_step().map_or("end", |step| &step.id).to_owned(),
            record: write(record, &lab.save(), standard.record_max()),
            brief: write(record, "", 0),
            failure: record.failure(),
            interactions: Interaction::of(lab)
                .into_iter()
                .filter(|one| !record.told().contains(&one.name()))
                .collect(),
            seconds,
            told: record.told().clone(),
        }
    }

    /// Returns whether the learner has passed; `None` while the lesson is not complete. `mastery` is the share of the
    /// score that the platform asks for. Without it, a complete lesson is passed.
    pub fn has_passed(&self, mastery: Option<f64>) -> Option<bool> {
        let score = f64::from(self.score?) / 100.0;
        Some(mastery.is_none_or(|mastery| score >= mastery))
    }
}

/// Returns a percentage as a fraction of 1 with two decimals. The formatting of floating numbers would make the app
/// larger.
pub fn fraction(percent: u8) -> String {
    format!("{}.{:02}", percent / 100, percent % 100)
}

/// Returns a time as ISO 8601 writes it.
pub fn duration(seconds: u64) -> String {
    format!(
        "PT{}H{}M{}S",
        seconds / 3600,
        seconds / 60 % 60,
        seconds % 60
    )
}
