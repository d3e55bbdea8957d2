//! The `hsm-dojo init` and `hsm-dojo install` subcommands. `init` creates a state file. `install`
//! creates links and a configuration directory so that scripts can run the simulated tools against
//! that file.

use std::path::{Path, PathBuf};

use dojo_base::text::escape_control;
use dojo_cluster::service::network::SubnetList;
use dojo_import::Imported;
use dojo_machine::Flavour;
use dojo_store::{
    Origin, SharedWorld, State, StateError, StateFile,
    client_directory::{ClientDirectory, TRUST_ANCHOR, etc_files},
    installation::{AwsLink, Installation},
    paths::absolute,
    settings::{Settings, describe_state},
};

use super::{certificate, import, input_file};
use crate::{
    args::options::{CommandArgs, InitOptions, Subcommand, link_names},
    failure::Failure,
    interactive::daemon,
    terminal::screen,
};

/// Runs `hsm-dojo init`. An existing state file is only overwritten with `--force`.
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
    if let Some(extra) = operands.next() {
        return Err(Subcommand::Init.usage_error(&format!("unexpected argument {extra:?}")));
    }

    let has_host = world_options.flavour.is_some();
    let settings = Settings::new(world_options, None)?;
    let Some(path) = &settings.state else {
        return Err(Subcommand::Init.usage_error("missing the name of the state file to create"));
    };
    if !init.from.is_empty() {
        reject_options_that_define_a_world(&init, &settings, has_host)?;
        let (cluster_id, seed) = (init.cluster_id.as_deref(), settings.seed_or_random());
        let Imported { world, summary } = import::build(&init.from, Some(path), cluster_id, seed)?;
        let state = save(path, SharedWorld::new(world, None), init.force)?;
        screen::print_notice(&import::describe(&summary));
        screen::print_notice(&escape_control(&format!(
            "Created a copy of {} in {}.",
            state.world().cluster.current().id(),
            path.display()
        )));
        screen::print_notice(&import::next_steps(path));
        return Ok(0);
    }

    let origin = origin(&init, &settings)?;
    let state = save(
        path,
        SharedWorld::new(origin.world(), Some(origin)),
        init.force,
    )?;
    let cluster = match state.world().cluster.current().id() {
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

/// Fails if an option would decide something that `--from` takes from the files.
fn reject_options_that_define_a_world(
    init: &InitOptions,
    settings: &Settings,
    has_host: bool,
) -> Result<(), Failure> {
    let options = [
        ("--preset or HSM_DOJO_PRESET", settings.preset.is_some()),
        ("--host", has_host),
        ("--subnets", !init.subnets.is_empty()),
        ("--unconfigured", init.unconfigured),
        ("--kmu-wording", init.kmu_wording.is_some()),
        ("--trust-anchor", init.trust_anchor.is_some()),
    ];
    match options.into_iter().find(|&(_, is_given)| is_given) {
        Some((name, _)) => Err(Subcommand::Init.usage_error(&format!(
            "--from can't be used with {name}, because the files determine the environment"
        ))),
        None => Ok(()),
    }
}

fn origin(init: &InitOptions, settings: &Settings) -> Result<Origin, Failure> {
    let needs_cluster =
        init.unconfigured || init.trust_anchor.is_some() || init.cluster_id.is_some();
    if needs_cluster
        && settings
            .preset
            .is_some_and(|preset| preset.empty_account_era().is_some())
    {
        return Err(Subcommand::Init.usage_error(
            "--unconfigured, --trust-anchor, and --cluster-id require a preset that has a cluster",
        ));
    }
    Ok(Origin {
        subnets: read_subnets(&init.subnets)?,
        unconfigured: init.unconfigured,
        kmu_wording: init.kmu_wording.unwrap_or_default(),
        trust_anchor: init
            .trust_anchor
            .as_deref()
            .map(certificate::read)
            .transpose()?,
        cluster_id: init.cluster_id.clone(),
        ..settings.origin(Flavour::default())
    })
}

/// Saves a new environment at `path`, and resets the configuration directory of the one it replaces.
fn save(path: &Path, shared: SharedWorld, force: bool) -> Result<State, Failure> {
    let file = StateFile::open(path)?.recent_records_only();
    let lock = file.lock()?;
    let previous = if force {
        lock.read().unwrap_or_default()
    } else {
        lock.read()?
    };
    if !force && let Some(previous) = &previous {
        return Err(file
            .error(StateError::AlreadyInitialized(describe_state(previous)))
            .into());
    }

    let mut state = State::World(Box::new(shared));
    if let Some(previous) = &previous
        && let Some(directory) = ClientDirectory::find(file.path(), Some(previous), None)
    {
        let directory = directory.repopulate(state.world())?;
        directory.link_from(file.path(), &mut state, false);
        report_preexisting_files(&directory);
    }
    lock.replace(&state)?;
    Ok(state)
}

fn read_subnets(paths: &[PathBuf]) -> Result<Option<SubnetList>, Failure> {
    let mut list: Option<SubnetList> = None;
    for path in paths {
        let skipped = input_file::read(path)
            .and_then(|text| list.get_or_insert_default().add(&text))
            .map_err(|reason| Failure::Usage(format!("--subnets {}: {reason}.", path.display())))?;
        if !skipped.is_empty() {
            screen::print_notice(&format!(
                "Skipped these subnets, which are IPv6-only or outside the standard Availability \
                 Zones: {}.",
                skipped.join(", ")
            ));
        }
    }
    Ok(list)
}

/// The programs in the CloudHSM packages that aren't simulated (`docs/reference/host.md` §10). They
/// get links so that a script that calls one sees an explanation instead of "command not found".
pub(crate) const UNSIMULATED_PROGRAMS: &[&str] = &[
    "client_info",
    "configure-dyn",
    "configure-jce",
    "configure-openssl-provider",
    "dyn_info",
    "jce_info",
    "pkcs11_info",
    "pkpspeed",
];

const OPTIONAL_TOOLS: [&str; 2] = [daemon::PROGRAM, "configure-pkcs11"];

/// Returns the names of the links that are skipped if another file is in the way.
pub(super) fn optional_links() -> Vec<&'static str> {
    [&OPTIONAL_TOOLS, UNSIMULATED_PROGRAMS].concat()
}

