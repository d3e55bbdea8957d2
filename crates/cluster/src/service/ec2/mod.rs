//! The EC2 and STS operations that cluster setup needs: describing the network and opening a cluster's ports
//! (`docs/reference/lifecycle.md` 8).

mod filters;
mod instance;
mod rules;

use serde_json::{Value, json};

pub(super) use self::rules::{authorize, revoke};
use self::{filters::Filters, rules::describe_permission};
use super::{
    ApiError, Call,
    account::derived_id,
    call::{Answer, Stop, not_simulated, texts},
    describe::present,
    network::{ACCOUNT, Group, HSM_PORTS, INSTANCE, REGION, Rule, SUBNETS, VPC, VPC_RANGE, ZONES},
};
use crate::{inferred, inferred::fill};

/// The most security groups that an instance can have.
const GROUPS_MAX: usize = 5;

fn error(class: &'static str, message: String) -> Stop {
    Stop::Ended(ApiError {
        class,
        message,
        reason: "ec2",
        notice: None,
    })
}

/// Returns the error with which EC2 reports that the caller of a dry run has the necessary permissions.
pub(super) fn dry_run() -> Stop {
    error(
        "DryRunOperation",
        "Request would have succeeded, but DryRun flag is set.".to_owned(),
    )
}

fn conflict(first: &str, second: &str) -> Stop {
    error(
        "InvalidParameterCombination",
        fill(
            inferred::EC2_COMBINATION,
            &[("first", first), ("second", second)],
        ),
    )
}

fn missing(class: &'static str, what: &str, id: &str) -> Stop {
    error(
        class,
        fill(inferred::EC2_MISSING, &[("what", what), ("id", id)]),
    )
}

fn wrong_value(value: &str) -> Stop {
    error(
        "InvalidParameterValue",
        fill(inferred::EC2_VALUE, &[("value", value)]),
    )
}

/// Returns an `InvalidParameterValue` error, with a notice that gives the cause.
fn invalid_because(message: String, cause: impl Into<String>) -> Stop {
    Stop::Ended(ApiError {
        class: "InvalidParameterValue",
        message,
        reason: "ec2",
        notice: Some(cause.into()),
    })
}

/// Returns the error for a request that lacks `what`.
fn incomplete(what: &str, advice: &str) -> Stop {
    invalid_because(fill(inferred::EC2_INCOMPLETE, &[("what", what)]), advice)
}

/// How a describe operation selects its resources.
struct Listing {
    /// The request members that select resources by name, each with the response member that it's compared with.
    /// The first one takes values that are unique across Regions.
    named: &'static [(&'static str, &'static str)],
    /// The error code for an unknown name, and the term that its message uses, such as "subnet ID".
    missing: (&'static str, &'static str),
    filters: Filters,
    /// Whether a real account has such resources in every Region, as it has zones and usually a default VPC.
    is_in_every_region: bool,
}

impl Listing {
    /// Returns the resources that match the request's names and filters.
    fn select(&self, call: &Call, mut all: Vec<Value>) -> Result<Vec<Value>, Stop> {
        if call.region != REGION {
            // An ID from the lab's Region can't exist anywhere else, so that error is certain.
            let (selector, member) = self.named[0];
            let mut ids = texts(call.get(selector)).into_iter();
            if let Some(id) = ids.find(|id| all.iter().any(|resource| resource[member] == *id)) {
                return Err(missing(self.missing.0, self.missing.1, id));
            }
            if self.is_in_every_region {
                return Err(call.no_network());
            }
            all.clear();
        }
        for (selector, member) in self.named {
            let names = texts(call.get(selector));
            if let Some(name) = names
                .iter()
                .find(|name| all.iter().all(|one| one[member] != **name))
            {
                return Err(missing(self.missing.0, self.missing.1, name));
            }
            all.retain(|one| names.is_empty() || names.iter().any(|name| one[member] == *name));
        }
        for filter in call.get("Filters").as_array().into_iter().flatten() {
            self.filters.apply(filter, &mut all)?;
        }
        Ok(all)
    }
}

