//! `--output`: formats a result as JSON, text, or a table
//! (`docs/reference/cluster-setup.md` §6).

use std::collections::BTreeSet;

use serde_json::Value;

use super::{Version, failure::Failure, query::format_float, table};

const INDENT: &str = "    ";

/// A supported value of `--output`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    Json,
    Text,
    Table,
    Off,
}

impl Format {
    /// The simulated formats that every version of the AWS CLI has.
    pub(super) const NAMES: &[&str] = &["json", "text", "table"];

    /// Parses an `--output` value. `None` selects the default format, JSON.
    pub(super) fn from_name(name: Option<&str>, version: Version) -> Result<Self, Failure> {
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

    /// Formats an operation's result for standard output. A table uses `operation` as its title.
    pub(super) fn render(self, operation: &str, result: &Value) -> String {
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
            Self::Text => render_text(result, None, None),
            Self::Table => table::render(operation, result),
        }
    }
}

/// Appends `value` as indented JSON, matching Python's `json.dump`. This doesn't use `serde_json`,
/// which formats float exponents differently.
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
        Value::Number(_) => return output.push_str(&scalar_text(value)),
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

/// Formats a scalar as Python's `str()` does. Lists and objects are formatted as compact JSON.
pub(super) fn scalar_text(value: &Value) -> String {
    match value {
        Value::Null => "None".to_owned(),
        Value::Bool(true) => "True".to_owned(),
        Value::Bool(false) => "False".to_owned(),
        Value::String(text) => text.clone(),
        Value::Number(number) if number.is_f64() => {
            format_float(number.as_f64().unwrap_or_default())
        }
        other => other.to_string(),
    }
}

/// Returns the sorted names of members that have a scalar value in at least one of `objects`.
pub(super) fn scalar_names(objects: &[Value]) -> Vec<&str> {
    member_names(objects, is_scalar)
}

/// Returns the sorted names of members that hold a list or object in at least one of `objects`.
pub(super) fn nested_names(objects: &[Value]) -> Vec<&str> {
    member_names(objects, |value| !is_scalar(value))
}

fn member_names(objects: &[Value], include: fn(&Value) -> bool) -> Vec<&str> {
    let names: BTreeSet<_> = objects
        .iter()
        .filter_map(Value::as_object)
        .flatten()
        .filter(|(_, value)| include(value))
        .map(|(name, _)| name.as_str())
        .collect();
    names.into_iter().collect()
}

/// Formats `object` as a row with one cell per column. Missing members produce empty cells.
pub(super) fn row(object: &Value, columns: &[&str]) -> Vec<String> {
    columns
        .iter()
        .map(|name| object.get(name).map(scalar_text).unwrap_or_default())
        .collect()
}

/// Formats a value as tab-separated lines, for `--output text`.
///
/// `label` is the name of the member that holds the value, or `None` at the top level. For an
/// object in a list, `columns` names the members to print, so that all of the list's rows line up.
fn render_text(value: &Value, label: Option<&str>, columns: Option<&[&str]>) -> String {
    match value {
        Value::Object(members) => {
            let own_columns = scalar_names(std::slice::from_ref(value));
            let columns = columns.unwrap_or(&own_columns);
            let nested: BTreeSet<_> = members
                .keys()
                .filter(|name| !columns.contains(&name.as_str()))
                .collect();

            let mut output = text_line(label, &row(value, columns));
            for name in nested {
                output += &render_text(&value[name], Some(name), None);
            }
            output
        }
        Value::Array(items) if items.iter().any(Value::is_object) => {
            let columns = scalar_names(items);
            items
                .iter()
                .map(|item| render_text(item, label, Some(&columns)))
                .collect()
        }
        Value::Array(items) => {
            let cells = items.iter().filter(|item| is_scalar(item)).map(scalar_text);
            let mut output = if label.is_some() {
                cells.map(|cell| text_line(label, &[cell])).collect()
            } else {
                text_line(None, &cells.collect::<Vec<_>>())
            };
            for list in items.iter().filter(|item| !is_scalar(item)) {
                output += &render_text(list, label, None);
            }
            output
        }
        scalar => scalar_text(scalar) + "\n",
    }
}

/// Joins the uppercase label and the cells with tabs. Produces no output if `cells` is empty.
fn text_line(label: Option<&str>, cells: &[String]) -> String {
    if cells.is_empty() {
        return String::new();
    }
    let line = cells.join("\t") + "\n";
    match label {
        Some(label) => format!("{}\t{line}", label.to_uppercase()),
        None => line,
    }
}
