//! Resolves placeholders in lesson text that refer to the cluster or its AWS account.

use dojo_lesson::ClusterOrigin;

use super::with_cluster;
use crate::host::{World, keys};

/// Returns the current value of a placeholder, or `None` if `name` isn't one of these:
///
/// - `cluster`: the cluster ID
/// - `group`: the ID of the cluster's security group
/// - `store`: the ID of the newest custom key store
/// - `address`: the IP address of the first HSM
/// - `backup`: the ID of the newest backup that's ready
/// - `test-backup`: the ID of the newest backup that isn't the original cluster's
/// - `spare:CONDITIONS`: the check value of an unwanted duplicate key
///
/// If the resource doesn't exist yet, the value is a generic label such as `<cluster ID>`.
pub(crate) fn placeholder_value(world: &World, name: &str) -> Option<String> {
    if let Some(conditions) = name.strip_prefix("spare:") {
        let check_value = world
            .cluster
            .current()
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
        _ => return cluster_value(Some(world), name),
    };
    Some(value.to_owned())
}

/// Like [`placeholder_value`], but for the `cluster`, `group`, or `address` of the original or
/// restored cluster instead of the current one.
pub(crate) fn placeholder_value_of(
    world: &World,
    origin: ClusterOrigin,
    name: &str,
) -> Option<String> {
    cluster_value(with_cluster(world, origin).as_ref(), name)
}

fn cluster_value(world: Option<&World>, name: &str) -> Option<String> {
    let record = world.and_then(World::cluster_record);
    let value = match name {
        "cluster" => record.map_or("<cluster ID>", |record| record.cluster.id()),
        "group" => record.map_or("<group ID>", |record| &record.security_group),
        "address" => world.and_then(first_hsm_address).unwrap_or("<address>"),
        _ => return None,
    };
    Some(value.to_owned())
}

/// Returns the IP address of the first HSM, even if that HSM isn't in service yet.
fn first_hsm_address(world: &World) -> Option<&str> {
    match world.cluster.current().nodes().first() {
        Some(node) => Some(&node.eni_ip),
        None => Some(&world.cluster_record()?.pending_hsms.first()?.address),
    }
}
