//! Follows each runbook in its practice lab, and checks that each block is safe to paste.

use dojo_lab::{
    Input,
    course::{Exercise, StepState, practice::id},
};
use dojo_runbook::{Runbook, Terminal, practice};
use dojo_world::review::Review;

use super::{BUILD, all_runbooks, learner::Learner};
use crate::support::assert_contains;

fn missing(learner: &Learner) -> Option<&str> {
    practice::first_missing(&learner.runbook, &learner.lab).map(|it| it.step.id.as_str())
}

#[test]
fn every_runbook_can_be_followed_to_its_end() {
    for runbook in all_runbooks() {
        let mut learner = Learner::new(&runbook.id);
        learner.finish();
        assert_eq!(missing(&learner), None, "{}", runbook.id);
        let done = learner.lab.progress().unwrap().done();
        assert_eq!(done.len(), runbook.steps().count(), "{}", runbook.id);
        if runbook.id == BUILD {
            assert!(Review::of(learner.lab.world()).is_ready());
            assert!(
                learner
                    .lab
                    .starting_world()
                    .account()
                    .unwrap()
                    .clusters
                    .is_empty()
            );
        }
    }
}

#[test]
fn the_learner_can_keep_their_own_password() {
    let mut learner = Learner::new("activate-linux");
    learner.replacements = ["Kiyomizu7", "<AdminPassword>"]
        .map(|shown| (shown.into(), "Own-Passw0rd".into()))
        .into();
    let runbook = learner.runbook.clone();
    let test = runbook
        .steps()
        .find(|step| step.id == "test-officer")
        .unwrap();
    let login = |learner: &Learner| learner.prompts(test).pop().unwrap();
    assert_eq!(login(&learner).code.unwrap(), "loginHSM CO admin Kiyomizu7");

    learner.finish();
    assert!(login(&learner).has_password);
    assert_eq!(
        login(&learner).code.unwrap(),
        "loginHSM CO admin <AdminPassword>"
    );
    assert_eq!(
        practice::turns(&runbook, test, &learner.lab)[0]
            .secrets
            .len(),
        1
    );
}

#[test]
fn practice_is_ungraded_and_unlisted() {
    let mut learner = Learner::new("tear-down");
    learner.lab.start_recording();
    learner.finish();
    assert!(learner.lab.attempts().is_empty() && learner.lab.damage().is_empty());
    assert_eq!(Exercise::find(&id("tear-down")), None);
    for runbook in [
        "users",
        "work-with-keys",
        "tear-down-unaided",
        "practice-tear-down",
    ] {
        assert_eq!(Exercise::find_practice(&id(runbook)), None, "{runbook}");
    }
}

#[test]
fn a_check_mark_can_be_undone_and_only_a_conditional_part_can_be_skipped() {
    let mut learner = Learner::new("tear-down");
    learner.apply(Input::CheckOff);
    learner.apply(Input::Undo);
    for step in ["connect", "accept-lost-password"] {
        learner.apply(Input::Skip(step.into()));
    }
    for _ in 0..6 {
        learner.apply(Input::CheckOff);
    }
    let steps = learner.lab.steps();
    assert_eq!(
        [steps[0].1, steps[6].1],
        [StepState::Done, StepState::Skipped]
    );
    assert_eq!(learner.step().unwrap().id, "write-inventory");
}

#[test]
fn a_step_without_commands_says_that_it_is_not_simulated() {
    let runbook = Runbook::find("tear-down").unwrap();
    let note = |id| practice::note(runbook.steps().find(|step| step.id == id).unwrap());
    assert_contains(note("reduce-permissions").unwrap(), "can't simulate");
    assert_eq!(note("delete-hsms"), None);
}

#[test]
fn checking_off_every_step_does_not_do_the_job() {
    for runbook in all_runbooks() {
        let mut learner = Learner::new(&runbook.id);
        while learner.step().is_some() {
            learner.apply(Input::CheckOff);
        }
        assert!(missing(&learner).is_some(), "{}", runbook.id);
    }
}

#[test]
fn heavy_each_result_is_missing_until_its_step() {
    let table = include_str!("../../../../../static/runbooks/results.toml");
    let mut unused = table.parse::<toml::Table>().unwrap()["results"].clone();
    let unused = unused.as_table_mut().unwrap();
    for runbook in all_runbooks() {
        let mut learner = Learner::new(&runbook.id);
        while let Some(step) = learner.step() {
            if missing(&learner) == Some(&step.id) {
                unused.remove(&step.id);
            }
            learner.do_step(&step);
        }
    }
    // These confirm that earlier work is sound, so they're already met when the learner gets there.
    let confirmations = [
        "check-cluster",
        "check-private-keys",
        "check-production",
        "finish-upgrade",
        "test-mtls-clients",
    ];
    assert_eq!(unused.keys().collect::<Vec<_>>(), confirmations);
}

#[test]
fn a_step_says_that_it_has_not_been_run() {
    let mut learner = Learner::new("activate-linux");
    let status = |learner: &Learner| {
        practice::not_run(&learner.runbook, &learner.step().unwrap(), &learner.lab)
    };
    assert_eq!(status(&learner), Some("Not run yet"));
    learner.do_step(&learner.step().unwrap());

    let step = learner.step().unwrap();
    learner.type_lines(learner.prompts(&step)[0].code.as_ref().unwrap());
    assert_eq!(status(&learner), Some("Not run yet"), "only values are set");
    learner.type_lines("aws cloudhsmv2 describe-clusters");
    assert_eq!(status(&learner), None);
    learner.apply(Input::Undo);
    assert_eq!(status(&learner), Some("Not run yet"));

    while learner.step().unwrap().id != "test-officer" {
        let step = learner.step().unwrap();
        assert_eq!(status(&learner).is_none(), step.entries.is_empty());
        learner.do_step(&step);
    }
    learner.switch(Terminal::New);
    learner.reload();
    assert_eq!(status(&learner), Some("Not run yet"));
    learner.type_lines("pwd");
    assert_eq!(status(&learner), Some("Only partly run"));
    learner.reload();
    assert_eq!(status(&learner), None, "the earlier commands are unknown");
}
