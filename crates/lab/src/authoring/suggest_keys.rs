//! Suggests a task's goal conditions about keys.

use std::collections::BTreeSet;

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::{
    cloudhsm_cli::attributes::{ATTRIBUTES, attribute_json},
    hsm::{Attribute, Class, Flag, HsmType, Key},
};

use super::{TaskCriterion, changes::token_keys, originals};
use crate::host::{World, keys::format_condition};

/// Lists conditions for the keys in `handles`, which were deleted, created, changed, or shared
/// between `start` and `solved`. The conditions aren't necessarily valid or true, so the caller
/// must filter them.
pub(super) fn candidates(
    start: &World,
    solved: &World,
    handles: &BTreeSet<u32>,
) -> Vec<TaskCriterion> {
    let (before, after) = (token_keys(start), token_keys(solved));
    // The goal refers to the original key, so giving it another label doesn't count.
    let mut criteria: Vec<_> = originals::deletions(start, solved)
        .iter()
        .filter_map(|resource| resource.strip_prefix("key "))
        .map(|name| TaskCriterion::new("original-key-deleted", &[name]))
        .collect();

    let changed: Vec<_> = handles
        .iter()
        .flat_map(|&handle| after.get(handle))
        .copied()
        .collect();
    for key in &changed {
        match before.get(key.handle).first() {
            // If the instructor changed an original key, learners must change that same key.
            Some(original) => {
                let label = &original.label;
                // Requiring the label captures a key that was copied to the rest of the HSMs.
                criteria.extend(
                    changes(original, key)
                        .chain([label_condition(original)])
                        .map(|change| TaskCriterion::new("original-key", &[label, &change])),
                );
                criteria.extend(
                    key.shared_with
                        .iter()
                        .map(|user| TaskCriterion::new("original-key-shared", &[label, user])),
                );
            }
            None if is_half_of_pair(key, &changed) => {}
            None => {
                criteria.push(TaskCriterion::new("key", &[&describe(key)]));
                criteria.extend(key.shared_with.iter().map(|user| {
                    let attributes = format!("{} shared={user}", label_condition(key));
                    TaskCriterion::new("key", &[&attributes])
                }));
            }
        }
    }
    criteria
}

/// Returns `true` for a public key whose private key is in `keys`. One command generates both, so
/// only the private key gets a goal.
fn is_half_of_pair(key: &Key, keys: &[&Key]) -> bool {
    key.class == Class::Public
        && keys.iter().any(|other| {
            other.class == Class::Private && other.material.public == key.material.public
        })
}

fn label_condition(key: &Key) -> String {
    format_condition("label", &key.label)
}

/// Describes a new key, as in `label=a key-type=aes key-length-bytes=32 owner=bob`.
fn describe(key: &Key) -> String {
    let size = match key.material.algorithm {
        Algorithm::Aes | Algorithm::Des3 | Algorithm::GenericSecret => Attribute::Length,
        Algorithm::Rsa => Attribute::ModulusBits,
        Algorithm::Ec(_) => Attribute::Curve,
        Algorithm::MlDsa(_) => Attribute::Parameters,
    };
    let mut parts: Vec<_> = [Attribute::Label, Attribute::KeyType, size]
        .into_iter()
        .filter_map(|attribute| setting(key, attribute))
        .collect();
    parts.push(format!("owner={}", key.owner));
    // Keys are extractable by default, so any other value was the instructor's choice.
    if key.class != Class::Public && !key.has(Flag::Extractable) {
        parts.push("extractable=false".to_owned());
    }
    parts.join(" ")
}

/// Returns a `NAME=VALUE` setting for each attribute that differs between `before` and `after`.
fn changes<'a>(before: &'a Key, after: &'a Key) -> impl Iterator<Item = String> + 'a {
    ATTRIBUTES.into_iter().filter_map(|(_, attribute)| {
        setting(after, attribute).filter(|new| setting(before, attribute).as_ref() != Some(new))
    })
}

fn setting(key: &Key, attribute: Attribute) -> Option<String> {
    let (name, _) = ATTRIBUTES.iter().find(|(_, other)| *other == attribute)?;
    let value = attribute_json(key, attribute, HsmType::default())?;
    Some(match value.as_str() {
        Some(text) => format_condition(name, text),
        None => format!("{name}={value}"),
    })
}
