//! Tests undo and redo.

use dojo_base::console::PromptKind;
use dojo_lab::Input;
use dojo_world::Preset;

use crate::support::Terminal;

#[test]
fn undo_reverts_a_command_with_its_answers_and_elapsed_time() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start", "loginHSM PRECO admin password"]);
    let before = terminal.lab.world().clone();
    terminal.play(&["changePswd PRECO admin NewPassword1", "y"]);
    assert_eq!(terminal.cluster_state(), "ACTIVE");
    assert_eq!(
        terminal.lab.undo_labels().next(),
        Some("changePswd PRECO admin ********")
    );

    terminal.apply(Input::Undo);
    assert_eq!(*terminal.lab.world(), before);
    assert!(
        !terminal
            .completed_steps()
            .contains(&"change-password".to_owned())
    );

    terminal.apply(Input::Redo);
    assert_eq!(terminal.cluster_state(), "ACTIVE");
    assert!(
        terminal
            .completed_steps()
            .contains(&"change-password".to_owned())
    );
}

#[test]
fn undo_at_a_prompt_returns_to_before_the_command() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin -hpswd",
        "NewPassword1",
    ]);
    assert_eq!(terminal.prompt_kind(), Some(PromptKind::Hidden));

    terminal.apply(Input::Undo);
    assert_eq!(terminal.prompt(), "aws-cloudhsm>");
    terminal.play(&["changePswd PRECO admin NewPassword1", "y"]);
    assert_eq!(terminal.cluster_state(), "ACTIVE", "still logged in");
}

#[test]
fn empty_history_shows_a_notice_and_reset_can_be_undone() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.apply(Input::Undo);
    terminal.apply(Input::Redo);
    assert_eq!(terminal.notices.len(), 2);

    terminal.play(&["^connect", "^start", "^activate"]);
    terminal.apply(Input::Reset);
    assert_eq!(terminal.cluster_state(), "INITIALIZED");
    assert_eq!(terminal.prompt().as_str(), "learner@laptop:~$ ");
    assert!(terminal.completed_steps().is_empty());

    terminal.apply(Input::Undo);
    assert_eq!(terminal.cluster_state(), "ACTIVE");
    assert_eq!(terminal.prompt().as_str(), "aws-cloudhsm>");
}

#[test]
fn interrupt_and_skip_can_be_undone() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start", "loginHSM PRECO admin password", "^C"]);
    assert!(terminal.prompt().ends_with("$ "));
    terminal.apply(Input::Undo);
    assert_eq!(terminal.prompt(), "aws-cloudhsm>");
    terminal.play(&["changePswd PRECO admin NewPassword1", "y"]);
    assert_eq!(terminal.cluster_state(), "ACTIVE", "still logged in");

    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    terminal.apply(Input::Skip("list-users".into()));
    terminal.play(&["help"]);
    terminal.apply(Input::Undo);
    assert_eq!(
        terminal.lab.undo_labels().next(),
        Some("Skip: List the users")
    );
}

#[test]
fn new_command_clears_the_redo_history() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["cd /opt"]);
    terminal.apply(Input::Undo);
    assert_eq!(terminal.lab.redo_labels().collect::<Vec<_>>(), ["cd /opt"]);

    terminal.play(&["pwd"]);
    assert_eq!(terminal.lab.redo_labels().count(), 0);
    assert_eq!(terminal.lab.undo_labels().collect::<Vec<_>>(), ["pwd"]);
}
