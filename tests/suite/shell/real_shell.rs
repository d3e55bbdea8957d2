//! Checks that Bash commands on the client instance produce the same output, errors, and exit
//! status as the real programs.
//!
//! The expected results are recorded in `real_shell/` (see [`record`] for the format), and each
//! file there gets its own test. These tests never start the real programs. `e2e/tests/oracle` runs
//! them to check and update the recordings.

use std::{collections::BTreeSet, fs};

use hsm_dojo::{
    host::{Flavour, Preset},
    lab::{Driver, Effect, FIRST_TERMINAL, Lab, Start},
};

use crate::support::{
    self,
    record::{self, Case, Entry, Outcome},
};

/// The maximum number of ticks to wait for a command to finish.
const MAX_TICKS: usize = 200;

const AMAZON_LINUX_2: Preset = Preset::Activation;
const AMAZON_LINUX_2023: Preset = Preset::ActiveCluster;

/// Runs `command`, which may span several lines, on a new Linux instance.
fn run_in_lab(command: &str, preset: Preset) -> Outcome {
    let mut lab = Lab::new(Start::sandbox(preset, Flavour::Linux, 1), None);
    lab.run_jobs_with(Some(support::run_job));
    let output = command
        .split('\n')
        .map(|line| run_line(&mut lab, line))
        .collect();
    let status = run_line(&mut lab, "echo $?").trim_end().to_owned();
    Outcome { output, status }
}

/// Enters `line` and returns its output. Notices about unsupported features appear in brackets.
pub fn run_line(lab: &mut Lab, line: &str) -> String {
    let mut output = String::new();
    let mut driver = Driver::line(lab, FIRST_TERMINAL, line);
    for _ in 0..=MAX_TICKS {
        let Some(effects) = driver.step(lab) else {
            return output;
        };
        for effect in effects {
            match effect {
                Effect::Print(text) => output += &text.plain(),
                Effect::NotSimulated(text) => output += &format!("[{text}]\n"),
                _ => {}
            }
        }
    }
    output + "[timed out]\n"
}

/// Defines a test for each named recording, plus a test that fails if a recording isn't listed.
macro_rules! recording_tests {
    ($($name:ident)*) => {
        $(
            #[test]
            fn $name() {
                assert_matches_recording(stringify!($name));
            }
        )*

        #[test]
        fn every_recording_has_a_test() {
            let recorded: BTreeSet<_> = record::files()
                .into_iter()
                .map(|file| file.file_stem().unwrap().to_str().unwrap().to_owned())
                .collect();
            let tested = [$(stringify!($name).to_owned()),*];
            assert_eq!(recorded, tested.into());
        }
    };
}

recording_tests!(bash_4 bash_5 grammar jq lang openssl prompt scripting scripts system text);

fn assert_matches_recording(name: &str) {
    let files = record::files();
    let file = files
        .iter()
        .find(|file| file.file_stem().unwrap() == name)
        .unwrap();
    let text = fs::read_to_string(file).unwrap();
    let entries = record::parse(&text);

    // `make oracle` can rewrite recordings, so each must round-trip through the parser unchanged.
    let serialized = record::serialize(&entries);
    let first_mismatch = text
        .lines()
        .zip(serialized.lines())
        .find(|(before, after)| before != after);
    assert_eq!(
        first_mismatch,
        None,
        "{}: a line isn't in the format that `record.rs` describes",
        file.display()
    );

    let presets: &[Preset] = match name {
        "bash_5" => &[AMAZON_LINUX_2023],
        "prompt" | "scripting" => &[AMAZON_LINUX_2, AMAZON_LINUX_2023],
        _ => &[AMAZON_LINUX_2],
    };
    let failures: Vec<String> = entries
        .iter()
        .filter_map(|entry| match entry {
            Entry::Case(case) => presets
                .iter()
                .find_map(|preset| describe_mismatch(case, *preset)),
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

/// Runs `case` in the lab and describes how the result differs from the recording. Returns `None`
/// if they match.
fn describe_mismatch(case: &Case, preset: Preset) -> Option<String> {
    let command = &case.command;
    let Some(expected) = &case.expected else {
        return Some(format!(
            "{command}\n  has no recorded output; run `make oracle RENEW=1` to record it"
        ));
    };

    let actual = run_in_lab(command, preset);
    if actual.normalized() == expected.normalized() {
        return None;
    }
    Some(format!(
        "{command}\n  actual in {preset:?} (status {}):\n{}  expected (status {}):\n{}",
        actual.status, actual.output, expected.status, expected.output
    ))
}
