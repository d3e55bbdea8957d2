//! Tests for exam mode and how exam attempts are graded.

use dojo_base::console::Effect;
use dojo_classroom::results::{
    self, CheckedResult, DatedAttempt, GradeOutcome, ResultFile, Verdict, WarningKind,
};
use dojo_lab::{FIRST_TERMINAL, Input, course::Counter};

use crate::support::learner::{DATE, Learner, verdict};

/// Returns the learner's latest attempt with its times set to `start` and `end` (both `HH:MM`).
fn attempt_between(learner: &Learner, start: &str, end: &str) -> DatedAttempt {
    let timestamp = |time| format!("2026-12-26T{time}:00.000Z");
    DatedAttempt {
        began: timestamp(start),
        ended: timestamp(end),
        ..learner.dated_attempts().pop().unwrap()
    }
}

#[test]
fn exam_disables_help_and_grades_the_first_attempt() {
    let mut exam = Learner::start("activate-linux", 1, Some(30));
    exam.play(&["^connect", "^start"])
        .play(&["loginHSM PRECO admin wrong-one"; 6]);

    let cluster_before = exam.lab.world().cluster.clone();
    let commands_before = exam.lab.tally().get(Counter::Commands);
    for input in [
        Input::Undo,
        Input::Reset,
        Input::Hint,
        Input::Show("quit".into()),
    ] {
        exam.send(input);
    }
    assert_eq!(exam.lab.world().cluster, cluster_before);
    assert_eq!(exam.lab.tally().get(Counter::Commands), commands_before);

    let resumed = exam.lab.resume(FIRST_TERMINAL);
    let mut effects = exam.effects.iter().chain(&resumed);
    assert!(!effects.any(|effect| matches!(effect, Effect::Coach(_))));
    assert_eq!(exam.lab.hints(FIRST_TERMINAL).total(), 0);
    assert!(exam.lab.step_feedback(FIRST_TERMINAL, false).is_empty());

    let mut retake = Learner::start("activate-linux", 2, Some(60));
    retake.play(&["^connect", "^start", "^activate", "quit"]);
    let mut later = retake.dated_attempts();
    later[0].began = "2026-12-26T11:00:00.000Z".to_owned();
    let result = ResultFile::new(
        "Ann",
        DATE,
        exam.lab.lesson().unwrap(),
        None,
        [later, exam.dated_attempts()].concat(),
    );

    let graded = &result.attempts[result.graded_index().unwrap()].claim;
    assert!(!graded.complete);
    assert_eq!(graded.hints, 0);
    assert!(graded.shown.is_empty());
    assert_eq!(graded.undone, 0);
    assert!(
        graded.mistake_count() > 0,
        "mistakes should be counted even though no coach notes appear"
    );
}

#[test]
fn remarks_flag_irregular_exam_attempts() {
    let mut exam = Learner::start("users", 1, Some(30));
    let earlier_copy = attempt_between(exam.play(&["pwd"]), "10:00", "10:01");
    exam.play(&["^connect"]);

    let mut other_tab = Learner::start("users", 1, Some(30));
    other_tab.play(&["pwd", "ls"]);

    let mut practice = Learner::start("users", 2, None);
    practice.play(&["pwd"]);

    let mut resumed = Learner::start("users", 3, None);
    resumed.play(&["pwd"]).lab.resume_recording(Vec::new());

    let attempts = vec![
        attempt_between(&exam, "10:00", "10:31"),
        attempt_between(&other_tab, "10:00", "10:02"),
        earlier_copy,
        attempt_between(&practice, "10:10", "10:11"),
        attempt_between(&resumed, "09:00", "09:01"),
    ];
    let result = ResultFile::new("Ann", DATE, exam.lab.lesson().unwrap(), None, attempts);
    assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));
    assert_eq!(
        result.attempts[result.graded_index().unwrap()]
            .claim
            .reached,
        1
    );

    let remarks = results::remarks(&result);
    let prefixes = [
        "3 exceeded the 30-minute",
        "1 is a practice attempt made before",
        "1 wasn't replayed",
        "2 is the same exam attempt",
        "4 is a practice attempt",
    ];
    assert_eq!(remarks.len(), 5, "{remarks:?}");
    for (remark, prefix) in remarks.iter().zip(prefixes) {
        assert!(
            remark["Attempt ".len()..].starts_with(prefix),
            "{remarks:?}"
        );
    }
}

#[test]
fn drill_exam_is_graded_on_the_final_state_alone() {
    const REPAIR: [&str; 5] = [
        "^connect",
        "^start",
        "loginHSM CO admin co12345",
        "server 0",
        "deleteUser CU old_app",
    ];
    let extra_user = ["exit", "createUser CU eve Own-Passw0rd", "y"];
    let deletion = ["exit", "deleteUser CU payroll"];
    let open_prompt = &extra_user[..2];
    for (lines, after, score, warnings) in [
        (&REPAIR[..2], &[][..], (0, 1), &[][..]),
        (&REPAIR, &[], (1, 1), &[]),
        (&REPAIR, open_prompt, (1, 1), &[]),
        // The HSMs have used different user IDs, so the new user also differs between them.
        (&REPAIR, &extra_user, (1, 1), &[WarningKind::Safeguard]),
        (&REPAIR, &deletion, (1, 1), &[WarningKind::Deleted]),
    ] {
        let mut learner = Learner::start("drill-easy-10", 1, Some(30));
        learner.play(lines).play(after);
        let grade = &results::grades(&[checked(&learner, "Ann")])[0];
        assert_eq!(grade.score, Some(score), "{after:?}");
        assert_eq!(grade.warning_kinds(), warnings, "{:?}", grade.warnings);
        let points = if warnings.is_empty() { score.0 } else { 0 };
        assert_eq!(grade.points, Some(points), "{after:?}");
        if after == extra_user {
            let message = &grade.warnings[0].message;
            assert!(message.contains("a user that isn't listed"), "{message}");
        }
        assert_eq!(
            grade.outcome == GradeOutcome::Complete,
            lines == REPAIR && warnings.is_empty()
        );
    }
}

#[test]
fn longer_time_limit_than_the_rest_of_the_class_is_flagged() {
    for (limits, flagged) in [
        (&[30, 30, 60][..], &[false, false, true][..]),
        (&[30, 60], &[false, true]),
        (&[30, 30, 10], &[false, false, false]),
    ] {
        let class: Vec<_> = (0..)
            .zip(limits)
            .map(|(seed, minutes)| {
                let mut learner = Learner::start("users", seed, Some(*minutes));
                checked(learner.play(&["pwd"]), &format!("Learner {seed}"))
            })
            .collect();
        let actual: Vec<_> = results::grades(&class)
            .iter()
            .map(|grade| grade.warning_kinds() == [WarningKind::ExtraTime])
            .collect();
        assert_eq!(actual, flagged, "{limits:?}");
    }
}

fn checked(learner: &Learner, name: &str) -> CheckedResult {
    let parsed = ResultFile::read(&learner.result(name).write()).unwrap();
    results::check_blocking(name.to_owned(), parsed, crate::support::run_job)
}
