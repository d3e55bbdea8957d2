//! The EC2 and STS operations needed for cluster setup, such as describing the network and opening
//! a cluster's ports (`docs/reference/lifecycle.md` §8).

mod filters;
mod instance;
mod rules;

use serde_json::{Value, json};

pub(super) use self::rules::{authorize, revoke};
use self::{filters::Filters, rules::describe_permission};
use super::{
    ApiError, Call,
    account::derived_id,
    call::{ApiResult, Stop, not_simulated, quota_message, strings},
    describe::without_nulls,
    network::{
        ACCOUNT, HSM_PORTS, INSTANCE, REGION, Rule, SUBNETS, SecurityGroup, VPC, VPC_CIDR, ZONES,
    },
};
use crate::{inferred, inferred::fill};

/// The maximum number of security groups per instance.
const GROUPS_MAX: usize = 5;

fn error(code: &'static str, message: String) -> Stop {
    Stop::Ended(ApiError {
        code,
        message,
        reason: "ec2",
        notice: None,
    })
}

/// Returns EC2's `DryRunOperation` error, which means the request would have succeeded.
pub(super) fn dry_run() -> Stop {
    error(
        "DryRunOperation",
        "Request would have succeeded, but DryRun flag is set.".to_owned(),
    )
}

/// Returns the error for two request members that can't be used together.
fn conflict(first: &str, second: &str) -> Stop {
    error(
        "InvalidParameterCombination",
        fill(
            inferred::EC2_COMBINATION,
            &[("first", first), ("second", second)],
        ),
    )
}

fn not_found(class: &'static str, what: &str, id: &str) -> Stop {
    error(
        class,
        fill(inferred::EC2_MISSING, &[("what", what), ("id", id)]),
    )
}

fn invalid_value(value: &str) -> Stop {
    error(
        "InvalidParameterValue",
        fill(inferred::EC2_VALUE, &[("value", value)]),
    )
}

fn invalid_value_with_notice(message: String, cause: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        code: "InvalidParameterValue",
        message,
        reason: "ec2",
        notice: Some(cause.into()),
    })
}

/// Returns the error for a request that's missing a required part, such as a rule's source. `what`
/// names the part, and `advice` is shown as a simulator notice.
fn incomplete_request(what: &str, advice: &str) -> Stop {
    invalid_value_with_notice(fill(inferred::EC2_INCOMPLETE, &[("what", what)]), advice)
}

/// The parts of an EC2 `Describe*` operation that vary by resource type.
struct Listing {
    /// The request parameters that select resources by ID or name, as `(parameter, response field)`
    /// pairs such as `("VpcIds", "VpcId")`. The first pair's field must be unique across Regions.
    selectors: &'static [(&'static str, &'static str)],
    /// The error code for an unknown ID or name.
    not_found_code: &'static str,
    /// What the "not found" message calls the ID or name, such as "subnet ID".
    noun: &'static str,
    filters: Filters,
    /// Whether this resource type typically exists in every Region of a real account, as
    /// Availability Zones do. If so, a request to another Region gets a simulator notice instead of
    /// an empty list.
    is_in_every_region: bool,
}

impl Listing {
    /// Returns the resources that match the request's IDs, names, and filters.
    fn select(&self, call: &Call, mut resources: Vec<Value>) -> Result<Vec<Value>, Stop> {
        if call.region != REGION {
            // An ID from the lab's Region can't exist in another Region, so AWS would report it as
            // not found.
            let (selector, member) = self.selectors[0];
            for id in strings(call.get(selector)) {
                if resources.iter().any(|resource| resource[member] == id) {
                    return Err(not_found(self.not_found_code, self.noun, id));
                }
            }
            if self.is_in_every_region {
                return Err(call.other_region_error());
            }
            resources.clear();
        }

        for (selector, member) in self.selectors {
            let names = strings(call.get(selector));
            for name in &names {
                if !resources.iter().any(|resource| resource[member] == *name) {
                    return Err(not_found(self.not_found_code, self.noun, name));
                }
            }
            if !names.is_empty() {
                resources.retain(|resource| names.iter().any(|name| resource[member] == *name));
            }
        }

        for filter in call.get("Filters").as_array().into_iter().flatten() {
            self.filters.apply(filter, &mut resources)?;
        }
        Ok(resources)
    }
}

