//! A lab saved in parts: a head that is rewritten on every save, and [chunks](super::chunks) that are written once.
//!
//! The head only holds references to audit logs, keys and backups, so its size doesn't depend on how much of them there
//! is. A lab that has no chunks is saved exactly as [`Lab::save`] writes it.
//!
//! A *bundle* is a head that carries its chunks with it. [`Lab::save`] writes one for a lab with many keys or bulky
//! backups, which would otherwise repeat every key once per HSM and once per backup.

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::saved::{self, Value};
use dojo_cluster::{
    cloud::Cluster,
    hsm::{PAGE_SIZE, key_pages},
    service::Account,
};
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};

use super::{
    Lab, Own, Start,
    chunks::{AccountChunks, ChunkKey, ChunkReader, ChunkSource, ChunkWriter, reachable},
    save::{BACKUPS_FORMAT, LoadError, PARTS_FORMAT, SavedHead, SavedLab},
    state::State,
    undo::UndoHistory,
};
use crate::{course::Tally, handed::PROGRAM, host::World};

/// The saved form of a head. `T` is one state or an undo history, and each list has one entry per state. `O` is
/// the custom lesson or task, which a reader can skip.
#[derive(Serialize, Deserialize)]
struct Head<S, T, O = Rc<Own>> {
    program: String,
    format: u32,
    start: S,
    state: T,
    #[serde(default)]
    tally: Tally,
    /// The last sealed log chunk of each HSM.
    sealed: Vec<Vec<Option<ChunkKey>>>,
    /// The key pages of each HSM. Left out if no state has any keys.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    keys: Vec<Vec<Vec<ChunkKey>>>,
    /// The backups, for the states whose backups are bulky. Left out if there are no such states.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    accounts: Vec<Option<AccountChunks>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    own: Option<O>,
    /// The text of every chunk, in a bundle.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    chunks: Option<BTreeMap<ChunkKey, String>>,
}

impl<S, T, O> Head<S, T, O> {
    /// Returns the chunks that the head refers to directly.
    fn roots(&self) -> impl Iterator<Item = &ChunkKey> {
        let logs = self.sealed.iter().flatten().flatten();
        let keys = self.keys.iter().flatten().flatten();
        logs.chain(keys).chain(
            self.accounts
                .iter()
                .flatten()
                .flat_map(AccountChunks::roots),
        )
    }
}

impl<S, T> Head<S, T> {
    /// Serializes the head and lists its chunks. If it has none, the text comes from `one_text` instead.
    fn into_parts(self, writer: &ChunkWriter, one_text: impl FnOnce() -> String) -> SavedParts
    where
        Self: Serialize,
    {
        let chunks = writer.reachable(self.roots());
        SavedParts {
            head: if chunks.is_empty() {
                one_text()
            } else {
                saved::write(&self)
            },
            chunks,
        }
    }

    /// Separates the references from the rest of the head.
    fn take_detached(&mut self) -> Detached {
        Detached {
            sealed: std::mem::take(&mut self.sealed),
            keys: std::mem::take(&mut self.keys),
            accounts: std::mem::take(&mut self.accounts),
        }
    }
}

/// What was detached from each of a head's states.
#[derive(Default)]
struct Detached {
    sealed: Vec<Vec<Option<ChunkKey>>>,
    keys: Vec<Vec<Vec<ChunkKey>>>,
    accounts: Vec<Option<AccountChunks>>,
}

impl Detached {
    /// Moves a state's audit logs, keys and bulky backups into chunks.
    fn add(&mut self, state: &mut State, writer: &mut ChunkWriter) {
        let mut sealed = Vec::new();
        let mut keys = Vec::new();
        for hsm in state.world.devices_mut() {
            sealed.push(writer.seal_end(&hsm.detach_sealed()));
            keys.push(
                key_pages(hsm.detach_keys().as_slice())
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
        let account = state.world.cluster.account_mut().filter(|_| is_bulky);
        self.accounts
            .push(account.map(|account| writer.detach_account(account)));
    }

    /// Returns the head for what is left of the states, in the oldest format that can express it.
    fn into_head<'a, T>(
        self,
        start: &'a Start,
        state: T,
        tally: &Tally,
        own: Option<Rc<Own>>,
    ) -> Head<&'a Start, T> {
        let Self {
            sealed,
            mut keys,
            mut accounts,
        } = self;
        if keys.iter().flatten().all(Vec::is_empty) {
            keys.clear();
        }
        if accounts.iter().all(Option::is_none) {
            accounts.clear();
        }
        Head {
            program: PROGRAM.to_owned(),
            format: if accounts.is_empty() {
                PARTS_FORMAT
            } else {
                BACKUPS_FORMAT
            },
            start,
            state,
            tally: tally.clone(),
            sealed,
            keys,
            accounts,
            own,
            chunks: None,
        }
    }

