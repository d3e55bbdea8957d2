//! Tests that undo snapshots are copy-on-write. A read-only command doesn't clone any HSMs, and a
//! change clones only the HSMs it affects.

use dojo_cluster::{
    cloud::{Cluster, Fault, Faults},
    hsm::HsmError,
};
use dojo_lab::Input;
use dojo_world::Preset;

use crate::{
    support::{Terminal, assert_contains},
    tools::helpers::set_fault,
};

/// Returns one flag per HSM, which is `true` if the HSM still shares memory with its counterpart in
/// `before`.
fn shared_hsms(before: &Cluster, terminal: &Terminal) -> Vec<bool> {
    let after = &terminal.lab.world().cluster;
    before
        .nodes()
        .iter()
        .zip(after.current().nodes())
        .map(|(old, new)| old.shares_hsm(new))
        .collect()
}

#[test]
fn reading_copies_no_hsms() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["loginHSM CO admin co12345"]);
    let before = terminal.lab.world().cluster.clone();
    for line in [
        "listUsers",
        "getHSMInfo",
        "info server 0",
        "enable_e2e",
        "server 1",
        "listUsers",
        "getHSMInfo",
        "info server 2",
        "getCert card.crt 2",
        "help",
        "exit",
        "nonsense",
    ] {
        terminal.play(&[line]);
        assert_eq!(
            shared_hsms(before.current(), &terminal),
            [true; 3],
            "{line}"
        );
    }
    assert_contains(&terminal.screen, "getCert Success");
}

#[test]
fn fault_during_a_read_copies_no_hsms() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    let before = terminal.lab.world().cluster.clone();
    set_fault(
        &mut terminal,
        "10.0.3.11",
        Fault::fails(2, HsmError::InvalidInput),
    );
    terminal.play(&["listUsers"]);
    let remaining = Fault::fails(1, HsmError::InvalidInput);
    assert_eq!(
        terminal.lab.world().cluster.current().faults("10.0.3.11"),
        Some(&Faults::from(vec![remaining]))
    );
    assert_eq!(shared_hsms(before.current(), &terminal), [true; 3]);
}

#[test]
fn change_copies_only_the_affected_hsm() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["server 1"]);
    let before = terminal.lab.world().cluster.clone();
    terminal.play(&["loginHSM CO admin co12345"]);
    assert_eq!(
        shared_hsms(before.current(), &terminal),
        [true, false, true]
    );
}

#[test]
fn change_copies_little_of_a_large_cluster() {
    let mut terminal = Terminal::cmu(Preset::Big);
    let size = terminal.lab.save().len();
    for line in [
        "loginHSM CO admin co12345",
        "deleteUser CU user_9",
        "listUsers",
        "logoutHSM",
    ] {
        let before = terminal.lab.world().clone();
        terminal.play(&[line]);
        let copied = terminal.lab.world().unshared_bytes(&before);
        assert!(copied < size / 10, "{line}: {copied} of {size} bytes");
    }
}

#[test]
fn undo_history_is_limited_by_count_and_size() {
    for (preset, steps) in [(Preset::Single, 100..=100), (Preset::Big, 10..=90)] {
        let mut terminal = Terminal::cmu(preset);
        terminal.play(&["loginHSM CO admin co12345"]);
        for number in 3..113 {
            match preset {
                Preset::Big => terminal.play(&[format!("deleteUser CU user_{number}")]),
                _ => terminal.play(&["listUsers"]),
            }
        }

        let count = terminal.lab.undo_labels().count();
        assert!(steps.contains(&count), "{preset:?}: {count}");
        terminal.apply(Input::Undo);
        assert_eq!(terminal.lab.undo_labels().count(), count - 1);
    }
}
