//! Detects mistakes that programs don't report, such as typing a password at a prompt that echoes.

use dojo_base::{
    event::ToolEvent, passwords::has_stand_in, program::InputKind, text::find_placeholder,
};
use dojo_cluster::{cloudhsm_cli, cmu, secret};
use dojo_world::{Session, World};

/// Shell commands that learners type into an HSM tool by mistake. No CMU or CloudHSM CLI command
/// starts with any of them.
const SHELL_COMMANDS: [&str; 22] = [
    "bash", "cat", "cd", "clear", "cls", "copy", "cp", "dir", "echo", "grep", "history", "less",
    "ls", "mv", "nano", "openssl", "pwd", "rm", "ssh", "sudo", "type", "vi",
];

/// The minimum length of an HSM password, in characters.
const PASSWORD_MIN: usize = 7;

/// Returns an event for each mistake in a line that's about to be submitted to `session`.
pub(super) fn typing_mistakes(line: &str, session: &Session, world: &World) -> Vec<ToolEvent> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let Some(first) = words.first() else {
        return Vec::new();
    };
    if !session.prompt(world).is_some_and(|prompt| prompt.echoes()) {
        return Vec::new();
    }

    let is_at_tool = !session.logins(world.cluster.current()).is_empty()
        && session.input_kind() == Some(InputKind::Command);
    let has_password_option = words
        .iter()
        .any(|word| word.split('=').next() == Some("--password"));

    let mut mistakes = Vec::new();
    let hides_placeholder =
        || secret::recorded_secrets(&world.salt, line).any(|it| it.is_placeholder());
    if session.is_at_shell() && (has_placeholder(line) || hides_placeholder()) {
        mistakes.push(ToolEvent::PlaceholderTyped);
    }
    if is_at_tool && (SHELL_COMMANDS.contains(first) || is_path(first) || first.ends_with(".exe")) {
        mistakes.push(ToolEvent::ShellCommandTyped);
    }
    let is_earlier_answer = is_at_tool && has_stand_in(first);
    if words.len() == 1 && (is_earlier_answer || looks_like_password(first, world)) {
        mistakes.push(ToolEvent::PasswordShown { alone: true });
    }
    if has_password_option && (is_at_tool || line.contains(cloudhsm_cli::PROGRAM)) {
        mistakes.push(ToolEvent::PasswordShown { alone: false });
    }
    mistakes
}

/// Returns `true` if `line` contains a placeholder such as `<cluster ID>`. If a space follows the
/// `<` or precedes the `>`, as in `sort < in > out`, the brackets are treated as redirections.
fn has_placeholder(line: &str) -> bool {
    let inside = find_placeholder(line).map(|range| &line[range.start + 1..range.end - 1]);
    inside.is_some_and(|text| !text.is_empty() && text.trim() == text)
}

fn is_path(word: &str) -> bool {
    word.contains(['/', '\\'])
}

/// Returns `true` if `word` is an HSM user's password, or resembles a new password because it mixes
/// uppercase letters, lowercase letters, and digits.
fn looks_like_password(word: &str, world: &World) -> bool {
    let is_mixed = word.len() >= PASSWORD_MIN
        && word.contains(char::is_uppercase)
        && word.contains(char::is_lowercase)
        && word.contains(char::is_numeric);
    let is_command = cmu::NAMES
        .iter()
        .any(|name| word.to_lowercase().starts_with(&name.to_lowercase()));
    let is_command_or_file = is_command || is_path(word) || word.contains('.');
    (is_mixed && !is_command_or_file) || world.is_user_password(word)
}
