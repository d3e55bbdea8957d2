//! `hsm-dojo lesson`: tests custom lessons. It can also print the lesson template, the lesson
//! schema, or a drill's answer key.

use std::{path::Path, rc::Rc};

use dojo_base::text::{escape_bidi, escape_control};
use dojo_classroom::authoring::{self, CheckedFile, LessonFile, LessonTests};
use dojo_cluster::assets::Certificates;
use dojo_lab::course;

use super::input_file;
use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    failure::Failure,
    terminal::screen::{self, Screen},
};

/// The subcommands of `hsm-dojo lesson` and their descriptions, for the help.
pub(crate) const FORMS: &[(&str, &str)] = &[
    ("check FILE...", "Validate lesson files and run their tests"),
    (
        "template [TOOL]",
        "Print a starter lesson for cmu (the default) or cloudhsm-cli",
    ),
    (
        "schema",
        "Print the JSON Schema for lesson files, which a text editor can use to validate them",
    ),
    (
        "answers DRILL...",
        "Print the answer key for a drill, such as drill-medium-4711",
    ),
];

/// Exit status if a lesson is invalid or fails one of its tests.
const EXIT_FAILED: i32 = 1;

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let Some((subcommand, operands)) = command_args.operands.split_first() else {
        return Err(Subcommand::Lesson.usage_error("'lesson' requires a subcommand"));
    };

    let text = match (subcommand.to_str(), operands) {
        (Some("check"), [_, ..]) => {
            let mut all_passed = true;
            for file in operands {
                all_passed &= check(Path::new(file))?;
            }
            return Ok(if all_passed { 0 } else { EXIT_FAILED });
        }
        (Some("template"), []) => authoring::TEMPLATE.to_owned(),
        (Some("template"), [tool]) => match tool.to_str() {
            Some("cmu") => authoring::TEMPLATE.to_owned(),
            Some("cloudhsm-cli") => authoring::CLI_TEMPLATE.to_owned(),
            _ => {
                let message = format!("unknown tool {tool:?}. Use cmu or cloudhsm-cli");
                return Err(Subcommand::Lesson.usage_error(&message));
            }
        },
        (Some("schema"), []) => authoring::SCHEMA.to_owned(),
        (Some("answers"), [_, ..]) => operands
            .iter()
            .map(|id| answer_key(&id.to_string_lossy()))
            .collect::<Result<_, _>>()?,
        _ => {
            return Err(Subcommand::Lesson.usage_error(&format!(
                "unknown subcommand or wrong arguments for {subcommand:?}"
            )));
        }
    };
    Screen::new().print(&text).map(|()| 0)
}

/// Validates a lesson file and runs its tests, printing each problem with its file and line.
/// Returns `true` if there were no errors or failed tests.
fn check(path: &Path) -> Result<bool, Failure> {
    let file = escape_control(&path.display().to_string()).into_owned();
    let print = |text: &str| Screen::new().print(&format!("{}\n", escape_bidi(text)));

    let text = match input_file::read(path) {
        Ok(text) => text,
        Err(reason) => {
            screen::print_notice(&format!("Couldn't check {file}: {reason}."));
            return Ok(false);
        }
    };
    let CheckedFile {
        versions,
        errors,
        warnings,
    } = authoring::check(&file, &text);
    for error in &errors {
        print(&error.to_string())?;
    }
    for warning in &warnings {
        print(&format!(
            "{file}:{}: warning: {}",
            warning.line, warning.message
        ))?;
    }

    let mut passed = errors.is_empty();
    for version in versions.iter().flat_map(LessonFile::with_unaided) {
        let lesson = version.custom_lesson.lesson();
        let label = match (versions.len() > 1, lesson.unaided) {
            (true, true) => format!(" ({}, unaided)", lesson.host),
            (true, false) => format!(" ({})", lesson.host),
            (false, true) => " (unaided)".to_owned(),
            (false, false) => String::new(),
        };
        let certificates = Rc::new(Certificates::built_in());
        let report = LessonTests::new(version, Some(certificates), Some(dojo_jobs::run)).run_all();
        for problem in &report.failures {
            print(&format!("{file}:{problem}"))?;
        }
        print(&format!("{file}{label}: {}", report.summary()))?;
        passed &= report.failures.is_empty();
    }
    Ok(passed)
}

fn answer_key(id: &str) -> Result<String, Failure> {
    let Some(drill) = course::built_in(id).filter(|lesson| !lesson.findings.is_empty()) else {
        let levels = lookup::level_names().join(", ");
        return Err(Failure::Usage(format!(
            "unknown drill {id:?}. Use drill-LEVEL-NUMBER, where LEVEL is one of {levels}."
        )));
    };

    let findings: String = drill
        .findings
        .iter()
        .map(|finding| format!("  {}\n", dojo_lesson::plain_sentence(finding)))
        .collect();
    Ok(format!("{id}: {}\n{findings}", drill.title))
}
