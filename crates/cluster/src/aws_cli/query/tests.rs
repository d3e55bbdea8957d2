//! Regression tests for `--query`. The expected results and messages come from Python's jmespath
//! 1.1.0.

use serde_json::json;

use super::*;

fn response() -> Value {
    json!({
        "Backups": [
            {
                "Id": "b",
                "Created": "2023-05-01T10:00:00+00:00",
                "Days": 7,
                "Tags": [["x", "y"], ["z"]],
            },
            { "Id": "a", "Created": "2019-12-31T23:59:59+00:00", "Days": 90, "Tags": [] },
            { "Id": "c", "Created": "2026-01-15T08:30:00+00:00", "Days": 7 },
        ],
        "Hsm": { "Zone": "us-west-2a", "Address": "10.0.1.12" },
    })
}

fn search(expression: &str) -> Result<Value, Failure> {
    Query::new(expression)?.search(&response())
}

/// Asserts each expression's result. Results are compared as text, so key order matters and `3`
/// differs from `3.0`.
fn assert_results(cases: &[(&str, &str)]) {
    for (expression, expected) in cases {
        assert_eq!(
            search(expression).map(|result| result.to_string()),
            Ok((*expected).to_owned()),
            "{expression}"
        );
    }
}

fn assert_unsupported(expression: &str, cause: &str) {
    let outcome = search(expression);
    assert!(
        matches!(&outcome, Err(Failure::NotSimulated(feature)) if feature.contains(cause)),
        "{expression}: {outcome:?}"
    );
}

