//! Client SDK 3, whose applications reach the cluster through the client daemon
//! (`docs/reference/kmu.md` §2 and 6).
//!
//! Unlike Client SDK 5, the daemon picks up new HSMs while an application is running, has no key
//! availability check, and reports each HSM's result separately. A key operation succeeds if it
//! succeeds on any HSM.

mod key_use;

use dojo_base::console::Console;

use super::{
    ClientOptions, ClusterClient, Connections, Network, SDK_PORT, Server, ServerResults,
    all_succeeded, assign_key_handles, key_event,
};
use crate::{
    hsm::{
        Change, CloseReason, Hsm, HsmError, Key, KeyOperation, Operation, SessionHandle, Source,
        UserType,
    },
    secret::Secret,
};

/// The state of the client daemon on the application's machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DaemonState {
    /// The daemon isn't running.
    Stopped,
    /// The daemon is running, but its configured HSM isn't responding or doesn't match the daemon's
    /// trust anchor.
    Disconnected,
    /// The daemon is running and can reach its configured HSM.
    Connected,
}

/// An operation's per-HSM results, as `(node ID, result)` pairs sorted by node ID.
pub type NodeResults = Vec<(u32, Result<(), HsmError>)>;

/// Why a [`DaemonClient`] (Client SDK 3) request failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DaemonError {
    /// The daemon has stopped or can no longer reach any HSM.
    NotConnected,
    /// The request was rejected, and there are no per-HSM results.
    Rejected(HsmError),
    /// The operation failed. Holds the overall error and each HSM's result.
    Failed(HsmError, NodeResults),
}

/// Which HSMs received a new key or key pair, and whether its creation was rolled back.
pub(crate) struct CreatedKeys {
    /// Each HSM's node ID, paired with the result of storing the keys there.
    pub nodes: NodeResults,
    /// The number of HSMs that should have received the keys.
    pub targets: usize,
    /// Whether the keys were deleted because they reached too few HSMs.
    pub rolled_back: bool,
}

/// A Client SDK 3 client, which reaches every HSM in a cluster through the client daemon.
///
/// This only borrows the application's state, so create one for each call.
pub struct DaemonClient<'a> {
    client: ClusterClient<'a>,
    /// The logged-in user's name and password, which the daemon keeps so that it can log in to HSMs
    /// that join the cluster later.
    credentials: &'a mut Option<(String, Secret)>,
}

impl<'a> DaemonClient<'a> {
    /// Creates a client for the tool named `program`. `single_command` is `true` if the tool was
    /// started to run one command and exit, rather than interactively.
    pub fn new(
        connections: &'a mut Connections,
        credentials: &'a mut Option<(String, Secret)>,
        network: Network<'a>,
        console: &'a mut Console,
        program: &'static str,
        single_command: bool,
    ) -> Self {
        let options = ClientOptions {
            skip_availability_check: true,
            allow_weak_hashes: true,
        };
        Self {
            client: ClusterClient {
                connections,
                network,
                options,
                program,
                single_command,
                console,
            },
            credentials,
        }
    }

    /// Opens or closes sessions to match the daemon's state. A running daemon has a session on
    /// every HSM that responds, and a stopped daemon has none.
    pub fn refresh(&mut self, daemon: DaemonState) {
        let ClusterClient {
            connections,
            network,
            ..
        } = &mut self.client;
        if daemon == DaemonState::Stopped {
            *self.credentials = None;
            connections.close(CloseReason::Lost, network);
            return;
        }

        let server_at = |address: &String| {
            let is_open = |server: &&Server| {
                server.hostname == *address && server.is_connected(network.cluster())
            };
            let open = connections.servers().iter().find(is_open).cloned();
            open.unwrap_or_else(|| {
                Server::new(address.clone(), address.clone(), SDK_PORT, String::new())
            })
        };
        let mut nodes: Vec<_> = network.cluster().nodes().iter().collect();
        nodes.sort_by_key(|node| node.hsm().node_id());
        **connections = Connections::new(
            nodes
                .into_iter()
                .map(|node| server_at(&node.eni_ip))
                .collect(),
        );

        let connected = connections.connected();
        if connected.is_empty() && daemon == DaemonState::Disconnected {
            return;
        }
        let trust_anchor = network.cluster().trust_anchor().to_owned();
        for index in (0..connections.len()).filter(|index| !connected.contains(index)) {
            if connections.open(index, SDK_PORT, network).is_ok()
                && connections
                    .encrypt(index, Some(trust_anchor.as_bytes()), network)
                    .is_ok()
                && let Some((name, password)) = &self.credentials
            {
                // Ignore a failed login here. The next command reports the failure for this HSM.
                _ = connections.perform(
                    index,
                    &login_operation(UserType::Cu, name, password),
                    network,
                );
            }
        }
    }

