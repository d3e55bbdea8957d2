//! The calls of EC2 and STS that the guides make: they show the network, and open the ports of a cluster
//! (`docs/reference/lifecycle.md` 8). A reply has the members that guides and scripts read, not all of the real one.

use serde_json::{Value, json};

use super::{
    ApiError, Call,
    account::derived_id,
    call::{Answer, Stop, texts},
    describe::present,
    network::{ACCOUNT, Group, HSM_PORTS, INSTANCE, REGION, Rule, SUBNETS, VPC, VPC_RANGE, ZONES, range_has},
};
use crate::{inferred, inferred::fill};

/// Rules of a security group, and groups of an instance, at most.
const RULES_MAX: usize = 60;
const GROUPS_MAX: usize = 5;

fn refusal(class: &'static str, message: String) -> Stop {
    Stop::Ended(ApiError { class, message, reason: "ec2" })
}

fn missing(class: &'static str, what: &str, id: &str) -> Stop {
    refusal(class, fill(inferred::EC2_MISSING, &[("what", what), ("id", id)]))
}

fn wrong_value(value: &str) -> Stop {
    refusal("InvalidParameterValue", fill(inferred::EC2_VALUE, &[("value", value)]))
}

/// A kind of resource that can be listed.
struct Listing {
    /// The options that name some of them, each with the member that it is compared with.
    named: &'static [(&'static str, &'static str)],
    /// The class of the refusal for a name that none has, and what that calls a name.
    missing: (&'static str, &'static str),
    /// The names of filters, each with the path of its member.
    filters: &'static [(&'static str, &'static str)],
}

impl Listing {
    /// Returns those of all resources that the request asks for.
    fn select(&self, call: &Call, mut all: Vec<Value>) -> Result<Vec<Value>, Stop> {
        all.retain(|_| call.region == REGION);
        for (option, member) in self.named {
            let names = texts(call.get(option));
            if let Some(name) = names.iter().find(|name| all.iter().all(|one| one[member] != **name)) {
                return Err(missing(self.missing.0, self.missing.1, name));
            }
            all.retain(|one| names.is_empty() || names.iter().any(|name| one[member] == *name));
        }
        for filter in call.get("filters").as_array().into_iter().flatten() {
            let name = filter["Name"].as_str().unwrap_or_default();
            let path = match self.filters.iter().find(|(known, _)| *known == name) {
                Some((_, path)) => *path,
                None if name == "tag:Name" => "/Tags/0/Value",
                None if name.starts_with("tag:") => "/none",
                None => return Err(wrong_value(name)),
            };
            let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            let wanted = texts(&filter["Values"]);
            all.retain(|one| {
                one.pointer(path).is_some_and(|value| wanted.iter().any(|pattern| matches(pattern, &text(value))))
            });
        }
        Ok(all)
    }
}

/// Returns true if a text fits a pattern in which `*` stands for anything.
fn matches(pattern: &str, text: &str) -> bool {
    let Some((first, others)) = pattern.split_once('*') else { return pattern == text };
    let (middle, last) = others.rsplit_once('*').unwrap_or(("", others));
    let rest = text.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
    rest.is_some_and(|rest| middle.split('*').try_fold(rest, |rest, part| Some(rest.split_once(part)?.1)).is_some())
}

fn named(name: &str) -> Value {
    json!([{ "Key": "Name", "Value": name }])
}

pub(super) fn describe_subnets(call: &mut Call) -> Answer {
    let all = SUBNETS.iter().map(|subnet| {
        json!({
            "AvailabilityZone": subnet.zone,
            "CidrBlock": subnet.range(),
            "DefaultForAz": false,
            "MapPublicIpOnLaunch": subnet.number == 0,
            "State": "available",
            "SubnetId": subnet.id,
            "VpcId": VPC,
            "OwnerId": ACCOUNT,
            "Tags": named(subnet.name),
        })
    });
    let listing = Listing {
        named: &[("subnet-ids", "SubnetId")],
        missing: ("InvalidSubnetID.NotFound", "subnet ID"),
        filters: &[
            ("availability-zone", "/AvailabilityZone"),
            ("cidr-block", "/CidrBlock"),
            ("default-for-az", "/DefaultForAz"),
            ("map-public-ip-on-launch", "/MapPublicIpOnLaunch"),
            ("state", "/State"),
            ("subnet-id", "/SubnetId"),
            ("vpc-id", "/VpcId"),
        ],
    };
    Ok(json!({ "Subnets": listing.select(call, all.collect())? }))
}

pub(super) fn describe_vpcs(call: &mut Call) -> Answer {
    let vpc = json!({ "CidrBlock": VPC_RANGE, "State": "available", "VpcId": VPC, "OwnerId": ACCOUNT, "IsDefault": false, "Tags": named("cloudhsm") });
    let listing = Listing {
        named: &[("vpc-ids", "VpcId")],
        missing: ("InvalidVpcID.NotFound", "vpc ID"),
        filters: &[
            ("cidr", "/CidrBlock"),
            ("is-default", "/IsDefault"),
            ("isDefault", "/IsDefault"),
            ("vpc-id", "/VpcId"),
        ],
    };
    Ok(json!({ "Vpcs": listing.select(call, vec![vpc])? }))
}

