//! Checks a request against the operation table (`docs/reference/cluster-setup.md` §11.1).
//!
//! [`violations`] finds every constraint violation. A client reports the ones that an AWS SDK would
//! catch before sending the request, and the service reports the rest.

use dojo_base::{clock::Era, reason::Reason};
use serde_json::{Map, Value};

use super::{
    ApiError, Call, Request,
    call::Stop,
    model::{Bounds, Member, Pattern, Shape},
    operation::{Operation, Service},
};
use crate::inferred::{self, fill};

/// A request value that violates a service model constraint.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The path to the offending value within the request. For a missing or unknown member, this is
    /// the path to the enclosing structure.
    pub path: Vec<Step>,
    /// The offending value, or null for a missing or unknown member.
    pub value: Value,
    /// The rule that the value failed to satisfy.
    pub constraint: Constraint,
    /// Whether the service omits the value from its error message.
    pub is_sensitive: bool,
}

/// One segment of the path to a value nested in a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A member (field) of a structure. Holds the member's name.
    Member(&'static str),
    /// An item in a list. Holds the item's zero-based index.
    Item(usize),
    /// A key in a map. Used when the key itself is being checked, not its value.
    Key(String),
    /// A value in a map. Holds the value's key.
    Entry(String),
}

/// A validation rule defined by the service model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Constraint {
    /// The structure must include the member (field) with this name.
    Required(&'static str),
    /// The structure may only have the members in `known`.
    KnownMembers {
        /// The unknown member's name.
        unknown: String,
        /// The members that the structure allows.
        known: Vec<&'static str>,
    },
    /// The value's JSON type must match this shape.
    Type(Shape),
    /// The string or list must have at least this many characters or items.
    MinLength(i64),
    /// The string, list, or map must have at most this many characters, items, or entries.
    MaxLength(i64),
    /// The integer must be at least this value.
    MinValue(i64),
    /// The integer must be at most this value.
    MaxValue(i64),
    /// The string must match this pattern.
    Pattern(Pattern),
    /// The string must be one of these values.
    Enum(&'static [&'static str]),
}

/// Returns every constraint that `request` violates. Members added after `era` count as unknown.
pub fn violations(members: &'static [Member], request: &Request, era: Era) -> Vec<Violation> {
    let mut validator = Validator {
        era,
        path: Vec::new(),
        violations: Vec::new(),
    };
    validator.structure(members, request);
    validator.violations
}

struct Validator {
    era: Era,
    path: Vec<Step>,
    violations: Vec<Violation>,
}

impl Validator {
    fn structure(&mut self, members: &'static [Member], object: &Map<String, Value>) {
        let members: Vec<&Member> = members
            .iter()
            .filter(|member| member.exists_in(self.era))
            .collect();
        let find = |name: &str| members.iter().find(|member| member.name == name);

        let mut broken = Vec::new();
        for member in &members {
            if member.is_required && !object.contains_key(member.name) {
                broken.push(Constraint::Required(member.name));
            }
        }
        for name in object.keys().filter(|name| find(name).is_none()) {
            let known = members.iter().map(|member| member.name).collect();
            broken.push(Constraint::KnownMembers {
                unknown: name.clone(),
                known,
            });
        }
        self.report(broken, &Value::Null, false);

        for (name, value) in object {
            if let Some(member) = find(name) {
                self.visit(Step::Member(member.name), &member.shape, value);
            }
        }
    }

    fn visit(&mut self, step: Step, shape: &Shape, value: &Value) {
        self.path.push(step);
        let is_sensitive = matches!(
            shape,
            Shape::String {
                is_sensitive: true,
                ..
            }
        );
        self.report(broken_constraint(shape, value), value, is_sensitive);

        match (shape, value) {
            (Shape::Structure(members), Value::Object(object)) => self.structure(members, object),
            (
                Shape::List {
                    item: item_shape, ..
                },
                Value::Array(items),
            ) => {
                for (index, item) in items.iter().enumerate() {
                    self.visit(Step::Item(index), item_shape, item);
                }
            }
            (
                Shape::Map {
                    key: key_shape,
                    value: value_shape,
                    ..
                },
                Value::Object(entries),
            ) => {
                for (key, entry) in entries {
                    self.visit(Step::Key(key.clone()), key_shape, &key.as_str().into());
                    self.visit(Step::Entry(key.clone()), value_shape, entry);
                }
            }
            _ => {}
        }
        self.path.pop();
    }

