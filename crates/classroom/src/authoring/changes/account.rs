//! Changes to the AWS account.

use std::collections::BTreeSet;

use dojo_cluster::service::{Account, Backup, ClusterRecord, HsmPhase, network::Rule};

use super::Change;

const WAIT: &str = "(wait until it's ready, then capture again)";

pub(super) fn changes(before: &Account, after: &Account) -> Vec<Change> {
    let mut changes = clusters(before, after);
    changes.extend(security_groups(before, after));
    for backup in after.backups.iter() {
        changes.extend(
            match before.backups.iter().find(|old| old.id == backup.id) {
                Some(old) => original_backup(old, backup),
                None => new_backup(after, backup),
            },
        );
    }
    changes.extend(key_stores(before, after));
    if before.network != after.network {
        changes.push(Change::new("Changed VPCs, subnets, or EC2 tags"));
    }
    changes
}

fn clusters(before: &Account, after: &Account) -> Vec<Change> {
    let mut changes = Vec::new();
    for old in before.live_records() {
        let id = old.cluster.id();
        let record = after.live_record(id);
        for (hsm, _) in old.active_hsms() {
            if record.is_none_or(|record| record.active_hsms().all(|(other, _)| other != hsm)) {
                changes.push(
                    Change::new(format!("Deleted the HSM {hsm}")).goal("hsm-deleted", &[hsm]),
                );
            }
        }
        match record {
            Some(record) => changes.extend(original_cluster(old, record)),
            None => {
                changes.push(Change::new(format!("Deleted {id}")).goal("cluster-deleted", &[id]));
            }
        }
    }

    let total = after.live_records().count();
    for record in after.live_records() {
        let id = record.cluster.id();
        for hsm in &record.pending_hsms {
            if matches!(hsm.phase, HsmPhase::Creating(_)) {
                changes.push(Change::new(format!(
                    "Started creating an HSM in {} {WAIT}",
                    hsm.zone
                )));
            }
        }
        if before.live_record(id).is_some() {
            continue;
        }
        changes.push(Change::new(format!("Created {id}")).goal("clusters", &[&total.to_string()]));
        changes.push(Change::new(format!(
            "Chose the mode, subnets, retention, and tags for {id}"
        )));
        if let Some(source) = record.source_backup() {
            changes.push(
                Change::new(format!("Restored {source} into {id}"))
                    .goal("restored-from", &[source])
                    .goal("restored", &[]),
            );
        }
        let zones: BTreeSet<_> = record.active_hsms().map(|(_, zone)| zone).collect();
        if total == 1 && !zones.is_empty() {
            let count = record.active_hsms().count().to_string();
            changes.push(Change::new(format!("Added HSMs to {id}")).goal("hsms", &[&count]));
            if zones.len() > 1 {
                changes.push(
                    Change::new("Used several Availability Zones")
                        .goal("zones", &[&zones.len().to_string()]),
                );
            }
        } else if !zones.is_empty() {
            changes.push(Change::new(format!("Added HSMs to {id}")));
        }
    }
    changes
}

fn original_cluster(before: &ClusterRecord, after: &ClusterRecord) -> Vec<Change> {
    let id = after.cluster.id();
    let mut changes = Vec::new();
    for (hsm, zone) in after.active_hsms() {
        if before.active_hsms().all(|(old, _)| old != hsm) {
            let count = after
                .active_hsms()
                .filter(|(_, other)| *other == zone)
                .count()
                .to_string();
            let mut change = Change::new(format!("Added an HSM in {zone}"))
                .goal("hsms-in-zone", &[id, zone, &count]);
            // A replacement leaves the count as it was, so the goal also has to name the old HSM.
            for (old, _) in before.active_hsms().filter(|(_, other)| *other == zone) {
                change = change.goal("hsm-replaced", &[old]);
            }
            changes.push(change);
        }
    }
    if before.retention_days() != after.retention_days() {
        let days = after.retention_days().to_string();
        changes.push(
            Change::new(format!("Set the backup retention period to {days} days"))
                .goal("retention", &[id, &days]),
        );
    }
    if before.tags() != after.tags() {
        changes.push(Change::new(format!("Changed the tags on {id}")));
    }
    if before.hsm_type != after.hsm_type {
        changes.push(Change::new(format!("Changed the HSM type of {id}")));
    }
    changes
}

