//! Describes the chain of trust from the learner's CA to the client, as far as they've built it.

use dojo_cluster::cloud::Cluster;
use dojo_lesson::{Milestone, ReviewCheck};
use dojo_world::{
    ClientFiles, World,
    account::has_reached,
    review,
    trust::{self, CertificateInfo},
};

/// One link in the chain of trust. Its text marks code with backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustLink {
    /// The link's name, such as `Your CA`.
    pub title: &'static str,
    /// Whether the link exists yet.
    pub state: LinkState,
    /// What the lab currently has, or what to do to create the link.
    pub status: String,
    /// What the link is for.
    pub purpose: &'static str,
    /// What happens if the link expires or is lost.
    pub failure: &'static str,
}

/// How far along a [`TrustLink`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkState {
    /// The learner hasn't created it yet.
    Missing,
    /// It exists.
    Ready,
    /// It exists, but the readiness review has a problem with it.
    AtRisk,
}

/// Returns the CA, the CSR, the cluster certificate, and the client's trust anchor, in that order.
pub fn trust_chain(world: &World, cluster: &Cluster) -> [TrustLink; 4] {
    [
        ca(world, cluster),
        csr(world, cluster),
        cluster_certificate(world, cluster),
        trust_anchor(world, cluster),
    ]
}

fn ca(world: &World, cluster: &Cluster) -> TrustLink {
    let (state, status) = match trust::first_ca_to_expire(world, cluster) {
        Some(certificate) => describe(world, cluster, &certificate, ReviewCheck::CaLifetime),
        None => missing("Create a private key and a self-signed certificate."),
    };
    TrustLink {
        title: "Your CA",
        state,
        status,
        purpose: "A private key that only you hold, and a certificate that lets anyone check its \
            signatures.",
        failure: "If you lose the private key, the cluster keeps running, but you can no longer \
            prove that you own it. You can't replace the key or renew the certificate, so move to \
            a new cluster before the certificate expires.",
    }
}

fn csr(world: &World, cluster: &Cluster) -> TrustLink {
    let (state, status) = if cluster.state().is_claimed() {
        ready("Signed. You don't need it anymore.")
    } else if has_reached(world, cluster, Milestone::RequestSaved) {
        ready("Saved on the client instance.")
    } else if has_reached(world, cluster, Milestone::HsmReady) {
        missing("The HSM has generated it. Download it with `describe-clusters`.")
    } else {
        missing("Create the first HSM, which generates it.")
    };
    TrustLink {
        title: "The HSM's CSR",
        state,
        status,
        purpose: "The HSM's public key, with a request for you to sign it. The private key never \
            leaves the HSM.",
        failure: "A CSR doesn't expire, and you can download it again until you initialize the \
            cluster. If you replace the HSM before then, the new HSM has a different key and CSR.",
    }
}

fn cluster_certificate(world: &World, cluster: &Cluster) -> TrustLink {
    let (state, status) = match trust::cluster_certificate(world, cluster) {
        Some(certificate) => describe(
            world,
            cluster,
            &certificate,
            ReviewCheck::CertificateLifetime,
        ),
        None if cluster.state().is_claimed() => ready("Installed on the cluster."),
        None => missing("Sign the CSR with your CA."),
    };
    TrustLink {
        title: "Cluster certificate",
        state,
        status,
        purpose: "The HSM's public key, signed by your CA. Every HSM in the cluster shows it to \
            prove that it's yours.",
        failure: "AWS CloudHSM keeps this certificate, so you can't lose it. You can't renew it \
            either. After it expires, software that checks dates stops trusting the cluster, and \
            restoring a backup brings back the same certificate.",
    }
}

fn trust_anchor(world: &World, cluster: &Cluster) -> TrustLink {
    let configuration = world.instance.cli_configuration();
    let is_configured =
        configuration.is_some_and(|(_, path)| world.has_trust_anchor(cluster, &path));
    let (state, status) = if !cluster.state().is_claimed() {
        missing("Initialize the cluster, and then give the client your CA certificate.")
    } else if world.has_correct_certificate(cluster) || is_configured {
        ready("Installed on the client instance, and it matches the cluster.")
    } else {
        missing(
            "Install your CA certificate as `customerCA.crt`, or give its path to `configure-cli`.",
        )
    };
    TrustLink {
        title: "Client's trust anchor",
        state,
        status,
        purpose: "A copy of your CA certificate. The client talks only to an HSM whose certificate \
            this CA signed.",
        failure: "Without the right file, the client can't connect. It isn't secret, so keep \
            several copies. It's the same certificate as your CA's, so the two expire together.",
    }
}

fn missing(status: &str) -> (LinkState, String) {
    (LinkState::Missing, status.to_owned())
}

fn ready(status: &str) -> (LinkState, String) {
    (LinkState::Ready, status.to_owned())
}

fn describe(
    world: &World,
    cluster: &Cluster,
    certificate: &CertificateInfo,
    check: ReviewCheck,
) -> (LinkState, String) {
    let state = if review::run(check, world, cluster).is_problem() {
        LinkState::AtRisk
    } else {
        LinkState::Ready
    };
    let name = certificate
        .path
        .as_ref()
        .map_or(&*certificate.name, |path| {
            path.rsplit(['/', '\\']).next().unwrap_or(path)
        });
    let expiration = certificate.expiration(world.clock);
    (state, format!("`{name}` {expiration}."))
}
