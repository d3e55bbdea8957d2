//! After a gap, only a command that's wrong as written fails.

use dojo_rehearsal::{
    Choices, Plan, Rehearsal, Report,
    Status::{self, Failed, Inconclusive, Ran},
    Verdict,
};
use dojo_world::Preset;
use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};

use crate::{block, finish, rehearse, statuses};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
const ADMIN: &str = "login --username admin --role admin --password co12345";

#[test]
fn any_gap_puts_a_later_failure_in_doubt_unless_the_text_is_wrong() {
    let fails = "login --username admin --role admin --password Wrong-123";
    for (before, is_gap) in [
        (block("vault read ca > root.pem"), true),
        (block("kubectl rollout restart payments"), true),
        (block("cat our-notes.txt"), true),
        (
            block(
                "ID=$(aws ec2 describe-subnets --filters Name=tag:Name,Values=ours --query Subnets[] --output text)",
            ),
            true,
        ),
        ("1. Create the user orders.\n".into(), true),
        ("1. Tell the witness.\n".into(), false),
        (block("pwd"), false),
    ] {
        for (code, is_wrong) in [(fails, false), ("user craete", true)] {
            let source = format!(
                "{before}\n## Next\n{}",
                block(&format!("{CLI} interactive\n{code}"))
            );
            let rehearsal = rehearse_inferred(&source);
            let outcome = rehearsal.outcome(rehearsal.position() - 1).unwrap();
            let is_in_doubt = is_gap && !is_wrong;
            let expected = if is_in_doubt { Inconclusive } else { Failed };
            assert_eq!(outcome.status, expected, "{source}{outcome:?}");
            let finding = &outcome.findings[0];
            assert_eq!(
                finding.explanation.contains("result of line"),
                is_in_doubt,
                "{source}"
            );
            assert!(!finding.output.is_empty(), "{source}");
        }
    }
}

fn rehearse_inferred(source: &str) -> Rehearsal {
    let plan = Plan {
        source: source.into(),
        ..Plan::default()
    };
    let mut choices = Choices::default();
    choices.set_preset(Some(Preset::ActiveCluster));
    finish(Rehearsal::infer(plan, choices, 1).unwrap())
}

/// Correct commands mixed with independent mistakes.
const PLANTED: [(&str, Status); 14] = [
    ("aws cloudhsmv2 describe-clusters", Ran),
    ("aws cloudhsmv2 describe-cluster", Failed),
    ("/opt/cloudhsm/bin/cloudhsm-cli interactive", Ran),
    (
        "user create --username early --role admin --password Made-up-1",
        Failed,
    ),
    (
        "login --username admin --role admin --password Made-up-2",
        Ran,
    ),
    (
        "user create --username pay-app --role crypto-user --password Made-up-3",
        Failed,
    ),
    (
        "user create --username payments --role crypto-user --password Made-up-3",
        Ran,
    ),
    ("cluster mtls register-trust-anchor --path root.pem", Failed),
    ("logout", Ran),
    (
        "login --username paymnets --role crypto-user --password Made-up-3",
        Failed,
    ),
    (
        "login --username payments --role crypto-user --password Made-up-4",
        Failed,
    ),
    (
        "login --username payments --role crypto-user --password Made-up-3",
        Ran,
    ),
    (
        "key generate-symmetric aes --label data --key-length-bytes 32",
        Ran,
    ),
    ("key delete --filter attr.label=dtaa", Failed),
];

const UNRELATED: [&str; 10] = [
    "1. Create a change ticket.\n",
    "1. Add a note to the team's calendar, and run it by your manager.\n",
    "```\nkubectl get pods\n```\n",
    "```\n$ npm install\n```\n",
    "```\nterraform plan\n```\n",
    "```\n./notify-team.sh started\n```\n",
    "```\nsudo systemctl restart payments\n```\n",
    "```\nTAG=$(git describe)\ndocker build -t app:$TAG .\n```\n",
    "```yaml\nreplicas: 2\n```\n",
    "```bash\npagerduty-cli snooze 60\n```\n",
];

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 32,
        rng_seed: RngSeed::Fixed(99),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn heavy_unrelated_steps_never_hide_a_mistake_or_blame_a_correct_command(
        insertions in vec((0..PLANTED.len(), select(&UNRELATED[..])), 0..8),
    ) {
        let mut steps: Vec<_> = PLANTED.iter().map(|(code, _)| block(code)).collect();
        for (position, step) in insertions {
            steps.insert(position, step.to_owned());
        }
        let rehearsal = infer(steps.join("\n## Next\n\n"));
        let report = Report::of(&rehearsal);
        let verdicts: Vec<_> = report.cloudhsm_commands().map(|(_, status)| status).collect();
        let has_run: Vec<_> = verdicts.iter().map(|it| *it == Ran).collect();
        prop_assert_eq!(has_run, PLANTED.map(|(_, status)| status == Ran));
        prop_assert_eq!([verdicts[1], verdicts[5]], [Failed; 2]);
    }
}

#[test]
fn cloudhsm_only_excuses_only_unrelated_programs() {
    let list = "aws cloudhsmv2 describe-clusters";
    for (code, expected) in [
        (&*format!("kubectl get pods\n{list}"), Verdict::Succeeded),
        (&format!("cat /tmp\n{list}"), Verdict::Failed),
        (&format!("cat nothing\n{list}"), Verdict::Inconclusive),
        ("kubectl get pods", Verdict::Inconclusive),
        (
            "ID=$(vault id)\naws cloudhsmv2 list-tags --resource-id $ID",
            Verdict::Inconclusive,
        ),
    ] {
        let rehearsal = rehearse(&block(code), Preset::ActiveCluster, &[]);
        assert_ne!(Report::of(&rehearsal).verdict().0, Verdict::Succeeded);
        assert_eq!(
            Report::of(&rehearsal).cloudhsm_only().verdict().0,
            expected,
            "{code}"
        );
    }
}

