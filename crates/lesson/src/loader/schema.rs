//! Generates the JSON Schema for lesson files from the loader's types and the tables of facts and
//! events.

use std::borrow::Cow;

use schemars::{
    JsonSchema, Schema, SchemaGenerator, generate::SchemaSettings, json_schema,
    transform::RecursiveTransform,
};

use super::{
    descriptions::{EVENT_DESCRIPTIONS, FACT_DESCRIPTIONS},
    hosts::{FIXED_FIELDS, HOSTS},
    raw::{RawGoal, RawLesson, Spanned},
};
use crate::{EVENTS, FACTS, events::AUDIT_FIELDS};

/// Every field that a fact or event can have, as `(name, description)` pairs.
const GOAL_FIELDS: &[(&str, &str)] = &[
    ("address", "The HSM's IP address."),
    (
        "after",
        "Counts the event only once this step or checkpoint is completed.",
    ),
    (
        "alone",
        "Whether CMU was in server mode. For `password-shown`, whether the password had its own \
         line.",
    ),
    (
        "answer",
        "The learner's answer to the prompt, in lowercase, or `invalid` if the prompt didn't \
         accept it.",
    ),
    (
        "approvals",
        "The number of approvals on the quorum token. For the `token` fact, the minimum number of \
         approvals.",
    ),
    ("at", "The path of a file on the client instance."),
    (
        "because",
        "Tells the learner what's missing. It's required where there's no default, as with `key` \
         and most facts inside `not`.",
    ),
    ("by", "The logged-in user who made the change."),
    (
        "ca",
        "The file in the learner's home directory that has the CA's certificate.",
    ),
    ("check", "The ID of a check in the readiness review."),
    ("check-value", "The key's check value, such as `0x41e3eb`."),
    ("class", "The key class: `secret`, `public`, or `private`."),
    ("client", "The client: `cli` or `pkcs11`."),
    (
        "cluster",
        "The cluster that a fact is about, instead of the one used last: `original` (the oldest \
         not created from a backup), `restored` (the oldest that was), or `newest`.",
    ),
    ("command", "The name of the command that failed."),
    (
        "common-name",
        "Words that the subject's common name must contain.",
    ),
    (
        "count",
        "A number such as `\"3\"`, or a minimum such as `\"3+\"`.",
    ),
    (
        "days",
        "A number of days such as `90`, or a minimum such as `90+`.",
    ),
    ("digest", "A digest in lowercase hex."),
    ("failed", "Whether the exit status was nonzero."),
    (
        "file",
        "The name of a file in the learner's home directory.",
    ),
    ("fingerprint", "The certificate's fingerprint."),
    (
        "for",
        "What the key is registered for: `quorum` or `login` (two-factor authentication).",
    ),
    (
        "group",
        "A security group ID. The default is the cluster's group.",
    ),
    (
        "id",
        "The ID of the cluster or backup, or of the user who was copied to another HSM.",
    ),
    (
        "in",
        "For the `servers-agree` fact, what to compare: `users`, `ids`, or `passwords`. For the \
         `copied` fact, the directory that must contain the copy.",
    ),
    (
        "is",
        "The value that the fact checks for, such as a cluster state, a password, or a program \
         name.",
    ),
    ("key", "The key's fingerprint."),
    (
        "kind",
        "The number of the certificate type that was passed to `getCert`.",
    ),
    ("label", "The key's label."),
    (
        "least",
        "The minimum number of crypto officers or failed login attempts. The value must be 1 or \
         greater.",
    ),
    ("length", "The number of certificates in the chain."),
    (
        "line",
        "Words that must all appear on at least one line of the output.",
    ),
    (
        "lines",
        "Words that must all appear on every line of the output.",
    ),
    (
        "mistake",
        "What the line picked up from being copied, such as `prompt` or `long-dash`.",
    ),
    (
        "met",
        "What a result says when this requirement of an unaided version is met.",
    ),
    ("mode", "The CMU mode: `global`, `server`, or `limited`."),
    (
        "name",
        "The username. For a fact about a file, its name in the home directory.",
    ),
    ("names", "The allowed usernames, separated by spaces."),
    ("new", "Whether this login attempt caused the lockout."),
    (
        "newer",
        "The name of another file in the home directory. The file specified by `name` must be at \
         least as recent as this other file.",
    ),
    (
        "of",
        "The OpenSSL command that printed the public key: `req` or `x509`.",
    ),
    (
        "on",
        "Which HSMs to check: `everywhere` (the default), `somewhere`, or one HSM's IP address.",
    ),
    (
        "operation",
        "The AWS CLI operation, such as `describe-clusters`.",
    ),
    ("part", "What was displayed: `subject` or `expiration`."),
    (
        "path",
        "The path of the original file on the client instance.",
    ),
    ("place", "The machine: `laptop` or `instance`."),
    (
        "placeholder",
        "Whether the password was enclosed in angle brackets.",
    ),
    ("port", "The TCP port."),
    ("ports", "A TCP port or range. The default is `2223-2225`."),
    (
        "program",
        "A program, such as `cloudhsm_mgmt_util` or `cloudhsm-cli`.",
    ),
    (
        "prompt",
        "The kind of prompt, such as `confirm` or `host-key`.",
    ),
    (
        "reason",
        "An ID from the error reference, such as `login-failure`, `not-logged-in`, \
         `not-permitted`, `usage`, or `unknown-command`. An unknown one gets a warning.",
    ),
    ("region", "An AWS Region, such as `us-east-1`."),
    (
        "response",
        "The response code in the audit log record. A value of 0 means success.",
    ),
    ("result", "The last word of the command's output."),
    (
        "right-password",
        "Whether the password was correct on at least one HSM.",
    ),
    ("root", "The common name of the chain's root certificate."),
    ("script", "The script's file name, without its directory."),
    (
        "service",
        "The quorum service: 3 for user management or 4 for quorum settings.",
    ),
    ("single", "Whether CloudHSM CLI ran in single command mode."),
    ("source", "A CIDR block or a security group ID."),
    ("state", "The state of the backup or key store."),
    ("status", "The program's exit status."),
    (
        "type",
        "The user type: `PRECO`, `CO` (also CloudHSM CLI's `admin`), `PCO`, `CU`, or `AU` \
         (appliance user).",
    ),
    (
        "unchanged",
        "Whether the new password is the same as the old one.",
    ),
    ("user", "The name of the user that the event applies to."),
    (
        "user-type",
        "The tool's own term: `CO` or `CU` in CMU, and `admin` or `crypto-user` in CloudHSM CLI.",
    ),
    ("value", "The new quorum minimum value."),
    (
        "verbose",
        "Whether the keys were listed with their details.",
    ),
    (
        "with",
        "The text that the file must contain. For the `key` fact, the attributes that the key must \
         have, such as `label=x sign=true`.",
    ),
    ("zone", "An Availability Zone, such as `us-west-2a`."),
];

