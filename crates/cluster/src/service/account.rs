//! An account: its clusters, security groups and backups.

use dojo_base::{
    bytes::to_hex,
    clock::{Era, LabTime},
};
use serde::{Deserialize, Serialize};

use super::{
    BackupList, ClusterImage, KeyStore,
    identity::Identity,
    network::{DEFAULT_GROUP, Group, HSM_PORTS, Rule, SUBNETS, Subnet},
};
use crate::{
    cloud::{Cluster, ClusterState},
    hsm::Hsm,
    secret::Salt,
};

/// Tags with their values, in the order in which they were first given.
pub(super) type Tags = Vec<(String, String)>;

/// An AWS account. It owns its clusters, one in each [`Record`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// The time in which it is.
    pub era: Era,
    /// The client instance has a role, and so needs no access key.
    pub has_role: bool,
    /// The address of the client instance.
    pub instance_address: String,
    /// The security groups of the client instance.
    pub instance_groups: Vec<String>,
    /// All security groups.
    pub groups: Vec<Group>,
    /// The clusters, oldest first.
    pub clusters: Vec<Record>,
    /// The index of the current cluster: the first one, or the one that was most recently changed or connected to.
    #[serde(rename = "at_hand")]
    pub selected: usize,
    /// The backups in all Regions, oldest first.
    pub backups: BackupList,
    /// Clusters that are gone but still listed as `DELETED`. The `due` time of each is when it leaves the list.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) deleted_clusters: Vec<Record>,
    /// When expired backups are next purged, if there are any backups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) next_purge: Option<LabTime>,
    /// The key stores of the KMS.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_stores: Vec<KeyStore>,
    /// The number of identifiers that were given.
    pub(super) named: u32,
    /// The number of the identity that the next first HSM gets.
    pub(super) next_identity: usize,
}

/// What the service knows of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// Its state, and the HSMs that a tool can use.
    pub cluster: Cluster,
    /// Its other HSMs.
    pub slots: Vec<Slot>,
    /// The type of its HSMs.
    pub hsm_type: String,
    /// The identifiers of its subnets, one for each zone.
    pub subnets: Vec<String>,
    /// Its security group.
    pub group: String,
    /// When the change of its state is done.
    pub due: Option<LabTime>,
    pub(super) created: LabTime,
    pub(super) mode: String,
    pub(super) network_type: String,
    pub(super) retention_days: u16,
    pub(super) tags: Tags,
    pub(super) source_backup: Option<String>,
    /// The number of the identity of its first HSM.
    pub(super) identity: Option<usize>,
    /// The backup that follows the activation was made, or none is to be made.
    pub is_backed_up: bool,
}

/// An HSM that no tool can use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    /// Its identifier.
    pub id: String,
    /// Its zone.
    pub zone: String,
    /// Its address.
    pub address: String,
    /// Why no tool can use it.
    pub phase: Phase,
    /// What it is restored from; `None` in a cluster that nobody has claimed.
    pub(super) source: Option<Hsm>,
}

/// Why no tool can use an HSM.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    /// It is being created until this time.
    Creating(LabTime),
    /// It is ready, and its cluster is not initialized.
    Unclaimed,
    /// Its creation has failed.
    Degraded,
    /// It is being deleted until this time.
    Deleting(LabTime),
}

impl Phase {
    /// Returns the state that the API prints.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Creating(_) => "CREATE_IN_PROGRESS",
            Self::Unclaimed => "ACTIVE",
            Self::Degraded => "DEGRADED",
            Self::Deleting(_) => "DELETE_IN_PROGRESS",
        }
    }
}

/// A backup (`docs/reference/lifecycle.md` 12).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    pub(super) id: String,
    pub(super) region: String,
    /// Its cluster without HSMs, as a new cluster begins with it.
    pub(super) cluster: ClusterImage,
    pub(super) hsm_type: String,
    pub(super) mode: String,
    pub(super) created: LabTime,
    /// When it was copied, from which Region, and which backup.
    pub(super) copied: Option<(LabTime, String, String)>,
    /// When it is ready, while it is not.
    pub(super) due: Option<LabTime>,
    /// When it is gone, once it was deleted.
    pub(super) ends: Option<LabTime>,
    pub(super) never_expires: bool,
    pub(super) tags: Tags,
    pub(super) policy: Option<String>,
}

impl Account {
    /// Returns an account without a cluster, whose client instance has a role and this address.
    pub fn empty(era: Era, instance_address: &str) -> Self {
        let rules = vec![
            Rule::tcp((22, 22), LEARNER),
            Rule::tcp((3389, 3389), LEARNER),
        ];
        Self {
            era,
            has_role: true,
            instance_address: instance_address.to_owned(),
            instance_groups: vec![DEFAULT_GROUP.to_owned()],
            groups: vec![Group {
                id: DEFAULT_GROUP.to_owned(),
                name: "default".to_owned(),
                rules,
            }],
            clusters: Vec::new(),
            selected: 0,
            backups: BackupList::default(),
            deleted_clusters: Vec::new(),
            next_purge: None,
            key_stores: Vec::new(),
            named: 0,
            next_identity: 0,
        }
    }

