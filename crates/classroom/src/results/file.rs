//! The result file format. Each file holds all of one learner's attempts at one exercise.

use std::rc::Rc;

use dojo_base::{
    saved::{self, PROGRAM},
    text::escape_control,
};
use dojo_lab::{Attempt, CustomLesson, RecordedInput, RecordingEntry, Start, course::Achievement};
use dojo_lesson::Lesson;
use serde::{Deserialize, Serialize};

use super::{Claim, checksum, related::RelatedAttempt};
use crate::exchange_file;

/// Identifies this build by its release number and a digest of the simulator's source code. An
/// attempt is guaranteed to replay only on a build with the same version.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), "+", env!("HSM_DOJO_BUILD"));

/// The maximum length of a learner's name, in characters. Longer names are truncated.
pub const NAME_MAX: usize = 100;

const KIND: &str = "result";
const FORMAT: u32 = 2;

/// An attempt as stored by a front end, which adds real-world timestamps and the build version.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DatedAttempt {
    /// When the attempt started, in ISO 8601 format and UTC.
    pub began: String,
    /// When the last input was received, in ISO 8601 format and UTC.
    pub ended: String,
    /// The [`VERSION`] of the build that recorded the attempt, or a comma-separated list if the
    /// attempt spanned several builds.
    pub version: String,
    /// The starting state, recorded inputs, and outcome.
    pub attempt: Rc<Attempt>,
}

/// The file that a learner submits, with all of their attempts at one exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResultFile {
    program: String,
    kind: String,
    format: u32,
    /// The [`VERSION`] of the build that saved the file. Other builds may have recorded the
    /// attempts.
    pub version: String,
    /// The name that the learner entered. It isn't verified.
    pub name: String,
    /// When the file was saved, according to the learner's computer.
    pub date: String,
    /// The ID of the lesson, drill, or task.
    pub exercise: String,
    /// The exercise's title. Verification replaces it with the lesson's current title.
    pub title: String,
    /// The attempts, ordered by start time.
    pub attempts: Vec<AttemptEntry>,
    /// A copy of the exercise if it isn't in the catalog, so that the attempts can be replayed.
    #[serde(rename = "own", default, skip_serializing_if = "Option::is_none")]
    pub custom_lesson: Option<Rc<CustomLesson>>,
    /// Attempts at the lesson's other versions. See [`ResultFile::set_related`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub related: Vec<RelatedAttempt>,
    /// The achievements that verification confirmed, and the lab that each was earned in.
    #[serde(skip)]
    pub confirmed: Vec<(Start, Achievement)>,
    /// The indexes of the attempts that verification confirmed.
    #[serde(skip)]
    pub replayed: Vec<usize>,
    /// What an unaided lesson is worth. Verification sets this, whatever its verdict.
    #[serde(skip)]
    pub ticket_points: Option<usize>,
}

/// One attempt in a result file: its claimed outcome, and everything needed to replay it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AttemptEntry {
    /// When the attempt started, in ISO 8601 format and UTC.
    pub began: String,
    /// When the last input was received, in ISO 8601 format and UTC.
    pub ended: String,
    /// The [`VERSION`] of the build that recorded the attempt, or a comma-separated list if the
    /// attempt spanned several builds.
    pub version: String,
    /// The attempt's number within its lab. Two entries share a number if the learner continued one
    /// attempt in two places, such as two browser tabs.
    pub number: u32,
    /// The reported outcome, which can't be trusted until it's verified.
    pub claim: Claim,
    /// The preset, seed, and other settings that a replay starts from.
    pub start: Start,
    /// The [lesson revision](Attempt::revision) that a replay starts from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revision: Option<u32>,
    /// The recorded inputs in order, each with the simulated time since the previous one.
    pub inputs: Vec<Rc<RecordingEntry>>,
    /// How the exam ended, or `None` for practice or an exam taken with the first release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam_end: Option<ExamEnd>,
}

/// When and how an exam ended. It comes from the learner's computer, so replay can't confirm it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExamEnd {
    /// The real time from the start of the exam to its end, in seconds.
    pub seconds: u32,
    /// Whether time ran out before the learner submitted the exam.
    pub timed_out: bool,
}

