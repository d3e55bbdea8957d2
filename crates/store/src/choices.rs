//! Explains that a setting has an unknown value, and suggests the closest valid one.

/// The Jaro-Winkler similarity that a valid value must exceed to be suggested in place of a typo.
const SUGGESTION_THRESHOLD: f64 = 0.85;

/// Formats the error for a `value` that isn't in `valid`. `kind` is a noun such as "preset".
pub fn unknown_message(kind: &str, value: &str, valid: &[&str]) -> String {
    format!(
        "unknown {kind} {value:?}.{} Valid values: {}.",
        suggestion(value, valid),
        valid.join(", ")
    )
}

/// Returns a "Did you mean" sentence with a leading space, or an empty string if no valid value is
/// close enough to `typo`.
pub fn suggestion(typo: &str, valid: &[&str]) -> String {
    valid
        .iter()
        .map(|value| {
            let similarity = strsim::jaro_winkler(&typo.to_lowercase(), &value.to_lowercase());
            (similarity, value)
        })
        .filter(|(similarity, value)| *similarity > SUGGESTION_THRESHOLD && **value != typo)
        .max_by(|(a, _), (b, _)| a.total_cmp(b))
        .map(|(_, value)| format!(" Did you mean {value}?"))
        .unwrap_or_default()
}
