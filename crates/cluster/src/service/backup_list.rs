//! Lazily parsed storage for an account's backups.

use std::ops::{Deref, DerefMut};

use dojo_base::{clock::LabTime, saved::Lazy};
use serde::{Deserialize, Serialize};

use super::Backup;

/// An account's backups in all Regions, oldest first.
///
/// A list read from a state file stays unparsed until it's dereferenced. Its [`BackupSummary`]
/// records when a backup next changes state, so unrelated commands never parse the list and don't
/// slow down as backups accumulate.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(from = "Lazy<Vec<Backup>>", into = "Lazy<Vec<Backup>>")]
pub struct BackupList {
    backups: Lazy<Vec<Backup>>,
    /// The summary that was saved with the list. It's cleared whenever the list is modified.
    stored_summary: Option<BackupSummary>,
}

/// Metadata saved alongside a [`BackupList`] so that common checks don't have to parse the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupSummary {
    count: usize,
    /// The next time a backup becomes ready or is permanently deleted.
    next_change: Option<LabTime>,
}

impl BackupSummary {
    /// Counts `backups` and finds the next time one of them changes state.
    pub fn of(backups: &[Backup]) -> Self {
        let next_change = backups
            .iter()
            .flat_map(|backup| [backup.due, backup.deletion_time])
            .flatten()
            .min();
        Self {
            count: backups.len(),
            next_change,
        }
    }
}

impl BackupList {
    /// Creates a list from saved backups, which may still be unparsed, and their saved summary.
    pub fn stored(backups: Lazy<Vec<Backup>>, summary: BackupSummary) -> Self {
        Self {
            backups,
            stored_summary: Some(summary),
        }
    }

    /// Returns the backups without parsing them, so that they can be saved as is.
    pub fn contents(&self) -> &Lazy<Vec<Backup>> {
        &self.backups
    }

    /// Returns the backup count and the time of the next state change. Uses the saved summary if
    /// it's still current, to avoid parsing the list.
    pub fn summary(&self) -> BackupSummary {
        self.stored_summary
            .unwrap_or_else(|| BackupSummary::of(self))
    }

    /// Returns the number of backups without parsing them.
    pub fn len(&self) -> usize {
        self.summary().count
    }

    /// Returns `true` if there are no backups.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Marks finished backups as ready and removes deleted backups whose recovery period has ended.
    pub(super) fn settle(&mut self, now: LabTime) {
        if self.summary().next_change.is_some_and(|time| time <= now) {
            self.retain(|backup| backup.deletion_time.is_none_or(|end| now < end));
            for backup in self.iter_mut() {
                backup.due.take_if(|due| *due <= now);
            }
        }
    }
}

impl Deref for BackupList {
    type Target = Vec<Backup>;

    fn deref(&self) -> &Vec<Backup> {
        self.backups.get()
    }
}

impl DerefMut for BackupList {
    fn deref_mut(&mut self) -> &mut Vec<Backup> {
        self.stored_summary = None;
        self.backups.make_mut()
    }
}

impl PartialEq for BackupList {
    fn eq(&self, other: &Self) -> bool {
        self.backups == other.backups
    }
}

impl Eq for BackupList {}

impl From<Lazy<Vec<Backup>>> for BackupList {
    fn from(backups: Lazy<Vec<Backup>>) -> Self {
        Self {
            backups,
            stored_summary: None,
        }
    }
}

impl From<BackupList> for Lazy<Vec<Backup>> {
    fn from(list: BackupList) -> Self {
        list.backups
    }
}
