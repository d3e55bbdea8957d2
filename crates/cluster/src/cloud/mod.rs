//! A cluster of HSMs and the simulated network in front of them.
//!
//! A [`Cluster`] is a list of [`Node`]s, each of which pairs an [`Hsm`] with an IP address and any
//! simulated [`Faults`]. Clients reach an HSM by IP address through [`Cluster::open_session`],
//! [`Cluster::perform`], and [`Cluster::read`], which apply those faults. The cluster also
//! synchronizes token keys between its HSMs, but never users.
//!
//! The AWS API drives most [`ClusterState`] changes. The exception is activation, which happens
//! when the precrypto officer's (PRECO's) password is changed (`docs/reference/hsm-model.md` §2.2).
//! This module doesn't depend on any tool or lesson.

mod certificate_store;
mod fault;
mod faults;
mod keys;

use std::{fmt, rc::Rc};

pub use certificate_store::{CERTIFICATES_MAX, CertificateStore, StoredCertificate};
use dojo_base::{clock::LabTime, saved};
pub use fault::{COMMANDS, Fault, Trigger};
pub use faults::Faults;
pub use keys::group_by_handle;
use serde::{Deserialize, Serialize};

use crate::{
    assets,
    hsm::{
        Card, Client, Hsm, HsmError, HsmType, KeyOperation, Operation, Reply, SessionHandle,
        TrustVerdict, UserType, first_certificate,
    },
};

/// The cluster lifecycle states that the simulator models (`docs/reference/lifecycle.md` §3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum ClusterState {
    /// The cluster was deleted, or was never created.
    Deleted,
    /// AWS is still creating the cluster.
    CreateInProgress,
    /// The cluster exists, but no owner has claimed it with `initialize-cluster`.
    Uninitialized,
    /// AWS is installing the owner's certificates.
    InitializeInProgress,
    /// AWS has accepted `delete-cluster` but hasn't finished removing the cluster.
    DeleteInProgress,
    /// The owner's certificates are installed, but the precrypto officer (PRECO) still has the
    /// default password.
    Initialized,
    /// The precrypto officer (PRECO) has become a crypto officer, and the cluster is ready for use.
    Active,
}

impl ClusterState {
    /// Returns the state's AWS API name, or `NO CLUSTER` for [`Self::Deleted`].
    pub const fn word(self) -> &'static str {
        match self {
            Self::Deleted => "NO CLUSTER",
            Self::CreateInProgress => "CREATE_IN_PROGRESS",
            Self::Uninitialized => "UNINITIALIZED",
            Self::InitializeInProgress => "INITIALIZE_IN_PROGRESS",
            Self::DeleteInProgress => "DELETE_IN_PROGRESS",
            Self::Initialized => "INITIALIZED",
            Self::Active => "ACTIVE",
        }
    }

    /// Returns `true` if AWS has accepted an owner's certificates and the cluster isn't being
    /// deleted.
    pub const fn is_claimed(self) -> bool {
        matches!(
            self,
            Self::InitializeInProgress | Self::Initialized | Self::Active
        )
    }
}

impl fmt::Display for ClusterState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

/// An HSM in a cluster, together with its network location and any simulated faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// The IP address of the HSM's elastic network interface (ENI), which clients connect to.
    pub eni_ip: String,
    /// The HSM's Availability Zone, such as `us-west-2a`.
    pub availability_zone: String,
    #[serde(default, rename = "fault", skip_serializing_if = "Faults::is_healthy")]
    faults: Faults,
    /// The HSM's state. It's copy-on-write, so undo snapshots share it until it changes.
    #[serde(rename = "device")]
    hsm: Rc<Hsm>,
}

impl Node {
    /// Creates a node with no faults.
    pub fn new(eni_ip: impl Into<String>, availability_zone: impl Into<String>, hsm: Hsm) -> Self {
        Self {
            eni_ip: eni_ip.into(),
            availability_zone: availability_zone.into(),
            faults: Faults::default(),
            hsm: Rc::new(hsm),
        }
    }

