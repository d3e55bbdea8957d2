//! Changes that take time, such as creating an HSM: how long each one takes and what happens when
//! it finishes (`docs/reference/lifecycle.md` §6).

use dojo_base::clock::LabTime;

use super::{Account, ClusterRecord, HsmPhase, identity, network::HSM_PORTS};
use crate::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{Card, Hsm, HsmType, Policy, UserType},
    secret::{Salt, Secret},
};

// All durations are in microseconds.
const SECOND: u64 = 1_000_000;
pub(super) const DAY: u64 = 86_400 * SECOND;

// How long each change takes in AWS.
pub(super) const CREATE_CLUSTER: u64 = 240 * SECOND;
pub(super) const CREATE_HSM: u64 = 330 * SECOND;
pub(super) const INITIALIZE: u64 = 180 * SECOND;
pub(super) const DELETE_HSM: u64 = 120 * SECOND;
pub(super) const DELETE_CLUSTER: u64 = 180 * SECOND;
pub(super) const CONNECT_KEY_STORE: u64 = 180 * SECOND;
pub(super) const BACK_UP: u64 = 120 * SECOND;
const REPORT_ACTIVATION: u64 = 80 * SECOND;

/// How long the API keeps listing a deleted cluster as `DELETED`, in microseconds.
const DELETED_CLUSTER_LISTED: u64 = 900 * SECOND;
/// How long a backup remains restorable after it's deleted, in microseconds.
pub(super) const BACKUP_RECOVERY_PERIOD: u64 = 7 * DAY;

/// The maximum time that one describe call can add to the lab's clock, in microseconds. Every
/// change takes longer than this, so the first poll always sees it in progress.
pub(crate) const POLL_STEP_MICROS: u64 = 110 * SECOND;
/// About how long the real AWS CLI takes to make one request, in microseconds.
pub(super) const REQUEST_MICROS: u64 = SECOND;
/// The limit for one describe call while AWS learns of an activation, which is the one shorter delay.
pub(super) const ACTIVATION_POLL_STEP: u64 = 50 * SECOND;

/// An in-progress change to a cluster, an HSM, or a key store. Changes sort by due time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PendingChange {
    /// The lab time when the change will finish.
    pub due: LabTime,
    /// A sentence for the learner about what will happen, such as `The HSM will be ready`.
    pub description: &'static str,
}

impl HsmPhase {
    /// Completes the sentence "The HSM is ...".
    pub const fn description(self) -> &'static str {
        match self {
            Self::Creating(_) => "being created",
            Self::Uninitialized => "waiting for the cluster to be initialized",
            Self::Degraded => "degraded",
            Self::Replacing(_) => "being replaced",
            Self::Deleting(_) => "being deleted",
        }
    }
}

impl ClusterRecord {
    /// Returns the pending cluster or HSM change that will finish first.
    pub fn next_change(&self) -> Option<PendingChange> {
        let description = match self.cluster.state() {
            ClusterState::CreateInProgress => "The cluster will be created",
            ClusterState::InitializeInProgress => "The cluster will be initialized",
            _ => "The cluster will be deleted",
        };
        let hsm_changes = self.pending_hsms.iter().filter_map(|hsm| match hsm.phase {
            HsmPhase::Creating(due) => Some(PendingChange {
                due,
                description: "The HSM will be ready",
            }),
            HsmPhase::Deleting(due) => Some(PendingChange {
                due,
                description: "The HSM will be deleted",
            }),
            HsmPhase::Replacing(due) => Some(PendingChange {
                due,
                description: "The HSM will be replaced",
            }),
            HsmPhase::Uninitialized | HsmPhase::Degraded => None,
        });
        hsm_changes
            .chain(self.due.map(|due| PendingChange { due, description }))
            .min()
    }

    fn kind(&self) -> HsmType {
        match (&*self.hsm_type, &*self.mode) {
            ("hsm1.medium", _) => HsmType::Hsm1,
            (_, "FIPS") => HsmType::Hsm2m,
            _ => HsmType::Hsm2mNonFips,
        }
    }

    /// Returns `true` if any HSM's type is `hsm1.medium` but the cluster's type isn't. Older saves
    /// didn't record each HSM's type, so their HSMs all load as `hsm1.medium` and need correcting.
    fn needs_kind_migration(&self) -> bool {
        let is_hsm1 = |node: &Node| node.hsm().policy().hsm_type == HsmType::Hsm1;
        self.kind() != HsmType::Hsm1 && self.cluster.nodes().iter().any(is_hsm1)
    }

    /// Tells a cluster that was just activated from one that a preset starts with.
    fn is_unused(&self) -> bool {
        matches!(self.cluster.nodes(), [node] if node.hsm().users().iter().all(|user| user.user_type() != UserType::Cu))
    }

    fn needs_backup(&self) -> bool {
        !self.is_backed_up && self.cluster.state() == ClusterState::Active
    }

