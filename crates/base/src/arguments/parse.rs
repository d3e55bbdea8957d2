//! Parses a command line.

use clap::{ArgMatches, parser::ValueSource};

use super::{
    build::{self, Name},
    command::{CommandSpec, Opt, Value},
};

/// Text that's printed instead of running a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EarlyExit {
    /// The complete text, including its final line break.
    pub text: String,
    /// The exit status: 0 for help and version, which go to standard output; 2 for errors, which go to standard error.
    pub status: i32,
}

/// What a line says. It has no `Debug`, because a value may be a password.
#[derive(Default)]
pub struct Matches {
    /// The command and its subcommands, without the tool itself.
    pub path: Vec<&'static CommandSpec>,
    /// The options and their values in the order typed, except that a subcommand's options precede its parent's.
    options: Vec<(&'static Opt, Vec<String>)>,
}

impl Matches {
    /// Returns the words of the command, without the name of the tool.
    pub fn command(&self) -> String {
        self.path
            .iter()
            .map(|command| command.name)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Returns the names of the options that have been given.
    pub fn given(&self) -> impl Iterator<Item = &'static str> {
        self.options.iter().map(|(option, _)| option.name)
    }

    /// Returns true if the option has been given.
    pub fn has(&self, name: &str) -> bool {
        self.options.iter().any(|(option, _)| option.name == name)
    }

    /// Returns the value of an option; the first one if it has several.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.all(name).first().map(String::as_str)
    }

    /// Returns all values of an option.
    pub fn all(&self, name: &str) -> &[String] {
        self.options
            .iter()
            .find(|(option, _)| option.name == name)
            .map_or(&[], |(_, values)| values)
    }

    fn collect(&mut self, command: &'static CommandSpec, found: &ArgMatches) {
        if let Some((name, below)) = found.subcommand()
            && let Some(subcommand) = command.find(name)
        {
            self.path.push(subcommand);
            self.collect(subcommand, below);
        }
        let typed = found
            .ids()
            .filter(|id| found.value_source(id.as_str()) == Some(ValueSource::CommandLine));
        for option in typed.filter_map(|id| command.options.iter().find(|option| id == option.name))
        {
            let values = match option.value {
                Value::None => Vec::new(),
                _ => found
                    .get_many::<String>(option.name)
                    .into_iter()
                    .flatten()
                    .cloned()
                    .collect(),
            };
            self.options.push((option, values));
        }
    }
}

/// Parses `words`, which don't include the tool's name.
///
/// # Errors
/// The help, version or error message to print instead of running a command.
pub fn parse(
    root: &'static CommandSpec,
    words: &[String],
    name: Name,
) -> Result<Matches, EarlyExit> {
    let found = build::tool(root, name)
        .try_get_matches_from(words)
        .map_err(|error| EarlyExit {
            // clap indents the blank lines in an option's description, but the published help pages don't.
            text: error
                .to_string()
                .replace("\n          \n          ", "\n\n          "),
            status: error.exit_code(),
        })?;
    let mut matches = Matches::default();
    matches.collect(root, &found);
    Ok(matches)
}
