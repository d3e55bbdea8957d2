//! The format of lessons. Authors write TOML with Markdown. The build reads that ([`loader`]) and writes each
//! [`Lesson`] as JSON, so a learner's page needs neither parser. A [`Goal`] is made of [`FACTS`] and [`EVENTS`].

mod document;
mod events;
mod facts;
mod goal;
mod lesson;
pub mod loader;
mod setup;
mod values;

pub use document::{Block, Document, Inline};
pub use events::{EVENTS, EventKind, EventPattern, Stream, check_event};
pub use facts::{FACTS, Fact, FactKind, Quantifier, Scene};
pub use goal::Goal;
pub use lesson::{Aside, Change, Condition, Lesson, Note, Situation, Step, WorldChange};
pub use setup::{CertificateProblem, Milestone, Stage};
pub use values::{CmuMode, Comparison, KeyPurpose, Place, PromptName, UserKind, parse_value};
