//! Grades files from before and after a lesson was added to a course.

use std::collections::BTreeMap;

use dojo_base::saved::{self, Value};
use dojo_classroom::results::{
    self, CourseReport, CourseResult, CourseRow, LessonVersion, VERSION,
};
use dojo_lab::course::{Achievement, COURSES, Course, CourseLesson};
use serde_json::json;

use super::course::{blank_exam, open, report, solved, verify};
use crate::support::learner::DATE;

const OLD_VERSION: &str = "0.1.0+8a69e699";

/// How many lessons each course had before course results listed them.
const ORIGINAL_COUNTS: [usize; 5] = [11, 6, 3, 8, 11];
const ORIGINAL_COUNT: usize = ORIGINAL_COUNTS[3];

fn course() -> &'static Course {
    Course::find("work-with-keys").unwrap()
}

fn added_lessons() -> Vec<CourseLesson> {
    course().lessons().split_off(ORIGINAL_COUNT)
}

/// Returns the file that this build saves for a learner who completed the first lesson.
fn new_file(name: &str, seed: u64) -> Value {
    let mut file = CourseResult::new(name, DATE, course());
    file.add_result(solved("first-key", seed));
    saved::parse(&file.to_json().unwrap()).unwrap()
}

/// Rewrites a file as if it came from a release that didn't list lessons.
fn as_old(mut tree: Value) -> Value {
    tree.as_object_mut().unwrap().remove("lessons").unwrap();
    tree["version"] = OLD_VERSION.into();
    if let Some(version) = tree.pointer_mut("/results/0/attempts/0/version") {
        *version = OLD_VERSION.into();
    }
    tree
}

fn with_field(mut tree: Value, pointer: &str, value: Value) -> Value {
    match tree.pointer_mut(pointer) {
        Some(field) => *field = value,
        None => tree[&pointer[1..]] = value,
    }
    tree
}

fn row(trees: &[Value]) -> CourseRow {
    let files: Vec<_> = trees.iter().cloned().map(results::with_checksum).collect();
    let [row] = report(&open(&files)).rows.try_into().unwrap();
    row
}

#[test]
fn a_new_file_lists_its_lessons_under_the_checksum() {
    let mut tree = new_file("Ann", 1);
    let ids: Vec<_> = course().lessons().iter().map(|it| it.linux.id).collect();
    assert_eq!(tree["lessons"], json!(ids));

    tree["lessons"].as_array_mut().unwrap().pop();
    let (status, _, errors) = verify(&[tree.to_string()], &[]);
    assert_eq!(status, 1);
    assert!(errors.contains("first change: lessons"), "{errors}");
}

#[test]
fn a_file_without_a_list_covers_the_original_lessons() {
    for (course, count) in COURSES.iter().zip(ORIGINAL_COUNTS) {
        let text = CourseResult::new("Ann", DATE, course).to_json().unwrap();
        let row = row(&[as_old(saved::parse(&text).unwrap())]);
        assert_eq!(row.total(), count, "{}", course.id);
    }
}

#[test]
fn a_list_can_add_lessons_but_not_remove_them() {
    let new = new_file("Ann", 1);
    let old = as_old(new.clone());
    let all = course().lessons().len();
    let list = |tree: &Value, ids| with_field(tree.clone(), "/lessons", ids);
    let version = |pointer| with_field(old.clone(), pointer, VERSION.into());
    for (case, tree, total) in [
        ("full list", list(&old, new["lessons"].clone()), all),
        (
            "short list",
            list(&old, json!(["first-key"])),
            ORIGINAL_COUNT,
        ),
        (
            "foreign IDs",
            list(&old, json!(["users", "future"])),
            ORIGINAL_COUNT,
        ),
        ("shortened new file", list(&new, json!(["first-key"])), all),
        ("saved by this build", version("/version"), all),
        (
            "recorded by this build",
            version("/results/0/attempts/0/version"),
            all,
        ),
    ] {
        let row = row(&[tree]);
        assert_eq!(
            (row.total(), row.percent()),
            (total, Some(100 / total)),
            "{case}"
        );
    }
    assert_eq!(row(&[old, new]).total(), all, "an old file and a new one");
}

#[test]
fn work_or_an_assigned_exam_makes_a_lesson_count() {
    let last = *course().lessons().last().unwrap();
    let expected = ORIGINAL_COUNT + added_lessons().len().min(1);
    let old = results::with_checksum(as_old(new_file("", 1)));

    let with_result = open(&[old.clone(), blank_exam(last.linux.id, 1).write()]);
    assert_eq!(report(&with_result).rows[0].total(), expected);

    let mut with_exam = open(&[old]);
    with_exam.set_assigned_exam(LessonVersion::all(last).next().unwrap(), true);
    assert_eq!(report(&with_exam).rows[0].total(), expected);

    let mut file = CourseResult::new("Ann", DATE, course());
    file.add_progress(last.linux.id, Some(Achievement::Watched), BTreeMap::new());
    let with_progress = as_old(saved::parse(&file.to_json().unwrap()).unwrap());
    assert_eq!(row(&[with_progress]).total(), expected);
}

#[test]
fn a_mixed_class_is_graded_on_what_each_learner_had() {
    let all = course().lessons().len();
    let files = [
        solved("first-key", 1).write(),
        results::with_checksum(as_old(new_file("Ann", 2))),
        results::with_checksum(new_file("Bob", 3)),
    ];
    let totals =
        |report: &CourseReport| -> Vec<_> { report.rows.iter().map(CourseRow::total).collect() };
    assert_eq!(totals(&report(&open(&files[..2]))), [ORIGINAL_COUNT; 2]);
    let report = report(&open(&files));
    assert_eq!(totals(&report), [all, ORIGINAL_COUNT, all]);

    let (status, text, _) = verify(&files, &[]);
    assert_eq!(status, 0);
    assert!(
        text.contains("Ann: 1 of 8 lessons completed, 12%"),
        "{text}"
    );
    assert_eq!(text.matches("Added later").count(), added_lessons().len());

    let gradebook = verify(&files, &["--gradebook"]).1.replace('"', "");
    let [headers, _, ann, bob] = gradebook.lines().collect::<Vec<_>>().try_into().unwrap();
    assert!(ann.starts_with("Ann,Work with keys,12,1,8,"), "{ann}");
    assert!(
        bob.starts_with(&format!("Bob,Work with keys,{},1,{all},", 100 / all)),
        "{bob}"
    );
    for (line, status) in [(ann, "Added later"), (bob, "Not started")] {
        let cells: Vec<_> = line.split(',').collect();
        assert!(
            cells[24].ends_with(".json"),
            "the Files column moved: {line}"
        );
        let added = [status, "", "", "", ""].repeat(added_lessons().len());
        assert_eq!(cells[49..], added);
    }
    for title in &report.lessons[ORIGINAL_COUNT..] {
        assert!(
            headers.contains(&format!(",{title},{title} (%),{title} (source),")),
            "{headers}"
        );
    }
}
