//! Checks that course results from earlier releases are still verified and earn the same grade.
//!
//! A sample has a `case` that says how far the learner got, the `grade` that the release gave, and
//! the course result `file`.

use dojo_classroom::{
    authoring::script,
    results::{self, CourseReport, CourseResult, Submissions},
};
use dojo_lab::course::{COURSES, Course, CourseLesson};
use serde_json::{Value, json};

use super::samples;
use crate::support::{
    self, effort,
    learner::{DATE, Learner},
};

const KIND: &str = "course-results";

fn grade(text: &str) -> Value {
    let class = Submissions::check_blocking("course.json", text, support::run_job).unwrap();
    let report = CourseReport::all(&class, &results::grades(&class.results)).remove(0);
    let row = &report.rows[0];
    json!({
        "verified": class.count_verified() == (1, 1),
        "completed": row.completed(),
        "percent": row.percent(),
        "answered": row.answered,
        "correct": row.correct,
    })
}

#[test]
fn samples_are_verified_with_the_same_grade() {
    for sample in effort::quick_sample(samples::read(KIND), 1) {
        let file = &sample["file"];
        let name = format!("{} ({})", file["course"], sample["case"]);
        assert_eq!(grade(&file.to_string()), sample["grade"], "{name}");
    }
}

/// Returns the file of a learner who completed `lessons` and missed each one's first question.
fn course_result(course: &Course, lessons: &[CourseLesson]) -> String {
    let mut file = CourseResult::new("Learner", DATE, course);
    for entry in lessons.iter().map(|lesson| lesson.linux) {
        let mut learner = Learner::start(entry.id, 1, None);
        let lesson = learner.lab.lesson().unwrap().clone();
        for step in &lesson.steps {
            script::attempt(&mut learner, &step.solution).unwrap();
        }
        assert!(learner.lab.is_complete(), "{}", entry.id);

        let questions = lesson.questions.into_iter().enumerate();
        let answers = questions.map(|(index, question)| (question.id, index > 0));
        file.add_progress(entry.id, learner.lab.achievement(), answers.collect());
        file.add_result(learner.result(""));
    }
    file.to_json().unwrap()
}

#[test]
#[ignore = "`make save-release` runs it"]
fn record() {
    let mut recorded = Vec::new();
    for course in &COURSES {
        let lessons = course.lessons();
        for (case, count) in [("two lessons", 2), ("finished", lessons.len())] {
            let text = course_result(course, &lessons[..count]);
            let grade = grade(&text);
            assert_eq!(grade["verified"], true, "{}: {case}", course.id);
            let file: Value = text.parse().unwrap();
            recorded.push(json!({ "case": case, "grade": grade, "file": file }));
        }
    }
    samples::write(KIND, &recorded);
}
