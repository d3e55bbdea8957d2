//! A tool's connections to individual HSMs, one for each configured server.

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{MICROS_PER_SERVER, Network, Server};
use crate::{
    cloud::Cluster,
    hsm::{CloseReason, Hsm, HsmError, Operation, Reply, TrustVerdict},
};

/// Why [`Connections::open`] couldn't connect to an HSM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpenError {
    /// The HSM is unreachable, or its security group blocks the port.
    TimedOut,
    /// The HSM is reachable but isn't listening on the configured port.
    Refused,
}

/// The outcome of an attempt to enable end-to-end encryption on a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encryption {
    /// The session is encrypted end to end.
    Established,
    /// The certificate at the configured path isn't the cluster's trust anchor.
    WrongTrustAnchor,
    /// The file at the configured path is not a certificate.
    NotACertificate,
    /// There is no file at the configured path.
    MissingFile,
}

/// A tool's configured servers, in order, along with its session on each one.
///
/// Methods identify a server by its index, and panic if the index is out of range. A lost
/// connection is closed and never reopened automatically (`docs/reference/errors.md` §4).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Connections {
    servers: Vec<Server>,
}

impl Connections {
    /// Creates a connection list without opening any sessions.
    pub fn new(servers: Vec<Server>) -> Self {
        Self { servers }
    }

    /// Returns the servers in configuration order.
    pub fn servers(&self) -> &[Server] {
        &self.servers
    }

    /// Returns the number of servers, including any that aren't connected.
    pub fn len(&self) -> usize {
        self.servers.len()
    }

    /// Returns `true` if no servers are configured.
    pub fn is_empty(&self) -> bool {
        self.servers.is_empty()
    }

    /// Returns the simulated time when an attempt to connect to server `index` would succeed or
    /// fail, assuming it starts now.
    pub(crate) fn connect_finishes_at(&self, index: usize, network: &Network) -> LabTime {
        let server = &self.servers[index];
        let delay = network
            .cluster()
            .connect_delay(&server.hostname, server.port);
        network
            .clock
            .plus_micros(MICROS_PER_SERVER.saturating_add(delay))
    }

    /// Opens an unencrypted session on server `index`. `listening_port` is the port that the HSMs
    /// listen on for this tool.
    ///
    /// # Errors
    /// Fails if the HSM is unreachable or the server is configured with a different port.
    pub fn open(
        &mut self,
        index: usize,
        listening_port: u16,
        network: &mut Network,
    ) -> Result<(), OpenError> {
        let server = &mut self.servers[index];
        if !network.cluster().can_connect(&server.hostname, server.port) {
            return Err(OpenError::TimedOut);
        }
        if server.port != listening_port {
            return Err(OpenError::Refused);
        }

        let client = network.client;
        let session = network
            .cluster_mut()
            .open_session(&server.hostname, client)
            .ok_or(OpenError::Refused)?;
        server.set_session(session);
        Ok(())
    }

    /// Enables end-to-end encryption on a server's session, if `file` contains the cluster's trust
    /// anchor.
    ///
    /// `file` holds the contents of the server's `owner_cert_path`, or is `None` if that file
    /// couldn't be read.
    ///
    /// A session that's already encrypted stays encrypted regardless of the file.
    ///
    /// # Errors
    /// Fails if the connection has been lost or the HSM rejects the client.
    pub fn encrypt(
        &mut self,
        index: usize,
        file: Option<&[u8]>,
        network: &mut Network,
    ) -> Result<Encryption, HsmError> {
        let outcome = encrypt(&self.servers[index], file, network);
        self.close_if_lost(index, network, outcome)
    }

    /// Performs an operation on a server, advancing the clock by one round trip.
    ///
    /// # Errors
    /// Fails if the HSM rejects the operation or the connection has been lost.
    pub fn perform(
        &mut self,
        index: usize,
        operation: &Operation,
        network: &mut Network,
    ) -> Result<Reply, HsmError> {
        network.advance_clock(MICROS_PER_SERVER);
        self.perform_now(index, operation, network)
    }

    fn perform_now(
        &mut self,
        index: usize,
        operation: &Operation,
        network: &mut Network,
    ) -> Result<Reply, HsmError> {
        let outcome = network.perform(&self.servers[index], operation);
        self.close_if_lost(index, network, outcome)
    }

    /// Performs an operation on several servers in parallel. The responses are in the same order as
    /// `servers`.
    pub fn perform_on(
        &mut self,
        servers: &[usize],
        operation: &Operation,
        network: &mut Network,
    ) -> Vec<Result<Reply, HsmError>> {
        network.advance_clock(MICROS_PER_SERVER);
        servers
            .iter()
            .map(|index| self.perform_now(*index, operation, network))
            .collect()
    }

