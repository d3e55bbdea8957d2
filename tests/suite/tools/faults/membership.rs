//! Tests adding and removing a cluster's HSMs.

use std::collections::BTreeSet;

use dojo_cluster::hsm::{Opcode, UserType};
use dojo_lab::Input;
use dojo_machine::Flavour;
use dojo_world::{NodeChange, Preset};

use super::{SECOND, change_hsm, enter_in_terminal};
use crate::support::{
    Terminal, assert_contains, assert_not_contains, assert_occurrences, native::CMU_CONFIG_PATH,
};

/// The IP addresses of the first and third HSMs in [`Preset::ThreeHsms`].
const FIRST: &str = "10.0.2.9";
const THIRD: &str = "10.0.1.12";

/// The IP address that a new HSM gets when it's added to `Preset::ThreeHsms`.
const FOURTH: &str = "10.0.1.11";

/// Adds an HSM and returns the resulting notice.
fn add_hsm(terminal: &mut Terminal) -> String {
    terminal.apply(Input::AddHsm);
    terminal.notices.pop().unwrap()
}

fn hsm_addresses(terminal: &Terminal) -> Vec<&str> {
    let nodes = terminal.cluster().nodes();
    nodes.iter().map(|node| node.eni_ip.as_str()).collect()
}

fn distinct_hsm_ids(terminal: &Terminal) -> BTreeSet<&str> {
    let nodes = terminal.cluster().nodes();
    nodes.iter().map(|node| node.hsm().id()).collect()
}

#[test]
fn added_hsm_is_an_unconfigured_copy_of_the_first() {
    let mut terminal = Terminal::cmu(Preset::OutOfSync);
    terminal.play(&["loginHSM CU example_user wrong"]);
    let notice = add_hsm(&mut terminal);
    assert_eq!(
        notice,
        "10.0.1.11 was added from a backup, but it isn't in any client configuration file yet. You \
         can undo this."
    );

    let cluster = terminal.cluster();
    let first = cluster.hsm_at(FIRST).unwrap();
    let added = cluster.hsm_at(FOURTH).unwrap();
    assert_eq!(first.users(), added.users());
    assert_eq!(first.policy(), added.policy());
    assert_eq!(
        added
            .user(UserType::Cu, "example_user")
            .unwrap()
            .login_failures(),
        1,
        "login failure counts are copied too"
    );
    let log: Vec<_> = added.audit_log().iter().map(|event| event.opcode).collect();
    assert_eq!(log, vec![Opcode::RestoreBegin, Opcode::RestoreEnd]);
    assert_eq!(added.clients().count(), 0);
    assert!(
        cluster.nodes()[..3]
            .iter()
            .all(|node| node.hsm().id() != added.id())
    );

    // CMU isn't configured for the new HSM, so it reaches only the original three.
    terminal.play(&["loginHSM CO admin co12345"]);
    assert_occurrences(&terminal.screen, "loginHSM success on server", 3);

    // Undo the login, then undo adding the HSM.
    terminal.apply(Input::Undo);
    terminal.apply(Input::Undo);
    assert_eq!(terminal.cluster().nodes().len(), 3);
}

#[test]
fn cluster_holds_up_to_28_distinct_hsms() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    for _ in 3..28 {
        add_hsm(&mut terminal);
    }
    let notice = add_hsm(&mut terminal);
    assert_eq!(
        notice,
        "Nothing was changed: the cluster has no room for another HSM."
    );

    let distinct_addresses: BTreeSet<_> = hsm_addresses(&terminal).into_iter().collect();
    assert_eq!(distinct_addresses.len(), 28);
    assert_eq!(distinct_hsm_ids(&terminal).len(), 28);
}

#[test]
fn old_session_is_invalid_on_a_new_hsm_at_the_same_address() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    add_hsm(&mut terminal);
    terminal.play(&[&format!("sudo /opt/cloudhsm/bin/configure -a {FOURTH}")]);
    terminal.start_cmu(Flavour::Linux);

    change_hsm(&mut terminal, FOURTH, NodeChange::Remove);
    assert!(
        add_hsm(&mut terminal).starts_with(FOURTH),
        "the IP address is reused"
    );

    // Log in to the new HSM from another terminal. The first terminal must not inherit that login.
    let other = terminal.lab.open_shell();
    for line in [
        &format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}"),
        "loginHSM CO admin co12345",
    ] {
        enter_in_terminal(&mut terminal.lab, other, line);
    }
    let hsm = terminal.cluster().hsm_at(FOURTH).unwrap();
    assert_eq!(hsm.logged_in_users().count(), 1);

    terminal.play(&["createUser CU bob bob1234", "y"]);
    assert_not_contains(&terminal.screen, "createUser success");
    let hsm = terminal.cluster().hsm_at(FOURTH).unwrap();
    assert_eq!(hsm.users().len(), 2);
    assert_eq!(hsm.logged_in_users().count(), 1);
}

#[test]
fn restored_hsm_does_not_reuse_session_handles() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["loginHSM CO admin co12345"]);
    let next_handle = |terminal: &Terminal| terminal.cluster().nodes()[0].hsm().next_session();
    let before = next_handle(&terminal);

    change_hsm(&mut terminal, FIRST, NodeChange::Remove);
    terminal.save_and_reload();
    add_hsm(&mut terminal);
    assert_eq!(next_handle(&terminal), before);
}

#[test]
fn added_hsms_have_unique_ids() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    for address in [FIRST, SECOND, THIRD] {
        add_hsm(&mut terminal);
        change_hsm(&mut terminal, address, NodeChange::Remove);
    }
    assert_eq!(distinct_hsm_ids(&terminal).len(), 3);
}

#[test]
fn empty_cluster_is_restored_from_its_backup() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&[
        "loginHSM CO admin co12345",
        "changePswd CO admin new12345",
        "y",
    ]);
    for address in [FIRST, SECOND, THIRD] {
        let notice = change_hsm(&mut terminal, address, NodeChange::Remove);
        assert_eq!(
            notice,
            format!("{address} was removed from the cluster. You can undo this.")
        );
    }
    assert!(hsm_addresses(&terminal).is_empty());
    assert_eq!(terminal.cluster_state(), "ACTIVE");

    let notice = change_hsm(&mut terminal, SECOND, NodeChange::Remove);
    assert_eq!(notice, "Nothing was changed: there is no HSM at 10.0.3.11.");
    terminal.play(&["listUsers"]);
    assert_contains(&terminal.screen, "listUsers failed");

    terminal.save_and_reload();
    add_hsm(&mut terminal);
    assert_eq!(hsm_addresses(&terminal), vec!["10.0.1.10"]);
    assert_eq!(terminal.cluster_state(), "ACTIVE");
    assert_eq!(terminal.cluster().nodes()[0].hsm().users().len(), 2);
}

#[test]
fn unactivated_cluster_is_limited_to_one_hsm() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    assert_eq!(
        add_hsm(&mut terminal),
        "Nothing was changed: the cluster must be ACTIVE before you can add another HSM."
    );

    change_hsm(&mut terminal, "10.0.1.12", NodeChange::Remove);
    add_hsm(&mut terminal);
    assert_eq!(terminal.cluster_state(), "INITIALIZED");
    let officer = &terminal.cluster().nodes()[0].hsm().users()[0];
    assert_eq!(officer.user_type(), UserType::Preco);
}
