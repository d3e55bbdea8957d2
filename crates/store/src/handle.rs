//! Updates a world (the simulated cluster and machines) that processes share through a state file.
//!
//! Each update locks the file, loads the world, changes it, saves it, and unlocks the file. The
//! lock is never held while the process waits for input.

use std::fs::{File, Metadata};

use dojo_cluster::hsm::Client;
use dojo_lab::{FIRST_TERMINAL, Lab, Start};
use dojo_machine::Flavour;
use dojo_world::{Preset, World};

use crate::{
    FileError, Origin, ProcessSlot, SharedWorld, State, StateError, StateFile, StoreError,
    client_directory::{ClientDirectory, synced_files},
    lab_clock::{Pace, time_after_pause},
    notice::print_notice,
    paths::absolute,
    run_log::{Entry, RunLog},
    settings::Settings,
};

/// Keeps a lab's world (its simulated cluster and machines) in sync with a state file. Without a
/// state file, updates only affect the lab in memory.
#[derive(Debug)]
pub struct WorldHandle {
    file: Option<StateFile>,
    settings: Settings,
    /// The world's creation settings, or `None` if the state file doesn't record them.
    pub origin: Option<Origin>,
    /// A lock that's held until this process exits, so other processes can tell that it's running.
    slot: Option<ProcessSlot>,
    /// The configuration directory, if the state file belongs to an installation.
    directory: Option<ClientDirectory>,
    /// Whether this handle created a new world instead of loading a saved one.
    is_new: bool,
    has_updated: bool,
    /// Whether the latest update succeeded, so that the lab has no unsaved changes.
    is_saved: bool,
    /// Whether updates copy files to and from `directory`.
    syncs_directory: bool,
    saving: Saving,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Saving {
    On,
    Off,
}

/// A process's own copy of the shared world, with or without a lab around it.
trait LocalCopy {
    fn world(&self) -> &World;

    fn set_world(&mut self, world: World);

    fn drop_lost_clients(&mut self, is_alive: impl Fn(Client) -> bool);

    /// Receives the saved world, before an update changes anything.
    fn compare_with_saved(&mut self, _saved: &World) {}
}

impl LocalCopy for World {
    fn world(&self) -> &World {
        self
    }

    fn set_world(&mut self, world: World) {
        *self = world;
    }

    fn drop_lost_clients(&mut self, is_alive: impl Fn(Client) -> bool) {
        Self::drop_lost_clients(self, is_alive);
    }
}

impl LocalCopy for Lab {
    fn world(&self) -> &World {
        Self::world(self)
    }

    fn set_world(&mut self, world: World) {
        Self::set_world(self, world);
    }

    fn drop_lost_clients(&mut self, is_alive: impl Fn(Client) -> bool) {
        Self::drop_lost_clients(self, is_alive);
    }

    /// If another process changed the world, clears the undo history so that undo can't revert that
    /// change. Standalone tools have no history, so they skip the comparison, which would be
    /// unreliable anyway because those tools don't load backup contents.
    fn compare_with_saved(&mut self, saved: &World) {
        let has_history = self
            .undo_labels()
            .chain(self.redo_labels())
            .next()
            .is_some();
        if has_history && saved != self.world() {
            self.clear_undo_history();
        }
    }
}

impl WorldHandle {
    /// Opens the state file named in `settings`. Returns the handle and a lab that holds the saved
    /// world, or a new world if nothing is saved.
    ///
    /// A new world uses `default_flavour` unless the settings specify an operating system. It isn't
    /// saved until the first [`Self::update`].
    pub fn open(settings: Settings, default_flavour: Flavour) -> Result<(Self, Lab), StoreError> {
        let origin = settings.origin(default_flavour);
        let start = origin.start();
        let (handle, saved) = Self::open_file(settings, origin)?;
        let Some(world) = saved else {
            return Ok((handle, Lab::new(start, None)));
        };

        // The saved world replaces the lab's, so don't waste time on the requested preset. Building
        // the largest preset takes longer than running a command.
        let preset = Preset::default();
        let mut lab = Lab::new(Start { preset, ..start }, None);
        lab.set_world(world);
        Ok((handle, lab))
    }

    /// Like [`Self::open`], but quicker, for a process that has no terminal and so needs no lab.
    pub fn open_world(
        settings: Settings,
        default_flavour: Flavour,
    ) -> Result<(Self, World), StoreError> {
        let origin = settings.origin(default_flavour);
        let (handle, saved) = Self::open_file(settings, origin.clone())?;
        Ok((handle, saved.unwrap_or_else(|| origin.world())))
    }

