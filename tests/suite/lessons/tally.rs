//! Tests for an attempt's totals (time, commands, hints, and mistakes) and the completion summary.

use dojo_base::clock::LabTime;
use dojo_lab::{
    FIRST_TERMINAL, Input,
    course::{Counter, Tally},
};
use dojo_world::Preset;

use crate::support::{Terminal, load_lab};

fn lesson_in_progress() -> Terminal {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.apply(Input::Hint);
    terminal.play(&["^connect", "^start", "loginHSM PRECO admin wrong-one", "  "]);
    terminal
}

#[test]
fn undo_does_not_roll_back_the_counts() {
    let mut terminal = lesson_in_progress();
    terminal.apply(Input::Undo);
    let tally = terminal.lab.tally();
    assert_eq!(tally.get(Counter::Commands), 2);
    assert_eq!(tally.get(Counter::Hints), 1);
    assert_eq!(tally.get(Counter::Undone), 1);
    assert_eq!(tally.get(Counter::Note("wrong-password")), 1);

    terminal.apply(Input::Redo);
    assert_eq!(terminal.lab.tally().get(Counter::Undone), 1);
}

#[test]
fn undone_time_still_counts() {
    let minutes = |count: u64| LabTime::from_micros(count * 60_000_000);
    let mut lab = Terminal::lesson("activate-linux").lab;

    lab.apply(minutes(3), FIRST_TERMINAL, Input::Line("pwd".into()));
    lab.apply(minutes(5), FIRST_TERMINAL, Input::Undo);
    lab.apply(minutes(1), FIRST_TERMINAL, Input::Line("pwd".into()));
    assert_eq!(lab.tally().get(Counter::Millis), 5 * 60_000);

    let later = lab.world().clock.plus_micros(minutes(2).micros());
    lab.apply(later, FIRST_TERMINAL, Input::Line("pwd".into()));
    assert_eq!(lab.tally().get(Counter::Millis), 7 * 60_000);
}

#[test]
fn show_me_lines_do_not_count_as_commands_or_mistakes() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    for line in [
        "loginHSM PRECO admin wrong-one",
        "loginHSM PRECO admin password",
    ] {
        terminal.apply(Input::Show(line.into()));
    }
    assert!(
        terminal.completed_steps().contains(&"log-in".to_owned()),
        "{}",
        terminal.screen
    );

    let tally = terminal.lab.tally();
    assert_eq!(tally.get(Counter::Commands), 1);
    assert_eq!(tally.get(Counter::Note("wrong-password")), 0);
    assert_eq!(
        tally.get(Counter::ShowMeLines("list-users")),
        2,
        "the lines should be charged to the step that was current"
    );
    assert_eq!(
        terminal.lab.undo_labels().next(),
        Some("loginHSM PRECO admin ********")
    );
}

#[test]
fn reset_clears_the_counts_and_undo_restores_them() {
    let mut terminal = lesson_in_progress();
    let before = terminal.lab.tally().clone();
    terminal.apply(Input::Reset);
    assert_eq!(*terminal.lab.tally(), Tally::default());

    terminal.play(&["pwd"]);
    terminal.apply(Input::Undo);
    terminal.apply(Input::Undo);
    assert_eq!(*terminal.lab.tally(), before);

    terminal.apply(Input::Redo);
    assert_eq!(terminal.lab.tally().get(Counter::Commands), 1);
    assert_eq!(terminal.lab.tally().get(Counter::Hints), 0);
}

#[test]
fn counts_are_saved_and_default_to_zero_in_older_saves() {
    let terminal = lesson_in_progress();
    let saved = terminal.lab.save();
    assert_eq!(load_lab(&saved).unwrap().tally(), terminal.lab.tally());

    let mut without_tally: serde_json::Value = serde_json::from_str(&saved).unwrap();
    without_tally
        .as_object_mut()
        .unwrap()
        .remove("tally")
        .unwrap();
    let older = load_lab(&without_tally.to_string()).unwrap();
    assert_eq!(older.tally().get(Counter::Commands), 0);
    assert_eq!(older.progress(), terminal.lab.progress());

    let mut reopened = load_lab(&saved).unwrap();
    assert_eq!(
        reopened.load_undo_history(&terminal.lab.save_undo_history(12)),
        Ok(())
    );
    assert_eq!(reopened.tally(), terminal.lab.tally());
}

#[test]
fn sandbox_has_no_counts_or_summary() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&["listUsers", "loginHSM PRECO admin wrong-one"]);
    assert_eq!(terminal.lab.tally().get(Counter::Commands), 0);
    assert_eq!(dojo_view::summary(&terminal.lab), None);
}

#[test]
fn summary_lists_the_totals_and_mistakes() {
    let mut terminal = lesson_in_progress();
    terminal.play(&["loginHSM PRECO admin wrong-two"]);
    assert_eq!(
        dojo_view::summary(&terminal.lab),
        None,
        "the lesson isn't complete yet"
    );

    terminal.apply(Input::Skip("list-users".into()));
    terminal.apply(Input::Show("loginHSM PRECO admin password".into()));
    terminal.play(&["changePswd PRECO admin Kiyomizu7", "y", "quit"]);
    let summary = dojo_view::summary(&terminal.lab).unwrap();
    let stats: Vec<_> = summary
        .stats
        .iter()
        .map(|(name, value)| (*name, value.as_str()))
        .collect();
    assert_eq!(
        stats,
        [
            ("Time", "less than a minute"),
            ("Commands", "5"),
            ("Hints", "1"),
            ("Completed by \"Show me\"", "Log in as the PRECO"),
            ("Skipped", "List the users; Verify the new user type"),
        ]
    );

    let lesson = terminal.lab.lesson().unwrap();
    let takeaway = lesson.note("wrong-password").unwrap().takeaway.clone();
    assert_eq!(summary.mistakes, [(takeaway.unwrap(), 2)]);

    terminal.play(&["pwd", "nonsense"]);
    assert_eq!(
        dojo_view::summary(&terminal.lab).unwrap(),
        summary,
        "input after completion shouldn't change the summary"
    );
}

#[test]
fn summary_merges_notes_with_the_same_takeaway() {
    let mut terminal = Terminal::lesson("users");
    terminal.play(&["^connect", "^start"]);
    terminal.play(&[
        "createUser CU example_user Own-Passw0rd",
        "y",
        "A",
        "deleteUser CU nobody_here",
        "B",
    ]);
    while let Some(step) = terminal.lab.current_step().cloned() {
        terminal.play(&step.solution);
    }

    for note in ["not-logged-in-retry", "not-logged-in-rollback"] {
        assert_eq!(terminal.lab.tally().get(Counter::Note(note)), 1, "{note}");
    }
    let takeaways: Vec<_> = dojo_view::summary(&terminal.lab)
        .unwrap()
        .takeaways()
        .collect();
    assert_eq!(
        takeaways,
        ["You must log in before you can create, change, or delete users. (2 times)"]
    );
}
