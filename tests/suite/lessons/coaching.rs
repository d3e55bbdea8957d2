//! What holds in every lesson: common slips are answered by their true cause, and steps tick in their turn.

use hsm_dojo::{
    course::{self, StepState},
    lab::FIRST_TERMINAL,
};

use crate::support::{START_COMMANDS, Terminal};

/// Types lines, and returns the ids of the notes after the last one.
fn notes_after(terminal: &mut Terminal, lines: &[&str]) -> Vec<String> {
    let (last, first) = lines.split_last().unwrap();
    terminal.play(first);
    terminal.notes.clear();
    terminal.play(&[last]);
    terminal.notes.clone()
}

#[test]
fn every_lesson_answers_a_common_slip_with_one_note() {
    let script = format!("{} <<EOF", START_COMMANDS[0]);
    let mut wrong = Vec::new();
    for lesson in course::lessons() {
        // The road from an empty account begins without any tool.
        let has_tool = lesson.client != "none";
        let (is_linux, has_cmu) = (lesson.host == "linux", has_tool && lesson.client != "sdk-5");
        let create = "user create --username a-b --role crypto-user";
        let slips: [(bool, &[&str], &str); 11] = [
            (true, &["Own-Passw0rd"], "password-in-sight"),
            (true, &["^tool", "Own-Passw0rd"], "password-in-sight"),
            (has_tool, &["^tool", "ls -l"], "shell-in-tool"),
            (
                has_tool,
                &["^tool", "/opt/cloudhsm/bin/configure"],
                "shell-in-tool",
            ),
            (
                is_linux,
                &["exit", "ssh -i cloudhsm-client.pem"],
                "ssh-usage",
            ),
            (is_linux, &["cat <<EOF", "eof"], "document-end"),
            (is_linux, &["cat <<'END'", "a", "b", "END "], "document-end"),
            (
                is_linux && has_tool,
                &["/opt/cloudhsm/bin/ configure"],
                "not-a-program",
            ),
            (
                is_linux && has_cmu,
                &[&script, "createUser CU a password1", "quit", "EOF"],
                "script-lacks-answer",
            ),
            // The lesson on users has a step for this.
            (
                has_cmu && lesson.id != "users",
                &["^tool", "^as-admin", "createUser CU a-b secret12", "y"],
                "bad-user-name",
            ),
            (
                has_tool && !has_cmu,
                &["^tool", "^as-admin", create, "password1", "password1"],
                "cli-bad-user-name",
            ),
        ];
        for (_, lines, note) in slips.into_iter().filter(|(applies, ..)| *applies) {
            let mut terminal = Terminal::lesson(&lesson.id);
            terminal.play(&["^connect"]);
            let mut said = notes_after(&mut terminal, lines);
            said.retain(|id| {
                terminal
                    .lab
                    .lesson()
                    .unwrap()
                    .note(id)
                    .unwrap()
                    .teaches
                    .is_some()
            });
            if said != [note] {
                wrong.push(format!("{}: {lines:?}: {said:?}", lesson.id));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_tries_that_are_said_to_be_left_lead_to_the_lock() {
    for id in [
        "activate-linux",
        "activate-cloudhsm-cli-linux",
        "automation",
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&["^connect", "^tool"]);
        for left in (0..6).rev() {
            let said =
                notes_after(&mut terminal, &["^wrong-password"]).contains(&"tries-left".to_owned());
            assert_eq!(
                (said, terminal.filled("{refused} {tries}")),
                (left > 0, format!("admin {left}")),
                "{id}"
            );
        }
    }
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^tool", "loginHSM PRECO admin wrong-1"]);
    assert_eq!(terminal.filled("{tries}"), "5");
}

#[test]
fn no_step_ticks_before_the_last_line_of_its_solution() {
    let mut early = Vec::new();
    for lesson in course::lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        for step in terminal.lab.lesson().unwrap().steps.clone() {
            for line in &step.solution {
                if terminal.done().contains(&step.id) {
                    early.push(format!("{}: {} before {line}", lesson.id, step.id));
                }
                terminal.play(&[line]);
            }
        }
    }
    assert!(early.is_empty(), "{}", early.join("\n"));
}

#[test]
fn a_step_that_is_reached_early_ticks_in_its_turn_and_shows_its_text() {
    let mut terminal = Terminal::before("users", "list-users");
    let state = |terminal: &Terminal| {
        terminal
            .lab
            .steps()
            .into_iter()
            .find(|(step, _)| step.id == "log-in")
            .unwrap()
            .1
    };
    let ahead = |terminal: &Terminal| -> Vec<String> {
        terminal
            .lab
            .steps_done_ahead()
            .iter()
            .map(|step| step.id.clone())
            .collect()
    };
    terminal.play(&["^log-in"]);
    assert_eq!(
        (state(&terminal), ahead(&terminal)),
        (StepState::Todo, vec![])
    );
    terminal = Terminal::of(crate::support::load(&terminal.lab.save()).unwrap());
    terminal.play(&["^list-users"]);
    assert_eq!(
        (state(&terminal), ahead(&terminal)),
        (StepState::Done, vec!["log-in".to_owned()])
    );
    terminal.play(&["^create"]);
    assert!(ahead(&terminal).is_empty());
}

#[test]
fn an_optional_step_lacks_nothing_until_the_learner_asks() {
    let mut terminal = Terminal::before("activate-linux", "prove");
    terminal.play(&["^start"]);
    assert!(terminal.lab.missing(FIRST_TERMINAL, false).is_empty());
    assert!(!terminal.lab.missing(FIRST_TERMINAL, true).is_empty());
}

#[test]
fn only_a_passphrase_that_the_lesson_does_not_know_is_left_to_the_learner() {
    for (passphrase, is_own) in [("harbor-lamp", false), ("my-own-one", true)] {
        let mut terminal = Terminal::before("quorum-first-time", "make-key");
        terminal.play(&[
            "openssl genrsa -aes256 -out officer1.key 2048",
            passphrase,
            passphrase,
        ]);
        assert!(
            !terminal.lab.asks_own_passphrase(FIRST_TERMINAL),
            "the shell asks for none"
        );
        terminal.play(&["openssl rsa -in officer1.key -pubout"]);
        assert_eq!(terminal.lab.asks_own_passphrase(FIRST_TERMINAL), is_own);
    }
}
