//! Runs someone's own Markdown runbook in a lab. Like the lab, it's deterministic and does no I/O.
//!
//! A [`Document`] is a runbook's steps. A [`Rehearsal`] runs them in order, and a [`Report`] says
//! what happened.

/// Compiles a constant regular expression on first use.
macro_rules! regex {
    ($($part:literal),+ $(,)?) => {{
        static REGEX: std::sync::LazyLock<regex_lite::Regex> = std::sync::LazyLock::new(|| {
            regex_lite::Regex::new(concat!($($part),+)).expect("the pattern should be valid")
        });
        &*REGEX
    }};
}

mod advice;
mod document;
mod invocation;
mod irreversible;
mod launch;
mod migrate;
mod offers;
mod outcome;
mod own_files;
mod placeholders;
mod rehearsal;
mod report;
mod run;
mod saving;
mod secrets;
mod spelling;
mod start;
mod syntax;

pub use document::{Correction, Document, Kind, Place, Source, Step, decode};
pub use launch::{Interface, Launch};
pub use outcome::{Finding, Outcome, Status};
pub use placeholders::Placeholder;
pub use rehearsal::{Action, Plan, Rehearsal, Stop};
pub use report::{
    Item, Report, Section, StepReport, Tally, Verdict, changes::between as changes_between,
};
pub use saving::{Input, SavedRehearsal};
pub use start::{Assumption, Choices};

/// A runbook with three deliberate mistakes. It starts from the `activation` preset.
pub const SAMPLE: &str = include_str!("../sample.md");
