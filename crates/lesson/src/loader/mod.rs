//! Compiles a lesson file, which is TOML with Markdown text, into a [`Lesson`].
//!
//! [`check`] parses the file, applies its per-host overrides, merges in the shared notes and
//! situations that it includes, and validates the result. It returns the lesson together with its
//! tests (see [`LoadedLesson`]) and every problem that it found. [`load`] and [`load_all`] return
//! only the first error. `docs/lesson-reference.md` describes the format for authors.

mod compile;
mod convert;
#[cfg(any(test, feature = "schema"))]
mod descriptions;
mod fields;
mod hosts;
pub mod library;
pub mod markdown;
mod missing;
mod problems;
mod questions;
mod raw;
#[cfg(any(test, feature = "schema"))]
mod schema;
mod shape;
mod source;
mod unaided;

use serde::Deserialize;
use toml::{
    Spanned,
    de::{DeTable, Deserializer, ValueDeserializer},
};

pub use self::raw::RawRoute as Route;
#[cfg(any(test, feature = "schema"))]
pub use self::schema::schema;
pub use self::{
    problems::{LessonError, Problems},
    shape::SCHEMA,
};
use self::{raw::RawLesson, source::Source};
use crate::{Goal, Lesson};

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
    /// The facts and events that the file's own goals and `when` fields use.
    pub conditions: Vec<Condition>,
    /// The lesson's unaided version, if the file has an `[unaided]` table.
    pub unaided: Option<Box<LoadedLesson>>,
    /// The evidence for each question's answer, in the same order as the questions.
    pub question_sources: Vec<Option<String>>,
}

/// A single fact or event in a lesson file, for checks that need the simulator.
#[derive(Clone, Debug)]
pub struct Condition {
    /// The field that contains the condition, such as `coach.when`.
    pub field: &'static str,
    /// The condition's 1-based line number.
    pub line: usize,
    /// The fact or event.
    pub goal: Goal,
}

/// Everything that [`check`] found in a lesson file.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// A version of the lesson for each host, starting with the one in the `host` field. If there
    /// are errors, versions can be missing or incomplete, and they're good only for more checks.
    pub versions: Vec<LoadedLesson>,
    /// The problems that stop the lesson from loading.
    pub errors: Problems,
    /// Likely mistakes that don't stop the lesson from loading.
    pub warnings: Problems,
}

impl Report {
    /// Returns each host's version of the lesson, or the first error.
    fn into_versions(self) -> Result<Vec<LoadedLesson>, LessonError> {
        match self.errors.into_vec().into_iter().next() {
            Some(error) => Err(error),
            None => Ok(self.versions),
        }
    }

    /// Moves the problems that `source` has collected into the report.
    fn take_problems(&mut self, source: &Source, other_host: Option<&str>) {
        for error in source.errors.take() {
            self.errors.add(error, other_host);
        }
        for warning in source.warnings.take() {
            self.warnings.add(warning, other_host);
        }
    }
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
    /// The line number of each question's `id` field.
    pub questions: Vec<usize>,
}

/// The input sequences that test a step, in addition to its solution.
#[derive(Clone, Debug)]
pub struct StepTests {
    /// Other ways to solve the step. Each one must complete it.
    pub alternatives: Vec<Vec<String>>,
    /// Incorrect attempts, which must not complete the step.
    pub near_misses: Vec<Vec<String>>,
}

/// Loads a lesson for the operating system in its `host` field. See [`check`] for the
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
/// # Errors
/// Returns the first error that [`check`] finds.
pub fn load_all(
    file: &str,
    text: &str,
    shared: (&str, &str),
) -> Result<Vec<LoadedLesson>, LessonError> {
    check(file, text, shared).into_versions()
}

