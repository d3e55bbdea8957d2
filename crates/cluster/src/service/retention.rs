//! Backup retention: the daily purge of backups that are older than their cluster's policy allows
//! (`docs/reference/lifecycle.md` §12).

use dojo_base::clock::LabTime;

use super::{
    Account, Backup,
    progress::{BACKUP_RECOVERY_PERIOD, DAY},
};

/// Returns the first midnight (UTC) after `time`. Expired backups are purged daily at midnight.
fn next_midnight(time: LabTime) -> LabTime {
    time.plus_micros(DAY - time.unix_micros() % DAY)
}

impl Account {
    /// Returns `true` if `backup` is older than its cluster's retention policy allows.
    pub fn has_expired(&self, backup: &Backup, now: LabTime) -> bool {
        let mut records = self.clusters.iter().chain(&self.deleted_clusters);
        !backup.never_expires
            && backup.copied.is_none()
            && records.any(|record| {
                record.cluster.id() == backup.cluster.id()
                    && backup
                        .created
                        .plus_micros(u64::from(record.retention_days) * DAY)
                        <= now
            })
    }

    /// Runs any daily purges that have come due since the last call. Expired backups become
    /// `PENDING_DELETION`, as if they had been deleted by hand at the time of the purge.
    ///
    /// A cluster's most recent backup is never purged. Copies in other Regions and backups of
    /// deleted clusters are also kept, because no retention policy applies to them.
    pub(super) fn purge_expired_backups(&mut self, now: LabTime) {
        let next_purge = (!self.backups.is_empty()).then(|| next_midnight(now));
        let first_purge = std::mem::replace(&mut self.next_purge, next_purge);
        let Some(first_purge) = first_purge.filter(|time| *time <= now) else {
            return;
        };

        for record in &self.clusters {
            let newest_first = self.backups.iter_mut().rev().filter(|backup| {
                backup.cluster.id() == record.cluster.id()
                    && backup.copied.is_none()
                    && backup.deletion_time.is_none()
            });
            for backup in newest_first.skip(1).filter(|backup| !backup.never_expires) {
                let expires = backup
                    .created
                    .plus_micros(u64::from(record.retention_days) * DAY);
                let purged = next_midnight(expires).max(first_purge);
                if purged <= now {
                    backup.deletion_time = Some(purged.plus_micros(BACKUP_RECOVERY_PERIOD));
                }
            }
        }
    }
}
