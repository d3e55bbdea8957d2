//! Checks that the cluster could be restored.

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    service::{Account, Backup},
};
use dojo_lesson::ReviewStatus;

use super::{
    Finding, Problem,
    network::{live_record, region_option},
};
use crate::World;

/// A shorter backup retention period, in days, gets a warning.
const RETENTION_DAYS_MIN: u16 = 30;

pub(super) fn exist(world: &World, cluster: &Cluster) -> Finding {
    let account = &*world.effective_account();
    let Some(record) = live_record(account, cluster)
        .filter(|record| record.is_backed_up && cluster.state() == ClusterState::Active)
    else {
        return Finding::not_applicable("AWS takes the first backup after activation");
    };
    let is_relevant = |backup: &&Backup| {
        backup.cluster_id() == cluster.id() || record.source_backup() == Some(&backup.id)
    };
    let backups = || account.backups.iter().filter(is_relevant);
    let ready = backups().filter(|backup| backup.is_ready());
    if let Some(newest) = ready.map(|backup| backup.created).max() {
        return Finding::passed(describe_newest(newest, world));
    }
    if backups().any(|backup| backup.deletion_time.is_none()) {
        return Finding::not_applicable("The cluster's backup isn't ready yet");
    }

    let finding = Finding::warning("The cluster has no backup to restore from").risk(
        "Until AWS takes another backup, there's no way to recover a deleted key or user, or to \
         rebuild the cluster.",
    );
    match backups().rfind(|backup| backup.region == record.placement.region) {
        Some(backup) => finding
            .fix("Recover a deleted backup. You have seven days from its deletion to do so.")
            .command(format!(
                "aws cloudhsmv2 restore-backup --backup-id {}{}",
                backup.id,
                region_option(&record.placement)
            )),
        None => finding.fix(
            "Add an HSM, which makes AWS take a backup. If you don't need that HSM, delete it \
             afterward.",
        ),
    }
}

/// Dates a copy's newest backup, because the files don't say when they were saved.
fn describe_newest(created: LabTime, world: &World) -> String {
    const TITLE: &str = "The cluster has a backup to restore from";
    let Some(import) = &world.import else {
        return TITLE.to_owned();
    };
    let newest = format!("The newest is from {}", created.format("%F"));
    match usize::try_from((import.at.utc() - created.utc()).whole_days()) {
        Ok(days @ 1..) => format!(
            "The cluster had a backup when the files were saved. {newest}, {} before the import",
            pluralize(days, "day")
        ),
        _ => format!("{TITLE}. {newest}"),
    }
}

pub(super) fn retention(account: &Account, cluster: &Cluster) -> Finding {
    let Some(record) = live_record(account, cluster) else {
        return Finding::not_applicable("There's no backup retention policy to check yet");
    };
    let days = record.retention_days();
    if days >= RETENTION_DAYS_MIN {
        return Finding::passed(format!("Backups are kept for {days} days"));
    }
    let title = format!("Backups are kept for only {days} days");
    let problem = Problem {
        severity: usize::from(RETENTION_DAYS_MIN - days),
        ..Problem::new(ReviewStatus::Warning, "retention", title.clone())
    };
    Finding::of(vec![problem], title)
        .risk(
            "Restoring a backup is the only way to recover a deleted key or user. If no one \
             notices the mistake in time, the last good backup will be gone.",
        )
        .fix("Keep backups for at least 30 days. The default is 90.")
        .command(format!(
            "aws cloudhsmv2 modify-cluster --cluster-id {} --backup-retention-policy \
             Type=DAYS,Value=90{}",
            record.cluster.id(),
            region_option(&record.placement)
        ))
}
