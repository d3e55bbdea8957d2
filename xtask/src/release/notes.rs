//! Takes a release's notes from the changelog.

use anyhow::{Context, Result, ensure};
use fs_err as fs;

use super::{CHANGELOG, VERSION, links, root};

/// Prints the changelog's section for the current version, which has to be the first one.
///
/// If there's a `tag`, it has to name that version. `link_base` is the URL of the repository's
/// files, and makes relative links work on another page.
pub fn run(tag: Option<&str>, link_base: Option<&str>) -> Result<()> {
    let changelog = fs::read_to_string(root().join(CHANGELOG))?;
    let notes = section(&changelog, VERSION, tag)?;
    match link_base {
        Some(base) => println!("{}", with_absolute_links(notes, base)),
        None => println!("{notes}"),
    }
    Ok(())
}

pub(super) fn section<'a>(changelog: &'a str, version: &str, tag: Option<&str>) -> Result<&'a str> {
    if let Some(tag) = tag {
        ensure!(
            tag == format!("v{version}"),
            "the tag is {tag}, but this commit is version {version}"
        );
    }
    let (heading, notes) = changelog
        .split("\n## ")
        .nth(1)
        .and_then(|section| section.split_once('\n'))
        .with_context(|| format!("{CHANGELOG} has no sections"))?;
    ensure!(
        heading.starts_with(&format!("{version} (")),
        "the first section of {CHANGELOG} is \"{heading}\", not \"{version} (DATE)\". To number a \
         new release, run `make raise-version`."
    );
    let notes = notes.trim();
    ensure!(
        !notes.is_empty(),
        "{CHANGELOG} says nothing about {version}"
    );
    Ok(notes)
}

fn with_absolute_links(notes: &str, base: &str) -> String {
    let mut text = notes.to_owned();
    // Going backward keeps the earlier positions valid.
    for link in links::relative(notes).into_iter().rev() {
        let is_anchor = link.target.starts_with('#');
        let page = if is_anchor { CHANGELOG } else { "" };
        if let Some(offset) = notes[link.span.clone()].rfind(&link.target) {
            text.insert_str(link.span.start + offset, &format!("{base}/{page}"));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const RELEASED: &str = "# Changelog\n\n## 0.1.10 (2027-02-01)\n\n### Added\n\n- New\n\n## 0.1.1 (2027-01-04)\n\n- Old\n";

    #[test]
    fn notes_are_the_first_section() {
        let notes = section(RELEASED, "0.1.10", Some("v0.1.10")).unwrap();
        assert_eq!(notes, "### Added\n\n- New");
    }

    #[test]
    fn the_version_has_to_match_the_tag_and_the_changelog() {
        let unreleased = RELEASED.replace("0.1.10 (2027-02-01)", "Unreleased");
        let empty = RELEASED.replace("### Added\n\n- New", "");
        for (changelog, version, tag, expected) in [
            (RELEASED, "0.1.10", Some("v0.1.1"), "the tag is v0.1.1"),
            (RELEASED, "0.1.1", None, "make raise-version"),
            (&unreleased, "0.1.1", None, "make raise-version"),
            (&empty, "0.1.10", None, "says nothing"),
        ] {
            let error = section(changelog, version, tag).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn relative_links_become_urls() {
        assert_eq!(
            with_absolute_links("[a.md](a.md#b) [c](#c) [d](https://d)", "https://x"),
            "[a.md](https://x/a.md#b) [c](https://x/CHANGELOG.md#c) [d](https://d)"
        );
    }
}
