//! The VPCs and subnets in every Region.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::Ipv4Addr,
    ops::RangeInclusive,
};

use ipnet::Ipv4Net;
use serde::{Deserialize, Serialize};

use super::{INSTANCE, REGION, Rule, SUBNETS, SecurityGroup, VPC, region_of};
use crate::{
    secret::Salt,
    service::{
        Account, ClusterRecord,
        account::{Tags, derived_id},
    },
};

/// The sizes that EC2 allows for a VPC or subnet.
pub(crate) const PREFIX_LENGTHS: RangeInclusive<u8> = 16..=28;

/// EC2's default quota for subnets per VPC.
pub(crate) const SUBNETS_MAX: usize = 200;

/// How many IP addresses AWS reserves at the start of a subnet. It also reserves the last one.
const RESERVED_ADDRESSES: u32 = 4;

/// The Region and VPC that a resource is in. The default is the client instance's.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Placement {
    /// A Region name, such as `us-west-2`.
    pub region: String,
    /// The VPC's ID.
    pub vpc: String,
}

impl Default for Placement {
    fn default() -> Self {
        Self {
            region: REGION.to_owned(),
            vpc: VPC.to_owned(),
        }
    }
}

/// A virtual private cloud with one IPv4 CIDR block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vpc {
    /// The VPC's own ID and Region.
    pub placement: Placement,
    /// The CIDR block that contains all of the VPC's subnets.
    pub cidr: Ipv4Net,
}

impl Vpc {
    /// Returns `true` if every IP address in the CIDR block `cidr` belongs to the VPC.
    pub fn contains(&self, cidr: &str) -> bool {
        cidr.parse()
            .is_ok_and(|cidr: Ipv4Net| self.cidr.contains(&cidr))
    }
}

/// A range of a VPC's IP addresses in one Availability Zone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subnet {
    /// The subnet ID, such as `subnet-fd54af9b`.
    pub id: String,
    /// The VPC that the subnet belongs to.
    pub placement: Placement,
    /// The Availability Zone, such as `us-west-2a`.
    pub zone: String,
    /// The CIDR block, which doesn't overlap any other subnet in the VPC.
    pub cidr: Ipv4Net,
    /// EC2's `MapPublicIpOnLaunch` attribute.
    pub assigns_public_addresses: bool,
    /// EC2's `DefaultForAz` attribute, which only an imported subnet can have.
    pub is_default: bool,
    /// Whether the subnet describes one in a real account.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_imported: bool,
    /// Whether a real subnet's route table has an internet gateway, if that table was imported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_gateway: Option<bool>,
}

impl Subnet {
    /// Returns `true` if the subnet has a route to the internet. Routes can't be created in the
    /// simulator, so a subnet gets one by assigning public IP addresses.
    pub fn is_public(&self) -> bool {
        self.has_gateway.unwrap_or(self.assigns_public_addresses)
    }

    /// Returns the IP addresses that AWS doesn't reserve, as integers.
    pub(in crate::service) fn usable_range(&self) -> std::ops::Range<u32> {
        let first = self
            .cidr
            .network()
            .to_bits()
            .saturating_add(RESERVED_ADDRESSES);
        first..self.cidr.broadcast().to_bits()
    }

    /// Returns `true` if `address` is in the subnet and isn't reserved.
    pub fn can_assign(&self, address: &str) -> bool {
        address
            .parse()
            .is_ok_and(|address: Ipv4Addr| self.usable_range().contains(&address.to_bits()))
    }

    /// Iterates over the IP addresses available to HSMs, in assignment order.
    pub fn addresses(&self) -> impl Iterator<Item = String> {
        let usable = self.usable_range();
        let first = match SUBNETS.iter().find(|standard| standard.id == self.id) {
            Some(standard) => self.cidr.network().to_bits() | u32::from(standard.first_host),
            None => usable.start,
        };
        (first..usable.end)
            .chain(usable.start..first)
            .map(|bits| Ipv4Addr::from_bits(bits).to_string())
    }
}

/// An account's VPCs, subnets, and EC2 tags. The default has only the client instance's VPC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Network {
    /// The VPCs in all Regions, oldest first.
    pub vpcs: Vec<Vpc>,
    /// The subnets in all VPCs, oldest first.
    pub subnets: Vec<Subnet>,
    /// The tags on each EC2 resource, by ID.
    pub(in crate::service) tags: BTreeMap<String, Tags>,
    /// The Regions that have had a VPC. Any other Region gets a standard one on first use.
    regions: BTreeSet<String>,
    /// The Availability Zone IDs that came with imported subnets, by zone name.
    zone_ids: BTreeMap<String, String>,
    /// A real VPC's route tables, as `DescribeRouteTables` lists them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub route_tables: Vec<serde_json::Value>,
}

impl Default for Network {
    fn default() -> Self {
        let mut network = Self {
            vpcs: vec![standard_vpc(Placement::default())],
            subnets: Vec::new(),
            tags: BTreeMap::new(),
            zone_ids: BTreeMap::new(),
            route_tables: Vec::new(),
            regions: BTreeSet::from([REGION.to_owned()]),
        };
        network.add_standard_subnets(&Placement::default(), str::to_owned);
        network.set_name(INSTANCE, "cloudhsm-client");
        network
    }
}

fn standard_vpc(placement: Placement) -> Vpc {
    Vpc {
        placement,
        cidr: Ipv4Net::new_assert(Ipv4Addr::new(10, 0, 0, 0), 16),
    }
}

