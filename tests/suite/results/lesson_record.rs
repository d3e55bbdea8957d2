//! Tests that a lesson's guided, unaided, and exam attempts form one record.

use std::rc::Rc;

use dojo_classroom::results::{self, Grade, ResultFile, WarningKind};
use dojo_lab::{
    Input,
    course::Achievement::{Completed, Unaided},
};

use super::common::{solve, submit};
use crate::support::learner::Learner;

const GUIDED: &str = "activate-linux";
const TICKET: &str = "activate-linux-unaided";

fn finished(id: &str, seed: u64) -> Learner {
    let mut learner = Learner::start(id, seed, None);
    solve(&mut learner).send(Input::Check);
    learner
}

/// Grades the files together, and returns the first one's grade.
fn grade(files: &[&ResultFile]) -> Grade {
    let checked: Vec<_> = files.iter().copied().map(submit).collect();
    let mut grades = results::grades(&checked).into_iter();
    grades.find(|grade| grade.index == 0).unwrap()
}

#[test]
fn more_practice_keeps_the_best_verified_achievement() {
    let mut learner = finished(TICKET, 1);
    solve(learner.send(Input::Reset).send(Input::Hint)).send(Input::Check);
    let mut result = learner.result("Ann");
    assert_eq!(grade(&[&result]).best_achievement, Some(Unaided));
    assert_eq!(grade(&[&result]).achievement, Some(Unaided));
    assert!(results::csv(&[submit(&result)]).ends_with("\"completed\"\r\n"));

    result.attempts[0].version = "0.0.1".into();
    result.attempts[0].inputs.clear();
    assert_eq!(grade(&[&result]).best_achievement, Some(Completed));
}

#[test]
fn another_version_raises_the_achievement_but_not_the_points() {
    let mut exam = Learner::start(GUIDED, 1, Some(10)).result("Ann");
    let ticket = finished("activate-windows-unaided", 2);
    let separate = grade(&[&exam, &ticket.result("ann")]);
    exam.set_related(ticket.dated_attempts());
    for grade in [separate, grade(&[&exam])] {
        assert_eq!(grade.achievement, None);
        assert_eq!(
            (grade.best_achievement, grade.points),
            (Some(Unaided), Some(0))
        );
    }
}

#[test]
fn doubtful_or_unrelated_work_raises_nothing() {
    let mut guided = finished(GUIDED, 1).result("Ann");
    let ticket = finished(TICKET, 2);
    let (own, copy) = (ticket.result("Ann"), ticket.result("Bob"));
    let mut forged = own.clone();
    forged.attempts[0].inputs.clear();
    let namesake = finished(GUIDED, 3).result("Ann");
    let unrelated = finished("users-cloudhsm-cli-unaided", 4).result("Ann");
    for others in [
        [&forged, &copy],
        [&own, &copy],
        [&own, &namesake],
        [&unrelated, &copy],
    ] {
        assert_eq!(
            grade(&[&guided, others[0], others[1]]).best_achievement,
            Some(Completed)
        );
    }

    let mut attempts = ticket.dated_attempts();
    guided.set_related(attempts.clone());
    assert_eq!(grade(&[&guided, &copy]).best_achievement, Some(Completed));
    Rc::make_mut(&mut attempts[0].attempt).inputs.truncate(2);
    guided.set_related(attempts);
    assert_eq!(grade(&[&guided]).best_achievement, Some(Completed));
}

#[test]
fn the_guided_lesson_gets_a_warning_only_during_the_exam() {
    let at = |time| format!("2026-12-26T{time}:00.000Z");
    let mut exam = Learner::start(TICKET, 1, Some(10)).result("Ann");
    exam.attempts[0].ended = at("10:09");
    let mut guided = Learner::start(GUIDED, 2, None);
    guided.play(&["pwd"]);

    let during = vec![WarningKind::PracticedDuring];
    for (time, expected) in [("09:00", vec![]), ("10:05", during), ("11:00", vec![])] {
        let mut attempts = guided.dated_attempts();
        (attempts[0].began, attempts[0].ended) = (at(time), at(time));
        let mut alone = exam.clone();
        alone.set_related(attempts.clone());
        let lesson = guided.lab.lesson().unwrap();
        let separate = ResultFile::new("Ann", &at(time), lesson, None, attempts);
        for files in [&[&alone][..], &[&exam, &separate], &[&alone, &separate]] {
            let kinds: Vec<_> = grade(files).warnings.iter().map(|it| it.kind).collect();
            assert_eq!(kinds, expected, "{time}");
        }
    }
}
