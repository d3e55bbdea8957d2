//! What a table says of a command and its options.

use std::fmt;

/// A command of a tool, or the tool itself.
#[derive(Debug)]
pub struct CommandSpec {
    /// The word that is typed for it.
    pub name: &'static str,
    /// What it does, in one line; may be empty for the tool itself.
    pub about: &'static str,
    /// Its subcommands; `help` is added to them. Without options of its own, a command needs one of them.
    pub commands: &'static [CommandSpec],
    /// Its options; `--help` and `--version` are added to them.
    pub options: &'static [Opt],
    /// A published help text, printed as it is in place of the derived one.
    pub help: Option<&'static str>,
    /// How a published help differs from the derived one. With it the help does not list `--version`.
    pub page: Option<Page>,
    /// The version of the tool, in the tool itself.
    pub version: &'static str,
}

/// How a published help differs from the one that follows from the table.
#[derive(Clone, Copy, Debug, Default)]
pub struct Page {
    /// Its usage line, without `Usage: `.
    pub usage: Option<&'static str>,
    /// The texts of its options are below their names, though they would fit beside them.
    pub in_lines: bool,
    /// It does not say what the command does.
    pub is_bare: bool,
    /// No empty line follows its usage.
    pub is_tight: bool,
}

/// Says why a text is no value of an option.
pub type Check = fn(&str) -> Result<(), String>;

/// An option of a command.
#[derive(Debug)]
pub struct Opt {
    /// Its name without hyphens. A name of one letter has one hyphen: `-a`.
    pub name: &'static str,
    /// What is typed after it.
    pub value: Value,
    /// The only values that it takes; empty if it takes any.
    pub possible: &'static [&'static str],
    /// The command needs it.
    pub required: bool,
    /// The command needs exactly one of the two options that have this name here.
    pub either: Option<&'static str>,
    /// Another option, without which it cannot be given.
    pub needs: Option<&'static str>,
    /// A letter that stands for a long name.
    pub short: Option<char>,
    /// What judges its values.
    pub check: Option<Check>,
    /// One sentence for the derived help; empty where the command has a published one. Possible values may be
    /// explained after an empty line.
    pub help: &'static str,
}

/// What is typed after an option, with its name as the help shows it in angle brackets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Value {
    /// Nothing.
    None,
    /// One word.
    One(&'static str),
    /// One or more words.
    Several(&'static str),
    /// Any number of words. The option may be repeated.
    Any(&'static str),
}

/// The subcommand that clap adds to the others.
static HELP: CommandSpec = CommandSpec {
    name: "help",
    about: "Print this message or the help of the given subcommand(s)",
    ..CommandSpec::PLAIN
};

impl CommandSpec {
    /// What most commands have in common.
    pub const PLAIN: Self = Self {
        name: "",
        about: "",
        commands: &[],
        options: &[],
        help: None,
        page: None,
        version: "",
    };

    /// Returns its subcommands, with `help`.
    pub fn all_commands(&self) -> Vec<&'static Self> {
        let help = (!self.commands.is_empty()).then_some(&HELP);
        self.commands.iter().chain(help).collect()
    }

    /// Returns the subcommand of this name.
    pub fn find(&self, name: &str) -> Option<&'static Self> {
        self.all_commands()
            .into_iter()
            .find(|command| command.name == name)
    }

    /// Returns true for the subcommand `help`.
    pub fn is_help(&self) -> bool {
        self.name == HELP.name
    }

    /// Returns true if it does nothing without a subcommand.
    pub fn is_group(&self) -> bool {
        !self.commands.is_empty() && self.options.is_empty()
    }
}

impl Opt {
    /// What most options have in common.
    pub const PLAIN: Self = Self {
        name: "",
        value: Value::None,
        possible: &[],
        required: false,
        either: None,
        needs: None,
        short: None,
        check: None,
        help: "",
    };

    /// Returns `true` if the description has several paragraphs, which gives the whole help page clap's long layout.
    pub(super) fn has_long_help(&self) -> bool {
        self.help.contains("\n\n")
    }

    /// Returns true if its name has two hyphens.
    fn is_long(&self) -> bool {
        self.name.len() > 1
    }
}

/// Writes the option as help and errors name it, such as `--role <ROLE>`.
impl fmt::Display for Opt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}{}",
            if self.is_long() { "--" } else { "-" },
            self.name
        )?;
        match self.value {
            Value::None => Ok(()),
            Value::One(name) => write!(f, " <{name}>"),
            Value::Several(name) => write!(f, " <{name}>..."),
            Value::Any(name) => write!(f, " [<{name}>...]"),
        }
    }
}
