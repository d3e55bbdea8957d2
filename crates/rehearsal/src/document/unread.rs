//! Finds the lines that look like commands but won't run.

use super::{Form, Kind, Step, UnreadLine, block, shape, vocabulary};

pub(crate) const STRAY_OPTION: &str =
    "This option isn't part of a command. End the line before it with a backslash.";
const CAPITAL: &str = "This looks like a command, but it starts with a capital letter. Commands \
                       are case-sensitive.";
const IN_OUTPUT: &str = "This looks like a command, but it was read as output. Move it to a \
                         `shell` block, or to an `output` block if it isn't one.";
const IN_TEXT: &str = "This looks like a command, but it's mixed with other text. Move it to a \
                       `shell` block, or to a `manual` block to leave it out.";
const BEFORE_BLOCK: &str = "This didn't run, because the block after it has other commands. Move it \
                            to a `shell` block.";

pub(super) fn is_capitalized(line: &str) -> bool {
    let mut rest = line.chars();
    rest.next()
        .filter(char::is_ascii_uppercase)
        .is_some_and(|first| {
            let lowered = format!("{}{}", first.to_ascii_lowercase(), rest.as_str());
            shape::is_command(&lowered)
                && (shape::has_option(line)
                    || shape::is_cloudhsm(&lowered)
                        && !line.starts_with("Configure ")
                        && !line.starts_with("Server "))
        })
}

/// Returns `true` for a CloudHSM command that follows an unfamiliar prompt or other text.
pub(super) fn has_embedded_command(line: &str) -> bool {
    regex!(r"^(?:[^`]{0,60}?[$#>%❯➜»]|RUN|-|(?:- )?(?:run|command|shell|cmd):) +(.*)")
        .captures(line)
        .is_some_and(|found| shape::is_command(&found[1]) && shape::is_cloudhsm(&found[1]))
}

/// Returns `true` for an unfamiliar name that's followed by what only a command would have.
pub(super) fn has_arguments(line: &str) -> bool {
    regex!(r"^[a-z][\w.-]*(( [a-z][\w-]*){0,3} --?[a-z]| (CU|CO|PRECO) \S)").is_match(line)
        && !shape::is_sentence(line)
}

pub(super) fn lines(step: &Step) -> Vec<UnreadLine> {
    if block::is_declared_inert(&step.language) || step.kind == Kind::Output && !step.is_guess {
        return Vec::new();
    }
    let mut unread: Vec<_> = (step.introductions.iter())
        .filter(|(_, text)| shape::is_cloudhsm(text) && !step.code.contains(text))
        .map(|(line, text)| UnreadLine {
            line: *line,
            text: text.clone(),
            reason: BEFORE_BLOCK,
        })
        .collect();
    let mut commands = step.commands.iter().peekable();
    let mut follows_command = false;
    let mut is_listing = false;
    for (line, text) in (step.line..).zip(step.code.lines().map(str::trim)) {
        if let Some(command) = commands.next_if(|it| it.line <= line) {
            is_listing = command.prints_commands();
            follows_command = true;
        }
        let is_skipped = step.kind != Kind::Commands || step.output_lines.contains(&line);
        if !is_skipped || is_listing || text.is_empty() || text.starts_with('#') {
            continue;
        }
        is_listing = regex!(r"(?i)^(usage|syntax|examples?):").is_match(text);
        let bare = vocabulary::prompted(text).map_or(text, |it| it.command);
        follows_command &= shape::is_option(text.trim_start_matches(['>', ' ']));
        let reason = if follows_command {
            STRAY_OPTION
        } else if shape::is_synopsis(bare, &step.title)
            && (step.kind, step.form) != (Kind::Manual, Form::Unfenced)
        {
            continue;
        } else if is_capitalized(text) {
            CAPITAL
        } else if step.kind == Kind::Manual {
            let is_command = shape::is_command(text) && shape::is_cloudhsm(text);
            if !(is_command || has_embedded_command(text) || step.form == Form::Unfenced) {
                continue;
            }
            IN_TEXT
        } else if has_arguments(text)
            || has_embedded_command(text)
            || shape::is_command(text) && shape::is_cloudhsm(text) && text.contains(' ')
        {
            IN_OUTPUT
        } else {
            continue;
        };
        unread.push(UnreadLine {
            line,
            text: text.to_owned(),
            reason,
        });
    }
    unread
}
