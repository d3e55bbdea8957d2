//! What the files show about the network and the clients on it.

use std::collections::BTreeSet;

use dojo_cluster::cloudhsm_cli::ADDRESS_PLACEHOLDER;
use dojo_world::review::evidence::{
    Client, Config, Exposure, Gap, Group, Instance, Part, Program, Routing, Rule,
};
use ipnet::IpNet;

use super::{from_files, gap_if};
use crate::{
    aws,
    client::{HOSTS_MAX, lacks_certificate},
    facts::{self, Facts, documents},
    network, plain,
    recognize::Kind,
};

/// Says how to save the output of `aws ec2 OPERATION` so that it's proven to be complete.
fn add_full_list(facts: &Facts, operation: &str) -> String {
    format!(
        "Add the output of `aws ec2 {operation} --filters Name=vpc-id,Values={} --region {}`, with \
         that command on the line above it.",
        facts.cluster.vpc_id, facts.region
    )
}

pub(super) fn routing(facts: &Facts) -> Part<Routing> {
    let network = &facts.network;
    let ids = facts.cluster.subnet_mapping.values();
    let routing = ids.clone().filter_map(|id| {
        let mut tags = network.subnets.get(id).into_iter().flat_map(|it| &it.tags);
        Some(Routing {
            subnet: id.clone(),
            name: (tags.find(|tag| tag.key == "Name")).map(|tag| plain(&tag.value)),
            exposure: (network.is_deleted(id).then_some(Exposure::Deleted))
                .or_else(|| network.exposure(id))?,
            other_routes: network.other_routes(id),
        })
    });
    let suspect = (ids.filter(|id| network.exposure(id).is_none()))
        .find(|id| (network.subnets.get(id)).is_some_and(|it| it.map_public_ip_on_launch));
    let reason = match suspect {
        Some(id) => format!(
            "`{id}` assigns public IP addresses, but the files don't show whether it has a route to \
             the internet"
        ),
        None if network.route_tables.files.is_empty() => {
            "The files don't show whether the subnets have a route to the internet".to_owned()
        }
        None => "The list of route tables might leave out a subnet's own table".to_owned(),
    };
    let advice = add_full_list(facts, "describe-route-tables");
    from_files(
        facts,
        Kind::RouteTables,
        network.route_tables.files.iter().copied(),
        routing,
    )
    .incomplete(Some(Gap::new(reason, advice)))
}

pub(super) fn vpc_blocks(facts: &Facts) -> Part<String> {
    let vpcs = &facts.network.vpcs;
    let vpc = vpcs.get(&facts.cluster.vpc_id);
    let blocks = vpc.into_iter().flat_map(|vpc| {
        let others = (vpc.cidr_block_association_set.iter())
            .chain(&vpc.ipv6_cidr_block_association_set)
            .filter(|it| aws::is_associated(&it.cidr_block_state));
        others.map(|it| &it.cidr_block).chain([&vpc.cidr_block])
    });
    let blocks = blocks.filter_map(|it| Some(it.parse::<IpNet>().ok()?.to_string()));
    from_files(facts, Kind::Vpcs, vpcs.files.iter().copied(), blocks).incomplete(gap_if(
        vpc.is_none(),
        "The files don't show which IP addresses are in the VPC",
        "Add the output of `aws ec2 describe-vpcs`.",
    ))
}

/// The review looks each group up by its ID, so it never needs the whole list.
pub(super) fn groups(facts: &Facts) -> Part<Group> {
    let network = &facts.network;
    let groups = network.relevant_groups().into_iter().map(|group| Group {
        id: group.group_id.clone(),
        is_default: group.group_name == "default",
    });
    let reason = match network.cluster_group() {
        None => "The files don't describe the cluster's security group",
        Some(_) => "The files don't describe every security group that the clients use",
    };
    from_files(
        facts,
        Kind::SecurityGroups,
        network.groups.files.iter().copied(),
        groups,
    )
    .incomplete(Some(Gap::new(
        reason,
        "Add the output of `aws ec2 describe-security-groups` for the cluster's VPC and the \
         clients'.",
    )))
}