fn named(name: &str) -> Value {
    json!([{ "Key": "Name", "Value": name }])
}

/// Returns the ID of one of the lab's Availability Zones. AWS maps names to IDs differently in each account.
fn zone_id(zone: &str) -> String {
    format!(
        "usw2-az{}",
        ZONES.iter().take_while(|other| **other != zone).count() + 1
    )
}

pub(super) fn describe_subnets(call: &mut Call) -> Answer {
    let is_free = |address: &String| {
        *address != call.account.instance_address && !call.account.has_hsm_at(address)
    };
    let all = SUBNETS.iter().map(|subnet| {
        json!({
            "AvailabilityZone": subnet.zone,
            "AvailabilityZoneId": zone_id(subnet.zone),
            "AvailableIpAddressCount": subnet.addresses().filter(is_free).count(),
            "CidrBlock": subnet.range(),
            "DefaultForAz": false,
            "MapPublicIpOnLaunch": subnet.number == 0,
            "State": "available",
            "SubnetId": subnet.id,
            "VpcId": VPC,
            "OwnerId": ACCOUNT,
            "AssignIpv6AddressOnCreation": false,
            "Ipv6CidrBlockAssociationSet": [],
            "Tags": named(subnet.name),
            "SubnetArn": format!("arn:aws:ec2:{REGION}:{ACCOUNT}:subnet/{}", subnet.id),
            "EnableDns64": false,
            "Ipv6Native": false,
        })
    });
    let listing = Listing {
        named: &[("SubnetIds", "SubnetId")],
        missing: ("InvalidSubnetID.NotFound", "subnet ID"),
        filters: filters::SUBNETS,
        is_in_every_region: true,
    };
    Ok(json!({ "Subnets": listing.select(call, all.collect())? }))
}

pub(super) fn describe_vpcs(call: &mut Call) -> Answer {
    let vpc = json!({
        "CidrBlock": VPC_RANGE,
        "State": "available",
        "VpcId": VPC,
        "OwnerId": ACCOUNT,
        "InstanceTenancy": "default",
        "CidrBlockAssociationSet": [{
            "AssociationId": derived_id("vpc-cidr-assoc", VPC, call.salt),
            "CidrBlock": VPC_RANGE,
            "CidrBlockState": { "State": "associated" },
        }],
        "IsDefault": false,
        "Tags": named("cloudhsm"),
    });
    let listing = Listing {
        named: &[("VpcIds", "VpcId")],
        missing: ("InvalidVpcID.NotFound", "vpc ID"),
        filters: filters::VPCS,
        is_in_every_region: true,
    };
    Ok(json!({ "Vpcs": listing.select(call, vec![vpc])? }))
}

