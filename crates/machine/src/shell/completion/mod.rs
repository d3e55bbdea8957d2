//! Tab completion of command names, program arguments, and file paths.

mod words;

use dojo_base::completion::Completions;

use crate::{
    MachineId, PartialCommand, World,
    files::{Contents, Entry, Path, PathStyle},
    kernel::{installed, program::Program},
    system::{flavour::Flavour, machine::Machine},
};

/// The characters that a word to complete can follow.
const WORD_BREAKS: [char; 10] = [' ', '"', '\'', '`', '|', '&', ';', '(', '<', '>'];

/// Returns the possible replacements for the text after the last space or double quote in `line`.
pub(super) fn complete(
    line: &str,
    directory: &Path,
    machine_id: MachineId,
    world: &dyn World,
) -> Vec<String> {
    let machine = world.machine(machine_id);
    let (before, mut word) = split_after_last(line, &WORD_BREAKS);

    let completions = match words::last_command(before, machine.flavour).as_deref() {
        None => complete_path(word, directory, machine),
        Some([]) => complete_command(word, directory, machine, world),
        Some([name, arguments @ ..]) => {
            let mut arguments = arguments.to_vec();
            if word.starts_with("--")
                && let Some((option, value)) = word.split_once('=')
            {
                arguments.push(option.to_owned());
                word = value;
            }
            let command = PartialCommand {
                arguments: &arguments,
                word,
                machine,
                world,
            };
            let offered = ask_program(name, machine_id, command);
            matching(offered, word, directory, machine)
        }
    };

    // A front end replaces more than `word` if it follows something like `$(` or `--name=`.
    let (_, kept) = split_after_last(&line[..line.len() - word.len()], &[' ', '"']);
    completions
        .into_iter()
        .map(|completion| format!("{kept}{completion}"))
        .collect()
}

/// Splits `text` after the last of the ASCII `separators`. The first part is empty if there's none.
fn split_after_last<'a>(text: &'a str, separators: &[char]) -> (&'a str, &'a str) {
    text.split_at(text.rfind(separators).map_or(0, |index| index + 1))
}

/// Splits a path into its directory, including the trailing separator, and its file name.
fn split_path(path: &str, flavour: Flavour) -> (&str, &str) {
    match flavour {
        Flavour::Windows => split_after_last(path, &['\\', '/']),
        Flavour::Linux => split_after_last(path, &['/']),
    }
}

fn complete_command(
    word: &str,
    directory: &Path,
    machine: &Machine,
    world: &dyn World,
) -> Vec<String> {
    let (parent, _) = split_path(word, machine.flavour);
    let is_name = parent.is_empty() && !word.is_empty();
    let mut completions = Vec::new();
    // Unlike cmd, Bash doesn't look for commands in the working directory.
    if !is_name || machine.flavour == Flavour::Windows {
        completions.extend(complete_path(word, directory, machine));
    }
    if is_name {
        let commands = installed::completions(world.extension(), machine.flavour, word);
        completions.extend(commands.into_iter().map(str::to_owned));
    }
    completions
}

/// Asks the program that `path` names for its completions. Like Bash, this goes by the file name
/// alone. A program that's unknown or whose code hasn't loaded gets file paths.
fn ask_program(path: &str, machine_id: MachineId, command: PartialCommand) -> Completions {
    let extension = command.world.extension();
    let flavour = command.machine.flavour;
    let (_, name) = split_path(path, flavour);
    let lowercase = name.to_ascii_lowercase();
    let name = match flavour {
        Flavour::Linux => name,
        Flavour::Windows => lowercase.strip_suffix(".exe").unwrap_or(&lowercase),
    };

    let Some(installed) = installed::find(extension, name, flavour, machine_id, false)
        .or_else(|| installed::find_file(extension, name))
    else {
        return Completions::FILES;
    };
    let mut program = Program::new(installed);
    program.load(extension);
    program.interactive().complete_argument(command)
}

/// Returns the words or paths from `offered` that match `word`.
fn matching(offered: Completions, word: &str, directory: &Path, machine: &Machine) -> Vec<String> {
    match offered {
        Completions::Words(words) => {
            let matches = words.into_iter().filter(|other| other.starts_with(word));
            let mut matches: Vec<String> = matches.collect();
            matches.sort_unstable();
            matches
        }
        Completions::Files { scheme } if !word.is_empty() && is_partial(scheme, word) => {
            vec![scheme.to_owned()]
        }
        Completions::Files { scheme } => {
            let path = word.strip_prefix(scheme).unwrap_or(word);
            complete_path(path, directory, machine)
                .into_iter()
                .map(|path| format!("{scheme}{path}"))
                .collect()
        }
    }
}

fn is_partial(scheme: &str, word: &str) -> bool {
    scheme.starts_with(word) && scheme != word
}

/// Returns the paths that start with `path`, keeping its directory as the user typed it.
fn complete_path(path: &str, directory: &Path, machine: &Machine) -> Vec<String> {
    let (parent, prefix) = split_path(path, machine.flavour);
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
