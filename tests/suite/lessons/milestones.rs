//! Tests that the milestones that no built-in lesson uses agree with their parameterized facts.

use std::collections::BTreeSet;

use dojo_lab::course::Scene;
use dojo_lesson::{ClientKind, ClientSetting, Count, Fact, Milestone};

use crate::support::{Terminal, load_authored};

/// Plays `lines` and collects each `(milestone, fact)` pair of values along the way.
fn values(lesson: &str, lines: &[String], milestone: Milestone, fact: &Fact) -> Vec<(bool, bool)> {
    let mut terminal = Terminal::lesson(lesson);
    let mut seen = BTreeSet::new();
    for line in lines {
        terminal.play(&[line]);
        let scene = Scene::new(terminal.lab.world(), None);
        seen.insert((
            Fact::Milestone(milestone).is_true(&scene),
            fact.is_true(&scene),
        ));
    }
    seen.into_iter().collect()
}

#[test]
fn milestones_and_facts_change_together_during_a_lesson() {
    for (id, milestone, fact) in [
        (
            "install-and-configure",
            Milestone::ClientInstalled,
            Fact::Installed("cloudhsm-cli".to_owned()),
        ),
        (
            "install-and-configure",
            Milestone::CaCopyInPlace,
            Fact::LocalFile("customerCA.key".to_owned()),
        ),
        (
            "connect-an-application",
            Milestone::Pkcs11Installed,
            Fact::Installed("pkcs11-tool".to_owned()),
        ),
        (
            "back-up-and-restore",
            Milestone::TestBackup,
            Fact::TestBackups(Count::AtLeast(1)),
        ),
    ] {
        let steps = load_authored(id).unwrap().lesson.steps;
        let lines: Vec<_> = steps.into_iter().flat_map(|step| step.solution).collect();
        let seen = values(id, &lines, milestone, &fact);
        assert_eq!(seen, [(false, false), (true, true)], "{milestone}");
    }
}

#[test]
fn a_setting_belongs_to_one_client() {
    let lines = [
        "^connect",
        "sudo /opt/cloudhsm/bin/configure-pkcs11 --disable-key-availability-check",
    ]
    .map(String::from);
    for (client, setting, is_set) in [
        (
            ClientKind::Pkcs11,
            ClientSetting::SkipAvailabilityCheck,
            true,
        ),
        (ClientKind::Pkcs11, ClientSetting::AllowWeakHashes, false),
        (ClientKind::Cli, ClientSetting::SkipAvailabilityCheck, false),
    ] {
        let fact = Fact::Setting(client, setting);
        let seen = values(
            "repair-pkcs11-signing",
            &lines,
            Milestone::Pkcs11AvailabilityChecked,
            &fact,
        );
        assert_eq!(seen, [(false, is_set), (true, false)], "{fact:?}");
    }
}

#[test]
fn only_client_sdk_5_has_settings() {
    for (client, is_valid) in [("cli", true), ("pkcs11", true), ("cmu", false)] {
        let fields = [("client", client), ("is", "allow-weak-hashes")];
        let fields = fields.map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(
            Fact::parse("setting", &fields).is_ok(),
            is_valid,
            "{client}"
        );
    }
}