    /// Finishes creating, initializing, or deleting the cluster.
    fn complete_state_change(&mut self, salt: &Salt) {
        let due = self.due.take();
        let state = match self.cluster.state() {
            ClusterState::CreateInProgress if self.source_backup.is_some() => ClusterState::Active,
            ClusterState::CreateInProgress => ClusterState::Uninitialized,
            ClusterState::InitializeInProgress => {
                for pending in std::mem::take(&mut self.pending_hsms) {
                    let preco = (UserType::Preco, "admin", Secret::new(salt, "password"));
                    let hsm = Hsm::initialized(pending.id, Policy::default(), preco)
                        .with_type(self.kind());
                    self.cluster
                        .add(Node::new(pending.address, pending.zone, hsm));
                }
                // Install the trust anchor on the HSMs that were just added.
                let anchor = self.cluster.trust_anchor().to_owned();
                self.cluster.trust(&anchor);
                ClusterState::Initialized
            }
            ClusterState::DeleteInProgress => {
                self.due = due.map(|due| due.plus_micros(DELETED_CLUSTER_LISTED));
                self.tags.clear();
                ClusterState::Deleted
            }
            other => other,
        };
        self.cluster.set_state(state);
    }

    fn complete_hsms(&mut self, now: LabTime, other_cards: &[Card]) {
        for mut pending in std::mem::take(&mut self.pending_hsms) {
            match (pending.phase, pending.source.as_ref()) {
                (HsmPhase::Deleting(due), _) if due <= now => {
                    self.kept_interfaces.remove(&pending.address);
                }
                (HsmPhase::Replacing(due), source) if due <= now => {
                    if let Some(snapshot) = source {
                        // A user can't plan around a replacement, so it gets the latest changes.
                        let source = self.cluster.clone_source().unwrap_or(snapshot);
                        let hsm =
                            self.restore_hsm(source, snapshot.id().to_owned(), due, other_cards);
                        self.cluster
                            .add(Node::new(pending.address, pending.zone, hsm));
                    }
                }
                (HsmPhase::Creating(due), Some(source)) if due <= now => {
                    let hsm = self.restore_hsm(source, pending.id, due, other_cards);
                    self.cluster
                        .add(Node::new(pending.address, pending.zone, hsm));
                }
                (HsmPhase::Creating(due), None) if due <= now => {
                    pending.phase = HsmPhase::Uninitialized;
                    self.pending_hsms.push(pending);
                }
                _ => self.pending_hsms.push(pending),
            }
        }
    }

    /// Builds a new HSM from `source`, which may be an older snapshot. It avoids the cards in
    /// `other_cards` unless there are no others left.
    fn restore_hsm(&self, source: &Hsm, id: String, time: LabTime, other_cards: &[Card]) -> Hsm {
        let peers = || self.cluster.nodes().iter().map(Node::hsm);
        let own_cards: Vec<_> = peers().map(Hsm::card).collect();
        let mut card = Card::next_free(&[other_cards, &own_cards].concat());
        if own_cards.contains(&card) {
            card = Card::next_free(&own_cards);
        }
        let node_id = peers()
            .map(|peer| peer.node_id().saturating_add(1))
            .max()
            .unwrap_or(0);
        let mut hsm = source
            .restored(id, card, time)
            .with_node_id(node_id)
            .with_type(self.kind());

        // Don't bring back keys that were deleted after the snapshot.
        let is_in_sync = peers().any(|peer| peer.key_list() == hsm.key_list());
        if !self.cluster.nodes().is_empty() && !is_in_sync {
            hsm.remove_keys(|key| peers().all(|peer| peer.key(key.handle).is_none()));
        }
        hsm
    }
}

impl Account {
    /// Returns the change that will finish first, across all clusters and key stores.
    pub fn next_change(&self) -> Option<PendingChange> {
        let connections = self.key_stores.iter().filter_map(|store| {
            Some(PendingChange {
                due: store.due?,
                description: "The key store's connection attempt will finish",
            })
        });
        self.clusters
            .iter()
            .filter_map(ClusterRecord::next_change)
            .chain(connections)
            .min()
    }

    /// Returns `true` if an HSM or a cluster is being deleted.
    pub fn is_deleting(&self) -> bool {
        self.clusters.iter().any(|record| {
            record.cluster.state() == ClusterState::DeleteInProgress
                || (record.pending_hsms.iter())
                    .any(|hsm| matches!(hsm.phase, HsmPhase::Deleting(_)))
        })
    }

    /// Returns when every pending change will have finished, or `None` if nothing is pending.
    pub fn last_due_time(&self) -> Option<LabTime> {
        let hsms = self.clusters.iter().flat_map(|record| &record.pending_hsms);
        hsms.filter_map(|hsm| match hsm.phase {
            HsmPhase::Creating(due) | HsmPhase::Deleting(due) | HsmPhase::Replacing(due) => {
                Some(due)
            }
            HsmPhase::Uninitialized | HsmPhase::Degraded => None,
        })
        .chain(self.clusters.iter().filter_map(|record| record.due))
        .chain(self.backups.iter().filter_map(|backup| backup.due))
        .chain(self.key_stores.iter().filter_map(|store| store.due))
        .max()
    }

