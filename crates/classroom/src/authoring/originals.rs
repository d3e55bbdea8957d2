//! Builds the goal conditions that refer to the users, keys, and clusters in a task's starting
//! state, so that deleting one and creating a replacement doesn't meet the goal.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use dojo_cluster::hsm::{Hsm, Key, is_valid_user_name};
use dojo_lesson::{Comparison, Fact, Goal, Resource, ResourceKind};
use dojo_world::{World, resources};

/// Returns a snapshot of `later` that has the same current cluster as `start`, so that the two can
/// be compared. If that cluster no longer has HSMs, this returns `later` as it is.
pub(super) fn with_starting_cluster<'a>(start: &World, later: &'a World) -> Cow<'a, World> {
    let id = start.cluster.current().id();
    let mut snapshot = Cow::Borrowed(later);
    if later.cluster.current().id() != id && later.cluster_with_hsms(id).is_some() {
        snapshot.to_mut().cluster.select_id(id);
    }
    snapshot
}

/// Requires the user called `name` to be the original. If the starting state has no such user, the
/// goal is always met.
pub(super) fn same_user(start: &World, name: &str) -> Goal {
    let is_match = |resource: &Resource| {
        resource.cluster == start.cluster.current().id()
            && matches!(&resource.kind, ResourceKind::User { name: other, .. }
                if other.eq_ignore_ascii_case(name))
    };
    let originals = resources::list(start).into_iter().filter(is_match);
    Goal::AllOf(originals.map(still_exists).collect())
}

/// Ties a goal to the cluster that the task starts with, so that using a second cluster neither
/// meets the goal nor hides a broken safeguard.
pub(super) fn in_same_cluster(start: &World, goal: Goal) -> Goal {
    let each = |goals: Vec<Goal>| {
        goals
            .into_iter()
            .map(|goal| in_same_cluster(start, goal))
            .collect()
    };
    match goal {
        _ if start.cluster.current().nodes().is_empty() => goal,
        Goal::AllOf(goals) => Goal::AllOf(each(goals)),
        Goal::AnyOf(goals) => Goal::AnyOf(each(goals)),
        Goal::NoneOf(goals) => Goal::NoneOf(each(goals)),
        // A resource names its own cluster, and passing the review can take a new one.
        Goal::Fact(
            Fact::StillExists(_)
            | Fact::OriginalKeyWith { .. }
            | Fact::KeyUnchanged { .. }
            | Fact::ProductionReady,
        )
        | Goal::Event(_)
        | Goal::WithMessage(..) => goal,
        Goal::Fact(fact) => Goal::Fact(Fact::InCluster(
            start.cluster.current().id().to_owned(),
            Box::new(fact),
        )),
    }
}

/// Requires every user to be in the starting state or in `allowed`.
pub(super) fn no_new_users(start: &World, mut allowed: Vec<String>) -> Goal {
    let hsms = start
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm());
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
    Goal::AllOf(unchanged_passwords(start, exempt).map(Goal::Fact).collect())
}

fn unchanged_passwords(start: &World, exempt: &[String]) -> impl Iterator<Item = Fact> {
    let mut users: BTreeMap<&str, BTreeSet<_>> = BTreeMap::new();
    let hsms = start
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm());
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
    users
        .into_iter()
        .map(|(name, originals)| Fact::PasswordUnchanged {
            name: name.to_owned(),
            originals: originals.into_iter().collect(),
        })
}

/// Requires the user called `name` to be the original, with the same new password on every HSM.
pub(super) fn new_password(start: &World, name: &str) -> Goal {
    let is_for_user = |fact: &Fact| match fact {
        Fact::PasswordUnchanged { name: other, .. } => other.eq_ignore_ascii_case(name),
        _ => false,
    };
    let unchanged = unchanged_passwords(start, &[])
        .filter(is_for_user)
        .map(Goal::Fact);
    Goal::AllOf(vec![
        same_user(start, name),
        Goal::NoneOf(vec![Goal::AllOf(unchanged.collect())]),
        Goal::Fact(Fact::HsmsInSync {
            comparison: Comparison::Passwords,
            name: Some(name.to_owned()),
        }),
    ])
}