    /// Logs in to every HSM as a crypto user.
    ///
    /// The password is checked on a single HSM first. That HSM is chosen round-robin using
    /// `attempts`, a counter that the application keeps between logins. HSMs where the user is
    /// missing or locked out are passed over for this check, unless no other HSM is available.
    ///
    /// # Errors
    /// Fails if the first HSM rejects the login or the user isn't a crypto user.
    pub fn log_in(
        &mut self,
        user_type: UserType,
        name: &str,
        password: &Secret,
        attempts: &mut usize,
    ) -> Result<NodeResults, DaemonError> {
        let can_log_in = |index: &usize| {
            self.hsm_and_session(*index).is_ok_and(|(hsm, _)| {
                hsm.user(user_type, name)
                    .is_some_and(|user| !hsm.is_locked(user))
            })
        };
        let mut candidates = self.responding(self.client.connections.connected());
        if candidates.iter().any(can_log_in) {
            candidates.retain(can_log_in);
        }
        if candidates.is_empty() {
            return Err(DaemonError::NotConnected);
        }
        let first = candidates[*attempts % candidates.len()];
        *attempts = attempts.wrapping_add(1);

        let operation = login_operation(user_type, name, password);
        if user_type != UserType::Cu {
            let (_, session) = self.hsm_and_session(first).map_err(DaemonError::Rejected)?;
            let address = self.server(first).hostname.clone();
            let now = *self.client.network.clock;
            self.client
                .network
                .cluster_mut()
                .update_hsm(&address, |hsm| {
                    hsm.record_rejection(now, session, &operation, HsmError::UserTypeDenied);
                });
            return Err(DaemonError::Rejected(HsmError::UserTypeDenied));
        }

        self.perform(first, &operation)
            .map_err(DaemonError::Rejected)?;
        let mut results = vec![(first, Ok(()))];
        for index in self
            .all_servers()
            .into_iter()
            .filter(|index| *index != first)
        {
            // Don't leave the previous user logged in on an HSM that rejects this login.
            if self
                .server(index)
                .logged_in(self.client.network.cluster())
                .is_some()
            {
                _ = self.perform(index, &Operation::Logout);
            }
            results.push((index, self.perform(index, &operation)));
        }
        *self.credentials = Some((name.to_owned(), password.clone()));
        Ok(self.node_results(&results))
    }

    /// Logs out of every HSM.
    ///
    /// # Errors
    /// Fails if the daemon isn't connected or no user is logged in.
    pub fn log_out(&mut self) -> Result<NodeResults, DaemonError> {
        self.require_login()?;
        let results = self.perform_on_all(&Operation::Logout);
        let nodes = self.node_results(&results);
        *self.credentials = None;
        Ok(nodes)
    }

    /// Checks, without contacting an HSM, that a user is logged in.
    ///
    /// # Errors
    /// Fails if the daemon isn't connected or no user is logged in.
    pub fn require_login(&self) -> Result<(), DaemonError> {
        if self.client.connections.connected().is_empty() {
            Err(DaemonError::NotConnected)
        } else if self.credentials.is_none() {
            Err(DaemonError::Rejected(HsmError::NotLoggedIn))
        } else {
            Ok(())
        }
    }

