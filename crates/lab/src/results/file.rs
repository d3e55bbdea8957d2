//! The file of a result: every attempt of one person at one exercise.

use std::rc::Rc;

use dojo_base::{saved, text::visible};
use dojo_cluster::secret;
use serde::{Deserialize, Serialize};

use super::{Claim, seal};
use crate::{
    course::Lesson,
    handed::{self, PROGRAM},
    lab::{Attempt, Done, Own, Recorded, Start},
    view,
};

/// This program: its release, and a digest of its sources (`build.rs`).
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), "+", env!("HSM_DOJO_BUILD"));

/// Characters of a name.
pub const NAME_MAX: usize = 100;

const KIND: &str = "result";
const FORMAT: u32 = 1;

/// An attempt as a front end keeps it, with what only that knows. Times are in UTC, as ISO 8601 writes them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Dated {
    /// When it began.
    pub began: String,
    /// When its last input came.
    pub ended: String,
    /// The version that has recorded it; several with commas between them.
    pub version: String,
    /// The attempt.
    pub attempt: Rc<Attempt>,
}

/// A result.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResultFile {
    program: String,
    kind: String,
    format: u32,
    /// The version that has written it.
    pub version: String,
    /// The name that the learner has given.
    pub name: String,
    /// When it was saved.
    pub date: String,
    /// Id of the lesson, the drill or the task.
    pub exercise: String,
    /// Its title.
    pub title: String,
    /// The attempts in the order in which they began.
    pub attempts: Vec<Entry>,
    /// The lesson or the task, where it is not in the catalogue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own: Option<Rc<Own>>,
}

/// An attempt in a result.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// When it began.
    pub began: String,
    /// When its last input came.
    pub ended: String,
    /// The version that has recorded it.
    pub version: String,
    /// Its number in its lab. Two have the same one where the learner has gone on from one place twice.
    pub number: u32,
    /// What has come of it.
    pub claim: Claim,
    /// Where its lab starts.
    pub start: Start,
    /// What has happened.
    pub inputs: Vec<Rc<Recorded>>,
}

/// A result that was read from a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Opened {
    /// What the file says.
    pub result: ResultFile,
    /// The first place that is not as it was saved.
    pub changed: Option<String>,
}

impl ResultFile {
    /// Returns the result of the attempts at a lesson. Those in which nothing was done are left out, except in an
    /// examination.
    pub fn new(
        name: &str,
        date: &str,
        lesson: &Lesson,
        own: Option<Rc<Own>>,
        mut attempts: Vec<Dated>,
    ) -> Self {
        attempts.retain(|Dated { attempt, .. }| {
            let is_begun = !attempt.outcome.tally.is_blank() || !attempt.outcome.done.is_empty();
            attempt.start.lesson.as_ref() == Some(&lesson.id)
                && (is_begun || attempt.start.exam.is_some())
        });
        let all: Vec<_> = attempts
            .iter()
            .map(|dated| Rc::clone(&dated.attempt))
            .collect();
        let is_longer = |other: &Attempt, own: &Attempt| {
            other.number == own.number && other.continues(own) && !own.continues(other)
        };
        attempts.retain(|own| !all.iter().any(|other| is_longer(other, &own.attempt)));
        attempts.sort_by(|one, other| {
            (&one.began, one.attempt.number, &one.ended).cmp(&(
                &other.began,
                other.attempt.number,
                &other.ended,
            ))
        });
        let entry = |Dated {
                         began,
                         ended,
                         version,
                         attempt,
                     }| {
            let Attempt {
                start,
                number,
                inputs,
                outcome,
            } = Rc::unwrap_or_clone(attempt);
            Entry {
                began,
                ended,
                version,
                number,
                claim: Claim::of(lesson, &outcome),
                start,
                inputs,
            }
        };
        Self {
            program: PROGRAM.to_owned(),
            kind: KIND.to_owned(),
            format: FORMAT,
            version: VERSION.to_owned(),
            name: visible(name.trim()).chars().take(NAME_MAX).collect(),
            date: date.to_owned(),
            exercise: lesson.id.clone(),
            title: lesson.title.clone(),
            attempts: attempts.into_iter().map(entry).collect(),
            own,
        }
    }

