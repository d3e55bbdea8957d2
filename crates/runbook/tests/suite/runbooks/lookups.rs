//! Looks up what a runbook's step prints after a problem, as a reader would on a real cluster.

use dojo_reference::{Match, find_matches};
use dojo_runbook::practice::Problem;

/// The problems that make a program print an error, and the entry for that error.
const ERRORS: &[(&str, &str)] = &[
    ("cli-connection-drops", "disconnected"),
    ("cli-group-not-attached", "cannot-connect"),
    ("cli-has-another-anchor", "files-differ"),
    ("cli-mistyped-password", "login-failure"),
    ("cli-mistyped-second-password", "login-failure"),
    ("cli-wrong-anchor", "cannot-connect"),
    ("cmu-connection-drops", "disconnected"),
    ("cmu-group-not-attached", "cannot-connect"),
    ("cmu-mistyped-password", "login-failure"),
    ("cmu-mistyped-second-password", "login-failure"),
    ("cmu-wrong-anchor", "e2e-failed"),
    ("degraded-hsm", "hsm-degraded"),
    ("git-bash-ca-subject", "openssl-subject"),
    ("git-bash-client-ca-subject", "openssl-subject"),
    ("mistyped-test-password", "login-failure"),
    ("key-differs-in-production", "not-replicated"),
    ("miswritten-passphrase", "wrong-passphrase"),
    ("old-maker-root", "certificate-chain"),
    ("replaced-hsm", "files-differ"),
    ("standby-rule-exists", "ec2-request"),
    ("standby-unreachable", "cannot-connect"),
    ("unreadable-anchor", "referenced-file"),
    ("unreadable-client-key", "referenced-file"),
    ("wrong-package", "checksum-mismatch"),
];

/// The problems that show only as an ordinary user list, an empty list, or no output at all.
const NO_ERROR: &[&str] = &[
    "mistyped-cluster-to-check",
    "aws-cli-1",
    "cli-already-activated",
    "cli-interrupted",
    "cmu-already-activated",
    "cmu-interrupted",
    "cmu-lists-another-cluster",
    "cmu-stale-address",
];

fn best(text: &str) -> Option<String> {
    find_matches(text).first().map(|it| it.article().path())
}

/// Asserts that the failed step's error and verdict find their entries, and that no other entry is
/// a certain match.
pub(super) fn assert_explained(problem: &Problem, output: &str) {
    let entry = ERRORS.iter().find(|(id, _)| *id == problem.id);
    let entry = entry.map(|(_, entry)| format!("error/{entry}"));
    if entry.is_some() {
        assert_eq!(best(output), entry, "{output}");
    }
    let mut certain = find_matches(output);
    certain.retain(|it| !it.is_similar());
    for article in certain.iter().map(Match::article) {
        assert_eq!(Some(article.path()), entry, "{output}");
    }

    // The output's lines are joined, so the verdict ends at the next prompt.
    let verdict = output.rfind("FAIL").map(|start| &output[start..]);
    let verdict = verdict.and_then(|it| it.split(" [").next()?.split(" C:").next());
    match verdict.filter(|it| *it == "FAIL" || it.starts_with("FAIL: ")) {
        Some(verdict) => assert_eq!(best(verdict).unwrap(), "error/runbook-check", "{verdict}"),
        None => assert_ne!(
            entry.is_some(),
            NO_ERROR.contains(&&*problem.id),
            "{output}"
        ),
    }
}
