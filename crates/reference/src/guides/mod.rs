//! The user guides in `docs/`, and an index of their sections.
//!
//! The index is small enough for the web app's search. The full text isn't, so the web app may
//! call [`Guide::markdown`] and [`GuideSection::markdown`] only from code that loads on demand.
//!
//! Only the Teaching chunk may call those methods or `matching_sentences`. This module also
//! resolves the guides' links and picks each page's Help section.

mod help;
mod links;
mod sentences;

use std::ops::Range;

pub use self::{
    help::HelpTopic,
    links::{LinkTarget, html_image},
};

include!(concat!(env!("OUT_DIR"), "/guides.rs"));

/// Each guide that was split, and the guide that took some of its sections. Their anchors are the
/// same, so that released links and entry IDs keep working.
const SPLITS: [(&str, &str); 2] = [
    ("instructors", "grades"),
    ("lesson-format", "lesson-reference"),
];

/// One page of the manual.
#[derive(Debug, PartialEq, Eq)]
pub struct Guide {
    index: usize,
    id: &'static str,
    title: &'static str,
    audience: &'static str,
}

/// A heading in a [`Guide`], and the text up to the next heading of any level.
#[derive(Debug, PartialEq, Eq)]
pub struct GuideSection {
    guide: usize,
    id: &'static str,
    heading: &'static str,
    level: u8,
    summary: &'static str,
    words: &'static str,
    bytes: Range<usize>,
}

/// Returns every guide in reading order, grouped by audience.
pub fn guides() -> &'static [Guide] {
    GUIDES
}

/// Returns every guide's sections in reading order. A guide's first section is its introduction.
pub fn sections() -> &'static [GuideSection] {
    SECTIONS
}

impl Guide {
    /// Looks up a guide by its [ID](Self::id).
    pub fn find(id: &str) -> Option<&'static Self> {
        GUIDES.iter().find(|it| it.id == id)
    }

    /// Returns the name of the guide's file without `.md`, such as `instructors`.
    pub const fn id(&self) -> &'static str {
        self.id
    }

    /// Returns the guide's first heading, in plain text.
    pub const fn title(&self) -> &'static str {
        self.title
    }

    /// Returns who the guide is for, such as `Learners`.
    pub const fn audience(&self) -> &'static str {
        self.audience
    }

    /// Returns one section for each heading, starting with the title.
    pub fn sections(&self) -> impl Iterator<Item = &'static GuideSection> {
        SECTIONS.iter().filter(|it| it.guide == self.index)
    }

    /// Looks up one of this guide's sections by its [anchor](GuideSection::anchor).
    pub fn section(&self, anchor: &str) -> Option<&'static GuideSection> {
        self.sections().find(|it| it.anchor() == anchor)
    }

    /// Returns the section that contains this byte of the guide's [text](Self::markdown).
    pub fn section_at(&self, offset: usize) -> Option<&'static GuideSection> {
        self.sections().find(|it| it.bytes.contains(&offset))
    }

    /// Returns the whole page.
    pub fn markdown(&self) -> &'static str {
        MARKDOWN[self.index]
    }
}

impl GuideSection {
    /// Looks up a section by its [ID](Self::id).
    pub fn find(id: &str) -> Option<&'static Self> {
        SECTIONS.iter().find(|it| it.id == id)
    }

    /// Looks up a section by the [ID](Self::id) that it had before it moved to another guide.
    pub fn moved_from(id: &str) -> Option<&'static Self> {
        let (guide, anchor) = id.split_once('/')?;
        let (_, successor) = SPLITS.into_iter().find(|&(old, _)| old == guide)?;
        let section = Guide::find(successor)?.section(anchor)?;
        (!anchor.is_empty() && Self::find(id).is_none()).then_some(section)
    }

    /// Returns the guide's ID and the heading's anchor, such as `instructors/give-an-exam`. An
    /// introduction has the ID of its guide. The section's link is `#/reference/guide/<id>`.
    pub const fn id(&self) -> &'static str {
        self.id
    }

    /// Returns the name that Markdown links use for the heading, such as `give-an-exam`. It's empty
    /// for an introduction.
    pub fn anchor(&self) -> &'static str {
        self.id.split_once('/').map_or("", |(_, anchor)| anchor)
    }

    /// Returns the guide that contains this section.
    pub fn guide(&self) -> &'static Guide {
        &GUIDES[self.guide]
    }

    /// Returns the heading in plain text. An introduction's heading is the guide's title.
    pub const fn heading(&self) -> &'static str {
        self.heading
    }

    /// Returns the heading's level, which is 1 for an introduction.
    pub const fn level(&self) -> u8 {
        self.level
    }

    /// Returns the start of the first paragraph in plain text, or nothing if there's no paragraph.
    pub const fn summary(&self) -> &'static str {
        self.summary
    }

    /// Returns the section's most distinctive words in lowercase, best first.
    pub fn words(&self) -> impl Iterator<Item = &'static str> {
        self.words.split_whitespace()
    }

    /// Returns the section's full text, including its heading.
    pub fn markdown(&self) -> &'static str {
        &self.guide().markdown()[self.bytes.clone()]
    }
}
