//! Verdicts come from what ran, and a guess produces neither a pass nor blame.

use dojo_rehearsal::{
    Report,
    Verdict::{Failed, Inconclusive, Succeeded},
};
use dojo_world::Preset;

use crate::{assert_verdicts, block, rehearse, rehearse_bash};

const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";
const FAILS: &str = "@cli user create --username alice --role crypto-user --password Made-up-1";
const PRESET: &[&str] = &["preset=active-cluster"];

#[test]
fn a_failure_counts_unless_the_script_tests_it() {
    let cases = [
        (
            "add() { FAILS; }\nif @cli user list; then\n  add\n  echo added\nfi",
            Failed,
            "Line 3",
        ),
        (
            "if ! FAILS; then @cli user list; fi",
            Succeeded,
            "nothing for it to do",
        ),
        (
            "add() { FAILS; }\nadd || true",
            Succeeded,
            "nothing for it to do",
        ),
        (
            "FAILS && echo added\n@cli user list",
            Succeeded,
            "already exists",
        ),
        (
            "set -e\nFAILS && echo added\n@cli user list",
            Succeeded,
            "already exists",
        ),
        (
            "FAILS || { echo oops; exit 1; }\n@cli user list",
            Failed,
            "1 of 2 CloudHSM commands ran",
        ),
        (
            "add() { FAILS || return 1; }\nadd",
            Failed,
            "already exists",
        ),
        (
            "FAILS\nif [ $? -ne 0 ]; then @cli user list; fi",
            Succeeded,
            "nothing for it to do",
        ),
        ("FAILS\necho $?", Failed, "already exists"),
        ("FAILS | cat", Failed, "already exists"),
        ("@cli user lst || true", Failed, ""),
        (
            "/opt/cloudhsm/bin/cloudhsm_cli user list || true",
            Failed,
            "",
        ),
        ("if false; then @cli user lst; fi", Failed, ""),
        (
            "@cli user list\nif false; then FAILS; fi",
            Inconclusive,
            "neither did any other change",
        ),
        (
            "@cli user list && exit 0\nFAILS",
            Inconclusive,
            "exits here",
        ),
        (
            "set -e\nmain() {\n  kubectl get pods\n  @cli user list\n}\nmain",
            Succeeded,
            "1 of 1",
        ),
        (
            "@cli user list\nif kubectl get pods; then FAILS; fi",
            Inconclusive,
            "1 of 2",
        ),
        (
            "X=1\nkubectl get pods || exit 1\ntest $X = 1 && @cli user list",
            Succeeded,
            "kubectl",
        ),
    ];
    for (code, expected, phrase) in cases {
        let code = format!("{ADMIN}\n{}", code.replace("FAILS", FAILS));
        assert_verdicts(&[(&code, PRESET, expected, phrase)]);
    }
}

#[test]
fn a_wrapped_command_is_run_or_untested() {
    let start = "@api describe-clusters\n";
    for wrapper in [
        "timeout 30",
        "env A=b",
        "sudo -u ec2-user",
        "nohup",
        "command",
    ] {
        let code = |verb| format!("{start}{wrapper} /opt/cloudhsm/bin/@cli user {verb}");
        assert_verdicts(&[
            (&code("list"), &[], Succeeded, "2 of 2"),
            (&code("lst"), &[], Failed, "1 failed"),
        ]);
    }
    for code in [
        "sudo -u hsmadmin @cli user list",
        "sudo su - hsmadmin -c '@cli user list'",
        "ssh bastion @cli user list",
        "ssh bastion <<EOF\n@cli user list\nEOF",
        "echo '@cli user list' | kubectl exec -i tools -- bash",
        "docker exec tools sh -c 'cd /tmp && @cli user list'",
        "aws-vault exec prod -- @api describe-backups",
        "RUN='kubectl exec tools --'\n$RUN @cli user list",
        "terraform output | xargs -r -n 1 @api describe-backups --filters",
        "docker build -t @cli .",
    ] {
        assert_verdicts(&[(
            &format!("{start}{code}"),
            &[],
            Inconclusive,
            "1 couldn't be tested",
        )]);
    }
    assert_verdicts(&[(
        &format!("{start}echo @cli user list\nkubectl get pods"),
        &[],
        Succeeded,
        "1 of 1",
    )]);
}

