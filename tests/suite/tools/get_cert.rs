//! Tests that `getCert` saves an HSM's certificates byte for byte, both in a lab and on the real
//! file system.

use std::{fs, rc::Rc};

use dojo_base::{clock::LabTime, console::Effect};
use dojo_cluster::{
    assets::Certificates,
    cloud::Fault,
    hsm::{CertificateKind, Hsm},
    inferred::{FILE_NOT_OPENED, fill},
};
use dojo_lab::{FIRST_TERMINAL, Input, Lab, Start, save::SavedLab};
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    Terminal,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

/// Every certificate type that `getCert` accepts.
const KINDS: [u32; 5] = [1, 2, 4, 8, 16];

/// Returns the PEM text that `getCert` should save for the certificate type `number`.
fn expected_certificate(hsm: &Hsm, number: u32) -> String {
    let name = hsm
        .certificate(CertificateKind::from_number(number).unwrap())
        .unwrap();
    Certificates::built_in().text(&name).unwrap().to_owned()
}

#[test]
fn saved_certificates_match_the_hsm() {
    for (flavour, directory) in [
        (Flavour::Linux, "/home/ec2-user"),
        (Flavour::Windows, r"C:\Program Files\Amazon\CloudHSM"),
    ] {
        let mut terminal = Terminal::new(Start::sandbox(Preset::ThreeHsms, flavour, 1));
        terminal.start_cmu(flavour);
        for (server, ip) in [(1, "10.0.3.11"), (2, "10.0.1.12")] {
            terminal.play(&[&format!("server {server}")]);
            for kind in KINDS {
                terminal.play(&[&format!("getCert {kind}.crt {kind}")]);
                let files = &terminal.lab.world().instance.files;
                let base = files.style().path(directory);
                let path = files.style().resolve(&base, &format!("{kind}.crt"));
                let saved = files.read(&path, "root");
                let expected = expected_certificate(terminal.cluster().hsm_at(ip).unwrap(), kind);
                assert_eq!(saved, Ok(expected.as_bytes()), "{}", terminal.screen);
            }
        }
        assert_eq!(terminal.screen.matches("getCert Success\n").count(), 10);
    }
}

/// A `getCert` command that saves the manufacturer's root certificate. That certificate comes from
/// the built-in [`Certificates`], not from a file on an emulated machine.
const GET_ROOT_CERT: &str = "getCert root.crt 1";

/// Runs a `getCert` command. Returns `true` if it saved the certificate, or `false` if a notice
/// reported that the certificates are still loading.
fn try_get_cert(terminal: &mut Terminal, line: &str) -> bool {
    let successes = terminal.screen.matches("getCert Success\n").count();
    let notices = terminal.notices.len();
    terminal.play(&[line]);
    let still_loading = terminal.notices[notices..].iter().any(|notice| {
        notice
            == "HSM Dojo is still loading its certificates, so no file was saved. Try again in a \
                moment."
    });
    let saved = terminal.screen.matches("getCert Success\n").count() == successes + 1;
    assert_ne!(still_loading, saved, "{}", terminal.screen);
    saved
}

#[test]
fn only_the_customer_ca_can_be_saved_before_certificates_load() {
    let mut terminal = Terminal::from_lab(Lab::new(
        Start::sandbox(Preset::Single, Flavour::Linux, 1),
        None,
    ));
    terminal.start_cmu(Flavour::Linux);
    terminal.play(&["server 0"]);
    assert!(!try_get_cert(&mut terminal, GET_ROOT_CERT));
    assert!(try_get_cert(&mut terminal, "getCert ca.crt 4"));

    terminal
        .lab
        .set_certificates(Rc::new(Certificates::built_in()));
    assert!(try_get_cert(&mut terminal, GET_ROOT_CERT));
}

#[test]
fn waits_for_a_slow_server() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["server 0"]);
    let mut world = terminal.lab.world().clone();
    assert!(
        world
            .cluster
            .current_mut()
            .set_fault("10.0.2.9", Fault::Slow)
    );
    terminal.lab.set_world(world);

    let effects = terminal.lab.apply(
        LabTime::default(),
        FIRST_TERMINAL,
        Input::Line(GET_ROOT_CERT.to_owned()),
    );
    assert!(
        matches!(effects.last(), Some(Effect::WakeAt(_))),
        "{effects:?}"
    );

    terminal.apply(Input::Tick);
    assert!(
        terminal.screen.ends_with("getCert Success\nserver0>"),
        "{}",
        terminal.screen
    );
}

#[test]
fn certificates_survive_undo_redo_and_reset() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["server 0"]);
    let saved = terminal.lab.save();
    let world = terminal.lab.world().clone();
    assert!(try_get_cert(&mut terminal, GET_ROOT_CERT));

    terminal.apply(Input::Undo);
    assert!(try_get_cert(&mut terminal, GET_ROOT_CERT));
    terminal.apply(Input::Undo);
    terminal.apply(Input::Redo);
    assert!(try_get_cert(&mut terminal, GET_ROOT_CERT));

    terminal.lab.set_world(world.clone());
    assert!(try_get_cert(&mut terminal, GET_ROOT_CERT));

    terminal.apply(Input::Reset);
    terminal.start_cmu(Flavour::Linux);
    terminal.play(&["server 0"]);
    assert!(try_get_cert(&mut terminal, GET_ROOT_CERT));

    // The built-in certificates aren't part of the save, so reopening the lab without them must
    // give the same world and the same saved text.
    let reopened = SavedLab::read(&saved).unwrap().open(None);
    assert_eq!(reopened.save(), saved);
    assert_eq!(reopened.world(), &world);
}

#[test]
fn native_cmu_saves_certificates_to_real_files() {
    let native = NativeEnv::new();
    let lines: String = KINDS
        .iter()
        .map(|kind| format!("getCert {kind}.crt {kind}\n"))
        .collect();
    let outcome = run(
        native.cmu(CMU_CONFIG_PATH),
        format!("server 0\n{lines}getCert no/folder.crt 1\ngetCert . 1\nquit\n"),
    );
    assert_eq!(
        outcome.stdout.matches("getCert Success\n").count(),
        5,
        "{}",
        outcome.stdout
    );
    for path in ["no/folder.crt", "."] {
        let error = fill(FILE_NOT_OPENED, &[("path", path)]) + "\n";
        assert!(outcome.stdout.contains(&error), "{path}");
    }
    assert!(
        outcome
            .stderr
            .contains("Can't write to no/folder.crt on this computer: "),
        "{}",
        outcome.stderr
    );

    let world = Preset::Activation.world(Flavour::Linux, 1);
    for kind in KINDS {
        let saved = fs::read_to_string(native.path(&format!("{kind}.crt"))).unwrap();
        assert_eq!(
            saved,
            expected_certificate(world.cluster.current().nodes()[0].hsm(), kind)
        );
    }
}