impl Network {
    /// Looks up a VPC in any Region.
    pub fn vpc(&self, id: &str) -> Option<&Vpc> {
        self.vpcs.iter().find(|vpc| vpc.placement.vpc == id)
    }

    /// Looks up a subnet in any Region.
    pub fn subnet(&self, id: &str) -> Option<&Subnet> {
        self.subnets.iter().find(|subnet| subnet.id == id)
    }

    /// Iterates over a cluster's subnets.
    pub fn subnets_of(&self, record: &ClusterRecord) -> impl Iterator<Item = &Subnet> {
        record.subnets.iter().filter_map(|id| self.subnet(id))
    }

    /// Returns a cluster's subnet in the Availability Zone `zone`, if it has one.
    pub fn subnet_in(&self, record: &ClusterRecord, zone: &str) -> Option<&Subnet> {
        self.subnets_of(record).find(|subnet| subnet.zone == zone)
    }

    pub(in crate::service) fn subnets_in_vpc(&self, vpc: &str) -> impl Iterator<Item = &Subnet> {
        self.subnets
            .iter()
            .filter(move |subnet| subnet.placement.vpc == vpc)
    }

    /// Returns `true` if `cidr` shares any IP addresses with a subnet of `vpc`.
    pub(in crate::service) fn overlaps(&self, vpc: &str, cidr: Ipv4Net) -> bool {
        self.subnets_in_vpc(vpc)
            .any(|other| other.cidr.contains(&cidr) || cidr.contains(&other.cidr))
    }

    /// Returns the value of a resource's `Name` tag.
    pub fn name(&self, id: &str) -> Option<&str> {
        let (_, name) = self.tags.get(id)?.iter().find(|(key, _)| key == "Name")?;
        Some(name)
    }

    /// Returns a Region's Availability Zones, including any that only an imported subnet uses.
    pub fn zones(&self, region: &str) -> BTreeSet<String> {
        let letters = match region {
            "us-east-1" => "abcdef",
            REGION | "ap-northeast-1" | "ap-northeast-2" | "ca-central-1" => "abcd",
            _ => "abc",
        };
        let subnets = self
            .subnets
            .iter()
            .filter(|subnet| subnet.placement.region == region);
        letters
            .chars()
            .map(|letter| format!("{region}{letter}"))
            .chain(subnets.map(|subnet| subnet.zone.clone()))
            .collect()
    }

    /// Converts an Availability Zone name to an ID such as `usw2-az1`. AWS varies this mapping by
    /// account, so unless it was imported, the simulator numbers the zones in order.
    pub(crate) fn zone_id(&self, zone: &str) -> String {
        if let Some(id) = self.zone_ids.get(zone) {
            return id.clone();
        }
        let mut region = region_of(zone).unwrap_or(REGION).replace('-', "");
        for word in ["north", "south", "east", "west", "central", "gov"] {
            region = region.replace(word, &word[..1]);
        }
        let number = ('a'..=zone.chars().last().unwrap_or('a')).count();
        format!("{region}-az{number}")
    }

    /// Assigns `id` to `zone`, swapping with any zone that already has it.
    pub(super) fn set_zone_id(&mut self, zone: &str, id: &str) {
        let mut zones = self.zones(region_of(zone).unwrap_or(REGION)).into_iter();
        if let Some(other) = zones.find(|other| self.zone_id(other) == id) {
            self.zone_ids.insert(other, self.zone_id(zone));
        }
        self.zone_ids.insert(zone.to_owned(), id.to_owned());
    }

    fn set_name(&mut self, id: &str, name: &str) {
        self.tags
            .insert(id.to_owned(), vec![("Name".to_owned(), name.to_owned())]);
    }

    /// Copies [`SUBNETS`] into a VPC. `new_id` maps each original's ID to the copy's.
    fn add_standard_subnets(&mut self, placement: &Placement, new_id: impl Fn(&str) -> String) {
        self.set_name(&placement.vpc, "cloudhsm");
        for standard in &SUBNETS {
            let id = new_id(standard.id);
            self.set_name(&id, standard.name);
            self.subnets.push(Subnet {
                id,
                placement: placement.clone(),
                zone: standard.zone.replace(REGION, &placement.region),
                cidr: Ipv4Net::new_assert(Ipv4Addr::new(10, 0, standard.third_octet, 0), 24),
                assigns_public_addresses: standard.name.starts_with("public"),
                is_default: false,
                is_imported: false,
                has_gateway: None,
            });
        }
    }
}

impl Account {
    /// Gives `region` a copy of the client instance's VPC, unless it has already had a VPC.
    pub(in crate::service) fn set_up_region(&mut self, region: &str, salt: &Salt) {
        if self.network.regions.contains(region) {
            return;
        }
        let placement = Placement {
            region: region.to_owned(),
            vpc: derived_id("vpc", region, salt),
        };
        self.network.add_standard_subnets(&placement, |id| {
            derived_id("subnet", &format!("{region} {id}"), salt)
        });
        self.add_vpc(standard_vpc(placement), salt);
    }

    /// Adds a VPC along with its default security group, which allows traffic between its members.
    pub(in crate::service) fn add_vpc(&mut self, vpc: Vpc, salt: &Salt) {
        let id = derived_id("sg", &vpc.placement.vpc, salt);
        self.groups.push(SecurityGroup {
            rules: vec![Rule::all_traffic(&id)],
            id,
            name: "default".to_owned(),
            placement: vpc.placement.clone(),
        });
        self.network.regions.insert(vpc.placement.region.clone());
        self.network.vpcs.push(vpc);
    }
}
