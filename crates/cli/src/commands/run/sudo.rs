//! The lab's `sudo`, which resets the environment like the real one but never changes the user.
//!
//! The real `sudo` would drop the lab's `PATH` and made-up credentials, and so reach the real tools.

use std::{env, ffi::OsString, os::unix::process::CommandExt, process::Command};

use clap::{Arg, ArgAction, ArgMatches, error::ContextKind, value_parser};
use dojo_store::{environment::variable, installation::Installation};

use super::{
    environment::{search_path, set_credentials},
    lab::Layout,
    process::report_start_error,
};
use crate::{aws_link::ENDPOINT, failure::Failure};

pub(crate) const PROGRAM: &str = "sudo";

/// The variables that survive the reset.
const KEPT: [&str; 8] = [
    "LANG", "LOGNAME", "NO_PROXY", "SHELL", "TERM", "TZ", "USER", "no_proxy",
];
const KEPT_PREFIXES: [&str; 3] = [ENDPOINT, "HSM_DOJO_", "LC_"];

/// The options that take no value. They matter only if there's no command.
const SWITCHES: [(&str, char); 7] = [
    ("login", 'i'),
    ("non-interactive", 'n'),
    ("reset-timestamp", 'k'),
    ("set-home", 'H'),
    ("shell", 's'),
    ("stdin", 'S'),
    ("validate", 'v'),
];

/// Replaces this process with the command in `args`. Fails with [`Failure::NotSimulated`] outside a
/// lab, or for an option that isn't supported.
pub(crate) fn run(installation: Option<&Installation>, args: &[OsString]) -> Result<i32, Failure> {
    let layout = installation.and_then(Layout::around).ok_or_else(|| {
        Failure::NotSimulated("HSM Dojo simulates sudo only under 'hsm-dojo run'.".to_owned())
    })?;
    let matches = parse(args)?;
    let words: Vec<&OsString> = matches.get_many("command").into_iter().flatten().collect();
    let assignments: Vec<_> = words
        .iter()
        .map_while(|word| word.to_str()?.split_once('='))
        .collect();

    let mut command = match &words[assignments.len()..] {
        [program, args @ ..] => {
            let mut command = Command::new(program);
            command.args(args);
            command
        }
        [] if matches.get_flag("login") || matches.get_flag("shell") => {
            Command::new(variable("SHELL").unwrap_or_else(|| "/bin/sh".into()))
        }
        [] if matches.get_flag("validate") || matches.get_flag("reset-timestamp") => return Ok(0),
        [] => return Err(Failure::Input("sudo needs a command to run.".to_owned())),
    };

    command
        .env_clear()
        .envs(env::vars_os().filter(|(name, _)| is_kept(&name.to_string_lossy(), &matches)))
        .env("HOME", layout.home())
        .env(
            "SUDO_USER",
            variable("USER").unwrap_or_else(|| "root".into()),
        );
    set_credentials(&mut command, &layout);
    let path = assignments.iter().rfind(|(name, _)| *name == "PATH");
    let path = search_path(&layout, path.map(|(_, value)| value.into()))?;
    let error = command.envs(assignments).env("PATH", path).exec();
    report_start_error(&command, &error);
    Ok(1)
}

fn is_kept(name: &str, matches: &ArgMatches) -> bool {
    let mut preserved = matches
        .get_many::<String>("preserve-env")
        .into_iter()
        .flatten();
    matches.get_flag("keep-all")
        || preserved.any(|preserved| preserved == name || preserved == "*")
        || KEPT.contains(&name)
        || KEPT_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

fn parse(args: &[OsString]) -> Result<ArgMatches, Failure> {
    let switch =
        |name: &'static str, letter| Arg::new(name).short(letter).action(ArgAction::SetTrue);
    clap::Command::new(PROGRAM)
        .no_binary_name(true)
        .disable_help_flag(true)
        .args_override_self(true)
        .args(SWITCHES.map(|(name, letter)| switch(name, letter).long(name)))
        .arg(switch("keep-all", 'E'))
        .arg(Arg::new("user").long("user").short('u'))
        .arg(Arg::new("group").long("group").short('g'))
        .arg(
            Arg::new("preserve-env")
                .long("preserve-env")
                .action(ArgAction::Append)
                .num_args(0..=1)
                .require_equals(true)
                .value_delimiter(',')
                .default_missing_value("*"),
        )
        .arg(
            Arg::new("command")
                .num_args(1..)
                .trailing_var_arg(true)
                .value_parser(value_parser!(OsString)),
        )
        .try_get_matches_from(args)
        .map_err(|error| {
            let option = error.get(ContextKind::InvalidArg);
            let option = option.map(ToString::to_string).unwrap_or_default();
            Failure::NotSimulated(format!("HSM Dojo doesn't simulate sudo {option}."))
        })
}
