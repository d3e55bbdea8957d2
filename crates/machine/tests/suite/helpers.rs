//! Helpers that run commands in a new terminal and check their output.

use dojo_base::{clock::Era, console::Effect};

use crate::terminal::Terminal;

pub(crate) const BASH_4: Era = Era::Y2023;
pub(crate) const BASH_5: Era = Era::Y2026;

/// The maximum number of ticks to wait for a command to finish.
const MAX_TICKS: usize = 200;

/// Enters `line` and returns its output. Notices about unsupported features appear in brackets.
pub(crate) fn run_line(terminal: &mut Terminal, line: &str) -> String {
    let mut output = String::new();
    let mut next = Some(terminal.enter(line));
    for _ in 0..=MAX_TICKS {
        let Some(effects) = next else {
            return output;
        };
        for effect in effects {
            match effect {
                Effect::Print(text) => output += &text.plain(),
                Effect::NotSimulated(text) => output += &format!("[{text}]\n"),
                _ => {}
            }
        }
        next = terminal.wake();
    }
    panic!("{line} timed out");
}

/// Enters `lines` in order and returns the last one's output, up to the next prompt.
pub(crate) fn last_output(terminal: &mut Terminal, lines: &[&str]) -> String {
    let (last, setup) = lines.split_last().unwrap();
    terminal.play(setup);
    terminal.screen.clear();
    terminal.play(&[last]);

    let screen = &terminal.screen;
    let output = screen.strip_prefix(&format!("{last}\n")).unwrap_or(screen);
    output
        .strip_suffix(&terminal.prompt().unwrap_or_default())
        .unwrap_or(output)
        .to_owned()
}

/// Types `script` line by line. Returns the last line's output and all of the notices.
pub(crate) fn type_script(era: Era, script: &str) -> (String, String) {
    let mut terminal = Terminal::new(era);
    let output = last_output(&mut terminal, &script.split('\n').collect::<Vec<_>>());
    (output, terminal.notices.join("\n"))
}

#[track_caller]
pub(crate) fn assert_prints_ok(era: Era, script: &str) {
    let expected = ("ok\n".to_owned(), String::new());
    assert_eq!(type_script(era, script), expected, "{script}");
}

#[track_caller]
pub(crate) fn assert_notice(era: Era, script: &str, expected: &str) {
    let (output, notices) = type_script(era, script);
    assert!(notices.contains(expected), "{script}: {notices}");
    assert!(!output.contains("ok\n"), "{script}: {output}");
}

#[track_caller]
pub(crate) fn assert_runs_with_warning(era: Era, script: &str, expected: &str) {
    let (output, notices) = type_script(era, script);
    assert_eq!(notices.matches(expected).count(), 1, "{script}: {notices}");
    assert_eq!(output, "ok\n", "{script}");
}
