//! Infers a runbook's starting point from its commands.
//!
//! Nothing that the runbook creates is assumed, and neither is a near miss of it. That would hide
//! typos and steps that are out of order. Assumptions only ever add to a chosen preset.

mod aliases;
mod choices;
mod client;
mod cluster;
mod key_store;
mod keys;
mod profiles;
mod quorum;
mod script;
mod ubuntu;
mod users;

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::cloud::ClusterState;
use dojo_runbook::Values;
use dojo_world::World;

pub use self::choices::{Assumption, Choices};
pub(crate) use self::{aliases::Aliases, choices::Guess, cluster::create_cluster, ubuntu::Ubuntu};
use self::{choices::Decisions, cluster::StartingCluster, script::Script};
use crate::{Document, Launch};

/// The limit on assumed users, keys, profiles, or IDs. Each is compared with the rest of the runbook.
const SUBJECTS_MAX: usize = 64;

/// Everything that determines the state before the first step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Setup {
    pub world: World,
    pub aliases: Aliases,
    pub ubuntu: Option<Ubuntu>,
    /// The guesses, by the name of the assumption that would settle each.
    pub guesses: BTreeMap<String, Guess>,
    /// The assumed users' passwords, for prompts that the runbook leaves blank.
    pub passwords: BTreeSet<String>,
    pub has_path: bool,
    pub is_inferred: bool,
    /// Whether every shell gets a default Region, even if the AWS CLI has a configuration file.
    pub has_region: bool,
}

impl Setup {
    /// Takes `world` as it is.
    pub(crate) fn given(world: World, document: &Document) -> Self {
        Self {
            world,
            aliases: Aliases::default(),
            ubuntu: None,
            guesses: BTreeMap::new(),
            passwords: BTreeSet::new(),
            has_path: document.assumes_path(),
            has_region: false,
            is_inferred: false,
        }
    }
}

/// An inferred starting point, with what's needed to infer it again after an edit.
#[derive(Debug)]
pub(crate) struct Inference {
    pub choices: Choices,
    pub seed: u64,
    pub assumptions: Vec<Assumption>,
    pub setup: Setup,
}

impl Inference {
    pub(crate) fn new(
        document: &Document,
        values: &Values,
        launch: &Launch,
        choices: Choices,
        seed: u64,
    ) -> Result<Self, String> {
        let mut decisions = Decisions::new(&choices)?;
        let flavour = client::host(document, &mut decisions);
        let script = Script::read(document, flavour, values, launch);
        let cluster = StartingCluster::decide(&script, document, &mut decisions);
        let ubuntu = Ubuntu::assume(document, flavour, &mut decisions);
        let software = client::software(&script, cluster.era, ubuntu.is_some(), &mut decisions);
        let mut world = cluster.world(software, flavour, seed);
        let is_active = |world: &World| world.cluster.current().state() == ClusterState::Active;
        let mut passwords = BTreeMap::new();
        if is_active(&world) {
            passwords = users::assume(&mut world, &script, &mut decisions);
            keys::assume(&mut world, &script, &mut decisions);
        }
        cluster
            .finish(&mut world, &script, &mut decisions)
            .ok_or("the starting cluster couldn't be created, so choose a preset")?;
        if is_active(&world) {
            quorum::assume(&mut world, &script, &mut decisions);
            key_store::assume(&mut world, &script, &passwords, &mut decisions);
        }
        client::set_up(&mut world, software, &script, launch, &mut decisions)?;
        profiles::assume(&mut world, &script, &mut decisions);
        let is_config = |path: &String| path.ends_with(".aws/config");
        let setup = Setup {
            has_path: client::has_path(&script, document, &mut decisions),
            is_inferred: true,
            has_region: !script
                .any(|call| profiles::configures(call) || call.outputs.iter().any(is_config)),
            aliases: Aliases::assume(&world, &script, &mut decisions),
            ubuntu,
            guesses: decisions.guesses,
            passwords: passwords.into_values().collect(),
            world,
        };
        Ok(Self {
            assumptions: decisions.assumptions,
            choices,
            seed,
            setup,
        })
    }
}
