//! A snapshot of what to send to a learning platform, whether it uses SCORM or cmi5.

use std::collections::BTreeSet;

use dojo_lab::Lab;

use super::{Interaction, Record, Standard, write};

/// A snapshot of the learner's progress in a lesson, ready to send to the LMS.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The percentage of required steps that are complete.
    pub progress: u8,
    /// The best score as a percentage, or `None` if the lesson isn't complete yet.
    pub score: Option<u8>,
    /// The current step's ID, or `end` if no steps remain. It's never empty, because some platforms
    /// reject an empty string.
    pub step: String,
    /// The encoded [`Record`], including the saved lab if it fits the SCORM or cmi5 size limit.
    pub record: String,
    /// The encoded [`Record`] without the lab, for use when `record` is too large to send.
    pub record_without_lab: String,
    /// The key used to track whether a failing result has been sent. See [`Record::failure_key`].
    pub failure_key: String,
    /// The interactions that haven't been sent yet.
    pub interactions: Vec<Interaction>,
    /// The time since the lesson was launched, in seconds.
    pub seconds: u64,
    /// The keys of the statements and interactions that the platform has already accepted.
    pub sent: BTreeSet<String>,
}

impl Report {
    /// Builds a progress report for the learning platform. `seconds` is the time since launch.
    pub fn new(standard: Standard, record: &Record, lab: &Lab, seconds: u64) -> Self {
        Self {
            progress: record.progress(lab),
            score: record.score(),
            step: lab.current_step().map_or("end", |step| &step.id).to_owned(),
            record: write(record, &lab.save(), standard.max_record_len()),
            record_without_lab: write(record, "", 0),
            failure_key: record.failure_key(),
            interactions: Interaction::from_lab(lab)
                .into_iter()
                .chain(record.queued().iter().cloned())
                .filter(|interaction| !record.sent().contains(&interaction.key()))
                .collect(),
            seconds,
            sent: record.sent().clone(),
        }
    }

    /// Returns whether the learner passed, or `None` if the lesson isn't complete yet.
    ///
    /// `mastery` is the passing score, from 0 to 1. If it's `None`, any completed lesson passes.
    pub fn has_passed(&self, mastery: Option<f64>) -> Option<bool> {
        let score = f64::from(self.score?) / 100.0;
        Some(mastery.is_none_or(|mastery| score >= mastery))
    }
}

/// Formats a percentage as a decimal, such as `0.75` for 75. It uses integer arithmetic to keep
/// Rust's floating-point formatting code out of the web app's download.
pub(super) fn fraction(percent: u8) -> String {
    format!("{}.{:02}", percent / 100, percent % 100)
}

/// Formats a duration in ISO 8601, such as `PT1H2M3S`.
pub(super) fn duration(seconds: u64) -> String {
    format!(
        "PT{}H{}M{}S",
        seconds / 3600,
        seconds / 60 % 60,
        seconds % 60
    )
}
