//! The manual fits the product: its paths and links lead somewhere, and its tables are complete.

use std::{
    fs,
    path::{Path, PathBuf},
};

use dojo_lesson::{EVENTS, FACTS};
use hsm_dojo::course;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn read(page: impl AsRef<Path>) -> String {
    fs::read_to_string(root().join(page)).unwrap()
}

fn pages() -> impl Iterator<Item = PathBuf> {
    let files = [".", "docs"].into_iter().flat_map(|folder| fs::read_dir(root().join(folder)).unwrap());
    files.map(|file| file.unwrap().path()).filter(|path| path.extension().is_some_and(|end| end == "md"))
}

#[test]
fn every_path_and_link_leads_somewhere() {
    for page in pages() {
        let text = read(&page);
        let is_path = |word: &&str| {
            ["src/", "crates/", "tests/", "static/", "scripts/", "docs/"].iter().any(|top| word.starts_with(top))
        };
        for path in text.split('`').filter(is_path) {
            assert!(root().join(path).exists(), "{}: {path}", page.display());
        }
        let links = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for link in links.filter(|link| !link.contains("://")) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { page.clone() } else { page.with_file_name(file) };
            let is_heading = |line: &str| line.to_lowercase().replace(' ', "-").ends_with(&format!("#-{anchor}"));
            assert!(
                target.exists() && (anchor.is_empty() || read(target).lines().any(is_heading)),
                "{}: {link}",
                page.display()
            );
        }
    }
}

#[test]
fn every_fact_and_event_is_listed_with_its_fields() {
    let text = read("ARCHITECTURE.md");
    let rows =
        text.lines().skip_while(|line| !line.starts_with("| about |")).skip(2).take_while(|line| !line.is_empty());
    let written = |name: &str, fields: &[&str]| format!("`{name}` ({})", fields.join(" ")).replace(" ()", "");
    let facts: Vec<_> = FACTS.iter().map(|fact| written(fact.name, fact.fields)).collect();
    let events = EVENTS.iter().map(|event| written(event.name, event.fields)).collect();
    for (column, mut known) in [(2, facts), (3, events)] {
        let cells = rows.clone().map(|row| row.split('|').nth(column).unwrap().trim());
        let mut listed: Vec<_> = cells.flat_map(|cell| cell.split_terminator(", ")).collect();
        listed.sort_unstable();
        known.sort();
        assert_eq!(listed, known);
    }
}

#[test]
fn every_lesson_is_listed() {
    let text = read("docs/lessons.md");
    for lesson in course::catalogue() {
        assert!(text.contains(&format!("`#/lesson/{}", lesson.id)), "{}", lesson.id);
    }
}
