//! Operations that add an HSM to a cluster, and delete one (`docs/reference/lifecycle.md` 5.2, 5.5 and 5.6).

use serde_json::json;

use super::{
    Call, Phase, Slot,
    account::derived_id,
    call::{Answer, Stop, invalid, no_resource},
    network::Subnet,
    progress::{CREATE_HSM, DELETE_HSM},
};
use crate::{cloud::ClusterState, hsm::Card, inferred, inferred::fill};

/// HSMs of an account at most (`docs/reference/lifecycle.md` 2.2).
const HSMS_MAX: usize = 6;

pub(super) fn create(call: &mut Call) -> Answer {
    let zone = call.text("AvailabilityZone").unwrap_or_default();
    let index = call.cluster()?;
    let record = &call.account.clusters[index];
    let id = record.cluster.id();
    match record.cluster.state() {
        ClusterState::CreateInProgress | ClusterState::DeleteInProgress => {
            return Err(call.wrong_state(index));
        }
        state if state != ClusterState::Active && record.hsm_count() > 0 => {
            let message = format!(
                "Cluster '{id}' already contains an HSM but has not yet been fully activated"
            );
            return Err(invalid("not-activated", message));
        }
        _ => {}
    }
    let no_subnet = || {
        invalid(
            "no-subnet",
            fill(inferred::API_NO_SUBNET, &[("id", id), ("zone", zone)]),
        )
    };
    let address = address(call, record.subnet_in(zone).ok_or_else(no_subnet)?)?;
    if call
        .account
        .clusters
        .iter()
        .map(|record| record.hsm_count())
        .sum::<usize>()
        >= HSMS_MAX
    {
        return Err(invalid(
            "quota",
            fill(
                inferred::API_QUOTA,
                &[("what", "HSMs"), ("limit", &HSMS_MAX.to_string())],
            ),
        ));
    }
    // It is a copy of this moment. What the tools change from now on does not reach it.
    let source = record
        .cluster
        .source_of_added()
        .map(|hsm| hsm.restored(String::new(), Card::default(), *call.clock));
    let (id, phase) = (
        call.account.new_id("hsm", call.salt),
        Phase::Creating(call.after(CREATE_HSM)),
    );
    let reply = call.describe_hsm(&call.account.clusters[index], &id, zone, &address, phase);
    call.account.back_up(index, *call.clock, call.salt);
    call.account.clusters[index].slots.push(Slot {
        id,
        zone: zone.to_owned(),
        address,
        phase,
        source,
    });
    call.account.selected = index;
    Ok(json!({ "Hsm": reply }))
}

/// Chooses a new HSM's IP address: the requested `IpAddress`, or else the next free address in the subnet.
fn address(call: &Call, subnet: &Subnet) -> Result<String, Stop> {
    let is_free = |address: &String| {
        *address != call.account.instance_address && !call.account.has_hsm_at(address)
    };
    let wanted = call.text("IpAddress");
    let found = subnet
        .addresses()
        .filter(is_free)
        .find(|address| wanted.is_none_or(|wanted| wanted == address));
    let values = [
        ("address", wanted.unwrap_or_default()),
        ("subnet", subnet.id),
    ];
    found.ok_or_else(|| invalid("address", fill(inferred::API_ADDRESS, &values)))
}

pub(super) fn delete(call: &mut Call) -> Answer {
    let index = call.cluster()?;
    let given = ["HsmId", "EniId", "EniIp"]
        .into_iter()
        .filter_map(|member| Some((member, call.text(member)?)));
    let [(member, wanted)] = given.collect::<Vec<_>>()[..] else {
        return Err(invalid("which-hsm", inferred::API_WHICH_HSM));
    };
    let is_meant = |id: &str, address: &str| match member {
        "HsmId" => id == wanted,
        "EniId" => derived_id("eni", id, call.salt) == wanted,
        _ => address == wanted,
    };
    let (record, phase) = (
        &call.account.clusters[index],
        Phase::Deleting(call.after(DELETE_HSM)),
    );
    let node = record
        .cluster
        .nodes()
        .iter()
        .find(|node| is_meant(node.hsm().id(), &node.eni_ip));
    let slot = record
        .slots
        .iter()
        .position(|slot| is_meant(&slot.id, &slot.address));
    let id = match (node, slot.map(|slot| (slot, record.slots[slot].phase))) {
        (None, None) => return Err(no_resource(wanted)),
        _ if record.due.is_some() => return Err(call.wrong_state(index)),
        (Some(node), _) => {
            let (id, zone, address) = (
                node.hsm().id().to_owned(),
                node.availability_zone.clone(),
                node.eni_ip.clone(),
            );
            call.account.back_up(index, *call.clock, call.salt);
            let record = &mut call.account.clusters[index];
            record.cluster.remove(&address);
            record.slots.push(Slot {
                id: id.clone(),
                zone,
                address,
                phase,
                source: None,
            });
            id
        }
        (None, Some((slot, Phase::Unclaimed | Phase::Degraded))) => {
            let record = &mut call.account.clusters[index];
            // The key of the request goes with its HSM.
            record
                .identity
                .take_if(|_| record.cluster.state() == ClusterState::Uninitialized);
            record.slots[slot].phase = phase;
            record.slots[slot].id.clone()
        }
        (None, Some((slot, _))) => {
            return Err(invalid(
                "wrong-state",
                fill(inferred::API_HSM_STATE, &[("id", &record.slots[slot].id)]),
            ));
        }
    };
    call.account.selected = index;
    Ok(json!({ "HsmId": id }))
}
