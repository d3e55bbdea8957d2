//! Finds every unknown, missing, and mistyped field in a lesson file.
//!
//! Deserialization stops at the first such problem, and its message describes Rust types. When it
//! fails, [`repair`] compares the file with the JSON Schema instead. It also fixes each problem in
//! the parsed tree, so that the loader can go on to check the rest of the lesson.

use std::ops::Range;

use serde_json::Value;
use toml::{
    Spanned,
    de::{DeArray, DeTable, DeValue},
};

use super::{
    hosts::HOST_FIELDS,
    source::{STAND_IN, Source},
};
use crate::{events::choices, spelling::closest};

/// The JSON Schema for lesson files. A test generates it from the loader's types.
pub const SCHEMA: &str = include_str!("../../../../static/lesson.schema.json");

/// Reports the fields in `lesson` that don't match the schema, and renames, removes, or replaces
/// them so that the lesson deserializes.
pub(super) fn repair(source: &Source, lesson: &mut Spanned<DeTable>) {
    let root: Value = serde_json::from_str(SCHEMA).expect("the schema is valid JSON");
    let checker = Checker {
        source,
        root: &root,
    };
    checker.table(lesson.get_mut(), 0..0, &root, "");
}

/// What a field must contain.
#[derive(Clone, Copy)]
enum Shape<'a> {
    Text,
    Number,
    Flag,
    /// The value of one of a fact's or event's fields.
    Scalar,
    Goal,
    Goals,
    /// Holds the schema for each item.
    List(&'a Value),
    /// Holds the table's schema.
    Table(&'a Value),
}

impl Shape<'_> {
    /// Returns an empty value of this shape.
    fn stand_in<'i>(self) -> Spanned<DeValue<'i>> {
        let value = match self {
            Self::Text | Self::Scalar => DeValue::String("".into()),
            Self::Number => DeValue::parse("0").expect("0 is a TOML value").into_inner(),
            Self::Flag => DeValue::Boolean(false),
            Self::List(_) | Self::Goals => DeValue::Array(DeArray::new()),
            Self::Table(_) | Self::Goal => DeValue::Table(DeTable::new()),
        };
        Spanned::new(STAND_IN, value)
    }

    fn accepts(self, value: &DeValue) -> bool {
        match (self, value) {
            (Self::Number, DeValue::Integer(n)) => {
                u32::from_str_radix(n.as_str(), n.radix()).is_ok()
            }
            (Self::Scalar, DeValue::Integer(n)) => {
                i64::from_str_radix(n.as_str(), n.radix()).is_ok()
            }
            (Self::Text | Self::Scalar, DeValue::String(_))
            | (Self::Flag | Self::Scalar, DeValue::Boolean(_))
            | (Self::List(_) | Self::Goals, DeValue::Array(_))
            | (Self::Table(_) | Self::Goal, DeValue::Table(_)) => true,
            _ => false,
        }
    }
}

struct Checker<'a> {
    source: &'a Source<'a>,
    root: &'a Value,
}

