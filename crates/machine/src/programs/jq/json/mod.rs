//! Reads and writes JSON exactly as `jq` does, including its number formatting and error messages.

mod reader;
mod writer;

use serde_json::{Number, Value};

pub(crate) use self::{
    reader::{Position, ReadError, Reader, parse_one},
    writer::{COMPACT, Style, to_json},
};

/// The maximum nesting depth of arrays and objects.
pub(super) const MAX_DEPTH: usize = 256;

/// Converts an `f64` to a JSON value. Infinities are clamped to the finite range, and NaN becomes
/// `null`.
pub(super) fn number(number: f64) -> Value {
    Number::from_f64(number.clamp(f64::MIN, f64::MAX)).map_or(Value::Null, Value::Number)
}
