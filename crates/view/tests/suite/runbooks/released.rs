//! Checks that practice labs that earlier releases saved partway can still be finished.
//!
//! A sample has the `runbook`, the `step` that the learner was about to start, the steps that were
//! `done`, the `terminal` that they were using, and the saved `lab`.

use serde_json::{Value, json};

use super::{BUILD, all_runbooks, practice::Learner};
use crate::support::{effort, release_samples};

const KIND: &str = "practice-labs";

fn open(sample: &Value) -> Learner {
    let mut learner = Learner::new(sample["runbook"].as_str().unwrap());
    learner.open(sample["lab"].as_str().unwrap());
    learner.terminal = serde_json::from_value(sample["terminal"].clone()).unwrap();
    learner
}

#[test]
fn samples_keep_their_place() {
    for sample in effort::quick_sample(release_samples::read(KIND), 8) {
        let learner = open(&sample);
        let done = learner.lab.progress().unwrap().done();
        assert_eq!(json!(done), sample["done"], "{}", sample["runbook"]);
        assert_eq!(learner.step().unwrap().id, sample["step"]);
    }
}

#[test]
fn samples_can_be_finished() {
    let samples = release_samples::read(KIND).into_iter();
    for sample in effort::quick_sample(samples.step_by(effort::stride(7, 7)), 2) {
        let mut learner = open(&sample);
        learner.finish();
        assert!(learner.lab.is_complete(), "{}", sample["step"]);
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
