//! Saves a lab and its undo history as JSON, and validates them on load.

mod chunked;
pub mod chunks;
pub mod state_file;

use std::{fmt, rc::Rc};

use dojo_base::saved::{self, PROGRAM};
use dojo_cluster::hsm::Client;
use dojo_lesson::Lesson;
use dojo_world::World;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

pub use self::chunked::{ChunkedSave, is_chunked, referenced_chunks};
use super::{
    CustomLesson, Lab, Start,
    state::State,
    undo::{Snapshot, UndoHistory},
};
use crate::{
    course::{Exercise, Tally},
    migrate,
    passwords::Asking,
};

/// The format version of a lab that's saved as a single JSON document without chunks.
const DOCUMENT_FORMAT: u32 = 6;

/// The format version of a lab whose audit logs, keys, and backups are saved as chunks. The main
/// document, called the head, refers to each chunk by its `ChunkKey`.
const CHUNKED_FORMAT: u32 = 7;

/// The format version of a state file that has a world instead of a lab, as a single JSON document.
pub const WORLD_FORMAT: u32 = 6;

/// The same three versions for a copy of a real cluster, whose evidence older releases would misread.
const COPY_DOCUMENT_FORMAT: u32 = 8;
const COPY_CHUNKED_FORMAT: u32 = 9;
const COPY_WORLD_FORMAT: u32 = 7;

/// Returns the format version of the state file that holds `world` as a single document.
pub const fn world_format(world: &World) -> u32 {
    if world.import.is_some() {
        COPY_WORLD_FORMAT
    } else {
        WORLD_FORMAT
    }
}

/// Returns `true` if a world in version `format` is a single document that this release can read.
/// Versions 2 to 5 are journals.
pub fn is_world_document(format: u64) -> bool {
    matches!(
        u32::try_from(format),
        Ok(0 | 1 | WORLD_FORMAT | COPY_WORLD_FORMAT)
    )
}

/// Returns `true` if a lab in version `format` is a head, which refers to chunks.
fn is_chunked_format(format: u32) -> bool {
    matches!(format, 2 | 3 | 5 | CHUNKED_FORMAT | COPY_CHUNKED_FORMAT)
}

/// A lab saved as a single document, with no separate chunks. `T` is either one state or an undo
/// history.
#[derive(Serialize, Deserialize)]
struct Saved<S, T> {
    program: String,
    format: u32,
    start: S,
    state: T,
    /// The attempt's statistics. Labs saved by the earliest releases don't have this field.
    #[serde(default)]
    tally: Tally,
    /// The lesson itself, if it isn't in the catalog.
    #[serde(rename = "own", default, skip_serializing_if = "Option::is_none")]
    custom_lesson: Option<Rc<CustomLesson>>,
}

/// The fields that identify a saved file, which are the same in every format version.
#[derive(Deserialize)]
pub(crate) struct SavedHeader {
    pub program: String,
    /// The file type. It's absent for labs and set for other files, such as `hsm-dojo` state files.
    #[serde(default)]
    kind: Option<String>,
    pub format: u32,
}

const MISSING_CHUNKS: &str = "this is only part of a lab that was copied from a browser's storage. \
    To get a complete file, open the lab in that browser and choose \"Export this lab\" in \
    Settings";

/// Why a saved lab or undo history couldn't be loaded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LoadError {
    /// The text is too large, too deeply nested, or not JSON.
    Unreadable(saved::Error),
    /// The text is valid JSON, but it isn't an HSM Dojo lab.
    NotALab,
    /// The lab was saved in separate parts, and the text holds only its main document (the head).
    MissingChunks,
    /// The lab was saved by a newer release. Holds the file's format version.
    NewerFormat(u32),
    /// The lab is corrupted. The string describes the problem.
    Corrupted(String),
}

impl LoadError {
    /// Returns the error to report when a lab in version `format` is loaded as a single document.
    /// Returns `None` if that version doesn't use chunks.
    pub fn for_format(format: u64) -> Option<Self> {
        match u32::try_from(format).unwrap_or(u32::MAX) {
            format if is_chunked_format(format) => Some(Self::MissingChunks),
            ..=DOCUMENT_FORMAT | COPY_DOCUMENT_FORMAT => None,
            newer => Some(Self::NewerFormat(newer)),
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
            Self::NotALab => write!(f, "this isn't an HSM Dojo lab"),
            Self::MissingChunks => f.write_str(MISSING_CHUNKS),
            Self::NewerFormat(format) => {
                write!(
                    f,
                    "this lab was saved by a newer version of HSM Dojo (it uses format {format}, \
                     and this version reads up to format {COPY_CHUNKED_FORMAT})"
                )
            }
            Self::Corrupted(problem) => write!(f, "this lab is corrupted ({problem})"),
        }
    }
}

