//! Finds the cluster's backups in the lists from every Region.

use dojo_cluster::service::{RealBackup, network::is_region};

use crate::{
    ImportError,
    aws::{self, is_id},
    facts::{Listing, documents},
    runs::Selection,
};

/// How many backups a copy keeps. It prefers the newest ones that are ready.
const KEPT_MAX: usize = 100;

pub(crate) struct Backups<'a> {
    pub files: Vec<&'a str>,
    /// The cluster's backups and their Regions.
    found: Vec<(&'a aws::Backup, &'a str)>,
    /// Whether the lists show enough to say that the cluster has no backup.
    pub is_complete: bool,
}

impl<'a> Backups<'a> {
    pub(crate) fn gather(
        selection: &'a Selection<'a>,
        cluster: &aws::Cluster,
        region: &'a str,
    ) -> Result<Self, ImportError> {
        let all = Listing::new(documents!(selection, Backups), |it| &it.backup_id)?;
        let id = Some(&cluster.cluster_id);
        let region_of = |backup: &'a aws::Backup| match &backup.backup_arn {
            Some(arn) => arn.split(':').nth(3).filter(|name| is_region(name)),
            // Older responses have no ARN, so they don't say where a copy is.
            None => (backup.source_region.as_deref() != Some(region)).then_some(region),
        };
        let relevant = all.values().filter(|it| {
            it.cluster_id.as_ref() == id
                || it.source_cluster.as_ref() == id
                || cluster.source_backup_id.as_ref() == Some(&it.backup_id)
        });
        let mut found = Vec::new();
        let mut has_unknown = false;
        for backup in relevant.filter(|it| it.backup_state != "DELETED") {
            let state = backup.backup_state.as_str();
            let is_known = is_id(&backup.backup_id, "backup")
                && aws::time(&backup.create_timestamp).is_some()
                && matches!(state, "READY" | "CREATE_IN_PROGRESS" | "PENDING_DELETION");
            match region_of(backup) {
                Some(region) if is_known => found.push((backup, region)),
                _ => has_unknown = true,
            }
        }
        found.sort_by_key(|(it, _)| (it.backup_state == "READY", aws::time(&it.create_timestamp)));
        // A list that has only other clusters' backups could be filtered, or for another Region.
        let is_for_others = found.is_empty() && !all.items.is_empty() && !all.covers_region(region);
        Ok(Self {
            is_complete: all.is_complete && !has_unknown && !is_for_others,
            files: all.files,
            found,
        })
    }

    pub(crate) fn has(&self, state: &str) -> bool {
        self.found.iter().any(|(it, _)| it.backup_state == state)
    }

    /// Returns the best `count` backups, which are the newest ones that are ready, best last.
    pub(crate) fn best(&self, count: usize) -> &[(&'a aws::Backup, &'a str)] {
        &self.found[self.found.len().saturating_sub(count)..]
    }

    pub(crate) fn count(&self) -> usize {
        self.found.len()
    }

    /// Returns the backups for the copy, oldest first.
    pub(crate) fn copies(&self, notes: &mut Vec<String>) -> Vec<RealBackup> {
        let copy = |(backup, region): &(&aws::Backup, &str)| {
            let created = aws::time(&backup.create_timestamp).unwrap_or_default();
            let copied = aws::time(&backup.copy_timestamp).unwrap_or(created);
            let source_region = backup.source_region.clone().filter(|it| is_region(it));
            let source = backup
                .source_backup
                .clone()
                .filter(|it| is_id(it, "backup"));
            RealBackup {
                id: backup.backup_id.clone(),
                region: (*region).to_owned(),
                created,
                copied: source_region
                    .zip(source)
                    .map(|(region, id)| (copied, region, id)),
                is_in_progress: backup.backup_state == "CREATE_IN_PROGRESS",
                is_deleted: backup.backup_state == "PENDING_DELETION",
                never_expires: backup.never_expires,
            }
        };
        let mut copies: Vec<_> = self.best(KEPT_MAX).iter().rev().map(copy).collect();
        copies.sort_by_key(|backup| backup.created);
        if !copies.is_empty() {
            notes.push(
                "Every backup has the copy's starting users and keys, not what the real backup holds."
                    .to_owned(),
            );
        }
        if copies.len() < self.found.len() {
            notes.push(format!("Only {KEPT_MAX} of the backups were copied."));
        }
        copies
    }
}
