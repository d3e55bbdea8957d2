//! Changes of a world that separate processes share. For each change the world is locked, loaded, changed, saved and
//! unlocked; it is not locked while this process waits for input.

use dojo_cluster::hsm::Client;

use super::{
    failure::{Failure, StateError},
    lab_clock::Pace,
    origin::Origin,
    settings::Settings,
    state_file::{ProcessSlot, SharedWorld, State, StateFile},
};
use crate::{
    host::Flavour,
    lab::{FIRST_TERMINAL, Lab},
};

/// The world of this process, in a state file if there is one.
#[derive(Debug)]
pub(super) struct Exchange {
    file: Option<StateFile>,
    settings: Settings,
    /// How the world began, as far as it is known.
    pub origin: Option<Origin>,
    /// This process, as the others know it.
    presence: Option<ProcessSlot>,
    /// True after the first change.
    open: bool,
}

impl Exchange {
    /// Opens the state file of the settings. Returns it with a lab in which the world begins if it does not exist.
    /// `flavour` is that of its machines where the settings name none.
    pub fn open(settings: Settings, flavour: Flavour) -> Result<(Self, Lab), Failure> {
        let file = settings.state.as_deref().map(StateFile::open).transpose()?.map(StateFile::recent_records_only);
        let origin = settings.origin(flavour);
        let lab = Lab::new(origin.start(), None);
        let presence = file.as_ref().map(|file| file.lock()?.enter()).transpose()?;
        Ok((Self { file, settings, origin: Some(origin), presence, open: false }, lab))
    }

    /// Returns the client that holds the device sessions of this process.
    pub fn client(&self) -> Client {
        self.presence.as_ref().map_or(Client(FIRST_TERMINAL), |presence| presence.client)
    }

    /// Reads all audit records of the world, not only the recent ones.
    pub fn with_old_records(self) -> Self {
        Self { file: self.file.map(StateFile::with_old_records), ..self }
    }

    /// Changes the world as other processes have left it. `act` gets the world's origin if there was none to load, and
    /// may replace it. Nothing is saved if it fails.
    pub fn change<T>(
        &mut self,
        lab: &mut Lab,
        act: impl FnOnce(&mut Lab, Option<&mut Origin>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let client = self.client();
        let opened = std::mem::replace(&mut self.open, true);
        let Some(file) = &self.file else {
            let origin = if opened { None } else { self.origin.as_mut() };
            return act(lab, origin);
        };
        let lock = file.lock()?;
        let Some(mut state) = lock.read()? else {
            if opened {
                // This process may have only the newest audit records, and whoever removed the world wants a new one.
                return Err(file.error(StateError::Removed));
            }
            let outcome = act(lab, self.origin.as_mut())?;
            let world = lab.world().clone();
            let state = State::World(Box::new(SharedWorld { world, origin: self.origin.clone() }));
            lock.save(&state)?;
            return Ok(outcome);
        };
        self.settings.check(file, &state)?;
        self.origin = state.origin();
        let world = state.world().clone();
        if world != *lab.world() {
            lab.forget_history();
        }
        // Also where both are equal: the file knows its audit records by where they are in memory.
        lab.set_world(world);
        // An earlier process with the number of this one has ended.
        lab.drop_lost_clients(|other| if other == client { opened } else { file.is_present(&state, other) });
        let outcome = act(lab, None)?;
        if state.world() != lab.world() {
            state.set_world(lab.world().clone());
            lock.save(&state)?;
        }
        Ok(outcome)
    }

    /// Ends the device sessions of this process, which ends.
    pub fn leave(&mut self, lab: &mut Lab) -> Result<(), Failure> {
        let client = self.client();
        match lab.world().cluster.clients().contains(&client) {
            true => self.change(lab, |lab, _| {
                lab.drop_lost_clients(|other| other != client);
                Ok(())
            }),
            false => Ok(()),
        }
    }

    /// True if lab time does not follow real time.
    pub fn has_fixed_clock(&self) -> bool {
        self.settings.seed.is_some() || self.origin.as_ref().is_some_and(|origin| origin.fixed_clock)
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
    pub fn is_kept(&self) -> bool {
        self.file.is_some()
    }
}
