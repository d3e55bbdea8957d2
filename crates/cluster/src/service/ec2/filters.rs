//! Filtering for EC2's `Describe*` operations (`docs/reference/cluster-setup.md` §11.5).
//!
//! This module lists every filter in AWS's service model, but simulates only those that test an
//! attribute included in the simulated response.

use serde_json::Value;

use super::error;
use crate::{
    inferred::{self, fill},
    service::call::{Stop, not_simulated, strings},
};

/// The filters supported by an EC2 `Describe*` operation.
pub(super) struct Filters {
    /// The simulated filters as `(name, response path)` pairs, such as `("zone-id", "ZoneId")`. If
    /// the path includes a list, every item in the list is checked.
    simulated: &'static [(&'static str, &'static str)],
    /// Whitespace-separated names of valid AWS filters that aren't simulated.
    not_simulated: &'static str,
    /// The response member that `tag:<key>`, `tag-key`, and `tag-value` test, if they're accepted.
    tags: Option<&'static str>,
}

pub(super) const ZONES: Filters = Filters {
    simulated: &[
        ("opt-in-status", "OptInStatus"),
        ("region-name", "RegionName"),
        ("state", "State"),
        ("zone-id", "ZoneId"),
        ("zone-name", "ZoneName"),
        ("zone-type", "ZoneType"),
    ],
    not_simulated: "\
        group-long-name group-name message parent-zone-id parent-zone-name parent-zoneID
        parent-zoneName",
    tags: None,
};

pub(super) const VPCS: Filters = Filters {
    simulated: &[
        ("cidr", "CidrBlock"),
        ("cidr-block", "CidrBlock"),
        (
            "cidr-block-association.association-id",
            "CidrBlockAssociationSet.AssociationId",
        ),
        (
            "cidr-block-association.cidr-block",
            "CidrBlockAssociationSet.CidrBlock",
        ),
        (
            "cidr-block-association.state",
            "CidrBlockAssociationSet.CidrBlockState.State",
        ),
        ("cidrBlock", "CidrBlock"),
        ("is-default", "IsDefault"),
        ("isDefault", "IsDefault"),
        ("owner-id", "OwnerId"),
        ("state", "State"),
        ("vpc-id", "VpcId"),
    ],
    not_simulated: "\
        dhcp-options-id ipv6-cidr-block-association.association-id
        ipv6-cidr-block-association.ipv6-cidr-block ipv6-cidr-block-association.ipv6-pool
        ipv6-cidr-block-association.state",
    tags: Some("Tags"),
};

pub(super) const SUBNETS: Filters = Filters {
    simulated: &[
        ("availability-zone", "AvailabilityZone"),
        ("availability-zone-id", "AvailabilityZoneId"),
        ("availabilityZone", "AvailabilityZone"),
        ("availabilityZoneId", "AvailabilityZoneId"),
        ("available-ip-address-count", "AvailableIpAddressCount"),
        ("cidr", "CidrBlock"),
        ("cidr-block", "CidrBlock"),
        ("cidrBlock", "CidrBlock"),
        ("default-for-az", "DefaultForAz"),
        ("defaultForAz", "DefaultForAz"),
        ("enable-dns64", "EnableDns64"),
        ("ipv6-native", "Ipv6Native"),
        ("map-public-ip-on-launch", "MapPublicIpOnLaunch"),
        ("owner-id", "OwnerId"),
        ("state", "State"),
        ("subnet-arn", "SubnetArn"),
        ("subnet-id", "SubnetId"),
        ("vpc-id", "VpcId"),
    ],
    not_simulated: "\
        customer-owned-ipv4-pool enable-lni-at-device-index
        ipv6-cidr-block-association.association-id ipv6-cidr-block-association.ipv6-cidr-block
        ipv6-cidr-block-association.state map-customer-owned-ip-on-launch outpost-arn
        private-dns-name-options-on-launch.enable-resource-name-dns-a-record
        private-dns-name-options-on-launch.enable-resource-name-dns-aaaa-record
        private-dns-name-options-on-launch.hostname-type",
    tags: Some("Tags"),
};

pub(super) const ROUTE_TABLES: Filters = Filters {
    simulated: &[
        ("association.main", "Associations.Main"),
        (
            "association.route-table-association-id",
            "Associations.RouteTableAssociationId",
        ),
        ("association.route-table-id", "Associations.RouteTableId"),
        ("association.subnet-id", "Associations.SubnetId"),
        ("owner-id", "OwnerId"),
        ("route-table-id", "RouteTableId"),
        (
            "route.destination-cidr-block",
            "Routes.DestinationCidrBlock",
        ),
        ("route.gateway-id", "Routes.GatewayId"),
        ("route.nat-gateway-id", "Routes.NatGatewayId"),
        ("route.origin", "Routes.Origin"),
        ("route.state", "Routes.State"),
        ("vpc-id", "VpcId"),
    ],
    not_simulated: "\
        association.gateway-id route.destination-ipv6-cidr-block route.destination-prefix-list-id
        route.egress-only-internet-gateway-id route.instance-id route.transit-gateway-id
        route.vpc-peering-connection-id",
    tags: Some("Tags"),
};

