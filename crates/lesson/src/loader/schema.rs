//! The JSON Schema of lesson files, made from the types of the loader and the tables of facts and events.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, generate::SchemaSettings, json_schema};

use super::{
    hosts::{FIXED_FIELDS, HOSTS},
    raw::{RawGoal, RawLesson, Spanned},
};
use crate::{
    EVENTS, FACTS,
    events::{AUDIT_FIELDS, ORIGIN_FIELDS},
};

/// Returns the schema, in the draft that editors for TOML know.
pub fn schema() -> Schema {
    let mut schema = SchemaSettings::draft07().into_generator().into_root_schema_for::<RawLesson>();
    for entry in ["RawChange", "RawStep", "RawSituation", "RawNote", "RawRoute"] {
        let only = json_schema!({ "description": "Includes this entry on one host only.", "enum": HOSTS });
        add_host_fields(&mut schema, &format!("/definitions/{entry}/properties"), ("only", only));
    }
    let vars = json_schema!({
        "description": "Strings that differ between hosts. Write `{{name}}` in any string to use one.",
        "type": "object",
        "additionalProperties": {
            "type": "object",
            "propertyNames": { "enum": HOSTS },
            "additionalProperties": { "type": "string" },
        },
    });
    add_host_fields(&mut schema, "/properties", ("vars", vars));
    schema
}

/// Adds the override tables and one `extra` field to the properties at `pointer`. The loader removes these fields
/// before it deserializes a lesson, so they can't be derived from its types.
fn add_host_fields(schema: &mut Schema, pointer: &str, extra: (&str, Schema)) {
    let properties = schema.pointer_mut(pointer).and_then(|value| value.as_object_mut());
    let properties = properties.expect("the loader's types define these properties");
    let mut overrides = json_schema!({});
    for name in properties.keys().filter(|name| !FIXED_FIELDS.contains(&name.as_str())) {
        overrides.insert(name.clone(), json_schema!({ "$ref": format!("#{pointer}/{name}") }).into());
    }
    for host in HOSTS {
        let table = json_schema!({
            "description": format!("Fields that have a different value when the host is `{host}`."),
            "type": "object",
            "properties": overrides,
            "additionalProperties": false,
        });
        properties.insert(host.to_owned(), table.into());
    }
    properties.insert(extra.0.to_owned(), extra.1.into());
}

impl<T: JsonSchema> JsonSchema for Spanned<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        T::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        generator.subschema_for::<T>()
    }
}

impl JsonSchema for RawGoal {
    fn schema_name() -> Cow<'static, str> {
        "Goal".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let (goal, named) = (generator.subschema_for::<Self>(), |name: &str| json_schema!({ "const": name }));
        let goals = json_schema!({ "type": "array", "items": goal, "minItems": 1 });
        let mut forms = vec![form("all", &goals, &[]), form("any", &goals, &[]), form("not", &goal, &[])];
        forms.extend(FACTS.iter().map(|fact| form("fact", &named(fact.name), fact.fields)));
        forms.extend(EVENTS.iter().map(|event| {
            let origin = if event.has_origin { ORIGIN_FIELDS } else { &[] };
            form("event", &named(event.name), &[event.fields, origin, &["after"]].concat())
        }));
        forms.push(form("audit", &json_schema!({ "type": "string" }), &[AUDIT_FIELDS, &["after"]].concat()));
        json_schema!({ "description": "A fact, an event, or goals that are joined.", "anyOf": forms })
    }
}

/// Returns the form of a goal with this key, and with these fields besides.
fn form(key: &str, value: &Schema, fields: &[&str]) -> Schema {
    let mut properties = json_schema!({ key: value, "because": { "type": "string" } });
    for field in fields {
        properties.insert((*field).to_owned(), json_schema!({ "type": ["string", "integer", "boolean"] }).into());
    }
    json_schema!({ "type": "object", "properties": properties, "required": [key], "additionalProperties": false })
}
