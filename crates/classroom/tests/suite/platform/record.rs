//! Tests for the learner's progress record in the LMS: scoring, size limits, and merging with the
//! browser's copy.

use dojo_base::{crypto::Fingerprint, saved};
use dojo_classroom::platform::{self, Record, ResumeFrom, Standard};
use dojo_lab::course;
use dojo_view::quiz;

use super::{
    SCORM_12, SCORM_2004, STEPS, complete_lesson, deliver, record_for, report, round_trip,
};
use crate::support::{self, Terminal, lessons};

/// A progress record in the first release's format, with placeholder text instead of a saved lab.
/// Never edit this sample.
const FIRST_RELEASE: &str = "\
    TVo7DsAgCN17il7AueexxsEEpamfxcsLgtGRAQjvMRDe66c1yKcfIU4kH+7Qgirm\
    PJT/smRLSfWFEDOGqZFoCnzGxbpNQA753yLIFAQdL9D1nmgLFi6XvcG+Aw==";

#[test]
fn progress_counts_only_required_steps() {
    let mut terminal = Terminal::lesson("activate-linux");
    let mut record = Record::new(7);
    assert!(!record.observe(&terminal.lab), "no step is complete yet");

    let mut history = Vec::new();
    for step in STEPS {
        terminal.play(&[format!("^{step}")]);
        assert!(
            record.observe(&terminal.lab),
            "{step} should change the record"
        );
        assert!(
            !record.observe(&terminal.lab),
            "{step} should change the record only once"
        );
        history.push((record.progress(&terminal.lab), record.score()));
    }
    assert_eq!(
        history,
        [
            (20, None),
            (40, None),
            (40, None),
            (60, None),
            (80, None),
            (100, Some(100))
        ]
    );
}

#[test]
fn score_counts_steps_completed_without_help_and_never_drops() {
    let assisted = complete_lesson(Some("log-in"));
    let mut record = record_for(&assisted);
    assert_eq!(record.score(), Some(80));

    record.observe(&complete_lesson(Some("quit")).lab);
    assert_eq!(
        record.score(),
        Some(100),
        "every step was completed without help in at least one attempt"
    );

    record.observe(&assisted.lab);
    record.observe(&Terminal::lesson("activate-linux").lab);
    assert_eq!(record.score(), Some(100));
    assert_eq!(record.progress(&assisted.lab), 100);
}

#[test]
fn record_always_keeps_progress_and_includes_the_lab_if_it_fits() {
    let mut fit_in_scorm_12 = 0;
    for entry in lessons::selected() {
        let lesson = course::built_in(entry.id).unwrap();
        let mut terminal = Terminal::lesson(&lesson.id);
        for step in lesson.steps.iter().filter(|step| !step.optional) {
            terminal.play(&[format!("^{}", step.id)]);
        }

        let mut record = record_for(&terminal);
        for question in quiz::questions(&terminal.lab) {
            let answer = match &question.kind {
                dojo_lesson::QuestionKind::MultipleChoice(_) => "1",
                dojo_lesson::QuestionKind::ShortAnswer { answers, .. } => &answers[0],
            };
            assert!(record.observe_answer(&lesson.id, &question, answer));
        }
        deliver(&mut record, &terminal);
        for standard in [SCORM_12, SCORM_2004, Standard::Cmi5] {
            let text = report(standard, &record, &terminal).record;
            assert!(
                text.len() <= standard.max_record_len(),
                "{}: {}",
                lesson.id,
                text.len()
            );

            let (stored, saved_lab) = platform::read(&text).unwrap();
            assert_eq!(stored.score(), record.score());
            assert_eq!(
                stored.progress(&terminal.lab),
                record.progress(&terminal.lab)
            );

            let Some(saved_lab) = saved_lab else {
                assert_eq!(standard, SCORM_12, "the lab for {} should fit", lesson.id);
                assert!(!lesson.id.starts_with("activate"), "{}", lesson.id);
                continue;
            };
            let restored = support::load_lab(&saved_lab).unwrap();
            assert_eq!(restored.save(), terminal.lab.save(), "{}", lesson.id);
            if standard == SCORM_12 {
                fit_in_scorm_12 += 1;
            }
        }
    }

    // The remaining labs are too large for SCORM 1.2 because their keys and certificates don't
    // compress.
    if lessons::are_all_selected() {
        assert!(fit_in_scorm_12 >= 36, "only {fit_in_scorm_12} labs fit");
    }
}

