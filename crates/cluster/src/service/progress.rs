//! Changes that take time: how long they take, and what is so when they are done (`docs/reference/lifecycle.md` 6).

use dojo_base::clock::LabTime;

use super::{Account, Phase, Record, Slot, identity, network::HSM_PORTS};
use crate::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{Card, DeviceKind, Hsm, Key, Policy, UserType},
    secret::{Salt, Secret},
};

const SECOND: u64 = 1_000_000;

/// Real durations in microseconds.
pub(super) const CREATE_CLUSTER: u64 = 240 * SECOND;
pub(super) const CREATE_HSM: u64 = 330 * SECOND;
pub(super) const INITIALIZE: u64 = 180 * SECOND;
pub(super) const DELETE_HSM: u64 = 120 * SECOND;
pub(super) const DELETE_CLUSTER: u64 = 180 * SECOND;
pub(super) const BACK_UP: u64 = 120 * SECOND;
/// How long a deleted cluster stays in the list.
const DELETED_CLUSTER_LISTED: u64 = 900 * SECOND;
/// How long a deleted backup can be restored.
pub(super) const BACKUP_KEPT: u64 = 7 * 86_400 * SECOND;

/// Lab time, in microseconds, by which a query moves on while a change is under way. It is less than any duration, so
/// that the first query sees the change.
pub const QUERY_MICROS: u64 = 110 * SECOND;

/// A change that is under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pending {
    /// When it is done.
    pub due: LabTime,
    /// What will happen, such as `The HSM will be ready`.
    pub result: &'static str,
}

impl Record {
    /// Returns the change that will finish first.
    pub fn pending(&self) -> Option<Pending> {
        let result = match self.cluster.state() {
            ClusterState::CreateInProgress => "The cluster will be created",
            ClusterState::InitializeInProgress => "The cluster will be initialized",
            _ => "The cluster will be deleted",
        };
        let of_hsms = self.slots.iter().filter_map(|slot| match slot.phase {
            Phase::Creating(due) => Some(Pending {
                due,
                result: "The HSM will be ready",
            }),
            Phase::Deleting(due) => Some(Pending {
                due,
                result: "The HSM will be deleted",
            }),
            Phase::Unclaimed | Phase::Degraded => None,
        });
        of_hsms
            .chain(self.due.map(|due| Pending { due, result }))
            .min()
    }

    /// Returns the kind of its devices.
    fn kind(&self) -> DeviceKind {
        match (&*self.hsm_type, &*self.mode) {
            ("hsm1.medium", _) => DeviceKind::Hsm1,
            (_, "FIPS") => DeviceKind::Hsm2m,
            _ => DeviceKind::Hsm2mNonFips,
        }
    }

    /// Returns true for a cluster that was saved when devices had no kind.
    fn lacks_kind(&self) -> bool {
        let is_oldest = |node: &Node| node.hsm().policy().kind == DeviceKind::Hsm1;
        self.kind() != DeviceKind::Hsm1 && self.cluster.nodes().iter().any(is_oldest)
    }

    /// Completes the change of its state.
    fn complete(&mut self, salt: &Salt) {
        let done = self.due.take();
        let state = match self.cluster.state() {
            ClusterState::CreateInProgress if self.source_backup.is_some() => ClusterState::Active,
            ClusterState::CreateInProgress => ClusterState::Uninitialized,
            ClusterState::InitializeInProgress => {
                for Slot {
                    id, zone, address, ..
                } in std::mem::take(&mut self.slots)
                {
                    let preco = (UserType::Preco, "admin", Secret::new(salt, "password"));
                    self.cluster.add(Node::new(
                        address,
                        zone,
                        Hsm::initialized(id, Policy::default(), preco).of_kind(self.kind()),
                    ));
                }
                let anchor = self.cluster.trust_anchor().to_owned();
                self.cluster.trust(&anchor);
                ClusterState::Initialized
            }
            ClusterState::DeleteInProgress => {
                self.due = done.map(|done| done.plus_micros(DELETED_CLUSTER_LISTED));
                ClusterState::Deleted
            }
            other => other,
        };
        self.cluster.set_state(state);
    }

