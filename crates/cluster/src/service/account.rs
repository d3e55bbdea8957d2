//! The state of an AWS account: its clusters, security groups, and backups.

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::{
    bytes::to_hex,
    clock::{Era, LabTime},
    saved::is_default,
};
use serde::{Deserialize, Serialize};

use super::{
    ApiFault, BackupList, ClusterImage, KeyStore,
    identity::Identity,
    logs::Archive,
    network::{
        DEFAULT_GROUP, HSM_PORTS, Network, Placement, RDP_PORT, Rule, SSH_PORT, SUBNETS,
        SecurityGroup, regions,
    },
};
use crate::{
    cloud::{Cluster, ClusterState},
    hsm::Hsm,
    secret::Salt,
};

/// The CIDR block of the learner's local computer.
const LEARNER_CIDR: &str = "203.0.113.25/32";

const DEFAULT_RETENTION_DAYS: u16 = 90;

/// A resource's tags, as key-value pairs in insertion order.
pub(super) type Tags = Vec<(String, String)>;

/// An AWS account, which owns its clusters and keeps a [`ClusterRecord`] for each.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// The simulated year, which determines the HSM type and the available API features.
    pub era: Era,
    /// Whether the client instance has an IAM role, which lets it call AWS without an access key.
    pub has_role: bool,
    /// The private IP address of the client instance.
    pub instance_address: String,
    /// The IDs of the security groups attached to the client instance.
    pub instance_groups: Vec<String>,
    /// The VPCs and subnets in all Regions.
    #[serde(default, skip_serializing_if = "is_default")]
    pub network: Network,
    /// Every security group: one per VPC and one per cluster.
    pub groups: Vec<SecurityGroup>,
    /// The account's clusters and their AWS settings, oldest first.
    pub clusters: Vec<ClusterRecord>,
    /// The current cluster's index in `clusters`. `current_cluster.rs` has the rules.
    #[serde(rename = "at_hand")]
    pub selected: usize,
    /// The backups in all Regions, oldest first.
    pub backups: BackupList,
    /// Deleted clusters that the API still lists as `DELETED`. Each is dropped at its `due` time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) deleted_clusters: Vec<ClusterRecord>,
    /// The time of the next purge of expired backups, or `None` if there are no backups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) next_purge: Option<LabTime>,
    /// The account's AWS KMS custom key stores, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_stores: Vec<KeyStore>,
    /// The injected faults that are waiting for requests, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub api_faults: Vec<ApiFault>,
    /// The log streams of HSMs that were deleted or replaced.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) log_archive: Rc<Archive>,
    /// How many resource IDs have been generated. Each new ID is derived from this counter.
    #[serde(rename = "named")]
    pub(super) ids_issued: u32,
    /// Replaces the lab's salt in those IDs and in the IDs of clusters' security groups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) id_salt: Option<Salt>,
    /// The index at which to start searching for an unused [`Identity`] (a pregenerated CSR and
    /// certificates) for the next cluster.
    pub(super) next_identity: usize,
}

/// A cluster together with the settings and lifecycle state that AWS keeps for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterRecord {
    /// The cluster's state, certificates, and usable HSMs.
    pub cluster: Cluster,
    /// HSMs that appear in API responses but don't accept connections, such as those being created.
    #[serde(rename = "slots")]
    pub pending_hsms: Vec<PendingHsm>,
    /// The HSM type as the API spells it, such as `hsm2m.medium`.
    pub hsm_type: String,
    /// The IDs of the cluster's subnets, at most one per Availability Zone.
    pub subnets: Vec<String>,
    /// The VPC that contains the cluster's subnets.
    #[serde(default, skip_serializing_if = "is_default")]
    pub placement: Placement,
    /// Whether the cluster was created for a client outside the simulated network. Such a client
    /// can't join the cluster's security group, so the group isn't enforced.
    #[serde(default, skip_serializing_if = "is_default")]
    pub has_external_client: bool,
    /// The ID of the cluster's security group.
    #[serde(rename = "group")]
    pub security_group: String,
    /// When the cluster's pending creation, initialization, or deletion will finish, or `None` if
    /// nothing is pending.
    pub due: Option<LabTime>,
    /// The cluster's `CreateTimestamp`.
    pub created: LabTime,
    pub(super) mode: String,
    pub(super) network_type: String,
    pub(super) retention_days: u16,
    pub(super) tags: Tags,
    pub(super) source_backup: Option<String>,
    /// The index of the pregenerated [`Identity`] (CSR and certificates) assigned to the cluster's
    /// first HSM, or `None` until that HSM is ready.
    pub(super) identity: Option<usize>,
    /// Whether the automatic backup that follows activation has been taken or isn't needed.
    pub is_backed_up: bool,
    /// When AWS starts to report a newly activated cluster as `ACTIVE`. It's cleared early if a
    /// caller inside the lab sees that state.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) activating_until: Option<LabTime>,
    /// For each IP address whose HSM AWS has replaced, the network interface that it kept.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) kept_interfaces: BTreeMap<String, String>,
}

