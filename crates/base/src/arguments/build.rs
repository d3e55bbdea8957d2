//! Builds a clap command from a tool's table of `CommandSpec`s.

use clap::{Arg, ArgAction, ArgGroup, Command, builder::PossibleValuesParser};

use super::command::{CommandSpec, HelpLayout, Opt, Value};

/// Whether usage lines start with the tool's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BinName {
    /// Usage lines start with the command, as they do at the tool's own prompt.
    Hidden,
    /// Usage lines start with the tool's name, as they do in a shell.
    Shown,
}

/// Builds the top-level clap command for the tool that `root` describes.
pub(super) fn tool(root: &'static CommandSpec, name: BinName) -> Command {
    let tool = command(root)
        .display_name(root.name)
        .version(root.version)
        .propagate_version(true)
        .subcommand_required(false)
        .no_binary_name(true)
        // The real tools leave `--version` out of some help pages. To match them, `command()`
        // replaces clap's built-in help and version flags with its own.
        .disable_help_flag(true)
        .disable_version_flag(true);
    match name {
        BinName::Hidden => tool.name(""),
        BinName::Shown => tool.bin_name(root.name),
    }
}

fn command(spec: &'static CommandSpec) -> Command {
    let mut command = Command::new(spec.name)
        .subcommands(spec.subcommands.iter().map(command))
        .subcommand_required(spec.is_group())
        .arg_required_else_help(spec.is_group())
        .args(spec.options.iter().map(option))
        .arg(help_flag(spec))
        .arg(version_flag().hide(spec.layout.is_some()))
        .groups(groups(spec));
    if !spec.about.is_empty() {
        command = command.about(spec.about);
    }
    match (spec.help, spec.layout) {
        (Some(text), _) => command.override_help(text),
        (None, Some(layout)) => command.help_template(help_template(layout)),
        (None, None) => command,
    }
}

fn help_flag(spec: &CommandSpec) -> Arg {
    // Setting `next_line_help` on one option makes clap put every description on its own line.
    let flag = Arg::new("help")
        .short('h')
        .long("help")
        .next_line_help(spec.layout.is_some_and(|layout| layout.next_line_help));
    if spec.options.iter().any(Opt::has_long_help) {
        flag.action(ArgAction::HelpLong)
            .help("Print help (see a summary with '-h')")
    } else {
        flag.action(ArgAction::Help).help("Print help")
    }
}

fn version_flag() -> Arg {
    Arg::new("version")
        .short('V')
        .long("version")
        .action(ArgAction::Version)
        .help("Print version")
}

/// Builds a required group for each set of mutually exclusive options.
fn groups(spec: &CommandSpec) -> impl Iterator<Item = ArgGroup> {
    let mut names: Vec<_> = spec
        .options
        .iter()
        .filter_map(|option| option.exclusive_group)
        .collect();
    names.dedup();
    names.into_iter().map(|name| {
        let members = spec
            .options
            .iter()
            .filter(|option| option.exclusive_group == Some(name));
        ArgGroup::new(format!("either {name}"))
            .args(members.map(|option| option.name))
            .required(true)
    })
}

fn help_template(layout: HelpLayout) -> String {
    let about = if layout.omit_about {
        ""
    } else {
        "{about-with-newline}\n"
    };
    let usage = layout.usage.unwrap_or("{usage}");
    let gap = if layout.omit_blank_line { "\n" } else { "\n\n" };
    format!("{about}Usage: {usage}{gap}{{all-args}}")
}

fn option(option: &'static Opt) -> Arg {
    let mut arg = Arg::new(option.name)
        .required(option.required)
        .help(option.help);
    arg = match option.name.len() {
        1 => arg.short(option.name.chars().next()),
        _ => arg.long(option.name).short(option.short),
    };

    if option.has_long_help() {
        arg = arg.long_help(option.help).hide_possible_values(true);
    }
    if let Some(required) = option.requires {
        arg = arg.requires(required);
    }
    if !option.possible_values.is_empty() {
        arg = arg.value_parser(PossibleValuesParser::new(option.possible_values));
    } else if let Some(validate) = option.validator {
        arg = arg.value_parser(move |text: &str| validate(text).map(|()| text.to_owned()));
    }

    match option.value {
        Value::None => arg.action(ArgAction::SetTrue),
        Value::One(name) => arg.value_name(name),
        Value::OneOrMore(name) => arg.value_name(name).num_args(1..),
        Value::ZeroOrMore(name) => arg.value_name(name).num_args(0..).action(ArgAction::Append),
    }
}
