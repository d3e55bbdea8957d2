//! Tests how unaided versions are credited, both as their own items and from a guided lesson.

use dojo_base::saved;
use dojo_classroom::platform::Record;
use dojo_lab::Input;

use super::{SCORM_12, complete_lesson, complete_unaided, deliver, record_for, report, round_trip};
use crate::support::Terminal;

#[test]
fn only_an_attempt_without_help_gets_the_full_score() {
    let command = Input::Line("touch notes".to_owned());
    for (first, score, label) in [
        (vec![command.clone()], 100, "Unaided: "),
        (vec![Input::Hint], 70, "Completed: "),
        (vec![command, Input::Undo], 70, "Completed: "),
    ] {
        let terminal = complete_unaided(&first);
        let report = report(SCORM_12, &record_for(&terminal), &terminal);
        assert_eq!(report.score, Some(score), "{first:?}");
        assert_eq!(report.has_passed(None), Some(true));
        assert_eq!(report.has_passed(Some(0.8)), Some(score == 100));

        let [outcome] = &report.interactions[..] else {
            panic!("{:?}", report.interactions);
        };
        assert_eq!(outcome.id, "activate-linux-unaided");
        assert_eq!(outcome.is_correct, score == 100);
        assert!(outcome.response.starts_with(label), "{outcome:?}");
    }
}

#[test]
fn starting_over_earns_nothing_until_the_attempt_is_finished() {
    let mut terminal = complete_unaided(&[Input::Hint]);
    let mut record = record_for(&terminal);
    deliver(&mut record, &terminal);
    terminal.apply(Input::Reset);
    assert!(!record.observe(&terminal.lab));
    assert_eq!(record.score(), Some(70));

    assert!(record.observe(&complete_unaided(&[]).lab));
    assert_eq!(record.score(), Some(100));
    assert!(deliver(&mut record, &terminal)[0].is_correct);
}

#[test]
fn worse_attempt_is_not_reported() {
    let terminal = complete_unaided(&[]);
    let mut record = record_for(&terminal);
    deliver(&mut record, &terminal);

    let mut record = round_trip(&record);
    let hinted = complete_unaided(&[Input::Hint]);
    record.observe(&hinted.lab);
    assert_eq!(record.score(), Some(100));
    assert_eq!(deliver(&mut record, &hinted), []);
}

#[test]
fn unaided_version_can_only_raise_the_guided_score() {
    let guided = complete_lesson(Some("log-in"));
    let mut record = record_for(&guided);
    assert!(!record.observe_unaided(&guided.lab));
    assert!(!record.observe_unaided(&Terminal::lesson("activate-linux-unaided").lab));

    for (first, score) in [(&[Input::Hint][..], 80), (&[], 100)] {
        assert!(record.observe_unaided(&complete_unaided(first).lab));
        assert_eq!(record.score(), Some(score));
        let outcome = deliver(&mut record, &guided).pop().unwrap();
        assert_eq!(outcome.id, "activate-linux-unaided");
        assert_eq!(outcome.is_correct, score == 100);
    }
}

#[test]
fn guided_lesson_still_needs_its_own_steps() {
    let mut record = Record::new(7);
    record.observe_unaided(&complete_unaided(&[]).lab);
    assert_eq!(record.score(), None);

    let guided = complete_lesson(Some("log-in"));
    let (merged, _) = Record::reconcile(Some(record_for(&guided)), Some(round_trip(&record)), 9);
    assert_eq!(merged.score(), Some(100));
    record.observe(&guided.lab);
    assert_eq!(record.score(), Some(100));
}

#[test]
fn score_from_a_release_that_ignored_hints_is_kept() {
    let released = concat!(
        r#"{"format":1,"enrolment":7,"revision":9,"steps":{"ticket":true},"score":100,"#,
        r#""told":["completed","passed"],"is_known":true,"finishes":1,"is_finished":true}"#
    );
    let mut record: Record = saved::read(released).unwrap();
    assert_eq!(saved::write(&record), released);
    record.observe(&complete_unaided(&[Input::Hint]).lab);
    assert_eq!(record.score(), Some(100));
}
