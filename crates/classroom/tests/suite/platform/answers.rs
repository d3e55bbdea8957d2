//! Tests how answers to a lesson's closing questions become interactions.

use dojo_base::saved;
use dojo_classroom::platform::{Edition, Record};
use dojo_view::quiz;

use super::{SCORM_12, complete_lesson, deliver, record_for, report, round_trip};

const LESSON: &str = "activate-linux";

#[test]
fn choice_is_reported_by_its_text() {
    let terminal = complete_lesson(None);
    let question = &quiz::questions(&terminal.lab)[0];
    let mut correct = Vec::new();
    for number in ["1", "2", "3", "4"] {
        let mut record = record_for(&terminal);
        for invalid in ["", "0", "5", "CO"] {
            assert!(!record.observe_answer(LESSON, question, invalid));
        }
        assert!(record.observe_answer(LESSON, question, number));
        assert_eq!(record.score(), Some(100));

        let answer = deliver(&mut record, &terminal).pop().unwrap();
        assert!(answer.description.ends_with("What should you do?"));
        correct.extend(answer.is_correct.then_some(answer.response));
    }
    assert_eq!(correct, ["Set a new password in the first terminal"]);
}

#[test]
fn only_the_first_answer_is_reported() {
    let terminal = complete_lesson(None);
    let question = &quiz::questions(&terminal.lab)[2];
    let mut record = record_for(&terminal);
    let mut elsewhere = round_trip(&record);
    assert!(record.observe_answer(LESSON, question, " PRECO "));
    assert!(!record.observe_answer(LESSON, question, "CO"));

    let answers = deliver(&mut record, &terminal);
    assert_eq!(answers.len(), 1);
    let elements = Edition::Scorm12.interaction_elements(0, &answers[0]);
    let values: Vec<_> = elements.into_iter().map(|(_, value)| value).collect();
    assert_eq!(
        values,
        [
            "question-activate-linux-login-type",
            "fill-in",
            "PRECO",
            "wrong"
        ]
    );
    assert!(!round_trip(&record).observe_answer(LESSON, question, "CO"));

    elsewhere.observe_answer(LESSON, question, "CO");
    let (mut merged, _) = Record::reconcile(Some(elsewhere), Some(round_trip(&record)), 9);
    assert_eq!(deliver(&mut merged, &terminal), []);
}

#[test]
fn unsent_answer_waits_in_the_browser() {
    let terminal = complete_lesson(None);
    let question = &quiz::questions(&terminal.lab)[2];
    let mut record = record_for(&terminal);
    let stored = report(SCORM_12, &record, &terminal).record;
    record.observe_answer(LESSON, question, &"ü".repeat(5_000));
    assert_eq!(report(SCORM_12, &record, &terminal).record, stored);

    let browser = saved::read(&saved::write(&record)).ok();
    let (mut resumed, _) = Record::reconcile(browser, Some(round_trip(&record)), 9);
    let answers = deliver(&mut resumed, &terminal);
    assert_eq!(answers[0].response, "ü".repeat(247) + "...");
}
