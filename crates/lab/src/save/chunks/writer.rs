//! Splits a world's large data (audit logs, users, keys, and backups) into separately saved chunks.

use std::{
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
    rc::Rc,
};

use dojo_base::iter::Gather;
use dojo_base::saved::{self, Lazy};
use dojo_cluster::{
    cloud::Cluster,
    hsm::{AuditChunk, Hsm, Key, KeyList, PAGE_SIZE, User, user_pages},
    service::{Account, BackupList},
};

use super::{
    AccountChunks, BackupChunk, BackupListChunk, ChunkKey, ChunkReader, HsmChunks, KeyIndex,
    KeyPage, LinkedLogChunk, UserPage, reachable,
};
use crate::save::LoadError;

/// Splits a lab's large data into chunks for saving. It caches the chunks so that unchanged data
/// isn't serialized or hashed again.
#[derive(Debug, Default)]
pub struct ChunkWriter {
    logs: BTreeMap<ChunkKey, LinkedLogChunk>,
    /// Log chunks indexed by memory address, to recognize a chunk without hashing it again. Each
    /// entry holds an `Rc` to its chunk, so the address can't be reused for a different one.
    logs_by_address: BTreeMap<*const AuditChunk, (ChunkKey, LinkedLogChunk)>,
    user_pages: Pages<User>,
    key_pages: Pages<Key>,
    /// The cached chunks that refer to other chunks: key indexes, backups, and backup lists.
    branches: BTreeMap<ChunkKey, Branch>,
    /// The keys of chunks known to be in storage. Everything that they refer to is stored too.
    stored: BTreeSet<ChunkKey>,
}

/// A chunk that refers to other chunks, cached in serialized form.
#[derive(Debug)]
struct Branch {
    text: String,
    references: Vec<ChunkKey>,
}

impl ChunkWriter {
    /// Returns a cached chunk's JSON text. Returns `None` if the chunk isn't cached or is an audit
    /// log chunk whose records were never loaded.
    pub fn text(&self, key: &ChunkKey) -> Option<String> {
        if let Some(linked) = self.logs.get(key) {
            linked.is_in_memory().then(|| linked.text())
        } else if let Some(users) = self.user_pages.by_key.get(key) {
            Some(saved::write(&UserPage { users }))
        } else if let Some(keys) = self.key_pages.by_key.get(key) {
            Some(saved::write(&KeyPage { keys }))
        } else {
            self.branches.get(key).map(|branch| branch.text.clone())
        }
    }

    /// Evicts all cached chunks except those in `keys`.
    pub fn retain(&mut self, keys: &[ChunkKey]) {
        let live: BTreeSet<&ChunkKey> = keys.iter().gather();
        self.logs.retain(|key, _| live.contains(key));
        self.logs_by_address
            .retain(|_, (key, _)| live.contains(key));
        self.user_pages.retain(&live);
        self.key_pages.retain(&live);
        self.branches.retain(|key, _| live.contains(key));
        self.stored.retain(|key| live.contains(key));
    }

    /// Records that a chunk and everything it refers to are already in storage. Later saves can
    /// then refer to the chunk by its key without parsing its data.
    pub fn mark_stored(&mut self, key: ChunkKey) {
        self.stored.insert(key);
    }

    /// Returns `true` if `key` was passed to [`ChunkWriter::mark_stored`].
    pub fn is_stored(&self, key: &ChunkKey) -> bool {
        self.stored.contains(key)
    }

    /// Caches the user and key pages that `reader` has parsed, so that the next save can recognize
    /// unchanged pages.
    pub fn cache_pages(&mut self, reader: &ChunkReader<'_>) {
        for (key, page) in &reader.user_pages {
            self.user_pages.insert(key, page);
        }
        for (key, page) in &reader.key_pages {
            self.key_pages.insert(key, page);
        }
    }

