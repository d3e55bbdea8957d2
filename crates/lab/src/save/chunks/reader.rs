//! Reassembles a saved lab's audit logs, users, keys, and backups from separately stored chunks.

use std::{collections::BTreeMap, rc::Rc};

use dojo_base::saved::Lazy;
use dojo_cluster::{
    cloud::Cluster,
    hsm::{AuditChunk, Hsm, Key, KeyCounts, KeyList, KeyPages, User},
    service::{Account, Backup, BackupList, BackupSummary},
};
use serde::de::DeserializeOwned;

use super::{
    AccountChunks, BackupChunk, BackupListChunk, ChunkKey, HsmChunks, KeyIndex, KeyPage,
    LinkedLogChunk, UserPage, corrupted, parse, references,
};
use crate::save::LoadError;

/// Loads the separately stored parts (chunks) of a saved lab by `ChunkKey`. An implementation may
/// defer parsing HSM keys and backups until they're used.
///
/// Every method fails if a chunk that it reads is missing or corrupted.
pub trait ChunkSource {
    /// Returns `count` sealed audit log chunks, oldest first, ending with `last`.
    fn log(
        &mut self,
        last: Option<&ChunkKey>,
        count: usize,
    ) -> Result<Vec<Rc<AuditChunk>>, LoadError>;

    /// Loads the users from each chunk in `pages`, in order.
    fn users(&mut self, pages: &[ChunkKey]) -> Result<Vec<Rc<User>>, LoadError>;

    /// Loads an HSM's keys from its key index chunk. The keys must match the saved `counts`.
    fn key_list(&mut self, index: &ChunkKey, counts: KeyCounts) -> Result<KeyList, LoadError>;

    /// Loads an account's backups from a backup list chunk. They must match the saved `summary`.
    fn backup_list(
        &mut self,
        key: &ChunkKey,
        summary: BackupSummary,
    ) -> Result<BackupList, LoadError>;

    /// Restores each HSM's audit log, users, and keys. `hsms` and `chunks` must be in the same
    /// order. This reverses [`ChunkWriter::detach_hsm`](super::ChunkWriter::detach_hsm).
    fn attach_hsms<'a>(
        &mut self,
        hsms: impl Iterator<Item = &'a mut Hsm>,
        chunks: &[HsmChunks],
    ) -> Result<(), LoadError> {
        for (hsm, chunks) in pair_up(hsms, chunks)? {
            hsm.attach_sealed(self.log(chunks.log.as_ref(), chunks.log_chunks)?);
            if !chunks.users.is_empty() {
                hsm.attach_users(Rc::new(self.users(&chunks.users)?));
            }
            if let Some((index, counts)) = &chunks.keys {
                hsm.attach_keys(self.key_list(index, *counts)?);
            }
        }
        Ok(())
    }

    /// Restores an account's backups and pending HSMs. This reverses
    /// [`ChunkWriter::detach_account`](super::ChunkWriter::detach_account).
    fn attach_account(
        &mut self,
        account: Option<&mut Account>,
        chunks: &AccountChunks,
    ) -> Result<(), LoadError> {
        let Some(account) = account else {
            return if *chunks == AccountChunks::default() {
                Ok(())
            } else {
                Err(corrupted())
            };
        };
        self.attach_hsms(account.pending_snapshots_mut(), &chunks.pending)?;
        if let Some((key, summary)) = &chunks.backups {
            account.backups = self.backup_list(key, *summary)?;
        }
        Ok(())
    }
}

/// Pairs each item with its saved reference. Fails unless there's exactly one reference per item.
fn pair_up<T, R>(
    items: impl Iterator<Item = T>,
    references: &[R],
) -> Result<impl Iterator<Item = (T, &R)>, LoadError> {
    let items: Vec<T> = items.collect();
    if items.len() != references.len() {
        return Err(corrupted());
    }
    Ok(items.into_iter().zip(references))
}

/// A callback that looks up a chunk's text in storage, returning `None` if it's missing.
type ChunkText<'a> = dyn Fn(&ChunkKey) -> Option<String> + 'a;

/// A [`ChunkSource`] that parses chunks eagerly. Each chunk is parsed once and shared by everything
/// that refers to it.
pub struct ChunkReader<'a> {
    text: Box<ChunkText<'a>>,
    logs: BTreeMap<ChunkKey, LinkedLogChunk>,
    pub(super) user_pages: BTreeMap<ChunkKey, Rc<[Rc<User>]>>,
    pub(super) key_pages: BTreeMap<ChunkKey, Rc<[Rc<Key>]>>,
    key_lists: BTreeMap<ChunkKey, KeyList>,
    backups: BTreeMap<ChunkKey, Lazy<Cluster>>,
}

impl<'a> ChunkReader<'a> {
    /// Creates a reader. `text` looks up a chunk in storage and returns `None` if it's missing.
    pub fn new(text: impl Fn(&ChunkKey) -> Option<String> + 'a) -> Self {
        Self {
            text: Box::new(text),
            logs: BTreeMap::new(),
            user_pages: BTreeMap::new(),
            key_pages: BTreeMap::new(),
            key_lists: BTreeMap::new(),
            backups: BTreeMap::new(),
        }
    }

    fn fetch(&self, key: &ChunkKey) -> Result<String, LoadError> {
        (self.text)(key).ok_or_else(corrupted)
    }

    fn read<T: DeserializeOwned>(&self, key: &ChunkKey) -> Result<T, LoadError> {
        parse(key, &self.fetch(key)?)
    }

