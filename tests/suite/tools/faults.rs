//! Tests how CMU behaves when an HSM is slow, unreachable, or failing, or has a user logged in from
//! another session.

mod fault_command;
mod membership;

use dojo_cluster::{
    cloud::{Fault, Faults},
    hsm::{Client, Hsm, HsmError, Opcode, User, UserType},
    inferred::{CONNECTION_LOST, NOT_CONNECTED},
};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, TerminalId};
use dojo_world::{NodeChange, Preset};

use crate::support::{Terminal, assert_contains, load_lab, native::CMU_CONFIG_PATH};

/// The IP address of the second HSM in [`Preset::ThreeHsms`].
const SECOND: &str = "10.0.3.11";

fn cmu_with_fault(fault: Fault) -> Terminal {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    set_second_hsm_fault(&mut terminal, fault);
    terminal
}

fn set_second_hsm_fault(terminal: &mut Terminal, fault: Fault) {
    change_hsm(terminal, SECOND, NodeChange::Faults(vec![fault]));
}

/// Applies `change` to the HSM at `address` and returns the resulting notice.
fn change_hsm(terminal: &mut Terminal, address: &str, change: NodeChange) -> String {
    terminal.apply(Input::Fault {
        address: address.to_owned(),
        change,
    });
    terminal.notices.pop().unwrap()
}

fn log_in(user_type: UserType, name: &str) -> NodeChange {
    NodeChange::LogIn {
        user_type,
        name: name.to_owned(),
    }
}

/// Types `line` in `terminal`, then advances the clock until its program needs more input.
pub(crate) fn enter_in_terminal(lab: &mut Lab, terminal: TerminalId, line: &str) {
    Driver::line(lab, terminal, line).finish(lab);
}

/// Runs `line` and returns how long it took in simulated milliseconds.
fn elapsed_millis(terminal: &mut Terminal, line: &str) -> u64 {
    let before = terminal.lab.world().clock.micros();
    terminal.play(&[line]);
    (terminal.lab.world().clock.micros() - before) / 1000
}

#[test]
fn slow_hsm_delays_commands_but_completes_them() {
    let mut terminal = cmu_with_fault(Fault::Slow);
    assert_eq!(
        elapsed_millis(&mut terminal, "loginHSM CO admin co12345"),
        4_150
    );
    assert_eq!(elapsed_millis(&mut terminal, "listUsers"), 4_150);
    assert_eq!(
        terminal
            .screen
            .matches("loginHSM success on server")
            .count(),
        3
    );
    assert_eq!(
        terminal.screen.matches("Number of users found:2").count(),
        3
    );
}

#[test]
fn unreachable_hsm_times_out_while_the_others_continue() {
    let mut terminal = cmu_with_fault(Fault::Unreachable);
    assert_eq!(elapsed_millis(&mut terminal, "listUsers"), 3_150);
    assert_eq!(
        terminal.screen.matches("Number of users found:2").count(),
        2
    );
    assert_contains(&terminal.screen, "listUsers failed on server 1(10.0.3.11)");

    set_second_hsm_fault(&mut terminal, Fault::Healthy);
    terminal.play(&["loginHSM CO admin co12345"]);
    assert_eq!(
        terminal
            .screen
            .matches("loginHSM success on server")
            .count(),
        2,
        "CMU doesn't reconnect"
    );
}

#[test]
fn startup_fails_on_an_unreachable_hsm_but_waits_for_a_slow_one() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let start = &format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}");
    set_second_hsm_fault(&mut terminal, Fault::Unreachable);
    terminal.play(&[start]);
    assert_contains(&terminal.screen, "Connection timed out");

    set_second_hsm_fault(&mut terminal, Fault::Slow);
    assert_eq!(elapsed_millis(&mut terminal, start), 4_150);
    assert_eq!(terminal.prompt().as_str(), "aws-cloudhsm>");
}

#[test]
fn lost_connection_does_not_time_out_again() {
    let mut terminal = cmu_with_fault(Fault::drops(false));
    assert_eq!(
        elapsed_millis(&mut terminal, "loginHSM CO admin co12345"),
        150
    );
    set_second_hsm_fault(&mut terminal, Fault::Unreachable);
    assert_eq!(elapsed_millis(&mut terminal, "listUsers"), 150);
}

