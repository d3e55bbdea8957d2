//! Finds the cluster's VPC in the files, and copies it.

use std::{collections::BTreeSet, net::Ipv4Addr};

use dojo_cluster::service::network::{
    HSM_PORTS, Placement, Rule, SecurityGroup, Subnet, Vpc, region_of,
};
use dojo_world::review::evidence::Exposure;
use ipnet::{IpNet, Ipv4Net};
use serde_json::Value;

use crate::{
    ImportError,
    aws::{self, is_id},
    facts::{Listing, documents},
    plain,
    runs::Selection,
};

/// The prefix length of the largest block that a VPC can have.
const VPC_PREFIX_MIN: u8 = 16;

/// Far more than AWS's default quotas allow in one VPC.
const RESOURCES_MAX: usize = 5_000;

pub(crate) struct Network<'a> {
    cluster: &'a aws::Cluster,
    pub placement: Placement,
    pub subnets: Listing<'a, aws::Subnet>,
    pub vpcs: Listing<'a, aws::Vpc>,
    pub route_tables: Listing<'a, aws::RouteTable>,
    pub groups: Listing<'a, aws::SecurityGroup>,
    pub instances: Listing<'a, aws::Instance>,
}

impl<'a> Network<'a> {
    pub(crate) fn gather(
        selection: &'a Selection<'a>,
        cluster: &'a aws::Cluster,
        region: &str,
    ) -> Result<Self, ImportError> {
        let vpc = Some(cluster.vpc_id.as_str());
        let subnets = Listing::new(documents!(selection, Subnets), |it| &it.subnet_id)?;
        let vpcs = Listing::new(documents!(selection, Vpcs), |it| &it.vpc_id)?;
        let tables = Listing::new(documents!(selection, RouteTables), |it| &it.route_table_id)?;
        let groups = Listing::new(documents!(selection, SecurityGroups), |it| &it.group_id)?;
        require_any(&subnets, |it| it.vpc_id == cluster.vpc_id)?;
        require_any(&vpcs, |it| it.vpc_id == cluster.vpc_id)?;
        require_any(&tables, |it| it.vpc_id == cluster.vpc_id)?;
        require_any(&groups, |it| {
            it.vpc_id.is_none() || it.vpc_id.as_deref() == vpc
        })?;
        Ok(Self {
            cluster,
            placement: Placement {
                region: region.to_owned(),
                vpc: cluster.vpc_id.clone(),
            },
            subnets,
            vpcs,
            route_tables: tables,
            groups,
            instances: Listing::new(documents!(selection, Instances), |it| &it.instance_id)?,
        })
    }

    fn subnet(&self, listed: &aws::Subnet) -> Option<Subnet> {
        let is_usable = is_id(&listed.subnet_id, "subnet")
            && listed.vpc_id == self.placement.vpc
            && region_of(&listed.availability_zone) == Some(&self.placement.region)
            && (self.cluster.subnet_mapping.iter())
                .all(|(zone, id)| *id != listed.subnet_id || *zone == listed.availability_zone);
        let cidr = block(listed.cidr_block.as_ref()?)?;
        (is_usable && (VPC_PREFIX_MIN..=28).contains(&cidr.prefix_len())).then(|| Subnet {
            id: listed.subnet_id.clone(),
            placement: self.placement.clone(),
            zone: listed.availability_zone.clone(),
            cidr,
            assigns_public_addresses: listed.map_public_ip_on_launch,
            is_default: listed.default_for_az,
            is_imported: true,
            has_gateway: self.has_gateway(&listed.subnet_id),
        })
    }

    fn has_gateway(&self, subnet: &str) -> Option<bool> {
        Some(self.exposure(subnet)? != Exposure::Private)
    }

    fn described_subnet(&self, id: &str) -> Option<Subnet> {
        self.subnet(self.subnets.get(id)?)
    }

    pub(crate) fn has_every_subnet(&self) -> bool {
        let mut ids = self.cluster.subnet_mapping.values();
        ids.all(|id| self.described_subnet(id).is_some())
    }

    /// Returns the VPC's subnets with their names, making up any of the cluster's that are missing.
    pub(crate) fn copy_subnets(&self) -> Vec<(Subnet, Option<String>)> {
        let named = |listed: &aws::Subnet| {
            let name = listed.tags.iter().find(|tag| tag.key == "Name");
            Some((self.subnet(listed)?, name.map(|tag| plain(&tag.value))))
        };
        let mut subnets: Vec<_> = self.subnets.values().filter_map(named).collect();
        let address = |hsm: &aws::Hsm| hsm.eni_ip.as_ref()?.parse::<Ipv4Addr>().ok();
        let around = |address, prefix| Ipv4Net::new_assert(address, prefix).trunc();
        let used: Vec<_> = self.cluster.hsms.iter().filter_map(address).collect();
        let first = used.first().copied().unwrap_or(Ipv4Addr::new(10, 0, 0, 0));

        for (zone, id) in &self.cluster.subnet_mapping {
            if self.described_subnet(id).is_some() {
                continue;
            }
            let hsms = self.cluster.hsms.iter();
            let known = hsms
                .filter(|hsm| hsm.availability_zone == *zone)
                .find_map(address);
            let is_free = |cidr: &Ipv4Net| {
                !used.iter().any(|address| cidr.contains(address))
                    && !subnets
                        .iter()
                        .any(|(other, _)| other.cidr.contains(&cidr.addr()))
            };
            let mut blocks = around(first, VPC_PREFIX_MIN)
                .subnets(24)
                .into_iter()
                .flatten();
            let address = known.or_else(|| Some(blocks.find(is_free)?.addr()));
            let subnet = Subnet {
                id: id.clone(),
                placement: self.placement.clone(),
                zone: zone.clone(),
                cidr: around(address.unwrap_or(first), 24),
                assigns_public_addresses: false,
                is_default: false,
                is_imported: true,
                has_gateway: self.has_gateway(id),
            };
            subnets.push((subnet, None));
        }
        subnets
    }

