//! `hsm-dojo lesson`: tests a lesson of one's own, and prints what its author needs.

use std::{path::Path, rc::Rc};

use dojo_base::text::{undirected, visible};
use dojo_cluster::assets::Certificates;
use dojo_lab::{authoring, authoring::Trial, course, view};

use super::input_file;
use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::{screen, screen::Screen},
};

/// What follows `hsm-dojo lesson`, with what each does.
pub(crate) const FORMS: &[(&str, &str)] = &[
    ("check FILE...", "Validate lesson files and run their tests"),
    ("template", "Print a starter lesson"),
    (
        "schema",
        "Print the JSON Schema for lesson files, which a text editor can use to validate them",
    ),
    (
        "answers DRILL...",
        "Print the answer key for a drill, such as drill-medium-4711",
    ),
];

/// Exit status where a lesson has an error, or a test of it fails.
const HAS_FLAWS: i32 = 1;

/// Runs `hsm-dojo lesson` and returns the exit status.
pub(crate) fn run(CommandArgs { operands, .. }: CommandArgs) -> Result<i32, Failure> {
    let (what, rest) = operands
        .split_first()
        .ok_or_else(|| Subcommand::Lesson.usage_error("'lesson' requires a subcommand"))?;
    let text = match (what.to_str(), rest) {
        (Some("check"), [_, ..]) => {
            let passed: Vec<_> = rest
                .iter()
                .map(|file| check(Path::new(file)))
                .collect::<Result<_, _>>()?;
            return Ok(if passed.contains(&false) {
                HAS_FLAWS
            } else {
                0
            });
        }
        (Some("template"), []) => authoring::TEMPLATE.to_owned(),
        (Some("schema"), []) => authoring::SCHEMA.to_owned(),
        (Some("answers"), [_, ..]) => rest
            .iter()
            .map(|id| answers(&id.to_string_lossy()))
            .collect::<Result<_, _>>()?,
        _ => {
            return Err(Subcommand::Lesson.usage_error(&format!(
                "unknown subcommand or wrong arguments for {what:?}"
            )));
        }
    };
    Screen::new().print(&text).map(|()| 0)
}

/// Prints the flaws of a lesson as a compiler does. Returns true if it has none.
fn check(path: &Path) -> Result<bool, Failure> {
    let file = visible(&path.display().to_string()).into_owned();
    let print = |text: &str| Screen::new().print(&format!("{}\n", undirected(text)));
    let versions = match input_file::read(path).map(|text| authoring::load_all(&file, &text)) {
        Ok(Ok(versions)) => versions,
        Ok(Err(error)) => return print(&error.to_string()).map(|()| false),
        Err(why) => {
            screen::print_notice(&format!("Couldn't check {file}: {why}."));
            return Ok(false);
        }
    };
    let mut passed = true;
    for version in &versions {
        let host = if versions.len() > 1 {
            format!(" ({})", version.own.lesson().host)
        } else {
            String::new()
        };
        let trial = Trial::new(
            version,
            Some(Rc::new(Certificates::built_in())),
            Some(dojo_jobs::run),
        )
        .all();
        trial
            .flaws
            .iter()
            .try_for_each(|flaw| print(&format!("{file}:{flaw}")))?;
        print(&format!("{file}{host}: {}", trial.summary()))?;
        passed &= trial.flaws.is_empty();
    }
    Ok(passed)
}

fn answers(id: &str) -> Result<String, Failure> {
    let Some(drill) = course::built_in(id).filter(|lesson| !lesson.findings.is_empty()) else {
        let levels = crate::world::lookup::level_names().join(", ");
        return Err(Failure::Usage(format!(
            "unknown drill {id:?}. Use drill-LEVEL-NUMBER, where LEVEL is one of {levels}."
        )));
    };
    let findings: String = drill
        .findings
        .iter()
        .map(|said| format!("  {}\n", view::plain_sentence(said)))
        .collect();
    Ok(format!("{id}: {}\n{findings}", drill.title))
}
