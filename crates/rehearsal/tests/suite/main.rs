//! Tests for reading and rehearsing runbooks.

#![cfg(not(target_arch = "wasm32"))]

mod built_in;
mod callers;
mod certificates;
mod dependencies;
mod handling;
mod in_use;
mod invariance;
mod omissions;
mod planted;
mod reading;
mod recorded;
mod reports;
mod saved;
mod saved_passwords;
mod scripts;
mod starting;
mod unaided;
mod unrun;
mod values;
mod verdicts;

use dojo_lab::{Lab, Start, run_blocking};
use dojo_machine::Flavour;
use dojo_rehearsal::{Choices, Plan, Rehearsal, Report, Status, Verdict};
use dojo_world::{Preset, World};

fn world(preset: Preset, flavour: Flavour) -> World {
    Lab::new(Start::sandbox(preset, flavour, 1), None)
        .world()
        .clone()
}

fn open(source: &str, world: World, values: &[(&str, &str)]) -> Rehearsal {
    let plan = Plan {
        source: source.into(),
        ..Plan::default()
    };
    let mut rehearsal = Rehearsal::new(plan, world).unwrap();
    for (name, value) in values {
        set(&mut rehearsal, name, value);
    }
    rehearsal
}

fn set(rehearsal: &mut Rehearsal, name: &str, value: &str) {
    let mut all = rehearsal.placeholders(rehearsal.indexes());
    all.extend(rehearsal.misspelled_variables());
    if let Some(placeholder) = all.into_iter().find(|it| it.is_named(name)).cloned() {
        rehearsal.set_value(&placeholder, value).unwrap();
    }
}

fn finish(mut rehearsal: Rehearsal) -> Rehearsal {
    run_blocking(dojo_jobs::run, async |runner| {
        while let Some(action) = rehearsal.default_action() {
            rehearsal.advance(action, runner).await.unwrap();
        }
    });
    rehearsal
}

fn rehearse(source: &str, preset: Preset, values: &[(&str, &str)]) -> Rehearsal {
    finish(open(source, world(preset, Flavour::Linux), values))
}

fn block(code: &str) -> String {
    format!("```\n{code}\n```\n\n")
}

fn statuses(rehearsal: &Rehearsal) -> Vec<Status> {
    Report::of(rehearsal)
        .steps
        .iter()
        .map(|step| step.status)
        .collect()
}

fn transcript(rehearsal: &Rehearsal) -> String {
    rehearsal
        .indexes()
        .filter_map(|index| Some(rehearsal.outcome(index)?.transcript.plain()))
        .collect()
}

/// Rehearses a Bash block from an inferred starting point. Each option is `NAME=VALUE`, for a
/// preset, an assumption, or a placeholder.
fn rehearse_bash(code: &str, options: &[&str]) -> Rehearsal {
    let code = code
        .replace("@cli", "cloudhsm-cli")
        .replace("@api", "aws cloudhsmv2");
    let plan = Plan {
        source: if code.starts_with("#!") {
            code
        } else {
            format!("```bash\n{code}\n```\n")
        },
        ..Plan::default()
    };
    let options: Vec<_> = options
        .iter()
        .map(|it| it.split_once('=').unwrap())
        .collect();
    let mut choices = Choices::default();
    for (name, value) in &options {
        match *name {
            "preset" => choices.set_preset(Some(Preset::find(value).unwrap())),
            _ if name.starts_with(char::is_lowercase) => choices.set(name, value),
            _ => {}
        }
    }
    let mut rehearsal = Rehearsal::infer(plan, choices, 1).unwrap();
    for (name, value) in options {
        set(&mut rehearsal, name, value);
    }
    finish(rehearsal)
}

/// Checks each block's verdict with `--cloudhsm-only`, and a phrase that its report must have.
fn assert_verdicts(cases: &[(&str, &[&str], Verdict, &str)]) {
    let mut problems = Vec::new();
    for (code, options, expected, phrase) in cases {
        let rehearsal = rehearse_bash(code, options);
        let report = Report::of(&rehearsal).cloudhsm_only();
        let text = report.to_markdown("r.md", "");
        if report.verdict().0 != *expected || !text.contains(phrase) {
            problems.push(format!(
                "Expected {expected:?} and {phrase:?} for:\n{code}\n{text}"
            ));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
