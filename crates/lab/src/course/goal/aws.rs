//! Evaluates conditions on the AWS account.

use std::{collections::BTreeSet, net::Ipv4Addr, ops::Range};

use dojo_base::iter::Gather;
use dojo_cluster::{
    client::{CMU_PORT, SDK_PORT},
    service::{Account, Backup, ClusterRecord, network::Rule},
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
            let zones: BTreeSet<_> = record.active_hsms().map(|(_, zone)| zone).gather();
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
            .is_some_and(|group| !admits_any(&group.rules, traffic)),
        AwsFact::MembersOnly => find_group(None).is_some_and(|group| {
            let mut outside = group.rules.iter().filter(|rule| rule.source != group.id);
            !outside.any(|rule| (SDK_PORT..=CMU_PORT).any(|port| rule.covers(port)))
        }),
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

/// Returns `true` if any of the ports is open to the whole source.
fn admits_any(rules: &[Rule], traffic: &Traffic) -> bool {
    let (first, last) = traffic.ports;
    // Access can only widen at a port where a rule starts.
    let starts = rules
        .iter()
        .filter_map(|rule| u16::try_from(rule.ports.0).ok());
    starts
        .chain([first])
        .filter(|port| (first..=last).contains(port))
        .any(|port| admits(rules, &traffic.source, port))
}

/// Returns `true` if `rules`, taken together, open `port` to all of `source`.
fn admits(rules: &[Rule], source: &str, port: u16) -> bool {
    let open = || rules.iter().filter(|rule| rule.covers(port));
    let Some(mut remaining) = addresses(source) else {
        return open().any(|rule| rule.source == source);
    };
    while let Some(block) = open()
        .filter_map(|rule| addresses(&rule.source))
        .find(|block| block.contains(&remaining.start))
    {
        remaining.start = block.end;
    }
    remaining.is_empty()
}

/// Returns the addresses in an IPv4 CIDR block, or `None` for any other source.
fn addresses(cidr: &str) -> Option<Range<u64>> {
    let (address, prefix) = cidr.split_once('/')?;
    let size = 1_u64 << Ipv4Addr::BITS.checked_sub(prefix.parse().ok()?)?;
    let start = u64::from(address.parse::<Ipv4Addr>().ok()?.to_bits()) / size * size;
    Some(start..start + size)
}

fn has_state(backup: &Backup, state: BackupState) -> bool {
    match state {
        BackupState::Ready => backup.is_ready(),
        BackupState::Protected => backup.is_ready() && backup.never_expires,
        BackupState::Unprotected => backup.is_ready() && !backup.never_expires,
        BackupState::Deleted => backup.deletion_time.is_some(),
    }
}
