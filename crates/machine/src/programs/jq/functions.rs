//! The built-in `jq` functions that depend only on their input and the values of their arguments.

use dojo_base::clock::strftime;
use serde_json::{Value, json};
use time::OffsetDateTime;

use super::{
    deletion::delete_paths,
    json::{COMPACT, ReadError, number, parse_one, to_json},
    operations::{
        compare, describe, find_subarray, index, is_true, set_path, split, to_text, type_name,
        type_rank,
    },
    regex,
    version::Version,
};
use crate::support::base64::encode;

/// A built-in function, called with the input value and the evaluated arguments. On failure, it
/// returns jq's error message.
pub(super) type Function = fn(Value, &[Value]) -> Result<Value, String>;

/// The jq built-ins that only need their input and argument values, as
/// `(name, arity, implementation)` tuples.
const FUNCTIONS: &[(&str, usize, Function)] = &[
    ("@base64", 0, |input, _| {
        Ok(String::from_utf8_lossy(&encode(to_text(&input).as_bytes(), 0)).into())
    }),
    ("@csv", 0, |input, _| {
        format_row(&input, ",", "csv", |cell| {
            format!("\"{}\"", cell.replace('"', "\"\""))
        })
    }),
    ("@html", 0, |input, _| {
        let escape = |character| match character {
            '\0' => r"\0".to_owned(),
            '<' => "&lt;".to_owned(),
            '>' => "&gt;".to_owned(),
            '&' => "&amp;".to_owned(),
            '\'' => "&apos;".to_owned(),
            '"' => "&quot;".to_owned(),
            other => other.to_string(),
        };
        Ok(to_text(&input)
            .chars()
            .map(escape)
            .collect::<String>()
            .into())
    }),
    ("@json", 0, |input, _| Ok(to_json(&input, COMPACT).into())),
    ("@sh", 0, |input, _| match input {
        Value::Array(array) => Ok(array
            .iter()
            .map(shell_quote)
            .collect::<Result<Vec<_>, _>>()?
            .join(" ")
            .into()),
        single => shell_quote(&single).map(Value::from),
    }),
    ("@text", 0, |input, _| Ok(to_text(&input).into())),
    ("@tsv", 0, |input, _| {
        format_row(&input, "\t", "tsv", |cell| {
            cell.replace('\\', r"\\")
                .replace('\t', r"\t")
                .replace('\n', r"\n")
                .replace('\r', r"\r")
        })
    }),
    ("@uri", 0, |input, _| Ok(percent_encode(&input, "-_.~"))),
    ("_match", 3, |input, arguments| {
        regex::matches(&input, arguments, Version::V1_7)
    }),
    ("ascii_downcase", 0, |input, _| {
        let text = input.as_str().ok_or("explode input must be a string")?;
        Ok(text.to_ascii_lowercase().into())
    }),
    ("ascii_upcase", 0, |input, _| {
        let text = input.as_str().ok_or("explode input must be a string")?;
        Ok(text.to_ascii_uppercase().into())
    }),
    ("ceil", 0, |input, _| map_number(&input, f64::ceil)),
    ("contains", 1, |input, arguments| {
        if type_rank(&input) != type_rank(&arguments[0]) {
            return Err(format!(
                "{} and {} cannot have their containment checked",
                describe(&input),
                describe(&arguments[0])
            ));
        }
        Ok(contains(&input, &arguments[0]).into())
    }),
    ("delpaths", 1, |input, arguments| {
        let mut paths = arguments[0]
            .as_array()
            .ok_or("Paths must be specified as an array")?
            .clone();
        paths.sort_by(compare);
        let keys = paths.iter().map(path_keys).collect::<Result<Vec<_>, _>>()?;
        delete_paths(input, &keys)
    }),
    ("endswith", 1, |input, arguments| {
        match (input.as_str(), arguments[0].as_str()) {
            (Some(text), Some(suffix)) => Ok(text.ends_with(suffix).into()),
            _ => Err("endswith() requires string inputs".to_owned()),
        }
    }),
    ("explode", 0, |input, _| {
        let text = input
            .as_str()
            .ok_or_else(|| format!("{} cannot be exploded", describe(&input)))?;
        Ok(text.chars().map(u32::from).collect())
    }),
    ("floor", 0, |input, _| map_number(&input, f64::floor)),
    ("fromjson", 0, |input, _| {
        let text = input
            .as_str()
            .ok_or_else(|| format!("{} only strings can be parsed", describe(&input)))?;
        parse(text)
    }),
    ("getpath", 1, |input, arguments| {
        path_keys(&arguments[0])?.iter().try_fold(input, index)
    }),
    ("has", 1, |input, arguments| match (&input, &arguments[0]) {
        (Value::Object(object), Value::String(key)) => Ok(object.contains_key(key).into()),
        (Value::Array(array), Value::Number(key)) => Ok(key
            .as_f64()
            .is_some_and(|key| key > -1.0 && key < array.len() as f64)
            .into()),
        (Value::Null, _) => Ok(false.into()),
        (input, key) => Err(format!(
            "Cannot check whether {} has a {} key",
            type_name(input),
            type_name(key)
        )),
    }),
    ("implode", 0, |input, _| implode(&input)),
    ("indices", 1, |input, arguments| {
        indices(&input, &arguments[0])
    }),
    ("keys", 0, |input, _| {
        let mut keys = keys(&input)?;
        keys.sort_by(compare);
        Ok(keys.into())
    }),
    ("keys_unsorted", 0, |input, _| keys(&input).map(Value::from)),
    ("length", 0, |input, _| match &input {
        Value::Null => Ok(number(0.0)),
        Value::Number(value) => Ok(number(value.as_f64().unwrap_or_default().abs())),
        Value::String(text) => Ok(number(text.chars().count() as f64)),
        Value::Array(array) => Ok(number(array.len() as f64)),
        Value::Object(object) => Ok(number(object.len() as f64)),
        Value::Bool(_) => Err(format!("{} has no length", describe(&input))),
    }),
    ("ltrimstr", 1, |input, arguments| {
        let rest = input
            .as_str()
            .zip(arguments[0].as_str())
            .and_then(|(text, prefix)| text.strip_prefix(prefix));
        Ok(rest.map(Value::from).unwrap_or(input))
    }),
    ("not", 0, |input, _| Ok((!is_true(&input)).into())),
    ("pow", 2, |_, arguments| {
        let exponent = to_f64(&arguments[1])?;
        map_number(&arguments[0], |base| base.powf(exponent))
    }),
    ("reverse", 0, |input, _| match input {
        _ if [json!(null), json!(""), json!({}), number(0.0)].contains(&input) => Ok(json!([])),
        Value::Array(mut array) => {
            array.reverse();
            Ok(array.into())
        }
        other => Err(format!("Cannot index {} with number", type_name(&other))),
    }),
    ("round", 0, |input, _| map_number(&input, f64::round)),
    ("rtrimstr", 1, |input, arguments| {
        let rest = input
            .as_str()
            .zip(arguments[0].as_str())
            .and_then(|(text, suffix)| text.strip_suffix(suffix));
        Ok(rest.map(Value::from).unwrap_or(input))
    }),
    ("setpath", 2, |input, arguments| {
        set_path(input, path_keys(&arguments[0])?, arguments[1].clone())
    }),
    ("split", 1, |input, arguments| {
        match (input.as_str(), arguments[0].as_str()) {
            (Some(text), Some(separator)) => Ok(split(text, separator)),
            _ => Err("split input and separator must be strings".to_owned()),
        }
    }),
    ("sqrt", 0, |input, _| map_number(&input, f64::sqrt)),
    ("startswith", 1, |input, arguments| {
        match (input.as_str(), arguments[0].as_str()) {
            (Some(text), Some(prefix)) => Ok(text.starts_with(prefix).into()),
            _ => Err("startswith() requires string inputs".to_owned()),
        }
    }),
    ("todate", 0, |input, _| {
        let seconds = input
            .as_f64()
            .ok_or("strftime/1 requires parsed datetime inputs")?;
        let date = OffsetDateTime::from_unix_timestamp(seconds as i64)
            .map_err(|_| "error converting number of seconds since epoch to datetime")?;
        Ok(strftime(date, "%FT%TZ").into())
    }),
    ("tojson", 0, |input, _| Ok(to_json(&input, COMPACT).into())),
    ("tonumber", 0, |input, _| match &input {
        Value::Number(_) => Ok(input),
        Value::String(text) if let number @ Value::Number(_) = parse(text)? => Ok(number),
        _ => Err(format!("{} cannot be parsed as a number", describe(&input))),
    }),
    ("tostring", 0, |input, _| Ok(to_text(&input).into())),
    ("type", 0, |input, _| Ok(type_name(&input).into())),
    ("utf8bytelength", 0, |input, _| match &input {
        Value::String(text) => Ok(number(text.len() as f64)),
        _ => Err(format!(
            "{} only strings have UTF-8 byte length",
            describe(&input)
        )),
    }),
];

