//! Reads each part of the evidence from a simulated environment.

mod clients;
mod contents;
mod guessing;
mod holdings;
mod network;
mod secrets;

use std::{borrow::Cow, cell::OnceCell};

use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    service::{Account, ClusterRecord},
};

pub(in crate::review) use self::clients::Failure;
pub use self::secrets::KNOWN_PASSWORDS;
pub(crate) use self::secrets::with_known_passwords;
use super::{Backup, Description, Hsm, KeyStore, Part, Settings, Silence};
use crate::{World, probe};

/// One cluster in a simulated environment. There's a method for each part of the evidence.
pub(super) struct Scene<'w> {
    pub world: &'w World,
    pub cluster: &'w Cluster,
    /// A copy makes up which HSMs differ, so that isn't read from it.
    hides_positions: bool,
    account: OnceCell<Cow<'w, Account>>,
    startable: OnceCell<Vec<probe::Client<'w>>>,
}

impl<'w> Scene<'w> {
    pub(super) fn new(world: &'w World, cluster: &'w Cluster, hides_positions: bool) -> Self {
        Self {
            world,
            cluster,
            hides_positions,
            account: OnceCell::new(),
            startable: OnceCell::new(),
        }
    }

    fn account(&self) -> &Account {
        self.account.get_or_init(|| self.world.effective_account())
    }

    /// Returns the cluster's record, unless that cluster is being deleted.
    fn record(&self) -> Option<&ClusterRecord> {
        self.account().record_of(self.cluster).filter(|record| {
            !matches!(
                record.cluster.state(),
                ClusterState::Deleted | ClusterState::DeleteInProgress
            )
        })
    }

    pub(super) fn description(&self) -> Part<Description> {
        Part::known([Description {
            state: self.cluster.state(),
            reported_state: self.cluster.state().word().to_owned(),
            settings: self.record().map(|record| Settings {
                id: record.cluster.id().to_owned(),
                region: record.placement.region.clone(),
                hsm_type: record.hsm_type.clone(),
                mode: record.mode().to_owned(),
                security_group: Some(record.security_group.clone()),
                is_backed_up: record.is_backed_up,
            }),
        }])
    }

    pub(super) fn hsms(&self) -> Part<Hsm> {
        let hsm = |id: &str, zone: &str, address: &str, state: &str| Hsm {
            id: id.to_owned(),
            zone: zone.to_owned(),
            addresses: vec![address.to_owned()],
            state: state.to_owned(),
        };
        let running = (self.cluster.nodes().iter())
            .map(|it| hsm(it.hsm().id(), &it.availability_zone, &it.eni_ip, "ACTIVE"));
        let pending = (self.record().into_iter().flat_map(|it| &it.pending_hsms))
            .map(|it| hsm(&it.id, &it.zone, &it.address, it.phase.state_name()));
        Part::known(running.chain(pending))
    }

    pub(super) fn silence(&self) -> Part<Silence> {
        let nodes = self.cluster.nodes().iter();
        let addresses: Vec<_> = (nodes.filter(|node| !node.faults().is_reachable()))
            .map(|node| node.eni_ip.clone())
            .collect();
        Part::known([Silence {
            count: addresses.len(),
            addresses,
        }])
    }

    pub(super) fn retention_days(&self) -> Part<u16> {
        Part::known(self.record().map(ClusterRecord::retention_days))
    }

    pub(super) fn source_backup(&self) -> Option<&str> {
        self.record()?.source_backup()
    }

    pub(super) fn disconnected_stores(&self) -> Part<String> {
        let stores = self.account().key_stores.iter();
        let disconnected = stores
            .filter(|it| it.uses_cluster(self.cluster.id()) && it.state_name() == "DISCONNECTED");
        Part::known(disconnected.map(|store| store.id.clone()))
    }

    pub(super) fn backups(&self) -> Part<Backup> {
        let source = self.source_backup();
        let relevant = (self.account().backups.iter())
            .filter(|it| it.cluster_id() == self.cluster.id() || source == Some(&it.id));
        Part::known(relevant.map(|backup| Backup {
            id: backup.id.clone(),
            region: backup.region.clone(),
            created: backup.created,
            is_ready: backup.is_ready(),
            is_deleted: backup.deletion_time.is_some(),
        }))
    }

    pub(super) fn key_stores(&self) -> Part<KeyStore> {
        let stores = self.account().key_stores.iter();
        Part::known(
            (stores.filter(|store| store.uses_cluster(self.cluster.id()))).map(|store| KeyStore {
                id: store.id.clone(),
                name: store.name().to_owned(),
                has_failed: store.has_failed(),
                // Finding the cause is the exercise in a lab.
                error: None,
            }),
        )
    }
}
