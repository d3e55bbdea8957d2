//! Comparison, arithmetic, indexing, and updates on JSON values, following jq's rules. An operation
//! that fails returns jq's error message as a `String`. Size limits are checked beforehand, in
//! [`unsupported`](super::unsupported).

use std::{cmp::Ordering, ops::Range};

use serde_json::{Map, Value, json};

use super::{
    json::{COMPACT, number, to_json},
    version::Version,
};

/// The maximum length of a value quoted in an error message, in bytes, including any `...`.
pub(crate) const MAX_EXCERPT_LEN: usize = 14;

/// Returns `true` if `value` is truthy in jq, where only `null` and `false` are falsy.
pub(super) fn is_true(value: &Value) -> bool {
    !matches!(value, Value::Null | Value::Bool(false))
}

pub(super) fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// Describes a value for an error message, as in `string ("abc")`. Long values are truncated.
pub(super) fn describe(value: &Value) -> String {
    format!("{} ({})", type_name(value), excerpt(value, MAX_EXCERPT_LEN))
}

/// Formats a value as JSON for an error message, shortened to `max_len` bytes.
pub(super) fn excerpt(value: &Value, max_len: usize) -> String {
    let text = to_json(value, COMPACT);
    if text.len() <= max_len {
        return text;
    }
    let end = text.floor_char_boundary(max_len - "...".len());
    format!("{}...", &text[..end])
}

/// Converts a value as `tostring` does: a string is unchanged, and anything else becomes JSON.
pub(super) fn to_text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| to_json(value, COMPACT), str::to_owned)
}

/// Compares two values in jq's sort order. Objects compare by their sorted keys first, and then by
/// their values.
pub(super) fn compare(left: &Value, right: &Value) -> Ordering {
    match (left, right) {
        (Value::Number(left), Value::Number(right)) => left
            .as_f64()
            .partial_cmp(&right.as_f64())
            .unwrap_or(Ordering::Equal),
        (Value::String(left), Value::String(right)) => left.cmp(right),
        (Value::Array(left), Value::Array(right)) => {
            first_difference(left.iter().zip(right)).then(left.len().cmp(&right.len()))
        }
        (Value::Object(left), Value::Object(right)) => {
            let keys = sorted_keys(left);
            keys.cmp(&sorted_keys(right))
                .then_with(|| first_difference(keys.iter().map(|key| (&left[*key], &right[*key]))))
        }
        (left, right) => type_rank(left).cmp(&type_rank(right)),
    }
}

fn first_difference<'a>(pairs: impl Iterator<Item = (&'a Value, &'a Value)>) -> Ordering {
    for (left, right) in pairs {
        let order = compare(left, right);
        if order.is_ne() {
            return order;
        }
    }
    Ordering::Equal
}

fn sorted_keys(object: &Map<String, Value>) -> Vec<&String> {
    let mut keys: Vec<&String> = object.keys().collect();
    keys.sort_unstable();
    keys
}

/// Returns the rank of `value`'s type in jq's sort order. Lower ranks sort first.
pub(crate) fn type_rank(value: &Value) -> u8 {
    match value {
        Value::Null => 0,
        Value::Bool(false) => 1,
        Value::Bool(true) => 2,
        Value::Number(_) => 3,
        Value::String(_) => 4,
        Value::Array(_) => 5,
        Value::Object(_) => 6,
    }
}

/// Splits `text` into an array of strings. An empty separator splits it into characters.
pub(super) fn split(text: &str, separator: &str) -> Value {
    match (text, separator) {
        ("", _) => json!([]),
        (text, "") => text
            .chars()
            .map(|character| Value::from(character.to_string()))
            .collect(),
        (text, separator) => text.split(separator).map(Value::from).collect(),
    }
}

