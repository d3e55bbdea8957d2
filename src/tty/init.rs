//! `hsm-dojo init` and `hsm-dojo install`: begin a world in a file, and make links that lead to it.

use std::path::PathBuf;

use super::{
    failure::{Failure, StateError},
    options::{Request, Subcommand, TOOLS},
    screen,
    settings::{Settings, absolute, described},
    state_file::{SharedWorld, State, StateFile},
};
use crate::host::Flavour;

/// Runs `hsm-dojo init` and returns the exit status. A state file that exists stays, unless it is to be replaced.
pub(super) fn init(request: Request) -> Result<i32, Failure> {
    let Request { mut given, words, force, .. } = request;
    let mut words = words.into_iter();
    if given.state.is_none() {
        given.state = words.next().map(PathBuf::from);
    }
    if let Some(word) = words.next() {
        return Err(Subcommand::Init.usage(&format!("unexpected argument {word:?}")));
    }
    let settings = Settings::new(given, None)?;
    let Some(path) = &settings.state else { return Err(Subcommand::Init.usage("init needs a file")) };
    let file = StateFile::open(path)?;
    let lock = file.lock()?;
    if !force && let Some(state) = lock.read()? {
        return Err(file.error(StateError::Taken(described(&state))));
    }
    let origin = settings.origin(Flavour::default());
    let state = State::World(Box::new(SharedWorld { world: origin.world(), origin: Some(origin) }));
    lock.save(&state)?;
    screen::say(&format!("{} holds {}.", path.display(), described(&state)));
    Ok(0)
}

/// Runs `hsm-dojo install` and returns the exit status.
pub(super) fn install(request: Request) -> Result<i32, Failure> {
    let Request { given, words, .. } = request;
    let [folder] = words.as_slice() else { return Err(Subcommand::Install.usage("install needs one folder")) };
    let folder = PathBuf::from(folder);
    let settings = Settings::new(given, None)?;
    let Some(state) = &settings.state else { return Err(Subcommand::Install.usage("install needs a state file")) };
    let file = StateFile::open(state)?;
    if let Some(state) = file.read()? {
        settings.check(&file, &state)?;
    }
    let state = absolute(state);
    let path = state.display().to_string();
    settings.installation(state).write(&folder)?;
    let names = TOOLS.map(|(.., name)| name).join(", ");
    screen::say(&format!("These programs in {} work on {path}: {names}.", folder.display()));
    Ok(0)
}
