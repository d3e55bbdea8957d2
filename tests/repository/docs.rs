//! Checks that the documentation's paths and links resolve, and that its tables match the code.

use std::{
    collections::BTreeSet,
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

/// Formats the expected "Fields" table cell for a fact or event in `docs/lesson-format.md`.
fn fields_cell(fields: &[&str], is_marked_optional: impl Fn(&str) -> bool) -> String {
    if fields.is_empty() {
        return "None".to_owned();
    }
    let entries: Vec<_> = fields
        .iter()
        .map(|field| {
            let suffix = if is_marked_optional(field) {
                " (optional)"
            } else {
                ""
            };
            format!("`{field}`{suffix}")
        })
        .collect();
    entries.join(", ")
}

/// Finds the Markdown table whose header starts with `header`. Returns each row's first `columns`
/// cells, joined with `|`.
fn table_rows(markdown: &str, header: &str, columns: usize) -> BTreeSet<String> {
    markdown
        .lines()
        .skip_while(|line| !line.starts_with(header))
        .skip(2)
        .take_while(|line| !line.is_empty())
        .map(|row| {
            let cells: Vec<_> = row
                .split('|')
                .skip(1)
                .take(columns)
                .map(str::trim)
                .collect();
            cells.join("|")
        })
        .collect()
}

#[test]
fn every_fact_and_event_is_listed_with_its_fields() {
    let text = read("docs/lesson-format.md");

    let facts = FACTS.iter().map(|fact| {
        format!(
            "`{}`|{}",
            fact.name,
            fields_cell(fact.fields, |field| loads_without(fact, field))
        )
    });
    assert_eq!(table_rows(&text, "| Fact |", 2), facts.collect());

    let events = EVENTS.iter().map(|event| {
        format!(
            "`{}`|{}|{}",
            event.name,
            fields_cell(event.fields, |_| false),
            if event.has_origin { "Yes" } else { "No" }
        )
    });
    assert_eq!(table_rows(&text, "| Event |", 3), events.collect());
}
