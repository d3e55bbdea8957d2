//! Changes to the HSMs' settings and faults.

use dojo_cluster::{
    cloud::Cluster,
    hsm::{Hsm, Service},
};
use dojo_world::World;

use super::{Change, has_comparable_hsms, token_keys, users};

pub(super) fn changes(before: &Cluster, after: &Cluster) -> Vec<Change> {
    let mut changes = Vec::new();
    if before.state() != after.state() {
        let state = after.state().word();
        changes.push(
            Change::new(format!("Brought the cluster to the {state} state"))
                .goal("state", &[state]),
        );
    }
    if before.certificate_store != after.certificate_store {
        changes.push(Change::new(
            "Changed the certificates stored in the cluster",
        ));
    }

    for node in after.nodes() {
        let (address, hsm) = (&node.eni_ip, node.hsm());
        if before
            .faults(address)
            .map_or(!node.faults().is_healthy(), |old| old != node.faults())
        {
            changes
                .push(Change::new(format!("Changed the faults on {address}")).goal("healthy", &[]));
        }

        let old = before.hsm_at(address).or(before.clone_source());
        for service in [Service::Users, Service::Quorum, Service::Cluster] {
            if old.map_or(1, |old| old.m_value(service)) != hsm.m_value(service) {
                let (number, value) = (
                    service.number().to_string(),
                    hsm.m_value(service).to_string(),
                );
                changes.push(
                    Change::new(format!("Set the quorum for service {number} to {value}"))
                        .goal("m-value", &[&number, &value]),
                );
            }
        }
        if old.map(Hsm::mutual_tls).cloned().unwrap_or_default() != *hsm.mutual_tls() {
            changes.push(Change::new("Changed the mutual TLS settings"));
        }
    }
    changes
}

/// Reports the clusters whose HSMs changed but that conditions on users and keys can't see.
pub(super) fn in_other_clusters(start: &World, solved: &World) -> Vec<Change> {
    let has_changed = |after: &Cluster| {
        let before = start.cluster.all().find(|before| before.id() == after.id());
        before.is_none_or(|before| {
            !users(before).changed_in(&users(after)).is_empty()
                || !token_keys(before).changed_in(&token_keys(after)).is_empty()
                || !changes(before, after).is_empty()
        })
    };
    solved
        .cluster
        .all()
        .filter(|cluster| {
            cluster.id() != solved.cluster.current().id() || !has_comparable_hsms(start, solved)
        })
        .filter(|cluster| !cluster.nodes().is_empty() && has_changed(cluster))
        .map(|cluster| {
            Change::new(format!(
                "Changed users, keys, or settings in {}",
                cluster.id()
            ))
        })
        .collect()
}
