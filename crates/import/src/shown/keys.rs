//! What the key lists show.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::{hsm::Class, service::KMS_USER};
use dojo_world::review::{
    evidence::{Gap, Half, Key, KeyQuorum, Part, Required, UnevenKey},
    list_names,
};

use super::{
    contents::{everywhere_if, from_cli},
    gap_if,
};
use crate::{cli::Role, facts::Facts, plain, recognize::Kind};

/// Says whose list is missing, if the lists aren't proven to have every key.
fn missing_lists(facts: &Facts) -> Option<Gap> {
    let keys = &facts.keys;
    let owners = facts
        .users()
        .iter()
        .filter(|it| it.may_be(Role::CryptoUser));
    let absent: Vec<_> = (owners.map(|user| user.name.as_str()))
        .filter(|name| !keys.listed_owners.contains(&name.to_ascii_lowercase()))
        .collect();
    let (reason, advice) = match absent[..] {
        _ if keys.is_complete => return None,
        [KMS_USER] => (
            format!("`{KMS_USER}` can't list its keys, because only AWS KMS knows its password"),
            "Review the key store's keys in AWS KMS.".to_owned(),
        ),
        [] => (
            "The key lists might not include every key".to_owned(),
            format!("Have an admin and each crypto user {}", run_script(facts)),
        ),
        _ => (
            format!("There's no full key list from {}", list_names(&absent)),
            format!(
                "Have {} {}",
                list_names(absent.iter().filter(|name| **name != KMS_USER)),
                run_script(facts)
            ),
        ),
    };
    Some(Gap::new(reason, advice))
}

fn run_script(facts: &Facts) -> String {
    format!(
        "run `bash check-cluster.sh {} USERNAME`, and add the file. A transcript of `login` and \
         `key list --verbose --max-items 20000` also counts, if it shows the commands.",
        facts.cluster.cluster_id
    )
}

fn from_key_lists<T>(facts: &Facts, items: impl IntoIterator<Item = T>) -> Part<T> {
    let keys = &facts.keys;
    let missing = missing_lists(facts);
    let shortfall = missing.clone().and_then(|gap| match keys.undescribed() {
        0 => keys.files.is_empty().then_some(gap),
        count => Some(Gap::new(
            format!(
                "The key lists describe only {} of at least {} keys",
                keys.total - count,
                keys.total
            ),
            gap.advice,
        )),
    });
    from_cli(facts, Kind::Keys, keys.files.iter().copied(), items)
        .with_gaps(shortfall)
        .incomplete(missing)
}

pub(super) fn keys(facts: &Facts) -> Part<Key> {
    let tokens = facts.keys.listed.iter().filter(|(_, key)| key.is_token);
    let keys = tokens.map(|(reference, key)| {
        let mut elsewhere = key.flags;
        for flag in &key.differing_flags {
            elsewhere.set(*flag, true);
        }
        let users: BTreeSet<_> = key.shared_with.iter().map(|(name, _)| name).collect();
        let is_sized = key.class == Class::Secret || key.algorithm == Algorithm::Rsa;
        Key {
            reference: *reference,
            label: key.label.clone(),
            class: key.class,
            algorithm: key.algorithm,
            bits: if is_sized {
                key.size.saturating_mul(8)
            } else {
                0
            },
            flags: (key.has_every_flag).then(|| Key::loosest(&[key.flags, elsewhere])),
            owner: key.owner.clone(),
            shared_with: users.into_iter().cloned().collect(),
            quorum: key.quorum,
        }
    });
    let mut tokens = facts.keys.tokens();
    from_key_lists(facts, keys).with_gaps(gap_if(
        tokens.any(|it| !it.has_every_flag || (it.algorithm == Algorithm::Rsa && it.size == 0)),
        "The key lists don't have every key's attributes",
        "Save the key lists again with a current version of CloudHSM CLI, and don't edit them.",
    ))
}

pub(super) fn rsa_pairs(facts: &Facts) -> Part<Half> {
    let keys = facts.keys.listed.iter();
    let keys = keys.filter(|(_, key)| key.is_token && key.algorithm == Algorithm::Rsa);
    let halves = keys.clone().filter(|(_, key)| key.pair.len() > "0x".len());
    let gap = gap_if(
        halves.clone().count() < keys.count(),
        "The key lists don't have every RSA key's check value",
        "Save the key lists again with a current version of CloudHSM CLI, and don't edit them.",
    );
    let halves = halves.map(|(reference, key)| Half {
        reference: *reference,
        pair: plain(&key.pair),
    });
    from_key_lists(facts, halves).with_gaps(gap)
}

pub(super) fn unexamined(facts: &Facts) -> Part<(u64, String)> {
    let rows = facts.keys.others.values();
    from_key_lists(facts, rows.map(|row| (row.reference, row.label.clone())))
}

pub(super) fn has_keys(facts: &Facts) -> Part<bool> {
    let has_keys = facts.keys.total > 0;
    from_key_lists(
        facts,
        (has_keys || facts.keys.is_complete).then_some(has_keys),
    )
}

pub(super) fn key_quorums(facts: &Facts) -> Part<KeyQuorum> {
    let keys = facts.keys.listed.iter().filter(|(_, key)| key.is_token);
    let quorums = keys.filter_map(|(reference, key)| {
        let required = key.quorum.map(|it| it.usage.max(it.management));
        let users = (key
            .shared_with
            .iter()
            .map(|(name, is_full)| (name, *is_full)))
        .chain([(&key.owner, true)])
        .map(|(name, is_full)| (name.to_ascii_lowercase(), everywhere_if(is_full)));
        Some(KeyQuorum {
            reference: *reference,
            required: Required::Same(required.filter(|it| *it > 1)?),
            label: plain(&key.label),
            users: Vec::from_iter(BTreeMap::from_iter(users)),
            is_everywhere: key.is_on_every_hsm,
        })
    });
    from_key_lists(facts, quorums).with_gaps(gap_if(
        facts.keys.tokens().any(|key| key.quorum.is_none()),
        "The key lists don't have every key's quorum values",
        "Save the key lists again with a current version of CloudHSM CLI.",
    ))
}

pub(super) fn uneven_keys(facts: &Facts) -> Part<UnevenKey> {
    let listed = (facts.keys.listed.iter()).filter(|(_, key)| key.is_token && key.has_drift());
    let listed = listed.map(|(reference, key)| UnevenKey {
        reference: *reference,
        label: plain(&key.label),
        is_missing: !key.is_on_every_hsm,
        differs: key.has_differing_attributes || (key.is_on_every_hsm && key.has_uneven_sharing()),
    });
    let others = (facts.keys.others.values().filter(|row| row.is_uneven)).map(|row| UnevenKey {
        reference: row.reference,
        label: row.label.clone(),
        is_missing: false,
        differs: true,
    });
    from_key_lists(facts, listed.chain(others))
}
