//! Exam warnings across a lesson's versions, and course grades when an exam was assigned.

use std::collections::BTreeMap;

use dojo_classroom::results::{
    self, CourseReport, CourseResult, GradeOverride, LessonVersion, ResultFile, Submissions,
    WarningKind::{self, NotAnExam, Retake},
};
use dojo_lab::course::Course;

use super::{
    common::solve,
    course::{blank_exam, open, report, solved, verify},
};
use crate::support::learner::{DATE, Learner};

const COURSE: &str = "operate-with-cmu";
const LESSON: &str = "Activate a cluster";
const GUIDED: &str = "activate-linux";
const UNAIDED: &str = "activate-linux-unaided";
const WINDOWS: &str = "activate-windows-unaided";

/// Moves the attempt to an hour before any [`blank_exam`].
fn earlier(mut result: ResultFile) -> ResultFile {
    let attempt = &mut result.attempts[0];
    attempt.began = DATE.replace("T10", "T09");
    attempt.ended = attempt.began.clone();
    result
}

fn practice(id: &str, seed: u64) -> ResultFile {
    earlier(solved(id, seed))
}

fn passed_exam(id: &str, seed: u64) -> ResultFile {
    earlier(solve(&mut Learner::start(id, seed, Some(30))).result(""))
}

fn file(course: &str, name: &str, results: impl IntoIterator<Item = ResultFile>) -> String {
    let mut file = CourseResult::new(name, DATE, Course::find(course).unwrap());
    for result in results {
        file.add_result(result);
    }
    file.to_json().unwrap()
}

/// Practices the guided lesson and then fails the unaided exam.
fn ana() -> String {
    file(COURSE, "Ana", [practice(GUIDED, 1), blank_exam(UNAIDED, 1)])
}

/// Practices the guided lesson and skips the exam.
fn cy() -> String {
    file(COURSE, "Cy", [practice(GUIDED, 2)])
}

/// Takes the guided lesson as an exam and then fails the unaided one.
fn dee() -> String {
    file(
        COURSE,
        "Dee",
        [passed_exam(GUIDED, 3), blank_exam(UNAIDED, 3)],
    )
}

/// Passes the unaided exam on Windows.
fn eve() -> String {
    file(COURSE, "Eve", [passed_exam(WINDOWS, 4)])
}

/// Never starts the lesson.
fn flo() -> String {
    file(COURSE, "Flo", [blank_exam("users", 5)])
}

fn assign(class: &mut Submissions, id: &str) {
    let lessons = Course::find(COURSE).unwrap().lessons();
    let version = LessonVersion::all(lessons[0]).find(|it| it.id() == id);
    class.set_assigned_exam(version.unwrap(), true);
}

fn cells(line: &str) -> Vec<&str> {
    let (_, quoted) = line.split_once('"').unwrap();
    quoted.strip_suffix('"').unwrap().split("\",\"").collect()
}

fn rows(gradebook: &str) -> Vec<BTreeMap<&str, &str>> {
    let mut lines = gradebook.lines().map(cells);
    let headers = lines.next().unwrap();
    lines
        .inspect(|row| assert_eq!(row.len(), headers.len()))
        .map(|row| headers.iter().copied().zip(row).collect())
        .collect()
}

/// Returns each learner's percentage, source, exercise, and override for `lesson`.
fn scores(gradebook: &str, lesson: &str) -> Vec<String> {
    let columns = ["%", "source", "exercise", "override"].map(|it| format!("{lesson} ({it})"));
    rows(gradebook)
        .iter()
        .map(|row| columns.each_ref().map(|it| row[it.as_str()]).join(","))
        .collect()
}

fn lesson_warnings(class: &Submissions) -> Vec<Vec<WarningKind>> {
    let rows = report(class).rows.into_iter();
    rows.map(|row| row.lessons[0].warnings.clone()).collect()
}

