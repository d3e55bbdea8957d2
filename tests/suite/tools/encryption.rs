//! Tests CMU's end-to-end encryption and its handling of lost connections (`docs/reference/cmu.md`
//! §3.4 and 9.6, `docs/reference/errors.md` §4 and 6).

use dojo_cluster::{
    cloud::Fault,
    inferred::{CONNECTION_LOST, NOT_CONNECTED, NOT_ENCRYPTED, SERVER_MODE_PLAIN, fill},
};
use dojo_lab::Input;
use dojo_machine::MachineId;
use dojo_world::Preset;

use crate::{
    support::{Terminal, assert_contains},
    tools::helpers::{output_of, set_fault},
};

const ANCHOR: &str = "/opt/cloudhsm/etc/customerCA.crt";
const START: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

fn remove_anchor(terminal: &mut Terminal) {
    terminal.apply(Input::PutFile {
        machine: MachineId::Instance,
        path: ANCHOR.to_owned(),
        text: None,
    });
}

/// Starts CMU on a three-HSM cluster with the trust anchor missing, then restores the anchor from
/// another terminal. CMU is left in limited mode: connected, but without end-to-end encryption.
fn cmu_in_limited_mode() -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&["cp /opt/cloudhsm/etc/customerCA.crt ."]);
    remove_anchor(&mut terminal);
    terminal.play(&[START]);
    assert!(
        terminal
            .screen
            .ends_with("Enabling E2E failed\naws-cloudhsm>"),
        "{}",
        terminal.screen
    );

    let second = terminal.lab.open_shell();
    let at = terminal.lab.world().clock;
    terminal.lab.apply(
        at,
        second,
        Input::Line("sudo cp customerCA.crt /opt/cloudhsm/etc/".to_owned()),
    );
    terminal
}

#[test]
fn enable_e2e_in_server_mode_affects_only_that_server() {
    let mut terminal = cmu_in_limited_mode();
    assert_eq!(
        output_of(&mut terminal, "server 1"),
        format!("\n{SERVER_MODE_PLAIN}\n\n")
    );
    assert_eq!(
        output_of(&mut terminal, "enable_e2e"),
        "E2E enabled on server 1(10.0.3.11)\n"
    );
    assert_eq!(
        output_of(&mut terminal, "loginHSM CO admin co12345"),
        "\nloginHSM success\n"
    );

    terminal.play(&["exit"]);
    assert_eq!(
        output_of(&mut terminal, "loginHSM CO admin co12345"),
        format!(
            "loginHSM failed: {}\n",
            fill(NOT_ENCRYPTED, &[("i", "0"), ("name", "10.0.2.9")])
        )
    );
    assert_eq!(
        output_of(&mut terminal, "enable_e2e")
            .matches("E2E enabled on server ")
            .count(),
        3
    );
}

#[test]
fn session_stays_encrypted_after_the_trust_anchor_is_removed() {
    let mut terminal = Terminal::cmu(Preset::Single);
    remove_anchor(&mut terminal);
    assert_eq!(
        output_of(&mut terminal, "enable_e2e"),
        "E2E enabled on server 0(10.0.2.9)\n"
    );
    assert!(output_of(&mut terminal, "listUsers").contains("Number of users found:2"));
}

#[test]
fn enable_e2e_reports_and_disconnects_an_unreachable_server() {
    let mut terminal = cmu_in_limited_mode();
    set_fault(&mut terminal, "10.0.3.11", Fault::Unreachable);
    let lost =
        format!("enable_e2e failed: {CONNECTION_LOST}\nenable_e2e failed on server 1(10.0.3.11)\n");
    let expected = format!(
        "E2E enabled on server 0(10.0.2.9)\n\
         {lost}E2E enabled on server 2(10.0.1.12)\nEnabling E2E failed\n"
    );
    assert_eq!(output_of(&mut terminal, "enable_e2e"), expected);

    set_fault(&mut terminal, "10.0.3.11", Fault::Healthy);
    assert!(output_of(&mut terminal, "info server 1").contains(NOT_CONNECTED));
    assert_eq!(
        output_of(&mut terminal, "server 1"),
        "\nServer is in 'E2' mode...\n\n"
    );
    assert_eq!(
        output_of(&mut terminal, "listUsers"),
        format!("listUsers failed: {CONNECTION_LOST}\n")
    );
}

#[test]
fn invalid_user_type_does_not_mask_a_lost_connection() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["loginHSM CO admin co12345"]);
    set_fault(&mut terminal, "10.0.2.9", Fault::Unreachable);
    terminal.play(&["createUser XX bob password1", "y"]);
    assert_contains(
        &terminal.screen,
        &format!("createUser failed: {CONNECTION_LOST}"),
    );
}

#[test]
fn sync_user_checks_both_logins_before_permissions() {
    let mut terminal = Terminal::cmu(Preset::OutOfSync);
    terminal.play(&["server 0", "loginHSM CU example_user password1"]);
    let expected = "syncUser failed: HSM Error: No user is logged in to do this operation\n";
    assert_eq!(output_of(&mut terminal, "syncUser 4 1"), expected);

    terminal.play(&["server 2", "loginHSM CU example_user password1", "server 0"]);
    let expected = "syncUser failed: HSM Error: The current logged in user is not authorized to do \
                    this operation\n";
    assert_eq!(output_of(&mut terminal, "syncUser 4 2"), expected);
}

#[test]
fn slow_destination_delays_sync_user() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&[
        "loginHSM CO admin co12345",
        "createUser CU bob password1",
        "y",
        "server 1",
        "deleteUser CU bob",
    ]);
    terminal.play(&["server 0"]);
    set_fault(&mut terminal, "10.0.3.11", Fault::Slow);

    let before = terminal.lab.world().clock;
    assert!(output_of(&mut terminal, "syncUser 3 1").ends_with("syncUser success\n"));
    assert_eq!(terminal.lab.world().clock, before.plus_micros(4_100_000));
}
