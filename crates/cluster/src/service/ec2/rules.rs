//! Adds and removes inbound security group rules (`docs/reference/lifecycle.md` §8).

use std::ops::RangeInclusive;

use serde_json::{Value, json};

use super::{
    conflict, different_networks, error, group_index, incomplete_request, invalid_value,
    invalid_value_with_notice, not_found,
};
use crate::{
    inferred::{self, fill},
    service::{
        Call,
        account::derived_id,
        call::{ApiResult, Stop, not_simulated, quota_message, strings},
        describe::without_nulls,
        network::{ACCOUNT, Rule, canonical_cidr},
    },
};

/// The maximum number of inbound rules per security group.
const RULES_MAX: usize = 60;

/// The request parameters that specify a single rule, as an alternative to `IpPermissions`.
const SINGLE_RULE_MEMBERS: [&str; 4] = ["IpProtocol", "FromPort", "ToPort", "CidrIp"];

/// Converts a rule to an item in a response's `IpPermissions` list.
pub(super) fn describe_permission(rule: &Rule) -> Value {
    let mut permission = describe_rule(rule);
    permission["Ipv6Ranges"] = json!([]);
    permission["PrefixListIds"] = json!([]);
    permission
}

/// Converts a rule's protocol, ports, and source to JSON. Rule IDs are hashed from this JSON, so
/// changing its format would change the IDs of existing rules.
fn describe_rule(rule: &Rule) -> Value {
    let is_group = rule.source.starts_with("sg-");
    let ports = matches!(rule.protocol.as_str(), "tcp" | "udp" | "icmp").then_some(rule.ports);
    let pair = without_nulls(
        json!({ "Description": rule.description, "UserId": ACCOUNT, "GroupId": rule.source }),
    );
    let range = without_nulls(json!({ "Description": rule.description, "CidrIp": rule.source }));
    without_nulls(json!({
        "IpProtocol": rule.protocol,
        "FromPort": ports.map(|ports| ports.0),
        "ToPort": ports.map(|ports| ports.1),
        "UserIdGroupPairs": Vec::from_iter(is_group.then_some(pair)),
        "IpRanges": Vec::from_iter((!is_group).then_some(range)),
    }))
}

fn rule_id(call: &Call, group_id: &str, rule: &Rule) -> String {
    let described = describe_rule(&Rule {
        description: None,
        ..rule.clone()
    });
    derived_id("sgr", &format!("{group_id} {described}"), call.salt)
}

fn target_group(call: &Call) -> Result<usize, Stop> {
    let id = call
        .get_str("GroupId")
        .ok_or_else(|| error("MissingParameter", inferred::EC2_NO_GROUP.to_owned()))?;
    group_index(call, id)
}

fn no_source() -> Stop {
    let advice = "A rule needs a source. Add --cidr or --source-group, or put a CidrIp or a \
                  GroupId in --ip-permissions.";
    incomplete_request("source", advice)
}

/// Parses the request's rules from either `IpPermissions` or the top-level `SINGLE_RULE_MEMBERS`.
fn requested_rules(call: &Call) -> Result<Vec<Rule>, Stop> {
    let single = [json!({
        "IpProtocol": call.get("IpProtocol"),
        "FromPort": call.get("FromPort"),
        "ToPort": call.get("ToPort"),
        "IpRanges": [{ "CidrIp": call.get("CidrIp") }],
    })];
    let single_member = SINGLE_RULE_MEMBERS
        .into_iter()
        .find(|member| !call.get(member).is_null());
    let permissions = match (call.get("IpPermissions").as_array(), single_member) {
        (Some(_), Some(member)) => return Err(conflict("IpPermissions", member)),
        (Some(permissions), None) => permissions.as_slice(),
        (None, _) => &single,
    };

    let mut rules = Vec::new();
    for permission in permissions {
        rules.extend(rules_of(call, permission)?);
    }
    if rules.is_empty() {
        Err(no_source())
    } else {
        Ok(rules)
    }
}

