//! A script gets no help that Bash wouldn't give, and a guess in its favor isn't a pass.

use dojo_rehearsal::{
    Choices, Launch, Plan, Rehearsal, Report,
    Verdict::{Failed, Inconclusive, Succeeded},
    decode,
};

use crate::{assert_verdicts, finish, rehearse_bash, scripts::check};

const CREATE_CLUSTER: &str = "set -euo pipefail\n\
    ID=$(aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS \
    --subnet-ids subnet-fd54af9b --query Cluster.ClusterId --output text)\n\
    ask() { aws cloudhsmv2 describe-clusters --query \"Clusters[0].$1\" --output text; }";
const CREATE_HSM: &str =
    "aws cloudhsmv2 create-hsm --cluster-id $ID --availability-zone us-west-2a";
const POLL: &str = "until [ \"$(ask State)\" = UNINITIALIZED ]; do sleep 1; done";

#[test]
fn heavy_a_script_has_to_wait_for_aws_itself() {
    let after = |wait: &str| format!("{CREATE_CLUSTER}\n{wait}\n{CREATE_HSM}");
    let bounded = |tries| {
        after(&format!(
            "for i in $(seq {tries}); do [ \"$(ask State)\" = UNINITIALIZED ] && break; sleep 10; done"
        ))
    };
    let csr = "ask Certificates.ClusterCsr > c.csr\nopenssl req -in c.csr -noout";
    let ready = "until [ \"$(ask 'Hsms[0].State')\" = ACTIVE ]; do sleep 1; done";
    let retried =
        format!("{CREATE_CLUSTER}\nfor i in $(seq 30); do {CREATE_HSM} && break; sleep 20; done");
    check(&[
        (&after(POLL), &[], Succeeded, "3 of 3"),
        (&after(&POLL.replace("sleep 1", ":")), &[], Succeeded, ""),
        (&after("sleep 300"), &[], Succeeded, ""),
        (&bounded(60), &[], Succeeded, ""),
        (&retried, &[], Succeeded, ""),
        (
            &format!("{CREATE_CLUSTER}\nfor i in 1 2; do if {CREATE_HSM}; then break; fi; done"),
            &[],
            Inconclusive,
            "still working",
        ),
        (
            &format!("{}\nask Certificates.ClusterCsr > request", after(POLL)),
            &[],
            Failed,
            "has no CSR",
        ),
        (
            &format!(
                "{}\nask Certificates.ClusterCsr > c.csr\n{ready}\n{csr}",
                after(POLL)
            ),
            &[],
            Succeeded,
            "",
        ),
        (&after(":"), &[], Failed, "create-cluster from line 3"),
        (
            &after("# Wait a few minutes\nsleep 30"),
            &[],
            Failed,
            "still working",
        ),
        (
            &after("ask VpcId; ask SecurityGroup; ask State; ask Mode"),
            &[],
            Failed,
            "still working",
        ),
        (&bounded(5), &[], Failed, "still working"),
        (
            &retried.replace("seq 30", "seq 3"),
            &[],
            Inconclusive,
            "still working",
        ),
        (
            &after("kubectl get pods"),
            &[],
            Inconclusive,
            "still working",
        ),
        (&after("./ready.sh $ID"), &[], Inconclusive, ""),
        (
            &after("read -p 'Press Enter when the cluster is ready'"),
            &[],
            Inconclusive,
            "",
        ),
        (
            &format!("{}\n{csr}", after(POLL)),
            &[],
            Failed,
            "still working on create-hsm",
        ),
        (
            &format!("{}\n{ready}\n{csr}", after(POLL)),
            &[],
            Succeeded,
            "",
        ),
    ]);
    let runbook = format!("{CREATE_CLUSTER}\n{CREATE_HSM}");
    assert_verdicts(&[(&runbook, &[], Failed, "still working on create-cluster")]);
}

#[test]
fn a_script_has_to_wait_until_aws_knows_of_an_activation() {
    let after = |wait| {
        format!(
            "set -e\n@cli cluster activate --password Made-up-1\n{wait}\n\
             aws cloudhsmv2 create-hsm --cluster-id <cluster ID> --availability-zone us-west-2a"
        )
    };
    let poll = "until aws cloudhsmv2 describe-clusters --query 'Clusters[0].State' | grep -q '\"ACTIVE'; do sleep 5; done";
    check(&[
        (&after(":"), &[], Failed, "still working on activate"),
        (&after("sleep 90"), &[], Succeeded, ""),
        (&after(poll), &[], Succeeded, ""),
    ]);
}

