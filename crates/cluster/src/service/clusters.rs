//! Operations that create, show, change and delete a cluster (`docs/reference/lifecycle.md` 5).

use dojo_base::clock::Era;
use serde_json::json;

use super::{
    Call, Record,
    call::{Answer, Stop, invalid, not_found, texts},
    network::{REGION, Subnet},
    operation::Service,
    progress::{CREATE_CLUSTER, DELETE_CLUSTER},
    tags,
    validation::missing_member,
};
use crate::{cloud::ClusterState, inferred, inferred::fill};

/// Clusters of an account at most (`docs/reference/lifecycle.md` 2.2).
const CLUSTERS_MAX: usize = 4;

const UNSUPPORTED_TYPE: &str = "Provided HsmType is not supported.";

pub(super) fn create(call: &mut Call) -> Answer {
    let mode = call.text("Mode");
    let network_type = call.text("NetworkType");
    let (retention, tags) = (retention(call)?, tags::changed(call, Vec::new())?);
    if call.text("HsmType") != Some(call.account.hsm_type()) {
        return Err(invalid("hsm-type", UNSUPPORTED_TYPE));
    }
    if call.account.era >= Era::Y2026 && mode.is_none() {
        return Err(invalid(
            "no-mode",
            "Mode is a required argument for this hsm type.",
        ));
    }
    let subnets = subnets(call)?;
    if network_type == Some("DUALSTACK") {
        return Err(invalid("network-type", inferred::API_NO_IPV6));
    }
    let source = call
        .text("SourceBackupId")
        .map(|_| call.ready_backup("SourceBackupId"))
        .transpose()?;
    let source = source.map(|index| call.account.backups[index].clone());
    if source
        .as_ref()
        .zip(mode)
        .is_some_and(|(backup, mode)| backup.mode != mode)
    {
        return Err(invalid("mode", inferred::API_OTHER_MODE));
    }
    if call.account.clusters.len() >= CLUSTERS_MAX {
        return Err(invalid(
            "quota",
            fill(
                inferred::API_QUOTA,
                &[("what", "clusters"), ("limit", &CLUSTERS_MAX.to_string())],
            ),
        ));
    }
    let id = call.account.new_id("cluster", call.salt);
    let plain = call.account.new_record(&id, *call.clock, call.salt);
    let mut record = Record {
        subnets,
        tags,
        due: Some(call.after(CREATE_CLUSTER)),
        mode: mode.map_or(plain.mode.clone(), str::to_owned),
        retention_days: retention.unwrap_or(plain.retention_days),
        is_backed_up: source.is_some(),
        source_backup: source.as_ref().map(|backup| backup.id.clone()),
        cluster: source.map_or(plain.cluster.clone(), |backup| backup.cluster.restore()),
        ..plain
    };
    record.cluster.set_id(&id);
    record.cluster.set_state(ClusterState::CreateInProgress);
    let reply = call.describe_cluster(&record, false);
    // A cluster that is created twice by mistake does not take the place of the one that is being worked on.
    if call
        .account
        .selected_record()
        .is_none_or(|other| other.cluster.state() == ClusterState::DeleteInProgress)
    {
        call.account.selected = call.account.clusters.len();
    }
    call.account.clusters.push(record);
    Ok(json!({ "Cluster": reply }))
}

/// Returns the subnets of a new cluster in the order of their zones. One that is named twice counts once.
fn subnets(call: &Call) -> Result<Vec<String>, Stop> {
    let mut subnets: Vec<&Subnet> = Vec::new();
    for id in texts(call.get("SubnetIds")) {
        if call.region != REGION && Subnet::find(id).is_none() {
            return Err(call.no_network());
        }
        let found = Subnet::find(id).filter(|_| call.region == REGION);
        let subnet = found.ok_or_else(|| {
            not_found(fill(
                inferred::EC2_MISSING,
                &[("what", "subnet ID"), ("id", id)],
            ))
        })?;
        match subnets.iter().find(|other| other.zone == subnet.zone) {
            None => subnets.push(subnet),
            Some(other) if *other == subnet => {}
            Some(_) => {
                return Err(invalid(
                    "subnets",
                    fill(inferred::API_TWO_SUBNETS, &[("zone", subnet.zone)]),
                ));
            }
        }
    }
    subnets.sort_by_key(|subnet| subnet.zone);
    Ok(subnets
        .into_iter()
        .map(|subnet| subnet.id.to_owned())
        .collect())
}

