//! Generates the lists in `docs/lessons.md` from the manifest, and checks that they're current.

use std::{env, fmt::Write, fs};

use dojo_lab::course::Exercise;
use dojo_lesson::loader::library::{LessonKind, Library, Listing};

use super::helpers::{read, root};

const PAGE: &str = "docs/lessons.md";

/// Formats every section of one kind, with a heading and a list of lessons for each.
fn sections(library: &Library, kind: LessonKind) -> String {
    let mut text = String::new();
    for section in library
        .manifest
        .sections
        .iter()
        .filter(|it| it.kind == kind)
    {
        writeln!(text, "\n### {}\n", section.title).unwrap();
        if kind == LessonKind::Course {
            writeln!(text, "{} (`#/course/{}`)\n", section.summary, section.id()).unwrap();
        }
        for (_, id) in section.lessons.iter().flat_map(Listing::versions) {
            let title = Exercise::find(id).unwrap().title();
            writeln!(text, "- {title} (`#/lesson/{id}`)").unwrap();
        }
    }
    text
}

#[test]
fn the_lesson_list_matches_the_manifest() {
    let library = Library::read(root()).unwrap();
    let mut page = read(PAGE);
    for kind in [
        LessonKind::Standalone,
        LessonKind::Course,
        LessonKind::Scenario,
    ] {
        let marker = format!("<!-- generated: {kind:?} -->\n");
        let start = page.find(&marker).unwrap() + marker.len();
        let end = start + page[start..].find("\n## ").unwrap();
        page.replace_range(start..end, &sections(&library, kind));
    }
    if env::var_os("RENEW").is_some() {
        fs::write(root().join(PAGE), &page).unwrap();
    }
    let is_current = page == read(PAGE);
    assert!(is_current, "{PAGE} is stale; run `make lesson-list`");

    // The drills are described by hand.
    for (_, lesson) in library.manifest.lessons() {
        let link = format!("`#/lesson/{}", lesson.linux_id());
        assert!(page.contains(&link), "{link}");
    }
}
