//! A lesson or a task that is not in the catalogue, and that its lab carries.
//!
//! It may come from anywhere, so it is checked when it is read. Its id is a digest of its content: a changed task is
//! another one, with a lab and results of its own.

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{
    bytes::to_hex,
    saved::{self, Value},
};
use dojo_cluster::hsm::Client;
use serde::{Deserialize, Serialize, Serializer};
use sha2::{Digest, Sha256};

use super::{FIRST_TERMINAL, Lab, Start, state::State};
use crate::{
    course::{Lesson, Progress, WorldChange},
    host::{Flavour, MachineId, Preset, Session},
};

/// What the id of such a lesson begins with. Twelve hexadecimal digits follow.
pub const OWN_PREFIX: &str = "own-";

/// Bytes of its JSON. A browser keeps it beside its lab, which carries it too.
const BYTES_MAX: usize = 1_000_000;

/// Levels of its JSON. The records that carry it add a few.
const DEPTH_MAX: usize = 100;

/// Its steps; its changes; and all lines that are typed in these.
const PARTS_MAX: usize = 200;

/// A lesson or a task of one's own.
#[derive(Debug, Deserialize)]
#[serde(try_from = "Value")]
pub struct Own {
    /// Its saved form. That stays as it came, so its digest is the same in every version.
    tree: Value,
    lesson: Rc<Lesson>,
    preset: Preset,
    flavour: Flavour,
    /// The state in which a task begins.
    pub(super) state: Option<State>,
    has_faults: bool,
}

/// Its saved form.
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

/// What a task shows of how it was prepared.
#[derive(Clone, Debug, Default)]
pub struct Preparation {
    /// The saved screens of the terminals. Without them the task begins in a new terminal.
    pub screens: Option<Value>,
    /// The learner may see and change the faults of the HSMs.
    pub has_faults: bool,
}

impl Serialize for Own {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.tree.serialize(serializer)
    }
}

impl PartialEq for Own {
    fn eq(&self, other: &Self) -> bool {
        self.id() == other.id()
    }
}

impl TryFrom<Value> for Own {
    type Error = String;

    fn try_from(tree: Value) -> Result<Self, String> {
        let mut sorted = tree.clone();
        sorted.sort_all_objects();
        let text = saved::write(&sorted);
        if text.len() > BYTES_MAX {
            return Err(format!(
                "the exercise is too large: its size is {} KB, and the limit is {} KB",
                text.len() / 1_000,
                BYTES_MAX / 1_000
            ));
        }
        if depth(&tree) > DEPTH_MAX {
            return Err("the exercise's goal conditions are nested too deeply".to_owned());
        }
        let Saved {
            mut lesson,
            mut state,
            faults,
            ..
        } = saved::read_tree(&tree).map_err(|error| error.to_string())?;
        let (preset, flavour) = check(&lesson)?;
        state.iter_mut().for_each(State::serve_files);
        if state
            .as_ref()
            .is_some_and(|state| !state.is_sound() || state.progress.is_none())
        {
            return Err("state: the terminal has no running program".to_owned());
        }
        lesson.id = OWN_PREFIX.to_owned() + &to_hex(&Sha256::digest(&text)[..6]);
        Ok(Self {
            tree,
            lesson: Rc::new(lesson),
            preset,
            flavour,
            state,
            has_faults: faults,
        })
    }
}

fn depth(tree: &Value) -> usize {
    1 + match tree {
        Value::Array(items) => items.iter().map(depth).max().unwrap_or(0),
        Value::Object(fields) => fields.values().map(depth).max().unwrap_or(0),
        _ => 0,
    }
}

/// Checks what a lab takes for granted of a lesson. Returns its world.
fn check(lesson: &Lesson) -> Result<(Preset, Flavour), String> {
    let presets = Preset::ALL
        .into_iter()
        .filter(|preset| *preset != Preset::Big);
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
    let typed = lesson.changes.iter().map(|change| {
        if let WorldChange::WasTyped(lines) = &change.what {
            lines.len()
        } else {
            1
        }
    });
    let mut ids = BTreeSet::new();
    match lesson.steps.iter().find(|step| !ids.insert(&step.id)) {
        Some(step) => Err(format!(
            "steps.id: the ID \"{}\" is used more than once",
            step.id
        )),
        None if lesson.steps.iter().all(|step| step.optional) => {
            Err("steps: a lesson needs at least one required step".to_owned())
        }
        None if lesson.steps.len() > PARTS_MAX => Err(format!(
            "steps: a lesson can have at most {PARTS_MAX} steps"
        )),
        None if lesson.changes.len().max(typed.sum()) > PARTS_MAX => Err(format!(
            "changes: a lesson can have at most {PARTS_MAX} changes (each line in `typed` counts as one change)"
        )),
        None => Ok((preset, flavour)),
    }
}