#[test]
fn a_missing_quit_fails_only_within_a_block() {
    let lines = [
        &*format!("{CLI} interactive"),
        "aws cloudhsmv2 describe-clusters",
    ];
    let run = |source: String| statuses(&rehearse(&source, Preset::ActiveCluster, &[]));
    assert_eq!(run(block(&lines.join("\n"))), [Failed]);
    assert_eq!(run(block(&lines.join("\nquit\n"))), [Ran]);
    assert_eq!(run(lines.map(block).concat()), [Ran, Ran]);
}

#[test]
fn a_pass_condition_accepts_an_error_only_if_it_names_one() {
    let code = block("aws cloudhsmv2 delete-cluster --cluster-id <cluster ID>");
    for (text, expected) in [("Hsm", Failed), ("CloudHsmInvalidRequestException", Ran)] {
        let source = format!("{code}Passes if: The output shows `{text}`.");
        assert_eq!(
            statuses(&rehearse(&source, Preset::ActiveCluster, &[])),
            [expected]
        );
    }
}

#[test]
fn a_username_does_not_affect_how_its_prompts_are_answered() {
    for name in ["payments", "exchange", "create"] {
        let user = format!("--username {name} --role crypto-user");
        let source = block(&format!(
            "{ADMIN}\nuser create {user}\nlogout\nlogin {user}"
        ));
        assert_eq!(
            statuses(&rehearse(&source, Preset::ActiveCluster, &[])),
            [Ran],
            "{name}"
        );
    }
}

#[test]
fn the_readers_own_keys_and_directories_are_not_mistakes_but_typos_are() {
    let log_in = "login --username app --role crypto-user --password Made-up-1";
    let generate = "key generate-symmetric aes --label data --key-length-bytes 32";
    let delete = "key delete --filter attr.label=data";
    for (code, expected) in [
        (format!("{log_in}\n{delete}"), Ran),
        (format!("{log_in}\n{delete}\n{generate}"), Failed),
        ("cd ceremony".into(), Status::NotSimulated),
        ("mkdir ceremony\ncd ceremnoy".into(), Failed),
    ] {
        assert_eq!(statuses(&infer(block(&code))), [expected], "{code}");
    }
}

#[test]
fn console_work_is_done_only_if_the_runbook_asks_for_it() {
    let steps = [
        block("aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids <subnet 1>
# Wait for the cluster.
aws cloudhsmv2 create-hsm --cluster-id <cluster ID> --availability-zone <zone 1>"),
        "1. Download the CSR in the console.\n".into(),
        block("openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -subj /CN=Test -days 3652 -out customerCA.crt
openssl x509 -req -days 3652 -in c.csr -CA customerCA.crt -CAkey ca.key -CAcreateserial -out c.crt
aws cloudhsmv2 initialize-cluster --cluster-id <cluster ID> --signed-cert file://c.crt --trust-anchor file://customerCA.crt"),
        "1. Attach the cluster's security group to the instance.\n".into(),
        "1. Copy customerCA.crt to /opt/cloudhsm/etc.\n".into(),
        block(&format!("sudo /opt/cloudhsm/bin/configure-cli -a <HSM IP>\n{CLI} user list")),
    ];
    let verdict = |steps: &[String]| Report::of(&infer(steps.join("\n## Next\n\n"))).verdict().0;
    assert_eq!(verdict(&steps), Verdict::Succeeded);
    for omitted in [1, 3, 4] {
        let mut steps = steps.to_vec();
        steps.remove(omitted);
        assert_ne!(verdict(&steps), Verdict::Succeeded, "{omitted}");
    }
}

fn infer(source: String) -> Rehearsal {
    let plan = Plan {
        source,
        ..Plan::default()
    };
    finish(Rehearsal::infer(plan, Choices::default(), 1).unwrap())
}

#[test]
fn a_user_who_is_only_a_placeholder_is_assumed() {
    let rehearsal = infer(block("loginHSM -u CU -s <user name> -p Made-up-1"));
    assert_eq!(statuses(&rehearsal), [Ran]);
}

#[test]
fn a_command_is_judged_wherever_a_runbook_puts_it() {
    let forms = [
        block("main() {\n  kubectl get pods && COMMAND\n}\nmain"),
        block("H='aws cloudhsmv2'\nkubectl get pods && $H OPERATION"),
        block("ssh app01 'COMMAND'"),
        "```bash\ncommand -v kubectl || exit 1\nCOMMAND\n```\n".into(),
        "| Step | Command |\n| --- | --- |\n| 1 | `COMMAND` (save it) |\n".into(),
        "22:15 COMMAND\n".into(),
    ];
    for (index, form) in forms.iter().enumerate() {
        let verdict = |operation| {
            let source = form
                .replace("COMMAND", "aws cloudhsmv2 OPERATION")
                .replace("OPERATION", operation);
            Report::of(&infer(source)).cloudhsm_only().verdict().0
        };
        let can_run = index >= 3;
        let expected = if can_run {
            Verdict::Succeeded
        } else {
            Verdict::Inconclusive
        };
        assert_eq!(verdict("describe-backups"), expected, "{form}");
        assert_eq!(verdict("describe-backup"), Verdict::Failed, "{form}");
    }
}