    /// Returns the indexes of the servers that the tool believes it's connected to. A server whose
    /// connection was lost stays in the list until an operation on it fails.
    pub fn connected(&self) -> Vec<usize> {
        (0..self.len())
            .filter(|index| self.servers[*index].session().is_some())
            .collect()
    }

    /// Contacts a server for a read-only `command` and returns its HSM for the caller to inspect.
    ///
    /// # Errors
    /// Fails if a fault makes the HSM reject the command, or if the connection has been lost.
    pub fn read<'n>(
        &mut self,
        index: usize,
        command: &str,
        network: &'n mut Network,
    ) -> Result<&'n Hsm, HsmError> {
        network.advance_clock(MICROS_PER_SERVER);
        self.read_now(index, command, network)
    }

    /// Checks in parallel that each connected server can serve the read-only `command`. Returns one
    /// error for each server that can't.
    pub fn read_all(&mut self, command: &str, network: &mut Network) -> Vec<HsmError> {
        network.advance_clock(MICROS_PER_SERVER);
        self.connected()
            .into_iter()
            .filter_map(|index| self.read_now(index, command, network).err())
            .collect()
    }

    fn read_now<'n>(
        &mut self,
        index: usize,
        command: &str,
        network: &'n mut Network,
    ) -> Result<&'n Hsm, HsmError> {
        let server = &self.servers[index];
        let now = *network.clock;
        let outcome = match server.session() {
            Some(session) => network
                .cluster_mut()
                .read(&server.hostname, now, session, command)
                .map(drop),
            None => Err(HsmError::SessionLost),
        };
        self.close_if_lost(index, network, outcome)?;

        network
            .cluster()
            .hsm_at(&self.servers[index].hostname)
            .ok_or(HsmError::SessionLost)
    }

    /// Checks, without contacting the HSM, that a user is logged in on a server. If `officer_only`
    /// is set, the user must be a crypto officer.
    ///
    /// # Errors
    /// Returns [`HsmError::NotLoggedIn`] if no user is logged in, [`HsmError::NotPermitted`] if the
    /// user has the wrong type, or [`HsmError::SessionLost`] if the connection has been lost.
    pub fn require_login(
        &mut self,
        index: usize,
        officer_only: bool,
        network: &mut Network,
    ) -> Result<(), HsmError> {
        let outcome = self.servers[index]
            .hsm_and_session(network.cluster())
            .and_then(|(hsm, session)| {
                let user = hsm.logged_in(session).ok_or(HsmError::NotLoggedIn)?;
                if officer_only && !user.user_type().is_officer() {
                    Err(HsmError::NotPermitted)
                } else {
                    Ok(())
                }
            });
        self.close_if_lost(index, network, outcome)
    }

    /// Returns a server's extra response delay in microseconds, or zero if it isn't connected.
    pub fn latency(&self, index: usize, network: &Network) -> u64 {
        let server = &self.servers[index];
        if server.is_connected(network.cluster()) {
            network.cluster().delay(&server.hostname)
        } else {
            0
        }
    }

    /// Returns the [latency](Self::latency) of the slowest server, in microseconds.
    pub fn longest_latency(&self, network: &Network) -> u64 {
        (0..self.len())
            .map(|index| self.latency(index, network))
            .max()
            .unwrap_or(0)
    }

    /// Simulates waiting for a slow server by adding the server's latency to the clock. The call
    /// returns immediately, so the caller doesn't need to set a timer.
    pub fn wait(&self, index: usize, network: &mut Network) {
        network.advance_clock(self.latency(index, network));
    }

    /// Returns `true` if any open session isn't encrypted end to end.
    pub fn has_unencrypted_session(&self, cluster: &Cluster) -> bool {
        self.servers
            .iter()
            .any(|server| server.is_unencrypted(cluster))
    }

    /// Closes every session, passing `closing` to the HSMs as the reason.
    pub fn close(&mut self, closing: CloseReason, network: &mut Network) {
        for server in &mut self.servers {
            network.close(server, closing);
        }
    }

    pub(super) fn close_one(&mut self, index: usize, network: &mut Network) {
        network.close(&mut self.servers[index], CloseReason::Quit);
    }

    /// Takes over the sessions in `old` that still work, and closes the others.
    pub(super) fn take_live_sessions(&mut self, old: &mut Self, network: &mut Network) {
        for server in &mut old.servers {
            let is_live = server.is_connected(network.cluster())
                && network.cluster().can_connect(&server.hostname, server.port);
            match self
                .servers
                .iter_mut()
                .find(|new| new.hostname == server.hostname)
            {
                Some(new) if is_live => new.clone_from(server),
                _ => network.close(server, CloseReason::Lost),
            }
        }
    }

    /// Closes the server's connection if `outcome` is a `SessionLost` error. Returns `outcome`
    /// unchanged.
    fn close_if_lost<T>(
        &mut self,
        index: usize,
        network: &mut Network,
        outcome: Result<T, HsmError>,
    ) -> Result<T, HsmError> {
        if matches!(outcome, Err(HsmError::SessionLost)) {
            network.close(&mut self.servers[index], CloseReason::Lost);
        }
        outcome
    }
}

