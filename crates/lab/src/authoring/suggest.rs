//! Suggests goal conditions for a task by comparing the lab before and after the instructor solves
//! it.

use std::collections::BTreeSet;

use dojo_cluster::{
    hsm::{Service, User},
    hsm_text::user_type_name,
};

use super::{
    TaskCriterion,
    changes::{token_keys, users},
    originals, suggest_keys,
};
use crate::{
    course::{Fact, Quantifier, Scene},
    host::World,
};

/// The most users and keys that a solution can change. This keeps the list of goals readable.
const MAX_CHANGES: usize = 100;

/// Suggests goal conditions that are true in `solved` but not in `start`.
///
/// Each one is worth a point, so conditions that would reward the same change twice are left out.
/// If there are any, safeguards follow: learners must not add other users, change other
/// passwords, share other keys, or delete anything that the instructor kept.
///
/// # Errors
/// Returns a message for the instructor if too many users and keys changed.
pub fn suggest_criteria(start: &World, solved: &World) -> Result<Vec<TaskCriterion>, String> {
    let changed_users = users(start).changed_in(&users(solved));
    let changed_keys = token_keys(start).changed_in(&token_keys(solved));
    let change_count = changed_users.len() + changed_keys.len();
    if change_count > MAX_CHANGES {
        return Err(format!(
            "Your solution changes {change_count} users and keys, but goals can be captured for \
             at most {MAX_CHANGES}. Make fewer changes, or add conditions from the list."
        ));
    }

    let mut criteria = Vec::new();
    let general = [start, solved]
        .into_iter()
        .flat_map(|world| candidates(world, &changed_users));
    for criterion in general.chain(suggest_keys::candidates(start, solved, &changed_keys)) {
        if !criteria.contains(&criterion)
            && criterion.is_met(start, solved)
            && !criterion.is_met(start, start)
        {
            criteria.push(criterion);
        }
    }

    // Creating a user also makes their `unlocked` condition true, but the `user` condition already
    // covers that case. Keep `unlocked` only for users who were locked out in `start`.
    criteria.retain(|criterion| {
        criterion.kind != "unlocked" || is_locked_out(start, &criterion.values[0])
    });

    // HSMs that have the same passwords also have the same users.
    if criteria.contains(&TaskCriterion::new("agree", &["passwords"])) {
        criteria.retain(|criterion| *criterion != TaskCriterion::new("agree", &["users"]));
    }

    let password_goals = password_goals(start, solved, &criteria);
    criteria.extend(password_goals);

    if !criteria.is_empty() {
        let safeguards = safeguards(start, solved, &criteria);
        criteria.extend(safeguards);
    }
    Ok(criteria)
}

/// Returns a goal for each password that the instructor changed, unless the change is already part
/// of one of `goals`, such as unlocking the user or making their passwords match.
fn password_goals(start: &World, solved: &World, goals: &[TaskCriterion]) -> Vec<TaskCriterion> {
    let original_users = users(start);
    new_passwords(start, solved)
        .iter()
        .filter(|name| !has_goal(name, goals) && !has_several_passwords(original_users.get(name)))
        .map(|name| TaskCriterion::new("new-password", &[name]))
        .filter(|criterion| criterion.is_met(start, solved))
        .collect()
}

fn has_goal(username: &str, goals: &[TaskCriterion]) -> bool {
    goals
        .iter()
        .any(|goal| goal.values.first().is_some_and(|first| first == username))
}

fn safeguards(start: &World, solved: &World, goals: &[TaskCriterion]) -> Vec<TaskCriterion> {
    let original_users = users(start);
    let (created, existing): (Vec<_>, Vec<_>) = users(solved)
        .ids()
        .map(str::to_owned)
        .partition(|name| original_users.get(name).is_empty());

    // Meeting a goal for a user, such as unlocking them, can involve choosing a new password.
    let changed = new_passwords(start, solved);
    let may_change = existing.into_iter().filter(|name| {
        changed.contains(name)
            || has_several_passwords(original_users.get(name))
            || has_goal(name, goals)
    });

    let mut safeguards = vec![
        ("no-new-users", "no-other-new-users", created),
        (
            "no-password-changes",
            "no-other-password-changes",
            may_change.collect(),
        ),
        (
            "nothing-deleted",
            "nothing-else-deleted",
            originals::deletions(start, solved),
        ),
    ];
    if token_keys(solved).ids().next().is_some() {
        let shares = originals::new_shares(start, solved);
        safeguards.push(("no-new-shares", "no-other-new-shares", shares));
    }
    safeguards
        .into_iter()
        .map(|(kind, kind_with_exceptions, exceptions)| {
            if exceptions.is_empty() {
                TaskCriterion::new(kind, &[])
            } else {
                TaskCriterion::new(kind_with_exceptions, &[&exceptions.join(", ")])
            }
        })
        // Never suggest a safeguard that the instructor's own solution breaks.
        .filter(|criterion| criterion.is_met(start, solved))
        .collect()
}

/// Names the users who were created or given a new password between `start` and `solved`.
/// The passwords themselves aren't captured, because a task often lets learners choose them.
pub fn new_passwords(start: &World, solved: &World) -> BTreeSet<String> {
    let (before, after) = (users(start), users(solved));
    let has_new_password = |user: &&User| {
        let originals = before.get(user.name());
        !originals.iter().any(|old| old.shares_password(user))
    };
    after
        .ids()
        .filter(|name| after.get(name).iter().any(has_new_password))
        .map(str::to_owned)
        .collect()
}

fn has_several_passwords(copies: &[&User]) -> bool {
    copies
        .windows(2)
        .any(|pair| !pair[0].shares_password(pair[1]))
}

fn is_locked_out(world: &World, name: &str) -> bool {
    let fact = Fact::LockedOut {
        name: name.to_owned(),
        on: Quantifier::Somewhere,
    };
    fact.is_true(&Scene {
        world,
        session: None,
    })
}

/// Lists possible goal conditions about the cluster in `world` and the users in `names`. They
/// aren't necessarily true, so the caller must filter them.
fn candidates(world: &World, names: &BTreeSet<&str>) -> Vec<TaskCriterion> {
    let mut criteria = vec![TaskCriterion::new("state", &[world.cluster.state().word()])];

    let users = users(world);
    for user in names.iter().flat_map(|name| users.get(name)) {
        let name = user.name();
        criteria.push(TaskCriterion::new(
            "user",
            &[name, user_type_name(user.user_type())],
        ));
        for kind in ["no-user", "unlocked", "locked"] {
            criteria.push(TaskCriterion::new(kind, &[name]));
        }
        for purpose in ["quorum", "login"] {
            criteria.push(TaskCriterion::new("registered", &[name, purpose]));
        }
    }

    for comparison in ["users", "passwords"] {
        criteria.push(TaskCriterion::new("agree", &[comparison]));
    }
    for kind in ["healthy", "configured", "cli-configured", "certificate"] {
        criteria.push(TaskCriterion::new(kind, &[]));
    }

    for node in world.cluster.nodes() {
        let hsm = node.hsm();
        for service in Service::ALL {
            let number = service.number().to_string();
            let minimum = hsm.m_value(service).to_string();
            criteria.push(TaskCriterion::new("m-value", &[&number, &minimum]));
        }
    }
    criteria
}
