//! Tests for the review's checks of backups and their retention.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::Preset;

use super::{build, run_fix, status};
use crate::support::{Terminal, clusters::ClusterPlan};

#[test]
fn short_backup_retention_is_a_warning() {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    terminal.play(&["aws cloudhsmv2 modify-cluster --cluster-id {cluster} \
        --backup-retention-policy Type=DAYS,Value=7 > cluster"]);
    assert_eq!(
        status(&terminal, ReviewCheck::BackupRetention),
        ReviewStatus::Warning
    );
    run_fix(&mut terminal, ReviewCheck::BackupRetention);
    assert_eq!(
        status(&terminal, ReviewCheck::BackupRetention),
        ReviewStatus::Passed
    );
}

#[test]
fn deleting_every_backup_is_a_warning() {
    let mut terminal = build(&ClusterPlan::SAFE.commands());
    terminal.play(&[
        "for id in $(aws cloudhsmv2 describe-backups --query 'Backups[].BackupId' \
        --output text); do aws cloudhsmv2 delete-backup --backup-id $id > out; done",
    ]);
    assert_eq!(
        status(&terminal, ReviewCheck::Backups),
        ReviewStatus::Warning
    );
    run_fix(&mut terminal, ReviewCheck::Backups);
    assert_eq!(
        status(&terminal, ReviewCheck::Backups),
        ReviewStatus::Passed
    );
}