#[test]
fn retry_succeeds_once_the_hsm_recovers() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["loginHSM CO admin co12345"]);
    set_second_hsm_fault(&mut terminal, Fault::fails(2, HsmError::InvalidInput));
    terminal.play(&["changePswd CO admin new12345", "y", "R", "R"]);
    let screen = &terminal.screen;
    assert_eq!(
        screen
            .matches("changePswd failed: HSM Error: Invalid input data/params")
            .count(),
        2,
        "{screen}"
    );
    assert_eq!(
        screen.matches("changePswd success on server").count(),
        3,
        "{screen}"
    );
}

#[test]
fn connection_lost_during_sync_user_or_get_cert_stays_closed() {
    for line in ["syncUser 1 0", "getCert PO.crt 4"] {
        let mut terminal = Terminal::cmu(Preset::ThreeHsms);
        terminal.play(&["loginHSM CO admin co12345", "server 1"]);
        set_second_hsm_fault(&mut terminal, Fault::Unreachable);
        terminal.play(&[line]);
        set_second_hsm_fault(&mut terminal, Fault::Healthy);
        terminal.play(&["info server 1"]);
        assert_contains(&terminal.screen, &format!("failed: {CONNECTION_LOST}\n"));
        assert_contains(&terminal.screen, NOT_CONNECTED);
    }
}

#[test]
fn fault_is_reported_and_can_be_undone_and_redone() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    let notice = change_hsm(&mut terminal, SECOND, NodeChange::Faults(vec![Fault::Slow]));
    assert_eq!(notice, "10.0.3.11 is slow. You can undo this.");

    let fails = Fault::fails(2, HsmError::NoSuchUser);
    let notice = change_hsm(&mut terminal, SECOND, NodeChange::Faults(vec![fails]));
    assert_eq!(
        notice,
        "10.0.3.11 is slow and will reject its next 2 operations (user-missing). You can undo this."
    );
    assert_eq!(
        terminal.lab.undo_labels().next(),
        notice.strip_suffix(". You can undo this.")
    );

    terminal.apply(Input::Undo);
    assert_eq!(
        terminal.lab.world().cluster.current().faults(SECOND),
        Some(&Faults::from(vec![Fault::Slow]))
    );
    terminal.apply(Input::Undo);
    assert_eq!(
        terminal.lab.world().cluster.current().faults(SECOND),
        Some(&Faults::default())
    );
    terminal.apply(Input::Redo);
    assert_eq!(
        terminal.lab.world().cluster.current().faults(SECOND),
        Some(&Faults::from(vec![Fault::Slow]))
    );
    assert_eq!(terminal.prompt(), "aws-cloudhsm>", "CMU is still running");
    assert_eq!(
        load_lab(&terminal.lab.save()).unwrap().world(),
        terminal.lab.world()
    );
}

#[test]
fn invalid_hsm_change_is_explained_and_has_no_effect() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    let before = terminal.lab.world().clone();
    let undo_count = terminal.lab.undo_labels().count();
    for (address, node_change, reason) in [
        (
            "10.9.9.9",
            NodeChange::Remove,
            "there is no HSM at 10.9.9.9",
        ),
        (
            "",
            NodeChange::Faults(vec![Fault::Slow]),
            "there is no HSM at .",
        ),
        ("\u{0}ü", NodeChange::LogOut, "there is no HSM at"),
        (
            SECOND,
            NodeChange::Faults(vec![Fault::Healthy]),
            "10.0.3.11 is healthy",
        ),
        (
            SECOND,
            log_in(UserType::Cu, "admin"),
            "CU admin can't log in to 10.0.3.11 (user-missing)",
        ),
        (
            SECOND,
            NodeChange::LogOut,
            "10.0.3.11 has no users logged in from another session",
        ),
    ] {
        let notice = change_hsm(&mut terminal, address, node_change);
        assert!(notice.starts_with("Nothing was changed: "), "{notice}");
        assert!(notice.contains(reason), "{notice}");
    }
    assert_eq!(terminal.lab.world(), &before);
    assert_eq!(terminal.lab.undo_labels().count(), undo_count);
}

#[test]
fn simulated_logins_do_not_complete_lesson_steps() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^before prove"]);
    let address = terminal.cluster().nodes()[0].eni_ip.clone();
    let done = terminal.lab.progress().unwrap().done().clone();

    change_hsm(&mut terminal, &address, log_in(UserType::Co, "admin"));
    change_hsm(&mut terminal, &address, NodeChange::LogOut);
    assert_eq!(*terminal.lab.progress().unwrap().done(), done);
    terminal.play(&["pwd"]);
    assert_eq!(*terminal.lab.progress().unwrap().done(), done);

    terminal.play(&["^prove"]);
    assert!(
        terminal.lab.progress().unwrap().done().contains("prove"),
        "the learner's own login completes the step"
    );
}

