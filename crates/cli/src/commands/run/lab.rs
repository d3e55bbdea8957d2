//! The temporary directory that holds a lab's tools, configuration, and state.

use std::{
    env,
    fs::{self, File},
    io,
    os::unix::fs::{PermissionsExt, symlink},
    path::{Path, PathBuf},
};

use dojo_cluster::service::network::REGION;
use dojo_machine::Flavour;
use dojo_store::{
    SharedWorld, State, StateFile,
    client_directory::{ClientDirectory, etc_files},
    installation::{AwsLink, Installation, path_error},
    paths::absolute,
    run_log::RunLog,
    settings::{Settings, WorldOptions},
};
use dojo_world::Preset;
use tempfile::TempDir;

use super::{lease::Lease, sudo, sweep};
use crate::{
    args::options::link_names,
    commands::{init, library_copy},
    failure::Failure,
    terminal::screen,
};

/// The paths in a lab's temporary directory.
pub(super) struct Layout(PathBuf);

impl Layout {
    /// Returns the layout of the lab that `installation` is part of.
    pub(super) fn around(installation: &Installation) -> Option<Self> {
        let file = absolute(&installation.file);
        let root = file.ancestors().nth(3)?;
        (installation.aws == AwsLink::ForwardsOtherServices).then(|| Self(root.to_owned()))
    }

    /// Returns the directory that stands in for `/opt/cloudhsm`.
    pub(super) fn client(&self) -> PathBuf {
        self.0.join("cloudhsm")
    }

    pub(super) fn bin(&self) -> PathBuf {
        self.client().join("bin")
    }

    /// Returns the home directory for commands that run under `sudo`.
    pub(super) fn home(&self) -> PathBuf {
        self.0.join("home")
    }

    pub(super) fn aws_config(&self) -> PathBuf {
        self.0.join("aws-config")
    }

    pub(super) fn aws_credentials(&self) -> PathBuf {
        self.0.join("aws-credentials")
    }
}

pub(super) struct Lab {
    directory: TempDir,
    pub layout: Layout,
    pub state: PathBuf,
    /// The PKCS #11 library, unless this copy of `hsm-dojo` didn't come with it.
    pub library: Option<PathBuf>,
    options: WorldOptions,
    /// Whether the state file outlasts the lab.
    pub keeps_state: bool,
    pub log: RunLog,
    /// Stops other runs from deleting the lab as abandoned.
    _claim: File,
    /// The configuration directory, if it's temporary but the state file isn't.
    lease: Option<Lease>,
}

impl Lab {
    /// Only `--state` selects an existing state file. `HSM_DOJO_STATE` doesn't, so that a nested
    /// run gets a lab of its own.
    pub(super) fn create(mut options: WorldOptions) -> Result<Self, Failure> {
        let parent = env::temp_dir();
        let directory = parent
            .canonicalize()
            .and_then(|parent| {
                tempfile::Builder::new()
                    .prefix(sweep::PREFIX)
                    .permissions(fs::Permissions::from_mode(0o700))
                    .tempdir_in(parent)
            })
            .map_err(|error| path_error(&parent, &format!("can't create a lab here: {error}")))?;
        let layout = Layout(directory.path().to_owned());
        let keeps_state = options.state.is_some();
        let state = options
            .state
            .as_deref()
            .map_or_else(|| directory.path().join("state.json"), absolute);
        options.state = Some(state.clone());
        let claim = sweep::claim(directory.path(), keeps_state.then_some(&state))
            .map_err(|error| io_failure(directory.path(), &error))?;

        let mut settings = Settings::new(options.clone(), None)?;
        let file = StateFile::open(&state)?.recent_records_only();
        if !state.exists() {
            // The name could be a mistyped one of an existing cluster.
            if keeps_state && !settings.creates_world {
                screen::print_notice(&format!(
                    "{} doesn't exist, so it's being created from the '{}' preset.",
                    state.display(),
                    Preset::ActiveCluster.id()
                ));
            }
            settings.preset.get_or_insert(Preset::ActiveCluster);
        }

        let mut installation = settings.to_installation(state.clone());
        installation.aws = AwsLink::ForwardsOtherServices;
        let mut names = link_names();
        names.extend([sudo::PROGRAM, "hsm-dojo"]);
        let (installation, _) =
            installation.link(&layout.bin(), &names, &init::optional_links())?;
        let library = library_copy::install(&installation)?;
        fs::create_dir(layout.home())
            .and_then(|()| {
                fs::write(
                    layout.aws_config(),
                    format!("[default]\nregion = {REGION}\n"),
                )
            })
            .map_err(|error| io_failure(directory.path(), &error))?;

        if keeps_state {
            Lease::offer(directory.path()).map_err(|error| io_failure(directory.path(), &error))?;
        }
        let log = RunLog::create(&installation).map_err(|error| io_failure(&layout.0, &error))?;
        let lease = attach(&file, &settings, installation, &layout.client())?;
        Ok(Self {
            log,
            _claim: claim,
            directory,
            layout,
            state,
            library,
            options,
            keeps_state,
            lease,
        })
    }

    /// Returns the options that select this lab's state file.
    pub(super) fn options(&self) -> &WorldOptions {
        &self.options
    }

    /// Deletes the lab, unless another run is using it.
    pub(super) fn remove(mut self) -> Result<(), Failure> {
        if let Some(lease) = &self.lease {
            let is_own = lease.root == self.layout.0;
            let file = StateFile::open(&self.state)?.recent_records_only();
            let lock = file.lock()?;
            if lease.end(&file, &lock)? {
                if !is_own {
                    let removed = fs::remove_dir_all(&lease.root);
                    removed.map_err(|error| io_failure(&lease.root, &error))?;
                }
            } else if is_own {
                self.directory.disable_cleanup(true);
                return Ok(());
            }
        }
        self.directory
            .close()
            .map_err(|error| io_failure(&self.layout.0, &error))
    }
}

/// Creates the world if necessary, and gives `client` its `etc` and `run` directories. A state
/// file that already has them goes on using them.
fn attach(
    file: &StateFile,
    settings: &Settings,
    installation: Installation,
    client: &Path,
) -> Result<Option<Lease>, Failure> {
    let lock = file.lock()?;
    let saved = lock.read()?;
    let is_new = saved.is_none();
    let mut state = saved.unwrap_or_else(|| {
        let origin = settings.origin(Flavour::default());
        State::World(Box::new(SharedWorld::new(origin.world(), Some(origin))))
    });
    settings.check(file, &state)?;

    let mut created = None;
    let existing = ClientDirectory::find(file.path(), Some(&state), None);
    if let Some(existing) = &existing {
        let etc = existing.path();
        symlink(&etc, client.join("etc"))
            .and_then(|()| symlink(etc.with_file_name("run"), client.join("run")))
            .map_err(|error| io_failure(client, &error))?;
    } else if state.world().instance.flavour == Flavour::Linux {
        fs::create_dir(client.join("run")).map_err(|error| io_failure(client, &error))?;
        let etc = ClientDirectory::populate(installation, &etc_files(state.world()))?;
        created = etc.link_from(file.path(), &mut state, false).then_some(etc);
    }

    if is_new {
        lock.replace(&state)?;
    } else if created.is_some() {
        lock.save(&state)?;
    }
    Ok(existing.or(created).and_then(Lease::take))
}

fn io_failure(path: &Path, error: &io::Error) -> Failure {
    path_error(path, &error.to_string()).into()
}
