//! Course percentages when a lesson couldn't be verified, and overrides for a whole lesson.

use std::rc::Rc;

use dojo_classroom::results::{
    self, CourseResult, GradeOverride, LessonVersion, ResultFile, Submissions,
};
use dojo_lab::{
    RecordedInput,
    course::{Achievement, Course},
};

use super::course::{assign_no_exam, blank_exam, course_file, open, report, solved, verify};
use crate::support::learner::Learner;

const LESSON: &str = "activate-linux";

fn course() -> &'static Course {
    Course::find("operate-with-cmu").unwrap()
}

/// Returns the course percentage for lessons whose percentages add up to `sum`.
fn average(sum: usize) -> Option<usize> {
    Some(sum / course().lessons().len())
}

fn class(files: &[CourseResult]) -> Submissions {
    open(&Vec::from_iter(
        files.iter().map(|it| it.to_json().unwrap()),
    ))
}

fn percents(class: &Submissions) -> Vec<Option<usize>> {
    let rows = report(class).rows;
    rows.iter().map(results::CourseRow::percent).collect()
}

/// Returns a finished lesson that was resumed elsewhere, so it can't be replayed.
fn resumed() -> ResultFile {
    let mut result = solved(LESSON, 1);
    Rc::make_mut(&mut result.attempts[0].inputs[0]).input = RecordedInput::Gap;
    result
}

fn reporting_completion(mut file: CourseResult) -> CourseResult {
    file.add_progress(LESSON, Some(Achievement::Completed), [].into());
    file
}

fn grade(points: usize) -> GradeOverride {
    GradeOverride {
        hundredths: 0,
        points,
        reason: "Excused".to_owned(),
    }
}

fn override_first_lesson(class: &mut Submissions, points: usize) {
    let id = report(class).rows[0].lessons[0].lesson_override.id.clone();
    class.lesson_overrides.insert(id, grade(points));
}

fn assign_exam(class: &mut Submissions) {
    let mut versions = LessonVersion::all(course().lessons()[0]);
    class.set_assigned_exam(versions.find(|it| it.id() == LESSON).unwrap(), true);
}

#[test]
fn unverified_work_leaves_the_course_percentage_empty_until_it_is_overridden() {
    let partial = Learner::start(LESSON, 1, None)
        .play(&["^connect"])
        .result("");
    for (case, file) in [
        ("resumed", course_file("Ann", [resumed()])),
        ("unrecorded", reporting_completion(course_file("Ann", []))),
        (
            "partly recorded",
            reporting_completion(course_file("Ann", [partial])),
        ),
    ] {
        let mut class = class(&[file]);
        assert_eq!(percents(&class), [None], "{case}");
        override_first_lesson(&mut class, 80);
        assert_eq!(percents(&class), [average(80)], "{case}");
    }

    let mut class = class(&[course_file("Ann", [resumed()])]);
    let total = class.results[0].result.total_points().unwrap();
    class.results[0].grade_override = Some(grade(total));
    assert_eq!(percents(&class), [average(100)]);
}

#[test]
fn settled_lessons_keep_the_course_percentage() {
    let files = [
        course_file("Ann", []),
        reporting_completion(course_file("Bob", [solved(LESSON, 1)])),
        // The exam decides the score, whatever happened in practice.
        reporting_completion(course_file("Cy", [blank_exam("activate-linux-unaided", 2)])),
    ];
    let mut class = class(&files);
    assign_no_exam(&mut class);
    assert_eq!(percents(&class), [Some(0), average(100), Some(0)]);
}

#[test]
fn a_copy_is_pending_until_the_other_file_is_removed() {
    let mut class = class(&["Ann", "Bob"].map(|name| course_file(name, [solved(LESSON, 1)])));
    assert_eq!(percents(&class), [None, None]);
    class.remove_file_of(1);
    assert_eq!(percents(&class), [average(100)]);
}

#[test]
fn verify_prints_no_percentage_for_a_pending_course() {
    let files = [course_file("Ann", [resumed()]).to_json().unwrap()];
    let pending = "pending, with 1 lesson to verify or override";
    let (status, gradebook, errors) = verify(&files, &["--gradebook"]);
    assert_eq!(status, 3);
    assert!(
        gradebook.contains(r#""Ann","Operate with CMU","","0""#),
        "{gradebook}"
    );
    assert!(errors.contains(pending), "{errors}");
    let (_, text, _) = verify(&files, &[]);
    assert!(
        text.contains(&format!("completed, score {pending}")),
        "{text}"
    );
}

#[test]
fn an_absent_learner_stays_excused_when_they_send_more_work() {
    for earlier in [vec![], vec![blank_exam("users", 5)]] {
        let mut first = class(&[course_file("Flo", earlier.clone())]);
        assign_exam(&mut first);
        assert_eq!(percents(&first), [Some(0)]);
        override_first_lesson(&mut first, 90);
        assert_eq!(percents(&first), [average(90)]);
        let gradebook = results::course_gradebook_csv(&[report(&first)]);
        assert!(
            gradebook.contains(r#""missing-exam","","Excused""#),
            "{gradebook}"
        );

        let more = earlier.into_iter().chain([solved(LESSON, 1)]);
        let mut second = class(&[course_file("flo", more), course_file("Gus", [])]);
        assign_exam(&mut second);
        second.lesson_overrides = first.lesson_overrides;
        assert_eq!(percents(&second), [average(90), Some(0)]);
    }
}

#[test]
fn an_excuse_does_not_apply_to_someone_else_with_the_same_name() {
    let flo = |seed| course_file("Flo", [blank_exam("users", seed)]);
    let mut first = class(&[flo(5)]);
    override_first_lesson(&mut first, 90);
    for (files, expected) in [(vec![flo(6)], 0), (vec![flo(5), flo(6)], 1)] {
        let mut later = class(&files);
        later.lesson_overrides.clone_from(&first.lesson_overrides);
        let excused = percents(&later).into_iter().filter(|it| *it != Some(0));
        assert_eq!(excused.count(), expected);
    }
}