/// Applies `+`, `-`, `*`, `/`, or `%`. Some operators also accept non-numeric operands. For
/// example, `+` concatenates arrays and `/` splits a string.
pub(crate) fn calculate(
    left: Value,
    operator: char,
    right: Value,
    version: Version,
) -> Result<Value, String> {
    match (left, operator, right) {
        (Value::Null, '+', other) | (other, '+', Value::Null) => Ok(other),
        (Value::String(left), '+', Value::String(right)) => Ok((left + &right).into()),
        (Value::Array(mut left), '+', Value::Array(right)) => {
            left.extend(right);
            Ok(left.into())
        }
        (Value::Object(mut left), '+', Value::Object(right)) => {
            left.extend(right);
            Ok(left.into())
        }
        (Value::Array(mut left), '-', Value::Array(right)) => {
            left.retain(|value| !right.iter().any(|other| compare(value, other).is_eq()));
            Ok(left.into())
        }
        (Value::Object(left), '*', Value::Object(right)) => Ok(Value::Object(merge(left, right))),
        (Value::String(text), '/', Value::String(separator)) => Ok(split(&text, &separator)),
        (Value::String(text), '*', Value::Number(times))
        | (Value::Number(times), '*', Value::String(text)) => {
            let times = times.as_f64().unwrap_or_default();
            if version == Version::V1_7 && (0.0..1.0).contains(&times) {
                Ok("".into())
            } else if times <= 0.0 {
                Ok(Value::Null)
            } else {
                Ok(text.repeat(times.max(1.0) as usize).into())
            }
        }
        (Value::Number(left), _, Value::Number(right)) => {
            let a = left.as_f64().unwrap_or_default();
            let b = right.as_f64().unwrap_or_default();
            let is_divisor_zero = if operator == '%' {
                b.trunc() == 0.0
            } else {
                b == 0.0
            };
            Ok(number(match operator {
                '+' => a + b,
                '-' => a - b,
                '*' => a * b,
                _ if is_divisor_zero => {
                    let message = operand_error(&left.into(), operator, &right.into());
                    let kind = if operator == '%' { " (remainder)" } else { "" };
                    return Err(format!("{message}{kind} because the divisor is zero"));
                }
                // `-4.0 % 2.0` is `-0.0`, which would print as `-0`. Adding zero removes the sign.
                '%' => (a.trunc() % b.trunc().abs()) + 0.0,
                _ => a / b,
            }))
        }
        (left, _, right) => Err(operand_error(&left, operator, &right)),
    }
}

fn operand_error(left: &Value, operator: char, right: &Value) -> String {
    let verb = match operator {
        '+' => "added",
        '-' => "subtracted",
        '*' => "multiplied",
        _ => "divided",
    };
    format!(
        "{} and {} cannot be {verb}",
        describe(left),
        describe(right)
    )
}

/// Merges two objects recursively. If a key conflicts, the value from `right` wins.
fn merge(mut left: Map<String, Value>, right: Map<String, Value>) -> Map<String, Value> {
    for (key, value) in right {
        let merged = match (left.get_mut(&key).map(Value::take), value) {
            (Some(Value::Object(left)), Value::Object(right)) => Value::Object(merge(left, right)),
            (_, value) => value,
        };
        left.insert(key, merged);
    }
    left
}

/// Converts a jq index to an offset. Negative indexes count from the end. Returns `None` if the
/// index falls before the start, but doesn't check the upper bound.
pub(crate) fn resolve_index(key: f64, length: usize) -> Option<usize> {
    let key = key.trunc();
    let position = if key < 0.0 { key + length as f64 } else { key };
    (position >= 0.0).then_some(position as usize)
}

/// Returns `value[key]`, or `null` if the key doesn't exist. If `key` is an object with `start` and
/// `end` fields, returns that slice of `value`.
pub(super) fn index(value: Value, key: &Value) -> Result<Value, String> {
    match (value, key) {
        (Value::Object(mut object), Value::String(key)) => {
            Ok(object.swap_remove(key).unwrap_or_default())
        }
        (Value::Array(mut array), Value::Number(key)) => {
            let position = resolve_index(key.as_f64().unwrap_or_default(), array.len());
            Ok(position
                .and_then(|position| array.get_mut(position))
                .map(Value::take)
                .unwrap_or_default())
        }
        (Value::Null, Value::String(_) | Value::Number(_)) => Ok(Value::Null),
        (Value::Array(array), Value::Array(run)) => Ok(find_subarray(&array, run)),
        (value, Value::Object(bounds)) => slice(value, bounds),
        (value, key) => Err(cannot_index(&value, key)),
    }
}

/// Returns every index at which `run` appears in `array`.
pub(crate) fn find_subarray(array: &[Value], run: &[Value]) -> Value {
    if run.is_empty() {
        return json!([]);
    }
    let is_match = |window: &[Value]| {
        window
            .iter()
            .zip(run)
            .all(|(left, right)| compare(left, right).is_eq())
    };
    array
        .windows(run.len())
        .enumerate()
        .filter(|(_, window)| is_match(window))
        .map(|(position, _)| position)
        .collect()
}

