//! Compares the emulated shell with a recording.

use std::{fmt::Debug, fs};

use crate::{Case, Entry, Outcome, files, parse, serialize};

/// Runs each command in the recording `name` on each of `systems`, and panics if an outcome differs.
pub fn assert_matches<S: Copy + Debug>(
    name: &str,
    systems: &[S],
    run: impl Fn(&str, S) -> Outcome,
) {
    let files = files();
    let file = files
        .iter()
        .find(|file| file.file_stem().unwrap() == name)
        .unwrap();
    let text = fs::read_to_string(file).unwrap();
    let entries = parse(&text);

    // `make oracle` can rewrite recordings, so each must round-trip through the parser unchanged.
    let serialized = serialize(&entries);
    let first_mismatch = text
        .lines()
        .zip(serialized.lines())
        .find(|(before, after)| before != after);
    assert_eq!(
        first_mismatch,
        None,
        "{}: a line isn't in the format that `tests/recordings` describes",
        file.display()
    );

    let failures: Vec<String> = entries
        .iter()
        .filter_map(|entry| match entry {
            Entry::Case(case) => systems
                .iter()
                .find_map(|system| describe_mismatch(case, *system, &run)),
            Entry::Program(_) | Entry::Heading(_) => None,
        })
        .collect();
    assert!(
        failures.is_empty(),
        "{} lines differ:\n{}",
        failures.len(),
        failures.join("\n")
    );
}

/// Runs `case` and describes how the result differs from the recording. Returns `None`
/// if they match.
fn describe_mismatch<S: Copy + Debug>(
    case: &Case,
    system: S,
    run: impl Fn(&str, S) -> Outcome,
) -> Option<String> {
    let command = &case.command;
    let Some(expected) = &case.expected else {
        return Some(format!(
            "{command}\n  has no recorded output; run `make oracle RENEW=1` to record it"
        ));
    };

    let actual = run(command, system);
    if actual.normalized() == expected.normalized() {
        return None;
    }
    Some(format!(
        "{command}\n  actual in {system:?} (status {}):\n{}  expected (status {}):\n{}",
        actual.status, actual.output, expected.status, expected.output
    ))
}