impl std::error::Error for LoadError {}

fn corrupted(problem: &str) -> LoadError {
    LoadError::Corrupted(problem.to_owned())
}

/// A saved lab that has been parsed and validated, but not opened. You can inspect it, save it
/// again, or keep it as a recovery copy without loading its lesson.
#[derive(Clone, Debug)]
pub struct SavedLab {
    pub(crate) start: Start,
    pub(crate) state: State,
    pub(crate) tally: Tally,
    pub(crate) custom_lesson: Option<Rc<CustomLesson>>,
}

impl SavedLab {
    /// Parses and validates the output of [`Lab::save`].
    ///
    /// # Errors
    /// Fails if the text isn't a complete, valid lab in a supported format, or if its lesson is
    /// neither embedded nor in the catalog.
    pub fn read(text: &str) -> Result<Self, LoadError> {
        Self::read_tree(&saved::parse(text).map_err(LoadError::Unreadable)?)
    }

    /// Like [`SavedLab::read`], for text that has already been parsed as JSON.
    ///
    /// # Errors
    /// Fails for the same reasons as [`SavedLab::read`].
    pub fn read_tree(tree: &saved::Value) -> Result<Self, LoadError> {
        if chunked::is_bundle(tree) {
            return Self::read_bundle(tree);
        }
        let lab = read::<State>(tree)?;
        Self::validated(lab.start, lab.state, lab.tally, lab.custom_lesson)
    }

    pub(crate) fn validated(
        start: Start,
        mut state: State,
        tally: Tally,
        custom_lesson: Option<Rc<CustomLesson>>,
    ) -> Result<Self, LoadError> {
        if let Some(custom) = &custom_lesson {
            if !custom.matches_start(&start) {
                return Err(corrupted("the embedded lesson doesn't match the lab"));
            }
        } else if let Some(id) = &start.lesson
            && Exercise::find_any(id).is_none()
        {
            return Err(corrupted("it refers to an unknown lesson"));
        }
        if start.lesson.is_some() != state.progress.is_some() {
            return Err(corrupted("the saved progress doesn't match the lesson"));
        }

        state.serve_files();
        if !state.is_valid() {
            return Err(corrupted("its terminal has no running program"));
        }

        Ok(Self {
            start,
            state,
            tally,
            custom_lesson,
        })
    }

    /// Returns the parameters that the lab was created from.
    pub fn start(&self) -> &Start {
        &self.start
    }

    /// Returns the saved state of the machines, the AWS account, and the clock.
    pub fn world(&self) -> &World {
        &self.state.world
    }

    /// Returns the embedded custom lesson or task, or `None` for a built-in lesson or the sandbox.
    pub fn custom_lesson(&self) -> Option<&Rc<CustomLesson>> {
        self.custom_lesson.as_ref()
    }

    /// Returns `true` if one of the lab's terminals connects to the HSMs as `client`.
    pub fn has_client(&self, client: Client) -> bool {
        self.state
            .sessions
            .values()
            .any(|session| session.client() == client)
    }

    /// Replaces the world. Audit events already in `world` aren't attributed to the learner.
    pub fn set_world(&mut self, world: World) {
        self.state.set_world(world);
    }

    /// Serializes the lab as JSON, like [`Lab::save`].
    pub fn save(&self) -> String {
        write_lab(
            &self.start,
            &self.state,
            &self.tally,
            self.custom_lesson.clone(),
        )
    }

