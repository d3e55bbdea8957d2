//! Changes to the current cluster's token keys.

use std::collections::BTreeSet;

use dojo_cluster::{
    hsm::{Class, Key},
    service::KMS_USER,
};
use dojo_world::{
    World,
    keys::{self, format_condition},
};

use super::{Change, token_keys};
use crate::authoring::{key_settings, originals};

pub(super) fn changes(start: &World, solved: &World, handles: &BTreeSet<u32>) -> Vec<Change> {
    let (before, after) = (
        token_keys(start.cluster.current()),
        token_keys(solved.cluster.current()),
    );
    // The goal refers to the original key, so giving it another label doesn't count.
    let mut changes: Vec<_> = originals::deletions(start, solved)
        .iter()
        .filter_map(|resource| resource.strip_prefix("key "))
        .map(|name| {
            Change::new(format!("Deleted the key {name}")).goal("original-key-deleted", &[name])
        })
        .collect();

    let changed: Vec<_> = handles
        .iter()
        .flat_map(|&handle| after.get(handle))
        .copied()
        .collect();
    for key in &changed {
        if before.get(key.handle).is_empty() {
            changes.extend(new_key(solved, key, is_half_of_pair(key, &changed)));
        }
        for hsm in start
            .cluster
            .current()
            .nodes()
            .iter()
            .map(|node| node.hsm())
        {
            let Some(original) = hsm.key(key.handle).filter(|original| original.is_token()) else {
                continue;
            };
            let name = originals::key_name(hsm, original);
            changes.extend(original_key(solved, &name, original, key));
            if before.is_everywhere(key.handle) != after.is_everywhere(key.handle) {
                let label = format_condition("label", &key.label);
                changes.push(
                    Change::new(format!("Changed which HSMs have the key {name}"))
                        .goal("original-key", &[&name, &label]),
                );
            }
        }
    }
    changes
}

fn original_key(solved: &World, name: &str, before: &Key, after: &Key) -> Vec<Change> {
    let mut changes: Vec<_> = key_settings::differences(before, after)
        .iter()
        .map(|setting| {
            Change::new(format!("Set {setting} on the key {name}"))
                .goal("original-key", &[name, setting])
        })
        .collect();
    for user in after
        .shared_with
        .iter()
        .filter(|user| !before.is_shared_with(user))
    {
        changes.push(
            Change::new(format!("Shared the key {name} with {user}"))
                .goal("original-key-shared", &[name, user]),
        );
    }
    for user in &before.shared_with {
        // Deleting a user unshares their keys, and has its own goal.
        if !after.is_shared_with(user) && solved.cluster.current().has_user(user) {
            changes.push(
                Change::new(format!("Unshared the key {name} from {user}"))
                    .goal("original-key-unshared", &[name, user]),
            );
        }
    }
    if (&before.wrap_template, &before.unwrap_template)
        != (&after.wrap_template, &after.unwrap_template)
    {
        changes.push(Change::new(format!(
            "Changed a wrapping template on the key {name}"
        )));
    }
    changes
}

fn new_key(solved: &World, key: &Key, is_half_of_pair: bool) -> Vec<Change> {
    let label = &key.label;
    let created = Change::new(format!("Created the key {label}"));
    // A KMS key's label includes its ID, which a learner can't choose.
    if key.is_owned_by(KMS_USER) {
        return vec![created];
    }

    let mut changes = Vec::new();
    if !is_half_of_pair || !key_settings::choices(key).is_empty() {
        changes.push(created.goal("key", &[&with_count(solved, key_settings::describe(key))]));
    }
    for user in &key.shared_with {
        let conditions = format!("{} shared={user}", key_settings::describe(key));
        changes.push(
            Change::new(format!("Shared the key {label} with {user}"))
                .goal("key", &[&with_count(solved, conditions)]),
        );
    }
    if key.quorum.management > 1 || !key.wrap_template.is_empty() || !key.unwrap_template.is_empty()
    {
        changes.push(Change::new(format!(
            "Set a management quorum or wrapping template on the key {label}"
        )));
    }
    changes
}

/// Adds a count if several keys meet `conditions`, so that one key can't stand in for another.
fn with_count(solved: &World, conditions: String) -> String {
    let list = keys::split_conditions(&conditions);
    let counts = solved
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| keys::matching_keys(node.hsm(), &list).len());
    match counts.min() {
        Some(count @ 2..) => format!("{conditions} count={count}"),
        _ => conditions,
    }
}

/// Returns `true` for a public key whose private key is in `keys`. One command generates both, so
/// the public key gets a goal only if the instructor set its attributes.
fn is_half_of_pair(key: &Key, keys: &[&Key]) -> bool {
    key.class == Class::Public
        && keys.iter().any(|other| {
            other.class == Class::Private && other.material.public == key.material.public
        })
}
