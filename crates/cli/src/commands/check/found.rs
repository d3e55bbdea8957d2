//! Describes the state that a condition examined, so the same words explain a negated condition.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::text::pluralize;
use dojo_cluster::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{Hsm, Service, User, UserType},
    hsm_text::user_type_name,
    secret::Secret,
};
use dojo_lab::course::Scene;
use dojo_lesson::{Comparison, Fact, Quantifier, ReviewStatus};
use dojo_world::{
    ClientConfig, ClientEntry, ClientFiles, ClientPaths, World, keys, probe::Component,
    review::Review,
};

use super::{Condition, found_in_account};

/// How many items a list shows before it only counts the rest.
const LISTED_MAX: usize = 10;

/// Returns a phrase that follows "Found", such as `2 failed login attempts on every HSM`.
pub(super) fn describe(condition: &Condition, world: &World, cluster: &Cluster) -> Option<String> {
    let fact = condition.facts.first()?;
    Some(match fact {
        Fact::Aws(fact) => {
            return found_in_account::describe(fact, &world.effective_account(), cluster);
        }
        Fact::AllSimulated => pluralize(world.unsupported.total() as usize, "unsimulated call"),
        _ if cluster.state() == ClusterState::Deleted => "no cluster".to_owned(),
        Fact::ClusterState(_) => format!("the state {}", cluster.state()),
        Fact::ProductionReady => {
            let findings = Review::of_cluster(world, cluster).findings.into_iter();
            let failed = findings.filter(|(_, finding)| finding.status == ReviewStatus::MustFix);
            list("must-fix finding", failed.map(|(check, _)| check))
        }
        _ if cluster.nodes().is_empty() => {
            format!("no usable HSMs in the {} cluster", cluster.state())
        }
        Fact::Configured => configured(world.instance.configured_hosts(), cluster),
        Fact::CliConfigured => cli_configuration(world, cluster),
        Fact::CertificateInstalled => {
            trust_anchor(world.instance.flavour.customer_ca(), world, cluster)
        }
        Fact::AllHealthy => {
            let faulty = cluster
                .nodes()
                .iter()
                .filter(|node| !node.faults().is_healthy());
            list("faulty HSM", faulty.map(|node| &node.eni_ip))
        }
        Fact::HsmsInSync { comparison, name } => {
            differences(*comparison, name.as_deref(), world, cluster)
        }
        _ => return on_each_hsm(fact.on(), cluster, |hsm| on_hsm(condition, hsm, world)),
    })
}

/// Counts and lists `items`, as in `2 users (alice, bob)`.
pub(super) fn list(noun: &str, items: impl IntoIterator<Item = impl ToString>) -> String {
    let mut items: Vec<_> = items.into_iter().map(|item| item.to_string()).collect();
    let count = items.len();
    if count == 0 {
        return format!("no {noun}s");
    }
    if count > LISTED_MAX {
        items.truncate(LISTED_MAX);
        items.push(format!("and {} more", count - LISTED_MAX));
    }
    format!("{} ({})", pluralize(count, noun), items.join(", "))
}

/// Describes the HSMs that `on` selects, grouping those that have the same description.
fn on_each_hsm(
    on: Option<&Quantifier>,
    cluster: &Cluster,
    describe: impl Fn(&Hsm) -> Option<String>,
) -> Option<String> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for node in cluster.nodes() {
        if !matches!(on, Some(Quantifier::At(address)) if *address != node.eni_ip) {
            groups
                .entry(describe(node.hsm())?)
                .or_default()
                .push(node.eni_ip.as_str());
        }
    }
    let phrases: Vec<_> = groups
        .iter()
        .map(|(found, addresses)| {
            if addresses.len() == cluster.nodes().len() {
                let which = if found.starts_with("no ") {
                    "any"
                } else {
                    "every"
                };
                format!("{found} on {which} HSM")
            } else {
                format!("{found} on {}", addresses.join(", "))
            }
        })
        .collect();
    Some(phrases.join("; "))
}

