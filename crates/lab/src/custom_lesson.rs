//! Custom lessons and tasks. They aren't in the catalog, so each saved lab embeds its own copy.
//!
//! A custom lesson can come from anywhere, so it's validated when it's loaded. Its ID is a digest
//! of its contents, so an edited lesson counts as a new one, with its own lab and results.

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{
    bytes::to_hex,
    saved::{self, Value},
};
use dojo_cluster::hsm::Client;
use dojo_lesson::{Lesson, WorldChange};
use dojo_machine::{Flavour, MachineId};
use dojo_world::{Preset, Session};
use serde::{Deserialize, Serialize, Serializer};
use sha2::{Digest, Sha256};

use super::{FIRST_TERMINAL, Lab, Start, state::State};
use crate::{course::Progress, migrate};

/// The prefix of every custom lesson's ID. It's followed by 12 hex digits.
pub const CUSTOM_ID_PREFIX: &str = "own-";

/// The size limit for a custom lesson's JSON, in bytes. Browser storage holds two copies of the
/// lesson: one standalone and one inside the lab.
const BYTES_MAX: usize = 1_000_000;

/// The nesting limit for a custom lesson's JSON. It's lower than the parser's limit to leave room
/// for the extra levels added when a saved lab or result embeds the lesson.
const DEPTH_MAX: usize = 100;

/// The maximum number of steps in a custom lesson, and also the maximum number of scripted changes.
/// Each line in a `typed` list counts as one change.
const ITEMS_MAX: usize = 200;

/// A validated custom lesson or task. A task is a lesson that starts from a snapshot of its
/// author's lab instead of from a preset.
#[derive(Debug, Deserialize)]
#[serde(try_from = "Value")]
pub struct CustomLesson {
    /// The original JSON, saved as is because the ID is its digest. Reserializing the parsed lesson
    /// in a later release could produce different JSON and change the ID.
    json: Value,
    lesson: Rc<Lesson>,
    preset: Preset,
    flavour: Flavour,
    /// The starting state of a task, or `None` for a lesson that starts from its preset.
    pub(super) state: Option<State>,
    #[serde(rename = "has_faults")]
    allows_faults: bool,
}

#[derive(Serialize, Deserialize)]
struct Saved {
    lesson: Lesson,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    state: Option<State>,
    #[serde(default, skip_serializing_if = "saved::is_default")]
    faults: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    screens: Option<Value>,
}

/// Controls how much of a task's setup the learner can see.
#[derive(Clone, Debug, Default)]
pub struct TaskOptions {
    /// The saved screen contents of the author's terminals, or `None` to start in a fresh terminal.
    pub screens: Option<Value>,
    /// Whether the learner can view and change the HSMs' faults.
    pub allows_faults: bool,
}

impl Serialize for CustomLesson {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.json.serialize(serializer)
    }
}

impl PartialEq for CustomLesson {
    fn eq(&self, other: &Self) -> bool {
        self.id() == other.id()
    }
}

impl TryFrom<Value> for CustomLesson {
    type Error = String;

    fn try_from(json: Value) -> Result<Self, String> {
        let mut sorted = json.clone();
        sorted.sort_all_objects();
        let text = saved::write(&sorted);
        if text.len() > BYTES_MAX {
            return Err(format!(
                "the exercise is too large: its size is {} KB, and the limit is {} KB",
                text.len() / 1_000,
                BYTES_MAX / 1_000
            ));
        }
        if depth(&json) > DEPTH_MAX {
            return Err("the exercise's goal conditions are nested too deeply".to_owned());
        }

        let Saved {
            mut lesson,
            mut state,
            faults,
            ..
        } = saved::from_value(&json).map_err(|error| error.to_string())?;
        let (preset, flavour) = validate(&lesson)?;
        if let Some(state) = &mut state {
            state.serve_files();
            if !state.is_valid() || state.progress.is_none() {
                return Err("state: the terminal has no running program".to_owned());
            }
        }

        migrate::declare_revision(&mut lesson);
        lesson.id = CUSTOM_ID_PREFIX.to_owned() + &to_hex(&Sha256::digest(&text)[..6]);
        Ok(Self {
            json,
            lesson: Rc::new(lesson),
            preset,
            flavour,
            state,
            allows_faults: faults,
        })
    }
}

fn depth(json: &Value) -> usize {
    1 + match json {
        Value::Array(items) => items.iter().map(depth).max().unwrap_or(0),
        Value::Object(fields) => fields.values().map(depth).max().unwrap_or(0),
        _ => 0,
    }
}

/// Validates a lesson and returns its preset and operating system. Step IDs must be unique, at
/// least one step must be required, and there can be at most [`ITEMS_MAX`] steps or changes.
fn validate(lesson: &Lesson) -> Result<(Preset, Flavour), String> {
    let presets = CustomLesson::presets();
    let Some(preset) = presets.clone().find(|preset| preset.id() == lesson.world) else {
        return Err(format!(
            "world: the value must be one of {}, not \"{}\"",
            presets
                .map(|preset| format!("\"{}\"", preset.id()))
                .collect::<Vec<_>>()
                .join(", "),
            lesson.world
        ));
    };
    let flavour =
        Flavour::find(&lesson.host).ok_or("host: the value must be \"linux\" or \"windows\"")?;

    let mut ids = BTreeSet::new();
    if let Some(duplicate) = lesson.steps.iter().find(|step| !ids.insert(&step.id)) {
        return Err(format!(
            "steps.id: the ID \"{}\" is used more than once",
            duplicate.id
        ));
    }
    if lesson.steps.iter().all(|step| step.optional) {
        return Err("steps: a lesson needs at least one required step".to_owned());
    }
    if lesson.steps.len() > ITEMS_MAX {
        return Err(format!(
            "steps: a lesson can have at most {ITEMS_MAX} steps"
        ));
    }

    let expanded_changes: usize = lesson
        .changes
        .iter()
        .map(|change| match &change.action {
            WorldChange::RunLines(lines) => lines.len(),
            _ => 1,
        })
        .sum();
    if lesson.changes.len().max(expanded_changes) > ITEMS_MAX {
        return Err(format!(
            "changes: a lesson can have at most {ITEMS_MAX} changes (each line in `typed` counts \
             as one change)"
        ));
    }

    Ok((preset, flavour))
}

