//! A Bash script runs as Bash would run the file, and is blamed only for its author's mistakes.

use std::collections::BTreeMap;

use dojo_rehearsal::{
    Action::{Run, Skip},
    Choices, Correction, Kind, Launch, Place, Plan, Rehearsal, Report,
    Verdict::{self, Failed, Inconclusive, Succeeded},
    decode,
};

use crate::{finish, transcript};

const LOGIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Made-up-1";
const CREATE: &str = "@cli user create --role crypto-user --password Made-up-2 --username";

fn plan(source: &str) -> Plan {
    Plan {
        source: source.into(),
        ..Plan::default()
    }
}

/// Returns a script with the abbreviations in `body` expanded.
pub(crate) fn source(body: &str) -> String {
    format!("#!/bin/bash\n{body}\n")
        .replace("LOGIN", LOGIN)
        .replace("CREATE", CREATE)
        .replace("@cli", "/opt/cloudhsm/bin/cloudhsm-cli")
}

/// Each of `options` is `--root`, `NAME=VALUE`, or an argument.
fn rehearse(body: &str, options: &[&str]) -> Rehearsal {
    let source = source(body);
    let mut launch = Launch {
        name: "job.sh".into(),
        ..Launch::default()
    };
    for option in options {
        match option.split_once('=') {
            Some((name, value)) => _ = launch.environment.insert(name.into(), value.into()),
            None if *option == "--root" => launch.is_root = true,
            None => launch.arguments.push((*option).into()),
        }
    }
    let mut rehearsal = Rehearsal::infer(plan(&source), Choices::default(), 1).unwrap();
    rehearsal.set_launch(launch).unwrap();
    finish(rehearsal)
}

