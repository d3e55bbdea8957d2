//! Reads the environment variables that select a state file and control the simulation.
//!
//! A test scans this file's string literals for variable names and checks that each one is
//! documented in the help.

use std::{
    env,
    ffi::OsString,
    path::{Path, PathBuf},
};

use dojo_world::Preset;

use crate::{StoreError, choices::unknown_message, lab_clock::Pace};

pub(crate) fn state() -> Option<PathBuf> {
    variable("HSM_DOJO_STATE").map(PathBuf::from)
}

pub(crate) fn run_log() -> Option<PathBuf> {
    variable("HSM_DOJO_RUN_LOG").map(PathBuf::from)
}

/// Parses `HSM_DOJO_PRESET`, which selects the starting state for a new simulation.
pub(crate) fn preset() -> Result<Option<Preset>, StoreError> {
    let Some(id) = variable("HSM_DOJO_PRESET") else {
        return Ok(None);
    };
    let id = id.to_string_lossy();
    Preset::find(&id).map(Some).ok_or_else(|| {
        let message = unknown_message("preset", &id, &Preset::ALL.map(Preset::id));
        StoreError::Setting(format!("HSM_DOJO_PRESET: {message}"))
    })
}

/// Parses `HSM_DOJO_SEED`, which sets the random seed for a new simulation.
pub(crate) fn seed() -> Result<Option<u64>, StoreError> {
    let Some(text) = variable("HSM_DOJO_SEED") else {
        return Ok(None);
    };
    parse_seed(&text.to_string_lossy())
        .map(Some)
        .map_err(|reason| StoreError::Setting(format!("HSM_DOJO_SEED: {reason}")))
}

/// Returns whether `HSM_DOJO_STRICT` turns on strict mode, or `None` if it's unset. Any value other
/// than `0` turns it on.
pub(crate) fn strict() -> Option<bool> {
    variable("HSM_DOJO_STRICT").map(|value| value != "0")
}

/// Parses a seed. The caller should prefix an error with the name of the option or variable.
pub fn parse_seed(text: &str) -> Result<u64, String> {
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
pub(crate) fn pace(real_time: bool) -> Result<Option<Pace>, StoreError> {
    if real_time {
        return Ok(Some(Pace::REAL_TIME));
    }
    let Some(speed) = variable("HSM_DOJO_SPEED") else {
        return Ok(None);
    };

    let speed = speed.to_string_lossy();
    Pace::parse(&speed).map(Some).ok_or_else(|| {
        StoreError::Setting(format!(
            "HSM_DOJO_SPEED: {speed:?} isn't a valid speed. Use a number greater than 0, such as 1."
        ))
    })
}

/// Reads a variable, treating an empty value as unset.
pub fn variable(name: &str) -> Option<OsString> {
    env::var_os(name).filter(|value| !value.is_empty())
}
