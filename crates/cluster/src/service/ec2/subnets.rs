//! The operations that create, describe, modify, and delete subnets.

use serde_json::{Value, json};

use super::{
    Listing, conflict, dependency_violation, error, filters, incomplete_request, interfaces,
    invalid_value, new_id, not_found, tags, vpcs,
};
use crate::{
    cloud::ClusterState,
    inferred::{self, fill},
    service::{
        Call,
        call::{ApiResult, Stop, not_simulated, quota_message},
        describe::without_nulls,
        network::{ACCOUNT, SUBNETS, SUBNETS_MAX, Subnet},
    },
};

const LISTING: Listing = Listing {
    selectors: &[("SubnetIds", "SubnetId")],
    not_found_code: "InvalidSubnetID.NotFound",
    noun: "subnet ID",
    filters: filters::SUBNETS,
};

pub(super) fn in_region<'a>(call: &'a Call) -> impl Iterator<Item = &'a Subnet> {
    call.account
        .network
        .subnets
        .iter()
        .filter(|subnet| subnet.placement.region == call.region)
}

fn describe_subnet(call: &Call, subnet: &Subnet) -> Value {
    let used = interfaces::in_region(call)
        .filter(|interface| {
            interface.vpc == subnet.placement.vpc && subnet.can_assign(interface.address)
        })
        .count();
    without_nulls(json!({
        "AvailabilityZone": subnet.zone,
        "AvailabilityZoneId": call.account.network.zone_id(&subnet.zone),
        "AvailableIpAddressCount": subnet.usable_range().len().saturating_sub(used),
        "CidrBlock": subnet.cidr,
        "DefaultForAz": subnet.is_default,
        "MapPublicIpOnLaunch": subnet.assigns_public_addresses,
        "State": "available",
        "SubnetId": subnet.id,
        "VpcId": subnet.placement.vpc,
        "OwnerId": ACCOUNT,
        "AssignIpv6AddressOnCreation": false,
        "Ipv6CidrBlockAssociationSet": [],
        "Tags": tags::describe(call, &subnet.id),
        "SubnetArn": format!("arn:aws:ec2:{}:{ACCOUNT}:subnet/{}", call.region, subnet.id),
        "EnableDns64": false,
        "Ipv6Native": false,
        "MapCustomerOwnedIpOnLaunch": false,
        "PrivateDnsNameOptionsOnLaunch": super::private_dns_name_options(),
        "BlockPublicAccessStates": super::public_access_states(call),
    }))
}

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let subnets = in_region(call)
        .map(|subnet| describe_subnet(call, subnet))
        .collect();
    Ok(json!({ "Subnets": LISTING.select(call, subnets)? }))
}

pub(crate) fn create(call: &mut Call) -> ApiResult {
    let vpc = vpcs::requested(call)?;
    let cidr = vpcs::requested_cidr(call, Some(vpc.cidr), "InvalidSubnet.Range")?;
    let zone = requested_zone(call)?;
    let tags = tags::specified(call, "subnet")?;
    let network = &call.account.network;
    if network.overlaps(&vpc.placement.vpc, cidr) {
        let message = fill(inferred::EC2_OVERLAP, &[("cidr", &cidr.to_string())]);
        return Err(error("InvalidSubnet.Conflict", message));
    }
    if network.subnets_in_vpc(&vpc.placement.vpc).count() >= SUBNETS_MAX {
        return Err(error(
            "SubnetLimitExceeded",
            quota_message("subnets", SUBNETS_MAX),
        ));
    }

    let subnet = Subnet {
        id: new_id(call, "subnet"),
        placement: vpc.placement,
        zone,
        cidr,
        assigns_public_addresses: false,
        is_default: false,
        is_imported: false,
        has_gateway: None,
    };
    call.account.network.tags.insert(subnet.id.clone(), tags);
    let description = describe_subnet(call, &subnet);
    call.account.network.subnets.push(subnet);
    Ok(json!({ "Subnet": description }))
}

/// Returns the Availability Zone that the request names, or else the Region's first one.
fn requested_zone(call: &Call) -> Result<String, Stop> {
    let name = call.get_str("AvailabilityZone");
    let id = call.get_str("AvailabilityZoneId");
    if name.is_some() && id.is_some() {
        return Err(conflict("AvailabilityZone", "AvailabilityZoneId"));
    }
    call.account
        .network
        .zones(call.region)
        .into_iter()
        .find(|zone| {
            name.is_none_or(|name| name == zone)
                && id.is_none_or(|id| id == call.account.network.zone_id(zone))
        })
        .ok_or_else(|| invalid_value(name.or(id).unwrap_or_default()))
}

/// Returns the index of the request's `SubnetId`, unless it's one that lessons depend on.
fn changeable_subnet(call: &Call) -> Result<usize, Stop> {
    let id = call.get_str("SubnetId").unwrap_or_default();
    let index = call
        .account
        .network
        .subnets
        .iter()
        .position(|subnet| subnet.id == id && subnet.placement.region == call.region)
        .ok_or_else(|| not_found(LISTING.not_found_code, LISTING.noun, id))?;
    if SUBNETS.iter().any(|standard| standard.id == id) {
        return Err(not_simulated(
            "modifying or deleting the four subnets that us-west-2 starts with",
        ));
    }
    Ok(index)
}

pub(crate) fn modify(call: &mut Call) -> ApiResult {
    let index = changeable_subnet(call)?;
    let value = call.get("MapPublicIpOnLaunch")["Value"]
        .as_bool()
        .ok_or_else(|| {
            incomplete_request(
                "attribute",
                "Add --map-public-ip-on-launch or its --no- form.",
            )
        })?;
    call.account.network.subnets[index].assigns_public_addresses = value;
    Ok(json!({}))
}

pub(crate) fn delete(call: &mut Call) -> ApiResult {
    let index = changeable_subnet(call)?;
    let id = &call.account.network.subnets[index].id;
    if interfaces::in_region(call).any(|interface| interface.subnet == Some(id)) {
        return Err(dependency_violation("subnet", id));
    }
    if call.clusters().any(|record| {
        record.subnets.contains(id) && record.cluster.state() != ClusterState::DeleteInProgress
    }) {
        return Err(not_simulated(
            "deleting a subnet that a cluster uses. Delete the cluster first",
        ));
    }
    let subnet = call.account.network.subnets.remove(index);
    call.account.network.tags.remove(&subnet.id);
    Ok(json!({}))
}
