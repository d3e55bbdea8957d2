//! Reproduces how Python compares, adds, parses, and prints JSON values, since those details affect
//! `--query` results.

use std::cmp::Ordering;

use serde_json::Value;

use super::{
    Error,
    lexer::{Comparison, Kind},
};

/// A Python `int` or `float`.
#[derive(Clone, Copy, Debug)]
pub(super) enum Number {
    Integer(i128),
    Float(f64),
}

impl Number {
    /// Converts a JSON number or Boolean. As in Python, `false` is 0 and `true` is 1.
    pub(super) fn of(value: &Value) -> Self {
        match value {
            Value::Number(number) => match number.as_i128() {
                Some(integer) => Self::Integer(integer),
                None => Self::Float(number.as_f64().unwrap_or_default()),
            },
            other => Self::Integer(i128::from(*other == Value::Bool(true))),
        }
    }

    /// Adds `values` from left to right. The sum is an integer unless any value is a float.
    pub(super) fn sum(values: &[Value]) -> Self {
        values
            .iter()
            .map(Self::of)
            .fold(Self::Integer(0), |sum, next| match (sum, next) {
                (Self::Integer(left), Self::Integer(right)) => Self::Integer(left + right),
                _ => Self::Float(sum.as_float() + next.as_float()),
            })
    }

    pub(super) fn abs(self) -> Self {
        match self {
            Self::Integer(integer) => Self::Integer(integer.abs()),
            Self::Float(float) => Self::Float(float.abs()),
        }
    }

    /// Rounds to an integer. `direction` is `f64::ceil` or `f64::floor`.
    pub(super) fn round(self, direction: fn(f64) -> f64) -> Self {
        match self {
            Self::Integer(_) => self,
            Self::Float(float) => Self::Integer(direction(float) as i128),
        }
    }

    pub(crate) fn as_float(self) -> f64 {
        match self {
            Self::Integer(integer) => integer as f64,
            Self::Float(float) => float,
        }
    }

    /// Converts to JSON. Fails for a number that a JSON value can't hold exactly.
    pub(crate) fn into_value(self) -> Result<Value, Error> {
        let number = match self {
            Self::Integer(integer) => serde_json::Number::from_i128(integer),
            Self::Float(float) => serde_json::Number::from_f64(float),
        };
        number
            .map(Value::Number)
            .ok_or_else(Error::number_out_of_range)
    }

    /// Compares two numbers without losing precision, so large integers that would round to the
    /// same float are still ordered correctly.
    fn compare(self, other: Self) -> Ordering {
        let whole = |number| match number {
            Self::Integer(integer) => integer,
            Self::Float(float) => float as i128,
        };
        let rounded = self
            .as_float()
            .partial_cmp(&other.as_float())
            .unwrap_or(Ordering::Equal);
        rounded.then_with(|| whole(self).cmp(&whole(other)))
    }
}

/// Parses text like Python's `int()`, falling back to `float()`. Returns null if it isn't a number.
pub(super) fn parse_number(text: &str) -> Result<Value, Error> {
    let text = text.trim();
    if !text.is_ascii() && text.chars().all(|c| c.is_numeric() || "+-._eE".contains(c)) {
        return Err(Error::Unsupported(
            "non-ASCII digits in a --query".to_owned(),
        ));
    }

    let is_digit = |c: char| c.is_ascii_digit();
    let separates_digits =
        |(at, _)| text[..at].ends_with(is_digit) && text[at + 1..].starts_with(is_digit);
    if !text.match_indices('_').all(separates_digits) {
        return Ok(Value::Null);
    }

    let text = text.replace('_', "");
    let Ok(float) = text.parse() else {
        return Ok(Value::Null);
    };
    if text.trim_start_matches(['+', '-']).chars().all(is_digit) {
        Number::Integer(text.parse().map_err(|_| Error::number_out_of_range())?).into_value()
    } else {
        Number::Float(float).into_value()
    }
}