    /// Returns the HSM directly, regardless of any faults.
    pub fn hsm(&self) -> &Hsm {
        &self.hsm
    }

    /// Returns the simulated faults that affect requests to this HSM.
    pub fn faults(&self) -> &Faults {
        &self.faults
    }

    /// Returns `true` if both nodes point to the same HSM in memory. Undo snapshots share an HSM
    /// until it changes.
    pub fn shares_hsm(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.hsm, &other.hsm)
    }

    fn hsm_mut(&mut self) -> &mut Hsm {
        Rc::make_mut(&mut self.hsm)
    }
}

/// The maximum number of HSMs in a cluster (`docs/reference/hsm-model.md` §1).
pub const HSMS_MAX: usize = 28;

/// A CloudHSM cluster with up to [`HSMS_MAX`] HSMs, which are addressed by their ENI IP addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    id: String,
    state: ClusterState,
    nodes: Vec<Node>,
    /// A backup taken when the cluster's only HSM was removed. It's kept while the cluster is
    /// empty, and the next HSM is created from it (`docs/reference/lifecycle.md` §5.6).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    backup: Vec<Node>,
    /// The lowest session handle that a newly added HSM may assign, or 0 if no HSM has been
    /// removed. A new HSM can reuse a removed one's IP address, so this keeps a client's stale
    /// handle from matching a new session.
    #[serde(
        rename = "sessions_given",
        default,
        skip_serializing_if = "saved::is_default"
    )]
    min_session_handle: u32,
    /// The owner's CA certificate in PEM format, or `None` for the built-in one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trust_anchor: Option<String>,
    /// The signed cluster certificate in PEM format, if the owner supplied one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    certificate: Option<String>,
    /// The ports on which the cluster's security group blocks traffic from the client instance.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    closed_ports: Vec<u16>,
    /// The handles of keys that were deleted from only some HSMs. Synchronization skips them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    deleted_keys: Vec<u32>,
    /// The certificates that applications have stored through the PKCS #11 library.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub certificate_store: CertificateStore,
}

impl Cluster {
    /// Creates a cluster from initialized HSMs. The cluster is `ACTIVE` unless `nodes` is empty or
    /// an HSM still has a precrypto officer (PRECO).
    pub fn new(id: impl Into<String>, nodes: Vec<Node>) -> Self {
        let mut cluster = Self {
            nodes,
            ..Self::empty(id, ClusterState::Initialized)
        };
        cluster.update_state();
        cluster
    }

    /// Returns the value that means "no cluster": it has no ID or HSMs, and its state is `Deleted`.
    /// It's what [`Clusters`](crate::service::Clusters) dereferences to in an empty account.
    pub fn none() -> Self {
        Self::empty("", ClusterState::Deleted)
    }

    /// Creates a cluster that has no HSMs, certificates, or backup.
    pub(crate) fn empty(id: impl Into<String>, state: ClusterState) -> Self {
        Self {
            id: id.into(),
            state,
            nodes: Vec::new(),
            backup: Vec::new(),
            min_session_handle: 0,
            trust_anchor: None,
            certificate: None,
            closed_ports: Vec::new(),
            deleted_keys: Vec::new(),
            certificate_store: CertificateStore::default(),
        }
    }

    /// Returns a backup: a copy of the cluster that holds the first HSM's contents but has no
    /// running HSMs. Returns `None` if there's no HSM to back up.
    pub(crate) fn to_backup(&self, at: LabTime) -> Option<Self> {
        let hsm = self
            .nodes
            .first()?
            .hsm()
            .restored(String::new(), Card::default(), at);
        Some(Self {
            nodes: Vec::new(),
            backup: vec![Node::new("", "", hsm)],
            ..self.clone()
        })
    }

    /// Replaces an empty cluster's users, keys, and stored certificates with those in `backup`.
    pub(crate) fn resume_from(&mut self, backup: Self) {
        self.backup = backup.backup;
        self.deleted_keys = backup.deleted_keys;
        self.certificate_store = backup.certificate_store;
    }

