//! Formats JSON values as `jq` prints them.

use serde_json::{Number, Value};

#[derive(Clone, Copy)]
pub(crate) struct Style {
    /// Whether to put each element on its own indented line.
    pub is_pretty: bool,
    /// Whether to sort object keys instead of keeping their insertion order.
    pub is_sorted: bool,
}

/// The style of `jq -c`, which prints a value on one line with no spaces.
pub(crate) const COMPACT: Style = Style {
    is_pretty: false,
    is_sorted: false,
};

pub(crate) fn to_json(value: &Value, style: Style) -> String {
    let mut text = String::new();
    write_value(&mut text, value, style, 0);
    text
}

fn write_value(output: &mut String, value: &Value, style: Style, depth: usize) {
    match value {
        Value::Null | Value::Bool(_) => *output += &value.to_string(),
        Value::Number(number) => *output += &format_number(number.as_f64().unwrap_or_default()),
        Value::String(string) => *output += &quoted(string),
        Value::Array(array) => {
            let mut elements = array.iter();
            write_container(
                output,
                ('[', ']'),
                style,
                depth,
                array.len(),
                &mut |output| {
                    write_value(
                        output,
                        elements.next().unwrap_or(&Value::Null),
                        style,
                        depth + 1,
                    );
                },
            );
        }
        Value::Object(object) => {
            let mut entries: Vec<_> = object.iter().collect();
            if style.is_sorted {
                entries.sort_unstable_by_key(|(key, _)| *key);
            }
            let mut entries = entries.into_iter();
            write_container(
                output,
                ('{', '}'),
                style,
                depth,
                object.len(),
                &mut |output| {
                    let Some((key, value)) = entries.next() else {
                        return;
                    };
                    *output += &quoted(key);
                    *output += if style.is_pretty { ": " } else { ":" };
                    write_value(output, value, style, depth + 1);
                },
            );
        }
    }
}

/// Writes the brackets, commas, and indentation of an array or object, and calls `write_next` to
/// write each of its `count` elements.
fn write_container(
    output: &mut String,
    brackets: (char, char),
    style: Style,
    depth: usize,
    count: usize,
    write_next: &mut dyn FnMut(&mut String),
) {
    let break_line = |output: &mut String, depth| {
        if style.is_pretty && count > 0 {
            output.push('\n');
            output.extend(std::iter::repeat_n("  ", depth));
        }
    };

    output.push(brackets.0);
    for index in 0..count {
        if index > 0 {
            output.push(',');
        }
        break_line(output, depth + 1);
        write_next(output);
    }
    break_line(output, depth);
    output.push(brackets.1);
}

fn quoted(string: &str) -> String {
    Value::from(string).to_string().replace('\u{7f}', "\\u007f")
}

/// Formats a number with the fewest digits needed to round-trip it, switching to exponent notation
/// at the same thresholds as jq.
fn format_number(number: f64) -> String {
    let shortest = Number::from_f64(number).map_or_else(String::new, |number| number.to_string());
    let (sign, magnitude) = match shortest.strip_prefix('-') {
        Some(magnitude) => ("-", magnitude),
        None => ("", shortest.as_str()),
    };
    let (mantissa, exponent) = magnitude.split_once('e').unwrap_or((magnitude, "0"));
    let (integer, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));

    let all_digits = format!("{integer}{fraction}");
    let digits = all_digits.trim_matches('0');
    if digits.is_empty() {
        return format!("{sign}0");
    }

    // Find the position of the decimal point relative to the start of `digits`.
    let leading_zeros = all_digits.len() - all_digits.trim_start_matches('0').len();
    let point = integer.len() as i32 + exponent.parse().unwrap_or(0) - leading_zeros as i32;
    let count = digits.len() as i32;
    let zeros = |count: i32| "0".repeat(usize::try_from(count).unwrap_or(0));

    if point <= -4 || point > count + 15 {
        let (first, rest) = digits.split_at(1);
        let dot = if rest.is_empty() { "" } else { "." };
        let exponent_sign = if point > 0 { '+' } else { '-' };
        format!(
            "{sign}{first}{dot}{rest}e{exponent_sign}{:02}",
            (point - 1).abs()
        )
    } else if point <= 0 {
        format!("{sign}0.{}{digits}", zeros(-point))
    } else if point >= count {
        format!("{sign}{digits}{}", zeros(point - count))
    } else {
        let (before_point, after_point) = digits.split_at(point as usize);
        format!("{sign}{before_point}.{after_point}")
    }
}
