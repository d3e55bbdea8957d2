//! What the provider's API knows: the cluster, its state, and its devices with their addresses.
//!
//! The state of the cluster follows from its devices: the PRECO's password change makes it ACTIVE
//! (`docs/reference/hsm-model.md` 2.2). The cluster knows no tool and no lesson.

mod fault;
mod faults;
mod keys;

use std::{fmt, rc::Rc};

use dojo_base::clock::LabTime;
pub use fault::{COMMANDS, Fault, Trigger};
pub use faults::Faults;
pub use keys::{SYNCHRONIZATION_MINUTES, merged};
use serde::{Deserialize, Serialize};

use crate::{
    assets,
    hsm::{
        Card, Client, Hsm, HsmError, KeyOperation, Operation, Reply, SessionHandle, UserType,
        Verdict, first_certificate,
    },
};

/// State of a cluster, as far as labs have it (`docs/reference/lifecycle.md` 3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum ClusterState {
    /// There is no cluster: it was deleted, or none was ever created.
    Deleted,
    /// The service builds it.
    CreateInProgress,
    /// Nobody has claimed it.
    Uninitialized,
    /// The service installs the owner's certificate.
    InitializeInProgress,
    /// The service removes it.
    DeleteInProgress,
    /// The trust chain is in place; the PRECO has its first password.
    Initialized,
    /// A crypto officer administers it.
    Active,
}

impl ClusterState {
    /// Returns the word that the API prints. It has none for a cluster that is not there.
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

    /// Returns true if the service has accepted the certificates of an owner.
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

/// One HSM of a cluster: a device behind an address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Address of its network interface.
    pub eni_ip: String,
    /// Availability zone, such as `us-west-2a`.
    pub availability_zone: String,
    /// How it fails. Records of versions without faults have none.
    #[serde(default, rename = "fault", skip_serializing_if = "Faults::is_healthy")]
    faults: Faults,
    /// Shared with snapshots until it changes, so that a snapshot is cheap.
    device: Rc<Hsm>,
}

impl Node {
    /// Returns a healthy HSM: a device behind an address.
    pub fn new(
        eni_ip: impl Into<String>,
        availability_zone: impl Into<String>,
        device: Hsm,
    ) -> Self {
        let (eni_ip, availability_zone) = (eni_ip.into(), availability_zone.into());
        Self {
            eni_ip,
            availability_zone,
            faults: Faults::default(),
            device: Rc::new(device),
        }
    }

    /// Returns the device.
    pub fn hsm(&self) -> &Hsm {
        &self.device
    }

    /// Returns the faults.
    pub fn faults(&self) -> &Faults {
        &self.faults
    }

    /// Returns true if both hold the same device in memory, so that neither has cost a copy.
    pub fn shares_device(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.device, &other.device)
    }

    fn device_mut(&mut self) -> &mut Hsm {
        Rc::make_mut(&mut self.device)
    }
}

/// Number of HSMs of the largest cluster (`docs/reference/hsm-model.md` 1).
pub const HSMS_MAX: usize = 28;

/// Returns true for a count that is left out of the record.
#[allow(
    clippy::trivially_copy_pass_by_ref,
    reason = "the form that serde asks for"
)]
fn is_zero(count: &u32) -> bool {
    *count == 0
}

/// A cluster of 0 to 28 HSMs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    id: String,
    state: ClusterState,
    nodes: Vec<Node>,
    /// What the backup of the last HSM holds, where no HSM is left (`docs/reference/lifecycle.md` 5.6).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    backup: Vec<Node>,
    /// First session handle of an added HSM: larger than any that a removed HSM gave, because an address is used again.
    /// 0 where none was removed.
    #[serde(default, skip_serializing_if = "is_zero")]
    sessions_given: u32,
    /// The owner's certificate in PEM, where that is not the one of the lab.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trust_anchor: Option<String>,
    /// The owner's certificate for the cluster in PEM, where the service was given one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    certificate: Option<String>,
    /// The ports that its security group closes to the client instance.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    closed_ports: Vec<u16>,
    /// The handles of the keys that were deleted on some HSMs only.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    deleted_keys: Vec<u32>,
}

impl Cluster {
    /// Returns a cluster of initialized devices: ACTIVE unless one of them still has its PRECO.
    pub fn new(id: impl Into<String>, nodes: Vec<Node>) -> Self {
        let (id, state) = (id.into(), ClusterState::Initialized);
        let mut cluster = Self {
            id,
            state,
            nodes,
            ..Self::none()
        };
        cluster.update_state();
        cluster
    }

    /// Returns what stands in the place of a cluster that is not there.
    pub fn none() -> Self {
        Self {
            id: String::new(),
            state: ClusterState::Deleted,
            nodes: Vec::new(),
            backup: Vec::new(),
            sessions_given: 0,
            trust_anchor: None,
            certificate: None,
            closed_ports: Vec::new(),
            deleted_keys: Vec::new(),
        }
    }

