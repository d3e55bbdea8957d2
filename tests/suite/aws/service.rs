//! Tests the CloudHSM API through the AWS CLI, from creating a cluster to deleting it.

use dojo_cluster::service::table::{OPERATIONS, Service, Shape, kebab_case};
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::{
    aws::reference::REFERENCE,
    support::{
        CMU_START_COMMANDS,
        aws_shell::{INITIALIZE, SUBNETS, Shell},
        native::NativeEnv,
    },
    tools::faults::enter_in_terminal,
};

#[test]
fn out_of_order_calls_are_rejected_and_change_nothing() {
    let invalid = |text: &str| format!("CloudHsmInvalidRequestException: {text}");
    let mut shell = Shell::empty_account();
    let create = "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium";
    let no_mode = shell.aws_error(&format!("{create} --subnet-ids {SUBNETS}"));
    assert_eq!(
        no_mode,
        invalid("Mode is a required argument for this hsm type.")
    );
    assert_eq!(
        shell.aws_error(&format!(
            "{create} --mode FIPS --subnet-ids subnet-aaaaaaaaaaaaaaaa"
        )),
        "CloudHsmResourceNotFoundException: The subnet ID 'subnet-aaaaaaaaaaaaaaaa' does not exist"
    );
    assert_eq!(
        shell.aws_error("aws cloudhsmv2 list-tags --resource-id cluster-igklspoyj5v"),
        "CloudHsmResourceNotFoundException: The resource 'cluster-igklspoyj5v' was not found."
    );

    shell.ok(&format!(
        "{create} --mode FIPS --subnet-ids {SUBNETS} subnet-fd54af9b"
    ));
    let create_hsm = "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone";
    let error = shell.aws_error(&format!("{create_hsm} us-west-2a"));
    assert!(error.contains("is not in a valid state"), "{error}");

    shell.wait_for("State", "UNINITIALIZED");
    let error = shell.aws_error(&format!("{create_hsm} us-west-2c"));
    assert!(error.contains("has no subnet"), "{error}");
    let bad_zone = shell.aws_error(&format!("{create_hsm} us-west-2"));
    let (_, message) = bad_zone.split_once(": ").unwrap();
    assert!(
        REFERENCE.contains(&message.replace('|', "\\|")),
        "{bad_zone}"
    );
    let initialize =
        "aws cloudhsmv2 initialize-cluster --cluster-id {cluster} --signed-cert x --trust-anchor x";
    let error = shell.aws_error(initialize);
    assert!(error.contains("does not contain an active HSM"), "{error}");

    shell.ok(&format!("{create_hsm} us-west-2a"));
    let not_activated = shell
        .0
        .expand("Cluster '{cluster}' already contains an HSM but has not yet been fully activated");
    assert_eq!(
        shell.aws_error(&format!("{create_hsm} us-west-2b")),
        invalid(&not_activated)
    );
    let error = shell.aws_error("aws cloudhsmv2 delete-cluster --cluster-id {cluster}");
    assert!(error.contains("contains HSMs"), "{error}");

    let mut shell = Shell::empty_account().initialized();
    assert_eq!(
        shell.aws_error(&format!("{create_hsm} us-west-2b")),
        invalid(&not_activated)
    );
    let error = shell.aws_error(INITIALIZE);
    assert!(error.contains("is not in a valid state"), "{error}");
    assert_eq!(
        shell.query_cluster("keys(Certificates)"),
        "ClusterCertificate"
    );
}

