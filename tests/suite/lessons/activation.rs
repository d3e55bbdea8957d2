//! Tests the activation lessons' password test, and work that was saved when it came last.

use dojo_classroom::results::Verdict;
use dojo_lab::{FIRST_TERMINAL, Input, course::StepState};

use super::common::{is_completed, step_state};
use crate::support::{
    Terminal,
    learner::verdict,
    load_lab,
    native::{NativeEnv, run},
    samples::samples_in,
};

/// A lab and a result from the start of each step, saved by 3b0b0007 and named `LESSON/STEP`.
const SAMPLES: &str = include_str!("../../samples/activation_3.txt");

const LESSONS: [&str; 4] = [
    "activate-linux",
    "activate-windows",
    "activate-cloudhsm-cli-linux",
    "activate-cloudhsm-cli-windows",
];

#[test]
fn quitting_without_the_test_completes_the_lesson_and_keeps_offering_it() {
    for id in LESSONS {
        let mut terminal = Terminal::before(id, "prove");
        assert!(!terminal.lab.is_complete(), "{id}");
        terminal.play(&["quit"]);
        assert!(terminal.lab.is_complete(), "{id}");
        assert_eq!(step_state(&terminal, "prove"), StepState::Current, "{id}");
        assert_eq!(step_state(&terminal, "quit"), StepState::Done, "{id}");
        assert!(terminal.lab.steps_completed_early().is_empty(), "{id}");

        terminal.apply(Input::Skip("prove".into()));
        assert!(terminal.lab.current_step().is_none(), "{id}");
    }
}

#[test]
fn first_terminal_can_fix_a_password_that_locked_out_the_second() {
    let mut terminal = Terminal::before("activate-linux", "change-password");
    terminal.play(&[
        "changePswd PRECO admin \"Blue-Otter-4471\"",
        "y",
        "listUsers",
    ]);
    assert!(terminal.lab.needs_second_terminal());

    terminal.play(&["^elsewhere loginHSM CO admin Blue-Otter-4471"; 6]);
    assert!(!terminal.lab.is_dead_end(FIRST_TERMINAL + 1));
    terminal.play(&[">> quit"]);
    assert!(!terminal.lab.is_complete() && !is_completed(&terminal, "prove"));

    terminal.play(&[
        "changePswd CO admin Blue-Otter-4471",
        "y",
        "^elsewhere loginHSM CO admin Blue-Otter-4471",
        ">> quit",
        "quit",
    ]);
    assert!(terminal.lab.is_complete() && is_completed(&terminal, "prove"));
}

#[test]
fn failed_login_is_traced_to_the_quotation_marks() {
    let mut terminal = Terminal::before("activate-linux", "change-password");
    terminal.play(&[
        "changePswd PRECO admin \"Blue-Otter-4471\"",
        "y",
        "quit",
        "^start",
    ]);
    terminal.save_and_reload();
    terminal.notes.clear();
    terminal.play(&["loginHSM CO admin Blue-Otter-4471"]);
    assert_eq!(terminal.notes[0], "miscopied-password");

    terminal.notes.clear();
    terminal.play(&["loginHSM CO admin \"Blue-Otter-4471\""]);
    assert_eq!(terminal.notes, ["password-works"]);
}

#[test]
fn native_lesson_explains_terminals_and_repeats_the_remaining_step() {
    let input = ":connect
        /opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg
        loginHSM PRECO admin password
        changePswd PRECO admin Kiyomizu7
        y
        listUsers
        quit\n";
    let output = run(
        NativeEnv::new().dojo(&["--lesson", "activate-linux"]),
        input,
    );
    let (before, after) = output.stderr.split_once("Lesson complete").unwrap();
    assert!(before.contains("Run :terminal to open"), "{before}");
    assert!(
        after.contains("Test your new password (optional)"),
        "{after}"
    );
}

#[test]
fn labs_saved_at_each_step_can_be_finished() {
    for (name, record) in samples_in(SAMPLES, "lab") {
        let mut terminal = Terminal::from_lab(load_lab(record).unwrap());
        let was_complete = name.ends_with("/prove") || name.ends_with("/end");
        assert_eq!(terminal.lab.is_complete(), was_complete, "{name}");
        while let Some(step) = terminal.lab.current_step().cloned() {
            terminal.follow_guide(&step);
            assert!(is_completed(&terminal, &step.id), "{name}: {}", step.id);
        }
        assert_eq!(
            terminal.completed_steps().len(),
            terminal.lab.steps().len(),
            "{name}"
        );
    }
}

#[test]
fn earlier_results_never_fail_verification() {
    for (name, record) in samples_in(SAMPLES, "result") {
        // A replay credits "Show me" to a different step, and recognizes more mistakes.
        let may_differ = name.ends_with("/show-me") || name.ends_with("/copying-mistakes");
        match verdict(record) {
            Verdict::Verified(_) => {}
            Verdict::OtherVersion(_) if may_differ => {}
            verdict => panic!("{name}: {verdict}"),
        }
    }
}

#[test]
fn aws_cli_confirms_a_cmu_activation() {
    let describe = "aws cloudhsmv2 describe-clusters --region us-west-2 --output text \
        --query Clusters[].State";
    for id in ["activate-linux", "activate-windows"] {
        let mut terminal = Terminal::before(id, "prove");
        terminal.play(&["quit"]);
        terminal.save_and_reload();
        terminal.play(&[describe]);
        let mut lines = terminal.screen.lines().filter(|line| !line.is_empty());
        let output = lines.nth_back(1);
        assert_eq!(output, Some("ACTIVE"), "{id}: {}", terminal.screen);
        terminal.play(&["^start", "^as-admin"]);
        assert!(
            terminal.completed_steps().contains(&"prove".to_owned()),
            "{id}"
        );
    }
}
