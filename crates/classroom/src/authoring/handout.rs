//! Encodes a task or custom lesson as a file or link that an instructor can share.

use std::{ops::RangeInclusive, rc::Rc};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD as BASE64};
use dojo_base::{
    saved::{self, PROGRAM},
    text::escape_control,
};
use dojo_lab::CustomLesson;
use serde::{Deserialize, Serialize};

use crate::{exchange_file, platform::packing};

/// The valid range for an exam's time limit, in minutes.
pub const EXAM_MINUTES: RangeInclusive<u32> = 1..=600;

/// The maximum length of the encoded handout in a link, in characters. Browsers accept longer URLs,
/// but many email and chat apps don't.
pub(crate) const LINK_MAX: usize = 7_500;

const KIND: &str = "task";
const FORMAT: u32 = 1;

/// A task or custom lesson, packaged for sharing with learners.
#[derive(Clone, Debug, PartialEq)]
pub struct Handout {
    /// The task or custom lesson being shared.
    pub custom_lesson: Rc<CustomLesson>,
    /// The time limit in minutes if this is an exam, or `None` if it's a practice exercise.
    pub exam_minutes: Option<u32>,
}

#[derive(Serialize, Deserialize)]
struct HandoutFile {
    program: String,
    kind: String,
    format: u32,
    /// The exercise's ID. It's derived from the contents, so a mismatch reveals an edit.
    id: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    exam: Option<u32>,
    own: Rc<CustomLesson>,
}

impl Handout {
    /// Serializes the handout as JSON that [`Handout::read`] accepts.
    pub fn write(&self) -> String {
        saved::write(&HandoutFile {
            program: PROGRAM.to_owned(),
            kind: KIND.to_owned(),
            format: FORMAT,
            id: self.custom_lesson.id().to_owned(),
            exam: self.exam_minutes,
            own: Rc::clone(&self.custom_lesson),
        })
    }

    /// Suggests a file name based on the exercise's title.
    pub fn file_name(&self) -> String {
        let kind = if self.exam_minutes.is_some() {
            "examination"
        } else {
            "task"
        };
        format!(
            "hsm-dojo-{kind}-{}.json",
            exchange_file::file_stem(&self.custom_lesson.lesson().title)
        )
    }

    /// Parses the contents of a handout file.
    ///
    /// # Errors
    /// Returns a message for the user if `text` isn't a handout that this version can read, or if
    /// it was edited or corrupted.
    pub fn read(text: &str) -> Result<Self, String> {
        let corrupted = |reason: &str| {
            format!(
                "the task was edited or corrupted ({})",
                escape_control(reason)
            )
        };

        let tree = exchange_file::parse_json(text, KIND, FORMAT)?;
        let HandoutFile { id, exam, own, .. } =
            saved::from_value(&tree).map_err(|error| corrupted(&error.to_string()))?;
        if let Some(minutes) = exam
            && !EXAM_MINUTES.contains(&minutes)
        {
            return Err(corrupted(&format!(
                "the exam time limit of {minutes} minutes isn't valid"
            )));
        }
        if id != own.id() {
            return Err(corrupted("its contents don't match its ID"));
        }
        Ok(Self {
            custom_lesson: own,
            exam_minutes: exam,
        })
    }

    /// Encodes the handout for use in a link, after `task/`. Returns `None` if the encoded text
    /// would be longer than `LINK_MAX` characters.
    pub fn link(&self) -> Option<String> {
        let encoded = BASE64.encode(packing::pack(&self.write()));
        (encoded.len() <= LINK_MAX).then_some(encoded)
    }

    /// Decodes a handout from a link. `encoded` is the text after `task/`.
    ///
    /// # Errors
    /// Returns a message for the user if the link is truncated or its contents are invalid.
    pub fn read_link(encoded: &str) -> Result<Self, String> {
        let bytes = BASE64.decode(encoded).ok();
        let Some(json) = bytes.and_then(|bytes| packing::unpack(&bytes)) else {
            return Err(format!(
                "the link is truncated or corrupted (it has {} characters after \"task/\")",
                encoded.chars().count()
            ));
        };
        Self::read(&json)
    }
}
