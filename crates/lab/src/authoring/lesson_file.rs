//! Loads and validates custom lessons, which use the same TOML format as the built-in ones.

use std::rc::Rc;

use dojo_base::text::escape_control;
use dojo_lesson::loader::{self, LessonError, LoadedLesson};

use super::validate;
use crate::{
    course::{Exercise, Goal},
    host::{Software, World},
    lab::CustomLesson,
};

/// A short example lesson that authors can use as a starting point.
pub const TEMPLATE: &str = include_str!("../../../../static/lesson-template.toml");

/// The JSON Schema for lesson files. A test generates it from the loader's types.
pub const SCHEMA: &str = include_str!("../../../../static/lesson.schema.json");

/// The name and contents of `shared.toml`, which defines coach notes and situations that any lesson
/// can refer to by ID.
const SHARED: (&str, &str) = (
    "shared.toml",
    include_str!("../../../../static/courses/shared.toml"),
);

/// The size limit for a lesson file, set to several times the size of the largest built-in lesson.
const MAX_FILE_BYTES: usize = 500_000;

/// A custom lesson that has been parsed and validated.
#[derive(Clone, Debug)]
pub struct LessonFile {
    /// The runnable lesson, ready to start in a lab.
    pub custom_lesson: Rc<CustomLesson>,
    /// The lesson with its test cases and source line numbers.
    pub authored: LoadedLesson,
}

/// Loads a lesson file and returns the version for its default host (`linux` or `windows`, as set
/// by the `host` field). Use [`load_all`] to get every version.
///
/// # Errors
/// Fails if any version of the lesson is invalid, even one for another host.
pub fn load(file: &str, text: &str) -> Result<LessonFile, LessonError> {
    load_all(file, text).map(|mut versions| versions.remove(0))
}

/// Loads a lesson file and returns a version of the lesson for each supported host (`linux` or
/// `windows`). Checks that every version can start. `file` is used only in error messages.
///
/// # Errors
/// Returns the first error found, with its line number and field.
pub fn load_all(file: &str, text: &str) -> Result<Vec<LessonFile>, LessonError> {
    if text.len() > MAX_FILE_BYTES {
        let message = format!(
            "the file is larger than the {} KB limit",
            MAX_FILE_BYTES / 1_000
        );
        return Err(error_at(file, 1, &message));
    }
    let loaded = loader::load_all(file, text, SHARED)
        .map_err(|error| error_at(file, error.line, &error.message))?;

    let mut versions = Vec::new();
    for authored in loaded {
        let host = authored.lesson.host.clone();
        let is_default_host = versions.is_empty();
        match validate_version(file, authored) {
            Ok(version) => versions.push(version),
            Err(error) if is_default_host => return Err(error),
            Err(error) => return Err(error.on_host(&host)),
        }
    }
    Ok(versions)
}

fn error_at(file: &str, line: usize, message: &str) -> LessonError {
    LessonError {
        file: escape_control(file).into(),
        line,
        message: escape_control(message).into(),
    }
}

/// Validates one version of a lesson. Builds its starting world, applies its initial changes, and
/// checks that its goals refer to valid addresses, faults, and names.
fn validate_version(file: &str, authored: LoadedLesson) -> Result<LessonFile, LessonError> {
    let LoadedLesson { lesson, lines, .. } = &authored;
    let custom = CustomLesson::from_lesson(lesson.clone()).map_err(|message| {
        // The error message starts with the invalid field's name. Use that name to pick the line
        // number to report.
        let line = if message.starts_with("world") {
            None
        } else if message.starts_with("changes") {
            lines.changes.first()
        } else {
            lines.steps.first()
        };
        error_at(file, line.copied().unwrap_or(lines.world), &message)
    })?;

    if let Some(next) = &lesson.next
        && Exercise::find(next).is_none()
    {
        let message = format!("next: there's no built-in lesson with the ID \"{next}\"");
        return Err(error_at(file, lines.next.unwrap_or(1), &message));
    }

    let start = custom.start(0);
    let software = Software::find(&lesson.client).unwrap_or_default();
    let mut world = start.preset.world_with(software, start.flavour, 0);
    for (change, line) in lesson.changes.iter().zip(&lines.changes) {
        // A change that's scheduled `after` a step may depend on the learner's earlier work, so it
        // can't be applied to the starting world. The lesson tests check it instead.
        if change.after.is_none() {
            validate::apply_change(change, &mut world)
                .map_err(|reason| error_at(file, *line, &format!("changes: {reason}")))?;
        }
    }
    validate_goals(file, &authored, &world)?;

    Ok(LessonFile {
        custom_lesson: Rc::new(custom),
        authored,
    })
}

/// Validates the conditions in the lesson's steps, coach notes, and situations. Skips notes and
/// situations from `shared.toml`, which have no line number in the lesson file.
fn validate_goals(file: &str, authored: &LoadedLesson, world: &World) -> Result<(), LessonError> {
    let LoadedLesson { lesson, lines, .. } = authored;
    let check = |field: &str, goal: &Goal, line: usize| {
        validate::check_goal(goal, world)
            .map_err(|reason| error_at(file, line, &format!("{field}: {reason}")))
    };

    for (step, line) in lesson.steps.iter().zip(&lines.steps) {
        for aside in &step.asides {
            check("asides.when", &aside.when, *line)?;
        }
        check("goal", &step.goal, *line)?;
    }
    for (note, line) in lesson.coach.iter().zip(&lines.notes) {
        if let Some(line) = line {
            check("coach.when", &note.when, *line)?;
        }
    }
    for (situation, line) in lesson.situations.iter().zip(&lines.situations) {
        if let Some(line) = line {
            check("situations.when", &situation.when, *line)?;
        }
    }
    Ok(())
}
