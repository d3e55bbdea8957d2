//! Divides a command line into global options, the command, and the options of an operation. As in the real program,
//! the beginning of an option is enough, and a global option may stand anywhere.

use dojo_base::clock::Era;

use super::{
    Version,
    failure::{Failure, near},
    paging,
    values::invalid,
};
use crate::service::table::{Member, OPERATIONS, Operation, Shape, optional, title};

/// A command line.
pub(super) struct Line {
    globals: Given,
    pub command: Command,
}

/// What a command line asks for.
pub(super) enum Command {
    Version,
    /// `configure`, with the words behind it.
    Configure(Vec<String>),
    Operation(&'static Operation, Given),
}

/// Options with their words, in their order. The word of a switch is `true` or `false`.
pub(super) type Given = Vec<(Member, Vec<String>)>;

const GLOBALS: &[Member] = &[
    optional("output", Shape::Text),
    optional("query", Shape::Text),
    optional("region", Shape::Text),
    optional("profile", Shape::Text),
    optional("color", Shape::Text),
    optional("cli-read-timeout", Shape::Number),
    optional("cli-connect-timeout", Shape::Number),
    optional("cli-binary-format", Shape::Text),
    optional("no-cli-pager", Shape::Switch),
    optional("no-cli-auto-prompt", Shape::Switch),
    optional("no-paginate", Shape::Switch),
    optional("no-verify-ssl", Shape::Switch),
    optional("version", Shape::Switch),
];

/// Options that only the real program has.
const OTHERS: [&str; 9] = [
    "--ca-bundle",
    "--cli-auto-prompt",
    "--cli-error-format",
    "--cli-input-json",
    "--cli-input-yaml",
    "--debug",
    "--dry-run",
    "--endpoint-url",
    "--generate-cli-skeleton",
];

/// The services that are simulated, and the classic one, whose name is easily typed by mistake.
const SERVICES: [&str; 6] = ["cloudhsmv2", "cloudhsm", "ec2", "kms", "sts", "configure"];

/// What the simulator names when it is asked for another service.
const ALL: &str = "aws cloudhsmv2, aws ec2, aws kms, aws sts and aws configure";

impl Line {
    /// Returns the last value of a global option.
    pub fn global(&self, name: &str) -> Option<&str> {
        self.globals.iter().rfind(|(member, _)| member.name == name)?.1.first().map(String::as_str)
    }

