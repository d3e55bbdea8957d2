//! `hsm-dojo verify`: replays results, and says whether their claims follow.

use std::path::Path;

use dojo_base::{
    saved,
    text::{undirected, visible},
};
use dojo_lab::{
    results,
    results::{Checked, Class, ResultFile, Verdict},
};
use serde_json::json;

use super::input_file;
use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::{screen, screen::Screen},
};

/// Exit status where a file cannot be read, was edited, or does not follow.
const WRONG: i32 = 1;

/// Exit status where none is wrong, and one cannot be checked here.
const UNCHECKED: i32 = 3;

/// Runs `hsm-dojo verify` and returns the exit status.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    if command_args.operands.is_empty() || command_args.json && command_args.csv {
        let why = if command_args.operands.is_empty() {
            "'verify' requires a result file"
        } else {
            "--json and --csv can't be used together"
        };
        return Err(Subcommand::Verify.usage_error(why));
    }
    let mut all = Vec::new();
    for path in command_args.operands.iter().map(Path::new) {
        let file = path.display().to_string();
        match input_file::read(path).and_then(|text| ResultFile::read(&text)) {
            Ok(opened) => all.push(results::check_now(file, opened, dojo_jobs::run)),
            Err(why) => screen::print_notice(&shown(&format!("Couldn't verify {file}: {why}."))),
        }
    }
    let text = match (command_args.json, command_args.csv) {
        (true, _) => all.iter().map(|checked| as_json(checked) + "\n").collect(),
        (_, true) => results::csv(&all),
        _ => all
            .iter()
            .flat_map(lines)
            .chain(class_lines(&all))
            .map(|line| shown(&line) + "\n")
            .collect(),
    };
    Screen::new().print(&text)?;
    Ok(match () {
        () if all.len() < command_args.operands.len()
            || all.iter().any(|checked| checked.verdict.is_wrong()) =>
        {
            WRONG
        }
        () if all
            .iter()
            .any(|checked| !matches!(checked.verdict, Verdict::Follows(_))) =>
        {
            UNCHECKED
        }
        () => 0,
    })
}

fn shown(line: &str) -> String {
    undirected(&visible(line)).into_owned()
}

fn lines(
    Checked {
        file,
        result,
        verdict,
    }: &Checked,
) -> Vec<String> {
    let mut lines = vec![
        format!("{file}: {verdict}"),
        format!(
            "  {}: {} ({}), saved {}",
            result.name, result.title, result.exercise, result.date
        ),
    ];
    for (index, entry) in result.attempts.iter().enumerate() {
        let exam = entry
            .start
            .exam
            .map(|minutes| format!(", {minutes}-minute exam"));
        let counts = if result.counting() == Some(index) && result.attempts.len() > 1 {
            " (this attempt counts)"
        } else {
            ""
        };
        let (exam, claim) = (exam.unwrap_or_default(), &entry.claim);
        lines.push(format!(
            "  attempt {}{exam}{counts}: {}; {}",
            index + 1,
            claim.words(),
            claim.counts()
        ));
    }
    lines
}

/// Returns what several results have in common.
fn class_lines(all: &[Checked]) -> Vec<String> {
    let Class {
        mistakes, remarks, ..
    } = Class::of(all);
    let mut lines = Vec::new();
    if !mistakes.is_empty() {
        lines.extend([String::new(), "Mistakes, most common first:".to_owned()]);
        lines.extend(
            mistakes
                .iter()
                .map(|common| format!("  {} ({})", common.text, common.people.join(", "))),
        );
    }
    lines.extend(remarks.first().map(|_| String::new()));
    lines.extend(remarks);
    lines
}

fn as_json(
    Checked {
        file,
        result,
        verdict,
    }: &Checked,
) -> String {
    let attempts = result.attempts.iter().enumerate().map(|(index, entry)| {
        let counts = result.counting() == Some(index);
        json!({ "began": entry.began, "ended": entry.ended, "exam": entry.start.exam, "counts": counts, "claim": entry.claim })
    });
    saved::write(&json!({
        "file": file,
        "check": verdict.word(),
        "message": verdict.to_string(),
        "remarks": results::remarks(result),
        "name": result.name,
        "date": result.date,
        "exercise": result.exercise,
        "title": result.title,
        "version": result.version,
        "attempts": attempts.collect::<Vec<_>>(),
    }))
}
