//! Replays transcripts of the Windows shells (`docs/reference/host.md` §14 and 16).
//!
//! Each file in `tests/suite/shell/windows` is a session on the client instance. The text after
//! each prompt is the input, and everything else is the expected output.

use std::{fs, path::PathBuf};

use super::helpers::windows_terminal;
use crate::support::load_lab;

/// Replays the commands in the `expected` transcript and returns the resulting screen. Stops as
/// soon as the screen differs from the transcript.
fn replay(expected: &str) -> String {
    let mut terminal = windows_terminal();
    while terminal.screen.len() < expected.len() && expected.starts_with(&terminal.screen) {
        let line = expected[terminal.screen.len()..]
            .split('\n')
            .next()
            .unwrap()
            .to_owned();
        terminal.play(&[line]);
        load_lab(&terminal.lab.save()).expect("the lab should reload after every line");
    }
    terminal.screen
}

#[test]
fn output_matches_every_transcript() {
    let directory = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/suite/shell/windows");
    let mut files: Vec<_> = fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    files.sort();
    assert!(files.len() > 5);

    for path in files {
        let expected = fs::read_to_string(&path).unwrap();
        let expected = expected.strip_suffix('\n').unwrap();
        assert_eq!(replay(expected), expected, "{}", path.display());
    }
}
