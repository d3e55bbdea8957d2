//! Rejects the arguments and operands for which the simulator can't give jq's result.

use std::ops::Range;

use serde_json::Value;

use super::{filter::Unwind, json::MAX_DEPTH, regex, version::Version};

/// The longest string that concatenation or repetition can produce, in bytes.
const MAX_STRING_LEN: usize = 16 << 20;

/// The maximum length that an array can grow to when a filter assigns to an index past its end.
const MAX_ARRAY_LEN: usize = MAX_STRING_LEN / 100;

/// The Unix times in the years 1000 through 9999.
const FOUR_DIGIT_YEARS: Range<f64> = -30_610_224_000.0..253_402_300_800.0;

/// Checks a call to one of the [`functions`](super::functions).
pub(crate) fn check_call(
    name: &str,
    input: &Value,
    arguments: &[Value],
    version: Version,
) -> Result<(), Unwind> {
    if version == Version::V1_5
        && let Some(bug) = find_bug_in_1_5(name, input, arguments)
    {
        return Err(Unwind::Unsupported(format!("how jq 1.5 mishandles {bug}")));
    }
    match (name, arguments) {
        ("_match", _) => regex::check(input, arguments, version).map_err(|feature| {
            Unwind::Unsupported(format!("{feature} in a jq regular expression"))
        }),
        ("setpath", [path, _])
            if is_too_long(path) || indexes(path).any(|index| index >= MAX_ARRAY_LEN as f64) =>
        {
            Err(Unwind::OutOfMemory)
        }
        ("delpaths", [Value::Array(paths)]) if paths.iter().any(is_too_long) => {
            Err(Unwind::OutOfMemory)
        }
        ("delpaths", [Value::Array(paths)])
            if paths
                .iter()
                .flat_map(indexes)
                .any(|index| index < 0.0 && is_fraction(index)) =>
        {
            reject("deleting a fractional index")
        }
        ("todate", _) if input.is_array() => reject("a date that's stored as an array"),
        ("todate", _)
            if input
                .as_f64()
                .is_some_and(|time| !FOUR_DIGIT_YEARS.contains(&time)) =>
        {
            reject("dates outside the years 1000 to 9999")
        }
        _ => Ok(()),
    }
}

/// Checks the operands of `+`, `-`, `*`, `/`, or `%`.
pub(crate) fn check_arithmetic(left: &Value, operator: char, right: &Value) -> Result<(), Unwind> {
    let overflows = |value: &Value| value.as_f64().is_some_and(|it| it.abs() >= i64::MAX as f64);
    match (left, operator, right) {
        (_, '%', _) if overflows(left) || overflows(right) => reject("% with numbers this large"),
        (Value::String(left), '+', Value::String(right))
            if left.len() + right.len() > MAX_STRING_LEN =>
        {
            Err(Unwind::OutOfMemory)
        }
        (Value::String(text), '*', Value::Number(times))
        | (Value::Number(times), '*', Value::String(text)) => {
            let times = times.as_f64().unwrap_or_default();
            if times * text.len().max(1) as f64 > MAX_STRING_LEN as f64 {
                Err(Unwind::OutOfMemory)
            } else if times > 0.0 && times < f64::EPSILON {
                reject("a repeat count this small")
            } else {
                Ok(())
            }
        }
        _ => Ok(()),
    }
}

fn find_bug_in_1_5(name: &str, input: &Value, arguments: &[Value]) -> Option<&'static str> {
    let is_deletable = |path: &Value| {
        path.as_array().is_some_and(|keys| {
            keys.last()
                .and_then(Value::as_f64)
                .is_none_or(|index| index >= 0.0)
        })
    };
    let is_code_point = |code: &Value| {
        code.as_f64()
            .is_some_and(|code| code >= 0.0 && char::from_u32(code as u32).is_some())
    };
    Some(match (name, input, arguments) {
        ("delpaths", _, [paths]) if !paths.is_array() => "delpaths without an array",
        ("delpaths", _, [Value::Array(paths)]) if !paths.iter().all(is_deletable) => {
            "deleting a negative index or an invalid path"
        }
        ("delpaths", _, [Value::Array(paths)])
            if paths.iter().flat_map(indexes).any(is_fraction) =>
        {
            "a fractional index"
        }
        ("getpath" | "setpath", _, [path, ..]) if indexes(path).any(is_fraction) => {
            "a fractional index"
        }
        ("implode", Value::Array(codes), _) if !codes.iter().all(is_code_point) => {
            "an invalid code point"
        }
        ("indices", Value::String(_), [needle]) if needle == "" => "searching for an empty string",
        ("contains", _, [part]) if has_null_character(input) || has_null_character(part) => {
            "null characters"
        }
        _ => return None,
    })
}

fn has_null_character(value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains('\0'),
        Value::Array(array) => array.iter().any(has_null_character),
        Value::Object(object) => object.values().any(has_null_character),
        _ => false,
    }
}

fn is_too_long(path: &Value) -> bool {
    path.as_array().is_some_and(|keys| keys.len() > MAX_DEPTH)
}

/// Returns the array indexes in `path`.
fn indexes(path: &Value) -> impl Iterator<Item = f64> {
    path.as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_f64)
}

fn is_fraction(number: f64) -> bool {
    number.fract() != 0.0
}

fn reject(feature: &str) -> Result<(), Unwind> {
    Err(Unwind::Unsupported(format!("{feature} in jq")))
}