pub(super) const GROUPS: Filters = Filters {
    simulated: &[
        (
            "egress.ip-permission.cidr",
            "IpPermissionsEgress.IpRanges.CidrIp",
        ),
        (
            "egress.ip-permission.from-port",
            "IpPermissionsEgress.FromPort",
        ),
        (
            "egress.ip-permission.group-id",
            "IpPermissionsEgress.UserIdGroupPairs.GroupId",
        ),
        (
            "egress.ip-permission.protocol",
            "IpPermissionsEgress.IpProtocol",
        ),
        ("egress.ip-permission.to-port", "IpPermissionsEgress.ToPort"),
        (
            "egress.ip-permission.user-id",
            "IpPermissionsEgress.UserIdGroupPairs.UserId",
        ),
        ("group-id", "GroupId"),
        ("group-name", "GroupName"),
        ("ip-permission.cidr", "IpPermissions.IpRanges.CidrIp"),
        ("ip-permission.from-port", "IpPermissions.FromPort"),
        (
            "ip-permission.group-id",
            "IpPermissions.UserIdGroupPairs.GroupId",
        ),
        ("ip-permission.protocol", "IpPermissions.IpProtocol"),
        ("ip-permission.to-port", "IpPermissions.ToPort"),
        (
            "ip-permission.user-id",
            "IpPermissions.UserIdGroupPairs.UserId",
        ),
        ("owner-id", "OwnerId"),
        ("vpc-id", "VpcId"),
    ],
    not_simulated: "\
        description egress.ip-permission.group-name egress.ip-permission.ipv6-cidr
        egress.ip-permission.prefix-list-id ip-permission.group-name ip-permission.ipv6-cidr
        ip-permission.prefix-list-id",
    tags: Some("Tags"),
};

pub(super) const INTERFACES: Filters = Filters {
    simulated: &[
        ("addresses.primary", "PrivateIpAddresses.Primary"),
        (
            "addresses.private-ip-address",
            "PrivateIpAddresses.PrivateIpAddress",
        ),
        ("availability-zone", "AvailabilityZone"),
        ("availability-zone-id", "AvailabilityZoneId"),
        ("description", "Description"),
        ("group-id", "Groups.GroupId"),
        ("group-name", "Groups.GroupName"),
        ("interface-type", "InterfaceType"),
        ("network-interface-id", "NetworkInterfaceId"),
        ("owner-id", "OwnerId"),
        ("private-dns-name", "PrivateDnsName"),
        ("private-ip-address", "PrivateIpAddress"),
        ("source-dest-check", "SourceDestCheck"),
        ("status", "Status"),
        ("subnet-id", "SubnetId"),
        ("vpc-id", "VpcId"),
    ],
    not_simulated: "\
        addresses.association.owner-id addresses.association.public-ip association.allocation-id
        association.association-id association.ip-owner-id association.public-dns-name
        association.public-ip attachment.attach-time attachment.attachment-id
        attachment.delete-on-termination attachment.device-index attachment.instance-id
        attachment.instance-owner-id attachment.status ipv6-addresses.ipv6-address mac-address
        operator.managed operator.principal requester-id requester-managed",
    tags: Some("TagSet"),
};

