//! Tests the conditions on the AWS account, which `hsm-dojo check` shares with lessons.

use crate::support::native::NativeEnv;

const PRELUDE: &str = r#"export HSM_DOJO_STATE=w.json
api() { hsm-dojo aws cloudhsmv2 "$@" --output text; }
cluster() { api describe-clusters --query "Clusters[0].$1"; }
finish() { for _ in 1 2 3 4 5; do cluster State; done; }
"#;

#[test]
fn each_condition_changes_with_the_account() {
    let native = NativeEnv::installed("--preset keys");
    let status = |condition| {
        native
            .bash(&format!("hsm-dojo check w.json '{condition}'"))
            .status
    };
    for (script, conditions) in [
        (
            "api create-hsm --cluster-id $(cluster ClusterId) --availability-zone us-west-2c; finish",
            &[
                "hsms 3",
                "hsms 3+",
                "not hsms 2",
                "hsms 1 zone us-west-2c",
                "zones 3",
            ][..],
        ),
        (
            "api modify-cluster --cluster-id $(cluster ClusterId) \
             --backup-retention-policy Type=DAYS,Value=180",
            &["retention 180", "retention 91+"],
        ),
        (
            "hsm-dojo aws ec2 authorize-security-group-ingress --group-id $(cluster SecurityGroup) \
             --protocol tcp --port 2224 --cidr 10.0.0.0/8",
            &[
                "ingress 10.0.0.0/8 ports 2224",
                "not no-ingress 10.0.0.0/8",
                "not no-ingress 10.1.0.0/16",
            ],
        ),
        (
            "api modify-backup-attributes --never-expires \
             --backup-id $(api describe-backups --query 'Backups[0].BackupId')",
            &["backups 1 state protected region us-west-2"],
        ),
        (
            "hsm-dojo aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d \
             --groups sg-1a7d3e58",
            &["not group-attached"],
        ),
        (
            "for hsm in $(cluster 'Hsms[].HsmId'); do
                api delete-hsm --cluster-id $(cluster ClusterId) --hsm-id $hsm; finish
            done
            api delete-cluster --cluster-id $(cluster ClusterId); finish",
            &["cluster-deleted", "clusters 0"],
        ),
    ] {
        for condition in conditions {
            assert_eq!(status(condition), Some(1), "{condition}");
        }
        native.bash_ok(&format!("{PRELUDE}{script}"));
        for condition in conditions {
            assert_eq!(status(condition), Some(0), "{condition}");
        }
    }
}

#[test]
fn mistyped_conditions_never_pass() {
    let native = NativeEnv::installed("--preset keys");
    for (condition, status) in [
        ("hsms two", 2),
        ("no-ingress 0.0.0.0", 2),
        ("no-ingress 0.0.0.0/0 ports 9-1", 2),
        ("backups 0 state gone", 2),
        ("no-ingress 0.0.0.0/0 group sg-typo", 1),
        ("cluster-deleted cluster-typo", 1),
        ("key-store my-store", 1),
    ] {
        let run = native.bash(&format!("hsm-dojo check w.json '{condition}'"));
        assert_eq!(run.status, Some(status), "{condition}: {}", run.stderr);
    }
}
