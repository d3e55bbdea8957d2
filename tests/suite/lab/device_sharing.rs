//! Devices are shared with the snapshots of undo. Reading copies no device, and a change copies only the devices that
//! it changes.

use hsm_dojo::{
    cloud::{Cluster, Fault, Faults},
    host::Preset,
    hsm::HsmError,
    lab::{Input, NodeChange},
};

use crate::support::Terminal;

/// Returns for each device of the cluster whether it is still shared with the earlier state.
fn shared(before: &Cluster, terminal: &Terminal) -> Vec<bool> {
    let nodes = before
        .nodes()
        .iter()
        .zip(terminal.lab.world().cluster.nodes());
    nodes.map(|(old, new)| old.shares_device(new)).collect()
}

fn set_fault(terminal: &mut Terminal, address: &str, fault: Fault) {
    terminal.apply(Input::Fault {
        address: address.to_owned(),
        change: NodeChange::Faults(vec![fault]),
    });
}

#[test]
fn reading_copies_no_device() {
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
        assert_eq!(shared(&before, &terminal), [true; 3], "{line}");
    }
    assert!(
        terminal.screen.contains("getCert Success"),
        "{}",
        terminal.screen
    );
}

#[test]
fn a_fault_during_a_read_does_not_copy_the_device() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    let before = terminal.lab.world().cluster.clone();
    set_fault(
        &mut terminal,
        "10.0.3.11",
        Fault::fails(2, HsmError::InvalidInput),
    );
    terminal.play(&["listUsers"]);
    let left = Fault::fails(1, HsmError::InvalidInput);
    assert_eq!(
        terminal.lab.world().cluster.faults("10.0.3.11"),
        Some(&Faults::from(vec![left]))
    );
    assert_eq!(shared(&before, &terminal), [true; 3]);
}

#[test]
fn a_change_copies_only_its_device() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["server 1"]);
    let before = terminal.lab.world().cluster.clone();
    terminal.play(&["loginHSM CO admin co12345"]);
    assert_eq!(shared(&before, &terminal), [true, false, true]);
}

/// A snapshot must not have its own copy of users and files that have not changed.
#[test]
fn a_change_copies_little_of_a_large_cluster() {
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
        let apart = terminal.lab.world().bytes_apart(&before);
        assert!(apart < size / 10, "{line}: {apart} of {size} bytes");
    }
}

#[test]
fn undo_is_bounded_by_number_and_by_bytes() {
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
