//! Reports a repair that was shown to work and then undone.

use dojo_cluster::{
    cloud::Cluster,
    hsm::{Class, Flag, UserType},
};
use dojo_lesson::{ClientKind, DamageKind};

use super::{ClusterPair, Damage, NeededItem};
use crate::{
    World,
    probe::{self, Component, Problem},
};

/// Tests what the pair's needs say has worked before. `found` is the other damage, which isn't
/// repeated.
pub(super) fn damage(
    pair: &ClusterPair,
    world: &World,
    cluster: &Cluster,
    found: &[Damage],
) -> Vec<Damage> {
    if cluster.nodes().is_empty() {
        return Vec::new();
    }
    pair.needs()
        .filter_map(|item| match item {
            NeededItem::Client { name, uses_keys } => {
                client_damage(world, cluster, name.as_deref(), *uses_keys)
            }
            NeededItem::UsableKey { label, user, signs } => {
                key_damage(cluster, label, user, *signs)
            }
            _ => None,
        })
        .filter(|damage| !found.iter().any(|other| other.is_same_as(damage)))
        .collect()
}

fn client_damage(
    world: &World,
    cluster: &Cluster,
    name: Option<&str>,
    uses_keys: bool,
) -> Option<Damage> {
    let mut candidates = Component::SDK_5.to_vec();
    candidates.retain(|&it| name.is_none_or(|name| ClientKind::from(it).to_string() == name));
    let is_fatal = |problem: &Problem| uses_keys || problem.prevents_connecting();

    let mut first_failure = None;
    for client in probe::configured_clients(world, cluster, &candidates) {
        let problem = client.start(&[]).err().filter(is_fatal)?;
        first_failure.get_or_insert((
            client.component,
            problem.describe(client.component.is_sdk_5()),
        ));
    }
    let (component, reason) = match first_failure {
        Some(failure) => failure,
        None => (*candidates.first()?, "isn't configured for it".to_owned()),
    };
    let client = ClientKind::from(component);
    let description = format!(
        "{} worked with `{}` earlier, but not now. It {reason}.",
        client.title(),
        cluster.id()
    );
    Some(Damage::new(DamageKind::Application, &client.to_string(), description).provisional())
}

fn key_damage(cluster: &Cluster, label: &str, name: &str, signs: bool) -> Option<Damage> {
    let mut most = 0;
    let mut can_sign = false;
    for hsm in cluster.nodes().iter().map(|node| node.hsm()) {
        let Some(user) = hsm.user(UserType::Cu, name) else {
            continue;
        };
        let keys: Vec<_> = (hsm.keys().iter())
            .filter(|key| key.is_token() && key.class != Class::Public)
            .filter(|key| key.label == label && key.is_usable_by(user))
            .collect();
        most = most.max(keys.len());
        can_sign |= keys.iter().any(|key| key.has(Flag::Sign));
    }
    let problem = match most {
        0 => format!("`{name}` no longer has a key labeled `{label}`."),
        2.. if signs => format!(
            "`{name}` can use more than one key labeled `{label}`, so signing by that label fails."
        ),
        _ if signs && !can_sign => format!("`{name}` can no longer sign with the key `{label}`."),
        _ => return None,
    };
    Some(Damage::new(DamageKind::Key, label, problem).provisional())
}