impl<'a> Checker<'a> {
    fn shape(&self, schema: &'a Value) -> Shape<'a> {
        if let Some(reference) = schema["$ref"].as_str() {
            return match reference.trim_start_matches("#/definitions/") {
                "Goal" => Shape::Goal,
                name => self.shape(&self.root["definitions"][name]),
            };
        }
        // An optional field is described as a choice between its type and null, in that order.
        if let Some(first) = schema["anyOf"].get(0).or(schema["allOf"].get(0)) {
            return self.shape(first);
        }
        match schema["type"].get(0).unwrap_or(&schema["type"]).as_str() {
            Some("integer") => Shape::Number,
            Some("boolean") => Shape::Flag,
            Some("array") => Shape::List(&schema["items"]),
            Some("object") => Shape::Table(schema),
            _ => Shape::Text,
        }
    }

    /// Checks a value. `subject` is how the error message refers to it.
    fn value(&self, value: &mut Spanned<DeValue>, shape: Shape<'a>, path: &str, subject: &str) {
        let error_count = self.source.errors.borrow().len();
        if !shape.accepts(value.get_ref()) {
            let message = format!("{path}: {subject} must be {}", self.describe(shape, path));
            self.source.error(value.span(), &message);
            *value = shape.stand_in();
        }

        let span = value.span();
        let check_items = |items: &mut DeArray, shape| {
            for item in items.iter_mut() {
                self.value(item, shape, path, "each item");
            }
        };
        match (value.get_mut(), shape) {
            (DeValue::Array(items), Shape::List(item)) => check_items(items, self.shape(item)),
            (DeValue::Array(items), Shape::Goals) => check_items(items, Shape::Goal),
            (DeValue::Table(table), Shape::Table(schema)) => self.table(table, span, schema, path),
            (DeValue::Table(table), Shape::Goal) => self.goal(table, path),
            _ => {}
        }

        // Any later complaint about a repaired table as a whole could be a side effect.
        if value.get_ref().is_table() && self.source.errors.borrow().len() > error_count {
            *value = Spanned::new(STAND_IN, value.get_ref().clone());
        }
    }

    fn goal(&self, goal: &mut DeTable, path: &str) {
        for (key, value) in goal.iter_mut() {
            let key = key.get_ref().as_ref();
            let shape = match key {
                "all" | "any" => Shape::Goals,
                "not" => Shape::Goal,
                "event" | "audit" | "fact" | "after" | "because" | "met" | "with" => Shape::Text,
                _ => Shape::Scalar,
            };
            self.value(value, shape, &join(path, key), "the value");
        }
    }

    fn table(&self, table: &mut DeTable, span: Range<usize>, schema: &'a Value, path: &str) {
        let properties = &schema["properties"];
        let valid: Vec<_> = field_names(schema).collect();
        let unknown: Vec<_> = table
            .keys()
            .filter(|key| !valid.contains(&key.get_ref().as_ref()))
            .cloned()
            .collect();
        for key in unknown {
            let name = key.get_ref().as_ref();
            let is_top_level = field_names(self.root).any(|field| field == name);
            let intended = closest(name, valid.iter().copied()).filter(|_| !is_top_level);
            let problem = self.explain_unknown(name, intended, &valid);
            let message = format!("{}: {problem}", join(path, name));
            self.source.error(key.span(), &message);

            if let Some(value) = table.remove(&key)
                && let Some(intended) = intended.filter(|name| !table.contains_key(*name))
            {
                table.insert(Spanned::new(key.span(), intended.to_owned().into()), value);
            }
        }

        let required = schema["required"].as_array().into_iter().flatten();
        for name in required.filter_map(Value::as_str) {
            if !table.contains_key(name) {
                let message = format!("{}: this required field is missing", join(path, name));
                self.source.error(span.clone(), &message);
                let key = Spanned::new(STAND_IN, name.to_owned().into());
                table.insert(key, self.shape(&properties[name]).stand_in());
            }
        }

        for (key, value) in table.iter_mut() {
            let name = key.get_ref().as_ref();
            let shape = self.shape(&properties[name]);
            self.value(value, shape, &join(path, name), "the value");
        }
    }

    fn explain_unknown(&self, name: &str, intended: Option<&str>, valid: &[&str]) -> String {
        if let Some(intended) = intended {
            format!("there's no field with this name (did you mean \"{intended}\"?)")
        } else if HOST_FIELDS.contains(&name) {
            "this field requires format = 2 and can't be used in a nested table".to_owned()
        } else if field_names(self.root).any(|field| field == name) {
            "this field belongs at the top of the file, before the first table".to_owned()
        } else {
            format!("there's no field with this name (use {})", choices(valid))
        }
    }

    /// Completes the sentence "The value must be ...".
    fn describe(&self, shape: Shape<'a>, path: &str) -> String {
        let description = match shape {
            Shape::Text if path.ends_with(".with") => {
                "text in quotes, as in \"label=my-key owner=alice\""
            }
            Shape::Text => "text in quotes",
            Shape::Number => "a whole number without quotes, such as 5",
            Shape::Flag => "true or false, without quotes",
            Shape::Scalar => "text in quotes, a whole number, true, or false",
            Shape::Goal => "a single goal in braces (use `all` to combine goals)",
            Shape::Goals => "a list of goals in square brackets",
            Shape::Table(_) => "a set of fields in braces, as in { name = \"value\" }",
            Shape::List(item) => match self.shape(item) {
                Shape::Table(_) => {
                    return format!("a list of tables that each start with the line [[{path}]]");
                }
                Shape::List(_) => r#"a list of lists, as in [["first", "second"], ["other"]]"#,
                _ => r#"a list in square brackets, as in ["first", "second"]"#,
            },
        };
        description.to_owned()
    }
}

/// Lists a table's fields, other than those that are removed when host overrides are applied.
fn field_names(schema: &Value) -> impl Iterator<Item = &str> {
    let properties = schema["properties"].as_object().into_iter().flatten();
    properties
        .map(|(name, _)| name.as_str())
        .filter(|name| !HOST_FIELDS.contains(name))
}

fn join(path: &str, field: &str) -> String {
    if path.is_empty() {
        field.to_owned()
    } else {
        format!("{path}.{field}")
    }
}
