//! Checks that practice labs that earlier releases saved partway can still be finished.
//!
//! A sample has the `runbook`, the `step` that the learner was about to start, the steps that were
//! `done`, the `terminal` that they were using, and the saved `lab`.

use dojo_lab::Input;
use dojo_runbook::practice;
use serde_json::{Value, json};

use super::{BUILD, all_runbooks, learner::Learner};
use crate::support::{assert_contains, effort, release_samples};

const KIND: &str = "practice-labs";

/// The steps that a sample can be at but that no longer exist, and where the lab continues.
const REMOVED_STEPS: [(&str, &str); 5] = [
    ("copy-ca", "install-cli"),
    ("test-ca-copy", "install-cli"),
    ("check-ca-key", "install-cli"),
    ("delete-ca-key", "install-cli"),
    ("find-hsm", "attach-group"),
];

fn open(sample: &Value) -> Learner {
    let mut learner = Learner::new(sample["runbook"].as_str().unwrap());
    learner.open(sample["lab"].as_str().unwrap());
    learner.terminal = serde_json::from_value(sample["terminal"].clone()).unwrap();
    learner
}

/// Finishes the runbook. Version 3 of the build runbook created the CA key on the instance, and
/// version 4 saved no list of backups, so a lab from then may need the advice for that.
fn finish(learner: &mut Learner) {
    while let Some(step) = learner.step() {
        if let Err(output) = learner.attempt(&step) {
            let says = |text| step.on_failure.as_ref().unwrap().contains(text);
            if says("go back to \"Generate your CA key.\"") {
                for id in ["create-ca-key", "create-ca-certificate"] {
                    learner.pass(&learner.find(id));
                }
            } else if says("Delete it from the instance only after") {
                assert_contains(&output, "customerCA.key");
                learner.type_lines("rm customerCA.key");
            } else if says("If the saved list is missing") {
                assert_contains(&output, "earlier-backups.json: No such file");
                learner.apply(Input::CheckOff);
                continue;
            } else {
                panic!("{}: {output}", step.id);
            }
            learner.pass(&step);
        }
        learner.apply(Input::CheckOff);
    }
}

#[test]
fn samples_keep_their_place() {
    for sample in effort::quick_sample(release_samples::read(KIND), 8) {
        let learner = open(&sample);
        let done = learner.lab.progress().unwrap().done();
        assert_eq!(json!(done), sample["done"], "{}", sample["runbook"]);
        let step = sample["step"].as_str().unwrap();
        let successor = REMOVED_STEPS.iter().find(|(removed, _)| *removed == step);
        assert_eq!(
            learner.step().unwrap().id,
            successor.map_or(step, |it| it.1)
        );
    }
}

#[test]
fn samples_can_be_finished() {
    let samples = release_samples::read(KIND).into_iter();
    for sample in effort::quick_sample(samples.step_by(effort::stride(7, 7)), 2) {
        let mut learner = open(&sample);
        finish(&mut learner);
        assert!(learner.lab.is_complete(), "{}", sample["step"]);
        let missing = practice::first_missing(&learner.runbook, &learner.lab);
        assert!(missing.is_none(), "{missing:?}");
    }
}

#[test]
#[ignore = "`make save-release` runs it"]
fn record() {
    let mut recorded = Vec::new();
    for runbook in all_runbooks() {
        let is_on_the_main_path = runbook.id == BUILD || runbook.id.starts_with("activate");
        let interval = if is_on_the_main_path { 2 } else { 7 };
        let mut learner = Learner::new(&runbook.id);
        while let Some(step) = learner.step() {
            if step.number.is_multiple_of(interval) {
                recorded.push(json!({
                    "runbook": runbook.id,
                    "step": step.id,
                    "done": learner.lab.progress().unwrap().done(),
                    "terminal": learner.terminal,
                    "lab": learner.lab.save(),
                }));
            }
            learner.do_step(&step);
        }
    }
    release_samples::write(KIND, &recorded);
}