/// Generates the JSON Schema for lesson files. It uses draft 7, which TOML editors support.
pub fn schema() -> Schema {
    let mut schema = SchemaSettings::draft07()
        .with_transform(RecursiveTransform(unwrap_description))
        .into_generator()
        .into_root_schema_for::<RawLesson>();
    for entry in [
        "RawChange",
        "RawStep",
        "RawSituation",
        "RawNote",
        "RawRoute",
        "RawQuestion",
        "RawShortcut",
    ] {
        let only = json_schema!({
            "description": "Includes this entry only in the version of the lesson for the \
                            specified host.",
            "enum": HOSTS,
        });
        add_host_fields(
            &mut schema,
            &format!("/definitions/{entry}/properties"),
            Some(("only", only)),
        );
    }

    let vars = json_schema!({
        "description": "Variables with a value for each host. To use a variable, write `{{name}}` \
                        in any string.",
        "type": "object",
        "additionalProperties": {
            "type": "object",
            "propertyNames": { "enum": HOSTS },
            "additionalProperties": { "type": "string" },
        },
    });
    add_host_fields(&mut schema, "/properties", Some(("vars", vars)));
    add_host_fields(&mut schema, "/definitions/RawUnaided/properties", None);

    add_goal_fields(&mut schema);
    schema
}

/// Adds a `Goal.<name>` definition for each goal field, so that the facts and events that share a
/// field can all refer to one definition.
fn add_goal_fields(schema: &mut Schema) {
    let definitions = schema
        .get_mut("definitions")
        .and_then(|value| value.as_object_mut())
        .expect("the loader's types have definitions");
    for (name, description) in GOAL_FIELDS {
        let types: &[&str] = if ["because", "met"].contains(name) {
            &["string"]
        } else {
            &["string", "integer", "boolean"]
        };
        definitions.insert(
            format!("Goal.{name}"),
            json_schema!({ "description": description, "type": types }).into(),
        );
    }
}

