//! Catches conditions about things that don't exist, which a typo could otherwise make true.

use dojo_cluster::{
    cloud::{Cluster, Node},
    service::network::is_region,
};
use dojo_lesson::{AwsFact, Fact};
use dojo_world::World;

use super::Condition;

/// Says what the condition refers to that doesn't exist. Such a condition fails even if negated.
pub(super) fn find_unknown(
    condition: &Condition,
    world: &World,
    cluster: &Cluster,
) -> Option<String> {
    match condition.facts.first()? {
        Fact::PasswordIs { name, .. }
        | Fact::LockedOut { name, .. }
        | Fact::Failures { name, .. }
        | Fact::KeyRegistered { name, .. }
        | Fact::HsmsInSync {
            name: Some(name), ..
        } => (!cluster.has_user(name)).then(|| format!("no HSM has a user named {name}")),
        Fact::HsmsInSync { .. } if cluster.nodes().is_empty() => {
            Some("there are no HSMs to compare".to_owned())
        }
        Fact::KeyWith { .. } => unknown_key_user(&condition.key_conditions, cluster),
        Fact::Aws(fact) => unknown_in_account(fact, world),
        _ => None,
    }
}

fn unknown_key_user(conditions: &[String], cluster: &Cluster) -> Option<String> {
    // A paused cluster's users are in its backup, and a deleted cluster's are unknown.
    let source = cluster.clone_source()?;
    let hsms = || cluster.nodes().iter().map(Node::hsm).chain([source]);
    conditions
        .iter()
        .filter_map(|condition| condition.split_once('='))
        .filter(|(field, _)| ["owner", "shared", "unshared"].contains(field))
        .find(|(_, name)| !hsms().any(|hsm| hsm.may_have_had_user(name)))
        .map(|(_, name)| format!("no HSM has ever had a user named {name}"))
}

fn unknown_in_account(fact: &AwsFact, world: &World) -> Option<String> {
    let account = world.effective_account();
    let unknown_id = |prefix: &str, kind: &str, id: Option<&String>| {
        id.filter(|id| !id.starts_with(prefix) || !account.may_have_had(id, &world.salt))
            .map(|id| format!("the account has never had a {kind} with the ID {id}"))
    };
    let unknown_cluster = |id| unknown_id("cluster-", "cluster", id);
    let unknown_group = |id| unknown_id("sg-", "security group", id);
    let is_zone = |zone: &str| {
        let region = zone.trim_end_matches(|c: char| c.is_ascii_lowercase());
        is_region(region) && account.network.zones(region).contains(zone)
    };

    match fact {
        AwsFact::Hsms {
            zone: Some(zone), ..
        } if !is_zone(zone) => Some(format!("there's no Availability Zone named {zone}")),
        AwsFact::Backups {
            region: Some(region),
            ..
        } if !is_region(region) => Some(format!("there's no Region named {region}")),
        AwsFact::Backups { id, .. } => unknown_id("backup-", "backup", id.as_ref()),
        AwsFact::Hsms { cluster, .. }
        | AwsFact::Retention { cluster, .. }
        | AwsFact::ClusterDeleted(cluster) => unknown_cluster(cluster.as_ref()),
        AwsFact::GroupAttached(id) => unknown_group(id.as_ref()),
        AwsFact::Ingress(traffic) | AwsFact::NoIngress(traffic) => {
            let source = Some(&traffic.source).filter(|source| source.starts_with("sg-"));
            unknown_group(traffic.group.as_ref()).or_else(|| unknown_group(source))
        }
        _ => None,
    }
}