#[test]
fn a_guess_is_neither_a_pass_nor_a_failure() {
    let backup = "BACKUP_ID=$(@api describe-backups --query 'Backups[0].BackupId' --output text)
@api modify-backup-attributes --never-expires --backup-id";
    let old_type = "@api create-cluster --hsm-type hsm1.medium --subnet-ids <subnet 1>";
    assert_verdicts(&[
        (
            "@api describe-clusters\n  --max-results 1",
            &[],
            Failed,
            "backslash",
        ),
        (&format!("{backup} $BACKUP_ID"), &[], Succeeded, ""),
        (
            &format!("{backup} $BACKUPID"),
            &[],
            Inconclusive,
            "probably a typo",
        ),
        (
            "REGION_A=1\nNAME=x\n@api describe-clusters\necho $NAEM",
            &[],
            Inconclusive,
            "probably a typo",
        ),
        (
            "NAME=x\n@api describe-clusters\necho $NAEM",
            &["NAEM=y"],
            Succeeded,
            "",
        ),
        (
            "@api describe-clusters --filters clusterIds=$CLUSTER_ID",
            &[],
            Succeeded,
            "",
        ),
        (
            "@api describe-clusters\nF='<path to the root>'\nopenssl x509 -in $F",
            &[],
            Inconclusive,
            "made up",
        ),
        (
            "echo a > '<file name>'\nopenssl x509 -in '<file name>'",
            &[],
            Failed,
            "",
        ),
        (
            "@cli user create --username <new user> --role crypto-user --password Made-up-1",
            &[],
            Failed,
            "",
        ),
        (
            "CLUSTER=cluster-xxxxxxxx\n@api list-tags --resource-id $CLUSTER",
            &[],
            Succeeded,
            "stands for",
        ),
        (old_type, &["era=2023"], Succeeded, "has retired.**"),
        (old_type, &[], Failed, "isn't available"),
    ]);
    let current = rehearse_bash("@cli user list", &["era=2023"]);
    assert!(!Report::of(&current).verdict().1.contains("retired"));
}

#[test]
fn a_pass_condition_is_not_met_by_a_name_in_an_error() {
    for name in ["standby", "failover", "fail-over", "error"] {
        let code = format!("aws kms describe-custom-key-stores --custom-key-store-name {name}");
        let source = format!("{}Passes if: The output shows `{name}`.", block(&code));
        let rehearsal = rehearse(&source, Preset::ActiveCluster, &[]);
        assert_eq!(Report::of(&rehearsal).verdict().0, Failed, "{name}");
    }
}

#[test]
fn counts_and_irreversible_commands_come_from_the_record() {
    let code = format!(
        "{ADMIN}
remove() {{
  @cli user delete --username $1 --role crypto-user
}}
unused() {{ @api delete-cluster --cluster-id cluster-abcdefghijk; }}
echo @api delete-backup
for user in bob carol; do remove $user; done"
    );
    let rehearsal = rehearse_bash(&code, PRESET);
    let report = Report::of(&rehearsal);
    assert_eq!(report.tally().ran, 2);
    let sections = report.sections();
    let section = sections.iter().find(|it| it.id == "irreversible").unwrap();
    let [item] = &section.items[..] else {
        panic!("{section:?}");
    };
    assert_eq!((&*item.label, item.text.contains("user")), ("Line 4", true));
}

#[test]
fn a_long_function_is_judged_line_by_line() {
    let padding = "  echo working\n".repeat(500);
    let code = format!("{ADMIN}\nmain() {{\n{padding}  {FAILS}\n{padding}}}\nmain");
    assert_verdicts(&[(&code, PRESET, Failed, "Line 504")]);
}

