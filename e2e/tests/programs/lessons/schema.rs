//! Checks the lesson format's JSON Schema with an independent validator.

use dojo_base::saved::{self, Value};
use dojo_classroom::authoring::{CLI_TEMPLATE, TEMPLATE};
use dojo_lab::course;

use crate::support::{self, effort, native::NativeEnv};

#[test]
fn the_schema_accepts_the_built_in_lessons() {
    let printed_schema = NativeEnv::new().bash_ok("hsm-dojo lesson schema");
    let mut schemas = boon::Schemas::new();
    let mut compiler = boon::Compiler::new();
    compiler
        .add_resource("urn:lesson", saved::parse(&printed_schema).unwrap())
        .unwrap();
    let index = compiler.compile("urn:lesson", &mut schemas).unwrap();
    let is_valid = |text: &str| {
        schemas
            .validate(&toml::from_str::<Value>(text).unwrap(), index)
            .is_ok()
    };

    for entry in course::catalog().iter().step_by(effort::stride(9, 4)) {
        let text = support::course_file(entry.id).unwrap();
        assert!(is_valid(&text), "{}", entry.id);
    }
    assert!(is_valid(TEMPLATE));
    assert!(is_valid(CLI_TEMPLATE));
    for (from, to) in [
        ("minutes", "minuts"),
        ("\"connected\"", "\"conected\""),
        ("user-type =", "usertype ="),
        ("minutes = 5", "minutes = \"5\""),
    ] {
        assert!(!is_valid(&TEMPLATE.replace(from, to)), "{to}");
    }
}
