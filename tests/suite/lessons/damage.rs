//! Tests how each kind of exercise responds to damage that the learner does with real commands.

use std::rc::Rc;

use dojo_classroom::{
    authoring::{self, Draft, TaskCriterion},
    results::{self, ResultFile},
};
use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, Start,
    course::{Achievement, Exercise},
};
use dojo_world::Preset;
use serde_json::Value;

use crate::support::{self, Terminal, assert_contains, learner::Learner};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
const WRONG_LOGIN: [&str; 2] = ["login --username admin --role admin", "Wrong-123"];
const SSH_RULE: &str =
    "--group-id sg-1a7d3e58 --protocol tcp --port 22 --cidr 0.0.0.0/0 --output text";

pub(super) fn as_admin(command: &str) -> String {
    format!(
        "$ CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:{{password admin co12345 Kiyomizu7}} {CLI} {command}"
    )
}

pub(super) fn as_alice(command: &str) -> String {
    format!("$ CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 {CLI} {command}")
}

fn delete_carol() -> String {
    as_admin("user delete --username carol --role crypto-user")
}

fn create_carol(password: &str) -> String {
    as_admin(&format!(
        "user create --username carol --role crypto-user --password {password}"
    ))
}

pub(super) fn connected(id: &str) -> Terminal {
    let mut terminal = Terminal::lesson(id);
    terminal.play(&["^connect"]);
    terminal
}

pub(super) fn finish(terminal: &mut Terminal) {
    for step in terminal.lab.lesson().unwrap().steps.clone() {
        if !terminal.completed_steps().contains(&step.id) {
            terminal.attempt(&step.solution);
        }
    }
}

pub(super) fn feedback(lab: &Lab, requested: bool) -> String {
    let sentences = lab.step_feedback(FIRST_TERMINAL, requested);
    sentences
        .iter()
        .map(|it| dojo_lesson::plain_sentence(it))
        .collect()
}

pub(super) fn damage(terminal: &Terminal) -> Vec<String> {
    let damage = terminal.lab.damage();
    damage
        .iter()
        .map(|it| format!("{} {}", it.kind(), it.subject()))
        .collect()
}

#[test]
fn dead_end_blocks_completion_until_the_learner_goes_back() {
    let mut terminal = connected("activate-cloudhsm-cli-linux");
    terminal.play(&["^start-cli", "^activate-cluster"]);
    for _ in 0..6 {
        assert_eq!(dojo_view::damage_report(&terminal.lab), None);
        terminal.play(&WRONG_LOGIN);
    }
    assert!(dojo_view::damage_report(&terminal.lab).unwrap().is_dead_end);
    terminal.play(&["user list", "quit"]);
    assert!(!terminal.lab.is_complete());
    assert!(terminal.lab.is_held_back());

    let report = dojo_view::damage_report(&terminal.lab).unwrap();
    assert_eq!(report.heading, "No one can manage this cluster");
    assert_eq!(report.cause, Some((3, WRONG_LOGIN[0].to_owned())));
    for _ in 0..3 {
        terminal.apply(Input::Undo);
    }
    terminal.play(&["quit"]);
    assert_eq!(dojo_view::result_label(&terminal.lab).unwrap(), "Completed");
}

#[test]
fn locking_the_only_admin_out_of_one_hsm_is_a_dead_end() {
    let mut terminal = connected("first-key");
    let line = format!("CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Wrong-123 {CLI} key list");
    terminal.play(&[&line; 6]);
    finish(&mut terminal);
    assert!(terminal.lab.is_held_back());
}

#[test]
fn making_a_key_that_must_be_exported_non_extractable_is_pointed_out() {
    let mut terminal = connected("who-may-use-a-key");
    terminal.play(&[as_alice(
        "key set-attribute --filter attr.label=card-data --name extractable --value false",
    )]);
    assert_eq!(damage(&terminal), ["key-attribute card-data extractable"]);
    assert!(
        dojo_view::damage_report(&terminal.lab)
            .unwrap()
            .cause
            .is_some()
    );
}

#[test]
fn changing_a_crypto_users_password_is_damage_only_in_a_scenario() {
    for (id, expected) in [
        ("repair-key-not-found", &["password carol"][..]),
        ("first-key", &[]),
    ] {
        let mut terminal = connected(id);
        terminal.play(&[as_admin(
            "user change-password --username carol --role crypto-user --password Own-Passw0rd",
        )]);
        assert_eq!(damage(&terminal), expected, "{id}");
    }
}

#[test]
fn guided_lesson_names_other_damage_at_once_and_in_the_result() {
    let mut terminal = connected("first-key");
    terminal.play(&[delete_carol()]);
    assert!(!dojo_view::damage_report(&terminal.lab).unwrap().is_dead_end);

    terminal.save_and_reload();
    finish(&mut terminal);
    assert_eq!(
        dojo_view::result_label(&terminal.lab).unwrap(),
        "Completed with damage"
    );
    assert_eq!(
        dojo_view::completion_heading(&terminal.lab),
        "Finished with damage"
    );
    assert_eq!(damage(&terminal), ["user carol"]);
}

