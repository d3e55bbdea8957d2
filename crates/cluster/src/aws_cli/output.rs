//! `--output`: a result as JSON, as text or as a table (`docs/reference/road-from-an-empty-account.md` 6).

use std::collections::BTreeSet;

use serde_json::Value;

use super::{Version, failure::Failure, query::float, table};

const INDENT: &str = "    ";

/// A form of output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    Json,
    Text,
    Table,
    Off,
}

impl Format {
    pub fn find(name: Option<&str>, version: Version) -> Result<Self, Failure> {
        match name.unwrap_or("json") {
            "json" => Ok(Self::Json),
            "text" => Ok(Self::Text),
            "table" => Ok(Self::Table),
            "off" if version == Version::V2_36 => Ok(Self::Off),
            name @ ("yaml" | "yaml-stream") => Err(Failure::NotSimulated(format!(
                "--output {name}. It supports json, text and table"
            ))),
            other => Err(Failure::choice(
                "--output",
                other,
                &["json", "text", "table", "yaml", "yaml-stream"],
            )),
        }
    }

    /// Returns the result of an operation as it is printed.
    pub fn print(self, operation: &str, result: &Value) -> String {
        match self {
            Self::Off => String::new(),
            Self::Json if result.as_object().is_some_and(|members| members.is_empty()) => {
                String::new()
            }
            Self::Json => {
                let mut output = String::new();
                write_json(&mut output, result, 0);
                output + "\n"
            }
            Self::Text => text(result, None, None),
            Self::Table => table::table(operation, result),
        }
    }
}

/// Appends a value as Python's `json.dump` indents it. `serde_json` would write the exponents of floats differently.
fn write_json(output: &mut String, value: &Value, depth: usize) {
    let (open, close, entries): (_, _, Vec<_>) = match value {
        Value::Array(items) => ('[', ']', items.iter().map(|item| (None, item)).collect()),
        Value::Object(members) => (
            '{',
            '}',
            members
                .iter()
                .map(|(name, value)| (Some(name), value))
                .collect(),
        ),
        Value::Number(_) => return output.push_str(&word(value)),
        _ => return output.push_str(&value.to_string()),
    };
    output.push(open);
    for (index, (name, value)) in entries.iter().enumerate() {
        output.push_str(if index == 0 { "\n" } else { ",\n" });
        output.push_str(&INDENT.repeat(depth + 1));
        if let Some(name) = name {
            output.push_str(&format!("{}: ", Value::from(name.as_str())));
        }
        write_json(output, value, depth + 1);
    }
    if !entries.is_empty() {
        output.push('\n');
        output.push_str(&INDENT.repeat(depth));
    }
    output.push(close);
}

pub(super) fn is_scalar(value: &Value) -> bool {
    !value.is_array() && !value.is_object()
}

/// Returns a value as Python prints it.
pub(super) fn word(value: &Value) -> String {
    match value {
        Value::Null => "None".to_owned(),
        Value::Bool(truth) => if *truth { "True" } else { "False" }.to_owned(),
        Value::String(text) => text.clone(),
        Value::Number(number) if number.is_f64() => float(number.as_f64().unwrap_or_default()),
        other => other.to_string(),
    }
}

/// Returns the names of the members of some objects, sorted: those that are scalars, or the others.
pub(super) fn names(objects: &[Value], of_scalars: bool) -> Vec<&str> {
    let members = objects.iter().filter_map(Value::as_object).flatten();
    let names: BTreeSet<_> = members
        .filter(|(_, value)| is_scalar(value) == of_scalars)
        .map(|(name, _)| name.as_str())
        .collect();
    names.into_iter().collect()
}

/// Returns the members of an object under these names; empty for one that it lacks.
pub(super) fn row(object: &Value, names: &[&str]) -> Vec<String> {
    names
        .iter()
        .map(|name| object.get(name).map(word).unwrap_or_default())
        .collect()
}

/// Returns a value as lines with tabs. `label` is the name of the member that it is. The objects of a list all have the
/// same `columns`.
fn text(value: &Value, label: Option<&str>, columns: Option<&[&str]>) -> String {
    let line = |words: Vec<String>| match words.is_empty() {
        true => String::new(),
        false => {
            label
                .map(str::to_uppercase)
                .into_iter()
                .chain(words)
                .collect::<Vec<_>>()
                .join("\t")
                + "\n"
        }
    };
    match value {
        Value::Object(members) => {
            let own = names(std::slice::from_ref(value), true);
            let columns = columns.unwrap_or(&own);
            let others: BTreeSet<_> = members
                .keys()
                .filter(|name| !columns.contains(&name.as_str()))
                .collect();
            others
                .into_iter()
                .fold(line(row(value, columns)), |lines, name| {
                    lines + &text(&value[name], Some(name), None)
                })
        }
        Value::Array(items) if items.iter().any(Value::is_object) => {
            let columns = names(items, true);
            items
                .iter()
                .map(|item| text(item, label, Some(&columns)))
                .collect()
        }
        Value::Array(items) => {
            let words = items.iter().filter(|item| is_scalar(item)).map(word);
            let first = if label.is_some() {
                words.map(|word| line(vec![word])).collect()
            } else {
                line(words.collect())
            };
            items
                .iter()
                .filter(|item| !is_scalar(item))
                .fold(first, |lines, item| lines + &text(item, label, None))
        }
        scalar => word(scalar) + "\n",
    }
}
