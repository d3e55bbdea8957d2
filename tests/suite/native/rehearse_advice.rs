//! Follows each kind of advice that an inconclusive rehearsal gives.

use crate::support::{assert_contains, native::NativeEnv};

const LOGIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Made-up-1";
const CREATE: &str = "cloudhsm-cli user create --role crypto-user --password Made-up-2 --username";
const LIST: &str = "aws cloudhsmv2 describe-clusters";

/// Returns the exit status and the conclusion.
fn rehearse(native: &NativeEnv, options: &str) -> (Option<i32>, String) {
    let output = native.bash(&format!("hsm-dojo rehearse document --seed 1 {options}"));
    let conclusion = output.stdout.split("\n\n").next().unwrap_or_default();
    (
        output.status,
        conclusion.replace('\n', " ") + &output.stderr,
    )
}

#[test]
fn heavy_following_the_advice_removes_the_gap() {
    let group = "$(LIST --query Clusters[0].SecurityGroup --output text)";
    let open = format!(
        "LOGIN\nCREATE app\naws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp \
         --port 2223 --cidr 0.0.0.0/0"
    );
    for (script, advice, options) in [
        ("LOGIN\nCREATE \"$1\"", "after `--`", "-- app"),
        ("[ $# = 1 ] || exit 2\nLIST", "after `--`", "-- app"),
        ("[ $EUID = 0 ] || exit 1\nLIST", "`--root`", "--root"),
        (
            "set -e\necho x > /opt/cloudhsm/etc/note\nLIST",
            "`--root`",
            "--root",
        ),
        (
            "need() { [[ ${!1} ]] || exit 1; }\nneed TEAM\nLIST",
            "--set TEAM=",
            "--set TEAM=a",
        ),
        (
            "CREATE app",
            "--set CLOUDHSM_ROLE=",
            "--set CLOUDHSM_ROLE=admin --set CLOUDHSM_PIN=admin:Made-up-1",
        ),
        (
            "LOGIN\nCREATE $(cat names.txt)",
            "`--file`",
            "--file names.txt",
        ),
        (
            "kubectl get pods\nLIST",
            "`--cloudhsm-only`",
            "--cloudhsm-only",
        ),
        (
            "N=$(terraform output n)\nLIST --max-results $N",
            "`--set`",
            "--set N=5 --cloudhsm-only",
        ),
        (
            "aws cloudhsmv2 delete-cluster --cluster-id <cluster ID>",
            "--assume cluster=no-hsm",
            "--assume cluster=no-hsm",
        ),
        (
            "LOGIN\nCREATE app_1\ncloudhsm-cli user delete --role crypto-user --username app_2",
            "--assume user:app_2=crypto-user",
            "--assume user:app_2=crypto-user",
        ),
        (
            &open,
            "`--accept security-groups`",
            "--accept security-groups",
        ),
    ] {
        let native = NativeEnv::new();
        let script =
            (script.replace("LOGIN", LOGIN).replace("CREATE", CREATE)).replace("LIST", LIST);
        native.write_file("document", format!("#!/bin/bash\n{script}\n"));
        native.write_file("names.txt", "app");
        let (status, conclusion) = rehearse(&native, "");
        assert_eq!(status, Some(3), "{script}\n{conclusion}");
        assert_contains(&conclusion, advice);
        let (status, conclusion) = rehearse(&native, options);
        assert_eq!(status, Some(0), "{script}\n{conclusion}");
    }
}

#[test]
fn a_guessed_block_passes_once_it_is_labeled() {
    let native = NativeEnv::new();
    for (label, expected) in [("", 3), ("shell", 0)] {
        native.write_file("document", format!("```{label}\ntrue\n{LIST}\n```\n"));
        let (status, conclusion) = rehearse(&native, "");
        assert_eq!(status, Some(expected), "{conclusion}");
        assert_eq!(conclusion.contains("label it `shell`"), label.is_empty());
    }
}

#[test]
fn a_gap_that_no_option_removes_points_to_run() {
    for script in [
        "cd pki",
        "cat /etc/ours/names.txt",
        "kubectl get pods | grep x; cat pods/x",
    ] {
        let native = NativeEnv::new();
        native.write_file("document", format!("#!/bin/bash\n{script}\n{LIST}\n"));
        let (status, conclusion) = rehearse(&native, "--cloudhsm-only");
        assert_eq!(status, Some(3), "{conclusion}");
        assert_contains(&conclusion, "The first gap is on line 2");
        assert!(
            conclusion.contains("`hsm-dojo run`") && !conclusion.contains("`--"),
            "{conclusion}"
        );
    }
}

#[test]
fn a_bullets_command_is_not_dropped_because_a_note_names_its_tool() {
    let native = NativeEnv::new();
    for (command, expected) in [
        ("listUsers", 0),
        ("listUserz", 3),
        ("loginHSM <type> <name>", 3),
    ] {
        native.write_file(
            "document",
            format!("# Triage\n\n- Look: `{command}` (in CMU)\n\nThen:\n\n```sh\n{LIST}\n```\n"),
        );
        let (status, conclusion) = rehearse(&native, "");
        assert_eq!(status, Some(expected), "{command}: {conclusion}");
        assert!(
            conclusion.contains("2 of 2") || conclusion.contains("line 3"),
            "{conclusion}"
        );
    }
}
