//! Switching between the clusters in the configuration file
//! (`docs/reference/cloudhsm-cli-keys.md` §8).
//!
//! The tool works with one cluster at a time but keeps its sessions on the others open.

use std::mem::swap;

use dojo_base::{
    reason::Reason,
    saved::{self, Value},
};
use serde::{Deserialize, Serialize};

use super::{
    CloudhsmCli, Context, PROGRAM, reply::CommandError, request::Request,
    table::DESTINATION_CLUSTER_ID,
};
use crate::{
    client::{ClientOptions, ClusterClient},
    cloud::Cluster,
    hsm::HsmError,
    inferred::{self, fill},
};

/// The error for a command without `--cluster-id` when multiple clusters are configured
/// (`docs/reference/cloudhsm-cli.md` §14).
pub const MULTIPLE_CLUSTERS_ERROR: &str =
    "multiple clusters provided in configuration file. Please specify `cluster-id`";

/// The configuration keys for the mutual TLS file paths: client certificate, then private key.
pub const CLIENT_FILE_KEYS: [&str; 2] = ["client_cert_hsm_tls_path", "client_key_hsm_tls_path"];

/// A cluster's settings from the configuration file, other than its list of servers.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ClusterConfig {
    /// The `cluster_id` setting or, if there isn't one, the ID of the cluster found at the
    /// configured addresses.
    pub id: String,
    /// The path of the cluster's CA certificate, from the `hsm_ca_file` setting.
    pub trust_anchor: String,
    /// The paths of the mutual TLS client certificate and private key, or `None` if neither is set.
    #[serde(rename = "client")]
    pub client_files: Option<[String; 2]>,
    /// Whether the key availability check is off.
    #[serde(rename = "skips_availability")]
    pub skip_availability_check: bool,
    /// Whether CloudHSM CLI allows ECDSA with a weak hash. The PKCS #11 library has its own option.
    #[serde(rename = "takes_weak_hashes")]
    pub allow_weak_hashes: bool,
}

impl ClusterConfig {
    /// Reads the `cluster` object of one entry in a Client SDK 5 configuration file.
    pub fn new(cluster: &Value) -> Self {
        let string = |key: &str| cluster[key].as_str().unwrap_or_default().to_owned();
        let is_enabled = |option: &str| cluster["options"][option] == true;
        let has_client_files = CLIENT_FILE_KEYS.iter().any(|key| cluster[key].is_string());
        Self {
            id: string("cluster_id"),
            trust_anchor: string("hsm_ca_file"),
            client_files: has_client_files.then(|| CLIENT_FILE_KEYS.map(string)),
            skip_availability_check: is_enabled("disable_key_availability_check"),
            allow_weak_hashes: is_enabled("enable_ecdsa_with_weak_hash_function"),
        }
    }

    pub(super) fn is_default(&self) -> bool {
        saved::is_default(self)
    }
}

impl CloudhsmCli {
    /// Returns the client for the selected cluster.
    pub fn client<'a>(&'a mut self, context: &'a mut Context) -> ClusterClient<'a> {
        ClusterClient {
            connections: &mut self.connections,
            network: context.network.reborrow(),
            options: ClientOptions {
                skip_availability_check: self.cluster_config.skip_availability_check,
                allow_weak_hashes: self.cluster_config.allow_weak_hashes
                    || context.version == dojo_base::versions::ClientSdk::V5_15,
            },
            program: PROGRAM,
            single_command: self.single_command,
            console: context.console,
        }
    }

    /// Switches to the next configured cluster, wrapping around after the last one.
    fn rotate_clusters(&mut self, context: &mut Context) {
        if let Some((config, connections)) = self.other_clusters.first_mut() {
            swap(&mut self.cluster_config, config);
            swap(&mut self.connections, connections);
            self.other_clusters.rotate_left(1);
            // `select` looks up a cluster by its server addresses. A cluster that failed to connect
            // has no addresses, so select it by ID first.
            context.network.select_id(&self.cluster_config.id);
            context.network.select(&self.connections);
        }
    }

    /// Calls `f` with each configured cluster selected in turn and collects the results. Starts
    /// with the current cluster and switches back to it afterward.
    pub(super) fn map_clusters<T>(
        &mut self,
        context: &mut Context,
        mut f: impl FnMut(&mut Self, &mut Context) -> T,
    ) -> Vec<T> {
        let mut results = Vec::new();
        for _ in 0..=self.other_clusters.len() {
            results.push(f(self, context));
            self.rotate_clusters(context);
        }
        results
    }

    /// Switches to the cluster identified by `id`. If `id` is `None`, falls back to the
    /// `--cluster-id` given at startup.
    ///
    /// # Errors
    ///
    /// Fails if the cluster isn't configured, or if there are multiple clusters and no ID was
    /// specified.
    pub(super) fn select_cluster(
        &mut self,
        id: Option<&str>,
        context: &mut Context,
    ) -> Result<(), CommandError> {
        let Some(id) = id.map(str::to_owned).or(self.default_cluster_id.clone()) else {
            return if self.other_clusters.is_empty() {
                Ok(())
            } else {
                Err(CommandError::new(
                    Reason::SeveralClusters,
                    MULTIPLE_CLUSTERS_ERROR,
                ))
            };
        };

        for _ in 0..=self.other_clusters.len() {
            let current_id = &self.cluster_config.id;
            if *current_id == id || (current_id.is_empty() && context.network.cluster().id() == id)
            {
                return Ok(());
            }
            self.rotate_clusters(context);
        }
        Err(CommandError::new(
            Reason::OtherCluster,
            fill(inferred::CLI_NO_CLUSTER, &[("id", &id)]),
        ))
    }

    /// Switches to a `replicate` command's destination cluster. In single command mode, this also
    /// logs in to that cluster.
    ///
    /// Returns `true` if the destination is a clone of the source. Only a clone can decrypt the
    /// masked keys and users that the source exports.
    ///
    /// # Errors
    ///
    /// Fails if the destination is unknown or disconnected, or if no user is logged in there.
    pub(super) fn select_destination(
        &mut self,
        request: &Request,
        context: &mut Context,
    ) -> Result<bool, CommandError> {
        let source = Cluster::clone(context.network.cluster());
        self.select_cluster(request.option(DESTINATION_CLUSTER_ID), context)?;
        if self.connections.connected().is_empty() {
            return Err(HsmError::SessionLost.into());
        }

        if self.single_command && self.connections.user(context.network.cluster()).is_none() {
            let environment = context.environment;
            self.log_in_with(&environment.destination_credentials()?, context)?;
        }
        self.connections
            .require_user(true, context.network.cluster())?;
        Ok(context.network.cluster().is_clone_of(&source))
    }
}
