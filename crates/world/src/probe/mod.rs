//! Finds out whether the clients on the client instance work, by starting them in a copy of the
//! world.
//!
//! Each client runs its own startup code as the learner's account, with its default configuration
//! file. It then logs in as a throwaway crypto user and uses a throwaway key, so the cluster's own
//! users and keys affect neither the result nor the cost. Scheduled faults are ignored.
//!
//! The review, goals, and the damage comparison all use this probe.

mod sandbox;
mod sdk3;
mod sdk5;

use dojo_cluster::{
    client::{ClientError, ConnectError, ProbeError},
    cloud::{Cluster, ClusterState},
};

use self::sandbox::{Jobs, Sandbox};
pub use crate::client::Component;
use crate::{ClientConfig, ClientEntry, World, client::read_as};

/// What happened when one client was started.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    component: Component,
    problem: Option<Problem>,
}

/// The first thing that stopped a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// The client rejected its configuration file.
    InvalidConfig,
    /// The file at this path is missing, or the learner's account can't read it.
    UnreadableFile(String),
    /// The client couldn't open an encrypted session.
    Connect(ConnectError),
    /// The client couldn't log in as a crypto user.
    LogIn,
    /// The client couldn't create or use a token key.
    UseKey(ClientError),
}

impl Report {
    /// Returns the client that was started.
    pub fn component(&self) -> Component {
        self.component
    }

    /// Returns `true` if the client started and opened its encrypted sessions.
    pub fn connects(&self) -> bool {
        !self.problem().is_some_and(Problem::prevents_connecting)
    }

    /// Returns `true` if the client connected, logged in, and used a key. CMU can't use keys, so it
    /// only has to log in.
    pub fn works(&self) -> bool {
        self.problem.is_none()
    }

    /// Returns what stopped the client, or `None` if it works.
    pub fn problem(&self) -> Option<&Problem> {
        self.problem.as_ref()
    }

    /// Describes the problem in words that follow the component's name, such as ``couldn't read
    /// `client.key` ``. Returns `None` if the client works.
    pub fn reason(&self) -> Option<String> {
        self.problem()
            .map(|problem| problem.describe(self.component.is_sdk_5()))
    }
}

impl Problem {
    pub(crate) fn prevents_connecting(&self) -> bool {
        !matches!(self, Self::LogIn | Self::UseKey(_))
    }

    pub(crate) fn describe(&self, is_sdk_5: bool) -> String {
        match self {
            Self::UnreadableFile(path) => return format!("couldn't read `{path}`"),
            Self::InvalidConfig => "rejected its configuration file",
            Self::Connect(ConnectError::Unreachable) if is_sdk_5 => {
                "reached none of the HSMs in its configuration: `Failed to initialize hsm1 context`"
            }
            Self::Connect(ConnectError::Unreachable) => {
                "couldn't reach an HSM in its configuration"
            }
            Self::Connect(ConnectError::WrongTrustAnchor) => {
                "couldn't verify the HSMs, because its trust anchor is missing or wrong"
            }
            Self::Connect(ConnectError::ClientCertificateRejected) if is_sdk_5 => {
                "had no valid certificate and key for mutual TLS: `HSM is disconnected`"
            }
            Self::Connect(ConnectError::ClientCertificateRejected) => {
                "was rejected, because Client SDK 3 doesn't support mutual TLS"
            }
            Self::UseKey(ClientError::KeyUnavailable) => {
                "failed the key availability check: `the key must be available on at least 2 HSMs`"
            }
            Self::LogIn | Self::UseKey(_) => "was rejected by an HSM",
        }
        .to_owned()
    }
}

impl From<ProbeError> for Problem {
    fn from(error: ProbeError) -> Self {
        match error {
            ProbeError::Connect(error) => Self::Connect(error),
            ProbeError::LogIn => Self::LogIn,
            ProbeError::UseKey(error) => Self::UseKey(error),
        }
    }
}

/// Tests each installed client that's configured for `cluster`, which must be one of the clusters
/// in `world`. Returns no reports if the cluster isn't active or has no HSMs.
///
/// A client whose configuration file is missing or malformed isn't configured for any cluster.
pub fn run(world: &World, cluster: &Cluster) -> Vec<Report> {
    clients(world, cluster, Component::ALL)
        .iter()
        .map(|client| Report {
            component: client.component,
            problem: client.start(&[]).err(),
        })
        .collect()
}

/// An installed client that's configured for the cluster being tested.
pub(crate) struct Client<'w> {
    pub component: Component,
    pub world: &'w World,
    pub cluster: &'w Cluster,
    config: ClientConfig,
    /// The index of the cluster's entry in `config`.
    position: usize,
    jobs: Jobs,
}

/// Returns each of the `components` that [`run`] would test.
pub(crate) fn clients<'w>(
    world: &'w World,
    cluster: &'w Cluster,
    components: &[Component],
) -> Vec<Client<'w>> {
    if cluster.state() != ClusterState::Active || cluster.nodes().is_empty() {
        return Vec::new();
    }
    configured_clients(world, cluster, components)
}

/// Like [`clients`], but also for a cluster that isn't active yet, where a client can only connect.
pub(crate) fn configured_clients<'w>(
    world: &'w World,
    cluster: &'w Cluster,
    components: &[Component],
) -> Vec<Client<'w>> {
    let with_entry = |&component| {
        let config = ClientConfig::read(&world.instance, component);
        Some(Client {
            component,
            world,
            cluster,
            position: config.position_of(world, cluster)?,
            config,
            jobs: Jobs::default(),
        })
    };
    components
        .iter()
        .filter_map(with_entry)
        .filter(|client| {
            !client.entry().servers().is_empty() && client.component.is_installed(world)
        })
        .collect()
}

impl Client<'_> {
    pub(crate) fn entry(&self) -> &ClientEntry {
        &self.config.entries()[self.position]
    }

    /// Tests the client while the HSMs at the IP addresses in `offline` are down.
    pub(crate) fn start(&self, offline: &[&str]) -> Result<(), Problem> {
        let sandbox = Sandbox::new(self, offline);
        match self.component {
            Component::Cli | Component::OpensslProvider | Component::OpensslEngine => {
                sdk5::cli(sandbox)
            }
            Component::Pkcs11 => sdk5::pkcs11(sandbox),
            Component::Cmu => sdk3::cmu(sandbox),
            Component::Daemon => sdk3::daemon(sandbox),
        }
    }

    fn config_path(&self) -> &'static str {
        self.component.config_path(self.world.instance.flavour)
    }

    fn read(&self, path: &str) -> Option<Vec<u8>> {
        let machine = &self.world.instance;
        read_as(machine, path, &machine.user).map(<[u8]>::to_vec)
    }
}
