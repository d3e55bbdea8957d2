//! Tab completion of command names and file paths.

use crate::{
    Extension,
    files::{Contents, Entry, Path, PathStyle},
    kernel::installed,
    system::{flavour::Flavour, machine::Machine},
};

/// Returns the possible replacements for the last word of `line`.
pub(super) fn complete(
    line: &str,
    directory: &Path,
    machine: &Machine,
    extension: &Extension,
) -> Vec<String> {
    let word_start = line.rfind([' ', '"']).map_or(0, |index| index + 1);
    let (before, word) = line.split_at(word_start);

    let separators: &[char] = match machine.flavour {
        Flavour::Windows => &['\\', '/'],
        Flavour::Linux => &['/'],
    };
    let name_start = word.rfind(separators).map_or(0, |index| index + 1);
    let (parent, prefix) = word.split_at(name_start);

    let is_command = expects_command(before) && parent.is_empty() && !word.is_empty();
    let mut completions = Vec::new();
    // Unlike cmd, Bash doesn't look for commands in the working directory.
    if !is_command || machine.flavour == Flavour::Windows {
        completions.extend(complete_path(parent, prefix, directory, machine));
    }
    if is_command {
        let commands = installed::completions(extension, machine.flavour, word);
        completions.extend(commands.into_iter().map(str::to_owned));
    }
    completions
}

/// Returns `true` if the next word after `text` would be a command name.
fn expects_command(text: &str) -> bool {
    let text = text.trim_end();
    text.is_empty() || text.ends_with(['|', '&', ';', '(']) || text.ends_with("sudo")
}

/// Returns the paths in `parent` whose file names start with `prefix`. `parent` is the directory as
/// the user typed it, so it's either empty or a path that ends with a separator.
fn complete_path(parent: &str, prefix: &str, directory: &Path, machine: &Machine) -> Vec<String> {
    let style = machine.files.style();
    let entries = machine
        .files
        .list(&style.resolve(directory, parent), &machine.user)
        .unwrap_or_default();
    let separator = match style {
        PathStyle::Linux => '/',
        PathStyle::Windows => '\\',
    };

    let has_prefix = |entry: &&Entry| match style {
        PathStyle::Linux => entry.name.starts_with(prefix),
        PathStyle::Windows => entry
            .name
            .get(..prefix.len())
            .is_some_and(|start| start.eq_ignore_ascii_case(prefix)),
    };
    entries
        .into_iter()
        .filter(has_prefix)
        .filter(|entry| !entry.name.starts_with('.') || prefix.starts_with('.'))
        .map(|entry| match &entry.contents {
            Contents::Directory => format!("{parent}{}{separator}", entry.name),
            _ => format!("{parent}{}", entry.name),
        })
        .collect()
}
