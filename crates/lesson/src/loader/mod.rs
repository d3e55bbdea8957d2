//! Compiles a lesson file, which is TOML with Markdown text, into a [`Lesson`].
//!
//! [`load`] and [`load_all`] parse the file, apply its per-host overrides, merge in the shared
//! notes and situations that it includes, and validate the result. They return the lesson together
//! with its tests (see [`LoadedLesson`]). Loading stops at the first problem, and the
//! [`LessonError`] identifies the file, line, and field. `docs/lesson-format.md` describes the
//! format for authors.

mod compile;
mod convert;
mod hosts;
mod markdown;
mod missing;
mod raw;
#[cfg(feature = "schema")]
mod schema;
mod source;

use std::{
    fmt,
    hash::{DefaultHasher, Hash, Hasher},
};

pub use self::raw::RawRoute as Route;
#[cfg(feature = "schema")]
pub use self::schema::schema;
use self::{raw::RawFormat, source::Source};
use crate::{Goal, Lesson};

#[doc(hidden)]
pub use crate::deprecated::loader::*;

/// The newest version of the lesson format. Version 2 added per-host overrides.
const FORMAT: u32 = 2;

/// A compiled lesson, along with the tests and line numbers that authoring tools need.
#[derive(Clone, Debug)]
pub struct LoadedLesson {
    /// The compiled lesson, which is the only part needed at run time.
    pub lesson: Lesson,
    /// The tests for each step, in the same order as the steps.
    pub step_tests: Vec<StepTests>,
    /// One test input sequence per coach note. Entering it in a fresh lesson must trigger the note.
    pub note_examples: Vec<Vec<String>>,
    /// For each coach note, input sequences that test for false positives. The last line of a
    /// sequence must not trigger the note.
    pub note_counterexamples: Vec<Vec<Vec<String>>>,
    /// One test input sequence per situation (a state in which a step's solution won't work).
    /// Entering the sequence in a fresh lesson must lead to that situation.
    pub situation_examples: Vec<Vec<String>>,
    /// Tests for alternative paths through the lesson. Each checks which steps end up complete.
    pub routes: Vec<Route>,
    /// The facts that each step's instructions assume, paired with the step's ID.
    pub step_assumptions: Vec<(String, Goal)>,
    /// The facts that each situation's text assumes, paired with the situation's ID.
    pub situation_assumptions: Vec<(String, Goal)>,
    /// The facts that each coach note assumes, paired with the note's ID.
    pub note_assumptions: Vec<(String, Goal)>,
    /// Where each part of the lesson is in the file, for reporting problems.
    pub lines: LineNumbers,
}

/// The 1-based line numbers of a lesson's steps, notes, and other parts. Each list is in the same
/// order as the corresponding list in the loaded lesson.
#[derive(Clone, Debug)]
pub struct LineNumbers {
    /// The line number of the lesson's `world` field.
    pub world: usize,
    /// The line number of the lesson's `next` field, if there is one.
    pub next: Option<usize>,
    /// The starting line number of each entry in the `changes` list.
    pub changes: Vec<usize>,
    /// The line number of each step's `id` field.
    pub steps: Vec<usize>,
    /// The line number of each situation's `id` field, or `None` for a shared situation.
    pub situations: Vec<Option<usize>>,
    /// The line number of each coach note's `id` field, or `None` for a shared note.
    pub notes: Vec<Option<usize>>,
    /// The starting line number of each entry in the `routes` list.
    pub routes: Vec<usize>,
}

/// The input sequences that test a step, in addition to its solution.
#[derive(Clone, Debug)]
pub struct StepTests {
    /// Other ways to solve the step. Each one must complete it.
    pub alternatives: Vec<Vec<String>>,
    /// Incorrect attempts, which must not complete the step.
    pub near_misses: Vec<Vec<String>>,
}

/// A problem in a lesson file. It displays as `file:line: message`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonError {
    /// The file name that was passed to the loader.
    pub file: String,
    /// The problem's 1-based line number.
    pub line: usize,
    /// A description of the problem, usually prefixed with the name of the field.
    pub message: String,
}

impl LessonError {
    /// Appends a note to the message saying that the error is in the `host` version of the lesson.
    #[must_use]
    pub fn on_host(mut self, host: &str) -> Self {
        self.message = format!("{} (in the {host} version of the lesson)", self.message);
        self
    }
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for LessonError {}

/// Loads a lesson for the operating system in its `host` field. See [`load_all`] for the
/// parameters.
///
/// # Errors
/// Returns the first error in any host's version of the lesson.
pub fn load(file: &str, text: &str, shared: (&str, &str)) -> Result<LoadedLesson, LessonError> {
    load_all(file, text, shared).map(|mut versions| versions.remove(0))
}

/// Loads a version of the lesson for each supported host (operating system), starting with the host
/// named in the lesson's `host` field.
///
/// `text` is the lesson's TOML source, and `file` is the name to use for it in errors. `shared` is
/// a `(name, contents)` pair for the file that defines the shared notes and situations.
///
/// # Errors
/// Returns the first error found, such as invalid TOML, a missing, unknown, or mistyped field,
/// empty text, unsupported Markdown, a duplicate ID, an unknown step in `after`, or an unsupported
/// format version.
pub fn load_all(
    file: &str,
    text: &str,
    shared: (&str, &str),
) -> Result<Vec<LoadedLesson>, LessonError> {
    let source = Source { file, text };
    let shared = Source {
        file: shared.0,
        text: shared.1,
    };
    let tree = source.parse()?;

    // A newer format may have different fields, so check the version before reading anything else.
    let format = check_format(&source, source.deserialize(tree.clone())?)?;
    if format == 1 {
        return Ok(vec![source.compile(&source.deserialize(tree)?, &shared)?]);
    }

    let locate = |(span, message): hosts::Error| source.error(span, &message);
    let load_for = |host| {
        let mut tree = tree.clone();
        hosts::resolve(tree.get_mut(), host).map_err(locate)?;
        source.compile(&source.deserialize(tree)?, &shared)
    };

    let mut versions = Vec::new();
    for host in hosts::described(tree.get_ref()).map_err(locate)? {
        let is_default = versions.is_empty();
        match load_for(host) {
            Ok(version) => versions.push(version),
            Err(error) if is_default => return Err(error),
            Err(error) => return Err(error.on_host(host)),
        }
    }
    Ok(versions)
}

/// Returns the file's format version, or an error if it's missing or unsupported.
fn check_format(source: &Source, raw: RawFormat) -> Result<u32, LessonError> {
    let Some(format) = raw.format else {
        let message = format!(
            "format: this field is required; start the file with the line \"format = {FORMAT}\""
        );
        return Err(source.error(0..0, &message));
    };

    let version = *format.get_ref();
    if !(1..=FORMAT).contains(&version) {
        let message = format!(
            "format: this version of HSM Dojo supports lesson formats 1 to {FORMAT}, but the file \
             uses format {version}"
        );
        return Err(source.error(format.span(), &message));
    }
    Ok(version)
}

/// Returns a short, noncryptographic hash of `text` as 8 hex digits.
pub fn digest(text: &str) -> String {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    format!("{:08x}", hasher.finish() >> 32)
}