    /// Returns the VPC with its primary block, or with a guess that contains the first of `subnets`.
    pub(crate) fn copy_vpc(&self, subnets: &[(Subnet, Option<String>)]) -> Vpc {
        let address = subnets
            .first()
            .map_or(Ipv4Addr::UNSPECIFIED, |(it, _)| it.cidr.addr());
        let guess = Ipv4Net::new_assert(address, VPC_PREFIX_MIN).trunc();
        Vpc {
            placement: self.placement.clone(),
            cidr: self.primary_block().unwrap_or(guess),
        }
    }

    pub(crate) fn primary_block(&self) -> Option<Ipv4Net> {
        let cidr = block(&self.vpcs.get(&self.placement.vpc)?.cidr_block)?;
        (cidr.prefix_len() >= VPC_PREFIX_MIN).then_some(cidr)
    }

    /// Returns `true` if a complete list of the VPC's subnets lacks one of the cluster's.
    pub(crate) fn is_deleted(&self, subnet: &str) -> bool {
        let is_in_use = self.cluster.hsms.iter().any(|hsm| {
            (self.cluster.subnet_mapping.get(&hsm.availability_zone)).is_some_and(|id| id == subnet)
        });
        let is_listed = self.subnets.get(subnet).is_some();
        !is_in_use && !is_listed && self.subnets.covers(&self.placement, |it| Some(&it.vpc_id))
    }

    /// Describes the routes that the subnet would lose with a new route table, other than those to
    /// the internet gateway.
    pub(crate) fn other_routes(&self, subnet: &str) -> Vec<String> {
        let with = |test: &dyn Fn(&Value) -> bool| {
            self.own_route_tables().find(|it| it.has_association(test))
        };
        let table = with(&|it| it["SubnetId"] == subnet).or_else(|| with(&|it| it["Main"] == true));
        table.map_or_default(aws::RouteTable::other_routes)
    }

    /// Returns what the subnet's route table says, or `None` if that table isn't known.
    pub(crate) fn exposure(&self, subnet: &str) -> Option<Exposure> {
        let mut tables = self.own_route_tables();
        if let Some(table) =
            (tables.clone()).find(|it| it.has_association(|it| it["SubnetId"] == subnet))
        {
            return Some(if table.has_internet_gateway() {
                Exposure::Public
            } else {
                Exposure::Private
            });
        }
        // A subnet uses the main table only if no other is associated with it.
        let main = tables.find(|table| table.has_association(|it| it["Main"] == true))?;
        match (
            main.has_internet_gateway(),
            self.route_tables
                .covers(&self.placement, |it| Some(&it.vpc_id)),
        ) {
            (true, true) => Some(Exposure::Public),
            (false, true) => Some(Exposure::Private),
            (true, false) if self.route_tables.is_complete => Some(Exposure::PublicByDefault),
            _ => None,
        }
    }

    pub(crate) fn has_every_route(&self) -> bool {
        (self.cluster.subnet_mapping.values()).all(|id| self.exposure(id).is_some())
    }