    pub(crate) fn set_state(&mut self, state: ClusterState) {
        self.state = state;
    }

    /// Returns the signed cluster certificate in PEM format, if the owner supplied one.
    pub fn certificate(&self) -> Option<&str> {
        self.certificate.as_deref()
    }

    pub(crate) fn set_certificate(&mut self, pem: &str) {
        self.certificate = Some(pem.to_owned());
    }

    pub(crate) fn close_ports(&mut self, ports: Vec<u16>) {
        self.closed_ports = ports;
    }

    /// Returns `true` if the cluster's security group lets the client instance connect to `port`.
    pub fn allows_port(&self, port: u16) -> bool {
        !self.closed_ports.contains(&port)
    }

    /// Returns `true` if the client instance can connect to an HSM at `eni_ip` on `port`.
    pub fn can_connect(&self, eni_ip: &str, port: u16) -> bool {
        self.is_reachable(eni_ip) && self.allows_port(port)
    }

    /// Returns the extra delay for connecting to `eni_ip` on `port`, in simulated microseconds. If
    /// the connection can't be made, this is the client's timeout.
    pub fn connect_delay(&self, eni_ip: &str, port: u16) -> u64 {
        if self.allows_port(port) {
            self.delay(eni_ip)
        } else {
            faults::TIMEOUT_MICROS
        }
    }

    /// Returns the cluster's ID in the AWS API, such as `cluster-igklspoyj5v`.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Replaces the cluster's ID. The IDs of its HSMs don't change.
    pub fn set_id(&mut self, id: &str) {
        id.clone_into(&mut self.id);
    }

    /// Returns the owner's CA certificate in PEM format, or `None` if the built-in CA is in use.
    pub fn custom_trust_anchor(&self) -> Option<&str> {
        self.trust_anchor.as_deref()
    }

    /// Returns the owner's CA certificate in PEM format, falling back to the built-in one.
    pub fn trust_anchor(&self) -> &str {
        self.custom_trust_anchor()
            .or(assets::installed(assets::CUSTOMER_CA))
            .unwrap_or_default()
    }

    /// Makes the first certificate in `pem` the trust anchor for every HSM. Does nothing if `pem`
    /// has no valid certificate.
    pub fn trust(&mut self, pem: &str) {
        let Some(certificate) = first_certificate(pem) else {
            return;
        };
        for hsm in self.hsms_mut() {
            hsm.trust(&certificate);
        }
        self.trust_anchor = Some(pem.to_owned());
    }

    /// Returns `true` if the certificate in `file` matches every HSM's trust anchor.
    pub fn is_owned_by(&self, file: &[u8]) -> bool {
        self.nodes
            .iter()
            .all(|node| node.hsm().verify_trust_anchor(file) == TrustVerdict::Trusted)
    }

    /// Returns the lifecycle state, as `describe-clusters` would report it.
    pub fn state(&self) -> ClusterState {
        self.state
    }

    /// Returns the HSMs in the order they were added.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// Returns `true` if any HSM has a user named `name`, ignoring case and user type.
    pub fn has_user(&self, name: &str) -> bool {
        self.nodes.iter().any(|node| {
            node.hsm()
                .users()
                .iter()
                .any(|user| user.name().eq_ignore_ascii_case(name))
        })
    }

    /// Returns the HSM at `eni_ip`, even if it's unreachable.
    pub fn hsm_at(&self, eni_ip: &str) -> Option<&Hsm> {
        self.node(eni_ip).map(Node::hsm)
    }

    /// Returns the active faults for the HSM at `eni_ip`, or `None` if there's no HSM there.
    pub fn faults(&self, eni_ip: &str) -> Option<&Faults> {
        self.node(eni_ip).map(Node::faults)
    }

