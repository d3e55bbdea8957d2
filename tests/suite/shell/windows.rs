//! Tests the Windows shells. Each file in `tests/suite/shell/windows` is a transcript from the client instance, and the
//! text after each prompt is the input (`docs/reference/host.md` 14 and 16).

use std::{fs, path::PathBuf};

use hsm_dojo::{
    host::{Flavour, Preset},
    lab::Start,
};

use crate::support::{Terminal, load};

/// Plays a screen. Returns what the lab shows, up to the first difference.
fn played(expected: &str) -> String {
    let mut terminal = Terminal::new(Start::sandbox(Preset::Activation, Flavour::Windows, 1));
    while terminal.screen.len() < expected.len() && expected.starts_with(&terminal.screen) {
        let typed = expected[terminal.screen.len()..]
            .split('\n')
            .next()
            .unwrap()
            .to_owned();
        terminal.play(&[typed]);
        load(&terminal.lab.save()).expect("a lab can be saved and opened at any moment");
    }
    terminal.screen
}

#[test]
fn every_screen_is_what_the_lab_shows() {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/suite/shell/windows");
    let mut files: Vec<_> = fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    files.sort();
    assert!(files.len() > 5);
    for path in files {
        let expected = fs::read_to_string(&path).unwrap();
        let expected = expected.strip_suffix('\n').unwrap();
        assert_eq!(played(expected), expected, "{}", path.display());
    }
}
