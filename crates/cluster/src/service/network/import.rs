//! Adds subnets that were created outside the simulator, in a real account or another emulator.

use ipnet::Ipv4Net;
use serde::{Deserialize, Serialize};

use super::{Network, PREFIX_LENGTHS, Placement, Subnet, Vpc, region_of, regions};
use crate::{secret::Salt, service::Account};

/// The most subnets that can be imported.
const IMPORTED_MAX: usize = 1_000;

/// The output of `aws ec2 describe-subnets`, without the fields that the simulator doesn't use.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", expecting = "an object with a Subnets list")]
pub struct SubnetList {
    subnets: Vec<ListedSubnet>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(
    rename_all = "PascalCase",
    expecting = "an object that describes a subnet"
)]
struct ListedSubnet {
    subnet_id: String,
    vpc_id: String,
    availability_zone: String,
    availability_zone_id: Option<String>,
    cidr_block: Option<String>,
    #[serde(default)]
    ipv6_native: bool,
    #[serde(default)]
    default_for_az: bool,
    #[serde(default)]
    map_public_ip_on_launch: bool,
    #[serde(default)]
    tags: Vec<Tag>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(
    rename_all = "PascalCase",
    expecting = "an object with a Key and a Value"
)]
struct Tag {
    key: String,
    value: String,
}

impl SubnetList {
    /// Adds the subnets in the JSON `text`. Returns the IDs of the ones that it skips because they're
    /// IPv6-only or in a Local Zone or Wavelength Zone.
    ///
    /// # Errors
    /// Returns a message that names the problem and, where possible, the subnet.
    pub fn add(&mut self, text: &str) -> Result<Vec<String>, String> {
        const WRONG_FORMAT: &str = "this isn't the JSON that 'aws ec2 describe-subnets' prints";
        if !text.trim_start().starts_with('{') {
            return Err(format!("{WRONG_FORMAT}. Use --output json and no --query"));
        }
        let list: Self =
            serde_json::from_str(text).map_err(|error| format!("{WRONG_FORMAT} ({error})"))?;
        let (skipped, usable): (Vec<_>, Vec<_>) = list
            .subnets
            .into_iter()
            .partition(ListedSubnet::is_unsupported);
        if usable.is_empty() {
            return Err("the file has no IPv4 subnets in standard Availability Zones".to_owned());
        }
        if self.subnets.len() + usable.len() > IMPORTED_MAX {
            return Err(format!("you can import at most {IMPORTED_MAX} subnets"));
        }

        let mut network = Network::default();
        for listed in self.subnets.iter().chain(&usable) {
            let subnet = listed
                .to_subnet(&network)
                .map_err(|problem| format!("{:?} {problem}", listed.subnet_id))?;
            network.subnets.push(subnet);
        }
        self.subnets.extend(usable);
        Ok(skipped.into_iter().map(|listed| listed.subnet_id).collect())
    }
}

impl ListedSubnet {
    fn overlaps(&self, subnet: &Subnet) -> bool {
        let cidr = self
            .cidr_block
            .as_ref()
            .and_then(|text| text.parse::<Ipv4Net>().ok());
        self.vpc_id == subnet.placement.vpc
            && cidr.is_some_and(|cidr| cidr.contains(&subnet.cidr) || subnet.cidr.contains(&cidr))
    }

    fn is_unsupported(&self) -> bool {
        let extends = |region| self.availability_zone.starts_with(&format!("{region}-"));
        self.ipv6_native || regions().any(extends)
    }

    /// Fails if the subnet is malformed or contradicts the ones in `network`.
    fn to_subnet(&self, network: &Network) -> Result<Subnet, &'static str> {
        if !is_id(&self.subnet_id, "subnet-") {
            return Err("isn't a valid subnet ID");
        }
        if !is_id(&self.vpc_id, "vpc-") {
            return Err("has an invalid VpcId");
        }
        let region = region_of(&self.availability_zone)
            .ok_or("isn't in a standard Availability Zone, such as us-east-1a")?;
        let cidr = self
            .cidr_block
            .as_ref()
            .and_then(|text| text.parse::<Ipv4Net>().ok())
            .filter(|cidr| PREFIX_LENGTHS.contains(&cidr.prefix_len()))
            .ok_or("needs an IPv4 CidrBlock between /16 and /28")?;
        let subnet = Subnet {
            id: self.subnet_id.clone(),
            placement: Placement {
                region: region.to_owned(),
                vpc: self.vpc_id.clone(),
            },
            zone: self.availability_zone.clone(),
            cidr: cidr.trunc(),
            assigns_public_addresses: self.map_public_ip_on_launch,
            is_default: self.default_for_az,
            is_imported: true,
            has_gateway: None,
        };

        let mut siblings = network.subnets_in_vpc(&self.vpc_id);
        match network.subnet(&subnet.id) {
            Some(existing) if *existing != subnet => Err("has the same ID as a different subnet"),
            None if network.overlaps(&self.vpc_id, cidr) => {
                Err("overlaps another subnet in its VPC")
            }
            None if siblings.any(|other| other.placement.region != region) => {
                Err("is in a different Region from the rest of its VPC")
            }
            _ => Ok(subnet),
        }
    }
}

fn is_id(id: &str, prefix: &str) -> bool {
    id.strip_prefix(prefix).is_some_and(|digits| {
        (8..=17).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_hexdigit())
    })
}

impl Account {
    /// Brings the imported subnets named in `ids` up to date. `found` has the ones that still exist.
    /// A subnet that a cluster uses is never removed.
    pub fn refresh_subnets(&mut self, ids: &[&str], found: &SubnetList, salt: &Salt) {
        // A deleted subnet's address range can be reused, so an overlapping subnet is gone too.
        let may_be_stale = |subnet: &Subnet| {
            ids.contains(&subnet.id.as_str())
                || found.subnets.iter().any(|listed| listed.overlaps(subnet))
        };
        self.network.subnets.retain(|subnet| {
            !subnet.is_imported
                || !may_be_stale(subnet)
                || self
                    .clusters
                    .iter()
                    .any(|record| record.subnets.contains(&subnet.id))
        });
        self.import_subnets(found, salt);
    }

    /// Adds subnets and their VPCs to the account. The list doesn't include a VPC's CIDR block, so
    /// each VPC gets the smallest block of at least `/16` that contains its subnets.
    pub fn import_subnets(&mut self, list: &SubnetList, salt: &Salt) {
        for listed in &list.subnets {
            // `SubnetList::parse` has already rejected anything that could fail here.
            let Ok(subnet) = listed.to_subnet(&self.network) else {
                continue;
            };
            let mut vpcs = self.network.vpcs.iter_mut();
            if let Some(vpc) = vpcs.find(|vpc| vpc.placement == subnet.placement) {
                while !vpc.cidr.contains(&subnet.cidr)
                    && let Some(wider) = vpc.cidr.supernet()
                {
                    vpc.cidr = wider;
                }
            } else {
                let cidr = Ipv4Net::new_assert(subnet.cidr.addr(), 16).trunc();
                let placement = subnet.placement.clone();
                self.add_vpc(Vpc { placement, cidr }, salt);
            }

            if let Some(id) = &listed.availability_zone_id {
                self.network.set_zone_id(&subnet.zone, id);
            }
            let tags = listed
                .tags
                .iter()
                .map(|tag| (tag.key.clone(), tag.value.clone()));
            self.network.tags.insert(subnet.id.clone(), tags.collect());
            if self.network.subnet(&subnet.id).is_none() {
                self.network.subnets.push(subnet);
            }
        }
    }
}
