//! Checks where the HSMs run and who can reach them.

use std::collections::BTreeSet;

use dojo_cluster::{
    cloud::{Cluster, ClusterState},
    service::{
        Account, ClusterRecord,
        network::{HSM_PORTS, Placement, RDP_PORT, Rule, SSH_PORT, SecurityGroup, cidr_contains},
    },
};

use super::{Finding, list_names};

/// The CIDR block that matches every IPv4 address.
const ANYWHERE: &str = "0.0.0.0/0";

/// The address ranges that are reserved for private networks (RFC 1918).
const PRIVATE_BLOCKS: [&str; 3] = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];

const ZEROIZE_RISK: &str = "Anyone who can reach an HSM can lock out its users by guessing \
    passwords, and can erase it without logging in.";

/// Returns the cluster's record, unless that cluster is being deleted.
pub(super) fn live_record<'a>(
    account: &'a Account,
    cluster: &Cluster,
) -> Option<&'a ClusterRecord> {
    account.record_of(cluster).filter(|record| {
        !matches!(
            record.cluster.state(),
            ClusterState::Deleted | ClusterState::DeleteInProgress
        )
    })
}

/// Returns the text to append to an `aws` command, since the user's default Region can be any.
pub(super) fn region_option(placement: &Placement) -> String {
    format!(" --region {}", placement.region)
}

fn replace_subnets(record: &ClusterRecord) -> &'static str {
    if record.cluster.state() == ClusterState::Active {
        "You can't change a cluster's subnets. Create a new cluster with private subnets in three \
         Availability Zones. To keep your users and keys, create it from a backup of this one. \
         Delete this one after every client has moved."
    } else {
        "You can't change a cluster's subnets. Delete this cluster now, and create one with \
         private subnets in three Availability Zones."
    }
}

pub(super) fn private_subnets(account: &Account, cluster: &Cluster) -> Finding {
    let Some(record) = live_record(account, cluster) else {
        return Finding::not_applicable("There are no subnets to check yet");
    };
    let has_hsm_in = |zone: &String| {
        let running = record.cluster.nodes().iter();
        running
            .map(|node| &node.availability_zone)
            .chain(record.pending_hsms.iter().map(|hsm| &hsm.zone))
            .any(|other| other == zone)
    };
    let (occupied, empty): (Vec<_>, Vec<_>) = account
        .network
        .subnets_of(record)
        .filter(|subnet| subnet.is_public())
        .partition(|subnet| has_hsm_in(&subnet.zone));
    let has_hsm = !occupied.is_empty();
    let affected = if has_hsm { occupied } else { empty };
    let Some(public) = affected.first() else {
        return Finding::passed("The cluster uses only private subnets");
    };

    let risk = format!(
        "`{}` ({}) assigns public IP addresses, so it probably has a route to the internet. HSMs \
         don't need one, and a private subnet still protects them if someone changes a security \
         group by mistake.",
        account.network.name(&public.id).unwrap_or("unnamed"),
        public.id
    );
    let zones = list_names(affected.iter().map(|subnet| &subnet.zone));
    let title = if has_hsm {
        "An HSM is in a public subnet"
    } else {
        "The cluster includes a public subnet"
    };

    if account
        .network
        .subnets_of(record)
        .filter(|subnet| !subnet.is_public())
        .count()
        < 2
    {
        Finding::must_fix(title).risk(risk).fix(format!(
            "On AWS, make the subnet private by giving it a separate route table with no route to \
             an internet gateway, and turning off `MapPublicIpOnLaunch`. Don't edit its current \
             table, which other subnets may share. If other resources need it to stay public, you \
             have to move the cluster. {}",
            replace_subnets(record)
        ))
    } else if has_hsm {
        Finding::must_fix(title).risk(risk).fix(format!(
            "Replace each HSM in {zones} with one in a zone whose subnet is private."
        ))
    } else {
        Finding::warning(title)
            .risk(risk)
            .fix(format!("Don't create HSMs in {zones}."))
    }
}

