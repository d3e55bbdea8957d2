//! Reports a CA whose private key was lost or decrypted.

use dojo_cluster::cloud::Cluster;
use dojo_lesson::DamageKind;

use super::{ClusterPair, Damage, clusters::is_restored};
use crate::{
    World, account, registry,
    trust::{self, CertificateInfo},
};

/// Parsing certificates is slow, so unless `is_full` is set, it's done only if the trust anchor or
/// a PEM key has changed.
pub(super) fn damage(pair: &ClusterPair, is_full: bool) -> Vec<Damage> {
    let Some(cluster) = pair.after.or(pair.before) else {
        return Vec::new();
    };
    let anchor = cluster.custom_trust_anchor();
    // A preset's built-in CA has no private key, and a restored cluster has its source's CA.
    let is_new_copy = pair.before.is_none() && is_restored(pair.worlds.after, cluster);
    if is_new_copy || (anchor.is_none() && cluster.state().is_claimed()) {
        return Vec::new();
    }
    if !is_full
        && anchor == pair.before.and_then(Cluster::custom_trust_anchor)
        && pem_keys(pair.worlds.before) == pem_keys(pair.worlds.after)
    {
        return Vec::new();
    }
    registry::ca_key_damage(pair)
}

fn pem_keys(world: &World) -> Vec<&[u8]> {
    let is_key =
        |bytes: &[u8]| str::from_utf8(bytes).is_ok_and(|text| text.contains("PRIVATE KEY-----"));
    let mut keys = Vec::new();
    for files in [&world.instance.files, &world.laptop.files] {
        for path in files.paths_with_contents(is_key) {
            keys.extend(files.read(&path, "root").ok());
        }
    }
    keys
}

/// What's left of one CA's private key on the two machines.
struct CaKey {
    certificate: CertificateInfo,
    exists: bool,
    unencrypted_path: Option<String>,
}

fn ca_keys(world: &World, cluster: Option<&Cluster>) -> Vec<CaKey> {
    let chain = cluster
        .map(|cluster| trust::ca_chain(world, cluster))
        .unwrap_or_default();
    chain
        .into_iter()
        .flatten()
        .map(|certificate| {
            let copies = [&world.instance, &world.laptop]
                .map(|machine| trust::private_keys(machine, &certificate));
            let unencrypted_path = copies
                .iter()
                .find_map(|keys| keys.unencrypted.first().cloned());
            CaKey {
                exists: unencrypted_path.is_some()
                    || copies.iter().any(|keys| !keys.encrypted.is_empty()),
                unencrypted_path,
                certificate,
            }
        })
        .collect()
}

pub(crate) fn ca_key_damage(pair: &ClusterPair) -> Vec<Damage> {
    let cluster = pair.after.or(pair.before);
    let before = ca_keys(pair.worlds.before, pair.before);
    let was_unencrypted = before.iter().any(|key| key.unencrypted_path.is_some());
    // A CA can be replaced until the cluster is initialized with it.
    let is_final = cluster.is_some_and(|cluster| cluster.custom_trust_anchor().is_some());
    let is_in_use =
        is_final || cluster.is_some_and(|cluster| account::is_signed(pair.worlds.after, cluster));

    let mut found = Vec::new();
    for key in ca_keys(pair.worlds.after, cluster) {
        let original = before
            .iter()
            .find(|old| old.certificate.has_same_key(&key.certificate));
        if !original.map_or(is_in_use, |old| old.exists) {
            continue;
        }
        let name = &key.certificate.name;
        let (kind, description) = match key.unencrypted_path {
            None if !key.exists => (
                DamageKind::CaKey,
                format!("There's no copy left of the private key for the CA `{name}`."),
            ),
            Some(path) if !was_unencrypted => (
                DamageKind::UnencryptedCaKey,
                format!("Your CA's private key is in `{path}` with no passphrase."),
            ),
            _ => continue,
        };
        found.push(Damage::new(kind, name, description).provisional_if(!is_final));
    }
    found
}
