//! The operations that create, describe, modify, and delete clusters
//! (`docs/reference/lifecycle.md` §5).

use std::ops::RangeInclusive;

use dojo_base::{clock::Era, reason::Reason};
use serde_json::{Value, json};

use super::{
    ApiError, Call, ClusterRecord,
    call::{ApiResult, Stop, invalid_request, not_found, not_simulated, strings},
    network::{Placement, Subnet, VPC},
    operation::Service,
    progress::{CREATE_CLUSTER, DELETE_CLUSTER},
    tags,
    validation::missing_member,
};
use crate::{
    cloud::{Cluster, ClusterState},
    inferred,
    inferred::fill,
};

/// The maximum number of clusters per Region (`docs/reference/lifecycle.md` §2.2).
const CLUSTERS_MAX: usize = 4;

/// The valid range for a cluster's backup retention period, in days.
const RETENTION_DAYS: RangeInclusive<u16> = 7..=379;

const UNSUPPORTED_TYPE: &str = "Provided HsmType is not supported.";

pub(super) fn create(call: &mut Call) -> ApiResult {
    let mode = call.get_str("Mode");
    let network_type = call.get_str("NetworkType");
    let retention_days = requested_retention_days(call)?;
    let tags = tags::merge_requested(call, Vec::new())?;
    if call.get_str("HsmType") != Some(call.account.hsm_type()) {
        let current = Era::Y2026.versions().hsm_type;
        if call.get_str("HsmType") == Some(current) && mode.is_some() {
            return Err(not_simulated(format!(
                "{current} in this preset, which is set in 2023. Use the empty-account preset"
            )));
        }
        return Err(invalid_request(Reason::HsmType, UNSUPPORTED_TYPE));
    }
    if call.account.era >= Era::Y2026 && mode.is_none() {
        return Err(invalid_request(
            Reason::NoMode,
            "Mode is a required argument for this hsm type.",
        ));
    }
    let (placement, subnets) = requested_subnets(call)?;
    if network_type == Some("DUALSTACK") {
        // Only the lab's own subnets are known to have no IPv6 addresses.
        let is_imported = |id: &String| {
            call.account
                .network
                .subnet(id)
                .is_some_and(|subnet| subnet.is_imported)
        };
        if placement.is_placeholder(call.salt) || subnets.iter().all(is_imported) {
            return Err(not_simulated(
                "dual-stack clusters. Use the IPV4 network type",
            ));
        }
        return Err(invalid_request(Reason::NetworkType, inferred::API_NO_IPV6));
    }

    let source = if call.get_str("SourceBackupId").is_some() {
        let index = call.ready_backup("SourceBackupId")?;
        Some(call.account.backups[index].clone())
    } else {
        None
    };
    if let Some(backup) = &source
        && mode.is_some_and(|mode| backup.mode != mode)
    {
        return Err(invalid_request(Reason::Mode, inferred::API_MODE_MISMATCH));
    }
    if call.clusters().count() >= CLUSTERS_MAX {
        return Err(Stop::Ended(ApiError {
            code: "CloudHsmServiceException",
            message: "Cluster limit reached for the account.".to_owned(),
            reason: Reason::Quota,
            notice: Some(format!(
                "The default quota is {CLUSTERS_MAX} clusters in each Region."
            )),
        }));
    }
    // Each of these clusters needs one of the pregenerated CSRs.
    let new_clusters = call
        .account
        .clusters
        .iter()
        .filter(|record| !record.is_restored());
    if source.is_none() && new_clusters.count() >= CLUSTERS_MAX {
        return Err(not_simulated(format!(
            "more than {CLUSTERS_MAX} clusters across all Regions, other than restored ones"
        )));
    }

    let id = call.account.new_id("cluster", call.salt);
    let cluster = match &source {
        Some(backup) => {
            let mut restored = backup.cluster.restore();
            restored.set_id(&id);
            restored.set_state(ClusterState::CreateInProgress);
            restored
        }
        None => Cluster::empty(&id, ClusterState::CreateInProgress),
    };
    let defaults = call.account.new_record(cluster, *call.clock, call.salt);
    let record = ClusterRecord {
        subnets,
        has_external_client: call.is_external() && placement.vpc != VPC,
        placement,
        tags,
        due: Some(call.time_after(CREATE_CLUSTER)),
        mode: mode.map_or(defaults.mode.clone(), str::to_owned),
        retention_days: retention_days.unwrap_or(defaults.retention_days),
        is_backed_up: source.is_some(),
        source_backup: source.map(|backup| backup.id),
        ..defaults
    };
    let description = call.describe_cluster(&record, false);

    call.account.add_cluster(record);
    Ok(json!({ "Cluster": description }))
}