/// The functions that behave differently in jq 1.5.
const FUNCTIONS_IN_1_5: &[(&str, usize, Function)] = &[
    ("@uri", 0, |input, _| {
        Ok(percent_encode(&input, "-_.~!*'()"))
    }),
    ("_match", 3, |input, arguments| {
        regex::matches(&input, arguments, Version::V1_5)
    }),
    // Matches in a string can't overlap.
    ("indices", 1, |input, arguments| {
        match (&input, &arguments[0]) {
            (Value::String(text), Value::String(needle)) => Ok(text
                .match_indices(needle)
                .map(|(offset, _)| offset)
                .collect()),
            (_, needle) => indices(&input, needle),
        }
    }),
];

/// Looks up a function by name and number of arguments, since jq treats `f/0` and `f/1` as
/// different functions.
pub(super) fn find(name: &str, arity: usize, version: Version) -> Option<Function> {
    let overrides = match version {
        Version::V1_5 => FUNCTIONS_IN_1_5,
        Version::V1_7 => &[],
    };
    overrides
        .iter()
        .chain(FUNCTIONS)
        .find(|(function_name, function_arity, _)| {
            *function_name == name && *function_arity == arity
        })
        .map(|(_, _, function)| *function)
}

/// Percent-encodes every byte other than letters, digits, and the characters in `unreserved`.
fn percent_encode(input: &Value, unreserved: &str) -> Value {
    let escape = |byte: u8| {
        if byte.is_ascii_alphanumeric() || unreserved.as_bytes().contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    to_text(input)
        .bytes()
        .map(escape)
        .collect::<String>()
        .into()
}

fn implode(input: &Value) -> Result<Value, String> {
    let to_char = |value: &Value| {
        let code = value.as_f64().ok_or_else(|| {
            let value = describe(value);
            format!("{value} can't be imploded, unicode codepoint needs to be numeric")
        })?;
        let character = u32::try_from(code as i64).ok().and_then(char::from_u32);
        Ok(character.unwrap_or(char::REPLACEMENT_CHARACTER))
    };
    let codes = input.as_array().ok_or("implode input must be an array")?;
    let text: Result<String, String> = codes.iter().map(to_char).collect();
    text.map(Value::from)
}

fn map_number(value: &Value, function: impl Fn(f64) -> f64) -> Result<Value, String> {
    Ok(number(function(to_f64(value)?)))
}

fn to_f64(value: &Value) -> Result<f64, String> {
    value
        .as_f64()
        .ok_or_else(|| format!("{} number required", describe(value)))
}

fn path_keys(path: &Value) -> Result<&[Value], &'static str> {
    path.as_array()
        .map(Vec::as_slice)
        .ok_or("Path must be specified as an array")
}

