//! Helpers that run commands on the client instance and capture their output.

use hsm_dojo::{
    host::{Flavour, Preset},
    lab::Start,
};

pub use crate::support::BASH_PROMPT as PROMPT;
use crate::support::Terminal;

pub const BASH_4: Preset = Preset::Single;
pub const BASH_5: Preset = Preset::ActiveCluster;

/// Runs `line` on a new Linux instance and returns its output, without the echo or the next prompt.
pub fn bash(line: &str) -> String {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&[line]);
    let screen = terminal
        .screen
        .strip_prefix(&format!("{PROMPT}{line}\n"))
        .unwrap()
        .to_owned();
    screen.strip_suffix(PROMPT).unwrap_or(&screen).to_owned()
}

pub fn windows_terminal() -> Terminal {
    Terminal::new(Start::sandbox(Preset::Activation, Flavour::Windows, 1))
}

/// Runs `line` on a new Windows instance and returns its output, without the echo, the next prompt,
/// or the blank line before that prompt.
pub fn cmd(line: &str) -> String {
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
pub fn last_output(terminal: &mut Terminal, lines: &[&str]) -> String {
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

/// Types `script` line by line. Returns the last line's output and all of the notices.
pub fn type_script(preset: Preset, script: &str) -> (String, String) {
    let mut terminal = Terminal::sandbox(preset);
    let output = last_output(&mut terminal, &script.split('\n').collect::<Vec<_>>());
    (output, terminal.notices.join("\n"))
}

#[track_caller]
pub fn assert_prints_ok(preset: Preset, script: &str) {
    let expected = ("ok\n".to_owned(), String::new());
    assert_eq!(type_script(preset, script), expected, "{script}");
}

#[track_caller]
pub fn assert_notice(preset: Preset, script: &str, expected: &str) {
    let (output, notices) = type_script(preset, script);
    assert!(notices.contains(expected), "{script}: {notices}");
    assert!(!output.contains("ok\n"), "{script}: {output}");
}

#[track_caller]
pub fn assert_runs_with_warning(preset: Preset, script: &str, expected: &str) {
    let (output, notices) = type_script(preset, script);
    assert_eq!(notices.matches(expected).count(), 1, "{script}: {notices}");
    assert_eq!(output, "ok\n", "{script}");
}
