//! Reports lost files that a cluster depends on: its trust anchor, and the private keys for MFA,
//! quorum approvals, and issuing client certificates. Any copy on either machine is enough.

use std::borrow::Cow;

use dojo_base::crypto::Fingerprint;
use dojo_cluster::hsm::{Hsm, PublicKey, TrustVerdict, User, first_certificate};
use dojo_lesson::DamageKind;

use super::{ClusterPair, Damage, clusters::is_restored};
use crate::{World, trust::pem_certificates};

pub(super) fn damage(pair: &ClusterPair, hsms: &[Cow<Hsm>]) -> Vec<Damage> {
    let mut found = Vec::from_iter(trust_anchor_damage(pair, hsms));
    for hsm in hsms {
        let is_lost = |key: Option<&PublicKey>| {
            key.and_then(PublicKey::pem).is_some_and(|text| {
                let key = pem::parse(text).ok();
                let key = key.and_then(|key| Fingerprint::of_public_key(key.contents()));
                key.is_some_and(|key| has_lost_key(pair, &key, text))
            })
        };
        let mut can_be_managed = false;
        let mut has_lost_admin = false;
        for user in hsm.users() {
            let is_admin = user.user_type().is_officer();
            if is_lost(user.two_factor()) {
                has_lost_admin |= is_admin;
                found.push(lost_key(DamageKind::MfaKey, user, "log in"));
                continue;
            }
            can_be_managed |= is_admin && !hsm.is_locked(user);
            if is_lost(user.quorum_key()) {
                found.push(lost_key(DamageKind::QuorumKey, user, "approve requests"));
            }
        }
        if has_lost_admin && !can_be_managed {
            let description = "No admin can log in without an MFA key that's gone. Unless one is \
                still logged in, no one can fix that, not even AWS.";
            found.push(Damage::new(
                DamageKind::LastAdmin,
                pair.subject(),
                description,
            ));
        }
        found.extend(client_ca_damage(pair, hsm));
    }
    found
}

fn lost_key(kind: DamageKind, user: &User, purpose: &str) -> Damage {
    let name = user.name();
    let description =
        format!("There's no copy left of the private key that `{name}` needs to {purpose}.");
    Damage::new(kind, name, description)
}

fn client_ca_damage(pair: &ClusterPair, hsm: &Hsm) -> Option<Damage> {
    let lost = hsm.mutual_tls().anchors.iter().any(|anchor| {
        first_certificate(&anchor.pem)
            .and_then(|der| Fingerprint::of_certified_key(&der))
            .is_some_and(|key| has_lost_key(pair, &key, &anchor.pem))
    });
    let description = "There's no copy left of your client CA's private key, so it can't issue or \
        renew mutual TLS certificates.";
    lost.then(|| Damage::new(DamageKind::ClientCaKey, pair.subject(), description))
}

/// Returns `true` if the private half of `key` was on a machine and no longer is. `public` is the
/// registered public key or certificate. If that's newer than the first state, the learner had the
/// private key at some point.
fn has_lost_key(pair: &ClusterPair, key: &Fingerprint, public: &str) -> bool {
    let has_private_key = |world: &World| {
        [&world.instance, &world.laptop].iter().any(|machine| {
            let keys = machine.files.private_keys();
            keys.iter().any(|stored| stored.might_be(key))
        })
    };
    !has_private_key(pair.worlds.after)
        && (has_private_key(pair.worlds.before) || !was_known(pair, public))
}

fn was_known(pair: &ClusterPair, public: &str) -> bool {
    let is_registered = |hsm: &&Hsm| {
        let users = hsm.users().iter();
        let mut keys = users.flat_map(|user| [user.quorum_key(), user.two_factor()]);
        hsm.mutual_tls().anchor(public).is_some()
            || keys.any(|key| key.and_then(PublicKey::pem) == Some(public))
    };
    pair.original_hsms().iter().any(is_registered)
        || has_file(pair.worlds.before, |bytes| {
            str::from_utf8(bytes).is_ok_and(|text| text.contains(public.trim()))
        })
}

fn trust_anchor_damage(pair: &ClusterPair, hsms: &[Cow<Hsm>]) -> Option<Damage> {
    let hsm = hsms.first()?;
    let cluster = pair.after.filter(|it| it.state().is_claimed());
    let is_new = cluster.is_some_and(|cluster| {
        !pair.before.is_some_and(|it| it.state().is_claimed())
            && !is_restored(pair.worlds.after, cluster)
    });
    let der = first_certificate(cluster.or(pair.before)?.trust_anchor());
    let is_anchor = |bytes: &[u8]| {
        der.as_deref() == Some(bytes)
            || pem_certificates(str::from_utf8(bytes).unwrap_or_default())
                .any(|pem| hsm.verify_trust_anchor(pem.as_bytes()) == TrustVerdict::Trusted)
    };
    let is_lost = !has_file(pair.worlds.after, is_anchor)
        && (is_new || has_file(pair.worlds.before, is_anchor));
    let description = "There's no copy left of the cluster's trust anchor, `customerCA.crt`. \
        Clients need it to connect to this cluster or to one that's restored from its backups.";
    is_lost.then(|| Damage::new(DamageKind::TrustAnchor, pair.subject(), description))
}

fn has_file(world: &World, test: impl Fn(&[u8]) -> bool) -> bool {
    [&world.instance, &world.laptop]
        .iter()
        .any(|machine| !machine.files.paths_with_contents(&test).is_empty())
}
