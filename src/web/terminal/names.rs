//! Builds a terminal's accessible names and element IDs. Users' tests and scripts can rely on the
//! accessible names (see `docs/stable-names.md`), so don't change them.

use dojo_lab::{FIRST_TERMINAL, TerminalId};

/// Returns an accessible name such as `Terminal input` or `Terminal 2 output`.
///
/// `suffix` must be empty or start with a space.
pub(crate) fn accessible_name(terminal: TerminalId, suffix: &str) -> String {
    let number = if terminal == FIRST_TERMINAL {
        String::new()
    } else {
        format!(" {terminal}")
    };
    format!("Terminal{number}{suffix}")
}

/// Returns the ID of the element that contains a terminal's scrollback.
pub(crate) fn output_id(terminal: TerminalId) -> String {
    format!("terminal-{terminal}-output")
}

/// Returns the ID of the element that shows a terminal's prompt, after any unfinished output.
pub(crate) fn prompt_id(terminal: TerminalId) -> String {
    format!("terminal-{terminal}-prompt")
}
