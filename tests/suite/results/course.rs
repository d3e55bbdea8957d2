//! Course results: one file per learner, and one table and gradebook for the class.

use std::{collections::BTreeMap, fs, process::Command, rc::Rc};

use dojo_base::{
    saved::{self, Value},
    text_file::BYTES_MAX,
};
use dojo_classroom::{
    authoring::script,
    results::{
        self, ClassReport, CourseReport, CourseResult, ExerciseSummary, GradeOverride, ResultFile,
        Submissions,
    },
};
use dojo_lab::{
    Input, RecordedInput,
    course::{self, Achievement, Course},
};

use crate::support::{
    self, effort,
    learner::{DATE, Learner},
};

const FORMULA: &str = "=cmd|' /C calc'!A0";
const MARKUP: &str = "<img src=x>\u{1b}[2J\u{202e}";
const SAMPLE: &str = include_str!("../../samples/course_result_1.json");

pub(super) fn solved(id: &str, seed: u64) -> ResultFile {
    let mut learner = Learner::start(id, seed, None);
    for step in course::built_in(id).unwrap().steps {
        script::run(&mut learner, &step.solution).unwrap();
    }
    if learner.lab.is_unaided() {
        learner.send(Input::Check);
    }
    assert!(learner.lab.is_complete(), "{id}");
    learner.result("")
}

fn watched(seed: u64) -> ResultFile {
    let mut learner = Learner::start("activate-linux", seed, None);
    learner
        .play(&["^connect", "^start", "^log-in"])
        .send(Input::Show("changePswd PRECO admin Kiyomizu7".into()))
        .send(Input::Show("y".into()))
        .play(&["quit"])
        .result("")
}

pub(super) fn blank_exam(id: &str, seed: u64) -> ResultFile {
    Learner::start(id, seed, Some(30)).play(&["ls"]).result("")
}

fn answers(correct: &[bool]) -> BTreeMap<String, bool> {
    let questions = course::built_in("activate-linux").unwrap().questions;
    questions
        .into_iter()
        .map(|question| question.id)
        .zip(correct.iter().copied())
        .collect()
}

pub(super) fn course_file(
    name: &str,
    results: impl IntoIterator<Item = ResultFile>,
) -> CourseResult {
    let mut file = CourseResult::new(name, DATE, Course::find("operate-with-cmu").unwrap());
    for result in results {
        file.add_result(result);
    }
    file
}

fn five_learners() -> Vec<String> {
    let completed = Some(Achievement::Completed);
    let ids = ["activate-linux", "activate-linux-unaided", "users"];
    let mut ann = course_file("Ann", ids.map(|id| solved(id, 1)));
    ann.add_progress("activate-linux", completed, answers(&[true, false]));
    ann.add_progress("activate-linux-unaided", None, answers(&[true, true]));

    let exam = blank_exam("activate-linux-unaided", 2);
    let mut bob = course_file("Bob", [exam, solved("activate-windows", 2)]);
    bob.add_progress("activate-windows", completed, answers(&[false, false]));

    let mut cem = course_file("Cem", [watched(3)]);
    cem.add_progress(
        "activate-linux",
        Some(Achievement::Watched),
        answers(&[true, true]),
    );
    cem.add_progress("users", completed, [("<made-up>".to_owned(), false)].into());

    let mut unrecorded = course_file(FORMULA, []);
    unrecorded.add_progress(
        "activate-linux-unaided",
        Some(Achievement::Unaided),
        answers(&[]),
    );

    let stopped = Learner::start("users", 5, None).play(&["ls"]).result("");
    let files = [ann, bob, cem, unrecorded, course_file(MARKUP, [stopped])];
    files.iter().map(|file| file.to_json().unwrap()).collect()
}

pub(super) fn open(files: &[String]) -> Submissions {
    let mut class = Submissions::default();
    for (number, text) in files.iter().enumerate() {
        let name = format!("{number}.json");
        class.append(Submissions::check_blocking(&name, text, support::run_job).unwrap());
    }
    class
}