    /// Creates an account that owns an existing cluster. Its client instance has no role.
    pub fn around(cluster: Cluster, instance_address: &str, salt: &Salt) -> Self {
        let mut account = Self {
            has_role: false,
            ..Self::empty(Era::Y2023, instance_address)
        };
        let mut record = account.new_record(cluster.id(), LabTime::default(), salt);
        record.subnets = SUBNETS[..3]
            .iter()
            .map(|subnet| subnet.id.to_owned())
            .collect();
        record.is_backed_up = cluster.state() == ClusterState::Active;
        account.instance_groups.push(record.group.clone());
        account.groups.push(record.new_group(cluster.id()));
        account.clusters.push(Record { cluster, ..record });
        account
    }

    /// Returns true if the groups of the instance let the learner's own computer in, by SSH or Remote Desktop.
    pub fn admits_learner(&self) -> bool {
        let own = self
            .groups
            .iter()
            .filter(|group| self.instance_groups.contains(&group.id));
        let address = LEARNER.trim_end_matches("/32");
        own.flat_map(|group| &group.rules).any(|rule| {
            [22, 3389]
                .iter()
                .any(|port| rule.admits(*port, address, &[]))
        })
    }

    /// Returns true if an HSM of a record has this address, or will have it.
    pub fn has_hsm_at(&self, address: &str) -> bool {
        let has = |record: &Record| {
            record.cluster.at(address).is_some()
                || record.slots.iter().any(|slot| slot.address == address)
        };
        self.clusters.iter().any(has)
    }

    /// Returns the record of the current cluster.
    pub fn selected_record(&self) -> Option<&Record> {
        self.clusters.get(self.selected)
    }

    /// Returns the record of the current cluster, for modification.
    pub fn selected_record_mut(&mut self) -> Option<&mut Record> {
        self.clusters.get_mut(self.selected)
    }

    /// Iterates over the records of all clusters except the current one.
    pub fn other_records(&self) -> impl Iterator<Item = &Record> {
        self.clusters
            .iter()
            .enumerate()
            .filter(|(index, _)| *index != self.selected)
            .map(|(_, record)| record)
    }

    /// Returns the only HSM type that can be created.
    pub fn hsm_type(&self) -> &'static str {
        self.era.versions().hsm_type
    }

    /// Returns the record of a cluster that has nothing yet.
    pub(super) fn new_record(&mut self, id: &str, created: LabTime, salt: &Salt) -> Record {
        Record {
            cluster: Cluster::none(),
            slots: Vec::new(),
            hsm_type: self.hsm_type().to_owned(),
            subnets: Vec::new(),
            group: derived_id("sg", id, salt),
            due: None,
            created,
            mode: "FIPS".to_owned(),
            network_type: "IPV4".to_owned(),
            retention_days: 90,
            tags: Tags::new(),
            source_backup: None,
            identity: None,
            is_backed_up: false,
        }
    }

    /// Returns a new identifier, such as `cluster-igklspoyj5v` (`docs/reference/lifecycle.md` 2.1).
    pub(super) fn new_id(&mut self, kind: &str, salt: &Salt) -> String {
        const ALPHABET: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
        self.named = self.named.wrapping_add(1);
        let chance = salt.chance(&format!("{kind} {}", self.named));
        format!(
            "{kind}-{}",
            chance[..11]
                .iter()
                .map(|byte| char::from(ALPHABET[usize::from(byte & 31)]))
                .collect::<String>()
        )
    }
}

/// The address from which the learner comes.
const LEARNER: &str = "203.0.113.25/32";

/// Returns the identifier that EC2 has for something of a cluster or an HSM.
pub(super) fn derived_id(kind: &str, of: &str, salt: &Salt) -> String {
    format!(
        "{kind}-0{}",
        to_hex(&salt.chance(&format!("{kind} of {of}"))[..8])
    )
}

impl Record {
    /// Returns the certificates of its first HSM. There are none before that is ready. The API shows them only while
    /// the cluster is UNINITIALIZED.
    pub fn identity(&self) -> Option<Identity> {
        self.identity
            .map(|number| Identity::new(&self.hsm_type, number))
    }

    /// Makes its first HSM one whose creation has failed. Returns `None` where that is not unclaimed.
    pub fn fail_hsm(&mut self) -> Option<()> {
        self.slots
            .first_mut()
            .filter(|slot| slot.phase == Phase::Unclaimed)?
            .phase = Phase::Degraded;
        self.identity = None;
        Some(())
    }

    /// Returns its subnet in a zone.
    pub fn subnet_in(&self, zone: &str) -> Option<&'static Subnet> {
        self.subnets
            .iter()
            .filter_map(|id| Subnet::find(id))
            .find(|subnet| subnet.zone == zone)
    }

    /// Returns its security group as it is made: whoever has the group reaches the HSMs.
    pub(super) fn new_group(&self, id: &str) -> Group {
        Group {
            id: self.group.clone(),
            name: format!("cloudhsm-{id}-sg"),
            rules: vec![Rule::tcp(HSM_PORTS, &self.group)],
        }
    }

    /// Returns the number of its HSMs in any state.
    pub(super) fn hsm_count(&self) -> usize {
        self.cluster.nodes().len() + self.slots.len()
    }
}
