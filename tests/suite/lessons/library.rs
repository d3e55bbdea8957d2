//! Tests the manifest and lesson directories, using a small library in a temporary directory.

use std::fs;

use dojo_lesson::{Lesson, loader::library::Library};

const MANIFEST: &str = r#"shared = ["notes", "more"]
[[sections]]
id = "topic"
kind = "standalone"
title = "Topic"
then = "topic"
lessons = [
    { name = "long", windows = "second-host" },
    { name = "short" },
]
"#;

const HEADER: &str = r#"format = 2
id = "long"
title = "Title"
summary = "Summary."
minutes = 10
audience = "Anyone."
host = "linux"
world = "single"
text = "Text."
"#;

// The last line has no line break, which must not merge it with the next file's first line.
const STEPS: &str = r#"[[steps]]
id = "connect"
title = "Connect"
text = "Connect."
hints = ["Hint."]
solution = ["ssh"]
goal = { event = "connected" }"#;

const NOTE: &str = r#"[[coach]]
id = "note"
when = { event = "connected" }
text = "Note."
example = ["ssh"]
"#;

/// Compiles every lesson, after passing each file's path and contents through `edit`.
fn compile(edit: impl Fn(&str, &str) -> (String, String)) -> Result<Vec<Lesson>, String> {
    let long = format!("{HEADER}[windows]\nid = \"second-host\"\n");
    let fields = "intends = [\"user bob\"]\nshared = [\"other\"]\n";
    let short = HEADER.replace("long", "short") + fields + STEPS;
    let other_note = NOTE.replace("note", "other");
    let root = tempfile::tempdir().unwrap();
    for (path, text) in [
        ("manifest.toml", MANIFEST),
        ("shared/notes.toml", NOTE),
        ("shared/more.toml", &other_note),
        ("topic/short.toml", &short),
        ("topic/long/lesson.toml", &long),
        ("topic/long/steps.toml", STEPS),
        ("topic/long/coaching.toml", NOTE),
    ] {
        let (path, text) = edit(path, text);
        let path = root.path().join("static/courses").join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    fs::write(root.path().join("static/courses/indexed-events.json"), "{}").unwrap();

    let library = Library::read(root.path()).map_err(|error| error.to_string())?;
    let mut lessons = Vec::new();
    for (section, listing) in library.manifest.lessons() {
        let versions = library.load(section, listing).map_err(|e| e.to_string())?;
        lessons.extend(versions.into_iter().map(|version| version.lesson));
    }
    Ok(lessons)
}

/// Asserts that replacing `from` with `to` in a file fails at `place`, which is `FILE:LINE`.
#[track_caller]
fn assert_error(place: &str, from: &str, to: &str, expected: &str) {
    let error = compile(|path, text| {
        let count = usize::from(place.starts_with(path));
        (path.to_owned(), text.replacen(from, to, count))
    })
    .unwrap_err();
    assert!(
        error.starts_with(&format!("static/courses/{place}: ")),
        "{error}"
    );
    assert!(error.contains(expected), "{error}");
}

#[test]
fn lessons_get_their_order_and_the_damage_check_without_asking() {
    let as_on_windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let lessons = compile(|path, text| (path.to_owned(), as_on_windows(text))).unwrap();
    let next: Vec<_> = lessons.iter().map(|it| it.next.clone().unwrap()).collect();
    assert_eq!(next, ["short", "short", "long"]);
    assert_eq!(lessons[1].coach[0].id, "note");
    assert!(lessons[0].damage.as_ref().unwrap().intended.is_empty());
    assert_eq!(lessons[2].damage.as_ref().unwrap().intended.len(), 1);
}

#[test]
fn errors_name_the_file_and_line_in_a_lessons_directory() {
    assert_error("topic/long/lesson.toml:5", "10", "true", "minutes");
    assert_error("topic/long/steps.toml:1", "title", "#", "title");
    assert_error("topic/long/steps.toml:7", "connected", "x", "steps.goal");
    assert_error("topic/long/steps.toml:7", "}", "", "valid TOML");
    assert_error("topic/long/coaching.toml:4", "Note.", "", "coach.text");
    assert_error("topic/long/coaching.toml:1", "", "since = 2\n", "only");
    assert_error("topic/short.toml:5", "10", "true", "minutes");
}

#[test]
fn errors_in_shared_notes_name_their_own_file_and_line() {
    assert_error("shared/notes.toml:4", "text", "txet", "txet");
    assert_error("shared/more.toml:3", "connected", "x", "coach.when");
    assert_error("shared/more.toml:4", "Note.", "", "included by short");
}

#[test]
fn the_manifest_and_the_files_must_agree() {
    assert_error("manifest.toml:9", "short", "long", "more than once");
    assert_error("manifest.toml:6", "then = \"", "then = \"x", "no section");
    assert_error("manifest.toml:6", "then", "runbook_end", "no lesson");
    assert_error(
        "manifest.toml:3",
        "then",
        "surprises = true #",
        "no runbook",
    );
    assert_error(
        "manifest.toml:8",
        " }",
        ", surprises = true }",
        "no runbook",
    );
    assert_error("manifest.toml:3", "standalone", "course", "needs a tool");
    assert_error("topic/long/lesson.toml:1", "second", "x", "hosts and IDs");
    assert_error("topic/short.toml:1", "", "next = 'x'\n", "sets the order");

    for (from, to, expected) in [
        ("coaching", "notes", "long/notes.toml:1: nothing uses"),
        ("short.toml", "short.txt", "short.toml:1: the manifest"),
    ] {
        let error = compile(|path, text| (path.replace(from, to), text.to_owned())).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}