    /// Returns `roots` and every chunk that they refer to, without duplicates.
    pub fn reachable<'a>(&self, roots: impl IntoIterator<Item = &'a ChunkKey>) -> Vec<ChunkKey> {
        let Ok(found) = reachable::<Infallible>(roots, |key| Ok(self.references(key)));
        found.into_iter().collect()
    }

    /// Returns a chunk's direct references. The list is empty if the chunk isn't cached.
    fn references(&self, key: &ChunkKey) -> Vec<ChunkKey> {
        if let Some(branch) = self.branches.get(key) {
            branch.references.clone()
        } else if let Some(linked) = self.logs.get(key) {
            linked.previous.iter().cloned().collect()
        } else {
            Vec::new()
        }
    }

    /// Moves an HSM's sealed audit records and its keys into chunks. Users are moved too if they
    /// don't fit on one page.
    pub fn detach_hsm(&mut self, hsm: &mut Hsm) -> HsmChunks {
        let log = hsm.detach_sealed();
        let mut chunks = HsmChunks {
            log: self.add_log(&log),
            log_chunks: log.len(),
            ..HsmChunks::default()
        };
        if hsm.users().len() > PAGE_SIZE as usize {
            chunks.users = user_pages(&hsm.detach_users())
                .map(|page| self.user_page(page))
                .collect();
        }
        let keys = hsm.detach_keys();
        if !keys.is_empty() {
            chunks.keys = Some((self.key_index(&keys), keys.counts()));
        }
        chunks
    }

    /// Moves an account's backups into chunks, along with the initial contents of any HSMs that are
    /// still being created.
    pub fn detach_account(&mut self, account: &mut Account) -> AccountChunks {
        let backups = std::mem::take(&mut account.backups);
        AccountChunks {
            pending: account
                .pending_snapshots_mut()
                .map(|hsm| self.detach_hsm(hsm))
                .collect(),
            backups: (!backups.is_empty()).then(|| (self.backup_list(&backups), backups.summary())),
        }
    }

    fn user_page(&mut self, users: &[Rc<User>]) -> ChunkKey {
        self.user_pages
            .key_for(users, || saved::write(&UserPage { users }))
    }

    pub(crate) fn key_page(&mut self, keys: &[Rc<Key>]) -> ChunkKey {
        self.key_pages
            .key_for(keys, || saved::write(&KeyPage { keys }))
    }

    fn key_index(&mut self, keys: &KeyList) -> ChunkKey {
        if let Some(key) = self.existing_key(keys.contents()) {
            return key;
        }
        let index = KeyIndex {
            key_pages: keys
                .pages()
                .slices()
                .map(|page| self.key_page(page))
                .collect(),
        };
        self.add_branch(
            keys.contents(),
            Branch {
                text: saved::write(&index),
                references: index.key_pages,
            },
        )
    }

    fn backup_list(&mut self, list: &BackupList) -> ChunkKey {
        if let Some(key) = self.existing_key(list.contents()) {
            return key;
        }
        let mut details = list.to_vec();
        let backups = details
            .iter_mut()
            .map(|backup| self.backup(&backup.image_mut().detach()))
            .collect();
        let chunk = BackupListChunk { backups, details };
        self.add_branch(
            list.contents(),
            Branch {
                text: saved::write(&chunk),
                references: chunk.backups,
            },
        )
    }

    fn backup(&mut self, contents: &Lazy<Cluster>) -> ChunkKey {
        if let Some(key) = self.existing_key(contents) {
            return key;
        }
        let mut cluster = contents.get().clone();
        let hsms: Vec<_> = cluster.hsms_mut().map(|hsm| self.detach_hsm(hsm)).collect();
        let references = hsms.iter().flat_map(HsmChunks::roots).cloned().collect();
        self.add_branch(
            contents,
            Branch {
                text: saved::write(&BackupChunk { hsms, cluster }),
                references,
            },
        )
    }

    /// Returns the key of the chunk that already holds `value`. Returns `None` if the value has
    /// changed since it was saved, or if the chunk is neither cached nor stored.
    fn existing_key<T>(&self, value: &Lazy<T>) -> Option<ChunkKey> {
        let key = ChunkKey::from(value.digest()?);
        (self.stored.contains(&key) || self.branches.contains_key(&key)).then_some(key)
    }

    fn add_branch<T>(&mut self, value: &Lazy<T>, branch: Branch) -> ChunkKey {
        let key = ChunkKey::of(&branch.text);
        value.set_digest(key.as_str());
        self.branches.insert(key.clone(), branch);
        key
    }

    /// Caches an audit log's new chunks and returns the last chunk's key. Only chunks after the
    /// newest cached chunk are read, so the rest don't have to be in memory.
    pub(crate) fn add_log(&mut self, log: &[Rc<AuditChunk>]) -> Option<ChunkKey> {
        let key_of = |chunk: &Rc<AuditChunk>| {
            self.logs_by_address
                .get(&Rc::as_ptr(chunk))
                .map(|(key, _)| key.clone())
        };
        let last_cached = log
            .iter()
            .rposition(|chunk| key_of(chunk).is_some() || chunk.events().is_empty());
        let first_new = last_cached.map_or(0, |index| index + 1);

        let mut last = last_cached.and_then(|index| key_of(&log[index]));
        for events in &log[first_new..] {
            let linked = LinkedLogChunk {
                previous: last,
                events: Rc::clone(events),
            };
            let key = ChunkKey::of(&linked.text());
            self.cache_log(&key, linked);
            last = Some(key);
        }
        last
    }

    fn cache_log(&mut self, key: &ChunkKey, linked: LinkedLogChunk) {
        self.logs_by_address
            .insert(Rc::as_ptr(&linked.events), (key.clone(), linked.clone()));
        self.logs.insert(key.clone(), linked);
    }

    /// Parses and caches a stored log chunk, so that [`ChunkWriter::log`] can return its records.
    ///
    /// # Errors
    /// Fails if `text` doesn't match `key` or isn't a log chunk.
    pub fn cache_log_chunk(&mut self, key: &ChunkKey, text: &str) -> Result<(), LoadError> {
        LinkedLogChunk::read(key, text).map(|linked| self.cache_log(key, linked))
    }

    /// Returns `count` audit log chunks, oldest first, ending with `last`. Chunks that aren't
    /// cached are returned as empty placeholders.
    pub fn log(&mut self, last: Option<&ChunkKey>, count: usize) -> Vec<Rc<AuditChunk>> {
        let mut log = Vec::with_capacity(count);
        let mut next = last.cloned();
        while let Some(key) = next
            && log.len() < count
        {
            if !self.logs.contains_key(&key) {
                // Cache the placeholder under the real key, so that new chunks can link to it.
                self.cache_log(
                    &key,
                    LinkedLogChunk {
                        previous: None,
                        events: AuditChunk::placeholder(),
                    },
                );
            }
            let LinkedLogChunk { previous, events } = self.logs[&key].clone();
            log.push(events);
            next = previous;
        }
        log.resize(count, AuditChunk::placeholder());
        log.reverse();
        log
    }
}

