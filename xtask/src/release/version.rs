//! Gives the next release its number.

use anyhow::{Context, Result, bail, ensure};
use fs_err as fs;

use super::{CHANGELOG, VERSION, root};

/// The files that name the version. Cargo could update the lock files, but for the fuzzer's, it
/// needs the network.
const CARGO_FILES: [&str; 3] = ["Cargo.toml", "Cargo.lock", "fuzz/Cargo.lock"];

/// The part of the version number that goes up.
#[derive(Clone, Copy)]
pub enum Part {
    /// For a release that changes a default.
    Minor,
    /// For any other release.
    Patch,
}

/// Raises the workspace's version, and heads the changelog's Unreleased section with that version
/// and `date`.
pub fn raise(part: Part, date: &str) -> Result<()> {
    let next = next(VERSION, part)?;
    let changelog = fs::read_to_string(root().join(CHANGELOG))?;
    let mut files = vec![(CHANGELOG, with_heading(&changelog, &next, date)?)];
    for name in CARGO_FILES {
        let old = fs::read_to_string(root().join(name))?;
        let new = with_version(&old, VERSION, &next);
        ensure!(new != old, "{name} doesn't name version {VERSION}");
        files.push((name, new));
    }
    for (name, text) in files {
        fs::write(root().join(name), text)?;
    }
    println!("Raised the version from {VERSION} to {next}.");
    Ok(())
}

fn next(version: &str, part: Part) -> Result<String> {
    let numbers: Result<Vec<u32>, _> = version.split('.').map(str::parse).collect();
    let [major, minor, patch] = numbers?[..] else {
        bail!("{version} doesn't have three parts");
    };
    Ok(match part {
        Part::Minor => format!("{major}.{}.0", minor + 1),
        Part::Patch => format!("{major}.{minor}.{}", patch + 1),
    })
}

fn with_heading(changelog: &str, version: &str, date: &str) -> Result<String> {
    let (before, after) = changelog
        .split_once("\n## Unreleased\n")
        .with_context(|| format!("{CHANGELOG} has no Unreleased section to release"))?;
    Ok(format!("{before}\n## {version} ({date})\n{after}"))
}

/// Replaces the version in a manifest or lock file, except in packages that have a `source`, which
/// are dependencies that happen to have the same number.
fn with_version(toml: &str, old: &str, new: &str) -> String {
    let [old, new] = [old, new].map(|version| format!("\nversion = \"{version}\"\n"));
    toml.split_inclusive("\n\n")
        .map(|table| {
            if table.contains("\nsource = ") {
                table.to_owned()
            } else {
                table.replace(&old, &new)
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::notes;

    #[test]
    fn the_chosen_part_goes_up() {
        assert_eq!(next("0.1.9", Part::Patch).unwrap(), "0.1.10");
        assert_eq!(next("0.1.9", Part::Minor).unwrap(), "0.2.0");
    }

    #[test]
    fn unreleased_changes_become_the_notes_only_once() {
        let changelog = "# Changelog\n\n## Unreleased\n\n- New\n\n## 0.1.1 (2027-01-04)\n\n- Old\n";
        let released = with_heading(changelog, "0.1.2", "2027-02-01").unwrap();
        assert_eq!(notes::section(&released, "0.1.2", None).unwrap(), "- New");
        with_heading(&released, "0.1.3", "2027-02-01").unwrap_err();
    }

    #[test]
    fn dependencies_keep_their_versions() {
        let lock = |version| {
            format!(
                "[[package]]\nname = \"ours\"\nversion = \"{version}\"\n\n\
                 [[package]]\nname = \"theirs\"\nversion = \"0.1.1\"\nsource = \"registry\"\n"
            )
        };
        assert_eq!(
            with_version(&lock("0.1.1"), "0.1.1", "0.1.2"),
            lock("0.1.2")
        );
    }

    #[test]
    fn every_cargo_file_names_the_current_version() {
        for name in CARGO_FILES {
            let old = fs::read_to_string(root().join(name)).unwrap();
            let new = with_version(&old, VERSION, "next");
            assert!(new.contains("version = \"next\""), "{name}");
            for table in new.split("\n\n") {
                let is_locked_crate = table.starts_with("[[package]]\nname = \"dojo-");
                assert!(!is_locked_crate || table.contains("\"next\""), "{table}");
            }
        }
    }
}