/// Runs `hsm-dojo install`. The state file doesn't have to exist yet.
pub(crate) fn install(command_args: CommandArgs) -> Result<i32, Failure> {
    let CommandArgs {
        world_options,
        operands,
        aws,
        ..
    } = command_args;
    let [directory] = operands.as_slice() else {
        return Err(
            Subcommand::Install.usage_error("specify exactly one directory to install into")
        );
    };
    let directory = PathBuf::from(directory);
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
    let mut names = link_names();
    let mut installation = settings.to_installation(path.clone());
    if !aws {
        installation.aws = AwsLink::Forwards;
    }
    let (installation, skipped) = installation.link(&directory, &names, &optional_links())?;
    names.extend(
        OPTIONAL_TOOLS
            .into_iter()
            .filter(|name| !skipped.contains(name)),
    );
    let names = names.join(", ");
    screen::print_notice(&format!(
        "Installed {names} in {}. These tools use the state file {}.",
        directory.display(),
        path.display()
    ));
    if !skipped.is_empty() {
        screen::print_notice(&format!(
            "Kept these existing files instead of linking them to HSM Dojo: {}. A script that \
             calls one will run that file, not the simulator.",
            skipped.join(", ")
        ));
    }

    // This isn't fatal, because most scripts don't use the library.
    match super::library_copy::install(&installation) {
        Ok(Some(path)) => {
            screen::print_notice(&format!("The PKCS #11 library is {}.", path.display()));
        }
        Ok(None) => screen::print_notice(&format!(
            "The PKCS #11 library wasn't installed, because there's no {} next to hsm-dojo.",
            dojo_pkcs11_host::FILE_NAME
        )),
        Err(failure) => {
            screen::print_notice(&format!("{failure} The PKCS #11 library wasn't installed."));
        }
    }

    match set_up_client_directory(installation, &settings, &file, state.as_ref()) {
        Ok(None) => {}
        Ok(Some(client)) => {
            screen::print_notice(&format!(
                "The tools' configuration files and certificates are in {}.",
                client.path().display()
            ));
            report_preexisting_files(&client);
        }
        // This isn't fatal, because the tools also work without a configuration directory.
        Err(failure) => screen::print_notice(&format!(
            "{failure} The tools will use the configuration files stored in the lab instead."
        )),
    }
    Ok(0)
}

fn report_preexisting_files(directory: &ClientDirectory) {
    if !directory.preexisting().is_empty() {
        let names = directory.preexisting().join(", ");
        screen::print_notice(&format!(
            "The tools will read these existing files but never overwrite them: {names}."
        ));
    }
}

/// Creates or updates an installation's configuration directory. Returns `None` when simulating
/// Windows, where the directory isn't used.
fn set_up_client_directory(
    installation: Installation,
    settings: &Settings,
    file: &StateFile,
    state: Option<&State>,
) -> Result<Option<ClientDirectory>, Failure> {
    let world = state.map_or_else(
        || settings.origin(Flavour::default()).world(),
        |state| state.world().clone(),
    );
    if world.instance.flavour != Flavour::Linux {
        return Ok(None);
    }

    // The user may have edited the files in the directory, and those edits take precedence over the
    // state file. If the directory already belongs to this world, keep it instead of resetting it.
    let existing = ClientDirectory::for_state_file(installation.clone(), file.path())
        .filter(|directory| directory.is_linked_from(file.path(), state));
    let directory = if let Some(existing) = existing
        && let Some(State::World(shared)) = state
    {
        // If the user has deleted a file that existed before `install` ran, replace it with the
        // simulator's version. Take that version from the world's initial state, because the
        // current state holds a synced copy of the user's file.
        let initial_world = shared.origin.as_ref().map_or(world, Origin::world);
        existing.replace_missing(&initial_world)?
    } else {
        let mut files = etc_files(&world);
        // If there's no world yet, leave out the CA certificate. The first tool to run will write
        // it, unless a script has supplied a certificate by then.
        if state.is_none() {
            files.remove(TRUST_ANCHOR);
        }
        ClientDirectory::populate(installation, &files)?
    };

    // Record this installation in the state file so that the shell can find the directory. If the
    // file can't be locked now, this happens the first time an installed tool runs.
    if matches!(state, Some(State::World(_)))
        && let Ok(lock) = file.lock()
        && let Some(mut state) = lock.read()?
        && directory.link_from(file.path(), &mut state, false)
    {
        lock.save(&state)?;
    }
    Ok(Some(directory))
}