#[test]
fn a_password_is_masked_however_it_reaches_a_tool() {
    for code in [
        "X=Zebra-1234\n@cli user create --username pay-v2 --role crypto-user --password $X; cat $X",
        r"@cli user create --username pay-v2 --role crypto-user --password Zebra\$\$1234",
        "@cli user create --username pay-v2 --role crypto-user --password='Zebra horse 1'",
        "ssh bastion <<EOF\ncloudhsm_mgmt_util a.cfg\nloginHSM CO admin Zebra-1234\nEOF",
        "CLOUDHSM_PIN=admin:Zebra-1234 @cli user lst",
        "printf '%s\\n' 'login --username admin --role admin' Zebra-1234 quit >input\n@cli interactive <input; cat Zebra-1234",
    ] {
        let rehearsal = rehearse_bash(&format!("{ADMIN}\n{code}"), PRESET);
        let report = Report::of(&rehearsal);
        let text = format!("{}{:?}", report.to_markdown("r.md", ""), report.steps);
        assert_ne!(report.verdict().0, Succeeded, "{text}");
        assert!(!text.contains("Zebra") && !text.contains("horse"), "{text}");
    }
}

#[test]
fn a_script_is_not_blamed_for_how_it_is_started() {
    let list = "@api list-tags --resource-id \"$ID\"";
    for (start, expected, phrase) in [
        (
            "[[ $# -ge 1 ]] || exit 1\nID=$1",
            Inconclusive,
            "script's arguments",
        ),
        ("ID=${1:?usage}", Inconclusive, "script's arguments"),
        ("A=$1\nID=$(echo $A)", Inconclusive, "script's arguments"),
        (
            "ID=\nwhile getopts c: o; do case $o in c) ID=$OPTARG;; esac; done",
            Inconclusive,
            "script's arguments",
        ),
        (
            "ID=\nwhile [[ $# -gt 0 ]]; do ID=$2; shift 2; done",
            Inconclusive,
            "script's arguments",
        ),
        ("set -- <cluster ID>\nID=$1", Succeeded, ""),
        ("choose() { ID=$1; }\nchoose wrong", Failed, ""),
        (
            "[[ $EUID -eq 0 ]] || exit 1\nID=<cluster ID>",
            Inconclusive,
            "--root",
        ),
        ("set -x\nID=$(echo <cluster ID>)", Succeeded, ""),
    ] {
        assert_verdicts(&[(
            &format!("#!/bin/bash\nset -eu\n{start}\n{list}"),
            &[],
            expected,
            phrase,
        )]);
    }
}

#[test]
fn the_report_mentions_commands_that_never_ran() {
    let start = format!("#!/bin/bash\n{ADMIN}\n@cli user list");
    for (code, expected, phrase) in [
        (
            "for user in \"$@\"; do FAILS; done",
            Inconclusive,
            "script's arguments",
        ),
        (
            "case ${1:-} in rm) FAILS;; esac",
            Inconclusive,
            "script's arguments",
        ),
        (
            "case ${1:-ls} in rm) FAILS;; esac",
            Inconclusive,
            "neither did any other change",
        ),
        (
            "if [ -f app.conf ]; then FAILS; fi",
            Inconclusive,
            "neither did any other change",
        ),
        (
            "undo() { FAILS; }\ntrap undo INT",
            Inconclusive,
            "neither did any other change",
        ),
    ] {
        let script = format!("{start}\n{}", code.replace("FAILS", FAILS));
        assert_verdicts(&[(&script, PRESET, expected, phrase)]);
        if phrase.starts_with("neither") {
            let script = format!("{script}\n{}", FAILS.replace("alice", "dana"));
            assert_verdicts(&[(
                &script,
                PRESET,
                Succeeded,
                "1 more CloudHSM command didn't run",
            )]);
        }
    }
}
