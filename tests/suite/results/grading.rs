//! Grades the sample class, whose learners solve a task, solve part of it, time out, replace a key,
//! practice first, copy, and edit their file. `e2e/tests/journey/shipped/results.rs` checks the class
//! page against the same expectations.

use std::{collections::BTreeMap, fs, process::Command};

use dojo_base::saved;
use dojo_classroom::results::{
    self, CheckedResult, ExerciseSummary, ResultFile, TranscriptEntry, WarningKind,
};
use dojo_lab::Input;
use serde_json::json;

use crate::support::{
    self,
    learner::{Learner, verdict},
};

/// Each learner's name, result, goals met, goals in all, elapsed seconds, ending, and warnings.
const EXPECTED: [[&str; 7]; 8] = [
    ["Learner A", "complete", "3", "3", "492", "submitted", ""],
    ["Learner B", "incomplete", "1", "3", "185", "submitted", ""],
    ["Learner C", "timed-out", "2", "3", "1200", "timed-out", ""],
    [
        "Learner D",
        "incomplete",
        "2",
        "3",
        "400",
        "submitted",
        "deleted",
    ],
    [
        "Learner E",
        "complete",
        "3",
        "3",
        "271",
        "submitted",
        "practiced-before",
    ],
    ["Learner F", "copy", "", "", "", "", "copy"],
    ["Learner G", "copy", "", "", "", "", "copy"],
    ["Learner H", "not-accepted", "", "", "", "", "not-verified"],
];

const POINTS: [&str; 8] = ["3", "1", "2", "2", "3", "", "", ""];

const SHARED_GOAL: &str = "On every HSM, the original payroll key is shared with bob.";

fn sample_files() -> Vec<(String, String)> {
    dojo_lab::run_blocking(support::run_job, async |runner| {
        results::sample_class("2026-12-27", runner).await
    })
    .unwrap()
}

fn check(file: &str, text: &str) -> CheckedResult {
    let parsed = ResultFile::read(text).unwrap();
    results::check_blocking(file.to_owned(), parsed, support::run_job)
}

fn sample_class() -> Vec<CheckedResult> {
    let files = sample_files();
    files.iter().map(|(file, text)| check(file, text)).collect()
}

/// Runs `hsm-dojo verify` on the sample class and returns its output.
fn verify(options: &[&str]) -> String {
    let directory = tempfile::tempdir().unwrap();
    let files = sample_files();
    for (name, text) in &files {
        fs::write(directory.path().join(name), text).unwrap();
    }
    let output = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"))
        .current_dir(directory.path())
        .arg("verify")
        .args(options)
        .args(files.iter().map(|(name, _)| name))
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(1), "one file was edited");
    String::from_utf8(output.stdout).unwrap()
}

fn transcript(result: &ResultFile, learner: Option<&Learner>) -> Vec<TranscriptEntry> {
    let lesson = learner.map(|learner| learner.lab.lesson().unwrap().clone().into());
    dojo_lab::run_blocking(support::run_job, async |runner| {
        results::full_transcript(result, result.graded().unwrap(), lesson, runner).await
    })
    .unwrap()
}

#[test]
fn csv_has_each_learners_grade_on_the_graded_attempt() {
    let text = verify(&["--csv"]);
    let mut lines = text
        .trim_start_matches('\u{feff}')
        .lines()
        .map(|line| line[1..line.len() - 1].split("\",\""));
    let headers: Vec<_> = lines.next().unwrap().collect();
    let (graded, others): (Vec<BTreeMap<_, _>>, Vec<_>) = lines
        .map(|cells| headers.iter().copied().zip(cells).collect())
        .partition(|row: &BTreeMap<_, _>| row["counts"] == "yes");

    let columns = [
        "name",
        "result",
        "goals_met",
        "goals_total",
        "elapsed_seconds",
        "exam_end",
        "warnings",
    ];
    let grades: Vec<_> = graded
        .iter()
        .map(|row| columns.map(|column| row[column]))
        .collect();
    assert_eq!(grades, EXPECTED);
    assert_eq!(graded[2]["missed_goals"], SHARED_GOAL);
    assert_eq!(
        graded[3]["warning_details"],
        "Deleted the original key payroll."
    );
    assert!(graded[5]["warning_details"].contains("Learner G."));
    let points: Vec<_> = graded.iter().map(|row| row["points"]).collect();
    assert_eq!(points, POINTS);
    assert_eq!(others.len(), 1);
    assert_eq!(others[0]["goals_met"], "");
}

#[test]
fn gradebook_has_one_row_per_learner() {
    let results = sample_class();
    let text = results::gradebook_csv(&results, &ExerciseSummary::all(&results)[0]);
    let rows: Vec<_> = text
        .lines()
        .map(|line| line.split("\",\"").collect::<Vec<_>>()[2..9].join("|"))
        .collect();
    assert_eq!(rows.len(), 1 + EXPECTED.len());
    assert_eq!(rows[1], "Complete|3|3|3|0|492|");
    assert_eq!(
        rows[4],
        "Incomplete|2|2|3|1|400|Deleted the original key payroll."
    );
    assert!(rows[8].starts_with("Not accepted||||||"), "{}", rows[8]);
}

#[test]
fn copies_are_on_hold_until_only_one_is_left() {
    let mut learner = Learner::start("users", 1, Some(30));
    let original = learner.play(&["pwd"]).result("Ann");
    let mut copy = learner.result("Bob");
    copy.date = "2026-12-26T10:05:00.000Z".to_owned();
    let results = [check("a", &original.write()), check("b", &copy.write())];

    let grades: Vec<_> = results::grades(&results)
        .iter()
        .map(|grade| (grade.points, grade.warnings[0].message.contains("earliest")))
        .collect();
    assert_eq!(grades, [(None, true), (None, false)]);
    assert_eq!(results::grades(&results[1..])[0].points, Some(0));
}

