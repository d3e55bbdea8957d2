//! Checks the format version of a record in browser storage. See [`dojo_base::saved`] for when to
//! bump the version.

use dojo_base::{saved, saved::Value};

/// The format version of a records file, and of each browser storage record that doesn't define its
/// own.
pub(crate) const FORMAT: u32 = 1;

/// Checks a record's `format` field. Call this before reading any other field, because a newer
/// format could have changed all of them.
///
/// # Errors
///
/// Returns a message for the learner if the version is missing or newer than `supported`.
pub(crate) fn check_format(tree: &Value, supported: u32) -> Result<(), String> {
    match tree["format"].as_u64() {
        Some(format) if format > supported.into() => Err(format!(
            "it was saved by a newer version of HSM Dojo (it uses format {format}, and this \
             version supports up to format {supported})"
        )),
        Some(_) => Ok(()),
        None => Err("the data is corrupted (the format number is missing)".to_owned()),
    }
}

/// Turns a parse error into a message for the learner.
pub(crate) fn corrupted_message(error: saved::Error) -> String {
    format!("the data is corrupted ({error})")
}
