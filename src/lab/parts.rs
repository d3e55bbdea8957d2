//! A saved lab in parts: a head that is written at every save, and chunks of the audit logs and of the keys, each
//! of which is written once.
//!
//! The head names the last [chunk](super::chunks) of each log, so its size does not depend on how long the lab has been
//! used. A lab without sealed chunks has the same form as [`Lab::save`] gives it.

use std::rc::Rc;

use dojo_base::saved;
use dojo_cluster::hsm::key_pages;
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};

use super::{
    Lab, Own, Start,
    chunks::{ChunkKey, ChunkReader, ChunkWriter},
    save::{LoadError, PARTS_FORMAT, SavedHead, SavedLab},
    state::State,
    undo::UndoHistory,
};
use crate::{course::Tally, handed::PROGRAM};

/// The saved form of a head. `sealed` names, for each saved state and each of its devices, the last sealed chunk.
#[derive(Serialize, Deserialize)]
struct Head<S, T> {
    program: String,
    format: u32,
    start: S,
    state: T,
    #[serde(default)]
    tally: Tally,
    sealed: Vec<Vec<Option<ChunkKey>>>,
    /// For each state, the pages of the keys of each device; nothing where no state has a key.
    #[serde(default, skip_serializing_if = "has_no_page")]
    keys: Vec<KeyPages>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    own: Option<Rc<Own>>,
}

type KeyPages = Vec<Vec<ChunkKey>>;

fn has_no_page(states: &[KeyPages]) -> bool {
    states.iter().flatten().all(Vec::is_empty)
}

/// A head, and the keys of all chunks that belong to it.
pub struct SavedParts {
    /// The head.
    pub head: String,
    /// The chunks that the head names, directly or through other chunks. Each is there once.
    pub chunks: Vec<ChunkKey>,
}

impl ChunkWriter {
    /// Returns a state without its sealed chunks, with the last chunk of each device's log and the pages of its
    /// keys.
    fn detach(&mut self, state: &State, named: &mut Vec<ChunkKey>) -> (State, Vec<Option<ChunkKey>>, KeyPages) {
        let mut state = state.clone();
        let (mut last_chunks, mut keys) = (Vec::new(), Vec::new());
        for hsm in state.world.devices_mut() {
            let mut chain = self.seal(None, &hsm.detach_sealed());
            last_chunks.push(chain.last().cloned());
            // A chunk brings all chunks before it, so those in front of a known one are known.
            let unknown = chain.iter().rposition(|key| named.contains(key)).map_or(0, |index| index + 1);
            named.extend(chain.drain(unknown..));
            let pages: Vec<_> = key_pages(&hsm.detach_keys()).map(|page| self.page(page)).collect();
            named.extend(pages.iter().filter(|page| !named.contains(page)).cloned().collect::<Vec<_>>());
            keys.push(pages);
        }
        (state, last_chunks, keys)
    }
}

impl SavedLab {
    /// Reads a saved lab from its head and its chunks. The single text of [`Lab::save`] is a head, too.
    ///
    /// # Errors
    /// [`LoadError`], also where a chunk is missing or damaged.
    pub fn read_parts(head: &str, chunks: &mut ChunkReader<'_>) -> Result<Self, LoadError> {
        let Some(Head { start, mut state, tally, sealed, keys, own, .. }) = read_head::<State>(head)? else {
            return Self::read(head);
        };
        attach([&mut state], &sealed, &keys, chunks)?;
        Self::checked(start, state, tally, own)
    }
}

impl Lab {
    /// Returns the lab in parts, without its undo history ([`Lab::save_undo_parts`]).
    pub fn save_parts(&self, chunk_writer: &mut ChunkWriter) -> SavedParts {
        let mut chunks = Vec::new();
        let (state, last_chunks, keys) = chunk_writer.detach(&self.state, &mut chunks);
        if chunks.is_empty() {
            return SavedParts { head: self.save(), chunks };
        }
        let head = Head {
            program: PROGRAM.to_owned(),
            format: PARTS_FORMAT,
            start: &self.start,
            state,
            tally: self.tally.clone(),
            sealed: vec![last_chunks],
            keys: vec![keys],
            own: self.own.clone(),
        };
        SavedParts { head: saved::write(&head), chunks }
    }

