//! Reports users who were deleted or locked out, and clusters that no one can manage.

use std::{borrow::Cow, collections::BTreeMap};

use dojo_cluster::{
    hsm::{Hsm, User, UserType},
    service::KMS_USER,
};
use dojo_lesson::DamageKind;

use super::{ClusterPair, Damage, NeededItem};

/// Each user's copies across the HSMs, by lowercase name and whether they're an admin. An admin and
/// a crypto user can have the same name.
type Copies<'a> = BTreeMap<(String, bool), Vec<(&'a Hsm, &'a User)>>;

pub(super) fn damage(pair: &ClusterPair, hsms: &[Cow<Hsm>]) -> Vec<Damage> {
    let original_hsms = pair.original_hsms();
    let before = copies(&original_hsms);
    let after = copies(&hsms.iter().map(AsRef::as_ref).collect::<Vec<_>>());

    let mut found = Vec::new();
    let needed = needed_users(pair, &before, &after, &mut found);
    let access = admin_access(&after);
    let original_access = if before.is_empty() {
        Access::EveryHsm
    } else {
        admin_access(&before)
    };
    if access < original_access {
        let description = if access == Access::Nowhere {
            "No admin can log in. Unless one is still logged in, no one can fix that, not even AWS."
        } else {
            "Every admin is locked out of at least one HSM, so no one can manage the whole cluster."
        };
        found.push(Damage::new(
            DamageKind::LastAdmin,
            pair.subject(),
            description,
        ));
    }

    for (identity, originals) in &before {
        let name = originals[0].1.name();
        let Some(current) = after.get(identity) else {
            found.push(deleted(name));
            continue;
        };
        let is_kept = current.iter().any(|(_, user)| {
            originals
                .iter()
                .any(|(_, original)| is_equivalent(original, user))
        });
        if !is_kept {
            let description = format!(
                "The user `{name}` was deleted, and the new one has different credentials."
            );
            found.push(Damage::new(DamageKind::User, name, description));
        } else if originals.len() == original_hsms.len() && current.len() < hsms.len() {
            let description = format!("The user `{name}` is no longer on every HSM.");
            found.push(Damage::new(DamageKind::User, name, description).provisional());
        } else if has_lost_password(originals, current) {
            let description = format!(
                "`{name}` has a new password, so applications that use the old one can't log in."
            );
            found.push(Damage::new(DamageKind::Password, name, description));
        }
    }

    for (identity @ (name, is_admin), current) in &after {
        let is_protected = match before.get(identity) {
            Some(originals) => !is_locked(originals),
            None => needed.contains(name) || (*is_admin && before.is_empty()),
        };
        if is_protected && is_locked(current) {
            let name = current[0].1.name();
            found.push(Damage::new(
                DamageKind::Lockout,
                name,
                format!("The user `{name}` is locked out."),
            ));
        }
    }
    found
}

/// Lists the lowercase names of the users whom goals depend on, and reports any who are missing.
fn needed_users(
    pair: &ClusterPair,
    before: &Copies,
    after: &Copies,
    found: &mut Vec<Damage>,
) -> Vec<String> {
    let exists = |name: &str| {
        let mut users = before.keys().chain(after.keys());
        users.any(|(other, _)| other.eq_ignore_ascii_case(name))
    };
    let mut needed = Vec::new();
    let mut second_admin = None;
    for item in pair.needs() {
        match item {
            NeededItem::User(name) if !exists(name) => {
                found.push(deleted(&name.to_ascii_lowercase()));
            }
            NeededItem::User(name) | NeededItem::PracticeUser(name) => {
                needed.push(name.to_ascii_lowercase());
            }
            NeededItem::SecondAdmin(name) => second_admin = Some(name.to_ascii_lowercase()),
            _ => {}
        }
    }

    let Some(name) = second_admin else {
        return needed;
    };
    let mut candidates = after
        .keys()
        .filter(|(other, is_admin)| *is_admin && other != "admin")
        .map(|(other, _)| other);
    if candidates.clone().any(|other| *other == name) {
        needed.push(name);
    } else if let Some(replacement) = candidates.next() {
        needed.push(replacement.clone());
    } else {
        let description = format!("The user `{name}` was deleted, so there's no second admin.");
        found.push(Damage::new(DamageKind::User, &name, description).provisional());
    }
    needed
}

fn deleted(name: &str) -> Damage {
    Damage::new(
        DamageKind::User,
        name,
        format!("The user `{name}` was deleted."),
    )
}

fn copies<'a>(hsms: &[&'a Hsm]) -> Copies<'a> {
    let mut copies = Copies::new();
    for &hsm in hsms {
        for user in hsm.users() {
            if user.user_type() != UserType::Au {
                let identity = (
                    user.name().to_ascii_lowercase(),
                    user.user_type() != UserType::Cu,
                );
                copies.entry(identity).or_default().push((hsm, user));
            }
        }
    }
    copies
}

/// Returns `true` if `user` is the original, or was created again with the same credentials. HSMs
/// never reuse an ID. Any keys that were lost along with the original are reported separately.
fn is_equivalent(original: &User, user: &User) -> bool {
    original.id() == user.id()
        || (original.shares_password(user)
            && original.quorum_key() == user.quorum_key()
            && original.two_factor() == user.two_factor())
}

fn is_locked(copies: &[(&Hsm, &User)]) -> bool {
    copies.iter().any(|(hsm, user)| hsm.is_locked(user))
}

/// Returns `true` if a crypto user's password worked on every HSM, and no longer does. AWS KMS
/// manages its own user's password.
fn has_lost_password(originals: &[(&Hsm, &User)], current: &[(&Hsm, &User)]) -> bool {
    let original = originals[0].1;
    let all_match = |copies: &[(&Hsm, &User)]| {
        copies
            .iter()
            .all(|(_, user)| user.shares_password(original))
    };
    original.user_type() == UserType::Cu
        && original.name() != KMS_USER
        && !is_locked(originals)
        && all_match(originals)
        && !all_match(current)
}

/// Where an admin isn't locked out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Access {
    Nowhere,
    SomeHsms,
    EveryHsm,
}

/// Returns the best access that any one admin has.
fn admin_access(users: &Copies) -> Access {
    users
        .iter()
        .filter(|((_, is_admin), _)| *is_admin)
        .map(|(_, copies)| {
            if !is_locked(copies) {
                Access::EveryHsm
            } else if copies.iter().all(|(hsm, user)| hsm.is_locked(user)) {
                Access::Nowhere
            } else {
                Access::SomeHsms
            }
        })
        .max()
        .unwrap_or(Access::Nowhere)
}