pub(super) fn describe_zones(call: &mut Call) -> Answer {
    if call.get("AllAvailabilityZones") == true {
        return Err(not_simulated(
            "Local Zones or Wavelength Zones, so it can't handle --all-availability-zones",
        ));
    }
    let all = ZONES.map(|zone| {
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
        named: &[("ZoneNames", "ZoneName"), ("ZoneIds", "ZoneId")],
        missing: ("InvalidParameterValue", "zone"),
        filters: filters::ZONES,
        is_in_every_region: true,
    };
    Ok(json!({ "AvailabilityZones": listing.select(call, all.into())? }))
}

pub(super) fn describe_groups(call: &mut Call) -> Answer {
    let all = call.account.groups.iter().map(|Group { id, name, rules }| {
        let anywhere =
            Rule { protocol: "-1".to_owned(), ports: (0, 0), source: "0.0.0.0/0".to_owned(), description: None };
        let outbound = if name == "default" { anywhere } else { Rule::tcp(HSM_PORTS, id) };
        present(json!({
            "GroupId": id,
            "IpPermissionsEgress": [describe_permission(&outbound)],
            "VpcId": VPC,
            "SecurityGroupArn": call.since_2024(format!("arn:aws:ec2:{REGION}:{ACCOUNT}:security-group/{id}")),
            "OwnerId": ACCOUNT,
            "GroupName": name,
            "IpPermissions": rules.iter().map(describe_permission).collect::<Vec<_>>(),
        }))
    });
    let listing = Listing {
        named: &[("GroupIds", "GroupId"), ("GroupNames", "GroupName")],
        missing: ("InvalidGroup.NotFound", "security group"),
        filters: filters::GROUPS,
        is_in_every_region: true,
    };
    Ok(json!({ "SecurityGroups": listing.select(call, all.collect())? }))
}

pub(super) fn describe_instances(call: &mut Call) -> Answer {
    match call.get("MaxResults").as_i64() {
        Some(_) if !texts(call.get("InstanceIds")).is_empty() => {
            return Err(conflict("InstanceIds", "MaxResults"));
        }
        Some(limit @ ..=0) => return Err(wrong_value(&limit.to_string())),
        _ => {}
    }
    let listing = Listing {
        named: &[("InstanceIds", "InstanceId")],
        missing: ("InvalidInstanceID.NotFound", "instance ID"),
        filters: filters::INSTANCES,
        is_in_every_region: false,
    };
    let reservation = |instance| {
        let id = derived_id("r", INSTANCE, call.salt);
        json!({ "ReservationId": id, "OwnerId": ACCOUNT, "Groups": [], "Instances": [instance] })
    };
    let found = listing.select(call, vec![instance::describe(call)])?;
    Ok(json!({ "Reservations": found.into_iter().map(reservation).collect::<Value>() }))
}

/// Looks up a security group by ID and returns its index in the account.
fn group(call: &Call, id: &str) -> Result<usize, Stop> {
    let found = call.account.groups.iter().position(|group| group.id == id);
    if found.is_none() && call.region != REGION {
        return Err(call.no_network());
    }
    found
        .filter(|_| call.region == REGION)
        .ok_or_else(|| missing("InvalidGroup.NotFound", "security group", id))
}

/// `Groups` replaces all security groups of the instance.
pub(super) fn modify_instance(call: &mut Call) -> Answer {
    let (id, mut groups) = (call.text("InstanceId").unwrap_or_default(), Vec::new());
    if id != INSTANCE || call.region != REGION {
        return Err(missing("InvalidInstanceID.NotFound", "instance ID", id));
    }
    for id in texts(call.get("Groups")) {
        group(call, id)?;
        groups.extend((!groups.iter().any(|other| other == id)).then(|| id.to_owned()));
    }
    if groups.is_empty() {
        let advice =
            "An instance needs at least one security group. List all of its groups after --groups.";
        return Err(incomplete("security group", advice));
    }
    if groups.len() > GROUPS_MAX {
        let message = fill(
            inferred::API_QUOTA,
            &[
                ("what", "security groups"),
                ("limit", &GROUPS_MAX.to_string()),
            ],
        );
        let cause = format!(
            "The request lists {} security groups, but an instance can have at most {GROUPS_MAX}.",
            groups.len()
        );
        return Err(invalid_because(message, cause));
    }
    call.account.instance_groups = groups;
    call.account.apply_groups();
    Ok(json!({}))
}

pub(super) fn caller_identity(call: &mut Call) -> Answer {
    let (user, arn) = match call.has_role {
        true => (
            format!("AROAEXAMPLEROLEID1234:{INSTANCE}"),
            format!("sts::{ACCOUNT}:assumed-role/cloudhsm-client/{INSTANCE}"),
        ),
        false => (
            "AIDAEXAMPLEUSERID1234".to_owned(),
            format!("iam::{ACCOUNT}:user/learner"),
        ),
    };
    Ok(json!({ "UserId": user, "Account": ACCOUNT, "Arn": format!("arn:aws:{arn}") }))
}
