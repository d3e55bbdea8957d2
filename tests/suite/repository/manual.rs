//! The manual fits the product: its paths and links lead somewhere, and its tables are complete.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use dojo_lesson::{EVENTS, FACTS, Fact, FactKind};
use hsm_dojo::{
    authoring::{self, TEMPLATE, Trial},
    course,
};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn read(page: impl AsRef<Path>) -> String {
    fs::read_to_string(root().join(page)).unwrap()
}

fn pages() -> impl Iterator<Item = PathBuf> {
    let files = [".", "docs"]
        .into_iter()
        .flat_map(|folder| fs::read_dir(root().join(folder)).unwrap());
    files
        .map(|file| file.unwrap().path())
        .filter(|path| path.extension().is_some_and(|end| end == "md"))
}

#[test]
fn every_path_and_link_leads_somewhere() {
    for page in pages() {
        let text = read(&page);
        let is_path = |word: &&str| {
            ["src/", "crates/", "tests/", "static/", "scripts/", "docs/"]
                .iter()
                .any(|top| word.starts_with(top))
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
            let is_heading = |line: &str| {
                line.to_lowercase()
                    .replace(' ', "-")
                    .ends_with(&format!("#-{anchor}"))
            };
            assert!(
                target.exists() && (anchor.is_empty() || read(target).lines().any(is_heading)),
                "{}: {link}",
                page.display()
            );
        }
    }
}

/// Returns `true` if the loader accepts `fact` with every field except `omitted`.
fn loads_without(fact: &FactKind, omitted: &str) -> bool {
    let valid_value = |field: &str| match (fact.name, field) {
        ("road", "is") => "cluster",
        ("mode", "is") => "global",
        ("prompt", "is") => "command",
        ("place", "is") => "laptop",
        (_, "in") => "users",
        (_, "type") => "CO",
        (_, "for") => "quorum",
        (_, "on") => "10.0.2.9",
        _ => "1",
    };
    let kept = fact.fields.iter().filter(|field| **field != omitted);
    let fields: Vec<_> = kept
        .map(|field| ((*field).to_owned(), valid_value(field).to_owned()))
        .collect();
    Fact::read(fact.name, &fields).is_ok()
}

/// Formats the Fields cell of a row in the table of facts or events.
fn fields_cell(fields: &[&str], is_marked_optional: impl Fn(&str) -> bool) -> String {
    let mark = |field| {
        if is_marked_optional(field) {
            " (optional)"
        } else {
            ""
        }
    };
    let fields: Vec<_> = fields
        .iter()
        .map(|field| format!("`{field}`{}", mark(field)))
        .collect();
    if fields.is_empty() {
        "None".to_owned()
    } else {
        fields.join(", ")
    }
}

#[test]
fn every_fact_and_event_is_listed_with_its_fields() {
    let text = read("docs/lesson-format.md");
    let listed = |head: &str, cells: usize| {
        let rows = text
            .lines()
            .skip_while(|line| !line.starts_with(head))
            .skip(2)
            .take_while(|line| !line.is_empty());
        let row = |row: &str| {
            row.split('|')
                .skip(1)
                .take(cells)
                .map(str::trim)
                .collect::<Vec<_>>()
                .join("|")
        };
        rows.map(row).collect::<BTreeSet<_>>()
    };
    let facts = FACTS.iter().map(|fact| {
        format!(
            "`{}`|{}",
            fact.name,
            fields_cell(fact.fields, |field| loads_without(fact, field))
        )
    });
    assert_eq!(listed("| Fact |", 2), facts.collect());
    let mark = |has_origin| if has_origin { "Yes" } else { "No" };
    let events = EVENTS.iter().map(|event| {
        format!(
            "`{}`|{}|{}",
            event.name,
            fields_cell(event.fields, |_| false),
            mark(event.has_origin)
        )
    });
    assert_eq!(listed("| Event |", 3), events.collect());
}

#[test]
fn a_lesson_can_take_all_that_the_page_of_the_format_offers_to_share() {
    let text = read("docs/lesson-format.md");
    let rows = text
        .lines()
        .skip_while(|line| !line.starts_with("| Topic | IDs |"))
        .take_while(|line| !line.is_empty());
    let ids: Vec<_> = rows
        .flat_map(|row| row.split('`').skip(1).step_by(2))
        .collect();
    let taken = TEMPLATE
        .lines()
        .find(|line| line.starts_with("shared"))
        .unwrap();
    let written =
        authoring::load("x", &TEMPLATE.replace(taken, &format!("shared = {ids:?}"))).unwrap();
    assert!(ids.len() > 30 && Trial::new(&written, None, None).all().flaws.is_empty());
}

#[test]
fn every_lesson_is_listed() {
    let text = read("docs/lessons.md");
    for lesson in course::catalogue() {
        assert!(
            text.contains(&format!("`#/lesson/{}", lesson.id)),
            "{}",
            lesson.id
        );
    }
}