pub(super) fn describe_zones(call: &mut Call) -> Answer {
    let all = ZONES.map(|zone| json!({ "State": "available", "RegionName": REGION, "ZoneName": zone }));
    let listing = Listing {
        named: &[("zone-names", "ZoneName")],
        missing: ("InvalidParameterValue", "zone"),
        filters: &[("state", "/State"), ("zone-name", "/ZoneName")],
    };
    Ok(json!({ "AvailabilityZones": listing.select(call, all.into())? }))
}

fn describe_rule(rule: &Rule) -> Value {
    let is_group = rule.source.starts_with("sg-");
    let ports = (rule.protocol != "-1").then_some(rule.ports);
    present(json!({
        "IpProtocol": rule.protocol,
        "FromPort": ports.map(|ports| ports.0),
        "ToPort": ports.map(|ports| ports.1),
        "UserIdGroupPairs": Vec::from_iter(is_group.then(|| json!({ "UserId": ACCOUNT, "GroupId": rule.source }))),
        "IpRanges": Vec::from_iter((!is_group).then(|| json!({ "CidrIp": rule.source }))),
    }))
}

pub(super) fn describe_groups(call: &mut Call) -> Answer {
    let all = call.account.groups.iter().map(|Group { id, name, rules }| {
        let anywhere = Rule { protocol: "-1".to_owned(), ports: (0, 0), source: "0.0.0.0/0".to_owned() };
        let outbound = if name == "default" { anywhere } else { Rule::tcp(HSM_PORTS, id) };
        json!({
            "GroupId": id,
            "IpPermissionsEgress": [describe_rule(&outbound)],
            "VpcId": VPC,
            "OwnerId": ACCOUNT,
            "GroupName": name,
            "IpPermissions": rules.iter().map(describe_rule).collect::<Vec<_>>(),
        })
    });
    let listing = Listing {
        named: &[("group-ids", "GroupId"), ("group-names", "GroupName")],
        missing: ("InvalidGroup.NotFound", "security group"),
        filters: &[("group-id", "/GroupId"), ("group-name", "/GroupName"), ("vpc-id", "/VpcId")],
    };
    Ok(json!({ "SecurityGroups": listing.select(call, all.collect())? }))
}

pub(super) fn describe_instances(call: &mut Call) -> Answer {
    let account = &call.account;
    let groups = account.instance_groups.iter().filter_map(|id| account.groups.iter().find(|group| group.id == *id));
    let instance = json!({
        "InstanceId": INSTANCE,
        "InstanceType": "t2.micro",
        "Placement": { "AvailabilityZone": ZONES[0] },
        "PrivateIpAddress": account.instance_address,
        "State": { "Code": 16, "Name": "running" },
        "SubnetId": SUBNETS[3].id,
        "VpcId": VPC,
        "SecurityGroups": groups.map(|group| json!({ "GroupId": group.id, "GroupName": group.name })).collect::<Vec<_>>(),
        "Tags": named("cloudhsm-client"),
    });
    let listing = Listing {
        named: &[("instance-ids", "InstanceId")],
        missing: ("InvalidInstanceID.NotFound", "instance ID"),
        filters: &[
            ("instance-id", "/InstanceId"),
            ("instance-state-name", "/State/Name"),
            ("private-ip-address", "/PrivateIpAddress"),
            ("subnet-id", "/SubnetId"),
            ("vpc-id", "/VpcId"),
        ],
    };
    let found = listing.select(call, vec![instance])?.into_iter();
    Ok(
        json!({ "Reservations": found.map(|one| json!({ "OwnerId": ACCOUNT, "Instances": [one] })).collect::<Vec<_>>() }),
    )
}

/// Returns the index of a security group.
fn group(call: &Call, id: &str) -> Result<usize, Stop> {
    let found = call.account.groups.iter().position(|group| group.id == id).filter(|_| call.region == REGION);
    found.ok_or_else(|| missing("InvalidGroup.NotFound", "security group", id))
}

/// `--groups` replaces all security groups of the instance.
pub(super) fn modify_instance(call: &mut Call) -> Answer {
    let (id, mut groups) = (call.text("instance-id").unwrap_or_default(), Vec::new());
    if id != INSTANCE || call.region != REGION {
        return Err(missing("InvalidInstanceID.NotFound", "instance ID", id));
    }
    for id in texts(call.get("groups")) {
        group(call, id)?;
        groups.extend((!groups.iter().any(|other| other == id)).then(|| id.to_owned()));
    }
    if !(1..=GROUPS_MAX).contains(&groups.len()) {
        return Err(wrong_value("groups"));
    }
    call.account.instance_groups = groups;
    call.account.apply_groups();
    Ok(json!({}))
}

