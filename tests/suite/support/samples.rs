//! Looks up a sample of data that an earlier release saved.

pub const RECORDS: &str = include_str!("../../samples/saved.txt");

/// The records of one kind, each with its name. The oldest records have none.
pub fn named(kind: &str) -> Vec<(&'static str, &'static str)> {
    let mut records = Vec::new();
    let mut name = "";
    for line in RECORDS.lines() {
        let (word, record) = line.split_once(' ').unwrap();
        match word {
            "name" => name = record,
            word if word == kind => records.push((std::mem::take(&mut name), record)),
            _ => name = "",
        }
    }
    assert!(!records.is_empty(), "{kind}");
    records
}

/// The record of a kind with this name.
pub fn record(kind: &str, name: &str) -> &'static str {
    named(kind)
        .into_iter()
        .find(|(other, _)| *other == name)
        .unwrap()
        .1
}
