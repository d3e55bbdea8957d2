//! Builds a task's goal conditions about the AWS account. Each function takes the values of its
//! entry in [`CRITERION_KINDS`](super::CRITERION_KINDS).
//!
//! An ID must be in the starting state, because a learner's new resources get different IDs.

use dojo_cluster::service::ClusterRecord;
use dojo_lesson::{
    AwsFact, BackupState, Count, Fact, Goal, Resource, ResourceKind, Traffic, parse_value,
};
use dojo_world::World;

pub(super) fn hsms(values: &[String], _: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Hsms {
        cluster: None,
        zone: None,
        count: values[0].parse()?,
    }))
}

pub(super) fn zones(values: &[String], _: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Zones(values[0].parse()?)))
}

pub(super) fn hsms_in_zone(values: &[String], start: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Hsms {
        cluster: Some(cluster_id(&values[0], start)?),
        zone: Some(values[1].clone()),
        count: values[2].parse()?,
    }))
}

pub(super) fn hsm_deleted(values: &[String], start: &World) -> Result<Goal, String> {
    let account = start.effective_account();
    let hsms = account.live_records().flat_map(ClusterRecord::active_hsms);
    let id = known_id("HSM", &values[0], hsms.map(|(id, _)| id))?;
    Ok(not(AwsFact::HsmExists(id)))
}

pub(super) fn hsm_replaced(values: &[String], start: &World) -> Result<Goal, String> {
    let mut goals = vec![hsm_deleted(values, start)?];
    for record in start.effective_account().live_records() {
        if let Some((_, zone)) = record.active_hsms().find(|(id, _)| *id == values[0]) {
            let count = record
                .active_hsms()
                .filter(|(_, other)| *other == zone)
                .count();
            goals.push(goal(AwsFact::Hsms {
                cluster: Some(record.cluster.id().to_owned()),
                zone: Some(zone.to_owned()),
                count: Count::AtLeast(count.try_into().unwrap_or(u16::MAX)),
            }));
        }
    }
    Ok(Goal::AllOf(goals))
}

pub(super) fn clusters(values: &[String], _: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Clusters(values[0].parse()?)))
}

pub(super) fn cluster_deleted(values: &[String], start: &World) -> Result<Goal, String> {
    let cluster = Resource {
        cluster: cluster_id(&values[0], start)?,
        kind: ResourceKind::Cluster,
    };
    Ok(Goal::NoneOf(vec![Goal::Fact(Fact::StillExists(cluster))]))
}

pub(super) fn restored(values: &[String], start: &World) -> Result<Goal, String> {
    let id = values.first().map(|id| backup_id(id, start)).transpose()?;
    Ok(goal(AwsFact::Restored(id)))
}

pub(super) fn ingress(values: &[String], start: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Ingress(traffic(values, start)?)))
}

pub(super) fn no_ingress(values: &[String], start: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::NoIngress(traffic(values, start)?)))
}

pub(super) fn group_attached(values: &[String], start: &World) -> Result<Goal, String> {
    let id = group_id(&values[0], start)?;
    Ok(goal(AwsFact::GroupAttached(Some(id))))
}

pub(super) fn group_detached(values: &[String], start: &World) -> Result<Goal, String> {
    let id = group_id(&values[0], start)?;
    Ok(not(AwsFact::GroupAttached(Some(id))))
}

pub(super) fn retention(values: &[String], start: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Retention {
        cluster: Some(cluster_id(&values[0], start)?),
        days: values[1].parse()?,
    }))
}

pub(super) fn backup(values: &[String], start: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Backups {
        id: Some(backup_id(&values[0], start)?),
        region: None,
        state: parse_value("state", &values[1])?,
        count: Count::AtLeast(1),
    }))
}

pub(super) fn backup_copied(values: &[String], start: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Backups {
        id: Some(backup_id(&values[0], start)?),
        region: Some(values[1].clone()),
        state: BackupState::Ready,
        count: Count::AtLeast(1),
    }))
}

pub(super) fn backups(values: &[String], _: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::Backups {
        id: None,
        region: Some(values[1].clone()),
        state: parse_value("state", &values[0])?,
        count: values[2].parse()?,
    }))
}

pub(super) fn key_store(values: &[String], _: &World) -> Result<Goal, String> {
    Ok(goal(AwsFact::KeyStore {
        name: values[0].clone(),
        state: Some(parse_value("state", &values[1])?),
    }))
}

pub(super) fn no_key_store(values: &[String], _: &World) -> Result<Goal, String> {
    Ok(not(AwsFact::KeyStore {
        name: values[0].clone(),
        state: None,
    }))
}

fn traffic(values: &[String], start: &World) -> Result<Traffic, String> {
    if values[2].starts_with("sg-") {
        group_id(&values[2], start)?;
    }
    Traffic::parse(Some(group_id(&values[0], start)?), &values[2], &values[1])
}

fn cluster_id(id: &str, start: &World) -> Result<String, String> {
    let account = start.effective_account();
    known_id(
        "cluster",
        id,
        account.live_records().map(|record| record.cluster.id()),
    )
}

fn group_id(id: &str, start: &World) -> Result<String, String> {
    let account = start.effective_account();
    known_id(
        "security group",
        id,
        account.groups.iter().map(|group| &*group.id),
    )
}

fn backup_id(id: &str, start: &World) -> Result<String, String> {
    let account = start.effective_account();
    known_id(
        "backup",
        id,
        account.backups.iter().map(|backup| &*backup.id),
    )
}

fn known_id<'a>(
    noun: &str,
    id: &str,
    mut ids: impl Iterator<Item = &'a str>,
) -> Result<String, String> {
    ids.find(|known| *known == id)
        .map(str::to_owned)
        .ok_or_else(|| format!("the starting state has no {noun} with the ID \"{id}\""))
}

fn goal(fact: AwsFact) -> Goal {
    Goal::Fact(Fact::Aws(fact))
}

fn not(fact: AwsFact) -> Goal {
    Goal::NoneOf(vec![goal(fact)])
}
