//! A Client SDK 3 daemon that a script starts directly instead of as a service
//! (`docs/reference/host.md` §3.2 and 10).

use std::iter;

use dojo_base::saved;
use dojo_cluster::client::SDK_PORT;
use dojo_machine::MachineId;
use serde::Deserialize;

use super::{ClientPaths, daemon};
use crate::World;

/// A client daemon's settings and the HSMs that it has discovered.
#[derive(Debug, Deserialize)]
pub struct StandaloneDaemon {
    #[serde(default)]
    client: ClientSection,
    server: ServerSection,
    #[serde(skip)]
    discovered: Vec<String>,
}

#[derive(Debug, Default, Deserialize)]
struct ClientSection {
    daemon_id: Option<u32>,
    e2e_owner_crt_path: Option<String>,
}

#[derive(Debug, Deserialize)]
struct ServerSection {
    hostname: String,
    port: u16,
}

impl StandaloneDaemon {
    /// The line that the daemon prints once it has connected to the cluster.
    pub const READY_LINE: &str = daemon::READY_LINE;

    /// Parses the contents of `cloudhsm_client.cfg`.
    ///
    /// # Errors
    /// Fails if the text isn't JSON or doesn't specify a server.
    pub fn from_config(text: &str) -> Result<Self, saved::Error> {
        saved::read(text)
    }

    /// Returns the configured HSM's IP address and port.
    pub fn server(&self) -> (&str, u16) {
        (&self.server.hostname, self.server.port)
    }

    /// Returns the path of the CA certificate that the cluster must have been initialized with.
    pub fn trust_anchor_path(&self, world: &World) -> &str {
        let configured = self.client.e2e_owner_crt_path.as_deref();
        configured.unwrap_or(world.instance.flavour.customer_ca())
    }

    /// Contacts the cluster through any known HSM and updates `cluster.info` if the list of HSMs
    /// has changed. Returns `false` if no HSM is reachable or `trust_anchor` doesn't match.
    pub fn connect(&mut self, world: &mut World, trust_anchor: &[u8]) -> bool {
        let mut known = self
            .discovered
            .iter()
            .chain(iter::once(&self.server.hostname));
        let cluster = known.find_map(|host| {
            world.cluster.with_hsm_at(host).filter(|cluster| {
                self.server.port == SDK_PORT
                    && cluster.can_connect(host, SDK_PORT)
                    && cluster.is_owned_by(trust_anchor)
            })
        });
        let Some(hosts) = cluster.map(daemon::addresses) else {
            return false;
        };

        if hosts != self.discovered {
            let id = self.client.daemon_id.unwrap_or(daemon::DEFAULT_DAEMON_ID);
            daemon::save_hosts(world, MachineId::Instance, id, &hosts);
            self.discovered = hosts;
        }
        true
    }
}