/// Returns the retention period in days, if the request has a `BackupRetentionPolicy`.
fn retention(call: &Call) -> Result<Option<u16>, Stop> {
    let Some(policy) = call.request.get("BackupRetentionPolicy") else {
        return Ok(None);
    };
    match policy["Value"].as_str().unwrap_or_default().parse() {
        _ if policy["Type"].is_null() => Err(missing_member(
            Service::CloudHsm,
            "BackupRetentionPolicy.type",
        )),
        Ok(days @ 7..=379) => Ok(Some(days)),
        _ => Err(invalid("retention", inferred::API_RETENTION)),
    }
}

pub(super) fn describe(call: &mut Call) -> Answer {
    call.check_filters(&["clusterIds", "vpcIds", "states"])?;
    let is_meant = |call: &Call, record: &Record, state: &str| {
        call.passes(&[
            ("clusterIds", record.cluster.id()),
            ("vpcIds", super::network::VPC),
            ("states", state),
        ])
    };
    // A loop may wait until a cluster passes a filter for its state.
    let states = texts(&call.get("Filters")["states"]);
    let watched = call
        .clusters()
        .iter()
        .filter(|record| is_meant(call, record, states.first().copied().unwrap_or_default()));
    let next_change = watched
        .filter_map(|record| record.pending())
        .min()
        .map(|pending| pending.due);
    // A script may also poll until a deleted cluster is no longer listed.
    let unlisted = deleted(call)
        .iter()
        .filter(|record| is_meant(call, record, record.state_word()));
    call.approach(next_change.or(unlisted.filter_map(|record| record.due).min()));
    let listed = call.clusters().iter().chain(deleted(call));
    let found = listed.filter(|record| is_meant(call, record, record.state_word()));
    Ok(
        json!({ "Clusters": found.map(|record| call.describe_cluster(record, true)).collect::<Vec<_>>() }),
    )
}

/// Returns the clusters that the Region still lists as `DELETED`.
fn deleted<'a>(call: &'a Call) -> &'a [Record] {
    if call.region == REGION {
        &call.account.deleted_clusters
    } else {
        &[]
    }
}

pub(super) fn modify(call: &mut Call) -> Answer {
    let (retention, index) = (retention(call)?, call.cluster()?);
    match retention {
        None => return Err(invalid("no-change", inferred::API_NO_CHANGE)),
        _ if call.account.clusters[index].due.is_some() => return Err(call.wrong_state(index)),
        Some(days) => call.account.clusters[index].retention_days = days,
    }
    Ok(json!({ "Cluster": call.describe_cluster(&call.account.clusters[index], true) }))
}

pub(super) fn delete(call: &mut Call) -> Answer {
    let (index, due) = (call.cluster()?, call.after(DELETE_CLUSTER));
    if call.account.clusters[index].due.is_some() {
        return Err(call.wrong_state(index));
    }
    let record = &mut call.account.clusters[index];
    if record.hsm_count() > 0 {
        return Err(invalid(
            "hsms-left",
            fill(inferred::API_HSMS_LEFT, &[("id", record.cluster.id())]),
        ));
    }
    record.cluster.set_state(ClusterState::DeleteInProgress);
    record.due = Some(due);
    Ok(json!({ "Cluster": call.describe_cluster(&call.account.clusters[index], true) }))
}
