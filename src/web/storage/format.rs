//! Checks a record's format version. [`dojo_base::saved`] explains when a version has to change.

use dojo_base::{saved, saved::Value};

/// Version of the form of progress, and of screens in one text.
pub const FORMAT: u32 = 1;

/// Checks the format version first, because everything else may look different in a later one.
///
/// # Errors
/// Why the record cannot be read.
pub fn check_format(tree: &Value, known: u32) -> Result<(), String> {
    match tree["format"].as_u64() {
        Some(format) if format > known.into() => Err(format!(
            "it was saved by a newer version of HSM Dojo (it uses format {format}, and this version supports up to \
             format {known})"
        )),
        Some(_) => Ok(()),
        None => Err("the data is corrupted (the format number is missing)".to_owned()),
    }
}

/// Returns in words that a record is damaged.
pub fn damaged(error: saved::Error) -> String {
    format!("the data is corrupted ({error})")
}
