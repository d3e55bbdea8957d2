//! Checks whether the tools on the client instance are configured for a cluster.

use dojo_cluster::{
    client::{SDK_PORT, Server},
    cloud::{Cluster, ClusterState},
};

use super::{ClientConfig, ClientFiles, ClientPaths};
use crate::World;

impl World {
    /// Returns `true` if CMU's configuration on the client instance lists exactly the HSMs in the
    /// cluster.
    pub fn is_cmu_configured(&self, cluster: &Cluster) -> bool {
        let hosts = self.instance.configured_hosts();
        let nodes = cluster.nodes();
        hosts.len() == nodes.len() && nodes.iter().all(|node| hosts.contains(&node.eni_ip))
    }

    /// Returns `true` if CloudHSM CLI's configuration on the client instance lists at least one of
    /// the cluster's HSMs and points to the cluster's trust anchor.
    pub fn is_cli_configured(&self, cluster: &Cluster) -> bool {
        self.is_sdk_5_configured(cluster, self.instance.flavour.cli_config())
    }

    /// Like [`Self::is_cli_configured`], but for the Client SDK 5 configuration file at `path`.
    pub(crate) fn is_sdk_5_configured(&self, cluster: &Cluster, path: &str) -> bool {
        let is_hsm =
            |server: &Server| server.port == SDK_PORT && cluster.hsm_at(&server.hostname).is_some();
        let config = ClientConfig::read_sdk_5(&self.instance, path);
        config.entries().iter().any(|entry| {
            entry.servers().iter().any(is_hsm)
                && self.has_trust_anchor(cluster, entry.trust_anchor_path())
        })
    }

    /// Returns `true` if the `customerCA.crt` installed on the client instance is every HSM's trust
    /// anchor.
    pub fn has_correct_certificate(&self, cluster: &Cluster) -> bool {
        self.has_trust_anchor(cluster, self.instance.flavour.customer_ca())
    }

    /// Returns `true` if the file at `path` on the client instance is every HSM's trust anchor.
    pub fn has_trust_anchor(&self, cluster: &Cluster, path: &str) -> bool {
        let has_owner = !cluster.nodes().is_empty()
            || cluster.state() == ClusterState::Active
            || self.account().is_none();
        has_owner
            && self
                .instance
                .read_file(path)
                .is_some_and(|file| cluster.is_owned_by(file))
    }
}
