//! A slot, which is the library's connection to one cluster (§4 and 5).

use dojo_cluster::{
    client::{ClusterClient, ConnectError, Connections, Login, SDK_PORT, SecondFactors},
    cloud::{Cluster, Node},
    hsm::{HsmError, UserType},
    secret::Secret,
    service::Clusters,
};

use crate::{Code, Context, Result, SlotId, config::Options};

/// The ID of the first slot. It doesn't fit in 32 bits, which breaks some applications.
pub const FIRST_SLOT: SlotId = SlotId(0x2000_0000_0000_0001);

/// The program name in the events that lessons can check.
const PROGRAM: &str = "pkcs11";

/// All of an application's PKCS #11 sessions on a slot share one session on each HSM.
pub(crate) struct Slot {
    pub options: Options,
    pub user: Option<User>,
    /// Whether the log has warned that a restart would fail, since the connections last changed.
    pub has_warned_about_restart: bool,
    cluster_id: String,
    connections: Connections,
    trust_anchor: Vec<u8>,
    /// The mutual TLS trust anchors that issued the client's certificate.
    issuers: Vec<String>,
    /// The addresses of HSMs that rejected a reconnection. They aren't retried until the next login.
    skipped: Vec<String>,
}

/// The logged-in crypto user. The library keeps the credentials to log in on HSMs that join later.
pub(crate) struct User {
    pub name: String,
    pub password: Secret,
}

impl User {
    pub(crate) fn login<'a>(&'a self, no_factors: &'a SecondFactors) -> Login<'a> {
        Login {
            user_type: UserType::Cu,
            name: &self.name,
            password: &self.password,
            factors: no_factors,
        }
    }
}

impl Slot {
    /// Finds the cluster through the configured `connections`, and connects to all of its HSMs.
    pub(crate) fn connect(
        connections: Connections,
        options: Options,
        trust_anchor: Vec<u8>,
        issuers: Vec<String>,
        mut context: Context,
    ) -> Result<Self, ConnectError> {
        context.network.select(&connections);
        let mut slot = Self {
            options,
            user: None,
            has_warned_about_restart: false,
            cluster_id: context.network.cluster().id().to_owned(),
            connections,
            trust_anchor: trust_anchor.clone(),
            issuers: issuers.clone(),
            skipped: Vec::new(),
        };
        slot.client_as_is(context)
            .connect(&trust_anchor, &issuers)?;
        Ok(slot)
    }

    /// Returns a client for the slot's cluster, after catching up with any HSMs that have been
    /// added, lost, or restored.
    pub(crate) fn client<'a>(&'a mut self, mut context: Context<'a>) -> Result<ClusterClient<'a>> {
        context.network.select_id(&self.cluster_id);
        if context.network.cluster().id() != self.cluster_id {
            return Err(Code::DEVICE_ERROR.because(format!(
                "The cluster {} no longer exists. Reconfigure the library and restart the \
                 application.",
                self.cluster_id
            )));
        }

        if !self.has_current_connections(context.network.cluster()) {
            self.has_warned_about_restart = false;
            let no_factors = SecondFactors::new();
            let login = self.user.as_ref().map(|user| user.login(&no_factors));
            new_client(&mut self.connections, self.options, context.reborrow()).reconnect(
                &self.trust_anchor,
                &self.issuers,
                login.as_ref(),
                &mut self.skipped,
            );
        }
        if self.connections.connected().is_empty() {
            return Err(HsmError::SessionLost.into());
        }

        let latency = self.connections.longest_latency(&context.network);
        *context.network.clock = context.network.clock.plus_micros(latency);
        Ok(self.client_as_is(context))
    }

    /// Returns a client without reconnecting, for ending sessions.
    pub(crate) fn client_as_is<'a>(&'a mut self, mut context: Context<'a>) -> ClusterClient<'a> {
        context.network.select_id(&self.cluster_id);
        new_client(&mut self.connections, self.options, context)
    }

    /// Records a login or logout, which gives every HSM another chance to accept the client.
    pub(crate) fn set_user(&mut self, user: Option<User>) {
        self.user = user;
        self.skipped.clear();
    }

    pub(crate) fn cluster<'c>(&self, clusters: &'c Clusters) -> Option<&'c Cluster> {
        clusters
            .all()
            .find(|cluster| cluster.id() == self.cluster_id)
    }

    /// See [`Token::is_steady`](crate::Token::is_steady).
    pub(crate) fn is_steady(&self, clusters: &Clusters) -> bool {
        self.cluster(clusters).is_some_and(|cluster| {
            self.has_current_connections(cluster)
                && !cluster
                    .nodes()
                    .iter()
                    .any(|node| node.faults().has_scheduled())
        })
    }

    /// Returns `true` if the slot is connected to exactly the HSMs that it can use.
    fn has_current_connections(&self, cluster: &Cluster) -> bool {
        let servers = self.connections.servers();
        let is_usable = |node: &Node| {
            cluster.can_connect(&node.eni_ip, SDK_PORT) && !self.skipped.contains(&node.eni_ip)
        };
        servers.len() == cluster.nodes().len()
            && servers.iter().zip(cluster.nodes()).all(|(server, node)| {
                server.hostname == node.eni_ip && server.is_connected(cluster) == is_usable(node)
            })
    }
}

fn new_client<'a>(
    connections: &'a mut Connections,
    options: Options,
    context: Context<'a>,
) -> ClusterClient<'a> {
    ClusterClient {
        connections,
        network: context.network,
        options: options.client,
        program: PROGRAM,
        single_command: false,
        console: context.console,
    }
}

pub(crate) fn explain(error: ConnectError) -> &'static str {
    match error {
        ConnectError::Unreachable => {
            "None of the configured HSMs responded. Check that the cluster is initialized and that \
             its security group allows port 2223. Then run 'configure-pkcs11 -a' with the current \
             IP address of one of its HSMs."
        }
        ConnectError::WrongTrustAnchor => {
            "The certificate in hsm_ca_file isn't the one that the cluster was initialized with. \
             Copy the right customerCA.crt to that path, or run 'configure-pkcs11 --hsm-ca-cert'."
        }
        ConnectError::ClientCertificateRejected => {
            "The cluster enforces mutual TLS and didn't accept the client's certificate. Run \
             configure-pkcs11 with --client-cert-hsm-tls-file and --client-key-hsm-tls-file."
        }
    }
}
