//! Loads and validates custom lessons, which use the same TOML format as the built-in ones.

use std::rc::Rc;

use dojo_base::{reason::Reason, text::escape_control};
use dojo_lab::{
    CustomLesson,
    course::{self, Exercise},
};
use dojo_lesson::{
    Goal, did_you_mean,
    loader::{self, LessonError, LoadedLesson, Problems},
};
use dojo_world::{Preset, Software};

use super::validate;

/// A short example lesson for CMU that authors can use as a starting point.
pub const TEMPLATE: &str = include_str!("../../../../static/lesson-template.toml");

/// The counterpart of [`TEMPLATE`] for CloudHSM CLI.
pub const CLI_TEMPLATE: &str = include_str!("../../../../static/lesson-template-cloudhsm-cli.toml");

/// The JSON Schema for lesson files.
pub const SCHEMA: &str = loader::SCHEMA;

/// The size limit for a lesson file, set to several times the size of the largest built-in lesson.
const MAX_FILE_BYTES: usize = 500_000;

/// The most errors or warnings to list for one file. Any others are counted.
const MAX_PROBLEMS: usize = 100;

/// A custom lesson that has been parsed and validated.
#[derive(Clone, Debug)]
pub struct LessonFile {
    /// The runnable lesson, ready to start in a lab.
    pub custom_lesson: Rc<CustomLesson>,
    /// The lesson with its test cases and source line numbers.
    pub authored: LoadedLesson,
    /// The lesson's unaided version, if it has one.
    pub unaided: Option<Box<LessonFile>>,
}

impl LessonFile {
    /// Iterates over this lesson and then its unaided version.
    pub fn with_unaided(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(self.unaided.as_deref())
    }
}

/// The outcome of [`check`]. Problems are in the order that they appear in the file.
#[derive(Clone, Debug, Default)]
pub struct CheckedFile {
    /// A version of the lesson for each supported host, starting with the one in the `host` field.
    /// It's empty if there are errors.
    pub versions: Vec<LessonFile>,
    /// The problems that stop the lesson from loading.
    pub errors: Vec<LessonError>,
    /// Likely mistakes that don't stop the lesson from loading.
    pub warnings: Vec<LessonError>,
}

impl CheckedFile {
    /// Iterates over the guided and unaided versions for every host.
    pub fn all_versions(&self) -> impl Iterator<Item = &LessonFile> {
        self.versions.iter().flat_map(LessonFile::with_unaided)
    }
}

/// Loads a lesson file and returns the version for its default host (`linux` or `windows`, as set
/// by the `host` field). Use [`load_all`] to get every version.
///
/// # Errors
/// Fails if any version of the lesson is invalid, even one for another host.
pub fn load(file: &str, text: &str) -> Result<LessonFile, LessonError> {
    load_all(file, text).map(|mut versions| versions.remove(0))
}

/// Loads a lesson file and returns a version of the lesson for each supported host.
///
/// # Errors
/// Returns the first error that [`check`] finds.
pub fn load_all(file: &str, text: &str) -> Result<Vec<LessonFile>, LessonError> {
    let checked = check(file, text);
    match checked.errors.into_iter().next() {
        Some(error) => Err(error),
        None => Ok(checked.versions),
    }
}

/// Loads a lesson file, checks that every version of it can start, and lists all of its problems.
/// `file` is used only in messages.
pub fn check(file: &str, text: &str) -> CheckedFile {
    let error_at = |line, message| LessonError {
        file: file.to_owned(),
        line,
        message,
    };
    let mut report = if text.len() > MAX_FILE_BYTES {
        let limit = MAX_FILE_BYTES / 1_000;
        let message = format!("the file is larger than the {limit} KB limit");
        let mut report = loader::Report::default();
        report.errors.add(error_at(1, message), None);
        report
    } else {
        loader::check(file, text, ("shared", course::SHARED_SOURCE))
    };

    let is_complete = report.errors.is_empty();
    let mut versions = Vec::new();
    for (index, authored) in report.versions.into_iter().enumerate() {
        let other_host = (index > 0).then(|| authored.lesson.host.clone());
        for condition in &authored.conditions {
            for message in unknown_reasons(&condition.goal) {
                let warning = error_at(condition.line, format!("{}: {message}", condition.field));
                report.warnings.add(warning, other_host.as_deref());
            }
        }
        let mut on_error = |line, message| {
            report
                .errors
                .add(error_at(line, message), other_host.as_deref());
        };
        let mut on_warning =
            |line, message| (report.warnings).add(error_at(line, message), other_host.as_deref());
        versions.extend(validate_version(
            authored,
            is_complete,
            &mut on_error,
            &mut on_warning,
        ));
    }

    if !report.errors.is_empty() {
        versions.clear();
    }
    CheckedFile {
        versions,
        errors: list(report.errors),
        warnings: list(report.warnings),
    }
}

