//! The state that the LMS stores for a lesson: the learner's progress, plus the saved lab if it
//! fits.

use std::collections::{BTreeMap, BTreeSet};

use base64::{Engine, engine::general_purpose::STANDARD as BASE64};
use dojo_base::saved;
use dojo_lab::{
    Lab,
    course::{Achievement, Counter, StepState},
};
use dojo_lesson::Question;
use serde::{Deserialize, Serialize};

use super::{Interaction, abbreviation, packing};

const FORMAT: u32 = 1;

/// A learner's best progress in a lesson across all attempts. Undoing or starting over never
/// reduces it.
///
/// The browser and the LMS each keep a copy, and [`Record::reconcile`] combines the two.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    format: u32,
    /// A number that identifies the learner's enrollment. When the LMS resets their progress, it
    /// discards this record, and the replacement gets a different number.
    #[serde(rename = "enrolment")]
    enrollment: u64,
    /// Incremented on each learner action, so the copy with the higher revision is newer.
    revision: u64,
    /// The IDs of the completed steps. The value is `true` if the learner has ever completed the
    /// step without **Show me**.
    steps: BTreeMap<String, bool>,
    /// The best score as a percentage, or `None` until every required step is complete.
    score: Option<u8>,
    /// Identifies the xAPI statements and interactions that the LMS has already accepted, so that
    /// they aren't sent again.
    #[serde(rename = "told")]
    sent: BTreeSet<String>,
    /// Whether the LMS has ever stored this record.
    #[serde(rename = "is_known")]
    is_stored: bool,
    /// How many times the learner has finished the lesson.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    finishes: u32,
    /// Whether the lesson was complete at the last call to `observe`.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    is_finished: bool,
    /// The best achievement in the lesson's unaided version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unaided: Option<Achievement>,
    /// The unsent interactions that can't be derived from the lab. Only the browser's copy has
    /// them, so that they never take the lab's space on the platform.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    queued: Vec<Interaction>,
}

impl Record {
    /// Creates an empty record. `enrollment` identifies the learner's enrollment, so use a number
    /// that no earlier record has used.
    pub fn new(enrollment: u64) -> Self {
        Self {
            format: FORMAT,
            enrollment,
            ..Self::default()
        }
    }

    /// Marks this copy of the record as newer than other copies. Call this after learner activity.
    pub fn bump_revision(&mut self) {
        self.revision += 1;
    }

    /// Merges `lab`'s progress into this record. Returns `true` if the completed steps or the score
    /// changed.
    pub fn observe(&mut self, lab: &Lab) -> bool {
        let old_steps = self.steps.clone();
        let old_score = self.score;

        for (step, state) in lab.steps() {
            if state == StepState::Done {
                let unassisted = lab.tally().get(Counter::ShowMeLines(&step.id)) == 0;
                *self.steps.entry(step.id.clone()).or_default() |= unassisted;
            }
        }

        let was_finished = std::mem::replace(&mut self.is_finished, lab.is_complete());
        if self.is_finished && !was_finished {
            self.finishes = self.finishes.saturating_add(1);
        }
        if lab.is_unaided() {
            self.observe_unaided(lab);
            self.score = self.score.max(self.unaided.map(unaided_score));
        } else if self.percent_completed(lab) == 100 {
            self.score = self.score.max(Some(self.percent_unassisted(lab)));
            self.credit_unaided();
        }

        self.steps != old_steps || self.score != old_score
    }

    /// Credits `lab` if it's a finished attempt at the lesson's unaided version. That can raise a
    /// guided lesson's score, but only the lesson's own steps complete it. Returns `true` if the
    /// attempt is the best so far.
    pub fn observe_unaided(&mut self, lab: &Lab) -> bool {
        let Some((lesson, achievement)) = lab.lesson().zip(lab.achievement()) else {
            return false;
        };
        if !lesson.unaided || Some(achievement) <= self.unaided {
            return false;
        }
        self.unaided = Some(achievement);
        self.credit_unaided();
        self.enqueue(Interaction::unaided(lesson, lab, achievement));
        true
    }

    fn credit_unaided(&mut self) {
        if self.score.is_some() {
            self.score = self.score.max(self.unaided.map(unaided_score));
        }
    }

    /// Queues an answer to one of the lesson's closing questions. Returns `true` if it's the first
    /// answer, and ignores it otherwise. For multiple choice, `answer` is the option's number,
    /// starting at 1.
    pub fn observe_answer(&mut self, lesson_id: &str, question: &Question, answer: &str) -> bool {
        Interaction::answer(lesson_id, question, answer).is_some_and(|answer| self.enqueue(answer))
    }

    fn enqueue(&mut self, interaction: Interaction) -> bool {
        let key = interaction.key();
        let is_new = !self.sent.contains(&key) && self.queued.iter().all(|it| it.key() != key);
        if is_new {
            self.queued.push(interaction);
        }
        is_new
    }

    pub(super) fn queued(&self) -> &[Interaction] {
        &self.queued
    }

    fn percent_completed(&self, lab: &Lab) -> u8 {
        percent_of_required_steps(lab, |id| self.steps.contains_key(id))
    }

    fn percent_unassisted(&self, lab: &Lab) -> u8 {
        percent_of_required_steps(lab, |id| self.steps.get(id) == Some(&true))
    }

    /// Returns the percentage of required steps that have been completed in any attempt.
    pub fn progress(&self, lab: &Lab) -> u8 {
        if self.score.is_some() {
            100
        } else {
            self.percent_completed(lab)
        }
    }

    /// Returns the percentage of required steps that were completed without **Show me**, or `None`
    /// if the lesson isn't complete yet. An unaided version is scored by its [`Achievement`].
    pub fn score(&self) -> Option<u8> {
        self.score
    }

