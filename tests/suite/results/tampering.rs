//! Edits result files and checks that verification detects and locates each change.
//!
//! The checksum catches a simple edit. If the checksum is recomputed too, replaying the recorded
//! input has to catch the edit.

use dojo_base::saved::{self, Value};
use dojo_classroom::results::{self, ResultFile, VERSION, Verdict};
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};
use serde_json::json;

use super::common::{for_random_results, result_json, two_attempts};
use crate::support::{self, effort, learner::verdict};

const EDITS_PER_ATTEMPT: usize = 8;

/// Appends the JSON pointer of every scalar and empty array in `value` to `paths`. `path` is the
/// pointer to `value` itself.
fn collect_leaves(value: &Value, path: &str, paths: &mut Vec<String>) {
    match value {
        Value::Object(fields) => {
            for (name, field) in fields {
                collect_leaves(field, &format!("{path}/{name}"), paths);
            }
        }
        Value::Array(items) if !items.is_empty() => {
            for (index, item) in items.iter().enumerate() {
                collect_leaves(item, &format!("{path}/{index}"), paths);
            }
        }
        _ => paths.push(path.to_owned()),
    }
}

/// Returns a copy of `original` with a different value at `path`.
fn with_edit(original: &Value, path: &str) -> Value {
    let mut edited = original.clone();
    let value = edited.pointer_mut(path).unwrap();
    *value = match &*value {
        Value::Bool(flag) => json!(!flag),
        Value::Number(number) => json!(number.as_u64().unwrap() + 1),
        Value::String(_) if path.ends_with("/achievement") => json!("unaided"),
        Value::String(text) => json!(format!("{text}x")),
        Value::Array(_) => json!(["x"]),
        _ => json!("x"),
    };
    edited
}

/// Converts a JSON pointer to the location that a verdict reports, such as `attempt 1, input 3`.
fn location(path: &str) -> String {
    let one_based = |index: &str| index.parse::<usize>().unwrap() + 1;
    match path.split('/').skip(1).collect::<Vec<_>>()[..] {
        ["attempts", attempt, "inputs", input, ..] => {
            format!("attempt {}, input {}", one_based(attempt), one_based(input))
        }
        ["attempts", attempt, "inputs"] => format!("attempt {}, input 1", one_based(attempt)),
        ["attempts", attempt, "claim", field, ..] | ["attempts", attempt, field, ..] => {
            format!("attempt {}, {field}", one_based(attempt))
        }
        ["seal", ..] => "the checksum".to_owned(),
        ref segments => segments[0].to_owned(),
    }
}

#[test]
fn verification_locates_each_random_edit() {
    let mut random = TestRunner::deterministic();
    let mut located = 0;
    for_random_results(effort::slow_cases(50, 250), |_, result| {
        let original = saved::parse(&result.write()).unwrap();
        let mut paths = Vec::new();
        collect_leaves(&original, "", &mut paths);
        paths.retain(|path| {
            !["/program", "/kind", "/format", "/attempts"].contains(&path.as_str())
                && !path.ends_with("/version")
        });

        for _ in 0..result.attempts.len() * EDITS_PER_ATTEMPT {
            let index = (0..paths.len()).new_tree(&mut random).unwrap().current();
            let path = &paths[index];
            match ResultFile::read(&saved::write(&with_edit(&original, path))) {
                Ok(parsed) => {
                    assert_eq!(
                        results::check_blocking(String::new(), parsed.clone(), support::run_job)
                            .verdict,
                        Verdict::Edited(location(path)),
                        "{path}"
                    );
                    located += 1;
                }
                // If the edit makes the file unparsable, the error must name the edited field.
                Err(error) => {
                    let segments: Vec<_> = path.split('/').skip(1).take(3).collect();
                    assert!(error.contains(&segments.join(".")), "{path}: {error}");
                }
            }
        }
    });
    assert!(located >= effort::slow_cases(200, 1_000), "{located}");
}

