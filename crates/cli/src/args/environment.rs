//! The environment variables of the program and of the tools. An empty one counts as not set.

use std::{
    env,
    ffi::OsString,
    path::{Path, PathBuf},
};

use dojo_cluster::{aws_cli, cloudhsm_cli::Environment, secret::Salt};
use dojo_lab::host::Preset;

use crate::{
    failure::Failure,
    world::{lab_clock::Pace, lookup},
};

/// Returns the state file.
pub(crate) fn state() -> Option<PathBuf> {
    variable("HSM_DOJO_STATE").map(PathBuf::from)
}

/// Returns the preset of a new world.
pub(crate) fn preset() -> Result<Option<Preset>, Failure> {
    let Some(id) = variable("HSM_DOJO_PRESET") else {
        return Ok(None);
    };
    let found = lookup::preset(&id.to_string_lossy());
    found
        .map(Some)
        .map_err(|failure| Failure::Usage(format!("HSM_DOJO_PRESET: {}", failure.message())))
}

/// Returns the seed of a new world.
pub(crate) fn seed() -> Result<Option<u64>, Failure> {
    let Some(text) = variable("HSM_DOJO_SEED") else {
        return Ok(None);
    };
    parse_seed(&text.to_string_lossy())
        .map(Some)
        .map_err(|why| Failure::Usage(format!("HSM_DOJO_SEED: {why}")))
}

/// Returns whether the first command that is not simulated ends the run. `0` is no.
pub(crate) fn strict() -> Option<bool> {
    variable("HSM_DOJO_STRICT").map(|value| value != "0")
}

/// Returns the variables that the tools read, with the salt of the world that they run in.
pub(crate) fn tool_variables(salt: &Salt) -> Environment {
    let mut variables = Environment::default();
    for (name, value) in env::vars_os() {
        variables.set(&name.to_string_lossy(), &value.to_string_lossy(), salt);
    }
    variables
}

/// Returns the arguments of `aws` with the variables that it reads. Keys and `~/.aws` may be real, and are not read.
pub(crate) fn aws_arguments(arguments: Vec<String>) -> Vec<String> {
    let names = [
        "AWS_PROFILE",
        "AWS_REGION",
        "AWS_DEFAULT_REGION",
        "AWS_DEFAULT_OUTPUT",
    ];
    let encode = |name| {
        Some(aws_cli::variable_argument(
            name,
            &variable(name)?.to_string_lossy(),
        ))
    };
    let home = variable("HOME")
        .or_else(|| variable("USERPROFILE"))
        .unwrap_or_else(|| "~".into());
    names
        .into_iter()
        .filter_map(encode)
        .chain(aws_cli::with_home(arguments, &home.to_string_lossy()))
        .collect()
}

/// Parses a seed.
///
/// # Errors
/// What is wrong with it.
pub(crate) fn parse_seed(text: &str) -> Result<u64, String> {
    text.parse()
        .map_err(|_| format!("{text:?} isn't a whole number from 0 to {}.", u64::MAX))
}

/// Finds a program as a shell does: in the folders of `PATH`, unless its name has a folder.
pub(crate) fn find_program(name: &Path) -> Option<PathBuf> {
    if name.components().count() > 1 || name.is_absolute() {
        return Some(name.to_owned());
    }
    let folders = env::var_os("PATH")?;
    env::split_paths(&folders)
        .map(|folder| folder.join(name))
        .find(|path| path.is_file())
}

/// Returns how long waiting takes: as long as in the lab with `--real-time`, or else as `HSM_DOJO_SPEED` says.
pub(crate) fn pace(real_time: bool) -> Result<Option<Pace>, Failure> {
    match variable("HSM_DOJO_SPEED") {
        _ if real_time => Ok(Some(Pace::REAL_TIME)),
        None => Ok(None),
        Some(text) => {
            let text = text.to_string_lossy();
            let wrong = || {
                Failure::Usage(format!(
                    "HSM_DOJO_SPEED: {text:?} isn't a valid speed. Use a number \
                greater than 0, such as 1."
                ))
            };
            Pace::parse(&text).map(Some).ok_or_else(wrong)
        }
    }
}

/// Returns the command that starts the editor of the user.
pub(crate) fn editor() -> String {
    let chosen = variable("VISUAL").or_else(|| variable("EDITOR"));
    chosen
        .and_then(|editor| editor.into_string().ok())
        .unwrap_or_else(|| "vi".to_owned())
}

/// Returns false for a terminal that has no cursor to move.
pub(crate) fn can_edit_lines() -> bool {
    variable("TERM").is_none_or(|terminal| {
        !["dumb", "cons25", "emacs"]
            .iter()
            .any(|plain| terminal == *plain)
    })
}

fn variable(name: &str) -> Option<OsString> {
    env::var_os(name).filter(|value| !value.is_empty())
}