    /// Returns the cluster as a backup of its first HSM has it: without HSMs. `None` where it has none.
    pub(crate) fn backed_up(&self, at: LabTime) -> Option<Self> {
        let device = self
            .nodes
            .first()?
            .hsm()
            .restored(String::new(), Card::default(), at);
        Some(Self {
            nodes: Vec::new(),
            backup: vec![Node::new("", "", device)],
            ..self.clone()
        })
    }

    /// Sets a state to which the service has brought it.
    pub(crate) fn set_state(&mut self, state: ClusterState) {
        self.state = state;
    }

    /// Returns the owner's certificate for the cluster in PEM, where the service was given one.
    pub fn certificate(&self) -> Option<&str> {
        self.certificate.as_deref()
    }

    pub(crate) fn set_certificate(&mut self, pem: &str) {
        self.certificate = Some(pem.to_owned());
    }

    pub(crate) fn close_ports(&mut self, ports: Vec<u16>) {
        self.closed_ports = ports;
    }

    /// Returns true if its security group lets the client instance open a connection to a port.
    pub fn admits(&self, port: u16) -> bool {
        !self.closed_ports.contains(&port)
    }

    /// Returns true if an HSM at an address answers when the client instance opens a connection to a port.
    pub fn is_reached(&self, eni_ip: &str, port: u16) -> bool {
        self.answers(eni_ip) && self.admits(port)
    }

    /// Returns the lab time, in microseconds, that opening such a connection takes longer than usual.
    pub fn opening_delay(&self, eni_ip: &str, port: u16) -> u64 {
        if self.admits(port) {
            self.delay(eni_ip)
        } else {
            faults::GIVEN_UP_MICROS
        }
    }

    /// Returns the identifier, such as `cluster-igklspoyj5v`.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Gives the cluster another identifier.
    pub fn set_id(&mut self, id: &str) {
        id.clone_into(&mut self.id);
    }

    /// Returns the owner's certificate in PEM, where that is not the one of the lab.
    pub fn own_trust_anchor(&self) -> Option<&str> {
        self.trust_anchor.as_deref()
    }

    /// Returns the owner's certificate in PEM.
    pub fn trust_anchor(&self) -> &str {
        self.own_trust_anchor()
            .or(assets::installed(assets::CUSTOMER_CA))
            .unwrap_or_default()
    }

    /// Makes all HSMs trust the first certificate in a text. Nothing changes if it has none.
    pub fn trust(&mut self, pem: &str) {
        let Some(certificate) = first_certificate(pem) else {
            return;
        };
        self.devices_mut().for_each(|hsm| hsm.trust(&certificate));
        self.trust_anchor = Some(pem.to_owned());
    }

    /// Returns true if a file has the trust anchor of every HSM.
    pub fn is_owned_by(&self, file: &[u8]) -> bool {
        self.nodes
            .iter()
            .all(|node| node.hsm().verify_trust_anchor(file) == Verdict::Right)
    }

    /// Returns the state.
    pub fn state(&self) -> ClusterState {
        self.state
    }

    /// Returns the HSMs in the order they were added.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// Returns true if an HSM has a user of this name.
    pub fn has_user(&self, name: &str) -> bool {
        self.nodes.iter().any(|node| {
            node.hsm()
                .users()
                .iter()
                .any(|user| user.name().eq_ignore_ascii_case(name))
        })
    }

    /// Returns the device at an address.
    pub fn at(&self, eni_ip: &str) -> Option<&Hsm> {
        self.node(eni_ip).map(Node::hsm)
    }

    /// Returns the faults of the HSM at an address; `None` where there is no HSM.
    pub fn faults(&self, eni_ip: &str) -> Option<&Faults> {
        self.node(eni_ip).map(Node::faults)
    }

    /// Sets a fault of the HSM at an address, as [`Faults::set`]. Returns false where there is no HSM.
    pub fn set_fault(&mut self, eni_ip: &str, fault: Fault) -> bool {
        self.node_mut(eni_ip)
            .map(|node| node.faults.set(fault))
            .is_some()
    }

    /// Replaces all faults of the HSM at an address. Returns false where there is no HSM.
    pub fn set_faults(&mut self, eni_ip: &str, faults: Faults) -> bool {
        self.node_mut(eni_ip)
            .map(|node| node.faults = faults)
            .is_some()
    }

    /// Ends the planned faults of the HSM at an address that have these words, as [`Faults::end`].
    pub fn end_fault(&mut self, eni_ip: &str, words: &str) {
        if let Some(node) = self.node_mut(eni_ip) {
            node.faults.end(words);
        }
    }

