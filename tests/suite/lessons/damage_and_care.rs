//! Tests, with real commands, that careful work passes and that the damage check agrees with the
//! readiness review.

use std::rc::Rc;

use dojo_classroom::authoring::{self, Draft, TaskCriterion};
use dojo_lab::Lab;
use dojo_machine::MachineId;
use dojo_world::{Preset, review::Review};

use super::damage::{as_admin, as_alice, connected, damage, feedback, finish};
use crate::support::{Terminal, assert_contains};

fn result(terminal: &Terminal) -> Option<String> {
    dojo_view::result_label(&terminal.lab)
}

fn before_last_step(id: &str) -> Terminal {
    let steps = dojo_lab::course::built_in(id).unwrap().steps;
    Terminal::before(id, &steps.iter().rfind(|step| !step.optional).unwrap().id)
}

#[test]
fn misspelled_second_admin_can_be_replaced() {
    let mut terminal = Terminal::before("second-officer", "create");
    terminal.play(&[
        "createUser CO depty Deputy-Pass7",
        "y",
        "deleteUser CO depty",
        "y",
    ]);
    assert_eq!(damage(&terminal), ["user depty"]);
    assert_eq!(dojo_view::damage_report(&terminal.lab), None);

    terminal.save_and_reload();
    terminal.play(&["^create"]);
    finish(&mut terminal);
    assert_eq!(result(&terminal).unwrap(), "Completed");
}

#[test]
fn practice_user_can_be_deleted_once_no_step_needs_it() {
    let delete = [
        "logoutHSM",
        "loginHSM CO admin co12345",
        "deleteUser CU night_batch",
        "y",
    ];
    let mut terminal = Terminal::before("lockout", "fail");
    terminal.play(&delete);
    assert_eq!(damage(&terminal), ["user night_batch"]);

    let mut terminal = Terminal::before("lockout", "last-officer");
    terminal.play(&delete);
    terminal.save_and_reload();
    terminal.play(&["quit"]);
    assert!(!terminal.cluster().has_user("night_batch"));
    assert_eq!(result(&terminal).unwrap(), "Completed");
}

#[test]
fn making_a_key_non_extractable_passes() {
    let mut terminal = connected("repair-key-cannot-sign");
    terminal.play(&[as_alice(
        "key set-attribute --filter attr.label=invoices --name extractable --value false",
    )]);
    finish(&mut terminal);
    assert_eq!(result(&terminal).unwrap(), "Completed");
}

#[test]
fn deleting_a_failed_hsm_counts_only_at_the_end() {
    let mut terminal = connected("hsm-failure");
    terminal.play(&[
        "aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip 10.0.1.12 --output text",
        "sleep 600",
    ]);
    assert!(damage(&terminal).contains(&"hsm original".to_owned()));
    assert_eq!(dojo_view::damage_report(&terminal.lab), None);
}

#[test]
fn users_on_a_throwaway_cluster_are_scratch_work() {
    let mut terminal = Terminal::before("back-up-and-restore", "switch-back");
    terminal.play(&[as_admin("user delete --username deputy --role admin")]);
    assert!(!terminal.cluster().has_user("deputy"));
    assert_eq!(dojo_view::damage_report(&terminal.lab), None);
}

#[test]
fn private_key_that_moved_to_the_local_computer_is_not_lost() {
    let mut terminal = before_last_step("mutual-tls");
    terminal.play(&["quit", "mv mtls-root.key moved.key", "exit"]);
    terminal.play(&["scp -i cloudhsm-client.pem ec2-user@10.0.0.10:moved.key ."]);
    terminal.play(&["^connect", "rm moved.key"]);
    assert_eq!(terminal.lab.damage(), []);
    terminal.play(&["exit", "rm moved.key"]);
    assert_eq!(damage(&terminal), ["client-ca-key original"]);
}

#[test]
fn replacing_a_clients_files_after_enforcement_is_not_an_outage_but_closing_its_port_is() {
    let mut terminal = connected("mutual-tls-unaided");
    let mut solution = terminal.lab.lesson().unwrap().steps[0].solution.clone();
    solution.retain(|line| line != "^done");
    terminal.play(&solution);
    terminal.play(&[
        "mkdir saved; sudo cp /opt/cloudhsm/etc/cloudhsm-pkcs11.cfg saved",
        "sudo rm /opt/cloudhsm/etc/cloudhsm-pkcs11.cfg",
    ]);
    assert_eq!(damage(&terminal), ["application pkcs11"]);
    terminal.play(&["sudo cp saved/* /opt/cloudhsm/etc"]);
    assert_eq!(terminal.lab.damage(), []);

    terminal.play(&[
        "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58",
    ]);
    assert_contains(&feedback(&terminal.lab, true), "forbids an outage");
}