/// Returns the VPC of the request's subnets, and their distinct IDs sorted by Availability Zone.
fn requested_subnets(call: &Call) -> Result<(Placement, Vec<String>), Stop> {
    let mut subnets: Vec<&Subnet> = Vec::new();
    for id in strings(call.get("SubnetIds")) {
        let subnet = call.account.network.subnet(id);
        let Some(subnet) = subnet.filter(|subnet| subnet.placement.region == call.region) else {
            let message = fill(inferred::EC2_MISSING, &[("what", "subnet ID"), ("id", id)]);
            return Err(not_found(message));
        };
        if subnets
            .iter()
            .any(|other| other.placement != subnet.placement)
        {
            let message = "All the subnets provided must be in the same VPC.";
            return Err(invalid_request(Reason::Subnets, message));
        }
        if subnets.contains(&subnet) {
            continue;
        }
        if subnets.iter().any(|other| other.zone == subnet.zone) {
            let message = fill(inferred::API_TWO_SUBNETS, &[("zone", &subnet.zone)]);
            return Err(invalid_request(Reason::Subnets, message));
        }
        subnets.push(subnet);
    }

    subnets.sort_by_key(|subnet| &subnet.zone);
    let placement = subnets.first().map(|subnet| subnet.placement.clone());
    let ids = subnets.iter().map(|subnet| subnet.id.clone()).collect();
    Ok((placement.unwrap_or_default(), ids))
}

/// Returns the backup retention period in days, or `None` if the request doesn't set one.
fn requested_retention_days(call: &Call) -> Result<Option<u16>, Stop> {
    let Some(policy) = call.request.get("BackupRetentionPolicy") else {
        return Ok(None);
    };
    if policy["Type"].is_null() {
        return Err(missing_member(
            Service::CloudHsm,
            "BackupRetentionPolicy.type",
        ));
    }
    match policy["Value"].as_str().unwrap_or_default().parse() {
        Ok(days) if RETENTION_DAYS.contains(&days) => Ok(Some(days)),
        _ => Err(invalid_request(Reason::Retention, inferred::API_RETENTION)),
    }
}

pub(super) fn describe(call: &mut Call) -> ApiResult {
    call.check_filters(&["clusterIds", "vpcIds", "states"])?;

    // A script may be polling for a state that the cluster hasn't reached yet, so ignore the state
    // filter when deciding which pending change to advance the clock toward.
    let states = strings(&call.get("Filters")["states"]);
    let awaited_state = states.first().copied().unwrap_or_default();
    let next_change = call
        .clusters()
        .filter(|record| cluster_matches(call, record, awaited_state))
        .flat_map(|record| {
            let change = record.next_change().map(|change| change.due);
            change.into_iter().chain(call.activation_poll_time(record))
        })
        .min();
    // A script may also poll until a deleted cluster is no longer listed.
    let next_removal = deleted_clusters(call)
        .filter(|record| cluster_matches(call, record, record.state_name()))
        .filter_map(|record| record.due)
        .min();
    call.advance_clock_toward(next_change.or(next_removal));

    let clusters: Vec<Value> = call
        .clusters()
        .chain(deleted_clusters(call))
        .filter(|record| cluster_matches(call, record, call.reported_state(record)))
        .map(|record| call.describe_cluster(record, true))
        .collect();
    for record in &mut call.account.clusters {
        if clusters
            .iter()
            .any(|it| it["ClusterId"] == record.cluster.id() && it["State"] != "INITIALIZED")
        {
            record.activating_until = None;
        }
    }
    Ok(json!({ "Clusters": clusters }))
}

/// Returns `true` if the cluster would match the request's `Filters` if it were in `state`.
fn cluster_matches(call: &Call, record: &ClusterRecord, state: &str) -> bool {
    call.matches_filters(&[
        ("clusterIds", record.cluster.id()),
        ("vpcIds", &record.placement.vpc),
        ("states", state),
    ])
}

fn deleted_clusters<'a>(call: &'a Call) -> impl Iterator<Item = &'a ClusterRecord> {
    call.account
        .deleted_clusters
        .iter()
        .filter(|record| record.placement.region == call.region)
}

/// Rejects a new HSM type for an uninitialized cluster (`docs/reference/cluster-setup.md` §14).
pub(super) fn check_migration(call: &Call) -> Result<(), Stop> {
    let id = call.get_str("ClusterId").unwrap_or_default();
    let is_uninitialized = call.find_cluster(id).is_some_and(|index| {
        call.account.clusters[index].cluster.state() == ClusterState::Uninitialized
    });
    if call.get_str("HsmType").is_none() || !is_uninitialized {
        return Ok(());
    }
    let message = format!("Cluster {id} is in state UNINITIALIZED and cannot be modified.");
    Err(invalid_request(Reason::WrongState, message))
}

pub(super) fn modify(call: &mut Call) -> ApiResult {
    let retention_days = requested_retention_days(call)?;
    let index = call.cluster()?;
    let Some(retention_days) = retention_days else {
        return Err(invalid_request(Reason::NoChange, inferred::API_NO_CHANGE));
    };
    if call.account.clusters[index].due.is_some() {
        return Err(call.wrong_state(index));
    }

    call.account.clusters[index].retention_days = retention_days;
    Ok(json!({ "Cluster": call.describe_cluster(&call.account.clusters[index], true) }))
}

pub(super) fn delete(call: &mut Call) -> ApiResult {
    let index = call.cluster()?;
    let due = call.time_after(DELETE_CLUSTER);
    if call.account.clusters[index].due.is_some() {
        return Err(call.wrong_state(index));
    }
    let record = &mut call.account.clusters[index];
    if record.hsm_count() > 0 {
        let message = fill(inferred::API_HSMS_LEFT, &[("id", record.cluster.id())]);
        return Err(invalid_request(Reason::HsmsLeft, message));
    }

    record.cluster.set_state(ClusterState::DeleteInProgress);
    record.due = Some(due);
    call.account.note_deletion(index);
    Ok(json!({ "Cluster": call.describe_cluster(&call.account.clusters[index], false) }))
}