pub(super) const INSTANCES: Filters = Filters {
    simulated: &[
        ("architecture", "Architecture"),
        ("availability-zone", "Placement.AvailabilityZone"),
        ("availability-zone-id", "Placement.AvailabilityZoneId"),
        ("iam-instance-profile.arn", "IamInstanceProfile.Arn"),
        ("iam-instance-profile.id", "IamInstanceProfile.Id"),
        ("instance-id", "InstanceId"),
        ("instance-state-code", "State.Code"),
        ("instance-state-name", "State.Name"),
        ("instance-type", "InstanceType"),
        ("instance.group-id", "SecurityGroups.GroupId"),
        ("instance.group-name", "SecurityGroups.GroupName"),
        (
            "network-interface.group-id",
            "NetworkInterfaces.Groups.GroupId",
        ),
        (
            "network-interface.group-name",
            "NetworkInterfaces.Groups.GroupName",
        ),
        (
            "network-interface.network-interface-id",
            "NetworkInterfaces.NetworkInterfaceId",
        ),
        (
            "network-interface.private-ip-address",
            "NetworkInterfaces.PrivateIpAddress",
        ),
        ("network-interface.subnet-id", "NetworkInterfaces.SubnetId"),
        ("network-interface.vpc-id", "NetworkInterfaces.VpcId"),
        ("private-dns-name", "PrivateDnsName"),
        ("private-ip-address", "PrivateIpAddress"),
        ("source-dest-check", "SourceDestCheck"),
        ("subnet-id", "SubnetId"),
        ("tenancy", "Placement.Tenancy"),
        ("vpc-id", "VpcId"),
    ],
    not_simulated: "\
        affinity block-device-mapping.attach-time block-device-mapping.delete-on-termination
        block-device-mapping.device-name block-device-mapping.status
        block-device-mapping.volume-id boot-mode capacity-reservation-id
        capacity-reservation-specification.capacity-reservation-preference
        capacity-reservation-specification.capacity-reservation-target.capacity-reservation-id
        capacity-reservation-specification.capacity-reservation-target.\
            capacity-reservation-resource-group-arn
        client-token current-instance-boot-mode dns-name ebs-optimized ena-support
        enclave-options.enabled group-id group-name hibernation-options.configured host-id
        hypervisor image-id instance-lifecycle ip-address ipv6-address kernel-id key-name
        launch-index launch-time maintenance-options.auto-recovery metadata-options.http-endpoint
        metadata-options.http-protocol-ipv4 metadata-options.http-protocol-ipv6
        metadata-options.http-put-response-hop-limit metadata-options.http-tokens
        metadata-options.instance-metadata-tags metadata-options.state monitoring-state
        network-interface.addresses.association.allocation-id
        network-interface.addresses.association.association-id
        network-interface.addresses.association.carrier-ip
        network-interface.addresses.association.customer-owned-ip
        network-interface.addresses.association.ip-owner-id
        network-interface.addresses.association.public-dns-name
        network-interface.addresses.association.public-ip network-interface.addresses.primary
        network-interface.addresses.private-dns-name
        network-interface.addresses.private-ip-address network-interface.association.allocation-id
        network-interface.association.association-id network-interface.association.carrier-ip
        network-interface.association.customer-owned-ip network-interface.association.ip-owner-id
        network-interface.association.public-dns-name network-interface.association.public-ip
        network-interface.attachment.attach-time network-interface.attachment.attachment-id
        network-interface.attachment.delete-on-termination
        network-interface.attachment.device-index network-interface.attachment.instance-id
        network-interface.attachment.instance-owner-id
        network-interface.attachment.network-card-index network-interface.attachment.status
        network-interface.availability-zone network-interface.deny-all-igw-traffic
        network-interface.description network-interface.ipv4-prefixes.ipv4-prefix
        network-interface.ipv6-address network-interface.ipv6-addresses.ipv6-address
        network-interface.ipv6-addresses.is-primary-ipv6 network-interface.ipv6-native
        network-interface.ipv6-prefixes.ipv6-prefix network-interface.mac-address
        network-interface.operator.managed network-interface.operator.principal
        network-interface.outpost-arn network-interface.owner-id
        network-interface.private-dns-name network-interface.public-dns-name
        network-interface.requester-id network-interface.requester-managed
        network-interface.source-dest-check network-interface.status network-interface.tag-key
        network-interface.tag-value network-performance-options.bandwidth-weighting
        operator.managed operator.principal outpost-arn owner-id placement-group-name
        placement-partition-number platform platform-details
        private-dns-name-options.enable-resource-name-dns-a-record
        private-dns-name-options.enable-resource-name-dns-aaaa-record
        private-dns-name-options.hostname-type product-code product-code.type ramdisk-id reason
        requester-id reservation-id root-device-name root-device-type spot-instance-request-id
        state-reason-code state-reason-message tpm-support usage-operation
        usage-operation-update-time virtualization-type",
    tags: Some("Tags"),
};

impl Filters {
    /// Removes any resources that don't match `filter`, a JSON object with `Name` and `Values`.
    pub(super) fn apply(&self, filter: &Value, resources: &mut Vec<Value>) -> Result<(), Stop> {
        let name = filter["Name"].as_str().unwrap_or("null");
        let attribute = self.attribute(name)?;
        let patterns: Vec<Vec<Token>> = strings(&filter["Values"])
            .into_iter()
            .map(tokenize)
            .collect();
        if patterns.is_empty() {
            return Err(not_simulated(
                "EC2 filters that have no values. Add Values= to the filter",
            ));
        }

        resources.retain(|resource| {
            attribute.values(resource).into_iter().any(|value| {
                let text = value
                    .as_str()
                    .map_or_else(|| value.to_string(), str::to_owned);
                patterns.iter().any(|pattern| matches(pattern, &text))
            })
        });
        Ok(())
    }