/// Parses the only JSON value in `text`, for `fromjson` and `tonumber`.
fn parse(text: &str) -> Result<Value, String> {
    parse_one(text).map_err(|error| match error {
        ReadError::Incomplete => format!("Expected JSON value (while parsing '{text}')"),
        ReadError::Syntax(message) => format!("{message} (while parsing '{text}')"),
    })
}

fn keys(value: &Value) -> Result<Vec<Value>, String> {
    match value {
        Value::Object(object) => Ok(object.keys().cloned().map(Value::from).collect()),
        Value::Array(array) => Ok((0..array.len()).map(|index| number(index as f64)).collect()),
        other => Err(format!("{} has no keys", describe(other))),
    }
}

fn contains(value: &Value, part: &Value) -> bool {
    match (value, part) {
        (Value::String(text), Value::String(part)) => text.contains(&**part),
        (Value::Array(array), Value::Array(parts)) => parts
            .iter()
            .all(|part| array.iter().any(|value| contains(value, part))),
        (Value::Object(object), Value::Object(parts)) => parts
            .iter()
            .all(|(key, part)| object.get(key).is_some_and(|value| contains(value, part))),
        (value, part) => compare(value, part).is_eq(),
    }
}

/// Finds every occurrence of `needle` in `haystack`, including overlapping ones. If `haystack` is a
/// string, the results are byte offsets. If it's an array, `needle` can be an element or subarray.
fn indices(haystack: &Value, needle: &Value) -> Result<Value, String> {
    match (haystack, needle) {
        (Value::String(text), Value::String(needle)) => {
            let offsets = (0..text.len()).filter(|offset| {
                !needle.is_empty() && text.as_bytes()[*offset..].starts_with(needle.as_bytes())
            });
            Ok(offsets.collect())
        }
        (Value::Array(array), needle) => {
            let run = needle
                .as_array()
                .map_or(std::slice::from_ref(needle), Vec::as_slice);
            Ok(find_subarray(array, run))
        }
        _ => index(haystack.clone(), needle),
    }
}

/// Formats an array as one row for `@csv` or `@tsv`, applying `escape` to each string. `format` is
/// the format's name, for use in error messages.
fn format_row(
    input: &Value,
    separator: &str,
    format: &str,
    escape: fn(&str) -> String,
) -> Result<Value, String> {
    let Value::Array(array) = input else {
        return Err(format!(
            "{} cannot be {format}-formatted, only an array can be",
            describe(input)
        ));
    };

    let format_cell = |cell: &Value| match cell {
        Value::Null => Ok(String::new()),
        Value::String(text) => Ok(escape(text).replace('\0', r"\0")),
        Value::Bool(_) | Value::Number(_) => Ok(to_text(cell)),
        cell => Err(format!("{} is not valid in a csv row", describe(cell))),
    };
    Ok(array
        .iter()
        .map(format_cell)
        .collect::<Result<Vec<_>, _>>()?
        .join(separator)
        .into())
}

fn shell_quote(value: &Value) -> Result<String, String> {
    match value {
        Value::String(text) => Ok(format!(
            "'{}'",
            text.replace('\'', r"'\''").replace('\0', r"\0")
        )),
        Value::Array(_) | Value::Object(_) => {
            Err(format!("{} can not be escaped for shell", describe(value)))
        }
        other => Ok(to_text(other)),
    }
}
