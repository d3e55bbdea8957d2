//! Keeps the token's copy of the simulated environment in sync with the state file.
//!
//! Most calls, such as signing, change nothing. They run on the copy in memory, after checking that
//! the file hasn't changed. The rest lock, load, and save the file, as a standalone tool does.
//!
//! A read also takes the slow path while a fault is scheduled or a connection needs to be opened or
//! closed, since the read can then change the world (`Token::is_steady`).

use std::{
    env,
    path::{Path, PathBuf},
    time::Duration,
};

use dojo_base::console::Console;
use dojo_cluster::{client::Network, hsm::Client};
use dojo_machine::Flavour;
use dojo_pkcs11::{
    Access, Code, Context, Error, Result, Token,
    config::{self, Config},
};
use dojo_store::{
    StoreError,
    handle::WorldHandle,
    installation::Installation,
    lab_clock::{LabClock, unix_now},
    local_file::{LocalFile, locate},
    notice::print_notice,
    paths::{absolute, directory_of},
    run_log::RunLog,
    settings::{Settings, WorldOptions},
};
use dojo_world::World;

use super::{config::default_config, file_stamp::FileStamp, original};

const NO_STATE_FILE: &str = "The PKCS #11 library doesn't know which state file to use. Set \
    HSM_DOJO_STATE, or load the library from the lib directory that 'hsm-dojo install' creates.";

/// The token, together with the simulated environment that it works on.
pub struct Backend {
    pub(super) token: Token,
    handle: WorldHandle,
    path: PathBuf,
    clock: LabClock,
    /// The environment as it was when the file had `stamp`. A write starts by reloading it, so
    /// anything that a read changes is never saved.
    world: World,
    /// `None` if `world` may be out of date.
    stamp: Option<FileStamp>,
    /// Caches [`Token::is_steady`] for `world`.
    is_steady: bool,
}

impl Backend {
    pub(super) fn open(library_path: Option<&Path>) -> Result<Self> {
        let unusable = |error: StoreError| Code::GENERAL_ERROR.because(error.to_string());
        let installation = library_path
            .map(Installation::of_library)
            .transpose()
            .map_err(unusable)?
            .flatten();
        if let Some((installation, path)) = installation.as_ref().zip(library_path)
            && let Some(notice) = original::upgrade_notice(installation, path)
        {
            print_notice(&notice);
        }
        let is_installed = installation.is_some();
        let mut settings =
            Settings::new(WorldOptions::default(), installation).map_err(unusable)?;
        // The application may change its working directory later.
        let path = absolute(
            settings
                .state
                .as_deref()
                .ok_or_else(|| Code::GENERAL_ERROR.because(NO_STATE_FILE))?,
        );
        // An installation's state file is created by whichever of its tools runs first.
        if !is_installed && !path.exists() {
            return Err(Code::GENERAL_ERROR.because(format!(
                "The state file {} doesn't exist. Check HSM_DOJO_STATE, or create the file with \
                 'hsm-dojo init'.",
                path.display()
            )));
        }
        settings.state = Some(path.clone());

        let (mut handle, mut world) =
            WorldHandle::open_world(settings, Flavour::default()).map_err(unusable)?;
        handle.update_world(&mut world, |_| ()).map_err(unusable)?;
        Ok(Self {
            token: Token::default(),
            clock: LabClock::new(world.clock, handle.has_fixed_clock(), handle.pace()),
            // The library never writes configuration files, and reads them directly.
            handle: handle.without_directory().always_appending(),
            path,
            world,
            stamp: None,
            is_steady: false,
        })
    }

    /// Reads a real file, or the simulated instance's file if there's no real one.
    pub(super) fn read_file(&self, path: &str) -> Option<Vec<u8>> {
        let file = LocalFile::read(locate(path, self.handle.directory()).as_deref());
        file.bytes_or_emulated(&self.world, path).ok()
    }

