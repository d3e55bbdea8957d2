//! Checks that rewording a lesson doesn't invalidate result files, including older files that have
//! no step or note IDs.

use std::rc::Rc;

use dojo_base::saved::{self, Value};
use dojo_classroom::results::{self, CheckedResult, ClassReport, ResultFile, Verdict};
use dojo_lab::{
    Input, Lab, Start,
    course::{self, Exercise},
};
use dojo_lesson::Lesson;
use serde_json::json;

use crate::support::{
    self,
    learner::{Learner, verdict},
};

/// Sample result files in the first release's format and wording, one per line. Never edit them.
const FIRST_RELEASE: &str = include_str!("../../samples/results_1.txt");

/// Plays an unfinished attempt at the activation lesson, with one mistake and one use of
/// **Show me**. Returns the result file as JSON.
fn unfinished_attempt(lesson: Lesson, seed: u64) -> Value {
    let start = Start::lesson(Exercise::find(&lesson.id).unwrap(), seed).unwrap();
    let mut learner = Learner::new(Lab::new(start, Some(Rc::new(lesson))));
    learner.play(&["^connect", "^start", "loginHSM PRECO admin Wrong-one1"]);
    learner.send(Input::Show("listUsers".into()));
    saved::parse(&learner.result(&format!("Learner {seed}")).write()).unwrap()
}

fn current_lesson() -> Lesson {
    course::built_in("activate-linux").unwrap()
}

fn reworded_lesson() -> Lesson {
    let mut lesson = current_lesson();
    lesson.title = "An older lesson title".to_owned();
    for step in &mut lesson.steps {
        step.title = format!("An older title for {}", step.id);
    }
    for note in &mut lesson.coach {
        if let Some(takeaway) = &mut note.takeaway {
            *takeaway = "An older takeaway.".to_owned();
        }
    }
    lesson
}

fn check(text: &str) -> CheckedResult {
    results::check_blocking(
        "result.json".to_owned(),
        ResultFile::read(text).unwrap(),
        support::run_job,
    )
}

#[test]
fn a_result_from_a_reworded_lesson_is_verified_and_shown_in_the_current_wording() {
    let old = unfinished_attempt(reworded_lesson(), 1);
    assert_eq!(
        old["attempts"][0]["claim"]["stopped_at"],
        "An older title for log-in"
    );

    let checked = check(&saved::write(&old));
    let current = check(&saved::write(&unfinished_attempt(current_lesson(), 1)));
    assert!(
        matches!(checked.verdict, Verdict::Verified(_)),
        "{}",
        checked.verdict
    );
    assert_eq!(checked, current);
}

#[test]
fn a_class_groups_a_mistake_across_wordings() {
    let results = [
        unfinished_attempt(reworded_lesson(), 1),
        unfinished_attempt(current_lesson(), 2),
    ];
    let class = ClassReport::new(&results.map(|result| check(&saved::write(&result))));
    assert!(!class.mistakes.is_empty());
    for mistake in class.mistakes {
        assert_eq!(
            mistake.learners,
            ["Learner 1", "Learner 2"],
            "{}",
            mistake.text
        );
    }
}

#[test]
fn wrong_ids_fail_verification_despite_a_recomputed_checksum() {
    let result = unfinished_attempt(current_lesson(), 1);
    let ids = json!({
        "stopped_at": "log-in",
        "shown": ["list-users"],
        "mistakes": { "wrong-password": 1 },
    });
    assert_eq!(result["attempts"][0]["claim"]["ids"], ids);

    for (field, value) in [
        ("stopped_at", json!("quit")),
        ("shown", json!(["connect"])),
        ("mistakes", json!({})),
    ] {
        let mut forged = result.clone();
        forged["attempts"][0]["claim"]["ids"][field] = value;
        let Verdict::Failed(reason) = verdict(&results::with_checksum(forged)) else {
            panic!("editing {field} should fail verification")
        };
        assert!(reason.starts_with("attempt 1, ids"), "{reason}");
    }
}

#[test]
fn results_from_the_first_release_are_verified_unless_the_lesson_changed() {
    assert_eq!(FIRST_RELEASE.lines().count(), 3);
    for text in FIRST_RELEASE.lines() {
        let stored = ResultFile::read(text).unwrap().result;
        let checked = check(text);
        // This lesson has a different starting state than it had in that release.
        if stored.exercise == "activate-cloudhsm-cli-windows" {
            assert_eq!(checked.verdict, Verdict::OtherVersion(stored.version));
            continue;
        }
        assert!(
            matches!(checked.verdict, Verdict::Verified(_)),
            "{}: {}",
            stored.exercise,
            checked.verdict
        );
        for (stored, replayed) in stored.attempts.iter().zip(&checked.result.attempts) {
            assert_eq!(stored.claim.ids, None);
            assert_eq!(stored.claim.stats(), replayed.claim.stats());
        }
    }
}

#[test]
fn completion_and_counts_are_still_compared_without_ids() {
    let result = saved::parse(FIRST_RELEASE.lines().next().unwrap()).unwrap();
    for (field, value) in [
        ("complete", json!(true)),
        ("hints", json!(0)),
        ("shown", json!([])),
        ("mistakes", json!([])),
    ] {
        let mut forged = result.clone();
        forged["attempts"][0]["claim"][field] = value;
        assert_eq!(
            verdict(&saved::write(&forged)),
            Verdict::Edited(format!("attempt 1, {field}"))
        );
        // Once the checksum is recomputed, only replay can detect the edit. The mismatch isn't
        // reported as a forgery, because an earlier version might simulate the lesson differently.
        assert!(
            matches!(
                verdict(&results::with_checksum(forged)),
                Verdict::OtherVersion(_)
            ),
            "{field}"
        );
    }
}