    /// Returns the key used to track whether a failing result has been sent. It changes each time
    /// the learner finishes the lesson, so that each failure is reported once.
    pub fn failure_key(&self) -> String {
        format!("failed-{}", self.finishes)
    }

    /// Returns the keys of the statements and interactions that the platform has already accepted.
    pub fn sent(&self) -> &BTreeSet<String> {
        &self.sent
    }

    /// Records that the platform accepted the statement or interaction identified by `key`, so that
    /// it isn't sent again.
    pub fn mark_sent(&mut self, key: &str) {
        self.sent.insert(key.to_owned());
        self.queued.retain(|interaction| interaction.key() != key);
    }

    /// Marks this record as stored on the learning platform. If the platform later has no copy,
    /// [`Record::reconcile`] assumes that the learner's progress was reset.
    pub fn mark_stored(&mut self) {
        self.is_stored = true;
    }

    /// Reconciles the browser's record with the platform's, and decides which saved lab to resume.
    /// `enrollment` is used only if a new record has to be created.
    pub fn reconcile(
        browser: Option<Self>,
        platform: Option<Self>,
        enrollment: u64,
    ) -> (Self, ResumeFrom) {
        match (browser, platform) {
            (None, None) => (Self::new(enrollment), ResumeFrom::Browser),
            // The platform discarded its copy, which means that it reset the learner's progress.
            (Some(browser), None) if browser.is_stored => {
                (Self::new(enrollment), ResumeFrom::Neither)
            }
            (Some(browser), None) => (browser, ResumeFrom::Browser),
            (Some(browser), Some(platform))
                if browser.enrollment == platform.enrollment || !browser.is_stored =>
            {
                browser.merge_with(platform)
            }
            (_, Some(platform)) => (platform, ResumeFrom::Platform),
        }
    }

    fn merge_with(mut self, platform: Self) -> (Self, ResumeFrom) {
        let newer = if platform.revision > self.revision {
            ResumeFrom::Platform
        } else {
            ResumeFrom::Browser
        };

        for (step, unassisted) in platform.steps {
            *self.steps.entry(step).or_default() |= unassisted;
        }
        for key in &platform.sent {
            self.mark_sent(key);
        }
        self.enrollment = platform.enrollment;
        self.revision = self.revision.max(platform.revision);
        self.score = self.score.max(platform.score);
        self.unaided = self.unaided.max(platform.unaided);
        self.credit_unaided();
        self.finishes = self.finishes.max(platform.finishes);
        if newer == ResumeFrom::Platform {
            self.is_finished = platform.is_finished;
        }
        self.is_stored = true;
        (self, newer)
    }
}

/// Scores an unaided version. An attempt with help falls below the common passing score of 80.
const fn unaided_score(achievement: Achievement) -> u8 {
    match achievement {
        Achievement::Watched => 0,
        Achievement::Completed => 70,
        Achievement::Unaided => 100,
    }
}

fn percent_of_required_steps(lab: &Lab, predicate: impl Fn(&str) -> bool) -> u8 {
    let Some(lesson) = lab.lesson() else {
        return 0;
    };
    let required = lesson.required_steps(lab.revision());
    let total = required.clone().count();
    let matching = required.filter(|step| predicate(&step.id)).count();
    // The result is at most 100, so the cast can't truncate.
    (matching * 100 / total.max(1)) as u8
}

/// Which saved lab to resume, since the browser and the LMS can each have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResumeFrom {
    /// Resume the browser's lab, which is at least as recent as any in the LMS.
    Browser,
    /// Resume the lab stored in the LMS, because it's more recent or the browser's lab belongs to
    /// another enrollment.
    Platform,
    /// Start the lesson over, because the LMS reset the learner's progress.
    Neither,
}

fn pack(text: &str) -> String {
    BASE64.encode(packing::pack(text))
}

/// Encodes a record and a saved lab for the platform to store. The lab is omitted if the result
/// would otherwise be longer than `max_chars`.
pub fn write(record: &Record, lab: &str, max_chars: usize) -> String {
    let record_json = saved::write(&Record {
        queued: Vec::new(),
        ..record.clone()
    });
    // Compact JSON never contains a newline, so it's safe to use a newline as the separator.
    let with_lab = |lab: &str| {
        Some(pack(&format!("{record_json}\n{lab}"))).filter(|text| text.len() <= max_chars)
    };
    with_lab(lab)
        .or_else(|| with_lab(&abbreviation::abbreviate(lab)))
        .unwrap_or_else(|| pack(&record_json))
}

/// Decodes data retrieved from a platform into the record and, if present, the saved lab.
///
/// # Errors
/// Returns a message for the learner if the data is corrupted or was saved by a newer version.
pub fn read(encoded: &str) -> Result<(Record, Option<String>), String> {
    let corrupted = || "the data is corrupted".to_owned();

    let bytes = BASE64.decode(encoded.trim()).map_err(|_| corrupted())?;
    let text = packing::unpack(&bytes).ok_or_else(corrupted)?;
    let (record_json, lab) = match text.split_once('\n') {
        Some((record_json, lab)) => {
            let lab = abbreviation::expand(lab).ok_or_else(corrupted)?;
            (record_json, Some(lab))
        }
        None => (text.as_str(), None),
    };

    let tree = saved::parse(record_json).map_err(|_| corrupted())?;
    if tree["format"]
        .as_u64()
        .is_some_and(|format| format > FORMAT.into())
    {
        return Err("it was saved by a newer version of HSM Dojo".to_owned());
    }

    let mut record: Record = saved::from_value(&tree).map_err(|_| corrupted())?;
    record.is_stored = true;
    Ok((record, lab))
}
