//! Checks what each key allows, and whether its algorithm and label can be relied on.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::{
    hsm::{Class, Flag},
    service::KMS_USER,
};
use dojo_lesson::ReviewStatus;

use super::{Otherwise, list, listed_hsm_count, nothing_to_check, pass};
use crate::review::{
    evidence::{Export, Inquiry, Key},
    issue::Issue,
    problems::Problem,
};

/// NIST SP 800-131A disallows signing and key transport with a shorter modulus.
const RSA_BITS_MIN: usize = 2_048;

/// NIST SP 800-131A disallows generating an HMAC with a shorter key.
const HMAC_BITS_MIN: usize = 112;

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
    // AWS KMS chooses its own keys' attributes and labels, and no one else may change them.
    let is_for_kms = |key: &Key| key.owner.eq_ignore_ascii_case(KMS_USER);
    let mut picked = pick(keys);
    let has_exception = picked.extract_if(.., |key| is_for_kms(key)).count() > 0;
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
    let exception = if has_exception {
        ", apart from AWS KMS's own keys"
    } else {
        ""
    };
    pass(format!("{}{exception}", wording.pass))
}

fn each(is_affected: fn(&Key) -> bool) -> impl FnOnce(&[Key]) -> Vec<&Key> {
    move |keys| keys.iter().filter(|key| is_affected(key)).collect()
}

pub(super) fn export(inquiry: &Inquiry) -> Option<Otherwise> {
    let settings = inquiry.description().one()?.settings.as_ref();
    let wording = Wording {
        one: "can be exported with any wrapping key",
        many: "can be exported with any wrapping key",
        risk: "Anyone with the owner's password can copy such a key out of the HSMs, unless the \
               key's quorum stops them. Keys are extractable by default.",
        fix: if settings.is_some_and(|it| it.hsm_type == "hsm1.medium") {
            "Set each key's `wrap-with-trusted` attribute. If something needs to export the key, \
             first have an admin mark its wrapping key as trusted. You can't undo this, and it \
             doesn't recall an earlier export. On `hsm1.medium`, you can't turn off `extractable`."
        } else {
            "Find out whether anything needs to export each key, such as a migration or a backup \
             outside AWS. If so, have an admin mark one wrapping key as trusted, and set the \
             key's `wrap-with-trusted` attribute. If not, turn off its `extractable` attribute. \
             You can't undo either change, and neither recalls an earlier export."
        },
        pass: "No secret or private token key can be exported with an untrusted wrapping key",
    };
    let is_exposed = |key: &Key| key.export() == Export::WithAnyKey;
    check(inquiry, each(is_exposed), &wording)
}

pub(super) fn purpose(inquiry: &Inquiry) -> Option<Otherwise> {
    let wording = Wording {
        one: "can both wrap and decrypt",
        many: "can both wrap and decrypt",
        risk: "A user who wraps an extractable key with such a key can then decrypt the result, \
               and read the wrapped key's value. An RSA pair wraps with its public key, and \
               decrypts with its private key.",
        fix: "Give each key one purpose. Find out which one your applications use, generate a \
              separate key for the other, and then turn off `wrap` or `decrypt`.",
        pass: "No token key or key pair can both wrap and decrypt",
    };
    check(
        inquiry,
        |keys| wrapping_and_decrypting(inquiry, keys),
        &wording,
    )
}

/// Picks each secret key that does both, and each RSA private key whose public key wraps.
fn wrapping_and_decrypting<'k>(inquiry: &Inquiry, keys: &'k [Key]) -> Vec<&'k Key> {
    let wraps = |key: &&Key| key.class == Class::Public && key.has(Flag::Wrap);
    let pairs: BTreeMap<_, _> = match keys.iter().find(wraps) {
        Some(_) => (inquiry
            .rsa_pairs()
            .all()
            .iter()
            .map(|it| (it.reference, &it.pair)))
        .collect(),
        None => BTreeMap::new(),
    };
    let pair_of = |key: &Key| pairs.get(&key.reference);
    let wrapping: BTreeSet<_> = keys.iter().filter(wraps).filter_map(pair_of).collect();
    let can_wrap = |key: &Key| match key.class {
        Class::Secret => key.has(Flag::Wrap),
        Class::Private => pair_of(key).is_some_and(|pair| wrapping.contains(pair)),
        Class::Public => false,
    };
    (keys
        .iter()
        .filter(|key| key.has(Flag::Decrypt) && can_wrap(key)))
    .collect()
}

pub(super) fn algorithms(inquiry: &Inquiry) -> Option<Otherwise> {
    let wording = Wording {
        one: "uses an algorithm that NIST has retired",
        many: "use algorithms that NIST has retired",
        risk: "NIST no longer allows Triple DES, RSA with fewer than 2,048 bits, or HMAC with a key \
               of fewer than 112 bits to protect new data.",
        fix: "Move to AES or a longer key. Keep each old key until nothing needs it to decrypt or \
              verify.",
        pass: "No token key is Triple DES, RSA under 2,048 bits, or an HMAC key under 112 bits",
    };
    let is_retired = |key: &Key| match key.algorithm {
        Algorithm::Des3 => true,
        Algorithm::Rsa => (1..RSA_BITS_MIN).contains(&key.bits),
        Algorithm::GenericSecret => key.has(Flag::Sign) && (1..HMAC_BITS_MIN).contains(&key.bits),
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
        pass: "No user can see two token keys that have the same label and class",
    };
    check(inquiry, ambiguous, &wording)
}

/// A search finds every public key, but only the other keys that the user owns or shares.
fn ambiguous(keys: &[Key]) -> Vec<&Key> {
    let mut matches = BTreeMap::<_, BTreeSet<_>>::new();
    for key in keys.iter().filter(|key| !key.label.is_empty()) {
        for user in key.shared_with.iter().chain([&key.owner]) {
            let user = (key.class != Class::Public).then(|| user.to_ascii_lowercase());
            let search = (&key.label, key.class as u8, user);
            matches.entry(search).or_default().insert(key.reference);
        }
    }
    let found = matches.into_values().filter(|found| found.len() > 1);
    let references: BTreeSet<_> = found.flatten().collect();
    (keys.iter().filter(|it| references.contains(&it.reference))).collect()
}
