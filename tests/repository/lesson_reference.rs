//! Generates the lists in `docs/lesson-reference.md` from the lesson schema, and checks that
//! they're current.

use std::{collections::BTreeSet, env, fmt::Write, fs};

use serde_json::Value;

use super::helpers::{read, root};

const PAGE: &str = "docs/lesson-reference.md";

/// The schema's tables that have a list of their own. The others are nested under the first field
/// that uses them.
const TABLES: [&str; 7] = [
    "RawChange",
    "RawStep",
    "RawNote",
    "RawSituation",
    "RawQuestion",
    "RawUnaided",
    "RawRoute",
];

/// Every table has these, so the page explains them once.
const HOST_FIELDS: [&str; 4] = ["linux", "windows", "only", "vars"];
const BUILT_IN_FIELDS: [&str; 3] = ["revision", "since", "earlier"];

/// The goal fields that need more explanation than their facts and events give.
const GOAL_FIELDS: [&str; 14] = [
    "because",
    "on",
    "cluster",
    "after",
    "name",
    "file",
    "type",
    "user-type",
    "service",
    "count",
    "class",
    "placeholder",
    "right-password",
    "reason",
];

/// The fields of every event that occurs once for each HSM.
const PER_HSM_FIELDS: [&str; 5] = ["program", "by", "address", "alone", "single"];

fn description(schema: &Value) -> &str {
    schema["description"].as_str().unwrap()
}

fn properties(table: &Value) -> impl Iterator<Item = (&str, &Value)> {
    let fields = table["properties"].as_object().unwrap();
    fields.iter().map(|(name, field)| (name.as_str(), field))
}

/// Formats the name of one of `table`'s fields, in bold if it's required.
fn label(table: &Value, name: &str) -> String {
    let required = table["required"].as_array();
    if required.is_some_and(|names| names.iter().any(|it| it == name)) {
        format!("**`{name}`**")
    } else {
        format!("`{name}`")
    }
}

/// Returns the name of the definition that describes a field's value or its items.
fn definition_name(field: &Value) -> Option<&str> {
    if let Some(reference) = field["$ref"].as_str() {
        return reference.strip_prefix("#/definitions/");
    }
    [&field["items"], &field["anyOf"][0], &field["allOf"][0]]
        .into_iter()
        .find(|inner| inner.is_object())
        .and_then(definition_name)
}

/// Lists `table`'s fields. A nested table is listed too, unless it's already in `listed`.
fn table_list<'a>(schema: &'a Value, table: &'a Value, listed: &mut BTreeSet<&'a str>) -> String {
    let mut text = String::new();
    for (name, field) in properties(table) {
        let meaning = description(field);
        if HOST_FIELDS.contains(&name)
            || BUILT_IN_FIELDS.contains(&name)
            || meaning.starts_with("Deprecated.")
        {
            continue;
        }
        writeln!(text, "- {}: {meaning}", label(table, name)).unwrap();
        if let Some(nested) = definition_name(field)
            && listed.insert(nested)
        {
            for line in table_list(schema, &schema["definitions"][nested], listed).lines() {
                writeln!(text, "  {line}").unwrap();
            }
        }
    }
    text
}

fn goal_field_list(schema: &Value, names: &[&str]) -> String {
    let mut text = String::new();
    for name in names {
        let field = &schema["definitions"][format!("Goal.{name}")];
        writeln!(text, "- `{name}`: {}", description(field)).unwrap();
    }
    text
}

/// Lists the goals that have a `key` field, which is `fact` or `event`, and that do or don't occur
/// once for each HSM. The fields that all of them share are left out.
fn goal_list(schema: &Value, key: &str, per_hsm: bool) -> String {
    let is_shared = |name: &str| {
        [key, "because", "met", "cluster", "after"].contains(&name)
            || (per_hsm && PER_HSM_FIELDS.contains(&name))
    };
    let mut text = String::new();
    for goal in schema["definitions"]["Goal"]["anyOf"].as_array().unwrap() {
        let kind = &goal["properties"][key];
        if kind.is_null() || goal["properties"]["by"].is_object() != per_hsm {
            continue;
        }
        write!(text, "- `{}`", kind["const"].as_str().unwrap()).unwrap();
        let fields: Vec<_> = properties(goal)
            .filter(|(name, _)| !is_shared(name))
            .map(|(name, _)| label(goal, name))
            .collect();
        if !fields.is_empty() {
            write!(text, " ({})", fields.join(", ")).unwrap();
        }
        writeln!(text, ": {}", description(kind)).unwrap();
    }
    text
}

/// Returns each list with the name in its marker.
fn lists(schema: &Value) -> Vec<(&'static str, String)> {
    let mut listed: BTreeSet<_> = TABLES.into_iter().chain(["Goal"]).collect();
    let mut lists = vec![
        ("RawLesson", table_list(schema, schema, &mut listed)),
        ("goal fields", goal_field_list(schema, &GOAL_FIELDS)),
        ("facts", goal_list(schema, "fact", false)),
        ("events", goal_list(schema, "event", false)),
        ("per-HSM fields", goal_field_list(schema, &PER_HSM_FIELDS)),
        ("per-HSM events", goal_list(schema, "event", true)),
    ];
    for name in TABLES {
        let table = &schema["definitions"][name];
        lists.push((name, table_list(schema, table, &mut listed)));
    }
    lists
}

#[test]
fn the_lesson_reference_matches_the_schema() {
    let schema = serde_json::from_str(&read("static/lesson.schema.json")).unwrap();
    let mut page = read(PAGE);
    for (name, list) in lists(&schema) {
        let marker = format!("<!-- generated: {name} -->\n\n");
        let start = page.find(&marker).expect(&marker) + marker.len();
        let end = start + page[start..].find("\n\n").unwrap();
        page.replace_range(start..end, list.trim_end());
    }
    if env::var_os("RENEW").is_some() {
        fs::write(root().join(PAGE), &page).unwrap();
    }
    let is_current = page == read(PAGE);
    assert!(is_current, "{PAGE} is stale; run `make lesson-reference`");
}
