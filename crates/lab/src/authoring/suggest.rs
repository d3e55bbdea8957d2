//! Suggests goal conditions for a task by comparing the lab before and after the instructor solves
//! it.

use std::collections::BTreeSet;

use dojo_cluster::{
    hsm::{Service, User, UserType},
    hsm_text::user_type_name,
};

use super::{TaskCriterion, originals, suggest_keys};
use crate::{
    course::{Fact, Quantifier, Scene},
    host::World,
};

/// The maximum number of users or keys to suggest conditions for, so that the list stays readable.
pub(super) const MAX_LISTED: usize = 40;

/// Suggests goal conditions that are true in `solved` but not in `start`.
///
/// Each one is worth a point, so conditions that would reward the same change twice are left out.
/// If there are any, safeguards follow: learners must not add other users, change other
/// passwords, or delete anything that the instructor kept.
pub fn suggest_criteria(start: &World, solved: &World) -> Vec<TaskCriterion> {
    let mut criteria = Vec::new();
    let general = [start, solved].into_iter().flat_map(candidates);
    for criterion in general.chain(suggest_keys::candidates(start, solved)) {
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

    if !criteria.is_empty() {
        let safeguards = safeguards(start, solved, &criteria);
        criteria.extend(safeguards);
    }
    criteria
}

fn safeguards(start: &World, solved: &World, goals: &[TaskCriterion]) -> Vec<TaskCriterion> {
    let (existing, created): (BTreeSet<_>, BTreeSet<_>) = users(solved)
        .map(|user| user.name().to_owned())
        .partition(|name| users(start).any(|user| user.name() == name));

    // Meeting a goal for a user, such as unlocking them, can involve choosing a new password.
    let changed = new_passwords(start, solved);
    let may_change = existing.into_iter().filter(|name| {
        changed.contains(name)
            || has_several_passwords(start, name)
            || goals.iter().any(|goal| goal.values.first() == Some(name))
    });

    let safeguards = [
        (
            "no-new-users",
            "no-other-new-users",
            Vec::from_iter(created),
        ),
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
    safeguards
        .into_iter()
        .map(|(kind, kind_with_exceptions, exceptions)| {
            if exceptions.is_empty() {
                TaskCriterion::new(kind, &[])
            } else {
                TaskCriterion::new(kind_with_exceptions, &[&exceptions.join(", ")])
            }
        })
        // The exceptions are incomplete if there are too many users to read.
        .filter(|criterion| criterion.is_met(start, solved))
        .collect()
}

/// Names the users who were created or given a new password between `start` and `solved`. Passwords
/// aren't captured as goals, because a task often lets learners choose their own.
pub fn new_passwords(start: &World, solved: &World) -> BTreeSet<String> {
    users(solved)
        .filter(|after| {
            !users(start)
                .any(|before| before.name() == after.name() && before.shares_password(after))
        })
        .map(|user| user.name().to_owned())
        .collect()
}

fn has_several_passwords(world: &World, name: &str) -> bool {
    let copies: Vec<_> = users(world).filter(|user| user.name() == name).collect();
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

/// Returns the users on each HSM, except for the appliance user.
///
/// Reads at most [`MAX_LISTED`] + 2 users from each HSM: one extra for the appliance user, and one
/// so that the caller can tell when the limit is exceeded.
fn users(world: &World) -> impl Iterator<Item = &User> {
    world
        .cluster
        .nodes()
        .iter()
        .flat_map(|node| node.hsm().users().iter().take(MAX_LISTED + 2))
        .map(|user| &**user)
        .filter(|user| user.user_type() != UserType::Au)
}

/// Lists possible goal conditions about the cluster and its users in `world`. They aren't
/// necessarily true, so the caller must filter them.
fn candidates(world: &World) -> Vec<TaskCriterion> {
    let mut criteria = vec![TaskCriterion::new("state", &[world.cluster.state().word()])];

    for user in users(world) {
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
