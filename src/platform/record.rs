//! What a platform keeps of a lesson: what was reached, and the lab itself where there is room for it.

use std::collections::{BTreeMap, BTreeSet};

use base64::{Engine, engine::general_purpose::STANDARD as BASE64};
use dojo_base::saved;
use miniz_oxide::{
    deflate::core::{CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params},
    inflate::decompress_to_vec_with_limit,
};
use serde::{Deserialize, Serialize};

use crate::{
    course::{Counter, StepState},
    lab::Lab,
};

/// Version of the form of a record.
const FORMAT: u32 = 1;

/// The strongest compression of the deflate format.
const LEVEL: i32 = 10;

/// Asks for a text without a head and a checksum.
const RAW: i32 = -15;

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
}

impl Record {
    /// Returns the record of a new enrolment.
    pub fn new(enrolment: u64) -> Self {
        Self { format: FORMAT, enrolment, ..Self::default() }
    }

    /// Notes that the learner has done something, so that this record is newer than others.
    pub fn revise(&mut self) {
        self.revision += 1;
    }

    /// Adds what was reached in a lab. Returns true if that was new.
    pub fn observe(&mut self, lab: &Lab) -> bool {
        let before = (self.steps.clone(), self.score);
        for (step, _) in lab.steps().into_iter().filter(|(_, state)| *state == StepState::Done) {
            let is_own = lab.tally().of(Counter::Shown(&step.id)) == 0;
            *self.steps.entry(step.id.clone()).or_default() |= is_own;
        }
        if self.reached(lab, false) == 100 {
            self.score = self.score.max(Some(self.reached(lab, true)));
        }
        before != (self.steps.clone(), self.score)
    }

    /// Returns the percentage of the steps that were reached, apart from optional ones: of all, or only of those that
    /// the learner has reached without `Show me`.
    fn reached(&self, lab: &Lab, only_own: bool) -> u8 {
        let needed = || lab.lesson().into_iter().flat_map(|lesson| &lesson.steps).filter(|step| !step.optional);
        let reached = needed().filter(|step| self.steps.get(&step.id).is_some_and(|is_own| *is_own || !only_own));
        // A percentage fits.
        (reached.count() * 100 / needed().count().max(1)) as u8
    }

    /// Returns the percentage of the lesson that was reached.
    pub fn progress(&self, lab: &Lab) -> u8 {
        if self.score.is_some() { 100 } else { self.reached(lab, false) }
    }

    /// Returns the best score in percent; `None` while the lesson is not complete.
    pub fn score(&self) -> Option<u8> {
        self.score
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
            (Some(browser), Some(platform)) if browser.enrolment == platform.enrolment || !browser.is_known => {
                browser.joined(platform)
            }
            (_, Some(platform)) => (platform, Newer::Platform),
        }
    }

    fn joined(mut self, platform: Self) -> (Self, Newer) {
        let newer = if platform.revision > self.revision { Newer::Platform } else { Newer::Browser };
        for (step, is_own) in platform.steps {
            *self.steps.entry(step).or_default() |= is_own;
        }
        self.told.extend(platform.told);
        self.enrolment = platform.enrolment;
        self.revision = self.revision.max(platform.revision);
        self.score = self.score.max(platform.score);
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

/// A lab at its start. A record holds only what differs from it, and has a fourth of the length. Without exactly these
/// bytes it cannot be read.
const SAMPLE: &[u8] = include_bytes!("sample.json");

/// Compresses a text behind the sample, which is left out.
fn pack(text: &str) -> String {
    let mut packed = Vec::new();
    let mut compressor = CompressorOxide::new(create_comp_flags_from_zip_params(LEVEL, RAW, 0));
    compress_to_output(&mut compressor, SAMPLE, TDEFLFlush::Sync, |_| true);
    compress_to_output(&mut compressor, text.as_bytes(), TDEFLFlush::Finish, |bytes| {
        packed.extend(bytes);
        true
    });
    BASE64.encode(packed)
}

/// Returns the text that was packed; `None` where it is damaged.
fn unpack(text: &str) -> Option<String> {
    // A block that is stored as it is: its length, the same inverted, and its bytes.
    let length = u16::try_from(SAMPLE.len()).ok()?;
    let mut whole = vec![0];
    whole.extend(length.to_le_bytes());
    whole.extend((!length).to_le_bytes());
    whole.extend(SAMPLE);
    whole.extend(BASE64.decode(text.trim()).ok()?);
    let bytes = decompress_to_vec_with_limit(&whole, saved::BYTES_MAX).ok()?;
    String::from_utf8(bytes.get(SAMPLE.len()..)?.to_vec()).ok()
}

/// Writes a record with its lab, as it was saved. A lab for which there is no room is left out.
pub fn write(record: &Record, lab: &str, characters_max: usize) -> String {
    let head = saved::write(record);
    // Neither text has line breaks.
    let whole = pack(&format!("{head}\n{lab}"));
    if whole.len() <= characters_max { whole } else { pack(&head) }
}

/// Reads a record with its lab, if that is there.
///
/// # Errors
/// Why it cannot be read, in words for the learner.
pub fn read(text: &str) -> Result<(Record, Option<String>), String> {
    let damaged = || "it is damaged".to_owned();
    let text = unpack(text).ok_or_else(damaged)?;
    let (head, lab) = text.split_once('\n').map_or((text.as_str(), None), |(head, lab)| (head, Some(lab.to_owned())));
    let tree = saved::parse(head).map_err(|_| damaged())?;
    if tree["format"].as_u64().is_some_and(|format| format > FORMAT.into()) {
        return Err("a later version of HSM Dojo wrote it".to_owned());
    }
    let mut record: Record = saved::read_tree(&tree).map_err(|_| damaged())?;
    record.is_known = true;
    Ok((record, lab))
}