    /// Reverses [`Detached::add`] for each state, in the same order.
    fn attach(
        &self,
        states: Vec<&mut State>,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<(), LoadError> {
        same_length(states.len(), self.sealed.len())?;
        for optional in [self.keys.len(), self.accounts.len()] {
            if optional > 0 {
                same_length(states.len(), optional)?;
            }
        }
        for (index, state) in states.into_iter().enumerate() {
            let mut devices: Vec<_> = state.world.devices_mut().collect();
            if let Some(pages) = self.keys.get(index) {
                same_length(devices.len(), pages.len())?;
                for (hsm, pages) in devices.iter_mut().zip(pages) {
                    hsm.attach_keys(chunks.keys(pages)?.into());
                }
            }
            same_length(devices.len(), self.sealed[index].len())?;
            for (hsm, last) in devices.into_iter().zip(&self.sealed[index]) {
                hsm.attach_sealed(chunks.chain(last.as_ref())?);
            }
            if let Some(Some(account)) = self.accounts.get(index) {
                chunks.attach_account(state.world.cluster.account_mut(), account)?;
            }
        }
        Ok(())
    }
}

fn same_length(one: usize, other: usize) -> Result<(), LoadError> {
    let damaged =
        || LoadError::Damaged("its audit logs, keys, or backups don't match its HSMs".to_owned());
    (one == other).then_some(()).ok_or_else(damaged)
}

/// A head, and the keys of all chunks that belong to it.
pub struct SavedParts {
    /// The head.
    pub head: String,
    /// The chunks that the head names, directly or through other chunks. Each is there once.
    pub chunks: Vec<ChunkKey>,
}

/// Returns the head of a single state.
fn lab_head<'a>(
    start: &'a Start,
    state: &State,
    tally: &Tally,
    own: Option<Rc<Own>>,
    writer: &mut ChunkWriter,
) -> Head<&'a Start, State> {
    let mut state = state.clone();
    let mut detached = Detached::default();
    detached.add(&mut state, writer);
    detached.into_head(start, state, tally, own)
}

/// Returns `true` if writing everything inline would repeat a lot of data.
pub(super) fn needs_bundle(world: &World) -> bool {
    let mut nodes = world.cluster.all().flat_map(Cluster::nodes);
    world.account().is_some_and(Account::has_bulky_backups)
        || nodes.any(|node| node.hsm().key_list().len() > PAGE_SIZE as usize)
}

/// Returns a lab as a bundle.
pub(super) fn write_bundle(
    start: &Start,
    state: &State,
    tally: &Tally,
    own: Option<Rc<Own>>,
) -> String {
    let mut writer = ChunkWriter::default();
    let mut head = lab_head(start, state, tally, own, &mut writer);
    let keys = writer.reachable(head.roots());
    head.format = BACKUPS_FORMAT;
    head.chunks = Some(
        keys.into_iter()
            .filter_map(|key| writer.text(&key).map(|text| (key, text)))
            .collect(),
    );
    saved::write(&head)
}

impl SavedLab {
    /// Reads a saved lab from its head and its chunks. The single text of [`Lab::save`] is a head, too.
    ///
    /// # Errors
    /// [`LoadError`], also where a chunk is missing or damaged.
    pub fn read_parts(head: &str, chunks: &mut ChunkReader<'_>) -> Result<Self, LoadError> {
        let tree = saved::parse(head).map_err(LoadError::Unreadable)?;
        if names_outside_chunks(&tree) {
            Self::from_head(read_head(&tree)?, chunks)
        } else {
            Self::read_tree(&tree)
        }
    }

    /// Returns the lab in parts.
    pub fn save_parts(&self, chunk_writer: &mut ChunkWriter) -> SavedParts {
        let head = lab_head(
            &self.start,
            &self.state,
            &self.tally,
            self.own.clone(),
            chunk_writer,
        );
        head.into_parts(chunk_writer, || self.save())
    }

