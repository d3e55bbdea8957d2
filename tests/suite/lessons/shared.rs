//! Tests how a custom lesson includes built-in notes and situations, by ID or by group.

use dojo_classroom::authoring::{self, LessonTests, TEMPLATE};
use dojo_lesson::loader;

fn including(ids: &[&str]) -> String {
    let line = TEMPLATE.lines().find(|line| line.starts_with("shared"));
    TEMPLATE.replace(line.unwrap(), &format!("shared = {ids:?}"))
}

fn note_ids(shared: &[&str]) -> Vec<String> {
    let lesson = authoring::load("x", &including(shared))
        .unwrap()
        .authored
        .lesson;
    lesson.coach.into_iter().map(|note| note.id).collect()
}

#[test]
fn a_group_includes_its_members_and_nested_groups_once() {
    let linux = note_ids(&["linux"]);
    assert!(linux.contains(&"wrong-key".to_owned()));
    assert!(!linux.contains(&"call-operator".to_owned()));
    assert_eq!(note_ids(&["wrong-key", "ssh", "linux"]), linux);
}

#[test]
fn a_group_can_include_only_what_is_defined_before_it() {
    let shared = "[[groups]]\nid = 'loop'\nincludes = ['loop']";
    let error = loader::load("x", &including(&["loop"]), ("shared", shared)).unwrap_err();
    assert!(error.message.contains("includes an unknown ID"), "{error}");
}

#[test]
fn lesson_can_use_every_documented_group() {
    let rows = include_str!("../../../docs/lesson-reference.md")
        .lines()
        .skip_while(|line| !line.starts_with("| Topic | IDs |"))
        .take_while(|line| !line.is_empty());
    let ids: Vec<_> = rows
        .flat_map(|row| row.split('`').skip(1).step_by(2))
        .collect();
    let lesson = authoring::load("x", &including(&ids)).unwrap();
    assert!(lesson.authored.lesson.coach.len() > 30);
    assert_eq!(LessonTests::new(&lesson, None, None).run_all().failures, []);
}
