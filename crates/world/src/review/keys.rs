//! Checks the settings that protect against losing keys.

use std::rc::Rc;

use dojo_cluster::{
    cloud::{Cluster, ClusterState, group_by_handle},
    hsm::Key,
};
use dojo_lesson::ReviewStatus;

use super::{Finding, Problem, clients::malformed_config, list_names};
use crate::{ClientConfig, World, probe::Component};

pub(super) fn in_sync(cluster: &Cluster) -> Finding {
    if cluster.nodes().len() < 2 || !cluster.has_keys() {
        return Finding::not_applicable("There are no keys to compare between HSMs");
    }

    let (missing, differing) = (missing_somewhere(cluster), differing(cluster));
    let labels = missing.iter().chain(&differing).copied();
    let problems = Problem::each(ReviewStatus::Warning, labels, |label| {
        format!("The key `{label}` isn't the same on every HSM")
    });
    if problems.is_empty() {
        return Finding::passed("Every HSM has the same keys");
    }
    if !missing.is_empty() {
        return Finding::of(problems, "Some keys aren't on every HSM")
            .risk(format!(
                "A key that's on only one HSM is lost if that HSM fails before the next backup. \
                 This affects {}.",
                list_names(missing)
            ))
            .fix(
                "AWS CloudHSM copies keys between HSMs in the background, so check again in a few \
                 minutes. If a key is still missing, make sure that its owner exists on every HSM.",
            );
    }
    Finding::of(problems, "Some keys differ between HSMs")
        .risk(format!(
            "If a key's attributes or users differ, an operation can succeed on one HSM and fail on \
             another. This affects {}.",
            list_names(differing)
        ))
        .fix("Repeat the last change to each key while every HSM is reachable.")
}

/// Returns the copies of each token key.
fn copies(cluster: &Cluster) -> Vec<Vec<&Rc<Key>>> {
    let keys = cluster.nodes().iter().flat_map(|node| node.hsm().keys());
    group_by_handle(keys.filter(|key| key.is_token()))
}

/// Returns the labels of the keys that aren't on every HSM.
fn missing_somewhere(cluster: &Cluster) -> Vec<&str> {
    copies(cluster)
        .iter()
        .filter(|copies| copies.len() < cluster.nodes().len())
        .filter_map(|copies| Some(copies.first()?.label.as_str()))
        .collect()
}

/// Returns the labels of the keys whose copies differ.
fn differing(cluster: &Cluster) -> Vec<&str> {
    let is_same = |a: &Key, b: &Key| {
        a.label == b.label
            && a.id == b.id
            && a.flags == b.flags
            && a.shared_with.len() == b.shared_with.len()
            && a.shared_with.iter().all(|user| b.is_shared_with(user))
    };
    copies(cluster)
        .iter()
        .filter_map(|copies| copies.split_first())
        .filter(|(first, others)| {
            !others
                .iter()
                .all(|other| Rc::ptr_eq(first, other) || is_same(first, other))
        })
        .map(|(first, _)| first.label.as_str())
        .collect()
}

pub(super) fn availability(world: &World, cluster: &Cluster) -> Finding {
    if matches!(
        cluster.state(),
        ClusterState::DeleteInProgress | ClusterState::Deleted
    ) {
        return Finding::not_applicable("The cluster was deleted");
    }
    let settings: Vec<_> = Component::SDK_5
        .iter()
        .filter_map(|&component| {
            let config = ClientConfig::read(&world.instance, component);
            let entry = config.entry_for(world, cluster)?;
            Some((component, entry.skips_availability_check()))
        })
        .collect();
    if let Some((component, _)) = settings.iter().find(|(_, is_off)| *is_off) {
        return Finding::must_fix("The key availability check is off")
            .risk(format!(
                "Without it, {} will use a key that exists on only one HSM. If that HSM fails, you \
                 can lose the key and everything that it encrypted.",
                component.name()
            ))
            .fix(format!(
                "Run `{} --enable-key-availability-check` as an administrator.",
                component.configure_tool()
            ));
    }
    match malformed_config(world, Component::SDK_5) {
        Some(path) => Finding::not_applicable(format!("The review couldn't read `{path}`")),
        None if !settings.is_empty() => Finding::passed("The key availability check is on"),
        None => Finding::not_applicable("There are no Client SDK 5 settings for this cluster yet"),
    }
}