#[test]
fn strings_are_ordered() {
    assert_results(&[
        ("Backups[?Created>='2020-01-01'].Id", r#"["b","c"]"#),
        ("Backups[?Created<`2020-01-01`].Id", r#"["a"]"#),
        (
            "['a' <= 'a', 'a' > 'a', 'Z' < 'a', 'a' >= 'a', 'a' < 'a']",
            "[true,false,true,true,false]",
        ),
        ("Backups[?Missing > 'a']", "[]"),
        ("max_by(Backups, &Created).Id", r#""c""#),
        ("min_by(Backups, &Days).Id", r#""b""#),
        ("sort_by(Backups, &Days)[].Id", r#"["b","c","a"]"#),
        (
            "[sort(Backups[].Id), min(Backups[].Id), max(`[]`)]",
            r#"[["a","b","c"],"a",null]"#,
        ),
    ]);
}

#[test]
fn integers_stay_integers() {
    assert_results(&[
        (
            "[abs(`-3`), abs(`-3.0`), ceil(`1.2`), floor(`-1.2`)]",
            "[3,3.0,2,-2]",
        ),
        (
            "[sum(Backups[].Days), sum(`[]`), sum(`[1, 2.0]`)]",
            "[104,0,3.0]",
        ),
        ("[avg(`[2, 4]`), avg(`[]`)]", "[3.0,null]"),
        (
            "map(&to_number(@), ['7', ' 1_000 ', '7.0', '1__0', 'x', `true`])",
            "[7,1000,7.0,null,null,null]",
        ),
        ("`9007199254740993` > `9007199254740992.0`", "true"),
        ("`[1e-50]`[0] == `1e-50`", "true"),
    ]);
}

#[test]
fn objects_keep_insertion_order() {
    assert_results(&[
        (
            "Hsm.{Z: Zone, A: Address} | values(@)",
            r#"["us-west-2a","10.0.1.12"]"#,
        ),
        ("keys(Hsm)", r#"["Zone","Address"]"#),
        ("Hsm.*", r#"["us-west-2a","10.0.1.12"]"#),
        (
            "merge({z: `1`, a: `2`}, {m: `3`, z: `4`})",
            r#"{"z":4,"a":2,"m":3}"#,
        ),
        (
            "[{a: `1`, b: `2`}, {b: `2`, a: `1`}]",
            r#"[{"a":1,"b":2},{"b":2,"a":1}]"#,
        ),
    ]);
}

#[test]
fn to_string_prints_python_json() {
    let printed = search(r#"to_string(`{"z": [1e16, 0.00001, 2.0], "a": "é😀"}`)"#);
    assert_eq!(
        printed,
        Ok(r#"{"z":[1e+16,1e-05,2.0],"a":"\u00e9\ud83d\ude00"}"#.into())
    );
}

#[test]
fn literals_have_escapes_and_an_unquoted_form() {
    assert_results(&[
        (r#"`"a\`b"`"#, r#""a`b""#),
        (r"` a\`b`", r#""a`b""#),
        (r"'it\'s \n'", r#""it's \\n""#),
        (r#""H\u0073m".Zone"#, r#""us-west-2a""#),
    ]);
}

#[test]
fn equality_and_truth_follow_the_library() {
    assert_results(&[
        (
            "[`1` == `1.0`, `1` == `true`, `[1]` == `[true]`, `1` != `true`]",
            "[true,false,true,true]",
        ),
        ("{a: `1`, b: `2`} == {b: `2`, a: `1`}", "true"),
        (
            "[!`0`, !'', `0` || 'x', `[]` || 'x', `{}` && 'x', 'a' && 'b']",
            r#"[false,true,0,"x",{},"b"]"#,
        ),
        (
            "[contains(`[1]`, `1.0`), contains('abc', 'bc'), starts_with('ab', 'b')]",
            "[true,true,false]",
        ),
    ]);
}

#[test]
fn projections_and_slices_follow_the_library() {
    assert_results(&[
        ("Backups[].Tags[][]", r#"["x","y","z"]"#),
        ("Backups[*].Tags[0]", r#"[["x","y"]]"#),
        ("Backups[*].Id | [-1]", r#""c""#),
        ("Backups[::-1].Id", r#"["c","a","b"]"#),
        ("Backups[-1:0:-2].Id", r#"["c"]"#),
        ("Backups[1:99999999999999999999].Id", r#"["a","c"]"#),
        ("[Backups][0][:2].Id", "null"),
        ("Missing.[a]", "null"),
        (
            "Hsm.{a: Zone b: length(Zone)}",
            r#"{"a":"us-west-2a","b":10}"#,
        ),
    ]);
}

#[test]
fn syntax_errors_point_at_the_cause() {
    for (expression, message) in [
        ("", "Invalid JMESPath expression: cannot be empty."),
        (
            "a[",
            "Invalid jmespath expression: Incomplete expression:\n\"a[\"\n   ^",
        ),
        (
            "'é'=b",
            "Bad jmespath expression: Unknown token '=':\n'é'=b\n   ^",
        ),
        (
            "a.'b",
            "Bad jmespath expression: Unclosed ' delimiter:\na.'b\n  ^",
        ),
        (
            r#""\q""#,
            "Bad jmespath expression: Invalid \\escape:\n\"\\q\"\n^",
        ),
        (
            "a]",
            "Unexpected token: ]: Parse error at column 1, token \"]\" (RBRACKET), for \
             expression:\n\"a]\"\n  ^",
        ),
    ] {
        let expected = Failure::Value(format!("Bad value for --query {expression}: {message}"));
        assert_eq!(Query::new(expression).err(), Some(expected));
    }
}

#[test]
fn other_errors_surface_only_during_the_search() {
    for (expression, message) in [
        ("nope(@)", "Unknown function: nope()"),
        (
            "length(a, b)",
            "Expected 1 argument for function length(), received 2",
        ),
        (
            "merge()",
            "Expected at least 1 argument for function merge(), received 0",
        ),
        (
            "Backups[?Days > '7']",
            "'>' not supported between instances of 'int' and 'str'",
        ),
        ("Backups[::0]", "slice step cannot be zero"),
        (
            "contains('a', `1`)",
            "'in <string>' requires string as left operand, not int",
        ),
        (
            "keys(Backups[].Id)",
            "In function keys(), invalid type for value: ['b', 'a', 'c'], expected one of: \
             ['object'], received: \"array\"",
        ),
        (
            "join(',', Backups[].Days)",
            "In function join(), invalid type for value: 7, expected one of: ['array-string'], \
             received: \"int\"",
        ),
        (
            "sort_by(Backups, &Tags[0][0])",
            "In function sort_by(), invalid type for value: None, expected one of: ['string'], \
             received: \"null\"",
        ),
    ] {
        let query = Query::new(expression).unwrap();
        assert_eq!(query.search(&response()), Err(Failure::other(message)));
    }
    assert_results(&[("Missing[].nope(@)", "null")]);
}

#[test]
fn values_that_only_python_can_represent_are_unsupported() {
    for expression in [
        "`18446744073709551616`",
        "`[18446744073709551617]`",
        "ceil(`1e30`)",
        "to_number('inf')",
    ] {
        assert_unsupported(expression, "64 bits");
    }
    for expression in ["`NaN`", "`[1e999]`", r#"`"\ud800"`"#] {
        assert_unsupported(expression, "literals");
    }
    assert_unsupported("to_string(&Hsm)", "expression references");
}

#[test]
fn long_queries_and_large_responses_work() {
    let wanted: Vec<_> = (0..500)
        .map(|number| format!("Id == 'backup-{number}'"))
        .collect();
    assert_results(&[(
        &format!("Backups[?{} || Id == 'a'].Days", wanted.join(" || ")),
        "[90]",
    )]);

    let backups: Value = (0..20_000)
        .map(|number| json!({ "Id": format!("backup-{number}"), "Days": number }))
        .collect();
    let query =
        Query::new("reverse(sort_by([?Days > `0`], &Days))[].{Name: Id, Days: Days} | [0].Name")
            .unwrap();
    assert_eq!(query.search(&backups), Ok("backup-19999".into()));
}

#[test]
fn nesting_is_limited() {
    for (open, close) in [
        ("(", ")"),
        ("[", "]"),
        ("{a:", "}"),
        ("!", ""),
        ("to_array(", ")"),
        ("", "[*]"),
    ] {
        let nested = |levels| format!("{}@{}", open.repeat(levels), close.repeat(levels));
        assert!(
            Query::new(&nested(DEPTH_MAX - 2))
                .unwrap()
                .search(&json!([1]))
                .is_ok(),
            "{open}@{close}"
        );
        assert_unsupported(&nested(2_000), "levels deep");
    }
    assert_unsupported(&["[@]"; 2_000].join("|"), "levels deep");
    let operators = (0..100).fold("@".to_owned(), |inner, _| format!("({inner}==@&&@||@|@)"));
    assert_unsupported(&operators, "levels deep");
}

#[test]
fn size_is_limited() {
    assert_unsupported(&"a".repeat(LENGTH_MAX + 1), "32768 bytes");
    for step in [
        "[@, @]",
        "[@, @][]",
        "to_string([@])",
        "join(to_string(@), ['', '', ''])",
    ] {
        assert_unsupported(&[step; 60].join("|"), "this much data");
    }
    let zeros = format!("`[{}]`", ["0"; 100].join(","));
    let loops = (0..6).fold("@".to_owned(), |inner, _| {
        format!("{zeros}[?{inner} == 'never']")
    });
    assert_unsupported(&loops, "this much data");
}

#[test]
fn omitted_field_is_detected_through_any_expression() {
    let omitted = [vec!["A", "B", "X"]];
    let check = |expression: &str| Query::new(expression).unwrap().check_fields(&omitted);
    for expression in [
        "A[0].B[].X.Y",
        "*[].*.X",
        "A[?B.X > `1`]",
        "A[?!(B.X)] | length(@)",
        "A.B.{x: X}",
        "{a: {b: A}}.a.b.B.X",
        "[A][0].B.[Y, X]",
        "(Z || A).B.X",
        "sort_by(A, &B.X)",
        "max_by(A, &Y).B.X",
        "map(&B, A)[].X",
        "values(A)[].X",
    ] {
        let expected = Failure::NotSimulated("the X field that this --query reads".to_owned());
        assert_eq!(check(expression), Err(expected), "{expression}");
    }
    for expression in [
        "@",
        "X",
        "A.X",
        "A.B.*",
        "A.B.Y.X",
        "A.B.{X: Y}.X",
        "{a: A}.b.B.X",
        "A.B[?Y == 'X']",
    ] {
        assert_eq!(check(expression), Ok(()), "{expression}");
    }
    let doubling = ["{a: @, b: @}"; 60].join("|");
    assert_eq!(check(&doubling), Err(Error::too_much_data().into()));
}