    /// Returns the lab time, in microseconds, that an answer from an address takes longer than usual. Where none comes,
    /// it is the time until a client gives up.
    pub fn delay(&self, eni_ip: &str) -> u64 {
        self.faults(eni_ip)
            .map_or(faults::GIVEN_UP_MICROS, Faults::delay)
    }

    /// Returns true if an HSM answers at an address.
    pub fn answers(&self, eni_ip: &str) -> bool {
        self.faults(eni_ip).is_some_and(Faults::answers)
    }

    /// Opens a session on the device at an address. It is not encrypted end to end yet. `None` where no device answers.
    pub fn open_session(&mut self, eni_ip: &str, client: Client) -> Option<SessionHandle> {
        let node = self.node_mut(eni_ip).filter(|node| node.faults.answers())?;
        Some(node.device_mut().open_session(client))
    }

    /// Returns the device at an address to a client that reads from it for a command, as far as its faults let it
    /// answer. Only a planned fault changes; the device itself is not touched.
    ///
    /// # Errors
    /// Why the device refuses; [`HsmError::SessionLost`] where no device answers, or the session is gone.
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

    /// Carries an operation out on the device at an address, as far as its faults let it, and updates the cluster's
    /// state.
    ///
    /// # Errors
    /// Why the device refuses; [`HsmError::SessionLost`] where no device answers, or the session is gone.
    pub fn perform(
        &mut self,
        eni_ip: &str,
        at: LabTime,
        handle: SessionHandle,
        operation: &Operation,
    ) -> Result<Reply, HsmError> {
        let deleted = match operation {
            Operation::Key(KeyOperation::Delete(key) | KeyOperation::Discard(key)) => {
                self.at(eni_ip).and_then(|hsm| hsm.key(*key)).map(|_| *key)
            }
            _ => None,
        };
        let outcome = self
            .node_mut(eni_ip)
            .ok_or(HsmError::SessionLost)?
            .perform(at, handle, operation);
        // The answer does not tell: a connection may be lost after the work.
        if let Some(key) =
            deleted.filter(|key| self.at(eni_ip).is_some_and(|hsm| hsm.key(*key).is_none()))
        {
            self.note_deleted(key);
        }
        self.update_state();
        outcome
    }

    /// Returns the device that an added HSM is a copy of: the first one, or the last one that was removed.
    pub fn source_of_added(&self) -> Option<&Hsm> {
        self.nodes.first().or(self.backup.first()).map(Node::hsm)
    }

    /// Appends an HSM. The caller checks that the cluster has room for it ([`HSMS_MAX`]).
    pub fn add(&mut self, mut node: Node) {
        node.device_mut().begin_sessions_at(self.sessions_given);
        self.backup.clear();
        self.nodes.push(node);
    }

    /// Removes the HSM at an address, and keeps a backup of the last one. Returns false where there is no HSM.
    pub fn remove(&mut self, eni_ip: &str) -> bool {
        let Some(index) = self.nodes.iter().position(|node| node.eni_ip == eni_ip) else {
            return false;
        };
        let removed = self.nodes.remove(index);
        self.sessions_given = self.sessions_given.max(removed.hsm().next_session());
        if self.nodes.is_empty() {
            self.backup.push(removed);
        }
        true
    }

    /// Changes the device at an address for the simulator; `None` where there is no HSM.
    pub fn change_device<T>(&mut self, eni_ip: &str, act: impl FnOnce(&mut Hsm) -> T) -> Option<T> {
        Some(act(self.node_mut(eni_ip)?.device_mut()))
    }

    /// Returns all devices, the one in the backup too, so that the saver can detach and attach chunks of the log.
    pub fn devices_mut(&mut self) -> impl Iterator<Item = &mut Hsm> {
        self.nodes
            .iter_mut()
            .chain(&mut self.backup)
            .map(Node::device_mut)
    }

    /// Returns the clients that hold a session on any device, each once.
    pub fn clients(&self) -> Vec<Client> {
        let mut clients = Vec::new();
        for client in self.nodes.iter().flat_map(|node| node.hsm().clients()) {
            if !clients.contains(&client) {
                clients.push(client);
            }
        }
        clients
    }

    /// Ends every session of a client whose process is gone.
    pub fn drop_client(&mut self, at: LabTime, client: Client) {
        for node in &mut self.nodes {
            if node.hsm().clients().any(|other| other == client) {
                node.device_mut().drop_client(at, client);
            }
        }
    }

    /// Ends the sessions of all clients that are not `alive`. [`Client::ELSEWHERE`] is no process, and keeps its own.
    pub fn drop_lost_clients(&mut self, at: LabTime, alive: &dyn Fn(Client) -> bool) {
        for client in self
            .clients()
            .into_iter()
            .filter(|client| *client != Client::ELSEWHERE && !alive(*client))
        {
            self.drop_client(at, client);
        }
    }

    /// Makes the cluster ACTIVE once no device has a PRECO. It stays ACTIVE.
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
