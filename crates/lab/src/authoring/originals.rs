//! Builds the goal conditions that refer to the users, keys, and clusters in a task's starting
//! state, so that deleting one and creating a replacement doesn't meet the goal.

use std::collections::{BTreeMap, BTreeSet};

use dojo_lesson::{Resource, ResourceKind};

use crate::{
    course::{Fact, Goal},
    host::{World, resources},
};

/// Requires the user called `name` to be the original. If the starting state has no such user, the
/// goal is always met.
pub(super) fn same_user(start: &World, name: &str) -> Goal {
    let is_match = |resource: &Resource| {
        resource.cluster == start.cluster.id()
            && matches!(&resource.kind, ResourceKind::User { name: other, .. }
                if other.eq_ignore_ascii_case(name))
    };
    let originals = resources::list(start).into_iter().filter(is_match);
    Goal::AllOf(originals.map(still_exists).collect())
}

/// Requires every user to be in the starting state or in `allowed`.
pub(super) fn no_new_users(start: &World, mut allowed: Vec<String>) -> Goal {
    let hsms = start.cluster.nodes().iter().map(|node| node.hsm());
    allowed.extend(
        hsms.flat_map(|hsm| hsm.users())
            .map(|user| user.name().to_owned()),
    );
    allowed.sort_unstable();
    allowed.dedup();
    Goal::Fact(Fact::NoOtherUsers(allowed))
}

/// Requires every user in the starting state to keep their password, except for those in `exempt`.
pub(super) fn no_password_changes(start: &World, exempt: &[String]) -> Goal {
    let mut users: BTreeMap<&str, BTreeSet<_>> = BTreeMap::new();
    let hsms = start.cluster.nodes().iter().map(|node| node.hsm());
    for user in hsms.flat_map(|hsm| hsm.users()) {
        if let Some(digest) = user.password_digest()
            && !exempt
                .iter()
                .any(|name| name.eq_ignore_ascii_case(user.name()))
        {
            users
                .entry(user.name())
                .or_default()
                .insert((user.id(), digest));
        }
    }
    let facts = users.into_iter().map(|(name, originals)| {
        Goal::Fact(Fact::PasswordUnchanged {
            name: name.to_owned(),
            originals: originals.into_iter().collect(),
        })
    });
    Goal::AllOf(facts.collect())
}

/// Requires one of the original keys labeled `label` to have `attributes` on every HSM.
///
/// # Errors
/// Returns a message for the instructor if the starting state has no key with that label.
pub(super) fn same_key_with(start: &World, label: &str, attributes: &str) -> Result<Goal, String> {
    let candidates: Vec<_> = resources::list(start)
        .into_iter()
        .filter(|resource| has_label(resource, label))
        .map(|key| {
            let attributes = attributes.to_owned();
            Goal::Fact(Fact::OriginalKeyWith { key, attributes })
        })
        .collect();
    if candidates.is_empty() {
        return Err(format!("the starting state has no key labeled \"{label}\""));
    }
    Ok(Goal::AnyOf(candidates))
}

/// Requires everything in the starting state to still exist, except for the resources in
/// `exceptions`, a comma-separated list such as `user intern, key old-key`.
///
/// # Errors
/// Returns a message for the instructor if an exception isn't in the starting state.
pub(super) fn nothing_deleted(start: &World, exceptions: &str) -> Result<Goal, String> {
    let originals = resources::list(start);
    let mut required = originals.clone();
    for exception in exceptions.split(',').map(str::trim) {
        if exception.is_empty() {
            continue;
        }
        if !originals.iter().any(|resource| covers(exception, resource)) {
            return Err(format!(
                "the starting state has no \"{exception}\" (write \"user NAME\", \"key LABEL\", or \
                 \"cluster ID\")"
            ));
        }
        required.retain(|resource| !covers(exception, resource));
    }
    Ok(Goal::AllOf(
        required.into_iter().map(still_exists).collect(),
    ))
}

/// Lists what was deleted between `start` and `solved`, as exceptions for [`nothing_deleted`].
pub(super) fn deletions(start: &World, solved: &World) -> Vec<String> {
    let (kept, deleted): (Vec<_>, Vec<_>) = resources::list(start)
        .into_iter()
        .partition(|resource| resources::exists(solved, resource));

    let mut exceptions: Vec<String> = Vec::new();
    for resource in deleted {
        if exceptions.iter().any(|other| covers(other, &resource)) {
            continue;
        }
        // A key's label won't do if it can't be written in the list, or if it would also allow
        // learners to delete another key.
        let name = resource.name();
        let is_unusable = name.contains([',', '`'])
            || name.contains(char::is_control)
            || name.trim() != name
            || kept.iter().any(|other| covers(&name, other));
        exceptions.push(match key_reference(&resource) {
            Some(reference) if is_unusable => reference,
            _ => name,
        });
    }
    exceptions
}

/// Returns `true` if `exception` names `resource` or the cluster that contains it.
fn covers(exception: &str, resource: &Resource) -> bool {
    exception == resource.name()
        || exception.strip_prefix("cluster ") == Some(&resource.cluster)
        || key_reference(resource).is_some_and(|reference| reference == exception)
}

fn key_reference(resource: &Resource) -> Option<String> {
    match resource.kind {
        ResourceKind::Key { handle, .. } => Some(format!("key {handle:#x}")),
        _ => None,
    }
}

fn has_label(resource: &Resource, wanted: &str) -> bool {
    matches!(&resource.kind, ResourceKind::Key { label, .. } if label == wanted)
}

fn still_exists(resource: Resource) -> Goal {
    Goal::Fact(Fact::StillExists(resource))
}