    /// Reads a bundle.
    pub(super) fn read_bundle(tree: &Value) -> Result<Self, LoadError> {
        let mut head = read_head(tree)?;
        let texts = head.chunks.take().unwrap_or_default();
        Self::from_head(head, &mut ChunkReader::new(|key| texts.get(key).cloned()))
    }

    fn from_head(
        mut head: Head<Start, State>,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<Self, LoadError> {
        head.take_detached().attach(vec![&mut head.state], chunks)?;
        Self::checked(head.start, head.state, head.tally, head.own)
    }
}

impl Lab {
    /// Returns the lab in parts, without its undo history ([`Lab::save_undo_parts`]).
    pub fn save_parts(&self, chunk_writer: &mut ChunkWriter) -> SavedParts {
        let head = lab_head(
            &self.start,
            &self.state,
            &self.tally,
            self.own.clone(),
            chunk_writer,
        );
        head.into_parts(chunk_writer, || self.save())
    }

    /// Returns the undo history in parts: the next `steps_max` snapshots for undo and for redo.
    pub fn save_undo_parts(&self, steps_max: usize, chunk_writer: &mut ChunkWriter) -> SavedParts {
        let mut history = self.history.truncated(steps_max);
        let mut detached = Detached::default();
        for snapshot in history.snapshots_mut() {
            detached.add(Rc::make_mut(&mut snapshot.state), chunk_writer);
        }
        let head = detached.into_head(&self.start, history, &self.tally, None);
        head.into_parts(chunk_writer, || self.save_undo_history(steps_max))
    }

    /// Replaces the undo history by one that was saved in parts. Logs share the chunks that they have in common, also
    /// with a lab that was read by the same reader.
    ///
    /// # Errors
    /// [`LoadError`], also where it belongs to another lab, or a chunk is missing. Nothing changes then.
    pub fn load_undo_parts(
        &mut self,
        head: &str,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<(), LoadError> {
        let tree = saved::parse(head).map_err(LoadError::Unreadable)?;
        if !names_outside_chunks(&tree) {
            return self.load_undo_history(head);
        }
        let mut head = read_head::<UndoHistory, Rc<Own>>(&tree)?;
        let detached = head.take_detached();
        let states = head
            .state
            .snapshots_mut()
            .map(|snapshot| Rc::make_mut(&mut snapshot.state));
        detached.attach(states.collect(), chunks)?;
        self.replace_undo_history(&head.start, &head.tally, head.state)
    }
}

/// Returns `true` for a head whose chunks are stored separately.
pub fn is_in_parts(head: &str) -> bool {
    saved::parse(head).is_ok_and(|tree| {
        names_outside_chunks(&tree) && read_head::<IgnoredAny, Rc<Own>>(&tree).is_ok()
    })
}

fn is_head(tree: &Value) -> bool {
    saved::read_tree::<SavedHead>(tree).is_ok_and(|head| {
        head.program == PROGRAM && [PARTS_FORMAT, BACKUPS_FORMAT].contains(&head.format)
    })
}

/// Returns `true` for a head that carries its chunks with it.
pub(super) fn is_bundle(tree: &Value) -> bool {
    is_head(tree) && tree.get("chunks").is_some()
}

fn names_outside_chunks(tree: &Value) -> bool {
    is_head(tree) && !is_bundle(tree)
}

fn read_head<T: DeserializeOwned, O: DeserializeOwned>(
    tree: &Value,
) -> Result<Head<Start, T, O>, LoadError> {
    saved::read_tree(tree).map_err(|error| LoadError::Damaged(error.to_string()))
}

/// Returns the keys of all chunks that a saved lab or undo history names, directly or through other chunks.
///
/// # Errors
/// [`LoadError`] where the head cannot be read, or a chunk is missing or damaged.
pub fn named_chunks(head: &str, chunks: &mut ChunkReader<'_>) -> Result<Vec<ChunkKey>, LoadError> {
    let tree = saved::parse(head).map_err(LoadError::Unreadable)?;
    if !names_outside_chunks(&tree) {
        return Ok(Vec::new());
    }
    let named = reachable(read_head::<IgnoredAny, IgnoredAny>(&tree)?.roots(), |key| {
        chunks.references(key)
    })?;
    Ok(named.into_iter().collect())
}