    fn attribute<'a>(&self, name: &'a str) -> Result<Attribute<'a>, Stop> {
        if let Some((_, path)) = self.simulated.iter().find(|(filter, _)| *filter == name) {
            return Ok(Attribute::Path((*path).to_owned()));
        }

        if let Some(member) = self.tags {
            if let Some(key) = name.strip_prefix("tag:") {
                return Ok(Attribute::Tag { member, key });
            }
            match name {
                "tag-key" => return Ok(Attribute::Path(format!("{member}.Key"))),
                "tag-value" => return Ok(Attribute::Path(format!("{member}.Value"))),
                // The service model lists the `tag:<key>` filter as just `tag`. For a bare `tag`,
                // show a hint instead of an invalid-filter error.
                "tag" => {
                    return Err(not_simulated(
                        "an EC2 tag filter that has no key. Use Name=tag:<key>",
                    ));
                }
                _ => {}
            }
        }

        if self
            .not_simulated
            .split_whitespace()
            .any(|filter| filter == name)
        {
            return Err(not_simulated(format!("the EC2 filter {name}")));
        }
        let message = fill(inferred::EC2_FILTER, &[("name", name)]);
        Err(error("InvalidParameterValue", message))
    }
}

/// The part of a resource that a filter tests.
enum Attribute<'a> {
    Path(String),
    /// The value for `key` in the tag list `member`.
    Tag {
        member: &'static str,
        key: &'a str,
    },
}

impl Attribute<'_> {
    fn values<'v>(&self, resource: &'v Value) -> Vec<&'v Value> {
        match self {
            Self::Path(path) => {
                let mut values = vec![resource];
                for member in path.split('.') {
                    values = values
                        .into_iter()
                        .filter_map(|value| value.get(member))
                        .flat_map(|value| match value {
                            Value::Array(items) => items.as_slice(),
                            single => std::slice::from_ref(single),
                        })
                        .collect();
                }
                values
            }
            Self::Tag { member, key } => {
                let tags = resource[member].as_array().into_iter().flatten();
                tags.filter(|tag| tag["Key"] == *key)
                    .map(|tag| &tag["Value"])
                    .collect()
            }
        }
    }
}

/// One element of a wildcard pattern in a filter value.
enum Token {
    Literal(char),
    /// The `?` wildcard.
    ZeroOrOne,
    /// The `*` wildcard.
    ZeroOrMore,
}

fn tokenize(pattern: &str) -> Vec<Token> {
    let mut tokens = Vec::new();
    let mut characters = pattern.chars();
    while let Some(character) = characters.next() {
        tokens.push(match character {
            '?' => Token::ZeroOrOne,
            '*' => Token::ZeroOrMore,
            '\\' => Token::Literal(characters.next().unwrap_or('\\')),
            other => Token::Literal(other),
        });
    }
    tokens
}

fn matches(pattern: &[Token], text: &str) -> bool {
    let text: Vec<char> = text.chars().collect();
    // `reached[n]` is `true` if the tokens so far can match exactly the first `n` characters.
    let mut reached = vec![false; text.len() + 1];
    reached[0] = true;
    for token in pattern {
        let mut next = vec![false; reached.len()];
        for end in 0..reached.len() {
            let previous = end.checked_sub(1);
            next[end] = match token {
                Token::Literal(wanted) => {
                    previous.is_some_and(|index| reached[index] && text[index] == *wanted)
                }
                Token::ZeroOrOne => reached[end] || previous.is_some_and(|index| reached[index]),
                Token::ZeroOrMore => reached[end] || previous.is_some_and(|index| next[index]),
            };
        }
        reached = next;
    }
    reached[text.len()]
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn wildcards_match_as_in_ec2() {
        for pattern in [
            "private-a",
            "*",
            "priv*",
            "*-a",
            "p*v*e*a",
            "**",
            "private-?",
            "private-a?",
            r"privat\e-a",
        ] {
            assert!(matches(&tokenize(pattern), "private-a"), "{pattern}");
        }
        for pattern in [
            "",
            "private",
            "*-b",
            "p*e*v*a",
            "private-a*a",
            "private?",
            r"private-\?",
            r"priv\*",
            "PRIV*",
        ] {
            assert!(!matches(&tokenize(pattern), "private-a"), "{pattern}");
        }
        assert!(matches(&tokenize(r"\*a\?\\"), r"*a?\"));
    }

    #[test]
    fn unsimulated_filters_get_a_notice() {
        for filters in [ZONES, VPCS, SUBNETS, GROUPS, INTERFACES, INSTANCES] {
            for name in filters.not_simulated.split_whitespace() {
                let result =
                    filters.apply(&json!({ "Name": name, "Values": ["x"] }), &mut Vec::new());
                assert!(
                    matches!(result, Err(Stop::Ended(error)) if error.is_not_simulated()),
                    "{name}"
                );
            }
        }
    }
}