    pub(crate) fn own_route_tables(&self) -> impl Iterator<Item = &'a aws::RouteTable> + Clone {
        (self.route_tables.values()).filter(|it| it.vpc_id == self.placement.vpc)
    }

    pub(crate) fn has_every_instance(&self) -> bool {
        self.instances
            .covers(&self.placement, |it| it.vpc_id.as_ref())
    }

    pub(crate) fn live_instances(&self) -> impl Iterator<Item = &'a aws::Instance> + Clone {
        (self.instances.values()).filter(|it| it.state["Name"] != "terminated")
    }

    /// Returns the instance that the files single out as a client, by describing no other.
    pub(crate) fn only_instance(&self) -> Option<&'a aws::Instance> {
        let is_alone = self.instances.items.len() == 1 && !self.has_every_instance();
        self.live_instances().next().filter(|_| is_alone)
    }

    /// Returns the instance that the copy's client instance stands in for.
    pub(crate) fn instance(&self) -> Option<&'a aws::Instance> {
        let group = self.cluster.security_group.as_deref();
        let is_member = |it: &&aws::Instance| it.group_ids().any(|id| Some(id) == group);
        (self.only_instance()).or_else(|| self.live_instances().find(is_member))
    }

    pub(crate) fn group(&self, id: &str) -> Option<&'a aws::SecurityGroup> {
        self.groups.get(id).filter(|_| is_id(id, "sg"))
    }

    pub(crate) fn cluster_group(&self) -> Option<&'a aws::SecurityGroup> {
        self.group(self.cluster.security_group.as_ref()?)
    }

    /// Returns the client instance's security groups that are described.
    pub(crate) fn instance_groups(&self) -> BTreeSet<&'a str> {
        let ids = self
            .instance()
            .into_iter()
            .flat_map(aws::Instance::group_ids);
        ids.filter(|id| self.group(id).is_some()).collect()
    }

    /// Returns the groups that are in the VPC, that an instance has, or that the HSM ports admit.
    pub(crate) fn relevant_groups(&self) -> Vec<&'a aws::SecurityGroup> {
        let admitted: Vec<_> = self.hsm_rules().map(|rule| rule.source).collect();
        let attached = self.live_instances().flat_map(aws::Instance::group_ids);
        let used: BTreeSet<_> = attached
            .chain(admitted.iter().map(String::as_str))
            .collect();
        let is_relevant = |group: &&aws::SecurityGroup| {
            is_id(&group.group_id, "sg")
                && (group.vpc_id.iter().all(|vpc| *vpc == self.placement.vpc)
                    || used.contains(&*group.group_id))
        };
        self.groups.values().filter(is_relevant).collect()
    }

    /// The simulator has no IPv6 ranges or prefix lists, so the copies leave out those rules.
    pub(crate) fn copy_groups(&self) -> Vec<SecurityGroup> {
        let is_simulated = |rule: &Rule| is_id(&rule.source, "sg") || block(&rule.source).is_some();
        let copy = |group: &aws::SecurityGroup| SecurityGroup {
            id: group.group_id.clone(),
            name: plain(&group.group_name),
            rules: rules(group).filter(is_simulated).collect(),
            placement: self.placement.clone(),
        };
        self.relevant_groups().into_iter().map(copy).collect()
    }

    /// Iterates over the cluster's rules for the HSM ports.
    pub(crate) fn hsm_rules(&self) -> impl Iterator<Item = Rule> {
        let rules = self.cluster_group().into_iter().flat_map(rules);
        rules.filter(|rule| (HSM_PORTS.0..=HSM_PORTS.1).any(|port| rule.covers(port)))
    }
}

/// Rejects a listing that has items, but none in the cluster's VPC.
fn require_any<T: PartialEq>(
    listing: &Listing<T>,
    is_in_vpc: impl Fn(&T) -> bool,
) -> Result<(), ImportError> {
    let Some((file, _)) = listing.items.values().next() else {
        return Ok(());
    };
    match listing.values().filter(|item| is_in_vpc(item)).count() {
        0 if listing.is_complete => Err(ImportError::mismatch(
            file,
            "has nothing from the cluster's VPC",
        )),
        0..=RESOURCES_MAX => Ok(()),
        _ => Err(ImportError::in_file(
            file,
            &format!("lists more than {RESOURCES_MAX} resources."),
        )),
    }
}

fn block(text: &str) -> Option<Ipv4Net> {
    text.parse().ok().map(|cidr: Ipv4Net| cidr.trunc())
}

/// Iterates over a group's inbound rules. A source is a CIDR block, a security group's or prefix
/// list's ID, or a description of something invalid.
pub(crate) fn rules(group: &aws::SecurityGroup) -> impl Iterator<Item = Rule> {
    group.ip_permissions.iter().flat_map(|permission| {
        let protocol = match permission.ip_protocol.to_ascii_lowercase().as_str() {
            "6" => Some("tcp".to_owned()),
            name @ ("-1" | "tcp" | "udp" | "icmp" | "icmpv6") => Some(name.to_owned()),
            number => number.parse::<u8>().ok().map(|number| number.to_string()),
        };
        let id = |id: &str, kind| is_id(id, kind).then(|| id.to_owned());
        let ranges = (permission.ip_ranges.iter().chain(&permission.ipv6_ranges))
            .map(|it| Some(it.cidr_ip.parse::<IpNet>().ok()?.trunc().to_string()));
        let groups = (permission.user_id_group_pairs.iter()).map(move |it| id(&it.group_id, "sg"));
        let lists = (permission.prefix_list_ids.iter())
            .map(move |it| id(it["PrefixListId"].as_str()?, "pl"));
        ranges.chain(groups).chain(lists).map(move |source| Rule {
            ports: match protocol.as_deref() {
                Some("-1") | None => (0, 0),
                _ => (
                    permission.from_port.unwrap_or(0),
                    permission.to_port.unwrap_or(65_535),
                ),
            },
            source: (source.filter(|_| protocol.is_some()))
                .unwrap_or_else(|| "(invalid)".to_owned()),
            protocol: protocol.clone().unwrap_or_else(|| "-1".to_owned()),
            description: None,
        })
    })
}
