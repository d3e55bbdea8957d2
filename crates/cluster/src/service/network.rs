//! The network of an account (`docs/reference/lifecycle.md` 8). Only its security groups change.

use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

/// The number of the account.
pub const ACCOUNT: &str = "111122223333";
/// The only Region in which the account has a network.
pub const REGION: &str = "us-west-2";
/// The network.
pub const VPC: &str = "vpc-50ae0636";
/// Its addresses.
pub const VPC_RANGE: &str = "10.0.0.0/16";
/// The client instance.
pub const INSTANCE: &str = "i-0c5d9e2a7b1f4836d";
/// The security group that the instance has at first.
pub const DEFAULT_GROUP: &str = "sg-1a7d3e58";
/// The zones of the Region. The last one has no subnet.
pub const ZONES: [&str; 4] = ["us-west-2a", "us-west-2b", "us-west-2c", "us-west-2d"];
/// The first and the last port on which an HSM listens.
pub const HSM_PORTS: (u16, u16) = (2223, 2225);

/// The public Regions, separated by whitespace (`docs/reference/road-from-an-empty-account.md` 11.2).
const REGIONS: &str = "\
    af-south-1 ap-east-1 ap-east-2 ap-northeast-1 ap-northeast-2 ap-northeast-3 ap-south-1 ap-south-2 ap-southeast-1
    ap-southeast-2 ap-southeast-3 ap-southeast-4 ap-southeast-5 ap-southeast-6 ap-southeast-7 ca-central-1 ca-west-1
    eu-central-1 eu-central-2 eu-north-1 eu-south-1 eu-south-2 eu-west-1 eu-west-2 eu-west-3 il-central-1
    me-central-1 me-south-1 mx-central-1 sa-east-1 us-east-1 us-east-2 us-west-1 us-west-2 cn-north-1 cn-northwest-1
    us-gov-east-1 us-gov-west-1 eusc-de-east-1";

/// A subnet.
#[derive(Debug, PartialEq, Eq)]
pub struct Subnet {
    /// Its identifier.
    pub id: &'static str,
    /// Its tag `Name`.
    pub name: &'static str,
    /// Its zone.
    pub zone: &'static str,
    /// The third number of its addresses.
    pub number: u8,
    /// The last number of the address that its first HSM gets.
    pub first: u8,
}

/// The subnets. The last one has the client instance.
pub static SUBNETS: [Subnet; 4] = [
    Subnet {
        id: "subnet-fd54af9b",
        name: "private-a",
        zone: ZONES[0],
        number: 1,
        first: 12,
    },
    Subnet {
        id: "subnet-49a1bc00",
        name: "private-b",
        zone: ZONES[1],
        number: 2,
        first: 9,
    },
    Subnet {
        id: "subnet-6f950334",
        name: "private-c",
        zone: ZONES[2],
        number: 3,
        first: 11,
    },
    Subnet {
        id: "subnet-0e358c43",
        name: "public-a",
        zone: ZONES[0],
        number: 0,
        first: 20,
    },
];

impl Subnet {
    /// Finds a subnet by its identifier.
    pub fn find(id: &str) -> Option<&'static Self> {
        SUBNETS.iter().find(|subnet| subnet.id == id)
    }

    /// Returns its addresses, such as `10.0.1.0/24`.
    pub fn range(&self) -> String {
        format!("10.0.{}.0/24", self.number)
    }

    /// Returns the addresses that an HSM can have, in the order in which they are given. AWS keeps five for itself.
    pub fn addresses(&self) -> impl Iterator<Item = String> {
        (self.first..255)
            .chain(4..self.first)
            .map(|last| format!("10.0.{}.{last}", self.number))
    }
}

/// A security group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Group {
    /// Its identifier.
    pub id: String,
    /// Its name.
    pub name: String,
    /// What it lets in.
    pub rules: Vec<Rule>,
}

/// An inbound rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// `tcp`, `udp`, `icmp`, the number of another protocol, or `-1` for all.
    pub protocol: String,
    /// The first and last port. For ICMP these are the type and code, where -1 means any.
    pub ports: (i32, i32),
    /// The identifier of a group, or a range of addresses.
    pub source: String,
    /// The user's note about the rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
}

impl Rule {
    /// Returns a rule for TCP.
    pub fn tcp(ports: (u16, u16), source: &str) -> Self {
        let ports = (ports.0.into(), ports.1.into());
        Self {
            protocol: "tcp".to_owned(),
            ports,
            source: source.to_owned(),
            description: None,
        }
    }

    /// Returns `true` if both rules allow the same traffic, whatever their descriptions say.
    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        let source =
            |rule: &Self| canonical_range(&rule.source).unwrap_or_else(|| rule.source.clone());
        self.protocol == other.protocol
            && self.ports == other.ports
            && source(self) == source(other)
    }

    /// Returns true if it lets a machine with this address and these groups connect to a port.
    pub fn admits(&self, port: u16, address: &str, groups: &[String]) -> bool {
        let has_port = self.protocol == "-1"
            || self.protocol == "tcp" && (self.ports.0..=self.ports.1).contains(&port.into());
        has_port
            && (groups.contains(&self.source) || range_has(&self.source, address) == Some(true))
    }
}

/// Returns whether a range such as `10.0.0.0/16` has an address; `None` where either is malformed.
pub fn range_has(range: &str, address: &str) -> Option<bool> {
    let (start, bits) = range.split_once('/')?;
    let free = 32_u32.checked_sub(bits.parse().ok()?)?;
    let prefix =
        |address: &str| Some(u64::from(address.parse::<Ipv4Addr>().ok()?.to_bits()) >> free);
    Some(prefix(start)? == prefix(address)?)
}

/// Clears the host bits of a CIDR block, as EC2 does before storing it. Returns `None` if the block is malformed.
pub(super) fn canonical_range(range: &str) -> Option<String> {
    let (address, prefix) = range.split_once('/')?;
    let prefix_length: u32 = prefix.parse().ok().filter(|_| !prefix.starts_with('+'))?;
    let mask = u32::MAX
        .checked_shl(32_u32.checked_sub(prefix_length)?)
        .unwrap_or(0);
    let network = Ipv4Addr::from_bits(address.parse::<Ipv4Addr>().ok()?.to_bits() & mask);
    Some(format!("{network}/{prefix_length}"))
}

/// Returns `true` for the name of an AWS Region.
pub fn is_region(name: &str) -> bool {
    REGIONS.split_whitespace().any(|region| region == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_has_the_addresses_of_its_prefix() {
        for (range, has) in [
            ("0.0.0.0/0", Some(true)),
            ("10.0.0.0/16", Some(true)),
            ("10.0.0.10/32", Some(true)),
            ("10.0.1.0/24", Some(false)),
            ("10.0.0.0/33", None),
            ("10.0.0.0", None),
            ("sg-1a7d3e58", None),
        ] {
            assert_eq!(range_has(range, "10.0.0.10"), has, "{range}");
        }
    }
}
