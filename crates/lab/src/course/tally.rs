//! An attempt's running totals, such as elapsed time and hints used.

use std::collections::BTreeMap;

use dojo_lesson::{ReviewCheck, ReviewStatus};
use serde::{Deserialize, Serialize};

/// The running totals for one attempt at a lesson.
///
/// Undo doesn't roll the totals back. Only counts are stored, never the learner's input.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally(BTreeMap<String, usize>);

/// Identifies one of the totals in a [`Tally`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counter<'a> {
    /// Elapsed simulated time, in milliseconds.
    Millis,
    /// How many commands the learner entered, not counting those typed by **Show me**.
    Commands,
    /// How many times the learner asked for a hint.
    Hints,
    /// How many times the learner chose **I'm done** before the step's goal was met.
    FailedChecks,
    /// How many commands the learner undid.
    Undone,
    /// How many times the learner entered a passphrase that isn't in the lesson's solutions.
    CustomPassphrases,
    /// How many lines **Show me** typed for one step. Holds the step's ID.
    ShowMeLines(&'a str),
    /// How many times a coach note was triggered. Holds the note's ID.
    Note(&'a str),
    /// A flag that's nonzero if a review check had this status when the lesson was completed.
    Review(ReviewCheck, ReviewStatus),
    /// A flag that's nonzero once the lesson is complete. After that, none of the totals change.
    Completed,
}

impl Counter<'_> {
    /// Returns the counter's key in saved data. Changing a key would lose existing totals.
    fn name(self) -> String {
        match self {
            Self::Millis => "millis".to_owned(),
            Self::Commands => "commands".to_owned(),
            Self::Hints => "hints".to_owned(),
            Self::FailedChecks => "checks".to_owned(),
            Self::Undone => "taken-back".to_owned(),
            Self::CustomPassphrases => "own-passphrases".to_owned(),
            Self::ShowMeLines(step) => "shown ".to_owned() + step,
            Self::Note(note) => "note ".to_owned() + note,
            Self::Review(check, status) => format!("review {check} {status}"),
            Self::Completed => "closed".to_owned(),
        }
    }
}

impl Tally {
    /// Returns the total for `counter`, or 0 if it has never been incremented.
    pub fn get(&self, counter: Counter) -> usize {
        self.0.get(&counter.name()).copied().unwrap_or_default()
    }

    /// Returns `true` if nothing except elapsed time has been counted.
    pub fn has_no_activity(&self) -> bool {
        self.0.keys().all(|name| *name == Counter::Millis.name())
    }

    /// Adds `amount` to `counter`. Does nothing once the lesson is complete.
    pub fn add(&mut self, counter: Counter, amount: usize) {
        if self.get(Counter::Completed) == 0 && amount > 0 {
            let count = self.0.entry(counter.name()).or_default();
            *count = count.saturating_add(amount);
        }
    }
}
