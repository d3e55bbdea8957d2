//! `hsm-dojo init` and `hsm-dojo install`: begin a world in a file, and make links and a client folder that lead to it.

use std::path::PathBuf;

use dojo_lab::host::Flavour;
use dojo_store::{Origin, SharedWorld, State, StateError, StateFile, paths::absolute};

use super::certificate;
use crate::{
    args::options::{CommandArgs, Subcommand, link_names},
    failure::Failure,
    terminal::screen,
    world::{
        client_folder::{ClientFolder, TRUST_ANCHOR, etc_files},
        installation::Installation,
        settings::{Settings, describe_state},
    },
};

/// Runs `hsm-dojo init` and returns the exit status. A state file that exists stays, unless it is to be replaced.
pub(crate) fn init(command_args: CommandArgs) -> Result<i32, Failure> {
    let CommandArgs {
        mut world_options,
        operands,
        init,
        ..
    } = command_args;
    let mut operands = operands.into_iter();
    if world_options.state.is_none() {
        world_options.state = operands.next().map(PathBuf::from);
    }
    if let Some(word) = operands.next() {
        return Err(Subcommand::Init.usage_error(&format!("unexpected argument {word:?}")));
    }
    let settings = Settings::new(world_options, None)?;
    let Some(path) = &settings.state else {
        return Err(Subcommand::Init.usage_error(
            "missing the name of the state \
        file to create",
        ));
    };
    let is_about_cluster =
        init.unconfigured || init.trust_anchor.is_some() || init.cluster_id.is_some();
    if is_about_cluster
        && settings
            .preset
            .is_some_and(|preset| preset.empty_in().is_some())
    {
        return Err(Subcommand::Init.usage_error(
            "--unconfigured, --trust-anchor, and --cluster-id require a preset that has a cluster",
        ));
    }
    let origin = Origin {
        unconfigured: init.unconfigured,
        trust_anchor: init
            .trust_anchor
            .as_deref()
            .map(certificate::read)
            .transpose()?,
        cluster_id: init.cluster_id,
        ..settings.origin(Flavour::default())
    };
    let file = StateFile::open(path)?.recent_records_only();
    let lock = file.lock()?;
    let before = if init.force {
        lock.read().unwrap_or_default()
    } else {
        lock.read()?
    };
    if let Some(state) = before.as_ref().filter(|_| !init.force) {
        return Err(file.error(StateError::Taken(describe_state(state))).into());
    }
    let mut state = State::World(Box::new(SharedWorld::new(origin.world(), Some(origin))));
    if let Some(folder) =
        ClientFolder::find(file.path(), before.as_ref(), None).filter(|_| before.is_some())
    {
        let folder = folder.repopulate(state.world())?;
        folder.link_from(file.path(), &mut state, false);
        name_foreign(&folder);
    }
    lock.replace(&state)?;
    let cluster = match state.world().cluster.id() {
        "" => "The environment doesn't have a cluster yet".to_owned(),
        id => format!("The cluster ID is {id}"),
    };
    screen::print_notice(&format!(
        "Created {} in {}. {cluster}.",
        describe_state(&state),
        path.display()
    ));
    Ok(0)
}

/// Runs `hsm-dojo install` and returns the exit status.
pub(crate) fn install(command_args: CommandArgs) -> Result<i32, Failure> {
    let CommandArgs {
        world_options,
        operands,
        aws,
        ..
    } = command_args;
    let [folder] = operands.as_slice() else {
        return Err(Subcommand::Install.usage_error(
            "specify exactly one directory \
        to install into",
        ));
    };
    let folder = PathBuf::from(folder);
    let settings = Settings::new(world_options, None)?;
    let Some(path) = &settings.state else {
        return Err(Subcommand::Install.usage_error("missing a state file"));
    };
    let file = StateFile::open(path)?.recent_records_only();
    let state = file.read()?;
    if let Some(state) = &state {
        settings.check(&file, state)?;
    }
    let path = absolute(path);
    let installation = settings
        .to_installation(path.clone())
        .link(&folder, &link_names(aws))?;
    let names = link_names(aws).join(", ");
    screen::print_notice(&format!(
        "Installed {names} in {}. These tools use the state file \
        {}.",
        folder.display(),
        path.display()
    ));
    match client_folder(installation, &settings, &file, state.as_ref()) {
        Ok(None) => {}
        Ok(Some(client)) => {
            screen::print_notice(&format!(
                "The tools' configuration files and certificates are in {}.",
                client.path().display()
            ));
            name_foreign(&client);
        }
        // The tools work without a folder, too.
        Err(failure) => screen::print_notice(&format!(
            "{failure} The tools will use the configuration files stored in the \
            lab instead."
        )),
    }
    Ok(0)
}

fn name_foreign(folder: &ClientFolder) {
    if !folder.preexisting().is_empty() {
        let names = folder.preexisting().join(", ");
        screen::print_notice(&format!(
            "The tools will read these existing files but never overwrite them: {names}."
        ));
    }
}

/// Gives an installation its client folder. A world on Windows has none.
fn client_folder(
    installation: Installation,
    settings: &Settings,
    file: &StateFile,
    state: Option<&State>,
) -> Result<Option<ClientFolder>, Failure> {
    let world = state.map_or_else(
        || settings.origin(Flavour::default()).world(),
        |state| state.world().clone(),
    );
    if world.instance.flavour != Flavour::Linux {
        return Ok(None);
    }
    // The folder counts, so one that belongs to this world stays as it is.
    let own = ClientFolder::for_state_file(installation.clone(), file.path())
        .filter(|own| own.is_linked_from(file.path(), state));
    let folder = match (own, state) {
        // The lab has copies of the files that are gone, so the new ones come from its beginning.
        (Some(own), Some(State::World(shared))) => {
            own.replace_missing(&shared.origin.as_ref().map_or(world, Origin::world))?
        }
        _ => {
            // Without a world, the certificate comes with the first tool. One that is there then is that of a script.
            let mut files = etc_files(&world);
            files.retain(|name, _| state.is_some() || name != TRUST_ANCHOR);
            ClientFolder::populate(installation, &files)?
        }
    };
    // Where the state file cannot be written now, the first tool that works on it does this.
    if let Some(lock) = state
        .filter(|state| matches!(state, State::World(_)))
        .and_then(|_| file.lock().ok())
        && let Some(mut state) = lock.read()?
        && folder.link_from(file.path(), &mut state, false)
    {
        lock.save(&state)?;
    }
    Ok(Some(folder))
}