impl ExamEnd {
    /// Returns how the exam ended, as it's written in JSON and CSV output.
    pub const fn name(self) -> &'static str {
        if self.timed_out {
            "timed-out"
        } else {
            "submitted"
        }
    }
}

/// A result file that has been parsed and compared with its checksum, but not yet replayed.
#[derive(Clone, Debug, PartialEq)]
pub struct ParsedResult {
    /// The file's unverified contents.
    pub result: ResultFile,
    /// The location of the first edit, such as `attempt 1, input 7`, or `None` if the file is
    /// intact.
    pub first_edit: Option<String>,
}

impl ResultFile {
    /// Builds a result from the attempts that belong to `lesson`. An attempt in which the learner
    /// did nothing is omitted unless it's an exam.
    pub fn new(
        name: &str,
        date: &str,
        lesson: &Lesson,
        custom: Option<Rc<CustomLesson>>,
        mut attempts: Vec<DatedAttempt>,
    ) -> Self {
        attempts.retain(|DatedAttempt { attempt, .. }| {
            let has_activity = !attempt.outcome.tally.has_no_activity()
                || !attempt.outcome.completed_steps.is_empty();
            attempt.start.lesson.as_ref() == Some(&lesson.id)
                && (has_activity || attempt.start.exam.is_some())
        });

        // If an attempt was stored both before and after it was continued, keep the longer copy.
        let all: Vec<_> = attempts
            .iter()
            .map(|dated| Rc::clone(&dated.attempt))
            .collect();
        attempts.retain(|dated| !all.iter().any(|other| extends(other, &dated.attempt)));

        attempts.sort_by(|a, b| {
            (&a.began, a.attempt.number, &a.ended).cmp(&(&b.began, b.attempt.number, &b.ended))
        });

        Self {
            program: PROGRAM.to_owned(),
            kind: KIND.to_owned(),
            format: FORMAT,
            version: VERSION.to_owned(),
            name: escape_control(&clean_name(name))
                .chars()
                .take(NAME_MAX)
                .collect(),
            date: date.to_owned(),
            exercise: lesson.id.clone(),
            title: lesson.title.clone(),
            attempts: attempts
                .into_iter()
                .map(|dated| AttemptEntry::new(dated, lesson))
                .collect(),
            custom_lesson: custom,
            related: Vec::new(),
            confirmed: Vec::new(),
            replayed: Vec::new(),
            ticket_points: None,
        }
    }

    /// Puts `submitted` after any other versions of the same attempt, so that it's the one that
    /// [`ResultFile::graded_index`] picks.
    pub fn mark_submitted(&mut self, submitted: DatedAttempt, lesson: &Lesson) {
        let entry = AttemptEntry::new(submitted, lesson);
        if let Some(last) = self
            .attempts
            .iter()
            .rposition(|other| other.is_same_attempt(&entry))
        {
            let existing = self.attempts.iter().position(|other| *other == entry);
            self.attempts.insert(last + 1, entry);
            if let Some(index) = existing {
                self.attempts.remove(index);
            }
        }
    }

    /// Serializes the result as indented JSON with a checksum.
    pub fn write(&self) -> String {
        checksum::with_checksum(saved::to_value(self))
    }

    /// Suggests a file name based on the learner's name and the exercise ID.
    pub fn file_name(&self) -> String {
        format!(
            "hsm-dojo-result-{}-{}.json",
            exchange_file::file_stem(&self.name),
            self.exercise
        )
    }

    /// Parses a result file and checks whether it was edited.
    ///
    /// # Errors
    /// Returns a message for the user if `text` isn't a result that this version can parse. A
    /// checksum mismatch isn't an error, and is reported in [`ParsedResult::first_edit`] instead.
    pub fn read(text: &str) -> Result<ParsedResult, String> {
        let tree = exchange_file::parse_json(text, KIND, FORMAT)?;
        let first_edit = checksum::first_change(&tree);
        let mut result: Self =
            saved::from_value(&tree).map_err(|error| match tree["version"].as_str() {
                Some(version) if version != VERSION => format!(
                    "this version can't read a result saved by HSM Dojo {} ({error})",
                    escape_control(version)
                ),
                _ => format!("the result was edited or corrupted ({error})"),
            })?;
        result.name = clean_name(&result.name);
        Ok(ParsedResult { result, first_edit })
    }