/// Requires the original keys that `name` identifies to be deleted. It can be a label, or a key
/// reference such as `0x1c`.
///
/// # Errors
/// Returns a message for the instructor if the starting state has no such key.
pub(super) fn key_deleted(start: &World, name: &str) -> Result<Goal, String> {
    let mut keys = resources::list(start);
    keys.retain(|resource| covers(&format!("key {name}"), resource));
    if keys.is_empty() {
        return Err(format!("the starting state has no key labeled \"{name}\""));
    }
    Ok(Goal::NoneOf(keys.into_iter().map(still_exists).collect()))
}

/// Requires keys to be shared only as they were in the starting state, or as listed in
/// `exceptions`, such as `orders with bob, invoices with carol`.
///
/// # Errors
/// Returns a message for the instructor if `exceptions` isn't in that form.
pub(super) fn no_other_shares(start: &World, exceptions: &str) -> Result<Goal, String> {
    let mut allowed = Vec::new();
    let mut item = String::new();
    // A label can contain a comma, so an item ends only at a comma that follows a username.
    for part in exceptions.split_inclusive(',') {
        item += part;
        if let Some((label, user)) = item.trim_end_matches(',').rsplit_once(" with ")
            && is_valid_user_name(user.trim())
        {
            allowed.push((label.trim().to_owned(), user.trim().to_owned()));
            item.clear();
        }
    }
    if !item.trim().is_empty() {
        return Err(format!(
            "\"{}\" isn't in the form \"LABEL with USER\"",
            item.trim()
        ));
    }
    let originals = original_shares(start).into_iter().collect();
    Ok(Goal::Fact(Fact::NoOtherShares { originals, allowed }))
}

/// Lists the keys that were shared between `start` and `solved`, as exceptions for
/// [`no_other_shares`].
pub(super) fn new_shares(start: &World, solved: &World) -> Vec<String> {
    let originals = original_shares(start);
    let added: BTreeSet<_> = resources::shares(solved.cluster.current())
        .filter(|(key, user)| !originals.contains(&(key.handle, (*user).to_owned())))
        .map(|(key, user)| format!("{} with {user}", key.label))
        .collect();
    added.into_iter().collect()
}

fn original_shares(start: &World) -> BTreeSet<(u32, String)> {
    resources::shares(start.cluster.current())
        .map(|(key, user)| (key.handle, user.to_owned()))
        .collect()
}

/// Requires one of the original keys labeled `label` to have `attributes` on every HSM. A key
/// reference such as `0x1c` also works.
///
/// # Errors
/// Returns a message for the instructor if the starting state has no key with that label.
pub(super) fn same_key_with(start: &World, label: &str, attributes: &str) -> Result<Goal, String> {
    let candidates: Vec<_> = resources::list(start)
        .into_iter()
        .filter(|resource| covers(&format!("key {label}"), resource))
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
        let is_unusable = !fits_in_list(&name) || kept.iter().any(|other| covers(&name, other));
        exceptions.push(match key_reference(&resource) {
            Some(reference) if is_unusable => reference,
            _ => name,
        });
    }
    exceptions
}

/// Identifies one of `hsm`'s keys by its label, or by its reference if the label is ambiguous or
/// can't be written in a list.
pub(super) fn key_name(hsm: &Hsm, key: &Key) -> String {
    let label = &key.label;
    let is_shared = hsm
        .keys()
        .iter()
        .any(|other| other.label == *label && other.handle != key.handle);
    if label.is_empty() || is_shared || !fits_in_list(label) {
        format!("{:#x}", key.handle)
    } else {
        label.clone()
    }
}

fn fits_in_list(name: &str) -> bool {
    !name.contains([',', '`']) && !name.contains(char::is_control) && name.trim() == name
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

fn still_exists(resource: Resource) -> Goal {
    Goal::Fact(Fact::StillExists(resource))
}
