//! Evaluates conditions on the AWS account.

use std::collections::BTreeSet;

use dojo_cluster::service::{
    Account, Backup, ClusterRecord,
    network::{Rule, cidr_contains},
};
use dojo_lesson::{AwsFact, BackupState, KeyStoreState, Traffic};

/// A fact that doesn't name a cluster or security group refers to the cluster `default_id`.
pub(super) fn is_true(fact: &AwsFact, account: &Account, default_id: &str) -> bool {
    let find_cluster = |id: Option<&str>| account.live_record(id.unwrap_or(default_id));
    let find_group = |id: Option<&str>| {
        let id = id.or_else(|| Some(&find_cluster(None)?.security_group))?;
        account.groups.iter().find(|group| group.id == id)
    };

    match fact {
        AwsFact::Hsms {
            cluster,
            zone,
            count,
        } => find_cluster(cluster.as_deref()).is_some_and(|record| {
            let hsms = record
                .active_hsms()
                .filter(|(_, other)| zone.as_ref().is_none_or(|zone| zone == other));
            count.contains(hsms.count())
        }),
        AwsFact::Zones(count) => find_cluster(None).is_some_and(|record| {
            let zones: BTreeSet<_> = record.active_hsms().map(|(_, zone)| zone).collect();
            count.contains(zones.len())
        }),
        AwsFact::HsmExists(id) => account
            .live_records()
            .flat_map(ClusterRecord::active_hsms)
            .any(|(other, _)| other == id),
        AwsFact::Clusters(count) => count.contains(account.live_records().count()),
        AwsFact::ClusterDeleted(id) => account
            .deleted_cluster_ids()
            .any(|other| id.as_ref().is_none_or(|id| id == other)),
        AwsFact::Restored(id) => account
            .live_records()
            .filter(|record| record.active_hsms().next().is_some())
            .filter_map(ClusterRecord::source_backup)
            .any(|source| id.as_ref().is_none_or(|id| id == source)),
        AwsFact::Ingress(traffic) => find_group(traffic.group.as_deref()).is_some_and(|group| {
            let (first, last) = traffic.ports;
            (first..=last).all(|port| {
                group
                    .rules
                    .iter()
                    .any(|rule| rule.covers(port) && rule.source == traffic.source)
            })
        }),
        AwsFact::NoIngress(traffic) => find_group(traffic.group.as_deref())
            .is_some_and(|group| !group.rules.iter().any(|rule| admits_any(rule, traffic))),
        AwsFact::GroupAttached(id) => find_group(id.as_deref())
            .is_some_and(|group| account.instance_groups.contains(&group.id)),
        AwsFact::Retention { cluster, days } => find_cluster(cluster.as_deref())
            .is_some_and(|record| days.contains(record.retention_days().into())),
        AwsFact::Backups {
            id,
            region,
            state,
            count,
        } => {
            let backups = account.backups.iter().filter(|backup| {
                has_state(backup, *state)
                    && region
                        .as_ref()
                        .is_none_or(|region| *region == backup.region)
                    && id.as_ref().is_none_or(|id| {
                        *id == backup.id || (region.is_some() && backup.source_id() == Some(id))
                    })
            });
            count.contains(backups.count())
        }
        AwsFact::KeyStore { name, state } => account.key_stores.iter().any(|store| {
            store.name() == name
                && state.is_none_or(|state| {
                    !store.has_failed()
                        && !store.is_connecting()
                        && store.is_connected() == (state == KeyStoreState::Connected)
                })
        }),
    }
}

fn admits_any(rule: &Rule, traffic: &Traffic) -> bool {
    let (first, last) = traffic.ports;
    includes(&rule.source, &traffic.source) && (first..=last).any(|port| rule.covers(port))
}

/// Returns `true` if the sources are the same, or `outer` is a CIDR block that contains `inner`.
fn includes(outer: &str, inner: &str) -> bool {
    match (outer.split_once('/'), inner.split_once('/')) {
        (Some((_, outer_bits)), Some((address, inner_bits))) => {
            outer_bits.parse::<u8>().ok() <= inner_bits.parse().ok()
                && cidr_contains(outer, address) == Some(true)
        }
        _ => outer == inner,
    }
}

fn has_state(backup: &Backup, state: BackupState) -> bool {
    match state {
        BackupState::Ready => backup.is_ready(),
        BackupState::Protected => backup.is_ready() && backup.never_expires,
        BackupState::Unprotected => backup.is_ready() && !backup.never_expires,
        BackupState::Deleted => backup.deletion_time.is_some(),
    }
}