fn name_tag(name: &str) -> Value {
    json!([{ "Key": "Name", "Value": name }])
}

/// Converts an Availability Zone name to an ID such as `usw2-az1`. AWS varies this mapping by
/// account, so the simulator simply numbers the zones in order.
fn zone_id(zone: &str) -> String {
    let index = ZONES.iter().take_while(|other| **other != zone).count();
    format!("usw2-az{}", index + 1)
}

pub(super) fn describe_subnets(call: &mut Call) -> ApiResult {
    let subnets = SUBNETS.iter().map(|subnet| {
        let free_addresses = subnet
            .addresses()
            .filter(|address| call.account.is_address_free(address))
            .count();
        json!({
            "AvailabilityZone": subnet.zone,
            "AvailabilityZoneId": zone_id(subnet.zone),
            "AvailableIpAddressCount": free_addresses,
            "CidrBlock": subnet.cidr(),
            "DefaultForAz": false,
            "MapPublicIpOnLaunch": subnet.third_octet == 0,
            "State": "available",
            "SubnetId": subnet.id,
            "VpcId": VPC,
            "OwnerId": ACCOUNT,
            "AssignIpv6AddressOnCreation": false,
            "Ipv6CidrBlockAssociationSet": [],
            "Tags": name_tag(subnet.name),
            "SubnetArn": format!("arn:aws:ec2:{REGION}:{ACCOUNT}:subnet/{}", subnet.id),
            "EnableDns64": false,
            "Ipv6Native": false,
        })
    });
    let listing = Listing {
        selectors: &[("SubnetIds", "SubnetId")],
        not_found_code: "InvalidSubnetID.NotFound",
        noun: "subnet ID",
        filters: filters::SUBNETS,
        is_in_every_region: true,
    };
    Ok(json!({ "Subnets": listing.select(call, subnets.collect())? }))
}

pub(super) fn describe_vpcs(call: &mut Call) -> ApiResult {
    let vpc = json!({
        "CidrBlock": VPC_CIDR,
        "State": "available",
        "VpcId": VPC,
        "OwnerId": ACCOUNT,
        "InstanceTenancy": "default",
        "CidrBlockAssociationSet": [{
            "AssociationId": derived_id("vpc-cidr-assoc", VPC, call.salt),
            "CidrBlock": VPC_CIDR,
            "CidrBlockState": { "State": "associated" },
        }],
        "IsDefault": false,
        "Tags": name_tag("cloudhsm"),
    });
    let listing = Listing {
        selectors: &[("VpcIds", "VpcId")],
        not_found_code: "InvalidVpcID.NotFound",
        noun: "vpc ID",
        filters: filters::VPCS,
        is_in_every_region: true,
    };
    Ok(json!({ "Vpcs": listing.select(call, vec![vpc])? }))
}

pub(super) fn describe_zones(call: &mut Call) -> ApiResult {
    if call.get("AllAvailabilityZones") == true {
        return Err(not_simulated(
            "Local Zones or Wavelength Zones, so it can't handle --all-availability-zones",
        ));
    }
    let zones = ZONES.map(|zone| {
        json!({
            "State": "available",
            "OptInStatus": "opt-in-not-required",
            "Messages": [],
            "RegionName": REGION,
            "ZoneName": zone,
            "ZoneId": zone_id(zone),
            "NetworkBorderGroup": REGION,
            "ZoneType": "availability-zone",
        })
    });
    let listing = Listing {
        selectors: &[("ZoneNames", "ZoneName"), ("ZoneIds", "ZoneId")],
        not_found_code: "InvalidParameterValue",
        noun: "zone",
        filters: filters::ZONES,
        is_in_every_region: true,
    };
    Ok(json!({ "AvailabilityZones": listing.select(call, zones.into())? }))
}

