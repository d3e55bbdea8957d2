//! The configuration file of the tool: the HSMs that it asks for the cluster, and the trust anchor
//! (`docs/reference/cloudhsm-cli.md` 2.4).

use dojo_base::saved;
use serde::{Deserialize, Serialize};

use crate::{
    client::{SDK_PORT, Server, is_host},
    inferred,
    inferred::fill,
};

/// The kinds of HSMs that an emulated cluster stands for, that of a new file first. A tool that is configured for
/// another kind reaches none.
const HSM_TYPES: [&str; 2] = ["hsm1", "hsm2m"];

/// What stands for an address in a file that nobody has configured yet.
pub const NO_ADDRESS: &str = "%%HSM_IP_ADDRESS%%";

/// What the file says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    clusters: Vec<Entry>,
    logging: Logging,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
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

/// How the tool writes its log. The lab has none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Logging {
    log_type: String,
    log_file: String,
    log_level: String,
    log_interval: String,
}

impl Config {
    /// Returns the file as `configure-cli` writes it for HSMs at these addresses.
    pub fn new(trust_anchor: &str, log_file: &str, addresses: &[&str]) -> Self {
        let cluster = Cluster {
            hsm_ca_file: trust_anchor.to_owned(),
            servers: hosts(addresses),
        };
        Self {
            clusters: vec![Entry {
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

    /// Reads the file.
    ///
    /// # Errors
    /// What is wrong where the text is not a configuration.
    pub fn read(text: &str) -> Result<Self, saved::Error> {
        saved::read(text)
    }

    /// Returns the text of the file.
    pub fn text(&self) -> String {
        saved::write_indented(self)
    }

    /// Returns the member `servers` for HSMs at these addresses.
    pub fn servers_member(addresses: &[&str]) -> saved::Value {
        saved::write_tree(&hosts(addresses))
    }

    /// Returns the HSMs that the tool asks for the first cluster, and the path of its trust anchor.
    ///
    /// # Errors
    /// What the tool says of a file that it cannot use.
    pub fn servers(self) -> Result<(Vec<Server>, String), String> {
        self.clusters
            .into_iter()
            .next()
            .ok_or_else(|| invalid("clusters", "[]"))?
            .servers()
    }

    /// Returns the HSMs for each cluster.
    pub(super) fn all_servers(self) -> Result<Vec<Vec<Server>>, String> {
        if self.clusters.is_empty() {
            return Err(invalid("clusters", "[]"));
        }
        self.clusters
            .into_iter()
            .map(|entry| Ok(entry.servers()?.0))
            .collect()
    }
}

impl Entry {
    fn servers(self) -> Result<(Vec<Server>, String), String> {
        let Cluster {
            hsm_ca_file: trust_anchor,
            mut servers,
        } = self.cluster;
        if let Some(wrong) = servers.iter().find(|host| !is_host(&host.hostname)) {
            return Err(invalid("hostname", &wrong.hostname));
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

/// Returns what the tool says of a value that it cannot use (`docs/reference/cloudhsm-cli.md` 9).
fn invalid(key: &str, value: &str) -> String {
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

/// Returns the addresses that a configuration file lists; empty where the tool cannot use it.
pub fn configured_hosts(text: &str) -> Vec<String> {
    let servers = Config::read(text)
        .ok()
        .and_then(|config| config.servers().ok());
    servers.map_or_else(Vec::new, |(servers, _)| {
        servers.into_iter().map(|server| server.hostname).collect()
    })
}

/// Returns what the tool says of a file that it cannot read.
pub(super) fn unreadable(path: &str) -> String {
    fill(inferred::CLI_CONFIG_UNREADABLE, &[("path", path)])
}