    pub(crate) fn references(&self, key: &ChunkKey) -> Result<Vec<ChunkKey>, LoadError> {
        references(key, &self.fetch(key)?)
    }

    /// Loads the HSM keys from each chunk in `pages`, in order.
    pub(crate) fn keys(&mut self, pages: &[ChunkKey]) -> Result<Vec<Rc<Key>>, LoadError> {
        let mut keys = Vec::new();
        for name in pages {
            if !self.key_pages.contains_key(name) {
                let page: KeyPage<Vec<Rc<Key>>> = self.read(name)?;
                self.key_pages.insert(name.clone(), page.keys.into());
            }
            append_page(&mut keys, &self.key_pages[name], |key| key.handle)?;
        }
        Ok(keys)
    }

    /// Loads the backups in the chunk `list`, calling `contents` to load each backup's cluster.
    ///
    /// # Errors
    /// Fails if the list is missing, corrupted, or doesn't match `summary`, or if `contents` fails.
    pub fn backups(
        &mut self,
        list: &ChunkKey,
        summary: BackupSummary,
        contents: impl Fn(&mut Self, &ChunkKey) -> Result<Lazy<Cluster>, LoadError>,
    ) -> Result<Vec<Backup>, LoadError> {
        let BackupListChunk {
            backups,
            mut details,
        } = self.read::<BackupListChunk<Vec<Backup>>>(list)?;
        for (backup, key) in pair_up(details.iter_mut(), &backups)? {
            backup.image_mut().attach(contents(self, key)?);
        }
        if BackupSummary::of(&details) == summary {
            Ok(details)
        } else {
            Err(corrupted())
        }
    }

    /// Loads the copy of the cluster stored in a backup chunk.
    ///
    /// # Errors
    /// Fails if the chunk, or one that it refers to, is missing or corrupted.
    pub fn backup(&mut self, key: &ChunkKey) -> Result<Lazy<Cluster>, LoadError> {
        if !self.backups.contains_key(key) {
            let BackupChunk { hsms, mut cluster } = self.read::<BackupChunk<Cluster>>(key)?;
            self.attach_hsms(cluster.hsms_mut(), &hsms)?;
            let contents = Lazy::new(cluster);
            contents.set_digest(key.as_str());
            self.backups.insert(key.clone(), contents);
        }
        Ok(self.backups[key].clone())
    }

    /// Returns the log chunk `last` and every chunk before it, oldest first.
    pub(crate) fn log_chain(
        &mut self,
        last: Option<&ChunkKey>,
    ) -> Result<Vec<Rc<AuditChunk>>, LoadError> {
        let mut chain = Vec::new();
        let mut next = last.cloned();
        while let Some(key) = next {
            if !self.logs.contains_key(&key) {
                let linked = LinkedLogChunk::read(&key, &self.fetch(&key)?)?;
                self.logs.insert(key.clone(), linked);
            }
            let LinkedLogChunk { previous, events } = self.logs[&key].clone();
            chain.push(events);
            next = previous;
        }
        chain.reverse();
        Ok(chain)
    }
}

/// Appends a page of users or keys to `items`. Fails unless the page's IDs are higher than the
/// existing ones, because a crafted file could otherwise repeat one page until memory runs out.
fn append_page<T>(
    items: &mut Vec<Rc<T>>,
    page: &[Rc<T>],
    id: fn(&T) -> u32,
) -> Result<(), LoadError> {
    if let (Some(last), Some(first)) = (items.last(), page.first())
        && id(last) >= id(first)
    {
        return Err(corrupted());
    }
    items.extend_from_slice(page);
    Ok(())
}

impl ChunkSource for ChunkReader<'_> {
    fn log(
        &mut self,
        last: Option<&ChunkKey>,
        count: usize,
    ) -> Result<Vec<Rc<AuditChunk>>, LoadError> {
        let chain = self.log_chain(last)?;
        if chain.len() == count {
            Ok(chain)
        } else {
            Err(corrupted())
        }
    }

    fn users(&mut self, pages: &[ChunkKey]) -> Result<Vec<Rc<User>>, LoadError> {
        let mut users = Vec::new();
        for name in pages {
            if !self.user_pages.contains_key(name) {
                let page: UserPage<Vec<Rc<User>>> = self.read(name)?;
                self.user_pages.insert(name.clone(), page.users.into());
            }
            append_page(&mut users, &self.user_pages[name], User::id)?;
        }
        Ok(users)
    }

    fn key_list(&mut self, index: &ChunkKey, counts: KeyCounts) -> Result<KeyList, LoadError> {
        if !self.key_lists.contains_key(index) {
            let KeyIndex { key_pages } = self.read(index)?;
            let keys = Lazy::new(KeyPages::from(self.keys(&key_pages)?));
            keys.set_digest(index.as_str());
            let actual = keys.get().counts();
            self.key_lists
                .insert(index.clone(), KeyList::stored(keys, actual));
        }
        let list = &self.key_lists[index];
        if list.counts() == counts {
            Ok(list.clone())
        } else {
            Err(corrupted())
        }
    }

    fn backup_list(
        &mut self,
        key: &ChunkKey,
        summary: BackupSummary,
    ) -> Result<BackupList, LoadError> {
        let backups = Lazy::new(self.backups(key, summary, Self::backup)?);
        backups.set_digest(key.as_str());
        Ok(BackupList::stored(backups, summary))
    }
}
