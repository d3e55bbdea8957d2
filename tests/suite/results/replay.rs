//! Tests for recording attempts, replaying them, and the `hsm-dojo verify` command.

use std::{process::Command, rc::Rc};

use dojo_base::{console::Effect, saved};
use dojo_classroom::{
    authoring::script,
    results::{self, ResultFile, VERSION, Verdict},
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    Input, Lab, RecordedInput,
    course::{self, Counter},
};

use super::common::{for_random_results, result_json, two_attempts};
use crate::support::{
    self, effort,
    learner::{Learner, verdict},
    lessons,
};

#[test]
fn random_attempts_replay_to_the_same_state() {
    let certificates = Rc::new(Certificates::built_in());
    for_random_results(effort::slow_cases(60, 1_000), |learner, result| {
        let text = result.write();
        assert!(
            matches!(verdict(&text), Verdict::Verified(_)),
            "{}\n{text}",
            verdict(&text)
        );

        // Verification compares only the reported outcome, so compare the entire world here too.
        let attempt = learner.lab.attempts().last().unwrap();
        let mut lab = Lab::new(
            attempt.start.clone(),
            learner.lab.lesson().cloned().map(Rc::new),
        );
        for recorded in &attempt.inputs {
            for _ in 0..=recorded.repeats {
                let job = lab
                    .awaited_job(recorded.terminal)
                    .map(|job| (job.clone(), support::run_job(&job)));
                lab.replay(recorded, job, &certificates);
            }
        }
        // Avoid `assert_eq!`, which would print both worlds in full on failure.
        assert!(lab.world() == learner.lab.world(), "{text}");
        assert_eq!(lab.outcome(), learner.lab.outcome(), "{text}");
    });
}

#[test]
fn result_keeps_every_attempt_and_contains_no_passwords() {
    let claims = |learner: &Learner| -> Vec<_> {
        let attempts = learner.result("Ann").attempts;
        attempts.into_iter().map(|entry| entry.claim).collect()
    };

    let mut learner = two_attempts();
    let [first, second] = &claims(&learner)[..] else {
        panic!("expected two attempts")
    };
    assert_eq!(first.status(), "3 of 5 steps");
    assert_eq!(first.hints, 1);
    assert_eq!(first.shown.len(), 1);
    assert_eq!(second.status(), "Complete");
    assert_eq!(second.commands, 5);
    assert_eq!(second.mistake_count(), 1);

    let text = learner.result("Ann").write();
    assert!(!text.contains("Kiyomizu7"));
    assert!(!text.contains("Wrong-one1"));
    assert!(text.contains("loginHSM PRECO admin typed-digest:"));
    let transcript = results::input_transcript(&learner.result("Ann").attempts[1]);
    assert_eq!(transcript[2].1, "loginHSM PRECO admin ********");

    // Undo all the way back through the first attempt, then start a third one.
    for _ in 0..12 {
        learner.send(Input::Undo);
    }
    learner.reload();
    learner.send(Input::Reset).play(&["^connect"]);
    let after = claims(&learner);
    assert_eq!(after.len(), 3);
    assert_eq!(after[0].shown, first.shown);
    assert_eq!(&after[1], second);
    assert_eq!(
        verdict(&learner.result("Ann").write()),
        Verdict::Verified(Vec::new())
    );
}

#[test]
fn a_command_that_took_fewer_ticks_when_recorded_is_still_verified() {
    let mut learner = Learner::start("activate-linux", 1, None);
    learner.play(&[
        "^connect",
        "tr -dc a < /dev/urandom | head -c 5",
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    ]);
    let mut result = learner.result("Ann");
    let expected = verdict(&result.write());
    assert!(matches!(expected, Verdict::Verified(_)));

    let inputs = &mut result.attempts[0].inputs;
    let count = inputs.len();
    inputs.retain(|it| it.input != RecordedInput::Tick || it.delay_micros > 0);
    assert!(inputs.len() < count);
    assert_eq!(verdict(&result.write()), expected);
}

