//! Lines in a terminal that belong to the simulator instead of a program: its notices in the
//! scrollback, and commands such as `:hint`.

use dojo_base::text::{Meaning, Span, Text, escape_control};

/// How each line of a notice starts.
const MARKER: &str = "[Simulator] ";

/// The simulator's own commands. The `hsm-dojo` command has all of them.
pub const COMMANDS: &[&str] = &[
    ":help",
    ":step",
    ":steps",
    ":done",
    ":sheet",
    ":hint",
    ":review",
    ":quiz",
    ":answer",
    ":skip",
    ":connect",
    ":terminal",
    ":audit",
    ":why",
    ":undo",
    ":redo",
    ":back",
    ":fault",
    ":reset",
];

/// Formats `message` for the scrollback, marking any of `secrets` that it repeats.
///
/// The text is tagged as a prompt, because a program's output never is.
pub(super) fn notice(message: &str, secrets: &[String]) -> Text {
    let mut notice = Text::default();
    for line in message.lines() {
        let mut text = Text::of(Meaning::Output, escape_control(line));
        for secret in secrets {
            text = text.mark_secret(secret);
        }
        notice.push(Meaning::Prompt, MARKER);
        for Span { meaning, text } in text.0 {
            let is_secret = meaning == Meaning::Secret;
            notice.push(if is_secret { meaning } else { Meaning::Prompt }, text);
        }
        notice.push(Meaning::Prompt, "\n");
    }
    notice
}

/// Returns `true` if a line of the scrollback is part of a notice.
pub fn is_notice(line: &Text) -> bool {
    let first = line.0.first();
    first.is_some_and(|span| span.meaning == Meaning::Prompt && span.text.starts_with(MARKER))
}