/// An HSM that tools can't connect to, typically because it's still being created or deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingHsm {
    /// The HSM ID, which starts with `hsm-`.
    pub id: String,
    /// The Availability Zone, such as `us-west-2a`.
    pub zone: String,
    /// The private IP address reserved for the HSM.
    pub address: String,
    /// Why tools can't connect to the HSM.
    pub phase: HsmPhase,
    /// The snapshot of an existing HSM that this one will be restored from. `None` if the cluster
    /// is uninitialized or this HSM is being deleted. For a failed HSM, it has the replacement's ID.
    pub(super) source: Option<Hsm>,
}

/// Where an HSM is on the network.
pub(super) struct HsmLocation<'a> {
    pub id: &'a str,
    pub zone: &'a str,
    pub address: &'a str,
}

/// The lifecycle stage of an HSM that tools can't connect to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum HsmPhase {
    /// The HSM is being created. Holds the time when it will be ready.
    Creating(LabTime),
    /// The HSM is ready, but its cluster hasn't been initialized.
    #[serde(rename = "unclaimed")]
    Uninitialized,
    /// The HSM couldn't be created and has to be deleted.
    Degraded,
    /// The HSM is being deleted. Holds the time when the deletion will finish.
    Deleting(LabTime),
    /// The HSM has failed. Holds the time when AWS will have replaced it.
    Replacing(LabTime),
}

impl HsmPhase {
    /// Returns the HSM's `State` as the API reports it.
    pub const fn state_name(self) -> &'static str {
        match self {
            Self::Creating(_) => "CREATE_IN_PROGRESS",
            Self::Uninitialized => "ACTIVE",
            Self::Degraded | Self::Replacing(_) => "DEGRADED",
            Self::Deleting(_) => "DELETE_IN_PROGRESS",
        }
    }
}

/// A backup of a cluster's users, keys, and certificates (`docs/reference/lifecycle.md` §12).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    /// The backup ID, which starts with `backup-`.
    pub id: String,
    /// The Region that stores the backup.
    pub region: String,
    /// The backed-up data, used to restore a cluster.
    pub(super) cluster: ClusterImage,
    pub(super) hsm_type: String,
    pub(super) mode: String,
    /// When AWS started the backup.
    pub created: LabTime,
    /// `(copy time, source Region, source backup ID)` if this backup was copied from another
    /// Region.
    pub(super) copied: Option<(LabTime, String, String)>,
    /// When the backup will be ready, or `None` if it's already ready.
    pub due: Option<LabTime>,
    /// When the backup will be permanently removed, if it's pending deletion.
    #[serde(rename = "ends")]
    pub deletion_time: Option<LabTime>,
    /// Whether the backup is exempt from its cluster's retention policy.
    pub never_expires: bool,
    pub(super) tags: Tags,
    pub(super) policy: Option<String>,
}

impl Backup {
    /// Returns the backup's `CreateTimestamp`.
    pub fn created(&self) -> LabTime {
        self.created
    }

    /// Returns the ID of the backup in another Region that this one was copied from.
    pub fn source_id(&self) -> Option<&str> {
        self.copied.as_ref().map(|(_, _, id)| id.as_str())
    }

    /// Returns the backup's tags as `(key, value)` pairs.
    pub fn tags(&self) -> &[(String, String)] {
        &self.tags
    }

