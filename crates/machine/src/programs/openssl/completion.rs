//! Tab completion of `openssl` commands, options, and option values.

use dojo_base::completion::Completions;

use super::{COMMANDS, alt_names, find_command, help, keygen, options::OptionSpec};

/// The options that can appear more than once in a command.
const REPEATABLE: [&str; 3] = ["addext", "pkeyopt", "provider"];

/// Returns the possible values of `word`, which comes after `arguments`.
pub(super) fn complete(arguments: &[String], word: &str) -> Completions {
    let command_names = COMMANDS.iter().map(|(name, ..)| *name);
    let (name, arguments) = match arguments {
        [] => return Completions::words(command_names.chain([help::COMMAND])),
        [only] if only == help::COMMAND => return Completions::words(command_names),
        [name, arguments @ ..] => (name, arguments),
    };
    let Some((_, spec)) = find_command(name) else {
        return Completions::FILES;
    };

    let mut used = Vec::new();
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        match argument.strip_prefix('-') {
            Some(option) if spec.takes_value(option) && arguments.next().is_none() => {
                return values(option, word);
            }
            Some(option) => used.push(option),
            None if spec.options_after_operands => {}
            None => return operands(spec),
        }
    }

    if spec.operands_are_files && !word.starts_with('-') {
        return Completions::FILES;
    }
    Completions::words(
        spec.names()
            .filter(|option| !used.contains(option) || REPEATABLE.contains(option))
            .map(|option| format!("-{option}")),
    )
}

fn operands(spec: &OptionSpec) -> Completions {
    if spec.operands_are_files {
        Completions::FILES
    } else {
        Completions::NONE
    }
}

fn values(option: &str, word: &str) -> Completions {
    match option {
        "algorithm" => Completions::words(["EC", "RSA"]),
        "name" => Completions::words(keygen::CURVES.map(|(name, _)| name)),
        "copy_extensions" => Completions::words(["copy", "copyall", "none"]),
        "ext" => Completions::words([alt_names::NAME]),
        _ if option.ends_with("form") => Completions::words(["DER", "PEM"]),
        "pass" | "passin" | "passout" if word.starts_with("file:") => {
            Completions::Files { scheme: "file:" }
        }
        "addext" | "attime" | "checkend" | "days" | "engine" | "provider" | "extensions"
        | "newkey" | "pass" | "passin" | "passout" | "pkeyopt" | "set_serial" | "subj" => {
            Completions::NONE
        }
        _ => Completions::FILES,
    }
}
