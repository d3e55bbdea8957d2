//! Tests for the functions in `prelude.jq`.

use serde_json::json;

use super::*;

fn results(filter: &str, input: &Value) -> Result<Vec<Value>, Unwind> {
    let mut results = Vec::new();
    Filter::parse(filter, Version::V1_7)?.run(
        input.clone(),
        &[],
        &Variables::new(),
        &mut |value| {
            results.push(value);
        },
    )?;
    Ok(results)
}

#[test]
fn test_takes_a_pattern_with_or_without_flags() {
    let filter =
        r#"test("^adm"), test("^ADM"), test("^ADM"; "i"), test(["^ADM", "i"]), test(["^ADM"])"#;
    assert_eq!(
        results(filter, &json!("admin")),
        Ok([true, false, true, true, false].map(Value::from).to_vec())
    );
}

/// A prelude function can call only itself and the functions defined above it. Without this test, a
/// definition in the wrong order would go unnoticed until a filter called it.
#[test]
fn no_function_calls_one_that_is_defined_later() {
    let inputs = [json!("abc"), json!([[1], [2]]), json!({ "a": 1 })];
    for function in prelude(Version::V1_7) {
        for argument in [r#""g""#, "1", "empty"] {
            let arguments = vec![argument; function.args.len()].join("; ");
            let call = if arguments.is_empty() {
                function.name.to_owned()
            } else {
                format!("{}({arguments})", function.name)
            };
            for input in &inputs {
                let outcome = results(&format!("limit(3; {call})"), input);
                assert!(
                    !matches!(outcome, Err(Unwind::Undefined(_))),
                    "{call}: {outcome:?}"
                );
            }
        }
    }
}