/// Says that the first lesson wasn't assigned as an exam.
pub(super) fn assign_no_exam(class: &mut Submissions) {
    let lesson = Course::find("operate-with-cmu").unwrap().lessons()[0];
    for version in results::LessonVersion::all(lesson) {
        class.set_assigned_exam(version, false);
    }
}

pub(super) fn report(class: &Submissions) -> CourseReport {
    CourseReport::all(class, &results::grades(&class.results)).remove(0)
}

/// Returns each learner's status in the activation and in `users`.
fn statuses(report: &CourseReport) -> Vec<[String; 2]> {
    report
        .rows
        .iter()
        .map(|row| [0, 2].map(|lesson| row.lessons[lesson].label()))
        .collect()
}

/// Runs `hsm-dojo verify` and returns its exit status, output, and errors.
pub(super) fn verify(files: &[String], options: &[&str]) -> (i32, String, String) {
    let directory = tempfile::tempdir().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"));
    command
        .current_dir(directory.path())
        .arg("verify")
        .args(options);
    for (number, text) in files.iter().enumerate() {
        let name = format!("{number}.json");
        fs::write(directory.path().join(&name), text).unwrap();
        command.arg(name);
    }
    let output = command.output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (
        output.status.code().unwrap(),
        text(output.stdout),
        text(output.stderr),
    )
}

#[test]
fn five_learners_get_one_table_and_gradebook() {
    let mut class = open(&five_learners());
    assign_no_exam(&mut class);
    assert_eq!(class.count_verified(), (4, 5));
    let report = report(&class);
    assert_eq!(
        statuses(&report),
        [
            ["Not started", "Incomplete"],
            ["Unaided (unverified)", "Not started"],
            ["Unaided", "Completed"],
            ["Incomplete", "Not started"],
            ["Watched", "Completed (unverified)"],
        ]
    );
    assert_eq!(report.lessons[0], "Activate a cluster");
    let completed: Vec<_> = report
        .rows
        .iter()
        .map(results::CourseRow::completed)
        .collect();
    assert_eq!(completed, [0, 0, 2, 1, 0]);
    assert!(matches!(report.rows[4].lessons[0].percent, Some(1..100)));

    let questions = course::built_in("activate-linux").unwrap().questions;
    let text = |index: usize| dojo_lesson::plain_sentence(&questions[index].text);
    let missed: Vec<_> = report
        .missed_questions
        .iter()
        .map(|it| (it.text.clone(), it.missed, it.answered))
        .collect();
    assert_eq!(missed, [(text(1), 2, 3), (text(0), 1, 3)]);

    let gradebook = results::course_gradebook_csv(&[report]).replace('"', "");
    assert_eq!(gradebook.lines().count(), 6);
    let total = Course::find("operate-with-cmu").unwrap().lessons().len();
    let score = 200 / total;
    for row in [
        format!(
            "\nAnn,Operate with CMU,{score},2,{total},1,2,Unaided,100,Completed,100,Not started,,"
        ),
        format!("\nBob,Operate with CMU,0,1,{total},0,2,Incomplete,0,Not started,,"),
        format!("\n'{FORMULA},Operate with CMU,,0,{total},0,0,Unaided (unverified),,"),
    ] {
        assert!(gradebook.contains(&row), "{row} isn't in {gradebook}");
    }
}

