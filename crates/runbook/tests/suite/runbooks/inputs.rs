//! Tests which labs respond to checking off a step, marking it as failed, and stopping.

use dojo_lab::{FIRST_TERMINAL, Input, Lab, Start};
use dojo_machine::Flavour;
use dojo_world::Preset;

use super::learner::Learner;
use crate::support::Terminal;

const SURPRISE: &str = "practice-tear-down-1";

fn apply(lab: &Lab, input: Input) -> Lab {
    let mut lab = lab.clone();
    lab.apply(lab.world().clock, FIRST_TERMINAL, input);
    lab
}

/// Returns the practice inputs that change the saved lab or its undo history.
fn accepted_by(lab: &Lab) -> Vec<String> {
    let state = |input| {
        let lab = apply(lab, input);
        (lab.save(), lab.next_undo_snapshot())
    };
    let idle = state(Input::WaitUntil(lab.world().clock));
    [Input::CheckOff, Input::MarkFailed, Input::Stop]
        .into_iter()
        .filter(|input| state(input.clone()) != idle)
        .map(|input| format!("{input:?}"))
        .collect()
}

#[test]
fn only_practice_labs_accept_the_practice_inputs() {
    let surprise = Learner::in_lab(SURPRISE).lab;
    assert_eq!(accepted_by(&surprise), ["CheckOff", "MarkFailed", "Stop"]);
    assert_eq!(accepted_by(&Learner::new("tear-down").lab), ["CheckOff"]);

    let sandbox = Lab::new(Start::sandbox(Preset::default(), Flavour::Linux, 1), None);
    assert_eq!(accepted_by(&sandbox), [""; 0]);
    for id in ["tear-down", "tear-down-unaided", "drill-easy-4711"] {
        let mut lab = Terminal::lesson(id).lab;
        lab.start_recording();
        assert_eq!(accepted_by(&lab), [""; 0], "{id}");
    }
}

#[test]
fn a_surprise_cannot_stop_at_an_optional_step() {
    let mut learner = Learner::in_lab(SURPRISE);
    while learner.step().unwrap().id != "accept-lost-password" {
        learner.apply(Input::CheckOff);
    }
    assert_eq!(accepted_by(&learner.lab), ["CheckOff", "MarkFailed"]);
}

#[test]
fn a_lessons_inputs_do_not_decide_a_step_of_a_surprise() {
    let lab = Learner::in_lab(SURPRISE).lab;
    for input in [Input::Check, Input::Hint, Input::Skip("connect".into())] {
        let after = apply(&lab, input.clone());
        assert_eq!(after.current_step().unwrap().id, "connect", "{input:?}");
        let progress = after.progress().unwrap();
        assert!(!progress.is_marked_failed("connect"), "{input:?}");
    }
}
