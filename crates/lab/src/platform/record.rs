//! What a platform keeps of a lesson: what was reached, and the lab itself where there is room for it.

use std::collections::{BTreeMap, BTreeSet};

use base64::{Engine, engine::general_purpose::STANDARD as BASE64};
use dojo_base::saved;
use serde::{Deserialize, Serialize};

use super::packing;
use crate::{
    course::{Counter, StepState},
    lab::Lab,
};

/// Version of the form of a record.
const FORMAT: u32 = 1;

/// What a learner has reached in a lesson, over all attempts. None of it is ever taken back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    format: u32,
    /// Names the enrolment of the learner. A platform that begins anew with a learner has no record, so the next one
    /// has another number.
    enrolment: u64,
    /// Rises with everything that the learner does.
    revision: u64,
    /// Ids of the steps that were reached; true for those that the learner has reached without `Show me`.
    steps: BTreeMap<String, bool>,
    /// Best score in percent; `None` until every step is reached, apart from optional ones.
    score: Option<u8>,
    /// What the platform has taken and must not be told twice.
    told: BTreeSet<String>,
    /// The platform has had this record.
    is_known: bool,
    /// How often the learner has come to the end of the lesson.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    finishes: u32,
    /// The lab is at that end.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    is_finished: bool,
}

impl Record {
    /// Returns the record of a new enrolment.
    pub fn new(enrolment: u64) -> Self {
        Self {
            format: FORMAT,
            enrolment,
            ..Self::default()
        }
    }

    /// Notes that the learner has done something, so that this record is newer than others.
    pub fn revise(&mut self) {
        self.revision += 1;
    }

    /// Adds what was reached in a lab. Returns true if that was new.
    pub fn observe(&mut self, lab: &Lab) -> bool {
        let before = (self.steps.clone(), self.score);
        for (step, _) in lab
            .steps()
            .into_iter()
            .filter(|(_, state)| *state == StepState::Done)
        {
            let is_own = lab.tally().of(Counter::Shown(&step.id)) == 0;
            *self.steps.entry(step.id.clone()).or_default() |= is_own;
        }
        let was_finished = std::mem::replace(&mut self.is_finished, lab.is_complete());
        self.finishes = self
            .finishes
            .saturating_add(u32::from(self.is_finished && !was_finished));
        if self.reached(lab, false) == 100 {
            self.score = self.score.max(Some(self.reached(lab, true)));
        }
        before != (self.steps.clone(), self.score)
    }

    /// Returns the percentage of the steps that were reached, apart from optional ones: of all, or only of those that
    /// the learner has reached without `Show me`.
    fn reached(&self, lab: &Lab, only_own: bool) -> u8 {
        let needed = || {
            lab.lesson()
                .into_iter()
                .flat_map(|lesson| &lesson.steps)
                .filter(|step| !step.optional)
        };
        let reached = needed().filter(|step| {
            self.steps
                .get(&step.id)
                .is_some_and(|is_own| *is_own || !only_own)
        });
        // A percentage fits.
        (reached.count() * 100 / needed().count().max(1)) as u8
    }

    /// Returns the percentage of the lesson that was reached.
    pub fn progress(&self, lab: &Lab) -> u8 {
        if self.score.is_some() {
            100
        } else {
            self.reached(lab, false)
        }
    }

    /// Returns the best score in percent; `None` while the lesson is not complete.
    pub fn score(&self) -> Option<u8> {
        self.score
    }

    /// Returns the name under which a failure is told. Each time that the learner comes to the end has its own.
    pub fn failure(&self) -> String {
        format!("failed-{}", self.finishes)
    }

    /// Returns what the platform has taken and must not be told twice.
    pub fn told(&self) -> &BTreeSet<String> {
        &self.told
    }

    /// Notes that the platform has taken something that it must not be told twice.
    pub fn note_told(&mut self, what: &str) {
        self.told.insert(what.to_owned());
    }

    /// Notes that the platform has this record.
    pub fn note_known(&mut self) {
        self.is_known = true;
    }

    /// Joins the record of this browser with that of the platform. Also returns whose lab counts.
    pub fn join(browser: Option<Self>, platform: Option<Self>, enrolment: u64) -> (Self, Newer) {
        match (browser, platform) {
            (None, None) => (Self::new(enrolment), Newer::Browser),
            // The platform has forgotten it, so it begins anew with the learner.
            (Some(browser), None) if browser.is_known => (Self::new(enrolment), Newer::Neither),
            (Some(browser), None) => (browser, Newer::Browser),
            (Some(browser), Some(platform))
                if browser.enrolment == platform.enrolment || !browser.is_known =>
            {
                browser.joined(platform)
            }
            (_, Some(platform)) => (platform, Newer::Platform),
        }
    }

    fn joined(mut self, platform: Self) -> (Self, Newer) {
        let newer = if platform.revision > self.revision {
            Newer::Platform
        } else {
            Newer::Browser
        };
        for (step, is_own) in platform.steps {
            *self.steps.entry(step).or_default() |= is_own;
        }
        self.told.extend(platform.told);
        self.enrolment = platform.enrolment;
        self.revision = self.revision.max(platform.revision);
        self.score = self.score.max(platform.score);
        self.finishes = self.finishes.max(platform.finishes);
        if newer == Newer::Platform {
            self.is_finished = platform.is_finished;
        }
        self.is_known = true;
        (self, newer)
    }
}

/// Whose lab counts where both the browser and the platform may have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Newer {
    /// That of the browser.
    Browser,
    /// That of the platform.
    Platform,
    /// None: the learner begins anew.
    Neither,
}

fn pack(text: &str) -> String {
    BASE64.encode(packing::pack(text))
}

/// Writes a record with its lab, as it was saved. A lab for which there is no room is left out.
pub fn write(record: &Record, lab: &str, characters_max: usize) -> String {
    let head = saved::write(record);
    // Neither text has line breaks.
    let whole = pack(&format!("{head}\n{lab}"));
    if whole.len() <= characters_max {
        whole
    } else {
        pack(&head)
    }
}

/// Reads a record with its lab, if that is there.
///
/// # Errors
/// Why it cannot be read, in words for the learner.
pub fn read(text: &str) -> Result<(Record, Option<String>), String> {
    let damaged = || "the data is corrupted".to_owned();
    let text = BASE64
        .decode(text.trim())
        .ok()
        .and_then(|bytes| packing::unpack(&bytes))
        .ok_or_else(damaged)?;
    let (head, lab) = text
        .split_once('\n')
        .map_or((text.as_str(), None), |(head, lab)| {
            (head, Some(lab.to_owned()))
        });
    let tree = saved::parse(head).map_err(|_| damaged())?;
    if tree["format"]
        .as_u64()
        .is_some_and(|format| format > FORMAT.into())
    {
        return Err("it was saved by a newer version of HSM Dojo".to_owned());
    }
    let mut record: Record = saved::read_tree(&tree).map_err(|_| damaged())?;
    record.is_known = true;
    Ok((record, lab))
}
