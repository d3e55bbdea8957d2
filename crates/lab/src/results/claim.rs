//! What a result says of one attempt.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{
    course::{Counter, Lesson},
    lab::Outcome,
    view,
};

/// What a result says of one attempt. The counts end when the last step is reached.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// Every step was reached, apart from optional ones.
    pub complete: bool,
    /// How many of these steps were reached.
    pub reached: usize,
    /// How many there are.
    pub steps: usize,
    /// Title of the first one that was not reached.
    pub stopped_at: Option<String>,
    /// Lab time. It passes while the lab is open.
    pub seconds: usize,
    /// Commands that the learner entered.
    pub commands: usize,
    /// Hints that were asked for.
    pub hints: usize,
    /// Titles of the steps for which `Show me` has typed lines, also if these were undone.
    pub shown: Vec<String>,
    /// Commands that were undone.
    pub undone: usize,
    /// How often the learner has said that a step is done, and it was not.
    pub checked_early: usize,
    /// The mistakes that the coach knows.
    pub mistakes: Vec<Mistake>,
    /// The IDs behind the titles and sentences above. Results from the first release don't have them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ids: Option<ClaimIds>,
}

/// The steps and coach notes in a [`Claim`], identified in a way that survives rewording the lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimIds {
    /// The first required step that wasn't completed.
    pub stopped_at: Option<String>,
    /// The steps where the learner used `Show me`.
    pub shown: Vec<String>,
    /// How often each coach note that counts as a mistake appeared.
    pub mistakes: BTreeMap<String, usize>,
}

/// A kind of mistake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mistake {
    /// What it teaches.
    pub teaches: String,
    /// How often it was made.
    pub times: usize,
}

impl Claim {
    /// Returns what an attempt at a lesson has come to.
    pub fn of(lesson: &Lesson, Outcome { tally, done, .. }: &Outcome) -> Self {
        let needed = lesson.steps.iter().filter(|step| !step.optional);
        // An undo after the end does not take the end back.
        let open = needed
            .clone()
            .filter(|step| !done.contains(&step.id) && tally.of(Counter::Closed) == 0);
        let shown = lesson
            .steps
            .iter()
            .filter(|step| tally.of(Counter::Shown(&step.id)) > 0);
        let mistakes = view::mistakes(lesson, tally)
            .into_iter()
            .map(|(teaches, times)| Mistake { teaches, times });
        let (steps, missed) = (needed.count(), open.clone().count());
        let stopped_at = open.clone().next();
        let notes = lesson.coach.iter().filter(|note| note.teaches.is_some());
        let notes = notes.map(|note| (note.id.clone(), tally.of(Counter::Note(&note.id))));
        let ids = ClaimIds {
            stopped_at: stopped_at.map(|step| step.id.clone()),
            shown: shown.clone().map(|step| step.id.clone()).collect(),
            mistakes: notes.filter(|(_, times)| *times > 0).collect(),
        };
        Self {
            complete: missed == 0,
            reached: steps - missed,
            steps,
            stopped_at: stopped_at.map(|step| step.title.clone()),
            seconds: tally.of(Counter::Millis) / 1_000,
            commands: tally.of(Counter::Commands),
            hints: tally.of(Counter::Hints),
            shown: shown.map(|step| step.title.clone()).collect(),
            undone: tally.of(Counter::TakenBack),
            checked_early: tally.of(Counter::Checks),
            mistakes: mistakes.collect(),
            ids: Some(ids),
        }
    }

    /// Describes the first way in which a replay contradicts this claim.
    ///
    /// Wording is never compared, because a lesson may have been reworded since the result was saved. A claim without
    /// IDs is compared on completion and counts alone.
    pub(super) fn contradiction(&self, replayed: &Self) -> Option<String> {
        let mut fields = self.comparable().into_iter().zip(replayed.comparable());
        let ((name, claimed), (_, found)) = fields.find(|(claimed, found)| claimed != found)?;
        Some(format!(
            "{name}: the file says {claimed}, but the replay produces {found}"
        ))
    }

    /// Lists the values that don't depend on wording, by field name. The IDs come last, if there are any.
    fn comparable(&self) -> Vec<(&'static str, Value)> {
        let mut fields = vec![
            ("complete", json!(self.complete)),
            ("reached", json!(self.reached)),
            ("steps", json!(self.steps)),
            ("seconds", json!(self.seconds)),
            ("commands", json!(self.commands)),
            ("hints", json!(self.hints)),
            ("shown", json!(self.shown.len())),
            ("undone", json!(self.undone)),
            ("checked_early", json!(self.checked_early)),
            ("mistakes", json!(self.mistake_count())),
        ];
        fields.extend(self.ids.as_ref().map(|ids| ("ids", json!(ids))));
        fields
    }

    /// Returns how far the attempt has come, in a few words.
    pub fn words(&self) -> String {
        match (self.complete, self.steps) {
            (true, _) if !self.shown.is_empty() => "Complete (used \"Show me\")".to_owned(),
            (true, _) => "Complete".to_owned(),
            (false, 1) => "Incomplete".to_owned(),
            (false, steps) => format!("{} of {steps} steps", self.reached),
        }
    }

    /// Returns how many mistakes were made.
    pub fn mistake_count(&self) -> usize {
        self.mistakes
            .iter()
            .fold(0, |count, mistake| count.saturating_add(mistake.times))
    }

    /// Returns time and counts in one line.
    pub fn counts(&self) -> String {
        let counts = [
            (self.commands, "command"),
            (self.hints, "hint"),
            (self.mistake_count(), "mistake"),
        ];
        let counts = counts
            .map(|(count, one)| view::counted(count, one))
            .join(", ");
        let undone = if self.undone > 0 {
            format!(", {} undone", self.undone)
        } else {
            String::new()
        };
        format!("{} min, {counts}{undone}", view::clock_words(self.seconds))
    }
}
