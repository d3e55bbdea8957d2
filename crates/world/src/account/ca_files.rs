//! Recognizes a CA's keys and certificates by fingerprint, for goals. Unlike `trust`, this doesn't
//! need an X.509 parser, so it can be in the web app's first download.

use dojo_base::crypto::Fingerprint;
use dojo_cluster::{cloud::Cluster, hsm::first_certificate};
use dojo_machine::Machine;

use crate::World;

/// Returns each certificate in a PEM file, in DER format.
pub(super) fn certificates(file: &[u8]) -> Vec<Vec<u8>> {
    if file.is_empty() {
        return Vec::new();
    }
    String::from_utf8_lossy(file)
        .split_inclusive("-----END CERTIFICATE-----")
        .filter_map(first_certificate)
        .collect()
}

/// Returns `true` if a PEM file has the certificate with this SHA-256 `fingerprint`.
pub fn has_certificate(file: &[u8], fingerprint: &str) -> bool {
    certificates(file)
        .iter()
        .any(|der| Fingerprint::of(der).as_str() == fingerprint)
}

/// Returns the contents of a PEM file's first block, which are empty if it has none.
pub fn first_pem_block(file: &[u8]) -> Vec<u8> {
    pem::parse(file).map_or_else(|_| Vec::new(), pem::Pem::into_contents)
}

/// Returns `true` if the file `name` in `machine`'s home directory might have the private key of
/// one of `cluster`'s trust anchors for mutual TLS.
pub fn is_mtls_root_key(machine: &Machine, cluster: &Cluster, name: &str) -> bool {
    let path = machine.home.join(name);
    let stored = machine.files.private_keys();
    (cluster.nodes().iter())
        .flat_map(|node| &node.hsm().mutual_tls().anchors)
        .flat_map(|anchor| certificates(anchor.pem.as_bytes()))
        .filter_map(|der| Fingerprint::of_certified_key(&der))
        .any(|root| {
            stored
                .iter()
                .any(|key| key.path == path && key.might_be(&root))
        })
}

/// Returns the keys of the CAs that the learner initialized `cluster` with, if any.
fn ca_keys(cluster: &Cluster) -> Vec<Fingerprint> {
    certificates(cluster.custom_trust_anchor().unwrap_or_default().as_bytes())
        .iter()
        .filter_map(|der| Fingerprint::of_certified_key(der))
        .collect()
}

/// Returns whether `machine` has the private key with this `fingerprint` in any form, or `None` if
/// that depends on a key that can't be identified. No fingerprint stands for any key in the cluster's
/// CA chain.
pub fn has_private_key(
    machine: &Machine,
    cluster: &Cluster,
    fingerprint: Option<&str>,
) -> Option<bool> {
    let ca_keys = ca_keys(cluster);
    let stored = machine.files.private_keys();
    let is_found = stored
        .iter()
        .flat_map(|key| &key.fingerprint)
        .any(|actual| {
            fingerprint.map_or_else(
                || ca_keys.contains(actual),
                |wanted| actual.as_str() == wanted,
            )
        });
    (is_found || stored.iter().all(|key| key.fingerprint.is_some())).then_some(is_found)
}

/// Returns `true` if the local computer has an encrypted copy of every key in the CA chain. Until
/// the learner has given the cluster a CA, any encrypted key counts.
pub(super) fn is_key_kept(world: &World, cluster: &Cluster) -> bool {
    let mut stored = world.laptop.files.private_keys();
    stored.retain(|key| key.is_encrypted);
    !stored.is_empty()
        && ca_keys(cluster)
            .iter()
            .all(|ca| stored.iter().any(|key| key.might_be(ca)))
}

/// Returns `true` if the local computer has the cluster's trust anchor, under any name.
pub(super) fn is_certificate_copied(world: &World, cluster: &Cluster) -> bool {
    first_certificate(cluster.trust_anchor()).is_some_and(|anchor| {
        let files = &world.laptop.files;
        files.has_contents(|file| certificates(file).contains(&anchor))
    })
}

/// Returns `true` if the local computer has the trust anchor and its key. The key can be
/// unencrypted only if it's an exact copy of `customerCA.key` on the instance.
pub(super) fn is_ca_copied(world: &World, cluster: &Cluster) -> bool {
    let has_exact_copy = |original: &[u8]| {
        has_private_key(&world.laptop, cluster, None) != Some(false)
            && world.laptop.files.has_contents(|file| file == original)
    };
    is_certificate_copied(world, cluster)
        && (is_key_kept(world, cluster)
            || world
                .home_file("customerCA.key")
                .is_some_and(has_exact_copy))
}
