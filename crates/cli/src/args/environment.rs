//! Reads the environment variables that `hsm-dojo` and the simulated tools use.
//!
//! An empty variable is treated as unset. A test scans this file's string literals for variable
//! names and checks that each one is documented in the help.

use std::{
    env,
    ffi::OsString,
    path::{Path, PathBuf},
};

use dojo_cluster::{aws_cli, cloudhsm_cli::Environment, secret::Salt};
use dojo_world::host::Preset;

use crate::{
    failure::Failure,
    world::{lab_clock::Pace, lookup},
};

pub(crate) fn state() -> Option<PathBuf> {
    variable("HSM_DOJO_STATE").map(PathBuf::from)
}

/// Parses `HSM_DOJO_PRESET`, which selects the starting state for a new simulation.
pub(crate) fn preset() -> Result<Option<Preset>, Failure> {
    let Some(id) = variable("HSM_DOJO_PRESET") else {
        return Ok(None);
    };
    lookup::preset(&id.to_string_lossy())
        .map(Some)
        .map_err(|failure| Failure::Usage(format!("HSM_DOJO_PRESET: {}", failure.message())))
}

/// Parses `HSM_DOJO_SEED`, which sets the random seed for a new simulation.
pub(crate) fn seed() -> Result<Option<u64>, Failure> {
    let Some(text) = variable("HSM_DOJO_SEED") else {
        return Ok(None);
    };
    parse_seed(&text.to_string_lossy())
        .map(Some)
        .map_err(|reason| Failure::Usage(format!("HSM_DOJO_SEED: {reason}")))
}

/// Returns whether `HSM_DOJO_STRICT` turns on strict mode, or `None` if it's unset. Any value other
/// than `0` turns it on.
pub(crate) fn strict() -> Option<bool> {
    variable("HSM_DOJO_STRICT").map(|value| value != "0")
}

/// Collects the environment variables that the simulated tools read. The password in `CLOUDHSM_PIN`
/// is hashed with `salt`.
pub(crate) fn tool_variables(salt: &Salt) -> Environment {
    let mut variables = Environment::default();
    for (name, value) in env::vars_os() {
        variables.set(&name.to_string_lossy(), &value.to_string_lossy(), salt);
    }
    variables
}

/// Prepares the arguments for the simulated AWS CLI, which can't read the real environment. This
/// expands `~` in `file://` paths and encodes variables such as `AWS_REGION` as extra arguments.
///
/// Access keys and the files in `~/.aws` are never read, because they could be real credentials.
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
        .chain(aws_cli::expand_home(arguments, &home.to_string_lossy()))
        .collect()
}

/// Parses a seed. The caller should prefix an error with the name of the option or variable.
pub(crate) fn parse_seed(text: &str) -> Result<u64, String> {
    text.parse()
        .map_err(|_| format!("{text:?} isn't a whole number from 0 to {}.", u64::MAX))
}

/// Finds a program the way a shell does, by searching `PATH` unless the name includes a directory.
pub(crate) fn find_program(name: &Path) -> Option<PathBuf> {
    if name.components().count() > 1 || name.is_absolute() {
        return Some(name.to_owned());
    }
    let directories = env::var_os("PATH")?;
    env::split_paths(&directories)
        .map(|directory| directory.join(name))
        .find(|path| path.is_file())
}

/// Returns the speed of simulated delays. `--real-time` takes precedence over `HSM_DOJO_SPEED`.
/// Returns `None` if neither is set.
pub(crate) fn pace(real_time: bool) -> Result<Option<Pace>, Failure> {
    if real_time {
        return Ok(Some(Pace::REAL_TIME));
    }
    let Some(speed) = variable("HSM_DOJO_SPEED") else {
        return Ok(None);
    };

    let speed = speed.to_string_lossy();
    Pace::parse(&speed).map(Some).ok_or_else(|| {
        Failure::Usage(format!(
            "HSM_DOJO_SPEED: {speed:?} isn't a valid speed. Use a number greater than 0, such as 1."
        ))
    })
}

/// Returns the shell command for the user's text editor: `$VISUAL`, `$EDITOR`, or `vi`.
pub(crate) fn editor() -> String {
    variable("VISUAL")
        .or_else(|| variable("EDITOR"))
        .and_then(|editor| editor.into_string().ok())
        .unwrap_or_else(|| "vi".to_owned())
}

/// Returns `false` if `TERM` names a terminal that doesn't support the line editor's escape codes.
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