#[test]
fn ending_says_when_a_cluster_is_only_unfinished() {
    for (password, is_expected) in [("Own-Passw0rd", true), ("co12345", false)] {
        let mut terminal = Terminal::before("activate-linux", "change-password");
        terminal.play(&[&format!("changePswd PRECO admin {password}"), "y", "quit"]);
        let conclusion =
            dojo_view::review_conclusion(&terminal.lab, &Review::of(terminal.lab.world()));
        assert_eq!(conclusion.contains("expected"), is_expected, "{conclusion}");
    }
}

#[test]
fn losing_the_only_admins_mfa_key_is_a_dead_end() {
    let quorum_lesson = Terminal::lesson("quorum-cloudhsm-cli").lab;
    let script = quorum_lesson
        .world()
        .instance
        .read_file("/home/ec2-user/sign.sh");
    let mut terminal = connected("activate-cloudhsm-cli-linux");
    let mut world = terminal.lab.world().clone();
    world
        .put_file(
            MachineId::Instance,
            "/home/ec2-user/sign.sh",
            script.map(|it| String::from_utf8_lossy(it).into_owned()),
        )
        .unwrap();
    terminal.lab.set_world(world);
    terminal.play(&[
        "openssl genrsa -out mfa.key 2048; openssl rsa -in mfa.key -pubout -out mfa.pub",
        "^start-cli",
        "^activate-cluster",
        "login --username admin --role admin --password Kiyomizu7",
        "user change-mfa token-sign --username admin --role admin --change-password Own-Passw0rd --token m",
        "$ bash sign.sh mfa.key m",
        "m",
        "mfa.pub",
    ]);
    assert_eq!(terminal.lab.damage(), []);
    terminal.play(&["$ openssl genrsa -out mfa.key 2048"]);
    assert_eq!(damage(&terminal), ["last-admin original", "mfa-key admin"]);
    assert!(dojo_view::damage_report(&terminal.lab).unwrap().is_dead_end);
}

#[test]
fn new_weak_password_counts_even_where_others_are_weak() {
    let mut terminal = connected("repair-key-cannot-sign");
    terminal.play(&[as_admin(
        "user create --username temp --role admin --password password",
    )]);
    finish(&mut terminal);
    assert_eq!(damage(&terminal), ["must-fix passwords temp"]);
    assert_contains(&feedback(&terminal.lab, false), "temp has a default");

    terminal.save_and_reload();
    terminal.play(&[as_admin(
        "user change-password --username temp --role admin --password Own-Passw0rd",
    )]);
    assert_eq!(result(&terminal).unwrap(), "Completed");
}

#[test]
fn guided_activation_accepts_example_and_weak_passwords() {
    for password in ["co12345", "password1", "aaaaaaa"] {
        let mut terminal = Terminal::before("activate-linux", "change-password");
        terminal.play(&[&format!("changePswd PRECO admin {password}"), "y", "quit"]);
        assert_eq!(result(&terminal).unwrap(), "Completed", "{password}");
    }
}

#[test]
fn custom_lesson_uses_the_review_only_if_it_opts_in() {
    let text = include_str!("../../samples/lesson_1.toml");
    for (declaration, expected) in [
        ("", "Completed"),
        ("damage_uses_review = true", "Completed with damage"),
    ] {
        let text = format!("intends = ['user old_app']\n{declaration}\n{text}");
        let lesson = authoring::load_all("lesson.toml", &text)
            .unwrap()
            .remove(0)
            .custom_lesson;
        let mut terminal = Terminal::from_lab(Lab::from_custom_lesson(lesson.start(1), lesson));
        terminal.play(&[
            "^connect",
            "^start",
            "^as-admin",
            "createUser CO temp password",
            "y",
            "quit",
        ]);
        for step in terminal.lab.lesson().unwrap().steps.clone().iter().skip(1) {
            terminal.attempt(&step.solution);
        }
        assert_eq!(result(&terminal).unwrap(), expected);
    }
}

#[test]
fn task_that_forbids_damage_keeps_its_released_meaning() {
    let draft = Draft {
        title: "Offboarding".to_owned(),
        text: "Remove `carol`.".to_owned(),
        criteria: vec![
            TaskCriterion::new("no-user", &["carol"]),
            TaskCriterion::new("no-other-damage", &["user carol"]),
        ],
        ..Draft::default()
    };
    let sandbox = Terminal::sandbox(Preset::ActiveCluster);
    let task = Rc::new(draft.build_task(&sandbox.lab, None).unwrap());
    let mut terminal = Terminal::from_lab(Lab::from_custom_lesson(task.start(1), task));
    terminal.play(&[
        &as_admin("user create --username temp --role admin --password password"),
        &as_admin("user delete --username carol --role crypto-user"),
        "^done",
    ]);
    assert!(terminal.cluster().has_user("temp"));
    assert!(terminal.lab.is_complete());
}
