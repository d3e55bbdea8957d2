//! Tests when a lab volunteers the cause of an error, and when it explains one on request.

use dojo_lab::{Start, course::Exercise};
use dojo_reference::{Explainer, why};
use dojo_world::Preset;

use crate::support::Terminal;

const MISTAKE: &str = "loginHSM CO admin password";

#[test]
fn an_explanation_describes_the_lab_as_it_was_at_the_error() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&[MISTAKE]);
    let diagnosis = Explainer::default().volunteer(&terminal.lab).unwrap();
    terminal.play(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Own-Passw0rd",
        "y",
    ]);
    assert_eq!(Explainer::default().volunteer(&terminal.lab), None);
    assert_eq!(why(&terminal.lab), Some(diagnosis));
}

#[test]
fn only_a_guided_lesson_without_its_own_note_volunteers() {
    const DELETE_CLUSTER: &[&str] = &["aws cloudhsmv2 delete-cluster --cluster-id {cluster}"];
    for (id, lines, is_volunteered, is_hint) in [
        ("first-key", DELETE_CLUSTER, true, false),
        ("repair-key-not-found", DELETE_CLUSTER, false, true),
        ("activate-linux", &["^start", MISTAKE], false, false),
        ("activate-linux-unaided", &["^start", MISTAKE], false, true),
        (
            "drill-easy-10",
            &["^start", "loginHSM CO nobody password"],
            false,
            true,
        ),
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&["^connect"]);
        terminal.play(lines);
        let lab = &terminal.lab;
        assert!(why(lab).is_some(), "{id}");
        assert_eq!(
            Explainer::default().volunteer(lab).is_some(),
            is_volunteered,
            "{id}"
        );
        assert_eq!(lab.withholds_explanations(), is_hint, "{id}");
    }
}

#[test]
fn the_catalog_explains_a_lessons_likely_errors() {
    let sign =
        "crypto sign ecdsa --key-filter attr.label=invoices --hash-function sha256 --data hello";
    let share = "key share --filter attr.label=invoices --username bob --role crypto-user";
    let create = "user create --username user1 --role crypto-user --password password1";
    let tail = "aws logs tail {cluster}";
    for (id, lines, advice) in [
        ("read-logs", ["^connect", tail], "/aws/cloudhsm/"),
        ("who-may-use-a-key", ["^before use", sign], "--data-path"),
        ("who-may-use-a-key", ["^before use", share], "be shared"),
        (
            "quorum-cloudhsm-cli",
            ["^before token", create],
            "--approval",
        ),
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&lines);
        let diagnosis = Explainer::default().volunteer(&terminal.lab).expect(id);
        assert!(diagnosis.cause.fix.contains(advice), "{diagnosis:?}");
    }
}

#[test]
fn an_exam_has_no_diagnosis() {
    let mut start = Start::lesson(Exercise::find("activate-linux").unwrap(), 1).unwrap();
    start.exam = Some(30);
    let mut terminal = Terminal::new(start);
    terminal.play(&["^connect", "^start", MISTAKE]);
    assert!(terminal.screen.contains("doesn't exist"));
    assert_eq!(why(&terminal.lab), None);
}
