//! Learning platforms: what they are told about a lesson, and what they keep of it, in the words and within the limits
//! of SCORM 1.2, SCORM 2004 and cmi5.
//!
//! A platform keeps a [`Record`] of each lesson, with which the learner continues on another machine. A [`Report`] says
//! how far the learner is. Nothing here talks to a platform: `web/platform` does.

pub mod cmi5;
mod interaction;
pub mod packing;
mod record;
mod report;
mod scorm;
mod standard;

pub use interaction::Interaction;
pub use record::{Newer, Record, read, write};
pub use report::Report;
pub use scorm::Element;
pub use standard::{Edition, Standard};
