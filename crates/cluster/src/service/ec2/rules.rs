//! Adds and removes the inbound rules of security groups (`docs/reference/lifecycle.md` 8).

use serde_json::{Value, json};

use super::{conflict, error, group, incomplete, invalid_because, missing, wrong_value};
use crate::{
    inferred::{self, fill},
    service::{
        Call,
        account::derived_id,
        call::{Answer, Stop, not_simulated, texts},
        describe::present,
        network::{ACCOUNT, Rule, canonical_range},
    },
};

/// The most inbound rules that a security group can have.
const RULES_MAX: usize = 60;

/// The members that describe a single rule, as an alternative to `IpPermissions`.
const SINGLE_RULE_MEMBERS: [&str; 4] = ["IpProtocol", "FromPort", "ToPort", "CidrIp"];

/// Describes a rule as an item of `IpPermissions`.
pub(super) fn describe_permission(rule: &Rule) -> Value {
    let mut permission = describe_rule(rule);
    permission["Ipv6Ranges"] = json!([]);
    permission["PrefixListIds"] = json!([]);
    permission
}

/// Describes a rule's protocol, ports and source. Rule IDs are derived from this, so it must not change.
fn describe_rule(rule: &Rule) -> Value {
    let is_group = rule.source.starts_with("sg-");
    let ports = matches!(rule.protocol.as_str(), "tcp" | "udp" | "icmp").then_some(rule.ports);
    let pair = present(
        json!({ "Description": rule.description, "UserId": ACCOUNT, "GroupId": rule.source }),
    );
    let range = present(json!({ "Description": rule.description, "CidrIp": rule.source }));
    present(json!({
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

/// Returns the index of the security group that the request changes.
fn target_group(call: &Call) -> Result<usize, Stop> {
    let id = call
        .text("GroupId")
        .ok_or_else(|| error("MissingParameter", inferred::EC2_NO_GROUP.to_owned()))?;
    group(call, id)
}

fn no_source() -> Stop {
    let advice = "A rule needs a source. Add --cidr or --source-group, or put a CidrIp or a GroupId in --ip-permissions.";
    incomplete("source", advice)
}

/// Returns the rules that the request describes, with `IpPermissions` or with the members for a single rule.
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

/// Returns one rule for each source of a permission.
fn rules_of(call: &Call, permission: &Value) -> Result<Vec<Rule>, Stop> {
    let (protocol, ports) = protocol_and_ports(permission)?;
    let rule = |source: String, item: &Value| {
        let description = item["Description"].as_str().map(str::to_owned);
        Rule {
            protocol: protocol.clone(),
            ports,
            source,
            description,
        }
    };
    let mut rules = Vec::new();
    for range in permission["IpRanges"].as_array().into_iter().flatten() {
        let cidr = range["CidrIp"].as_str().ok_or_else(no_source)?;
        rules.push(rule(
            canonical_range(cidr).ok_or_else(|| wrong_value(cidr))?,
            range,
        ));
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
        group(call, id)?;
        rules.push(rule(id.to_owned(), pair));
    }
    if rules.is_empty() {
        Err(no_source())
    } else {
        Ok(rules)
    }
}

fn protocol_and_ports(permission: &Value) -> Result<(String, (i32, i32)), Stop> {
    let ports = |min: i32, max: i32| {
        let port = |member: &str| {
            if permission[member].is_null() {
                let advice =
                    "A TCP, UDP or ICMP rule needs ports. Add --port, or both FromPort and ToPort.";
                return Err(incomplete("port", advice));
            }
            let number = permission[member]
                .as_i64()
                .and_then(|number| i32::try_from(number).ok());
            let valid = number.filter(|number| (min..=max).contains(number));
            valid.ok_or_else(|| wrong_value(&permission[member].to_string()))
        };
        Ok::<_, Stop>((port("FromPort")?, port("ToPort")?))
    };
    let port_range = || match ports(0, u16::MAX.into())? {
        (from, to) if from > to => {
            let message = fill(inferred::EC2_VALUE, &[("value", &format!("{from}-{to}"))]);
            Err(invalid_because(
                message,
                format!("Put the lower port first in a port range: {to}-{from}."),
            ))
        }
        range => Ok(range),
    };
    let Some(protocol) = permission["IpProtocol"].as_str() else {
        return Err(incomplete(
            "protocol",
            "A rule needs a protocol. Add --protocol, or IpProtocol in --ip-permissions.",
        ));
    };
    let (protocol, ports) = match protocol.to_ascii_lowercase().as_str() {
        "all" | "-1" => ("-1", (0, 0)),
        "tcp" | "6" => ("tcp", port_range()?),
        "udp" | "17" => ("udp", port_range()?),
        "icmp" | "1" => ("icmp", ports(-1, u8::MAX.into())?),
        "icmpv6" | "58" => return Err(not_simulated("ICMPv6 rules")),
        // Any other protocol is allowed on all ports, whatever the request says.
        other => {
            return other
                .parse::<u8>()
                .map(|number| (number.to_string(), (0, 0)))
                .map_err(|_| wrong_value(other));
        }
    };
    Ok((protocol.to_owned(), ports))
}

pub fn authorize(call: &mut Call) -> Answer {
    let index = target_group(call)?;
    let added = requested_rules(call)?;
    let mut rules = call.account.groups[index].rules.clone();
    for rule in &added {
        if rules.iter().any(|other| other.is_same_as(rule)) {
            let Rule {
                protocol,
                ports: (from, to),
                source,
                ..
            } = rule;
            let text = format!(
                "peer: {source}, {}, from port: {from}, to port: {to}",
                protocol.to_uppercase()
            );
            return Err(error(
                "InvalidPermission.Duplicate",
                fill(inferred::EC2_DUPLICATE, &[("rule", &text)]),
            ));
        }
        if rules.len() >= RULES_MAX {
            let message = fill(
                inferred::API_QUOTA,
                &[("what", "rules"), ("limit", &RULES_MAX.to_string())],
            );
            return Err(error("RulesPerSecurityGroupLimitExceeded", message));
        }
        rules.push(rule.clone());
    }
    call.account.groups[index].rules = rules;
    call.account.apply_groups();

    let group_id = &call.account.groups[index].id;
    let describe = |rule: &Rule| {
        let is_group = rule.source.starts_with("sg-");
        let permission = describe_rule(rule);
        present(json!({
            "SecurityGroupRuleId": rule_id(call, group_id, rule),
            "GroupId": group_id,
            "GroupOwnerId": ACCOUNT,
            "IsEgress": false,
            "IpProtocol": rule.protocol,
            "FromPort": permission["FromPort"],
            "ToPort": permission["ToPort"],
            "CidrIpv4": (!is_group).then_some(&rule.source),
            "ReferencedGroupInfo": is_group.then(|| json!({ "GroupId": rule.source, "UserId": ACCOUNT })),
            "Description": rule.description,
        }))
    };
    Ok(
        json!({ "Return": true, "SecurityGroupRules": added.iter().map(describe).collect::<Value>() }),
    )
}

/// Returns the rules of a security group that `SecurityGroupRuleIds` names.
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
            missing(
                "InvalidSecurityGroupRuleId.NotFound",
                "security group rule ID",
                id,
            )
        })
    };
    ids.iter().map(find).collect()
}

pub fn revoke(call: &mut Call) -> Answer {
    let index = target_group(call)?;
    let ids = texts(call.get("SecurityGroupRuleIds"));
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
    call.account.apply_groups();
    Ok(json!({ "Return": true }))
}
