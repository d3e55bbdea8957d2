//! Changes to the current cluster's users.

use std::collections::BTreeSet;

use dojo_cluster::{
    hsm::{User, UserType},
    hsm_text::user_type_name,
    service::KMS_USER,
};
use dojo_world::World;

use super::{Change, copies::users};

pub(super) fn changes(start: &World, solved: &World, names: &BTreeSet<&str>) -> Vec<Change> {
    let (originals, current) = (
        users(start.cluster.current()),
        users(solved.cluster.current()),
    );
    let mut changes = Vec::new();
    for &name in names {
        let (before, after) = (originals.get(name), current.get(name));
        let Some(newest) = after.iter().max_by_key(|user| user.id()) else {
            changes.push(Change::new(format!("Deleted the user {name}")).goal("no-user", &[name]));
            continue;
        };

        let user_type = user_type_name(newest.user_type());
        let is_new = before
            .iter()
            .all(|old| old.user_type() != newest.user_type());
        if is_new || originals.is_everywhere(name) != current.is_everywhere(name) {
            let action = if is_new {
                "Created"
            } else {
                "Changed which HSMs have"
            };
            changes.push(
                Change::new(format!("{action} the user {name}")).goal("user", &[name, user_type]),
            );
        } else if differ(before, after, User::id) {
            changes.push(
                Change::new(format!("Created the user {name} again")).goal("agree", &["ids"]),
            );
        }

        let (was_locked, is_locked) = (lock_states(start, name), lock_states(solved, name));
        if was_locked != is_locked {
            changes.push(if is_locked < was_locked {
                Change::new(format!("Unlocked {name}")).goal("unlocked", &[name])
            } else {
                Change::new(format!("Locked out {name}")).goal("locked", &[name])
            });
        }

        let quorum_key = User::quorum_key as fn(&User) -> Option<&_>;
        for (purpose, key) in [("quorum", quorum_key), ("login", User::two_factor)] {
            if differ(before, after, key)
                && before.iter().chain(after).any(|user| key(user).is_some())
            {
                changes.push(
                    Change::new(format!("Changed {name}'s registered {purpose} key"))
                        .goal("registered", &[name, purpose]),
                );
            }
        }

        if !is_new
            && differ(before, after, User::password_digest)
            && !is_rotated_by_kms(solved, newest)
        {
            // Setting a password is how you unlock a user or turn on two-factor authentication, so
            // it isn't worth a second point.
            let mut change = Change::new(format!("Changed {name}'s password"));
            if is_locked < was_locked {
                change = change.goal("unlocked", &[name]);
            }
            if differ(before, after, User::two_factor) {
                change = change.goal("registered", &[name, "login"]);
            }
            if before.iter().any(|copy| !copy.shares_password(before[0])) {
                change = change.goal("agree", &["passwords"]);
            }
            changes.push(
                change
                    .goal("new-password", &[name])
                    .manual_goal(&["password"], name),
            );
        }
    }
    changes
}

/// Returns `true` if one list of copies has a value of `property` that the other doesn't.
fn differ<'a, T: PartialEq>(
    before: &[&'a User],
    after: &[&'a User],
    property: impl Fn(&'a User) -> T,
) -> bool {
    let has_extra = |ours: &[&'a User], theirs: &[&'a User]| {
        ours.iter()
            .any(|user| theirs.iter().all(|other| property(user) != property(other)))
    };
    has_extra(before, after) || has_extra(after, before)
}

/// Returns whether the user is locked out on any HSM, and whether they are on all of them.
fn lock_states(world: &World, name: &str) -> (bool, bool) {
    let hsms = world
        .cluster
        .current()
        .nodes()
        .iter()
        .map(|node| node.hsm());
    let count = hsms
        .filter(|hsm| {
            hsm.users()
                .iter()
                .any(|user| user.name() == name && hsm.is_locked(user))
        })
        .count();
    (
        count > 0,
        count > 0 && count == world.cluster.current().nodes().len(),
    )
}

/// AWS KMS sets its user's password whenever it connects.
fn is_rotated_by_kms(world: &World, user: &User) -> bool {
    user.is(UserType::Cu, KMS_USER)
        && world
            .account()
            .is_some_and(|account| account.key_stores.iter().any(|store| store.is_connected()))
}
