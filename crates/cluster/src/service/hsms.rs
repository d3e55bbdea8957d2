//! The operations that create and delete HSMs (`docs/reference/lifecycle.md` §5.2, 5.5 and 5.6).

use dojo_base::reason::Reason;
use serde_json::json;

use super::{
    Backup, Call, ClusterRecord, HsmPhase, PendingHsm,
    call::{
        ApiResult, Stop, invalid_request, invalid_request_with_notice, not_simulated,
        quota_message, resource_not_found,
    },
    network::{Subnet, VPC},
    progress::{CREATE_HSM, DELETE_HSM},
};
use crate::{cloud::ClusterState, hsm::Card, inferred, inferred::fill};

/// The maximum number of HSMs per Region (`docs/reference/lifecycle.md` §2.2).
const HSMS_MAX: usize = 6;

const TOO_SOON: &str = "The cluster has been activated, but AWS takes a minute or more to find out. \
    Poll describe-clusters until the state is ACTIVE, and then add the HSM.";

pub(super) fn create(call: &mut Call) -> ApiResult {
    let zone = call.get_str("AvailabilityZone").unwrap_or_default();
    let index = call.cluster()?;
    let record = &call.account.clusters[index];
    let id = record.cluster.id();
    let state = record.cluster.state();
    if matches!(
        state,
        ClusterState::CreateInProgress | ClusterState::DeleteInProgress
    ) {
        return Err(call.wrong_state(index));
    }
    let is_activating = call.is_activating(record);
    if (state != ClusterState::Active || is_activating) && record.hsm_count() > 0 {
        let message =
            format!("Cluster '{id}' already contains an HSM but has not yet been fully activated");
        if !is_activating {
            return Err(invalid_request(Reason::NotActivated, message));
        }
        // A script may retry this request instead of polling.
        call.advance_clock_toward(call.activation_poll_time(record));
        return Err(invalid_request_with_notice(
            Reason::NotActivated,
            &message,
            TOO_SOON.to_owned(),
        ));
    }

    let mut resumed = None;
    if state == ClusterState::Active && is_paused(record) {
        let Some(backup) = newest_backup(call, record) else {
            let message = fill(inferred::API_NO_BACKUP, &[("id", id)]);
            return Err(invalid_request(Reason::WrongState, message));
        };
        resumed = Some(backup.contents());
    }

    let Some(subnet) = call.account.network.subnet_in(record, zone) else {
        let message = fill(inferred::API_NO_SUBNET, &[("id", id), ("zone", zone)]);
        return Err(invalid_request(Reason::NoSubnet, message));
    };
    let address = choose_address(call, subnet)?;
    let hsm_count: usize = call.clusters().map(ClusterRecord::hsm_count).sum();
    if hsm_count >= HSMS_MAX {
        return Err(invalid_request(
            Reason::Quota,
            quota_message("HSMs", HSMS_MAX),
        ));
    }

    let cluster = &mut call.account.clusters[index].cluster;
    if let Some(backup) = resumed {
        cluster.resume_from(backup);
    }
    // The new HSM is restored from a snapshot taken now, so it misses changes that tools make while
    // it's being created.
    let source = cluster
        .clone_source()
        .map(|hsm| hsm.restored(String::new(), Card::default(), *call.clock));
    let id = call.account.new_id("hsm", call.salt);
    let phase = HsmPhase::Creating(call.time_after(CREATE_HSM));
    let description = call.describe_hsm(&call.account.clusters[index], &id, zone, &address, phase);

    call.account.back_up(index, *call.clock, call.salt);
    call.account.clusters[index].pending_hsms.push(PendingHsm {
        id,
        zone: zone.to_owned(),
        address,
        phase,
        source,
    });
    call.account.note_activity(index);
    Ok(json!({ "Hsm": description }))
}

/// Returns `true` if the cluster has no running HSMs, and AWS isn't replacing one.
fn is_paused(record: &ClusterRecord) -> bool {
    let is_replaced = |hsm: &PendingHsm| matches!(hsm.phase, HsmPhase::Replacing(_));
    record.cluster.nodes().is_empty() && !record.pending_hsms.iter().any(is_replaced)
}

/// Returns the backup that a paused cluster resumes from: the newest of its own backups and the one
/// that it was created from (`docs/reference/availability.md` §4).
fn newest_backup<'a>(call: &'a Call, record: &ClusterRecord) -> Option<&'a Backup> {
    let backups = call.account.backups.iter();
    backups
        .filter(|it| it.deletion_time.is_none() && it.region == record.placement.region)
        .filter(|it| {
            it.cluster_id() == record.cluster.id() || record.source_backup.as_ref() == Some(&it.id)
        })
        .max_by_key(|it| it.created)
}

