//! Tests how long the service keeps deleted clusters and expired backups.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::aws_shell::Shell;

const AWS: &str = "aws cloudhsmv2";

/// Returns each backup's state, oldest backup first, separated by spaces.
fn states(shell: &mut Shell) -> String {
    let query = "--sort-ascending --query 'Backups[].BackupState' --output text";
    shell
        .ok(&format!("{AWS} describe-backups {query}"))
        .trim()
        .replace('\t', " ")
}

fn backup_id(shell: &mut Shell, position: usize) -> String {
    let query = format!("--sort-ascending --query 'Backups[{position}].BackupId' --output text");
    shell
        .ok(&format!("{AWS} describe-backups {query}"))
        .trim()
        .to_owned()
}

fn set_retention(shell: &mut Shell, days: u16) {
    shell.ok(&format!(
        "{AWS} modify-cluster --cluster-id {{cluster}} \
         --backup-retention-policy Type=DAYS,Value={days}"
    ));
}

/// Returns a shell whose active cluster has three backups, all created on the same day.
fn with_three_backups() -> Shell {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    for _ in 0..2 {
        shell.ok(&format!(
            "{AWS} create-hsm --cluster-id {{cluster}} --availability-zone us-west-2a"
        ));
        shell.ok("sleep 900");
    }
    assert_eq!(states(&mut shell), "READY READY READY");
    shell
}

#[test]
fn expired_backups_are_deleted_after_a_week_except_the_last() {
    let mut shell = with_three_backups();
    set_retention(&mut shell, 7);
    shell.ok("sleep 6d");
    assert_eq!(states(&mut shell), "READY READY READY");
    shell.ok("sleep 3d");
    assert_eq!(
        states(&mut shell),
        "PENDING_DELETION PENDING_DELETION READY"
    );
    let last = backup_id(&mut shell, 2);
    shell.ok("sleep 7d");
    assert_eq!(states(&mut shell), "READY");
    assert_eq!(backup_id(&mut shell, 0), last);
}

#[test]
fn default_retention_is_90_days_even_without_polling() {
    let mut shell = with_three_backups();
    shell.ok("sleep 89d");
    assert_eq!(states(&mut shell), "READY READY READY");
    shell.ok("sleep 30d");
    assert_eq!(states(&mut shell), "READY");
}

#[test]
fn shortening_retention_keeps_the_restore_window() {
    let mut shell = with_three_backups();
    shell.ok("sleep 60d");
    set_retention(&mut shell, 7);
    shell.ok("sleep 2d");
    assert_eq!(
        states(&mut shell),
        "PENDING_DELETION PENDING_DELETION READY"
    );

    // A restored backup expires again unless it's marked `--never-expires`.
    let ids = [0, 1].map(|position| backup_id(&mut shell, position));
    for id in &ids {
        shell.ok(&format!("{AWS} restore-backup --backup-id {id}"));
    }
    shell.ok(&format!(
        "{AWS} modify-backup-attributes --backup-id {} --never-expires",
        ids[0]
    ));
    shell.ok("sleep 2d");
    assert_eq!(states(&mut shell), "READY PENDING_DELETION READY");
}

#[test]
fn copies_in_another_region_never_expire() {
    let mut shell = with_three_backups();
    for position in [0, 1] {
        let id = backup_id(&mut shell, position);
        shell.ok(&format!(
            "{AWS} copy-backup-to-region --backup-id {id} --destination-region us-east-1"
        ));
    }
    shell.ok("sleep 400d");
    assert_eq!(
        states(&mut shell),
        "READY",
        "a copy doesn't count as the cluster's last backup"
    );
    assert_eq!(
        shell.ok(&format!(
            "{AWS} describe-backups --region us-east-1 --query 'length(Backups)'"
        )),
        "2\n"
    );
}

#[test]
fn deleted_cluster_is_listed_as_deleted_and_then_disappears() {
    let mut shell = Shell::empty_account().with_cluster();
    let id = shell.query_cluster("ClusterId");
    shell.ok(&format!("{AWS} delete-cluster --cluster-id {id}"));
    let poll = format!(
        "{AWS} describe-clusters --filters clusterIds={id} --query 'Clusters[0].State' \
         --output text"
    );
    let mut observed: Vec<String> = (0..15).map(|_| shell.ok(&poll)).collect();
    observed.dedup();
    assert_eq!(observed, ["DELETE_IN_PROGRESS\n", "DELETED\n", "None\n"]);
}

#[test]
fn deleted_cluster_is_listed_last_and_cannot_be_used() {
    let mut shell = Shell::empty_account().with_cluster();
    let id = shell.query_cluster("ClusterId");
    shell.ok(&format!(
        "{AWS} delete-cluster --cluster-id {id}; sleep 200"
    ));
    shell.ok(&format!(
        "{AWS} create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-fd54af9b"
    ));

    let list = |shell: &mut Shell, options: &str| {
        shell.ok(&format!(
            "{AWS} describe-clusters {options} --query 'Clusters[].State' --output text"
        ))
    };
    assert_eq!(list(&mut shell, ""), "CREATE_IN_PROGRESS\tDELETED\n");
    assert_eq!(list(&mut shell, "--filters states=DELETED"), "DELETED\n");
    assert_eq!(list(&mut shell, "--region us-east-1"), "");

    let (output, status) =
        shell.run_with_status(&format!("{AWS} delete-cluster --cluster-id {id}"));
    assert!(
        output.contains("CloudHsmResourceNotFoundException"),
        "{output}"
    );
    assert_eq!(status, 254);
}
