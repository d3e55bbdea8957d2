//! A client's session on a whole cluster: connecting, logging in, and sending operations.

use std::collections::BTreeMap;

use dojo_base::{
    console::Console,
    event::{Clue, EventOrigin, HsmChange, ToolEvent},
    reason::Reason,
};

use super::{
    Connections, Encryption, Network, SDK_PORT, Server, key_event,
    responses::{Responses, all_succeeded},
};
use crate::{
    cloud::Cluster,
    hsm::{CloseReason, Hsm, HsmError, HsmType, MtlsOperation, Operation, Proof, User, UserType},
    secret::Secret,
};

/// The client configuration settings that turn off safety checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClientOptions {
    /// Whether token keys can be created and used even if only one HSM has them.
    pub skip_availability_check: bool,
    /// Whether ECDSA can use a hash function that's weaker than the signing key.
    pub allow_weak_hashes: bool,
}

/// A Client SDK 5 client, which presents a whole cluster to an application as a single HSM.
///
/// It borrows all of its state from the calling tool, so create a new one whenever it's needed.
pub struct ClusterClient<'a> {
    /// The client's sessions, one for each HSM.
    pub connections: &'a mut Connections,
    /// Access to the cluster and the simulated clock.
    pub network: Network<'a>,
    /// Which safety checks are disabled in the client's configuration file.
    pub options: ClientOptions,
    /// The program name to report in events.
    pub program: &'static str,
    /// Whether the program was started to run a single command, rather than interactively.
    pub single_command: bool,
    /// The console that receives an event for each key operation and approval.
    pub console: &'a mut Console,
}

/// Why [`ClusterClient::connect`] couldn't connect to the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConnectError {
    /// None of the configured HSMs responds.
    Unreachable,
    /// The configured CA certificate doesn't match the cluster's trust anchor.
    WrongTrustAnchor,
    /// An HSM requires mutual TLS and doesn't accept the client's certificate.
    ClientCertificateRejected,
}

impl ConnectError {
    /// Returns the reason that CloudHSM CLI gives in its event for this error.
    pub(crate) const fn reason(self) -> Reason {
        match self {
            Self::Unreachable => Reason::NoHsm,
            Self::WrongTrustAnchor => Reason::WrongCertificate,
            Self::ClientCertificateRejected => Reason::NotMutual,
        }
    }

    /// Returns the error that `event` reports, if it's CloudHSM CLI's failure to connect.
    pub fn from_event(event: &ToolEvent) -> Option<Self> {
        let ToolEvent::CommandRejected(rejection) = event else {
            return None;
        };
        [
            Self::Unreachable,
            Self::WrongTrustAnchor,
            Self::ClientCertificateRejected,
        ]
        .into_iter()
        .find(|error| error.reason() == rejection.reason)
    }
}

/// The second-factor signatures for a login, by server index.
pub type SecondFactors = BTreeMap<usize, Proof>;

/// The credentials for [`ClusterClient::log_in`].
pub struct Login<'a> {
    /// The role to log in as, which must match the user's type on the HSM.
    pub user_type: UserType,
    /// The username, as the user typed it.
    pub name: &'a str,
    /// The salted digest of the password.
    pub password: &'a Secret,
    /// The second-factor signatures. Empty for a user without two-factor authentication.
    pub factors: &'a SecondFactors,
}

/// Describes a failed login for a rejection that might not name the user.
pub(crate) fn login_clue(
    user_type: UserType,
    name: &str,
    password: &Secret,
    cluster: &Cluster,
) -> Clue {
    Clue::Login {
        user_type: crate::hsm_text::user_type_name(user_type),
        user: name.to_owned(),
        right_password: cluster
            .nodes()
            .iter()
            .filter_map(|node| node.hsm().user(user_type, name))
            .any(|user| user.has_password(password)),
    }
}

impl Login<'_> {
    fn operation(&self, server: usize) -> Operation<'_> {
        Operation::Login {
            user_type: self.user_type,
            name: self.name,
            password: self.password,
            second_factor: self.factors.get(&server),
        }
    }
}

