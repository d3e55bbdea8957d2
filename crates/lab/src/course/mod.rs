//! Lessons at run time: loading them, tracking a learner's progress, and offering help.
//!
//! The catalog has an [`Entry`] for each built-in lesson. An [`Exercise`] identifies one of those
//! lessons or a generated [`drill`], and loads it as a [`dojo_lesson::Lesson`]. Native builds embed
//! the lesson files, while the web app's release build fetches each one when it's opened.
//!
//! After every input, [`Progress`] checks the lesson's goals against a [`Scene`] (the world and one
//! terminal) and against new tool and audit log events. Goals test outcomes instead of the commands
//! that were typed, and nothing in this module modifies the world. Progress is stored by step ID,
//! so it survives changes to a lesson's wording.
//!
//! A learner who's stuck can reveal hints from a [`HintLadder`] or let a [`Guide`] type the
//! solution. A [`Tally`] counts that help along with the attempt's time, commands, and mistakes.

mod achievement;
mod catalog;
mod courses;
pub mod drill;
mod each_command;
mod goal;
mod guide;
mod hint;
mod placeholders;
pub mod practice;
mod progress;
mod tally;

pub use achievement::Achievement;
pub use catalog::{
    Entry, Exercise, ExerciseKind, LESSON_FILES, LessonMismatch, SHARED_SOURCE, SHELL_BASICS,
    catalog, exam_choices,
};
#[cfg(not(target_arch = "wasm32"))]
pub use catalog::{built_in, lessons};
pub use courses::{COURSES, Course, CourseLesson};
pub use goal::{MatchableEvent, Scene};
pub use guide::Guide;
pub use hint::{Hint, HintLadder, Hints};
pub(crate) use placeholders::expand_document;
pub use placeholders::{PASSWORD_PLACEHOLDER, expand_placeholders, expand_sentence};
pub(crate) use progress::{InputSource, Observation};
pub use progress::{Progress, StepState};
pub use tally::{Counter, Tally};