fn security_groups(before: &Account, after: &Account) -> Vec<Change> {
    let mut changes = Vec::new();
    for group in &after.groups {
        let id = &group.id;
        let old = before.groups.iter().find(|old| old.id == *id);
        let old_rules = old.map_or(&[][..], |old| &old.rules);
        for rule in &group.rules {
            // AWS gives a new group a rule for its own members.
            if !old_rules.contains(rule) && (old.is_some() || rule.source != *id) {
                changes.push(rule_change("Added", "ingress", id, rule));
            }
        }
        for rule in old_rules.iter().filter(|rule| !group.rules.contains(rule)) {
            changes.push(rule_change("Removed", "no-ingress", id, rule));
        }
        match (
            before.instance_groups.contains(id),
            after.instance_groups.contains(id),
        ) {
            (false, true) => changes.push(
                Change::new(format!("Attached {id} to the client instance"))
                    .goal("group-attached", &[id]),
            ),
            (true, false) => changes.push(
                Change::new(format!("Detached {id} from the client instance"))
                    .goal("group-detached", &[id]),
            ),
            _ => {}
        }
    }
    changes
}

fn rule_change(action: &str, kind: &str, group: &str, rule: &Rule) -> Change {
    let (protocol, ports) = match (rule.protocol.as_str(), rule.ports) {
        ("-1", _) => ("all", "0-65535".to_owned()),
        (protocol, (first, last)) if first == last => (protocol, first.to_string()),
        (protocol, (first, last)) => (protocol, format!("{first}-{last}")),
    };
    let change = Change::new(format!(
        "{action} a rule in {group} ({protocol} {ports} from {})",
        rule.source
    ));
    if matches!(protocol, "tcp" | "all") {
        change.goal(kind, &[group, &ports, &rule.source])
    } else {
        change
    }
}

fn original_backup(before: &Backup, after: &Backup) -> Vec<Change> {
    let id = &after.id;
    let mut changes = Vec::new();
    let mut add = |action: &str, state| {
        changes.push(Change::new(format!("{action} {id}")).goal("backup", &[id, state]));
    };
    match (before.deletion_time, after.deletion_time) {
        (None, Some(_)) => add("Deleted", "deleted"),
        (Some(_), None) => add("Canceled the deletion of", "ready"),
        _ => {}
    }
    match (before.never_expires, after.never_expires) {
        (false, true) => add("Turned off expiration for", "protected"),
        (true, false) => add("Turned on expiration for", "unprotected"),
        _ => {}
    }
    if (before.tags(), before.policy()) != (after.tags(), after.policy()) {
        changes.push(Change::new(format!(
            "Changed the tags or sharing policy on {id}"
        )));
    }
    changes
}

/// AWS takes backups on its own, so a new one counts only if the instructor did something with it.
fn new_backup(account: &Account, backup: &Backup) -> Vec<Change> {
    let Backup { id, region, .. } = backup;
    let at_least = |test: fn(&Backup) -> bool| {
        let matching = account
            .backups
            .iter()
            .filter(|other| other.region == *region && test(other));
        format!("{}+", matching.count())
    };
    let mut changes = Vec::new();
    if let Some(source) = backup.source_id() {
        changes.push(if backup.due.is_some() {
            Change::new(format!("Started copying {source} to {region} {WAIT}"))
        } else {
            Change::new(format!("Copied {source} to {region}"))
                .goal("backup-copied", &[source, region])
                .goal("backups", &["ready", region, &at_least(Backup::is_ready)])
        });
    }
    if backup.deletion_time.is_some() {
        changes.push(Change::new(format!("Deleted the new backup {id}")));
    } else if backup.never_expires {
        let count = at_least(|other| other.is_ready() && other.never_expires);
        changes.push(
            Change::new(format!("Turned off expiration for {id}"))
                .goal("backups", &["protected", region, &count]),
        );
    }
    if backup.policy().is_some() || !backup.tags().is_empty() {
        changes.push(Change::new(format!("Set tags or a sharing policy on {id}")));
    }
    changes
}

fn key_stores(before: &Account, after: &Account) -> Vec<Change> {
    let mut changes = Vec::new();
    for old in &before.key_stores {
        if after.key_stores.iter().all(|store| store.id != old.id) {
            changes.push(
                Change::new(format!("Deleted the key store {}", old.name()))
                    .goal("no-key-store", &[old.name()]),
            );
        }
    }
    for store in after
        .key_stores
        .iter()
        .filter(|store| !before.key_stores.contains(store))
    {
        let name = store.name();
        let old = before.key_stores.iter().find(|old| old.id == store.id);
        let state = if store.is_connected() || store.is_connecting() {
            "connected"
        } else {
            "disconnected"
        };
        let action = if old.is_some() { "Changed" } else { "Created" };
        changes.push(
            Change::new(format!("{action} the key store {name}")).goal("key-store", &[name, state]),
        );
        if old.is_some_and(|old| !old.has_same_contents(store)) {
            changes.push(Change::new(format!(
                "Changed the KMS keys or cluster of the key store {name}"
            )));
        }
    }
    changes
}
