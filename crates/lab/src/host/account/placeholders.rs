//! Resolves placeholders in lesson text that refer to the cluster or its AWS account.

use crate::host::{World, keys};

/// Returns the current value of a placeholder, or `None` if `name` isn't one of these:
///
/// - `cluster`: the cluster ID
/// - `group`: the ID of the cluster's security group
/// - `store`: the ID of the newest custom key store
/// - `address`: the IP address of the first HSM
/// - `spare:CONDITIONS`: the check value of an unwanted duplicate key
///
/// If the resource doesn't exist yet, the value is a generic label such as `<cluster ID>`.
pub(crate) fn placeholder_value(world: &World, name: &str) -> Option<String> {
    if let Some(conditions) = name.strip_prefix("spare:") {
        let check_value = world
            .cluster
            .nodes()
            .iter()
            .find_map(|node| keys::duplicate_check_value(node.hsm(), conditions));
        return Some(check_value.unwrap_or_else(|| "<check value>".to_owned()));
    }

    let record = world.cluster_record();
    let value = match name {
        "cluster" => record.map_or("<cluster ID>", |_| world.cluster.id()),
        "group" => record.map_or("<group ID>", |record| &record.security_group),
        "store" => world
            .newest_key_store()
            .map_or("<key store ID>", |store| &store.id),
        "address" => first_hsm_address(world).unwrap_or("<address>"),
        _ => return None,
    };
    Some(value.to_owned())
}

/// Returns the IP address of the first HSM, even if that HSM isn't in service yet.
fn first_hsm_address(world: &World) -> Option<&str> {
    match world.cluster.nodes().first() {
        Some(node) => Some(&node.eni_ip),
        None => Some(&world.cluster_record()?.pending_hsms.first()?.address),
    }
}