#[test]
fn json_has_the_same_grades() {
    let grades: Vec<_> = verify(&["--json"])
        .lines()
        .zip(POINTS)
        .map(|(line, points)| {
            let report = saved::parse(line).unwrap();
            let grade = &report["grade"];
            assert_eq!(grade["points"].as_u64(), points.parse().ok());
            assert!(grade["warnings"][1].is_null(), "{grade}");
            [
                &report["name"],
                &grade["result"],
                &grade["goals_met"],
                &grade["goals_total"],
                &grade["elapsed_seconds"],
                &grade["exam_end"],
                &grade["warnings"][0]["kind"],
            ]
            .map(|value| value.to_string().replace('"', "").replace("null", ""))
        })
        .collect();
    assert_eq!(grades, EXPECTED);
}

#[test]
fn text_report_has_grades_and_warnings_but_no_forged_claims() {
    let text = verify(&[]);
    for expected in [
        format!("  result: Timed out, 2 of 3 goals in 20 min 0 s\n  missed: {SHARED_GOAL}\n"),
        "  warning: Deleted the original key payroll.\n".to_owned(),
        "  warning: Attempt 1 is a practice attempt made before the exam.\n".to_owned(),
        "also submitted by Learner F. To grade this work".to_owned(),
    ] {
        assert!(text.contains(&expected), "{expected}\n{text}");
    }
    let (_, forged) = text.split_once("Learner H:").unwrap();
    assert!(forged.contains("result: Not accepted"), "{forged}");
    assert!(!forged.contains("Complete"), "{forged}");
}

#[test]
fn summary_counts_only_verified_results_for_the_exercise() {
    let mut results = sample_class();
    let mut other = Learner::start("users", 1, None);
    results.push(check("z", &other.play(&["^connect"]).result("Zed").write()));

    let summaries = ExerciseSummary::all(&results);
    assert_eq!(summaries.len(), 2);
    let task = summaries.iter().find(|summary| summary.id != "users");
    let task = task.unwrap();
    assert_eq!(task.grades.len(), 8);
    assert_eq!((task.completed(), task.verified()), (2, 5));
    assert_eq!(task.flagged(), 5);
    assert_eq!(task.most_missed_goal(), Some((SHARED_GOAL, 3)));
}

#[test]
fn practice_results_and_repeated_names_are_flagged() {
    let result = |name, seed, exam| {
        let mut learner = Learner::start("users", seed, exam);
        check(name, &learner.play(&["pwd"]).result(name).write())
    };
    let results = [
        result("Ann", 1, Some(30)),
        result("ann", 2, Some(30)),
        result("Bob", 3, None),
    ];
    let kinds: Vec<_> = results::grades(&results)
        .iter()
        .map(results::Grade::warning_kinds)
        .collect();
    assert_eq!(
        kinds,
        [
            [WarningKind::SameName],
            [WarningKind::SameName],
            [WarningKind::NotAnExam]
        ]
    );
}

#[test]
fn forged_goals_fail_verification() {
    let mut forged = saved::parse(&sample_files()[1].1).unwrap();
    forged["attempts"][0]["claim"]["goals"][1]["met"] = json!(true);
    let verdict = verdict(&results::with_checksum(forged));
    assert!(
        verdict.to_string().contains("attempt 1, goals"),
        "{verdict}"
    );
}

#[test]
fn transcript_has_prompts_and_output_but_no_passwords() {
    let entries = transcript(&sample_class()[0].result, None);
    assert!(
        entries[0]
            .input
            .ends_with("$ /opt/cloudhsm/bin/cloudhsm-cli interactive")
    );
    assert_eq!(
        entries[1].input,
        "aws-cloudhsm > login --username admin --role admin"
    );
    assert!(
        entries[1].output.starts_with("Enter password:"),
        "{entries:#?}"
    );
    assert!(entries[2].output.contains("\"username\": \"intern\""));
    assert!(entries[3].input.ends_with("--password ********"));
    assert!(entries[1].seconds < entries[2].seconds);

    let everything = format!("{entries:?}");
    for secret in ["co12345", "password1", "typed-digest"] {
        assert!(!everything.contains(secret), "{secret}");
    }
}

#[test]
fn transcript_lists_other_actions_and_says_how_much_output_it_omits() {
    let mut learner = Learner::start("users", 1, None);
    learner.play(&["seq 20000"]).send(Input::Hint);
    let entries = transcript(&learner.result("Ann"), Some(&learner));

    let printed: usize = (1..=20_000).map(|line| format!("{line}\n").len()).sum();
    assert!(entries[0].omitted_bytes > 0);
    assert_eq!(entries[0].output.len() + entries[0].omitted_bytes, printed);
    assert_eq!(entries[1].input, "(Hint)");
}

#[test]
fn names_lose_direction_marks_but_keep_overrides() {
    let mut learner = Learner::start("users", 1, None);
    learner.play(&["pwd"]);
    assert_eq!(learner.result("\u{200f}דנה\u{200e}").name, "דנה");
    assert_eq!(learner.result("a\u{202e}b").name, "a\u{202e}b");

    // An earlier release kept the marks.
    let mut old = saved::parse(&learner.result("Ann").write()).unwrap();
    old["name"] = json!("\u{200f}Ann");
    let checked = check("old", &results::with_checksum(old));
    assert!(checked.is_verified());
    assert_eq!(checked.result.name, "Ann");
}
