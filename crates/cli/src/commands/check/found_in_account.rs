//! Describes the part of the AWS account that a condition examined.

use std::collections::BTreeSet;

use dojo_cluster::{
    cloud::Cluster,
    service::{Account, Backup, ClusterRecord, KeyStore, network::Rule},
};
use dojo_lesson::AwsFact;

use super::found::list;

/// Returns a phrase that follows "Found", or `None` for a fact that `check` doesn't offer.
pub(super) fn describe(fact: &AwsFact, account: &Account, cluster: &Cluster) -> Option<String> {
    let about_cluster = |id: Option<&str>, describe: &dyn Fn(&ClusterRecord) -> String| {
        let record = account.live_record(id.unwrap_or(cluster.id()));
        record.map_or_else(|| "no cluster".to_owned(), describe)
    };
    Some(match fact {
        AwsFact::Hsms { cluster, .. } => about_cluster(cluster.as_deref(), &|record| {
            list("active HSM", record.active_hsms().map(|(_, zone)| zone))
        }),
        AwsFact::Zones(_) => about_cluster(None, &|record| {
            let zones: BTreeSet<_> = record.active_hsms().map(|(_, zone)| zone).collect();
            format!("active HSMs in {}", list("Availability Zone", zones))
        }),
        AwsFact::Retention { cluster, .. } => about_cluster(cluster.as_deref(), &|record| {
            format!("a retention period of {} days", record.retention_days())
        }),
        AwsFact::Clusters(_) | AwsFact::ClusterDeleted(_) => {
            let live = account.live_records().map(|record| record.cluster.id());
            let deleted: BTreeSet<_> = account.deleted_cluster_ids().collect();
            format!(
                "{} and {}",
                list("cluster", live),
                list("deleted cluster", deleted)
            )
        }
        AwsFact::Ingress(traffic) | AwsFact::NoIngress(traffic) => match &traffic.group {
            Some(id) => rules(account, id),
            None => about_cluster(None, &|record| rules(account, &record.security_group)),
        },
        AwsFact::GroupAttached(_) => format!(
            "the client instance in {}",
            list("security group", &account.instance_groups)
        ),
        AwsFact::Backups { id, region, .. } => {
            let backups = account.backups.iter().filter(|backup| {
                region
                    .as_ref()
                    .is_none_or(|region| *region == backup.region)
                    && id
                        .as_ref()
                        .is_none_or(|id| *id == backup.id || backup.source_id() == Some(id))
            });
            let place = region.as_deref().unwrap_or("the account");
            format!("{} in {place}", list("backup", backups.map(backup)))
        }
        AwsFact::KeyStore { .. } => list("key store", account.key_stores.iter().map(key_store)),
        AwsFact::HsmExists(_) | AwsFact::Restored(_) | AwsFact::MembersOnly => return None,
    })
}

fn rules(account: &Account, id: &str) -> String {
    let describe = |rule: &Rule| match (rule.protocol.as_str(), rule.ports) {
        ("-1", _) => format!("all traffic from {}", rule.source),
        (protocol, (first, last)) => format!("{protocol} {first}-{last} from {}", rule.source),
    };
    match account.groups.iter().find(|group| group.id == id) {
        Some(group) => format!("{} in {id}", list("rule", group.rules.iter().map(describe))),
        None => format!("that {id} has been deleted"),
    }
}

fn backup(backup: &Backup) -> String {
    let state = if backup.deletion_time.is_some() {
        "deleted"
    } else if !backup.is_ready() {
        "in progress"
    } else if backup.never_expires {
        "ready and protected"
    } else {
        "ready"
    };
    format!("{} is {state}", backup.id)
}

fn key_store(store: &KeyStore) -> String {
    let state = if store.has_failed() {
        "failed to connect"
    } else if store.is_connecting() {
        "is connecting"
    } else if store.is_connected() {
        "is connected"
    } else {
        "is disconnected"
    };
    format!("{} {state}", store.name())
}
