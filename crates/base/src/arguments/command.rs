//! Types for declaring a tool's commands and options.

use std::fmt;

/// A command's definition. The root `CommandSpec` in a tool's table describes the tool itself.
#[derive(Debug)]
pub struct CommandSpec {
    /// The name that the user types, such as `login`.
    pub name: &'static str,
    /// The command's one-line description in help text. The root command can leave it empty.
    pub about: &'static str,
    /// The subcommands, not including `help`. A subcommand is required unless the command has
    /// options of its own.
    pub subcommands: &'static [CommandSpec],
    /// The options, not including `--help` and `--version`.
    pub options: &'static [Opt],
    /// The real tool's published help text, which is printed verbatim instead of generated help.
    pub help: Option<&'static str>,
    /// Adjustments that make the generated help match the real tool's. Setting this also hides
    /// `--version` from the help.
    pub layout: Option<HelpLayout>,
    /// The version that `--version` prints. Only the root command needs to set it.
    pub version: &'static str,
}

/// Adjustments to clap's default help layout, used to match a command's help in the real tool.
#[derive(Clone, Copy, Debug, Default)]
pub struct HelpLayout {
    /// A replacement for the generated usage line, without the `Usage: ` prefix.
    pub usage: Option<&'static str>,
    /// Whether to put each option's description below its name, even if both would fit on one line.
    pub next_line_help: bool,
    /// Whether to leave the command's description out of its help page.
    pub omit_about: bool,
    /// Whether to leave out the blank line after the usage line.
    pub omit_blank_line: bool,
}

/// Validates an option's value, returning the reason if it's invalid.
pub type ValueValidator = fn(&str) -> Result<(), String>;

/// The definition of a command-line option.
#[derive(Debug)]
pub struct Opt {
    /// The option's name, without leading hyphens. A single-character name defines a short option,
    /// such as `-a`.
    pub name: &'static str,
    /// How many values the option takes.
    pub value: Value,
    /// The allowed values, or an empty list to allow any value.
    pub possible_values: &'static [&'static str],
    /// Whether omitting the option is an error.
    pub required: bool,
    /// The mutually exclusive group this option belongs to. The user must pass exactly one option
    /// from the group.
    pub exclusive_group: Option<&'static str>,
    /// The name of another option that must be present whenever this one is.
    pub requires: Option<&'static str>,
    /// A single-character alias for a long option.
    pub short: Option<char>,
    /// A function that validates each value. Only used if `possible_values` is empty.
    pub validator: Option<ValueValidator>,
    /// A one-sentence description for the generated help, optionally followed by a blank line and
    /// an explanation of the allowed values. Empty if the command sets `CommandSpec::help`.
    pub help: &'static str,
}

/// How many values an option takes. A variant's string is the value's placeholder in help text,
/// such as `ROLE` in `--role <ROLE>`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Value {
    /// The option is a flag and takes no value.
    None,
    /// The option takes exactly one value. Holds the value's placeholder in help text.
    One(&'static str),
    /// The option takes at least one value. Holds the values' placeholder in help text.
    OneOrMore(&'static str),
    /// The option takes any number of values and can be repeated. Holds the values' placeholder in
    /// help text.
    ZeroOrMore(&'static str),
}

/// The `help` subcommand that clap adds to every command that has subcommands.
static HELP: CommandSpec = CommandSpec {
    name: "help",
    about: "Print this message or the help of the given subcommand(s)",
    ..CommandSpec::PLAIN
};

impl CommandSpec {
    /// Default field values, for use with struct update syntax in static tables.
    pub const PLAIN: Self = Self {
        name: "",
        about: "",
        subcommands: &[],
        options: &[],
        help: None,
        layout: None,
        version: "",
    };

    /// Returns the subcommands, followed by the implicit `help`. The list is empty if the command
    /// has no subcommands.
    pub fn all_subcommands(&self) -> Vec<&'static Self> {
        let help = (!self.subcommands.is_empty()).then_some(&HELP);
        self.subcommands.iter().chain(help).collect()
    }

    /// Looks up a direct subcommand by name, including the implicit `help`.
    pub fn find(&self, name: &str) -> Option<&'static Self> {
        self.all_subcommands()
            .into_iter()
            .find(|command| command.name == name)
    }

    /// Returns `true` if this is the `help` subcommand.
    pub fn is_help(&self) -> bool {
        self.name == HELP.name
    }

    /// Returns `true` if the command only groups its subcommands and can't run by itself.
    pub fn is_group(&self) -> bool {
        !self.subcommands.is_empty() && self.options.is_empty()
    }
}

impl Opt {
    /// Default field values, for use with struct update syntax in static tables.
    pub const PLAIN: Self = Self {
        name: "",
        value: Value::None,
        possible_values: &[],
        required: false,
        exclusive_group: None,
        requires: None,
        short: None,
        validator: None,
        help: "",
    };

    /// Returns `true` if the option's description has several paragraphs. One such option is enough
    /// to switch the whole help page to clap's long layout.
    pub(super) fn has_long_help(&self) -> bool {
        self.help.contains("\n\n")
    }

    /// Returns the option as the user types it, such as `--role` or `-a`.
    pub fn flag(&self) -> String {
        let hyphens = if self.is_long() { "--" } else { "-" };
        format!("{hyphens}{}", self.name)
    }

    fn is_long(&self) -> bool {
        self.name.len() > 1
    }
}

/// Formats the option as it appears in help and error messages, such as `--role <ROLE>`.
impl fmt::Display for Opt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.flag())?;
        match self.value {
            Value::None => Ok(()),
            Value::One(name) => write!(f, " <{name}>"),
            Value::OneOrMore(name) => write!(f, " <{name}>..."),
            Value::ZeroOrMore(name) => write!(f, " [<{name}>...]"),
        }
    }
}
