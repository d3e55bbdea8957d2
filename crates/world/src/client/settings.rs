//! Reads a client's configuration file with the client's own parser.

use dojo_base::saved;
use dojo_cluster::{
    client::{SDK_PORT, Server},
    cloud::{Cluster, ClusterState},
    cloudhsm_cli::{ADDRESS_PLACEHOLDER, ClusterConfig, Config},
    cmu,
};
use dojo_machine::Machine;

use super::{ClientPaths, Component, daemon};
use crate::World;

/// The contents of a client's configuration file, regardless of who has permission to read it.
#[derive(Clone, Debug, Default)]
pub struct ClientConfig {
    entries: Vec<ClientEntry>,
    is_malformed: bool,
}

/// A client's settings for one cluster.
#[derive(Clone, Debug)]
pub struct ClientEntry {
    servers: Vec<Server>,
    settings: ClusterConfig,
}

impl ClientConfig {
    /// Reads the file that `component` uses by default. A missing file has no entries.
    pub fn read(machine: &Machine, component: Component) -> Self {
        let path = component.config_path(machine.flavour);
        let Some(text) = machine.read_file(path).map(String::from_utf8_lossy) else {
            return Self::default();
        };
        let servers = match component {
            Component::Cli
            | Component::Pkcs11
            | Component::OpensslProvider
            | Component::OpensslEngine => return Self::read_sdk_5(machine, path),
            Component::Cmu => cmu::parse_config(&text).unwrap_or_default(),
            Component::Daemon => {
                let host = daemon::configured_host(machine);
                let trust_anchor = machine.flavour.customer_ca().to_owned();
                vec![Server::new(host.clone(), host, SDK_PORT, trust_anchor)]
            }
        };
        let Some(first) = servers.first().filter(|server| !server.hostname.is_empty()) else {
            return Self {
                entries: Vec::new(),
                is_malformed: saved::parse(&text).is_err(),
            };
        };
        let mut settings = ClusterConfig::default();
        settings.trust_anchor.clone_from(&first.owner_cert_path);
        Self {
            entries: vec![ClientEntry { servers, settings }],
            is_malformed: false,
        }
    }

    /// Reads the Client SDK 5 configuration file at `path`.
    pub(crate) fn read_sdk_5(machine: &Machine, path: &str) -> Self {
        let Some(text) = machine.read_file(path).map(String::from_utf8_lossy) else {
            return Self::default();
        };
        let json = saved::parse(&text).unwrap_or_default();
        let server_lists = saved::try_from_value::<Config>(&json).map(Config::all_servers);
        let (server_lists, is_malformed) = match server_lists {
            Some(Ok(lists)) => (lists, false),
            Some(Err(_)) => (Vec::new(), !text.contains(ADDRESS_PLACEHOLDER)),
            None => (Vec::new(), true),
        };

        let mut server_lists = server_lists.into_iter();
        let clusters = json["clusters"].as_array().into_iter().flatten();
        let entries = clusters.map(|entry| ClientEntry {
            servers: server_lists.next().unwrap_or_default(),
            settings: ClusterConfig::new(&entry["cluster"]),
        });
        Self {
            entries: entries.collect(),
            is_malformed,
        }
    }

    /// Returns `true` if the file exists but is invalid. A newly installed file isn't malformed.
    pub fn is_malformed(&self) -> bool {
        self.is_malformed
    }

    /// Returns the settings for each cluster, in the file's order.
    pub fn entries(&self) -> &[ClientEntry] {
        &self.entries
    }

    /// Returns the entry that lists one of `cluster`'s HSMs, or else the first one that doesn't
    /// belong to another cluster. That one can be out of date or have no servers yet.
    pub fn entry_for(&self, world: &World, cluster: &Cluster) -> Option<&ClientEntry> {
        self.entries.get(self.position_of(world, cluster)?)
    }

