//! Helpers that run commands on the client instance and capture their output.

use dojo_lab::Start;
use dojo_machine::Flavour;
use dojo_world::Preset;

pub(crate) use crate::support::BASH_PROMPT as PROMPT;
use crate::support::Terminal;

/// Runs `line` on a new Linux instance and returns its output, without the echo or the next prompt.
pub(super) fn bash(line: &str) -> String {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&[line]);
    let screen = terminal
        .screen
        .strip_prefix(&format!("{PROMPT}{line}\n"))
        .unwrap()
        .to_owned();
    screen.strip_suffix(PROMPT).unwrap_or(&screen).to_owned()
}

pub(super) fn windows_terminal() -> Terminal {
    Terminal::new(Start::sandbox(Preset::Activation, Flavour::Windows, 1))
}

/// Runs `line` on a new Windows instance and returns its output, without the echo, the next prompt,
/// or the blank line before that prompt.
pub(super) fn cmd(line: &str) -> String {
    let mut terminal = windows_terminal();
    terminal.play(&[line]);
    let prompt = r"C:\Program Files\Amazon\CloudHSM>";
    let screen = terminal
        .screen
        .strip_prefix(&format!("{prompt}{line}\n"))
        .unwrap()
        .to_owned();
    screen
        .strip_suffix(&format!("\n{prompt}"))
        .unwrap_or(&screen)
        .to_owned()
}

/// Enters `lines` in order and returns the last one's output, up to the next prompt.
pub(super) fn last_output(terminal: &mut Terminal, lines: &[&str]) -> String {
    let (last, setup) = lines.split_last().unwrap();
    terminal.play(setup);
    terminal.screen.clear();
    terminal.play(&[last]);

    let screen = &terminal.screen;
    let output = screen.strip_prefix(&format!("{last}\n")).unwrap_or(screen);
    output
        .strip_suffix(&terminal.prompt())
        .unwrap_or(output)
        .to_owned()
}