/// A response has all of a group's rules, however it was filtered.
pub(super) fn rules(facts: &Facts) -> Part<Rule> {
    let rules = facts
        .network
        .relevant_groups()
        .into_iter()
        .flat_map(|group| {
            network::rules(group).map(|traffic| Rule {
                group: group.group_id.clone(),
                traffic,
            })
        });
    from_files(
        facts,
        Kind::SecurityGroups,
        facts.network.groups.files.iter().copied(),
        rules,
    )
}

pub(super) fn instances(facts: &Facts) -> Part<Instance> {
    let network = &facts.network;
    let instances = network.live_instances().map(|instance| {
        let exposure = (instance.subnet_id.as_ref()).and_then(|id| network.exposure(id));
        let addresses: BTreeSet<_> = instance.addresses().map(|it| it.to_string()).collect();
        Instance {
            id: Some(plain(&instance.instance_id)),
            groups: Vec::from_iter(BTreeSet::from_iter(instance.group_ids().map(plain))),
            addresses: addresses.into_iter().collect(),
            is_client: network.only_instance() == Some(instance),
            is_on_internet: instance.public_ip_address.is_some()
                && exposure == Some(Exposure::Public),
        }
    });
    from_files(
        facts,
        Kind::Instances,
        network.instances.files.iter().copied(),
        instances,
    )
    .incomplete(gap_if(
        !network.has_every_instance(),
        "The files might not list every instance that can reach the HSMs",
        &add_full_list(facts, "describe-instances"),
    ))
}

fn config(facts: &Facts, client: &facts::Client) -> Config {
    let simulated = match client.program {
        Program::Simulated(component) => facts.simulated_client(component),
        _ => None,
    };
    Config {
        program: client.program,
        file: client.name.to_owned(),
        is_simulated: simulated.is_some_and(|it| std::ptr::eq(it, client)),
    }
}

pub(super) fn clients(facts: &Facts) -> Part<Client> {
    let clients = facts.clients.iter().filter_map(|client| {
        let hosts = (client.entry.hosts.iter()).filter(|host| *host != ADDRESS_PLACEHOLDER);
        let hosts: Vec<_> = hosts.take(HOSTS_MAX).map(|host| plain(host)).collect();
        (client.is_for_cluster || !hosts.is_empty()).then(|| Client {
            config: config(facts, client),
            hosts,
            is_for_cluster: client.is_for_cluster,
            lacks_certificate: lacks_certificate(facts, client.entry),
            is_on_windows: client.program == Program::Ksp,
            is_outdated: client.is_outdated,
        })
    });
    from_files(
        facts,
        Kind::Config,
        facts.clients.iter().map(|it| it.file),
        clients,
    )
    .incomplete(missing_configs(facts))
}

pub(super) fn malformed_configs(facts: &Facts) -> Part<Config> {
    let malformed = || documents!(facts.selection, Config).filter(|(_, it)| it.is_malformed);
    let configs = malformed().map(|(file, config)| Config {
        program: config.program,
        file: config.place.as_deref().unwrap_or(file).to_owned(),
        is_simulated: false,
    });
    from_files(
        facts,
        Kind::Config,
        malformed().map(|(file, _)| file),
        configs,
    )
}

/// Only the collection script can show that an instance has no other configuration file.
pub(super) fn missing_configs(facts: &Facts) -> Option<Gap> {
    gap_if(
        !facts.has_every_config,
        "The files might not have every client's configuration",
        &format!(
            "Run `bash check-cluster.sh {}` on a client instance, and add its file.",
            facts.cluster.cluster_id
        ),
    )
}

pub(super) fn unprotected_clients(facts: &Facts) -> Part<Config> {
    let skippers = (facts.clients.iter()).filter(|it| it.entry.skips_availability_check);
    let (unprotected, others): (Vec<_>, Vec<_>) = skippers.partition(|it| it.is_for_cluster);
    let doubt = others.first().map(|client| {
        let file = config(facts, client).file;
        Gap::manual(
            format!(
                "`{file}` turns off the key availability check, but might be for another cluster"
            ),
            "Find out which cluster that client uses. If it's this one, turn the check back on.",
        )
    });
    let clients = facts.clients.iter().filter(|client| client.is_for_cluster);
    let unprotected = unprotected.into_iter().map(|client| config(facts, client));
    from_files(facts, Kind::Config, clients.map(|it| it.file), unprotected)
        .incomplete(missing_configs(facts).or(doubt))
}
