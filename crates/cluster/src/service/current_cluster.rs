//! Decides which cluster is *current*: the default for a lesson, panel, or `hsm-dojo` command that
//! doesn't name one. It's the cluster that a tool or an HSM operation used most recently.
//!
//! Only this module changes [`Account::selected`]. Other code reports what happened.

use super::{Account, ClusterRecord};
use crate::cloud::ClusterState;

impl Account {
    /// Returns the current cluster's record, or `None` if the account has no clusters.
    pub fn selected_record(&self) -> Option<&ClusterRecord> {
        self.clusters.get(self.selected)
    }

    /// Returns a mutable reference to the current cluster's record, if there is one.
    pub fn selected_record_mut(&mut self) -> Option<&mut ClusterRecord> {
        self.clusters.get_mut(self.selected)
    }

    /// Iterates over the records of all clusters except the current one.
    pub fn other_records(&self) -> impl Iterator<Item = &ClusterRecord> {
        self.clusters
            .iter()
            .enumerate()
            .filter(|(index, _)| *index != self.selected)
            .map(|(_, record)| record)
    }

    /// Adds a cluster. It becomes current only if the current cluster is gone or being deleted, so
    /// a lesson stays on the first cluster if a second is created by mistake.
    pub(super) fn add_cluster(&mut self, record: ClusterRecord) {
        if !self.selected_record().is_some_and(is_live) {
            self.selected = self.clusters.len();
        }
        self.clusters.push(record);
    }

    /// Records that a tool used the cluster at `index`, or that a request changed its HSMs.
    pub(super) fn note_activity(&mut self, index: usize) {
        self.selected = index;
    }

    /// Records that the cluster at `index` is being deleted. If it was current, the newest
    /// remaining cluster takes over.
    pub(super) fn note_deletion(&mut self, index: usize) {
        if self.selected == index
            && let Some(replacement) = self.clusters.iter().rposition(is_live)
        {
            self.selected = replacement;
        }
    }

    /// Removes the cluster at `index`. If it was current, the one before it takes over.
    pub(super) fn remove_cluster(&mut self, index: usize) -> ClusterRecord {
        if index <= self.selected {
            self.selected = self.selected.saturating_sub(1);
        }
        self.clusters.remove(index)
    }
}

fn is_live(record: &ClusterRecord) -> bool {
    record.cluster.state() != ClusterState::DeleteInProgress
}
