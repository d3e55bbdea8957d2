//! How audit logs and keys are stored, in a browser and in a state file.
//!
//! An audit log only grows. Its full chunks are sealed: each is a text of its own, under the digest of that text, and
//! names the chunk before it. So the key of the last chunk stands for the whole log. Two HSMs, or a lab and its undo
//! snapshots, share equal chunks, and writing a chunk again changes nothing. A page of keys is a chunk, too,
//! which names no other.

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::{bytes::to_hex, saved};
use dojo_cluster::hsm::{AuditChunk, AuditEvent, Key};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::LoadError;

/// Bytes of the digest that a chunk is named by.
const KEY_BYTES: usize = 16;

/// Names a chunk by the digest of its text, in hexadecimal digits.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ChunkKey(String);

impl ChunkKey {
    /// Returns the key of a text.
    pub fn of(text: &str) -> Self {
        let digest = Sha256::digest(text.as_bytes());
        Self(to_hex(&digest[..KEY_BYTES]))
    }

    /// Returns the digits.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<&str> for ChunkKey {
    fn from(digits: &str) -> Self {
        Self(digits.to_owned())
    }
}

/// The saved form of a chunk.
#[derive(Serialize, Deserialize)]
struct Chunk<E> {
    previous: Option<ChunkKey>,
    events: E,
}

/// The saved form of a page of keys.
#[derive(Serialize, Deserialize)]
struct Page<K> {
    keys: K,
}

/// A chunk with the key of the chunk before it.
#[derive(Clone, Debug)]
pub(super) struct Linked {
    pub previous: Option<ChunkKey>,
    events: Rc<AuditChunk>,
}

impl Linked {
    fn read(key: &ChunkKey, text: &str) -> Result<Self, LoadError> {
        if ChunkKey::of(text) != *key {
            return Err(damaged());
        }
        let Chunk { previous, events } = saved::read::<Chunk<Vec<AuditEvent>>>(text).map_err(|_| damaged())?;
        Ok(Self { previous, events: AuditChunk::new(events).ok_or_else(damaged)? })
    }

    fn text(&self) -> String {
        saved::write(&Chunk { previous: self.previous.clone(), events: self.events.events() })
    }

    fn is_in_memory(&self) -> bool {
        !self.events.events().is_empty()
    }
}

fn damaged() -> LoadError {
    LoadError::Damaged("a part of an audit log or of the keys is missing or damaged".to_owned())
}

/// Remembers the chunks of earlier saves, so that the digest of each is computed once.
#[derive(Debug, Default)]
pub struct ChunkWriter {
    chunks: BTreeMap<ChunkKey, Linked>,
    /// The keys by the addresses of their chunks. Each chunk is kept here, so that its address is not used again.
    keys: BTreeMap<*const AuditChunk, (ChunkKey, Linked)>,
    pages: Vec<(ChunkKey, Vec<Rc<Key>>)>,
}

impl ChunkWriter {
    /// Returns the text of a chunk that was part of the last saves, if its records are in memory.
    pub fn text(&self, key: &ChunkKey) -> Option<String> {
        self.chunks
            .get(key)
            .filter(|linked| linked.is_in_memory())
            .map(Linked::text)
            .or_else(|| self.pages.iter().find(|(other, _)| other == key).map(|(_, keys)| saved::write(&Page { keys })))
    }

    /// Forgets all chunks but these.
    pub fn retain(&mut self, keys: &[ChunkKey]) {
        self.chunks.retain(|key, _| keys.contains(key));
        self.keys.retain(|_, (key, _)| self.chunks.contains_key(key));
        self.pages.retain(|(key, _)| keys.contains(key));
    }

    /// Returns the name of a page of keys.
    pub(super) fn page(&mut self, keys: &[Rc<Key>]) -> ChunkKey {
        self.pages.iter().find(|(_, other)| other == keys).map(|(name, _)| name.clone()).unwrap_or_else(|| {
            let name = ChunkKey::of(&saved::write(&Page { keys }));
            self.pages.push((name.clone(), keys.to_vec()));
            name
        })
    }

    /// Returns the keys of chunks that follow each other, behind the one with the key `previous`.
    pub(super) fn seal(&mut self, previous: Option<ChunkKey>, chunks: &[Rc<AuditChunk>]) -> Vec<ChunkKey> {
        let mut keys: Vec<ChunkKey> = Vec::new();
        for events in chunks {
            let linked = Linked { previous: keys.last().or(previous.as_ref()).cloned(), events: Rc::clone(events) };
            let known = self.keys.get(&Rc::as_ptr(events)).filter(|(_, known)| known.previous == linked.previous);
            let key = known.map_or_else(|| ChunkKey::of(&linked.text()), |(key, _)| key.clone());
            self.remember(&key, linked);
            keys.push(key);
        }
        keys
    }