#[test]
fn user_logged_in_elsewhere_is_busy_until_logout() {
    let mut terminal = Terminal::cmu(Preset::OutOfSync);
    let notice = change_hsm(
        &mut terminal,
        "10.0.2.9",
        log_in(UserType::Cu, "Example_User"),
    );
    assert_eq!(
        notice,
        "CU Example_User is logged in to 10.0.2.9 from another session. You can undo this."
    );
    let notice = change_hsm(
        &mut terminal,
        "10.0.2.9",
        log_in(UserType::Cu, "example_user"),
    );
    assert_eq!(
        notice,
        "Nothing was changed: CU example_user is logged in to 10.0.2.9 from another session."
    );

    // `drop_lost_clients` closes the sessions of dead processes. The login that this fault
    // simulates must survive that cleanup.
    terminal
        .lab
        .drop_lost_clients(|client| client == Client(FIRST_TERMINAL));
    terminal.play(&[
        "loginHSM CO admin co12345",
        "changePswd CU example_user fresh-one",
        "y",
        "A",
    ]);
    assert!(terminal.screen.contains(
        "changePswd failed: HSM Error: Deletion or Changing password of a logged in User is denied"
    ));

    assert_eq!(
        change_hsm(&mut terminal, "10.0.2.9", NodeChange::LogOut),
        "10.0.2.9 has no users logged in from another session. You can undo this."
    );
    terminal.play(&["changePswd CU example_user fresh-one", "y", "A"]);
    assert_contains(&terminal.screen, "changePswd success on server 0(10.0.2.9)");

    let log = terminal.cluster().hsm_at("10.0.2.9").unwrap().audit_log();
    let user_events = |opcode| {
        log.iter()
            .filter(|event| event.opcode == opcode && event.user.is_some())
            .count()
    };
    assert_eq!(user_events(Opcode::Login), 2);
    assert_eq!(user_events(Opcode::Logout), 1);
    assert_eq!(user_events(Opcode::CloseSession), 0);
}

#[test]
fn locked_users_and_appliance_users_cannot_log_in_elsewhere() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["loginHSM CO admin wrong"; 6]);
    let notice = change_hsm(&mut terminal, "10.0.2.9", log_in(UserType::Co, "admin"));
    assert_eq!(
        notice,
        "Nothing was changed: CO admin can't log in to 10.0.2.9 (login-failure)."
    );
    let notice = change_hsm(&mut terminal, "10.0.2.9", log_in(UserType::Au, "app_user"));
    assert_eq!(
        notice,
        "Nothing was changed: AU app_user can't log in to 10.0.2.9 (not-permitted)."
    );
}

#[test]
fn login_elsewhere_resets_failures_and_logout_tolerates_a_missing_user() {
    let mut terminal = Terminal::cmu(Preset::OutOfSync);
    terminal.play(&["loginHSM CU example_user wrong"]);
    change_hsm(
        &mut terminal,
        "10.0.2.9",
        log_in(UserType::Cu, "example_user"),
    );
    let mut world = terminal.lab.world().clone();
    let hsm = world.cluster.current().hsm_at("10.0.2.9").unwrap();
    let user = hsm.user(UserType::Cu, "example_user");
    assert_eq!(user.map(User::login_failures), Some(0));

    // Mimic a hand-edited state file in which another machine (`Client::ELSEWHERE`) has two
    // sessions and its logged-in user has been deleted.
    let at = world.clock;
    let log_out = |hsm: &mut Hsm| {
        hsm.remove_user(UserType::Cu, "example_user");
        hsm.open_session(Client::ELSEWHERE);
        hsm.log_out_elsewhere(at)
    };
    assert_eq!(
        world.cluster.current_mut().update_hsm("10.0.2.9", log_out),
        Some(false)
    );

    let hsm = world.cluster.current().hsm_at("10.0.2.9").unwrap();
    assert!(hsm.clients().all(|client| client != Client::ELSEWHERE));
    assert!(
        hsm.audit_log()
            .iter()
            .all(|event| event.opcode != Opcode::Logout)
    );
}