/// Describes each rejection reason in `goal` that no command reports.
fn unknown_reasons(goal: &Goal) -> Vec<String> {
    let known = || {
        Reason::ALL
            .iter()
            .filter(|reason| reason.is_visible_to_lessons())
            .map(|reason| reason.id())
    };
    goal.event_patterns()
        .into_iter()
        .flat_map(|pattern| &pattern.fields)
        .filter(|(field, value)| field == "reason" && !known().any(|id| id == value))
        .map(|(_, value)| {
            let suggestion = did_you_mean(value, known());
            format!("no command fails with the reason \"{value}\"{suggestion}")
        })
        .collect()
}

/// Prepares problems for display by escaping them and limiting their number.
fn list(problems: Problems) -> Vec<LessonError> {
    let mut problems = problems.into_vec();
    let unlisted = problems.len().saturating_sub(MAX_PROBLEMS);
    if unlisted > 1 {
        problems.truncate(MAX_PROBLEMS + 1);
        problems[MAX_PROBLEMS].message = format!(
            "there are {unlisted} more problems from this line on; fix the others to see them"
        );
    }
    for problem in &mut problems {
        problem.file = escape_control(&problem.file).into_owned();
        problem.message = escape_control(&problem.message).into_owned();
    }
    problems
}

/// Validates one version of a lesson. Builds its starting world, applies its initial changes, and
/// checks that its goals refer to valid addresses, faults, and names. `is_complete` is `false` if
/// the loader found errors. `on_error` receives the line number and message of each new error.
fn validate_version(
    authored: LoadedLesson,
    is_complete: bool,
    on_error: &mut dyn FnMut(usize, String),
    on_warning: &mut dyn FnMut(usize, String),
) -> Option<LessonFile> {
    let LoadedLesson { lesson, lines, .. } = &authored;
    for (field, id, line) in [
        ("next", &lesson.next, lines.next),
        ("current_tool_version", &lesson.current_tool_version, None),
    ] {
        if let Some(id) = id
            && Exercise::find(id).is_none()
        {
            let suggestion = did_you_mean(id, course::catalog().iter().map(|entry| entry.id));
            let message =
                format!("{field}: there's no built-in lesson with the ID \"{id}\"{suggestion}");
            on_error(line.unwrap_or(1), message);
        }
    }

    let custom = match CustomLesson::from_lesson(lesson.clone()) {
        Ok(custom) => custom,
        // The message starts with the invalid field's name.
        Err(message) => {
            if message.starts_with("world") {
                let presets = CustomLesson::presets().map(Preset::id);
                let suggestion = did_you_mean(&lesson.world, presets);
                on_error(lines.world, message + &suggestion);
            } else if is_complete {
                let line = if message.starts_with("changes") {
                    lines.changes.first()
                } else {
                    lines.steps.first()
                };
                on_error(line.copied().unwrap_or(lines.world), message);
            }
            return None;
        }
    };

    let start = custom.start(0);
    let software = Software::find(&lesson.client).unwrap_or_default();
    let mut world = start.preset.world_with(software, start.flavour, 0);
    for (change, line) in lesson.changes.iter().zip(&lines.changes) {
        // A change that's scheduled `after` a step may depend on the learner's earlier work, so it
        // can't be applied to the starting world. The lesson tests check it instead.
        if change.after.is_none()
            && let Err(reason) = validate::apply_change(change, &mut world)
        {
            on_error(*line, format!("changes: {reason}"));
        }
    }
    for condition in &authored.conditions {
        if let Err(reason) = validate::check_goal(&condition.goal, &world) {
            on_error(condition.line, format!("{}: {reason}", condition.field));
        }
    }

    for (line, message) in super::usernames::unknown(&authored, &world) {
        on_warning(line, message);
    }

    let unaided = authored
        .unaided
        .clone()
        .and_then(|unaided| validate_version(*unaided, is_complete, on_error, on_warning));
    Some(LessonFile {
        custom_lesson: Rc::new(custom),
        unaided: unaided.map(Box::new),
        authored,
    })
}
