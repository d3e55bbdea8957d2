//! Tests that every lesson has coach notes for common mistakes, and that steps are marked complete
//! at the right time.

use dojo_lab::{FIRST_TERMINAL, course::StepState};

use super::common::{load_lessons, step_state};
use crate::support::{self, CMU_START_COMMANDS, Terminal, lessons};

/// Types `lines` and returns the IDs of the coach notes triggered by the last line.
fn notes_after(terminal: &mut Terminal, lines: &[&str]) -> Vec<String> {
    let (last, earlier) = lines.split_last().unwrap();
    terminal.play(earlier);
    terminal.notes.clear();
    terminal.play(&[last]);
    terminal.notes.clone()
}

#[test]
fn common_mistakes_trigger_exactly_one_note_in_every_lesson() {
    let script = format!("{} <<EOF", CMU_START_COMMANDS[0]);
    let create = "user create --username a-b --role crypto-user";
    let mut failures = Vec::new();
    for lesson in load_lessons(lessons::selected()) {
        // Lessons that start from an empty account have no HSM tool installed.
        let has_tool = lesson.client != "none";
        let has_cmu = has_tool && lesson.client != "sdk-5";
        let is_linux = lesson.host == "linux";

        // Each case is `(applies to this lesson, lines to type, expected note ID)`.
        let cases: [(bool, &[&str], &str); 11] = [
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
            // The `users` lesson asks the learner to try an invalid username, so it's exempt.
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

        for (applies, lines, expected) in cases {
            if !applies {
                continue;
            }
            let mut terminal = Terminal::lesson(&lesson.id);
            // CMU can't start in this lesson until the client is set up.
            let is_new_client = lesson.id == "set-up-cmu";
            terminal.play(&[if is_new_client {
                "^before prove"
            } else {
                "^connect"
            }]);
            let mut notes = notes_after(&mut terminal, lines);

            // Keep only the notes about mistakes, which are the ones that have a `takeaway`.
            let loaded = terminal.lab.lesson().unwrap();
            notes.retain(|id| loaded.note(id).unwrap().takeaway.is_some());
            if notes != [expected] {
                failures.push(format!("{}: {lines:?}: {notes:?}", lesson.id));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn remaining_login_attempts_count_down_to_the_lockout() {
    for id in [
        "activate-linux",
        "activate-cloudhsm-cli-linux",
        "automation",
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&["^connect", "^tool"]);
        for remaining in (0..6).rev() {
            let notes = notes_after(&mut terminal, &["^wrong-password"]);
            assert_eq!(
                notes.contains(&"tries-left".to_owned()),
                remaining > 0,
                "{id}"
            );
            assert_eq!(
                terminal.expand("{refused} {tries}"),
                format!("admin {remaining}"),
                "{id}"
            );
        }
    }

    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^tool", "loginHSM PRECO admin wrong-1"]);
    assert_eq!(terminal.expand("{tries}"), "5");
}

#[test]
fn step_solved_early_is_marked_complete_when_its_turn_comes() {
    let completed_early = |terminal: &Terminal| -> Vec<String> {
        let steps = terminal.lab.steps_completed_early();
        steps.iter().map(|step| step.id.clone()).collect()
    };

    let mut terminal = Terminal::before("users", "list-users");
    terminal.play(&["^log-in"]);
    assert_eq!(step_state(&terminal, "log-in"), StepState::Todo);
    assert!(completed_early(&terminal).is_empty());

    terminal = Terminal::from_lab(support::load_lab(&terminal.lab.save()).unwrap());
    terminal.play(&["^list-users"]);
    assert_eq!(step_state(&terminal, "log-in"), StepState::Done);
    assert_eq!(completed_early(&terminal), ["log-in"]);

    terminal.play(&["^create"]);
    assert!(completed_early(&terminal).is_empty());
}

#[test]
fn optional_step_gives_feedback_only_on_request() {
    let mut terminal = Terminal::before("activate-linux", "prove");
    terminal.play(&["^start"]);
    assert!(terminal.lab.step_feedback(FIRST_TERMINAL, false).is_empty());
    assert!(!terminal.lab.step_feedback(FIRST_TERMINAL, true).is_empty());
}

#[test]
fn learner_types_the_passphrase_only_if_the_lesson_does_not_know_it() {
    for (passphrase, is_custom) in [("harbor-lamp", false), ("my-own-one", true)] {
        let mut terminal = Terminal::before("quorum-first-time", "make-key");
        terminal.play(&[
            "openssl genrsa -aes256 -out officer1.key 2048",
            passphrase,
            passphrase,
        ]);
        assert!(
            !terminal.lab.needs_learner_passphrase(FIRST_TERMINAL),
            "the shell prompt isn't a passphrase prompt"
        );

        terminal.play(&["openssl rsa -in officer1.key -pubout"]);
        assert_eq!(
            terminal.lab.needs_learner_passphrase(FIRST_TERMINAL),
            is_custom
        );
    }
}
