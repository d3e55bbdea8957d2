//! Exports saved work as plain JSON files that include the program name and a format version.
//!
//! There are two formats. A *lab file* holds one complete lab. It uses the same format as the
//! `hsm-dojo` command, with extra `screens` and `attempts` fields. A *records file* (`RecordsFile`,
//! from "Export everything") holds this browser's storage records exactly as they're stored.

use dojo_base::saved::{self, PROGRAM};
use dojo_lab::Lab;
use serde::{Serialize, Serializer};

use super::{BrowserStorage, attempts::attempts_in, format::FORMAT};

/// The privacy warning to show wherever saved work can be exported.
pub(crate) const EXPORT_WARNING: &str = "Anyone who has the exported file can read the files in your lab \
    and the commands that you typed. Passwords are hashed but can be guessed, so use made-up ones.";

#[derive(Serialize)]
struct RecordsFile<'a> {
    program: &'static str,
    format: u32,
    #[serde(serialize_with = "serialize_as_map")]
    records: &'a [(String, String)],
}

fn serialize_as_map<T: Serialize, S: Serializer>(
    pairs: &[(String, T)],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(pairs.iter().map(|(name, value)| (name, value)))
}

/// Builds a lab file by adding a `screens` field to a serialized lab.
///
/// Returns `lab` unchanged if there are no screens or either argument isn't valid JSON.
pub fn lab_file(lab: &str, screens: Option<&str>) -> String {
    let with_screens = || {
        let mut file = saved::parse(lab).ok()?;
        file.as_object_mut()?
            .insert("screens".to_owned(), saved::parse(screens?).ok()?);
        Some(saved::write(&file))
    };
    with_screens().unwrap_or_else(|| lab.to_owned())
}

/// Adds the lab's stored attempts to an exported lab file, so that the learner can continue those
/// attempts after importing it.
pub(crate) fn with_attempts(file: String, lab: &Lab) -> String {
    let attempts = attempts_in(lab);
    match saved::parse(&file) {
        Ok(mut tree) if !attempts.is_empty() => {
            tree["attempts"] = saved::to_value(&attempts);
            saved::write(&tree)
        }
        _ => file,
    }
}

/// Builds an "Export everything" file from all stored records plus `overrides`. An override
/// replaces the stored record with the same key.
pub fn export_everything(overrides: Vec<(String, String)>) -> String {
    let mut records: Vec<_> = BrowserStorage::open()
        .map(|storage| storage.all())
        .unwrap_or_default();
    records.retain(|(key, _)| {
        !overrides
            .iter()
            .any(|(override_key, _)| override_key == key)
    });
    records.extend(overrides);
    records_file(&records)
}

/// Builds a records file (the "Export everything" format) from storage keys and their values.
pub(crate) fn records_file(records: &[(String, String)]) -> String {
    saved::write(&RecordsFile {
        program: PROGRAM,
        format: FORMAT,
        records,
    })
}
