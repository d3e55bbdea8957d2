//! Tests the data model values that the app reports to an LMS under SCORM 1.2 and SCORM 2004.

use dojo_classroom::platform::{Edition, Standard};

use super::{complete_lesson, record_for, report};
use crate::support::Terminal;

/// Formats the reported SCORM elements, except `cmi.suspend_data`, as space-separated `name=value`
/// pairs.
///
/// `mastery` is the passing score: 0 to 100 in SCORM 1.2, 0 to 1 in SCORM 2004, or empty for none.
fn reported_elements(edition: Edition, terminal: &Terminal, mastery: &str) -> String {
    let report = report(Standard::Scorm(edition), &record_for(terminal), terminal);
    let pairs: Vec<_> = edition
        .report_elements(&report, edition.parse_mastery(mastery))
        .into_iter()
        .filter(|(name, _)| *name != "cmi.suspend_data")
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    pairs.join(" ")
}

#[test]
fn each_edition_uses_its_own_data_model() {
    let mut started = Terminal::lesson("activate-linux");
    started.play(&["^connect"]);
    let mut done = complete_lesson(Some("log-in"));

    assert_eq!(
        reported_elements(Edition::Scorm12, &started, ""),
        "cmi.core.lesson_status=incomplete cmi.core.lesson_location=start-cmu \
         cmi.core.session_time=0001:02:05.00 cmi.core.exit=suspend"
    );
    assert_eq!(
        reported_elements(Edition::Scorm12, &done, "80"),
        "cmi.core.lesson_status=passed cmi.core.lesson_location=prove \
         cmi.core.session_time=0001:02:05.00 cmi.core.exit=suspend \
         cmi.core.score.min=0 cmi.core.score.max=100 cmi.core.score.raw=80"
    );
    assert!(
        reported_elements(Edition::Scorm12, &done, "81")
            .starts_with("cmi.core.lesson_status=failed ")
    );

    assert_eq!(
        reported_elements(Edition::Scorm2004, &started, ""),
        "cmi.completion_status=incomplete cmi.success_status=unknown cmi.progress_measure=0.20 \
         cmi.location=start-cmu cmi.session_time=PT1H2M5S cmi.exit=suspend"
    );
    assert!(
        reported_elements(Edition::Scorm2004, &done, "")
            .contains("completed cmi.success_status=passed cmi.progress_measure=1.00")
    );
    assert!(
        reported_elements(Edition::Scorm2004, &done, "0.81").contains("cmi.success_status=failed")
    );
    assert!(
        reported_elements(Edition::Scorm2004, &done, "0.8")
            .ends_with("cmi.score.raw=80 cmi.score.scaled=0.80")
    );

    done.play(&["^start", "^as-admin"]);
    assert!(
        reported_elements(Edition::Scorm2004, &done, "").contains("cmi.location=end "),
        "no step is left"
    );
}

#[test]
fn failing_score_ends_the_attempt_instead_of_suspending_it() {
    let terminal = complete_lesson(Some("log-in"));
    for (edition, exit_on_failure) in [(Edition::Scorm12, ""), (Edition::Scorm2004, "normal")] {
        for (mastery, expected) in [(0.8, "suspend"), (0.9, exit_on_failure)] {
            let report = report(Standard::Scorm(edition), &record_for(&terminal), &terminal);
            let elements = edition.report_elements(&report, Some(mastery));
            let (_, exit) = elements
                .iter()
                .find(|(name, _)| name.ends_with(".exit"))
                .unwrap();
            assert_eq!(exit, expected);
        }
    }
}