    /// Checks that every responding HSM can serve `command`, a read-only command that needs no
    /// login. Returns the responding HSM with the lowest node ID, along with its IP address.
    ///
    /// # Errors
    /// Fails if an HSM rejects the command or none responds.
    pub(crate) fn read_first_hsm(&mut self, command: &str) -> Result<(&Hsm, &str), DaemonError> {
        self.read(command)?;

        let with_address = |index| {
            let (hsm, _) = self.hsm_and_session(index).ok()?;
            Some((hsm, self.server(index).hostname.as_str()))
        };
        self.client
            .connections
            .connected()
            .into_iter()
            .find_map(with_address)
            .ok_or(DaemonError::NotConnected)
    }

    /// Runs any pending key synchronization, then checks which HSMs can serve `command`, a command
    /// that reads keys.
    ///
    /// # Errors
    /// Fails if no user is logged in, an HSM rejects the command, or none responds.
    pub(crate) fn read_keys(&mut self, command: &str) -> Result<NodeResults, DaemonError> {
        self.require_login()?;
        self.client.network.synchronize_keys();
        let results = self.read(command)?;
        Ok(self.node_results(&results))
    }

    /// Returns the handles of the user's keys that match `filter`, in ascending order, without
    /// contacting an HSM.
    pub(crate) fn key_handles(&self, filter: impl Fn(&Hsm, &Key) -> bool) -> Vec<u32> {
        let mut keys = self.client.connections.keys(self.client.network.cluster());
        keys.retain(|found| {
            self.hsm_and_session(found.servers()[0])
                .is_ok_and(|(hsm, _)| filter(hsm, found.key()))
        });
        keys.iter().map(|found| found.key().handle).collect()
    }

    /// Finds the first HSM with a usable copy of key `handle` and returns the HSM and its copy.
    /// This inspects the simulator's state directly instead of sending a request.
    ///
    /// # Errors
    /// Fails if the key isn't accessible to the user on any HSM.
    pub fn key(&self, handle: u32) -> Result<(&Hsm, &Key), DaemonError> {
        let index = first_success(&self.locate(handle)).map_err(DaemonError::Rejected)?;
        self.copy_on(index, handle).map_err(DaemonError::Rejected)
    }

    /// Checks that key `handle` is on every responding HSM. A session key only has to be on one
    /// HSM.
    ///
    /// # Errors
    /// Fails if the key is missing or inaccessible to the user on an HSM that should have it.
    pub(crate) fn check_key_everywhere(&self, handle: u32) -> Result<NodeResults, DaemonError> {
        let results = self.locate(handle);
        let nodes = self.node_results(&results);
        match first_success(&results)
            .err()
            .or_else(|| first_rejection(&results))
        {
            Some(error) => Err(DaemonError::Failed(error, nodes)),
            None => Ok(nodes),
        }
    }

    /// Returns the server index to use for creating keys. The responding HSM with the highest node
    /// ID is chosen.
    ///
    /// # Errors
    /// Fails if no HSM responds.
    pub(crate) fn key_creator(&self) -> Result<usize, DaemonError> {
        let connections = &self.client.connections;
        let candidates =
            connections.key_creation_order(&connections.connected(), self.client.network.cluster());
        self.responding(candidates)
            .first()
            .copied()
            .ok_or(DaemonError::NotConnected)
    }

    /// Returns the HSM for server `index` and the application's session on it.
    ///
    /// # Errors
    /// Returns [`HsmError::SessionLost`] if the session isn't open.
    pub(crate) fn hsm_and_session(&self, index: usize) -> Result<(&Hsm, SessionHandle), HsmError> {
        self.server(index)
            .hsm_and_session(self.client.network.cluster())
    }