    /// Completes the changes of its HSMs that are due.
    fn complete_hsms(&mut self, now: LabTime) {
        for mut slot in std::mem::take(&mut self.slots) {
            match (slot.phase, slot.source.as_ref()) {
                (Phase::Deleting(due), _) if due <= now => continue,
                (Phase::Creating(due), Some(source)) if due <= now => {
                    let devices = || self.cluster.nodes().iter().map(Node::hsm);
                    let card = Card::next_free(&devices().map(Hsm::card).collect::<Vec<_>>());
                    let number = devices()
                        .map(|hsm| hsm.node_id().saturating_add(1))
                        .max()
                        .unwrap_or(0);
                    let mut device = source
                        .restored(slot.id, card, due)
                        .with_node_id(number)
                        .of_kind(self.kind());
                    // A key that was deleted since the backup does not come back.
                    let has = |hsm: &Hsm, key: &Key| hsm.key(key.handle).is_some();
                    let is_current = devices().any(|hsm| hsm.key_list() == device.key_list());
                    if devices().next().is_some() && !is_current {
                        device.remove_keys(|key| !devices().any(|hsm| has(hsm, key)));
                    }
                    self.cluster.add(Node::new(slot.address, slot.zone, device));
                    continue;
                }
                (Phase::Creating(due), None) if due <= now => slot.phase = Phase::Unclaimed,
                _ => {}
            }
            self.slots.push(slot);
        }
    }
}

impl Account {
    /// Returns the change of any cluster that is done first.
    pub fn pending(&self) -> Option<Pending> {
        self.clusters.iter().filter_map(Record::pending).min()
    }

    /// Returns true if [`Account::settle`] has something to do for a cluster.
    pub fn is_due(&self, now: LabTime) -> bool {
        let needs_backup = |record: &Record| {
            !record.is_backed_up && record.cluster.state() == ClusterState::Active
        };
        self.pending().is_some_and(|pending| pending.due <= now)
            || self
                .selected_record()
                .is_some_and(|record| needs_backup(record) || record.lacks_kind())
    }

    /// Completes all changes that are due.
    pub fn settle(&mut self, now: LabTime, salt: &Salt) {
        for index in 0..self.clusters.len() {
            let record = &mut self.clusters[index];
            if record.due.is_some_and(|due| due <= now) {
                if record.cluster.state() == ClusterState::CreateInProgress {
                    self.groups.push(record.new_group(record.cluster.id()));
                }
                record.complete(salt);
            }
            let (kind, before) = (record.kind(), record.cluster.nodes().len());
            if record.lacks_kind() {
                record
                    .cluster
                    .devices_mut()
                    .for_each(|hsm| *hsm = hsm.clone().of_kind(kind));
            }
            record.complete_hsms(now);
            if record.cluster.nodes().len() > before {
                self.log_in_key_store(index, now);
            }
            let record = &self.clusters[index];
            if record.identity.is_none()
                && record
                    .slots
                    .iter()
                    .any(|slot| slot.phase == Phase::Unclaimed)
            {
                self.give_identity(index);
            }
            let record = &mut self.clusters[index];
            if record.cluster.state() == ClusterState::Active
                && !std::mem::replace(&mut record.is_backed_up, true)
            {
                self.back_up(index, now, salt);
            }
        }
        self.remove_deleted();
        self.deleted_clusters
            .retain(|record| record.due.is_some_and(|unlisted| now < unlisted));
        self.purge_expired_backups(now);
        self.backups.settle(now);
        self.apply_groups();
    }

    /// Gives the first HSM of a cluster a key that no other cluster has.
    fn give_identity(&mut self, index: usize) {
        let numbers = (0..identity::COUNT)
            .map(|step| (self.next_identity % identity::COUNT + step) % identity::COUNT);
        let mut free = numbers.filter(|number| {
            self.clusters
                .iter()
                .all(|other| other.identity != Some(*number))
        });
        let number = free.next().unwrap_or(0);
        (self.clusters[index].identity, self.next_identity) = (Some(number), number + 1);
    }

    fn remove_deleted(&mut self) {
        while let Some(index) = self
            .clusters
            .iter()
            .position(|record| record.cluster.state() == ClusterState::Deleted)
        {
            let mut record = self.clusters.remove(index);
            let group = &record.group;
            // A group that the instance still has cannot be deleted.
            self.groups
                .retain(|other| other.id != *group || self.instance_groups.contains(group));
            self.selected = self
                .selected
                .saturating_sub(usize::from(index <= self.selected));
            // Its users, keys and certificates survive only in its backups.
            let deleted = std::mem::replace(&mut record.cluster, Cluster::none());
            record.cluster.set_id(deleted.id());
            self.deleted_clusters.push(record);
        }
    }

    /// Tells each cluster which of its ports the client instance cannot reach.
    pub(super) fn apply_groups(&mut self) {
        for record in &mut self.clusters {
            let rules = || {
                self.groups
                    .iter()
                    .filter(|group| group.id == record.group)
                    .flat_map(|group| &group.rules)
            };
            let is_closed = |port: &u16| {
                !rules()
                    .any(|rule| rule.admits(*port, &self.instance_address, &self.instance_groups))
            };
            let closed = (HSM_PORTS.0..=HSM_PORTS.1).filter(is_closed).collect();
            record.cluster.close_ports(closed);
        }
    }
}