#[test]
fn heavy_every_operation_handles_missing_and_malformed_values() {
    let mut shell = Shell::active();
    let cloudhsm_operations = OPERATIONS
        .iter()
        .filter(|operation| operation.service == Service::CloudHsm);
    assert_eq!(cloudhsm_operations.count(), 18);

    let values = [
        "''",
        "x",
        "é",
        "-1",
        "'{'",
        "'[1]'",
        "a=b,=",
        "file://none",
        "file://.",
        "cluster-aaaaaaaaaaa",
    ];
    for operation in OPERATIONS {
        let command = format!("aws {} {}", operation.service.name(), operation.command());
        let required: Vec<_> = operation
            .members
            .iter()
            .filter(|member| member.is_required)
            .collect();
        let (printed, status) = shell.run_with_status(&command);
        assert_eq!(status == 252, !required.is_empty(), "{command}\n{printed}");
        for member in required {
            // The usage error lists every missing option except Boolean flags, which the CLI checks
            // only after the other arguments have parsed.
            if member.shape != Shape::Boolean {
                let option = format!("--{}", kebab_case(member.name));
                assert!(printed.contains(&option), "{printed}");
            }
        }

        let (_, status) = shell.run_with_status(&format!("{command} --no-such-option"));
        assert_eq!(status, 252, "{command}");

        if operation.members.is_empty() {
            continue;
        }
        for value in values {
            let options: String = operation
                .members
                .iter()
                .map(|member| format!(" --{} {value}", kebab_case(member.name)))
                .collect();
            let (printed, status) = shell.run_with_status(&format!("{command}{options}"));
            // Status 127 means that the feature isn't simulated, so there may be no output.
            if status != 127 {
                let context = format!("{command}{options}\n{printed}");
                assert!(matches!(status, 0 | 252 | 254 | 255), "{context}");
                assert!(!printed.trim().is_empty(), "{context}");
            }
        }
    }
    assert_eq!(shell.query_cluster("[State, length(Hsms)]"), "ACTIVE\t2");
}

#[test]
fn backup_can_be_managed_and_restores_users_to_a_new_cluster() {
    let mut shell = Shell::active();
    let backup_field = |shell: &mut Shell, field: &str| {
        let printed = shell.ok(&format!(
            "aws cloudhsmv2 describe-backups --output text --query 'Backups[0].{field}'"
        ));
        printed.trim().to_owned()
    };
    let id = backup_field(&mut shell, "BackupId");
    let arn = backup_field(&mut shell, "BackupArn");

    let state = "--output text --query Backup.BackupState";
    assert_eq!(
        shell.ok(&format!(
            "aws cloudhsmv2 delete-backup --backup-id {id} {state}"
        )),
        "PENDING_DELETION\n"
    );
    let create = format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --subnet-ids {SUBNETS} \
         --source-backup-id {id}"
    );
    let error = shell.aws_error(&format!("{create} --mode FIPS"));
    assert!(error.contains("is not in the state READY"), "{error}");
    assert_eq!(
        shell.ok(&format!(
            "aws cloudhsmv2 restore-backup --backup-id {id} {state}"
        )),
        "READY\n"
    );

    shell.ok(&format!(
        "aws cloudhsmv2 modify-backup-attributes --backup-id {id} --never-expires"
    ));
    assert_eq!(backup_field(&mut shell, "NeverExpires"), "True");

    let policy = r#"{"Statement":[]}"#;
    shell.ok(&format!(
        "aws cloudhsmv2 put-resource-policy --resource-arn {arn} --policy '{policy}'"
    ));
    let get = format!("aws cloudhsmv2 get-resource-policy --resource-arn {arn} --output text");
    assert_eq!(shell.ok(&get), format!("{policy}\n"));
    shell.ok(&format!(
        "aws cloudhsmv2 delete-resource-policy --resource-arn {arn}"
    ));
    assert_eq!(shell.ok(&get), "{}\n");

    shell.ok(&format!(
        "aws cloudhsmv2 copy-backup-to-region --backup-id {id} --destination-region eu-west-1"
    ));
    let copies = "aws cloudhsmv2 describe-backups --region eu-west-1 --output text \
        --query Backups[].SourceBackup";
    assert_eq!(shell.ok(copies).trim(), id);
    let error = shell.aws_error(&format!("{create} --mode NON_FIPS"));
    assert!(error.contains("the mode of its source backup"), "{error}");

    let original_id = shell.0.expand("{cluster}");
    shell.ok(&format!(
        "new=$({create} --mode FIPS --output text --query Cluster.ClusterId); sleep 300"
    ));
    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id $new --availability-zone us-west-2a; sleep 600",
    );
    assert_ne!(shell.0.expand("{cluster}"), original_id);
    assert_eq!(
        shell.query_cluster("[State, SourceBackupId, Hsms[0].EniIp]"),
        format!("ACTIVE\t{id}\t10.0.1.13")
    );

    shell.ok(
        "aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp \
         --port 2223-2225 --cidr 10.0.0.0/16",
    );
    shell.ok("sudo /opt/cloudhsm/bin/configure-cli --cluster-id $new --region us-west-2");
    let first_role = "/opt/cloudhsm/bin/cloudhsm-cli user list | jq -r '.data.users[0].role'";
    assert_eq!(shell.ok(first_role), "admin\n");
}