impl Own {
    /// Returns a lesson that begins in its preset.
    ///
    /// # Errors
    /// The field that a lab cannot use, and why.
    pub fn of_lesson(lesson: Lesson) -> Result<Self, String> {
        saved::write_tree(&Saved {
            lesson,
            state: None,
            faults: false,
            screens: None,
        })
        .try_into()
    }

    /// Returns a task: a lesson that begins as this lab is now.
    ///
    /// # Errors
    /// As [`Own::of_lesson`].
    pub fn of_task(
        lesson: Lesson,
        lab: &Lab,
        Preparation {
            screens,
            has_faults,
        }: Preparation,
    ) -> Result<Self, String> {
        let mut state = lab.state.clone();
        if screens.is_none() {
            state.world.drop_lost_clients(|_| false);
            let session = Session::shell(Client(FIRST_TERMINAL), MachineId::Instance, &state.world);
            state.sessions = [(FIRST_TERMINAL, session)].into();
        }
        state.progress = Some(Progress::begin(&state.scene(FIRST_TERMINAL)));
        saved::write_tree(&Saved {
            lesson,
            state: Some(state),
            faults: has_faults,
            screens,
        })
        .try_into()
    }

    /// Returns its id.
    pub fn id(&self) -> &str {
        &self.lesson.id
    }

    /// Returns its lesson.
    pub fn lesson(&self) -> &Rc<Lesson> {
        &self.lesson
    }

    /// Returns true for a task, which begins in a prepared lab.
    pub fn is_task(&self) -> bool {
        self.state.is_some()
    }

    /// Returns the saved screens with which a task begins.
    pub fn screens(&self) -> Option<&Value> {
        self.tree.get("screens")
    }

    /// Returns where a lab of it starts.
    pub fn start(&self, seed: u64) -> Start {
        Start {
            lesson: Some(self.id().to_owned()),
            ..Start::sandbox(self.preset, self.flavour, seed)
        }
    }

    /// Returns true for the start of one of its labs.
    pub fn has_start(&self, start: &Start) -> bool {
        (start.lesson.as_deref(), start.preset, start.flavour)
            == (Some(self.id()), self.preset, self.flavour)
    }
}

impl Lab {
    /// Returns a lab at the start of a lesson or a task that it carries.
    ///
    /// # Panics
    /// Where the start is that of another lesson.
    pub fn of_own(start: Start, own: Rc<Own>) -> Self {
        start.assert_own(Some(&own.lesson));
        let state = own
            .state
            .clone()
            .unwrap_or_else(|| start.state(Some(&own.lesson)));
        Self {
            own: Some(Rc::clone(&own)),
            ..Self::in_state(start, Some(Rc::clone(&own.lesson)), state)
        }
    }

    /// Returns the lesson or the task that it carries.
    pub fn own(&self) -> Option<&Rc<Own>> {
        self.own.as_ref()
    }

    /// Returns true where the learner may see and change the faults of the HSMs: in the sandbox, and in some tasks.
    pub fn offers_faults(&self) -> bool {
        self.lesson.is_none() || self.own.as_ref().is_some_and(|own| own.has_faults)
    }

    /// Returns this lab with another version of the lesson that it carries, so that its author goes on at the same
    /// place; `None` where that version begins in another world.
    pub fn with_version(&self, own: Rc<Own>) -> Option<Self> {
        let world = |lesson: &Lesson| {
            saved::write(&(&lesson.world, &lesson.host, &lesson.client, &lesson.changes))
        };
        (world(self.lesson()?) == world(&own.lesson)).then(|| {
            let start = Start {
                lesson: Some(own.id().to_owned()),
                ..self.start.clone()
            };
            let lab = Self::in_state(start, Some(Rc::clone(&own.lesson)), self.state.clone());
            Self {
                own: Some(own),
                tally: self.tally.clone(),
                ..lab
            }
        })
    }
}
