//! Saves a lab in parts: a main document (the *head*) that's rewritten on every save, and
//! [chunks](super::chunks) that are written only once.
//!
//! The head holds only references to audit logs, keys, and backups, so it stays small as they grow.
//! A lab that has no chunks is saved exactly as [`Lab::save`] writes it.
//!
//! A *bundle* is a head with its chunks embedded. [`Lab::save`] writes one for a lab with many keys
//! or bulky backups, which would otherwise repeat every key once per HSM and once per backup.

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::{
    iter::Gather,
    saved::{self, PROGRAM, Value},
};
use dojo_cluster::{cloud::Cluster, hsm::PAGE_SIZE, service::Account};
use dojo_world::World;
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};

use super::chunks::{AccountChunks, ChunkKey, ChunkReader, ChunkSource, ChunkWriter, reachable};
use crate::{
    CustomLesson, Lab, Start,
    course::Tally,
    save::{
        CHUNKED_FORMAT, COPY_CHUNKED_FORMAT, LoadError, SavedHeader, SavedLab, is_chunked_format,
    },
    state::State,
    undo::UndoHistory,
};

/// A saved lab's main document (its head), which holds everything that isn't stored in chunks.
///
/// `T` is either a single state or an undo history. `sealed`, `keys`, and `accounts` have one entry
/// per state. `O` is the custom lesson or task. It's generic so that a reader can skip parsing it.
#[derive(Serialize, Deserialize)]
struct Head<S, T, O = Rc<CustomLesson>> {
    program: String,
    format: u32,
    start: S,
    state: T,
    #[serde(default)]
    tally: Tally,
    /// For each state, a reference to each HSM's newest sealed (full and immutable) audit log
    /// chunk, or `None` if the HSM doesn't have one yet.
    sealed: Vec<Vec<Option<ChunkKey>>>,
    /// For each state, references to the chunks that hold each HSM's keys. Omitted if no state has
    /// any keys.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    keys: Vec<Vec<Vec<ChunkKey>>>,
    /// For each state, references to its backups, or `None` if they're small enough to stay inline.
    /// Omitted if every entry would be `None`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    accounts: Vec<Option<AccountChunks>>,
    #[serde(rename = "own", skip_serializing_if = "Option::is_none")]
    custom_lesson: Option<O>,
    /// The text of every chunk. Present only in a bundle, which is a head with its chunks embedded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    chunks: Option<BTreeMap<ChunkKey, String>>,
}

impl<S, T, O> Head<S, T, O> {
    /// Returns the chunks that the head refers to directly.
    fn roots(&self) -> impl Iterator<Item = &ChunkKey> {
        let logs = self.sealed.iter().flatten().flatten();
        let keys = self.keys.iter().flatten().flatten();
        let accounts = self
            .accounts
            .iter()
            .flatten()
            .flat_map(AccountChunks::roots);
        logs.chain(keys).chain(accounts)
    }
}

impl<S, T> Head<S, T> {
    /// Serializes the head and lists its chunks. If there are no chunks, `save_inline` supplies the
    /// head's text instead.
    fn finish(self, writer: &ChunkWriter, save_inline: impl FnOnce() -> String) -> ChunkedSave
    where
        Self: Serialize,
    {
        let chunks = writer.reachable(self.roots());
        let head = if chunks.is_empty() {
            save_inline()
        } else {
            saved::write(&self)
        };
        ChunkedSave { head, chunks }
    }

    fn take_detached(&mut self) -> Detached {
        Detached {
            sealed: std::mem::take(&mut self.sealed),
            keys: std::mem::take(&mut self.keys),
            accounts: std::mem::take(&mut self.accounts),
            has_copy: self.format == COPY_CHUNKED_FORMAT,
        }
    }
}

/// References to the chunks that hold a lab's audit logs, keys, and backups. Each list has one
/// entry per saved state.
#[derive(Default)]
struct Detached {
    sealed: Vec<Vec<Option<ChunkKey>>>,
    keys: Vec<Vec<Vec<ChunkKey>>>,
    accounts: Vec<Option<AccountChunks>>,
    /// Whether any state is a copy of a real cluster.
    has_copy: bool,
}

impl Detached {
    /// Moves a state's audit logs and keys into chunks. Backups are moved too if they're too large
    /// to stay inline.
    fn add(&mut self, state: &mut State, writer: &mut ChunkWriter) {
        self.has_copy |= state.world.import.is_some();
        let mut sealed = Vec::new();
        let mut keys = Vec::new();
        for hsm in state.world.hsms_mut() {
            sealed.push(writer.add_log(&hsm.detach_sealed()));
            keys.push(
                hsm.detach_keys()
                    .pages()
                    .slices()
                    .map(|page| writer.key_page(page))
                    .collect(),
            );
        }
        self.sealed.push(sealed);
        self.keys.push(keys);

        let is_bulky = state
            .world
            .account()
            .is_some_and(Account::has_bulky_backups);
        let account_chunks = match state.world.cluster.account_mut() {
            Some(account) if is_bulky => Some(writer.detach_account(account)),
            _ => None,
        };
        self.accounts.push(account_chunks);
    }