fn on_hsm(condition: &Condition, hsm: &Hsm, world: &World) -> Option<String> {
    let users = |noun, is_match: &dyn Fn(&User) -> bool| {
        let matches = hsm.users().iter().filter(|user| is_match(user));
        list(noun, matches.map(|user| user.name()))
    };
    Some(match condition.facts.first()? {
        Fact::UserExists { name, .. } => about_user(hsm, name, |user| {
            format!("the type {}", user_type_name(user.user_type()))
        }),
        Fact::PasswordIs { name, password, .. } => about_user(hsm, name, |user| {
            let is_same = user.has_password(&Secret::new(&world.salt, password));
            format!("{} password", if is_same { "that" } else { "a different" })
        }),
        Fact::LockedOut { name, .. } | Fact::Failures { name, .. } => {
            about_user(hsm, name, |user| {
                let failures = pluralize(user.login_failures() as usize, "failed login attempt");
                let lockout = if hsm.is_locked(user) { "a" } else { "no" };
                format!("{failures} and {lockout} lockout")
            })
        }
        Fact::KeyRegistered { name, .. } => about_user(hsm, name, |user| {
            let uses = [
                user.quorum_key().map(|_| "quorum"),
                user.two_factor().map(|_| "login"),
            ];
            list("registered key", uses.into_iter().flatten())
        }),
        Fact::NoOtherUsers(names) => users("other user", &|user| {
            user.user_type() != UserType::Au
                && !names
                    .iter()
                    .any(|name| name.eq_ignore_ascii_case(user.name()))
        }),
        Fact::Officers { .. } => users("unlocked officer", &|user| {
            user.user_type().is_officer() && !hsm.is_locked(user)
        }),
        Fact::OfficerLoggedIn(_) => {
            let officers = hsm
                .logged_in_users()
                .filter(|user| user.user_type().is_officer());
            list("officer session", officers.map(User::name))
        }
        Fact::MValue { service, .. } => {
            let service = Service::from_number((*service).into())?;
            format!("a quorum minimum of {}", hsm.m_value(service))
        }
        Fact::EnoughApprovers => {
            let minimum = Service::ALL
                .into_iter()
                .map(|service| hsm.m_value(service))
                .max()?;
            let approvers = users("approver", &User::has_quorum_key);
            format!("{approvers} for a quorum minimum of {minimum}")
        }
        Fact::KeyWith { .. } => matching_keys(hsm, &condition.key_conditions),
        _ => return None,
    })
}

/// An officer and a crypto user can have the same name, so this can describe two users.
fn about_user(hsm: &Hsm, name: &str, describe: impl Fn(&User) -> String) -> String {
    let phrases: Vec<_> = hsm
        .users()
        .iter()
        .filter(|user| user.name().eq_ignore_ascii_case(name))
        .map(|user| format!("{} with {}", user.name(), describe(user)))
        .collect();
    if phrases.is_empty() {
        format!("no user named {name}")
    } else {
        phrases.join(" and ")
    }
}

/// Lists the matching keys, or else names the first condition that rules out the last of them.
fn matching_keys(hsm: &Hsm, conditions: &[String]) -> String {
    let matches = |count: usize| keys::matching_keys(hsm, &conditions[..count]);
    match (0..conditions.len()).find(|index| matches(index + 1).is_empty()) {
        None => list(
            "matching key",
            matches(conditions.len()).iter().map(|key| &key.label),
        ),
        Some(0) => format!("no key with {}", conditions[0]),
        Some(index) => format!(
            "{} with {} but not {}",
            pluralize(matches(index).len(), "key"),
            conditions[..index].join(","),
            conditions[index]
        ),
    }
}

fn differences(
    comparison: Comparison,
    name: Option<&str>,
    world: &World,
    cluster: &Cluster,
) -> String {
    let scene = Scene {
        world,
        cluster,
        session: None,
    };
    let users = cluster.nodes().iter().map(Node::hsm).flat_map(Hsm::users);
    let mut names: BTreeSet<_> = match name {
        Some(name) => [name].into(),
        None => users.map(|user| user.name()).collect(),
    };
    names.retain(|&name| {
        let name = Some(name.to_owned());
        !Fact::HsmsInSync { comparison, name }.is_true(&scene)
    });
    list("out-of-sync user", names)
}

fn configured(hosts: impl IntoIterator<Item = impl ToString>, cluster: &Cluster) -> String {
    let hsms = list("HSM", cluster.nodes().iter().map(|node| &node.eni_ip));
    format!("{} for {hsms}", list("configured server", hosts))
}

fn cli_configuration(world: &World, cluster: &Cluster) -> String {
    let config = ClientConfig::read(&world.instance, Component::Cli);
    if config.is_malformed() {
        return "an invalid configuration file".to_owned();
    }
    let servers = config.entries().iter().flat_map(ClientEntry::servers);
    let hosts = servers.map(|server| format!("{}:{}", server.hostname, server.port));
    let hosts = configured(hosts, cluster);
    match config.entry_for(world, cluster) {
        Some(entry) => format!(
            "{hosts}, and {}",
            trust_anchor(entry.trust_anchor_path(), world, cluster)
        ),
        None => hosts,
    }
}

fn trust_anchor(path: &str, world: &World, cluster: &Cluster) -> String {
    match world.instance.read_file(path) {
        None => format!("no file at {path} on the client instance"),
        Some(file) if cluster.is_owned_by(file) => {
            format!("the cluster's CA certificate in {path}")
        }
        Some(_) => format!("something other than the cluster's CA certificate in {path}"),
    }
}
