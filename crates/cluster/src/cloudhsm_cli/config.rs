//! The `cloudhsm-cli.cfg` file, which lists each cluster's HSM addresses and trust anchor
//! (`docs/reference/cloudhsm-cli.md` §2.4).

use dojo_base::saved;
use serde::{Deserialize, Serialize};

use crate::{
    client::{SDK_PORT, Server, is_valid_host},
    inferred,
    inferred::fill,
};

/// The HSM types that a configuration file can specify for a simulated cluster. New files use
/// `hsm1`. If a file specifies an unlisted type, the tool finds no HSMs.
const HSM_TYPES: [&str; 2] = ["hsm1", "hsm2m"];

/// The placeholder for an HSM's IP address in a newly installed configuration file.
pub const ADDRESS_PLACEHOLDER: &str = "%%HSM_IP_ADDRESS%%";

/// The contents of CloudHSM CLI's JSON configuration file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    clusters: Vec<ClusterEntry>,
    logging: Logging,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct ClusterEntry {
    r#type: String,
    cluster: Cluster,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Cluster {
    hsm_ca_file: String,
    servers: Vec<Host>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Host {
    hostname: String,
    port: u16,
    enable: bool,
}

/// Where the tool's log goes and how much it includes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Logging {
    pub log_type: String,
    pub log_file: String,
    pub log_level: String,
    pub log_interval: String,
}

impl Config {
    /// Creates the configuration that `configure-cli` would write for one cluster with HSMs at
    /// `addresses`.
    pub fn new(trust_anchor: &str, log_file: &str, addresses: &[&str]) -> Self {
        let cluster = Cluster {
            hsm_ca_file: trust_anchor.to_owned(),
            servers: hosts(addresses),
        };
        Self {
            clusters: vec![ClusterEntry {
                r#type: HSM_TYPES[0].to_owned(),
                cluster,
            }],
            logging: Logging {
                log_type: "file".to_owned(),
                log_file: log_file.to_owned(),
                log_level: "info".to_owned(),
                log_interval: "daily".to_owned(),
            },
        }
    }

    /// Parses the text of a configuration file.
    ///
    /// # Errors
    ///
    /// Returns an error if `text` isn't valid JSON or doesn't have the expected fields.
    pub fn parse(text: &str) -> Result<Self, saved::Error> {
        saved::read(text)
    }

    /// Formats the configuration as indented JSON, ready to write to the file.
    pub fn to_json(&self) -> String {
        saved::write_pretty(self)
    }

    /// Returns the JSON value of a cluster's `servers` field for HSMs at `addresses`.
    pub fn servers_json(addresses: &[&str]) -> saved::Value {
        saved::to_value(&hosts(addresses))
    }

    /// Returns the first cluster's enabled servers and the path of its trust anchor.
    ///
    /// # Errors
    ///
    /// Returns the tool's error message if there are no clusters or a hostname is invalid.
    pub fn servers(self) -> Result<(Vec<Server>, String), String> {
        self.clusters
            .into_iter()
            .next()
            .ok_or_else(|| invalid_value("clusters", "[]"))?
            .servers()
    }

    /// Iterates over each valid cluster's enabled servers and the path of its trust anchor.
    pub fn entries(self) -> impl Iterator<Item = (Vec<Server>, String)> {
        self.clusters
            .into_iter()
            .filter_map(|entry| entry.servers().ok())
    }

    /// Returns each cluster's enabled servers.
    ///
    /// # Errors
    ///
    /// Returns the tool's error message if there are no clusters or a hostname is invalid.
    pub fn all_servers(self) -> Result<Vec<Vec<Server>>, String> {
        if self.clusters.is_empty() {
            return Err(invalid_value("clusters", "[]"));
        }
        self.clusters
            .into_iter()
            .map(|entry| Ok(entry.servers()?.0))
            .collect()
    }
}

impl ClusterEntry {
    fn servers(self) -> Result<(Vec<Server>, String), String> {
        let Cluster {
            hsm_ca_file: trust_anchor,
            mut servers,
        } = self.cluster;
        if let Some(host) = servers.iter().find(|host| !is_valid_host(&host.hostname)) {
            return Err(invalid_value("hostname", &host.hostname));
        }

        servers.retain(|host| host.enable && HSM_TYPES.contains(&self.r#type.as_str()));
        let server = |host: Host| {
            Server::new(
                host.hostname.clone(),
                host.hostname,
                host.port,
                trust_anchor.clone(),
            )
        };
        Ok((servers.into_iter().map(server).collect(), trust_anchor))
    }
}

/// Formats the error for a bad configuration value (`docs/reference/cloudhsm-cli.md` §9).
fn invalid_value(key: &str, value: &str) -> String {
    fill(
        "Config key {key} has invalid value {value}",
        &[("key", key), ("value", value)],
    )
}

fn hosts(addresses: &[&str]) -> Vec<Host> {
    let host = |address: &&str| Host {
        hostname: (*address).to_owned(),
        port: SDK_PORT,
        enable: true,
    };
    addresses.iter().map(host).collect()
}

/// Parses `text` as a configuration file and returns the addresses of its first cluster's enabled
/// servers. The list is empty if the file is invalid.
pub fn configured_hosts(text: &str) -> Vec<String> {
    let Ok(config) = Config::parse(text) else {
        return Vec::new();
    };
    let (servers, _) = config.servers().unwrap_or_default();
    servers.into_iter().map(|server| server.hostname).collect()
}

/// Formats the error for a configuration file that's missing or can't be parsed.
pub(super) fn unreadable_message(path: &str) -> String {
    fill(inferred::CLI_CONFIG_UNREADABLE, &[("path", path)])
}