    /// Returns a handle, and the saved world if there is one. `origin` applies only to a new world.
    fn open_file(settings: Settings, origin: Origin) -> Result<(Self, Option<World>), StoreError> {
        let file = settings
            .state
            .as_deref()
            .map(StateFile::open)
            .transpose()?
            .map(StateFile::recent_records_only);
        let lock = file.as_ref().map(StateFile::lock).transpose()?;
        let slot = lock
            .as_ref()
            .map(|lock| lock.register_process())
            .transpose()?;
        let state = lock.as_ref().map(|lock| lock.read()).transpose()?.flatten();

        let saved = state.as_ref().map(|state| state.world().clone());

        let mut directory = None;
        if let Some(file) = &file {
            if let Some(state) = &state {
                settings.check(file, state)?;
            }
            directory =
                ClientDirectory::find(file.path(), state.as_ref(), settings.installation.as_ref());
            if let Some(directory) = &directory
                && !directory.is_linked_from(file.path(), state.as_ref())
            {
                directory.refresh_untouched(&saved.clone().unwrap_or_else(|| origin.world()))?;
            }
        }
        drop(lock);

        let is_new = state.is_none();
        let origin = state.map_or(Some(origin), |state| state.origin());
        let handle = Self {
            file,
            settings,
            origin,
            slot,
            directory,
            is_new,
            has_updated: false,
            is_saved: false,
            syncs_directory: true,
            saving: Saving::On,
        };
        Ok((handle, saved))
    }

    /// Returns the configuration directory, if the state file belongs to an installation.
    pub fn directory(&self) -> Option<&ClientDirectory> {
        self.directory.as_ref()
    }

    /// Rebuilds a newly created world so that its HSMs use the IP addresses in `hosts`, which come
    /// from a configuration file. Has no effect on a world that was loaded from the state file.
    pub fn adopt_addresses(&mut self, lab: &mut Lab, hosts: &[String]) {
        if self.is_new
            && !hosts.is_empty()
            && let Some(origin) = &mut self.origin
        {
            origin.adopt_addresses(hosts);
            lab.set_world(origin.world());
        }
    }

    /// Returns the client ID for this process's HSM sessions.
    pub fn client(&self) -> Client {
        self.slot
            .as_ref()
            .map_or(Client(FIRST_TERMINAL), |slot| slot.client)
    }

    /// Makes later updates load the full audit logs instead of only the recent records.
    pub fn with_old_records(self) -> Self {
        Self {
            file: self.file.map(StateFile::with_old_records),
            ..self
        }
    }

    /// Makes later updates load backup contents, which are needed only to restore a backup.
    pub fn with_backup_contents(self) -> Self {
        Self {
            file: self.file.map(StateFile::with_backup_contents),
            ..self
        }
    }

    /// Makes later updates append to the state file instead of rewriting it, even if it's small.
    pub fn always_appending(self) -> Self {
        Self {
            file: self.file.map(StateFile::always_appending),
            ..self
        }
    }

    /// Stops syncing the configuration directory, for a process that never runs the tools.
    pub fn without_directory(self) -> Self {
        Self {
            syncs_directory: false,
            ..self
        }
    }

    /// Loads the latest world into `lab`, calls `change`, and saves the result, all while holding
    /// the state file's lock.
    pub fn update<T>(
        &mut self,
        lab: &mut Lab,
        change: impl FnOnce(&mut Lab) -> T,
    ) -> Result<T, StoreError> {
        self.try_update(lab, |lab| Ok(change(lab)))
    }

    /// Like [`Self::update`], for a handle from [`Self::open_world`].
    pub fn update_world<T>(
        &mut self,
        world: &mut World,
        change: impl FnOnce(&mut World) -> T,
    ) -> Result<T, StoreError> {
        self.update_copy(world, |world| Ok(change(world)))
    }

    /// Makes each update discard its change instead of saving it.
    #[must_use]
    pub fn without_saving(self) -> Self {
        Self {
            saving: Saving::Off,
            ..self
        }
    }

    /// Like [`Self::update`], for a change that can fail. Nothing is saved if it does.
    pub fn try_update<T, E: From<StoreError> + From<FileError>>(
        &mut self,
        lab: &mut Lab,
        change: impl FnOnce(&mut Lab) -> Result<T, E>,
    ) -> Result<T, E> {
        self.update_copy(lab, change)
    }