fn cannot_index(value: &Value, key: &Value) -> String {
    match key {
        Value::String(key) => format!("Cannot index {} with string \"{key}\"", type_name(value)),
        key => format!("Cannot index {} with {}", type_name(value), type_name(key)),
    }
}

/// Returns `value[start:end]` for an array or a string. A `null` bound is open-ended.
fn slice(value: Value, bounds: &Map<String, Value>) -> Result<Value, String> {
    let length = match &value {
        Value::Null => return Ok(Value::Null),
        Value::Array(array) => array.len(),
        Value::String(text) => text.chars().count(),
        value => return Err(format!("Cannot index {} with object", type_name(value))),
    };

    let Range { start, end } = slice_range(&value, length, bounds)?;
    let count = end - start;
    Ok(match value {
        Value::Array(array) => array.into_iter().skip(start).take(count).collect(),
        value => to_text(&value)
            .chars()
            .skip(start)
            .take(count)
            .collect::<String>()
            .into(),
    })
}

/// Resolves a slice's `start` and `end` fields to offsets in `value`, which has `length` elements.
pub(crate) fn slice_range(
    value: &Value,
    length: usize,
    bounds: &Map<String, Value>,
) -> Result<Range<usize>, String> {
    let resolve_bound = |bound: Option<&Value>, default: usize, round: fn(f64) -> f64| match bound {
        Some(Value::Null) => Ok(default),
        Some(Value::Number(number)) => {
            let number = number.as_f64().unwrap_or_default();
            let offset = if number < 0.0 {
                number + length as f64
            } else {
                number
            };
            Ok(round(offset).clamp(0.0, length as f64) as usize)
        }
        _ => Err(format!(
            "Start and end indices of an {} slice must be numbers",
            type_name(value)
        )),
    };
    let start = resolve_bound(bounds.get("start"), 0, f64::floor)?;
    let end = resolve_bound(bounds.get("end"), length, f64::ceil)?;

    Ok(start..end.max(start))
}

/// Replaces a slice of `value` with the result of calling `change` on that slice.
fn update_slice(
    value: Value,
    bounds: &Map<String, Value>,
    change: impl FnOnce(Value) -> Result<Value, String>,
) -> Result<Value, String> {
    let range = slice_range(&value, value.as_array().map_or(0, Vec::len), bounds)?;
    let mut array = match value {
        Value::Array(array) => array,
        _ => Vec::new(),
    };
    let Value::Array(new) = change(array[range.clone()].into())? else {
        return Err("A slice of an array can only be assigned another array".to_owned());
    };
    array.splice(range, new);
    Ok(array.into())
}

/// Returns `value` with `new` stored at `path`, creating any missing objects and arrays on the way.
pub(crate) fn set_path(value: Value, path: &[Value], new: Value) -> Result<Value, String> {
    let Some((key, rest)) = path.split_first() else {
        return Ok(new);
    };

    match (value, key) {
        (value @ (Value::Null | Value::Object(_)), Value::String(key)) => {
            let mut object = if let Value::Object(object) = value {
                object
            } else {
                Map::new()
            };
            let inner = object.get_mut(key).map(Value::take).unwrap_or_default();
            object.insert(key.clone(), set_path(inner, rest, new)?);
            Ok(object.into())
        }
        (value @ (Value::Null | Value::Array(_)), Value::Number(key)) => {
            let mut array = if let Value::Array(array) = value {
                array
            } else {
                Vec::new()
            };
            let position = resolve_index(key.as_f64().unwrap_or_default(), array.len())
                .ok_or("Out of bounds negative array index")?;
            if position >= array.len() {
                array.resize(position + 1, Value::Null);
            }
            array[position] = set_path(array[position].take(), rest, new)?;
            Ok(array.into())
        }
        (value @ (Value::Null | Value::Array(_)), Value::Object(bounds)) => {
            update_slice(value, bounds, |old| set_path(old, rest, new))
        }
        (Value::String(_), Value::Object(_)) => Err("Cannot update string slices".to_owned()),
        (value, key) => Err(cannot_index(&value, key)),
    }
}
