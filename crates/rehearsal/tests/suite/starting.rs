//! Infers where runbooks start.

use dojo_rehearsal::{
    Choices, Correction, Kind, Place, Plan, Rehearsal, Report, SAMPLE, Status, Verdict,
};
use dojo_runbook::Values;
use dojo_test_lab::runbook::{PASSWORDS, VALUES, all_runbooks, unmarked_markdown};
use dojo_world::Preset;

use crate::{block, finish, rehearse, set, statuses, transcript};

/// Builds a runbook with a step for each line, and expands the abbreviated commands.
pub(crate) fn runbook(lines: &str) -> String {
    lines
        .lines()
        .map(|line| block(line.trim()))
        .collect::<String>()
        .replace("@cli", "@bin/cloudhsm-cli")
        .replace(
            "@cmu",
            "@bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        )
        .replace("@bin", "/opt/cloudhsm/bin")
        .replace("@api", "aws cloudhsmv2")
        .replace(
            "@s3",
            "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient",
        )
}

pub(crate) fn infer(source: &str) -> Rehearsal {
    let plan = Plan {
        source: source.into(),
        ..Plan::default()
    };
    Rehearsal::infer(plan, Choices::default(), 1).unwrap()
}

pub(crate) fn passes(rehearsal: &Rehearsal) -> bool {
    Report::of(&finish(rehearsal.clone())).verdict().0 == Verdict::Succeeded
}

fn assumed(rehearsal: &Rehearsal) -> Vec<String> {
    rehearsal
        .assumptions()
        .iter()
        .map(|it| format!("{}={}", it.name, it.value))
        .collect()
}

const INITIALIZE: &str = "\
    @api describe-clusters --output text --query 'Clusters[0].Certificates.ClusterCsr' > c.csr
    openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -subj /CN=T -days 3652 -out ca.crt
    openssl x509 -req -days 3652 -in c.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out c.crt
    @api initialize-cluster --cluster-id cluster-abcdefghijk --signed-cert file://c.crt \
        --trust-anchor file://ca.crt
    sudo cp ca.crt /opt/cloudhsm/etc/customerCA.crt";

/// Correct runbooks, each after some of the assumptions that it needs.
const CORRECT: &[(&str, &str)] = &[
    (
        "cluster=uninitialized era=2026",
        "@init\n@cli cluster activate --password Made-up-1",
    ),
    (
        "cluster=uninitialized era=2023",
        "@init\n@cmu\nloginHSM PRECO admin password",
    ),
    (
        "cluster=no-hsm region=us-east-1",
        "@api create-hsm --cluster-id <cluster ID> --availability-zone us-east-1f\n@init",
    ),
    (
        "cluster=none region=eu-west-1 profile:prod=yes",
        "export AWS_REGION=eu-west-1 AWS_PROFILE=prod
        @api create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-0123abcd
        @api create-hsm --cluster-id cluster-abcdefghijk --availability-zone eu-west-1c",
    ),
    (
        "cluster=initialized client=none era=2026 certificate=yes",
        "wget @s3/Amzn2023/cloudhsm-cli-latest.amzn2023.x86_64.rpm
        sudo yum install -y ./cloudhsm-cli-latest.amzn2023.x86_64.rpm
        sudo cp customerCA.crt /opt/cloudhsm/etc/
        sudo @bin/configure-cli -a 172.31.4.5
        @cli cluster activate --password Made-up-1",
    ),
    (
        "client=none era=2023",
        "wget @s3/EL7/cloudhsm-client-latest.el7.x86_64.rpm
        sudo yum install -y ./cloudhsm-client-latest.el7.x86_64.rpm
        sudo @bin/configure -a 172.31.4.5\n@cmu\nlistUsers",
    ),
    (
        "configured=no",
        "sudo @bin/configure -a 10.0.1.12\n@cmu\nloginHSM PRECO admin password",
    ),
    (
        "daemon=running path=yes user:app=crypto-user",
        "key_mgmt_util\nloginHSM -u CU -s app -p a&b;c(d1\nfindKey",
    ),
    (
        "user:officer1=admin user:old=crypto-user",
        "@cmu\nloginHSM CO officer1 Made-up-1\ncreateUser CO officer2 Made-up-2
        createUser CU alice Made-up-3\ndeleteUser CU old",
    ),
    (
        "user:app=crypto-user hsms=2",
        "PW=Made-up-1\nexport CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=app:$PW
        @cli key generate-symmetric aes --label k --key-length-bytes 32",
    ),
    (
        "user:app=crypto-user",
        "@cli interactive\nlogin --username app --role crypto-user",
    ),
    (
        "pkcs11=yes",
        "pkcs11-tool --module /opt/cloudhsm/lib/libcloudhsm_pkcs11.so -l --pin app:Made-up-1 -O",
    ),
    (
        "backup=yes",
        "@api create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-0123abcd \
            --source-backup-id backup-abcdefghijk",
    ),
    (
        "backup=yes era=2023 region=eu-west-1",
        "@api copy-backup-to-region --region eu-west-1 --destination-region us-west-2 \
            --backup-id backup-abcdefghijk\n@cmu",
    ),
    (
        "hsms=1",
        "@api delete-hsm --cluster-id <cluster ID> --eni-ip 10.0.1.12
        @api delete-cluster --cluster-id <cluster ID>",
    ),
    (
        "cluster=initialized",
        "@cmu\nloginHSM PRECO admin password\nchangePswd PRECO admin co12345\nquit
        sudo @bin/configure -a 10.0.1.12\nsudo service cloudhsm-client start\n@bin/key_mgmt_util",
    ),
    (
        "roots=yes",
        "openssl x509 -noout -in AWS_CloudHSM_Root-G1.crt",
    ),
    ("host=windows path=yes", r"C:\> cloudhsm-cli.exe user list"),
];

#[test]
fn correct_runbooks_pass_without_any_choices() {
    let mut problems = Vec::new();
    for (expected, lines) in CORRECT {
        let rehearsal = finish(infer(&runbook(&lines.replace("@init", INITIALIZE))));
        let actual = assumed(&rehearsal);
        if !passes(&rehearsal)
            || !expected
                .split(' ')
                .all(|it| actual.contains(&it.to_owned()))
        {
            problems.push(format!(
                "{expected}: {actual:?}\n{}",
                transcript(&rehearsal)
            ));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn the_sample_fails_as_it_does_on_its_preset() {
    let values = [
        ("admin password", "Made-up-1"),
        ("application password", "Made-up-2"),
    ];
    let mut rehearsal = infer(SAMPLE);
    for (name, value) in values {
        set(&mut rehearsal, name, value);
    }
    let given = rehearse(SAMPLE, Preset::Activation, &values);
    assert_eq!(rehearsal.starting_world(), given.starting_world());
    assert_eq!(statuses(&finish(rehearsal)), statuses(&given));
    assert!(statuses(&given).contains(&Status::Failed));
    assert!(given.assumptions().is_empty());
}

#[test]
fn assumptions_follow_values_and_corrections() {
    for preset in [None, Some(Preset::ActiveCluster), Some(Preset::Quorum)] {
        let login = block("login --username admin --role admin\nEnter password: <password>");
        let mut rehearsal = infer(&(runbook("@cli interactive") + &login));
        let mut choices = Choices::default();
        choices.set_preset(preset);
        rehearsal.choose(choices).unwrap();
        for password in ["Made-up-1", "Made-up-2"] {
            set(&mut rehearsal, "password", password);
            rehearsal = finish(rehearsal);
            assert!(passes(&rehearsal), "{}", transcript(&rehearsal));
            assert!(rehearsal.starting_world().is_user_password(password));
            assert!(!format!("{:?}", rehearsal.assumptions()).contains(password));
        }
        let code = "login --username app --role crypto-user --password Made-up-3".into();
        rehearsal
            .correct(
                1,
                Correction {
                    code,
                    kind: Kind::Commands,
                    place: Place::First,
                },
            )
            .unwrap();
        assert!(passes(&rehearsal));
    }
}

#[test]
fn choices_override_assumptions_and_are_checked() {
    let original = infer(&runbook(
        "key_mgmt_util\nloginHSM -u CU -s app -p Made-up-1",
    ));
    let choose = |name: &str, value: &str| {
        let (mut rehearsal, mut choices) = (original.clone(), Choices::default());
        choices.set(name, value);
        rehearsal.choose(choices).map(|()| rehearsal)
    };
    for assumption in original.assumptions() {
        let name = &*assumption.name;
        for option in &assumption.options {
            let rehearsal = choose(name, option).unwrap();
            assert!(assumed(&rehearsal).contains(&format!("{name}={option}")));
            if !["host", "hsms", "client"].contains(&name) {
                assert_eq!(
                    passes(&rehearsal),
                    *option == assumption.value,
                    "{name}={option}"
                );
            }
        }
    }
    for name in ["color", "host", "region", "user:", "password:app"] {
        let error = choose(name, "Made-up-1").err().unwrap();
        assert!(
            error.contains(name) && !error.contains("Made-up"),
            "{error}"
        );
    }
}

#[test]
fn the_other_assumptions_apply_to_a_chosen_preset() {
    let source = runbook(
        "@api create-hsm --cluster-id <cluster ID> --availability-zone us-east-1a
        @cli interactive\nlogin --username payments --role crypto-user --password Made-up-1\nquit
        @api describe-clusters --profile prod",
    ) + "Passes if: The output shows `us-east-1a`.\n\n";
    for (preset, rest) in [
        (Preset::ActiveCluster, ""),
        (Preset::Keys, "@bin/key_mgmt_util\nexit"),
    ] {
        let mut rehearsal = infer(&(source.clone() + &runbook(rest)));
        let mut choices = Choices::default();
        choices.set_preset(Some(preset));
        rehearsal.choose(choices).unwrap();
        assert!(passes(&rehearsal), "{}", transcript(&finish(rehearsal)));
        assert!(
            rehearsal
                .starting_world()
                .cluster
                .current()
                .has_user("alice")
        );
    }
}

#[test]
fn heavy_the_built_in_setup_runbooks_need_no_preset() {
    for runbook in all_runbooks() {
        if runbook.id.starts_with("activate") || runbook.id == "build-a-cluster" {
            let mut rehearsal = infer(&unmarked_markdown(&runbook, &Values::new()));
            for (name, value) in PASSWORDS.iter().chain(&VALUES) {
                set(&mut rehearsal, name, value);
            }
            assert!(passes(&rehearsal), "{}", runbook.id);
        }
    }
}

#[test]
fn prose_and_rollbacks_do_not_decide_the_cluster() {
    let source = format!(
        "See [PRECO](create-cluster.html).\n\n{}# Rollback\n\n{}",
        runbook("@cmu\nloginHSM CO admin Made-up-1\ndeleteUser CU app"),
        runbook(
            "createUser CU app Made-up-2\n@api create-cluster --hsm-type hsm1.medium --subnet-ids <subnet>"
        ),
    );
    assert!(passes(&infer(&source)));
}
