//! Result files that learners submit, and the tools that instructors use to review them.
//!
//! A [`ResultFile`] contains one learner's attempts at an exercise. Each attempt has its recorded
//! inputs and a [`Claim`] that reports the outcome. [`check`] validates the file's checksum,
//! replays the inputs, and returns a [`Verdict`]. [`grades`] turns a class's checked results into
//! the grades and warnings that the class page, [`csv()`], and `hsm-dojo verify` all report.
//!
//! Verification doesn't involve a server or a secret. It shows that the inputs produce the claimed
//! outcome and that the file wasn't edited by hand, but not who typed the inputs.

mod checksum;
mod claim;
mod class;
mod course;
mod exam_warnings;
mod file;
mod grade;
mod grade_override;
mod harm;
mod lesson_record;
pub mod migrate;
mod override_store;
mod related;
mod remarks;
mod sample;
mod spreadsheet;
mod summary;
mod transcript;
mod verify;
mod warning;

pub use checksum::with_checksum;
pub use claim::{Claim, ClaimIds, Mistake};
pub use class::{CheckedResult, ClassReport, CommonMistake, LearnerRow};
pub use course::{
    CourseReport, CourseResult, CourseRow, LessonGrade, LessonOverride, LessonVersion,
    MissedQuestion, ScoreSource, Submissions, course_gradebook_csv,
};
pub use file::{AttemptEntry, DatedAttempt, ExamEnd, NAME_MAX, ParsedResult, ResultFile, VERSION};
pub use grade::{Grade, GradeOutcome, grades};
pub use grade_override::{GradeOverride, StoredOverride, parse_reason};
pub use override_store::OverrideStore;
pub use related::{RelatedAttempt, other_versions};
pub use remarks::remarks;
pub use sample::sample_class;
pub use spreadsheet::{csv, gradebook_csv};
pub use summary::ExerciseSummary;
pub use transcript::{TranscriptEntry, full_transcript, input_transcript};
#[cfg(not(target_arch = "wasm32"))]
pub use verify::check_blocking;
pub use verify::{VERIFICATION_DISCLAIMER, Verdict, check, verify};
pub use warning::{Warning, WarningKind};