#[test]
fn cluster_can_be_tagged_modified_and_deleted_once_empty() {
    let mut shell = Shell::empty_account().initialized();
    let tags = "aws cloudhsmv2 list-tags --resource-id {cluster} --output text";
    shell.ok("aws cloudhsmv2 tag-resource --resource-id {cluster} \
        --tag-list Key=a,Value=1 Key=b,Value=2");
    shell.ok("aws cloudhsmv2 untag-resource --resource-id {cluster} --tag-key-list a");
    assert_eq!(shell.ok(tags), "TAGLIST\tb\t2\n");

    let modify = "aws cloudhsmv2 modify-cluster --cluster-id {cluster} \
        --backup-retention-policy Type=DAYS,Value";
    shell.ok(&format!("{modify}=7"));
    let error = shell.aws_error(&format!("{modify}=6"));
    assert!(error.contains("between 7 and 379"), "{error}");
    assert_eq!(shell.query_cluster("BackupRetentionPolicy.Value"), "7");

    shell.ok("aws cloudhsmv2 delete-hsm --cluster-id {cluster} --eni-ip 10.0.1.12");
    let delete =
        "aws cloudhsmv2 delete-cluster --cluster-id {cluster} --output text --query Cluster.State";
    let error = shell.aws_error(delete);
    assert!(
        error.starts_with("CloudHsmInvalidRequestException"),
        "{error}"
    );
    shell.wait_for("length(Hsms)", "0");
    assert_eq!(shell.ok(delete), "DELETE_IN_PROGRESS\n");
    assert_eq!(
        shell.ok("sleep 600; aws cloudhsmv2 describe-clusters --query Clusters[0].State"),
        "\"DELETED\"\n"
    );
    assert_eq!(
        shell.ok("sleep 600; aws cloudhsmv2 describe-clusters --query Clusters"),
        "[]\n"
    );
}

#[test]
fn account_is_limited_to_four_clusters_and_paginates_them() {
    let mut shell = Shell::empty_account();
    let create = format!(
        "aws cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids {SUBNETS}"
    );
    shell.ok(&format!("for n in 1 2 3 4; do {create}; done; sleep 300"));
    assert!(
        shell
            .aws_error(&create)
            .starts_with("CloudHsmServiceException: Cluster limit")
    );

    let ids = "jq -r '.Clusters[].ClusterId'";
    let all = shell.ok(&format!("aws cloudhsmv2 describe-clusters | {ids}"));
    let first = shell.ok(&format!(
        "aws cloudhsmv2 describe-clusters --max-items 3 | tee page | {ids}"
    ));
    let rest = shell.ok(&format!(
        "aws cloudhsmv2 describe-clusters --starting-token $(jq -r .NextToken page) | {ids}"
    ));
    assert_eq!(first.lines().count(), 3);
    assert_eq!(rest.lines().count(), 1);
    assert_eq!(first + &rest, all);
}

