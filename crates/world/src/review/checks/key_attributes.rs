//! Checks what each key allows, and whether its algorithm and label can be relied on.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::hsm::{Class, Flag};
use dojo_lesson::ReviewStatus;

use super::{Otherwise, list, listed_hsm_count, nothing_to_check, pass};
use crate::review::{
    evidence::{Export, Inquiry, Key},
    issue::Issue,
    problems::Problem,
};

/// NIST SP 800-131A disallows signing and key transport with a shorter modulus.
const RSA_BITS_MIN: usize = 2_048;

/// What one check says about the keys that it picks.
struct Wording {
    /// Follows "A key", or a key's label.
    one: &'static str,
    /// Follows the number of keys.
    many: &'static str,
    risk: &'static str,
    fix: &'static str,
    pass: &'static str,
}

fn check(
    inquiry: &Inquiry,
    pick: impl FnOnce(&[Key]) -> Vec<&Key>,
    wording: &Wording,
) -> Option<Otherwise> {
    let keys = match listed_hsm_count(inquiry)? {
        0 => &[],
        _ => inquiry.keys().all(),
    };
    if keys.is_empty() {
        return nothing_to_check("There are no keys to check");
    }
    let picked = pick(keys);
    if !picked.is_empty() {
        let problem = |key: &&Key| {
            let title = format!("The key {} {}", key.mention(), wording.one);
            Problem::new(ReviewStatus::Warning, &key.reference.to_string(), title)
        };
        let mut counts = BTreeMap::<_, usize>::new();
        for key in &picked {
            *counts.entry(key.mention()).or_default() += 1;
        }
        let mentions = list(picked.iter().filter_map(|key| {
            Some(match counts.remove_entry(&key.mention())? {
                (mention, 1) => mention,
                (mention, count) => format!("{mention} ({count} keys)"),
            })
        }));
        let one = format!("A key {}", wording.one);
        let many = format!("keys {}", wording.many);
        inquiry.report(Issue {
            keys: picked.iter().map(|key| key.reference).collect(),
            ..Issue::counting(picked.iter().map(problem).collect(), &one, &many)
                .risk(format!("{} This affects {mentions}.", wording.risk))
                .fix(wording.fix)
        });
    }
    pass(wording.pass)
}

fn each(is_affected: fn(&Key) -> bool) -> impl FnOnce(&[Key]) -> Vec<&Key> {
    move |keys| keys.iter().filter(|key| is_affected(key)).collect()
}

pub(super) fn export(inquiry: &Inquiry) -> Option<Otherwise> {
    let wording = Wording {
        one: "can be exported with any wrapping key",
        many: "can be exported with any wrapping key",
        risk: "Anyone with the owner's password can copy such a key out of the HSMs, unless the \
               key's quorum stops them. Keys are extractable by default.",
        fix: "Find out whether anything needs to export each key, such as a migration or a backup \
              outside AWS. If so, have an admin mark one wrapping key as trusted, and set the \
              key's `wrap-with-trusted` attribute. If not, turn off its `extractable` attribute. \
              You can't undo either change, and neither recalls an earlier export.",
        pass: "No secret or private key can be exported with an untrusted wrapping key",
    };
    let is_exposed = |key: &Key| key.export() == Export::WithAnyKey;
    check(inquiry, each(is_exposed), &wording)
}

pub(super) fn purpose(inquiry: &Inquiry) -> Option<Otherwise> {
    let wording = Wording {
        one: "can both wrap and decrypt",
        many: "can both wrap and decrypt",
        risk: "A user who wraps an extractable key with such a key can then decrypt the result, \
               and read the wrapped key's value.",
        fix: "Give each key one purpose. Find out which one your applications use, generate a \
              separate key for the other, and then turn off `wrap` or `decrypt`.",
        pass: "No key can both wrap and decrypt",
    };
    let does_both =
        |key: &Key| key.class == Class::Secret && key.has(Flag::Wrap) && key.has(Flag::Decrypt);
    check(inquiry, each(does_both), &wording)
}

pub(super) fn algorithms(inquiry: &Inquiry) -> Option<Otherwise> {
    let wording = Wording {
        one: "uses an algorithm that NIST has retired",
        many: "use algorithms that NIST has retired",
        risk: "NIST no longer allows Triple DES, or RSA with fewer than 2,048 bits, to protect new \
               data.",
        fix: "Move to AES or a larger key pair. Keep each old key until nothing needs it to \
              decrypt or verify.",
        pass: "No key is Triple DES, or RSA with fewer than 2,048 bits",
    };
    let is_retired = |key: &Key| match key.algorithm {
        Algorithm::Des3 => true,
        Algorithm::Rsa => (1..RSA_BITS_MIN).contains(&key.bits),
        _ => false,
    };
    check(inquiry, each(is_retired), &wording)
}

pub(super) fn labels(inquiry: &Inquiry) -> Option<Otherwise> {
    let wording = Wording {
        one: "shares its label with another of its class",
        many: "share a label with another key of their class",
        risk: "An application that looks a key up by that label finds several, so it can fail or \
               use the wrong one.",
        fix: "Find out which key each application uses, and then give the others new labels. \
              Select a key by its `key-reference` when you change it.",
        pass: "No user can see two keys that have the same label and class",
    };
    check(inquiry, ambiguous, &wording)
}

/// A search finds only the keys that the user owns or shares, so other users' labels don't count.
fn ambiguous(keys: &[Key]) -> Vec<&Key> {
    let mut matches = BTreeMap::<_, BTreeSet<_>>::new();
    for key in keys.iter().filter(|key| !key.label.is_empty()) {
        for user in key.shared_with.iter().chain([&key.owner]) {
            let search = (&key.label, key.class as u8, user.to_ascii_lowercase());
            matches.entry(search).or_default().insert(key.reference);
        }
    }
    let found = matches.into_values().filter(|found| found.len() > 1);
    let references: BTreeSet<_> = found.flatten().collect();
    (keys.iter().filter(|it| references.contains(&it.reference))).collect()
}
