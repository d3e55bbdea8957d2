//! Divides a command line into global options, the command, and the options of an operation
//! (`docs/reference/road-from-an-empty-account.md` 11.2).
//!
//! Like the real program, it makes three passes. The first takes the global options and the service name, the second
//! takes the operation name, and the third parses what's left. So any option may come before the operation, as long as
//! its value can't be mistaken for a name.

use super::{
    Version,
    failure::{Failure, near},
    options::{self, Options, help},
    output::Format,
    scan::{Arity, Parsed, Spec, scan, take_positional},
};
use crate::service::table::{OPERATIONS, Operation};

/// A command line.
pub(super) struct Line {
    globals: Vec<Parsed<Support>>,
    pub command: Command,
}

/// What a command line asks for.
pub(super) enum Command {
    Version,
    /// `configure`, with the words after it.
    Configure(Vec<String>),
    Operation(&'static Operation, Options),
}

/// What the simulator does with a global option.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Support {
    /// It works, or it can't change the result of a call that never leaves the lab.
    Accepted,
    /// Like `Accepted`, but only with one of these values.
    OneOf(&'static [&'static str]),
    NotSimulated,
}

const GLOBALS: [(&str, Arity, Support); 19] = [
    ("debug", Arity::Zero, Support::NotSimulated),
    ("endpoint-url", Arity::One, Support::NotSimulated),
    ("no-verify-ssl", Arity::Zero, Support::Accepted),
    ("no-paginate", Arity::Zero, Support::Accepted),
    ("output", Arity::One, Support::Accepted),
    ("query", Arity::One, Support::Accepted),
    ("profile", Arity::One, Support::Accepted),
    ("region", Arity::One, Support::Accepted),
    ("version", Arity::Zero, Support::Accepted),
    ("color", Arity::One, Support::OneOf(&["on", "off", "auto"])),
    ("no-sign-request", Arity::Zero, Support::NotSimulated),
    ("ca-bundle", Arity::One, Support::NotSimulated),
    ("cli-read-timeout", Arity::Integer, Support::Accepted),
    ("cli-connect-timeout", Arity::Integer, Support::Accepted),
    (
        "cli-binary-format",
        Arity::One,
        Support::OneOf(&["base64", "raw-in-base64-out"]),
    ),
    ("no-cli-pager", Arity::Zero, Support::Accepted),
    ("cli-auto-prompt", Arity::Zero, Support::NotSimulated),
    ("no-cli-auto-prompt", Arity::Zero, Support::Accepted),
    ("cli-error-format", Arity::One, Support::NotSimulated),
];

/// The services that are simulated, and the classic one, whose name is easily typed by mistake.
const SERVICES: [&str; 6] = ["cloudhsmv2", "cloudhsm", "ec2", "kms", "sts", "configure"];

/// The supported commands, as notices list them.
const ALL: &str = "aws cloudhsmv2, aws ec2, aws kms, aws sts and aws configure";

impl Line {
    /// Returns the last value of a global option.
    pub fn global(&self, name: &str) -> Option<&str> {
        self.globals
            .iter()
            .rfind(|option| option.name == name)
            .map(Parsed::value)
    }

    pub fn has(&self, name: &str) -> bool {
        self.global(name).is_some()
    }

    /// Returns the output format, given the `output` setting from the command line or the user's configuration.
    pub fn format(&self, setting: Option<&str>, version: Version) -> Result<Format, Failure> {
        let format = Format::find(setting, version)?;
        if format == Format::Table && self.global("color") == Some("on") {
            return Err(Failure::NotSimulated(
                "colored tables (--color on)".to_owned(),
            ));
        }
        Ok(format)
    }
}

/// Reads a command line.
pub(super) fn read(arguments: &[String], version: Version) -> Result<Line, Failure> {
    let specs = GLOBALS.map(|(name, arity, meaning)| Spec {
        name: name.to_owned(),
        arity,
        meaning,
    });
    let (globals, words) = scan(arguments, &specs)?;
    let mut line = Line {
        globals,
        command: Command::Version,
    };
    if !line.has("version") {
        line.globals.iter().try_for_each(check_global)?;
        line.command = command(words, version)?;
    }
    Ok(line)
}

fn check_global(option: &Parsed<Support>) -> Result<(), Failure> {
    match option.meaning {
        Support::NotSimulated => Err(options::not_simulated(&option.name)),
        Support::OneOf(valid) if !valid.contains(&option.value()) => Err(Failure::choice(
            &format!("--{}", option.name),
            option.value(),
            valid,
        )),
        Support::OneOf(_) | Support::Accepted => Ok(()),
    }
}

fn command(mut words: Vec<String>, version: Version) -> Result<Command, Failure> {
    let missing = |what| Failure::Usage(format!("the following arguments are required: {what}"));
    let service = take_positional(&mut words).ok_or_else(|| missing("command"))?;
    if service == "help"
        || service == "configure" && words.iter().take(2).any(|word| word == "help")
    {
        return Err(help(ALL));
    }
    if service == "configure" {
        return Ok(Command::Configure(words));
    }
    if !SERVICES.contains(&service.as_str())
        && (!is_name(&service) || !near(&service, &SERVICES).is_empty())
    {
        return Err(Failure::choice("command", &service, &SERVICES));
    }
    let operations: Vec<&Operation> = OPERATIONS
        .iter()
        .filter(|operation| {
            operation.service.name() == service && operation.exists_in(version.era())
        })
        .collect();
    if operations.is_empty() {
        return Err(Failure::NotSimulated(format!(
            "aws {service}. It supports {ALL}"
        )));
    }

    let name = take_positional(&mut words).ok_or_else(|| missing("operation"))?;
    let names: Vec<String> = operations
        .iter()
        .map(|operation| operation.command())
        .collect();
    match names
        .iter()
        .position(|known| *known == name)
        .map(|index| operations[index])
    {
        Some(operation) => Ok(Command::Operation(
            operation,
            options::parse(operation, &words, version)?,
        )),
        None if name == "help" => Err(help(&names.join(", "))),
        // The table has every CloudHSM operation, but only some of the other services'.
        None if service == "cloudhsmv2" || !is_name(&name) => {
            let valid: Vec<&str> = names.iter().map(String::as_str).chain(["help"]).collect();
            Err(Failure::choice("operation", &name, &valid))
        }
        None => Err(Failure::NotSimulated(format!(
            "aws {service} {name}. It supports {}",
            names.join(", ")
        ))),
    }
}

/// Returns `true` if `word` could be the name of a real service or operation.
fn is_name(word: &str) -> bool {
    !word.is_empty()
        && word
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}
