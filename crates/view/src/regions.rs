//! Groups the account's clusters and backups by Region, and describes what each cluster holds and
//! how the client is configured for it.

use std::{collections::BTreeSet, iter};

use dojo_base::{clock::LabTime, text::pluralize};
use dojo_cluster::{
    cloud::{Cluster, ClusterState, Node},
    service::{Account, Backup, ClusterRecord, network::REGION},
};
use dojo_lab::Lab;
use dojo_world::{ClientConfig, World, probe::Component};

use super::{
    ClusterCard, Link,
    diagram::{cluster_card, link_to},
};

/// The clients that can list every HSM, with their short names. The daemon only ever lists one.
const CLIENTS: [(Component, &str); 3] = [
    (Component::Cli, "CLI"),
    (Component::Pkcs11, "PKCS #11"),
    (Component::Cmu, "CMU"),
];

/// A Region in the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegionCard {
    /// The Region's name, such as `us-west-2`.
    pub name: String,
    /// The Region's clusters, oldest first.
    pub clusters: Vec<ClusterSummary>,
    /// The number of usable backups and the newest one's age, if there are any.
    pub backups: Option<String>,
}

/// A cluster, its contents, and its relationship with the client instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterSummary {
    /// The cluster's Availability Zones and HSMs.
    pub card: ClusterCard,
    /// The state that `describe-clusters` reports.
    pub state: ClusterState,
    /// The state of the connection from the client instance.
    pub link: Link,
    /// Whether a client is configured with one of the cluster's HSMs. Until then, a blocked link is
    /// only work that the learner hasn't reached.
    pub is_in_use: bool,
    /// A count such as `5 users, 6 keys`, or `None` if the cluster has no running HSMs.
    pub contents: Option<String>,
    /// Whether mutual TLS is enforced or optional, or `None` if it has no trust anchors.
    pub mutual_tls: Option<&'static str>,
    /// What's missing from the clients' configuration files. It's empty in exams and unaided work.
    pub client_gaps: ClientGaps,
}

/// The differences between a cluster's HSMs and the ones that its clients list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientGaps {
    /// The IP address of each HSM that a client doesn't list, with a label that names the client.
    pub unlisted: Vec<(String, String)>,
    /// Whether a client lists only HSMs that are gone or unreachable, so that it can't start.
    pub is_stranded: bool,
}

/// Returns the client instance's Region, followed in alphabetical order by the others that have a
/// cluster or a backup. The order doesn't depend on which cluster was used last.
pub fn regions(lab: &Lab) -> Vec<RegionCard> {
    let world = lab.world();
    let Some(account) = world.account() else {
        return vec![RegionCard {
            name: REGION.to_owned(),
            clusters: vec![summarize(lab, world.cluster.current(), None)],
            backups: None,
        }];
    };
    let others: BTreeSet<_> = account
        .live_records()
        .map(|record| record.placement.region.as_str())
        .chain(usable_backups(account).map(|backup| backup.region.as_str()))
        .filter(|name| *name != REGION)
        .collect();
    let card = |name: &str| RegionCard {
        name: name.to_owned(),
        clusters: account
            .live_records()
            .filter(|record| record.placement.region == name)
            .map(|record| summarize(lab, &record.cluster, Some(record)))
            .collect(),
        backups: describe_backups(account, name, world.clock),
    };
    iter::once(REGION).chain(others).map(card).collect()
}

/// Names the current cluster and its Region, or returns `None` if there's no other cluster to
/// confuse it with.
pub fn current_cluster_name(world: &World) -> Option<String> {
    world.account()?.live_records().nth(1)?;
    let cluster = world.cluster.current();
    let region = &world.record_of(cluster)?.placement.region;
    Some(format!("{} in {region}", cluster.id()))
}

fn usable_backups(account: &Account) -> impl Iterator<Item = &Backup> {
    account.backups.iter().filter(|backup| backup.is_ready())
}

fn describe_backups(account: &Account, region: &str, now: LabTime) -> Option<String> {
    let backups = || usable_backups(account).filter(|backup| backup.region == region);
    let newest = backups().map(Backup::created).max()?;
    let minutes = now.micros().saturating_sub(newest.micros()) / 60_000_000;
    let age = match minutes {
        0..120 => format!("{} min", minutes.max(1)),
        120..2_880 => format!("{} hours", minutes / 60),
        _ => format!("{} days", minutes / 1_440),
    };
    Some(match backups().count() {
        1 => format!("1 backup, {age} old"),
        count => format!("{count} backups, newest {age} old"),
    })
}

fn summarize(lab: &Lab, cluster: &Cluster, record: Option<&ClusterRecord>) -> ClusterSummary {
    let hsms = || cluster.nodes().iter().map(Node::hsm);
    let users = hsms().map(|hsm| hsm.users().len()).max();
    let keys = hsms()
        .map(|hsm| hsm.key_list().counts())
        .map(|counts| counts.total.saturating_sub(counts.session))
        .max();
    let mutual_tls = if hsms().any(|hsm| hsm.mutual_tls().is_enforced) {
        Some("Mutual TLS enforced")
    } else if hsms().any(|hsm| !hsm.mutual_tls().anchors.is_empty()) {
        Some("Mutual TLS optional")
    } else {
        None
    };
    let card = cluster_card(lab, cluster, record);
    ClusterSummary {
        state: cluster.state(),
        link: link_to(cluster, &card),
        is_in_use: configured_clients(lab.world(), cluster)
            .iter()
            .flat_map(|(_, addresses)| addresses)
            .any(|address| cluster.hsm_at(address).is_some()),
        card,
        contents: users.zip(keys).map(|(users, keys)| {
            format!("{}, {}", pluralize(users, "user"), pluralize(keys, "key"))
        }),
        mutual_tls,
        client_gaps: if lab.is_exam() || lab.is_unaided() {
            ClientGaps::default()
        } else {
            client_gaps(lab.world(), cluster)
        },
    }
}

/// Returns the name of each client that's configured for `cluster`, with the IP addresses it lists.
fn configured_clients(world: &World, cluster: &Cluster) -> Vec<(&'static str, Vec<String>)> {
    CLIENTS
        .into_iter()
        .filter_map(|(component, name)| {
            let config = ClientConfig::read(&world.instance, component);
            let servers = config.entry_for(world, cluster)?.servers();
            let addresses: Vec<_> = servers.iter().map(|it| it.hostname.clone()).collect();
            (!addresses.is_empty()).then_some((name, addresses))
        })
        .collect()
}

/// Ignores any client that isn't configured for `cluster`, unless none of them is.
fn client_gaps(world: &World, cluster: &Cluster) -> ClientGaps {
    let clients = configured_clients(world, cluster);
    let mut gaps = ClientGaps::default();
    for node in cluster.nodes() {
        let missing: Vec<_> = clients
            .iter()
            .filter(|(_, addresses)| !addresses.contains(&node.eni_ip))
            .map(|(name, _)| *name)
            .collect();
        let label = match missing.len() {
            count if count == clients.len() => "Not in client config".to_owned(),
            0 => continue,
            _ => format!("Not in {} config", missing.join(" or ")),
        };
        gaps.unlisted.push((node.eni_ip.clone(), label));
    }
    let can_start = |addresses: &[String]| {
        let mut nodes = cluster.nodes().iter();
        nodes.any(|node| node.faults().is_reachable() && addresses.contains(&node.eni_ip))
    };
    gaps.is_stranded =
        !cluster.nodes().is_empty() && clients.iter().any(|(_, addresses)| !can_start(addresses));
    gaps
}
