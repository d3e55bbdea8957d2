//! A verdict depends on what a failure meant, and not on how the script handled it.

use dojo_cluster::secret::Salt;
use dojo_rehearsal::{
    Report,
    Verdict::{self, Failed, Inconclusive, Succeeded},
};

use crate::{assert_verdicts, rehearse_bash};

const START: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345
ID=$(@api describe-clusters --query 'Clusters[0].ClusterId' --output text)
log() { echo \"$*\" >&2; }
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
const TOLERANT: [&str; 8] = [
    "RUN || true",
    "RUN || log failed",
    "RUN && log done",
    "set +e\nRUN",
    "set +e\ntrap 'log failed' ERR\nRUN",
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

/// The verdicts if the script only logs the result, needs a success, needs a failure, and has a
/// fallback.
const COMMANDS: [(&str, [Verdict; 4]); 6] = [
    (WORKS, [Succeeded, Succeeded, Failed, Succeeded]),
    (IS_DONE, [Succeeded, Failed, Succeeded, Succeeded]),
    (IS_TOO_EARLY, [Failed, Failed, Succeeded, Failed]),
    (IS_TYPO, [Inconclusive, Failed, Succeeded, Inconclusive]),
    (IS_PROBE, [Failed, Failed, Succeeded, Succeeded]),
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
fn a_test_that_cannot_see_the_failure_excuses_nothing() {
    assert_scripts(&[
        ("FAILS\nstatus=$?\nlog end", Failed, "Line 6"),
        ("f() { local out=$(FAILS) || exit 1; }\nf", Failed, "Line 6"),
        (
            "FAILS | cat\n[ $? -ne 0 ] && exit 1\nlog end",
            Failed,
            "Line 6",
        ),
        (
            "out=$(FAILS 2>&1)\n[ -n \"$out\" ] || exit 1",
            Failed,
            "Line 6",
        ),
        (
            "out=$(FAILS 2>&1)\nif grep -q Throttl <<< $out; then exit 1; fi",
            Failed,
            "Line 6",
        ),
        ("FAILS\nif [ $? -eq 1 ]; then exit 1; fi", Failed, "Line 6"),
        (
            "out=$(FAILS 2>&1) || { grep -q Exception <<< $out || exit 1; }",
            Failed,
            "Line 6",
        ),
        ("IS_DONE\nlog end", Failed, "already exists"),
    ]);
}

#[test]
fn only_another_attempt_at_the_same_thing_excuses_a_failure() {
    let add = "@api create-hsm --cluster-id $ID --availability-zone";
    let list = "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=$1 @cli key list";
    assert_scripts(&[
        (
            &format!("{add} us-west-2z || {add} us-west-2a"),
            Succeeded,
            "a later attempt",
        ),
        (
            &format!("for z in z a; do {add} us-west-2$z && break; done"),
            Succeeded,
            "2 of 2",
        ),
        (
            &format!("for z in z a; do {add} us-west-2$z || log failed; done"),
            Failed,
            "2 of 3",
        ),
        (
            &format!("f() {{ {list} || log failed; }}\nf bob:Wrong-123\nf alice:password1"),
            Failed,
            "",
        ),
        (
            &format!("f() {{ {list} || log failed; }}\nf bob:Wrong-123\n\nf bob:password1"),
            Succeeded,
            "",
        ),
    ]);
}

#[test]
fn an_answer_or_an_early_exit_is_judged_by_its_effect() {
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
            "@cli user list && exit 0\nWORKS",
            Inconclusive,
            "before it changes anything",
        ),
        (
            "main() { @cli user list && exit; WORKS; }\nmain",
            Inconclusive,
            "before it changes",
        ),
        ("WORKS && exit 0\nFAILS", Succeeded, "exits here"),
        (
            "if FAILS; then bad=1; fi\nexit ${bad:-0}",
            Inconclusive,
            "meant to fail",
        ),
        ("! FAILS\nlog end", Succeeded, "requires that"),
    ]);
}

#[test]
fn a_failure_that_leaves_work_undone_is_not_a_pass() {
    let delete = |role| format!("@cli user delete --username dana --role {role} || true");
    let (wrong, right) = (delete("admin"), delete("crypto-user"));
    let sign = "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1
        @cli key generate-asymmetric-pair ec --curve secp256r1 --public-label a --private-label b
        @cli crypto sign ecdsa --key-filter attr.label=b --hash-function sha256 --data aGk=";
    assert_scripts(&[
        (&format!("WORKS\n{wrong}"), Inconclusive, ""),
        (&format!("WORKS\n{wrong}\n{right}"), Succeeded, ""),
        (&format!("WORKS\n{right}\n{right}"), Succeeded, ""),
        (&format!("{right}\nWORKS"), Succeeded, ""),
        (&format!("{sign} || errors=1"), Inconclusive, ""),
        (
            &format!("WORKS\n{IS_PROBE} || {{ log failed; exit 0; }}\n{right}"),
            Inconclusive,
            "",
        ),
        (
            &format!("if {IS_PROBE}; then WORKS; else echo failed | tee log; fi"),
            Inconclusive,
            "",
        ),
    ]);
}
