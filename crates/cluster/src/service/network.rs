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
    Subnet { id: "subnet-fd54af9b", name: "private-a", zone: ZONES[0], number: 1, first: 12 },
    Subnet { id: "subnet-49a1bc00", name: "private-b", zone: ZONES[1], number: 2, first: 9 },
    Subnet { id: "subnet-6f950334", name: "private-c", zone: ZONES[2], number: 3, first: 11 },
    Subnet { id: "subnet-0e358c43", name: "public-a", zone: ZONES[0], number: 0, first: 20 },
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
        (self.first..255).chain(4..self.first).map(|last| format!("10.0.{}.{last}", self.number))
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
    /// `tcp`, `udp`, `icmp`, or `-1` for all.
    pub protocol: String,
    /// The first and the last port.
    pub ports: (u16, u16),
    /// The identifier of a group, or a range of addresses.
    pub source: String,
}

impl Rule {
    /// Returns a rule for TCP.
    pub fn tcp(ports: (u16, u16), source: &str) -> Self {
        Self { protocol: "tcp".to_owned(), ports, source: source.to_owned() }
    }

    /// Returns true if it lets a machine with this address and these groups connect to a port.
    pub fn admits(&self, port: u16, address: &str, groups: &[String]) -> bool {
        let has_port = self.protocol == "-1" || self.protocol == "tcp" && (self.ports.0..=self.ports.1).contains(&port);
        has_port && (groups.contains(&self.source) || range_has(&self.source, address) == Some(true))
    }
}

/// Returns whether a range such as `10.0.0.0/16` has an address; `None` where either is malformed.
pub fn range_has(range: &str, address: &str) -> Option<bool> {
    let (start, bits) = range.split_once('/')?;
    let free = 32_u32.checked_sub(bits.parse().ok()?)?;
    let prefix = |address: &str| Some(u64::from(address.parse::<Ipv4Addr>().ok()?.to_bits()) >> free);
    Some(prefix(start)? == prefix(address)?)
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
