//! The parts of AWS KMS that use a cluster as a CloudHSM key store
//! (`docs/reference/cloudhsm-cli-keys.md` §10, `docs/reference/cluster-setup.md` §12).

pub(crate) mod keys;
pub(super) mod stores;

use dojo_base::{bytes::to_hex, clock::LabTime, reason::Reason};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use self::keys::KmsKey;
use super::{Account, ApiError, Call, call::Stop, network};
use crate::{
    cloud::{Cluster, ClusterState},
    hsm::{Hsm, UserType},
    inferred::{self, fill},
    secret::{Salt, Secret},
};

/// The name of the crypto user (CU) reserved for KMS.
pub const KMS_USER: &str = "kmsuser";

pub(super) const EXTERNAL_KEY_STORES: &str = "external key stores";

/// A KMS custom key store, which keeps the key material for its KMS keys in a CloudHSM cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyStore {
    /// The key store's ID, such as `cks-09e99146541774f22`.
    pub id: String,
    state: ConnectionState,
    /// When the connection attempt that's in progress will succeed or fail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) due: Option<LabTime>,
    name: String,
    #[serde(
        default = "network::default_region",
        skip_serializing_if = "network::is_default_region"
    )]
    region: String,
    /// The CA certificate as the caller wrote it, if that differs from the cluster's copy. Terraform
    /// replaces a key store unless it reads back the exact text that it sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trust_anchor: Option<String>,
    /// The ID of the associated cluster, which may no longer exist.
    cluster: String,
    /// KMS's copy of the `kmsuser` password, which may not match the password on the HSMs.
    password: Secret,
    pub(crate) created: LabTime,
    /// How many keys have ever been created in the key store. Key IDs are derived from this.
    #[serde(rename = "keys")]
    pub(crate) keys_created: u32,
    /// The key store's KMS keys. In state saved by an earlier release, this is `None` until
    /// [`Self::migrate`] rebuilds the list from `keys_created`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) kms_keys: Option<Vec<KmsKey>>,
    /// The digest of the cluster's certificate (see [`lineage`]). It's kept so that the key store
    /// can still be moved to a related cluster after the original is deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) lineage: Option<String>,
}

/// The connection state of a key store. The API reports every variant after `Disconnected` as
/// `FAILED`, with the variant name as the error code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
enum ConnectionState {
    Connecting,
    Connected,
    Disconnected,
    ClusterNotFound,
    InsufficientCloudhsmHsms,
    InvalidCredentials,
    NetworkErrors,
    UserLockedOut,
    UserLoggedIn,
    UserNotFound,
}

impl KeyStore {
    /// Creates a stand-in for a real key store, with no KMS keys. `names` has the key store's ID and
    /// name, then its Region and its cluster's ID. `state` is `CONNECTED`, `DISCONNECTED`, or a
    /// connection error code. One that isn't simulated becomes `NETWORK_ERRORS`.
    pub fn copy(names: [&str; 4], state: &str, password: Secret, created: LabTime) -> Self {
        let [id, name, region, cluster] = names.map(str::to_owned);
        Self {
            id,
            state: dojo_base::saved::try_from_value(&state.into())
                .unwrap_or(ConnectionState::NetworkErrors),
            due: None,
            name,
            region,
            trust_anchor: None,
            cluster,
            password,
            created,
            keys_created: 0,
            kms_keys: Some(Vec::new()),
            lineage: None,
        }
    }

    /// Returns the name that the user gave the key store.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns `true` if both key stores use the same cluster and have the same KMS keys.
    pub fn has_same_contents(&self, other: &Self) -> bool {
        self.cluster == other.cluster && self.keys() == other.keys()
    }

    /// Returns `true` if the key store keeps its keys in the cluster with this ID.
    pub fn uses_cluster(&self, id: &str) -> bool {
        self.cluster == id
    }

    /// Returns `true` if `hsm` has the user `kmsuser`, with the password that KMS was given.
    pub fn knows_password(&self, hsm: &Hsm) -> bool {
        hsm.user(UserType::Cu, KMS_USER)
            .is_some_and(|user| user.has_password(&self.password))
    }

    /// Returns `true` while KMS is logged in to the cluster.
    pub fn is_connected(&self) -> bool {
        self.state == ConnectionState::Connected
    }

    /// Returns `true` if the last connection attempt failed. Disconnecting clears the failure.
    pub fn has_failed(&self) -> bool {
        self.state_name() == "FAILED"
    }

