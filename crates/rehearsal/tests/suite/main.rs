//! Tests for reading and rehearsing runbooks.

#![cfg(not(target_arch = "wasm32"))]

mod built_in;
mod dependencies;
mod planted;
mod reading;
mod reports;
mod starting;
mod values;
mod verdicts;

use dojo_lab::lab::{Lab, Start, run_blocking};
use dojo_rehearsal::{Plan, Rehearsal, Report, Status};
use dojo_world::host::{Flavour, Preset, World};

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
    let all = rehearsal.placeholders(rehearsal.indexes());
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