/// Returns the rules that the request names, by single options or by `--ip-permissions`.
fn rules(call: &Call) -> Result<Vec<Rule>, Stop> {
    let ports = call.text("port").unwrap_or_default();
    let (from, to) = ports.split_once('-').unwrap_or((ports, ports));
    let single = [json!({
        "IpProtocol": call.get("protocol"),
        "FromPort": from,
        "ToPort": to,
        "IpRanges": [{ "CidrIp": call.get("cidr") }],
        "UserIdGroupPairs": [{ "GroupId": call.get("source-group") }],
    })];
    let mut rules = Vec::new();
    for permission in call.get("ip-permissions").as_array().map_or(&single[..], Vec::as_slice) {
        let text =
            |member: &str| permission[member].as_str().map_or_else(|| permission[member].to_string(), str::to_owned);
        let port = |member| text(member).parse::<u16>().map_err(|_| wrong_value(&text(member)));
        let (protocol, ports) = match text("IpProtocol").as_str() {
            "all" | "-1" => ("-1", (0, 0)),
            "tcp" | "6" => ("tcp", (port("FromPort")?, port("ToPort")?)),
            "udp" | "17" => ("udp", (port("FromPort")?, port("ToPort")?)),
            other => return Err(wrong_value(other)),
        };
        let sources = |list: &str, member: &'static str| {
            permission[list].as_array().into_iter().flatten().filter_map(move |one| one[member].as_str())
        };
        if let Some(wrong) = sources("IpRanges", "CidrIp").find(|range| range_has(range, "0.0.0.0").is_none()) {
            return Err(wrong_value(wrong));
        }
        sources("UserIdGroupPairs", "GroupId").try_for_each(|id| group(call, id).map(drop))?;
        let all = sources("IpRanges", "CidrIp").chain(sources("UserIdGroupPairs", "GroupId"));
        rules.extend(all.map(|source| Rule { protocol: protocol.to_owned(), ports, source: source.to_owned() }));
    }
    match rules.iter().any(|rule| rule.ports.0 > rule.ports.1) || rules.is_empty() {
        true => Err(wrong_value("permissions")),
        false => Ok(rules),
    }
}

pub(super) fn authorize(call: &mut Call) -> Answer {
    let id = call.text("group-id").unwrap_or_default();
    let (index, new) = (group(call, id)?, rules(call)?);
    let rules = &mut call.account.groups[index].rules;
    if let Some(Rule { protocol, ports, source }) = new.iter().find(|rule| rules.contains(rule)) {
        let rule = format!("peer: {source}, {}, from port: {}, to port: {}", protocol.to_uppercase(), ports.0, ports.1);
        return Err(refusal("InvalidPermission.Duplicate", fill(inferred::EC2_DUPLICATE, &[("rule", &rule)])));
    }
    if rules.len() + new.len() > RULES_MAX {
        let message = fill(inferred::API_QUOTA, &[("what", "rules"), ("limit", &RULES_MAX.to_string())]);
        return Err(refusal("RulesPerSecurityGroupLimitExceeded", message));
    }
    rules.extend(new.iter().cloned());
    call.account.apply_groups();
    let describe = |rule: &Rule| {
        let (is_group, shown) = (rule.source.starts_with("sg-"), describe_rule(rule));
        present(json!({
            "SecurityGroupRuleId": derived_id("sgr", &format!("{id} {shown}"), call.salt),
            "GroupId": id,
            "GroupOwnerId": ACCOUNT,
            "IsEgress": false,
            "IpProtocol": rule.protocol,
            "FromPort": shown["FromPort"],
            "ToPort": shown["ToPort"],
            "CidrIpv4": (!is_group).then_some(&rule.source),
            "ReferencedGroupInfo": is_group.then(|| json!({ "GroupId": rule.source, "UserId": ACCOUNT })),
        }))
    };
    Ok(json!({ "Return": true, "SecurityGroupRules": new.iter().map(describe).collect::<Vec<_>>() }))
}

pub(super) fn revoke(call: &mut Call) -> Answer {
    let (index, old) = (group(call, call.text("group-id").unwrap_or_default())?, rules(call)?);
    let rules = &mut call.account.groups[index].rules;
    if !old.iter().all(|rule| rules.contains(rule)) {
        return Err(refusal("InvalidPermission.NotFound", inferred::EC2_NO_RULE.to_owned()));
    }
    rules.retain(|rule| !old.contains(rule));
    call.account.apply_groups();
    Ok(json!({ "Return": true }))
}

pub(super) fn caller_identity(call: &mut Call) -> Answer {
    let (user, arn) = match call.has_role {
        true => (
            format!("AROAEXAMPLEROLEID1234:{INSTANCE}"),
            format!("sts::{ACCOUNT}:assumed-role/cloudhsm-client/{INSTANCE}"),
        ),
        false => ("AIDAEXAMPLEUSERID1234".to_owned(), format!("iam::{ACCOUNT}:user/learner")),
    };
    Ok(json!({ "UserId": user, "Account": ACCOUNT, "Arn": format!("arn:aws:{arn}") }))
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn a_star_stands_for_anything() {
        for pattern in ["private-a", "*", "priv*", "*-a", "p*v*e*a", "**"] {
            assert!(matches(pattern, "private-a"), "{pattern}");
        }
        for pattern in ["", "private", "*-b", "p*e*v*a", "private-a*a"] {
            assert!(!matches(pattern, "private-a"), "{pattern}");
        }
    }
}
