//! How the library is installed and configured, and how it finds its state file.

use std::fs;

use super::{FILE_NAME, Installation, built_library};
use crate::support::{native::NativeEnv, samples::named_sample};

#[test]
fn install_copies_the_library_from_a_release_but_never_replaces_another() {
    let native = NativeEnv::new();
    fs::create_dir_all(native.path("release/bin")).unwrap();
    native.copy_program("release/bin/hsm-dojo");
    let install = "release/bin/hsm-dojo install bin --state w.json --preset active-cluster 2>&1";
    assert!(native.bash_ok(install).contains("wasn't installed"));

    let output = native.bash_ok(&format!(
        "mkdir -p release/lib/hsm-dojo
         ln -s {} release/lib/hsm-dojo
         {install}; {install}
         cd /; pkcs11-tool --module $(realpath $OLDPWD/lib/{FILE_NAME}) --list-slots",
        built_library().display()
    ));
    assert!(output.contains("token label        : hsm1"), "{output}");
    assert!(!output.contains("wasn't installed"), "{output}");

    let list = format!("pkcs11-tool --module $PWD/lib/{FILE_NAME} --list-slots 2>&1");
    let outdated = native.bash_ok(&format!("echo >> lib/{FILE_NAME}; {list}"));
    assert!(outdated.contains("different version"), "{outdated}");
    let updated = native.bash_ok(&format!("{install}; {list}"));
    assert!(!updated.contains("different version"), "{updated}");

    // An older installation has a link.
    native.bash_ok(&format!(
        "ln -sf $PWD/release/lib/hsm-dojo/* lib; {install}"
    ));
    assert!(!native.path("lib").join(FILE_NAME).is_symlink());

    let output = native.bash_ok(&format!(
        "rm lib/*; echo real > lib/{FILE_NAME}; {install}; cat lib/*"
    ));
    assert!(output.contains("can't overwrite"), "{output}");
    assert!(output.ends_with("\nreal\n"), "{output}");
}

#[test]
fn without_an_installation_the_state_file_comes_from_the_environment() {
    let native = NativeEnv::new();
    let list = format!(
        "pkcs11-tool --module {} --list-slots",
        built_library().display()
    );
    assert!(native.bash(&list).stderr.contains("Set HSM_DOJO_STATE"));

    let typo = native.bash(&format!("HSM_DOJO_STATE=typo.json {list}"));
    assert!(typo.stderr.contains("typo.json doesn't exist"));
    assert!(!native.path("typo.json").exists());

    native.write_file("notes.txt", "not a state file");
    assert!(
        native
            .bash(&format!("HSM_DOJO_STATE=notes.txt {list}"))
            .stderr
            .contains("notes.txt")
    );
    assert_eq!(
        fs::read(native.path("notes.txt")).unwrap(),
        b"not a state file"
    );

    let log = native.bash_ok(&format!(
        "hsm-dojo init w.json --preset keys; HSM_DOJO_STATE=w.json {list}; cat cloudhsm-pkcs11.log.*"
    ));
    assert!(log.contains("HSM 10.0.1.10:2223 is connecting"), "{log}");
}

#[test]
fn an_unconfigured_client_needs_configure_pkcs11_and_the_certificate() {
    let installation = Installation::with("--preset active-cluster --unconfigured");
    installation.run("configure-cli -a 10.0.1.10");
    installation.fail(
        "p11 -O",
        "CKR_GENERAL_ERROR",
        "configure-cli doesn't affect it",
    );
    installation.run("configure-pkcs11 -a 10.0.1.10");
    installation.fail(
        "p11 -O",
        "CKR_GENERAL_ERROR",
        "customerCA.crt, which is missing",
    );
    installation.run("hsm-dojo certificate w.json > etc/customerCA.crt; p11 -O");
}

#[test]
fn the_configuration_file_controls_the_log_and_can_be_moved() {
    let installation = Installation::new();
    let log = installation.run(
        "configure-pkcs11 --log-level debug --log-rotation never --log-file $PWD/app.log
         mv etc/cloudhsm-pkcs11.cfg other.cfg
         CLOUDHSM_CONFIG_FILENAME=$PWD/other.cfg p11 -O
         cat app.log",
    );
    assert!(
        log.contains("[cloudhsm_pkcs11::session::C_OpenSession][][] C_OpenSession invoked\n"),
        "{log}"
    );
    assert!(!log.contains("password1"), "{log}");
    installation.fail(
        "CLOUDHSM_CONFIG_FILENAME=data p11 -O",
        "CKR_GENERAL_ERROR",
        "data isn't a valid configuration file",
    );
}

#[test]
fn each_configured_cluster_has_its_own_slot() {
    let installation = Installation::new();
    let slots = installation.run(
        "configure-pkcs11 --enable-key-availability-check
         jq '.clusters += .clusters' etc/cloudhsm-pkcs11.cfg > two.cfg
         CLOUDHSM_CONFIG_FILENAME=two.cfg p11 --slot 0x2000000000000002 --list-slots",
    );
    assert!(
        slots.contains("Slot 1 (0x2000000000000002): hsm1"),
        "{slots}"
    );
}

#[test]
fn saved_templates_and_certificates_survive_an_update() {
    let installation = Installation::new();
    let sample = named_sample("world", "pkcs11-templates-and-certificate");
    fs::write(installation.0.path("w.json"), sample).unwrap();
    let output = installation.run(
        "configure-pkcs11 --enable-certificate-storage
         cloudhsm-cli key set-attribute --filter attr.label=guard --name label --value renamed
         p11 --list-objects --type cert
         cat w.json",
    );
    for expected in [
        "DN: CN=invoices",
        r#""wrap_template":[{"flag":["encrypt",true]}]"#,
        r#""unwrap_template":[{"flag":["extractable",false]}]"#,
    ] {
        assert!(output.contains(expected), "{expected}: {output}");
    }
}
