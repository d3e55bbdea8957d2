//! Tests for the list of built-in lessons and the outline of each one.

use dojo_lab::course::{self, Course, Exercise};
use dojo_lesson::loader::library::{LessonKind, Listing};

use super::common::{authored, load_lessons};
use crate::support::{LIBRARY, lessons};

/// Asserts that a lesson has exactly the `expected` steps, each given as `(id, is_optional)`.
#[track_caller]
fn assert_steps(id: &str, expected: &[(&str, bool)]) {
    let lesson = course::built_in(id).unwrap();
    let steps: Vec<_> = lesson
        .steps
        .iter()
        .map(|step| (step.id.as_str(), step.optional))
        .collect();
    assert_eq!(steps, expected, "{id}");
}

#[test]
fn courses_follow_the_manifest() {
    for (section, listing) in LIBRARY.manifest.lessons() {
        for (_, id) in listing.versions() {
            for entry in Exercise::find(id).unwrap().entry.with_unaided() {
                let expected = (section.kind == LessonKind::Course).then(|| section.id());
                assert_eq!(Course::of(entry).map(|course| course.id), expected, "{id}");
                assert_eq!(entry.guided_id(), id);
            }
        }
    }
    for section in &LIBRARY.manifest.sections {
        if let Some(course) = Course::find(section.id()) {
            let found = course.lessons().into_iter().map(|it| it.linux.id);
            let listed = section.lessons.iter().map(Listing::linux_id);
            assert!(found.eq(listed), "{}", course.id);
        }
    }
}

#[test]
fn lessons_are_short_and_have_hints() {
    for lesson in load_lessons(lessons::all()) {
        if let Some(next) = &lesson.next {
            assert!(course::built_in(next).is_some(), "{}", lesson.id);
        }

        let minutes = if Exercise::find(&lesson.id).unwrap().entry.is_repair_drill() {
            5..=5
        } else {
            10..=20
        };
        assert!(minutes.contains(&lesson.minutes), "{}", lesson.id);
        assert!(
            lesson.steps.iter().all(|step| step.hints.len() >= 2),
            "{}: every step needs at least two hints",
            lesson.id
        );

        let optional_count = lesson.steps.iter().filter(|step| step.optional).count();
        assert!(optional_count < lesson.steps.len() / 2, "{}", lesson.id);
    }
}

#[test]
fn cmu_activation_lessons_follow_the_aws_procedure() {
    for id in ["activate-linux", "activate-windows"] {
        assert_steps(
            id,
            &[
                ("connect", false),
                ("start-cmu", false),
                ("list-users", true),
                ("log-in", false),
                ("change-password", false),
                ("list-again", true),
                ("prove", true),
                ("quit", false),
            ],
        );
    }
}

#[test]
fn cloudhsm_cli_activation_lessons_follow_the_aws_procedure() {
    for id in [
        "activate-cloudhsm-cli-linux",
        "activate-cloudhsm-cli-windows",
    ] {
        assert_steps(
            id,
            &[
                ("connect", false),
                ("certificate", false),
                ("configure", false),
                ("start-tool", false),
                ("list-users", true),
                ("activate-cluster", false),
                ("prove", true),
                ("list-again", true),
                ("quit", false),
            ],
        );
    }
}

#[test]
fn compiled_lessons_match_their_source_files() {
    for authored in &authored(lessons::all()) {
        let built_in = course::built_in(&authored.lesson.id).unwrap();
        // Avoid `assert_eq!`, which would print both lessons in full on failure.
        let is_same = format!("{:?}", authored.lesson) == format!("{built_in:?}");
        assert!(is_same, "{} has changed since it was built", built_in.id);
    }
}