/// Expands an `IpPermissions` item into one rule per source (CIDR block or security group).
fn rules_of(call: &Call, permission: &Value) -> Result<Vec<Rule>, Stop> {
    let (protocol, ports) = protocol_and_ports(permission)?;
    let rule = |source: String, item: &Value| Rule {
        protocol: protocol.clone(),
        ports,
        source,
        description: item["Description"].as_str().map(str::to_owned),
    };

    let mut rules = Vec::new();
    for range in permission["IpRanges"].as_array().into_iter().flatten() {
        let cidr = range["CidrIp"].as_str().ok_or_else(no_source)?;
        let source = canonical_cidr(cidr).ok_or_else(|| invalid_value(cidr))?;
        rules.push(rule(source, range));
    }
    for pair in permission["UserIdGroupPairs"]
        .as_array()
        .into_iter()
        .flatten()
    {
        if pair["UserId"]
            .as_str()
            .is_some_and(|owner| owner != ACCOUNT)
        {
            return Err(not_simulated("security groups in other accounts"));
        }
        let id = pair["GroupId"].as_str().ok_or_else(no_source)?;
        group_index(call, id)?;
        rules.push(rule(id.to_owned(), pair));
    }
    if rules.is_empty() {
        Err(no_source())
    } else {
        Ok(rules)
    }
}

/// Reads a permission's `FromPort` and `ToPort`, both of which must be in `allowed`.
fn ports(permission: &Value, allowed: RangeInclusive<i32>) -> Result<(i32, i32), Stop> {
    let port = |member: &str| {
        let value = &permission[member];
        if value.is_null() {
            let advice =
                "A TCP, UDP or ICMP rule needs ports. Add --port, or both FromPort and ToPort.";
            return Err(incomplete_request("port", advice));
        }
        value
            .as_i64()
            .and_then(|number| i32::try_from(number).ok())
            .filter(|number| allowed.contains(number))
            .ok_or_else(|| invalid_value(&value.to_string()))
    };
    Ok((port("FromPort")?, port("ToPort")?))
}

fn port_range(permission: &Value) -> Result<(i32, i32), Stop> {
    let (from, to) = ports(permission, 0..=u16::MAX.into())?;
    if from > to {
        let message = fill(inferred::EC2_VALUE, &[("value", &format!("{from}-{to}"))]);
        let notice = format!("Put the lower port first in a port range: {to}-{from}.");
        return Err(invalid_value_with_notice(message, notice));
    }
    Ok((from, to))
}

/// Reads a permission's protocol and ports, normalized for storage in a [`Rule`].
fn protocol_and_ports(permission: &Value) -> Result<(String, (i32, i32)), Stop> {
    let Some(protocol) = permission["IpProtocol"].as_str() else {
        return Err(incomplete_request(
            "protocol",
            "A rule needs a protocol. Add --protocol, or IpProtocol in --ip-permissions.",
        ));
    };
    let (protocol, ports) = match protocol.to_ascii_lowercase().as_str() {
        "all" | "-1" => ("-1", (0, 0)),
        "tcp" | "6" => ("tcp", port_range(permission)?),
        "udp" | "17" => ("udp", port_range(permission)?),
        "icmp" | "1" => ("icmp", ports(permission, -1..=u8::MAX.into())?),
        "icmpv6" | "58" => return Err(not_simulated("ICMPv6 rules")),
        // EC2 ignores port numbers for all other protocols.
        other => {
            let number: u8 = other.parse().map_err(|_| invalid_value(other))?;
            return Ok((number.to_string(), (0, 0)));
        }
    };
    Ok((protocol.to_owned(), ports))
}