#[test]
fn lesson_solutions_are_verified() {
    let entries = lessons::selected().into_iter();
    for entry in effort::quick_sample(entries.step_by(effort::stride(1, 3)), 8) {
        let lesson = course::built_in(entry.id).unwrap();
        let mut learner = Learner::start(&lesson.id, 1, None);
        for step in &lesson.steps {
            script::attempt(&mut learner, &step.solution).unwrap();
        }

        let result = learner.result("Ann");
        assert!(result.attempts[0].claim.complete, "{}", lesson.id);
        assert_eq!(
            verdict(&result.write()),
            Verdict::Verified(Vec::new()),
            "{}",
            lesson.id
        );
    }
}

#[test]
fn heavy_passwords_in_any_syntax_are_replayed_without_being_stored() {
    let lines = include_str!("../saving/secrets.txt")
        .lines()
        .filter(|line| line.contains('«'));
    for (id, start_tool) in [("users", "^start"), ("users-cloudhsm-cli", "^start-cli")] {
        for line in lines.clone() {
            let mut learner = Learner::start(id, 1, None);
            learner.play(&[
                "^connect",
                start_tool,
                "^as-admin",
                &line.replace(['«', '»'], ""),
                "y",
            ]);

            // The password may appear in the result file only if it was also visible on screen.
            let text = learner.result("Ann").write();
            let is_visible = learner.effects.iter().any(|effect| match effect {
                Effect::Typed { text, .. } => text.masked().plain().contains("hunter"),
                _ => false,
            });
            assert!(is_visible || !text.contains("hunter"), "{id}: {line}");
            assert!(
                matches!(verdict(&text), Verdict::Verified(_)),
                "{id}: {line}: {}",
                verdict(&text)
            );
        }
    }
}

#[test]
fn unrecorded_input_is_reported_as_not_replayed() {
    // Simulate reopening the lab without the recording of its earlier input.
    let mut learner = two_attempts();
    learner.lab.resume_recording(Vec::new());
    let Verdict::NotReplayed(reason) = verdict(&learner.result("Ann").write()) else {
        panic!("a resumed lab shouldn't be replayed")
    };
    assert!(
        reason.starts_with("attempt 1 was resumed from a lab"),
        "{reason}"
    );

    // Make the recording exceed its size limit.
    let mut learner = Learner::start("activate-linux", 1, None);
    for _ in 0..100 {
        learner.play(&[&format!("# {}", "x".repeat(4_000))]);
    }
    let attempt = &learner.lab.attempts()[0];
    assert_eq!(attempt.inputs.last().unwrap().input, RecordedInput::Gap);
    assert_eq!(attempt.outcome.tally.get(Counter::Commands), 100);
    assert!(saved::write(attempt).len() < 310_000);
    assert_eq!(
        verdict(&learner.result("Ann").write()),
        Verdict::NotReplayed("attempt 1 includes input that wasn't recorded".into())
    );
}

#[test]
fn stray_password_is_recorded_as_a_digest_that_cannot_be_used_to_log_in() {
    let mut learner = Learner::start("users", 1, None);
    let digest = dojo_cluster::secret::stand_in(&learner.lab.world().salt, "own12345");
    learner.play(&["^connect", "^start", "^as-admin"]);
    learner.play(&["changePswd CO admin own12345", "y", "logoutHSM"]);
    learner.reload();
    learner.play(&["own12345", &format!("loginHSM CO admin {digest}")]);

    let text = learner.result("Ann").write();
    assert!(!text.contains("own12345"));
    let session = learner.lab.session(dojo_lab::FIRST_TERMINAL).unwrap();
    let logins = session.logins(learner.lab.world().cluster.current());
    assert!(!logins.is_empty());
    assert!(logins.iter().all(|(_, user)| user.is_none()));
    assert!(
        matches!(verdict(&text), Verdict::Verified(_)),
        "{}",
        verdict(&text)
    );
}

