//! What is wrong with a line, and tips.

use super::{
    command::{CommandSpec, Opt},
    usage::{CommandPath, EarlyExit},
};

impl CommandPath {
    /// Returns an error in a line for this command: paragraphs, of which empty ones are left out.
    pub fn error(&self, paragraphs: &[&str]) -> EarlyExit {
        // `help` is the only command without `--help`.
        let more = if self.command().is_help() { "" } else { "For more information, try '--help'." };
        let shown: Vec<&str> = paragraphs.iter().copied().chain([more]).filter(|text| !text.is_empty()).collect();
        EarlyExit { text: format!("error: {}\n", shown.join("\n\n")), status: 2 }
    }

    /// Returns the error for a value that the option does not take. An empty one is none.
    pub fn bad_value(&self, option: &Opt, value: &str) -> EarlyExit {
        let mut message = match value {
            "" => format!("a value is required for '{option}' but none was supplied"),
            _ => format!("invalid value '{value}' for '{option}'"),
        };
        if !option.possible.is_empty() {
            message += &format!("\n  [possible values: {}]", option.possible.join(", "));
        }
        let similar = similar(value, option.possible).pop();
        self.error(&[
            &message,
            &similar.map_or(String::new(), |value| format!("  tip: a similar value exists: '{value}'")),
        ])
    }

    /// Returns the error for a value behind an option that takes none.
    pub fn unexpected_value(&self, option: &'static Opt, value: &str, given: Vec<&'static Opt>) -> EarlyExit {
        let message = format!("unexpected value '{value}' for '{option}' found; no more were expected");
        self.error(&[&message, &self.usage(&with(given, option))])
    }

    /// Returns the error for a word that is neither a command nor a value.
    pub fn unexpected_word(&self, word: &str) -> EarlyExit {
        let command = self.command();
        if command.commands.is_empty() {
            return self.unexpected_argument(word, "");
        }
        let names: Vec<&str> = command.all_commands().iter().map(|command| command.name).collect();
        let similar = similar(word, &names);
        let tip = match similar.as_slice() {
            [] => String::new(),
            [one] => format!("  tip: a similar subcommand exists: '{one}'"),
            several => format!("  tip: some similar subcommands exist: '{}'", several.join("', '")),
        };
        self.unknown_command(word, &tip)
    }

    /// Returns the error for a word behind `--`, where no command takes any.
    pub fn unexpected_behind_hyphens(&self, word: &str) -> EarlyExit {
        match self.command().find(word) {
            Some(_) => {
                let tip = format!("  tip: subcommand '{word}' exists; to use it, remove the '--' before it");
                self.unexpected_argument(word, &tip)
            }
            None => self.unexpected_word(word),
        }
    }

    pub fn unknown_command(&self, word: &str, tip: &str) -> EarlyExit {
        self.error(&[&format!("unrecognized subcommand '{word}'"), tip, &self.usage(&[])])
    }

    pub fn unexpected_argument(&self, word: &str, tip: &str) -> EarlyExit {
        self.error(&[&format!("unexpected argument '{word}' found"), tip, &self.usage(&[])])
    }

    /// Returns the error for a long option that the command does not have, behind those that have been `given`. A
    /// similar one may exist, also in a subcommand among the words that follow.
    pub fn unknown_option(&self, name: &str, mut given: Vec<&'static Opt>, rest: &[String]) -> EarlyExit {
        let command = self.command();
        let tip = if let Some(similar) = similar_option(command, name) {
            given = with(given, similar);
            format!("  tip: a similar argument exists: '--{}'", similar.name)
        } else {
            let place = |command: &CommandSpec| rest.iter().position(|word| word == command.name);
            let owner = |command: &'static CommandSpec| {
                Some((place(command)?, command.name, similar_option(command, name)?.name))
            };
            let first = command.all_commands().into_iter().filter_map(owner).min();
            first.map_or(String::new(), |(_, command, option)| format!("  tip: '{command} --{option}' exists"))
        };
        self.error(&[&format!("unexpected argument '--{name}' found"), &tip, &self.usage(&given)])
    }
}

/// Returns the options with one more, if it is not among them.
fn with(mut given: Vec<&'static Opt>, option: &'static Opt) -> Vec<&'static Opt> {
    if given.iter().all(|other| other.name != option.name) {
        given.push(option);
    }
    given
}

fn similar_option(command: &CommandSpec, name: &str) -> Option<&'static Opt> {
    let mut options = command.all_options();
    options.retain(|option| option.is_long());
    let names: Vec<&str> = options.iter().map(|option| option.name).collect();
    let similar = similar(name, &names).pop()?;
    options.into_iter().find(|option| option.name == similar)
}

/// Returns the names that are similar to a word, the most similar one last.
fn similar(word: &str, names: &[&'static str]) -> Vec<&'static str> {
    let rated = names.iter().map(|name| (strsim::jaro(word, name), *name));
    let mut found: Vec<_> = rated.filter(|(similarity, _)| *similarity > 0.7).collect();
    found.sort_by(|(one, _), (other, _)| one.total_cmp(other));
    found.into_iter().map(|(_, name)| name).collect()
}