    /// Returns the most points that the exercise is worth. An unaided lesson counts as one point
    /// until the result has been [checked](super::check).
    pub fn total_points(&self) -> Option<usize> {
        self.ticket_points
            .or_else(|| Some(self.graded()?.claim.score().1))
    }

    /// Returns the attempt that's graded. See [`ResultFile::graded_index`].
    pub fn graded(&self) -> Option<&AttemptEntry> {
        self.attempts.get(self.graded_index()?)
    }

    /// Returns the index of the attempt that's graded, or `None` if there are no attempts.
    ///
    /// The first exam attempt is graded. If that attempt has several entries, the last one is used.
    /// Without an exam, the last complete attempt is graded, or the last attempt if none is
    /// complete.
    pub fn graded_index(&self) -> Option<usize> {
        let attempts = &self.attempts;
        if let Some(first_exam) = attempts.iter().find(|entry| entry.start.exam.is_some()) {
            return attempts
                .iter()
                .rposition(|entry| entry.is_same_attempt(first_exam));
        }
        attempts
            .iter()
            .rposition(|entry| entry.claim.complete)
            .or(attempts.len().checked_sub(1))
    }
}

/// Trims a name and removes the invisible direction marks that often come with pasted Arabic or
/// Hebrew text. Direction overrides stay, so that they're displayed as escape codes.
pub(super) fn clean_name(name: &str) -> String {
    let without_marks = name.replace(['\u{61c}', '\u{200e}', '\u{200f}'], "");
    without_marks.trim().to_owned()
}

/// Returns `true` if `later` is the same attempt as `earlier`, with more inputs added.
fn extends(later: &Attempt, earlier: &Attempt) -> bool {
    later.number == earlier.number && later.continues(earlier) && !earlier.continues(later)
}

impl AttemptEntry {
    fn new(dated: DatedAttempt, lesson: &Lesson) -> Self {
        let attempt = Rc::unwrap_or_clone(dated.attempt);
        Self {
            began: dated.began,
            ended: dated.ended,
            version: dated.version,
            number: attempt.number,
            revision: attempt.revision,
            claim: Claim::new(lesson, attempt.graded_revision(), &attempt.outcome),
            start: attempt.start,
            inputs: attempt.inputs,
            exam_end: None,
        }
    }

    /// Returns how long the attempt took, in seconds. For an exam, this is the real time until it
    /// ended, if that was recorded.
    pub fn elapsed_seconds(&self) -> usize {
        self.exam_end
            .map_or(self.claim.seconds, |end| end.seconds as usize)
    }

    /// Returns `true` if this is an exam that ended because time ran out.
    pub fn timed_out(&self) -> bool {
        self.exam_end.is_some_and(|end| end.timed_out)
    }

    /// Returns `true` if this is an exam that was running when another attempt began or ended.
    pub(super) fn is_exam_during(&self, began: &str, ended: &str) -> bool {
        // ISO 8601 timestamps in UTC sort chronologically as strings.
        let period = self.began.as_str()..=self.ended.as_str();
        self.start.exam.is_some() && (period.contains(&began) || period.contains(&ended))
    }

    /// Returns `true` if both entries began as the same attempt, even if their inputs later
    /// diverge.
    pub(crate) fn is_same_attempt(&self, other: &Self) -> bool {
        self.start == other.start && self.number == other.number
    }

    /// Explains why the recording is missing inputs, or returns `None` if it's complete. The text
    /// is written to follow a subject such as "attempt 2".
    pub(crate) fn gap_reason(&self) -> Option<&'static str> {
        let position = self
            .inputs
            .iter()
            .position(|recorded| recorded.input == RecordedInput::Gap)?;
        Some(if position == 0 {
            "was resumed from a lab saved elsewhere or by an earlier version"
        } else {
            "includes input that wasn't recorded"
        })
    }
}