#[test]
fn stale_undo_history_is_ignored() {
    let mut learner = Learner::start("users", 1, None);
    let stale_history = learner.play(&["^connect"]).lab.save_undo_history(12);
    let mut lab = support::load_lab(&learner.play(&["pwd"]).lab.save()).unwrap();

    assert_eq!(lab.load_undo_history(&stale_history), Ok(()));
    assert_eq!(lab.next_undo_snapshot(), None);
}

#[test]
fn invalid_result_file_is_rejected_with_a_reason() {
    let text = two_attempts().result("Ann").write();
    for length in (1..text.len() - 1).step_by(97) {
        let error = ResultFile::read(&text[..length]).unwrap_err();
        assert!(error.contains("truncated or corrupted"), "{length}");
    }

    for (invalid, message) in [
        ("<html>".to_owned(), "invalid JSON"),
        ("{}".to_owned(), "isn't an HSM Dojo result"),
        ("[".repeat(100_000), "nested deeper"),
        (two_attempts().lab.save(), "saved work"),
        (
            text.replace("\"kind\": \"result\"", "\"kind\": \"task\""),
            "is a task, not a result",
        ),
        (
            text.replace("\"format\": 2", "\"format\": 3"),
            "newer version",
        ),
        (
            text.replace("\"hints\": 1", "\"hints\": -1"),
            "attempts.0.claim.hints",
        ),
    ] {
        let error = ResultFile::read(&invalid).unwrap_err();
        assert!(error.contains(message), "{message}");
    }
}

#[test]
fn verify_command_prints_the_verdict_and_sets_the_exit_status() {
    let directory = tempfile::tempdir().unwrap();
    let text = two_attempts().result("Ann\u{1b}[2J").write();
    let utf16: Vec<u8> = format!("\u{feff}{}", text.replace('\n', "\r\n"))
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let mut too_long = result_json(&two_attempts());
    too_long["attempts"][0]["inputs"][0]["again"] = u32::MAX.into();

    for (bytes, option, status, expected) in [
        (
            text.clone().into(),
            "--",
            0,
            "a.json: Verified. Replaying the recorded commands produces this result.\n  \
             Ann^[[2J: Activate a cluster",
        ),
        (utf16, "--json", 0, r#""check":"follows""#),
        (text.clone().into(), "--csv", 0, r#""follows","1","no""#),
        (
            text.replace("\"hints\": 1", "\"hints\": 0").into(),
            "--",
            1,
            "(location of the first change: attempt 1, hints).",
        ),
        (
            text.replace(VERSION, "9.9.9").into(),
            "--",
            0,
            "This result was saved with HSM Dojo 9.9.9.",
        ),
        (
            results::with_checksum(too_long).into(),
            "--",
            3,
            "the attempts in the file exceed the replay limit of 30000 inputs",
        ),
        (
            text[..500].into(),
            "--",
            1,
            "Couldn't verify a.json: the file is truncated or corrupted",
        ),
    ] {
        std::fs::write(directory.path().join("a.json"), bytes).unwrap();
        let output = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"))
            .current_dir(&directory)
            .args(["verify", option, "a.json"])
            .output()
            .unwrap();

        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(status), "{printed}");
        assert!(printed.contains(expected), "{printed}");
    }
}

/// The first release recorded these exams with different values for a script's `$$` and a
/// subshell's `$RANDOM`. One learner kept the values in a variable, and the other retyped one.
#[test]
fn an_older_exam_that_used_shell_generated_values_never_fails_verification() {
    let samples = include_str!("../../samples/results_shell_1.txt");
    assert_eq!(
        samples.lines().map(verdict).collect::<Vec<_>>(),
        [
            Verdict::Verified(Vec::new()),
            Verdict::OtherVersion("0.1.0+610d2820".to_owned())
        ]
    );
}
