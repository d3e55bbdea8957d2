//! Tests for the review's check that clients and key stores can connect.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::Preset;

use super::{checks_with, finding, run_fix, status};
use crate::{
    probe::with_mutual_tls,
    support::{Terminal, assert_contains},
};

#[test]
fn client_that_cannot_connect_must_be_fixed() {
    let healthy = with_mutual_tls("cluster");
    for check in [ReviewCheck::ClientsConnect, ReviewCheck::SurvivesFailure] {
        assert_eq!(status(&healthy, check), ReviewStatus::Passed, "{check}");
    }
    for (line, fix) in [
        ("rm me.key", "me.key"),
        ("cp other.key me.key", "match the key"),
        ("sudo rm /opt/cloudhsm/etc/customerCA.crt", "CA certificate"),
        (
            "sudo /opt/cloudhsm/bin/configure-pkcs11 -a 10.9.9.9",
            "configure-pkcs11",
        ),
        (
            "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups sg-1a7d3e58",
            "security group",
        ),
    ] {
        let mut terminal = healthy.clone();
        terminal.attempt(&[line]);
        assert_eq!(
            checks_with(&terminal, ReviewStatus::MustFix),
            ["clients-connect"],
            "{line}"
        );
        for check in [ReviewCheck::ClientsConnect, ReviewCheck::SurvivesFailure] {
            assert_contains(&finding(&terminal, check).fix, fix);
        }
    }
}

#[test]
fn suggested_commands_reconnect_every_client() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&[
        "^connect",
        "sudo sed -i s/10.0.2.9/10.0.2.99/ /opt/cloudhsm/etc/*.cfg",
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::ClientsConnect),
        ReviewStatus::MustFix
    );
    for _ in 0..3 {
        if finding(&terminal, ReviewCheck::ClientsConnect).is_problem() {
            run_fix(&mut terminal, ReviewCheck::ClientsConnect);
        }
    }
    assert_eq!(
        status(&terminal, ReviewCheck::ClientsConnect),
        ReviewStatus::Passed
    );
}

#[test]
fn missing_configuration_is_neither_an_outage_nor_a_pass() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["sudo rm /opt/cloudhsm/etc/cloudhsm-cli.cfg"]);
    assert_eq!(
        status(&terminal, ReviewCheck::ClientsConnect),
        ReviewStatus::NotApplicable
    );
}

#[test]
fn client_with_an_invalid_configuration_must_be_fixed() {
    for (id, file) in [
        ("mutual-tls", "cloudhsm-cli.cfg"),
        ("mutual-tls", "cloudhsm-pkcs11.cfg"),
        ("users", "cloudhsm_mgmt_util.cfg"),
        ("users", "cloudhsm_client.cfg"),
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&[
            "^connect",
            &format!("echo {{ | sudo tee /opt/cloudhsm/etc/{file}"),
        ]);
        let finding = finding(&terminal, ReviewCheck::ClientsConnect);
        assert_eq!(finding.status, ReviewStatus::MustFix, "{file}");
        assert_contains(&finding.risk, file);
    }
}

#[test]
fn failed_or_disconnected_key_store_is_a_warning() {
    let mut terminal = Terminal::lesson("repair-key-store");
    let failed = finding(&terminal, ReviewCheck::ClientsConnect);
    assert_eq!(failed.status, ReviewStatus::Warning);
    assert_contains(&failed.risk, "FAILED");

    let id = &terminal.lab.world().account().unwrap().key_stores[0].id;
    let disconnect = format!("aws kms disconnect-custom-key-store --custom-key-store-id {id}");
    terminal.play(&["^connect", &disconnect]);
    let disconnected = finding(&terminal, ReviewCheck::ClientsConnect);
    assert_eq!(disconnected.status, ReviewStatus::Warning);
    assert_contains(&disconnected.risk, "is disconnected");
}
