//! Exports saved work as plain JSON files that include the program name and a format version.
//!
//! A *lab file* is a self-contained lab with added `screens` and `attempts` fields, so the `hsm-dojo` command can open
//! it too. A *records file* (`RecordsFile`, from "Export everything") contains this browser's records as they're
//! stored.

use dojo_base::saved;
use serde::{Serialize, Serializer};

use super::{BrowserStorage, attempts::attempts_in};
use crate::{
    handed::PROGRAM,
    lab::{Lab, SAVE_FORMAT},
};

/// Said wherever a lab can be saved to a file.
pub const READABLE: &str = "Anyone who has the exported file can read the files in your lab and everything you typed \
    in a shell, so use only made-up passwords.";

/// The file of several records.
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

/// Returns the file of a lab: its text, with the text of its screens as one more field. A text that is not JSON stays
/// as it is.
pub fn lab_file(lab: &str, screens: Option<&str>) -> String {
    let with_screens = || {
        let mut file = saved::parse(lab).ok()?;
        file.as_object_mut()?
            .insert("screens".to_owned(), saved::parse(screens?).ok()?);
        Some(saved::write(&file))
    };
    with_screens().unwrap_or_else(|| lab.to_owned())
}

/// Returns the file of a lab with its attempts as one more field, so that they go on where it is opened.
pub fn with_attempts(file: String, lab: &Lab) -> String {
    let attempts = attempts_in(lab);
    match saved::parse(&file) {
        Ok(mut tree) if !attempts.is_empty() => {
            tree["attempts"] = saved::write_tree(&attempts);
            saved::write(&tree)
        }
        _ => file,
    }
}

/// Returns the file of everything that this browser stores. `more` replaces records with the same keys.
pub fn everything_file(more: Vec<(String, String)>) -> String {
    let mut records: Vec<_> = BrowserStorage::open()
        .map(|storage| storage.all())
        .unwrap_or_default();
    records.retain(|(key, _)| !more.iter().any(|(other, _)| other == key));
    records.extend(more);
    records_file(&records)
}

/// Returns the file of these records.
pub fn records_file(records: &[(String, String)]) -> String {
    saved::write(&RecordsFile {
        program: PROGRAM,
        format: SAVE_FORMAT,
        records,
    })
}
