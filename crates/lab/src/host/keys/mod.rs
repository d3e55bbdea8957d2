//! The keys of a world: the presets that have some, and what lessons ask and stage.

mod presets;
mod staging;

use dojo_base::bytes::to_hex;
use dojo_cluster::{
    cloud::{Cluster, merged},
    cloudhsm_cli::attributes::Setting,
    hsm::{Class, DeviceKind, Flag, Hsm, Key},
};

pub(super) use self::presets::furnish;
pub(crate) use self::staging::described;
pub use self::staging::numbers;

/// Returns true if a device has a key that fits all words: `NAME=VALUE` for an attribute as CloudHSM CLI names it, or
/// for `owner`, `shared` (one of the users) and `quorum` (to sign). `count=2` asks for two such keys.
pub fn has_key(hsm: &Hsm, words: &str) -> bool {
    has_key_with(hsm, &split(words))
}

/// Like [`has_key`], for conditions that are already separated, so their values can contain spaces and commas.
pub fn has_key_with(hsm: &Hsm, conditions: &[&str]) -> bool {
    let count = conditions
        .iter()
        .find_map(|word| word.strip_prefix("count=")?.parse().ok());
    fitting(hsm, conditions).len() >= count.unwrap_or(1)
}

fn split(words: &str) -> Vec<&str> {
    words.split([' ', ',']).collect()
}

fn fitting<'h>(hsm: &'h Hsm, words: &[&str]) -> Vec<&'h Key> {
    let tests = tests(words, hsm.policy().kind).ok();
    let fits = |key: &&Key| {
        tests
            .as_ref()
            .is_some_and(|tests| tests.iter().all(|test| test(key)))
    };
    hsm.keys().iter().map(|key| &**key).filter(fits).collect()
}

/// Returns the check value of the key that is too many. Of the keys that fit the first word, that is one that does not
/// fit the others, or else the newest.
pub(super) fn spare(hsm: &Hsm, words: &str) -> Option<String> {
    let (all, right) = (
        fitting(hsm, &split(words.split(',').next()?)),
        fitting(hsm, &split(words)),
    );
    let spare = all.iter().find(|key| !right.contains(key)).or(all.last())?;
    Some(format!("0x{}", to_hex(&spare.material.check.0)))
}

/// Checks such words.
///
/// # Errors
/// What is wrong with one of them.
pub fn check(words: &str) -> Result<(), String> {
    check_conditions(&split(words))
}

/// Checks the conditions for [`has_key_with`].
///
/// # Errors
/// Describes the first one that's invalid.
pub fn check_conditions(conditions: &[&str]) -> Result<(), String> {
    tests(conditions, DeviceKind::default()).map(drop)
}

fn tests<'a>(words: &[&'a str], kind: DeviceKind) -> Result<Vec<Test<'a>>, String> {
    words.iter().map(|word| test(word, kind)).collect()
}

type Test<'a> = Box<dyn Fn(&Key) -> bool + 'a>;

fn test(word: &str, kind: DeviceKind) -> Result<Test<'_>, String> {
    Ok(match word.split_once('=').unwrap_or_default() {
        ("owner", name) => Box::new(move |key| key.is_owned_by(name)),
        ("shared", name) => Box::new(move |key| key.is_shared_with(name)),
        ("count", count) if count.parse::<usize>().is_ok() => Box::new(|_| true),
        ("quorum", value) => Box::new(move |key| value.parse() == Ok(key.quorum.usage)),
        _ => {
            let setting = Setting::read(word)?;
            Box::new(move |key| setting.holds(key, kind))
        }
    })
}

/// Returns true for a key whose secret can leave the HSMs.
pub fn may_leave(key: &Key) -> bool {
    key.class != Class::Public && key.has(Flag::Extractable)
}

/// Returns a few words on the keys of each HSM, such as `6/7 keys, 2 extractable`.
pub(crate) fn summaries(cluster: &Cluster) -> Vec<String> {
    let devices = || cluster.nodes().iter().map(|node| node.hsm());
    let all = merged(devices().flat_map(Hsm::keys).filter(|key| key.is_token())).len();
    let summary = |hsm: &Hsm| {
        let here = hsm.keys().iter().filter(|key| key.is_token()).count();
        let count = if here < all {
            format!("{here}/{all}")
        } else {
            hsm.keys().len().to_string()
        };
        let ending = if hsm.keys().len().max(all) == 1 {
            ""
        } else {
            "s"
        };
        format!(
            "{count} key{ending}, {} extractable",
            hsm.keys().iter().filter(|key| may_leave(key)).count()
        )
    };
    devices().map(summary).collect()
}