    /// Returns the resource policy that shares the backup with other accounts.
    pub fn policy(&self) -> Option<&str> {
        self.policy.as_deref()
    }

    /// Returns the ID of the cluster that was backed up.
    pub fn cluster_id(&self) -> &str {
        self.cluster.id()
    }

    /// Returns `true` if the backup is complete and isn't pending deletion.
    pub const fn is_ready(&self) -> bool {
        self.due.is_none() && self.deletion_time.is_none()
    }
}

impl Account {
    /// Creates an account with no clusters. Its client instance has an IAM role.
    pub fn empty(era: Era, instance_address: &str) -> Self {
        let rules = vec![
            Rule::tcp((SSH_PORT, SSH_PORT), LEARNER_CIDR),
            Rule::tcp((RDP_PORT, RDP_PORT), LEARNER_CIDR),
        ];
        Self {
            era,
            has_role: true,
            instance_address: instance_address.to_owned(),
            instance_groups: vec![DEFAULT_GROUP.to_owned()],
            groups: vec![SecurityGroup {
                id: DEFAULT_GROUP.to_owned(),
                name: "default".to_owned(),
                rules,
                placement: Placement::default(),
            }],
            network: Network::default(),
            clusters: Vec::new(),
            selected: 0,
            backups: BackupList::default(),
            deleted_clusters: Vec::new(),
            next_purge: None,
            key_stores: Vec::new(),
            api_faults: Vec::new(),
            log_archive: Rc::default(),
            ids_issued: 0,
            id_salt: None,
            next_identity: 0,
        }
    }

    /// Creates an account that owns an existing cluster. Its client instance has no IAM role.
    pub fn with_cluster(cluster: Cluster, instance_address: &str, salt: &Salt) -> Self {
        let mut account = Self {
            has_role: false,
            ..Self::empty(Era::Y2023, instance_address)
        };

        let mode = if cluster.is_non_fips() {
            "NON_FIPS"
        } else {
            "FIPS"
        };
        let record = ClusterRecord {
            mode: mode.to_owned(),
            subnets: SUBNETS[..3]
                .iter()
                .map(|subnet| subnet.id.to_owned())
                .collect(),
            is_backed_up: cluster.state() == ClusterState::Active,
            ..account.new_record(cluster, LabTime::default(), salt)
        };

        account.instance_groups.push(record.security_group.clone());
        account.groups.push(record.new_group(record.cluster.id()));
        account.clusters.push(record);
        account
    }

    /// Returns `true` if the client instance's security groups allow SSH or Remote Desktop
    /// connections from the learner's local computer.
    pub fn allows_remote_access(&self) -> bool {
        self.admits_learner(SSH_PORT) || self.admits_learner(RDP_PORT)
    }

    /// Returns `true` if the learner's local computer can reach `port` on the client instance.
    pub fn admits_learner(&self, port: u16) -> bool {
        let address = LEARNER_CIDR.trim_end_matches("/32");
        self.groups
            .iter()
            .filter(|group| self.instance_groups.contains(&group.id))
            .flat_map(|group| &group.rules)
            .any(|rule| rule.allows(port, address, &[]))
    }

    /// Iterates over the clusters that aren't being deleted, oldest first.
    pub fn live_records(&self) -> impl Iterator<Item = &ClusterRecord> {
        self.clusters
            .iter()
            .filter(|record| record.cluster.state() != ClusterState::DeleteInProgress)
    }

    /// Returns the cluster with this ID, unless it's being deleted.
    pub fn live_record(&self, id: &str) -> Option<&ClusterRecord> {
        self.live_records().find(|record| record.cluster.id() == id)
    }

    /// Iterates over the IDs of deleted clusters that are still listed or have backups, with repeats.
    pub fn deleted_cluster_ids(&self) -> impl Iterator<Item = &str> {
        self.clusters
            .iter()
            .chain(&self.deleted_clusters)
            .map(|record| record.cluster.id())
            .chain(self.backups.iter().map(Backup::cluster_id))
            .filter(|id| self.live_record(id).is_none())
    }