/// Returns each warning about a single result, after the learner's name and the exercise ID.
fn result_warnings(files: &[String]) -> Vec<String> {
    let class = open(files);
    let mut lines = Vec::new();
    for grade in results::grades(&class.results) {
        let ResultFile { name, exercise, .. } = &class.results[grade.index].result;
        let kinds = grade.warnings.iter().map(|it| it.kind.name());
        lines.extend(kinds.map(|kind| format!("{name} {exercise} {kind}")));
    }
    lines.sort();
    lines
}

fn single(name: &str, mut result: ResultFile) -> String {
    name.clone_into(&mut result.name);
    result.write()
}

#[test]
fn a_skipped_exam_is_flagged() {
    let files = [ana(), cy(), flo()];
    assert_eq!(
        lesson_warnings(&open(&files)),
        [vec![], vec![NotAnExam], vec![]]
    );
    assert_eq!(result_warnings(&files), ["Cy activate-linux not-an-exam"]);
    assert_eq!(lesson_warnings(&open(&[cy()])), [[]]);
}

#[test]
fn an_exam_in_a_second_version_is_a_retake_and_does_not_flag_other_exam_takers() {
    let files = [ana(), dee()];
    assert_eq!(lesson_warnings(&open(&files)), [vec![], vec![Retake]]);
    assert_eq!(
        result_warnings(&files),
        [
            "Dee activate-linux retake",
            "Dee activate-linux-unaided retake"
        ]
    );
    let (_, text, _) = verify(&files, &[]);
    for expected in [
        "Incomplete; Exam: 0%; Unaided exam on Linux\n",
        "Exam: 100%; Guided exam on Linux; Retook the exam\n",
        "also took \"Activate a cluster from Linux\" as an exam, before this one.",
    ] {
        assert!(text.contains(expected), "{expected} isn't in {text}");
    }
}

#[test]
fn a_single_result_shows_an_exam_in_another_version() {
    let mut guided = Learner::start(GUIDED, 1, Some(30));
    let mut attempts = solve(&mut guided).dated_attempts();
    attempts[0].began = DATE.replace("T10", "T09");
    attempts[0].ended = attempts[0].began.clone();
    let mut exam = blank_exam(UNAIDED, 1);
    exam.set_related(attempts);
    assert_eq!(
        result_warnings(&[single("Dee", exam)]),
        ["Dee activate-linux-unaided retake"]
    );
}

#[test]
fn an_easier_exam_does_not_excuse_practicing_the_one_that_the_class_took() {
    let files = [
        single("Ana", blank_exam(UNAIDED, 1)),
        single("Bob", blank_exam(UNAIDED, 2)),
        single("Cy", solved(UNAIDED, 3)),
        single("Cy", passed_exam(GUIDED, 3)),
    ];
    assert_eq!(
        result_warnings(&files),
        ["Cy activate-linux-unaided not-an-exam"]
    );
}

#[test]
fn a_namesakes_exam_does_not_hide_a_skipped_one() {
    let skipped = file(COURSE, "Ana", [practice(GUIDED, 2)]);
    let took = file(COURSE, "Ana", [blank_exam(UNAIDED, 1)]);
    assert_eq!(
        lesson_warnings(&open(&[skipped, took])),
        [vec![NotAnExam], vec![]]
    );
}

#[test]
fn only_an_assigned_exam_earns_points() {
    let files = [ana(), cy(), dee(), eve(), flo()];
    let gradebook = |options: &[&str]| {
        let (status, gradebook, errors) = verify(&files, &[options, &["--gradebook"]].concat());
        assert_eq!((status, errors.as_str()), (0, ""));
        gradebook
    };
    let default = gradebook(&["--no-exam", UNAIDED]);
    assert_eq!(
        scores(&default, LESSON),
        [
            "0,exam,activate-linux-unaided,",
            "100,practice,activate-linux,",
            "100,exam,activate-linux,",
            "100,exam,activate-windows-unaided,",
            ",,,",
        ]
    );

    let assigned = gradebook(&["--exam", UNAIDED]);
    assert_eq!(
        scores(&assigned, LESSON),
        [
            "0,assigned-exam,activate-linux-unaided,",
            "0,missing-exam,,",
            "0,assigned-exam,activate-linux-unaided,",
            "0,missing-exam,,",
            "0,missing-exam,,",
        ]
    );
    let cy = &rows(&assigned)[1];
    assert_eq!(cy[LESSON], "Completed");
    assert_eq!(cy["Course (%)"], "0");
    assert_eq!(cy["Warnings"], format!("{LESSON}: Not taken as an exam"));
    let other = "Create and manage users";
    assert_eq!(scores(&assigned, other), scores(&default, other));

    let either_host = gradebook(&["--exam", UNAIDED, "--exam", WINDOWS]);
    assert_eq!(
        scores(&either_host, LESSON)[2..4],
        [
            "0,assigned-exam,activate-linux-unaided,",
            "100,assigned-exam,activate-windows-unaided,",
        ]
    );
}

