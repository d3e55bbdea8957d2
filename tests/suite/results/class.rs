//! Tests for the class report and its CSV export.

use dojo_classroom::results::{self, CheckedResult, ClassReport, ResultFile, Verdict};

use super::common::two_attempts;
use crate::support::learner::{Learner, verdict};

fn checked(file: &str, result: ResultFile) -> CheckedResult {
    CheckedResult {
        file: file.to_owned(),
        verdict: verdict(&result.write()),
        result,
        deleted: Vec::new(),
        harm: Vec::new(),
        grade_override: None,
    }
}

#[test]
fn report_has_a_row_per_learner_and_lists_the_most_common_mistake_first() {
    let learner_who_types = |seed, lines: &[&str]| {
        let mut learner = Learner::start("users", seed, None);
        learner.play(&["^connect", "^start"]).play(lines);
        learner
    };
    let ann = learner_who_types(1, &["ls", "ls", "ls", "frobnicate"]);
    let bob = learner_who_types(2, &["frobnicate"]);
    let class = ClassReport::new(&[
        checked("b", bob.result("Bob")),
        checked("a", ann.result("Ann")),
        checked("a2", ann.result("ann")),
        checked("a3", two_attempts().result("Ann")),
        checked("c", bob.result("Cem")),
        checked("b2", learner_who_types(3, &[]).result("Bob")),
    ]);

    let rows: Vec<_> = class
        .rows
        .iter()
        .map(|row| (row.name.as_str(), row.results.clone()))
        .collect();
    assert_eq!(
        rows,
        [
            ("Ann", vec![Some(3), Some(1)]),
            ("Bob", vec![None, Some(0)]),
            ("Bob", vec![None, Some(5)]),
            ("Cem", vec![None, Some(4)])
        ]
    );

    let most_common = class
        .mistakes
        .iter()
        .find(|mistake| !mistake.text.contains("Didn't finish"))
        .unwrap();
    assert_eq!(most_common.text, "Run \"help\" to list CMU's commands.");
    assert_eq!(most_common.learners.join(" "), "Ann Bob Cem");

    assert_eq!(
        class.skipped,
        ["Skipped a2: all of its attempts are already in a."]
    );
}

#[test]
fn csv_escapes_formulas_and_control_characters_in_names() {
    for (name, cell) in [
        ("=1+1", "'=1+1"),
        ("@SUM(A1)", "'@SUM(A1)"),
        ("a;-2+3", "a;'-2+3"),
        ("\"+1\",x", "'\"\"+1\"\",x"),
        ("Zoë\r\n=2\u{202e}", "Zoë^M^J=2<U+202E>"),
    ] {
        let csv = results::csv(&[checked("f", two_attempts().result(name))]);
        let lines: Vec<_> = csv.split_terminator("\r\n").collect();
        assert_eq!(lines.len(), 3, "{csv}");
        assert!(
            lines[0].starts_with("\u{feff}\"name\",\"exercise\""),
            "{csv}"
        );
        assert!(
            lines[2].starts_with(&format!("\"{cell}\",\"activate-linux\"")),
            "{csv}"
        );
        assert!(lines[2].contains("\"follows\",\"2\",\"yes\""), "{csv}");
    }
}

#[test]
fn edited_result_is_not_shown_as_complete() {
    let complete_rows = |submission: &CheckedResult| {
        results::csv(std::slice::from_ref(submission))
            .matches("Z\",\"yes\"")
            .count()
    };

    let mut submission = checked("f", two_attempts().result("Ann"));
    for entry in &mut submission.result.attempts {
        entry.claim.complete = true;
    }
    assert_eq!(complete_rows(&submission), 2);

    submission.verdict = Verdict::Edited("name".to_owned());
    assert_eq!(complete_rows(&submission), 0);
}
