//! Reads and writes JSON exactly as `jq` does, including its number formatting and error messages.

mod reader;
mod writer;

use serde_json::{Number, Value};

pub use self::{
    reader::{Position, ReadError, Reader, parse_one},
    writer::{COMPACT, Style, to_json},
};

/// The maximum nesting depth of arrays and objects.
pub const MAX_DEPTH: usize = 256;

/// Converts an `f64` to a JSON value. Infinities are clamped to the finite range, and NaN becomes
/// `null`.
pub fn number(number: f64) -> Value {
    Number::from_f64(number.clamp(f64::MIN, f64::MAX)).map_or(Value::Null, Value::Number)
}

/// Returns the numbers in `text`, outside of strings, that would be printed differently after being
/// parsed. `text` can be JSON or a filter.
pub fn inexact_numbers(text: &str) -> impl Iterator<Item = &str> {
    let mut is_in_string = false;
    let mut is_escaped = false;
    let is_separator = move |character: char| {
        let was_in_string = is_in_string;
        is_in_string ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        was_in_string || !(character.is_ascii_alphanumeric() || "+-._$".contains(character))
    };
    text.split(is_separator)
        .map(|token| token.trim_start_matches('+'))
        .filter(|token| {
            token
                .parse()
                .is_ok_and(|value| to_json(&number(value), COMPACT) != *token)
        })
}