    /// Returns its text, with the seal.
    pub fn write(&self) -> String {
        seal::sealed(saved::write_tree(self))
    }

    /// Returns the name of its file.
    pub fn file_name(&self) -> String {
        format!(
            "hsm-dojo-result-{}-{}.json",
            handed::file_stem(&self.name),
            self.exercise
        )
    }

    /// Reads the text of a file.
    ///
    /// # Errors
    /// Why it is no result that this version can read.
    pub fn read(text: &str) -> Result<Opened, String> {
        let tree = handed::tree(text, KIND, FORMAT)?;
        let changed = seal::first_change(&tree);
        match (saved::read_tree(&tree), tree["version"].as_str()) {
            (Ok(result), _) => Ok(Opened { result, changed }),
            (Err(error), Some(version)) if version != VERSION => Err(format!(
                "this version can't read a result saved by HSM Dojo {} ({error})",
                visible(version)
            )),
            (Err(error), _) => Err(format!("the result was edited or corrupted ({error})")),
        }
    }

    /// Returns the index of the attempt that counts: the first one in an examination, or else the last complete one, or
    /// else the last one.
    pub fn counting(&self) -> Option<usize> {
        let first = self
            .attempts
            .iter()
            .find(|entry| entry.start.exam.is_some());
        let exam = first.and_then(|first| {
            self.attempts
                .iter()
                .rposition(|entry| entry.is_way_of(first))
        });
        exam.or(self.attempts.iter().rposition(|entry| entry.claim.complete))
            .or(self.attempts.len().checked_sub(1))
    }
}

impl Entry {
    /// Returns true for the same attempt, or for another way in which it went on.
    pub fn is_way_of(&self, other: &Self) -> bool {
        (&self.start, self.number) == (&other.start, other.number)
    }

    /// Returns why it cannot be replayed, as the end of a sentence about it.
    pub fn gap(&self) -> Option<&'static str> {
        Some(
            match self
                .inputs
                .iter()
                .position(|recorded| recorded.input == Done::Gap)?
            {
                0 => "was resumed from a lab saved elsewhere or by an earlier version",
                _ => "includes input that wasn't recorded",
            },
        )
    }
}

/// Returns what was done in an attempt, for people to read: each with the time since its beginning, and with masks for
/// passwords.
pub fn typed_lines(entry: &Entry) -> Vec<(String, String)> {
    let mut micros = 0_u64;
    let line = |recorded: &Rc<Recorded>| {
        micros = micros.saturating_add(recorded.after);
        let words = match &recorded.input {
            Done::Line(line) => secret::masked(line),
            Done::Hidden(_) => "(hidden input)".to_owned(),
            Done::Show(line) => format!("(Show me) {}", secret::masked(line)),
            Done::Hint => "(Hint)".to_owned(),
            Done::Check => "(I'm done)".to_owned(),
            Done::Interrupt => "(Ctrl-C)".to_owned(),
            Done::EndOfInput => "(Ctrl-D)".to_owned(),
            Done::Connect => "(Connect to the client instance)".to_owned(),
            Done::Skip(step) => format!("(skipped step {step})"),
            Done::PutFile(_, path, _) => format!("(changed {path} in the Files tab)"),
            Done::File(Some(_)) => "(saved a file in the editor)".to_owned(),
            Done::Fault(address, _) => format!("(changed {address} in the Faults tab)"),
            Done::AddHsm => "(added an HSM in the Faults tab)".to_owned(),
            Done::Undo => "(Undo)".to_owned(),
            Done::Redo => "(Redo)".to_owned(),
            Done::Gap => "(gap in the recording)".to_owned(),
            Done::File(None)
            | Done::Tick
            | Done::Job
            | Done::WaitUntil(_)
            | Done::Open(_)
            | Done::Close
            | Done::Leave => return None,
        };
        let place = if recorded.terminal == 1 {
            String::new()
        } else {
            format!("(terminal {}) ", recorded.terminal)
        };
        let seconds = usize::try_from(micros / 1_000_000).unwrap_or(usize::MAX);
        Some((view::clock_words(seconds), place + &visible(&words)))
    };
    entry.inputs.iter().filter_map(line).collect()
}
