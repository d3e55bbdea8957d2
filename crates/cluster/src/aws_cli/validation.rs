//! The AWS CLI's client-side request validation. It catches missing or unknown members, wrong
//! types, and values below a minimum (`docs/reference/cluster-setup.md` §11.1). Maximums, patterns,
//! and enums are left to the service.

use serde_json::Value;

use super::{Version, failure::Failure};
use crate::service::{
    Request,
    table::{Operation, Shape},
    validation::{Constraint, Step, Violation, violations},
};

pub(super) fn check(
    operation: &Operation,
    request: &Request,
    version: Version,
) -> Result<(), Failure> {
    let lines: Vec<String> = violations(operation.members, request, version.era())
        .iter()
        .filter_map(describe)
        .collect();
    if lines.is_empty() {
        Ok(())
    } else {
        Err(failure(&lines.join("\n")))
    }
}

/// Returns the validation error for a `fileb://` value. No simulated parameter accepts binary data.
pub(super) fn unexpected_bytes(name: &str, shape: Shape, bytes: &[u8]) -> Failure {
    let literal = format!("b'{}'", bytes.escape_ascii());
    failure(&wrong_type(name, &literal, "<class 'bytes'>", shape))
}

fn failure(report: &str) -> Failure {
    Failure::Value(format!("Parameter validation failed:\n{report}"))
}

/// Returns botocore's message for a violation, or `None` if botocore doesn't check that constraint.
fn describe(violation: &Violation) -> Option<String> {
    let name = path_name(&violation.path);
    let value = &violation.value;
    Some(match &violation.constraint {
        Constraint::Required(member) => {
            format!("Missing required parameter in {name}: \"{member}\"")
        }
        Constraint::KnownMembers { unknown, known } => {
            format!(
                "Unknown parameter in {name}: \"{unknown}\", must be one of: {}",
                known.join(", ")
            )
        }
        Constraint::Type(shape) => {
            let text = value
                .as_str()
                .map_or_else(|| python_literal(value), str::to_owned);
            wrong_type(&name, &text, python_type(value), *shape)
        }
        Constraint::MinLength(min) => {
            let length = value
                .as_str()
                .map(dojo_base::passwords::count_characters)
                .or(value.as_array().map(Vec::len))?;
            format!("Invalid length for parameter {name}, value: {length}, valid min length: {min}")
        }
        Constraint::MinValue(min) => {
            format!("Invalid value for parameter {name}, value: {value}, valid min value: {min}")
        }
        Constraint::MaxLength(_)
        | Constraint::MaxValue(_)
        | Constraint::Pattern(_)
        | Constraint::Enum(_) => {
            return None;
        }
    })
}

/// Formats a path as botocore does, such as `TagList[0].Key`. An empty path is shown as `input`.
fn path_name(path: &[Step]) -> String {
    let steps = path.iter().map(|step| match step {
        Step::Member(name) => format!(".{name}"),
        Step::Item(index) => format!("[{index}]"),
        Step::Key(key) => format!(" (key: {key})"),
        Step::Entry(key) => format!(".{key}"),
    });
    steps
        .collect::<String>()
        .strip_prefix('.')
        .unwrap_or("input")
        .to_owned()
}

fn wrong_type(name: &str, value: &str, actual: &str, shape: Shape) -> String {
    let valid = match shape {
        Shape::String { .. } | Shape::Enum(_) => "<class 'str'>",
        Shape::Integer(_) => "<class 'int'>",
        Shape::Boolean => "<class 'bool'>",
        Shape::Blob => "<class 'bytes'>, <class 'bytearray'>, file-like object",
        Shape::List { .. } => "<class 'list'>, <class 'tuple'>",
        Shape::Map { .. } | Shape::Structure(_) => "<class 'dict'>",
    };
    format!(
        "Invalid type for parameter {name}, value: {value}, type: {actual}, valid types: {valid}"
    )
}

pub(super) fn python_type(value: &Value) -> &'static str {
    match value {
        Value::Null => "<class 'NoneType'>",
        Value::Bool(_) => "<class 'bool'>",
        Value::Number(number) if number.is_f64() => "<class 'float'>",
        Value::Number(_) => "<class 'int'>",
        Value::String(_) => "<class 'str'>",
        Value::Array(_) => "<class 'list'>",
        Value::Object(_) => "<class 'dict'>",
    }
}

fn python_literal(value: &Value) -> String {
    match value {
        Value::String(text) => format!("'{text}'"),
        Value::Array(items) => format!(
            "[{}]",
            items
                .iter()
                .map(python_literal)
                .collect::<Vec<_>>()
                .join(", ")
        ),
        Value::Object(members) => {
            let entries = members
                .iter()
                .map(|(key, value)| format!("'{key}': {}", python_literal(value)));
            format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
        }
        scalar => super::output::scalar_text(scalar),
    }
}
