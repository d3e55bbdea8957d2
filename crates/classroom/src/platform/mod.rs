//! The data that HSM Dojo exchanges with a learning platform (LMS) over SCORM 1.2, SCORM 2004, or
//! cmi5.
//!
//! The platform stores a [`Record`] for each lesson, so that the learner can resume on another
//! computer. A [`Report`] is a snapshot of what to send: that record, the progress and score, and
//! any new [`Interaction`]s. [`Edition`] formats a report as SCORM data model elements, and
//! [`cmi5`] formats it as xAPI statements.
//!
//! This module does no I/O. The code that connects to a platform is in `src/web/platform/`.

mod abbreviation;
pub mod cmi5;
mod interaction;
pub(crate) mod packing;
mod record;
mod report;
mod scorm;
mod standard;

pub use interaction::Interaction;
pub use record::{Record, ResumeFrom, read, write};
pub use report::Report;
pub use scorm::Element;
pub use standard::{Edition, Standard};
