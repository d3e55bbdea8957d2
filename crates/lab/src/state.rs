//! A lab's starting parameters, and the mutable state that undo restores.

use std::collections::BTreeMap;

use dojo_base::{
    clock::{Era, LabTime},
    console::Effect,
    program::{FileRequest, Waiting},
};
use dojo_cluster::hsm::Client;
use dojo_lesson::Lesson;
use dojo_machine::{Flavour, MachineId};
use dojo_world::{Preset, Session, Software, World};
use serde::{Deserialize, Serialize};

use super::{FIRST_TERMINAL, TerminalId, staging, story::Chapter};
use crate::{
    course::{Exercise, Progress, Scene},
    grading::damage::Ledger,
};

/// The parameters that determine a lab's starting state. Equal values produce identical labs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Start {
    /// The ID of the lesson or drill, or `None` in the sandbox.
    pub lesson: Option<String>,
    /// The built-in preset used to create the initial world.
    pub preset: Preset,
    /// The operating system on both the laptop and the client instance.
    pub flavour: Flavour,
    /// The seed for every pseudo-random value, such as cluster and HSM IDs.
    pub seed: u64,
    /// If `true`, lab time advances only with simulated activity instead of following real time.
    /// It's up to the front end to honor this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub fixed_clock: bool,
    /// The initial lab time, or `None` for the beginning of the preset's era.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins: Option<LabTime>,
    /// The exam's time limit in minutes, or `None` if this isn't an exam. During an exam, the lab
    /// disables help and undo, and the front end enforces the limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<u32>,
}

impl Start {
    /// Creates the starting parameters for a lesson or drill, which opens on the laptop. Returns
    /// `None` if the lesson names an unknown preset or operating system.
    pub fn lesson(exercise: Exercise, seed: u64) -> Option<Self> {
        let preset = Preset::find(exercise.entry.world)?;
        let flavour = Flavour::find(exercise.entry.host)?;
        Some(Self {
            lesson: Some(exercise.id().into_owned()),
            ..Self::sandbox(preset, flavour, seed)
        })
    }

    /// Creates the starting parameters for a sandbox, which has no lesson and opens on the client
    /// instance.
    pub fn sandbox(preset: Preset, flavour: Flavour, seed: u64) -> Self {
        Self {
            lesson: None,
            preset,
            flavour,
            seed,
            fixed_clock: false,
            begins: None,
            exam: None,
        }
    }

    /// Sets the initial lab time to the real date `today`, in Unix seconds. This applies only to
    /// [`Preset::EmptyAccount`] without a fixed clock. Any other lab starts at its default time.
    #[must_use]
    pub fn with_real_date(self, today: u64) -> Self {
        let uses_real_date =
            self.preset.empty_account_era() == Some(Era::Y2026) && !self.fixed_clock;
        let begins =
            uses_real_date.then(|| LabTime::from_unix_seconds(today).max(Era::Y2026.start_time()));
        Self { begins, ..self }
    }

    pub(super) fn assert_lesson_matches(&self, lesson: Option<&Lesson>) {
        let id = lesson.map(|lesson| lesson.id.as_str());
        assert!(
            id == self.lesson.as_deref(),
            "expected lesson {:?}, but got {id:?}",
            self.lesson
        );
    }

    pub(super) fn initial_state(&self, lesson: Option<&Lesson>) -> State {
        self.state_at_revision(lesson, lesson.map_or(0, |lesson| lesson.revision))
    }

    pub(super) fn state_at_revision(&self, lesson: Option<&Lesson>, revision: u32) -> State {
        let software = lesson
            .and_then(|lesson| Software::find(&lesson.client))
            .unwrap_or_default();
        let mut world = self.preset.world_with(software, self.flavour, self.seed);
        if let Some(time) = self.begins {
            world.set_start_time(time);
        }
        if let Some(lesson) = lesson {
            match Chapter::at_revision(lesson, revision) {
                Some(chapter) => chapter.stage(lesson, revision, &mut world),
                None => staging::apply_at_start(lesson, revision, &mut world),
            }
        }

        let machine = if self.lesson.is_some() {
            MachineId::Laptop
        } else {
            MachineId::Instance
        };
        let session = Session::shell(Client(FIRST_TERMINAL), machine, &world);
        let scene = Scene::new(&world, Some(&session));
        let progress = lesson.map(|_| Progress::start(&scene).at_revision(revision));
        let sessions = BTreeMap::from([(FIRST_TERMINAL, session)]);
        State {
            damage: lesson
                .map(|_| Ledger::starting_in(&world))
                .unwrap_or_default(),
            sessions,
            progress,
            world,
        }
    }
}