    pub(super) fn config(&self) -> Result<Config> {
        let custom_path = env::var(config::PATH_VARIABLE)
            .ok()
            .filter(|path| !path.is_empty());
        let path = custom_path.as_deref().unwrap_or(config::PATH);
        let text = match self.read_file(path) {
            Some(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            None if custom_path.is_none() && locate(path, self.handle.directory()).is_none() => {
                default_config(&self.world, self.handle.origin.as_ref())
            }
            None => {
                return Err(Code::GENERAL_ERROR.because(format!(
                    "The configuration file {path} is missing, unreadable, or too large."
                )));
            }
        };
        Config::parse(path, &text)
    }

    pub(super) fn run_log(&self) -> Option<RunLog> {
        self.handle.run_log().cloned()
    }

    /// Returns the directory that stands in for `/opt/cloudhsm/run`.
    pub(super) fn run_directory(&self) -> PathBuf {
        match self.handle.directory() {
            Some(directory) => directory.path().with_file_name("run"),
            None => directory_of(&self.path).to_owned(),
        }
    }

    /// Runs `action` on the current environment. Returns its result, and how long the application
    /// should be kept waiting to simulate the HSMs' response time.
    pub(super) fn run<T>(
        &mut self,
        access: Access,
        action: impl FnOnce(&mut Token, Context) -> Result<T>,
    ) -> Result<(Result<T>, Duration)> {
        if access == Access::Read {
            self.refresh()?;
        }
        let client = self.handle.client();
        let now = self.clock.now();
        let start = self.world.clock.max(now);
        let is_due = self
            .world
            .account()
            .is_some_and(|account| account.is_due(start));
        let (result, micros) = if access == Access::Read && self.is_steady && !is_due {
            self.world.clock = start;
            let outcome = run_in(&mut self.world, client, |context| {
                action(&mut self.token, context)
            });
            self.world.clock = start;
            self.handle.ensure_intact().map_err(device_error)?;
            outcome
        } else {
            let stamp = self.stamp.take();
            let update = self.handle.update_world(&mut self.world, |world| {
                world.clock = world.clock.max(now);
                world.settle();
                run_in(world, client, |context| action(&mut self.token, context))
            });
            self.clock.set(self.world.clock);
            self.is_steady = self.token.is_steady(&self.world.cluster);
            self.stamp = stamp.and_then(|stamp| {
                stamp.after_append(&self.path, |metadata| self.handle.is_last_save(metadata))
            });
            update.map_err(device_error)?
        };
        Ok((result, self.clock.pace().real_duration(micros)))
    }

    /// Reloads `world` if the state file has changed.
    fn refresh(&mut self) -> Result<()> {
        if self
            .stamp
            .as_ref()
            .is_some_and(|stamp| stamp.is_current(&self.path))
        {
            return Ok(());
        }
        // Take the stamp first, so that a change during the reload causes another reload.
        let stamp = FileStamp::new(&self.path);
        self.stamp = None;
        // The change is usually this process's own.
        if !stamp
            .as_ref()
            .is_some_and(|stamp| self.handle.is_current(&stamp.file))
        {
            self.handle
                .update_world(&mut self.world, |_| ())
                .map_err(device_error)?;
        }
        // Another process may have skipped ahead in simulated time.
        if self.world.clock > self.clock.now() {
            self.clock.set(self.world.clock);
        }
        self.is_steady = self.token.is_steady(&self.world.cluster);
        self.stamp = stamp;
        Ok(())
    }

    /// Records a call that isn't simulated, so that `hsm-dojo check` can report it.
    pub(super) fn record_unsupported(&mut self, notice: &str) -> Result<()> {
        self.stamp = None;
        self.handle
            .update_world(&mut self.world, |world| world.record_unsupported(notice))
            .map_err(device_error)
    }
}

/// Runs `action` and returns its result, along with the simulated microseconds that it took.
fn run_in<T>(world: &mut World, client: Client, action: impl FnOnce(Context) -> T) -> (T, u64) {
    let start = world.clock;
    let result = action(Context {
        network: Network::new(&mut world.cluster, &mut world.clock, client)
            .with_real_time(Some(unix_now())),
        salt: &world.salt,
        console: &mut Console::default(),
    });
    (result, world.clock.micros() - start.micros())
}

fn device_error(error: StoreError) -> Error {
    Code::DEVICE_ERROR.because(error.to_string())
}
