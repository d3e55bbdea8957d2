//! Parses a tool's arguments with clap and collects the selected command and its options.

use clap::{ArgMatches, parser::ValueSource};

use super::{
    build::{self, BinName},
    command::{CommandSpec, Opt, Value},
};

/// Help, version, or error text to print instead of running a command, along with the exit status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EarlyExit {
    /// The help, version, or error message to print, including its final line break.
    pub text: String,
    /// The exit status: 0 for help or version text (printed to standard output), or 2 for an error
    /// (printed to standard error).
    pub status: i32,
}

/// A parsed command line. It doesn't implement `Debug`, because a value might be a password.
#[derive(Default)]
pub struct Matches {
    /// The selected command and subcommands, outermost first. The tool itself isn't included.
    pub path: Vec<&'static CommandSpec>,
    /// The options and their values in the order typed, except that a subcommand's options precede
    /// its parent's.
    options: Vec<(&'static Opt, Vec<String>)>,
}

impl Matches {
    /// Returns the full command name without the tool's name, such as `user create`.
    pub fn command(&self) -> String {
        self.path
            .iter()
            .map(|command| command.name)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Returns the names of the options on the command line.
    pub fn option_names(&self) -> impl Iterator<Item = &'static str> {
        self.options.iter().map(|(option, _)| option.name)
    }

    /// Returns `true` if the option `name` is on the command line.
    pub fn has(&self, name: &str) -> bool {
        self.options.iter().any(|(option, _)| option.name == name)
    }

    /// Returns the first value of the option `name`, or `None` if it's absent or has no value.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.get_all(name).first().map(String::as_str)
    }

    /// Returns every value of the option `name`. The slice is empty if the option is absent.
    pub fn get_all(&self, name: &str) -> &[String] {
        self.options
            .iter()
            .find(|(option, _)| option.name == name)
            .map_or(&[], |(_, values)| values)
    }

    /// Copies clap's results for `command` and its selected subcommands into `self`.
    fn collect(&mut self, command: &'static CommandSpec, parsed: &ArgMatches) {
        if let Some((name, subcommand_matches)) = parsed.subcommand()
            && let Some(subcommand) = command.find(name)
        {
            self.path.push(subcommand);
            self.collect(subcommand, subcommand_matches);
        }

        for id in parsed.ids() {
            if parsed.value_source(id.as_str()) != Some(ValueSource::CommandLine) {
                continue;
            }
            let Some(option) = command.options.iter().find(|option| id == option.name) else {
                continue;
            };
            let values = match option.value {
                Value::None => Vec::new(),
                _ => parsed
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

/// Parses `args`, which don't include the tool's name, against the command table `root`. `name`
/// controls whether usage lines start with the tool's name.
///
/// # Errors
/// Returns the text to print if the arguments are invalid, or if the user asked for help or version
/// information.
pub fn parse(
    root: &'static CommandSpec,
    args: &[String],
    name: BinName,
) -> Result<Matches, EarlyExit> {
    let parsed = build::tool(root, name)
        .try_get_matches_from(args)
        .map_err(|error| EarlyExit {
            // clap indents the blank lines in an option's description. Remove that indentation to
            // match the real tools' published help.
            text: error
                .to_string()
                .replace("\n          \n          ", "\n\n          "),
            status: error.exit_code(),
        })?;

    let mut matches = Matches::default();
    matches.collect(root, &parsed);
    Ok(matches)
}