/// The exclusive upper bound for terminal IDs in a saved lab. It leaves plenty of room for new
/// terminals, whose IDs must not overflow or collide with [`Client::ELSEWHERE`] (`u32::MAX`).
const TERMINAL_LIMIT: TerminalId = 1 << 31;

/// Everything that undo restores. Cloning is cheap, because HSMs are copy-on-write.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct State {
    pub world: World,
    pub sessions: BTreeMap<TerminalId, Session>,
    pub progress: Option<Progress>,
    #[serde(default, skip_serializing_if = "dojo_base::saved::is_default")]
    pub damage: Ledger,
}

impl State {
    /// Replaces the world. Audit events already in `world` aren't attributed to the learner.
    pub(crate) fn set_world(&mut self, world: World) {
        self.world = world;
        if let Some(progress) = &mut self.progress {
            progress.mark_audit_read(&Scene::new(&self.world, None));
        }
    }

    /// Returns the context for evaluating lesson goals: the world and the session in terminal `id`.
    pub(crate) fn scene(&self, id: TerminalId) -> Scene<'_> {
        Scene::new(&self.world, self.sessions.get(&id))
    }

    /// Returns the effect that tells the front end what a terminal is waiting for, such as a line
    /// of input or a timer. Returns `None` if there's no such terminal, or if it's waiting for
    /// something that the front end can't supply.
    pub(crate) fn waiting_effect(&self, id: TerminalId) -> Option<Effect> {
        match self.sessions.get(&id)?.waiting(&self.world)? {
            Waiting::Line(prompt) => Some(Effect::Prompt(prompt)),
            Waiting::Time(due) => Some(Effect::WakeAt(due)),
            Waiting::File(FileRequest::Read { path }) => Some(Effect::ReadFile(path)),
            Waiting::File(FileRequest::Digest { path, hash }) => {
                Some(Effect::DigestFile { path, hash })
            }
            Waiting::File(FileRequest::Write { path, bytes }) => {
                Some(Effect::WriteFile { path, bytes })
            }
            Waiting::Code => Some(Effect::AwaitCode),
            Waiting::Job(job) => Some(Effect::RunJob(job)),
            Waiting::Editor(_) => self
                .sessions
                .get(&id)?
                .edit_request(&self.world)
                .map(Effect::Edit),
            Waiting::Keyboard(_) | Waiting::Input | Waiting::Turn => None,
        }
    }

    /// Completes any file requests that were pending when the state was saved.
    pub(crate) fn serve_files(&mut self) {
        for session in self.sessions.values_mut() {
            session.serve_files(&mut self.world);
        }
    }

    /// Checks the invariants of a loaded state: the first terminal exists, every terminal ID is
    /// below [`TERMINAL_LIMIT`], and every terminal is waiting for the front end.
    pub(crate) fn is_valid(&self) -> bool {
        let is_usable =
            |id: &TerminalId| *id < TERMINAL_LIMIT && self.waiting_effect(*id).is_some();
        self.sessions.contains_key(&FIRST_TERMINAL) && self.sessions.keys().all(is_usable)
    }

    /// Opens every terminal that exists in `other` but not in `self`, so that undo never closes a
    /// terminal. Each gets a fresh shell, because its old programs depend on the world in `other`.
    pub(crate) fn reopen_terminals(&mut self, other: &Self) {
        for (id, session) in &other.sessions {
            if let Some(reopened) = session.reopened(&self.world) {
                self.sessions.entry(*id).or_insert(reopened);
            }
        }
    }
}