#[test]
fn removals_are_detected_but_reformatting_is_allowed() {
    let original = result_json(&two_attempts());
    let input_count = original["attempts"][0]["inputs"].as_array().unwrap().len();
    for (list, index, expected) in [
        ("/attempts", 0, "the number of attempts".to_owned()),
        ("/attempts/0/inputs", 2, "attempt 1, input 3".to_owned()),
        (
            "/attempts/0/inputs",
            input_count - 1,
            "attempt 1, the number of inputs".to_owned(),
        ),
        ("/attempts/0/claim/shown", 0, "attempt 1, shown".to_owned()),
    ] {
        let mut edited = original.clone();
        let items = edited.pointer_mut(list).unwrap().as_array_mut().unwrap();
        items.remove(index);
        assert_eq!(verdict(&saved::write(&edited)), Verdict::Edited(expected));
    }

    let mut edited = original.clone();
    edited.as_object_mut().unwrap().remove("seal");
    assert_eq!(
        verdict(&saved::write(&edited)),
        Verdict::Edited("the checksum".to_owned())
    );

    let mut sorted = original;
    sorted.sort_all_objects();
    assert!(
        matches!(verdict(&saved::write(&sorted)), Verdict::Verified(_)),
        "whitespace and key order shouldn't count as edits"
    );
}

#[test]
fn replay_detects_edits_despite_a_recomputed_checksum() {
    let original = result_json(&two_attempts());
    let mut paths = Vec::new();
    for claim in ["/attempts/0/claim", "/attempts/1/claim"] {
        collect_leaves(original.pointer(claim).unwrap(), claim, &mut paths);
    }

    // Verification ignores the wording of step titles and coach notes, so skip those fields. The
    // `rewording` module covers them.
    let is_wording = |path: &str| {
        ["claim/stopped_at", "claim/shown/0", "/teaches", "/text"]
            .iter()
            .any(|suffix| path.ends_with(suffix))
    };
    paths.retain(|path| !path.ends_with("mistakes") && !is_wording(path));

    for path in &paths {
        let forged = results::with_checksum(with_edit(&original, path));
        let Verdict::Failed(reason) = verdict(&forged) else {
            panic!("{path}")
        };
        assert!(
            reason.starts_with(&format!("{}: the file says", location(path))),
            "{reason}"
        );
    }

    for (path, value, expected) in [
        (
            "/attempts/1/start/preset",
            json!("single"),
            "attempt 2, start",
        ),
        (
            "/attempts/1/inputs/0/input",
            json!("add-hsm"),
            "attempt 2, input 1",
        ),
        ("/exercise", json!("no-such-lesson"), "exercise"),
        ("/exercise", json!("users"), "attempt 1, start"),
    ] {
        let mut edited = original.clone();
        *edited.pointer_mut(path).unwrap() = value;
        let Verdict::Failed(reason) = verdict(&results::with_checksum(edited)) else {
            panic!("{path}")
        };
        assert!(reason.starts_with(expected), "{path}: {reason}");
    }
}

#[test]
fn result_from_another_version_is_noted_but_not_treated_as_edited() {
    let mut json = result_json(&two_attempts());
    json["version"] = "0.0.9+1234abcd".into();
    let text = saved::write(&json);
    assert!(
        matches!(verdict(&text), Verdict::Verified(_)),
        "a result that replays correctly should be verified regardless of its version"
    );
    let remarks = results::remarks(&ResultFile::read(&text).unwrap().result);
    assert!(remarks[0].contains("saved with HSM Dojo 0.0.9+1234abcd"));

    json["attempts"][1]["claim"]["commands"] = 1.into();
    assert_eq!(
        verdict(&saved::write(&json)),
        Verdict::Edited("attempt 2, commands".to_owned()),
        "changing the version shouldn't hide an edit"
    );

    let expected = Verdict::OtherVersion("0.0.9+1234abcd".to_owned());
    assert_eq!(verdict(&results::with_checksum(json)), expected);
    assert!(expected.to_string().contains(VERSION));
    assert!(!expected.to_string().contains("edit"));
}
