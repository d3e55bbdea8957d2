//! The lesson format and its loader.
//!
//! A [`Lesson`] is a list of [`Step`]s, plus the coach [`Note`]s and [`Situation`]s that help a
//! learner who gets off track. Each step has a [`Goal`], which combines [`Fact`]s about the current
//! state with [`EventPattern`]s for things that have happened. [`FACTS`] and [`EVENTS`] list the
//! ones that authors can use. This crate doesn't depend on the simulator, so it evaluates facts
//! through the [`FactSource`] trait.
//!
//! Authors write lessons in TOML with Markdown text, which the [`loader`] compiles. Built-in
//! lessons are compiled to JSON at build time, so the web app doesn't need either parser to run
//! them.

mod aws_facts;
mod damage;
mod document;
mod events;
mod facts;
mod goal;
mod lesson;
pub mod loader;
mod migrate;
mod question;
mod resource;
mod review;
mod setup;
mod shown_passwords;
mod spelling;
mod values;

pub use aws_facts::{AwsFact, BackupState, Count, KeyStoreState, Traffic};
pub use damage::{DamageKind, DamagePattern, DamageRules};
pub use document::{Block, Document, Inline, plain_sentence};
pub use events::{EVENTS, EventKind, EventPattern, Stream, check_event};
pub use facts::{FACTS, Fact, FactKind, FactSource, Quantifier};
pub use goal::Goal;
pub(crate) use lesson::UNAIDED_SUFFIX;
pub use lesson::{
    Change, Checkpoint, ConditionalText, DrillScoring, Lesson, LessonCredential, Note, Situation,
    Step, UserState, WorldChange,
};
pub use migrate::IndexedEvents;
pub use question::{Question, QuestionKind, QuestionOption};
pub use resource::{Resource, ResourceKind};
pub use review::{ReviewCheck, ReviewStatus};
pub use setup::{CertificateProblem, ClusterOrigin, Milestone, Stage};
pub use spelling::did_you_mean;
pub use values::{
    ClientKind, ClientSetting, CmuMode, Comparison, KeyPurpose, Place, PromptName, UserKind,
    parse_value,
};