    /// Converts this into a running lab. Pass the built-in lesson that [`SavedLab::start`] names,
    /// if any. An embedded custom lesson takes precedence over `lesson`.
    ///
    /// # Panics
    /// Panics if the lesson doesn't match the ID in [`SavedLab::start`].
    pub fn open(self, lesson: Option<Rc<Lesson>>) -> Lab {
        let Self {
            start,
            mut state,
            tally,
            custom_lesson,
        } = self;
        let lesson = custom_lesson
            .as_ref()
            .map(|custom| Rc::clone(custom.lesson()))
            .or(lesson);
        start.assert_lesson_matches(lesson.as_deref());
        migrate::match_events_by_content(&mut state, lesson.as_deref());
        let mut lab = Lab {
            tally,
            custom_lesson,
            asking: Asking::for_restored(&state),
            ..Lab::with_state(start, lesson, state)
        };
        lab.share_passwords();
        migrate::record_missing_ending(&mut lab);
        lab
    }
}

impl Lab {
    /// Serializes the lab as self-contained JSON, which [`SavedLab::read`] can load. Use
    /// [`Lab::save_undo_history`] to save the undo history.
    pub fn save(&self) -> String {
        write_lab(
            &self.start,
            &self.state,
            &self.tally,
            self.custom_lesson.clone(),
        )
    }

    /// Serializes the undo history as JSON for [`Lab::load_undo_history`], keeping up to
    /// `steps_max` steps each for undo and redo.
    pub fn save_undo_history(&self, steps_max: usize) -> String {
        write(
            &self.start,
            &self.history.to_save(steps_max, &self.passwords),
            self.world(),
            &self.tally,
            None,
        )
    }

    /// Replaces the undo history with the output of [`Lab::save_undo_history`]. Does nothing if the
    /// lab has been used since that history was saved.
    ///
    /// # Errors
    /// Fails without changing anything if the history is invalid or belongs to another lab.
    pub fn load_undo_history(&mut self, text: &str) -> Result<(), LoadError> {
        let tree = saved::parse(text).map_err(LoadError::Unreadable)?;
        let history = read::<UndoHistory>(&tree)?;
        self.replace_undo_history(&history.start, &history.tally, history.state)
    }

    pub(crate) fn replace_undo_history(
        &mut self,
        start: &Start,
        tally: &Tally,
        mut history: UndoHistory,
    ) -> Result<(), LoadError> {
        if *start != self.start {
            return Err(corrupted("the undo history belongs to another lab"));
        }
        // The tally counts commands and elapsed time, so a mismatch means that the history is stale
        // and undo could skip commands. Histories from the earliest releases have no tally.
        if *tally != self.tally && *tally != Tally::default() {
            return Ok(());
        }

        for snapshot in history.snapshots_mut() {
            let state = Rc::make_mut(&mut snapshot.state);
            state.serve_files();
            migrate::match_events_by_content(state, self.lesson());
        }
        let is_valid = |Snapshot { state, .. }: &Snapshot| {
            state.is_valid() && state.progress.is_some() == self.state.progress.is_some()
        };
        if !history.snapshots().all(is_valid) {
            return Err(corrupted("one of its terminals has no running program"));
        }

        history.renumber(self.history.last_number());
        self.history = history;
        self.share_passwords_with_history();
        Ok(())
    }
}

fn write_lab(
    start: &Start,
    state: &State,
    tally: &Tally,
    custom_lesson: Option<Rc<CustomLesson>>,
) -> String {
    if chunked::needs_bundle(&state.world) {
        chunked::write_bundle(start, state, tally, custom_lesson)
    } else {
        write(start, state, &state.world, tally, custom_lesson)
    }
}

fn write(
    start: &Start,
    state: &impl Serialize,
    world: &World,
    tally: &Tally,
    custom_lesson: Option<Rc<CustomLesson>>,
) -> String {
    let saved = Saved {
        program: PROGRAM.to_owned(),
        format: world
            .import
            .as_ref()
            .map_or(DOCUMENT_FORMAT, |_| COPY_DOCUMENT_FORMAT),
        start,
        state,
        tally: tally.clone(),
        custom_lesson,
    };
    saved::write(&saved)
}

fn read<T: DeserializeOwned>(tree: &saved::Value) -> Result<Saved<Start, T>, LoadError> {
    let header: SavedHeader = saved::from_value(tree).map_err(|_| LoadError::NotALab)?;
    if header.program != PROGRAM || header.kind.is_some() {
        return Err(LoadError::NotALab);
    }
    if let Some(error) = LoadError::for_format(header.format.into()) {
        return Err(error);
    }
    saved::from_value(tree).map_err(|error| LoadError::Corrupted(error.to_string()))
}