/// Why [`ClusterClient::log_in`] failed.
///
/// The simulator identifies a missing second factor or a lockout so that lessons can react to it.
/// A real client sees both as an ordinary [`HsmError::LoginFailure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoginError {
    /// A user is already logged in and must log out first.
    AlreadyLoggedIn,
    /// The user exists on only some of the HSMs.
    Inconsistent,
    /// An HSM rejected the login.
    Rejected(HsmError),
    /// The password is correct, but the user also needs a second factor.
    SecondFactorMissing,
    /// The HSM that checked the password has locked the user out.
    LockedOut {
        /// The HSM's error for this login attempt.
        error: HsmError,
        /// `true` if no HSM had locked the user out before this attempt.
        is_new: bool,
        /// `true` if the password was correct but the second factor was missing.
        lacks_factor: bool,
    },
}

impl Connections {
    /// Returns the HSM that the server at `index` points to, or `None` if no HSM has that address.
    pub fn hsm<'c>(&self, index: usize, cluster: &'c Cluster) -> Option<&'c Hsm> {
        cluster.hsm_at(&self.servers()[index].hostname)
    }

    /// Returns the type of the connected HSMs, or the default type if none is connected.
    pub fn hsm_type(&self, cluster: &Cluster) -> HsmType {
        self.connected()
            .into_iter()
            .find_map(|index| self.hsm(index, cluster))
            .map_or_else(HsmType::default, |hsm| hsm.policy().hsm_type)
    }

    /// Returns the logged-in user from the first server that has one.
    pub fn user<'c>(&self, cluster: &'c Cluster) -> Option<&'c User> {
        self.servers()
            .iter()
            .find_map(|server| server.logged_in(cluster))
    }

    /// Checks, without contacting an HSM, that a crypto user is logged in. If `allow_admin` is set,
    /// an admin is accepted too.
    ///
    /// # Errors
    /// Returns [`HsmError::NotLoggedIn`] if no one is logged in, or [`HsmError::NotPermitted`] if
    /// the logged-in user has the wrong role.
    pub(crate) fn require_user(
        &self,
        allow_admin: bool,
        cluster: &Cluster,
    ) -> Result<(), HsmError> {
        let user = self.user(cluster).ok_or(HsmError::NotLoggedIn)?;
        if allow_admin || !user.user_type().is_officer() {
            Ok(())
        } else {
            Err(HsmError::NotPermitted)
        }
    }

    /// Returns `true` if every connected HSM has the user `name`, or if none does.
    pub(crate) fn is_user_consistent(
        &self,
        user_type: UserType,
        name: &str,
        cluster: &Cluster,
    ) -> bool {
        let servers = self.connected();
        let has_user = |index: &&usize| {
            self.hsm(**index, cluster)
                .is_some_and(|hsm| hsm.user(user_type, name).is_some())
        };
        let count = servers.iter().filter(has_user).count();
        count == 0 || count == servers.len()
    }

    /// Creates a connection list for every HSM in `cluster`, without opening any sessions. Client
    /// SDK 5 uses all of a cluster's HSMs, even those that its configuration file doesn't list.
    pub fn for_cluster(cluster: &Cluster) -> Self {
        let server = |ip: &String| Server::new(ip.clone(), ip.clone(), SDK_PORT, String::new());
        Self::new(
            cluster
                .nodes()
                .iter()
                .map(|node| server(&node.eni_ip))
                .collect(),
        )
    }

    /// Opens a session on the server at `index` and encrypts it. If only the encryption fails, the
    /// session stays open.
    fn open_encrypted(
        &mut self,
        index: usize,
        trust_anchor: &[u8],
        issuers: &[String],
        network: &mut Network,
    ) -> Result<(), ConnectError> {
        self.open(index, SDK_PORT, network)
            .map_err(|_| ConnectError::Unreachable)?;
        for issuer in issuers {
            // Ignore errors. An HSM that lacks this trust anchor treats the client as having no
            // certificate, and `encrypt` fails below if that HSM requires one.
            _ = self.perform(
                index,
                &Operation::Mtls(MtlsOperation::Present(issuer)),
                network,
            );
        }
        match self.encrypt(index, Some(trust_anchor), network) {
            Ok(Encryption::Established) => Ok(()),
            Ok(_) => Err(ConnectError::WrongTrustAnchor),
            Err(_) => Err(ConnectError::ClientCertificateRejected),
        }
    }
}

