//! Adds a copy of a real cluster and its network to an account, with their real IDs.

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;

use super::{
    Account, Backup, ClusterImage, ClusterRecord, HsmPhase, KeyStore, PendingHsm,
    network::{Placement, SecurityGroup, Subnet, Vpc},
    progress::{BACK_UP, BACKUP_RECOVERY_PERIOD},
};
use crate::{
    cloud::{Cluster, ClusterState, Node},
    hsm::Hsm,
    secret::Salt,
};

/// What AWS reports about a real cluster, with stand-ins for the contents of its HSMs.
#[derive(Debug)]
pub struct RealCluster {
    /// The cluster ID.
    pub id: String,
    /// `Uninitialized`, `Initialized`, or `Active`.
    pub state: ClusterState,
    /// The `ACTIVE` HSMs.
    pub nodes: Vec<Node>,
    /// The other HSMs, which stay `DEGRADED` in the copy.
    pub unusable_nodes: Vec<Node>,
    /// The users and keys that every backup has.
    pub contents: Hsm,
    /// Each HSM's network interface ID, by IP address.
    pub interfaces: BTreeMap<String, String>,
    /// The signed cluster certificate in PEM format.
    pub certificate: Option<String>,
    /// The owner's CA certificate in PEM format, or `None` to use the built-in one.
    pub trust_anchor: Option<String>,
    /// The HSM type as the API spells it.
    pub hsm_type: String,
    /// `FIPS` or `NON_FIPS`.
    pub mode: String,
    /// How many days backups are kept, or `None` for the default.
    pub retention_days: Option<u16>,
    /// The cluster's `CreateTimestamp`.
    pub created: LabTime,
    /// The cluster's tags as `(key, value)` pairs.
    pub tags: Vec<(String, String)>,
    /// The ID of the backup that the cluster was restored from.
    pub source_backup: Option<String>,
    /// The cluster's Region and VPC.
    pub placement: Placement,
    /// The IDs of the cluster's subnets.
    pub subnets: Vec<String>,
    /// The ID of the cluster's security group.
    pub security_group: String,
    /// Whether the client instance can connect regardless of that group's rules.
    pub has_external_client: bool,
    /// The cluster's backups, oldest first.
    pub backups: Vec<RealBackup>,
    /// The custom key stores that use the cluster.
    pub key_stores: Vec<KeyStore>,
}

/// What AWS reports about a real backup.
#[derive(Debug)]
pub struct RealBackup {
    /// The backup ID.
    pub id: String,
    /// The Region that stores the backup.
    pub region: String,
    /// The backup's `CreateTimestamp`.
    pub created: LabTime,
    /// `(copy time, source Region, source backup ID)` for a copy from another Region.
    pub copied: Option<(LabTime, String, String)>,
    /// Whether AWS is still creating the backup.
    pub is_in_progress: bool,
    /// Whether the backup is pending deletion.
    pub is_deleted: bool,
    /// Whether the backup is exempt from the retention policy.
    pub never_expires: bool,
}

impl Account {
    /// Adds a real VPC, replacing any that has the same ID. Each subnet comes with its `Name` tag.
    pub fn copy_network(
        &mut self,
        vpc: Vpc,
        subnets: Vec<(Subnet, Option<String>)>,
        groups: Vec<SecurityGroup>,
        salt: &Salt,
    ) {
        let id = vpc.placement.vpc.clone();
        self.network.vpcs.retain(|other| other.placement.vpc != id);
        self.add_vpc(vpc, salt);
        self.groups.retain(|group| {
            (group.placement.vpc != id || self.instance_groups.contains(&group.id))
                && groups.iter().all(|real| real.id != group.id)
        });
        self.groups.extend(groups);

        self.network.subnets.retain(|subnet| {
            subnet.placement.vpc != id && subnets.iter().all(|(real, _)| real.id != subnet.id)
        });
        for (subnet, name) in subnets {
            let tags = name.map(|name| ("Name".to_owned(), name));
            (self.network.tags).insert(subnet.id.clone(), tags.into_iter().collect());
            self.network.subnets.push(subnet);
        }
    }

    /// Adds a real cluster, whose network must already have been copied.
    pub fn copy_cluster(&mut self, real: RealCluster, now: LabTime, salt: &Salt) {
        let mut cluster = Cluster::empty(&real.id, real.state);
        if let Some(pem) = &real.certificate {
            cluster.set_certificate(pem);
        }
        let pending = |node: &Node, phase| PendingHsm {
            id: node.hsm().id().to_owned(),
            zone: node.availability_zone.clone(),
            address: node.eni_ip.clone(),
            phase,
            source: None,
        };
        let unusable = real.unusable_nodes.iter();
        let mut pending_hsms: Vec<_> = unusable.map(|it| pending(it, HsmPhase::Degraded)).collect();

        if real.state.is_claimed() {
            // A cluster keeps the contents of its last HSM, which is also what a backup holds.
            cluster.add(Node::new("", "", real.contents));
            let trust = |cluster: &mut Cluster| {
                cluster.trust(real.trust_anchor.as_deref().unwrap_or_default());
            };
            trust(&mut cluster);
            cluster.remove("");
            let image = ClusterImage::from(cluster.clone());
            self.backups.extend(real.backups.into_iter().map(|backup| {
                Backup {
                    id: backup.id,
                    region: backup.region,
                    cluster: image.clone(),
                    hsm_type: real.hsm_type.clone(),
                    mode: real.mode.clone(),
                    created: backup.created,
                    copied: backup.copied,
                    due: backup.is_in_progress.then(|| now.plus_micros(BACK_UP)),
                    deletion_time: backup
                        .is_deleted
                        .then(|| now.plus_micros(BACKUP_RECOVERY_PERIOD)),
                    never_expires: backup.never_expires,
                    tags: Vec::new(),
                    policy: None,
                }
            }));
            for node in real.nodes {
                cluster.add(node);
            }
            trust(&mut cluster);
        } else {
            let nodes = real.nodes.iter();
            pending_hsms.extend(nodes.map(|it| pending(it, HsmPhase::Uninitialized)));
        }

        let defaults = self.new_record(cluster, real.created, salt);
        let record = ClusterRecord {
            pending_hsms,
            hsm_type: real.hsm_type,
            subnets: real.subnets,
            placement: real.placement,
            has_external_client: real.has_external_client,
            security_group: real.security_group,
            mode: real.mode,
            retention_days: real.retention_days.unwrap_or(defaults.retention_days),
            tags: real.tags,
            source_backup: real.source_backup,
            is_backed_up: real.state == ClusterState::Active,
            kept_interfaces: real.interfaces,
            ..defaults
        };
        if self
            .groups
            .iter()
            .all(|group| group.id != record.security_group)
        {
            self.groups.push(record.new_group(&real.id));
        }
        self.add_cluster(record);
        self.key_stores.extend(real.key_stores);
        self.log_in_key_store(self.clusters.len() - 1, now);
        self.settle(now, salt);
    }
}