    fn remember(&mut self, key: &ChunkKey, linked: Linked) {
        self.keys.insert(Rc::as_ptr(&linked.events), (key.clone(), linked.clone()));
        self.chunks.insert(key.clone(), linked);
    }

    /// Returns the key of the last chunk of a log. Only the chunks behind the last known one are looked at, so the
    /// earlier ones need not be in memory.
    pub fn seal_end(&mut self, log: &[Rc<AuditChunk>]) -> Option<ChunkKey> {
        let key = |chunk: &Rc<AuditChunk>| self.keys.get(&Rc::as_ptr(chunk)).map(|(key, _)| key.clone());
        let known = log.iter().rposition(|chunk| key(chunk).is_some() || chunk.events().is_empty());
        let previous = known.and_then(|index| key(&log[index]));
        self.seal(previous.clone(), &log[known.map_or(0, |index| index + 1)..]).pop().or(previous)
    }

    /// Takes note of a chunk that is stored.
    ///
    /// # Errors
    /// [`LoadError`] where the text is not that of the key.
    pub fn learn(&mut self, key: &ChunkKey, text: &str) -> Result<(), LoadError> {
        Linked::read(key, text).map(|linked| self.remember(key, linked))
    }

    /// Returns the `count` chunks of the log that ends with `last`. Those that are not known here have no records.
    pub fn log(&mut self, last: Option<&ChunkKey>, count: usize) -> Vec<Rc<AuditChunk>> {
        let (mut log, mut next) = (Vec::with_capacity(count), last.cloned());
        while let Some(key) = next.filter(|_| log.len() < count) {
            if !self.chunks.contains_key(&key) {
                // It keeps its key, so that the log can be continued.
                self.remember(&key, Linked { previous: None, events: AuditChunk::absent() });
            }
            let Linked { previous, events } = self.chunks[&key].clone();
            log.push(events);
            next = previous;
        }
        log.resize(count, AuditChunk::absent());
        log.reverse();
        log
    }
}

/// Returns the text of a chunk, if the storage has it.
type ChunkText<'a> = dyn Fn(&ChunkKey) -> Option<String> + 'a;

/// Reads chunks. Each is read once, and the logs that have it share it.
pub struct ChunkReader<'a> {
    text: Box<ChunkText<'a>>,
    pages: BTreeMap<ChunkKey, Vec<Rc<Key>>>,
    chunks: BTreeMap<ChunkKey, Linked>,
}

impl<'a> ChunkReader<'a> {
    /// Returns a reader that gets the text of a chunk from `text`.
    pub fn new(text: impl Fn(&ChunkKey) -> Option<String> + 'a) -> Self {
        Self { text: Box::new(text), pages: BTreeMap::new(), chunks: BTreeMap::new() }
    }

    /// Reads the keys on these pages.
    pub(super) fn keys(&mut self, pages: &[ChunkKey]) -> Result<Vec<Rc<Key>>, LoadError> {
        let mut keys: Vec<Rc<Key>> = Vec::new();
        for name in pages {
            if !self.pages.contains_key(name) {
                let text = (self.text)(name).filter(|text| ChunkKey::of(text) == *name).ok_or_else(damaged)?;
                self.pages.insert(name.clone(), saved::read::<Page<_>>(&text).map_err(|_| damaged())?.keys);
            }
            // A page that is named again and again would fill the memory.
            let page = &self.pages[name];
            if keys.last().zip(page.first()).is_some_and(|(last, first)| last.handle >= first.handle) {
                return Err(damaged());
            }
            keys.extend_from_slice(page);
        }
        Ok(keys)
    }

    pub(super) fn read(&mut self, key: &ChunkKey) -> Result<Linked, LoadError> {
        if let Some(known) = self.chunks.get(key) {
            return Ok(known.clone());
        }
        let linked = Linked::read(key, &(self.text)(key).ok_or_else(damaged)?)?;
        self.chunks.insert(key.clone(), linked.clone());
        Ok(linked)
    }

    /// Reads a chunk and all chunks before it, and returns them in order. The chain cannot be a circle, because each
    /// key is the digest of a text that has the key before it.
    pub(super) fn chain(&mut self, last: Option<&ChunkKey>) -> Result<Vec<Rc<AuditChunk>>, LoadError> {
        let (mut chain, mut next) = (Vec::new(), last.cloned());
        while let Some(key) = next {
            let Linked { previous, events } = self.read(&key)?;
            chain.push(events);
            next = previous;
        }
        chain.reverse();
        Ok(chain)
    }
}
