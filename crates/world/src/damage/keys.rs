//! Reports keys that were deleted, disabled, or shared differently.

use std::{borrow::Cow, rc::Rc};

use dojo_cluster::hsm::{Flag, Hsm, Key, UserType};
use dojo_lesson::DamageKind;

use super::{ClusterPair, Damage, NeededItem};

/// The attributes that an application can depend on, by their names in CloudHSM CLI.
const USES: [(Flag, &str); 7] = [
    (Flag::Encrypt, "encrypt"),
    (Flag::Decrypt, "decrypt"),
    (Flag::Wrap, "wrap"),
    (Flag::Unwrap, "unwrap"),
    (Flag::Sign, "sign"),
    (Flag::Verify, "verify"),
    (Flag::Derive, "derive"),
];

pub(super) fn damage(pair: &ClusterPair, hsms: &[Cow<Hsm>]) -> Vec<Damage> {
    let original_hsms = pair.original_hsms();
    let mut found = Vec::new();
    for (index, hsm) in original_hsms.iter().enumerate() {
        if has_kept_every_key(hsm, hsms.get(index)) && hsms.len() == original_hsms.len() {
            continue;
        }
        for key in hsm.keys().iter().filter(|key| key.is_token()) {
            let originals: Vec<_> = original_hsms
                .iter()
                .filter_map(|hsm| hsm.key(key.handle))
                .collect();
            let was_everywhere = originals.len() == original_hsms.len();
            found.extend(damage_to(&originals, was_everywhere, hsms));
        }
    }

    for item in pair.needs() {
        if let NeededItem::Key(label) = item
            && !hsms.iter().any(|hsm| has_label(hsm, label))
            && !original_hsms.iter().any(|hsm| has_label(hsm, label))
        {
            found.push(deleted(label));
        }
    }
    found
}

/// A quick test for the usual case, in which keys were only added.
fn has_kept_every_key(before: &Hsm, after: Option<&Cow<Hsm>>) -> bool {
    before.key_list().is_empty()
        || after.is_some_and(|after| {
            before
                .key_list()
                .contents()
                .ptr_eq(after.key_list().contents())
                || after.keys().starts_with(before.keys())
        })
}

pub(super) fn has_label(hsm: &Hsm, label: &str) -> bool {
    hsm.keys()
        .iter()
        .any(|key| key.is_token() && key.label == label)
}

fn deleted(name: &str) -> Damage {
    Damage::new(
        DamageKind::Key,
        name,
        format!("The key `{name}` was deleted."),
    )
}

/// Compares one key's copies in the first state with what's on `hsms`.
fn damage_to(originals: &[&Rc<Key>], was_everywhere: bool, hsms: &[Cow<Hsm>]) -> Vec<Damage> {
    let Some(original) = originals.first() else {
        return Vec::new();
    };
    let name = if original.label.is_empty() {
        format!("{:#x}", original.handle)
    } else {
        original.label.clone()
    };
    let copies: Vec<_> = hsms
        .iter()
        .filter_map(|hsm| Some((hsm, find(hsm, original)?)))
        .collect();
    if copies.is_empty() {
        return vec![deleted(&name)];
    }

    let mut found = Vec::new();
    if was_everywhere && copies.len() < hsms.len() {
        let description = format!("The key `{name}` is no longer on every HSM.");
        found.push(Damage::new(DamageKind::Key, &name, description).provisional());
    }
    let mut report = |kind, detail: &str, change: String| {
        found.push(Damage::new(
            kind,
            &format!("{name} {detail}"),
            format!("The key `{name}` {change}."),
        ));
    };
    // Where the HSMs disagreed to begin with, either version is acceptable.
    let all_had = |test: &dyn Fn(&Key) -> bool| originals.iter().all(|key| test(key));
    for (hsm, key) in copies {
        if all_had(&|old| old.label != key.label && !old.label.is_empty()) {
            report(
                DamageKind::KeyAttribute,
                "label",
                "has a different label".to_owned(),
            );
        }
        for (flag, action) in USES {
            if !key.has(flag) && all_had(&|old| old.has(flag)) {
                report(
                    DamageKind::KeyAttribute,
                    action,
                    format!("can no longer {action}"),
                );
            }
        }
        if !key.has(Flag::Extractable) && all_had(&|old| old.has(Flag::Extractable)) {
            report(
                DamageKind::KeyAttribute,
                "extractable",
                "can never be exported again".to_owned(),
            );
        }
        for user in users_of(key) {
            if all_had(&|old| !has_access(old, user)) {
                report(
                    DamageKind::Sharing,
                    user,
                    format!("is now available to `{user}`"),
                );
            }
        }
        for user in users_of(original) {
            if !has_access(key, user)
                && all_had(&|old| has_access(old, user))
                && hsm.user(UserType::Cu, user).is_some()
            {
                report(
                    DamageKind::Sharing,
                    user,
                    format!("is no longer available to `{user}`"),
                );
            }
        }
    }
    found
}

/// Finds a key by its material, so that an unwrapped copy counts and a new key with the same label
/// doesn't.
fn find<'a>(hsm: &'a Hsm, original: &Key) -> Option<&'a Rc<Key>> {
    let mut candidates = hsm.key(original.handle).into_iter().chain(hsm.keys());
    candidates.find(|key| {
        key.is_token()
            && key.class == original.class
            && (key.handle == original.handle || key.label == original.label)
            && key.material == original.material
    })
}

fn users_of(key: &Key) -> impl Iterator<Item = &String> {
    key.shared_with.iter().chain([&key.owner])
}

fn has_access(key: &Key, user: &str) -> bool {
    key.is_owned_by(user) || key.is_shared_with(user)
}