impl CustomLesson {
    /// Returns the presets that a custom lesson can start from.
    pub fn presets() -> impl Iterator<Item = Preset> + Clone {
        Preset::ALL
            .into_iter()
            .filter(|preset| *preset != Preset::Big)
    }

    /// Creates a custom lesson that starts from the preset named in `lesson.world`.
    ///
    /// # Errors
    /// Returns a message for the author if the lesson is too large or has an invalid field.
    pub fn from_lesson(lesson: Lesson) -> Result<Self, String> {
        saved::to_value(&Saved {
            lesson,
            state: None,
            faults: false,
            screens: None,
        })
        .try_into()
    }

    /// Creates a task that starts from the current state of `lab`.
    ///
    /// # Errors
    /// Returns a message for the author if the task is too large or has an invalid field.
    pub fn new_task(lesson: Lesson, lab: &Lab, options: TaskOptions) -> Result<Self, String> {
        let TaskOptions {
            screens,
            allows_faults,
        } = options;

        let mut state = lab.state.clone();
        if screens.is_none() {
            state.world.drop_lost_clients(|_| false);
            let session = Session::shell(Client(FIRST_TERMINAL), MachineId::Instance, &state.world);
            state.sessions = [(FIRST_TERMINAL, session)].into();
        }
        state.progress = Some(Progress::start(&state.scene(FIRST_TERMINAL)));

        saved::to_value(&Saved {
            lesson,
            state: Some(state),
            faults: allows_faults,
            screens,
        })
        .try_into()
    }

    /// Returns the lesson's ID: [`CUSTOM_ID_PREFIX`] followed by a digest of the lesson's contents.
    pub fn id(&self) -> &str {
        &self.lesson.id
    }

    /// Returns the lesson definition, with its steps, goals, and coach notes.
    pub fn lesson(&self) -> &Rc<Lesson> {
        &self.lesson
    }

    /// Returns `true` if this is a task, which starts from a prepared lab instead of a preset.
    pub fn is_task(&self) -> bool {
        self.state.is_some()
    }

    /// Returns the terminal screens that a task starts with, if its author included them.
    pub fn screens(&self) -> Option<&Value> {
        self.json.get("screens")
    }

    /// Returns the starting parameters for a new lab that runs this lesson.
    pub fn start(&self, seed: u64) -> Start {
        Start {
            lesson: Some(self.id().to_owned()),
            ..Start::sandbox(self.preset, self.flavour, seed)
        }
    }

    /// Returns `true` if `start` names this lesson, its preset, and its operating system.
    pub fn matches_start(&self, start: &Start) -> bool {
        start.lesson.as_deref() == Some(self.id())
            && start.preset == self.preset
            && start.flavour == self.flavour
    }
}

impl Lab {
    /// Creates a lab in the starting state of a custom lesson or task.
    ///
    /// # Panics
    /// Panics if `start` names a different lesson.
    pub fn from_custom_lesson(start: Start, custom: Rc<CustomLesson>) -> Self {
        start.assert_lesson_matches(Some(&custom.lesson));
        let state = custom
            .state
            .clone()
            .unwrap_or_else(|| start.initial_state(Some(&custom.lesson)));
        let lab = Self::with_state(start, Some(Rc::clone(&custom.lesson)), state);
        Self {
            custom_lesson: Some(custom),
            ..lab
        }
        .with_baseline()
    }

    /// Returns the lab's custom lesson or task, or `None` for a built-in lesson or the sandbox.
    pub fn custom_lesson(&self) -> Option<&Rc<CustomLesson>> {
        self.custom_lesson.as_ref()
    }

    /// Returns `true` if the learner can view and change HSM faults. This is allowed only in the
    /// sandbox and in tasks that enable it.
    pub fn allows_faults(&self) -> bool {
        self.lesson.is_none()
            || self
                .custom_lesson
                .as_ref()
                .is_some_and(|custom| custom.allows_faults)
    }

    /// Returns a copy of this lab that uses an edited version of its lesson, so that the author can
    /// continue from the same point. Returns `None` if the edit changed the lesson's setup.
    pub fn with_edited_lesson(&self, custom: Rc<CustomLesson>) -> Option<Self> {
        let setup = |lesson: &Lesson| {
            saved::write(&(&lesson.world, &lesson.host, &lesson.client, &lesson.changes))
        };
        if setup(self.lesson()?) != setup(&custom.lesson) {
            return None;
        }

        let start = Start {
            lesson: Some(custom.id().to_owned()),
            ..self.start.clone()
        };
        let lab = Self::with_state(start, Some(Rc::clone(&custom.lesson)), self.state.clone());
        Some(Self {
            custom_lesson: Some(custom),
            tally: self.tally.clone(),
            ..lab
        })
    }
}
