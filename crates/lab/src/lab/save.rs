//! The saved form of a lab and of its undo history.

use std::{fmt, rc::Rc};

use dojo_base::{
    saved,
    text::{MASK, has_mask},
};
use dojo_cluster::hsm::Client;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{
    Lab, Own, Start, parts,
    state::State,
    undo::{Snapshot, UndoHistory},
};
use crate::{
    course::{Exercise, Lesson, Tally},
    handed::PROGRAM,
    host::World,
};

/// Version of the saved form in one text.
pub const SAVE_FORMAT: u32 = 1;

/// Version of the saved form in parts, a head and chunks.
pub(super) const PARTS_FORMAT: u32 = 2;

/// The latest version: like [`PARTS_FORMAT`], with backups in chunks too, and optionally bundled into one text.
pub(super) const BACKUPS_FORMAT: u32 = 3;

/// The saved form of a part of a lab.
#[derive(Serialize, Deserialize)]
struct Saved<S, T> {
    program: String,
    format: u32,
    start: S,
    state: T,
    /// The first records have no counts.
    #[serde(default)]
    tally: Tally,
    /// The lesson, where it is not one of the catalogue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    own: Option<Rc<Own>>,
}

/// The fields that every version has.
#[derive(Deserialize)]
pub(super) struct SavedHead {
    pub program: String,
    /// What the native program has saved that is no lab, such as a world that processes share.
    #[serde(default)]
    kind: Option<String>,
    pub format: u32,
}

const IN_PARTS: &str = "this is only part of a lab that was copied from a browser's storage. To get a complete file, \
    open the lab in that browser and choose \"Export this lab\" in Settings";

/// Why a saved lab was not opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LoadError {
    /// Its text is too large, nested too deep, or not JSON.
    Unreadable(saved::Error),
    /// It is JSON, and this program did not save it.
    Foreign,
    /// It is the head of a lab in parts, without the parts.
    InParts,
    /// A later version of this program saved it, in this format.
    Newer(u32),
    /// This program saved it, and it is damaged.
    Damaged(String),
}

impl LoadError {
    /// Returns why a lab of this format version can't be read without its chunks, or `None` if it has none.
    pub fn of_format(format: u64) -> Option<Self> {
        match u32::try_from(format).unwrap_or(u32::MAX) {
            0..=SAVE_FORMAT => None,
            PARTS_FORMAT | BACKUPS_FORMAT => Some(Self::InParts),
            newer => Some(Self::Newer(newer)),
        }
    }
}

impl fmt::Display for LoadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreadable(saved::Error::NotJson(why)) => {
                write!(
                    f,
                    "this isn't an HSM Dojo lab, or it's corrupted (invalid JSON: {why})"
                )
            }
            Self::Unreadable(error) => write!(f, "this isn't an HSM Dojo lab: {error}"),
            Self::Foreign => write!(f, "this isn't an HSM Dojo lab"),
            Self::InParts => f.write_str(IN_PARTS),
            Self::Newer(format) => {
                write!(
                    f,
                    "this lab was saved by a newer version of HSM Dojo (it uses format {format}, and this version \
                     reads up to format {BACKUPS_FORMAT})"
                )
            }
            Self::Damaged(what) => write!(f, "this lab is corrupted ({what})"),
        }
    }
}

impl std::error::Error for LoadError {}

fn damaged(what: &str) -> LoadError {
    LoadError::Damaged(what.to_owned())
}

/// A saved lab that was read and checked. It can be looked at, saved again and quarantined without its lesson.
#[derive(Clone, Debug)]
pub struct SavedLab {
    pub(super) start: Start,
    pub(super) state: State,
    pub(super) tally: Tally,
    pub(super) own: Option<Rc<Own>>,
}

impl SavedLab {
    /// Reads a saved lab. It carries its lesson, or the catalogue has that.
    ///
    /// # Errors
    /// [`LoadError`]; the text is not changed, so it can be quarantined.
    pub fn read(text: &str) -> Result<Self, LoadError> {
        Self::read_tree(&saved::parse(text).map_err(LoadError::Unreadable)?)
    }

    /// Like [`SavedLab::read`], for text that has already been parsed as JSON.
    ///
    /// # Errors
    /// As for [`SavedLab::read`].
    pub fn read_tree(tree: &saved::Value) -> Result<Self, LoadError> {
        if parts::is_bundle(tree) {
            return Self::read_bundle(tree);
        }
        let Saved {
            start,
            state,
            tally,
            own,
            ..
        } = read::<State>(tree)?;
        Self::checked(start, state, tally, own)
    }

    pub(super) fn checked(
        start: Start,
        mut state: State,
        tally: Tally,
        own: Option<Rc<Own>>,
    ) -> Result<Self, LoadError> {
        match &own {
            Some(own) if !own.has_start(&start) => {
                return Err(damaged("the embedded lesson doesn't match the lab"));
            }
            None if start
                .lesson
                .as_deref()
                .is_some_and(|id| Exercise::find(id).is_none()) =>
            {
                return Err(damaged("it refers to an unknown lesson"));
            }
            _ => {}
        }
        if start.lesson.is_some() != state.progress.is_some() {
            return Err(damaged("the saved progress doesn't match the lesson"));
        }
        state.serve_files();
        match state.is_sound() {
            true => Ok(Self {
                start,
                state,
                tally,
                own,
            }),
            false => Err(damaged("its terminal has no running program")),
        }
    }

    /// Returns where the lab started.
    pub fn start(&self) -> &Start {
        &self.start
    }

