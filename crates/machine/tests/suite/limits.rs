//! Tests that oversized input gets a notice instead of hanging or crashing the shell.

use super::helpers::{BASH_4, BASH_5, last_output};
use crate::terminal::Terminal;

fn nest(open: &str, close: &str, depth: usize) -> String {
    format!("{}0{}", open.repeat(depth), close.repeat(depth))
}

#[track_caller]
fn assert_notice(script: &str, expected: &str) {
    let mut terminal = Terminal::new(BASH_4);
    terminal.play(&script.lines().collect::<Vec<_>>());
    assert!(
        terminal
            .notices
            .iter()
            .any(|notice| notice.contains(expected)),
        "{script}: {:?}",
        terminal.notices
    );
    assert_eq!(last_output(&mut terminal, &["echo ready"]), "ready\n");
}

#[test]
fn deeply_nested_expansions_get_a_notice() {
    for script in [
        format!("echo {}", nest("\"${x:-", "}\"", 21)),
        format!(
            "r='a[{}]'; echo ${{!r}}",
            nest("${x:-", "}", 30).replace('0', "${!r}")
        ),
        format!("cat <<E\n{}\nE", nest("$[", "]", 1_000)),
    ] {
        assert_notice(&script, "expansions nested this deeply");
    }
}

#[test]
fn unclosed_expansions_get_a_notice() {
    for opening in ["${x:-", "${a[", "$(", "$[", "\"${x/"] {
        for prefix in ["", "${ '", "$(( '", "` '"] {
            let body = format!("{prefix}{}'", opening.repeat(25));
            assert_notice(
                &format!("cat <<E\n{body}\nE"),
                "an unclosed quote or a malformed expansion",
            );
        }
    }
}

#[test]
fn malformed_subscripts_are_parsed_without_backtracking() {
    let mut terminal = Terminal::new(BASH_4);
    let line = format!("false && a[\"${{ '{}'}}\"]=1; echo $?", "${x:-".repeat(25));
    assert_eq!(last_output(&mut terminal, &[&line]), "1\n");
}

#[test]
fn too_many_braces_get_a_notice() {
    assert_notice(
        &format!("echo {}", "{1..1}".repeat(101)),
        "this many braces",
    );
}

#[test]
fn deeply_nested_commands_get_a_notice() {
    for script in [
        nest("case a in a) ", "; esac", 81),
        nest("for i do ", "; done", 81),
        nest("f() { ", "; }", 81),
        nest("a=($(", "))", 41),
        nest("cat <(", ")", 41),
        format!("[[ {} ]]", nest("( ", " )", 81)),
        format!("[[ a =~ {} ]]", nest("(a", "", 81)),
        nest("(: ')'; ", ")", 100),
        nest("$(: ')' ", ")", 400),
        nest("$[", "]", 1_000),
    ] {
        assert_notice(&script, "commands or expansions nested this deeply");
    }
}

#[test]
fn deeply_nested_arithmetic_subscripts_get_a_notice() {
    for close in ["]", ""] {
        assert_notice(
            &format!("let '{}'", nest("a[", close, 5)),
            "more than 4 levels of subscripts",
        );
    }
}

#[test]
fn arithmetic_limit_counts_operators_in_variables() {
    let line = format!("r='{}r'; echo $((r))", "~".repeat(150));
    assert_notice(&line, "this many operators");
}

#[test]
fn documented_nesting_depths_work() {
    for (line, expected) in [
        (format!("echo {}", nest("${x:-", "}", 40)), "0\n"),
        (nest("{ ", "; }", 80).replace('0', "echo ok"), "ok\n"),
        (format!("[[ {} ]]; echo $?", nest("a && ", "", 500)), "0\n"),
        (format!("echo {} | wc -w", nest("{a,", "}", 40)), "41\n"),
        (
            format!(
                "a=({{1..30}}); b[{}]=x; echo ${{!b[@]}}",
                nest("${a[", "]}", 15)
            ),
            "15\n",
        ),
        (format!("echo {} | wc -c", "{1..1}".repeat(100)), "101\n"),
        (
            format!("a=(1 2 3 4); echo $(({} + a[0]))", nest("a[", "]", 4)),
            "5\n",
        ),
    ] {
        let mut terminal = Terminal::new(BASH_4);
        assert_eq!(
            last_output(&mut terminal, &[&line]),
            expected,
            "{:?}",
            terminal.notices
        );
    }
}

#[test]
fn nested_substitutions_are_parsed_without_exponential_backtracking() {
    for command in [
        nest("((: $( ", ") ) )", 19),
        nest("a=($(", "))", 40),
        nest("a[$(", ")]=1", 26),
        nest("for (($(", ");;)); do :; done", 39),
    ] {
        let mut terminal = Terminal::new(BASH_5);
        let line = format!("echo ok || {command}");
        assert_eq!(last_output(&mut terminal, &[&line]), "ok\n", "{line}");
    }
}

#[test]
fn complex_patterns_get_a_notice() {
    let pattern = nest("@(", "", 30);
    assert_notice(&format!("p='{pattern}'; [[ a == $p ]]"), "this many groups");
}

#[test]
fn overflowing_numbers_get_a_notice() {
    for line in [
        "echo {1..N}",
        "echo {-N..1}",
        "echo {1..3..N}",
        "echo N>file",
    ] {
        assert_notice(&line.replace('N', &"9".repeat(25)), "this large");
    }
}

#[test]
fn diff_merges_changes_that_span_too_many_lines() {
    let mut terminal = Terminal::new(BASH_4);
    terminal.play(&["echo 1 > first; echo 2 > second; seq 6000 > long"]);
    assert_eq!(
        last_output(&mut terminal, &["diff first long | head -1"]),
        "1a2,6000\n"
    );
    assert!(terminal.notices.is_empty());

    assert_eq!(
        last_output(&mut terminal, &["diff second long | head -1"]),
        "1c1,6000\n"
    );
    assert!(terminal.notices[0].contains("more than 5000 lines"));
}

#[test]
fn awk_explains_its_size_limits() {
    assert_notice("awk 'BEGIN { NF = 1e9 }'", "size and time limits for awk");
}