pub(super) fn two_zones(account: &Account, cluster: &Cluster) -> Finding {
    const RISK: &str = "If that Availability Zone fails, your applications can't use \
        their keys, and any key created since the last backup may be lost.";

    let Some(record) = live_record(account, cluster) else {
        return Finding::not_applicable("There are no HSMs to count yet");
    };
    let nodes = record.cluster.nodes();
    let (nodes, unreachable): (Vec<_>, Vec<_>) = nodes
        .iter()
        .partition(|node| record.cluster.is_reachable(&node.eni_ip));
    let zones: BTreeSet<_> = nodes.iter().map(|node| &*node.availability_zone).collect();
    if zones.len() >= 2 {
        return Finding::passed(format!(
            "The cluster has {} HSMs in {} Availability Zones",
            nodes.len(),
            zones.len()
        ));
    }
    if record.subnets.len() < 2 {
        return Finding::must_fix("The cluster has a subnet in only one Availability Zone")
            .risk(RISK)
            .fix_with_new_cluster(replace_subnets(record));
    }
    if record.cluster.state() != ClusterState::Active {
        return Finding::not_applicable("You can add a second HSM after activation");
    }

    if let Some(node) = unreachable.first() {
        return Finding::must_fix("An HSM isn't responding")
            .risk(format!(
                "Fewer than two Availability Zones have a working HSM. {RISK}"
            ))
            .fix(format!("Replace the HSM at `{}`.", node.eni_ip));
    }

    let (title, risk) = match nodes.len() {
        0 => (
            "The cluster has no HSMs",
            "Your applications can't use their keys until you add an HSM.",
        ),
        1 => ("The cluster has only one HSM", RISK),
        _ => ("All of the HSMs are in one Availability Zone", RISK),
    };
    let mut finding = Finding::must_fix(title)
        .risk(risk)
        .fix("Run HSMs in at least two Availability Zones. A new HSM counts once it's `ACTIVE`.");
    finding.command = create_hsm_command(account, record);
    finding
}

/// Returns the command that adds an HSM to the cluster's least-used private subnet, unless every
/// HSM would then be in the same one.
pub(super) fn create_hsm_command(account: &Account, record: &ClusterRecord) -> Option<String> {
    let nodes = record.cluster.nodes();
    let count_in = |zone: &str| {
        nodes
            .iter()
            .filter(|node| node.availability_zone == zone)
            .count()
    };
    let subnet = account
        .network
        .subnets_of(record)
        .filter(|subnet| !subnet.is_public())
        .min_by_key(|subnet| count_in(&subnet.zone))
        .filter(|subnet| nodes.is_empty() || count_in(&subnet.zone) < nodes.len())?;
    Some(format!(
        "aws cloudhsmv2 create-hsm --cluster-id {} --availability-zone {}{}",
        record.cluster.id(),
        subnet.zone,
        region_option(&record.placement)
    ))
}

pub(super) fn security_groups(account: &Account, cluster: &Cluster) -> Finding {
    let Some(record) = live_record(account, cluster) else {
        return Finding::not_applicable("There's no cluster security group to check yet");
    };
    let (first_port, last_port) = HSM_PORTS;
    let hsm_rules: Vec<_> = rules(account, std::slice::from_ref(&record.security_group))
        .filter(|(_, rule)| (first_port..=last_port).any(|port| rule.covers(port)))
        .collect();

    let vpc = account.network.vpc(&record.placement.vpc);
    let is_outside = |rule: &Rule| match prefix_length(&rule.source) {
        None => false,
        // A single private address is a client in a peered VPC or on premises.
        Some(32) if is_private(&rule.source) => false,
        Some(_) => !vpc.is_some_and(|vpc| vpc.contains(&rule.source)),
    };
    if let Some((group, rule)) = hsm_rules.iter().find(|(_, rule)| is_outside(rule)) {
        let title = if rule.source == ANYWHERE {
            "The HSM ports are open to every IP address"
        } else {
            "The HSM ports are open to IP addresses outside your VPC"
        };
        return too_open(Finding::must_fix(title), group, rule);
    }

    if let Some(finding) = remote_access(account) {
        return finding;
    }

    // An instance that's launched without a security group joins the default one.
    let is_broad = |rule: &Rule| {
        account
            .groups
            .iter()
            .any(|group| group.name == "default" && group.id == rule.source)
            || prefix_length(&rule.source).is_some_and(|bits| bits < 32)
    };
    match hsm_rules.iter().find(|(_, rule)| is_broad(rule)) {
        Some((group, rule)) => too_open(
            Finding::warning("The HSM ports are open to other instances in your VPC"),
            group,
            rule,
        ),
        None => Finding::passed("The HSM ports are open only to specific instances"),
    }
}

