//! Triggers each simulated cause with real commands, and checks the diagnosis.

mod catalog;
mod lines;
mod scenarios;
pub(crate) mod script;

use std::fs;

use dojo_base::{event::ToolEvent, reason::Reason};
use dojo_reference::{Diagnosis, Wording, diagnose, errors};
use dojo_test_lab::{Terminal, root};
use dojo_world::Preset;

/// Causes that would take thousands of commands to reach.
const CAPACITY_LIMITS: [(&str, Reason); 2] = [
    ("hsm-full/keys", Reason::MaxKeys),
    ("hsm-full/tokens", Reason::TokenTableFull),
];

fn cases() -> String {
    let directory = root().join("crates/reference/tests/suite/diagnosis/cases");
    let files: Vec<_> = fs::read_dir(directory)
        .unwrap()
        .map(|entry| fs::read_to_string(entry.unwrap().path()).unwrap())
        .collect();
    files.join("\n")
}

/// Returns `ENTRY/CAUSE`, or `ENTRY/CAUSE?CAUSE?` for a list of possibilities.
fn name(diagnosis: &Diagnosis) -> String {
    let possibilities = diagnosis.possibilities.iter();
    let causes = match possibilities.fold(String::new(), |list, it| list + &it.id + "?") {
        list if list.is_empty() => diagnosis.cause.id.clone(),
        list => list,
    };
    format!("{}/{causes}", diagnosis.entry.id)
}

fn appears_in(wording: &Wording, output: &str) -> bool {
    let mut fixed_parts = wording.text.split(['{', '}']).step_by(2);
    fixed_parts.all(|part| output.contains(part))
}

#[test]
fn each_case_gets_its_own_cause_and_prints_one_of_the_wordings() {
    let mut problems = Vec::new();
    for (heading, lines) in script::blocks(&cases()) {
        let (expected, start) = heading.split_once(" in ").unwrap();
        let (diagnosis, output) = script::run(start, lines);
        let found = diagnosis.as_ref().map_or("nothing".to_owned(), name);
        if found != expected {
            problems.push(format!("{heading}: got {found}\n{output}"));
        } else if let Some(Diagnosis { entry, .. }) = diagnosis
            && !entry.wordings.iter().any(|it| appears_in(it, &output))
        {
            problems.push(format!("{heading}: no wording matches\n{output}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
}

#[test]
fn every_simulated_cause_has_a_case() {
    let cases = cases();
    let mut covered = Vec::new();
    for (heading, _) in script::blocks(&cases) {
        let (expected, _) = heading.split_once(" in ").unwrap();
        if let Some((entry, causes)) = expected.split_once('/') {
            covered.extend(causes.split('?').map(|cause| format!("{entry}/{cause}")));
        }
    }
    for entry in errors() {
        for cause in entry.causes.iter().filter(|it| !it.reasons().is_empty()) {
            let name = format!("{}/{}", entry.id, cause.id);
            assert!(
                covered.contains(&name) || CAPACITY_LIMITS.iter().any(|(limit, _)| *limit == name),
                "{name} needs a case"
            );
        }
    }
}

#[test]
fn an_unproven_cause_is_not_stated_as_a_fact() {
    let terminal = Terminal::sandbox(Preset::Single);
    let explain = |reason| {
        let events = [ToolEvent::failed("cloudhsm-cli", "new-command", reason)];
        diagnose(&events, &terminal.scene()).unwrap().text
    };
    for reason in [
        Reason::InvalidInput,
        Reason::UserMissing,
        Reason::BadSignature,
    ] {
        assert!(
            explain(reason).starts_with(Diagnosis::UNCERTAIN),
            "{reason:?}"
        );
    }
    let certain = explain(Reason::UserExists);
    assert!(certain.starts_with("That user already exists"), "{certain}");
    assert!(certain.contains("Caution: An application"), "{certain}");
}

#[test]
fn capacity_limits_are_told_apart() {
    let terminal = Terminal::sandbox(Preset::Single);
    for (expected, reason) in CAPACITY_LIMITS {
        let events = [ToolEvent::failed("cloudhsm-cli", "", reason)];
        assert_eq!(
            name(&diagnose(&events, &terminal.scene()).unwrap()),
            expected
        );
    }
}

#[test]
fn lessons_do_not_see_cmu_failing_to_connect_as_a_rejected_command() {
    let name = |reason| ToolEvent::failed("cloudhsm_mgmt_util", "", reason).name();
    assert_eq!(name(Reason::ConfigFile), "command-refused");
    assert_ne!(name(Reason::ServerUnreachable), "command-refused");
}
