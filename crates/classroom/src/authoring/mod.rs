//! Tools for instructors to create, test, and share their own exercises.
//!
//! There are two ways to create one:
//!
//! - A **task** starts from a snapshot of a sandbox. The instructor fills in a [`Draft`] with
//!   instructions and a list of goal conditions, each represented by [`TaskCriterion`].
//! - A **custom lesson** is a TOML file in the same format as the built-in lessons. [`check`]
//!   validates it, and [`LessonTests`] runs its test cases, which are written as [`script`]s.
//!
//! A [`Handout`] packages either kind as a file or link for learners.

mod aws_goals;
mod changes;
mod criteria;
mod handout;
mod key_settings;
mod lesson_file;
mod lesson_tests;
mod originals;
mod safeguards;
pub mod script;
mod suggest;
mod task;
mod usernames;
mod validate;

pub use criteria::{CRITERION_KINDS, CriterionKind, TaskCriterion};
pub use handout::{EXAM_MINUTES, Handout};
pub use lesson_file::{
    CLI_TEMPLATE, CheckedFile, LessonFile, SCHEMA, TEMPLATE, check, load, load_all,
};
pub use lesson_tests::{LessonTests, RunJob, TestFailure};
pub(crate) use safeguards::ungraded_task_changes;
pub use suggest::{new_passwords, suggest_criteria, ungraded_changes};
pub use task::{Additions, Draft, HIDEABLE};
