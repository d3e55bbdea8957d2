//! Tests that a lesson file stays the same exercise from one release to the next.

use dojo_classroom::authoring;

/// The file has the four fields that have no effect, and events with text that needs escaping.
/// Version 0.1.2 produced both expected values.
#[test]
fn a_lesson_file_keeps_its_id_and_its_goals_digest() {
    let file = authoring::load("pinned.toml", include_str!("pinned_lesson.toml")).unwrap();
    assert_eq!(file.custom_lesson.lesson().goals_digest, "ff8813b1");
    assert_eq!(file.custom_lesson.id(), "own-d93fcd5ed754");
}
