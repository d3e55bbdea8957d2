//! Tests that new attempts at the guided build lessons share a cluster, and that earlier ones don't
//! change.

use std::{collections::BTreeSet, rc::Rc};

use dojo_classroom::results::Verdict;
use dojo_lab::{
    Input, Lab, Start,
    course::{self, Exercise},
};
use dojo_machine::Flavour;

use super::course::guided_lessons;
use crate::support::{
    Terminal, assert_contains,
    learner::{Learner, verdict},
};

const IDENTITY: &str = "{cluster} {group} {address}";

fn start(id: &str, seed: u64) -> Start {
    Start::lesson(Exercise::find(id).unwrap(), seed).unwrap()
}

fn unrecorded(id: &str, seed: u64) -> Lab {
    Lab::at_revision(
        start(id, seed),
        Rc::new(course::built_in(id).unwrap()),
        None,
    )
}

#[test]
fn every_lesson_has_the_same_cluster_whatever_its_seed() {
    let mut identities = BTreeSet::new();
    for flavour in [Flavour::Linux, Flavour::Windows] {
        for (seed, entry) in (1..).zip(guided_lessons(flavour)) {
            let mut terminal = Terminal::new(start(entry.id, seed));
            match entry.name() {
                "plan-cluster" => continue,
                "create-cluster" => terminal.play(&["^before request"]),
                _ => {}
            }
            identities.insert(terminal.expand(IDENTITY));
        }
    }
    // Recorded commands contain these IDs, so they can never change.
    assert_eq!(
        Vec::from_iter(identities),
        ["cluster-fqdwek5h2sa sg-04fe8354603acff42 10.0.1.12"]
    );
}

#[test]
fn passwords_are_still_salted_by_the_seed() {
    for id in ["activate-cloudhsm-cli-linux", "second-admin-and-hsm"] {
        let salt = |seed| Terminal::new(start(id, seed)).lab.world().salt.clone();
        assert_ne!(salt(1), salt(2), "{id}");
    }
}

#[test]
fn tickets_the_last_lesson_and_earlier_attempts_have_their_own_cluster() {
    let cluster = |lab: Lab| Terminal::from_lab(lab).expand("{cluster}");
    for id in ["activate-cloudhsm-cli-linux", "tear-down"] {
        assert_ne!(cluster(unrecorded(id, 1)), cluster(unrecorded(id, 2)));
        let ticket = |seed| Terminal::new(start(&format!("{id}-unaided"), seed)).lab;
        assert_ne!(cluster(ticket(1)), cluster(ticket(2)));
    }

    let last = |seed| {
        let mut terminal = Terminal::new(start("the-whole-road", seed));
        let create = terminal.lab.lesson().unwrap().steps[1].solution[0].clone();
        terminal.play(&["^connect", &create]);
        terminal.expand("{cluster}")
    };
    assert_ne!(last(1), last(2));
}

#[test]
fn an_attempt_without_a_revision_keeps_every_step_and_gets_no_new_files() {
    let mut terminal = Terminal::from_lab(unrecorded("install-and-configure", 1));
    assert!(terminal.lab.world().home_file("plan.txt").is_none());
    terminal.play(&["^connect", "^install"]);
    // Revision 1 added this step.
    assert_eq!(terminal.lab.current_step().unwrap().id, "copy-key");
}

#[test]
fn an_attempt_cannot_drop_steps_by_claiming_a_revision_that_was_never_recorded() {
    let id = "install-and-configure";
    let lesson = Rc::new(course::built_in(id).unwrap());
    let mut terminal = Terminal::from_lab(Lab::at_revision(start(id, 1), lesson, Some(0)));
    terminal.play(&["^connect", "^install"]);
    assert_eq!(terminal.lab.current_step().unwrap().id, "copy-key");
}

#[test]
fn starting_over_joins_the_story_and_both_attempts_verify() {
    let mut learner = Learner::new(unrecorded("verify-identity", 1));
    for _ in 0..2 {
        learner.play(&["^before compare"]).reload();
        learner.play(&["^compare"]).send(Input::Reset);
    }

    let result = learner.result("Ann");
    let attempts: Vec<_> = (result.attempts.iter())
        .map(|it| (it.revision, it.claim.complete))
        .collect();
    assert_eq!(attempts[..2], [(Some(0), true), (Some(2), true)]);
    assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));
}

#[test]
fn the_ca_key_on_the_local_computer_belongs_to_the_cluster() {
    let mut terminal = Terminal::lesson("activate-cloudhsm-cli-linux");
    terminal.play(&[
        "openssl pkey -in customerCA.key -pubout -passin pass:Ginkakuji9 > key.pub",
        "scp -i cloudhsm-client.pem ec2-user@10.0.0.10:customerCA.crt instance.crt",
        "yes",
        "openssl x509 -in instance.crt -pubkey -noout > certificate.pub",
        "cmp key.pub certificate.pub && cmp instance.crt customerCA.crt; echo status $?",
    ]);
    assert_contains(&terminal.screen, "\nstatus 0\n");
}
