//! Which world a command is for: the options, then the environment, then the file of an installation.

use std::{
    hash::{BuildHasher, RandomState},
    path::PathBuf,
    process,
};

use dojo_lab::{
    host::{Flavour, Preset},
    lab::Start,
};
use dojo_store::{Origin, State, StateError, StateFile};

use super::{
    installation::Installation,
    lab_clock::{Pace, unix_now},
};
use crate::{
    args::{environment, options::WorldOptions},
    failure::Failure,
};

/// Which world a command is for, and how it begins if it does not exist.
#[derive(Debug)]
pub(crate) struct Settings {
    /// State file.
    pub state: Option<PathBuf>,
    /// Preset of a new world.
    pub preset: Option<Preset>,
    /// Seed of a new world, if one was given.
    pub seed: Option<u64>,
    /// End at the first command that is not simulated.
    pub strict: bool,
    /// How long waiting takes.
    pub pace: Pace,
    /// Flavour of the machines of a new world, if one was given.
    flavour: Option<Flavour>,
    /// What the options and the environment ask for, which must fit a world that exists.
    asked: (Option<Preset>, Option<u64>, Option<Flavour>),
    /// The options ask for a new world where there is none.
    pub creates_world: bool,
    /// The installation through which the program was started.
    pub installed: Option<Installation>,
}

impl Settings {
    /// Returns the settings from options and environment, and from the folder in which the program was installed.
    pub fn new(
        world_options: WorldOptions,
        installation: Option<Installation>,
    ) -> Result<Self, Failure> {
        let installed = installation.clone().unwrap_or_default();
        let asked = (
            world_options.preset.or(environment::preset()?),
            world_options.seed.or(environment::seed()?),
            world_options.flavour,
        );
        Ok(Self {
            preset: asked.0.or(installed.preset),
            seed: asked.1.or(installed.seed),
            strict: world_options.strict || environment::strict().unwrap_or(installed.strict),
            pace: environment::pace(world_options.real_time)?
                .or(installed.pace())
                .unwrap_or(Pace::Skip),
            flavour: asked.2.or(installed.host),
            asked,
            creates_world: world_options.preset.is_some() || world_options.seed.is_some(),
            state: world_options
                .state
                .or_else(environment::state)
                .or(installed.state),
            installed: installation,
        })
    }

    /// Returns the settings of a lesson. A lesson names its own world, and its file is that of the options.
    pub fn for_lesson(world_options: WorldOptions) -> Result<Self, Failure> {
        let seed = world_options.seed.or(environment::seed()?);
        Ok(Self {
            state: world_options.state,
            preset: None,
            seed,
            strict: world_options.strict || environment::strict().unwrap_or(false),
            pace: environment::pace(world_options.real_time)?.unwrap_or(Pace::Skip),
            flavour: None,
            asked: (None, seed, None),
            creates_world: false,
            installed: None,
        })
    }

    /// Returns what an installation for this state file has to say.
    pub fn to_installation(&self, state: PathBuf) -> Installation {
        let speed = match self.pace {
            Pace::Skip => None,
            Pace::Speed(speed) => Some(speed.to_string()),
        };
        let Self {
            preset,
            seed,
            flavour: host,
            strict,
            ..
        } = *self;
        Installation {
            state: Some(state),
            preset,
            seed,
            host,
            strict,
            speed,
            ..Installation::default()
        }
    }

    /// Returns the seed of a new world: an unpredictable one if none was given.
    pub fn seed_or_random(&self) -> u64 {
        self.seed
            .unwrap_or_else(|| RandomState::new().hash_one(process::id()))
    }

    /// Returns how a new world begins. `flavour` is that of its machines where the options name none.
    pub fn origin(&self, flavour: Flavour) -> Origin {
        let origin = Origin {
            preset: self.preset.unwrap_or_default(),
            flavour: self.flavour.unwrap_or(flavour),
            seed: self.seed_or_random(),
            fixed_clock: self.seed.is_some(),
            ..Origin::default()
        };
        Origin::of_lab(&origin.start().on(unix_now()))
    }

    /// Checks that a saved state began as the options and the environment say, as far as the file tells.
    pub fn check(&self, file: &StateFile, state: &State) -> Result<(), Failure> {
        let (preset, seed, flavour) = self.asked;
        let flavour = flavour.is_none_or(|flavour| state.world().instance.flavour == flavour);
        let began = state.origin().is_none_or(|origin| {
            preset.is_none_or(|preset| origin.preset == preset)
                && seed.is_none_or(|seed| origin.seed == seed)
        });
        match flavour && began {
            true => Ok(()),
            false => Err(file
                .error(StateError::OtherLab(describe_state(state)))
                .into()),
        }
    }
}

/// Describes how a saved state began.
pub(crate) fn describe_state(state: &State) -> String {
    let sandbox = |what: &str, origin: &Origin| {
        format!(
            "{what} (preset {}, host {}, seed {})",
            origin.preset.id(),
            origin.flavour.id(),
            origin.seed
        )
    };
    match state {
        State::Lab(lab) => match lab.start() {
            Start {
                lesson: Some(id), ..
            } => format!("the lesson {id}"),
            start => sandbox("a sandbox", &Origin::of_lab(start)),
        },
        State::World(shared) => match &shared.origin {
            Some(origin) => sandbox("an environment", origin),
            None => format!(
                "an environment (host {})",
                shared.world.instance.flavour.id()
            ),
        },
    }
}
