//! The seal of a result: a digest of all of it, and a short one of each place, so that a change is found where it is.
//!
//! It has no secret. It shows a change by hand, and not one by somebody who computes it anew. Blanks and the order of
//! fields do not count. Neither does the name of a version: the seal is the same in all that write this format.

use dojo_base::{
    bytes::to_hex,
    saved::{self, Value},
};
use serde_json::json;
use sha2::{Digest, Sha256};

const SEAL: &str = "seal";

/// Digits of the digest of a place.
const DIGITS: usize = 6;

/// Returns the text of a result with its seal.
pub fn sealed(mut tree: Value) -> String {
    let places = places(&tree);
    let all = whole(&places);
    let parts: String = places.iter().map(|place| short(&all, place)).collect();
    if let Some(fields) = tree.as_object_mut() {
        fields.insert(SEAL.to_owned(), json!({ "all": all, "places": parts }));
    }
    saved::write_indented(&tree) + "\n"
}

/// Returns the first place that is not as it was sealed, in words.
pub(super) fn first_change(tree: &Value) -> Option<String> {
    let (all, parts) = (
        tree[SEAL]["all"].as_str().unwrap_or_default(),
        tree[SEAL]["places"].as_str().unwrap_or_default(),
    );
    let places = places(tree);
    let is_kept = |index: &usize| {
        parts.get(index * DIGITS..(index + 1) * DIGITS) == Some(&short(all, &places[*index]))
    };
    match (0..places.len()).find(|index| !is_kept(index)) {
        None if whole(&places) == all && parts.len() == places.len() * DIGITS => None,
        Some(index) if whole(&places) != all && (0..places.len()).any(|index| is_kept(&index)) => {
            // Place names are hashed into the seal, so this one can only be reworded for display.
            Some(
                places[index]
                    .0
                    .replace("the end of its inputs", "the number of inputs"),
            )
        }
        _ => Some("the checksum".to_owned()),
    }
}

/// A place in words, and its JSON.
type Place = (String, String);

fn whole(places: &[Place]) -> String {
    to_hex(&Sha256::digest(saved::write(places)))
}

/// The digest of all is part of it, so a place cannot be taken from another result.
fn short(all: &str, place: &Place) -> String {
    to_hex(&Sha256::digest(saved::write(&(all, place)))[..DIGITS / 2])
}

/// Returns the places of a result: each field, and in an attempt each count and each input.
///
/// The names are hashed into the seal, so rewording one would make every saved result look edited.
fn places(tree: &Value) -> Vec<Place> {
    let mut places = Vec::new();
    for (name, value) in fields(tree)
        .into_iter()
        .filter(|(name, _)| ![SEAL, "version", "attempts"].contains(name))
    {
        places.push((name.to_owned(), text(value)));
    }
    let attempts = items(&tree["attempts"]);
    places.push((
        "the number of attempts".to_owned(),
        attempts.len().to_string(),
    ));
    for (number, attempt) in (1..).zip(attempts) {
        let place = |name: &str, text| (format!("attempt {number}, {name}"), text);
        let own = fields(attempt)
            .into_iter()
            .filter(|(name, _)| !["version", "claim", "inputs"].contains(name));
        places.extend(
            own.chain(fields(&attempt["claim"]))
                .map(|(name, value)| place(name, text(value))),
        );
        let inputs = items(&attempt["inputs"]);
        places.extend(
            (1..)
                .zip(inputs)
                .map(|(number, input)| place(&format!("input {number}"), text(input))),
        );
        places.push(place("the end of its inputs", inputs.len().to_string()));
    }
    places
}

fn fields(value: &Value) -> Vec<(&str, &Value)> {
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

fn text(value: &Value) -> String {
    let mut value = value.clone();
    value.sort_all_objects();
    saved::write(&value)
}
