//! Detects what a line picked up from being copied, such as a prompt or a curly quote.

use dojo_base::{copying::CopyMistake, program::InputKind};
use dojo_cluster::secret;
use dojo_machine::Flavour;
use dojo_world::{Session, World};

/// The prompts in AWS's examples that don't depend on the user or the directory.
const FIXED_PROMPTS: [&str; 7] = [
    "$ ",
    "$\u{a0}",
    "$/",
    "PS>",
    "aws-cloudhsm>",
    "aws-cloudhsm >",
    "Command:",
];

/// Returns the first mistake in a line that's about to be submitted to `session`.
pub(super) fn copy_mistake(line: &str, session: &Session, world: &World) -> Option<CopyMistake> {
    // Mistakes count in the learner's result, so use only what a replay will see.
    let recorded = session.line_to_record(line, world);
    let line = recorded.trim_start_matches(' ');
    let prompt = session.prompt(world)?;

    if session.input_kind() == Some(InputKind::Command) {
        let is_cmd = world.instance.flavour == Flavour::Windows
            && session.is_at_shell()
            && !session.is_at_powershell();
        if starts_with_prompt(line) {
            return Some(CopyMistake::Prompt);
        }
        if is_cmd && line.starts_with("& ") {
            return Some(CopyMistake::CallOperator);
        }
        if let Some(mistake) = substituted_character(line) {
            return Some(mistake);
        }
    } else if prompt.text.contains('?') && line.starts_with(prompt.text.trim()) {
        return Some(CopyMistake::Prompt);
    }

    // Once the quotation marks are part of a password, it's right to type them.
    secret::recorded_secrets(&world.salt, line).find_map(|secret| {
        secret
            .copy_mistake()
            .filter(|_| !world.is_user_secret(&secret))
    })
}

fn starts_with_prompt(line: &str) -> bool {
    FIXED_PROMPTS.iter().any(|prompt| line.starts_with(prompt))
        || line
            .split_once('$')
            .is_some_and(|(start, _)| is_bash_prompt(start))
        || line
            .split_once('>')
            .is_some_and(|(start, _)| is_windows_prompt(start) || is_server_prompt(start))
}

/// Matches `[user@host directory]` and `user@host:directory`.
fn is_bash_prompt(text: &str) -> bool {
    let first_word = text.split(' ').next().unwrap_or_default();
    let is_bracketed = text.starts_with('[') && text.ends_with(']');
    let is_bare = first_word == text && text.contains(':') && !text.contains('=');
    first_word.contains('@') && (is_bracketed || is_bare)
}

/// Matches `C:\Directory` and `PS C:\Directory`, but not a program whose output is redirected.
fn is_windows_prompt(text: &str) -> bool {
    let path = text.strip_prefix("PS ").unwrap_or(text);
    let is_absolute = path
        .strip_prefix(|drive: char| drive.is_ascii_alphabetic())
        .is_some_and(|rest| rest.starts_with(r":\"));
    let has_extension = path.trim_end_matches('.').contains('.');
    let has_arguments = path.contains(" -") || (path.ends_with(' ') && !path.ends_with(r"\ "));
    is_absolute && !has_extension && !has_arguments
}

/// Matches CMU's prompt in server mode, such as `server0`.
fn is_server_prompt(text: &str) -> bool {
    text.trim_end_matches(|c: char| c.is_ascii_digit()) == "server"
}

/// Finds a word processor's character outside comments and pairs of straight quotes, where it could
/// be deliberate.
fn substituted_character(line: &str) -> Option<CopyMistake> {
    let mut characters = line.chars();
    let mut previous = ' ';
    while let Some(character) = characters.next() {
        if let Some(mistake) = CopyMistake::of_character(character) {
            return Some(mistake);
        }
        if character == '#' && previous == ' ' {
            break;
        }
        if matches!(character, '"' | '\'')
            && let Some((_, rest)) = characters.as_str().split_once(character)
        {
            characters = rest.chars();
        }
        previous = character;
    }
    None
}
