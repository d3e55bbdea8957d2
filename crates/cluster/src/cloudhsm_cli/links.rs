//! The clusters of the configuration (`docs/reference/cloudhsm-cli-keys.md` 8). The tool works with one at a time, and
//! keeps its sessions on the others.

use std::mem::swap;

use dojo_base::saved::{self, Value};
use serde::{Deserialize, Serialize};

use super::{CloudhsmCli, Context, PROGRAM, reply::Refusal, request::Request, table::CLUSTER_IDS};
use crate::{
    client::{ClientOptions, ClusterClient, Connections, Factors},
    cloud::Cluster,
    hsm::HsmError,
    inferred::{self, fill},
};

/// More than one cluster in the file, and none is named (`docs/reference/cloudhsm-cli.md` 14).
pub const SEVERAL_CLUSTERS: &str =
    "multiple clusters provided in configuration file. Please specify `cluster-id`";

/// The members of the configuration that name the certificate of the client, and its key.
pub const CLIENT_FILES: [&str; 2] = ["client_cert_hsm_tls_path", "client_key_hsm_tls_path"];

/// What the configuration says of a cluster, apart from its HSMs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Link {
    /// The id in the file, or else that of the cluster at its addresses.
    pub id: String,
    pub trust_anchor: String,
    /// The paths of [`CLIENT_FILES`], where one of them is configured.
    pub client: Option<[String; 2]>,
    pub skips_availability: bool,
    pub takes_weak_hashes: bool,
}

impl Link {
    /// Reads the member `cluster` of an entry.
    pub fn new(cluster: &Value) -> Self {
        let text = |member: &str| cluster[member].as_str().unwrap_or_default().to_owned();
        let is_on = |option: &str| cluster["options"][option] == true;
        Self {
            id: text("cluster_id"),
            trust_anchor: text("hsm_ca_file"),
            client: CLIENT_FILES
                .iter()
                .any(|member| cluster[member].is_string())
                .then(|| CLIENT_FILES.map(text)),
            skips_availability: is_on("disable_key_availability_check"),
            takes_weak_hashes: is_on("enable_ecdsa_with_weak_hash_function"),
        }
    }

    pub fn is_default(&self) -> bool {
        saved::is_default(self)
    }
}

impl CloudhsmCli {
    /// Returns the client for the cluster that the tool is working with.
    pub(super) fn client<'a>(&'a mut self, context: &'a mut Context) -> ClusterClient<'a> {
        let Link {
            skips_availability,
            takes_weak_hashes,
            ..
        } = self.link;
        ClusterClient {
            connections: &mut self.connections,
            network: context.network.reborrow(),
            options: ClientOptions {
                skips_availability,
                takes_weak_hashes,
            },
            program: PROGRAM,
            single: self.single,
            console: context.console,
        }
    }

    /// Works with the next cluster. After as many turns as there are clusters, it is the same one again.
    pub(super) fn turn(&mut self, context: &mut Context) {
        if let Some((link, connections)) = self.others.first_mut() {
            swap(&mut self.link, link);
            swap(&mut self.connections, connections);
            self.others.rotate_left(1);
            // After a failed connection there are no servers left to identify the cluster by.
            context.network.cluster.select_id(&self.link.id);
            context.network.select(&self.connections);
        }
    }

    /// Does something with each cluster.
    pub(super) fn with_each<T>(
        &mut self,
        context: &mut Context,
        mut act: impl FnMut(&mut Self, &mut Context) -> T,
    ) -> Vec<T> {
        let all = 0..=self.others.len();
        let once = |_| {
            let result = act(self, context);
            self.turn(context);
            result
        };
        all.map(once).collect()
    }

    /// Works with the cluster that has this id, or else with the one that was named at the start.
    pub(super) fn choose(
        &mut self,
        id: Option<&str>,
        context: &mut Context,
    ) -> Result<(), Refusal> {
        let Some(id) = id.map(str::to_owned).or(self.named.clone()) else {
            return if self.others.is_empty() {
                Ok(())
            } else {
                Err(Refusal::new("several-clusters", SEVERAL_CLUSTERS))
            };
        };
        for _ in 0..=self.others.len() {
            if self.link.id == id || self.link.id.is_empty() && context.network.cluster.id() == id {
                return Ok(());
            }
            self.turn(context);
        }
        Err(Refusal::new(
            "other-cluster",
            fill(inferred::CLI_NO_CLUSTER, &[("id", &id)]),
        ))
    }

    /// Goes on from the source of a replication to its destination, where somebody must be logged in. Returns true if
    /// that can read the masked objects of the source.
    pub(super) fn turn_to_destination(
        &mut self,
        request: &Request,
        context: &mut Context,
    ) -> Result<bool, Refusal> {
        let source = Cluster::clone(context.network.cluster);
        self.choose(request.option(CLUSTER_IDS[1]), context)?;
        if self.connections.connected().is_empty() {
            return Err(HsmError::SessionLost.into());
        }
        if self.single && self.connections.user(context.network.cluster).is_none() {
            let environment = context.environment;
            let login = environment.destination()?;
            self.log_in(
                login.role,
                login.username,
                login.password,
                &Factors::new(),
                context,
            )?;
        }
        self.connections
            .require_user(true, context.network.cluster)?;
        Ok(context.network.cluster.is_clone_of(&source))
    }
}

/// The other clusters, with the sessions on them.
pub(super) type Others = Vec<(Link, Connections)>;