#[test]
fn a_lab_that_was_stored_with_abbreviated_certificates_is_restored_exactly() {
    let sample = include_str!("../../../../../tests/samples/platform_abbreviated_1.txt");
    let saved_lab = platform::read(sample).unwrap().1.unwrap();
    assert_eq!(
        Fingerprint::of(saved_lab.as_bytes()).as_str(),
        "7abde02ff16cbff45167b2197c9f4d7f774cdea0cd32ed35d9a3f8be39c38ea9"
    );
    assert!(support::load_lab(&saved_lab).unwrap().is_complete());
}

#[test]
fn abbreviations_cannot_expand_past_the_size_limit() {
    let bomb = "\u{1}signed\u{1}".repeat(saved::BYTES_MAX / 1_000);
    let text = platform::write(&Record::new(7), &bomb, usize::MAX);
    assert_eq!(platform::read(&text).unwrap_err(), "the data is corrupted");
}

#[test]
fn rejects_corrupted_or_newer_records() {
    let terminal = complete_lesson(None);
    let text = report(SCORM_2004, &record_for(&terminal), &terminal).record;
    for length in (0..text.len()).step_by(7) {
        assert!(
            platform::read(&text[..length]).is_err(),
            "truncated at {length}"
        );
    }
    for invalid in ["", "Sm9obg==", "{}", "bookmark=3", "\u{1F600}"] {
        assert_eq!(
            platform::read(invalid).unwrap_err(),
            "the data is corrupted",
            "{invalid}"
        );
    }

    let newer_json = saved::write(&Record::new(7)).replace(r#""format":1"#, r#""format":2"#);
    let newer = platform::write(&saved::read(&newer_json).unwrap(), "", 4_096);
    assert_eq!(
        platform::read(&newer).unwrap_err(),
        "it was saved by a newer version of HSM Dojo"
    );
}

#[test]
fn merge_resumes_the_newer_lab_and_keeps_all_progress() {
    let merge = |browser: &Record, platform: &Record| {
        Record::reconcile(Some(browser.clone()), Some(round_trip(platform)), 9)
    };

    let terminal = complete_lesson(Some("log-in"));
    let old = record_for(&Terminal::lesson("activate-linux"));
    let mut new = round_trip(&old);
    let (_, source) = merge(&old, &new);
    assert_eq!(
        source,
        ResumeFrom::Browser,
        "nothing has happened on another computer"
    );

    new.bump_revision();
    new.observe(&terminal.lab);
    for (browser, platform, expected) in [
        (&old, &new, ResumeFrom::Platform),
        (&new, &old, ResumeFrom::Browser),
    ] {
        let (merged, source) = merge(browser, platform);
        assert_eq!(merged.score(), Some(80));
        assert_eq!(source, expected);
    }

    let (_, source) = merge(&new, &new);
    assert_eq!(
        source,
        ResumeFrom::Browser,
        "the browser wins a tie because it also has the screens"
    );

    let helped_with_login = record_for(&terminal);
    let helped_with_start = record_for(&complete_lesson(Some("start-cmu")));
    assert_eq!(helped_with_login.score(), Some(80));
    assert_eq!(helped_with_start.score(), Some(80));

    let (mut merged, _) = merge(&helped_with_login, &helped_with_start);
    merged.observe(&terminal.lab);
    assert_eq!(
        merged.score(),
        Some(100),
        "every step was completed without help in at least one record"
    );
}

#[test]
fn new_enrollment_discards_earlier_progress() {
    let mut local = record_for(&complete_lesson(None));
    assert_eq!(
        Record::reconcile(Some(local.clone()), None, 9),
        (local.clone(), ResumeFrom::Browser),
        "progress that never reached the platform should be kept"
    );

    // If a previously stored record is gone from the platform, the learner has been re-enrolled.
    local.mark_stored();
    assert_eq!(
        Record::reconcile(Some(local.clone()), None, 9),
        (Record::new(9), ResumeFrom::Neither)
    );

    // The learner has already started the new enrollment on another computer.
    let remote = round_trip(&Record::new(9));
    assert_eq!(
        Record::reconcile(Some(local), Some(remote.clone()), 10),
        (remote, ResumeFrom::Platform)
    );
}

#[test]
fn opens_a_record_from_the_first_release() {
    let (record, lab) = platform::read(FIRST_RELEASE).unwrap();
    let terminal = complete_lesson(None);
    assert_eq!(record.progress(&terminal.lab), 60);
    assert_eq!(record.score(), None);
    assert_eq!(lab.as_deref(), Some("a lab"));
}
