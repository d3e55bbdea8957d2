//! Slips at the keyboard that no program reports: to a program they are lines like any other.

use dojo_base::{event::ToolEvent, program::InputKind, text::placeholder};
use dojo_cluster::{cloudhsm_cli, cmu, secret::Secret};

use crate::host::{Session, World};

/// Commands of the shells that people type into a tool. Neither tool has a command that begins like one of them.
const OF_A_SHELL: [&str; 22] = [
    "bash", "cat", "cd", "clear", "cls", "copy", "cp", "dir", "echo", "grep", "history", "less",
    "ls", "mv", "nano", "openssl", "pwd", "rm", "ssh", "sudo", "type", "vi",
];

/// Characters of the shortest password that an HSM takes.
const PASSWORD_MIN: usize = 7;

/// Returns the mistakes in a line that is submitted at the present prompt of a terminal.
pub(super) fn typing_mistakes(line: &str, session: &Session, world: &World) -> Vec<ToolEvent> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let is_shown = session.prompt(world).is_some_and(|prompt| prompt.echoes());
    let Some(first) = words.first().filter(|_| is_shown) else {
        return Vec::new();
    };
    let is_at_tool =
        !session.logins(world).is_empty() && session.input_kind() == Some(InputKind::Command);
    let has_option = words
        .iter()
        .any(|word| word.split('=').next() == Some("--password"));
    let all = [
        (
            session.is_at_shell() && has_placeholder(line),
            ToolEvent::PlaceholderTyped,
        ),
        (
            is_at_tool && (OF_A_SHELL.contains(first) || is_path(first)),
            ToolEvent::ShellCommandTyped,
        ),
        (
            words.len() == 1 && is_like_password(first, world),
            ToolEvent::PasswordShown { alone: true },
        ),
        (
            has_option && (is_at_tool || line.contains(cloudhsm_cli::PROGRAM)),
            ToolEvent::PasswordShown { alone: false },
        ),
    ];
    all.into_iter()
        .filter_map(|(is_made, slip)| is_made.then_some(slip))
        .collect()
}

/// Returns true if a line has words in angle brackets. A blank beside a bracket makes it a redirection.
fn has_placeholder(line: &str) -> bool {
    let inside = placeholder(line).map(|range| &line[range.start + 1..range.end - 1]);
    inside.is_some_and(|text| !text.is_empty() && text.trim() == text)
}

fn is_path(word: &str) -> bool {
    word.contains(['/', '\\'])
}

/// Returns true for the password of a user, and for a word that is made as people make a new one.
fn is_like_password(word: &str, world: &World) -> bool {
    let kinds: [fn(char) -> bool; 3] = [char::is_uppercase, char::is_lowercase, char::is_numeric];
    let is_mixed = word.len() >= PASSWORD_MIN && kinds.into_iter().all(|kind| word.contains(kind));
    let is_command = cmu::NAMES
        .iter()
        .any(|name| word.to_lowercase().starts_with(&name.to_lowercase()));
    let is_name = is_command || is_path(word) || word.contains('.');
    let secret = Secret::new(&world.salt, word);
    (is_mixed && !is_name)
        || world
            .cluster
            .nodes()
            .iter()
            .flat_map(|node| node.hsm().users())
            .any(|user| user.has_password(&secret))
}
