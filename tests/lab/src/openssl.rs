//! Captures the emulated OpenSSL's output without the parts that vary between runs.

use crate::{BASH_PROMPT, Terminal};

/// The thread ID at the start of each error message from the emulated OpenSSL library.
const THREAD_ID: &str = "140271926343568";

/// Enters `lines` and returns a transcript, with the prompt shortened to `$ `, the thread ID
/// replaced with `<tid>`, and each row of progress dots shortened to `...`.
///
/// Panics if the simulator has shown a notice, such as one about an unsupported option.
pub fn transcript(terminal: &mut Terminal, lines: &[&str]) -> String {
    terminal.screen = BASH_PROMPT.to_owned();
    terminal.play(lines);

    let shorten_dots = |line: &str| {
        let rest = line.trim_start_matches('.');
        if rest.starts_with('+') {
            format!("...{rest}\n")
        } else {
            format!("{line}\n")
        }
    };
    let screen: String = terminal.screen.lines().map(shorten_dots).collect();
    assert!(
        terminal.notices.is_empty(),
        "{screen}{:?}",
        terminal.notices
    );
    screen
        .replace(THREAD_ID, "<tid>")
        .replace(BASH_PROMPT, "$ ")
        .trim_end_matches("$ \n")
        .to_owned()
}

pub fn exit_status(terminal: &mut Terminal) -> String {
    transcript(terminal, &["echo $?"])
        .replace("$ echo $?\n", "")
        .trim()
        .to_owned()
}