    fn update_copy<C: LocalCopy, T, E: From<StoreError> + From<FileError>>(
        &mut self,
        copy: &mut C,
        change: impl FnOnce(&mut C) -> Result<T, E>,
    ) -> Result<T, E> {
        let own_client = self.client();
        let is_first_update = !self.has_updated;
        self.has_updated = true;
        self.is_saved = false;
        let Some(file) = &self.file else {
            return change(copy);
        };

        let lock = file.lock()?;
        let (mut state, is_new_file) = match lock.read()? {
            Some(state) => (state, false),
            None if is_first_update && self.is_new => {
                let shared = SharedWorld::new(copy.world().clone(), self.origin.clone());
                (State::World(Box::new(shared)), true)
            }
            // Don't recreate a deleted file. This process might not have the older audit records,
            // and whoever deleted the file wants a fresh start.
            None => return Err(file.error(StateError::Removed).into()),
        };
        let mut needs_save = is_new_file;
        self.settings.check(file, &state)?;
        self.origin = state.origin();

        let mut world = state.world().clone();
        let directory = self.directory.as_ref().filter(|_| self.syncs_directory);
        if let Some(directory) = directory {
            directory.import(&mut world);
            if is_first_update {
                needs_save |= directory.link_from(file.path(), &mut state, true);
            }
        }

        copy.compare_with_saved(&world);

        let speed = (!self.has_fixed_clock()).then_some(1.0);
        if is_first_update && let Some(now) = time_after_pause(&world, file.path(), speed) {
            world.clock = now;
            world.settle();
        }

        let files_before = directory.map(|_| synced_files(&world));
        // Replace the copy even if it equals the loaded world. The state file uses pointer
        // identity to tell which audit records are already saved.
        copy.set_world(world);
        // Client numbers are reused. On the first update, any sessions under this process's number
        // were left by an earlier process.
        copy.drop_lost_clients(|client| {
            if client == own_client {
                !is_first_update
            } else {
                file.is_client_alive(&state, client)
            }
        });

        let result = change(copy);
        file.ensure_intact()?;
        let output = result?;
        if self.saving == Saving::Off {
            return Ok(output);
        }

        if let Some((directory, files_before)) = directory.zip(files_before) {
            directory.export(&files_before, copy.world())?;
        }
        if let Some(log) = self.run_log() {
            let calls = copy.world().unsupported.since(&state.world().unsupported);
            if !calls.is_empty() {
                log.append(&Entry::Unsimulated(absolute(file.path()), calls));
            }
        }
        if needs_save || state.world() != copy.world() {
            state.set_world(copy.world().clone());
            lock.save(&state)?;
        }
        // A mistyped path would otherwise look like a cluster that has lost its changes.
        if is_new_file && let Some(origin) = &self.origin {
            let path = file.path().canonicalize();
            print_notice(&format!(
                "Started a new state file, {}, from the {} preset.",
                path.as_deref().unwrap_or(file.path()).display(),
                origin.preset.id()
            ));
        }
        self.is_saved = true;
        Ok(output)
    }

    /// Returns `true` if `metadata` has the inode and size that the latest update left a journal
    /// with. An inode can be reused, so the caller must have had it open since before that update.
    pub fn is_last_save(&self, metadata: &Metadata) -> bool {
        let file = self.file.as_ref();
        self.is_saved && file.is_some_and(|file| file.is_last_save(metadata))
    }

    /// Returns `true` if the lab is known to match `file`, a newly opened handle to the state file.
    /// This is much faster than an update.
    pub fn is_current(&self, file: &File) -> bool {
        self.is_saved
            && self
                .file
                .as_ref()
                .is_some_and(|state| state.is_current(file))
    }

    /// Saves `notice` in the record of unsupported calls, which `hsm-dojo check` reports.
    pub fn record_unsupported(&mut self, lab: &mut Lab, notice: &str) -> Result<(), StoreError> {
        self.update(lab, |lab| {
            let mut world = lab.world().clone();
            world.record_unsupported(notice);
            lab.set_world(world);
        })
    }

    /// Fails if damaged key data has been found since the last update. Keys are parsed on first
    /// use, so call this after using them outside of an update.
    pub fn ensure_intact(&self) -> Result<(), StoreError> {
        Ok(self
            .file
            .as_ref()
            .map_or(Ok(()), StateFile::ensure_intact)?)
    }

    /// Closes any HSM sessions that this process still has open. Call this before exiting.
    pub fn close_sessions(&mut self, lab: &mut Lab) -> Result<(), StoreError> {
        let own_client = self.client();
        if !lab
            .world()
            .cluster
            .current()
            .clients()
            .contains(&own_client)
        {
            return Ok(());
        }
        self.update(lab, |lab| {
            lab.drop_lost_clients(|client| client != own_client);
        })
    }

    /// Returns `true` if the simulated clock stands still between commands, as with `--seed`.
    pub fn has_fixed_clock(&self) -> bool {
        self.settings.seed.is_some()
            || self
                .origin
                .as_ref()
                .is_some_and(|origin| origin.fixed_clock)
    }

    /// Returns the log of the `hsm-dojo run` that this process is part of, if any.
    pub fn run_log(&self) -> Option<&RunLog> {
        self.settings.run_log.as_ref()
    }

    /// Returns how fast simulated delays pass.
    pub fn pace(&self) -> Pace {
        self.settings.pace
    }

    /// Returns `true` if the program should exit as soon as it hits an unsimulated command.
    pub fn is_strict(&self) -> bool {
        self.settings.strict
    }

    /// Returns `true` if the world is backed by a state file rather than kept only in memory.
    pub fn is_persistent(&self) -> bool {
        self.file.is_some()
    }
}