#[test]
fn polling_loop_sees_the_hsm_become_active_after_an_interrupted_watch() {
    let mut shell = Shell::empty_account().with_cluster();
    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a");
    let line = shell.0.expand(
        "watch aws cloudhsmv2 describe-clusters --output text --query Clusters[].Hsms[].State",
    );
    let now = shell.0.lab.world().clock;
    shell.0.lab.apply(now, FIRST_TERMINAL, Input::Line(line));
    shell.0.play(&["^C"]);

    let other_terminal = shell.0.lab.open_shell();
    let create_second = shell
        .0
        .expand("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2b");
    enter_in_terminal(
        &mut shell.0.lab,
        other_terminal,
        &format!("{create_second} 2> refusal"),
    );
    assert!(shell.ok("cat refusal").contains("already contains an HSM"));

    let poll = "aws cloudhsmv2 describe-clusters --output text --query Clusters[].Hsms[].State";
    let printed = shell.ok(&format!(
        "while [ \"$state\" != ACTIVE ]; do state=$({poll}); echo $state; sleep 1; done"
    ));
    assert!(printed.starts_with("CREATE_IN_PROGRESS\n"), "{printed}");
    assert!(printed.lines().count() <= 3, "{printed}");
    let notice = shell.0.notices.last().unwrap();
    assert!(notice.contains("Skipped ahead"), "{notice}");
}

#[test]
fn cluster_is_activated_with_cmu_in_2023() {
    let mut shell = Shell::new(Preset::EmptyAccount2023, Flavour::Linux).initialized();
    assert_eq!(
        shell.query_cluster("[HsmType, Mode, Hsms[0].StateMessage]"),
        "hsm1.medium\tNone\tHSM created."
    );

    shell.ok(
        "sudo cp ca.crt /opt/cloudhsm/etc/customerCA.crt; sudo /opt/cloudhsm/bin/configure \
         -a {address}",
    );
    shell.run(CMU_START_COMMANDS[0]);
    assert_ne!(shell.0.prompt(), "aws-cloudhsm>", "the ports are closed");

    shell.ok(
        "aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp \
         --port 2223-2225 --cidr 10.0.0.10/32",
    );
    shell.0.start_cmu(Flavour::Linux);
    shell.0.play(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Kiyomizu7",
        "y",
        "quit",
    ]);
    shell.wait_for("State", "ACTIVE");

    shell.ok("aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2b");
    shell.wait_for("Hsms[1].State", "ACTIVE");
    assert_eq!(shell.0.lab.world().cluster.current().nodes().len(), 2);
}

#[test]
fn empty_account_fails_checks_and_has_no_trust_anchor() {
    let native = NativeEnv::installed("--preset empty-account");
    for fact in ["healthy", "configured", "'state ACTIVE'"] {
        assert_eq!(
            native.bash(&format!("hsm-dojo check w.json {fact}")).status,
            Some(1),
            "{fact}"
        );
    }

    let certificate = native.bash("hsm-dojo certificate w.json");
    assert_eq!(certificate.stdout, "");
    assert_eq!(certificate.status, Some(2));
}

#[test]
fn hsm_added_by_the_fault_command_gets_a_unique_ip_address() {
    let native = NativeEnv::installed("--preset single");
    let addresses = native.bash_ok(
        "aws='hsm-dojo aws --state w.json cloudhsmv2 --output text'
        id=$($aws describe-clusters --query Clusters[].ClusterId)
        $aws create-hsm --cluster-id $id --availability-zone us-west-2b >&2; \
            hsm-dojo fault w.json add >&2
        for _ in 1 2 3 4; do $aws describe-clusters --query Clusters[].Hsms[].[EniIp]; done \
            | tail -n 3 | sort -u",
    );
    assert_eq!(addresses.lines().count(), 3, "{addresses}");
}

#[test]
fn client_daemon_finds_its_cluster_among_several() {
    let mut shell = Shell::new(Preset::Single, Flavour::Linux);
    shell.ok("export AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b");
    let create =
        format!("aws cloudhsmv2 create-cluster --hsm-type hsm1.medium --subnet-ids {SUBNETS}");
    shell.ok(&format!(
        "new=$({create} --query Cluster.ClusterId --output text); sleep 300"
    ));
    shell.ok(
        "aws cloudhsmv2 create-hsm --cluster-id $new --availability-zone us-west-2a; sleep 400",
    );

    shell.ok("sudo systemctl stop cloudhsm-client; sudo rm -f /opt/cloudhsm/daemon/1/cluster.info");
    assert_eq!(
        shell.ok("sudo systemctl start cloudhsm-client; cat /opt/cloudhsm/daemon/1/cluster.info"),
        "10.0.2.9\n"
    );
}
