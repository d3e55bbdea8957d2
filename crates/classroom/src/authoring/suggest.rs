//! Suggests goal conditions for a task by comparing the lab before and after the instructor solves
//! it.

use std::collections::BTreeSet;

use dojo_cluster::hsm::User;
use dojo_world::World;

use super::{
    TaskCriterion,
    changes::{self, token_keys, users},
    originals, safeguards,
};

/// A safeguard that can be captured, as its condition IDs without and with exceptions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct SafeguardKind(&'static str, &'static str);

impl SafeguardKind {
    const NEW_USERS: Self = Self("no-new-users", "no-other-new-users");
    const PASSWORDS: Self = Self("no-password-changes", "no-other-password-changes");
    const DELETIONS: Self = Self("nothing-deleted", "nothing-else-deleted");
    const SHARES: Self = Self("no-new-shares", "no-other-new-shares");
    const KEY_CHANGES: Self = Self("no-key-changes", "no-other-key-changes");
    const LOCKOUTS: Self = Self("no-lockouts", "no-other-lockouts");
    const HSMS: Self = Self("hsms-kept", "other-hsms-kept");

    pub(super) fn of(criterion: &TaskCriterion) -> Option<Self> {
        [
            Self::NEW_USERS,
            Self::PASSWORDS,
            Self::DELETIONS,
            Self::SHARES,
            Self::KEY_CHANGES,
            Self::LOCKOUTS,
            Self::HSMS,
        ]
        .into_iter()
        .find(|kind| criterion.kind == kind.0 || criterion.kind == kind.1)
    }

    fn allowing(self, exceptions: &[String]) -> TaskCriterion {
        if exceptions.is_empty() {
            TaskCriterion::new(self.0, &[])
        } else {
            TaskCriterion::new(self.1, &[&exceptions.join(", ")])
        }
    }

    /// Builds the safeguard that allows whatever either of `safeguards` does.
    pub(super) fn combine(self, safeguards: [&TaskCriterion; 2]) -> TaskCriterion {
        let lists = safeguards.into_iter().flat_map(|it| &it.values);
        let mut seen = BTreeSet::new();
        let exceptions: Vec<_> = lists
            .flat_map(|list| list.split(", "))
            .filter(|exception| seen.insert(*exception))
            .map(str::to_owned)
            .collect();
        self.allowing(&exceptions)
    }
}

/// Suggests goal conditions that are true in `solved` but not in `start`.
///
/// Each one is worth a point, so conditions that would reward the same change twice are left out.
/// If there are any, safeguards follow: learners must not add other users, change other
/// passwords, change or share other keys, lock out admins, or delete what the instructor kept.
///
/// # Errors
/// Returns a message for the instructor if too many users and keys changed.
pub fn suggest_criteria(start: &World, solved: &World) -> Result<Vec<TaskCriterion>, String> {
    let solved = &*originals::with_starting_cluster(start, solved);
    let changes = changes::list(start, solved)?;
    // These outcomes can come from several changes together. HSMs that have the same passwords also
    // have the same users, so only the first of those two applies.
    let mut outcomes = Vec::new();
    if !solved.cluster.current().nodes().is_empty() {
        outcomes.push(
            ["passwords", "users"]
                .map(|what| TaskCriterion::new("agree", &[what]))
                .into(),
        );
        outcomes.extend(
            ["healthy", "configured", "cli-configured", "certificate"]
                .map(|kind| vec![TaskCriterion::new(kind, &[])]),
        );
    }

    let mut criteria = Vec::new();
    for candidates in changes
        .into_iter()
        .map(|change| change.goals)
        .chain(outcomes)
    {
        if !candidates.iter().any(|goal| criteria.contains(goal)) {
            criteria.extend(
                candidates
                    .into_iter()
                    .find(|goal| is_earned(goal, start, solved)),
            );
        }
    }

    if !criteria.is_empty() {
        let safeguards = safeguards(start, solved, &criteria);
        criteria.extend(safeguards);
    }
    Ok(criteria)
}

/// Describes each change between `start` and `solved` that none of `criteria` gives a point for.
pub fn ungraded_changes(start: &World, solved: &World, criteria: &[TaskCriterion]) -> Vec<String> {
    let solved = &*originals::with_starting_cluster(start, solved);
    let Ok(changes) = changes::list(start, solved) else {
        return vec!["Changed too many users and keys to list".to_owned()];
    };
    let mut seen = BTreeSet::new();
    changes
        .into_iter()
        .filter(|change| {
            !criteria.iter().any(|criterion| {
                change.is_checked_by(criterion) && is_earned(criterion, start, solved)
            })
        })
        .map(|change| change.description)
        .filter(|description| seen.insert(description.clone()))
        .collect()
}

fn is_earned(criterion: &TaskCriterion, start: &World, solved: &World) -> bool {
    criterion.is_met(start, solved) && !criterion.is_met(start, start)
}

fn has_goal(username: &str, goals: &[TaskCriterion]) -> bool {
    goals
        .iter()
        .any(|goal| goal.values.first().is_some_and(|first| first == username))
}

fn safeguards(start: &World, solved: &World, goals: &[TaskCriterion]) -> Vec<TaskCriterion> {
    let original_users = users(start.cluster.current());
    let (created, existing): (Vec<_>, Vec<_>) = users(solved.cluster.current())
        .ids()
        .map(str::to_owned)
        .partition(|name| original_users.get(name).is_empty());

    // Unlocking a user takes a password, and learners might not know the original.
    let changed = new_passwords(start, solved);
    let may_change = existing.into_iter().filter(|name| {
        changed.contains(name)
            || has_several_passwords(original_users.get(name))
            || (safeguards::is_locked_out(start, name) && has_goal(name, goals))
    });

    let mut safeguards = vec![
        (SafeguardKind::NEW_USERS, created),
        (SafeguardKind::PASSWORDS, may_change.collect()),
        (
            SafeguardKind::DELETIONS,
            originals::deletions(start, solved),
        ),
    ];
    if token_keys(solved.cluster.current()).ids().next().is_some() {
        let shares = originals::new_shares(start, solved);
        safeguards.push((SafeguardKind::SHARES, shares));
    }
    if token_keys(start.cluster.current()).ids().next().is_some() {
        safeguards.push((
            SafeguardKind::KEY_CHANGES,
            safeguards::key_changes(start, solved),
        ));
    }
    if !safeguards::unlocked_admins(start).is_empty() {
        safeguards.push((SafeguardKind::LOCKOUTS, safeguards::lockouts(start, solved)));
    }
    let deleted_hsms = safeguards::deleted_hsms(start, solved);
    if deleted_hsms.len() < safeguards::hsm_ids(start).len() {
        safeguards.push((SafeguardKind::HSMS, deleted_hsms));
    }
    safeguards
        .into_iter()
        .map(|(kind, exceptions)| kind.allowing(&exceptions))
        // Never suggest a safeguard that the instructor's own solution breaks.
        .filter(|criterion| criterion.is_met(start, solved))
        .collect()
}

/// Names the users who were created or given a new password between `start` and `solved`.
/// The passwords themselves aren't captured, because a task often lets learners choose them.
pub fn new_passwords(start: &World, solved: &World) -> BTreeSet<String> {
    let solved = &*originals::with_starting_cluster(start, solved);
    let (before, after) = (
        users(start.cluster.current()),
        users(solved.cluster.current()),
    );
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