/// A user or an HSM key. Both are saved in batches (pages), ordered by user ID or key handle.
trait Numbered: Eq {
    fn number(&self) -> u32;
}

impl Numbered for User {
    fn number(&self) -> u32 {
        self.id()
    }
}

impl Numbered for Key {
    fn number(&self) -> u32 {
        self.handle
    }
}

/// A cache of pages, which are batches of users or HSM keys that are each saved as one chunk. A
/// page can be looked up by its [`ChunkKey`] or by its contents.
#[derive(Debug)]
struct Pages<T> {
    by_key: BTreeMap<ChunkKey, Rc<[Rc<T>]>>,
    /// Maps `(first ID or handle, page length)` to the chunk keys of matching pages. This narrows
    /// the search for an identical page.
    by_shape: BTreeMap<(u32, usize), Vec<ChunkKey>>,
}

impl<T> Default for Pages<T> {
    fn default() -> Self {
        Self {
            by_key: BTreeMap::new(),
            by_shape: BTreeMap::new(),
        }
    }
}

impl<T: Numbered> Pages<T> {
    fn shape(page: &[Rc<T>]) -> (u32, usize) {
        (page.first().map_or(0, |first| first.number()), page.len())
    }

    /// Returns a page's chunk key. If the page isn't cached yet, this calls `text` to serialize it
    /// and then caches it.
    fn key_for(&mut self, page: &[Rc<T>], text: impl FnOnce() -> String) -> ChunkKey {
        let mut similar = self
            .by_shape
            .get(&Self::shape(page))
            .into_iter()
            .flatten()
            .rev();
        if let Some(key) = similar.find(|key| *self.by_key[*key] == *page) {
            return key.clone();
        }
        let key = ChunkKey::of(&text());
        self.insert(&key, &page.into());
        key
    }

    fn insert(&mut self, key: &ChunkKey, page: &Rc<[Rc<T>]>) {
        if !self.by_key.contains_key(key) {
            self.by_key.insert(key.clone(), Rc::clone(page));
            self.by_shape
                .entry(Self::shape(page))
                .or_default()
                .push(key.clone());
        }
    }

    fn retain(&mut self, live: &BTreeSet<&ChunkKey>) {
        self.by_key.retain(|key, _| live.contains(key));
        self.by_shape.retain(|_, keys| {
            keys.retain(|key| live.contains(key));
            !keys.is_empty()
        });
    }
}
