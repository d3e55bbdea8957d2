//! Writes CloudHSM CLI's log on an emulated machine (`docs/reference/logs.md` §3).
//!
//! The log is saved with the lab, so only its newest lines and files are kept.

use dojo_base::clock::Era;
use dojo_machine::{
    ProgramContext,
    files::{Contents, Path},
};

use super::ClientPaths;

/// The size above which a file loses its oldest lines. The latest write is always kept whole.
const BYTES_MAX: usize = 4_096;
const TRIMMED: &str = "[hsm-dojo] Older lines were removed to keep the lab small.\n";

/// Appends `text` to the log at `path`. `suffix` is the date that rotation adds to the name.
pub(crate) fn append(path: &str, suffix: &str, text: &str, era: Era, context: &mut ProgramContext) {
    let default = context.flavour().cli_log();
    if era == Era::Y2023 && path == default {
        return;
    }
    let name = format!("{path}{suffix}");
    let file = context.resolve(&name);
    let owner = context.flavour().owner();
    let old = context.files().read(&file, owner).ok();
    let is_new = old.is_none();
    let mut bytes = trim(
        old.unwrap_or_default(),
        BYTES_MAX.saturating_sub(text.len()),
    );
    bytes.extend(text.bytes());

    // Every user can write to the default log, whoever created it.
    if path == default
        && context.files().find(&file, owner).is_err()
        && context
            .files()
            .check_can_enter(&file.parent(), owner)
            .is_ok()
    {
        let user = context.user.clone();
        let now = context.now();
        context
            .files_mut()
            .put(&name, Contents::text(""), &user, 0o666, now);
    }
    if context.replace(&name, bytes).is_err() {
        if path != default {
            context.console.notice_once(format!(
                "CloudHSM CLI can't write its log to {name}. Check that the directory exists and \
                 that you can write to it."
            ));
        }
    } else if is_new && !suffix.is_empty() {
        remove_old_files(&context.resolve(path), &file, context);
    }
}

/// Returns the log lines in `bytes`, or `None` if it has anything else, which mustn't be discarded.
fn log_lines(bytes: &[u8]) -> Option<&str> {
    let text = str::from_utf8(bytes).ok()?.trim_start_matches(TRIMMED);
    text.lines()
        .all(|line| line.contains("] ThreadId("))
        .then_some(text)
}

fn trim(old: &[u8], room: usize) -> Vec<u8> {
    let Some(mut kept) = log_lines(old).filter(|text| text.len() > room) else {
        return old.to_vec();
    };
    while kept.len() > room {
        kept = kept.split_once('\n').map_or("", |(_, rest)| rest);
    }
    [TRIMMED, kept].concat().into_bytes()
}

/// Removes the rotated files of the log at `base`, except for `current` and the one before it.
fn remove_old_files(base: &Path, current: &Path, context: &mut ProgramContext) {
    let prefix = format!("{}.", base.name().unwrap_or_default());
    let is_date = |text: &str| {
        text.contains('-')
            && text
                .bytes()
                .all(|byte| byte.is_ascii_digit() || byte == b'-')
    };
    let entries = context
        .files()
        .list(&base.parent(), &context.user)
        .unwrap_or_default();
    let mut old: Vec<Path> = entries
        .into_iter()
        .filter(|entry| entry.name.strip_prefix(&prefix).is_some_and(is_date))
        .filter(|entry| !entry.is_directory() && log_lines(entry.contents.bytes()).is_some())
        .map(|entry| base.parent().join(&entry.name))
        .filter(|path| path != current)
        .collect();
    old.pop();
    for path in old {
        // The file was just listed, so it exists.
        _ = context.files_mut().remove(&path);
    }
}