/// Compiles a lesson file and collects all of its problems, such as a missing, unknown, or mistyped
/// field, unsupported Markdown, a duplicate ID, or an unknown step in `after`. Invalid TOML, an
/// unsupported format version, and malformed host overrides stop the checks early.
///
/// `text` is the lesson's TOML source, and `file` is the name to use for it in errors. `shared` is
/// a `(name, contents)` pair for the file that defines the shared notes and situations.
pub fn check(file: &str, text: &str, shared: (&str, &str)) -> Report {
    check_with(file, text, &Source::new(shared.0, shared.1))
}

/// Compiles one goal, written as an inline table in a lesson file's syntax.
///
/// # Errors
/// Fails if `goal` has an unknown fact, event, or field.
pub fn compile_goal(goal: &str) -> Result<Goal, String> {
    let raw = ValueDeserializer::parse(goal)
        .and_then(raw::RawGoal::deserialize)
        .map_err(|error| error.to_string())?;
    raw.to_goal()
}

fn check_with(file: &str, text: &str, shared: &Source) -> Report {
    // The TOML parser keeps Windows line endings inside multi-line strings.
    let text = text.replace("\r\n", "\n");
    let source = Source::new(file, &text);
    let mut report = Report::default();

    if let Some(tree) = source.parse() {
        // A newer format may have different fields, so check the version before anything else.
        let hosts = read_format(tree.get_ref()).and_then(|format| match format {
            1 => Ok(None),
            _ => hosts::described(tree.get_ref()).map(Some),
        });
        match hosts {
            Ok(None) => report.versions.extend(compile(&source, tree, shared)),
            Ok(Some(hosts)) => {
                for (index, host) in hosts.into_iter().enumerate() {
                    let version = resolve(&source, tree.clone(), host)
                        .and_then(|tree| compile(&source, tree, shared));
                    report.versions.extend(version);
                    report.take_problems(&source, (index > 0).then_some(host));
                }
            }
            Err((span, message)) => source.error(span, &message),
        }
    }
    report.take_problems(&source, None);
    report
}

/// Applies the overrides and variables for `host`. Returns `None` if that isn't possible.
fn resolve<'a>(
    source: &Source,
    mut tree: Spanned<DeTable<'a>>,
    host: &'static str,
) -> Option<Spanned<DeTable<'a>>> {
    let undefined_variables = hosts::resolve(tree.get_mut(), host)
        .inspect_err(|(span, message)| source.error(span.clone(), message))
        .ok()?;
    for variable in undefined_variables {
        let reference = format!("{{{{{}}}}}", variable.name);
        source.error(source.narrow(variable.span, &reference), &variable.message);
    }
    Some(tree)
}

/// Compiles a lesson that has no host overrides.
fn compile(source: &Source, mut tree: Spanned<DeTable>, shared: &Source) -> Option<LoadedLesson> {
    let raw = RawLesson::deserialize(Deserializer::from(tree.clone()))
        .ok()
        .or_else(|| {
            shape::repair(source, &mut tree);
            source.deserialize(tree)
        })?;
    let mut loaded = source.compile(&raw, shared);
    loaded.unaided = source.compile_unaided(raw, shared).map(Box::new);
    Some(loaded)
}

/// Returns the file's format version, or an error if it's missing or unsupported.
fn read_format(lesson: &DeTable) -> Result<u32, hosts::Error> {
    let advice = format!("start the file with the line \"format = {FORMAT}\"");
    let Some(format) = lesson.get("format") else {
        return Err((0..0, format!("format: this field is required; {advice}")));
    };

    let number = format.get_ref().as_integer();
    let message = match number.map(|number| u32::from_str_radix(number.as_str(), number.radix())) {
        Some(Ok(version @ 1..=FORMAT)) => return Ok(version),
        Some(Ok(version)) => format!(
            "format: this version of HSM Dojo supports lesson formats 1 to {FORMAT}, but the file \
             uses format {version}"
        ),
        _ => format!("format: the value must be a whole number without quotes; {advice}"),
    };
    Err((format.span(), message))
}