/// Compares values like Python's `==`, where `1`, `1.0`, and `true` are all equal and object member
/// order doesn't matter.
pub(super) fn equal(left: &Value, right: &Value) -> bool {
    match (left, right) {
        (Value::Number(_) | Value::Bool(_), Value::Number(_) | Value::Bool(_)) => {
            Number::of(left).compare(Number::of(right)).is_eq()
        }
        (Value::Array(left), Value::Array(right)) => {
            left.len() == right.len()
                && left
                    .iter()
                    .zip(right)
                    .all(|(left, right)| equal(left, right))
        }
        (Value::Object(left), Value::Object(right)) => {
            left.len() == right.len()
                && right
                    .iter()
                    .all(|(name, value)| left.get(name).is_some_and(|other| equal(other, value)))
        }
        _ => left == right,
    }
}

/// Compares two numbers by value or two strings by code point. For any other combination, returns
/// Python's type error, which mentions `operator`.
pub(super) fn order(left: &Value, operator: Comparison, right: &Value) -> Result<Ordering, Error> {
    match (left, right) {
        (Value::Number(_), Value::Number(_)) => Ok(Number::of(left).compare(Number::of(right))),
        (Value::String(left), Value::String(right)) => Ok(left.cmp(right)),
        _ => Err(Error::Raised(format!(
            "'{}' not supported between instances of '{}' and '{}'",
            Kind::Compare(operator).symbol(),
            type_name(left),
            type_name(right)
        ))),
    }
}

pub(super) fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "NoneType",
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "float",
        Value::Number(_) => "int",
        Value::String(_) => "str",
        Value::Array(_) => "list",
        Value::Object(_) => "dict",
    }
}

/// Formats a value as Python's `str()` does.
pub(super) fn str(value: &Value) -> String {
    value.as_str().map_or_else(|| repr(value), str::to_owned)
}

fn repr(value: &Value) -> String {
    match value {
        Value::Null => "None".to_owned(),
        Value::Bool(true) => "True".to_owned(),
        Value::Bool(false) => "False".to_owned(),
        Value::Number(_) => json(value),
        Value::String(text) => repr_string(text),
        Value::Array(items) => format!(
            "[{}]",
            items.iter().map(repr).collect::<Vec<_>>().join(", ")
        ),
        Value::Object(members) => {
            let members = members
                .iter()
                .map(|(name, value)| format!("{}: {}", repr_string(name), repr(value)));
            format!("{{{}}}", members.collect::<Vec<_>>().join(", "))
        }
    }
}

fn repr_string(text: &str) -> String {
    let quote = if text.contains('\'') && !text.contains('"') {
        '"'
    } else {
        '\''
    };
    let mut quoted = String::from(quote);
    for character in text.chars() {
        let code = u32::from(character);
        let is_hidden = character.is_control() || (character.is_whitespace() && character != ' ');
        match character {
            '\\' | '\n' | '\r' | '\t' => quoted.extend(character.escape_default()),
            _ if character == quote => quoted.extend(['\\', quote]),
            _ if is_hidden && code <= 0xff => quoted.push_str(&format!("\\x{code:02x}")),
            _ if is_hidden => quoted.push_str(&format!("\\u{code:04x}")),
            _ => quoted.push(character),
        }
    }
    quoted.push(quote);
    quoted
}

/// Formats a value as Python's `json.dumps` does with compact separators. Non-ASCII characters are
/// escaped.
pub(super) fn json(value: &Value) -> String {
    match value {
        Value::Number(number) if number.is_f64() => format_float(Number::of(value).as_float()),
        Value::String(text) => json_string(text),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(json).collect::<Vec<_>>().join(","))
        }
        Value::Object(members) => {
            let members = members
                .iter()
                .map(|(name, value)| format!("{}:{}", json_string(name), json(value)));
            format!("{{{}}}", members.collect::<Vec<_>>().join(","))
        }
        other => other.to_string(),
    }
}

fn json_string(text: &str) -> String {
    let mut escaped = String::new();
    for unit in Value::from(text).to_string().encode_utf16() {
        match u8::try_from(unit) {
            Ok(byte @ b' '..=b'~') => escaped.push(char::from(byte)),
            _ => escaped.push_str(&format!("\\u{unit:04x}")),
        }
    }
    escaped
}

/// Formats a float like Python's `repr()`. Rust switches to scientific notation at the same
/// magnitudes, but Python always gives the exponent a sign and at least two digits.
pub(crate) fn format_float(number: f64) -> String {
    let shortest = format!("{number:?}");
    if let Some((digits, exponent)) = shortest.split_once('e')
        && let Ok(exponent) = exponent.parse::<i32>()
    {
        return format!("{digits}e{exponent:+03}");
    }
    shortest
}
