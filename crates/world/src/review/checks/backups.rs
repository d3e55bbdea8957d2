//! Checks that the cluster could be restored.

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::cloud::ClusterState;
use dojo_lesson::ReviewStatus;

use super::{Otherwise, nothing_to_check, pass};
use crate::review::{evidence::Inquiry, issue::Issue, problems::Problem};

/// A shorter backup retention period, in days, gets a warning.
const RETENTION_DAYS_MIN: u16 = 30;

pub(super) fn exist(inquiry: &Inquiry) -> Option<Otherwise> {
    let description = inquiry.description().one()?;
    let Some(settings) = (description.settings.as_ref())
        .filter(|it| it.is_backed_up && description.state == ClusterState::Active)
    else {
        return nothing_to_check("AWS takes the first backup after activation");
    };
    let backups = inquiry.backups();
    if let Some(newest) = backups.find(|backup| backup.is_ready) {
        return pass(describe_newest(newest.created, inquiry.imported_at()));
    }
    let backups = backups.complete()?;
    if backups.iter().any(|backup| !backup.is_deleted) {
        return nothing_to_check("The cluster's backup isn't ready yet");
    }

    let issue = Issue::warning("The cluster has no backup to restore from").risk(
        "Until AWS takes another backup, there's no way to recover a deleted key or user, or to \
         rebuild the cluster.",
    );
    inquiry.report(
        match backups.iter().rfind(|it| it.region == settings.region) {
            Some(backup) => issue
                .fix("Recover a deleted backup. You have seven days from its deletion to do so.")
                .commands([format!(
                    "aws cloudhsmv2 restore-backup --backup-id {} --region {}",
                    backup.id, settings.region
                )]),
            None => issue.fix(
                "Add an HSM, which makes AWS take a backup. If you don't need that HSM, delete it \
             afterward.",
            ),
        },
    );
    None
}

/// Dates a copy's newest backup, because the files might be much older than the import.
fn describe_newest(created: LabTime, imported_at: Option<LabTime>) -> String {
    const TITLE: &str = "The cluster has a backup to restore from";
    let Some(imported_at) = imported_at else {
        return TITLE.to_owned();
    };
    let newest = format!("The newest is from {}", created.format("%F"));
    match usize::try_from((imported_at.utc() - created.utc()).whole_days()) {
        Ok(days @ 1..) => format!(
            "The cluster had a backup when the files were saved. {newest}, {} before this review",
            pluralize(days, "day")
        ),
        _ => format!("{TITLE}. {newest}"),
    }
}

pub(super) fn retention(inquiry: &Inquiry) -> Option<Otherwise> {
    let Some(settings) = &inquiry.description().one()?.settings else {
        return nothing_to_check("There's no backup retention policy to check yet");
    };
    let days = *inquiry.retention_days().one()?;
    if days < RETENTION_DAYS_MIN {
        let title = format!("Backups are kept for only {days} days");
        let problem = Problem {
            severity: usize::from(RETENTION_DAYS_MIN - days),
            ..Problem::new(ReviewStatus::Warning, "retention", title.clone())
        };
        inquiry.report(
            Issue::of(vec![problem], title)
                .risk(
                    "Restoring a backup is the only way to recover a deleted key or user. If no \
                     one notices the mistake in time, the last good backup will be gone.",
                )
                .fix("Keep backups for at least 30 days. The default is 90.")
                .commands([format!(
                    "aws cloudhsmv2 modify-cluster --cluster-id {} --backup-retention-policy \
                     Type=DAYS,Value=90 --region {}",
                    settings.id, settings.region
                )]),
        );
    }
    pass(format!("Backups are kept for {days} days"))
}
