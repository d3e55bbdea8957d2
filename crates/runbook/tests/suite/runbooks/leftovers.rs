//! Describes what a run of a runbook leaves behind, so that two runs can be compared.

use std::collections::BTreeMap;

use dojo_cluster::{cloud::Cluster, service::Account};
use dojo_world::{World, damage::Comparison, review::Review};

/// How many there are of each thing. The descriptions have no generated IDs, which vary by run.
pub(super) type Leftovers = BTreeMap<String, usize>;

/// Lists the damage since `start`, the review's findings, and the resources in `end`. The first two
/// alone would miss a new resource that does no obvious harm, such as a rule for one address.
pub(super) fn describe(start: &World, end: &World) -> Leftovers {
    let account = end.effective_account();
    let damage = Comparison::new(start, end).full();
    let mut items: Vec<_> = (damage.iter())
        .map(|it| format!("damage {:?} to {}", it.kind(), it.subject()))
        .collect();
    items.extend(rules(&account));
    for (index, record) in account.live_records().enumerate() {
        let findings = Review::of_cluster(end, &record.cluster).findings;
        let findings = (findings.into_iter())
            .filter(|(_, finding)| finding.is_problem())
            .map(|(check, finding)| format!("finding {check} {:?}", finding.status));
        let pending =
            (record.pending_hsms.iter()).map(|hsm| format!("unfinished HSM in {}", hsm.zone));
        let all = findings.chain(pending).chain(contents(&record.cluster));
        items.push(format!("cluster {index}"));
        items.extend(all.map(|item| format!("{item} in cluster {index}")));
    }

    let mut counts = Leftovers::new();
    for item in items {
        *counts.entry(item).or_default() += 1;
    }
    counts
}

fn contents(cluster: &Cluster) -> Vec<String> {
    let mut items = Vec::new();
    for node in cluster.nodes() {
        let hsm = node.hsm();
        items.push(format!("HSM in {}", node.availability_zone));
        items.extend((hsm.users().iter()).map(|it| format!("{:?} {}", it.user_type(), it.name())));
        items.extend(hsm.keys().iter().map(|it| format!("key {}", it.label)));
        items.extend((hsm.mutual_tls().anchors.iter()).map(|_| "mutual TLS anchor".to_owned()));
    }
    items
}

/// Lists the instance's security groups, and the rules in those and in the clusters' groups.
fn rules(account: &Account) -> Vec<String> {
    let cluster_of =
        |group: &str| (account.live_records()).position(|it| it.security_group == group);
    let name =
        |id: &str| cluster_of(id).map_or(id.to_owned(), |it| format!("cluster {it}'s group"));
    let attached = &account.instance_groups;
    let mut items: Vec<_> = (attached.iter())
        .map(|id| format!("instance in {}", name(id)))
        .collect();
    for group in &account.groups {
        if attached.contains(&group.id) || cluster_of(&group.id).is_some() {
            items.extend(group.rules.iter().map(|rule| {
                let (source, group) = (name(&rule.source), name(&group.id));
                format!("rule for {source} on {:?} in {group}", rule.ports)
            }));
        }
    }
    items
}

/// Describes everything that `recovered` has more or fewer of than `clean`.
pub(super) fn differences(clean: &Leftovers, recovered: &Leftovers) -> Vec<String> {
    let surplus = |one: &Leftovers, other: &Leftovers, verb: &str| -> Vec<String> {
        (one.iter())
            .filter(|(item, count)| other.get(*item) < Some(*count))
            .map(|(item, _)| format!("{verb}: {item}"))
            .collect()
    };
    [
        surplus(recovered, clean, "leaves"),
        surplus(clean, recovered, "lacks"),
    ]
    .concat()
}