    /// Assigns handles to a new key or key pair, stores it on the server at index `creator`, and
    /// copies token keys to the other HSMs.
    ///
    /// If the keys end up on fewer than `min_copies` HSMs, they're deleted and `rolled_back` is set
    /// in the result. `min_copies` is capped at the number of HSMs that should receive the keys.
    ///
    /// # Errors
    /// Fails if the HSM at `creator` rejects the keys.
    pub(crate) fn create_keys(
        &mut self,
        creator: usize,
        keys: &mut [Key],
        source: Source,
        min_copies: usize,
    ) -> Result<CreatedKeys, HsmError> {
        assign_key_handles(keys, self.client.network.cluster());
        let operation = KeyOperation::Create(keys, source);
        let origin = self.client.origin(creator);
        let event = self
            .hsm_and_session(creator)
            .ok()
            .and_then(|(hsm, _)| key_event(operation, hsm, &origin));
        self.perform(creator, &Operation::Key(operation))?;

        let results = if keys.iter().all(Key::is_token) {
            self.client.connections.distribute_keys(
                keys.iter().map(|key| key.handle),
                creator,
                &mut self.client.network,
            )
        } else {
            vec![(creator, Ok(()))]
        };
        let nodes = self.node_results(&results);
        let copies = results.iter().filter(|(_, result)| result.is_ok()).count();
        let rolled_back = copies < min_copies.min(results.len());
        if rolled_back {
            for key in keys {
                self.perform_on_all(&Operation::Key(KeyOperation::Delete(key.handle)));
            }
        } else if let Some(event) = event {
            self.client.console.report(event);
        }
        Ok(CreatedKeys {
            nodes,
            targets: results.len(),
            rolled_back,
        })
    }

    /// Turns a session key into a token key and copies it to the other HSMs.
    ///
    /// # Errors
    /// Fails if the key doesn't exist or its HSM rejects the change.
    pub(crate) fn persist_key(&mut self, handle: u32) -> Result<NodeResults, DaemonError> {
        let index = first_success(&self.locate(handle)).map_err(DaemonError::Rejected)?;
        let operation = Operation::Key(KeyOperation::Change(handle, &Change::Persist));
        self.perform(index, &operation)
            .map_err(DaemonError::Rejected)?;
        let results =
            self.client
                .connections
                .distribute_keys([handle], index, &mut self.client.network);
        Ok(self.node_results(&results))
    }

    /// Deletes a key from every HSM where the user has access to it.
    ///
    /// # Errors
    /// Returns [`DaemonError::Failed`] if no HSM has the key, or [`DaemonError::Rejected`] if no
    /// HSM deletes it.
    pub fn delete_key(&mut self, handle: u32) -> Result<NodeResults, DaemonError> {
        let mut results = self.locate(handle);
        if first_success(&results) == Err(HsmError::BadObjectHandle) {
            return Err(DaemonError::Failed(
                HsmError::BadObjectHandle,
                self.node_results(&results),
            ));
        }

        let operation = Operation::Key(KeyOperation::Delete(handle));
        for (index, result) in results.iter_mut().filter(|(_, result)| result.is_ok()) {
            *result = all_succeeded(&self.client.perform_on(&[*index], &operation));
        }
        first_success(&results).map_err(DaemonError::Rejected)?;
        Ok(self.node_results(&results))
    }

    /// Builds a [`DaemonError`] that reports `error` as the result from every connected HSM.
    pub(crate) fn rejected_everywhere(&self, error: HsmError) -> DaemonError {
        let results = self
            .client
            .connections
            .connected()
            .into_iter()
            .map(|index| (index, Err(error)))
            .collect();
        DaemonError::Failed(self.reported_error(error), self.node_results(&results))
    }

    /// Checks which HSMs can serve a read-only command. `command` is the name that scheduled faults
    /// are matched against. Fails if any HSM rejects the command or none is connected.
    fn read(&mut self, command: &str) -> Result<ServerResults, DaemonError> {
        let ClusterClient {
            connections,
            network,
            ..
        } = &mut self.client;
        let results: ServerResults = (0..connections.len())
            .map(|index| (index, connections.read(index, command, network).map(drop)))
            .collect();
        if connections.connected().is_empty() {
            return Err(DaemonError::NotConnected);
        }
        match first_rejection(&results) {
            Some(error) => Err(DaemonError::Rejected(error)),
            None => Ok(results),
        }
    }