/// Rates the widest range of public addresses that can log in to the client instance.
fn remote_access(account: &Account) -> Option<Finding> {
    let (bits, group, rule) = rules(account, &account.instance_groups)
        .filter(|(_, rule)| rule.covers(SSH_PORT) || rule.covers(RDP_PORT))
        .filter(|(_, rule)| !is_private(&rule.source))
        .filter_map(|(group, rule)| Some((prefix_length(&rule.source)?, group, rule)))
        .min_by_key(|(bits, ..)| *bits)?;
    let finding = match bits {
        0..8 => Finding::must_fix("The client instance accepts logins from the internet"),
        8..16 => Finding::warning("The client instance accepts logins from a large public network"),
        _ => return None,
    };
    let finding = finding
        .risk(format!(
            "Whoever gets into the client instance can reach the HSMs. {ZEROIZE_RISK}"
        ))
        .fix(
            "Allow SSH or Remote Desktop from your own network first, and then remove the rule. \
             Check who else connects through it, because it applies to every instance in the \
             security group.",
        )
        .command(revoke_command(group, rule));
    Some(finding)
}

/// Iterates over the rules in the groups `ids`, pairing each rule with its group.
fn rules<'a>(
    account: &'a Account,
    ids: &'a [String],
) -> impl Iterator<Item = (&'a SecurityGroup, &'a Rule)> {
    account
        .groups
        .iter()
        .filter(|group| ids.contains(&group.id))
        .flat_map(|group| group.rules.iter().map(move |rule| (group, rule)))
}

/// Returns the number after the slash in a CIDR block, or `None` if `source` is a security group.
fn prefix_length(source: &str) -> Option<u32> {
    source.split_once('/')?.1.parse().ok()
}

/// Returns `true` for a CIDR block that has only private addresses.
fn is_private(source: &str) -> bool {
    let (address, _) = source.split_once('/').unwrap_or_default();
    PRIVATE_BLOCKS.iter().any(|block| {
        prefix_length(block) <= prefix_length(source) && cidr_contains(block, address) == Some(true)
    })
}

fn too_open(finding: Finding, group: &SecurityGroup, rule: &Rule) -> Finding {
    finding
        .risk(format!(
            "The cluster's security group allows traffic from `{}`. {ZEROIZE_RISK}",
            rule.source
        ))
        .fix(
            "Attach the cluster's security group to every client that relies on that rule, and \
             then remove the rule. A client that can't join the group needs a rule for its own IP \
             address.",
        )
        .command(revoke_command(group, rule))
}

fn revoke_command(group: &SecurityGroup, rule: &Rule) -> String {
    let ports = match rule.ports {
        _ if rule.protocol == "-1" => String::new(),
        (from, to) if from == to => format!(" --port {from}"),
        (from, to) => format!(" --port {from}-{to}"),
    };
    let protocol = if rule.protocol == "-1" {
        "all"
    } else {
        &rule.protocol
    };
    let source = match prefix_length(&rule.source) {
        Some(_) => "--cidr",
        None => "--source-group",
    };
    format!(
        "aws ec2 revoke-security-group-ingress --group-id {} --protocol {protocol}{ports} \
         {source} {}{}",
        group.id,
        rule.source,
        region_option(&group.placement)
    )
}