    /// Adds, replaces, or clears faults on the HSM at `eni_ip`, as described in [`Faults::set`].
    /// Returns `false` if there's no HSM there.
    pub fn set_fault(&mut self, eni_ip: &str, fault: Fault) -> bool {
        let Some(node) = self.node_mut(eni_ip) else {
            return false;
        };
        node.faults.set(fault);
        true
    }

    /// Replaces all faults on the HSM at `eni_ip`. Returns `false` if there's no HSM there.
    pub fn set_faults(&mut self, eni_ip: &str, faults: Faults) -> bool {
        let Some(node) = self.node_mut(eni_ip) else {
            return false;
        };
        node.faults = faults;
        true
    }

    /// Clears the faults listed in `spec` from the HSM at `eni_ip`. See [`Faults::remove`].
    pub fn clear_fault(&mut self, eni_ip: &str, spec: &str) {
        if let Some(node) = self.node_mut(eni_ip) {
            node.faults.remove(spec);
        }
    }

    /// Returns the extra delay for a response from `eni_ip`, in simulated microseconds. If nothing
    /// responds there, this is the client's timeout.
    pub fn delay(&self, eni_ip: &str) -> u64 {
        self.faults(eni_ip)
            .map_or(faults::TIMEOUT_MICROS, Faults::delay)
    }

    /// Returns `true` if there's an HSM at `eni_ip` and no fault makes it unreachable.
    pub fn is_reachable(&self, eni_ip: &str) -> bool {
        self.faults(eni_ip).is_some_and(Faults::is_reachable)
    }

    /// Opens an unencrypted session on the HSM at `eni_ip`, or returns `None` if nothing responds.
    pub fn open_session(&mut self, eni_ip: &str, client: Client) -> Option<SessionHandle> {
        let node = self
            .node_mut(eni_ip)
            .filter(|node| node.faults.is_reachable())?;
        Some(node.hsm_mut().open_session(client))
    }

    /// Gives a client read access to the HSM at `eni_ip`, subject to that HSM's faults.
    ///
    /// `command` is the name that scheduled faults are matched against, such as `listUsers`.
    ///
    /// # Errors
    /// Returns the error from a scheduled fault, or [`HsmError::SessionLost`] if the HSM doesn't
    /// respond or the session is closed.
    pub fn read(
        &mut self,
        eni_ip: &str,
        at: LabTime,
        handle: SessionHandle,
        command: &str,
    ) -> Result<&Hsm, HsmError> {
        self.node_mut(eni_ip)
            .ok_or(HsmError::SessionLost)?
            .read(at, handle, command)
    }

    /// Performs an operation on the HSM at `eni_ip`, subject to that HSM's faults, and then
    /// activates the cluster if no PRECO remains.
    ///
    /// # Errors
    /// Returns an error if the HSM or a scheduled fault rejects the operation, or
    /// [`HsmError::SessionLost`] if the HSM doesn't respond or the session is closed.
    pub fn perform(
        &mut self,
        eni_ip: &str,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        let has_key = |hsm: &Hsm, key: u32| hsm.key(key).is_some();
        let key_to_delete = match operation {
            Operation::Key(KeyOperation::Delete(key) | KeyOperation::Discard(key))
                if self.hsm_at(eni_ip).is_some_and(|hsm| has_key(hsm, *key)) =>
            {
                Some(*key)
            }
            _ => None,
        };

        let node = self.node_mut(eni_ip).ok_or(HsmError::SessionLost)?;
        let outcome = node.perform(at, handle, operation);

        // Check the HSM instead of `outcome`, since the connection can drop after the deletion.
        if let Some(key) = key_to_delete
            && !has_key(node.hsm(), key)
        {
            self.note_deleted(key);
        }
        self.update_state();
        outcome
    }

    /// Returns `true` if the cluster has HSMs that run in non-FIPS mode.
    pub fn is_non_fips(&self) -> bool {
        self.clone_source()
            .is_some_and(|hsm| hsm.policy().hsm_type == HsmType::Hsm2mNonFips)
    }

