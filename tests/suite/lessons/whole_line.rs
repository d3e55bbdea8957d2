//! Tests that a lesson completes only when the learner's line or script has finished.

use dojo_lab::{FIRST_TERMINAL, Input};

use super::each_command::{HAS_FILE, start};
use crate::support::{Terminal, assert_contains};

const SIGN: &str = "cloudhsm-cli crypto sign ecdsa --key-filter attr.label=invoices \
                    --hash-function sha256 --data YWJjMTIz";
const DELETE: &str = "cloudhsm-cli key delete --filter attr.label=invoices";

fn repaired() -> Terminal {
    let mut terminal = Terminal::before("repair-key-cannot-sign", "repair");
    terminal.play(&[
        "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 PATH=$PATH:/opt/cloudhsm/bin",
        "cloudhsm-cli key set-attribute --filter attr.label=invoices --name sign --value true",
    ]);
    terminal
}

/// Applies one input without running the timers and jobs that it starts.
fn begin(terminal: &mut Terminal, id: u32, line: &str) {
    let now = terminal.lab.world().clock;
    terminal.lab.apply(now, id, Input::Line(line.to_owned()));
}

fn feedback(terminal: &Terminal, requested: bool) -> String {
    format!(
        "{:?}",
        terminal.lab.step_feedback(FIRST_TERMINAL, requested)
    )
}

#[test]
fn what_follows_a_job_a_timer_or_a_prompt_counts() {
    for (lines, is_solved) in [
        (vec![format!("{SIGN} && {DELETE}")], false),
        (vec![format!("{SIGN}; sleep 1; {DELETE}")], false),
        (
            vec![format!("(trap '{DELETE}' EXIT; {SIGN}; sleep 1)")],
            false,
        ),
        (
            vec![
                format!("{SIGN}; cloudhsm-cli interactive; {DELETE}"),
                "quit".into(),
            ],
            false,
        ),
        (
            vec![
                format!("{SIGN}; sudo rm -i /opt/cloudhsm/etc/customerCA.crt"),
                "y".into(),
            ],
            false,
        ),
        (vec![format!("{SIGN}; sleep 1; ls")], true),
        (vec![format!("{SIGN}; cloudhsm-cli interactive")], true),
        (vec!["trap 'echo bye' EXIT".into(), SIGN.into()], true),
    ] {
        let mut terminal = repaired();
        terminal.play(&lines);
        assert_eq!(terminal.lab.is_complete(), is_solved, "{lines:?}");
    }
}

#[test]
fn another_terminal_cannot_finish_the_lesson_for_a_running_line() {
    let mut terminal = start("linux", &[HAS_FILE], "");
    let second = terminal.lab.open_shell();
    begin(&mut terminal, second, "touch a; sleep 60; rm a");
    terminal.save_and_reload();
    terminal.play(&["pwd"]);
    assert!(!terminal.lab.is_complete());
    assert_contains(
        &feedback(&terminal, false),
        "another terminal hasn't finished",
    );

    let now = terminal.lab.world().clock;
    terminal.lab.apply(now, second, Input::Interrupt);
    assert!(terminal.lab.is_complete());
}

#[test]
fn a_program_that_only_waits_in_another_terminal_holds_up_nothing() {
    for line in ["sleep 600", "cat", "read answer"] {
        let mut terminal = start("linux", &[HAS_FILE], "");
        let second = terminal.lab.open_shell();
        begin(&mut terminal, second, line);
        terminal.play(&["touch a"]);
        assert!(terminal.lab.is_complete(), "{line}");
    }
}

#[test]
fn what_follows_ssh_holds_up_nothing() {
    let mut terminal = start("linux", &[HAS_FILE], "");
    terminal.play(&[
        "exit",
        "chmod 400 cloudhsm-client.pem; ssh -i cloudhsm-client.pem ec2-user@10.0.0.10; echo bye",
        "yes",
        "touch a",
    ]);
    assert!(terminal.lab.is_complete(), "{}", terminal.screen);
}

#[test]
fn a_last_step_can_ask_for_a_prompt() {
    let mut terminal = start("linux", &["fact = 'prompt', is = 'hidden'"], "");
    terminal.play(&["read -s secret"]);
    assert!(terminal.lab.is_complete());
}

#[test]
fn a_ticket_is_not_checked_while_its_line_runs() {
    let mut terminal = Terminal::lesson("activate-linux-unaided");
    let solution = terminal.lab.current_step().unwrap().solution.clone();
    terminal.play(&solution);
    terminal.apply(Input::Interrupt);
    begin(&mut terminal, FIRST_TERMINAL, "sleep 60; pwd");
    let now = terminal.lab.world().clock;
    terminal.lab.apply(now, FIRST_TERMINAL, Input::Check);
    assert!(!terminal.lab.is_complete());
    assert_contains(&feedback(&terminal, true), "this terminal hasn't finished");

    terminal.lab.stop_running_lines();
    assert!(terminal.lab.is_complete());
}

#[test]
fn a_goal_of_being_in_the_shell_waits_for_read() {
    let mut terminal = Terminal::before("second-admin-and-hsm", "both-hsms");
    terminal.play(&["/opt/cloudhsm/bin/cloudhsm-cli user list; read -p Held: held"]);
    assert_eq!(terminal.prompt(), "Held:");
    assert!(!terminal.lab.is_complete());
    terminal.play(&[""]);
    assert!(terminal.lab.is_complete());
}
