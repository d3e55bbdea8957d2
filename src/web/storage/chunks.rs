//! Stores chunks, which are the separately saved parts of a browser storage entry (a record). Each
//! chunk is keyed by a digest of its content, so it's written only once.
//!
//! A lab and its undo history share one set of chunks. The lab's terminal output has a second set,
//! whose chunks are called pieces. A chunk is removed once no record refers to it.

use std::collections::BTreeSet;

use dojo_lab::save::chunks::ChunkKey;

use super::{
    BrowserStorage, StorageError,
    keys::{CHUNK_PREFIX, LAB_PREFIX, OUTPUT_PREFIX, SCREENS_PREFIX},
};

/// Stores the separately saved parts (chunks) of either a lab's state or its terminal output.
pub(crate) struct ChunkStore<'a> {
    storage: &'a BrowserStorage,
    /// The part of each storage key that comes before the digest.
    prefix: String,
}

impl<'a> ChunkStore<'a> {
    /// Opens the chunk store for the state and undo history of the lab called `name`.
    pub(crate) fn for_lab(storage: &'a BrowserStorage, name: &str) -> Self {
        Self {
            storage,
            prefix: format!("{CHUNK_PREFIX}{name}."),
        }
    }

    /// Opens the chunk store for the terminal output of the lab called `name`.
    pub(crate) fn for_output(storage: &'a BrowserStorage, name: &str) -> Self {
        Self {
            storage,
            prefix: format!("{OUTPUT_PREFIX}{name}."),
        }
    }

    pub(crate) fn storage_key(&self, chunk: &ChunkKey) -> String {
        self.prefix.clone() + chunk.as_str()
    }

    fn owns(&self, key: &str) -> bool {
        key.strip_prefix(&self.prefix)
            .is_some_and(|digest| !digest.contains('.'))
    }

    /// Returns every stored chunk as a `(storage key, value)` pair.
    pub(super) fn records(&self) -> Vec<(String, String)> {
        self.storage
            .keys()
            .into_iter()
            .filter(|key| self.owns(key))
            .filter_map(|key| Some((key.clone(), self.storage.read(&key).ok()??)))
            .collect()
    }

    pub(super) fn read(&self, chunk: &ChunkKey) -> Option<String> {
        self.storage.read(&self.storage_key(chunk)).ok().flatten()
    }

    /// Writes the chunks that aren't stored yet, calling `contents` to get each one's text.
    ///
    /// # Errors
    ///
    /// Fails if storage is full or `contents` returns `None`. Earlier writes aren't rolled back.
    pub(crate) fn write_missing(
        &self,
        chunks: &[ChunkKey],
        contents: impl Fn(&ChunkKey) -> Option<String>,
    ) -> Result<(), StorageError> {
        for chunk in chunks {
            let key = self.storage_key(chunk);
            if !self.storage.cached_keys().contains(&key) {
                let text = contents(chunk).ok_or(StorageError::Full)?;
                self.storage.write(&key, &text)?;
            }
        }
        Ok(())
    }

    /// Removes the chunks that [`Self::write_missing`] added, so that a failed save doesn't use up
    /// the remaining space.
    pub(crate) fn remove_new(&self, chunks: &[ChunkKey]) {
        for chunk in chunks {
            let key = self.storage_key(chunk);
            if !self.storage.cached_keys().contains(&key) {
                _ = self.storage.remove(&key);
            }
        }
    }

    /// Removes every stored chunk that isn't in `chunks`.
    pub(super) fn retain(&self, chunks: &[ChunkKey]) {
        let mut in_use = BTreeSet::new();
        in_use.extend(chunks.iter().map(|chunk| self.storage_key(chunk)));
        for key in self.storage.cached_keys() {
            if self.owns(key) && !in_use.contains(key) {
                // Ignore failure, because a leftover chunk only wastes space.
                _ = self.storage.remove(key);
            }
        }
    }
}

/// Returns the chunks that belong to the record under `key`, as `(storage key, value)` pairs.
///
/// The list is empty for an undo history record, because those chunks belong to the lab's record.
pub(crate) fn owned_chunks(storage: &BrowserStorage, key: &str) -> Vec<(String, String)> {
    if let Some(name) = key.strip_prefix(LAB_PREFIX) {
        ChunkStore::for_lab(storage, name).records()
    } else if let Some(name) = key.strip_prefix(SCREENS_PREFIX) {
        ChunkStore::for_output(storage, name).records()
    } else {
        Vec::new()
    }
}
