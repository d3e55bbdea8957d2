//! A verdict depends on what failed and whether the script carried on, and never on its handler.

use dojo_cluster::secret::Salt;
use dojo_rehearsal::{
    Report,
    Verdict::{self, Failed, Inconclusive, Succeeded},
};

use crate::{assert_verdicts, rehearse_bash};

const START: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345
ID=$(@api describe-clusters --query 'Clusters[0].ClusterId' --output text)
log() { local text=$*; echo \"$text\" >&2; }
die() { log \"$*\"; exit 1; }";
const PRESET: &[&str] = &["preset=active-cluster"];

/// Each of these runs `WON` if `RUN` succeeds, and `LOST` if it fails.
const FORMS: [&str; 16] = [
    "if RUN; then WON; else LOST; fi",
    "if ! RUN; then LOST; else WON; fi",
    "RUN && { WON; } || { LOST; }",
    "! RUN && { LOST; } || { WON; }",
    "set +e\nRUN\nif [ $? -eq 0 ]; then WON; else LOST; fi",
    "status=0\nRUN || status=$?\n\nif [[ $status -ne 0 ]]; then LOST; else WON; fi",
    "status=0\nRUN > /dev/null || status=$?\nif (( status == 0 )); then WON; else LOST; fi",
    "set +e\nRUN\ncase $? in 0) WON;; *) LOST;; esac",
    "set +e\nRUN | cat\nif [ ${PIPESTATUS[0]} = 0 ]; then WON; else LOST; fi",
    "set -o pipefail\nif RUN | tee run.log; then WON; else LOST; fi",
    "if reply=$(RUN 2>&1); then WON; else LOST; fi",
    "try() { RUN; }\nif try; then WON; else LOST; fi",
    "try() {\n  RUN || return 1\n  log done\n}\nif try; then WON; else LOST; fi",
    "main() {\n  if RUN; then WON; else LOST; fi\n}\nmain",
    "retry() { for i in 1 2; do \"$@\" && return; sleep 1; done; return 1; }\n\
     if retry RUN; then WON; else LOST; fi",
    "set +e\nreply=$(RUN 2>&1)\n\nstatus=$?\nif [ $status != 0 ]; then LOST; else WON; fi",
];

/// Each of these goes on, whatever happens to `RUN`.
const TOLERANT: [&str; 9] = [
    "RUN || true",
    "RUN || log failed",
    "RUN && log done",
    "RUN || errors=1",
    "RUN || { date; echo failed | tee -a log; }",
    "set +e\nRUN > reply.json",
    "for i in 1 2; do if RUN; then break; fi; done",
    "n=0\nuntil RUN || (( ++n > 1 )); do sleep 1; done",
    "reply=$(RUN 2>&1) || true\nif grep -q error <<< \"$reply\"; then log \"$reply\"; fi",
];

const WORKS: &str = "@cli user create --username dana --role crypto-user --password Made-up-1";
const IS_DONE: &str = "@cli user create --username alice --role crypto-user --password Made-up-1";
const IS_TOO_EARLY: &str = "@api delete-cluster --cluster-id $ID";
const IS_TYPO: &str = "@cli user delete --username alcie --role crypto-user";
const IS_PROBE: &str = "env CLOUDHSM_PIN=admin:Wrong-123 @cli key list";
const IS_MISSPELLED: &str = "@cli user lst";

const UNEXCUSED: [Verdict; 4] = [Inconclusive, Failed, Inconclusive, Inconclusive];

/// The verdicts if the script only logs the result, needs a success, needs a failure, and has a
/// fallback.
const COMMANDS: [(&str, [Verdict; 4]); 6] = [
    (WORKS, [Succeeded, Succeeded, Failed, Succeeded]),
    (IS_DONE, [Succeeded, Failed, Succeeded, Succeeded]),
    (IS_TOO_EARLY, UNEXCUSED),
    (IS_TYPO, UNEXCUSED),
    (IS_PROBE, UNEXCUSED),
    (IS_MISSPELLED, [Failed; 4]),
];

const BRANCHES: [(&str, &str); 4] = [
    ("log worked", "log failed"),
    ("log worked", "die failed"),
    ("die worked", "log failed"),
    (
        "log worked",
        "@api tag-resource --resource-id $ID --tag-list Key=a,Value=b",
    ),
];

/// Returns every script, with its verdict.
fn scripts() -> Vec<(String, Verdict)> {
    let mut all = Vec::new();
    for (command, verdicts) in COMMANDS {
        let mut bodies: Vec<_> = TOLERANT.map(|it| (it.to_owned(), verdicts[0])).into();
        for ((won, lost), verdict) in BRANCHES.into_iter().zip(verdicts) {
            bodies.extend(FORMS.map(|it| (it.replace("WON", won).replace("LOST", lost), verdict)));
        }
        for (body, verdict) in bodies {
            for option in ["", "set -e"] {
                // A script that captures any rejection and exits with 0 may have expected it.
                let is_captured = body.contains("$(RUN") || body.contains("RUN > reply");
                let is_expected =
                    command == IS_MISSPELLED && is_captured && !body.contains("die failed");
                let verdict = if is_expected { Inconclusive } else { verdict };
                let body = body.replace("RUN", command);
                all.push((
                    format!("#!/bin/bash\n{option}\n{START}\n{body}\n\nlog end\n"),
                    verdict,
                ));
            }
        }
    }
    all
}

#[test]
fn heavy_forms_that_mean_the_same_get_the_same_verdict() {
    let mut problems = Vec::new();
    let stride = dojo_test_lab::effort::select(12, 4, 1);
    for (seed, (script, expected)) in (0..).zip(scripts()) {
        if usize::from(Salt::from_seed(seed).random_bytes("sample")[0]) % stride == 0 {
            let rehearsal = rehearse_bash(&script, PRESET);
            let (verdict, _) = Report::of(&rehearsal).verdict();
            if verdict != expected {
                problems.push(format!("{verdict:?}, not {expected:?}:\n{script}"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn assert_scripts(cases: &[(&str, Verdict, &str)]) {
    for (body, verdict, phrase) in cases {
        let body = (body.replace("WORKS", WORKS).replace("IS_DONE", IS_DONE))
            .replace("FAILS", IS_TOO_EARLY);
        assert_verdicts(&[(
            &format!("#!/bin/bash\n{START}\n{body}\n"),
            PRESET,
            *verdict,
            phrase,
        )]);
    }
}

#[test]
fn a_failure_that_nothing_tests_fails() {
    assert_scripts(&[
        ("FAILS\nlog end", Failed, "Line 6"),
        ("set -e\nFAILS", Failed, "Line 7"),
        ("FAILS | cat\nlog end", Failed, "Line 6"),
        ("FAILS > /dev/null\nlog end", Failed, "Line 6"),
        ("trap 'log failed' ERR\nFAILS\nlog end", Failed, "Line 7"),
        ("set -e\nout=$(FAILS)\nlog end", Failed, "Line 7"),
        ("FAILS\nif [ $? -ne 0 ]; then exit 1; fi", Failed, "exit"),
        (
            "out=$(FAILS 2>&1)\n[ -n \"$out\" ] || exit 1",
            Inconclusive,
            "Line 6",
        ),
        ("! FAILS\nlog end", Inconclusive, "doesn't judge"),
        ("IS_DONE\nlog end", Succeeded, "nothing for it to do"),
        ("set -e\nIS_DONE\nlog end", Failed, "already exists"),
    ]);
}

#[test]
fn only_the_same_command_excuses_a_failure_by_succeeding() {
    let add = "@api create-hsm --cluster-id $ID --availability-zone";
    let list = "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=$1 @cli key list";
    let try_as = format!("f() {{ {list} || log failed; }}\nf bob:Wrong-123\n");
    assert_scripts(&[
        (
            &format!("{add} us-west-2z || {add} us-west-2a"),
            Inconclusive,
            "us-west-2z",
        ),
        (&format!("{try_as}f alice:password1"), Inconclusive, ""),
        (
            &format!("{try_as}\nf bob:password1"),
            Succeeded,
            "a later attempt",
        ),
    ]);
}

#[test]
fn another_programs_answer_counts_only_if_it_ends_the_script() {
    assert_scripts(&[
        (
            "n=$(@cli user list | grep -c nobody)\nlog $n",
            Succeeded,
            "",
        ),
        (
            "echo a > a; echo b > b\ndiff a b\ncmp a b\nlog end",
            Succeeded,
            "",
        ),
        (
            "set -e\nn=$(@cli user list | grep -c nobody)\nlog $n",
            Failed,
            "grep",
        ),
        ("@cli user list | grep nobody", Failed, "grep"),
        (
            "@cli user list | grep --no-such-option\nlog end",
            Failed,
            "",
        ),
        (
            "set -e\nn=0\nwhile [ $n = 0 ]; do (( n++ )); done",
            Failed,
            "its result is 0",
        ),
    ]);
}

#[test]
fn a_script_that_skips_its_work_does_not_pass() {
    let no_change = "neither did any other change";
    let none = "$(@cli user list | jq -r '.data.users[] | select(.name) | .name')";
    let delete = "@cli user delete --role crypto-user --username $name";
    assert_scripts(&[
        ("@cli user list && exit 0\nWORKS", Inconclusive, no_change),
        (
            "main() { @cli user list && exit; WORKS; }\nmain",
            Inconclusive,
            no_change,
        ),
        ("if [ $ID = x ]; then WORKS; fi", Inconclusive, no_change),
        (
            "for i in 1 2; do continue; WORKS; done",
            Inconclusive,
            no_change,
        ),
        ("add() { WORKS; }", Inconclusive, no_change),
        (
            &format!("WORKS\nfor name in {none}; do {delete}; done"),
            Inconclusive,
            "in a loop",
        ),
        (
            &format!("WORKS\ntrue | while read name; do {delete}; done"),
            Inconclusive,
            "in a loop",
        ),
        (
            &format!("for name in $(echo bob); do {delete}; done"),
            Succeeded,
            "",
        ),
        ("WORKS && exit 0\nFAILS", Succeeded, "exits here"),
        ("if [ $ID = x ]; then FAILS; else WORKS; fi", Succeeded, ""),
    ]);
}

#[test]
fn deleting_nothing_is_harmless_only_for_a_name_that_the_document_creates() {
    let delete = |role| format!("@cli user delete --username dana --role {role} || true");
    let (wrong, right) = (delete("admin"), delete("crypto-user"));
    assert_scripts(&[
        (&right, Inconclusive, ""),
        (&format!("WORKS\n{wrong}"), Inconclusive, ""),
        (&format!("WORKS\n{right}\n{right}"), Succeeded, ""),
        (&format!("{right}\nWORKS"), Succeeded, ""),
    ]);
}