    /// Returns `true` while a connection attempt is in progress.
    pub fn is_connecting(&self) -> bool {
        self.state == ConnectionState::Connecting
    }

    /// Returns the `ConnectionState` as the API reports it.
    pub fn state_name(&self) -> &'static str {
        match self.state {
            ConnectionState::Connecting => "CONNECTING",
            ConnectionState::Connected => "CONNECTED",
            ConnectionState::Disconnected => "DISCONNECTED",
            _ => "FAILED",
        }
    }

    fn keys(&self) -> &[KmsKey] {
        self.kms_keys.as_deref().unwrap_or_default()
    }

    fn keys_mut(&mut self) -> &mut Vec<KmsKey> {
        self.kms_keys.get_or_insert_default()
    }

    fn wrong_state(&self) -> Stop {
        error(
            "CustomKeyStoreInvalidStateException",
            Reason::WrongState,
            inferred::KMS_STATE,
            &self.id,
        )
    }
}

impl Account {
    /// Deletes the KMS keys whose deletion waiting period is over. Also fills in any key store
    /// fields that are missing from an older save.
    pub(super) fn settle_key_stores(&mut self, now: LabTime, salt: &Salt) {
        for store in &mut self.key_stores {
            let mut clusters = self.clusters.iter_mut().map(|record| &mut record.cluster);
            let cluster = clusters.find(|cluster| cluster.id() == store.cluster);
            store.migrate(cluster.as_deref(), salt);
            store.delete_due_keys(cluster, now);
        }
    }
}

/// Returns a digest of the cluster certificate. A cluster restored from a backup keeps the original
/// certificate, so two clusters have the same digest only if they share a backup history.
pub(crate) fn lineage(cluster: &Cluster) -> String {
    to_hex(&Sha256::digest(cluster.certificate().unwrap_or_default()))
}

/// Builds a KMS error from the message template `text`, substituting `id` for `{id}`.
fn error(code: &'static str, reason: Reason, text: &str, id: &str) -> Stop {
    Stop::Ended(ApiError {
        code,
        message: fill(text, &[("id", id)]),
        reason,
        notice: None,
    })
}

fn validation_error(text: &str) -> Stop {
    error("ValidationException", Reason::Malformed, text, "")
}

fn store_not_found(id: &str) -> Stop {
    not_found("CustomKeyStoreNotFoundException", "key store", id)
}

/// KMS sends these errors without a message (`docs/reference/cloudhsm-cli-keys.md` §10).
fn not_found(code: &'static str, kind: &str, id: &str) -> Stop {
    Stop::Ended(ApiError {
        code,
        message: String::new(),
        reason: Reason::NotFound,
        notice: Some(format!("This account has no {kind} {id} in this Region.")),
    })
}

fn is_logged_in(hsm: &Hsm) -> bool {
    hsm.logged_in_elsewhere()
        .is_some_and(|user| user.is(UserType::Cu, KMS_USER))
}

/// Fails unless the cluster's HSMs span at least two Availability Zones, as KMS requires.
fn check_zones(cluster: &Cluster) -> Result<(), Stop> {
    if cluster
        .nodes()
        .windows(2)
        .any(|pair| pair[0].availability_zone != pair[1].availability_zone)
    {
        return Ok(());
    }
    let text = "CloudHSM cluster must contain active HSMs in at least two Availability Zones";
    Err(error(
        "CloudHsmClusterInvalidConfigurationException",
        Reason::OneZone,
        text,
        "",
    ))
}

impl Call<'_> {
    fn stores(&self) -> impl Iterator<Item = &KeyStore> {
        self.account
            .key_stores
            .iter()
            .filter(|store| store.region == self.region)
    }

    /// Looks up the request's `CustomKeyStoreId` and returns that key store's index in the account.
    fn store(&self) -> Result<usize, Stop> {
        let id = self.get_str("CustomKeyStoreId").unwrap_or_default();
        self.account
            .key_stores
            .iter()
            .position(|store| store.id == id && store.region == self.region)
            .ok_or_else(|| store_not_found(id))
    }

    fn existing_cluster(&self, id: &str) -> Option<usize> {
        self.find_cluster(id)
            .filter(|index| self.account.clusters[*index].cluster.state() != ClusterState::Deleted)
    }

    fn cluster_of(&mut self, store: usize) -> Option<&mut Cluster> {
        let index = self.existing_cluster(&self.account.key_stores[store].cluster)?;
        Some(&mut self.account.clusters[index].cluster)
    }
}