pub(crate) fn authorize(call: &mut Call) -> ApiResult {
    let index = target_group(call)?;
    let added = requested_rules(call)?;
    let groups = &call.account.groups;
    let is_in_other_vpc = |rule: &Rule| {
        groups
            .iter()
            .any(|group| group.id == rule.source && group.placement != groups[index].placement)
    };
    if !call.is_external() && added.iter().any(is_in_other_vpc) {
        return Err(different_networks());
    }
    let mut rules = groups[index].rules.clone();
    for rule in &added {
        if rules.iter().any(|other| other.is_same_as(rule)) {
            return Err(duplicate_rule(rule));
        }
        if rules.len() >= RULES_MAX {
            let message = quota_message("rules", RULES_MAX);
            return Err(error("RulesPerSecurityGroupLimitExceeded", message));
        }
        rules.push(rule.clone());
    }
    call.account.groups[index].rules = rules;
    call.account.apply_security_groups();

    let group_id = &call.account.groups[index].id;
    let descriptions: Value = added
        .iter()
        .map(|rule| describe_added_rule(call, group_id, rule))
        .collect();
    Ok(json!({ "Return": true, "SecurityGroupRules": descriptions }))
}

fn duplicate_rule(rule: &Rule) -> Stop {
    let (from, to) = rule.ports;
    let summary = format!(
        "peer: {}, {}, from port: {from}, to port: {to}",
        rule.source,
        rule.protocol.to_uppercase()
    );
    let message = fill(inferred::EC2_DUPLICATE, &[("rule", &summary)]);
    error("InvalidPermission.Duplicate", message)
}

/// Converts a rule to an item in a response's `SecurityGroupRules` list.
fn describe_added_rule(call: &Call, group_id: &str, rule: &Rule) -> Value {
    let is_group = rule.source.starts_with("sg-");
    let referenced_group = is_group.then(|| json!({ "GroupId": rule.source, "UserId": ACCOUNT }));
    let permission = describe_rule(rule);
    without_nulls(json!({
        "SecurityGroupRuleId": rule_id(call, group_id, rule),
        "GroupId": group_id,
        "GroupOwnerId": ACCOUNT,
        "IsEgress": false,
        "IpProtocol": rule.protocol,
        "FromPort": permission["FromPort"],
        "ToPort": permission["ToPort"],
        "CidrIpv4": (!is_group).then_some(&rule.source),
        "ReferencedGroupInfo": referenced_group,
        "Description": rule.description,
    }))
}

/// Looks up rules by ID (from `SecurityGroupRuleIds`) in the security group at `index`.
fn rules_by_id(call: &Call, index: usize, ids: &[&str]) -> Result<Vec<Rule>, Stop> {
    let mut other_members = SINGLE_RULE_MEMBERS.into_iter().chain(["IpPermissions"]);
    if let Some(member) = other_members.find(|member| !call.get(member).is_null()) {
        return Err(conflict("SecurityGroupRuleIds", member));
    }
    let group = &call.account.groups[index];
    let find = |id: &&str| {
        let rule = group
            .rules
            .iter()
            .find(|rule| rule_id(call, &group.id, rule) == *id);
        rule.cloned().ok_or_else(|| {
            not_found(
                "InvalidSecurityGroupRuleId.NotFound",
                "security group rule ID",
                id,
            )
        })
    };
    ids.iter().map(find).collect()
}

pub(crate) fn revoke(call: &mut Call) -> ApiResult {
    let index = target_group(call)?;
    let ids = strings(call.get("SecurityGroupRuleIds"));
    let removed = if ids.is_empty() {
        requested_rules(call)?
    } else {
        rules_by_id(call, index, &ids)?
    };

    let rules = &mut call.account.groups[index].rules;
    if !removed
        .iter()
        .all(|rule| rules.iter().any(|other| other.is_same_as(rule)))
    {
        return Err(error(
            "InvalidPermission.NotFound",
            inferred::EC2_NO_RULE.to_owned(),
        ));
    }
    rules.retain(|rule| !removed.iter().any(|other| other.is_same_as(rule)));
    call.account.apply_security_groups();
    Ok(json!({ "Return": true }))
}
