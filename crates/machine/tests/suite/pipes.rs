//! Tests for pipe timing and output buffering. Results that don't depend on a race are also
//! compared with real Bash, in `real_shell/scripting.txt`.

use super::helpers::{BASH_5, assert_prints_ok, assert_runs_with_warning, last_output};
use crate::terminal::Terminal;

const RACE: &str = "timing determines";

#[test]
fn a_race_that_could_change_the_result_shows_a_warning() {
    for command in [
        "{ echo a; echo $(echo b); touch x; } | grep -q a",
        "{ seq 1; echo b; touch x; } | grep -q 1",
        "{ sleep 1; echo a; echo b; touch x; } | read x",
        "(echo a; x=$(seq 2); echo b; touch x) | cat | grep -q a",
        "(seq 20000; echo z; touch x) | grep -q 1",
        "seq 20000 | tee log | sleep 1",
        "seq 5 | while read x; do echo $x >> f; echo $x; done | grep -q 1",
        "while :; do printf '%99s\\n' a; done | grep a | grep -q a",
        "set -o pipefail; seq 17000 > f; cat f | grep -q 1",
        "set -o pipefail; for i in 1 2; do seq 5000 | grep -q 1; sleep 1; done",
        "for i in $(seq 5); do echo $i; x=$(touch $i) true; done | grep -q 1",
        "seq 5000 | tee log | grep -q 1",
        "seq 5000 | tee >(grep -q 1) > log",
        "set -o pipefail; seq 5000 | grep -q 1",
        "set -o pipefail; seq 5000 > f; sort f | grep -q 1",
    ] {
        assert_runs_with_warning(BASH_5, &format!("{command}; echo ok"), RACE);
    }
    assert_runs_with_warning(BASH_5, "seq 3 | true; : $PIPESTATUS; echo ok", "PIPESTATUS");
}

#[test]
fn a_harmless_race_shows_no_warning() {
    for command in [
        "seq 5000 | grep -q 1",
        "f() { seq 5000; }; f | grep -q 1",
        "timeout 5 seq 5000 | grep -q 1",
        "for i in $(seq 5); do echo $i; done | grep -q 1",
        "seq 5 | while IFS= read -r x; do echo $x; done | grep -q 1",
        "bash -c 'echo 1; echo 2; echo 3' | grep -q 1",
        "set -E; trap 'touch x' ERR; yes | grep -q y",
        "seq 5 | while read x; do y=$((x)); case $y in *) echo $y;; esac; done | grep -q 1",
        "sudo seq 5000 | cat | grep -q 1",
        "set -o pipefail; echo a | true",
    ] {
        assert_prints_ok(BASH_5, &format!("{command} && echo ok"));
    }
}

#[test]
fn a_long_loop_into_a_closed_pipe_stops_with_a_warning() {
    for writer in ["while :", "for i in {1..400}"] {
        let script = format!("{writer}; do echo ok; done | head -1");
        assert_runs_with_warning(BASH_5, &script, RACE);
    }
}

#[test]
fn a_nested_writer_does_not_keep_its_reader_from_running() {
    let body = r#"while :; do printf "ok\n%999s"; : > x; done"#;
    for writer in [format!("({body})"), format!("bash -c '{body}'")] {
        assert_runs_with_warning(BASH_5, &format!("{writer} | head -1"), RACE);
    }
}

#[test]
fn a_busy_reader_does_not_keep_its_writer_from_running() {
    assert_prints_ok(
        BASH_5,
        "(seq 999; touch x) | until [ -e x ]; do :; done; echo ok",
    );
}

#[test]
fn awk_holds_its_output_until_fflush() {
    for (program, expected) in [("{print}", "0\n"), ("{print; fflush(); print}", "1\n")] {
        let line = format!("{{ echo a; sleep 1; wc -l < f >&2; }} | awk '{program}' > f");
        assert_eq!(last_output(&mut Terminal::new(BASH_5), &[&line]), expected);
    }
}

#[test]
fn ctrl_c_discards_buffered_output_and_says_so() {
    let mut terminal = Terminal::new(BASH_5);
    terminal.play(&["grep a > f", "a", "^C", "wc -c f"]);
    assert!(terminal.screen.contains("\n0 f\n"), "{}", terminal.screen);
    assert!(
        terminal
            .notices
            .concat()
            .contains("discarded buffered output")
    );
}

#[test]
fn timeout_discards_buffered_output_and_says_so() {
    let line = "timeout 1 bash -c '{ echo a; sleep 9; } | grep a > f'; cat f; echo ok";
    assert_runs_with_warning(BASH_5, line, "discarded buffered output");
}

#[test]
fn ctrl_c_stops_a_blocked_writer() {
    for writer in ["yes", "printf %999s {1..99}", "declare -p big"] {
        let line = format!("big=$(seq 20000); {writer} | su; echo more");
        assert_eq!(
            last_output(&mut Terminal::new(BASH_5), &[&line, "^C", "echo $?"]),
            "130\n"
        );
    }
}

#[test]
fn buffering_does_not_split_a_character() {
    let output = last_output(&mut Terminal::new(BASH_5), &["yes €€ | head -3000 | cat"]);
    assert_eq!(output, "€€\n".repeat(3000));
}

/// Earlier releases recorded no ticks for these commands, and a replay can add only a few.
#[test]
fn common_pipelines_finish_without_yielding() {
    for line in [
        "yes | grep y | head -1",
        "tr -dc 0-9 < /dev/urandom | head -c 9",
        "cat /dev/urandom | tr -dc 0-9 | head -c 9",
        "printf %999s {1..900} | cat | cat | wc -c",
        "(for i in {1..100}; do echo $i; done) | sort",
    ] {
        let mut terminal = Terminal::new(BASH_5);
        terminal.enter(line);
        assert!(terminal.prompt().is_some(), "{line}");
    }
}

#[test]
fn a_signal_that_might_belong_to_a_child_shows_a_warning() {
    for command in ["missing", "cat < missing"] {
        let line = format!("(sleep 1; {command}) 2>&1 | true; echo ok");
        assert_runs_with_warning(BASH_5, &line, "a closed pipe");
    }
}