/// Checks each verdict with `--cloudhsm-only`, and a phrase that the report must have.
pub(crate) fn check(cases: &[(&str, &[&str], Verdict, &str)]) {
    let mut problems = Vec::new();
    for (body, options, expected, phrase) in cases {
        let rehearsal = rehearse(body, options);
        let report = Report::of(&rehearsal).cloudhsm_only();
        let text = report.to_markdown("job.sh", "");
        if report.verdict().0 != *expected || !text.contains(phrase) || text.contains("Made-up") {
            problems.push(format!(
                "Expected {expected:?} and {phrase:?} for {options:?}:\n{body}\n{text}"
            ));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_script_knows_its_name_arguments_and_lines() {
    let body = "# Comment\n\nshow() {\n  echo \"in $LINENO\"\n}\n\n\
        echo \"$0 ${BASH_SOURCE[0]} $# $2 $LINENO $(id -un)\"\nshow\nshift\n\necho \"left $*\"\n\
        [[ $- == *i* ]] || echo batch";
    let output = transcript(&rehearse(body, &["a", "b c", "--root"]));
    for expected in [
        "job.sh job.sh 2 b c 8 root\n",
        "in 5\n",
        "left b c\n",
        "batch\n",
    ] {
        assert!(output.contains(expected), "{expected}: {output}");
    }
}

#[test]
fn the_exit_trap_runs_however_the_script_ends() {
    let undo = "LOGIN\nundo() {\n  @cli user delete --username temp --role ROLE\n}\n";
    for ending in ["", "exit 0\nCREATE never-runs", "main() { exit; }\nmain"] {
        let body = format!("set -e\n{undo}trap undo EXIT\nCREATE temp\n{ending}");
        let with_role = |role| body.replace(" ROLE\n", role);
        check(&[
            (&with_role(" crypto-user\n"), &[], Succeeded, "2 of 2"),
            (&with_role(" admin\n"), &[], Failed, "**Line 5**"),
        ]);
    }
    check(&[(
        "LOGIN\n\ntrap '@cli user delete --username temp --role admin' EXIT\n\nCREATE temp",
        &[],
        Failed,
        "**Line 4**",
    )]);
}

#[test]
fn a_script_stops_where_bash_would_and_shows_why() {
    let rehearsal = rehearse(
        "set -e\nLOGIN\ntrap 'echo \"status $?\"' EXIT\nCREATE bad-name\n\nCREATE later",
        &[],
    );
    assert!(transcript(&rehearsal).contains("status 1\n"));
    assert!(!rehearsal.lab().world().cluster.current().has_user("later"));
    check(&[
        (
            "@cli user list\necho 'No luck.' >&2\nexit 3",
            &[],
            Failed,
            "```text\nNo luck.",
        ),
        (
            "die() { echo \"$1\"; exit 1; }\n[ -d x ] || die 'No x.'",
            &[],
            Failed,
            "```text\nNo x.",
        ),
        (
            "set -e\nLOGIN\ncommand -v terraform || exit 1\nCREATE app",
            &[],
            Succeeded,
            "1 of 1",
        ),
    ]);
}

#[test]
fn what_the_caller_leaves_out_is_inconclusive() {
    let counted =
        "LOGIN\n@cli user list\nif [ $# -ne 2 ]; then echo Usage >&2; exit 2; fi\nCREATE \"$2\"";
    let optional = "LOGIN\nAPP=${APP:-}\n[ -n \"$APP\" ] || exit 1\nCREATE \"$APP\"";
    let guarded = "[ \"$(id -u)\" = 0 ] || exit 1\n@cli user list";
    let writes = "set -e\n@cli user list\necho x > /opt/cloudhsm/etc/note";
    let inherited = ["CLOUDHSM_ROLE=admin", "CLOUDHSM_PIN=admin:Made-up-1"];
    check(&[
        (counted, &[], Inconclusive, "script's arguments"),
        (counted, &["x"], Inconclusive, "script's arguments"),
        (counted, &["x", "app"], Succeeded, "2 of 2"),
        (counted, &["x", "bad-name"], Failed, "username"),
        (optional, &[], Inconclusive, "--set APP=VALUE"),
        (optional, &["APP=app"], Succeeded, ""),
        (optional, &["APP=bad-name"], Failed, "username"),
        (guarded, &[], Inconclusive, "--root"),
        (guarded, &["--root"], Succeeded, ""),
        (writes, &[], Inconclusive, "--root"),
        (writes, &["--root"], Succeeded, ""),
        (
            &format!("sudo true\n{writes}"),
            &[],
            Failed,
            "Permission denied",
        ),
        ("CREATE app", &[], Inconclusive, "never logs in"),
        ("CREATE app", &inherited, Succeeded, "1 of 1"),
        ("CREATE bad-name", &inherited, Failed, "username"),
        (
            "set -e\ncat \"$1\"\n@cli user list",
            &["mine.csv"],
            Inconclusive,
            "your file",
        ),
        (
            "set -e\ncd \"$(mktemp -d /dev/shm/x.XXXX)\"",
            &[],
            Inconclusive,
            "/dev/shm",
        ),
        (
            "@cli user list\nwhile :; do sleep 1; done",
            &[],
            Inconclusive,
            "limit",
        ),
    ]);
}

#[test]
fn a_supplied_value_replaces_a_default() {
    for start in ["APP=${APP:-app}", ": \"${APP:=app}\"", "APP=\"${APP:?}\""] {
        let body = format!("LOGIN\n{start}\nCREATE \"$APP\"");
        check(&[
            (&body, &["APP=other"], Succeeded, "other"),
            (&body, &["APP=bad-name"], Failed, "username"),
        ]);
    }
    let rehearsal = rehearse("FIXED=1\necho $FIXED ${READ:-}", &[]);
    assert!(
        rehearsal
            .why_unused("FIXED")
            .unwrap()
            .contains("sets FIXED itself")
    );
    assert!(rehearsal.why_unused("OTHER").is_some());
    assert_eq!(rehearsal.why_unused("READ"), None);
    assert_eq!(rehearsal.why_unused("CLOUDHSM_PIN"), None);
}

#[test]
fn other_languages_are_refused_but_prose_that_resembles_them_is_not() {
    for text in [
        "#!/usr/bin/env python3\nprint(1)",
        "import os\n\nos.system('cloudhsm-cli user list')",
        "#!/usr/bin/expect -f\nspawn cloudhsm-cli",
        "set timeout 9\nspawn cloudhsm-cli\nexpect >",
        "[{\"run\": \"cloudhsm-cli user list\"}]",
        "---\n- hosts: all\n  tasks:\n    - shell: cloudhsm-cli user list",
    ] {
        let error = decode(text.as_bytes()).unwrap_err();
        assert!(error.contains("hsm-dojo install"), "{text}");
    }
    for text in [
        "---\ntitle: Rotate\ntags:\n  - team: hsm\n---\nRun this:\n\n    pwd",
        "Owner: Security\nSteps:\n    cloudhsm-cli user list",
        "python3 <<EOF\nimport os\nEOF\ncloudhsm-cli user list",
        "```python\nimport os\n```",
        "{ pwd; }",
    ] {
        assert_eq!(decode(text.as_bytes()).as_deref(), Ok(text));
    }
}

#[test]
fn heavy_too_many_placeholders_are_refused() {
    let open = |count| {
        let lines: Vec<_> = (0..count).map(|n| format!("echo $INPUT_{n}")).collect();
        Rehearsal::infer(plan(&lines.join("\n")), Choices::default(), 1).map(drop)
    };
    assert_eq!(open(500), Ok(()));
    assert!(
        open(4_000)
            .unwrap_err()
            .contains("limit of 500 placeholders")
    );
}

#[test]
fn an_older_plan_keeps_its_edits_and_skips_on_the_same_commands() {
    // Without the shell's parser, the quoted `fi` seemed to end the function at the blank line.
    let source = "#!/bin/bash\nf() {\n  x=\"$(if true; then echo a; fi)\"\n\n  echo old\n}\n\nf\n\necho skipped\n";
    let at = |text| source.find(text).unwrap();
    let mut plan = plan(source);
    let edit = Correction {
        code: "  echo new\n}".into(),
        kind: Kind::Commands,
        place: Place::First,
    };
    plan.corrections.insert(at("  echo old"), edit);
    let mut actions = BTreeMap::from([
        (at("f() {"), Run),
        (at("  echo old"), Run),
        (at("\nf\n") + 1, Run),
        (at("echo skipped"), Skip),
    ]);
    plan.regroup(&mut actions);
    let mut rehearsal = Rehearsal::infer(plan, Choices::default(), 1).unwrap();
    rehearsal.restore_actions(&actions);
    assert_eq!(rehearsal.to_save().plan.actions, [Run, Run, Skip]);
    assert!(rehearsal.steps()[0].code.ends_with("echo new\n}"));
    assert_eq!(rehearsal.steps()[2].code, "echo skipped");
}

#[test]
fn arithmetic_arrays_and_assigned_defaults_are_understood() {
    let counted = "die() { echo \"$1\"; exit 1; }\n@cli user list\n(( $# == 1 )) || die Usage";
    let retried = "set -e\nretry() { until \"$@\"; do (( ++n < 5 )) || return 1; done; }\n\
        state=$(retry aws cloudhsmv2 describe-clusters --output text --query 'Clusters[0].State')\n\
        [[ $state == AVAILABLE ]] || exit 1";
    let regional = "set -e\ncommon=(--region us-east-1 --output text)\n\
        id=$(aws cloudhsmv2 describe-clusters \"${common[@]}\" --query 'Clusters[0].ClusterId')\n\
        aws cloudhsmv2 list-tags \"${common[@]}\" --resource-id \"$id\"";
    let defaulted = ": \"${APP:=smoke}\"\n\
        export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=$APP:Made-up-1\n@cli key list";
    check(&[
        (counted, &[], Inconclusive, "**Line 4**"),
        (counted, &["x"], Succeeded, ""),
        (
            "@cli user list\n(( EUID == 0 )) || exit 1",
            &[],
            Inconclusive,
            "--root",
        ),
        ("n=0\n(( n++ ))\n@cli user list", &[], Succeeded, ""),
        (retried, &[], Failed, "**Line 5**"),
        (regional, &[], Succeeded, "2 of 2"),
        (
            &regional
                .replace("us-east-1", "$place")
                .replace("set -e", "set -e; place=$(echo us-east-1)"),
            &[],
            Inconclusive,
            "--assume region=us-east-1",
        ),
        (defaulted, &[], Succeeded, "1 of 1"),
    ]);
}
