//! Tests that new unaided attempts differ from the guided lesson, while earlier ones don't change.

use std::rc::Rc;

use dojo_classroom::results::Verdict;
use dojo_lab::{
    Input, Lab, Start,
    course::{self, Exercise},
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
    assert_eq!(attempts, [(Some(0), true), (Some(1), true)]);
    assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));
}

/// Gets a certificate for a key that's generated as extractable. `detour` runs before that changes.
fn certify_once_extractable_key(learner: &mut Learner, detour: &[&str]) {
    for step in course::built_in("get-a-certificate").unwrap().steps {
        if step.id == "leave" {
            break;
        }
        for line in &step.solution {
            learner.play(&[&line.replace(" extractable=false", "")]);
        }
        if step.id == "generate" {
            let turn_off = "set-attribute --filter attr.label=web --name extractable --value false";
            for command in detour.iter().chain([&turn_off]) {
                learner.play(&[&format!("/opt/cloudhsm/bin/cloudhsm-cli key {command}")]);
            }
        }
    }
    learner.reload();
    learner.send(Input::Check);
}

#[test]
fn a_once_extractable_key_passes_only_an_earlier_attempt_that_did_not_export_it() {
    let export = [
        "generate-symmetric aes --label spare --key-length-bytes 32 --attributes wrap=true",
        "wrap aes-pkcs5-pad --payload-filter attr.label=web --wrapping-filter attr.label=spare",
    ];
    for (revision, detour, passes) in [
        (None, &[][..], true),
        (None, &export, false),
        (Some(1), &[], false),
    ] {
        let mut learner = ticket("get-a-certificate", revision);
        certify_once_extractable_key(&mut learner, detour);
        assert_eq!(learner.lab.is_complete(), passes, "{revision:?} {detour:?}");
        let verdict = verdict(&learner.result("Ann").write());
        assert!(matches!(verdict, Verdict::Verified(_)), "{verdict}");
    }
}

#[test]
fn a_guided_step_keeps_its_earlier_goal_for_an_earlier_attempt() {
    let id = "get-a-certificate";
    let lesson = Rc::new(course::built_in(id).unwrap());
    for revision in [None, Some(1)] {
        let start = Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
        let mut learner = Learner::new(Lab::at_revision(start, lesson.clone(), revision));
        certify_once_extractable_key(&mut learner, &[]);
        for line in lesson
            .steps
            .iter()
            .skip_while(|it| it.id != "leave")
            .flat_map(|it| &it.solution)
        {
            learner.play(&[line]);
        }
        assert_eq!(learner.lab.is_complete(), revision.is_none());
    }
}

#[test]
fn an_earlier_attempt_needs_the_right_name_but_no_alternative_name() {
    let steps = course::built_in("get-a-certificate").unwrap().steps;
    for (revision, (from, to), passes) in [
        (None, (" -copy_extensions copy", ""), true),
        (None, ("www.example.com", "wrong.example.org"), false),
        (Some(1), (" -copy_extensions copy", ""), false),
    ] {
        let mut learner = ticket("get-a-certificate", revision);
        let on_instance = steps.iter().take_while(|step| step.id != "leave");
        for line in on_instance.flat_map(|step| &step.solution) {
            learner.play(&[&line.replace(from, to)]);
        }
        learner.send(Input::Check);
        assert_eq!(learner.lab.is_complete(), passes, "{revision:?} {from}");
    }
}
