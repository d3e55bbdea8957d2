//! Suggests goal conditions for a task by comparing the lab before and after the instructor solves
//! it.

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
/// If there are any, two safeguards follow: learners must not create extra users, or delete
/// anything that the instructor kept.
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
        criteria.extend(safeguards(start, solved));
    }
    criteria
}

fn safeguards(start: &World, solved: &World) -> Vec<TaskCriterion> {
    let mut created: Vec<_> = users(solved).map(User::name).collect();
    created.retain(|name| users(start).all(|user| user.name() != *name));
    created.sort_unstable();
    created.dedup();
    let users = if created.is_empty() {
        TaskCriterion::new("no-new-users", &[])
    } else {
        TaskCriterion::new("no-other-new-users", &[&created.join(", ")])
    };

    let deleted = originals::deletions(start, solved);
    let deletions = if deleted.is_empty() {
        TaskCriterion::new("nothing-deleted", &[])
    } else {
        TaskCriterion::new("nothing-else-deleted", &[&deleted.join(", ")])
    };

    // The list of created users is incomplete if there are too many users to read.
    [users, deletions]
        .into_iter()
        .filter(|criterion| criterion.is_met(start, solved))
        .collect()
}

/// Names the users whose passwords differ between `start` and `solved`. These changes can't be
/// captured as goals, because the lab stores only password hashes.
pub fn changed_passwords(start: &World, solved: &World) -> Vec<String> {
    let mut names = Vec::new();
    for before in users(start) {
        let name = before.name().to_owned();
        let is_changed = users(solved)
            .any(|after| after.name() == before.name() && !after.shares_password(before));
        if is_changed && !names.contains(&name) {
            names.push(name);
        }
    }
    names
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