    /// Returns the world.
    pub fn world(&self) -> &World {
        &self.state.world
    }

    /// Returns the lesson that it carries.
    pub fn own(&self) -> Option<&Rc<Own>> {
        self.own.as_ref()
    }

    /// True if this client is one of the lab's own terminals.
    pub fn has_terminal_of(&self, client: Client) -> bool {
        self.state
            .sessions
            .values()
            .any(|session| session.client() == client)
    }

    /// Replaces the world. New audit events do not count as done by the learner.
    pub fn set_world(&mut self, world: World) {
        self.state.set_world(world);
    }

    /// Returns the lab as text to be saved.
    pub fn save(&self) -> String {
        write_lab(&self.start, &self.state, &self.tally, self.own.clone())
    }

    /// Opens the lab with the lesson that it carries, or else with the one that its start names.
    ///
    /// # Panics
    /// Where the lesson is missing or another one.
    pub fn open(self, lesson: Option<Rc<Lesson>>) -> Lab {
        let Self {
            start,
            state,
            tally,
            own,
        } = self;
        let lesson = own.as_ref().map(|own| Rc::clone(own.lesson())).or(lesson);
        start.assert_own(lesson.as_deref());
        Lab {
            tally,
            own,
            ..Lab::in_state(start, lesson, state)
        }
    }
}

impl Lab {
    /// Returns the lab as text to be saved, without its undo history ([`Lab::save_undo_history`]).
    pub fn save(&self) -> String {
        write_lab(&self.start, &self.state, &self.tally, self.own.clone())
    }

    /// Returns the undo history as text to be saved beside the lab: the next `steps_max` snapshots for undo and for
    /// redo.
    pub fn save_undo_history(&self, steps_max: usize) -> String {
        write(
            &self.start,
            &self.history.truncated(steps_max),
            &self.tally,
            None,
        )
    }

    /// Returns a notice that says where an earlier version may have saved a mask in place of a word. The
    /// lab counts as whole from then on, so there is one notice at most.
    pub fn take_mask_notice(&mut self) -> Option<String> {
        for snapshot in self
            .history
            .snapshots_mut()
            .filter(|snapshot| !snapshot.state.world.whole)
        {
            Rc::make_mut(&mut snapshot.state).world.whole = true;
        }
        let World {
            whole,
            instance,
            laptop,
            ..
        } = &mut self.state.world;
        if std::mem::replace(whole, true) {
            return None;
        }
        let files = [instance.files.masked_paths(), laptop.files.masked_paths()]
            .concat()
            .join(", ");
        let mut advice = String::new();
        if !files.is_empty() {
            advice += &format!(" Check these files and restore any missing text: {files}.");
        }
        if has_mask(saved::write(&self.state.sessions).as_bytes()) {
            advice += " Check your shell variables and history, and press Ctrl-C to cancel any unfinished command.";
        }
        (!advice.is_empty()).then(|| {
            format!(
                "This lab was saved by an earlier version of HSM Dojo, which replaced anything that looked like a \
                 password with {MASK}.{advice}"
            )
        })
    }

    /// Replaces the undo history by a saved one.
    ///
    /// # Errors
    /// [`LoadError`], also if the history belongs to another lab. Nothing is changed then.
    pub fn load_undo_history(&mut self, text: &str) -> Result<(), LoadError> {
        let tree = saved::parse(text).map_err(LoadError::Unreadable)?;
        let Saved {
            start,
            state: history,
            tally,
            ..
        } = read::<UndoHistory>(&tree)?;
        self.replace_undo_history(&start, &tally, history)
    }

    pub(super) fn replace_undo_history(
        &mut self,
        start: &Start,
        tally: &Tally,
        mut history: UndoHistory,
    ) -> Result<(), LoadError> {
        if *start != self.start {
            return Err(damaged("the undo history belongs to another lab"));
        }
        // The lab has gone on since, so an undo would skip commands. The first records have no counts.
        if *tally != self.tally && *tally != Tally::default() {
            return Ok(());
        }
        for snapshot in history.snapshots_mut() {
            Rc::make_mut(&mut snapshot.state).serve_files();
        }
        let is_sound = |Snapshot { state, .. }: &Snapshot| {
            state.is_sound() && state.progress.is_some() == self.state.progress.is_some()
        };
        if !history.snapshots().all(is_sound) {
            return Err(damaged("one of its terminals has no running program"));
        }
        history.renumber(self.history.last_number());
        self.history = history;
        Ok(())
    }
}

fn write_lab(start: &Start, state: &State, tally: &Tally, own: Option<Rc<Own>>) -> String {
    if parts::needs_bundle(&state.world) {
        parts::write_bundle(start, state, tally, own)
    } else {
        write(start, state, tally, own)
    }
}

fn write(start: &Start, state: &impl Serialize, tally: &Tally, own: Option<Rc<Own>>) -> String {
    let saved = Saved {
        program: PROGRAM.to_owned(),
        format: SAVE_FORMAT,
        start,
        state,
        tally: tally.clone(),
        own,
    };
    saved::write(&saved)
}

fn read<T: DeserializeOwned>(tree: &saved::Value) -> Result<Saved<Start, T>, LoadError> {
    let head: SavedHead = saved::read_tree(tree).map_err(|_| LoadError::Foreign)?;
    if head.program != PROGRAM || head.kind.is_some() {
        return Err(LoadError::Foreign);
    }
    if let Some(error) = LoadError::of_format(head.format.into()) {
        return Err(error);
    }
    saved::read_tree(tree).map_err(|error| LoadError::Damaged(error.to_string()))
}
