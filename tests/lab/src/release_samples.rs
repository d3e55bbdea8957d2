//! Reads and writes the samples that `make save-release` records.
//!
//! Each kind of sample has a directory in `tests/samples/`, with one compressed JSON Lines file per
//! release. A file is named after the commit that recorded it.

use std::{collections::BTreeSet, fs, io};

use flate2::read::GzDecoder;
use serde_json::Value;

use crate::root;

/// Returns the samples of every release that's in `tests/samples/{kind}/`.
pub fn read(kind: &str) -> Vec<Value> {
    let files = fs::read_dir(root().join("tests/samples").join(kind)).unwrap();
    let files: BTreeSet<_> = files.map(|entry| entry.unwrap().path()).collect();
    let mut samples = Vec::new();
    for file in files {
        let text = io::read_to_string(GzDecoder::new(fs::File::open(file).unwrap())).unwrap();
        samples.extend(text.lines().map(|line| line.parse::<Value>().unwrap()));
    }
    assert!(!samples.is_empty(), "there are no samples in {kind}");
    samples
}

/// Leaves new samples where `make save-release` picks them up.
pub fn write(kind: &str, samples: &[Value]) {
    let directory = root().join("target/tmp");
    fs::create_dir_all(&directory).unwrap();
    let path = directory.join(format!("{kind}.jsonl"));
    let lines: String = samples.iter().map(|it| format!("{it}\n")).collect();
    fs::write(path, lines).unwrap();
}