impl ClusterClient<'_> {
    /// Uses the configured servers to discover the cluster, then opens an encrypted session on each
    /// of its HSMs.
    ///
    /// `trust_anchor` is the contents of the configured CA certificate file. `issuers` are the
    /// mutual TLS trust anchors that issued the client's certificate, in PEM format.
    ///
    /// # Errors
    /// Fails if no HSM responds, or if an encrypted session can't be established with a responding
    /// HSM. No session stays open after an error.
    pub fn connect(&mut self, trust_anchor: &[u8], issuers: &[String]) -> Result<(), ConnectError> {
        let Self {
            connections,
            network,
            ..
        } = self;
        network.select(connections);

        let is_reachable =
            (0..connections.len()).any(|index| connections.open(index, SDK_PORT, network).is_ok());
        connections.close(CloseReason::Quit, network);
        **connections = if is_reachable {
            Connections::for_cluster(network.cluster())
        } else {
            Connections::default()
        };

        let mut failure = None;
        for index in 0..connections.len() {
            match connections.open_encrypted(index, trust_anchor, issuers, network) {
                Ok(()) | Err(ConnectError::Unreachable) => {}
                Err(error) => failure = Some(error),
            }
        }
        if failure.is_none() && connections.connected().is_empty() {
            failure = Some(ConnectError::Unreachable);
        }

        let Some(failure) = failure else {
            return Ok(());
        };
        connections.close(CloseReason::Quit, network);
        Err(failure)
    }

    /// Catches up with changes to the cluster, as a long-running application does in the
    /// background. It drops the HSMs that are gone or unreachable, and connects to those that are
    /// new or reachable again, using `login` if there is one.
    ///
    /// The HSMs at the addresses in `skipped` are left alone. An HSM that rejects the client is
    /// added to that list, because retrying a login would lock the user out. An HSM that fails only
    /// because of an injected fault is tried again next time.
    pub fn reconnect(
        &mut self,
        trust_anchor: &[u8],
        issuers: &[String],
        login: Option<&Login>,
        skipped: &mut Vec<String>,
    ) {
        let Self {
            connections,
            network,
            ..
        } = self;
        let mut current = Connections::for_cluster(network.cluster());
        current.take_live_sessions(connections, network);
        **connections = current;

        for index in 0..connections.len() {
            let server = &connections.servers()[index];
            if server.session().is_some() || skipped.contains(&server.hostname) {
                continue;
            }
            let has_planned_fault = network.cluster().nodes()[index].faults().has_scheduled();
            let opened = connections.open_encrypted(index, trust_anchor, issuers, network);
            let is_rejected = match (opened, login) {
                (Err(error), _) => error != ConnectError::Unreachable,
                (Ok(()), None) => continue,
                (Ok(()), Some(login)) => {
                    match connections.perform(index, &login.operation(index), network) {
                        Ok(_) => continue,
                        Err(HsmError::SessionLost) => false,
                        Err(error) => error == HsmError::LoginFailure || !has_planned_fault,
                    }
                }
            };
            connections.close_one(index, network);
            if is_rejected {
                skipped.push(connections.servers()[index].hostname.clone());
            }
        }
    }

    /// Logs a user in on every HSM.
    ///
    /// The password is checked on a single HSM first, so a wrong password counts against that HSM
    /// only. The `attempts` counter, which the client keeps between logins, picks that HSM in
    /// round-robin order (`docs/reference/cloudhsm-cli.md` §6.4).
    ///
    /// # Errors
    /// Fails if a user is already logged in, the user exists on only some HSMs, or any HSM rejects
    /// the login. In the last case, the login is undone on the other HSMs.
    pub fn log_in(&mut self, login: &Login, attempts: &mut usize) -> Result<(), LoginError> {
        let Login {
            user_type,
            name,
            password,
            factors,
        } = *login;
        if self.connections.user(self.network.cluster()).is_some() {
            return Err(LoginError::AlreadyLoggedIn);
        }
        if !self
            .connections
            .is_user_consistent(user_type, name, self.network.cluster())
        {
            return Err(LoginError::Inconsistent);
        }

        let mut others = self.connections.connected();
        if others.is_empty() {
            return Err(LoginError::Rejected(HsmError::SessionLost));
        }
        let was_locked = others
            .iter()
            .any(|index| self.user_matches(*index, login, Hsm::is_locked));
        let first = others.remove(*attempts % others.len());
        *attempts = attempts.wrapping_add(1);

        let operation = |index| login.operation(index);
        let mut outcome = all_succeeded(&self.perform_on(&[first], &operation(first)));
        let is_locked = outcome.is_err() && self.user_matches(first, login, Hsm::is_locked);
        if outcome.is_ok() && !others.is_empty() {
            outcome = if factors.is_empty() {
                all_succeeded(&self.perform_on(&others, &operation(first)))
            } else {
                // Each HSM issued its own challenge, so each one needs a different signature.
                others.into_iter().try_for_each(|index| {
                    all_succeeded(&self.perform_on(&[index], &operation(index)))
                })
            };
            if outcome.is_err() {
                _ = self.log_out();
            }
        }

        let Err(error) = outcome else { return Ok(()) };

        // A client doesn't reveal whether the username or the password was wrong.
        let reported_error = if error == HsmError::NoSuchUser {
            HsmError::LoginFailure
        } else {
            error
        };
        let needs_factor =
            |_: &Hsm, user: &User| user.has_two_factor() && user.has_password(password);
        let lacks_factor = error == HsmError::LoginFailure
            && factors.is_empty()
            && !was_locked
            && self.user_matches(first, login, needs_factor);
        if is_locked {
            Err(LoginError::LockedOut {
                error: reported_error,
                is_new: !was_locked,
                lacks_factor,
            })
        } else if lacks_factor {
            Err(LoginError::SecondFactorMissing)
        } else {
            Err(LoginError::Rejected(reported_error))
        }
    }

    fn user_matches(
        &self,
        server: usize,
        login: &Login,
        predicate: impl FnOnce(&Hsm, &User) -> bool,
    ) -> bool {
        let hsm = self.connections.hsm(server, self.network.cluster());
        hsm.is_some_and(|hsm| {
            hsm.user(login.user_type, login.name)
                .is_some_and(|user| predicate(hsm, user))
        })
    }

    /// Logs out on every HSM.
    ///
    /// # Errors
    /// Returns the first error from any HSM.
    pub fn log_out(&mut self) -> Result<(), HsmError> {
        all_succeeded(&self.perform_on(&self.connections.connected(), &Operation::Logout))
    }

    /// Checks which HSMs can serve a read-only command and returns their server indexes.
    ///
    /// `command` is the name that scheduled faults are matched against, such as `listUsers`. Pass
    /// an empty string if no command-specific fault should apply.
    ///
    /// # Errors
    /// Fails if an HSM rejects the command or none responds.
    pub fn read(&mut self, command: &str) -> Result<Vec<usize>, HsmError> {
        let errors = self.connections.read_all(command, &mut self.network);
        let responding = self.connections.connected();
        match errors
            .into_iter()
            .find(|error| *error != HsmError::SessionLost)
        {
            Some(error) => Err(error),
            None if responding.is_empty() => Err(HsmError::SessionLost),
            None => Ok(responding),
        }
    }

    /// Performs an operation on several servers in parallel and returns their responses in the same
    /// order.
    pub fn perform_on(&mut self, servers: &[usize], operation: &Operation) -> Responses {
        // Build the events first, because they describe the key as it was before the operation.
        let events: Vec<_> = servers
            .iter()
            .map(|index| self.event(*index, operation))
            .collect();
        let responses = self
            .connections
            .perform_on(servers, operation, &mut self.network);

        for (event, response) in events.into_iter().zip(&responses) {
            if let (Some(event), Ok(_)) = (event, response) {
                self.console.report(event);
            }
        }
        responses
    }

    /// Returns the program, user, and HSM to record in events from the server at `index`.
    pub fn origin(&self, index: usize) -> EventOrigin {
        let server = &self.connections.servers()[index];
        let username = server
            .logged_in(self.network.cluster())
            .map_or("", User::name)
            .to_owned();
        EventOrigin {
            program: self.program,
            by: username,
            address: server.hostname.clone(),
            alone: false,
            single: self.single_command,
        }
    }

    /// Returns the event to report if `operation` succeeds on the server at `index`.
    fn event(&self, index: usize, operation: &Operation) -> Option<ToolEvent> {
        match *operation {
            Operation::Key(operation) => key_event(
                operation,
                self.connections.hsm(index, self.network.cluster())?,
                &self.origin(index),
            ),
            Operation::ApproveToken { approvals, .. } => Some(ToolEvent::Changed(
                HsmChange::TokenApproved {
                    approvals: approvals.len(),
                },
                self.origin(index),
            )),
            _ => None,
        }
    }
}
