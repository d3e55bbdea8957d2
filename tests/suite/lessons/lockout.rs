//! Tests for how lessons respond when the learner locks a user out.

use dojo_lab::{Input, course::Counter};

use super::common::{Failures, authored, is_completed, terminal_at_start};
use crate::{
    support::{CMU_START_COMMANDS, Terminal, lessons},
    tools::faults::enter_in_terminal,
};

/// Returns `true` if the user is locked out on at least one HSM. That's enough to make a CloudHSM
/// CLI login fail.
fn is_locked(terminal: &Terminal, name: &str) -> bool {
    let nodes = terminal.cluster().nodes();
    nodes.iter().any(|node| {
        let hsm = node.hsm();
        hsm.users()
            .iter()
            .any(|user| user.name() == name && hsm.is_locked(user))
    })
}

fn has_note(terminal: &Terminal, id: &str) -> bool {
    terminal.notes.iter().any(|note| note == id)
}

#[test]
fn every_dead_end_is_a_lockout_that_undo_reverses() {
    for authored in authored(lessons::selected()) {
        // Skip lessons that the learner can finish with `admin` locked out. Cluster setup and
        // `shell-basics` don't need a crypto officer, and the `quorum` preset has six officers.
        let lesson = &authored.lesson;
        if lesson.world == "empty-account"
            || lesson.id == "shell-basics"
            || lesson.world == "quorum"
        {
            continue;
        }

        let notes = lesson.coach.iter().zip(&authored.note_examples);
        let dead_ends: Vec<_> = notes.filter(|(note, _)| note.dead_end).collect();
        let intended = &lesson.damage.as_ref().unwrap().intended;
        assert!(
            !dead_ends.is_empty() || !intended.contains(&"last-admin".parse().unwrap()),
            "{}: a note or the damage check must report that the only officer is locked",
            lesson.id
        );

        for (note, example) in dead_ends {
            let mut terminal = terminal_at_start(&authored);
            terminal.play(example);
            assert!(is_locked(&terminal, "admin"), "{} {}", lesson.id, note.id);
            terminal.apply(Input::Undo);
            assert!(!is_locked(&terminal, "admin"), "{} {}", lesson.id, note.id);
        }
    }
}

#[test]
fn lockout_is_not_a_dead_end_while_the_officer_is_logged_in_elsewhere() {
    for (lesson, step, logged_in_note, dead_end_note) in [
        ("users", "delete", "officer-locked-and-logged-in", "locked"),
        (
            "lockout",
            "last-officer",
            "officer-locked-elsewhere",
            "the-end",
        ),
    ] {
        let mut terminal = Terminal::lesson(lesson);
        terminal.play(&[format!("^before {step}")]);
        let second_terminal = terminal.lab.open_shell();
        for line in [CMU_START_COMMANDS[0], "loginHSM CO admin co12345"] {
            enter_in_terminal(&mut terminal.lab, second_terminal, line);
        }

        terminal.play(&["loginHSM CO admin wrong-1"; 6]);
        assert!(
            has_note(&terminal, logged_in_note),
            "{lesson}: {:?}",
            terminal.notes
        );
        assert!(
            !has_note(&terminal, dead_end_note),
            "{lesson}: {:?}",
            terminal.notes
        );
        assert!(!is_completed(&terminal, step), "{lesson}");

        terminal.lab.close_shell(second_terminal);
        terminal.play(&["listUsers"]);
        assert!(
            has_note(&terminal, dead_end_note),
            "{lesson}: {:?}",
            terminal.notes
        );
    }
}

#[test]
fn lockout_counts_as_one_mistake_despite_more_login_attempts() {
    let mut failures = Failures::default();
    for authored in &authored(lessons::selected()) {
        let notes = authored.lesson.coach.iter().zip(&authored.note_examples);
        for (note, example) in notes.filter(|(note, _)| note.takeaway.is_some()) {
            if !format!("{:?}", note.when).contains("\"locked-out\"") {
                continue;
            }

            let mut terminal = terminal_at_start(authored);
            terminal.play(example);
            terminal.play(&[example.last().unwrap(); 3]);
            let times = terminal.lab.tally().get(Counter::Note(&note.id));
            if times != 1 {
                failures.add(&terminal, &format!("{} was counted {times} times", note.id));
            }
        }
    }
    failures.assert_none();
}

#[test]
fn login_step_can_be_completed_after_undoing_a_lockout() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    terminal.play(&["loginHSM PRECO admin wrong-one"; 6]);
    terminal.play(&["^log-in"]);
    assert!(!is_completed(&terminal, "log-in"));

    terminal.apply(Input::Undo);
    terminal.apply(Input::Undo);
    terminal.play(&["^log-in"]);
    assert!(is_completed(&terminal, "log-in"), "{}", terminal.screen);
}
