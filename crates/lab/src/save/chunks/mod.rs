//! Content-addressed storage for a world's ever-growing data: audit logs, users, keys, and backups.
//!
//! This data is saved as *chunks*, which are JSON documents identified by their own digest (a
//! [`ChunkKey`]). Identical data has the same digest, so HSMs, backups, clusters, and undo
//! snapshots share it, and a save writes only new chunks. Browser storage and state files use the
//! same chunks.
//!
//! | Chunk | Holds | Refers to |
//! | --- | --- | --- |
//! | log | 64 audit records | the log chunk before it |
//! | user page | up to 64 users with neighboring IDs | nothing |
//! | key page | up to 64 keys with neighboring IDs | nothing |
//! | key index | only references | one HSM's key pages |
//! | backup | a cluster's certificates and settings | its user pages and key index |
//! | backup list | the ID, dates, and tags of every backup | the backups |
//!
//! Because of this sharing, a backup of 16,666 unchanged keys adds only one small chunk. Backups
//! stay inline as long as there are at most four and none has more than 64 users or keys. Past that
//! point, or once an HSM has more than 64 keys, a lab that's saved to a file becomes a *bundle*,
//! which embeds its chunks.
//!
//! A [`ChunkWriter`] detaches this data from a world and returns references to it. A
//! [`ChunkSource`], such as a [`ChunkReader`], attaches it again. A chunk's digest covers its
//! references to other chunks, so references can't form a cycle.

mod reader;
mod writer;

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{bytes::to_hex, saved};
use dojo_cluster::{
    hsm::{AuditChunk, KeyCounts},
    service::BackupSummary,
};
pub use reader::{ChunkReader, ChunkSource};
use serde::{
    Deserialize, Serialize,
    de::{DeserializeOwned, IgnoredAny},
};
use sha2::{Digest, Sha256};
pub use writer::ChunkWriter;

use super::LoadError;

/// How many bytes of a chunk's SHA-256 digest make up its [`ChunkKey`].
const KEY_BYTES: usize = 16;

/// Identifies a chunk (a separately stored part of a saved lab) by a truncated SHA-256 digest of
/// its text, in hex.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ChunkKey(String);

impl ChunkKey {
    /// Computes a chunk's key by hashing its `text`.
    pub fn of(text: &str) -> Self {
        let digest = Sha256::digest(text.as_bytes());
        Self(to_hex(&digest[..KEY_BYTES]))
    }

    /// Returns the key as a string of hex digits.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<&str> for ChunkKey {
    fn from(digits: &str) -> Self {
        Self(digits.to_owned())
    }
}

/// References to the chunks that hold one HSM's audit log, users, and keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HsmChunks {
    /// The audit log's newest sealed (full and immutable) chunk, or `None` if there isn't one yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log: Option<ChunkKey>,
    /// The number of sealed audit log chunks, including old ones that were dropped from a state
    /// file.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub log_chunks: usize,
    /// The chunks that hold the HSM's users. Empty if the users fit on one page, in which case
    /// they're saved inline with the HSM.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub users: Vec<ChunkKey>,
    /// The HSM's key index chunk and key counts, or `None` if the HSM has no keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keys: Option<(ChunkKey, KeyCounts)>,
}

impl HsmChunks {
    /// Returns references to the chunks that store the HSM's users and its key index.
    pub fn users_and_keys(&self) -> impl Iterator<Item = &ChunkKey> {
        self.users
            .iter()
            .chain(self.keys.as_ref().map(|(index, _)| index))
    }

    /// Returns the chunks that the HSM refers to directly.
    pub fn roots(&self) -> impl Iterator<Item = &ChunkKey> {
        self.log.iter().chain(self.users_and_keys())
    }
}

/// References to the chunks that hold an AWS account's backups and pending HSMs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountChunks {
    /// The initial contents of each HSM that's still being created.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<HsmChunks>,
    /// The backup list's chunk key and summary, or `None` if there are no backups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backups: Option<(ChunkKey, BackupSummary)>,
}

impl AccountChunks {
    /// Returns the backup list's chunk key, or `None` if there are no backups.
    pub fn backup_list(&self) -> Option<&ChunkKey> {
        self.backups.as_ref().map(|(list, _)| list)
    }

    /// Returns the chunks that the account refers to directly.
    pub fn roots(&self) -> impl Iterator<Item = &ChunkKey> {
        self.pending
            .iter()
            .flat_map(HsmChunks::roots)
            .chain(self.backup_list())
    }
}