#[test]
fn heavy_an_error_that_a_script_misses_is_not_a_pass_with_or_without_errexit() {
    let fails = "@cli user change-password --username app --role admin --password Made-up-3";
    for options in [":", "set -e"] {
        for (code, expected) in [
            ("RUN | tee log", Failed),
            ("main() { RUN; echo made; }\nmain", Failed),
            ("RUN | tee log || exit 1", Inconclusive),
            ("main() { RUN; echo made; }\nmain || exit 1", Inconclusive),
            ("{ RUN; echo made; } || exit 1", Inconclusive),
            ("( RUN; echo made ) || exit 1", Inconclusive),
            (
                "set +e\nRUN | tee log\nif [ $? != 0 ]; then :; fi",
                Inconclusive,
            ),
            ("if [ -n \"$(RUN)\" ]; then :; fi", Inconclusive),
        ] {
            let body = format!("{options}\nLOGIN\nCREATE app\n{code}\n@cli user list");
            check(&[(&body.replace("RUN", fails), &[], expected, "Line ")]);
        }
    }
}

#[test]
fn a_script_that_had_to_be_converted_fails_even_after_it_is_saved() {
    let script = "#!/bin/bash\nexport CLOUDHSM_PIN=admin:Made-up-1\n/opt/cloudhsm/bin/cloudhsm-cli user list\n";
    let list = "aws cloudhsmv2 describe-clusters\r\n";
    let utf16 = format!("\u{feff}{script}")
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    for (name, bytes, problem) in [
        ("a.sh", Vec::from(script), None),
        (
            "a.sh",
            script.replace('\n', "\r\n").into(),
            Some("Windows line endings"),
        ),
        (
            "a.txt",
            script.replace("list\n", "list\r\n").into(),
            Some("Windows line endings"),
        ),
        (
            "a.sh",
            format!("\u{feff}{script}").into(),
            Some("byte order mark"),
        ),
        ("a.sh", utf16, Some("UTF-16")),
        ("a.sh", format!("{script}# Done\r\n").into(), None),
        ("a.sh", list.into(), Some("Windows line endings")),
        ("a.txt", list.into(), None),
        ("a.md", format!("```\r\n{list}```\r\n").into(), None),
    ] {
        let open = |plan| {
            let mut rehearsal = Rehearsal::infer(plan, Choices::default(), 1).unwrap();
            let launch = Launch {
                name: name.into(),
                ..Launch::default()
            };
            rehearsal.set_launch(launch).unwrap();
            let missing = rehearsal.missing_values(rehearsal.indexes());
            for placeholder in missing.into_iter().cloned().collect::<Vec<_>>() {
                rehearsal.set_value(&placeholder, "Made-up-1").unwrap();
            }
            finish(rehearsal)
        };
        let first = open(Plan {
            source: decode(&bytes).unwrap(),
            ..Plan::default()
        });
        let reloaded = open(first.to_save().plan);
        for rehearsal in [first, reloaded] {
            let report = Report::of(&rehearsal);
            let text = report.to_markdown(name, "");
            let expected = problem.map_or(Succeeded, |_| Failed);
            assert_eq!(report.verdict().0, expected, "{text}");
            assert!(text.contains(problem.unwrap_or("1 of 1")), "{text}");
        }
    }
}

#[test]
fn a_retired_hsm_type_passes_only_in_a_chosen_era() {
    let create = "@api create-cluster --hsm-type hsm1.medium --subnet-ids subnet-fd54af9b\n\
        wget https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/EL7/cloudhsm-client-latest.el7.x86_64.rpm";
    assert_verdicts(&[
        (create, &[], Inconclusive, "--assume era=2023"),
        (create, &["era=2023"], Succeeded, "has retired"),
        (create, &["preset=empty-account-2023"], Succeeded, ""),
        (&format!("{create}\n@api delete-hsm"), &[], Failed, ""),
        (
            "loginHSM CO admin Made-up-1\nlistUsers",
            &[],
            Succeeded,
            "has retired",
        ),
    ]);
}

#[test]
fn the_lack_of_a_quorum_is_listed_if_a_command_would_need_one() {
    let login = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Made-up-1";
    let delete = format!("{login}\n@cli user delete --username old --role crypto-user");
    for (code, expected) in [
        (&*delete, Some("no")),
        (
            "loginHSM CO admin Made-up-1\ncreateUser CU app Made-up-2",
            Some("no"),
        ),
        (&format!("{login}\n@cli user list"), None),
        ("@cli cluster activate --password Made-up-1", None),
    ] {
        let rehearsal = rehearse_bash(code, &[]);
        let quorum = rehearsal
            .assumptions()
            .iter()
            .find(|it| it.name == "quorum");
        assert_eq!(quorum.map(|it| &*it.value), expected, "{code}");
    }
    let with_quorum = rehearse_bash(&delete, &["quorum=yes"]);
    assert_ne!(Report::of(&with_quorum).verdict().0, Succeeded);
}
