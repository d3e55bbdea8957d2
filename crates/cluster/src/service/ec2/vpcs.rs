//! The operations that create, describe, modify, and delete VPCs.

use ipnet::Ipv4Net;
use serde_json::{Value, json};

use super::{
    Listing, conflict, dependency_violation, error, filters, incomplete_request, invalid_value,
    new_id, not_found, tags,
};
use crate::{
    inferred::{self, fill},
    service::{
        Call,
        account::derived_id,
        call::{ApiResult, Stop, not_simulated, quota_message},
        describe::without_nulls,
        network::{ACCOUNT, PREFIX_LENGTHS, Placement, Vpc},
    },
};

/// EC2's default quota for VPCs per Region.
const VPCS_MAX: usize = 5;

const LISTING: Listing = Listing {
    selectors: &[("VpcIds", "VpcId")],
    not_found_code: "InvalidVpcID.NotFound",
    noun: "vpc ID",
    filters: filters::VPCS,
};

pub(super) fn in_region<'a>(call: &'a Call) -> impl Iterator<Item = &'a Vpc> {
    call.account
        .network
        .vpcs
        .iter()
        .filter(|vpc| vpc.placement.region == call.region)
}

/// Looks up the request's `VpcId`.
pub(super) fn requested(call: &Call) -> Result<Vpc, Stop> {
    let id = call.get_str("VpcId").unwrap_or_default();
    in_region(call)
        .find(|vpc| vpc.placement.vpc == id)
        .cloned()
        .ok_or_else(|| not_found(LISTING.not_found_code, LISTING.noun, id))
}

/// Returns the request's `CidrBlock` with its host bits cleared. Fails with the error `code` if the
/// block is the wrong size or isn't inside `parent`.
pub(super) fn requested_cidr(
    call: &Call,
    parent: Option<Ipv4Net>,
    code: &'static str,
) -> Result<Ipv4Net, Stop> {
    let text = call
        .get_str("CidrBlock")
        .ok_or_else(|| incomplete_request("CIDR block", "Add --cidr-block."))?;
    let cidr: Ipv4Net = text.parse().map_err(|_| invalid_value(text))?;
    if !PREFIX_LENGTHS.contains(&cidr.prefix_len())
        || parent.is_some_and(|parent| !parent.contains(&cidr))
    {
        return Err(error(code, fill(inferred::EC2_RANGE, &[("cidr", text)])));
    }
    Ok(cidr.trunc())
}

fn describe_vpc(call: &Call, vpc: &Vpc) -> Value {
    let id = &vpc.placement.vpc;
    without_nulls(json!({
        "CidrBlock": vpc.cidr,
        "DhcpOptionsId": derived_id("dopt", call.region, call.salt),
        "BlockPublicAccessStates": super::public_access_states(call),
        "State": "available",
        "VpcId": id,
        "OwnerId": ACCOUNT,
        "InstanceTenancy": "default",
        "CidrBlockAssociationSet": [{
            "AssociationId": derived_id("vpc-cidr-assoc", id, call.salt),
            "CidrBlock": vpc.cidr,
            "CidrBlockState": { "State": "associated" },
        }],
        "IsDefault": call.account.network.subnets_in_vpc(id).any(|subnet| subnet.is_default),
        "Tags": tags::describe(call, id),
    }))
}

pub(crate) fn describe(call: &mut Call) -> ApiResult {
    let vpcs = in_region(call).map(|vpc| describe_vpc(call, vpc)).collect();
    Ok(json!({ "Vpcs": LISTING.select(call, vpcs)? }))
}

pub(crate) fn create(call: &mut Call) -> ApiResult {
    if call.get("AmazonProvidedIpv6CidrBlock") == true {
        return Err(not_simulated("IPv6 addresses"));
    }
    if call
        .get_str("InstanceTenancy")
        .is_some_and(|tenancy| tenancy != "default")
    {
        return Err(not_simulated("dedicated tenancy"));
    }
    let cidr = requested_cidr(call, None, "InvalidVpc.Range")?;
    let tags = tags::specified(call, "vpc")?;
    if in_region(call).count() >= VPCS_MAX {
        return Err(error("VpcLimitExceeded", quota_message("VPCs", VPCS_MAX)));
    }

    let placement = Placement {
        region: call.region.to_owned(),
        vpc: new_id(call, "vpc"),
    };
    call.account
        .network
        .tags
        .insert(placement.vpc.clone(), tags);
    let vpc = Vpc { placement, cidr };
    let mut description = describe_vpc(call, &vpc);
    description["State"] = "pending".into();
    call.account.add_vpc(vpc, call.salt);
    Ok(json!({ "Vpc": description }))
}

/// Validates a change to a VPC's DNS settings. Nothing that's simulated depends on them or reports
/// them, so they aren't stored.
pub(crate) fn modify(call: &mut Call) -> ApiResult {
    requested(call)?;
    let attributes = ["EnableDnsHostnames", "EnableDnsSupport"];
    match attributes.map(|name| call.request.contains_key(name)) {
        [true, true] => Err(conflict(attributes[0], attributes[1])),
        [false, false] => Err(incomplete_request(
            "attribute",
            "Add an option such as --enable-dns-hostnames.",
        )),
        _ => Ok(json!({})),
    }
}

pub(crate) fn delete(call: &mut Call) -> ApiResult {
    let Vpc { placement, .. } = requested(call)?;
    let account = &mut *call.account;
    let has_attached_group = account
        .groups
        .iter()
        .any(|group| group.placement == placement && account.instance_groups.contains(&group.id));
    if has_attached_group
        || account
            .network
            .subnets_in_vpc(&placement.vpc)
            .next()
            .is_some()
    {
        return Err(dependency_violation("vpc", &placement.vpc));
    }
    account.groups.retain(|group| group.placement != placement);
    account
        .network
        .vpcs
        .retain(|vpc| vpc.placement != placement);
    account.network.tags.remove(&placement.vpc);
    Ok(json!({}))
}
