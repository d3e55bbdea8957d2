//! `openssl help` and `openssl COMMAND -help`. These summarize what's simulated instead of
//! reproducing OpenSSL's help text.

use dojo_base::{SIMULATOR, versions::OpenSsl};

use super::{
    COMMANDS, find_command,
    options::{OptionSpec, Options, ParseError},
};
use crate::ProgramContext;

pub(super) const COMMAND: &str = "help";

/// Prints a summary and returns the exit status. Returns `None` if `arguments` don't ask for help.
pub(super) fn try_print(arguments: &[String], context: &mut ProgramContext) -> Option<i32> {
    let (first, rest) = arguments.split_first()?;
    let (summary, status) = if first == COMMAND || is_help_option(first) {
        let summary = match rest.first() {
            Some(name) => command_summary(name, find_command(name)?.1),
            None => overview(),
        };
        (summary, 0)
    } else {
        let (_, spec) = find_command(first)?;
        match Options::parse(rest, spec) {
            Err(ParseError::Unknown(option)) if is_help_option(&option) => {}
            _ => return None,
        }
        // OpenSSL 1.0.2 has no `-help` option, so it shows a command's usage as an error.
        let is_error = context.machine().era.versions().openssl < OpenSsl::V3;
        (command_summary(first, spec), i32::from(is_error))
    };

    context.console.notice(format!(
        "{SIMULATOR} doesn't include OpenSSL's help text. This summary lists what's simulated."
    ));
    context.print(&summary);
    Some(status)
}

fn is_help_option(argument: &str) -> bool {
    matches!(argument, "-help" | "--help")
}

fn overview() -> String {
    let mut text = "Usage: openssl COMMAND [OPTIONS]\n\nCommands:\n".to_owned();
    for (name, ..) in COMMANDS {
        text += &format!("  {name}\n");
    }
    text + "\nTo list a command's options, run: openssl COMMAND -help\n"
}

fn command_summary(name: &str, spec: &OptionSpec) -> String {
    let operands = if spec.operands_are_files {
        " [FILE...]"
    } else {
        ""
    };
    let mut text = format!("Usage: openssl {name} [OPTIONS]{operands}\n\nOptions:\n");
    for option in spec.names() {
        let value = if spec.takes_value(option) {
            " VALUE"
        } else {
            ""
        };
        text += &format!("  -{option}{value}\n");
    }
    text
}
