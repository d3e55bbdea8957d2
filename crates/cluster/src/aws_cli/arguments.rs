//! Splits a command line into global options, the command, and the operation's options
//! (`docs/reference/cluster-setup.md` §11.2).
//!
//! Like the real AWS CLI, the parser makes three passes. The first takes the global options and the
//! service name, the second takes the operation name, and the third parses what's left. As a
//! result, any option can come before the operation, as long as its value can't be mistaken for a
//! service or operation name.

use dojo_base::clock::Era;

use super::{
    Version,
    failure::{Failure, close_matches},
    help::{self, HELP},
    options::{self, Options},
    output::Format,
    scan::{Arity, Parsed, Spec, scan, take_positional},
};
use crate::service::table::{LOGS_TAIL, OPERATIONS, Operation};

/// A parsed `aws` command line.
pub(super) struct CommandLine {
    globals: Vec<Parsed<Support>>,
    pub command: Command,
}

pub(super) enum Command {
    Version,
    /// `aws configure`, with the arguments that follow it.
    Configure(Vec<String>),
    Operation(&'static Operation, Options),
}

/// How much of a global option the simulator supports.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Support {
    /// The option is accepted, because it's either implemented or irrelevant (such as a timeout).
    Accepted,
    /// The option is accepted only with one of these values.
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

/// The recognized service names: the simulated services, the `configure` command, and `cloudhsm`
/// (CloudHSM Classic), which is easy to type by mistake for `cloudhsmv2`.
const SERVICES: [&str; 7] = [
    "cloudhsmv2",
    "cloudhsm",
    "ec2",
    "kms",
    "logs",
    "sts",
    CONFIGURE,
];

pub(super) const CONFIGURE: &str = "configure";

/// The commands that the "not simulated" notice lists as supported.
const SUPPORTED_COMMANDS: &str =
    "aws cloudhsmv2, aws ec2, aws kms, aws logs, aws sts and aws configure";

/// Returns the names of the services that have simulated operations.
pub(super) fn services() -> Vec<&'static str> {
    let mut names: Vec<&str> = OPERATIONS
        .iter()
        .map(|operation| operation.service.name())
        .collect();
    names.dedup();
    names
}

/// Returns the simulated operations of `service` that exist in `version`.
pub(super) fn operations(
    service: &str,
    version: Version,
) -> impl Iterator<Item = &'static Operation> {
    OPERATIONS
        .iter()
        .chain([&LOGS_TAIL])
        .filter(move |operation| {
            operation.service.name() == service && operation.exists_in(version.era())
        })
}

/// Returns each simulated global option's name, arity, and enumerated values, if it has any.
pub(super) fn simulated_globals()
-> impl Iterator<Item = (&'static str, Arity, &'static [&'static str])> {
    GLOBALS.into_iter().filter_map(|(name, arity, support)| {
        let values = match support {
            Support::NotSimulated => return None,
            Support::OneOf(values) => values,
            Support::Accepted if name == "output" => Format::NAMES,
            Support::Accepted => &[],
        };
        Some((name, arity, values))
    })
}

impl CommandLine {
    /// Returns a global option's value, or `None` if the option is absent. If the option is
    /// repeated, the last value wins. A flag's value is the empty string.
    pub(super) fn global(&self, name: &str) -> Option<&str> {
        self.globals
            .iter()
            .rfind(|option| option.name == name)
            .map(Parsed::value)
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.global(name).is_some()
    }

    /// Resolves the output format. `setting` is the `output` value from the command line or the
    /// user's configuration.
    pub(super) fn format(
        &self,
        setting: Option<&str>,
        version: Version,
    ) -> Result<Format, Failure> {
        let format = Format::from_name(setting, version)?;
        if format == Format::Table && self.global("color") == Some("on") {
            return Err(Failure::NotSimulated(
                "colored tables (--color on)".to_owned(),
            ));
        }
        Ok(format)
    }
}

/// Parses the arguments that follow `aws`. If `--version` is present, the service and operation
/// names are ignored, so they can be missing or invalid.
pub(super) fn parse(arguments: &[String], version: Version) -> Result<CommandLine, Failure> {
    let (globals, words) = scan(arguments, &global_specs())?;
    let mut line = CommandLine {
        globals,
        command: Command::Version,
    };
    if !line.has("version") {
        for option in &line.globals {
            check_global(option)?;
        }
        line.command = parse_command(words.clone(), version).map_err(|failure| {
            // AWS no longer accepts this HSM type, so a newer AWS CLI wouldn't help.
            let retired = Era::Y2023.versions().hsm_type;
            failure.or_outdated(version, |current| {
                !words.iter().any(|word| word.ends_with(retired))
                    && parse_command(words, current).is_ok()
            })
        })?;
    }
    Ok(line)
}

/// Returns the service and operation that the arguments name, even if they aren't simulated.
pub(super) fn command_name(arguments: &[String]) -> Option<(String, String)> {
    let (_, mut words) = scan(arguments, &global_specs()).ok()?;
    take_positional(&mut words).zip(take_positional(&mut words))
}

fn global_specs() -> [Spec<Support>; GLOBALS.len()] {
    GLOBALS.map(|(name, arity, meaning)| Spec {
        name: name.to_owned(),
        arity,
        meaning,
    })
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

fn parse_command(mut words: Vec<String>, version: Version) -> Result<Command, Failure> {
    let missing = |what| Failure::Usage(format!("the following arguments are required: {what}"));
    let service = take_positional(&mut words).ok_or_else(|| missing("command"))?;
    if service == HELP {
        return Err(help::overview());
    }
    if service == CONFIGURE {
        if words.iter().take(2).any(|word| word == HELP) {
            return Err(help::configure());
        }
        return Ok(Command::Configure(words));
    }

    // Treat a near match for a known service as a typo. Assume that any other plausible name is a
    // real service that isn't simulated.
    if !SERVICES.contains(&service.as_str())
        && (!is_name(&service) || !close_matches(&service, &SERVICES).is_empty())
    {
        return Err(Failure::choice("command", &service, &SERVICES));
    }
    let operations: Vec<&Operation> = operations(&service, version).collect();
    if operations.is_empty() {
        return Err(Failure::NotSimulated(format!(
            "aws {service}. It supports {SUPPORTED_COMMANDS}"
        )));
    }

    let name = take_positional(&mut words).ok_or_else(|| missing("operation"))?;
    let names: Vec<String> = operations
        .iter()
        .map(|operation| operation.command())
        .collect();
    if let Some(index) = names.iter().position(|candidate| *candidate == name) {
        let operation = operations[index];
        let options = options::parse(operation, &words, version)?;
        return Ok(Command::Operation(operation, options));
    }

    if name == HELP {
        return Err(help::service(&service, &names));
    }
    // `OPERATIONS` has every CloudHSM operation, so an unknown one is a usage error. For other
    // services, a plausible name may be a real operation that isn't simulated.
    if service == "cloudhsmv2" || !is_name(&name) {
        let valid: Vec<&str> = names.iter().map(String::as_str).chain([HELP]).collect();
        return Err(Failure::choice("operation", &name, &valid));
    }
    Err(Failure::NotSimulated(format!(
        "aws {service} {name}. For the supported operations, see aws {service} help"
    )))
}

/// Returns `true` if `word` could be the name of a real service or operation.
fn is_name(word: &str) -> bool {
    !word.is_empty()
        && word
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}