#[test]
fn practicing_the_assigned_version_earns_nothing() {
    let files = [file(COURSE, "Cy", [solved(UNAIDED, 1)])];
    let (status, text, errors) = verify(&files, &["--exam", UNAIDED]);
    assert_eq!(status, 0);
    assert!(text.contains("; 0%; Assigned exam missing"), "{text}");
    assert!(errors.contains("No one submitted a verified"), "{errors}");
}

#[test]
fn an_override_is_shown_only_where_it_decides_the_score() {
    let mut class = open(&[ana(), cy()]);
    assign(&mut class, UNAIDED);
    for checked in &mut class.results {
        if checked.result.exercise == GUIDED {
            checked.grade_override = Some(GradeOverride {
                hundredths: 0,
                points: checked.result.total_points().unwrap(),
                reason: "=Oral exam".to_owned(),
            });
        }
    }
    let report = report(&class);
    assert_eq!(
        report.rows[1].lessons[0].source_label().unwrap(),
        "Assigned exam missing"
    );
    assert_eq!(report.rows[1].lessons[0].unused_overrides.len(), 1);
    assert_eq!(
        scores(&results::course_gradebook_csv(&[report]), LESSON),
        [
            "0,assigned-exam,activate-linux-unaided,",
            "0,missing-exam,,"
        ]
    );
}

#[test]
fn a_skipped_exam_is_pending_until_the_instructor_decides() {
    let files = [ana(), cy()];
    for (options, score) in [
        (&[][..], ",practice,activate-linux,"),
        (&["--exam", UNAIDED], "0,missing-exam,,"),
        (&["--no-exam", UNAIDED], "100,practice,activate-linux,"),
    ] {
        let (_, gradebook, errors) = verify(&files, &[options, &["--gradebook"]].concat());
        assert_eq!(scores(&gradebook, LESSON)[1], score);
        assert_eq!(
            rows(&gradebook)[1]["Course (%)"].is_empty(),
            options.is_empty()
        );
        assert_eq!(errors.contains("--no-exam"), options.is_empty(), "{errors}");
    }
    let (status, ..) = verify(&files, &["--exam", UNAIDED, "--no-exam", UNAIDED]);
    assert_eq!(status, 2);
}

#[test]
fn every_table_and_export_has_the_same_scores() {
    let gus = file(COURSE, "Gus", [solved("users", 6)]);
    let files = [ana(), cy(), gus];
    let mut class = open(&files);
    assign(&mut class, UNAIDED);
    let gradebook = |class: &Submissions| results::course_gradebook_csv(&[report(class)]);
    let (_, printed, _) = verify(&files, &["--gradebook", "--exam", UNAIDED]);
    assert_eq!(scores(&printed, LESSON), scores(&gradebook(&class), LESSON));

    let before = report(&class);
    let id = |row: usize| before.rows[row].lessons[0].lesson_override.id.clone();
    let grade = GradeOverride::parse("55", "Oral exam", 100).unwrap();
    class.lesson_overrides.insert(id(0), grade);
    class.excuses.insert(id(2), "Out sick".to_owned());
    class.share_lesson_overrides();
    assert_eq!(
        scores(&gradebook(&class), LESSON),
        [
            "55,assigned-exam,activate-linux-unaided,Oral exam",
            "0,missing-exam,,",
            ",missing-exam,,Out sick"
        ]
    );
    let excused = &report(&class).rows[2];
    assert_eq!(excused.lessons[0].label(), "Excused");
    assert_eq!(excused.percent(), Some(100 / (before.rows[2].total() - 1)));
    assert_eq!(excused.lessons[0].warnings, []);

    let exercises = results::ExerciseSummary::all(&class.results);
    let exam = exercises.iter().find(|it| it.id == UNAIDED).unwrap();
    let total = class.total_points(exam.grades[0].index);
    let points = (55.0 * total as f64 / 100.0).to_string();
    let by_exercise = results::gradebook_csv(&class.results, exam);
    assert_eq!(rows(&by_exercise)[0]["Final points"], points);
    let attempts = results::csv(&class.results);
    let attempt = rows(&attempts)
        .into_iter()
        .find(|row| row["exercise"] == UNAIDED);
    assert_eq!(attempt.unwrap()["final_points"], points);
}

