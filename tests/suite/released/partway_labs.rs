//! Checks that labs that earlier releases saved partway through a lesson can still be finished.
//!
//! A sample has the `lesson` and `step` where the learner stopped, the saved `lab`, and the `lines`
//! that were left in that step's solution. The later steps use their current solutions.

use dojo_lab::course::{self, Course, Entry};
use serde_json::{Value, json};

use super::samples;
use crate::support::{self, Terminal, effort, lessons::is_activation};

const KIND: &str = "partway-labs";

fn finish(sample: &Value) -> Terminal {
    let lab = support::load_lab(sample["lab"].as_str().unwrap()).unwrap();
    assert!(!lab.is_complete());
    let steps = lab.lesson().unwrap().steps.clone();
    let stopped = steps.iter().position(|step| step.id == sample["step"]);

    let mut terminal = Terminal::from_lab(lab);
    let lines: Vec<String> = serde_json::from_value(sample["lines"].clone()).unwrap();
    terminal.attempt(&lines);
    for step in &steps[stopped.unwrap() + 1..] {
        terminal.attempt(&step.solution);
    }
    terminal
}

fn assert_can_be_finished(sample: &Value) {
    let terminal = finish(sample);
    let name = format!("{} at {}", sample["lesson"], sample["step"]);
    assert!(terminal.lab.is_complete(), "{name}:\n{}", terminal.screen);
}

#[test]
fn samples_can_be_finished() {
    let (activations, others): (Vec<_>, Vec<_>) = samples::read(KIND)
        .into_iter()
        .partition(|sample| is_activation(sample["lesson"].as_str().unwrap()));
    let others = others.into_iter().step_by(effort::stride(3, 3));
    for sample in activations
        .into_iter()
        .chain(effort::quick_sample(others, 4))
    {
        assert_can_be_finished(&sample);
    }
}

/// Returns `true` for the lessons that are saved in every step instead of only the middle one.
fn is_on_the_main_path(entry: &Entry) -> bool {
    is_activation(entry.id) || Course::of(entry).is_some_and(|it| it.id == "build-a-cluster")
}

#[test]
#[ignore = "`make save-release` runs it"]
fn record() {
    let mut recorded = Vec::new();
    for entry in course::catalog() {
        if Course::of(entry).is_none() {
            continue;
        }
        let steps = course::built_in(entry.id).unwrap().steps;
        for (index, step) in steps.iter().enumerate() {
            if index != steps.len() / 2 && !is_on_the_main_path(entry) {
                continue;
            }
            let (typed, lines) = step.solution.split_at(step.solution.len() / 2);
            let mut terminal = Terminal::before(entry.id, &step.id);
            terminal.play(typed);
            if terminal.lab.is_complete() {
                continue;
            }
            let lab = terminal.lab.save();
            let sample = json!({ "lesson": entry.id, "step": step.id, "lab": lab, "lines": lines });
            assert_can_be_finished(&sample);
            recorded.push(sample);
        }
    }
    samples::write(KIND, &recorded);
}
