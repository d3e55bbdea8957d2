//! Changes of a world that separate processes share. For each change the world is locked, loaded, changed, saved and
//! unlocked; it is not locked while this process waits for input.

use dojo_cluster::hsm::Client;
use dojo_lab::{
    host::{Flavour, Preset},
    lab::{FIRST_TERMINAL, Lab, Start},
};
use dojo_store::{Origin, ProcessSlot, SharedWorld, State, StateError, StateFile};

use super::{
    client_folder::{ClientFolder, synced_files},
    lab_clock::{Pace, micros_since_change},
    settings::Settings,
};
use crate::failure::Failure;

/// The world of this process, in a state file if there is one.
#[derive(Debug)]
pub(crate) struct WorldHandle {
    file: Option<StateFile>,
    settings: Settings,
    /// How the world began, as far as it is known.
    pub origin: Option<Origin>,
    /// This process, as the others know it.
    presence: Option<ProcessSlot>,
    /// The real files of its client, if it has any.
    folder: Option<ClientFolder>,
    /// There was no world to load.
    is_new: bool,
    /// True after the first change.
    open: bool,
}

impl WorldHandle {
    /// Opens the state file of the settings. Returns it with a lab that has its world, or in which that begins.
    /// `flavour` is that of its machines where the settings name none.
    pub fn open(settings: Settings, flavour: Flavour) -> Result<(Self, Lab), Failure> {
        let file = settings
            .state
            .as_deref()
            .map(StateFile::open)
            .transpose()?
            .map(StateFile::recent_records_only);
        let lock = file.as_ref().map(StateFile::lock).transpose()?;
        let presence = lock.as_ref().map(|lock| lock.enter()).transpose()?;
        let state = lock.as_ref().map(|lock| lock.read()).transpose()?.flatten();
        let origin = settings.origin(flavour);
        // The largest preset takes longer to make than a command.
        let preset = if state.is_some() {
            Preset::default()
        } else {
            origin.preset
        };
        let mut lab = Lab::new(
            Start {
                preset,
                ..origin.start()
            },
            None,
        );
        let mut folder = None;
        if let Some(file) = &file {
            if let Some(state) = &state {
                settings.check(file, state)?;
                lab.set_world(state.world().clone());
            }
            folder = ClientFolder::find(file.path(), state.as_ref(), settings.installed.as_ref());
            if let Some(folder) = folder
                .as_ref()
                .filter(|folder| !folder.is_linked_from(file.path(), state.as_ref()))
            {
                folder.refresh_untouched(lab.world())?;
            }
        }
        drop(lock);
        let (is_new, origin) = (
            state.is_none(),
            state.map_or(Some(origin), |state| state.origin()),
        );
        Ok((
            Self {
                file,
                settings,
                origin,
                presence,
                folder,
                is_new,
                open: false,
            },
            lab,
        ))
    }

    /// Returns the real files of the client, if the world has any.
    pub fn folder(&self) -> Option<&ClientFolder> {
        self.folder.as_ref()
    }

    /// Gives a world that does not exist yet the addresses of a configuration.
    pub fn adopt_addresses(&mut self, lab: &mut Lab, hosts: &[String]) {
        if let Some(origin) = self
            .origin
            .as_mut()
            .filter(|_| self.is_new && !hosts.is_empty())
        {
            origin.adopt(hosts);
            lab.set_world(origin.world());
        }
    }

    /// Returns the client that holds the device sessions of this process.
    pub fn client(&self) -> Client {
        self.presence
            .as_ref()
            .map_or(Client(FIRST_TERMINAL), |presence| presence.client)
    }

    /// Reads all audit records of the world, not only the recent ones.
    pub fn with_old_records(self) -> Self {
        Self {
            file: self.file.map(StateFile::with_old_records),
            ..self
        }
    }

    /// Reads the contents of the world's backups, which only a command that restores one needs.
    pub fn with_backup_contents(self) -> Self {
        Self {
            file: self.file.map(StateFile::with_backup_contents),
            ..self
        }
    }

    /// Changes the world as other processes have left it. Nothing is saved if `act` fails.
    pub fn update<T>(
        &mut self,
        lab: &mut Lab,
        act: impl FnOnce(&mut Lab) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let client = self.client();
        let opened = std::mem::replace(&mut self.open, true);
        let Some(file) = &self.file else {
            return act(lab);
        };
        let lock = file.lock()?;
        let (mut state, mut is_changed) = match lock.read()? {
            Some(state) => (state, false),
            // This process may have only the newest audit records, and whoever removed the world wants a new one.
            None if opened || !self.is_new => return Err(file.error(StateError::Removed).into()),
            None => (
                State::World(Box::new(SharedWorld::new(
                    lab.world().clone(),
                    self.origin.clone(),
                ))),
                true,
            ),
        };
        self.settings.check(file, &state)?;
        self.origin = state.origin();
        let mut world = state.world().clone();
        if let Some(folder) = &self.folder {
            folder.import(&mut world);
            is_changed |= !opened && folder.link_from(file.path(), &mut state, true);
        }
        // Only a shell has a history. A tool couldn't even compare the worlds, since it doesn't load backups.
        let has_history = lab.undo_labels().chain(lab.redo_labels()).next().is_some();
        if has_history && world != *lab.world() {
            lab.forget_history();
        }
        // A script may sleep between two processes while the service works.
        if !opened
            && !self.has_fixed_clock()
            && world
                .account()
                .is_some_and(|account| account.pending().is_some())
        {
            world.clock = world.clock.plus_micros(micros_since_change(file.path()));
            world.settle();
        }
        let before = synced_files(&world);
        // Also where both are equal: the file knows its audit records by where they are in memory.
        lab.set_world(world);
        // An earlier process with the number of this one has ended.
        lab.drop_lost_clients(|other| {
            if other == client {
                opened
            } else {
                file.is_present(&state, other)
            }
        });
        let outcome = act(lab);
        file.ensure_intact()?;
        let outcome = outcome?;
        self.folder
            .iter()
            .try_for_each(|folder| folder.export(&before, lab.world()))?;
        if is_changed || state.world() != lab.world() {
            state.set_world(lab.world().clone());
            lock.save(&state)?;
        }
        Ok(outcome)
    }

    /// Ends the device sessions of this process, which ends.
    pub fn close_sessions(&mut self, lab: &mut Lab) -> Result<(), Failure> {
        let client = self.client();
        match lab.world().cluster.clients().contains(&client) {
            true => self.update(lab, |lab| {
                lab.drop_lost_clients(|other| other != client);
                Ok(())
            }),
            false => Ok(()),
        }
    }

    /// True if lab time does not follow real time.
    pub fn has_fixed_clock(&self) -> bool {
        self.settings.seed.is_some()
            || self
                .origin
                .as_ref()
                .is_some_and(|origin| origin.fixed_clock)
    }

    /// Returns how long waiting takes.
    pub fn pace(&self) -> Pace {
        self.settings.pace
    }

    /// True if the first command that is not simulated ends the run.
    pub fn is_strict(&self) -> bool {
        self.settings.strict
    }

    /// True if the world outlives this process.
    pub fn is_persistent(&self) -> bool {
        self.file.is_some()
    }
}
