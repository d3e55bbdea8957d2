//! Runs someone's own Markdown runbook in a lab. Like the lab, it's deterministic and does no I/O.
//!
//! A [`Document`] is a runbook's steps. A [`Rehearsal`] runs them in order, and a [`Report`] says
//! what happened.
//!
//! `document/` reads the runbook, `start/` infers its starting point, `run/` judges it, and
//! `report/` arranges the results. A saved rehearsal holds only the user's choices, and its results
//! are recomputed.
//!
//! - On request, the shell and the session fill in a `Record` (`crates/base/src/record.rs`) of each
//!   command's expanded words, status, events, and secrets. Verdicts and counts come from that
//!   record. Output is searched only for pass conditions and for the ID in a "not found" error.
//! - `syntax/` reads commands without running them, and splits up a recorded line that's for an HSM
//!   tool or wraps another command. Masking uses both the record and `syntax/`, so that it covers
//!   commands that never ran.
//! - A Bash script goes to a non-interactive shell one top-level command at a time
//!   (`crates/machine/src/shell/bash/recording.rs`), so that its steps can be skipped or edited.
//! - Whatever the lab can't do goes on one list of gaps (`run/gaps.rs`). A failure is certain only if
//!   the command is wrong as written, or if no gap comes before it and nothing handles it.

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
mod contents;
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
