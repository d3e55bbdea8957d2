//! Reproduces each troubleshooting scenario's error, and compares `:why` with its debrief.

use dojo_lab::course;
use dojo_lesson::{Block, Lesson, plain_sentence};
use dojo_reference::why;
use dojo_test_lab::Terminal;

use super::name;

/// Each scenario, its diagnosis, and a phrase about the cause that the debrief also uses.
#[rustfmt::skip]
const SCENARIOS: &[(&str, &str, &str)] = &[
    ("repair-closed-port", "cannot-connect/closed-port", "security group"),
    ("repair-degraded", "hsm-degraded/creation-failed", "creation failed"),
    ("repair-empty-csr", "unreadable-csr/no-hsm", "no CSR"),
    ("repair-key-approval", "bad-signature/approver-unregistered", "registered a public key"),
    ("repair-key-cannot-sign", "key-use-denied/sign", "sign"),
    ("repair-key-not-found", "key-not-found/hidden", "key share"),
    ("repair-key-store", "kms-invalid-credentials/wrong-password", "kmsuser password"),
    ("repair-key-unavailable", "key-unavailable/one-hsm", "only one"),
    ("repair-login-cli", "login-failure/shell-expansion?outdated-pin?", "double quotes"),
    ("repair-login-cmu", "login-failure/password-differs", "password again"),
    ("repair-login-locked", "login-failure/locked-out", "retrying an old password"),
    ("repair-no-address", "no-address/placeholder", "IP address"),
    ("repair-no-mode", "cluster-mode/missing", "--mode"),
    ("repair-not-activated", "second-hsm/not-activated", "activated"),
    ("repair-old-type", "hsm-type/unavailable", "--hsm-type hsm2m.medium"),
    ("repair-pkcs11-signing", "ckr-function-failed/key-unavailable", "on at least two"),
    ("repair-pkcs11-slot", "ckr-slot-id-invalid/wrong-slot", "by its label"),
    ("repair-pkcs11-template", "ckr-attribute-value-invalid/not-private", "--private"),
    ("repair-same-file", "initialize-rejected/same-certificate", "passes the same"),
    ("repair-second-hsm", "second-hsm/not-activated", "activated"),
    ("repair-stale-csr", "initialize-rejected/other-key", "download the CSR again"),
    ("repair-trust-anchor", "referenced-file/trust-anchor", "customerCA.crt"),
    ("repair-zone", "cluster-subnets/zone", "SubnetMapping"),
];

/// Returns the commands that the ticket shows, followed by any that it only describes.
fn reproduction(lesson: &Lesson) -> Vec<&str> {
    let step = lesson.steps.iter().find(|it| it.id == "repair").unwrap();
    let shown = step.text.0.iter().find_map(|block| match block {
        Block::Code(code) => Some(code.lines().filter_map(|line| line.strip_prefix("$ "))),
        _ => None,
    });
    let described: &[&str] = match lesson.id.as_str() {
        "repair-key-approval" => &[
            "/opt/cloudhsm/bin/cloudhsm-cli interactive",
            "login --username alice --role crypto-user --password password1",
            "quorum token-sign generate --service key-usage --token t --filter attr.label=payouts",
            "$ bash approve.sh alice t; bash approve.sh bob t",
            "crypto sign ecdsa --key-filter attr.label=payouts --hash-function sha256 --data aGk= \
             --approval t",
        ],
        "repair-login-locked" => &["bash inventory.sh"],
        _ => &[],
    };
    let shown = shown.into_iter().flatten();
    shown.chain(described.iter().copied()).collect()
}

fn check(id: &str, symptom: &str) -> Result<(), String> {
    let row = SCENARIOS.iter().find(|(other, ..)| *other == id);
    let (_, expected, phrase) = row.ok_or("add it to SCENARIOS")?;
    let lesson = course::built_in(id).unwrap();
    let mut terminal = Terminal::before(id, "repair");
    let mut first = None;
    for line in reproduction(&lesson) {
        terminal.play(&[line]);
        first = first.or_else(|| why(&terminal.lab));
    }
    if !terminal.screen.contains(symptom) {
        return Err(format!("the symptom is missing from {}", terminal.screen));
    }
    let diagnosis = first.ok_or("there's no explanation")?;
    if name(&diagnosis) != *expected {
        return Err(format!("got {}", name(&diagnosis)));
    }

    let debrief = lesson.findings.iter().chain(&lesson.diagnosis);
    let debrief: Vec<_> = debrief.map(|it| plain_sentence(it)).collect();
    for text in [debrief.join(" "), diagnosis.text] {
        let words = text.replace('`', "").to_lowercase();
        if !words.contains(&phrase.to_lowercase()) {
            return Err(format!("{phrase:?} isn't in {text:?}"));
        }
    }
    Ok(())
}

#[test]
fn why_gives_the_cause_in_each_scenarios_debrief() {
    let scenarios: Vec<_> = course::catalog()
        .iter()
        .filter_map(|entry| Some((entry.id, entry.symptom?)))
        .collect();
    let problems: Vec<_> = scenarios
        .iter()
        .filter_map(|(id, symptom)| Some(format!("{id}: {}", check(id, symptom).err()?)))
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
    assert_eq!(scenarios.len(), SCENARIOS.len());
}
