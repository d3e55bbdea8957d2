//! Checks who can reach the HSMs, and who can log in to the instances that can.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use dojo_cluster::{
    aws_cli::NetworkChange,
    service::network::{HSM_PORTS, RDP_PORT, SSH_PORT},
};
use dojo_lesson::ReviewStatus::{self, MustFix, Warning};
use ipnet::IpNet;

use super::{Otherwise, list_names, nothing_to_check, pass};
use crate::review::{
    evidence::{Gap, Inquiry, Instance, Rule},
    issue::Issue,
};

/// The address ranges that aren't routed on the internet (RFC 1918, RFC 6598, and RFC 4193).
const PRIVATE_BLOCKS: [&str; 5] = [
    "10.0.0.0/8",
    "100.64.0.0/10",
    "172.16.0.0/12",
    "192.168.0.0/16",
    "fc00::/7",
];

/// How many rules get a command in one issue.
const COMMANDS_MAX: usize = 10;

const ZEROIZE_RISK: &str = "Anyone who can reach an HSM can lock out its users by guessing \
    passwords, and can erase it without logging in.";

pub(super) fn check(inquiry: &Inquiry) -> Option<Otherwise> {
    let Some(settings) = &inquiry.description().one()?.settings else {
        return nothing_to_check("There's no cluster security group to check yet");
    };
    let rules = inquiry.rules().all();
    let group = (inquiry.groups()).find(|it| Some(&it.id) == settings.security_group.as_ref());
    let hsm_rules: Vec<_> = (rules.iter())
        .filter(|rule| group.is_some_and(|group| group.id == rule.group))
        .filter(|rule| (HSM_PORTS.0..=HSM_PORTS.1).any(|port| rule.traffic.covers(port)))
        .collect();

    let mut too_open = BTreeMap::<_, Vec<_>>::new();
    for rule in &hsm_rules {
        if let Some(verdict) = rate_hsm_rule(inquiry, rule) {
            too_open.entry(verdict).or_default().push(*rule);
        }
    }
    for ((status, title), rules) in too_open {
        let issue = Issue::new(status, title)
            .risk(format!(
                "The cluster's security group allows traffic from {}. {ZEROIZE_RISK}",
                sources(&rules)
            ))
            .fix(
                "Attach the cluster's security group to every client that relies on that rule, and \
                 then remove the rule. A client that can't join the group needs a rule for its own \
                 IP address.",
            )
            .caution(
                "Run this only after those clients have another way in, or it will cut them off.",
            );
        inquiry.report(with_revocations(issue, &rules, &settings.region));
    }

    let admits_members = |port| {
        (hsm_rules.iter()).any(|it| it.traffic.source == it.group && it.traffic.covers(port))
    };
    if let Some(group) = group.filter(|_| !(HSM_PORTS.0..=HSM_PORTS.1).all(admits_members)) {
        inquiry.report(missing_own_rule(&group.id, &settings.region));
    }

    let mut clients: Vec<_> = inquiry.instances().all().iter().collect();
    clients.retain(|it| it.is_client || hsm_rules.iter().any(|rule| admits(rule, it)));
    check_logins(inquiry, &clients, rules, &settings.region);
    inquiry.depend_on(NetworkChange::Firewall);
    pass(match inquiry.imported_at() {
        None => "The HSM ports are open only to specific instances",
        Some(_) => {
            "The HSM ports are open only to specific security groups or addresses, and no instance \
             in this VPC that can use them allows SSH or Remote Desktop (ports 22 and 3389) from a \
             large public network"
        }
    })
}

fn missing_own_rule(group: &str, region: &str) -> Issue {
    let (from, to) = HSM_PORTS;
    Issue::warning("The cluster's security group is missing the rule that AWS created")
        .risk(format!(
            "That rule lets the group's members use ports {from} to {to}. AWS warns that changing it \
             can cause connection problems."
        ))
        .fix("Check which instances are in the group, because the rule admits them. Then restore it.")
        .caution("Run this only after you've checked the group's members.")
        .commands([format!(
            "aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp --port \
             {from}-{to} --source-group {group} --region {region}"
        )])
}

fn range(rule: &Rule) -> Option<IpNet> {
    rule.traffic.source.parse().ok()
}

fn contains(block: &str, range: IpNet) -> bool {
    block
        .parse()
        .is_ok_and(|block: IpNet| block.contains(&range))
}

fn is_private(range: IpNet) -> bool {
    PRIVATE_BLOCKS.iter().any(|block| contains(block, range))
}

/// Notes a gap if the rule's source is a prefix list, or isn't valid.
fn has_opaque_source(inquiry: &Inquiry, rule: &Rule) -> bool {
    let source = &rule.traffic.source;
    let is_opaque = range(rule).is_none() && !source.starts_with("sg-");
    if is_opaque {
        inquiry.cannot_tell(Gap::new(
            format!(
                "`{}` allows traffic from `{source}`, and the files don't show its addresses",
                rule.group
            ),
            "Run `aws ec2 get-managed-prefix-list-entries` for each prefix list, and confirm that \
             it has only your clients or your own network.",
        ));
    }
    is_opaque
}

