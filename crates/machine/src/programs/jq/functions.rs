//! The functions of `jq` that work on values alone.

use std::cmp::Ordering;

use dojo_base::clock::strftime;
use regex_lite::RegexBuilder;
use serde_json::{Map, Value, json};
use time::OffsetDateTime;

use super::json::{COMPACT, DEPTH_MAX, LineColumn, NoValue, Reader, number, write};
use crate::support::base64::encode;

/// A function of its input and its arguments. An error is the message of a real `jq`.
pub type Function = fn(Value, &[Value]) -> Result<Value, String>;

/// Longest text that a function may make.
const TEXT_MAX: usize = 16 << 20;

/// Name, number of arguments, and function.
const FUNCTIONS: &[(&str, usize, Function)] = &[
    ("@base64", 0, |input, _| {
        Ok(String::from_utf8_lossy(&encode(text(&input).as_bytes(), 0)).into())
    }),
    ("@csv", 0, |input, _| {
        row(&input, ",", "csv", |cell| {
            format!("\"{}\"", cell.replace('"', "\"\""))
        })
    }),
    ("@html", 0, |input, _| {
        let escape = |character| match character {
            '<' => "&lt;".to_owned(),
            '>' => "&gt;".to_owned(),
            '&' => "&amp;".to_owned(),
            '\'' => "&#39;".to_owned(),
            '"' => "&quot;".to_owned(),
            other => other.to_string(),
        };
        Ok(text(&input).chars().map(escape).collect::<String>().into())
    }),
    ("@json", 0, |input, _| Ok(write(&input, COMPACT).into())),
    ("@sh", 0, |input, _| match input {
        Value::Array(array) => Ok(array
            .iter()
            .map(shell_word)
            .collect::<Result<Vec<_>, _>>()?
            .join(" ")
            .into()),
        single => shell_word(&single).map(Value::from),
    }),
    ("@text", 0, |input, _| Ok(text(&input).into())),
    ("@tsv", 0, |input, _| {
        row(&input, "\t", "tsv", |cell| {
            cell.replace('\\', r"\\").replace('\t', r"\t")
        })
    }),
    ("@uri", 0, |input, _| {
        let escape = |byte: u8| match byte {
            b'-' | b'_' | b'.' | b'~' => char::from(byte).to_string(),
            byte if byte.is_ascii_alphanumeric() => char::from(byte).to_string(),
            byte => format!("%{byte:02X}"),
        };
        Ok(text(&input).bytes().map(escape).collect::<String>().into())
    }),
    ("_match", 2, |input, arguments| {
        found(&input, &arguments[0], &arguments[1])
    }),
    ("ascii_downcase", 0, |input, _| {
        Ok(string(&input)
            .ok_or("explode input must be a string")?
            .to_ascii_lowercase()
            .into())
    }),
    ("ascii_upcase", 0, |input, _| {
        Ok(string(&input)
            .ok_or("explode input must be a string")?
            .to_ascii_uppercase()
            .into())
    }),
    ("ceil", 0, |input, _| calculated(&input, f64::ceil)),
    ("contains", 1, |input, arguments| {
        match kind(&input) == kind(&arguments[0]) {
            true => Ok(contains(&input, &arguments[0]).into()),
            false => Err(format!(
                "{} and {} cannot have their containment checked",
                shown(&input),
                shown(&arguments[0])
            )),
        }
    }),
    ("delpaths", 1, |input, arguments| {
        let mut paths: Vec<&Value> = arguments[0]
            .as_array()
            .ok_or("Paths must be specified as an array")?
            .iter()
            .collect();
        paths.sort_by(|one, other| compare(other, one));
        paths.into_iter().try_fold(input, |value, path| {
            delete(
                value,
                path.as_array()
                    .ok_or("Path must be specified as an array")?,
            )
        })
    }),
    ("endswith", 1, |input, arguments| {
        match (string(&input), string(&arguments[0])) {
            (Some(text), Some(end)) => Ok(text.ends_with(end).into()),
            _ => Err("endswith() requires string inputs".to_owned()),
        }
    }),
    ("explode", 0, |input, _| {
        let text = string(&input).ok_or_else(|| format!("{} cannot be exploded", shown(&input)))?;
        Ok(text.chars().map(u32::from).collect())
    }),
    ("floor", 0, |input, _| calculated(&input, f64::floor)),
    ("fromjson", 0, |input, _| {
        let text = string(&input)
            .ok_or_else(|| format!("{} only strings can be parsed", shown(&input)))?;
        parse(text)
    }),
    ("getpath", 1, |input, arguments| {
        let path = arguments[0]
            .as_array()
            .ok_or("Path must be specified as an array")?;
        path.iter().try_fold(input, index)
    }),
    ("has", 1, |input, arguments| match (&input, &arguments[0]) {
        (Value::Object(object), Value::String(key)) => Ok(object.contains_key(key).into()),
        (Value::Array(array), Value::Number(key)) => Ok(key
            .as_f64()
            .is_some_and(|key| key >= 0.0 && key < array.len() as f64)
            .into()),
        (input, key) => Err(format!(
            "Cannot check whether {} has a {} key",
            kind(input),
            kind(key)
        )),
    }),
    ("implode", 0, |input, _| match &input {
        Value::Array(codes) => {
            let letter = |code: &Value| {
                char::from_u32(code.as_f64().unwrap_or_default() as u32).unwrap_or('\u{fffd}')
            };
            Ok(codes.iter().map(letter).collect::<String>().into())
        }
        _ => Err(format!("{} cannot be imploded", shown(&input))),
    }),
    ("indices", 1, |input, arguments| {
        match (&input, &arguments[0]) {
            (Value::Null, _) => Ok(Value::Null),
            (Value::String(text), Value::String(part)) => {
                let places = (0..text.len()).filter(|at| {
                    !part.is_empty() && text.as_bytes()[*at..].starts_with(part.as_bytes())
                });
                Ok(places.collect())
            }
            (Value::Array(array), part) => {
                let parts = part
                    .as_array()
                    .map_or(std::slice::from_ref(part), Vec::as_slice);
                let is_there = |window: &[Value]| {
                    window
                        .iter()
                        .zip(parts)
                        .all(|(one, other)| compare(one, other).is_eq())
                };
                let windows = array.windows(parts.len().max(1)).enumerate();
                Ok(windows
                    .filter(|(_, window)| !parts.is_empty() && is_there(window))
                    .map(|(place, _)| place)
                    .collect())
            }
            (input, part) => Err(cannot_index(input, part)),
        }
    }),
    ("keys", 0, |input, _| {
        let mut keys = keys(&input)?;
        keys.sort_by(compare);
        Ok(keys.into())
    }),
    ("keys_unsorted", 0, |input, _| keys(&input).map(Value::from)),
    ("length", 0, |input, _| match &input {
        Value::Null => Ok(number(0.0)),
        Value::Number(own) => Ok(number(own.as_f64().unwrap_or_default().abs())),
        Value::String(text) => Ok(number(text.chars().count() as f64)),
        Value::Array(array) => Ok(number(array.len() as f64)),
        Value::Object(object) => Ok(number(object.len() as f64)),
        Value::Bool(_) => Err(format!("{} has no length", shown(&input))),
    }),
    ("ltrimstr", 1, |input, arguments| {
        let rest = string(&input)
            .zip(string(&arguments[0]))
            .and_then(|(text, start)| text.strip_prefix(start));
        Ok(rest.map(Value::from).unwrap_or(input))
    }),
    ("not", 0, |input, _| Ok((!is_true(&input)).into())),
    ("pow", 2, |_, arguments| {
        calculated(&arguments[0], |base| {
            base.powf(arguments[1].as_f64().unwrap_or_default())
        })
    }),
    ("reverse", 0, |input, _| match input {
        Value::Null => Ok(json!([])),
        Value::Array(mut array) => {
            array.reverse();
            Ok(array.into())
        }
        other => Err(format!("Cannot index {} with number", kind(&other))),
    }),
    ("round", 0, |input, _| calculated(&input, f64::round)),
    ("rtrimstr", 1, |input, arguments| {
        let rest = string(&input)
            .zip(string(&arguments[0]))
            .and_then(|(text, end)| text.strip_suffix(end));
        Ok(rest.map(Value::from).unwrap_or(input))
    }),
    ("setpath", 2, |input, arguments| {
        set(
            input,
            arguments[0]
                .as_array()
                .ok_or("Path must be specified as an array")?,
            arguments[1].clone(),
        )
    }),
    ("split", 1, |input, arguments| {
        match (string(&input), string(&arguments[0])) {
            (Some(text), Some(divider)) => Ok(split(text, divider)),
            _ => Err("split input and separator must be strings".to_owned()),
        }
    }),
    ("sqrt", 0, |input, _| calculated(&input, f64::sqrt)),
    ("startswith", 1, |input, arguments| {
        match (string(&input), string(&arguments[0])) {
            (Some(text), Some(start)) => Ok(text.starts_with(start).into()),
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
    ("tojson", 0, |input, _| Ok(write(&input, COMPACT).into())),
    ("tonumber", 0, |input, _| match &input {
        Value::Number(_) => Ok(input),
        Value::String(text) => parse(text),
        _ => Err(format!("{} cannot be parsed as a number", shown(&input))),
    }),
    ("tostring", 0, |input, _| Ok(text(&input).into())),
    ("type", 0, |input, _| Ok(kind(&input).into())),
    ("utf8bytelength", 0, |input, _| match &input {
        Value::String(text) => Ok(number(text.len() as f64)),
        _ => Err(format!(
            "{} only strings have UTF-8 byte length",
            shown(&input)
        )),
    }),
];

/// Functions of a real `jq` that are not here, divided by blanks.
const MISSING: &str = "@base64d acos acosh ascii asin asinh atan atan2 atanh bsearch builtins cbrt cos cosh date \
                       dateadd datesub debug exp exp10 exp2 finites foreach format fromdate fromdateiso8601 \
                       fromstream get_search_list gmtime halt halt_error infinite input input_filename \
                       input_line_number inputs isempty isinfinite isnan isnormal localtime log log10 log2 match \
                       mktime modulemeta nan normals now isvalid repeat recurse_down sin sinh stderr strflocaltime strftime \
                       strptime tan tanh todateiso8601 tostream trunc truncate_stream";

/// Returns the function of a name.
pub fn find(name: &str, arguments: usize) -> Option<Function> {
    FUNCTIONS
        .iter()
        .find(|(own, count, _)| *own == name && *count == arguments)
        .map(|(_, _, function)| *function)
}

/// Returns true for a function that only a real `jq` has.
pub fn is_missing(name: &str) -> bool {
    MISSING.split_whitespace().any(|missing| missing == name)
}

/// Returns true for everything but `null` and `false`.
pub fn is_true(value: &Value) -> bool {
    !matches!(value, Value::Null | Value::Bool(false))
}

/// Returns the name of a value's type.
pub fn kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// Returns a value as messages name it: its type, and the beginning of its text.
pub fn shown(value: &Value) -> String {
    let text = write(value, COMPACT);
    let text = match text.len() > 14 {
        true => format!("{}...", &text[..text.floor_char_boundary(11)]),
        false => text,
    };
    format!("{} ({text})", kind(value))
}

/// Returns a string as it is, and anything else as JSON.
pub fn text(value: &Value) -> String {
    string(value).map_or_else(|| write(value, COMPACT), str::to_owned)
}

fn calculated(value: &Value, calculate: impl Fn(f64) -> f64) -> Result<Value, String> {
    let found = value
        .as_f64()
        .ok_or_else(|| format!("{} number required", shown(value)))?;
    Ok(number(calculate(found)))
}

fn string(value: &Value) -> Option<&str> {
    value.as_str()
}

/// Reads the one value in a text.
fn parse(text: &str) -> Result<Value, String> {
    let value = Reader {
        rest: text,
        place: LineColumn::default(),
        is_end: true,
    }
    .next();
    value.map_err(|why| match why {
        NoValue::End => format!("Expected JSON value (while parsing '{text}')"),
        NoValue::Mistake(words) => format!("{words} (while parsing '{text}')"),
    })
}

/// Orders values as `sort` does.
pub fn compare(one: &Value, other: &Value) -> Ordering {
    let rank = |value: &Value| match value {
        Value::Null => 0,
        Value::Bool(false) => 1,
        Value::Bool(true) => 2,
        Value::Number(_) => 3,
        Value::String(_) => 4,
        Value::Array(_) => 5,
        Value::Object(_) => 6,
    };
    let all = |one: &mut dyn Iterator<Item = &Value>, other: &mut dyn Iterator<Item = &Value>| {
        let orders = one.zip(other).map(|(one, other)| compare(one, other));
        orders
            .into_iter()
            .find(|order| order.is_ne())
            .unwrap_or(Ordering::Equal)
    };
    match (one, other) {
        (Value::Number(one), Value::Number(other)) => one
            .as_f64()
            .partial_cmp(&other.as_f64())
            .unwrap_or(Ordering::Equal),
        (Value::String(one), Value::String(other)) => one.cmp(other),
        (Value::Array(one), Value::Array(other)) => {
            all(&mut one.iter(), &mut other.iter()).then(one.len().cmp(&other.len()))
        }
        (Value::Object(one), Value::Object(other)) => {
            let sorted = |object: &Map<String, Value>| {
                let mut keys: Vec<String> = object.keys().cloned().collect();
                keys.sort_unstable();
                keys
            };
            let (keys, others) = (sorted(one), sorted(other));
            let values = || {
                all(
                    &mut keys.iter().map(|key| &one[key]),
                    &mut keys.iter().map(|key| &other[key]),
                )
            };
            keys.cmp(&others).then_with(values)
        }
        (one, other) => rank(one).cmp(&rank(other)),
    }
}

fn keys(value: &Value) -> Result<Vec<Value>, String> {
    match value {
        Value::Object(object) => Ok(object.keys().cloned().map(Value::from).collect()),
        Value::Array(array) => Ok((0..array.len()).map(|index| number(index as f64)).collect()),
        other => Err(format!("{} has no keys", shown(other))),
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

fn split(text: &str, divider: &str) -> Value {
    match (text, divider) {
        ("", _) => json!([]),
        (text, "") => text
            .chars()
            .map(|character| Value::from(character.to_string()))
            .collect(),
        (text, divider) => text.split(divider).map(Value::from).collect(),
    }
}

/// Returns `left operator right`.
pub fn calculate(left: Value, operator: char, right: Value) -> Result<Value, String> {
    let words = |left: &Value, right: &Value| {
        let done = match operator {
            '+' => "added",
            '-' => "subtracted",
            '*' => "multiplied",
            _ => "divided",
        };
        format!("{} and {} cannot be {done}", shown(left), shown(right))
    };
    match (left, operator, right) {
        (Value::Null, '+', other) | (other, '+', Value::Null) => Ok(other),
        (Value::String(left), '+', Value::String(right))
            if left.len() + right.len() <= TEXT_MAX =>
        {
            Ok((left + &right).into())
        }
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
        (Value::String(text), '/', Value::String(divider)) => Ok(split(&text, &divider)),
        (Value::String(text), '*', Value::Number(times)) => {
            let times = times.as_f64().unwrap_or_default();
            match times > 0.0 {
                true if times * text.len() as f64 <= TEXT_MAX as f64 => {
                    Ok(text.repeat(times.ceil() as usize).into())
                }
                true => Err("Repeat string result too long".to_owned()),
                false => Ok(Value::Null),
            }
        }
        (Value::Number(left), _, Value::Number(right)) => {
            let (one, other) = (
                left.as_f64().unwrap_or_default(),
                right.as_f64().unwrap_or_default(),
            );
            let is_zero = if operator == '%' {
                other.trunc() == 0.0
            } else {
                other == 0.0
            };
            Ok(number(match operator {
                '+' => one + other,
                '-' => one - other,
                '*' => one * other,
                _ if is_zero => {
                    return Err(words(&left.into(), &right.into()) + " because the divisor is zero");
                }
                '%' => (one.trunc() % other.trunc().abs()) + 0.0,
                _ => one / other,
            }))
        }
        (left, _, right) => Err(words(&left, &right)),
    }
}

/// Adds one object to another, and also the objects in them.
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

/// Returns the place in an array that a number means; a negative one counts from the end.
fn place(key: f64, length: usize) -> Option<usize> {
    let key = key.floor();
    let place = if key < 0.0 { key + length as f64 } else { key };
    (place >= 0.0).then_some(place as usize)
}

/// Returns `value[key]`.
pub fn index(value: Value, key: &Value) -> Result<Value, String> {
    match (value, key) {
        (Value::Object(mut object), Value::String(key)) => {
            Ok(object.swap_remove(key).unwrap_or_default())
        }
        (Value::Array(mut array), Value::Number(key)) => {
            let place = place(key.as_f64().unwrap_or_default(), array.len());
            Ok(place
                .and_then(|place| array.get_mut(place))
                .map(Value::take)
                .unwrap_or_default())
        }
        (Value::Null, Value::String(_) | Value::Number(_) | Value::Null) => Ok(Value::Null),
        (value, Value::Object(ends)) if ends.contains_key("start") => {
            slice(value, &ends["start"], &ends["end"])
        }
        (value, key) => Err(cannot_index(&value, key)),
    }
}

fn cannot_index(value: &Value, key: &Value) -> String {
    match key {
        Value::String(key) => format!("Cannot index {} with string \"{key}\"", kind(value)),
        key => format!("Cannot index {} with {}", kind(value), kind(key)),
    }
}

/// Returns `value[start:end]`.
fn slice(value: Value, start: &Value, end: &Value) -> Result<Value, String> {
    let length = match &value {
        Value::Null => return Ok(Value::Null),
        Value::Array(array) => array.len(),
        Value::String(text) => text.chars().count(),
        value => return Err(format!("Cannot index {} with object", kind(value))),
    };
    let limit = |end: &Value, default: usize| match end {
        Value::Null => Ok(default),
        Value::Number(number) => {
            let number = number.as_f64().unwrap_or_default();
            Ok(place(number, length).unwrap_or(0).min(length))
        }
        _ => Err("Start and end indices of an array slice must be numbers".to_owned()),
    };
    let (start, end) = (limit(start, 0)?, limit(end, length)?);
    let count = end.saturating_sub(start);
    Ok(match value {
        Value::Array(array) => array.into_iter().skip(start).take(count).collect(),
        value => text(&value)
            .chars()
            .skip(start)
            .take(count)
            .collect::<String>()
            .into(),
    })
}

/// Returns a value with another one at a path.
pub fn set(value: Value, path: &[Value], new: Value) -> Result<Value, String> {
    let Some((key, rest)) = path.split_first() else {
        return Ok(new);
    };
    if path.len() > DEPTH_MAX {
        return Err("Path too deep".to_owned());
    }
    match (value, key) {
        (value @ (Value::Null | Value::Object(_)), Value::String(key)) => {
            let mut object = if let Value::Object(object) = value {
                object
            } else {
                Map::new()
            };
            let inner = object.get_mut(key).map(Value::take).unwrap_or_default();
            object.insert(key.clone(), set(inner, rest, new)?);
            Ok(object.into())
        }
        (value @ (Value::Null | Value::Array(_)), Value::Number(key)) => {
            let mut array = if let Value::Array(array) = value {
                array
            } else {
                Vec::new()
            };
            let place = place(key.as_f64().unwrap_or_default(), array.len())
                .ok_or("Out of bounds negative array index")?;
            if place >= TEXT_MAX / 100 {
                return Err("Array index too large".to_owned());
            }
            if place >= array.len() {
                array.resize(place + 1, Value::Null);
            }
            array[place] = set(array[place].take(), rest, new)?;
            Ok(array.into())
        }
        (_, Value::Object(_)) => {
            Err("A slice of an array can only be assigned another array".to_owned())
        }
        (value, key) => Err(cannot_index(&value, key)),
    }
}

/// Returns a value without what is at a path.
fn delete(value: Value, path: &[Value]) -> Result<Value, String> {
    let Some((key, rest)) = path.split_first() else {
        return Ok(Value::Null);
    };
    match (value, key) {
        (Value::Null, _) => Ok(Value::Null),
        (Value::Object(mut object), Value::String(key)) => {
            if rest.is_empty() {
                object.shift_remove(key);
            } else if let Some(inner) = object.get_mut(key) {
                *inner = delete(inner.take(), rest)?;
            }
            Ok(object.into())
        }
        (Value::Array(mut array), Value::Number(key)) => {
            let place = place(key.as_f64().unwrap_or_default(), array.len())
                .filter(|place| *place < array.len());
            match place {
                Some(place) if rest.is_empty() => drop(array.remove(place)),
                Some(place) => array[place] = delete(array[place].take(), rest)?,
                None => {}
            }
            Ok(array.into())
        }
        (value, key) => Err(format!(
            "Cannot delete field at {} index of {}",
            kind(key),
            kind(&value)
        )),
    }
}

/// Returns the matches of an expression, each with the text before it, and the text after the last one.
fn found(input: &Value, expression: &Value, flags: &Value) -> Result<Value, String> {
    let text = string(input)
        .ok_or_else(|| format!("{} cannot be matched, as it is not a string", shown(input)))?;
    let Some((written, flags)) = string(expression).zip(string(flags)) else {
        return Err(format!(
            "{} cannot be matched, as it is not a string",
            shown(expression)
        ));
    };
    let mut builder = RegexBuilder::new(written);
    let regex = builder
        .case_insensitive(flags.contains('i'))
        .ignore_whitespace(flags.contains('x'))
        .build();
    let regex = regex.map_err(|_| format!("{written} (at offset 0) is not a valid regex"))?;
    let count = if flags.contains('g') { usize::MAX } else { 1 };
    let (mut matches, mut end) = (Vec::new(), 0);
    for captures in regex.captures_iter(text).take(count) {
        let whole = captures.get(0).map_or(0..0, |found| found.range());
        let groups = captures
            .iter()
            .skip(1)
            .map(|group| group.map_or(Value::Null, |group| group.as_str().into()));
        let groups: Vec<Value> = groups.collect();
        let names = regex.capture_names().skip(1).zip(&groups);
        let names: Map<String, Value> = names
            .filter_map(|(name, group)| Some((name?.to_owned(), group.clone())))
            .collect();
        matches.push(
            json!({"before": text[end..whole.start], "string": text[whole.clone()], "groups": groups, "names": names}),
        );
        end = whole.end;
    }
    Ok(json!({"found": matches, "rest": text[end..]}))
}

fn row(
    input: &Value,
    divider: &str,
    format: &str,
    escape: fn(&str) -> String,
) -> Result<Value, String> {
    let Value::Array(array) = input else {
        return Err(format!(
            "{} cannot be {format}-formatted, only an array can be",
            shown(input)
        ));
    };
    let cell = |cell: &Value| match cell {
        Value::Null => Ok(String::new()),
        Value::String(text) => Ok(escape(text)),
        Value::Bool(_) | Value::Number(_) => Ok(text(cell)),
        cell => Err(format!("{} is not valid in a csv row", shown(cell))),
    };
    Ok(array
        .iter()
        .map(cell)
        .collect::<Result<Vec<_>, _>>()?
        .join(divider)
        .into())
}

fn shell_word(value: &Value) -> Result<String, String> {
    match value {
        Value::String(text) => Ok(format!("'{}'", text.replace('\'', r"'\''"))),
        Value::Array(_) | Value::Object(_) => {
            Err(format!("{} can not be escaped for shell", shown(value)))
        }
        other => Ok(text(other)),
    }
}
