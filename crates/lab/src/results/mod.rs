//! Result files that learners submit, and the tools that instructors use to review them.
//!
//! A [`ResultFile`] contains one learner's attempts at an exercise. Each attempt has its recorded
//! inputs and a [`Claim`] that reports the outcome. [`check`] validates the file's checksum,
//! replays the inputs, and returns a [`Verdict`]. [`ClassReport`] combines many checked results
//! into a report, which [`csv()`] exports.
//!
//! Verification doesn't involve a server or a secret. It shows that the inputs produce the claimed
//! outcome and that the file wasn't edited by hand, but not who typed the inputs.

mod checksum;
mod claim;
mod class;
mod file;
mod remarks;
mod spreadsheet;
mod transcript;
mod verify;

pub use checksum::with_checksum;
pub use claim::{Claim, ClaimIds, Mistake};
pub use class::{CheckedResult, ClassReport, CommonMistake, LearnerRow};
pub use file::{AttemptEntry, DatedAttempt, NAME_MAX, ParsedResult, ResultFile, VERSION};
pub use remarks::remarks;
pub use spreadsheet::csv;
pub use transcript::input_transcript;
pub use verify::{ReplayRunner, VERIFICATION_DISCLAIMER, Verdict, check, verify};
#[cfg(not(target_arch = "wasm32"))]
pub use verify::{check_blocking, verify_blocking};

#[doc(hidden)]
pub use crate::deprecated::results::*;