/// Chooses a new HSM's IP address: the requested `IpAddress`, or else the next free address in the
/// subnet.
fn choose_address(call: &Call, subnet: &Subnet) -> Result<String, Stop> {
    let requested = call.get_str("IpAddress");
    if let Some(address) = requested
        && is_used_in_another_vpc(call, subnet, address)
    {
        return Err(not_simulated(format!(
            "using {address} in two VPCs. Choose another IP address"
        )));
    }
    let is_free = |address: &String| call.account.is_address_free(address);
    let address = match requested {
        // A placeholder's range is a guess, so it can't rule out an address.
        Some(address) if subnet.placement.is_placeholder(call.salt) => address
            .parse::<std::net::Ipv4Addr>()
            .ok()
            .map(|address| address.to_string())
            .filter(is_free),
        Some(address) => subnet
            .can_assign(address)
            .then(|| address.to_owned())
            .filter(is_free),
        None => subnet.addresses().find(is_free),
    };
    address.ok_or_else(|| {
        let values = [
            ("address", requested.unwrap_or_default()),
            ("subnet", &subnet.id),
        ];
        invalid_request(Reason::Address, fill(inferred::API_ADDRESS, &values))
    })
}

/// Returns `true` if AWS would assign `address`, but the simulator has used it elsewhere.
fn is_used_in_another_vpc(call: &Call, subnet: &Subnet, address: &str) -> bool {
    let is_client = address == call.account.instance_address && subnet.placement.vpc != VPC;
    let is_hsm = call
        .account
        .clusters
        .iter()
        .filter(|record| record.placement != subnet.placement)
        .flat_map(ClusterRecord::hsm_locations)
        .any(|hsm| hsm.address == address);
    (is_client || is_hsm)
        && (subnet.can_assign(address) || subnet.placement.is_placeholder(call.salt))
}

pub(super) fn delete(call: &mut Call) -> ApiResult {
    let index = call.cluster()?;
    let selectors: Vec<_> = ["HsmId", "EniId", "EniIp"]
        .into_iter()
        .filter_map(|member| Some((member, call.get_str(member)?)))
        .collect();
    let [(member, value)] = selectors[..] else {
        return Err(invalid_request(Reason::WhichHsm, inferred::API_WHICH_HSM));
    };
    let is_target = |id: &str, address: &str| match member {
        "HsmId" => id == value,
        "EniId" => call.account.interface_id(id, address, call.salt) == value,
        _ => address == value,
    };

    let record = &call.account.clusters[index];
    let node = record
        .cluster
        .nodes()
        .iter()
        .find(|node| is_target(node.hsm().id(), &node.eni_ip));
    let pending_index = record
        .pending_hsms
        .iter()
        .position(|hsm| is_target(&hsm.id, &hsm.address));
    if record.due.is_some() && (node.is_some() || pending_index.is_some()) {
        return Err(call.wrong_state(index));
    }

    let phase = HsmPhase::Deleting(call.time_after(DELETE_HSM));
    let id = if let Some(node) = node {
        let id = node.hsm().id().to_owned();
        let hsm = PendingHsm {
            id: id.clone(),
            zone: node.availability_zone.clone(),
            address: node.eni_ip.clone(),
            phase,
            source: None,
        };
        call.account.back_up(index, *call.clock, call.salt);
        call.account.archive_log(&hsm.address, *call.clock);
        let record = &mut call.account.clusters[index];
        record.cluster.remove(&hsm.address);
        record.pending_hsms.push(hsm);
        id
    } else if let Some(pending_index) = pending_index {
        let record = &mut call.account.clusters[index];
        let hsm = &mut record.pending_hsms[pending_index];
        if !matches!(
            hsm.phase,
            HsmPhase::Uninitialized | HsmPhase::Degraded | HsmPhase::Replacing(_)
        ) {
            let message = fill(inferred::API_HSM_STATE, &[("id", &hsm.id)]);
            return Err(invalid_request(Reason::WrongState, message));
        }
        // In an uninitialized cluster, this HSM holds the private key for the cluster's CSR.
        // Discard the CSR so that the next HSM gets a new one.
        if record.cluster.state() == ClusterState::Uninitialized {
            record.identity = None;
        }
        hsm.phase = phase;
        hsm.source = None;
        hsm.id.clone()
    } else {
        return Err(resource_not_found(value));
    };
    call.account.note_activity(index);
    Ok(json!({ "HsmId": id }))
}