/// Adds the `linux` and `windows` override tables, plus the `extra` field, to the
/// schema's `properties` object at `pointer` (a JSON Pointer).
///
/// The loader removes these fields before deserializing a lesson, so their schemas can't be derived
/// from the Rust types.
fn add_host_fields(schema: &mut Schema, pointer: &str, extra: Option<(&str, Schema)>) {
    let properties = schema
        .pointer_mut(pointer)
        .and_then(|value| value.as_object_mut())
        .expect("the loader's types define these properties");

    let mut overrides = json_schema!({});
    for name in properties
        .keys()
        .filter(|name| !FIXED_FIELDS.contains(&name.as_str()))
    {
        overrides.insert(
            name.clone(),
            json_schema!({ "$ref": format!("#{pointer}/{name}") }).into(),
        );
    }

    for host in HOSTS {
        let description = format!("Fields that have a different value when the host is `{host}`.");
        let table = json_schema!({
            "description": description,
            "type": "object",
            "properties": overrides,
            "additionalProperties": false,
        });
        properties.insert(host.to_owned(), table.into());
    }
    if let Some((name, field)) = extra {
        properties.insert(name.to_owned(), field.into());
    }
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
        let goal = generator.subschema_for::<Self>();
        let goal_list = |description: &str| {
            json_schema!({
                "description": description,
                "type": "array",
                "items": goal,
                "minItems": 1,
            })
        };
        let all = goal_list("Goals that must all be met.");
        let any = goal_list("Alternative goals. At least one must be met.");
        let not = json_schema!({ "description": "A goal that must not be met.", "allOf": [goal] });
        let mut variants = vec![
            goal_variant("all", &all, &[], &[]),
            goal_variant("any", &any, &[], &[]),
            goal_variant("not", &not, &[], &[]),
        ];

        for fact in FACTS {
            let (_, required, description) = FACT_DESCRIPTIONS
                .iter()
                .find(|(name, ..)| *name == fact.name)
                .unwrap_or_else(|| panic!("add {} to FACT_DESCRIPTIONS", fact.name));
            let name = constant(fact.name, description);
            let fields = [fact.fields, &["cluster"]].concat();
            variants.push(goal_variant("fact", &name, &fields, required));
        }
        for event in EVENTS {
            let (_, description) = EVENT_DESCRIPTIONS
                .iter()
                .find(|(name, _)| *name == event.name)
                .unwrap_or_else(|| panic!("add {} to EVENT_DESCRIPTIONS", event.name));
            let name = constant(event.name, description);
            let fields: Vec<_> = event.all_fields().chain(["after"]).collect();
            variants.push(goal_variant("event", &name, &fields, &[]));
        }

        let opcode = json_schema!({
            "description": "An audit log opcode, such as `CN_LOGIN`.",
            "type": "string",
        });
        let audit_fields = [AUDIT_FIELDS, &["after"]].concat();
        variants.push(goal_variant("audit", &opcode, &audit_fields, &[]));

        json_schema!({
            "description": "A fact, an event, or a combination of goals.",
            "anyOf": variants,
        })
    }
}

fn constant(value: &str, description: &str) -> Schema {
    json_schema!({ "description": description, "const": value })
}

/// Returns the schema for one kind of goal: a table with a required `key` field whose schema is
/// `value`. It can also have `because`, `met`, and any of `fields`, and must have those in `required`.
fn goal_variant(key: &str, value: &Schema, fields: &[&str], required: &[&str]) -> Schema {
    let required: Vec<&str> = [key].into_iter().chain(required.iter().copied()).collect();
    let mut properties = json_schema!({ key: value });
    for field in fields.iter().chain(&["because", "met"]) {
        properties.insert(
            (*field).to_owned(),
            json_schema!({ "$ref": format!("#/definitions/Goal.{field}") }).into(),
        );
    }
    json_schema!({
        "type": "object",
        "properties": properties,
        "required": required,
        "additionalProperties": false,
    })
}

/// Joins the lines of a description, so that rewrapping a doc comment doesn't change the schema.
fn unwrap_description(schema: &mut Schema) {
    if let Some(value) = schema.get_mut("description")
        && let Some(description) = value.as_str()
    {
        *value = description.replace('\n', " ").into();
    }
}

#[cfg(test)]
mod tests {
    use std::{env, fs};

    #[test]
    fn every_reference_in_the_schema_resolves() {
        let schema = serde_json::to_value(super::schema()).unwrap();
        let text = schema.to_string();
        for rest in text.split("\"$ref\":\"#").skip(1) {
            let (pointer, _) = rest.split_once('"').unwrap();
            assert!(schema.pointer(pointer).is_some(), "{pointer}");
        }
    }

    #[test]
    #[expect(
        clippy::disallowed_methods,
        reason = "this test maintains a generated file"
    )]
    fn the_schema_is_up_to_date() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../static/lesson.schema.json"
        );
        let schema = serde_json::to_string_pretty(&super::schema()).unwrap() + "\n";
        if env::var_os("RENEW").is_some() {
            fs::write(path, &schema).unwrap();
        }
        // Avoid `assert_eq!`, which would print both schemas in full on failure.
        assert!(
            fs::read_to_string(path).unwrap() == schema,
            "static/lesson.schema.json is out of date. To regenerate it, rerun this test with RENEW=1"
        );
    }
}
