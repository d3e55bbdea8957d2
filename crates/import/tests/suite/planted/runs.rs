//! Plants the same problems in runs of the collection script, with failed commands and other runs.

use std::fmt::Write;

use dojo_lesson::{
    ReviewCheck::{ClientsConnect, HsmHealth},
    ReviewStatus::{MustFix, Passed},
};
use serde_json::Value;

use super::{
    PLANTS, Plant, assert_reported,
    cluster::{Cluster, ID},
    planted, review,
};
use crate::{example::Files, support::assert_contains};

const OLDER: &str = "2027-01-05T04:00:00Z";
const NEWER: &str = "2027-01-06T01:00:00Z";

/// The command that saves each of a cluster's files, in the script's order.
const COMMANDS: [(&str, &str); 18] = [
    ("cloudhsm-cli.cfg", "cat /etc/cloudhsm-cli.cfg"),
    ("cloudhsm-dyn.cfg", "cat /etc/cloudhsm-dyn.cfg"),
    ("cloudhsm-jce.cfg", "cat /etc/cloudhsm-jce.cfg"),
    ("cloudhsm-pkcs11.cfg", "cat /etc/cloudhsm-pkcs11.cfg"),
    ("clusters", "aws cloudhsmv2 describe-clusters"),
    ("backups", "aws cloudhsmv2 describe-backups"),
    ("stores", "aws kms describe-custom-key-stores"),
    ("vpcs", "aws ec2 describe-vpcs"),
    ("routes", "aws ec2 describe-route-tables"),
    ("groups", "aws ec2 describe-security-groups"),
    ("instances", "aws ec2 describe-instances"),
    ("ca", "print_certificates /etc/customerCA.crt"),
    ("hsm-info", "cloudhsm-cli cluster hsm-info"),
    (
        "quorums",
        "cloudhsm-cli quorum token-sign list-quorum-values",
    ),
    ("anchors", "cloudhsm-cli cluster mtls list-trust-anchors"),
    ("users", "cloudhsm-cli user list"),
    (
        "enforcement",
        "cloudhsm-cli cluster mtls get-enforcement # as crypto-user ledger",
    ),
    (
        "keys",
        "cloudhsm-cli key list --verbose # as crypto-user ledger",
    ),
];

/// Returns how `command` ends when the person who runs the script isn't allowed to run it.
fn denied(command: &str) -> &'static str {
    if command.starts_with("aws") {
        "!An error occurred (AccessDenied)\nstatus: 254"
    } else if command.contains("# as") {
        "|{\"error_code\": 1, \"data\": \"Incorrect authentication credentials\"}\nstatus: 1"
    } else {
        "!Permission denied\nstatus: 1"
    }
}

/// Writes a run. `failure` returns the end of the record for a command that fails.
fn run(
    cluster: &Cluster,
    host: &str,
    time: &str,
    failure: impl Fn(&str) -> Option<&'static str>,
) -> String {
    let mut text = format!("HSM Dojo collection 1\ncluster: {ID}\nhost: {host}\n");
    for (name, command) in COMMANDS {
        let output = match &cluster.0[name] {
            Value::String(text) => text.clone(),
            json => format!("{json:#}"),
        };
        let success = format!("|{}\nstatus: 0", output.replace('\n', "\n|"));
        let ending = failure(command).unwrap_or(&success);
        writeln!(text, "\ncommand: {command}\ntime: {time}\n{ending}").unwrap();
    }
    text + "\nend\n"
}

fn whole(cluster: &Cluster, time: &str) -> String {
    run(cluster, "client", time, |_| None)
}

/// Names the files so that the newer one sorts first for every other `seed`.
fn both(seed: usize, older: &str, newer: &str) -> Files {
    let newer_name = ["a.txt", "z.txt"][seed % 2];
    Files([].into())
        .with("m.txt", older)
        .with(newer_name, newer)
}

