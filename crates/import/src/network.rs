//! Copies the cluster's VPC, and works out what the files leave unknown about it.

use std::{collections::BTreeSet, net::Ipv4Addr};

use dojo_cluster::service::network::{
    HSM_PORTS, Placement, RDP_PORT, Rule, SSH_PORT, SecurityGroup, Subnet, Vpc, region_of,
};
use ipnet::Ipv4Net;

use crate::{
    ImportError, Importer,
    aws::{self, is_id},
    facts::{Listing, documents},
    plain,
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
        importer: &'a Importer,
        cluster: &'a aws::Cluster,
        region: &str,
    ) -> Result<Self, ImportError> {
        let vpc = Some(cluster.vpc_id.as_str());
        let subnets = Listing::new(documents!(importer, Subnets), |it| &it.subnet_id)?;
        let vpcs = Listing::new(documents!(importer, Vpcs), |it| &it.vpc_id)?;
        let tables = Listing::new(documents!(importer, RouteTables), |it| &it.route_table_id)?;
        let groups = Listing::new(documents!(importer, SecurityGroups), |it| &it.group_id)?;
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
            instances: Listing::new(documents!(importer, Instances), |it| &it.instance_id)?,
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
        })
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

    /// Lists the cluster's subnets that have a route to an internet gateway, or returns `None` if
    /// a route table is missing.
    pub(crate) fn routed_subnets(&self) -> Option<Vec<&'a str>> {
        let tables = (self.route_tables.values()).filter(|it| it.vpc_id == self.placement.vpc);
        let table_with = |test: &dyn Fn(&aws::Association) -> bool| {
            tables
                .clone()
                .find(|table| table.associations.iter().any(test))
        };
        let mut routed = Vec::new();
        for id in self.cluster.subnet_mapping.values() {
            // A subnet uses the main table only if no other is associated with it.
            let table = table_with(&|it| it.subnet_id.as_ref() == Some(id))
                .or_else(|| table_with(&|it| it.main && self.route_tables.is_complete))?;
            let mut gateways = table.routes.iter().filter_map(|it| it.gateway_id.as_ref());
            routed.extend(
                gateways
                    .any(|it| it.starts_with("igw-"))
                    .then_some(id.as_str()),
            );
        }
        Some(routed)
    }

    /// Returns the client instance. If several are described, it's the only one in the cluster's group.
    pub(crate) fn instance(&self) -> Option<&'a aws::Instance> {
        let group = self.cluster.security_group.as_deref();
        let mut candidates = self.instances.values().filter(|instance| {
            self.instances.items.len() == 1 || instance.group_ids().any(|id| Some(id) == group)
        });
        let instance = candidates
            .next()
            .filter(|it| it.group_ids().next().is_some())?;
        (self.instances.is_complete && candidates.next().is_none()).then_some(instance)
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

    pub(crate) fn copy_groups(&self) -> Vec<SecurityGroup> {
        let attached = self.instance_groups();
        let is_needed = |group: &&aws::SecurityGroup| {
            is_id(&group.group_id, "sg")
                && (group.vpc_id.iter().all(|vpc| *vpc == self.placement.vpc)
                    || attached.contains(&*group.group_id))
        };
        let copy = |group: &aws::SecurityGroup| {
            let mut rules: Vec<_> = rules(group).filter_map(Result::ok).collect();
            // The review reports the first rule that's too open, so start with the widest.
            rules.sort_by_key(|rule| block(&rule.source).map(|cidr| cidr.prefix_len()));
            SecurityGroup {
                id: group.group_id.clone(),
                name: plain(&group.group_name),
                rules,
                placement: self.placement.clone(),
            }
        };
        self.groups.values().filter(is_needed).map(copy).collect()
    }

    /// Iterates over the cluster's rules for the HSM ports.
    pub(crate) fn hsm_rules(&self) -> impl Iterator<Item = Rule> {
        let rules = self.cluster_group().into_iter().flat_map(rules);
        rules.filter_map(Result::ok).filter(covers_hsm_port)
    }

    /// Returns `true` if whether the HSM ports are open outside the VPC depends on a block of the VPC
    /// that the copy doesn't have.
    pub(crate) fn has_unplaced_rule(&self) -> bool {
        let sources: Vec<_> = self
            .hsm_rules()
            .filter_map(|rule| block(&rule.source))
            .collect();
        let vpc = self.vpcs.get(&self.placement.vpc);
        let blocks = vpc
            .into_iter()
            .flat_map(|vpc| &vpc.cidr_block_association_set);
        let blocks: Vec<_> = blocks.filter_map(|it| block(&it.cidr_block)).collect();
        let is_unplaced = |source: &Ipv4Net| {
            let is_private_host = source.prefix_len() == 32 && source.addr().is_private();
            !is_private_host
                && self.primary_block().is_none_or(|primary| {
                    !primary.contains(source) && blocks.iter().any(|it| it.contains(source))
                })
        };
        sources.iter().all(|it| it.prefix_len() >= VPC_PREFIX_MIN)
            && sources.iter().any(is_unplaced)
    }

    /// Returns `true` if a rule that the simulator can't represent opens an HSM or login port.
    pub(crate) fn has_uncopied_rule(&self) -> bool {
        let mut for_hsms =
            (self.cluster_group().into_iter().flat_map(rules)).filter_map(Result::err);
        let groups = self
            .instance_groups()
            .into_iter()
            .filter_map(|id| self.group(id));
        let mut for_client = groups.flat_map(rules).filter_map(Result::err);
        for_hsms.any(|rule| covers_hsm_port(&rule))
            || for_client.any(|rule| rule.covers(SSH_PORT) || rule.covers(RDP_PORT))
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

fn covers_hsm_port(rule: &Rule) -> bool {
    (HSM_PORTS.0..=HSM_PORTS.1).any(|port| rule.covers(port))
}

/// Iterates over a group's inbound rules. An error is a rule without its source, which is an IPv6
/// range, a prefix list, or malformed.
fn rules(group: &aws::SecurityGroup) -> impl Iterator<Item = Result<Rule, Rule>> {
    group.ip_permissions.iter().flat_map(|permission| {
        let protocol = match permission.ip_protocol.to_ascii_lowercase().as_str() {
            "6" => Some("tcp".to_owned()),
            name @ ("-1" | "tcp" | "udp" | "icmp" | "icmpv6") => Some(name.to_owned()),
            number => number.parse::<u8>().ok().map(|number| number.to_string()),
        };
        let is_valid = protocol.is_some();
        let template = Rule {
            ports: match protocol.as_deref() {
                Some("-1") => (0, 0),
                _ => (
                    permission.from_port.unwrap_or(0),
                    permission.to_port.unwrap_or(65_535),
                ),
            },
            protocol: protocol.unwrap_or_else(|| "-1".to_owned()),
            source: String::new(),
            description: None,
        };
        let ranges = (permission.ip_ranges.iter()).map(|it| Some(block(&it.cidr_ip)?.to_string()));
        let groups = (permission.user_id_group_pairs.iter())
            .map(|it| is_id(&it.group_id, "sg").then(|| it.group_id.clone()));
        let others = permission
            .ipv6_ranges
            .iter()
            .chain(&permission.prefix_list_ids);
        let sources = ranges.chain(groups).chain(others.map(|_| None));
        sources.map(move |source| match source {
            Some(source) if is_valid => Ok(Rule {
                source,
                ..template.clone()
            }),
            _ => Err(template.clone()),
        })
    })
}
