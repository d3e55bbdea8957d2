//! Looks for a mutual TLS certificate that's about to expire and cut off its clients.

use dojo_base::clock::LabTime;
use dojo_cluster::{client::mutual_tls_anchors, cloud::Cluster};

use super::{Finding, certificates::expiration_kind};
use crate::{
    World,
    client::read_as,
    probe::{self, Component},
    trust::CertificateInfo,
};

/// A certificate that expires within this many days gets a warning. Unlike the cluster's own
/// certificates, these can be replaced, so a one-year lifetime is fine.
const WARNING_DAYS: u64 = 90;

pub(super) fn expiring(world: &World, cluster: &Cluster) -> Option<Finding> {
    // A user's own certificates may be dated by the real clock.
    let real_time = world.real_time.map(LabTime::from_unix_seconds);
    let now = real_time.map_or(world.clock, |time| time.max(world.clock));
    let certificate = in_use(world, cluster, now)
        .into_iter()
        .filter(|certificate| certificate.days_left(now) <= WARNING_DAYS)
        .min_by_key(|certificate| certificate.days_left(now))?;

    let (name, fix) = match &certificate.path {
        Some(path) => (
            format!("A mutual TLS certificate in `{path}`"),
            "Issue a new certificate with a longer `-days` value, install it, and test the client.",
        ),
        None => (
            format!("The mutual TLS trust anchor `{}`", certificate.name),
            "Register a new CA as the second trust anchor, and give every client a certificate \
             from it. Deregister the old one last.",
        ),
    };
    let finding = Finding::warning(format!("{name} {}", certificate.expiration(now)))
        .kind(&expiration_kind(&name, certificate.days_left(now)))
        .risk(
            "A client can't connect once a certificate in its chain has expired. If that includes \
             CloudHSM CLI, an admin can't turn enforcement off without a new certificate.",
        )
        .fix(fix);
    Some(finding)
}

/// Lists the certificates that the clients depend on. An anchor that's being retired doesn't count
/// once the clients on the client instance have stopped using it.
fn in_use(world: &World, cluster: &Cluster, now: LabTime) -> Vec<CertificateInfo> {
    let anchors: Vec<_> = mutual_tls_anchors(cluster)
        .iter()
        .flat_map(|pem| CertificateInfo::read_all(pem, None))
        .flatten()
        .collect();
    let longest_lasting = |is_candidate: &dyn Fn(&CertificateInfo) -> bool| {
        let candidates = anchors.iter().filter(|anchor| is_candidate(anchor));
        candidates
            .max_by_key(|anchor| anchor.days_left(now))
            .cloned()
    };

    let mut found = Vec::from_iter(longest_lasting(&|_| true));
    for client in probe::clients(world, cluster, Component::SDK_5) {
        let Some([path, _]) = client.entry().client_files() else {
            continue;
        };
        let file = read_as(&world.instance, path, "root").unwrap_or_default();
        let chain: Vec<_> = CertificateInfo::read_all(&String::from_utf8_lossy(file), Some(path))
            .into_iter()
            .flatten()
            .collect();
        found.extend(longest_lasting(&|anchor| {
            chain.iter().any(|link| link.is_issued_by(anchor))
        }));
        found.extend(chain);
    }
    found
}