fn encrypt(
    server: &Server,
    file: Option<&[u8]>,
    network: &mut Network,
) -> Result<Encryption, HsmError> {
    let (hsm, session) = server.hsm_and_session(network.cluster())?;
    if !hsm.is_encrypted(session) {
        let Some(file) = file else {
            return Ok(Encryption::MissingFile);
        };
        match hsm.verify_trust_anchor(file) {
            TrustVerdict::Trusted => {}
            TrustVerdict::Untrusted => return Ok(Encryption::WrongTrustAnchor),
            TrustVerdict::NotACertificate => return Ok(Encryption::NotACertificate),
        }
    }

    network.perform(server, &Operation::Encrypt)?;
    Ok(Encryption::Established)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        assets,
        client::CMU_PORT,
        cloud::{Fault, Node},
        hsm::{Client, Policy, UserType},
        secret::{Salt, Secret},
        service::Clusters,
    };

    const IP: &str = "10.0.2.9";

    fn cluster() -> Clusters {
        let officer = (
            UserType::Co,
            "admin",
            Secret::new(&Salt::from_seed(1), "co12345"),
        );
        let hsm = Hsm::initialized("hsm-1", Policy::default(), officer);
        Cluster::new("cluster-1", vec![Node::new(IP, "us-west-2a", hsm)]).into()
    }

    fn connections(port: u16) -> Connections {
        Connections::new(vec![Server::new(
            "one".into(),
            IP.into(),
            port,
            Server::OWNER_CERT_PATH.into(),
        )])
    }

    #[test]
    fn opens_encrypts_and_closes_a_connection() {
        let mut cluster = cluster();
        let mut clock = LabTime::default();
        let network = &mut Network::new(&mut cluster, &mut clock, Client(1));
        let mut connections = connections(CMU_PORT);
        connections.open(0, CMU_PORT, network).unwrap();
        assert!(connections.has_unencrypted_session(network.cluster()));

        assert_eq!(
            connections.encrypt(0, None, network),
            Ok(Encryption::MissingFile)
        );
        assert_eq!(
            connections.encrypt(0, Some(b"text"), network),
            Ok(Encryption::NotACertificate)
        );
        let anchor = assets::installed(assets::CUSTOMER_CA).map(str::as_bytes);
        assert_eq!(
            connections.encrypt(0, anchor, network),
            Ok(Encryption::Established)
        );
        assert_eq!(
            connections.encrypt(0, None, network),
            Ok(Encryption::Established),
            "an encrypted session should stay encrypted"
        );

        assert_eq!(
            connections.require_login(0, false, network),
            Err(HsmError::NotLoggedIn)
        );
        assert_eq!(
            connections.read(0, "listUsers", network).map(Hsm::id),
            Ok("hsm-1")
        );

        connections.close(CloseReason::Quit, network);
        assert!(network.cluster().clients().is_empty());
        assert!(!connections.servers()[0].is_connected(network.cluster()));
        assert_eq!(*network.clock, LabTime::from_micros(MICROS_PER_SERVER));
    }

    #[test]
    fn open_distinguishes_a_wrong_port_from_an_unreachable_hsm() {
        let mut cluster = cluster();
        let mut clock = LabTime::default();
        let network = &mut Network::new(&mut cluster, &mut clock, Client(1));
        assert_eq!(
            connections(1).open(0, CMU_PORT, network),
            Err(OpenError::Refused)
        );

        network.cluster_mut().set_fault(IP, Fault::Unreachable);
        assert_eq!(
            connections(CMU_PORT).open(0, CMU_PORT, network),
            Err(OpenError::TimedOut)
        );
    }

    #[test]
    fn lost_connection_stays_closed_and_has_no_latency() {
        let mut cluster = cluster();
        let mut clock = LabTime::default();
        let network = &mut Network::new(&mut cluster, &mut clock, Client(1));
        let mut connections = connections(CMU_PORT);
        connections.open(0, CMU_PORT, network).unwrap();

        network.cluster_mut().set_fault(IP, Fault::Unreachable);
        assert!(connections.latency(0, network) > 0);
        assert_eq!(
            connections.perform(0, &Operation::Logout, network),
            Err(HsmError::SessionLost)
        );

        network.cluster_mut().set_fault(IP, Fault::Slow);
        assert_eq!(connections.latency(0, network), 0);
        assert_eq!(
            connections.read(0, "listUsers", network).map(Hsm::id),
            Err(HsmError::SessionLost)
        );
        assert!(network.cluster().clients().is_empty());
    }
}