fn describe_group(call: &Call, group: &SecurityGroup) -> Value {
    let SecurityGroup { id, name, rules } = group;
    let outbound = if name == "default" {
        Rule {
            protocol: "-1".to_owned(),
            ports: (0, 0),
            source: "0.0.0.0/0".to_owned(),
            description: None,
        }
    } else {
        Rule::tcp(HSM_PORTS, id)
    };
    let arn = format!("arn:aws:ec2:{REGION}:{ACCOUNT}:security-group/{id}");
    without_nulls(json!({
        "GroupId": id,
        "IpPermissionsEgress": [describe_permission(&outbound)],
        "VpcId": VPC,
        "SecurityGroupArn": call.after_2023(arn),
        "OwnerId": ACCOUNT,
        "GroupName": name,
        "IpPermissions": rules.iter().map(describe_permission).collect::<Vec<_>>(),
    }))
}

pub(super) fn describe_groups(call: &mut Call) -> ApiResult {
    let groups = call
        .account
        .groups
        .iter()
        .map(|group| describe_group(call, group));
    let listing = Listing {
        selectors: &[("GroupIds", "GroupId"), ("GroupNames", "GroupName")],
        not_found_code: "InvalidGroup.NotFound",
        noun: "security group",
        filters: filters::GROUPS,
        is_in_every_region: true,
    };
    Ok(json!({ "SecurityGroups": listing.select(call, groups.collect())? }))
}

pub(super) fn describe_instances(call: &mut Call) -> ApiResult {
    if let Some(limit) = call.get("MaxResults").as_i64() {
        if !strings(call.get("InstanceIds")).is_empty() {
            return Err(conflict("InstanceIds", "MaxResults"));
        }
        if limit <= 0 {
            return Err(invalid_value(&limit.to_string()));
        }
    }

    let listing = Listing {
        selectors: &[("InstanceIds", "InstanceId")],
        not_found_code: "InvalidInstanceID.NotFound",
        noun: "instance ID",
        filters: filters::INSTANCES,
        is_in_every_region: false,
    };
    let reservation = |instance| {
        let id = derived_id("r", INSTANCE, call.salt);
        json!({ "ReservationId": id, "OwnerId": ACCOUNT, "Groups": [], "Instances": [instance] })
    };
    let instances = listing.select(call, vec![instance::describe(call)])?;
    Ok(json!({ "Reservations": instances.into_iter().map(reservation).collect::<Value>() }))
}

fn group_index(call: &Call, id: &str) -> Result<usize, Stop> {
    match call.account.groups.iter().position(|group| group.id == id) {
        Some(index) if call.region == REGION => Ok(index),
        None if call.region != REGION => Err(call.other_region_error()),
        _ => Err(not_found("InvalidGroup.NotFound", "security group", id)),
    }
}

/// Handles `ModifyInstanceAttribute`. The request's `Groups` list replaces all of the instance's
/// security groups.
pub(super) fn modify_instance(call: &mut Call) -> ApiResult {
    let id = call.get_str("InstanceId").unwrap_or_default();
    if id != INSTANCE || call.region != REGION {
        return Err(not_found("InvalidInstanceID.NotFound", "instance ID", id));
    }

    let mut groups = Vec::new();
    for group_id in strings(call.get("Groups")) {
        group_index(call, group_id)?;
        if !groups.iter().any(|other| other == group_id) {
            groups.push(group_id.to_owned());
        }
    }
    if groups.is_empty() {
        let advice =
            "An instance needs at least one security group. List all of its groups after --groups.";
        return Err(incomplete_request("security group", advice));
    }
    if groups.len() > GROUPS_MAX {
        let message = quota_message("security groups", GROUPS_MAX);
        let cause = format!(
            "The request lists {} security groups, but an instance can have at most {GROUPS_MAX}.",
            groups.len()
        );
        return Err(invalid_value_with_notice(message, cause));
    }

    call.account.instance_groups = groups;
    call.account.apply_security_groups();
    Ok(json!({}))
}

pub(super) fn caller_identity(call: &mut Call) -> ApiResult {
    let (user, arn) = if call.has_role {
        (
            format!("AROAEXAMPLEROLEID1234:{INSTANCE}"),
            format!("sts::{ACCOUNT}:assumed-role/cloudhsm-client/{INSTANCE}"),
        )
    } else {
        (
            "AIDAEXAMPLEUSERID1234".to_owned(),
            format!("iam::{ACCOUNT}:user/learner"),
        )
    };
    Ok(json!({ "UserId": user, "Account": ACCOUNT, "Arn": format!("arn:aws:{arn}") }))
}