    /// Builds a save's main document (its head) from these chunk references. `state` must already
    /// have its chunked data detached.
    fn into_head<'a, T>(
        self,
        start: &'a Start,
        state: T,
        tally: &Tally,
        custom_lesson: Option<Rc<CustomLesson>>,
    ) -> Head<&'a Start, T> {
        let Self {
            sealed,
            mut keys,
            mut accounts,
            has_copy,
        } = self;
        if keys.iter().flatten().all(Vec::is_empty) {
            keys.clear();
        }
        if accounts.iter().all(Option::is_none) {
            accounts.clear();
        }

        Head {
            program: PROGRAM.to_owned(),
            format: if has_copy {
                COPY_CHUNKED_FORMAT
            } else {
                CHUNKED_FORMAT
            },
            start,
            state,
            tally: tally.clone(),
            sealed,
            keys,
            accounts,
            custom_lesson,
            chunks: None,
        }
    }

    /// Restores each state's audit logs, keys, and backups. `states` must be in the order they were
    /// passed to [`Detached::add`].
    fn attach(
        &self,
        states: Vec<&mut State>,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<(), LoadError> {
        ensure_same_length(states.len(), self.sealed.len())?;
        if !self.keys.is_empty() {
            ensure_same_length(states.len(), self.keys.len())?;
        }
        if !self.accounts.is_empty() {
            ensure_same_length(states.len(), self.accounts.len())?;
        }

        for (index, state) in states.into_iter().enumerate() {
            let mut hsms: Vec<_> = state.world.hsms_mut().collect();
            if let Some(pages) = self.keys.get(index) {
                ensure_same_length(hsms.len(), pages.len())?;
                for (hsm, pages) in hsms.iter_mut().zip(pages) {
                    hsm.attach_keys(chunks.keys(pages)?.into());
                }
            }
            ensure_same_length(hsms.len(), self.sealed[index].len())?;
            for (hsm, last) in hsms.into_iter().zip(&self.sealed[index]) {
                hsm.attach_sealed(chunks.log_chain(last.as_ref())?);
            }
            if let Some(Some(account)) = self.accounts.get(index) {
                chunks.attach_account(state.world.cluster.account_mut(), account)?;
            }
        }
        Ok(())
    }
}

fn ensure_same_length(expected: usize, actual: usize) -> Result<(), LoadError> {
    if expected == actual {
        Ok(())
    } else {
        Err(LoadError::Corrupted(
            "its audit logs, keys, or backups don't match its HSMs".to_owned(),
        ))
    }
}

/// A lab or undo history saved as a main document (the head) and separate chunks. Store the head
/// along with each chunk's text, which you can get from [`ChunkWriter::text`].
pub struct ChunkedSave {
    /// The JSON for everything that isn't in a chunk.
    pub head: String,
    /// Every chunk that the head refers to, directly or indirectly, without duplicates.
    pub chunks: Vec<ChunkKey>,
}

/// Builds the head for a single state, adding the state's chunks to `writer`.
fn lab_head<'a>(
    start: &'a Start,
    state: &State,
    tally: &Tally,
    custom_lesson: Option<Rc<CustomLesson>>,
    writer: &mut ChunkWriter,
) -> Head<&'a Start, State> {
    let mut state = state.clone();
    let mut detached = Detached::default();
    detached.add(&mut state, writer);
    detached.into_head(start, state, tally, custom_lesson)
}

/// Returns `true` if the world has enough keys or backups to need a bundle, which is a save with
/// its chunks embedded. Saving inline would repeat that data for every HSM and backup.
pub(crate) fn needs_bundle(world: &World) -> bool {
    let mut nodes = world.cluster.all().flat_map(Cluster::nodes);
    world.account().is_some_and(Account::has_bulky_backups)
        || nodes.any(|node| node.hsm().key_list().len() > PAGE_SIZE as usize)
}

pub(crate) fn write_bundle(
    start: &Start,
    state: &State,
    tally: &Tally,
    custom_lesson: Option<Rc<CustomLesson>>,
) -> String {
    let mut writer = ChunkWriter::default();
    let mut head = lab_head(start, state, tally, custom_lesson, &mut writer);
    let keys = writer.reachable(head.roots());
    head.chunks = Some(
        keys.into_iter()
            .filter_map(|key| writer.text(&key).map(|text| (key, text)))
            .gather(),
    );
    saved::write(&head)
}

impl SavedLab {
    /// Reads a saved lab from its main document (`head`) and separately stored `chunks`. `head` can
    /// also be the output of [`Lab::save`].
    ///
    /// # Errors
    /// Fails if the head isn't a valid saved lab, or if a chunk is missing or corrupted.
    pub fn read_chunked(head: &str, chunks: &mut ChunkReader<'_>) -> Result<Self, LoadError> {
        let tree = saved::parse(head).map_err(LoadError::Unreadable)?;
        if has_external_chunks(&tree) {
            Self::from_head(read_head(&tree)?, chunks)
        } else {
            Self::read_tree(&tree)
        }
    }

