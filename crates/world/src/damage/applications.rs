//! Reports clients and custom key stores that stopped working.

use dojo_cluster::cloud::{Cluster, ClusterState, Faults};
use dojo_lesson::{ClientKind, DamageKind};

use super::{ClusterPair, Comparison, Damage};
use crate::{
    World,
    probe::{Component, Report},
    registry,
};

pub(super) fn client_damage(pair: &ClusterPair) -> Vec<Damage> {
    let is_running =
        |cluster: &&Cluster| cluster.state() == ClusterState::Active && !cluster.nodes().is_empty();
    let Some((before, after)) = pair
        .before
        .filter(is_running)
        .zip(pair.after.filter(is_running))
    else {
        return Vec::new();
    };
    // Client SDK 3 has to be configured again whenever an HSM is replaced.
    let has_same_hsms = before
        .nodes()
        .iter()
        .all(|node| after.hsm_at(&node.eni_ip).is_some());
    let now = probe_without_faults(pair.worlds.after, after);
    let is_no_worse = |old: &Report| {
        now.iter().any(|new| {
            new.component() == old.component() && new.connects() && (new.works() || !old.works())
        })
    };
    probe_without_faults(pair.worlds.before, before)
        .iter()
        .filter(|old| has_same_hsms || Component::SDK_5.contains(&old.component()))
        .filter(|old| old.connects() && !is_no_worse(old))
        .map(|old| {
            let client = ClientKind::from(old.component());
            let description = format!("{} stopped working with `{}`.", client.title(), after.id());
            Damage::new(DamageKind::Application, &client.to_string(), description).provisional()
        })
        .collect()
}

/// Returns a copy of `world` with no simulated faults, since those aren't the learner's doing.
pub(super) fn without_faults(world: &World) -> World {
    let mut copy = world.clone();
    for (original, cluster) in world.cluster.all().zip(copy.cluster.all_mut()) {
        for node in original.nodes() {
            if !node.faults().is_healthy() {
                cluster.set_faults(&node.eni_ip, Faults::default());
            }
        }
    }
    copy
}

fn probe_without_faults(world: &World, cluster: &Cluster) -> Vec<Report> {
    let Some(index) = world.cluster.index_of(cluster.id()) else {
        return Vec::new();
    };
    let world = without_faults(world);
    registry::probe(&world, &world.cluster[index])
}

pub(super) fn key_store_damage(worlds: Comparison) -> Vec<Damage> {
    let Some((before, after)) = worlds.before.account().zip(worlds.after.account()) else {
        return Vec::new();
    };
    let is_connected = |name: &str| {
        after
            .key_stores
            .iter()
            .any(|store| store.name() == name && store.is_connected())
    };
    before
        .key_stores
        .iter()
        .filter(|store| store.is_connected() && !is_connected(store.name()))
        .map(|store| {
            let description = format!(
                "AWS KMS is no longer connected to the key store `{}`.",
                store.name()
            );
            Damage::new(DamageKind::Application, "key-store", description).provisional()
        })
        .collect()
}
