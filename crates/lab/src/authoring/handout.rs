//! A task or a lesson of one's own, as a file or as the end of a link.

use std::{ops::RangeInclusive, rc::Rc};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD as BASE64};
use dojo_base::{saved, text::visible};
use serde::{Deserialize, Serialize};

use crate::{
    handed::{self, PROGRAM},
    lab::Own,
    platform::packing,
};

/// The minutes that an examination may have.
pub const EXAM_MINUTES: RangeInclusive<u32> = 1..=600;

/// Characters at the end of a link. Browsers take more, but many programs for mail and chat do not.
pub const LINK_MAX: usize = 7_500;

const KIND: &str = "task";
const FORMAT: u32 = 1;

/// What learners are given.
#[derive(Clone, Debug, PartialEq)]
pub struct Handout {
    /// The task or the lesson.
    pub own: Rc<Own>,
    /// The minutes, if it is an examination.
    pub exam: Option<u32>,
}

#[derive(Serialize, Deserialize)]
struct Saved {
    program: String,
    kind: String,
    format: u32,
    /// It shows a change of the rest.
    id: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    exam: Option<u32>,
    own: Rc<Own>,
}

impl Handout {
    /// Returns the text of its file.
    pub fn write(&self) -> String {
        let (program, kind, id) = (
            PROGRAM.to_owned(),
            KIND.to_owned(),
            self.own.id().to_owned(),
        );
        saved::write(&Saved {
            program,
            kind,
            format: FORMAT,
            id,
            exam: self.exam,
            own: Rc::clone(&self.own),
        })
    }

    /// Returns the name of its file.
    pub fn file_name(&self) -> String {
        let kind = if self.exam.is_some() {
            "examination"
        } else {
            "task"
        };
        format!(
            "hsm-dojo-{kind}-{}.json",
            handed::file_stem(&self.own.lesson().title)
        )
    }

    /// Reads the text of a file.
    ///
    /// # Errors
    /// Why it cannot be opened.
    pub fn read(text: &str) -> Result<Self, String> {
        let tree = handed::tree(text, KIND, FORMAT)?;
        let damaged = |why: &str| format!("the task was edited or corrupted ({})", visible(why));
        let Saved { id, exam, own, .. } =
            saved::read_tree(&tree).map_err(|error| damaged(&error.to_string()))?;
        match exam {
            Some(minutes) if !EXAM_MINUTES.contains(&minutes) => Err(damaged(&format!(
                "the exam time limit of {minutes} minutes isn't valid"
            ))),
            _ if id != own.id() => Err(damaged("its contents don't match its ID")),
            _ => Ok(Self { own, exam }),
        }
    }

    /// Returns the end of its link; `None` where that would be too long.
    pub fn link(&self) -> Option<String> {
        Some(BASE64.encode(packing::pack(&self.write()))).filter(|text| text.len() <= LINK_MAX)
    }

    /// Reads the end of a link.
    ///
    /// # Errors
    /// Why it cannot be opened.
    pub fn read_link(text: &str) -> Result<Self, String> {
        let unpacked = BASE64
            .decode(text)
            .ok()
            .and_then(|bytes| packing::unpack(&bytes));
        Self::read(&unpacked.ok_or_else(|| {
            format!(
                "the link is truncated or corrupted (it has {} characters after \"task/\")",
                text.chars().count()
            )
        })?)
    }
}
