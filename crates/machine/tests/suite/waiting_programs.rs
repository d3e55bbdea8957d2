//! Tests for programs that read keyboard input or run until interrupted, including how they
//! handle a reload and Ctrl-C.

use crate::{
    helpers::{BASH_4, last_output},
    terminal::Terminal,
};

const PROMPT: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";

/// Enters `lines` and returns the screen without its first line. If `reload` is set, the machine
/// is saved and reloaded before each line.
fn screen_after(lines: &[&str], reload: bool) -> String {
    let mut terminal = Terminal::new(BASH_4);
    for line in lines {
        if reload {
            terminal.save_and_reload();
        }
        terminal.play(&[line]);
    }
    terminal.screen.split_once('\n').unwrap().1.to_owned()
}

#[test]
fn programs_read_the_keyboard_across_reloads() {
    for (command, expected) in [
        (
            "cat -n",
            "b 2\n     1\tb 2\nb 2\n     2\tb 2\na 1\n     3\ta 1\n",
        ),
        ("head -n 2", "b 2\nb 2\nb 2\nb 2\n"),
        ("tail -n 1", "b 2\nb 2\na 1\na 1\n"),
        ("wc", "b 2\nb 2\na 1\n      3       6      12\n"),
        ("sort -k 2 -u", "b 2\nb 2\na 1\na 1\nb 2\n"),
        ("uniq -c", "b 2\nb 2\na 1\n      2 b 2\n      1 a 1\n"),
        ("cut -d ' ' -f 2", "b 2\n2\nb 2\n2\na 1\n1\n"),
        ("tr ab x", "b 2\nx 2\nb 2\nx 2\na 1\nx 1\n"),
        ("tee f", "b 2\nb 2\nb 2\nb 2\na 1\na 1\n"),
        ("tac", "b 2\nb 2\na 1\na 1\nb 2\nb 2\n"),
        (
            "nl",
            "b 2\n     1\tb 2\nb 2\n     2\tb 2\na 1\n     3\ta 1\n",
        ),
        ("rev", "b 2\n2 b\nb 2\n2 b\na 1\n1 a\n"),
        ("base64", "b 2\nb 2\na 1\nYiAyCmIgMgphIDEK\n"),
        (
            "md5sum",
            "b 2\nb 2\na 1\n155cca37b1bc303865b1eb38ee67708b  -\n",
        ),
        ("xxd -p", "b 2\nb 2\na 1\n6220320a6220320a6120310a\n"),
        (
            "od -An -c",
            "b 2\nb 2\na 1\n   b       2  \\n   b       2  \\n   a       1  \\n\n",
        ),
        (
            "diff - /dev/null",
            "b 2\nb 2\na 1\n1,3d0\n< b 2\n< b 2\n< a 1\n",
        ),
        ("cmp - /dev/null", "b 2\nb 2\na 1\ncmp: EOF on /dev/null\n"),
    ] {
        let input: &[&str] = if command == "head -n 2" {
            &["b 2", "b 2"]
        } else {
            &["b 2", "b 2", "a 1", "^D"]
        };
        let lines = [&[command], input].concat();
        let screen = screen_after(&lines, false);
        assert_eq!(
            screen.replace(PROMPT, "").replace('\u{4}', ""),
            expected,
            "{command}"
        );
        assert_eq!(screen_after(&lines, true), screen, "{command}");
    }
}

#[test]
fn less_and_more_page_through_a_file() {
    let numbers = |range: std::ops::RangeInclusive<u32>| {
        range
            .map(|number| format!("{number}\n"))
            .collect::<String>()
    };

    let less = [
        "seq 60 > f",
        "less f",
        "",
        " ",
        "b",
        "/5.",
        "n",
        "/x",
        "G",
        "g",
        "q",
    ];
    let expected = [
        format!("{PROMPT}less f\n{}f\n", numbers(1..=23)),
        format!("24\n: \n{}:b\n", numbers(25..=47)),
        format!("{}:/5.\n", numbers(2..=24)),
    ]
    .concat();
    let screen = screen_after(&less, false);
    assert!(screen.starts_with(&expected), "{screen}");
    assert!(
        screen.ends_with(&format!("{}:q\n{PROMPT}", numbers(1..=23))),
        "{screen}"
    );
    assert_eq!(screen_after(&less, true), screen);

    let more = ["seq 50 > f", "more f", " ", " "];
    let expected = format!(
        "{PROMPT}more f\n{}--More--(42%) \n{}--More--(91%) \n{}{PROMPT}",
        numbers(1..=23),
        numbers(24..=46),
        numbers(47..=50)
    );
    assert_eq!(screen_after(&more, true), expected);
}

#[test]
fn ctrl_c_stops_a_program_that_is_waiting_for_its_child() {
    for (command, status) in [
        ("find s s -exec bash s ';'", "130\n"),
        ("seq 2 | xargs -n1 bash s", "130\n"),
        ("watch bash s", "0\n"),
    ] {
        let mut terminal = Terminal::new(BASH_4);
        terminal.play(&[r#"echo "trap 'exit 0' INT; sleep 60" > s"#]);
        terminal.enter(command);
        assert_eq!(
            last_output(&mut terminal, &["^C", "echo $?"]),
            status,
            "{command}"
        );
    }
}

#[test]
fn ctrl_c_is_remembered_while_a_child_cleans_up() {
    let command = "(trap 'read x' EXIT; cat); echo continued";
    assert_eq!(
        screen_after(&[command, "^C", "a"], true),
        format!("^C\na\n{PROMPT}")
    );
}

#[test]
fn ctrl_c_in_a_nested_shell_does_not_interrupt_the_outer_one() {
    let screen = screen_after(&["bash; echo status=$?", "cat", "^C", "exit"], true);
    assert!(screen.contains("status=130\n"), "{screen}");
}

#[test]
fn a_second_ctrl_c_stops_a_loop_around_watch() {
    for command in ["watch date", "watch sleep 60", "sudo watch date | cat"] {
        let mut terminal = Terminal::new(BASH_4);
        terminal.enter(&format!("while :; do {command}; done"));
        terminal.interrupt();
        terminal.save_and_reload();
        assert_eq!(
            last_output(&mut terminal, &["^C", "echo $?"]),
            "130\n",
            "{command}"
        );
    }
}

#[test]
fn quitting_watch_outside_a_loop_does_not_affect_the_next_ctrl_c() {
    let mut terminal = Terminal::new(BASH_4);
    terminal.enter("watch date; (trap 'echo t; exit' INT; cat)");
    terminal.interrupt();
    assert_eq!(last_output(&mut terminal, &["^C"]), "t\n");
}