    /// Saves the lab as a head and chunks, like [`Lab::save_chunked`].
    pub fn save_chunked(&self, chunk_writer: &mut ChunkWriter) -> ChunkedSave {
        let head = lab_head(
            &self.start,
            &self.state,
            &self.tally,
            self.custom_lesson.clone(),
            chunk_writer,
        );
        head.finish(chunk_writer, || self.save())
    }

    pub(crate) fn read_bundle(tree: &Value) -> Result<Self, LoadError> {
        let mut head = read_head(tree)?;
        let texts = head.chunks.take().unwrap_or_default();
        Self::from_head(head, &mut ChunkReader::new(|key| texts.get(key).cloned()))
    }

    fn from_head(
        mut head: Head<Start, State>,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<Self, LoadError> {
        head.take_detached().attach(vec![&mut head.state], chunks)?;
        Self::validated(head.start, head.state, head.tally, head.custom_lesson)
    }
}

impl Lab {
    /// Saves the lab as a main document (the head) and separately stored chunks. Use
    /// [`Lab::save_undo_chunked`] to save the undo history.
    pub fn save_chunked(&self, chunk_writer: &mut ChunkWriter) -> ChunkedSave {
        let head = lab_head(
            &self.start,
            &self.state,
            &self.tally,
            self.custom_lesson.clone(),
            chunk_writer,
        );
        head.finish(chunk_writer, || self.save())
    }

    /// Saves the undo history as a head and chunks, keeping up to `steps_max` steps each for undo
    /// and redo.
    pub fn save_undo_chunked(
        &self,
        steps_max: usize,
        chunk_writer: &mut ChunkWriter,
    ) -> ChunkedSave {
        let mut history = self.history.to_save(steps_max, &self.passwords);
        let mut detached = Detached::default();
        for snapshot in history.snapshots_mut() {
            detached.add(Rc::make_mut(&mut snapshot.state), chunk_writer);
        }
        let head = detached.into_head(&self.start, history, &self.tally, None);
        head.finish(chunk_writer, || self.save_undo_history(steps_max))
    }

    /// Replaces the undo history with one saved by [`Lab::save_undo_chunked`]. Pass the reader that
    /// loaded the lab, so that the lab and its snapshots share chunks in memory.
    ///
    /// # Errors
    /// Fails without changing anything if the history is invalid, belongs to another lab, or refers
    /// to a missing chunk.
    pub fn load_undo_chunked(
        &mut self,
        head: &str,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<(), LoadError> {
        let tree = saved::parse(head).map_err(LoadError::Unreadable)?;
        if !has_external_chunks(&tree) {
            return self.load_undo_history(head);
        }

        let mut head = read_head::<UndoHistory, Rc<CustomLesson>>(&tree)?;
        let detached = head.take_detached();
        let states = head
            .state
            .snapshots_mut()
            .map(|snapshot| Rc::make_mut(&mut snapshot.state));
        detached.attach(states.collect(), chunks)?;
        self.replace_undo_history(&head.start, &head.tally, head.state)
    }
}

/// Returns `true` if `head` is a chunked save that needs separately stored chunks to load. Returns
/// `false` for a self-contained save or invalid text.
pub fn is_chunked(head: &str) -> bool {
    saved::parse(head).is_ok_and(|tree| {
        has_external_chunks(&tree) && read_head::<IgnoredAny, Rc<CustomLesson>>(&tree).is_ok()
    })
}

fn is_head(tree: &Value) -> bool {
    saved::from_value::<SavedHeader>(tree)
        .is_ok_and(|header| header.program == PROGRAM && is_chunked_format(header.format))
}

pub(crate) fn is_bundle(tree: &Value) -> bool {
    is_head(tree) && tree.get("chunks").is_some()
}

fn has_external_chunks(tree: &Value) -> bool {
    is_head(tree) && !is_bundle(tree)
}

fn read_head<T: DeserializeOwned, O: DeserializeOwned>(
    tree: &Value,
) -> Result<Head<Start, T, O>, LoadError> {
    saved::from_value(tree).map_err(|error| LoadError::Corrupted(error.to_string()))
}

/// Lists every chunk that a saved lab or undo history refers to, directly or indirectly.
///
/// # Errors
/// Fails if the head can't be parsed, or if a chunk is missing or corrupted.
pub fn referenced_chunks(
    head: &str,
    chunks: &mut ChunkReader<'_>,
) -> Result<Vec<ChunkKey>, LoadError> {
    let tree = saved::parse(head).map_err(LoadError::Unreadable)?;
    if !has_external_chunks(&tree) {
        return Ok(Vec::new());
    }

    let head = read_head::<IgnoredAny, IgnoredAny>(&tree)?;
    let keys = reachable(head.roots(), |key| chunks.references(key))?;
    Ok(keys.into_iter().collect())
}