    /// Returns the index of [`Self::entry_for`].
    pub(crate) fn position_of(&self, world: &World, cluster: &Cluster) -> Option<usize> {
        let entries = || self.entries.iter();
        entries()
            .position(|entry| entry.lists_an_hsm_of(cluster))
            .or_else(|| entries().position(|entry| !entry.is_for_another_cluster(world, cluster)))
    }
}

impl ClientEntry {
    /// Returns the enabled HSMs. There are none if the client hasn't been configured.
    pub fn servers(&self) -> &[Server] {
        &self.servers
    }

    /// Returns the `cluster_id` setting, which only some ways of configuring a client write.
    pub fn cluster_id(&self) -> Option<&str> {
        Some(self.settings.id.as_str()).filter(|id| !id.is_empty())
    }

    /// Returns the path of the cluster's CA certificate.
    pub fn trust_anchor_path(&self) -> &str {
        &self.settings.trust_anchor
    }

    /// Returns the paths of the mutual TLS certificate and private key, if either is set.
    pub fn client_files(&self) -> Option<&[String; 2]> {
        self.settings.client_files.as_ref()
    }

    /// Iterates over the paths of the trust anchor and any mutual TLS files.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        let client_files = self.client_files().into_iter().flatten();
        [self.trust_anchor_path()]
            .into_iter()
            .chain(client_files.map(String::as_str))
    }

    /// Returns `true` if `user` can read both of the mutual TLS files.
    pub(crate) fn can_read_client_files(&self, machine: &Machine, user: &str) -> bool {
        self.client_files().is_some_and(|paths| {
            paths
                .iter()
                .all(|path| read_as(machine, path, user).is_some())
        })
    }

    /// Returns `true` if any account on `machine` can read the mutual TLS private key.
    pub(crate) fn is_client_key_exposed(&self, machine: &Machine) -> bool {
        self.client_files()
            .is_some_and(|[_, key]| read_as(machine, key, "nobody").is_some())
    }

    /// Returns `true` if Client SDK 5's key availability check is turned off.
    pub(crate) fn skips_availability_check(&self) -> bool {
        self.settings.skip_availability_check
    }

    /// Returns `true` if CloudHSM CLI's option for ECDSA with a weak hash function is on.
    pub(crate) fn allows_weak_hashes(&self) -> bool {
        self.settings.allow_weak_hashes
    }

    /// Returns `true` if at least one of `cluster`'s HSMs is listed, on any port.
    pub(crate) fn lists_an_hsm_of(&self, cluster: &Cluster) -> bool {
        cluster.nodes().iter().any(|node| self.lists(&node.eni_ip))
    }

    /// Returns `true` if all of `cluster`'s HSMs are listed, on any port.
    pub(crate) fn lists_every_hsm_of(&self, cluster: &Cluster) -> bool {
        cluster.nodes().iter().all(|node| self.lists(&node.eni_ip))
    }

    fn lists(&self, address: &str) -> bool {
        self.servers.iter().any(|server| server.hostname == address)
    }

    /// Decides by the listed HSMs, or by the cluster ID if none of them exists anymore. Without
    /// either, the entry may be waiting for a paused cluster.
    fn is_for_another_cluster(&self, world: &World, cluster: &Cluster) -> bool {
        let others = || {
            world
                .cluster
                .all()
                .filter(|other| other.id() != cluster.id())
        };
        let is_paused =
            |other: &Cluster| other.state() == ClusterState::Active && other.nodes().is_empty();
        if others().any(|other| self.lists_an_hsm_of(other)) {
            return true;
        }
        match self.cluster_id() {
            Some(id) => id != cluster.id(),
            None => !self.servers.is_empty() && others().any(is_paused),
        }
    }
}

/// Reads a file as a client would if `user` started it in the learner's home directory.
pub(crate) fn read_as<'m>(machine: &'m Machine, path: &str, user: &str) -> Option<&'m [u8]> {
    let files = &machine.files;
    files
        .read(&files.style().resolve(&machine.home, path), user)
        .ok()
}
