//! The account's VPCs, subnets, and security groups (`docs/reference/lifecycle.md` §8).

mod import;
mod placeholders;
mod vpcs;

use std::net::Ipv4Addr;

use ipnet::Ipv4Net;
use serde::{Deserialize, Serialize};

pub(super) use self::vpcs::{PREFIX_LENGTHS, SUBNETS_MAX};
pub use self::{
    import::SubnetList,
    vpcs::{Network, Placement, Subnet, Vpc},
};

/// The AWS account ID, as it appears in ARNs.
pub const ACCOUNT: &str = "111122223333";
/// The Region of the client instance, and the default for requests.
pub const REGION: &str = "us-west-2";
/// The ID of the client instance's VPC.
pub const VPC: &str = "vpc-50ae0636";
/// The VPC's CIDR block, which contains all of its subnets.
pub const VPC_CIDR: &str = "10.0.0.0/16";
/// The client instance's EC2 instance ID.
pub const INSTANCE: &str = "i-0c5d9e2a7b1f4836d";
/// The ID of the VPC's default security group, initially attached to the client instance.
pub const DEFAULT_GROUP: &str = "sg-1a7d3e58";
/// The Availability Zones in the lab's Region. The last zone has no subnet.
pub const ZONES: [&str; 4] = ["us-west-2a", "us-west-2b", "us-west-2c", "us-west-2d"];
/// The inclusive range of TCP ports that an HSM listens on.
pub const HSM_PORTS: (u16, u16) = (2223, 2225);
/// The TCP port for SSH.
pub const SSH_PORT: u16 = 22;
/// The TCP port for Remote Desktop.
pub const RDP_PORT: u16 = 3389;

/// The public AWS Region names, separated by whitespace (`docs/reference/cluster-setup.md` §11.2).
const REGIONS: &str = "\
    af-south-1 ap-east-1 ap-east-2 ap-northeast-1 ap-northeast-2 ap-northeast-3 ap-south-1
    ap-south-2 ap-southeast-1 ap-southeast-2 ap-southeast-3 ap-southeast-4 ap-southeast-5
    ap-southeast-6 ap-southeast-7 ca-central-1 ca-west-1 eu-central-1 eu-central-2 eu-north-1
    eu-south-1 eu-south-2 eu-west-1 eu-west-2 eu-west-3 il-central-1 me-central-1 me-south-1
    mx-central-1 sa-east-1 us-east-1 us-east-2 us-west-1 us-west-2 cn-north-1 cn-northwest-1
    us-gov-east-1 us-gov-west-1 eusc-de-east-1";

/// One of the `/24` subnets that the client instance's VPC starts with.
#[derive(Debug, PartialEq, Eq)]
pub struct StandardSubnet {
    /// The subnet ID, such as `subnet-fd54af9b`.
    pub id: &'static str,
    /// The value of the subnet's `Name` tag.
    pub name: &'static str,
    /// The Availability Zone, which is one of [`ZONES`].
    pub zone: &'static str,
    /// The `x` in the subnet's CIDR block, `10.0.x.0/24`.
    pub third_octet: u8,
    /// The last octet of the IP address assigned to the subnet's first HSM.
    pub first_host: u8,
}

/// The VPC's three private subnets, followed by the public subnet that hosts the client instance.
pub static SUBNETS: [StandardSubnet; 4] = [
    StandardSubnet {
        id: "subnet-fd54af9b",
        name: "private-a",
        zone: ZONES[0],
        third_octet: 1,
        first_host: 12,
    },
    StandardSubnet {
        id: "subnet-49a1bc00",
        name: "private-b",
        zone: ZONES[1],
        third_octet: 2,
        first_host: 9,
    },
    StandardSubnet {
        id: "subnet-6f950334",
        name: "private-c",
        zone: ZONES[2],
        third_octet: 3,
        first_host: 11,
    },
    StandardSubnet {
        id: "subnet-0e358c43",
        name: "public-a",
        zone: ZONES[0],
        third_octet: 0,
        first_host: 20,
    },
];

/// An EC2 security group. Only its inbound rules are stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecurityGroup {
    /// The group ID, such as `sg-1a7d3e58`.
    pub id: String,
    /// The group name: `default`, or `cloudhsm-<cluster ID>-sg` for a cluster's group.
    pub name: String,
    /// The inbound rules. Traffic that matches none of them is blocked.
    pub rules: Vec<Rule>,
    /// The VPC that the group belongs to.
    #[serde(default, skip_serializing_if = "dojo_base::saved::is_default")]
    pub placement: Placement,
}

impl SecurityGroup {
    /// Returns the description that AWS gives the group named `name`.
    pub fn description(name: &str) -> String {
        match name
            .strip_prefix("cloudhsm-")
            .and_then(|it| it.strip_suffix("-sg"))
        {
            Some(cluster) => format!("Security group for CloudHSM cluster {cluster}"),
            None if name == "default" => "default VPC security group".to_owned(),
            None => name.to_owned(),
        }
    }
}