#[test]
fn instructor_sees_the_damage_in_a_verified_result() {
    let mut learner = Learner::start("first-key", 1, None);
    learner.play(&["^connect", &delete_carol()]);
    for step in &learner.lab.lesson().unwrap().steps.clone()[1..] {
        learner.play(&[&format!("^{}", step.id)]);
    }
    let parsed = ResultFile::read(&learner.result("Ana").write()).unwrap();
    let checked = results::check_blocking("result.json".to_owned(), parsed, support::run_job);
    assert!(checked.is_verified());
    let messages: Vec<_> = checked.harm.iter().map(|it| &it.message).collect();
    assert_eq!(messages, ["Damage: The user carol was deleted."]);
}

#[test]
fn scratch_users_and_keys_are_not_damage() {
    let mut terminal = connected("repair-key-cannot-sign");
    terminal.play(&[
        as_admin("user create --username scratch --role crypto-user --password Scratch-123"),
        as_alice("key generate-symmetric aes --label scratch --key-length-bytes 32"),
        as_alice("key share --filter attr.label=scratch --username bob --role crypto-user"),
        format!("for i in 1 2 3 4 5 6; do CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=scratch:Wrong-123 {CLI} key list; done"),
    ]);
    assert!(terminal.cluster().has_user("scratch"));
    assert_eq!(terminal.lab.damage(), []);
    terminal.play(&[
        as_alice("key delete --filter attr.label=scratch"),
        as_admin("user delete --username scratch --role crypto-user"),
    ]);
    finish(&mut terminal);
    assert!(terminal.lab.is_complete());
}

#[test]
fn ticket_that_says_to_leave_keys_alone_accepts_a_deleted_test_key() {
    let as_reporting =
        format!("$ CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=reporting:Daitokuji2 {CLI}");
    let mut terminal = connected("upgrade-client-unaided");
    terminal.play(&[format!(
        "{as_reporting} key generate-symmetric aes --label test --key-length-bytes 32"
    )]);
    finish(&mut terminal);
    assert_eq!(
        feedback(&terminal.lab, true),
        "You added a key to the cluster."
    );
    terminal.attempt(&[format!(
        "{as_reporting} key delete --filter attr.label=test"
    )]);
    assert!(terminal.lab.is_complete());
}

#[test]
fn a_test_that_fails_while_a_clients_files_are_being_edited_is_not_an_outage() {
    const CONFIG: &str = "/opt/cloudhsm/etc/cloudhsm-pkcs11.cfg";
    let mut terminal = connected("mutual-tls-unaided");
    terminal.play(&[&format!("sudo mv {CONFIG} /tmp/old"), "./check-billing.sh"]);
    assert_eq!(damage(&terminal), ["application pkcs11"]);
    terminal.play(&[format!("sudo mv /tmp/old {CONFIG}")]);
    finish(&mut terminal);
    terminal.play(&["^done"]);
    assert_eq!(terminal.lab.achievement(), Some(Achievement::Unaided));
}

#[test]
fn scenario_names_damage_only_when_checked_and_forgives_a_repair() {
    let mut terminal = connected("repair-key-cannot-sign");
    terminal.play(&[delete_carol()]);
    assert_eq!(dojo_view::damage_report(&terminal.lab), None);
    assert!(!feedback(&terminal.lab, false).contains("carol"));

    finish(&mut terminal);
    assert_contains(&feedback(&terminal.lab, false), "carol");
    terminal.play(&[create_carol("Different-1")]);
    assert!(!terminal.lab.is_complete());
    terminal.play(&[delete_carol(), create_carol("password1")]);
    assert!(terminal.lab.is_complete());
}

#[test]
fn new_key_with_the_same_label_is_not_a_repair() {
    let mut terminal = connected("repair-key-cannot-sign");
    terminal.play(&[
        as_alice("key delete --filter attr.label=invoices"),
        as_alice("key generate-asymmetric-pair ec --curve secp256r1 --public-label new --private-label invoices"),
    ]);
    assert_eq!(damage(&terminal), ["key invoices"]);
}

#[test]
fn losing_a_key_that_the_lesson_needs_is_a_dead_end() {
    let mut terminal = connected("sign-a-release");
    let mut world = terminal.lab.world().clone();
    for hsm in world.hsms_mut() {
        hsm.remove_keys(|key| key.label == "release");
    }
    terminal.lab.set_world(world);
    terminal.play(&["true"]);
    assert!(dojo_view::damage_report(&terminal.lab).unwrap().is_dead_end);
}

#[test]
fn user_that_an_earlier_step_created_is_protected() {
    let id = "second-admin-and-hsm";
    let last = Terminal::lesson(id)
        .lab
        .lesson()
        .unwrap()
        .steps
        .iter()
        .rfind(|step| !step.optional)
        .unwrap()
        .id
        .clone();
    let mut terminal = Terminal::before(id, &last);
    terminal.play(&[as_admin("user delete --username deputy --role admin")]);
    assert_eq!(damage(&terminal), ["user deputy"]);
}