#[test]
fn heavy_the_newer_run_decides_whether_there_is_a_problem() {
    for (seed, plant) in PLANTS.iter().enumerate() {
        let (healthy, broken) = (planted(seed, &[]), planted(seed, &[plant]));
        let worse = both(seed, &whole(&healthy, OLDER), &whole(&broken, NEWER));
        assert_reported(&review(&worse), plant, "after a healthy run");

        let repaired = both(seed, &whole(&broken, OLDER), &whole(&healthy, NEWER));
        for (check, finding) in review(&repaired) {
            assert!(!finding.is_problem(), "{}: {check}: {finding:?}", plant.2);
        }
    }
}

#[test]
fn heavy_a_collectors_failure_is_listed_and_loses_no_finding() {
    for (seed, plant @ Plant(.., proof, _)) in PLANTS.iter().enumerate() {
        let broken = planted(seed, &[plant]);
        let older = whole(&broken, "2027-01-05T23:00:00Z");
        let full = review(&both(seed, &older, &older));
        for (name, command) in COMMANDS {
            let context = format!("when {command} is denied");
            let newer = run(&broken, "client", NEWER, |it| {
                (it == command).then(|| denied(it))
            });
            assert_reported(&review(&both(seed, &older, &newer)), plant, &context);
            if name == "clusters" {
                continue;
            }

            let alone = Files([].into()).with("a.txt", newer);
            let findings = review(&alone);
            if !proof.contains(&name) {
                assert_reported(&findings, plant, &context);
            }
            for (check, finding) in findings.iter().filter(|(_, it)| it.status == Passed) {
                assert_eq!(full[check].status, Passed, "{context}: {}", finding.title);
            }
            let import = alone.import().unwrap().world.import.unwrap();
            let failures = &import.provenance().unwrap().files[0].failures;
            assert_eq!(failures.len(), 1, "{context}");
            assert_contains(&failures[0], command.split(" #").next().unwrap());
        }
    }
}

#[test]
fn an_older_run_or_another_client_never_hides_an_outage() {
    let endings = [
        "status: 124",
        "|{\"error_code\": 1, \"data\": \"Failed to connect to any HSM\"}\nstatus: 1",
    ];
    for (seed, ending) in endings.into_iter().enumerate() {
        let cluster = planted(seed, &[]);
        let is_cli = |command: &str| command.starts_with("cloudhsm-cli").then_some(ending);
        let outage = |time| run(&cluster, "client", time, is_cli);

        let findings = review(&both(seed, &whole(&cluster, OLDER), &outage(NEWER)));
        assert_eq!(findings[&ClientsConnect].status, MustFix);
        assert_ne!(findings[&HsmHealth].status, Passed);

        let other = run(&cluster, "other", NEWER, |_| None);
        let findings = review(&both(seed, &outage(OLDER), &other));
        assert_eq!(findings[&ClientsConnect].status, MustFix);

        let findings = review(&both(seed, &outage(OLDER), &whole(&cluster, NEWER)));
        assert!(!findings[&ClientsConnect].is_problem());
        assert_eq!(findings[&HsmHealth].status, Passed);
    }
}

#[test]
fn a_run_that_is_over_a_week_older_is_set_aside_by_name() {
    let plant = PLANTS.iter().find(|it| it.0 == HsmHealth).unwrap();
    let newer = whole(&planted(0, &[]), NEWER);
    for (time, is_used) in [
        ("2026-12-30T02:00:00Z", true),
        ("2026-12-30T00:00:00Z", false),
    ] {
        let files = both(
            0,
            &run(&planted(0, &[plant]), "other", time, |_| None),
            &newer,
        );
        assert_eq!(review(&files)[&HsmHealth].is_problem(), is_used);
        let import = files.import().unwrap().world.import.unwrap();
        let set_aside = &import.provenance().unwrap().set_aside;
        assert_eq!(set_aside.contains(&"m.txt".to_owned()), !is_used);
    }
}
