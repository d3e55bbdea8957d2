//! Checks the differences between jq 1.5 on Amazon Linux 2 and jq 1.7.1 on Amazon Linux 2023.

use dojo_base::{SIMULATOR, clock::Era};

use crate::{
    helpers::{assert_runs_with_warning, run_line},
    terminal::Terminal,
};

const JQ_1_5: Era = Era::Y2023;
const JQ_1_7: Era = Era::Y2026;

fn run(era: Era, line: &str) -> String {
    run_line(&mut Terminal::new(era), line)
}

#[test]
fn amazon_linux_2023_reports_its_version() {
    assert_eq!(run(JQ_1_7, "jq --version"), "jq-1.7.1\n");
}

#[test]
fn newer_features_work_only_in_1_7() {
    for (filter, expected) in [
        ("0 - 3 | abs", "3"),
        ("{a: 1, b: 2} | pick(.b)", r#"{"b":2}"#),
        ("[isempty(empty), isempty(1)]", "[true,false]"),
        ("[2 | IN(1, 2), IN(3)]", "[true,false]"),
        ("[{a: 1}] | INDEX(.a)", r#"{"1":{"a":1}}"#),
        ("[3.5, 3.2, -3.5 | ceil, round]", "[4,4,4,3,-3,-4]"),
        (
            "[1, {a: 3}] | walk((numbers | . + 1) // .)",
            r#"[2,{"a":4}]"#,
        ),
        ("1 | if . then 2 end", "2"),
        (r#"[1, null, true] | join("-")"#, r#""1--true""#),
    ] {
        let line = format!("jq -nc '{filter}'");
        assert_eq!(run(JQ_1_7, &line), format!("{expected}\n"));
        assert!(run(JQ_1_5, &line).starts_with("jq: error"), "{filter}");
    }
}

#[test]
fn missing_features_get_a_notice() {
    for filter in [
        ".50",
        r#""ab" | test("a(?=b)")"#,
        "$__loc__",
        "if false then fabs else 1 end",
        ". as [$a] ?// $a | $a",
        r#"import "keys" as keys; keys::labels"#,
        r#"include "keys"; ."#,
    ] {
        let output = run(JQ_1_7, &format!("jq -n '{filter}'"));
        assert!(output.contains("simulate"), "{filter}: {output}");
    }
}

#[test]
fn shared_features_follow_1_7() {
    for (line, expected) in [
        ("jq -nc '[nth(3; 1, 2)]'", "[]\n"),
        (
            "jq -n 'reduce range(12) as $i (1; {a: .}) | walk(.) | .. | numbers'",
            "1\n",
        ),
        ("jq -nc '[range(0, 1; 2, 3)]'", "[0,1,0,1,2,1,1,2]\n"),
        (r#"jq -nr '"xy" | sub("x"; "1", "2")'"#, "1y\n2y\n"),
        ("echo x | jq . 2> /dev/null; echo $?", "5\n"),
        ("jq -n 'error(null)' 2> /dev/null; echo $?", "5\n"),
    ] {
        assert_eq!(run(JQ_1_7, line), expected, "{line}");
    }
}

#[test]
fn numbers_that_1_7_would_preserve_get_a_notice() {
    for (line, has_notice) in [
        ("echo 1.0 | jq .", true),
        ("echo [13911860366432393] | jq .", true),
        ("jq -n 1e2", true),
        ("jq -n '(1)+1'", false),
        ("jq -n --argjson a 1.50 '$a'", true),
        (
            r#"echo '{"a": "\" 1.0", "b": [-1, 0.5]}' | jq '.b[1]'"#,
            false,
        ),
    ] {
        assert_eq!(run(JQ_1_7, line).contains("simulate"), has_notice, "{line}");
        assert!(!run(JQ_1_5, line).contains("simulate"), "{line}");
    }
}

#[test]
fn edge_cases_follow_each_version() {
    for (filter, old, new) in [
        (r#""(a b)" | @uri"#, "(a%20b)", "%28a%20b%29"),
        (r#""a" * 0"#, "null", ""),
        ("try (1 / 0) catch 2", "jq: error: Division by zero?", "2"),
        (
            "try {(0): 1} catch 2",
            &format!(
                "[{SIMULATOR} doesn't simulate an object key that isn't a string in jq. Nothing \
                 was run.]"
            ),
            "jq: error: Cannot use number",
        ),
    ] {
        for (version, expected) in [(JQ_1_5, old), (JQ_1_7, new)] {
            let output = run(version, &format!("jq -nr '{filter}'"));
            let is_error = expected.starts_with("jq:") && output.starts_with(expected);
            assert!(
                is_error || output.trim_end() == expected,
                "{filter}: {output}"
            );
        }
    }

    let line = r#"jq -nr '"1a" | gsub("[0-9]*(?<x>[a-z]*)"; "Z\(.x)")'"#;
    assert_eq!(run(JQ_1_7, line), "ZaZ\n");
}

#[test]
fn regular_expressions_follow_each_version() {
    for (filter, old, new) in [
        (r#""007" | gsub("^0"; "")"#, r#""7""#, r#""07""#),
        (r#""a" | capture("(?<x>b)?")"#, "{}", r#"{"x":""}"#),
    ] {
        let line = format!("jq -nc '{filter}'");
        assert_eq!(run(JQ_1_5, &line).trim_end(), old);
        assert_eq!(run(JQ_1_7, &line).trim_end(), new);
    }
}

#[test]
fn regular_expressions_that_could_differ_show_a_notice() {
    for (era, filter, cause) in [
        (
            JQ_1_7,
            r#""é" | test("\\w")"#,
            "non-ASCII text with a class",
        ),
        (JQ_1_7, r#""é" | test("É"; "i")"#, "ignoring the case"),
        (JQ_1_7, r#""a" | test("a"; "l")"#, "the l flag"),
        (JQ_1_7, r#""a" | scan("(a*|b)+")"#, "can be empty"),
        (JQ_1_7, r#""a\n" | test("$\n")"#, "text after $"),
        (JQ_1_7, r#""a\n" | test("(?m)\n^")"#, "the final newline"),
        (JQ_1_7, r#""a" | test("(a?)" * 51)"#, "more than 50 groups"),
        (JQ_1_5, r#""+" | test("[[:punct:]]")"#, "symbols such as +"),
        (JQ_1_5, r#""a – b" | gsub(" "; "_")"#, "miscounts"),
        (JQ_1_5, r#""a" | gsub("b*"; "")"#, "an empty match"),
    ] {
        let output = run(era, &format!("jq -n '{filter}'"));
        assert!(output.contains(cause), "{filter}: {output}");
    }
}

#[test]
fn the_notice_names_unsupported_regex_syntax() {
    for (pattern, cause) in [
        ("(?=a)", "lookahead"),
        (r"(a)\1", "backreferences"),
        ("a*+a", "possessive"),
        ("(?P<x>a)", "the syntax (?P"),
        ("(?iU)a", "the syntax (?iU"),
        ("(?m:x)|a$", "the m or x flag"),
        ("a(?i)b|c", "| after flags"),
        ("(?<a.b>c)", "a group name"),
        ("(?<a>b)(?<a>c)", "duplicate"),
        ("a$?", "a ? in this position"),
        ("(?:a|$)?", "just an anchor"),
        ("a{,2}", "this form of {…}"),
        ("(a){0}", "this form of {…}"),
        (r"\xe9", r"this form of \x"),
        (r"\p{L}", r"\p"),
        ("(?i)[Z-a]", "ignoring case in a set"),
        ("[[:x:]]", "an unknown class"),
    ] {
        let output = run(
            JQ_1_7,
            &format!(r#"jq -n --arg r '{pattern}' '"a" | test($r)'"#),
        );
        assert!(output.contains(cause), "{pattern}: {output}");
    }
}

#[test]
fn each_version_has_its_own_grammar() {
    for (filter, result) in [
        ("1 as $label | $label", "1"),
        ("{a: [2]} | .a.[0]", "2"),
        ("{e2: 3} | .e2", "3"),
        (r#""a" as $k | {$k: 4} | .a"#, "4"),
        ("{label: 5} | {label} | .label", "5"),
    ] {
        let line = format!("jq -n '{filter}' 2> /dev/null || echo status $?");
        assert_eq!(run(JQ_1_5, &line), "status 3\n", "{filter}");
        assert_eq!(run(JQ_1_7, &line).trim_end(), result, "{filter}");
    }
}

#[test]
fn nulls_errors_and_empty_input_follow_each_version() {
    for (line, old, new) in [
        ("jq -nc '{a: null} | [paths]'", "[]", r#"[["a"]]"#),
        (r#"jq -n '(try 1) + "a"' 2> /dev/null; echo $?"#, "0", "5"),
        ("echo '[1' | jq . 2> /dev/null; echo $?", "0", "5"),
        ("jq -n '[[1, 1, 0], [2]] | any(.[] == 1)'", "false", "true"),
        (
            r#"jq -n '{} | try .[try 1 catch "a"] catch 2'"#,
            "null",
            "2",
        ),
        ("jq -n 'try ((try .a) |= error(1)) catch 2'", "null", "2"),
        (
            "jq -n '[1] | try first(.[0, error(2)]) catch .'",
            "1\n2",
            "1",
        ),
        ("jq -nc '[1] | try path(getpath([0])) catch 2'", "2", "[0]"),
        ("jq -nc '[limit(1.5; 1, 2, 3)]'", "[1]", "[1,2]"),
        (
            "jq -nc '[1] | try (.[0:1] |= (try 2 catch [3])) catch 4'",
            "[3]",
            "4",
        ),
        ("jq -nc '[1] | try (.[0:1] |= (2, [3])) catch 4'", "4", "4"),
        ("jq -nc '[range(0; 1, 2)]'", "[0,1]", "[0,0,1]"),
        (r#"jq -nc '"aaaa" | indices("aa")'"#, "[0,2]", "[0,1,2]"),
        ("jq -n '1 / (1 - 1)' 2> /dev/null; echo $?", "3", "5"),
        ("jq -n -- 1 &> /dev/null; echo $?", "2", "0"),
        ("echo | jq -e .; echo $?", "0", "4"),
        ("echo 1 | jq &> /dev/null; echo $?", "2", "0"),
    ] {
        assert_eq!(run(JQ_1_5, line).trim_end(), old, "{line}");
        assert_eq!(run(JQ_1_7, line).trim_end(), new, "{line}");
    }
}

#[test]
fn negative_indexes_can_be_deleted_in_1_7() {
    let line = "jq -nc '[range(6)] | del(.[0], .[-2], .[-3:], .[0])'";
    assert_eq!(run(JQ_1_7, line), "[1,2]\n");
}

#[test]
fn unusual_arguments_show_a_notice() {
    for (era, filter, cause) in [
        (JQ_1_5, "[1] | del(.[-1])", "a negative index"),
        (JQ_1_5, "[1] | .[0.5]", "a fractional index"),
        (JQ_1_5, "[{a: 1}] | del(.[] | select(.a))", "this condition"),
        (JQ_1_5, "first(1, 2 | tonumber?)", "expression early"),
        (
            JQ_1_7,
            "reduce 1 as $x (0, 1; .)",
            "multiple initial values",
        ),
        (JQ_1_7, "[range(20000)] | .[.]", "cannot allocate"),
        (JQ_1_5, "{(null): 1}", "an object key"),
        (JQ_1_5, "until(try true; .)", "uses try or ?"),
        (JQ_1_7, "until(true, error(1); .)", "fails after producing"),
        (JQ_1_7, "label $x | (try break $x), 1", "expression early"),
        (JQ_1_7, ". as {(null): $x} | 1", "an object key"),
        (
            JQ_1_5,
            r#""a" | sub("a"; "b"; "", "i")"#,
            "multiple results",
        ),
        (JQ_1_7, r#"limit("1"; 2)"#, "isn't a number"),
        (JQ_1_7, "path(. as $x | $x)", "a variable or computed value"),
        (
            JQ_1_7,
            "def f: [1]; f | path(f)",
            "a variable or computed value",
        ),
        (
            JQ_1_7,
            "{a: true} | del(.a or .b)",
            "a variable or computed value",
        ),
        (
            JQ_1_7,
            "[0, 2] | path(range(0; .[1]) | 2)",
            "a variable or computed value",
        ),
        (JQ_1_5, "1 | length |= 2", "a variable or computed value"),
        (JQ_1_5, "path(.a as $x | .b)", "this condition or lookup"),
        (JQ_1_7, "path(. as [$x] | .)", "destructuring in jq's del"),
        (JQ_1_7, "[1] | path(index(1))", "indices in jq's del"),
        (JQ_1_7, "path(nth(1; .a, .b))", "such as add and nth"),
        (
            JQ_1_5,
            "path(range(0; .a) as $i | .)",
            "this condition or lookup",
        ),
        (JQ_1_5, "del([1] | any)", "this use of any or all"),
        (JQ_1_7, "path(until(true; .a))", "until in jq's del"),
    ] {
        let output = run(era, &format!("jq -n '{filter}'"));
        assert!(output.contains(cause), "{filter}: {output}");
    }
}

#[test]
fn a_notice_after_some_output_says_that_it_is_incomplete() {
    assert_eq!(
        run(JQ_1_7, "jq -n '1, (-1 | sqrt)'"),
        format!("1\n[{SIMULATOR} doesn't simulate NaN in jq. The output might be incomplete.]\n")
    );
}

#[test]
fn approximated_results_come_with_a_notice() {
    for (era, filter, cause) in [
        (JQ_1_7, r#""2.50" | tonumber"#, "numbers such as 2.50"),
        (JQ_1_7, r#""\(1.0)""#, "numbers such as 1.0"),
        (JQ_1_7, "1e-05", "numbers such as 1e-05"),
        (JQ_1_7, r#""1\u0000" | fromjson"#, "control characters"),
        (JQ_1_7, "1700000000000 | todate", "the years 1000 to 9999"),
        (JQ_1_7, "[1, 2] | .[:1] == .[1:]", "different slices"),
        (JQ_1_7, "[1, 2] | .[:1] | .[2] = 0", "fills a gap"),
        (JQ_1_7, "def format(f): 1; 2", "redefining format"),
        (JQ_1_7, "pow(2; 64) % 10", "numbers this large"),
        (JQ_1_7, ".[200000] = 1", "cannot allocate"),
        (JQ_1_7, r#""abc" * 6000000"#, "cannot allocate"),
        (JQ_1_7, "delpaths([[range(300)]])", "cannot allocate"),
        (JQ_1_7, "_flatten(1)", "internal jq functions"),
        (JQ_1_5, "0 / 0", "NaN"),
        (JQ_1_5, "[-1] | implode", "an invalid code point"),
        (JQ_1_5, r#""€a" | capture("(?<x>€)")"#, "non-ASCII text"),
    ] {
        let output = run(era, &format!("jq -n '{filter}'"));
        assert!(output.contains(cause), "{filter}: {output}");
    }
}

#[test]
fn infinity_shows_a_warning_wherever_it_comes_from() {
    for (era, arguments) in [
        (JQ_1_7, "-n '[pow(10; 400)] | unique'"),
        (JQ_1_7, "-n 'pow(10; 308) * -10'"),
        (JQ_1_7, "-n '[pow(10; 308, 308)] | add'"),
        (JQ_1_5, "-n 1e999"),
        (JQ_1_5, "-n --argjson a 1e999 '$a'"),
        (JQ_1_5, "-n --arg a 1e999 '$a | tonumber'"),
        (JQ_1_5, ". <<< '[-1e999]'"),
    ] {
        let script = format!("jq {arguments} > /dev/null && echo ok");
        assert_runs_with_warning(era, &script, "infinity");
    }
}
