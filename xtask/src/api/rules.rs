//! Decides which differences from the released API are allowed.

use std::collections::BTreeSet;

use super::snapshot::{Snapshot, first_word, member_name};

/// Describes each way in which `current` would break a program written for `released`.
pub(super) fn problems(released: &Snapshot, current: &Snapshot) -> Vec<String> {
    let mut problems = Vec::new();
    for (path, old) in released.iter() {
        let Some(new) = current.get(path) else {
            // A missing module is reported once, without its contents.
            let module = path.rsplit_once("::").map_or("", |(module, _)| module);
            if released.get(module).is_none() || current.get(module).is_some() {
                problems.push(format!("{path} was removed"));
            }
            continue;
        };

        for entry in old.difference(new) {
            if is_relaxed(entry, new) {
                continue;
            }
            match new.difference(old).find(|it| is_same_member(entry, it)) {
                Some(replacement) => {
                    problems.push(format!("{path} changed `{entry}` to `{replacement}`"));
                }
                None if entry == Snapshot::EXHAUSTIVE => problems.push(format!(
                    "{path} gained a private field or `#[non_exhaustive]`"
                )),
                None => problems.push(format!("{path} lost `{entry}`")),
            }
        }

        for entry in new.difference(old) {
            let is_new_member = !old.iter().any(|it| is_same_member(it, entry));
            match first_word(entry) {
                "requires" => problems.push(format!("{path} now {entry}")),
                "variant" | "field" if is_new_member && is_closed_to(entry, old) => {
                    problems.push(format!("{path} is closed, but gained `{entry}`"));
                }
                _ => {}
            }
        }
    }
    problems
}

/// Returns `true` if the new variant or field in `entry` would break a match or literal of the type
/// that `released` describes.
fn is_closed_to(entry: &str, released: &BTreeSet<String>) -> bool {
    match member_name(entry).and_then(|name| name.split_once('.')) {
        // `#[non_exhaustive]` on an enum doesn't extend to the fields of its variants.
        Some((variant, _)) => released.contains(&format!("variant {variant} {{}}")),
        None => released.contains(Snapshot::EXHAUSTIVE),
    }
}

/// Returns `true` if `entry` is gone because a trait member or property gained a default, or a
/// function became `const`. Neither affects existing callers.
fn is_relaxed(entry: &str, new: &BTreeSet<String>) -> bool {
    first_word(entry) == "requires" || new.contains(&format!("{entry}{}", Snapshot::CONST_SUFFIX))
}

fn is_same_member(a: &str, b: &str) -> bool {
    first_word(a) == first_word(b) && member_name(a) == member_name(b)
}
