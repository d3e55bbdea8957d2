//! Reads and writes the samples that `make save-release` records.
//!
//! Each kind of sample has a directory in `tests/samples/`, with one compressed JSON Lines file per
//! release. A file is named after the commit that recorded it, and a new one leaves out the samples
//! that an earlier file already has.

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

/// Like [`read`], but a sample that several releases recorded appears only once.
pub fn read_distinct(kind: &str) -> Vec<Value> {
    let mut seen = BTreeSet::new();
    let mut samples = read(kind);
    samples.retain(|sample| seen.insert(identity(sample)));
    samples
}

/// Returns the samples that no release has recorded yet.
pub fn unrecorded<'a>(kind: &str, samples: &'a [Value]) -> impl Iterator<Item = &'a Value> {
    let mut seen: BTreeSet<_> = read(kind).iter().map(identity).collect();
    samples.iter().filter(move |it| seen.insert(identity(it)))
}

/// Leaves the [`unrecorded`] samples where `make save-release` picks them up.
pub fn write(kind: &str, samples: &[Value]) {
    let directory = root().join("target/tmp");
    fs::create_dir_all(&directory).unwrap();
    let path = directory.join(format!("{kind}.jsonl"));
    let lines = unrecorded(kind, samples).map(|it| format!("{it}\n"));
    fs::write(path, lines.collect::<String>()).unwrap();
}

/// Returns text that's the same for two samples if they differ only in which build recorded them.
fn identity(sample: &Value) -> String {
    let mut sample = sample.clone();
    remove_build(&mut sample);
    sample.to_string()
}

/// Removes the version from each result and attempt, along with the checksums that cover it.
fn remove_build(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_build),
        Value::Object(fields) => {
            if fields.contains_key("program") || fields.contains_key("claim") {
                fields.retain(|name, _| name != "version" && name != "seal");
            }
            fields.values_mut().for_each(remove_build);
        }
        _ => {}
    }
}