fn rate_hsm_rule(inquiry: &Inquiry, rule: &Rule) -> Option<(ReviewStatus, &'static str)> {
    const OTHER_INSTANCES: &str = "The HSM ports are open to other instances in your VPC";
    const OUTSIDE: &str = "The HSM ports are open to IP addresses outside your VPC";

    if has_opaque_source(inquiry, rule) {
        return None;
    }
    let Some(range) = range(rule) else {
        // An instance that's launched without a security group joins the default one.
        let group = inquiry.groups().find(|it| it.id == rule.traffic.source)?;
        return group.is_default.then_some((Warning, OTHER_INSTANCES));
    };
    let is_one_address = range.prefix_len() == range.max_prefix_len();
    let largest_vpc_prefix = if range.addr().is_ipv4() { 16 } else { 44 };
    match range.prefix_len() {
        0 => return Some((MustFix, "The HSM ports are open to every IP address")),
        bits if bits < largest_vpc_prefix => return Some((MustFix, OUTSIDE)),
        // A single private address is a client in a peered VPC or on premises.
        _ if is_one_address && is_private(range) => return None,
        _ => {}
    }
    let blocks = inquiry.vpc_blocks().complete();
    match blocks.map(|blocks| blocks.iter().any(|block| contains(block, range))) {
        Some(false) => Some((MustFix, OUTSIDE)),
        _ if is_one_address && (blocks.is_some() || range.addr().is_ipv6()) => None,
        Some(true) => Some((Warning, OTHER_INSTANCES)),
        None if is_one_address => Some((Warning, "The HSM ports are open to a public IP address")),
        None => Some((Warning, "The HSM ports are open to a range of IP addresses")),
    }
}

fn admits(rule: &Rule, instance: &Instance) -> bool {
    let mut addresses = (instance.addresses.iter()).filter_map(|it| it.parse::<IpAddr>().ok());
    instance.groups.contains(&rule.traffic.source)
        || range(rule).is_some_and(|range| addresses.any(|address| range.contains(&address)))
}

/// Rates each range of public addresses that can log in to one of `clients`.
fn check_logins(inquiry: &Inquiry, clients: &[&Instance], rules: &[Rule], region: &str) {
    let attached: BTreeSet<_> = clients.iter().flat_map(|it| &it.groups).collect();
    let groups = inquiry.groups();
    for id in &attached {
        groups.find(|group| group.id == **id);
    }
    let rate = |rule: &Rule| {
        let is_for_logins = rule.traffic.covers(SSH_PORT) || rule.traffic.covers(RDP_PORT);
        if !is_for_logins || !attached.contains(&rule.group) || has_opaque_source(inquiry, rule) {
            return None;
        }
        let range = range(rule).filter(|range| !is_private(*range))?;
        // An IPv6 provider's block is about twice as many bits as an IPv4 provider's.
        match range.prefix_len() / if range.addr().is_ipv4() { 1 } else { 2 } {
            0..8 => Some(MustFix),
            8..16 => Some(Warning),
            _ => None,
        }
    };

    for status in [MustFix, Warning] {
        let rules: Vec<_> = (rules.iter().filter(|rule| rate(rule) == Some(status))).collect();
        let open: BTreeSet<_> = rules.iter().map(|rule| &rule.group).collect();
        let mut affected = clients.to_vec();
        affected.retain(|client| client.groups.iter().any(|id| open.contains(id)));
        let ids: Vec<_> = affected.iter().filter_map(|it| it.id.as_ref()).collect();
        let (subject, scope) = match ids.len() {
            _ if affected.is_empty() => continue,
            0 => ("The client instance", String::new()),
            _ => (
                "A client instance",
                format!(" This affects {}.", list_names(ids)),
            ),
        };
        let title = match (status, affected.iter().any(|it| it.is_on_internet)) {
            (MustFix, true) => "accepts logins from the internet",
            (MustFix, false) => "has a rule that allows logins from almost any IP address",
            (_, true) => "accepts logins from a large public network",
            (_, false) => "has a rule that allows logins from a large public network",
        };
        let issue = Issue::new(status, format!("{subject} {title}"))
            .risk(format!(
                "SSH or Remote Desktop is allowed from {}. Whoever gets into a client instance can \
                 reach the HSMs. {ZEROIZE_RISK}{scope}",
                sources(&rules)
            ))
            .fix(
                "Allow SSH or Remote Desktop from your own network first, and then remove the \
                 rule. Check who else connects through it, because it applies to every instance in \
                 the security group.",
            )
            .caution(
                "Run this only after you've allowed your own network, or it will lock you out.",
            );
        inquiry.report(with_revocations(issue, &rules, region));
    }
}

fn sources(rules: &[&Rule]) -> String {
    list_names(BTreeSet::from_iter(
        rules.iter().map(|it| &it.traffic.source),
    ))
}

fn with_revocations(issue: Issue, rules: &[&Rule], region: &str) -> Issue {
    let commands = rules.iter().take(COMMANDS_MAX);
    issue
        .commands(commands.map(|rule| revoke_command(rule, region)))
        .can_be_tried(!rules.iter().any(|rule| is_ipv6(rule)))
}

fn is_ipv6(rule: &Rule) -> bool {
    matches!(range(rule), Some(IpNet::V6(_)))
}

fn revoke_command(rule: &Rule, region: &str) -> String {
    let (protocol, source) = (&rule.traffic.protocol, &rule.traffic.source);
    let (from, to) = rule.traffic.ports;
    let options = if is_ipv6(rule) {
        let ports = match protocol.as_str() {
            "-1" => String::new(),
            _ => format!("FromPort={from},ToPort={to},"),
        };
        format!(
            "--ip-permissions 'IpProtocol={protocol},{ports}Ipv6Ranges=[{{CidrIpv6={source}}}]'"
        )
    } else {
        let traffic = match protocol.as_str() {
            "-1" => "all".to_owned(),
            _ if from == to => format!("{protocol} --port {from}"),
            _ => format!("{protocol} --port {from}-{to}"),
        };
        let option = range(rule).map_or("--source-group", |_| "--cidr");
        format!("--protocol {traffic} {option} {source}")
    };
    format!(
        "aws ec2 revoke-security-group-ingress --group-id {} {options} --region {region}",
        rule.group
    )
}
