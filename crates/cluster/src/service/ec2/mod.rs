//! The EC2 and STS operations needed for cluster setup, such as describing the network and opening
//! a cluster's ports (`docs/reference/lifecycle.md` §8).

pub(super) mod endpoint_services;
mod filters;
mod instance;
pub(super) mod interfaces;
pub(super) mod routes;
mod rules;
pub(super) mod subnets;
pub(super) mod tags;
pub(super) mod vpcs;

use dojo_base::reason::Reason;
use serde_json::{Value, json};

pub(super) use self::rules::{authorize, revoke};
use self::{filters::Filters, rules::describe_permission};
use super::{
    ApiError, Call,
    account::derived_id,
    call::{ApiResult, Stop, not_simulated, quota_message, strings},
    describe::without_nulls,
    network::{ACCOUNT, HSM_PORTS, INSTANCE, REGION, Rule, SecurityGroup, VPC},
};
use crate::{inferred, inferred::fill};

/// The maximum number of security groups per instance.
const GROUPS_MAX: usize = 5;

fn error(code: &'static str, message: String) -> Stop {
    Stop::Ended(ApiError {
        code,
        message,
        reason: Reason::Ec2,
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
        reason: Reason::Ec2,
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
    /// pairs such as `("VpcIds", "VpcId")`.
    selectors: &'static [(&'static str, &'static str)],
    /// The error code for an unknown ID or name.
    not_found_code: &'static str,
    /// What the "not found" message calls the ID or name, such as "subnet ID".
    noun: &'static str,
    filters: Filters,
}

impl Listing {
    /// Returns the resources that match the request's IDs, names, and filters.
    fn select(&self, call: &Call, mut resources: Vec<Value>) -> Result<Vec<Value>, Stop> {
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

/// Generates an ID such as `vpc-0c5d9e2a7b1f4836d`.
fn new_id(call: &mut Call, kind: &str) -> String {
    derived_id(kind, &call.account.new_id(kind, call.salt), call.salt)
}

/// Returns `object` with the members of `more` at its end.
fn merged(mut object: Value, more: Value) -> Value {
    if let (Some(members), Value::Object(more)) = (object.as_object_mut(), more) {
        members.extend(more);
    }
    object
}

/// Returns a VPC's or subnet's `BlockPublicAccessStates`, which AWS added after 2023.
fn public_access_states(call: &Call) -> Option<Value> {
    call.after_2023(json!({ "InternetGatewayBlockMode": "off" }))
}

/// Returns the DNS settings of an instance, or of the instances that a subnet launches.
fn private_dns_name_options() -> Value {
    json!({
        "HostnameType": "ip-name",
        "EnableResourceNameDnsARecord": false,
        "EnableResourceNameDnsAAAARecord": false,
    })
}

fn different_networks() -> Stop {
    error("InvalidGroup.NotFound", inferred::EC2_NETWORKS.to_owned())
}

fn dependency_violation(what: &str, id: &str) -> Stop {
    error(
        "DependencyViolation",
        fill(inferred::EC2_DEPENDENCY, &[("what", what), ("id", id)]),
    )
}

pub(super) fn describe_zones(call: &mut Call) -> ApiResult {
    if call.get("AllAvailabilityZones") == true {
        return Err(not_simulated(
            "Local Zones or Wavelength Zones, so it can't handle --all-availability-zones",
        ));
    }
    let names = call.account.network.zones(call.region);
    let zones = names.iter().map(|zone| {
        json!({
            "State": "available",
            "OptInStatus": "opt-in-not-required",
            "Messages": [],
            "RegionName": call.region,
            "ZoneName": zone,
            "ZoneId": call.account.network.zone_id(zone),
            "GroupName": format!("{}-zg-1", call.region),
            "NetworkBorderGroup": call.region,
            "ZoneType": "availability-zone",
        })
    });
    let listing = Listing {
        selectors: &[("ZoneNames", "ZoneName"), ("ZoneIds", "ZoneId")],
        not_found_code: "InvalidParameterValue",
        noun: "zone",
        filters: filters::ZONES,
    };
    Ok(json!({ "AvailabilityZones": listing.select(call, zones.collect())? }))
}

fn describe_group(call: &Call, group: &SecurityGroup) -> Value {
    let SecurityGroup {
        id,
        name,
        rules,
        placement,
    } = group;
    let outbound = if name == "default" {
        Rule::all_traffic("0.0.0.0/0")
    } else {
        Rule::tcp(HSM_PORTS, id)
    };
    let arn = format!(
        "arn:aws:ec2:{}:{ACCOUNT}:security-group/{id}",
        placement.region
    );
    without_nulls(json!({
        "GroupId": id,
        "IpPermissionsEgress": [describe_permission(&outbound)],
        "Tags": tags::describe(call, id),
        "VpcId": placement.vpc,
        "SecurityGroupArn": call.after_2023(arn),
        "OwnerId": ACCOUNT,
        "GroupName": name,
        "Description": SecurityGroup::description(name),
        "IpPermissions": rules.iter().map(describe_permission).collect::<Vec<_>>(),
    }))
}

pub(super) fn describe_groups(call: &mut Call) -> ApiResult {
    let groups = call
        .account
        .groups
        .iter()
        .filter(|group| group.placement.region == call.region)
        .map(|group| describe_group(call, group));
    let listing = Listing {
        selectors: &[("GroupIds", "GroupId"), ("GroupNames", "GroupName")],
        not_found_code: "InvalidGroup.NotFound",
        noun: "security group",
        filters: filters::GROUPS,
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
    };
    let reservation = |instance| {
        let id = derived_id("r", INSTANCE, call.salt);
        json!({ "ReservationId": id, "OwnerId": ACCOUNT, "Groups": [], "Instances": [instance] })
    };
    let instance = (call.region == REGION).then(|| instance::describe(call));
    let instances = listing.select(call, instance.into_iter().collect())?;
    Ok(json!({ "Reservations": instances.into_iter().map(reservation).collect::<Value>() }))
}

fn group_index(call: &Call, id: &str) -> Result<usize, Stop> {
    call.account
        .groups
        .iter()
        .position(|group| group.id == id && group.placement.region == call.region)
        .ok_or_else(|| not_found("InvalidGroup.NotFound", "security group", id))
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
        let group = &call.account.groups[group_index(call, group_id)?];
        // For a script, the instance stands in for a client in the script's own VPC.
        if group.placement.vpc != VPC && !call.is_external() {
            return Err(different_networks());
        }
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
