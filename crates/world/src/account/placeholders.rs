//! Resolves placeholders in lesson text that refer to the cluster or its AWS account.

use dojo_cluster::cloud::Cluster;
use dojo_lesson::ClusterOrigin;

use super::find_cluster;
use crate::{World, keys};

/// Returns the current value of a placeholder, or `None` if `name` isn't one of these:
///
/// - `cluster`: the cluster ID
/// - `group`: the ID of the cluster's security group
/// - `store`: the ID of the newest custom key store
/// - `address`: the IP address of the first HSM
/// - `backup`: the ID of the newest backup that's ready
/// - `backup-time`: when that backup was created, to the second
/// - `test-backup`: the ID of the newest backup that isn't the original cluster's
/// - `spare:CONDITIONS`: the check value of an unwanted duplicate key
///
/// If the resource doesn't exist yet, the value is a generic label such as `<cluster ID>`.
pub fn placeholder_value(world: &World, cluster: &Cluster, name: &str) -> Option<String> {
    if let Some(conditions) = name.strip_prefix("spare:") {
        let check_value = cluster
            .nodes()
            .iter()
            .find_map(|node| keys::duplicate_check_value(node.hsm(), conditions));
        return Some(check_value.unwrap_or_else(|| "<check value>".to_owned()));
    }

    let value = match name {
        "store" => world
            .newest_key_store()
            .map_or("<key store ID>", |store| &store.id),
        "test-backup" => world
            .test_backups()
            .next()
            .map_or("<backup ID>", |backup| &backup.id),
        "backup" => world
            .ready_backups()
            .next_back()
            .map_or("<backup ID>", |backup| &backup.id),
        "backup-time" => {
            let newest = world.ready_backups().next_back();
            let time = newest.map(|backup| backup.created().format("%FT%T"));
            return Some(time.unwrap_or_else(|| "<time>".to_owned()));
        }
        _ => return cluster_value(world, Some(cluster), name),
    };
    Some(value.to_owned())
}

/// Like [`placeholder_value`], but for the `cluster`, `group`, or `address` of the original or
/// restored cluster.
pub fn placeholder_value_of(world: &World, origin: ClusterOrigin, name: &str) -> Option<String> {
    cluster_value(world, find_cluster(world, origin), name)
}

fn cluster_value(world: &World, cluster: Option<&Cluster>, name: &str) -> Option<String> {
    let record = cluster.and_then(|cluster| world.record_of(cluster));
    let value = match name {
        "cluster" => record.map_or("<cluster ID>", |record| record.cluster.id()),
        "group" => record.map_or("<group ID>", |record| &record.security_group),
        "address" => cluster
            .and_then(|cluster| first_hsm_address(world, cluster))
            .unwrap_or("<address>"),
        _ => return None,
    };
    Some(value.to_owned())
}

/// Returns the IP address of the first HSM, even if that HSM isn't in service yet.
fn first_hsm_address<'a>(world: &'a World, cluster: &'a Cluster) -> Option<&'a str> {
    match cluster.nodes().first() {
        Some(node) => Some(&node.eni_ip),
        None => Some(&world.record_of(cluster)?.pending_hsms.first()?.address),
    }
}
