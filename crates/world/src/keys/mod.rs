//! Checks HSM keys against a lesson's conditions, and creates sample keys for lessons and presets.

mod presets;
mod staging;
mod syntax;

use dojo_base::{
    bytes::to_hex,
    crypto::{Fingerprint, KeyReference},
};
use dojo_cluster::{
    cloud::{Cluster, group_by_handle},
    cloudhsm_cli::attributes::Setting,
    hsm::{Class, Flag, Hsm, HsmType, Key},
};

pub(super) use self::presets::finish_preset;
pub use self::staging::sample_material;
pub use self::syntax::split_conditions;
pub use self::{presets::upgrade_to_2026, staging::from_description, syntax::format_condition};

/// Returns `true` if `hsm` has a key that meets all `conditions`, a space- or comma-separated list.
///
/// Each condition has the form `NAME=VALUE`. The name is a CloudHSM CLI attribute, `owner`,
/// `shared` (a user that the key is shared with), `unshared`, or `quorum` (the approvals needed to
/// use the key). `count=2` requires at least two matching keys. A value can be in double quotes.
pub fn has_key(hsm: &Hsm, conditions: &str) -> bool {
    has_key_with(hsm, &split_conditions(conditions))
}

/// Like [`has_key`], but takes the conditions as a slice, so values are never quoted.
pub fn has_key_with(hsm: &Hsm, conditions: &[impl AsRef<str>]) -> bool {
    let count = conditions
        .iter()
        .find_map(|condition| condition.as_ref().strip_prefix("count=")?.parse().ok());
    matching_keys(hsm, conditions).len() >= count.unwrap_or(1)
}

/// Returns `true` if `key`, which is on `hsm`, meets all `conditions`. See [`has_key`].
pub fn meets_conditions(hsm: &Hsm, key: &Key, conditions: &str) -> bool {
    parse_conditions(&split_conditions(conditions), hsm.policy().hsm_type)
        .is_ok_and(|predicates| predicates.iter().all(|predicate| predicate(key)))
}

/// Returns `true` if `hsm` has a private key labeled `label` whose public half is in `pem_file`. The
/// file can start with a public key, a certificate, a CSR, or a reference to the private key.
pub fn has_private_key_for(hsm: &Hsm, label: &str, pem_file: &[u8]) -> bool {
    let Ok(block) = pem::parse(pem_file) else {
        return false;
    };
    let signed_key = match block.tag().trim_start_matches("NEW ") {
        "CERTIFICATE" => Fingerprint::of_certified_key(block.contents()),
        "CERTIFICATE REQUEST" => Fingerprint::of_requested_key(block.contents()),
        _ => None,
    };
    let reference = KeyReference::read(pem_file);
    let is_in_file = |public: &[u8]| {
        public == block.contents()
            || (signed_key.is_some() && signed_key == Fingerprint::of_public_key(public))
            || reference.as_ref().is_some_and(|it| it.matches(public))
    };
    hsm.keys().iter().any(|key| {
        key.class == Class::Private && key.label == label && is_in_file(&key.material.public.0)
    })
}

/// Returns the keys that meet all of the conditions. No key matches if a condition is invalid.
pub fn matching_keys<'h>(hsm: &'h Hsm, conditions: &[impl AsRef<str>]) -> Vec<&'h Key> {
    let Ok(predicates) = parse_conditions(conditions, hsm.policy().hsm_type) else {
        return Vec::new();
    };
    hsm.keys()
        .iter()
        .map(|key| &**key)
        .filter(|key| predicates.iter().all(|predicate| predicate(key)))
        .collect()
}

/// Returns the check value of an unwanted duplicate key.
///
/// `conditions` is a comma-separated list. The first condition selects the duplicates, and the rest
/// describe the key to keep. For example, `label=a,sign=true` picks a key labeled `a` that can't
/// sign, or the newest one if they all can. Returns `None` if no key meets the first condition.
pub(super) fn duplicate_check_value(hsm: &Hsm, conditions: &str) -> Option<String> {
    let selector = conditions.split(',').next()?;
    let duplicates = matching_keys(hsm, &split_conditions(selector));
    let wanted = matching_keys(hsm, &split_conditions(conditions));
    let unwanted = duplicates
        .iter()
        .find(|key| !wanted.contains(key))
        .or(duplicates.last())?;
    Some(format!("0x{}", to_hex(&unwanted.material.check_value.0)))
}

/// Validates space- or comma-separated `NAME=VALUE` key conditions, as accepted by [`has_key`].
///
/// # Errors
/// Returns a message that describes the first invalid condition.
pub fn validate_conditions(conditions: &str) -> Result<(), String> {
    validate_condition_list(&split_conditions(conditions))
}

/// Validates a list of `NAME=VALUE` key conditions, as accepted by [`has_key_with`].
///
/// # Errors
/// Returns a message that describes the first invalid condition.
pub fn validate_condition_list(conditions: &[impl AsRef<str>]) -> Result<(), String> {
    parse_conditions(conditions, HsmType::default()).map(drop)
}

type KeyPredicate<'a> = Box<dyn Fn(&Key) -> bool + 'a>;

fn parse_conditions(
    conditions: &[impl AsRef<str>],
    hsm_type: HsmType,
) -> Result<Vec<KeyPredicate<'_>>, String> {
    conditions
        .iter()
        .map(|condition| parse_condition(condition.as_ref(), hsm_type))
        .collect()
}

fn parse_condition(condition: &str, hsm_type: HsmType) -> Result<KeyPredicate<'_>, String> {
    Ok(match condition.split_once('=').unwrap_or_default() {
        ("owner", name) => Box::new(move |key| key.is_owned_by(name)),
        ("shared", name) => Box::new(move |key| key.is_shared_with(name)),
        ("unshared", name) => Box::new(move |key| !key.is_shared_with(name)),
        // `count` doesn't filter keys. `has_key_with` enforces it as a minimum number of matches.
        ("count", count) if count.parse::<usize>().is_ok() => Box::new(|_| true),
        ("quorum", value) => Box::new(move |key| value.parse() == Ok(key.quorum.usage)),
        _ => {
            let setting = Setting::parse(condition)?;
            Box::new(move |key| setting.matches(key, hsm_type))
        }
    })
}

/// Returns `true` for a private or secret key that can be exported from the HSMs.
pub fn is_extractable(key: &Key) -> bool {
    key.class != Class::Public && key.has(Flag::Extractable)
}

/// Returns a short summary of each HSM's keys, such as `7 keys, 2 extractable`. If an HSM is
/// missing some of the cluster's token keys, its count is a fraction, such as `6/7`.
pub fn summaries(cluster: &Cluster) -> Vec<String> {
    let hsms = || cluster.nodes().iter().map(|node| node.hsm());
    let cluster_total =
        group_by_handle(hsms().flat_map(Hsm::keys).filter(|key| key.is_token())).len();
    hsms().map(|hsm| summarize(hsm, cluster_total)).collect()
}

fn summarize(hsm: &Hsm, cluster_total: usize) -> String {
    let keys = hsm.keys();
    let token_keys = keys.iter().filter(|key| key.is_token()).count();
    let count = if token_keys < cluster_total {
        format!("{token_keys}/{cluster_total}")
    } else {
        keys.len().to_string()
    };
    let plural = if keys.len().max(cluster_total) == 1 {
        ""
    } else {
        "s"
    };
    let extractable = keys.iter().filter(|key| is_extractable(key)).count();
    format!("{count} key{plural}, {extractable} extractable")
}
