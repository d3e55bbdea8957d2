//! Applies the damage comparison to an exercise: what counts, when the learner is told, and what
//! prevents completion.
//!
//! The lab is compared with its starting world. Damage that the lesson doesn't excuse holds back
//! the last step. A new must-fix finding in the review is damage too, except in tasks and in custom
//! lessons that don't opt in. The comparison runs only after a change, and the review and the probe
//! run only when work is judged or a ticket forbids an outage.
//!
//! The starting world is rebuilt, not saved. If a saved lab was staged differently by another
//! release, whatever already differs when it's opened is excused, except that an admin must be able
//! to log in.

mod jobs;
mod judge;
mod needs;
mod proofs;

use std::{cell::OnceCell, rc::Rc};

use dojo_base::{bytes::to_hex, console::PromptKind, saved};
use dojo_world::{
    World,
    damage::{Damage, Need},
    resources,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

pub(crate) use self::judge::{Judge, is_strict};
use crate::{Lab, TerminalId};

/// What an attempt remembers about damage. Undo restores it along with the world.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Ledger {
    /// The [`Baseline::digest`] of the world that the attempt started in.
    baseline: String,
    /// What the completed steps created.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    needs: Vec<Need>,
    /// Damage that the learner didn't cause. It counts again if it comes back after a repair.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    excused: Vec<Damage>,
    /// The damage at the last command prompt. It stops changing when the lesson is complete.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    current: Vec<Damage>,
    /// The first damage that the ticket forbids even temporarily.
    #[serde(skip_serializing_if = "Option::is_none")]
    outage: Option<Damage>,
    /// A digest of the last mutual TLS settings under which nothing forbidden was damaged.
    #[serde(skip_serializing_if = "String::is_empty")]
    working_tls: String,
    /// Whether the last goal has been met, so that all of the scenario's scripts have to work.
    #[serde(skip_serializing_if = "saved::is_default")]
    has_run_jobs: bool,
    /// Whether the last goal is met, so that damage is all that prevents completion.
    #[serde(skip_serializing_if = "saved::is_default")]
    is_blocking: bool,
}

impl Ledger {
    pub(crate) fn starting_in(world: &World) -> Self {
        Self {
            baseline: digest(world),
            ..Self::default()
        }
    }

    fn has(&self, damage: &Damage) -> bool {
        self.current.iter().any(|other| other.is_same_as(damage))
    }
}

/// The world that an exercise starts in. It isn't saved, because it can be built again.
#[derive(Debug)]
struct Baseline {
    world: World,
    /// Identifies the clusters, users, keys, and backups, which another release might stage
    /// differently.
    digest: String,
}

impl Baseline {
    fn new(world: World) -> Rc<Self> {
        Rc::new(Self {
            digest: digest(&world),
            world,
        })
    }
}

fn digest(world: &World) -> String {
    let mut hash = Sha256::new_with_prefix(saved::write(&resources::list(world)));
    for backup in world
        .account()
        .iter()
        .flat_map(|account| account.backups.iter())
    {
        hash.update(&backup.id);
    }
    to_hex(&hash.finalize()[..6])
}

/// The worlds that a lab keeps to avoid repeating work.
#[derive(Clone, Debug, Default)]
pub(crate) struct DamageCache {
    baseline: OnceCell<Rc<Baseline>>,
    last_compared: Option<Rc<World>>,
}

impl DamageCache {
    /// Call this when the ledger is replaced, since it describes a different world.
    pub(crate) fn invalidate(&mut self) {
        self.last_compared = None;
    }

    /// Remembers `world`, and returns `false` if only its clock has changed since the last call.
    fn update(&mut self, world: &World) -> bool {
        let is_same = self.last_compared.as_ref().is_some_and(|last| {
            last.cluster == world.cluster
                && last.instance == world.instance
                && last.laptop == world.laptop
        });
        if !is_same {
            self.last_compared = Some(Rc::new(world.clone()));
        }
        !is_same
    }
}

impl Lab {
    /// Lists the damage that the learner hasn't repaired, most serious first, whether or not they've
    /// been told about it. For a completed lesson, it's the damage at completion. The list is empty
    /// in the sandbox, and in custom lessons and tasks that don't check for damage.
    pub fn damage(&self) -> Vec<Damage> {
        match self.judge() {
            Some(_) if self.is_complete() && !self.is_exam() => self.state.damage.current.clone(),
            Some(judge) => judge.assess(&self.state.damage, self.world()),
            None => Vec::new(),
        }
    }

    /// Lists the damage that the coach points out without being asked. It does that only in a
    /// guided lesson, and never during an exam.
    pub fn announced_damage(&self) -> Vec<&Damage> {
        let Some(lesson) = self
            .lesson()
            .filter(|lesson| !self.is_exam() && !is_strict(lesson))
        else {
            return Vec::new();
        };
        let is_expected = |damage: &Damage| {
            damage.is_provisional() || damage.matches(&judge::rules(lesson).temporary)
        };
        let ledger = &self.state.damage;
        let is_judged = ledger.is_blocking || self.is_complete();
        ledger
            .current
            .iter()
            .filter(|damage| is_judged || !is_expected(damage))
            .collect()
    }

