//! Replays each transcript file, and regenerates the recorded ones if `RENEW` is set.

use std::{
    env, fs, iter,
    path::{Path, PathBuf},
};

use crate::{
    page::compare_with_page,
    player::{directives, replay, tool_lines},
    support::{assert_contains, root},
};

/// Returns the path and text of each transcript in `directory`.
fn read_all(directory: &str) -> Vec<(PathBuf, String)> {
    let mut transcripts: Vec<_> = fs::read_dir(root().join("tests/transcripts").join(directory))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .map(|path| (path.clone(), fs::read_to_string(path).unwrap()))
        .collect();
    assert!(!transcripts.is_empty());
    transcripts.sort();
    transcripts
}

/// Fails with every error that `check` returns for the transcripts in `directory`.
#[track_caller]
fn check_all(directory: &str, check: impl Fn(&Path, &str) -> Result<(), String>) {
    let failures: Vec<_> = read_all(directory)
        .iter()
        .filter_map(|(path, text)| {
            Some(format!("{}: {}", path.display(), check(path, text).err()?))
        })
        .collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn compare_exactly(expected: &str, actual: &str) -> Result<(), String> {
    let lines = |text| str::lines(text).map(Some).chain([None]);
    match iter::zip(lines(expected), lines(actual))
        .zip(1..)
        .find(|((left, right), _)| left != right)
    {
        Some(((left, right), number)) => {
            Err(format!("line {number}: expected {left:?}, found {right:?}"))
        }
        None => Ok(()),
    }
}

/// Returns what's typed at the tools' main prompts, and the answers to their questions.
fn input(transcript: &str) -> Vec<&str> {
    let typed = |line| {
        let is_main = ["aws-cloudhsm", "server"]
            .iter()
            .any(|it| str::starts_with(line, it));
        let prompt_ends: &[&str] = if is_main {
            &[">"]
        } else {
            &["(y/n)?", "(R/I/A):", "(R/B/I):"]
        };
        prompt_ends
            .iter()
            .find_map(|end| Some(str::split_once(line, end)?.1.trim()))
    };
    tool_lines(transcript)
        .filter_map(typed)
        .filter(|text| !text.is_empty())
        .collect()
}

/// Returns `transcript` with the current output, unless that would drop some of its input.
fn renew(transcript: &str) -> Result<String, String> {
    let renewed = replay(transcript);
    if input(&renewed) == input(transcript) {
        Ok(renewed)
    } else {
        Err(format!(
            "some input wasn't typed, so update the prompts and answers by hand:\n{renewed}"
        ))
    }
}

#[test]
fn output_matches_the_published_transcripts() {
    check_all("published", |_, expected| {
        let actual = replay(expected);
        if directives(expected, "compare").next() == Some("page") {
            let screen = |text| tool_lines(text).collect::<Vec<_>>().join("\n");
            compare_with_page(&screen(expected), &screen(&actual))
        } else {
            compare_exactly(expected, &actual)
        }
    });
}

#[test]
fn output_matches_the_recorded_transcripts() {
    check_all("recorded", |path, expected| {
        if env::var_os("RENEW").is_some() {
            fs::write(path, renew(expected)?).map_err(|error| error.to_string())
        } else {
            compare_exactly(expected, &replay(expected))
                .map_err(|error| format!("{error}. If that's intended, rerun with RENEW=1"))
        }
    });
}

#[test]
fn renewing_restores_the_output_and_keeps_the_directives_in_place() {
    let transcript = include_str!("../recorded/6-6-hidden.txt");
    let outdated = transcript
        .replace(" success on ", " worked on ")
        .replace("password:", "passphrase:");
    assert!(compare_exactly(&outdated, &replay(&outdated)).is_err());
    assert_eq!(renew(&outdated), Ok(replay(transcript)));
}

#[test]
fn renewing_fails_instead_of_dropping_input() {
    for session in [
        "aws-cloudhsm>changePswd CO admin password1\naws-cloudhsm>listUsers",
        "aws-cloudhsm>listUsers\nDo you want to continue(y/n)?y",
    ] {
        let error = renew(&format!("# Title\n{session}\n")).unwrap_err();
        assert_contains(&error, "some input wasn't typed");
    }
}

#[test]
fn every_transcript_cites_the_reference() {
    let references = [
        "cloudhsm-cli",
        "cmu",
        "errors",
        "host",
        "lifecycle",
        "README",
    ];
    for (path, text) in ["published", "recorded"].into_iter().flat_map(read_all) {
        let source = text
            .strip_prefix("# docs/reference/")
            .and_then(|title| title.split_once(".md"));
        assert!(
            source.is_some_and(|(file, _)| references.contains(&file)),
            "{}",
            path.display()
        );
    }
}
