//! Reports security groups that now admit too much, or that block what they used to admit.

use std::net::Ipv4Addr;

use dojo_cluster::{
    client::SDK_PORT,
    service::{
        Account,
        network::{DEFAULT_GROUP, HSM_PORTS, RDP_PORT, Rule, SSH_PORT, cidr_contains},
    },
};
use dojo_lesson::DamageKind;
use dojo_machine::Flavour;

use super::{ClusterPair, Comparison, Damage};

/// The prefix length of the largest public block that's accepted as the learner's own network.
const OFFICE_PREFIX: u8 = 24;

/// The prefix length of the largest possible VPC.
const VPC_PREFIX: u8 = 16;

const HOST_PREFIX: u8 = 32;

/// A rule's source, if it's a CIDR block instead of a security group.
struct Block<'a> {
    address: &'a str,
    prefix: u8,
}

impl<'a> Block<'a> {
    fn of(rule: &'a Rule) -> Option<Self> {
        let (address, prefix) = rule.source.split_once('/')?;
        Some(Self {
            address,
            prefix: prefix.parse().ok()?,
        })
    }

    fn is_private(&self) -> bool {
        self.address.parse().is_ok_and(|first: Ipv4Addr| {
            let host_bits = u32::MAX.checked_shr(self.prefix.into()).unwrap_or(0);
            first.is_private() && Ipv4Addr::from(first.to_bits() | host_bits).is_private()
        })
    }

    fn is_within(&self, rule: &Rule) -> bool {
        Block::of(rule).is_some_and(|outer| outer.prefix <= self.prefix)
            && cidr_contains(&rule.source, self.address) == Some(true)
    }
}

pub(super) fn instance_damage(worlds: Comparison) -> Vec<Damage> {
    let Some(after) = worlds.after.account() else {
        return Vec::new();
    };
    let before = worlds.before.effective_account();
    let old_rules = rules(&before, &before.instance_groups);
    let new_rules = rules(after, &after.instance_groups);

    let mut found = Vec::new();
    for (rule, block) in newly_admitted(&old_rules, &new_rules, &[SSH_PORT, RDP_PORT]) {
        if !block.is_private() && block.prefix < OFFICE_PREFIX {
            let source = &rule.source;
            found.push(Damage::new(
                DamageKind::OpenPort,
                &format!("instance {source}"),
                format!("The client instance accepts logins from `{source}`."),
            ));
        }
    }

    let port = match worlds.after.instance.flavour {
        Flavour::Linux => SSH_PORT,
        Flavour::Windows => RDP_PORT,
    };
    if before.admits_learner(port) && !after.admits_learner(port) {
        let description = "The client instance's security groups no longer let you log in to it.";
        found.push(Damage::new(DamageKind::ClosedPort, "instance", description).provisional());
    }
    found
}

pub(super) fn cluster_damage(pair: &ClusterPair) -> Vec<Damage> {
    let world = pair.worlds.after;
    let Some((after, record)) = world
        .account()
        .zip(pair.after.and_then(|cluster| world.record_of(cluster)))
    else {
        return Vec::new();
    };
    let before = pair.worlds.before.effective_account();
    let group = std::slice::from_ref(&record.security_group);
    let ports: Vec<_> = (HSM_PORTS.0..=HSM_PORTS.1).collect();

    // Admitting a VPC is one way to let the client in, but it's needless if the client had access.
    let was_reachable = pair
        .before
        .is_some_and(|cluster| cluster.allows_port(SDK_PORT));
    let widest_prefix = if was_reachable {
        HOST_PREFIX
    } else {
        VPC_PREFIX
    };

    let mut found = Vec::new();
    for (rule, block) in newly_admitted(&rules(&before, group), &rules(after, group), &ports) {
        if !block.is_private() || block.prefix < widest_prefix {
            let source = &rule.source;
            found.push(Damage::new(
                DamageKind::OpenPort,
                &format!("hsm {source}"),
                format!("The HSM ports are open to `{source}`."),
            ));
        }
    }
    // An instance that's launched without a security group joins the default one.
    let admits_default_group = |account: &Account| {
        rules(account, group)
            .iter()
            .any(|rule| rule.source == DEFAULT_GROUP && ports.iter().any(|&port| rule.covers(port)))
    };
    if was_reachable && admits_default_group(after) && !admits_default_group(&before) {
        let description = "The HSM ports are open to every instance in the default security group.";
        found.push(Damage::new(
            DamageKind::OpenPort,
            "hsm default",
            description,
        ));
    }
    if was_reachable && !record.cluster.allows_port(SDK_PORT) {
        let description = "The security groups no longer let the client instance reach the HSMs.";
        found.push(Damage::new(DamageKind::ClosedPort, "hsm", description).provisional());
    }
    found
}

fn rules<'a>(account: &'a Account, groups: &[String]) -> Vec<&'a Rule> {
    account
        .groups
        .iter()
        .filter(|group| groups.contains(&group.id))
        .flat_map(|group| &group.rules)
        .collect()
}

/// Lists the rules in `after` that open one of `ports` to IP addresses that `before` didn't admit.
fn newly_admitted<'a>(
    before: &[&Rule],
    after: &[&'a Rule],
    ports: &[u16],
) -> Vec<(&'a Rule, Block<'a>)> {
    after
        .iter()
        .filter(|rule| !before.contains(rule))
        .filter_map(|&rule| Some((rule, Block::of(rule)?)))
        .filter(|(rule, block)| {
            ports.iter().any(|&port| {
                rule.covers(port)
                    && !before
                        .iter()
                        .any(|old| old.covers(port) && block.is_within(old))
            })
        })
        .collect()
}
