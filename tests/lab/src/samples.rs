//! Looks up samples of data saved by earlier releases.

/// Data saved by earlier releases, one sample per line. Each line starts with the sample's kind,
/// such as `lab`. A line that starts with `name` labels the sample below it.
pub const SAVED_SAMPLES: &str = include_str!("../../samples/saved.txt");

/// Returns the name and text of every sample of one kind. The oldest samples have empty names.
pub fn samples_of_kind(kind: &str) -> Vec<(&'static str, &'static str)> {
    samples_in(SAVED_SAMPLES, kind)
}

/// Like [`samples_of_kind`], for another file in the same format.
pub fn samples_in(file: &'static str, kind: &str) -> Vec<(&'static str, &'static str)> {
    let mut records = Vec::new();
    let mut name = "";
    for line in file.lines() {
        let (line_kind, text) = line.split_once(' ').unwrap();
        if line_kind == "name" {
            name = text;
            continue;
        }
        if line_kind == kind {
            records.push((name, text));
        }
        name = "";
    }
    assert!(!records.is_empty(), "no samples of kind {kind}");
    records
}

pub fn named_sample(kind: &str, name: &str) -> &'static str {
    let (_, text) = samples_of_kind(kind)
        .into_iter()
        .find(|(sample_name, _)| *sample_name == name)
        .unwrap();
    text
}