#[test]
fn source_columns_follow_the_others_for_every_course() {
    let bob = file("manage-users", "Bob", [blank_exam("users-cloudhsm-cli", 1)]);
    let class = open(&[bob, cy()]);
    let reports = CourseReport::all(&class, &results::grades(&class.results));
    let gradebook = results::course_gradebook_csv(&reports);
    assert_eq!(
        scores(&gradebook, "Manage users with CloudHSM CLI"),
        ["0,exam,users-cloudhsm-cli,", ",,,"]
    );
    assert_eq!(
        scores(&gradebook, LESSON),
        [",,,", "100,practice,activate-linux,"]
    );

    // These positions were released when the two courses had 3 and 11 lessons.
    let lessons = 3 + 11;
    let headers = cells(gradebook.lines().next().unwrap());
    assert_eq!(headers[7 + 2 * lessons], "Warnings");
    assert_eq!(headers[8 + 2 * lessons], "Files");
}

#[test]
fn an_exam_option_that_cannot_apply_is_an_error() {
    let files = [cy()];
    for (options, expected, message) in [
        (
            &["--exam", "activate-linux-unaded"][..],
            2,
            "Did you mean activate-linux-unaided?",
        ),
        (&["--exam", "drill-easy-1"], 2, "isn't part of a course"),
        (&["--exam", GUIDED, "--csv"], 2, "can't be used with"),
        (&["--exam", GUIDED, "--json"], 2, "can't be used with"),
        (
            &["--exam", "users-cloudhsm-cli"],
            1,
            "needs a course result",
        ),
    ] {
        let (status, output, errors) = verify(&files, options);
        assert_eq!((status, output.as_str()), (expected, ""), "{options:?}");
        assert!(errors.contains(message), "{errors}");
    }
}

#[test]
fn one_version_warning_leaves_room_for_a_missing_exam() {
    let older = [GUIDED, "users"].map(|id| {
        let mut result = practice(id, 2);
        result.version = "0.1.0+older".into();
        result
    });
    let mut class = open(&[file(COURSE, "Cy", older)]);
    assign(&mut class, UNAIDED);
    let gradebook = results::course_gradebook_csv(&[report(&class)]);
    assert_eq!(
        rows(&gradebook)[0]["Warnings"],
        "Saved by another version | Activate a cluster: Not taken as an exam"
    );

    let exercises = results::ExerciseSummary::all(&class.results);
    assert_eq!(exercises[0].flagged(), 1);
    assert_eq!(exercises[0].needing_review(), 0);
}

#[test]
fn an_override_that_an_exam_takes_the_place_of_is_reported() {
    let excused = GradeOverride::parse("1", "Excused", 1).unwrap();
    // Cy missed the exam, and Ana took it.
    for file in [cy(), ana()] {
        let mut class = open(&[file]);
        assign(&mut class, UNAIDED);
        assert_eq!(class.results[0].result.exercise, GUIDED);
        class.results[0].grade_override = Some(excused.clone());
        let unused = &report(&class).rows[0].lessons[0].unused_overrides;
        assert_eq!(unused, &[(0, excused.clone())]);
    }
}