    pub fn has(&self, name: &str) -> bool {
        self.global(name).is_some()
    }
}

/// Reads a command line.
pub(super) fn read(arguments: &[String], version: Version) -> Result<Line, Failure> {
    let (globals, words) = take(arguments, GLOBALS)?;
    let mut line = Line { globals, command: Command::Version };
    if line.has("version") {
        return Ok(line);
    }
    if let Some(other) = words.iter().find_map(|word| OTHERS.iter().find(|other| word.split('=').next() == Some(other)))
    {
        return Err(Failure::NotSimulated(format!("the option {other} of the AWS CLI")));
    }
    let missing = |what| Failure::Usage(format!("the following arguments are required: {what}"));
    let (service, words) =
        words.split_first().filter(|(word, _)| !word.starts_with('-')).ok_or_else(|| missing("command"))?;
    let operations = || OPERATIONS.iter().filter(|one| one.service == service && is_known(one.since, version));
    line.command = match (service.as_str(), words.split_first().filter(|(word, _)| !word.starts_with('-'))) {
        _ if service == "help" || words.iter().take(2).any(|word| word == "help") => return Err(help(service, words)),
        ("configure", _) => Command::Configure(words.to_vec()),
        _ if !SERVICES.contains(&service.as_str()) && !near(service, &SERVICES).is_empty() => {
            return Err(Failure::Choice { argument: "command", given: service.clone(), valid: SERVICES.into() });
        }
        _ if operations().next().is_none() => {
            return Err(Failure::NotSimulated(format!("aws {service}. It has {ALL}")));
        }
        (_, None) => return Err(missing("operation")),
        (_, Some((name, words))) => match operations().find(|operation| operation.name == name) {
            Some(operation) => Command::Operation(operation, options(operation, words, version)?),
            None if service == "cloudhsmv2" => {
                let valid = operations().map(|operation| operation.name).chain(["help"]).collect();
                return Err(Failure::Choice { argument: "operation", given: name.clone(), valid });
            }
            None => return Err(Failure::NotSimulated(format!("aws {service} {name}. It has {}", names(service)))),
        },
    };
    Ok(line)
}

fn is_known(since: Era, version: Version) -> bool {
    since == Era::Y2023 || version != Version::V2_11
}

fn names(service: &str) -> String {
    OPERATIONS.iter().filter(|one| one.service == service).map(|one| one.name).collect::<Vec<_>>().join(", ")
}

/// The help pages are sentences of others. So the simulator lists what it has.
fn help(service: &str, words: &[String]) -> Failure {
    let operation =
        OPERATIONS.iter().find(|one| one.service == service && words.first().is_some_and(|word| word == one.name));
    let option = |member: &Member| {
        if member.is_required { format!("--{}", member.name) } else { format!("[--{}]", member.name) }
    };
    let list = match operation {
        Some(operation) => {
            format!("{} {}", operation.name, operation.members.iter().map(option).collect::<Vec<_>>().join(" "))
        }
        None => Some(names(service)).filter(|names| !names.is_empty()).unwrap_or_else(|| ALL.to_owned()),
    };
    Failure::NotSimulated(format!("the help pages of the AWS CLI. It has {}", list.trim_end()))
}

fn options(operation: &Operation, words: &[String], version: Version) -> Result<Given, Failure> {
    let own = operation.members.iter().filter(|member| is_known(member.since, version));
    let members: Vec<Member> = own.chain(operation.paged.iter().flat_map(|_| paging::MEMBERS)).copied().collect();
    let (given, unknown) = take(words, &members)?;
    let is_missing = |member: &&Member| member.is_required && given.iter().all(|(other, _)| other.name != member.name);
    let (switches, missing): (Vec<_>, Vec<_>) =
        members.iter().filter(is_missing).partition(|one| one.shape == Shape::Switch);
    if !missing.is_empty() {
        let names: Vec<_> = missing.iter().map(|member: &&Member| format!("--{}", member.name)).collect();
        return Err(Failure::Usage(format!("the following arguments are required: {}", names.join(", "))));
    }
    if !unknown.is_empty() {
        return Err(Failure::Unknown(unknown));
    }
    match switches.first() {
        Some(switch) => Err(invalid(&format!("Missing required parameter in input: \"{}\"", title(switch.name)))),
        None => Ok(given),
    }
}

/// Takes these options out of some words. Returns them, and the other words.
fn take(words: &[String], members: &[Member]) -> Result<(Given, Vec<String>), Failure> {
    let is_option =
        |word: &str| word.starts_with('-') && word.len() > 1 && !word.contains(' ') && word.parse::<i64>().is_err();
    let (mut given, mut others, mut words) = (Given::new(), Vec::new(), words.iter().peekable());
    while let Some(word) = words.next() {
        let (name, joined) = word.split_once('=').map_or((word.as_str(), None), |(name, value)| (name, Some(value)));
        let Some((member, truth)) = name.strip_prefix("--").map(|name| find(name, members)).transpose()?.flatten()
        else {
            others.push(word.clone());
            continue;
        };
        let mut next = || words.next_if(|word| !is_option(word)).cloned();
        let values: Vec<String> = match (member.shape, joined) {
            (Shape::Switch, _) => vec![truth.to_string()],
            (_, Some(value)) => vec![value.to_owned()],
            (Shape::List | Shape::Structures(_), None) => std::iter::from_fn(next).collect(),
            (_, None) => vec![
                next().ok_or_else(|| Failure::Usage(format!("argument --{}: expected one argument", member.name)))?,
            ],
        };
        if let Some(wrong) = values.iter().find(|value| member.shape == Shape::Number && value.parse::<i64>().is_err())
        {
            return Err(Failure::Usage(format!("argument --{}: invalid int value: '{wrong}'", member.name)));
        }
        given.push((member, values));
    }
    Ok((given, others))
}

/// Finds the option that begins with a name. Returns it with false for a switch after `no-`.
fn find(name: &str, members: &[Member]) -> Result<Option<(Member, bool)>, Failure> {
    let spellings = members.iter().flat_map(|member| {
        let has_opposite = member.shape == Shape::Switch && !GLOBALS.iter().any(|global| global.name == member.name);
        let opposite = has_opposite.then(|| (format!("no-{}", member.name), *member, false));
        [(member.name.to_owned(), *member, true)].into_iter().chain(opposite)
    });
    let found: Vec<_> = spellings.filter(|(spelled, ..)| !name.is_empty() && spelled.starts_with(name)).collect();
    match (found.iter().find(|(spelled, ..)| spelled == name), &found[..]) {
        (Some((_, member, truth)), _) | (None, [(_, member, truth)]) => Ok(Some((*member, *truth))),
        (None, []) => Ok(None),
        (None, several) => {
            let names: Vec<_> = several.iter().map(|(spelled, ..)| format!("--{spelled}")).collect();
            Err(Failure::Usage(format!("ambiguous option: --{name} could match {}", names.join(", "))))
        }
    }
}
