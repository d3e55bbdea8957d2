//! The delay before AWS learns that a cluster has been activated (`docs/reference/lifecycle.md`
//! §6.2). It applies to a real computer and to a rehearsed script, but not to a person in a lab.

use dojo_base::{clock::LabTime, record::Operator};

use super::{Account, Call, ClusterRecord, progress::ACTIVATION_POLL_STEP};
use crate::cloud::ClusterState;

impl Account {
    /// Returns when AWS will have learned of every activation, or `None` if it already has.
    pub fn activation_due_time(&self) -> Option<LabTime> {
        (self.clusters.iter())
            .filter_map(|record| record.activating_until)
            .max()
    }
}

impl Call<'_> {
    /// Returns `true` if the cluster has been activated, but AWS doesn't know that yet.
    pub(super) fn is_activating(&self, record: &ClusterRecord) -> bool {
        (self.is_external() || self.operator == Operator::Script)
            && record.cluster.state() == ClusterState::Active
            && record.activating_until.is_some_and(|due| *self.clock < due)
    }

    /// Returns the cluster's `State` as this caller sees it.
    pub(super) fn reported_state(&self, record: &ClusterRecord) -> &'static str {
        if self.is_activating(record) {
            ClusterState::Initialized.word()
        } else {
            record.state_name()
        }
    }

    /// Returns how far one poll of a newly activated cluster advances the clock.
    pub(super) fn activation_poll_time(&self, record: &ClusterRecord) -> Option<LabTime> {
        let due = record.activating_until?;
        self.is_activating(record)
            .then(|| due.min(self.time_after(ACTIVATION_POLL_STEP)))
    }
}