#[test]
fn exam_never_names_damage() {
    for id in [
        "first-key",
        "repair-key-cannot-sign",
        "sign-a-release-unaided",
    ] {
        let start = Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
        let mut terminal = Terminal::new(Start {
            exam: Some(30),
            ..start
        });
        terminal.play(&["^connect", &delete_carol()]);
        finish(&mut terminal);
        assert_eq!(damage(&terminal), ["user carol"]);
        assert_eq!(dojo_view::damage_report(&terminal.lab), None);
        assert!(!feedback(&terminal.lab, true).contains("carol"));
        let claim = results::Claim::of_lab(terminal.lab.lesson().unwrap(), &terminal.lab);
        assert_eq!(claim.complete, id == "first-key");
    }
}

#[test]
fn repairing_damage_after_a_failed_check_still_earns_unaided() {
    let mut terminal = connected("read-logs-unaided");
    terminal.play(&[format!(
        "aws ec2 authorize-security-group-ingress {SSH_RULE}"
    )]);
    finish(&mut terminal);
    terminal.play(&["^done"]);
    assert_eq!(feedback(&terminal.lab, false), "");
    assert_contains(&feedback(&terminal.lab, true), "0.0.0.0/0");

    terminal.play(&[
        &format!("$ aws ec2 revoke-security-group-ingress {SSH_RULE}"),
        "^done",
    ]);
    assert_eq!(terminal.lab.achievement(), Some(Achievement::Unaided));
}

#[test]
fn expired_backups_are_not_damage() {
    let mut terminal = connected("read-logs");
    // A cluster's newest backup never expires, so make another.
    terminal.play(&["aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a --output text"]);
    let backups = |terminal: &Terminal| terminal.lab.world().account().unwrap().backups.len();
    let count = backups(&terminal);
    for _ in 0..2 {
        let later = terminal.lab.world().clock.plus_micros(200 * 86_400_000_000);
        terminal.apply(Input::WaitUntil(later));
    }
    assert!(backups(&terminal) < count);
    assert_eq!(terminal.lab.damage(), []);
}

#[test]
fn lab_from_another_release_is_judged_from_where_it_was_opened() {
    let mut terminal = connected("first-key");
    terminal.play(&[delete_carol()]);
    let mut saved: Value = terminal.lab.save().parse().unwrap();
    saved["state"]
        .as_object_mut()
        .unwrap()
        .remove("damage")
        .unwrap();

    let mut terminal = Terminal::from_lab(support::load_lab(&saved.to_string()).unwrap());
    terminal.play(&[as_admin("user delete --username bob --role crypto-user")]);
    assert_eq!(damage(&terminal), ["user bob"]);
}

#[test]
fn custom_lesson_is_checked_only_if_it_opts_in() {
    let text = include_str!("../../samples/lesson_1.toml");
    for (declaration, expected) in [
        ("", "Completed"),
        ("intends = []", "Completed with damage"),
        ("intends = ['user other']", "Completed with damage"),
        ("intends = ['user old_app']", "Completed"),
    ] {
        let file = authoring::load_all("lesson.toml", &format!("{declaration}\n{text}"))
            .unwrap()
            .remove(0);
        let mut terminal = Terminal::from_lab(Lab::from_custom_lesson(
            file.custom_lesson.start(1),
            Rc::clone(&file.custom_lesson),
        ));
        finish(&mut terminal);
        assert_eq!(
            dojo_view::result_label(&terminal.lab).unwrap(),
            expected,
            "{declaration}"
        );
    }

    let error = authoring::load_all("lesson.toml", &format!("intends = ['usr bob']\n{text}"))
        .err()
        .unwrap();
    assert_contains(&error.to_string(), r#"did you mean "user""#);
}

#[test]
fn task_is_checked_only_if_it_opts_in() {
    for (safeguard, is_solved) in [
        (None, true),
        (Some(TaskCriterion::new("no-damage", &[])), false),
        (
            Some(TaskCriterion::new("no-other-damage", &["hsm, user bob"])),
            false,
        ),
        (
            Some(TaskCriterion::new("no-other-damage", &["hsm, user carol"])),
            true,
        ),
    ] {
        let draft = Draft {
            title: "Offboarding".to_owned(),
            text: "Remove `carol`.".to_owned(),
            criteria: [TaskCriterion::new("no-user", &["carol"])]
                .into_iter()
                .chain(safeguard)
                .collect(),
            ..Draft::default()
        };
        let sandbox = Terminal::sandbox(Preset::find("active-cluster").unwrap());
        let task = Rc::new(draft.build_task(&sandbox.lab, None).unwrap());
        let mut terminal = Terminal::from_lab(Lab::from_custom_lesson(task.start(1), task));
        terminal.play(&[&delete_carol(), "^done"]);
        assert_eq!(terminal.lab.is_complete(), is_solved);
        assert_eq!(
            terminal.lab.task_goals().iter().all(|goal| goal.met),
            is_solved
        );
    }
}
