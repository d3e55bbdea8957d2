//! Pastes and recalls commands on a pseudoterminal. The order of the output is what Bash 5.2.15
//! produces for the same keys, except where a test says otherwise.

use crate::support::{executable, pty::PtyTerminal};

const UP: &str = "\x1b[A";

fn paste(text: &str) -> String {
    format!("\x1b[200~{text}\x1b[201~\r")
}

/// Sends each of `steps`' keys to a Bash 5.2 shell and waits for its text. Returns all the output.
fn run(steps: &[(&str, &str)]) -> String {
    let mut terminal = PtyTerminal::new(executable(), &["--preset", "empty-account"]);
    let mut output = terminal.session.exp_string("$ ").unwrap();
    for (keys, text) in steps.iter().chain(&[("echo $((6 * 7))\r", "42\r\n")]) {
        terminal.session.send(keys).unwrap();
        terminal.session.flush().unwrap();
        output += &(terminal.session.exp_string(text).unwrap() + text);
    }
    output
}

#[test]
fn a_pasted_line_never_answers_a_prompt() {
    let output = run(&[
        (&paste("read -rp \"$?? \" x\necho got=$x"), "0? "),
        ("typed\r", "got=typed\r\n"),
    ]);
    assert!(output.contains("1 line is waiting"), "{output}");
}

#[test]
fn a_pasted_line_waits_for_a_nested_shell_to_exit() {
    run(&[
        (&paste("place=outer\nbash\necho in=$place"), "waiting"),
        (&paste("place=inner\necho in=$place"), "in=inner\r\n"),
        ("exit\r", "in=outer\r\n"),
    ]);
}

#[test]
fn the_rest_of_a_paste_is_lost_when_its_shell_exits() {
    let output = run(&[
        ("bash\r", "\r\n"),
        (&paste("exit\necho ran=$((0 + 1))"), "The shell exited"),
    ]);
    assert!(!output.contains("ran=1"), "{output}");
}

/// Bash would run the line.
#[test]
fn ctrl_c_discards_the_rest_of_a_paste() {
    let output = run(&[
        (&paste("read -rp \"$?? \"\necho ran=$((0 + 1))"), "0? "),
        ("\x03", "Discarded 1 pasted line"),
    ]);
    assert!(!output.contains("ran=1"), "{output}");
}

#[test]
fn the_up_arrow_recalls_one_whole_command() {
    let again = format!("{UP}\r");
    run(&[
        ("echo first=$((++n)) \\\r  second\r", "first=1 second\r\n"),
        (&again, "first=2 second\r\n"),
        (
            &paste("m=0\nfor i in a\ndo echo $i$((++m))\ndone"),
            "a1\r\n",
        ),
        (&again, "a2\r\n"),
    ]);
}
