//! Checks that Bash commands on the client instance produce the same output, errors, and exit
//! status as the real programs.
//!
//! The expected results are recorded in `real_shell/` (see [`record`] for the format), and each
//! file there gets its own test. These tests never start the real programs. `e2e/tests/oracle` runs
//! them to check and update the recordings.

use std::collections::BTreeSet;

use dojo_base::clock::Era;
use dojo_test_recordings::{self as record, Outcome};

use crate::{helpers::run_line, terminal::Terminal};

const AMAZON_LINUX_2: Era = Era::Y2023;
const AMAZON_LINUX_2023: Era = Era::Y2026;

/// Runs `command`, which may span several lines, on a new Linux instance.
fn run(command: &str, era: Era) -> Outcome {
    let mut terminal = Terminal::new(era);
    let output = command
        .split('\n')
        .map(|line| run_line(&mut terminal, line))
        .collect();
    let status = run_line(&mut terminal, "echo $?").trim_end().to_owned();
    Outcome { output, status }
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
            // The root package tests `openssl`, which needs cryptographic jobs.
            let tested = ["openssl".to_owned(), $(stringify!($name).to_owned()),*];
            assert_eq!(recorded, tested.into());
        }
    };
}

recording_tests!(bash_4 bash_5 grammar jq lang prompt scripting scripts system text);

fn assert_matches_recording(name: &str) {
    let eras: &[Era] = match name {
        "bash_5" => &[AMAZON_LINUX_2023],
        "prompt" | "scripting" => &[AMAZON_LINUX_2, AMAZON_LINUX_2023],
        _ => &[AMAZON_LINUX_2],
    };
    record::assert_matches(name, eras, run);
}