    /// Returns the undo history in parts: the next `steps_max` snapshots for undo and for redo.
    pub fn save_undo_parts(&self, steps_max: usize, chunk_writer: &mut ChunkWriter) -> SavedParts {
        let (mut history, mut chunks, mut sealed) = (self.history.truncated(steps_max), Vec::new(), Vec::new());
        let mut keys = Vec::new();
        for snapshot in history.snapshots_mut() {
            let (state, last_chunks, pages) = chunk_writer.detach(&snapshot.state, &mut chunks);
            snapshot.state = state.into();
            sealed.push(last_chunks);
            keys.push(pages);
        }
        if chunks.is_empty() {
            return SavedParts { head: self.save_undo_history(steps_max), chunks };
        }
        let head = Head {
            program: PROGRAM.to_owned(),
            format: PARTS_FORMAT,
            start: &self.start,
            state: history,
            tally: self.tally.clone(),
            sealed,
            keys,
            own: None,
        };
        SavedParts { head: saved::write(&head), chunks }
    }

    /// Replaces the undo history by one that was saved in parts. Logs share the chunks that they have in common, also
    /// with a lab that was read by the same reader.
    ///
    /// # Errors
    /// [`LoadError`], also where it belongs to another lab, or a chunk is missing. Nothing changes then.
    pub fn load_undo_parts(&mut self, head: &str, chunks: &mut ChunkReader<'_>) -> Result<(), LoadError> {
        let Some(Head { start, state: mut history, tally, sealed, keys, .. }) = read_head::<UndoHistory>(head)? else {
            return self.load_undo_history(head);
        };
        attach(history.snapshots_mut().map(|snapshot| Rc::make_mut(&mut snapshot.state)), &sealed, &keys, chunks)?;
        self.replace_undo_history(&start, &tally, history)
    }
}

/// Returns true for a head that names chunks.
pub fn is_in_parts(head: &str) -> bool {
    matches!(read_head::<IgnoredAny>(head), Ok(Some(_)))
}

/// Reads a head; `None` for a text that is not in parts, which another function reads.
fn read_head<T: DeserializeOwned>(text: &str) -> Result<Option<Head<Start, T>>, LoadError> {
    let tree = saved::parse(text).map_err(LoadError::Unreadable)?;
    match saved::read_tree::<SavedHead>(&tree) {
        Ok(head) if head.program == PROGRAM && head.format == PARTS_FORMAT => {
            saved::read_tree(&tree).map(Some).map_err(|error| LoadError::Damaged(error.to_string()))
        }
        _ => Ok(None),
    }
}

/// Returns the keys of all chunks that a saved lab or undo history names, directly or through other chunks.
///
/// # Errors
/// [`LoadError`] where the head cannot be read, or a chunk is missing or damaged.
pub fn named_chunks(head: &str, chunks: &mut ChunkReader<'_>) -> Result<Vec<ChunkKey>, LoadError> {
    let (sealed, keys) = read_head::<IgnoredAny>(head)?.map(|head| (head.sealed, head.keys)).unwrap_or_default();
    let mut named: Vec<_> = keys.into_iter().flatten().flatten().collect();
    named.sort();
    named.dedup();
    for last in sealed.into_iter().flatten() {
        let mut next = last;
        while let Some(key) = next.filter(|key| !named.contains(key)) {
            next = chunks.read(&key)?.previous;
            named.push(key);
        }
    }
    Ok(named)
}

/// Puts the sealed chunks back in front of the logs of saved states. `sealed` has the last chunk of each device of each
/// state.
fn attach<'a>(
    states: impl IntoIterator<Item = &'a mut State>,
    sealed: &[Vec<Option<ChunkKey>>],
    keys: &[KeyPages],
    chunks: &mut ChunkReader<'_>,
) -> Result<(), LoadError> {
    let states: Vec<_> = states.into_iter().collect();
    same_length(states.len(), sealed.len())?;
    same_length(if keys.is_empty() { 0 } else { states.len() }, keys.len())?;
    for (index, (state, last_chunks)) in states.into_iter().zip(sealed).enumerate() {
        let mut devices: Vec<_> = state.world.devices_mut().collect();
        if let Some(pages) = keys.get(index) {
            same_length(devices.len(), pages.len())?;
            for (hsm, pages) in devices.iter_mut().zip(pages) {
                hsm.attach_keys(Rc::new(chunks.keys(pages)?));
            }
        }
        same_length(devices.len(), last_chunks.len())?;
        for (hsm, last) in devices.into_iter().zip(last_chunks) {
            hsm.attach_sealed(chunks.chain(last.as_ref())?);
        }
    }
    Ok(())
}

fn same_length(one: usize, other: usize) -> Result<(), LoadError> {
    let damaged = || LoadError::Damaged("it does not name one audit log for each HSM".to_owned());
    (one == other).then_some(()).ok_or_else(damaged)
}
