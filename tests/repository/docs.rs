//! Checks that the documentation's paths and links resolve, and that its lists match the code.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

use dojo_lesson::{EVENTS, FACTS, Fact, FactKind};

use super::helpers::{has_extension, read, root};

/// Lists the Markdown files in the repository root and in `docs`, but not in their subdirectories.
fn pages() -> impl Iterator<Item = PathBuf> {
    [".", "docs"]
        .into_iter()
        .flat_map(|directory| fs::read_dir(root().join(directory)).unwrap())
        .map(|entry| entry.unwrap().path())
        .filter(|path| has_extension(path, "md"))
}

#[test]
fn every_path_and_link_resolves() {
    for page in pages() {
        let text = read(&page);
        let is_path = |span: &&str| {
            [
                "src/", "crates/", "tests/", "e2e/", "static/", "scripts/", "docs/", "xtask/",
            ]
            .iter()
            .any(|prefix| span.starts_with(prefix))
        };
        for path in text.split('`').filter(is_path) {
            assert!(root().join(path).exists(), "{}: {path}", page.display());
        }

        let links = text
            .split("](")
            .skip(1)
            .filter_map(|rest| rest.split(')').next());
        for link in links.filter(|link| !link.contains("://")) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() {
                page.clone()
            } else {
                page.with_file_name(file)
            };
            assert!(target.exists(), "{}: {link}", page.display());
            if !anchor.is_empty() {
                assert!(has_anchor(&target, anchor), "{}: {link}", page.display());
            }
        }
    }
}

fn has_anchor(page: &Path, anchor: &str) -> bool {
    let heading = format!("#-{anchor}");
    read(page).lines().any(|line| {
        let text = line.replace(" #", " ").replace(['.', '`'], "");
        text.to_lowercase().replace(' ', "-").ends_with(&heading)
    })
}

/// Returns `true` if the lesson loader accepts `fact` with every field set except `omitted`.
fn loads_without(fact: &FactKind, omitted: &str) -> bool {
    let valid_value = |field: &str| match (fact.name, field) {
        ("road", "is") => "cluster",
        ("mode", "is") => "global",
        ("prompt", "is") => "command",
        ("place", "is") => "laptop",
        ("backups", "state") => "ready",
        ("key-store", "state") => "connected",
        (_, "source") => "0.0.0.0/0",
        (_, "in") => "users",
        (_, "type") => "CO",
        (_, "for") => "quorum",
        (_, "on") => "10.0.2.9",
        _ => "1",
    };
    let fields: Vec<_> = fact
        .fields
        .iter()
        .filter(|field| **field != omitted)
        .map(|field| ((*field).to_owned(), valid_value(field).to_owned()))
        .collect();
    Fact::parse(fact.name, &fields).is_ok()
}

/// Formats a fact's or event's fields as `docs/lesson-reference.md` does.
fn labels(fields: &[&str], is_required: impl Fn(&str) -> bool) -> BTreeSet<String> {
    let label = |field: &&str| {
        if is_required(field) {
            format!("**`{field}`**")
        } else {
            format!("`{field}`")
        }
    };
    fields.iter().map(label).collect()
}

/// Returns the name and fields of each entry in the generated list with this `title`.
fn entries<'a>(markdown: &'a str, title: &str) -> BTreeMap<&'a str, BTreeSet<String>> {
    let marker = format!("<!-- generated: {title} -->");
    markdown
        .lines()
        .skip_while(|line| *line != marker)
        .skip(2)
        .take_while(|line| !line.is_empty())
        .map(|line| {
            let (term, _) = line.split_once(": ").unwrap();
            let (name, fields) = term.trim_start_matches("- `").split_once('`').unwrap();
            let fields = fields.trim_matches([' ', '(', ')']).split_terminator(", ");
            (name, fields.map(str::to_owned).collect())
        })
        .collect()
}

#[test]
fn every_fact_and_event_is_listed_with_its_fields() {
    let text = read("docs/lesson-reference.md");

    let facts = FACTS.iter().map(|fact| {
        let fields = labels(fact.fields, |field| !loads_without(fact, field));
        (fact.name, fields)
    });
    assert_eq!(entries(&text, "facts"), facts.collect());

    for (title, has_origin) in [("events", false), ("per-HSM events", true)] {
        let events = EVENTS
            .iter()
            .filter(|event| event.has_origin == has_origin)
            .map(|event| (event.name, labels(event.fields, |_| false)));
        assert_eq!(entries(&text, title), events.collect());
    }
}