#[test]
fn bad_files_are_named_and_do_not_affect_the_others() {
    let mut files = five_learners();
    let (status, expected, _) = verify(&files, &["--gradebook"]);
    assert_eq!(status, 3, "one file has no recordings");
    files.extend([
        files[0].clone(),
        files[3].clone(),
        files[1].replace(r#""complete":false"#, r#""complete":true"#),
        files[3].replace(r#""unaided""#, r#""completed""#),
        files[0][..200].to_owned(),
        files[0].clone() + &" ".repeat(BYTES_MAX),
    ]);

    let (status, gradebook, errors) = verify(&files, &["--gradebook"]);
    assert_eq!(status, 1);
    assert_eq!(
        gradebook.replace(" | 5.json", "").replace(" | 6.json", ""),
        expected
    );
    for message in [
        "Skipped 5.json: all of its attempts are already in 0.json.",
        "Skipped 6.json: all of its progress is already in 3.json.",
        "7.json: the file was edited",
        "activate-linux-unaided, attempt 1, complete",
        "8.json: the file was edited",
        "9.json: the file is truncated",
        "10.json: the file is larger than the 12 MB limit",
    ] {
        assert_eq!(errors.matches(message).count(), 1, "{message} in {errors}");
    }

    let (_, text, _) = verify(&files[1..5], &[]);
    assert!(text.contains("Incomplete; Exam: 0%"), "{text}");
    assert!(text.contains("Most missed questions"), "{text}");
    for output in [text, gradebook] {
        assert!(output.contains("<img src=x>") && !output.contains(['\u{1b}', '\u{202e}']));
    }
}

#[test]
fn json_and_csv_treat_an_embedded_result_like_any_other() {
    let result = watched(1);
    let single = [result.write()];
    let embedded = [course_file("", [result]).to_json().unwrap()];
    for format in ["--json", "--csv"] {
        assert_eq!(verify(&embedded, &[format]), verify(&single, &[format]));
    }
    assert_eq!(verify(&single, &["--gradebook"]).0, 1);
    assert_eq!(verify(&embedded, &["--gradebook", "--csv"]).0, 2);
}

#[test]
fn a_recomputed_checksum_does_not_earn_a_grade() {
    let text = course_file("Ann", [blank_exam("users", 1)])
        .to_json()
        .unwrap();
    let forge = |pointer: &str, value: Value| {
        let mut tree = saved::parse(&text).unwrap();
        *tree.pointer_mut(pointer).unwrap() = value;
        Submissions::check_blocking("a.json", &results::with_checksum(tree), support::run_job)
    };
    let class = forge("/results/0/attempts/0/claim/complete", true.into()).unwrap();
    assert_eq!(statuses(&report(&class)), [["Not started", "Not accepted"]]);
    for (pointer, value, message) in [
        ("/results/0/name", "Bob".into(), "comes from another file"),
        ("/course", "other".into(), "no course with the ID other"),
        ("/format", 2.into(), "needs a newer version"),
        ("/results", 2.into(), "can't read"),
    ] {
        assert!(
            forge(pointer, value).unwrap_err().contains(message),
            "{pointer}"
        );
    }
}

#[test]
fn namesakes_stay_apart_and_copies_are_on_hold_until_one_is_removed() {
    let files = [("Ann", 1), ("ann", 2), ("Bob", 2)]
        .map(|(name, seed)| course_file(name, [watched(seed)]).to_json().unwrap());
    let mut class = open(&files);
    class.append(class.clone());
    class.remove_repeats();
    let row = |status| [status, "Not started"];
    assert_eq!(
        statuses(&report(&class)),
        ["Watched", "On hold", "On hold"].map(row)
    );

    class.remove_file_of(2);
    assert_eq!(statuses(&report(&class)), ["Watched", "Watched"].map(row));
    assert!(report(&class).rows.iter().all(|row| row.has_namesake));
}

#[test]
fn single_results_join_the_row_and_the_first_exam_or_its_override_decides() {
    let retake = blank_exam("activate-linux", 1);
    let mut first = blank_exam("activate-windows", 2);
    first.attempts[0].began = DATE.replace("T10", "T09");
    let file = course_file("", [retake.clone(), blank_exam("users", 3)]);
    let mut class = open(&[retake.write(), first.write(), file.to_json().unwrap()]);
    assert!(class.skipped(&ClassReport::new(&class.results)).is_empty());

    class.results[1].grade_override = Some(GradeOverride {
        hundredths: 0,
        points: first.attempts[0].claim.score().1,
        reason: "Oral exam".to_owned(),
    });
    let report = report(&class);
    assert_eq!(statuses(&report), [["Incomplete", "Incomplete"]]);
    assert_eq!(report.rows[0].lessons[0].percent, Some(100));

    class.results[1].grade_override = None;
    assert_eq!(self::report(&class).rows[0].lessons[0].result, Some(1));
}

#[test]
fn a_whole_course_fits_with_room_for_many_more_attempts() {
    let course = Course::find("build-a-cluster").unwrap();
    let mut file = CourseResult::new("../Zoë", DATE, course);
    let lessons: Vec<_> = effort::quick_sample(course.lessons(), 3).collect();
    for lesson in &lessons {
        file.add_result(solved(lesson.linux.id, 1));
    }
    assert_eq!(file.file_name(), "hsm-dojo-course-Zoë-build-a-cluster.json");
    let text = file.to_json().unwrap();
    assert!(text.len() * 50 < BYTES_MAX, "{} bytes", text.len());
    let row = &report(&open(&[text])).rows[0];
    assert_eq!(
        (row.completed(), row.percent()),
        (
            lessons.len(),
            Some(100 * lessons.len() / course.lessons().len())
        )
    );
}

#[test]
fn a_course_over_the_size_limit_is_not_saved() {
    let mut result = blank_exam("users", 1);
    result.version = "x".repeat(BYTES_MAX);
    let error = course_file("Ann", [result]).to_json().unwrap_err();
    assert!(error.contains("larger than the 12 MB limit"), "{error}");
}

#[test]
fn the_format_1_sample_still_opens() {
    let report = report(&open(&[SAMPLE.to_owned()]));
    assert_eq!(statuses(&report), [["Completed", "Completed (unverified)"]]);
    assert_eq!(report.missed_questions.len(), 1);
}

#[test]
fn more_practice_never_lowers_a_lesson() {
    let lesson = |result| {
        let class = open(&[course_file("Ann", [result]).to_json().unwrap()]);
        let grade = &report(&class).rows[0].lessons[0];
        (grade.label(), grade.percent.unwrap())
    };
    let mut learner = Learner::start("activate-linux", 1, None);
    let partial = lesson(learner.play(&["^connect", "^start"]).result(""));
    assert!(partial.1 > 0);
    assert_eq!(
        lesson(learner.send(Input::Reset).play(&["ls"]).result("")),
        partial
    );

    let mut result = solved("activate-linux", 1);
    let mut imported = solved("activate-linux", 2).attempts.remove(0);
    Rc::make_mut(&mut imported.inputs[0]).input = RecordedInput::Gap;
    result.attempts.push(imported);
    assert_eq!(lesson(result), ("Completed".to_owned(), 100));
}

#[test]
fn watching_is_not_counted_as_completing() {
    let class = open(&[watched(1).write()]);
    let summary = ExerciseSummary::all(&class.results).remove(0);
    assert_eq!((summary.verified(), summary.completed()), (1, 0));
}

#[test]
fn verify_mentions_another_version_once_for_a_file_and_once_for_its_learner() {
    let course = Course::find("operate-with-cmu").unwrap();
    let mut file = CourseResult::new("Ann", DATE, course);
    for id in ["activate-linux", "users"] {
        let mut result = solved(id, 1);
        result.version = "0.1.0+older".into();
        file.add_result(result);
    }
    let (_, text, _) = verify(&[file.to_json().unwrap()], &[]);
    assert_eq!(text.matches("saved with HSM Dojo").count(), 1, "{text}");
    assert_eq!(
        text.matches("Saved by another version").count(),
        1,
        "{text}"
    );
}

#[test]
fn every_cmu_ticket_counts_in_an_exam_a_course_result_and_a_learning_platform() {
    let lessons = Course::find("operate-with-cmu").unwrap().lessons();
    for (index, lesson) in lessons.iter().enumerate() {
        let Some(ticket) = lesson.linux.unaided else {
            continue;
        };
        for exam in [None, Some(60)] {
            let mut learner = Learner::start(ticket.id, 1, exam);
            let step = &course::built_in(ticket.id).unwrap().steps[0];
            script::run(&mut learner, &step.solution).unwrap();
            learner.send(Input::Check);

            let file = course_file("Ann", [learner.result("")]);
            let report = report(&open(&[file.to_json().unwrap()]));
            let grade = &report.rows[0].lessons[index];
            assert_eq!(grade.percent, Some(100), "{}", ticket.id);

            let mut record = dojo_classroom::platform::Record::new(1);
            record.observe(&learner.lab);
            assert_eq!(record.score(), Some(100), "{}", ticket.id);
        }
    }
}