    /// Checks each server for a copy of key `handle` that's accessible to the user. For a session
    /// key, which exists on only one HSM, the results list only that server.
    fn locate(&self, handle: u32) -> ServerResults {
        let check = |index| {
            self.copy_on(index, handle)
                .map(drop)
                .map_err(|error| self.reported_error(error))
        };
        let results: ServerResults = self
            .all_servers()
            .into_iter()
            .map(|index| (index, check(index)))
            .collect();

        if let Ok(index) = first_success(&results)
            && let Ok((_, key)) = self.copy_on(index, handle)
            && !key.is_token()
        {
            return vec![(index, Ok(()))];
        }
        results
    }

    fn copy_on(&self, index: usize, handle: u32) -> Result<(&Hsm, &Key), HsmError> {
        let (hsm, session) = self.hsm_and_session(index)?;
        Ok((hsm, hsm.usable_key(session, handle)?))
    }

    fn perform(&mut self, index: usize, operation: &Operation) -> Result<(), HsmError> {
        self.client
            .connections
            .perform(index, operation, &mut self.client.network)
            .map(drop)
    }

    fn perform_on_all(&mut self, operation: &Operation) -> ServerResults {
        let servers = self.all_servers();
        let results =
            self.client
                .connections
                .perform_on(&servers, operation, &mut self.client.network);
        results
            .into_iter()
            .map(|result| result.map(drop))
            .enumerate()
            .collect()
    }

    /// Converts server indexes to node IDs, skipping HSMs that no longer exist.
    fn node_results(&self, results: &ServerResults) -> NodeResults {
        let node = |(index, result): &(usize, Result<(), HsmError>)| {
            let hsm = self
                .client
                .connections
                .hsm(*index, self.client.network.cluster())?;
            Some((
                hsm.node_id(),
                result.map_err(|error| self.reported_error(error)),
            ))
        };
        let mut nodes: NodeResults = results.iter().filter_map(node).collect();
        nodes.sort_by_key(|(id, _)| *id);
        nodes
    }

    /// Converts an HSM's error to the error that the daemon reports. If the user is logged in
    /// through the daemon, `NotLoggedIn` means that the HSM rejected the login, so it becomes
    /// `LoginFailure`.
    fn reported_error(&self, error: HsmError) -> HsmError {
        if error == HsmError::NotLoggedIn && self.credentials.is_some() {
            HsmError::LoginFailure
        } else {
            error
        }
    }

    fn responding(&self, mut servers: Vec<usize>) -> Vec<usize> {
        servers.retain(|index| {
            self.client
                .network
                .cluster()
                .is_reachable(&self.server(*index).hostname)
        });
        servers
    }

    fn server(&self, index: usize) -> &Server {
        &self.client.connections.servers()[index]
    }

    fn all_servers(&self) -> Vec<usize> {
        (0..self.client.connections.len()).collect()
    }
}

fn login_operation<'a>(user_type: UserType, name: &'a str, password: &'a Secret) -> Operation<'a> {
    Operation::Login {
        user_type,
        name,
        password,
        second_factor: None,
    }
}

/// Returns the index of the first server that succeeded. If none did, returns the most informative
/// error. A lost session ranks lowest, then a missing key, then any other error.
fn first_success(results: &ServerResults) -> Result<usize, HsmError> {
    if let Some((index, _)) = results.iter().find(|(_, result)| result.is_ok()) {
        return Ok(*index);
    }
    let specific = errors(results)
        .find(|error| !matches!(error, HsmError::SessionLost | HsmError::BadObjectHandle));
    Err(specific
        .or_else(|| first_rejection(results))
        .unwrap_or(HsmError::SessionLost))
}

/// Returns the first error from an HSM that's still reachable.
fn first_rejection(results: &ServerResults) -> Option<HsmError> {
    errors(results).find(|error| *error != HsmError::SessionLost)
}

fn errors(results: &ServerResults) -> impl Iterator<Item = HsmError> {
    results.iter().filter_map(|(_, result)| result.err())
}