    /// Returns `true` if `address` belongs to any HSM, even an HSM that's still being created.
    pub fn has_hsm_at(&self, address: &str) -> bool {
        self.clusters.iter().any(|record| {
            record.cluster.hsm_at(address).is_some()
                || record.pending_hsms.iter().any(|hsm| hsm.address == address)
        })
    }

    /// Tools find an HSM by IP address alone, so an address can be used in only one VPC.
    pub(super) fn is_address_free(&self, address: &str) -> bool {
        address != self.instance_address && !self.has_hsm_at(address)
    }

    /// Returns the AWS record for `cluster`, even if the cluster is being deleted.
    pub fn record_of(&self, cluster: &Cluster) -> Option<&ClusterRecord> {
        self.clusters
            .iter()
            .find(|record| record.cluster.id() == cluster.id())
    }

    /// Returns the HSM type for new clusters. Each era offers only one.
    pub fn hsm_type(&self) -> &'static str {
        self.era.versions().hsm_type
    }

    /// Creates a record for `cluster` with the default settings.
    pub(super) fn new_record(
        &self,
        cluster: Cluster,
        created: LabTime,
        salt: &Salt,
    ) -> ClusterRecord {
        ClusterRecord {
            security_group: derived_id("sg", cluster.id(), self.id_salt(salt)),
            cluster,
            pending_hsms: Vec::new(),
            hsm_type: self.hsm_type().to_owned(),
            subnets: Vec::new(),
            placement: Placement::default(),
            has_external_client: false,
            due: None,
            created,
            mode: "FIPS".to_owned(),
            network_type: "IPV4".to_owned(),
            retention_days: DEFAULT_RETENTION_DAYS,
            tags: Tags::new(),
            source_backup: None,
            identity: None,
            is_backed_up: false,
            activating_until: None,
            kept_interfaces: BTreeMap::new(),
        }
    }

    /// Makes new clusters, HSMs, and backups get the same IDs in every lab that passes this `salt`.
    /// Call it before creating any.
    pub fn derive_ids_from(&mut self, salt: Salt) {
        self.id_salt = Some(salt);
    }

    fn id_salt<'a>(&'a self, lab_salt: &'a Salt) -> &'a Salt {
        self.id_salt.as_ref().unwrap_or(lab_salt)
    }

    /// Generates a resource ID, such as `cluster-igklspoyj5v` (`docs/reference/lifecycle.md` §2.1).
    pub(super) fn new_id(&mut self, kind: &str, salt: &Salt) -> String {
        self.ids_issued = self.ids_issued.wrapping_add(1);
        numbered_id(kind, self.ids_issued, self.id_salt(salt))
    }

    /// Returns `true` if `id` is or could have been the ID of one of the account's clusters,
    /// backups, or security groups. IDs are derived from a counter, so this covers deleted ones.
    pub fn may_have_had(&self, id: &str, salt: &Salt) -> bool {
        const SEARCHED_IDS_MAX: u32 = 100_000;

        let id_salt = self.id_salt(salt);
        let issued =
            |kind| (1..=self.ids_issued).map(move |number| numbered_id(kind, number, id_salt));
        let has_group = |id: &str| self.groups.iter().any(|group| group.id == id);
        if self.ids_issued > SEARCHED_IDS_MAX {
            return true;
        }
        if id.starts_with("sg-") {
            let mut vpcs = issued("vpc")
                .chain(regions().map(str::to_owned))
                .map(|owner| derived_id("vpc", &owner, salt));
            return has_group(id)
                || vpcs.any(|vpc| derived_id("sg", &vpc, salt) == id)
                || issued("cluster").any(|cluster| derived_id("sg", &cluster, id_salt) == id);
        }
        // A preset's cluster has a fixed ID, but its security group outlives it.
        self.live_record(id).is_some()
            || self.deleted_cluster_ids().any(|other| other == id)
            || has_group(&derived_id("sg", id, id_salt))
            || issued("cluster")
                .chain(issued("backup"))
                .any(|other| other == id)
            || self.backups.iter().any(|backup| backup.id == id)
    }
}

