//! Combines command-line options, environment variables, and an installation's settings file, in
//! that order of precedence.

use std::{
    hash::{BuildHasher, RandomState},
    path::PathBuf,
    process,
};

use dojo_lab::Start;
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::{
    Origin, State, StateError, StateFile, StoreError, environment,
    installation::Installation,
    lab_clock::{Pace, unix_now},
    run_log::RunLog,
};

/// The options that select a world (a simulated environment) and control how it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WorldOptions {
    /// The state file's path (`--state`).
    pub state: Option<PathBuf>,
    /// The starting state for a new world.
    pub preset: Option<Preset>,
    /// The random seed for a new world.
    pub seed: Option<u64>,
    /// The operating system for a new world (`--host`).
    pub flavour: Option<Flavour>,
    /// Whether to exit at the first command that isn't simulated.
    pub strict: bool,
    /// Whether to wait for simulated delays instead of skipping them.
    pub real_time: bool,
}

/// The resolved settings for one run: which state file to use, and how to create a world (the
/// simulated cluster and machines) if there isn't one yet.
#[derive(Debug)]
pub struct Settings {
    /// The path of the state file, or `None` to keep the world in memory.
    pub state: Option<PathBuf>,
    /// The starting state for a new world.
    pub preset: Option<Preset>,
    /// The random seed, if the user chose one. With a seed, the simulated clock also stands still
    /// between commands, so output is reproducible.
    pub seed: Option<u64>,
    /// Whether to exit on the first unsimulated command.
    pub strict: bool,
    /// How fast simulated delays pass.
    pub pace: Pace,
    flavour: Option<Flavour>,
    requested: Requested,
    /// Whether a subcommand can use a new world instead of failing when nothing is saved yet. This
    /// is `true` if `--preset` or `--seed` was specified.
    pub creates_world: bool,
    /// The installation that launched the program through one of its links, if any.
    pub installation: Option<Installation>,
    /// The log of the `hsm-dojo run` that this process is part of, if any.
    pub run_log: Option<RunLog>,
}

/// The settings that the user explicitly requested through options or environment variables. An
/// existing world (the saved cluster and machines) must match them. An installation's settings
/// aren't included, since they apply only to a new world.
#[derive(Clone, Copy, Debug, Default)]
struct Requested {
    preset: Option<Preset>,
    seed: Option<u64>,
    flavour: Option<Flavour>,
}

impl Settings {
    /// Combines `options`, the environment variables, and the installation's defaults, in that
    /// order of precedence. Fails if an environment variable is invalid.
    pub fn new(
        options: WorldOptions,
        installation: Option<Installation>,
    ) -> Result<Self, StoreError> {
        let defaults = installation.clone().unwrap_or_default();
        let requested = Requested {
            preset: options.preset.or(environment::preset()?),
            seed: options.seed.or(environment::seed()?),
            flavour: options.flavour,
        };
        Ok(Self {
            preset: requested.preset.or(defaults.preset),
            seed: requested.seed.or(defaults.seed),
            strict: options.strict || environment::strict().unwrap_or(defaults.strict),
            pace: environment::pace(options.real_time)?
                .or(defaults.pace())
                .unwrap_or(Pace::Skip),
            flavour: requested.flavour.or(defaults.host),
            requested,
            creates_world: options.preset.is_some() || options.seed.is_some(),
            state: options.state.or_else(environment::state).or(defaults.state),
            run_log: RunLog::find(installation.as_ref()),
            installation,
        })
    }

    /// Resolves the settings for a lesson or drill, which defines its own world. `HSM_DOJO_STATE`
    /// and `HSM_DOJO_PRESET` are ignored.
    pub fn for_lesson(options: WorldOptions) -> Result<Self, StoreError> {
        let seed = options.seed.or(environment::seed()?);
        Ok(Self {
            state: options.state,
            preset: None,
            seed,
            strict: options.strict || environment::strict().unwrap_or(false),
            pace: environment::pace(options.real_time)?.unwrap_or(Pace::Skip),
            flavour: None,
            requested: Requested {
                seed,
                ..Requested::default()
            },
            creates_world: false,
            installation: None,
            run_log: None,
        })
    }

    /// Converts these settings to an installation that uses the state file at `state`.
    pub fn to_installation(&self, state: PathBuf) -> Installation {
        let speed = match self.pace {
            Pace::Skip => None,
            Pace::Speed(speed) => Some(speed.to_string()),
        };
        Installation {
            state: Some(state),
            preset: self.preset,
            seed: self.seed,
            host: self.flavour,
            strict: self.strict,
            speed,
            ..Installation::default()
        }
    }

    /// Returns the user's seed if there is one, or else a different random seed on each call.
    pub fn seed_or_random(&self) -> u64 {
        self.seed
            .unwrap_or_else(|| RandomState::new().hash_one(process::id()))
    }

    /// Returns the parameters for creating a new world. `default_flavour` applies unless the
    /// settings specify an operating system.
    pub fn origin(&self, default_flavour: Flavour) -> Origin {
        let origin = Origin {
            preset: self.preset.unwrap_or_default(),
            flavour: self.flavour.unwrap_or(default_flavour),
            seed: self.seed_or_random(),
            fixed_clock: self.seed.is_some(),
            ..Origin::default()
        };
        Origin::from_start(&origin.start().with_real_date(unix_now()))
    }

    /// Fails if `state` was created with a different preset, seed, or operating system than the
    /// user requested. The preset and seed are checked only if the file records them.
    pub fn check(&self, file: &StateFile, state: &State) -> Result<(), StoreError> {
        let Requested {
            preset,
            seed,
            flavour,
        } = self.requested;
        let flavour_matches =
            flavour.is_none_or(|flavour| state.world().instance.flavour == flavour);
        let origin_matches = state.origin().is_none_or(|origin| {
            preset.is_none_or(|preset| origin.preset == preset)
                && seed.is_none_or(|seed| origin.seed == seed)
        });

        if flavour_matches && origin_matches {
            Ok(())
        } else {
            Err(file
                .error(StateError::OptionsMismatch(describe_state(state)))
                .into())
        }
    }
}

/// Describes a state file's contents in a noun phrase, such as "the lesson activate-linux".
pub fn describe_state(state: &State) -> String {
    let with_origin = |noun: &str, origin: &Origin| {
        format!(
            "{noun} (preset {}, host {}, seed {})",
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
            start => with_origin("a sandbox", &Origin::from_start(start)),
        },
        State::World(shared) => match &shared.origin {
            Some(origin) => with_origin("an environment", origin),
            None => format!(
                "an environment (host {})",
                shared.world.instance.flavour.id()
            ),
        },
    }
}
