//! Checks which differences between a result and its replay are excused when another build recorded
//! it.

use std::rc::Rc;

use dojo_classroom::results::{self, Claim, ResultFile, Verdict, WarningKind};
use dojo_lab::{
    Input, Lab, Start,
    course::{self, Achievement, Exercise},
};
use dojo_lesson::{Fact, Goal};

use crate::support::{
    self,
    learner::{Learner, verdict},
};

const TICKET: &str = "activate-linux-unaided";

const WITH_SECOND_OFFICER: [&str; 8] = [
    "^connect",
    "^start",
    "loginHSM PRECO admin password",
    "changePswd PRECO admin Own-Passw0rd",
    "y",
    "createUser CO deputy Other-Passw0rd",
    "y",
    "loginHSM CO admin Own-Passw0rd",
];

/// Starts the ticket as a build would that rejects a second officer.
fn strict_learner() -> Learner {
    let mut lesson = course::built_in(TICKET).unwrap();
    let no_others = Goal::Fact(Fact::NoOtherUsers(vec!["admin".to_owned()]));
    let no_others = Goal::WithMessage(
        Box::new(no_others),
        vec![dojo_lesson::Inline::Text("No".into())],
    );
    lesson.steps[0].goal = Goal::AllOf(vec![lesson.steps[0].goal.clone(), no_others]);
    let start = Start::lesson(Exercise::find(TICKET).unwrap(), 1).unwrap();
    let mut learner = Learner::new(Lab::new(start, Some(Rc::new(lesson))));
    learner.play(&WITH_SECOND_OFFICER).play(&["quit"]);
    learner.send(Input::Check);
    assert!(!learner.lab.is_complete());
    learner
}

fn from_older_build(mut result: ResultFile) -> String {
    for attempt in &mut result.attempts {
        attempt.version = "0.1.0+older".into();
    }
    result.write()
}

/// Returns the claim that's graded after verification.
fn verified_claim(text: &str) -> Claim {
    let parsed = ResultFile::read(text).unwrap();
    let checked = results::check_blocking(String::new(), parsed, support::run_job);
    assert_eq!(checked.verdict, Verdict::Verified(Vec::new()));
    checked.result.graded().unwrap().claim.clone()
}

#[test]
fn work_that_now_passes_earns_its_credit() {
    let result = strict_learner().result("Ann");
    assert!(matches!(verdict(&result.write()), Verdict::Failed(_)));
    let claim = verified_claim(&from_older_build(result));
    assert_eq!(claim.achievement, Some(Achievement::Unaided));
}

#[test]
fn work_that_now_passes_sooner_is_verified() {
    let mut learner = strict_learner();
    learner.send(Input::Hint);
    learner.play(&[
        "^start",
        "loginHSM CO admin Own-Passw0rd",
        "deleteUser CO deputy",
        "quit",
    ]);
    learner.send(Input::Check);
    let result = learner.result("Ann");
    let recorded = result.attempts[0].claim.clone();
    assert_eq!(recorded.achievement, Some(Achievement::Completed));

    let claim = verified_claim(&from_older_build(result));
    assert_eq!(claim.achievement, Some(Achievement::Unaided));
    assert!(claim.commands < recorded.commands);
}

#[test]
fn work_that_passed_at_a_pause_keeps_its_credit_unless_the_line_did_harm() {
    let cli =
        "CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 /opt/cloudhsm/bin/cloudhsm-cli";
    let play = |rest: &str| {
        let mut learner = Learner::start("repair-key-cannot-sign", 1, None);
        learner.play(&[
            "^connect",
            &format!(
                "{cli} key set-attribute --filter attr.label=invoices --name sign --value true"
            ),
            &format!(
                "{cli} crypto sign ecdsa --key-filter attr.label=invoices --hash-function sha256 \
                 --data YWJjMTIz; {rest}"
            ),
        ]);
        learner.result("Ann")
    };
    let at_pause = play("true").attempts.remove(0).claim;
    assert!(at_pause.complete);
    let harm = format!("sleep 30; {cli} key delete --filter attr.label=invoices");
    for (rest, keeps_credit) in [
        ("sleep 30; ls", true),
        ("read answer; ls", true),
        (&harm, false),
    ] {
        let mut result = play(rest);
        result.attempts[0].claim = at_pause.clone();
        let verdict = verdict(&from_older_build(result));
        assert_eq!(
            verdict == Verdict::Verified(Vec::new()),
            keeps_credit,
            "{rest}: {verdict}"
        );
    }
}

#[test]
fn an_earlier_attempt_that_now_passes_becomes_the_graded_one() {
    let mut learner = strict_learner();
    learner.send(Input::Reset).play(&["^connect", "ls"]);
    let result = learner.result("Ann");
    assert_eq!(result.graded_index(), Some(1));
    assert!(verified_claim(&from_older_build(result)).complete);
}

#[test]
fn a_claim_to_more_than_the_replay_earns_is_not_verified() {
    let mut unfinished = Learner::start(TICKET, 1, None);
    unfinished.play(&WITH_SECOND_OFFICER);
    let mut result = unfinished.result("Ann");
    result.attempts[0].claim.complete = true;
    result.attempts[0].claim.reached = 1;
    let verdict_of = |result| verdict(&from_older_build(result));
    assert!(matches!(verdict_of(result), Verdict::OtherVersion(_)));

    let mut helped = unfinished;
    helped.send(Input::Hint).play(&["quit"]).send(Input::Check);
    let exaggerations: [fn(&mut Claim); 3] = [
        |claim| claim.achievement = Some(Achievement::Unaided),
        |claim| claim.hints = 0,
        |claim| claim.seconds -= 1,
    ];
    for exaggerate in exaggerations {
        let mut result = helped.result("Ann");
        // On its own, this would look like a replay that finishes sooner.
        result.attempts[0].claim.commands += 1;
        exaggerate(&mut result.attempts[0].claim);
        assert!(matches!(verdict_of(result), Verdict::OtherVersion(_)));
    }
}

#[test]
fn an_earlier_attempt_from_before_an_upgrade_is_flagged_only_if_it_does_not_replay() {
    let mut learner = Learner::start(TICKET, 1, None);
    learner.play(&["^connect", "ls"]).send(Input::Reset);
    learner.play(&["^connect", "pwd"]);
    let mut result = learner.result("Ann");
    result.attempts[0].version = "0.1.0+older".into();
    let warnings = |result: &ResultFile| {
        let parsed = ResultFile::read(&result.write()).unwrap();
        let checked = results::check_blocking(String::new(), parsed, support::run_job);
        assert!(checked.is_verified());
        results::grades(&[checked])[0].warning_kinds()
    };
    assert_eq!(warnings(&result), []);

    result.attempts[0].claim.commands += 1;
    assert_eq!(warnings(&result), [WarningKind::UnverifiedAttempt]);
}
