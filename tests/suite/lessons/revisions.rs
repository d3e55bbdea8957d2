//! Tests that new unaided attempts differ from the guided lesson, while earlier ones don't change.

use std::rc::Rc;

use hsm_dojo::{
    course::{self, Exercise},
    lab::{Input, Lab, Start},
    results::Verdict,
};

use crate::support::learner::{Learner, verdict};

fn ticket(guided: &str, revision: Option<u32>) -> Learner {
    let id = format!("{guided}-unaided");
    let start = Start::lesson(Exercise::find(&id).unwrap(), 1).unwrap();
    Learner::new(Lab::at_revision(
        start,
        Rc::new(course::built_in(&id).unwrap()),
        revision,
    ))
}

fn solve_as_in(learner: &mut Learner, id: &str) {
    let steps = course::built_in(id).unwrap().steps;
    for line in steps.iter().flat_map(|step| &step.solution) {
        learner.play(&[line]);
    }
    learner.reload();
    learner.send(Input::Check);
}

#[test]
fn the_guided_solution_passes_only_an_earlier_attempt() {
    for id in ["hsm-failure", "upgrade-client", "pause-cluster"] {
        for revision in [None, Some(1)] {
            let mut learner = ticket(id, revision);
            solve_as_in(&mut learner, id);
            assert_eq!(learner.lab.is_complete(), revision.is_none(), "{id}");
            let verdict = verdict(&learner.result("Ann").write());
            assert!(matches!(verdict, Verdict::Verified(_)), "{id}: {verdict}");
        }
    }
}

#[test]
fn starting_over_moves_to_the_latest_revision_until_it_is_undone() {
    let mut learner = ticket("pause-cluster", None);
    learner.play(&["pwd"]).send(Input::Reset).send(Input::Undo);
    solve_as_in(&mut learner, "pause-cluster");
    learner.send(Input::Reset);
    solve_as_in(&mut learner, "pause-cluster-unaided");

    let result = learner.result("Ann");
    let attempts: Vec<_> = result
        .attempts
        .iter()
        .map(|it| (it.revision, it.claim.complete))
        .collect();
    assert_eq!(attempts, [(None, true), (Some(1), true)]);
    assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));
}
