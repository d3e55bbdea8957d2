//! Lessons: what is to be reached, how far a learner has come, and what the coach says.
//!
//! It reads the world and the events of both streams and changes neither. Whether a step is reached depends on states
//! and events, never on the words that were typed. Progress is kept by the stable names of the steps.
//!
//! The catalogue is part of every program. The text of each lesson is part of the native program; the page fetches it
//! when the lesson is opened. A lab owns its lesson.

mod catalogue;
mod coverage;
pub mod drill;
mod fill;
mod goal;
mod guide;
mod hint;
mod progress;
mod quorum;
mod tally;

#[cfg(not(in_parts))]
pub use catalogue::TEXTS;
pub use catalogue::{Entry, Exercise, NotTheLesson, SHELL_BASICS, catalogue};
#[cfg(not(target_arch = "wasm32"))]
pub use catalogue::{built_in, lessons};
pub use dojo_lesson::{
    Aside, Block, Change, Condition, Document, EventPattern, Fact, Goal, Inline, Lesson, Note,
    Quantifier, Situation, Step, Stream, WorldChange,
};
pub use fill::{YOURS, filled, filled_document, filled_sentence};
pub use goal::{MatchableEvent, Scene};
pub use guide::Guide;
pub use hint::{Hint, HintLadder, Hints};
pub use progress::{Cause, Observation, Progress, StepState};
pub use tally::{Counter, Tally};