    fn report(
        &mut self,
        broken: impl IntoIterator<Item = Constraint>,
        value: &Value,
        is_sensitive: bool,
    ) {
        for constraint in broken {
            self.violations.push(Violation {
                path: self.path.clone(),
                value: value.clone(),
                constraint,
                is_sensitive,
            });
        }
    }
}

/// Returns the constraint that `value` itself violates, if any. Nested values aren't checked.
fn broken_constraint(shape: &Shape, value: &Value) -> Option<Constraint> {
    match (*shape, value) {
        (
            Shape::String {
                length, pattern, ..
            },
            Value::String(text),
        ) => {
            // Skip the pattern if the length is wrong, so that oversized input is rejected quickly.
            check_length(length, dojo_base::passwords::count_characters(text)).or_else(|| {
                pattern
                    .filter(|pattern| !pattern.matches(text))
                    .map(Constraint::Pattern)
            })
        }
        (Shape::Enum(values), Value::String(text)) => {
            (!values.contains(&text.as_str())).then_some(Constraint::Enum(values))
        }
        (Shape::Integer(bounds), Value::Number(number)) if !number.is_f64() => check_bounds(
            bounds,
            number.as_i64().unwrap_or(i64::MAX),
            Constraint::MinValue,
            Constraint::MaxValue,
        ),
        (Shape::List { length, .. }, Value::Array(items)) => check_length(length, items.len()),
        (Shape::Map { length, .. }, Value::Object(entries)) => check_length(length, entries.len()),
        (Shape::Boolean, Value::Bool(_))
        | (Shape::Blob, Value::String(_))
        | (Shape::Structure(_), Value::Object(_)) => None,
        _ => Some(Constraint::Type(*shape)),
    }
}

fn check_length(bounds: Bounds, length: usize) -> Option<Constraint> {
    check_bounds(
        bounds,
        i64::try_from(length).unwrap_or(i64::MAX),
        Constraint::MinLength,
        Constraint::MaxLength,
    )
}

fn check_bounds(
    bounds: Bounds,
    number: i64,
    too_small: fn(i64) -> Constraint,
    too_large: fn(i64) -> Constraint,
) -> Option<Constraint> {
    match (bounds.min, bounds.max) {
        (Some(min), _) if number < min => Some(too_small(min)),
        (_, Some(max)) if number > max => Some(too_large(max)),
        _ => None,
    }
}

/// Validates a request and reports all of its violations in one error, as the real service does.
pub(super) fn check(operation: &Operation, call: &Call) -> Result<(), Stop> {
    // A cluster loaded from a state file can have an ID that doesn't match the API's pattern.
    // Ignore violations for an existing cluster's ID so that the cluster stays usable.
    let names_a_cluster = |violation: &Violation| {
        let is_cluster_member = matches!(
            violation.path[..],
            [Step::Member("ClusterId" | "ResourceId")]
        );
        is_cluster_member
            && violation
                .value
                .as_str()
                .is_some_and(|id| call.find_cluster(id).is_some())
    };
    let mut sentences: Vec<String> = violations(operation.members, call.request, Era::Y2026)
        .iter()
        .filter(|violation| !names_a_cluster(violation))
        .filter_map(|violation| describe(violation, call.request))
        .collect();
    sentences.dedup();
    if sentences.is_empty() {
        Ok(())
    } else {
        Err(rejection(operation.service, &sentences))
    }
}

/// Returns the error for a missing member that's required in practice, even though the service
/// model marks it as optional.
pub(super) fn missing_member(service: Service, name: &'static str) -> Stop {
    let constraint = Constraint::Required(name);
    let violation = Violation {
        path: Vec::new(),
        value: Value::Null,
        constraint,
        is_sensitive: false,
    };
    rejection(service, describe(&violation, &Request::new()).as_slice())
}