/// A security group rule that allows traffic from one source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// The protocol: `tcp`, `udp`, `icmp`, another IP protocol's number, or `-1` for all protocols.
    pub protocol: String,
    /// The inclusive port range. For ICMP, this is `(type, code)` instead, and -1 means any.
    pub ports: (i32, i32),
    /// Where the traffic may come from: a security group ID or a CIDR block.
    pub source: String,
    /// An optional, user-supplied note that doesn't affect which traffic is allowed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
}

impl Rule {
    /// Creates a rule that allows TCP traffic from `source` to an inclusive range of ports.
    pub fn tcp(ports: (u16, u16), source: &str) -> Self {
        let ports = (ports.0.into(), ports.1.into());
        Self {
            protocol: "tcp".to_owned(),
            ports,
            source: source.to_owned(),
            description: None,
        }
    }

    pub(super) fn all_traffic(source: &str) -> Self {
        Self {
            protocol: "-1".to_owned(),
            ..Self::tcp((0, 0), source)
        }
    }

    /// Returns `true` if both rules allow the same traffic, ignoring their descriptions.
    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        let source =
            |rule: &Self| canonical_cidr(&rule.source).unwrap_or_else(|| rule.source.clone());
        self.protocol == other.protocol
            && self.ports == other.ports
            && source(self) == source(other)
    }

    /// Returns `true` if the rule allows a TCP connection to `port`. `address` and `groups` are the
    /// connecting machine's IP address and security group IDs.
    pub fn allows(&self, port: u16, address: &str, groups: &[String]) -> bool {
        self.covers(port)
            && (groups.contains(&self.source) || cidr_contains(&self.source, address) == Some(true))
    }

    /// Returns `true` if the rule applies to the TCP port `port`, whatever its source.
    pub fn covers(&self, port: u16) -> bool {
        let (from_port, to_port) = self.ports;
        self.protocol == "-1"
            || (self.protocol == "tcp" && (from_port..=to_port).contains(&port.into()))
    }
}

/// Returns whether a CIDR block such as `10.0.0.0/16` contains an IP address, or `None` if either
/// is malformed.
pub fn cidr_contains(cidr: &str, address: &str) -> Option<bool> {
    Some(parse_cidr(cidr)?.contains(&address.parse::<Ipv4Addr>().ok()?))
}

/// Clears the host bits of `cidr`, as EC2 does when it stores a CIDR block. Returns `None` if
/// `cidr` is malformed.
pub(super) fn canonical_cidr(cidr: &str) -> Option<String> {
    let block = parse_cidr(cidr).filter(|_| !cidr.contains('+'))?;
    Some(block.trunc().to_string())
}

/// Unlike `Ipv4Net`'s own parser, this rejects an address with leading zeros.
fn parse_cidr(cidr: &str) -> Option<Ipv4Net> {
    let (address, prefix_length) = cidr.split_once('/')?;
    Ipv4Net::new(address.parse().ok()?, prefix_length.parse().ok()?).ok()
}

/// Returns `true` if `name` is a public AWS Region, such as `us-east-1`.
pub fn is_region(name: &str) -> bool {
    regions().any(|region| region == name)
}

/// Returns the names of all public AWS Regions.
pub(crate) fn regions<'a>() -> impl Iterator<Item = &'a str> {
    REGIONS.split_whitespace()
}

/// Returns the Region that an Availability Zone such as `us-east-1a` belongs to.
pub fn region_of(zone: &str) -> Option<&str> {
    zone.strip_suffix(|letter: char| letter.is_ascii_lowercase())
        .filter(|region| is_region(region))
}

/// Returns the Region of a saved resource that doesn't record one.
pub(super) fn default_region() -> String {
    REGION.to_owned()
}

pub(super) fn is_default_region(region: &str) -> bool {
    region == REGION
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cidr_block_contains_addresses_with_its_prefix() {
        for (cidr, expected) in [
            ("0.0.0.0/0", Some(true)),
            ("10.0.0.0/16", Some(true)),
            ("10.0.0.10/32", Some(true)),
            ("10.0.1.0/24", Some(false)),
            ("10.0.0.0/33", None),
            ("10.0.0.0", None),
            ("sg-1a7d3e58", None),
        ] {
            assert_eq!(cidr_contains(cidr, "10.0.0.10"), expected, "{cidr}");
        }
    }

    #[test]
    fn canonical_cidr_block_has_no_host_bits() {
        for (cidr, expected) in [
            ("10.1.2.3/0", Some("0.0.0.0/0")),
            ("10.1.255.3/20", Some("10.1.240.0/20")),
            ("10.1.2.3/32", Some("10.1.2.3/32")),
            ("10.1.2.3/33", None),
            ("10.1.2.3/+8", None),
            ("010.1.2.3/8", None),
        ] {
            assert_eq!(canonical_cidr(cidr).as_deref(), expected, "{cidr}");
        }
    }
}
