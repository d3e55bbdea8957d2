//! Checks that the cluster could be restored.

use std::time::Duration;

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::cloud::ClusterState;
use dojo_lesson::ReviewStatus;

use super::{Otherwise, active_hsms, nothing_to_check, pass};
use crate::review::{
    evidence::{Backup, Inquiry},
    issue::Issue,
    problems::Problem,
};

/// A shorter backup retention period, in days, gets a warning.
const RETENTION_DAYS_MIN: u16 = 30;

/// AWS takes a backup at least every 24 hours, so this allows for one that's late.
const AGE_MAX: Duration = Duration::from_hours(48);

pub(super) fn exist(inquiry: &Inquiry) -> Option<Otherwise> {
    let description = inquiry.description().one()?;
    let Some(settings) = (description.settings.as_ref())
        .filter(|it| it.is_backed_up && description.state == ClusterState::Active)
    else {
        return nothing_to_check("AWS takes the first backup after activation");
    };
    let backups = inquiry.backups();
    let listed_at = inquiry.backups_listed_at();
    let is_own = |backup: &Backup| inquiry.source_backup() != Some(&backup.id);
    let is_recent = |it: &Backup| is_own(it) && listed_at.utc() - it.created.utc() <= AGE_MAX;
    // AWS can't back up a cluster that has no HSMs, and nothing in it changes.
    let has_hsms = !active_hsms(inquiry)?.is_empty();
    let is_enough = |backup: &Backup| !backup.is_deleted && (!has_hsms || is_recent(backup));
    if let Some(newest) = backups.find(|backup| backup.is_ready && is_enough(backup)) {
        return pass(describe_newest(newest.created, inquiry.imported_at()));
    }
    let backups = backups.complete()?;
    if backups.iter().any(is_enough) {
        return nothing_to_check("The cluster's backup isn't ready yet");
    }

    let issue = match backups.iter().rfind(|backup| backup.is_ready) {
        Some(newest) => stale(newest.created, inquiry.imported_at().is_some()),
        None => Issue::warning("The cluster has no backup to restore from").risk(
            "Until AWS takes another backup, there's no way to recover a deleted key or user, or to \
             rebuild the cluster.",
        ),
    };
    let has_any = backups.iter().any(|backup| backup.is_ready);
    let is_worth_recovering =
        |it: &&Backup| it.is_deleted && it.region == settings.region && (!has_any || is_recent(it));
    inquiry.report(match backups.iter().rfind(is_worth_recovering) {
        Some(backup) => issue
            .fix("Recover a deleted backup. You have seven days from its deletion to do so.")
            .commands([format!(
                "aws cloudhsmv2 restore-backup --backup-id {} --region {}",
                backup.id, settings.region
            )]),
        None => issue.fix(
            "Add an HSM, which makes AWS take a backup. If you don't need that HSM, delete it \
             afterward. If a real cluster's daily backups have stopped, contact AWS Support.",
        ),
    });
    None
}

fn stale(newest: LabTime, is_real: bool) -> Issue {
    let (title, exception) = if is_real {
        (
            "The cluster has no backup of its own from the two days before the files' date",
            "",
        )
    } else {
        (
            "The cluster has no backup of its own from the last two days",
            ", although this lab doesn't",
        )
    };
    Issue::warning(title).risk(format!(
        "AWS normally backs up a cluster at least once a day{exception}. The newest backup to \
         restore from is dated {}, so it lacks any key or user that was created after that.",
        newest.format("%F")
    ))
}

/// Dates a real cluster's newest backup.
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
