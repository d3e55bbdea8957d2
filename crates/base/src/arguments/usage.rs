//! What is printed about a command: its usage and its help.

use super::command::{CommandSpec, Opt};

/// What is printed in place of running a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EarlyExit {
    /// Lines with their line breaks.
    pub text: String,
    /// The exit status: 0 for help and version, which go to standard output; 2 for errors, which go to standard error.
    pub status: i32,
}

/// How a usage line begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Name {
    /// With the command, as at the prompt of the tool.
    Hidden,
    /// With the name of the tool, as in a shell.
    Shown,
}

/// A command with the words that lead to it.
#[derive(Clone)]
pub(super) struct CommandPath {
    /// The tool, its command, the subcommand and so on.
    path: Vec<&'static CommandSpec>,
    name: Name,
}

impl CommandPath {
    pub fn new(root: &'static CommandSpec, name: Name) -> Self {
        Self { path: vec![root], name }
    }

    /// Returns the place of a subcommand.
    pub fn below(&self, command: &'static CommandSpec) -> Self {
        let mut below = self.clone();
        below.path.push(command);
        below
    }

    pub fn command(&self) -> &'static CommandSpec {
        self.path[self.path.len() - 1]
    }

    /// Returns the usage line: all that the command takes, or what it needs and the options that have been given.
    pub fn usage(&self, given: &[&'static Opt]) -> String {
        let command = self.command();
        let mut usage = self.start();
        if given.is_empty() && command.options.iter().any(Opt::is_optional) {
            usage += " [OPTIONS]";
        }
        push_needed(&mut usage, command, given);
        usage += match given {
            _ if command.is_help() => " [COMMAND]...",
            _ if self.needs_command() => " <COMMAND>",
            [] if !command.commands.is_empty() => " [COMMAND]",
            _ => "",
        };
        usage
    }

    /// Returns the usage line up to the name of the command. A subcommand stands behind the options that the command
    /// before it needs.
    fn start(&self) -> String {
        let mut usage = "Usage:".to_owned();
        let shown = &self.path[usize::from(self.name == Name::Hidden)..];
        for (index, command) in shown.iter().enumerate() {
            if index > 0 && index + 1 == shown.len() {
                push_needed(&mut usage, shown[index - 1], &[]);
            }
            usage = usage + " " + command.name;
        }
        usage
    }

    /// A tool may be started without a command.
    fn needs_command(&self) -> bool {
        self.path.len() > 1 && self.command().is_group()
    }

    /// Returns the help text.
    pub fn help(&self) -> String {
        let command = self.command();
        if let Some(text) = command.help {
            return format!("{text}\n");
        }
        let mut sections = Vec::new();
        let page = command.page.unwrap_or_default();
        if !command.about.is_empty() && !page.is_bare {
            sections.push(command.about.to_owned());
        }
        sections.push(page.usage.map_or_else(|| self.usage(&[]), |usage| format!("Usage: {usage}")));
        let mut list = |title: &str, rows: Vec<(String, String)>| {
            if !rows.is_empty() {
                sections.push(format!("{title}:{}", aligned(&rows, page.in_lines)));
            }
        };
        list("Commands", command.all_commands().iter().map(|sub| (sub.name.into(), sub.about.into())).collect());
        if command.is_help() {
            list("Arguments", vec![("[COMMAND]...".into(), "Print help for the subcommand(s)".into())]);
        }
        let is_listed = |option: &&Opt| command.page.is_none() || option.name != "version";
        let mut rows: Vec<_> = command.all_options().into_iter().filter(is_listed).map(row).collect();
        if let (true, Some((_, help))) = (is_long(&rows), rows.last_mut()) {
            *help += " (see a summary with '-h')";
        }
        list("Options", rows);
        let help = sections.join("\n\n") + "\n";
        if page.is_tight { help.replace("\n\nOptions:", "\nOptions:") } else { help }
    }

    /// Returns the text for `--version`.
    pub fn version(&self) -> String {
        let names: Vec<&str> = self.path.iter().map(|command| command.name).collect();
        format!("{} {}\n", names.join("-"), self.path[0].version)
    }
}

/// Adds what a command needs to a usage line, and the other options that have been given.
fn push_needed(usage: &mut String, command: &CommandSpec, given: &[&'static Opt]) {
    let needed = command.options.iter().filter(|option| option.required);
    for option in needed.chain(given.iter().copied().filter(|option| option.is_optional())) {
        *usage += &format!(" {option}");
    }
    for (_, either) in command.either() {
        *usage += &format!(" {either}");
    }
}

/// Returns an option as the help lists it, and what is said about it.
fn row(option: &Opt) -> (String, String) {
    let name = match option.letter() {
        Some(letter) if option.is_long() => format!("-{letter}, {option}"),
        Some(_) => option.to_string(),
        None => format!("    {option}"),
    };
    match option.possible {
        possible if possible.is_empty() || option.help.contains("\n\n") => (name, option.help.to_owned()),
        possible => {
            (name, format!("{} [possible values: {}]", option.help, possible.join(", ")).trim_start().to_owned())
        }
    }
}

/// Returns true for rows in which values are explained. Empty lines divide such rows.
fn is_long(rows: &[(String, String)]) -> bool {
    rows.iter().any(|(_, text)| text.contains("\n\n"))
}

/// Returns rows of two columns. Where the first one is wide and a text would pass column 100, the texts are below.
fn aligned(rows: &[(String, String)], in_lines: bool) -> String {
    if is_long(rows) {
        let indented = |line: &str| if line.is_empty() { "\n".to_owned() } else { format!("\n          {line}") };
        let row =
            |(name, text): &(String, String)| format!("\n  {name}{}", text.lines().map(indented).collect::<String>());
        return rows.iter().map(row).collect::<Vec<_>>().join("\n");
    }
    let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    let start = width + 4;
    let is_below = in_lines || start > 40 && rows.iter().any(|(_, text)| start + text.len() > 100);
    let row = |(name, text): &(String, String)| match is_below {
        true => format!("\n  {name}\n          {text}"),
        false => format!("\n  {name:width$}  {text}"),
    };
    rows.iter().map(row).collect()
}