    /// Returns `true` if [`Account::settle`] needs to run: a pending change is due, or the
    /// current cluster needs its first backup or has to be migrated from an older save format.
    pub fn is_due(&self, now: LabTime) -> bool {
        self.next_change().is_some_and(|change| change.due <= now)
            || self
                .selected_record()
                .is_some_and(|record| record.needs_backup() || record.needs_kind_migration())
    }

    /// Completes all pending changes that are due by `now`.
    pub fn settle(&mut self, now: LabTime, salt: &Salt) {
        for index in 0..self.clusters.len() {
            self.settle_cluster(index, now, salt);
        }
        self.remove_deleted();
        self.finish_connecting(now, salt);
        self.deleted_clusters
            .retain(|record| record.due.is_some_and(|listed_until| now < listed_until));
        self.purge_expired_backups(now);
        self.backups.settle(now);
        self.apply_security_groups();
    }

    fn settle_cluster(&mut self, index: usize, now: LabTime, salt: &Salt) {
        // Serial numbers are how a client tells a cluster from its clone.
        let other_cards: Vec<_> = (self.clusters.iter().enumerate())
            .filter(|(other, _)| *other != index)
            .flat_map(|(_, record)| record.cluster.nodes())
            .map(|node| node.hsm().card())
            .collect();
        let record = &mut self.clusters[index];
        if record.due.is_some_and(|due| due <= now) {
            if record.cluster.state() == ClusterState::CreateInProgress {
                self.groups.push(record.new_group(record.cluster.id()));
            }
            record.complete_state_change(salt);
        }

        if record.needs_kind_migration() {
            let kind = record.kind();
            for hsm in record.cluster.hsms_mut() {
                *hsm = hsm.clone().with_type(kind);
            }
        }

        let previous_count = record.cluster.nodes().len();
        record.complete_hsms(now, &other_cards);
        if record.cluster.nodes().len() > previous_count {
            self.log_in_key_store(index, now);
        }

        let record = &self.clusters[index];
        let has_ready_hsm = record
            .pending_hsms
            .iter()
            .any(|hsm| hsm.phase == HsmPhase::Uninitialized);
        if record.identity.is_none() && has_ready_hsm {
            self.assign_identity(index);
        }

        let record = &mut self.clusters[index];
        record.activating_until.take_if(|until| *until <= now);
        if record.needs_backup() {
            record.is_backed_up = true;
            record.activating_until = record
                .is_unused()
                .then(|| now.plus_micros(REPORT_ACTIVATION));
            self.back_up(index, now, salt);
        }
    }

    /// Assigns an unused identity (a CSR and hardware certificates) to the cluster at `index`.
    fn assign_identity(&mut self, index: usize) {
        let start = self.next_identity % identity::COUNT;
        let is_unused = |candidate: &usize| {
            self.clusters
                .iter()
                .all(|record| record.identity != Some(*candidate))
        };
        let unused = (0..identity::COUNT)
            .map(|offset| (start + offset) % identity::COUNT)
            .find(is_unused)
            .unwrap_or(0);
        self.clusters[index].identity = Some(unused);
        self.next_identity = unused + 1;
    }

    /// Moves fully deleted clusters from `clusters` to `deleted_clusters`.
    fn remove_deleted(&mut self) {
        while let Some(index) = self
            .clusters
            .iter()
            .position(|record| record.cluster.state() == ClusterState::Deleted)
        {
            let mut record = self.remove_cluster(index);

            // Delete the cluster's security group too, unless it's still attached to the client
            // instance. EC2 doesn't allow deleting a group that's in use.
            if !self.instance_groups.contains(&record.security_group) {
                self.groups
                    .retain(|group| group.id != record.security_group);
            }

            // Keep only the cluster's ID. Its users, keys, and certificates are gone unless they
            // were backed up.
            record.cluster = Cluster::empty(record.cluster.id(), ClusterState::Deleted);
            self.deleted_clusters.push(record);
        }
    }

    /// Recomputes which HSM ports the client instance can't reach, based on the security groups.
    pub(super) fn apply_security_groups(&mut self) {
        for record in &mut self.clusters {
            let is_open = |port: u16| {
                self.groups
                    .iter()
                    .filter(|group| group.id == record.security_group)
                    .flat_map(|group| &group.rules)
                    .any(|rule| rule.allows(port, &self.instance_address, &self.instance_groups))
            };
            let closed = (HSM_PORTS.0..=HSM_PORTS.1)
                .filter(|port| !record.has_external_client && !is_open(*port))
                .collect();
            record.cluster.close_ports(closed);
        }
    }
}