fn rejection(service: Service, sentences: &[String]) -> Stop {
    let (code, reason) = match service {
        Service::CloudHsm => ("CloudHsmInvalidRequestException", Reason::Malformed),
        Service::Kms | Service::Sts => ("ValidationException", Reason::Malformed),
        Service::Logs => ("InvalidParameterException", Reason::Malformed),
        Service::Ec2 => ("InvalidParameterValue", Reason::Ec2),
    };
    let noun = if sentences.len() == 1 {
        "error"
    } else {
        "errors"
    };
    let message = format!(
        "{} validation {noun} detected: {}",
        sentences.len(),
        sentences.join("; ")
    );
    Stop::Ended(ApiError {
        code,
        message,
        reason,
        notice: None,
    })
}

/// Returns the service's error message for a violation. Returns `None` for an unknown member,
/// because AWS services ignore those.
fn describe(violation: &Violation, request: &Request) -> Option<String> {
    let with_limit = |text, limit: &i64| fill(text, &[("limit", &limit.to_string())]);
    let mut path = violation.path.clone();
    let mut rule = match &violation.constraint {
        Constraint::KnownMembers { .. } => return None,
        Constraint::Required(name) => {
            path.push(Step::Member(name));
            "Member must not be null".to_owned()
        }
        Constraint::Type(_) => inferred::API_TYPE.to_owned(),
        Constraint::MinLength(limit) => with_limit(inferred::API_MIN_LENGTH, limit),
        Constraint::MaxLength(limit) => with_limit(inferred::API_LENGTH, limit),
        Constraint::MinValue(limit) => with_limit(inferred::API_MIN_VALUE, limit),
        Constraint::MaxValue(limit) => with_limit(inferred::API_MAX_VALUE, limit),
        Constraint::Pattern(pattern) => format!(
            "Member must satisfy regular expression pattern: {}",
            pattern.source()
        ),
        Constraint::Enum(values) => fill(inferred::API_ENUM, &[("set", &values.join(", "))]),
    };

    // An invalid string in a list is reported as the whole list's error.
    let mut value = &violation.value;
    if let [Step::Member(name), Step::Item(_)] = violation.path[..]
        && let Some(list) = request.get(name).filter(|_| value.is_string())
    {
        value = list;
        rule = format!("Member must satisfy constraint: [{rule}]");
    }
    let value = match value {
        _ if violation.is_sensitive => String::new(),
        Value::Null => " null".to_owned(),
        other => format!(" '{}'", unquoted(other)),
    };
    Some(format!(
        "Value{value} at '{}' failed to satisfy constraint: {rule}",
        service_path(&path)
    ))
}

/// Formats a value the way AWS error messages do, such as `[subnet-1, subnet-2]`.
fn unquoted(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) => {
            let items: Vec<_> = items.iter().map(unquoted).collect();
            format!("[{}]", items.join(", "))
        }
        other => other.to_string(),
    }
}

/// Formats a path the way AWS error messages do, such as `tagList.1.member.key`. Trailing list
/// indexes and map keys are dropped, so an invalid string in a list is reported against the list.
fn service_path(path: &[Step]) -> String {
    let last_member = path
        .iter()
        .rposition(|step| matches!(step, Step::Member(_)))
        .map_or(0, |index| index + 1);
    let parts = path[..last_member].iter().map(|step| match step {
        Step::Member(name) => name[..1].to_ascii_lowercase() + &name[1..],
        Step::Item(index) => format!("{}.member", index + 1),
        Step::Key(key) | Step::Entry(key) => key.clone(),
    });
    parts.collect::<Vec<_>>().join(".")
}

/// Searches `object` recursively and returns the name of the first unsimulated feature it uses.
pub(super) fn missing_feature(
    members: &[Member],
    object: &Map<String, Value>,
) -> Option<&'static str> {
    members.iter().find_map(|member| {
        // Treat an empty list as unset. Scripts often copy part of a response into a request, and
        // responses include empty lists such as `Ipv6Ranges`.
        let value = object
            .get(member.name)
            .filter(|value| !value.as_array().is_some_and(Vec::is_empty))?;
        match (member.missing_feature, member.shape) {
            (Some(feature), _) => Some(feature),
            (None, Shape::Structure(inner)) => missing_feature(inner, value.as_object()?),
            (
                None,
                Shape::List {
                    item: Shape::Structure(inner),
                    ..
                },
            ) => value
                .as_array()?
                .iter()
                .find_map(|item| missing_feature(inner, item.as_object()?)),
            (None, _) => None,
        }
    })
}
