//! Suggests goal conditions for a task by comparing the lab before and after the instructor solves
//! it.

use dojo_cluster::{
    hsm::{Service, User, UserType},
    hsm_text::user_type_name,
};

use super::{TaskCriterion, originals};
use crate::{
    course::{Fact, Quantifier, Scene},
    host::World,
};

/// The maximum number of users or keys to suggest conditions for, so that the list stays readable.
const MAX_LISTED: usize = 40;

/// Suggests goal conditions that are true in `solved` but not in `start`.
///
/// Each one is worth a point, so conditions that would reward the same change twice are left out.
/// If there are any, two safeguards follow: learners must not create extra users, or delete
/// anything that the instructor kept.
pub fn suggest_criteria(start: &World, solved: &World) -> Vec<TaskCriterion> {
    let mut criteria = Vec::new();
    for criterion in [start, solved].into_iter().flat_map(candidates) {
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

    // If the instructor changed an original key, learners must change that same key.
    for criterion in &mut criteria {
        if let Some(pinned) = for_original_key(criterion)
            && pinned.is_met(start, solved)
        {
            *criterion = pinned;
        }
    }

    // Allow the users that the instructor deleted. Each of those already has its own goal.
    let mut names: Vec<_> = users(start).chain(users(solved)).map(User::name).collect();
    names.sort_unstable();
    names.dedup();
    if !criteria.is_empty() && (1..=MAX_LISTED).contains(&names.len()) {
        let criterion = TaskCriterion::new("no-other-users", &[&names.join(", ")]);
        if criterion.is_met(start, solved) {
            criteria.push(criterion);
        }
    }

    if !criteria.is_empty() {
        let deletions = originals::deletions(start, solved);
        criteria.push(if deletions.is_empty() {
            TaskCriterion::new("nothing-deleted", &[])
        } else {
            TaskCriterion::new("nothing-else-deleted", &[&deletions.join(", ")])
        });
    }
    criteria
}

/// Rewrites a `key` condition from [`candidates`] so that only an original key can meet it. Returns
/// `None` for any other kind of condition.
fn for_original_key(criterion: &TaskCriterion) -> Option<TaskCriterion> {
    let attributes = criterion
        .values
        .first()
        .filter(|_| criterion.kind == "key")?;
    let label = attributes.strip_prefix("label=")?;
    Some(match label.split_once(" shared=") {
        Some((label, user)) => TaskCriterion::new("original-key-shared", &[label, user]),
        None => TaskCriterion::new("original-key", &[label, attributes]),
    })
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

/// Lists possible goal conditions about the cluster, users, and keys in `world`. They aren't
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

        let token_keys = hsm.keys().iter().filter(|key| key.is_token());
        for key in token_keys.take(MAX_LISTED) {
            let label = format!("label={}", key.label);
            criteria.push(TaskCriterion::new("key", &[&label]));
            criteria.push(TaskCriterion::new("no-key", &[&label]));
            for name in &key.shared_with {
                criteria.push(TaskCriterion::new(
                    "key",
                    &[&format!("{label} shared={name}")],
                ));
            }
        }
    }
    criteria
}
