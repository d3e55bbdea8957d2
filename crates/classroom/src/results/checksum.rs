//! A checksum that detects edits to a result file and locates the first one.
//!
//! The file is divided into sections, such as one field or one input. The checksum consists of a
//! digest of all the sections together, plus a short digest of each one to locate a change.
//!
//! There's no secret key, so this detects manual edits but not a forgery with a recomputed
//! checksum. Whitespace, field order, and the `version` fields aren't covered, so every release
//! that writes this format computes the same checksum.

use dojo_base::{
    bytes::to_hex,
    saved::{self, Value},
};
use serde_json::json;
use sha2::{Digest, Sha256};

const CHECKSUM_FIELD: &str = "seal";

/// The length of each section's digest, in hex digits.
const SECTION_DIGITS: usize = 6;

/// A separately hashed part of a result file, as `(human-readable name, canonical JSON)`.
type Section = (String, String);

/// Adds or replaces the checksum in a result's JSON and returns the file's contents.
pub fn with_checksum(mut tree: Value) -> String {
    let sections = sections(&tree);
    let overall = overall_digest(&sections);
    let section_digests: String = sections
        .iter()
        .map(|section| section_digest(&overall, section))
        .collect();

    if let Some(fields) = tree.as_object_mut() {
        let checksum = json!({ "all": overall, "places": section_digests });
        fields.insert(CHECKSUM_FIELD.to_owned(), checksum);
    }
    saved::write_pretty(&tree) + "\n"
}

/// Returns the name of the first section that doesn't match the checksum, or `None` if the file is
/// intact.
pub(super) fn first_change(tree: &Value) -> Option<String> {
    let saved_overall = tree[CHECKSUM_FIELD]["all"].as_str().unwrap_or_default();
    let saved_digests = tree[CHECKSUM_FIELD]["places"].as_str().unwrap_or_default();
    let sections = sections(tree);
    let is_intact = |index: usize| {
        let saved = saved_digests.get(index * SECTION_DIGITS..(index + 1) * SECTION_DIGITS);
        saved == Some(&section_digest(saved_overall, &sections[index]))
    };

    let first_mismatch = (0..sections.len()).find(|index| !is_intact(*index));
    let overall_matches = overall_digest(&sections) == saved_overall;
    let length_matches = saved_digests.len() == sections.len() * SECTION_DIGITS;
    if first_mismatch.is_none() && overall_matches && length_matches {
        return None;
    }

    // Blame a section only if the overall digest is wrong and some other section is intact.
    // Otherwise, it's the checksum itself that was edited.
    if let Some(index) = first_mismatch
        && !overall_matches
        && (0..sections.len()).any(is_intact)
    {
        // Section names are hashed, so renaming an unclear section would invalidate saved results.
        // Reword its name only for display.
        let (name, _) = &sections[index];
        return Some(name.replace("the end of its inputs", "the number of inputs"));
    }
    Some("the checksum".to_owned())
}

fn overall_digest(sections: &[Section]) -> String {
    to_hex(&Sha256::digest(saved::write(sections)))
}

/// Hashes a section together with the overall digest, so that a section and its digest can't be
/// copied in from another result.
fn section_digest(overall: &str, section: &Section) -> String {
    to_hex(&Sha256::digest(saved::write(&(overall, section)))[..SECTION_DIGITS / 2])
}

/// Divides a result into named sections: one per top-level field, plus one for each field, claimed
/// value, and input in every attempt.
///
/// The names are hashed into the checksum, so rewording one would make every saved result look
/// edited.
fn sections(tree: &Value) -> Vec<Section> {
    let mut sections = Vec::new();
    for (name, value) in sorted_fields(tree) {
        if ![CHECKSUM_FIELD, "version", "attempts"].contains(&name) {
            sections.push((name.to_owned(), canonical_json(value)));
        }
    }

    let attempts = items(&tree["attempts"]);
    sections.push((
        "the number of attempts".to_owned(),
        attempts.len().to_string(),
    ));

    for (number, attempt) in (1..).zip(attempts) {
        let mut add = |name: &str, json| sections.push((format!("attempt {number}, {name}"), json));
        for (name, value) in sorted_fields(attempt) {
            if !["version", "claim", "inputs"].contains(&name) {
                add(name, canonical_json(value));
            }
        }
        for (name, value) in sorted_fields(&attempt["claim"]) {
            add(name, canonical_json(value));
        }

        let inputs = items(&attempt["inputs"]);
        for (number, input) in (1..).zip(inputs) {
            add(&format!("input {number}"), canonical_json(input));
        }
        add("the end of its inputs", inputs.len().to_string());
    }
    sections
}

fn sorted_fields(value: &Value) -> Vec<(&str, &Value)> {
    let mut fields: Vec<_> = value
        .as_object()
        .into_iter()
        .flatten()
        .map(|(name, value)| (name.as_str(), value))
        .collect();
    fields.sort_by_key(|(name, _)| *name);
    fields
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Serializes `value` without whitespace and with the keys of every object sorted.
fn canonical_json(value: &Value) -> String {
    let mut value = value.clone();
    value.sort_all_objects();
    saved::write(&value)
}