    /// Returns the HSM that a new HSM is cloned from: the cluster's first HSM, or the backup if the
    /// cluster is empty.
    pub fn clone_source(&self) -> Option<&Hsm> {
        self.nodes.first().or(self.backup.first()).map(Node::hsm)
    }

    /// Adds an HSM. The caller must check that the cluster has fewer than [`HSMS_MAX`] HSMs.
    pub fn add(&mut self, mut node: Node) {
        node.hsm_mut().begin_sessions_at(self.min_session_handle);
        self.backup.clear();
        self.nodes.push(node);
    }

    /// Changes the IP address of the HSM at `eni_ip`, unless another HSM has `new_ip`.
    pub fn move_hsm(&mut self, eni_ip: &str, new_ip: &str) {
        if self.hsm_at(new_ip).is_none()
            && let Some(node) = self.nodes.iter_mut().find(|node| node.eni_ip == eni_ip)
        {
            new_ip.clone_into(&mut node.eni_ip);
        }
    }

    /// Removes the HSM at `eni_ip`, keeping it as a backup if it was the last one. Returns `false`
    /// if there's no HSM there.
    pub fn remove(&mut self, eni_ip: &str) -> bool {
        let Some(index) = self.nodes.iter().position(|node| node.eni_ip == eni_ip) else {
            return false;
        };
        let removed = self.nodes.remove(index);
        self.min_session_handle = self.min_session_handle.max(removed.hsm().next_session());
        if self.nodes.is_empty() {
            self.backup.push(removed);
        }
        true
    }

    /// Calls `change` on the HSM at `eni_ip`, bypassing its faults. Returns `None` if there's no
    /// HSM there.
    pub fn update_hsm<T>(&mut self, eni_ip: &str, change: impl FnOnce(&mut Hsm) -> T) -> Option<T> {
        Some(change(self.node_mut(eni_ip)?.hsm_mut()))
    }

    /// Iterates mutably over every HSM, including the backup. Saving and loading use this to access
    /// audit logs, users, and keys, which are stored separately from the rest of the lab.
    pub fn hsms_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.nodes
            .iter_mut()
            .chain(&mut self.backup)
            .map(Node::hsm_mut)
    }

    /// Returns the clients that have a session on any HSM, without duplicates.
    pub fn clients(&self) -> Vec<Client> {
        let mut clients = Vec::new();
        for client in self.nodes.iter().flat_map(|node| node.hsm().clients()) {
            if !clients.contains(&client) {
                clients.push(client);
            }
        }
        clients
    }

    /// Closes a client's sessions on every HSM after its process has died.
    pub fn drop_client(&mut self, at: LabTime, client: Client) {
        for node in &mut self.nodes {
            if node.hsm().clients().any(|other| other == client) {
                node.hsm_mut().drop_client(at, client);
            }
        }
    }

    /// Closes the sessions of every client for which `is_alive` returns `false`.
    /// [`Client::ELSEWHERE`], which represents logins from another machine, has no process to check
    /// and is never dropped.
    pub fn drop_lost_clients(&mut self, at: LabTime, is_alive: &dyn Fn(Client) -> bool) {
        for client in self.clients() {
            if client != Client::ELSEWHERE && !is_alive(client) {
                self.drop_client(at, client);
            }
        }
    }

    /// Activates an initialized cluster once none of its HSMs has a PRECO. Activation is permanent.
    fn update_state(&mut self) {
        let has_preco = |node: &Node| {
            node.hsm()
                .users()
                .iter()
                .any(|user| user.user_type() == UserType::Preco)
        };
        if self.state == ClusterState::Initialized
            && !self.nodes.is_empty()
            && !self.nodes.iter().any(has_preco)
        {
            self.state = ClusterState::Active;
        }
    }

    fn node(&self, eni_ip: &str) -> Option<&Node> {
        self.nodes.iter().find(|node| node.eni_ip == eni_ip)
    }

    fn node_mut(&mut self, eni_ip: &str) -> Option<&mut Node> {
        self.nodes.iter_mut().find(|node| node.eni_ip == eni_ip)
    }
}
