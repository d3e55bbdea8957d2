//! Decides which differences from the released API are allowed.

use std::collections::BTreeSet;

use anyhow::ensure;

use super::{
    names::ShortNames,
    snapshot::{Snapshot, first_word, member_name},
};

/// The types that the examples in `src/lib.rs` and `crates/machine/src/lib.rs` use.
const STABLE_TYPES: &[&str] = &[
    "dojo_machine::Extension",
    "dojo_machine::Machines",
    "dojo_machine::SavedSession",
    "dojo_machine::Session",
    "dojo_machine::World",
    "hsm_dojo::clock::LabTime",
    "hsm_dojo::cloud::Cluster",
    "hsm_dojo::cloud::ClusterState",
    "hsm_dojo::console::Console",
    "hsm_dojo::console::Effect",
    "hsm_dojo::host::Flavour",
    "hsm_dojo::host::MachineId",
    "hsm_dojo::host::Preset",
    "hsm_dojo::host::World",
    "hsm_dojo::lab::Input",
    "hsm_dojo::lab::Lab",
    "hsm_dojo::lab::Start",
    "hsm_dojo::lab::TerminalId",
    "hsm_dojo::service::Clusters",
    "hsm_dojo::text::Text",
];

/// The changelog heading under which a release lists the types that grew.
const API_HEADING: &str = "Changes to the Rust API";

/// Fails if [`STABLE_TYPES`] has a path that isn't a main path in `released`, because the type
/// would silently lose its protection.
pub(super) fn check_stable_list(released: &Snapshot) -> anyhow::Result<()> {
    let types: BTreeSet<_> = released.type_paths().collect();
    for path in STABLE_TYPES {
        ensure!(
            types.contains(path),
            "the snapshot doesn't define {path}, so update its path in STABLE_TYPES"
        );
    }
    Ok(())
}

/// Describes each way in which `current` breaks the rules.
pub(super) fn problems(
    released: &Snapshot,
    current: &Snapshot,
    names: &ShortNames,
    changelog: &str,
) -> Vec<String> {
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

        let mut growth = Vec::new();
        for entry in old.difference(new) {
            if is_relaxed(entry, new) {
                continue;
            }
            match new.difference(old).find(|it| is_same_member(entry, it)) {
                Some(replacement) if is_longer_array(entry, replacement) => {
                    growth.push(replacement);
                }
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
                "variant" | "field" if is_new_member && old.contains(Snapshot::EXHAUSTIVE) => {
                    growth.push(entry);
                }
                _ => {}
            }
        }
        problems.extend(
            growth
                .into_iter()
                .filter_map(|entry| growth_problem(path, names.of(path), entry, changelog)),
        );
    }
    problems
}

fn growth_problem(path: &str, name: &str, entry: &str, changelog: &str) -> Option<String> {
    if STABLE_TYPES.contains(&path) {
        Some(format!("{path} is a stable type, but gained `{entry}`"))
    } else if is_announced(name, changelog) {
        None
    } else {
        Some(format!(
            "{path} gained `{entry}`. If it has to, name `{name}` under \
             \"{API_HEADING}\" in the Unreleased section of CHANGELOG.md"
        ))
    }
}

/// Returns `true` if the changelog's unreleased API changes mention the type or one of its members.
fn is_announced(name: &str, changelog: &str) -> bool {
    let changes = section(
        section(changelog, "\n## ", "Unreleased"),
        "\n### ",
        API_HEADING,
    );
    let mut code_spans = changes.split('`').skip(1).step_by(2);
    code_spans.any(|code| code == name || code.starts_with(&format!("{name}::")))
}

fn section<'a>(text: &'a str, marker: &str, title: &str) -> &'a str {
    let mut sections = text.split(marker);
    sections.find(|it| it.starts_with(title)).unwrap_or("")
}

/// Returns `true` if `entry` is gone because a trait member or property gained a default, or a
/// function became `const`. Neither affects existing callers.
fn is_relaxed(entry: &str, new: &BTreeSet<String>) -> bool {
    first_word(entry) == "requires" || new.contains(&format!("{entry}{}", Snapshot::CONST_SUFFIX))
}

fn is_same_member(a: &str, b: &str) -> bool {
    first_word(a) == first_word(b) && member_name(a) == member_name(b)
}

/// Returns `true` if both entries declare the same array constant, and `new` has more elements.
fn is_longer_array(old: &str, new: &str) -> bool {
    match (split_array_length(old), split_array_length(new)) {
        (Some((old, old_length)), Some((new, new_length))) => old == new && new_length > old_length,
        _ => false,
    }
}

fn split_array_length(entry: &str) -> Option<(&str, usize)> {
    if !matches!(first_word(entry), "const" | "static") {
        return None;
    }
    let (start, length) = entry.strip_suffix(']')?.rsplit_once("; ")?;
    Some((start, length.parse().ok()?))
}