// `references` and `is_log_chunk` identify a chunk's kind by its first JSON field, so don't reorder
// the fields in the structs below.

#[derive(Serialize, Deserialize)]
struct LogChunk<E> {
    previous: Option<ChunkKey>,
    events: E,
}

#[derive(Serialize, Deserialize)]
struct UserPage<U> {
    users: U,
}

#[derive(Serialize, Deserialize)]
struct KeyPage<K> {
    keys: K,
}

#[derive(Serialize, Deserialize)]
struct KeyIndex {
    key_pages: Vec<ChunkKey>,
}

#[derive(Serialize, Deserialize)]
struct BackupChunk<C> {
    #[serde(rename = "devices")]
    hsms: Vec<HsmChunks>,
    cluster: C,
}

#[derive(Serialize, Deserialize)]
struct BackupListChunk<D> {
    /// The chunk that holds each backup's contents, in the same order as `details`.
    backups: Vec<ChunkKey>,
    details: D,
}

/// A parsed chunk of an audit log, linked to the chunk before it.
#[derive(Clone, Debug)]
struct LinkedLogChunk {
    previous: Option<ChunkKey>,
    events: Rc<AuditChunk>,
}

impl LinkedLogChunk {
    fn read(key: &ChunkKey, text: &str) -> Result<Self, LoadError> {
        let LogChunk { previous, events } = parse(key, text)?;
        Ok(Self {
            previous,
            events: AuditChunk::new(events).ok_or_else(corrupted)?,
        })
    }

    fn text(&self) -> String {
        saved::write(&LogChunk {
            previous: self.previous.clone(),
            events: self.events.events(),
        })
    }

    /// Returns `false` if this is an empty stand-in for a chunk that hasn't been loaded from
    /// storage.
    fn is_in_memory(&self) -> bool {
        !self.events.events().is_empty()
    }
}

/// Returns `true` if `text` is an audit log chunk. Only its prefix is checked.
pub fn is_log_chunk(text: &str) -> bool {
    text.starts_with(r#"{"previous":"#)
}

/// Returns a chunk's direct references, without parsing any pages or audit records.
///
/// # Errors
/// Fails if the chunk is corrupted. Chunks that can't contain references aren't checked.
pub fn references(key: &ChunkKey, text: &str) -> Result<Vec<ChunkKey>, LoadError> {
    if let Some(rest) = text.strip_prefix(r#"{"previous":""#) {
        let (previous, _) = rest.split_once('"').ok_or_else(corrupted)?;
        Ok(vec![previous.into()])
    } else if text.starts_with(r#"{"key_pages":"#) {
        Ok(parse::<KeyIndex>(key, text)?.key_pages)
    } else if text.starts_with(r#"{"devices":"#) {
        let backup: BackupChunk<IgnoredAny> = parse(key, text)?;
        Ok(backup
            .hsms
            .iter()
            .flat_map(HsmChunks::roots)
            .cloned()
            .collect())
    } else if text.starts_with(r#"{"backups":"#) {
        Ok(parse::<BackupListChunk<IgnoredAny>>(key, text)?.backups)
    } else {
        Ok(Vec::new())
    }
}

/// Returns `roots` and every chunk they refer to, directly or indirectly. Calls `references` once
/// per chunk to get its direct references.
///
/// # Errors
/// Returns the first error from `references`.
pub fn reachable<'a, E>(
    roots: impl IntoIterator<Item = &'a ChunkKey>,
    mut references: impl FnMut(&ChunkKey) -> Result<Vec<ChunkKey>, E>,
) -> Result<BTreeSet<ChunkKey>, E> {
    let mut found = BTreeSet::new();
    let mut queue: Vec<ChunkKey> = roots.into_iter().cloned().collect();
    while let Some(key) = queue.pop() {
        if !found.contains(&key) {
            queue.extend(references(&key)?);
            found.insert(key);
        }
    }
    Ok(found)
}

/// Parses a chunk after checking that the digest of its text matches `key`.
fn parse<T: DeserializeOwned>(key: &ChunkKey, text: &str) -> Result<T, LoadError> {
    if ChunkKey::of(text) != *key {
        return Err(corrupted());
    }
    serde_json::from_str(text).map_err(|_| corrupted())
}

fn corrupted() -> LoadError {
    LoadError::Corrupted(
        "some of its audit records, users, keys, or backups are missing or corrupted".to_owned(),
    )
}
