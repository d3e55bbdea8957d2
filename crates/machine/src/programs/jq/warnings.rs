//! Finds text and values that real jq might treat differently. Each function returns the behavior
//! to name in a warning, if there is one.

use serde_json::Value;

use super::{
    BYTE_ORDER_MARK,
    json::{COMPACT, number, parse_one, to_json},
    version::Version,
};

/// Checks a new value for infinity, which is stored as the largest finite number.
pub(crate) fn for_infinity(value: &Value) -> Option<String> {
    (value.as_f64()?.abs() == f64::MAX).then(|| "infinity in jq".to_owned())
}

/// Checks text that should hold one JSON value.
pub(crate) fn for_json(text: &str, version: Version) -> Option<String> {
    match parse_one(text) {
        Ok(_) => for_numbers(text, version),
        Err(_) => for_invalid_json(text),
    }
}

/// Checks the numbers in valid JSON for NaN, infinity, or digits that jq 1.7.1 would preserve.
pub(crate) fn for_numbers(json: &str, version: Version) -> Option<String> {
    unquoted_words(json).find_map(|word| {
        let digits = word.trim_start_matches(['+', '-']);
        let value: f64 = digits.parse().ok()?;
        if value.is_nan() {
            return Some("NaN in jq".to_owned());
        }
        let is_preserved = version == Version::V1_7
            && (digits.contains('e')
                || to_json(&number(value), COMPACT).trim_start_matches('0')
                    != digits.trim_start_matches('0'));
        is_preserved
            .then(|| format!("how jq 1.7.1 preserves numbers such as {word}"))
            .or_else(|| for_infinity(&number(value)))
    })
}

/// Checks text that the simulator rejected for something that real jq can accept.
pub(crate) fn for_invalid_json(text: &str) -> Option<String> {
    let text = text.to_ascii_lowercase();
    let is_nan = |word: &str| {
        matches!(
            word.trim_matches(|it: char| !it.is_alphabetic()),
            "nan" | "snan"
        )
    };
    let problem = if text.contains(['\0', '\x1e', '\x1f', BYTE_ORDER_MARK]) {
        "control characters"
    } else if text.contains(r"\ud") {
        "unpaired surrogates"
    } else if unquoted_words(&text).any(is_nan) {
        "NaN"
    } else {
        return None;
    };
    Some(format!("how jq reads {problem}"))
}

fn unquoted_words(json: &str) -> impl Iterator<Item = &str> {
    let mut is_in_string = false;
    let mut is_escaped = false;
    json.split(move |character: char| {
        let was_in_string = is_in_string;
        is_in_string ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        was_in_string || !(character.is_ascii_alphanumeric() || "+-.".contains(character))
    })
}