    /// Returns `true` if the lesson can't be completed while `damage` remains.
    pub fn is_blocked_by(&self, damage: &Damage) -> bool {
        self.lesson()
            .is_some_and(|lesson| judge::blocks(lesson, damage))
    }

    /// Returns `true` if every goal is met, but damage prevents completion.
    pub fn is_held_back(&self) -> bool {
        self.state.damage.is_blocking
    }

    /// Finds the command that caused `damage`. Returns how many undos it takes to get to just
    /// before that command, and its label. Returns `None` if the undo history doesn't show it.
    pub fn cause_of(&self, damage: &Damage) -> Option<(usize, &str)> {
        if !self.state.damage.has(damage) || !damage.is_found_quickly() {
            return None;
        }
        self.history
            .undoable()
            .zip((1..).zip(self.undo_labels()))
            .find(|(snapshot, _)| !snapshot.state.damage.has(damage))
            .map(|(_, cause)| cause)
    }

    pub(crate) fn checks_damage(&self) -> bool {
        let is_graded_built_in = self.custom_lesson.is_none() && !self.is_runbook_practice();
        self.lesson()
            .is_some_and(|lesson| lesson.damage.is_some() || is_graded_built_in)
    }

    /// Uses the current world as the baseline, to save building it again. Only for a new lab.
    pub(crate) fn with_baseline(mut self) -> Self {
        if self.checks_damage() {
            self.damage_cache.update(&self.state.world);
            _ = self
                .damage_cache
                .baseline
                .set(Baseline::new(self.world().clone()));
        }
        self
    }

    pub(crate) fn judge(&self) -> Option<Judge> {
        let lesson = self.lesson.clone().filter(|_| self.checks_damage())?;
        let baseline = self
            .damage_cache
            .baseline
            .get_or_init(|| Baseline::new(self.starting_state(self.revision()).world));
        Some(Judge::new(
            lesson,
            self.revision(),
            Rc::clone(baseline),
            self.custom_lesson.is_none(),
        ))
    }

    /// Excuses the differences in a lab that another release started, since they may be that
    /// release's doing. Call this before an input changes the world.
    pub(crate) fn align_baseline(&mut self) {
        if !self.is_task()
            && let Some(judge) = self.judge()
        {
            judge.align(&mut self.state.damage, &self.state.world);
        }
    }

    /// Brings the ledger up to date. Unless the ticket forbids an outage, that can wait until the
    /// command in `terminal` has finished.
    pub(crate) fn track_damage(&mut self, terminal: TerminalId) {
        let Some(judge) = self.judge().filter(|_| !self.is_complete()) else {
            return;
        };
        let was_blocking = std::mem::take(&mut self.state.damage.is_blocking);
        let is_due = judge.forbids_outage()
            || (judge.needs_tracking(&self.state.damage)
                && self
                    .prompt(terminal)
                    .is_some_and(|prompt| prompt.kind == PromptKind::Command));
        if was_blocking || (is_due && self.damage_cache.update(&self.state.world)) {
            judge.track(&mut self.state.damage, &self.state.world);
        }
    }

    /// Catches an outage that starts and ends within one input.
    pub(crate) fn watch_for_outage(&mut self) {
        if let Some(judge) = self.judge().filter(Judge::forbids_outage)
            && !self.is_complete()
            && self.damage_cache.update(&self.state.world)
        {
            judge.track(&mut self.state.damage, &self.state.world);
        }
    }

    /// Describes the damage that keeps the current step from completing the lesson. Unless the
    /// learner `requested` a check, the list is empty until everything else is done.
    pub(crate) fn damage_feedback(&self, requested: bool) -> Vec<String> {
        let ledger = &self.state.damage;
        let Some(judge) = self.judge().filter(|_| !self.is_complete()) else {
            return Vec::new();
        };
        // A scenario is checked as soon as its goal is met. In a guided lesson, the coach speaks up.
        let is_volunteered = self.announced_damage().is_empty()
            && self
                .current_step()
                .is_some_and(|step| !step.needs_confirmation);
        let damage = if ledger.is_blocking && (requested || is_volunteered) {
            ledger.current.clone()
        } else if requested && self.is_on_last_step() {
            judge.assess(ledger, self.world())
        } else {
            return Vec::new();
        };
        damage
            .iter()
            .filter(|damage| self.is_blocked_by(damage) && !self.follows_from_deletion(damage))
            .map(|damage| damage.description().to_owned())
            .collect()
    }

    fn is_on_last_step(&self) -> bool {
        let Some((lesson, progress)) = self.lesson().zip(self.progress()) else {
            return false;
        };
        progress
            .current(lesson)
            .is_some_and(|step| progress.is_last_required(lesson, step))
    }
}
