//! Checks that results from earlier releases still open, and keep their credit unless they relied
//! on a wrong verdict.
//!
//! A sample has a `case` that says what the learner did, the `credit` that the release gave, and the
//! `result`.

use dojo_classroom::results::{self, CheckedResult, ResultFile, Verdict};
use serde_json::{Value, json};

use super::samples;
use crate::support::{self, effort};

pub(super) const KIND: &str = "results";

/// Attempts that their release accepted although they did harm, by exercise and case.
const HARMFUL: [(&str, &str); 1] = [("repair-stale-csr", "30-day cluster certificate")];

pub(super) fn check(text: &str) -> CheckedResult {
    let parsed = ResultFile::read(text).unwrap();
    results::check_blocking("result.json".to_owned(), parsed, support::run_job)
}

pub(super) fn credit(checked: CheckedResult) -> Value {
    let grade = results::grades(&[checked]).remove(0);
    json!({
        "result": grade.outcome.name(),
        "points": grade.points,
        "goals": grade.score,
        "achievement": grade.achievement,
    })
}

fn exercise(sample: &Value) -> &str {
    sample["result"]["exercise"].as_str().unwrap()
}

/// Verifies every other distinct sample, starting at `first`, so that two tests can share the work.
/// A quick run keeps the activation lessons and a few of the rest.
fn assert_same_credit(first: usize) {
    let distinct = samples::read_distinct(KIND).into_iter();
    let (activations, others): (Vec<_>, Vec<_>) = (distinct.skip(first).step_by(2))
        .partition(|sample| exercise(sample).starts_with("activate-"));
    let mut problems = Vec::new();
    for sample in activations
        .into_iter()
        .chain(effort::quick_sample(others, 8))
    {
        let exercise = exercise(&sample);
        let name = format!("{exercise} ({})", sample["case"]);
        let checked = check(&sample["result"].to_string());
        let was_accepted = sample["credit"]["result"] == "complete";
        if was_accepted && HARMFUL.contains(&(exercise, sample["case"].as_str().unwrap())) {
            assert!(
                matches!(checked.verdict, Verdict::OtherVersion(_)),
                "{name}"
            );
            continue;
        }
        if !checked.is_verified() {
            problems.push(format!("{name}: {}", mismatch(&sample["result"])));
            continue;
        }
        let (expected, actual) = (&sample["credit"], credit(checked));
        let is_kept = if exercise.ends_with("-unaided") {
            keeps_percentage(expected, &actual)
        } else {
            actual == *expected
        };
        if !is_kept {
            problems.push(format!("{name}: earned {expected}, but now {actual}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// Compares credit for a ticket, which some releases graded as a single point or more strictly.
fn keeps_percentage(old: &Value, new: &Value) -> bool {
    let points = |credit: &Value| credit["points"].as_u64().unwrap();
    let total = |credit: &Value| credit["goals"][1].as_u64().unwrap();
    let is_same = old["result"] == new["result"] && old["achievement"] == new["achievement"];
    let now_passes = old["achievement"].is_null() && !new["achievement"].is_null();
    (is_same || now_passes)
        && total(new) > 0
        && points(new) * total(old) >= points(old) * total(new)
}

/// Says why `result` isn't verified. The verdict has the details only for the current version.
fn mismatch(result: &Value) -> String {
    let version = result["version"].as_str().unwrap();
    let text = result.to_string().replace(version, results::VERSION);
    check(&text).verdict.to_string()
}

#[test]
fn even_samples_are_verified_with_the_same_credit() {
    assert_same_credit(0);
}

#[test]
fn odd_samples_are_verified_with_the_same_credit() {
    assert_same_credit(1);
}

#[test]
fn every_sample_opens_and_matches_its_checksum() {
    for sample in effort::quick_sample(samples::read(KIND), 100) {
        let name = format!("{} ({})", exercise(&sample), sample["case"]);
        let parsed = ResultFile::read(&sample["result"].to_string()).expect(&name);
        assert_eq!(parsed.first_edit, None, "{name}");
    }
}

#[test]
fn a_sample_is_new_only_if_more_than_its_version_differs() {
    let mut again = samples::read(KIND).remove(0);
    again["result"]["version"] = json!("9.0.0");
    again["result"]["attempts"][0]["version"] = json!("9.0.0");
    again["result"]["seal"] = json!({});

    let mut candidates = vec![again.clone()];
    for pointer in [
        "/credit/points",
        "/result/format",
        "/result/attempts/0/claim/commands",
        "/result/attempts/0/inputs/0/after",
    ] {
        let mut changed = again.clone();
        *changed.pointer_mut(pointer).unwrap() = json!(99);
        candidates.push(changed);
    }
    let new: Vec<_> = samples::unrecorded(KIND, &candidates).cloned().collect();
    assert_eq!(new, candidates[1..]);
}
