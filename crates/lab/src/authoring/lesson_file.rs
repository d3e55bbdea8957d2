//! A lesson of one's own, read from the same TOML as the built-in ones.

use std::rc::Rc;

use dojo_base::text::visible;
use dojo_lesson::loader::{self, Authored, LessonError};

use super::values;
use crate::{course::Exercise, host::Software, lab::Own};

/// A small lesson to begin with.
pub const TEMPLATE: &str = include_str!("../../../../static/lesson-template.toml");

/// The JSON Schema of lesson files. A test makes it from the types of the loader.
pub const SCHEMA: &str = include_str!("../../../../static/lesson.schema.json");

/// The notes and situations that a lesson can take by their ids.
const SHARED: (&str, &str) = (
    "shared.toml",
    include_str!("../../../../static/courses/shared.toml"),
);

/// Bytes of a file. The longest built-in lesson has a sixth of it.
const BYTES_MAX: usize = 500_000;

/// A lesson that was read from a file.
#[derive(Clone, Debug)]
pub struct Written {
    /// The lesson as a lab takes it.
    pub own: Rc<Own>,
    /// The same with its tests.
    pub authored: Authored,
}

/// Loads a lesson for the host named in its `host` field. See [`load_all`].
///
/// # Errors
/// The first error in any version of the lesson.
pub fn load(file: &str, text: &str) -> Result<Written, LessonError> {
    load_all(file, text).map(|mut versions| versions.remove(0))
}

/// Loads one version of a lesson for each host that `text` describes, and checks that each version can start.
///
/// # Errors
/// The first error, with its line and field. `file` is the name that the error uses.
pub fn load_all(file: &str, text: &str) -> Result<Vec<Written>, LessonError> {
    let at = |line, message: &str| error_at(file, line, message);
    if text.len() > BYTES_MAX {
        return Err(at(
            1,
            &format!("the file is larger than the {} KB limit", BYTES_MAX / 1_000),
        ));
    }
    let loaded =
        loader::load_all(file, text, SHARED).map_err(|error| at(error.line, &error.message))?;
    let mut versions = Vec::new();
    for authored in loaded {
        let host = authored.lesson.host.clone();
        let is_default = versions.is_empty();
        let version = validate(file, authored);
        versions.push(version.map_err(|error| {
            if is_default {
                error
            } else {
                error.on_host(&host)
            }
        })?);
    }
    Ok(versions)
}

fn error_at(file: &str, line: usize, message: &str) -> LessonError {
    LessonError {
        file: visible(file).into(),
        line,
        message: visible(message).into(),
    }
}

/// Checks a lesson against the scenario that it starts in, by applying its initial changes once.
fn validate(file: &str, authored: Authored) -> Result<Written, LessonError> {
    let at = |line, message: &str| error_at(file, line, message);
    let (lesson, lines) = (&authored.lesson, &authored.lines);
    let own = Own::of_lesson(lesson.clone()).map_err(|why| {
        let first = if why.starts_with("changes") {
            lines.changes.first()
        } else {
            lines.steps.first()
        };
        at(
            first
                .copied()
                .filter(|_| !why.starts_with("world"))
                .unwrap_or(lines.world),
            &why,
        )
    })?;
    if let Some(next) = lesson
        .next
        .as_ref()
        .filter(|next| Exercise::find(next).is_none())
    {
        return Err(at(
            lines.next.unwrap_or(1),
            &format!("next: there's no built-in lesson with the ID \"{next}\""),
        ));
    }
    let start = own.start(0);
    let mut world = start.preset.world_with(
        Software::find(&lesson.client).unwrap_or_default(),
        start.flavour,
        0,
    );
    // A change after a step may be about what the learner has made by then, so the tests look at it.
    let at_start = lesson
        .changes
        .iter()
        .zip(&lines.changes)
        .filter(|(change, _)| change.after.is_none());
    for (change, line) in at_start {
        values::change(change, &mut world).map_err(|why| at(*line, &format!("changes: {why}")))?;
    }
    let of_steps = lesson
        .steps
        .iter()
        .zip(&lines.steps)
        .flat_map(|(step, line)| {
            let asides = step
                .asides
                .iter()
                .map(|aside| ("asides.when", &aside.when, Some(*line)));
            asides.chain([("goal", &step.goal, Some(*line))])
        });
    let of_notes = lesson
        .coach
        .iter()
        .zip(&lines.notes)
        .map(|(note, line)| ("coach.when", &note.when, *line));
    let of_situations = lesson
        .situations
        .iter()
        .zip(&lines.situations)
        .map(|(one, line)| ("situations.when", &one.when, *line));
    for (field, goal, line) in of_steps.chain(of_notes).chain(of_situations) {
        line.map_or(Ok(()), |line| {
            values::goal(goal, &world).map_err(|why| at(line, &format!("{field}: {why}")))
        })?;
    }
    Ok(Written {
        own: Rc::new(own),
        authored,
    })
}