fn numbered_id(kind: &str, number: u32, salt: &Salt) -> String {
    const ALPHABET: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    const SUFFIX_LENGTH: usize = 11;

    let random_bytes = salt.random_bytes(&format!("{kind} {number}"));
    let suffix: String = random_bytes[..SUFFIX_LENGTH]
        .iter()
        .map(|byte| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]))
        .collect();
    format!("{kind}-{suffix}")
}

/// Derives a stable EC2-style ID for a resource that belongs to `owner`, such as an HSM's network
/// interface (`eni`) or a cluster's security group (`sg`).
pub(super) fn derived_id(kind: &str, owner: &str, salt: &Salt) -> String {
    let random_bytes = salt.random_bytes(&format!("{kind} of {owner}"));
    format!("{kind}-0{}", to_hex(&random_bytes[..8]))
}

impl ClusterRecord {
    /// Returns the ID of the backup that the cluster was restored from.
    pub fn source_backup(&self) -> Option<&str> {
        self.source_backup.as_deref()
    }

    /// Returns the cluster's tags as `(key, value)` pairs.
    pub fn tags(&self) -> &[(String, String)] {
        &self.tags
    }

    /// Returns the ID and Availability Zone of each HSM that the API reports as `ACTIVE`.
    pub fn active_hsms(&self) -> impl Iterator<Item = (&str, &str)> {
        let uninitialized = self
            .pending_hsms
            .iter()
            .filter(|hsm| hsm.phase == HsmPhase::Uninitialized);
        self.cluster
            .nodes()
            .iter()
            .map(|node| (node.hsm().id(), node.availability_zone.as_str()))
            .chain(uninitialized.map(|hsm| (hsm.id.as_str(), hsm.zone.as_str())))
    }

    /// Returns `FIPS` or `NON_FIPS`.
    pub fn mode(&self) -> &str {
        &self.mode
    }

    /// Returns `true` if the cluster was created from a backup.
    pub const fn is_restored(&self) -> bool {
        self.source_backup.is_some()
    }

    /// Returns `true` once the cluster's first HSM has its [`Identity`].
    pub const fn has_identity(&self) -> bool {
        self.identity.is_some()
    }

    /// Returns the CSR and certificates of the cluster's first HSM, or `None` until that HSM is
    /// ready. The API includes them only while the cluster is `UNINITIALIZED`.
    pub fn identity(&self) -> Option<Identity> {
        self.identity
            .map(|index| Identity::new(&self.hsm_type, index))
    }

    /// Marks the cluster's first HSM as `DEGRADED`, as if its creation had failed. Returns `None`
    /// and changes nothing unless that HSM is in [`HsmPhase::Uninitialized`].
    pub fn degrade_first_hsm(&mut self) -> Option<()> {
        let hsm = self.pending_hsms.first_mut()?;
        if hsm.phase != HsmPhase::Uninitialized {
            return None;
        }
        hsm.phase = HsmPhase::Degraded;
        self.identity = None;
        Some(())
    }

    /// Returns how many days the cluster's backups are kept.
    pub const fn retention_days(&self) -> u16 {
        self.retention_days
    }

    /// Iterates over the cluster's HSMs, including those being created or deleted.
    pub(super) fn hsm_locations(&self) -> impl Iterator<Item = HsmLocation<'_>> {
        let running = self.cluster.nodes().iter().map(|node| HsmLocation {
            id: node.hsm().id(),
            zone: &node.availability_zone,
            address: &node.eni_ip,
        });
        running.chain(self.pending_hsms.iter().map(|hsm| HsmLocation {
            id: &hsm.id,
            zone: &hsm.zone,
            address: &hsm.address,
        }))
    }

    /// Creates the security group for the cluster whose ID is `id`. The group's only rule lets its
    /// members connect to the HSMs.
    pub(super) fn new_group(&self, id: &str) -> SecurityGroup {
        SecurityGroup {
            id: self.security_group.clone(),
            name: format!("cloudhsm-{id}-sg"),
            rules: vec![Rule::tcp(HSM_PORTS, &self.security_group)],
            placement: self.placement.clone(),
        }
    }

    /// Counts the cluster's HSMs, including those being created or deleted.
    pub(super) fn hsm_count(&self) -> usize {
        self.cluster.nodes().len() + self.pending_hsms.len()
    }
}
