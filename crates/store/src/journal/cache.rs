//! Caches the users, keys, and backups read from a journal. They stay unparsed until they're used.

use std::{
    cell::{Cell, RefCell},
    collections::{BTreeMap, BTreeSet},
    fmt,
    fs::File,
    rc::Rc,
};

use dojo_base::saved::Lazy;
use dojo_cluster::{
    cloud::Cluster,
    hsm::{AuditChunk, KeyCounts, KeyList, KeyPages, User},
    service::{BackupList, BackupSummary},
};
use dojo_lab::save::{
    LoadError,
    chunks::{ChunkKey, ChunkReader, ChunkSource, ChunkWriter, references},
};

use super::{
    Error,
    lines::{Span, check_spans, read_span, split_chunk_line},
};

/// A shared flag that's set when a lazily parsed chunk of a state file turns out to be corrupted.
///
/// The simulation substitutes an empty value for the chunk and keeps running, so its results must
/// not be shown or saved once the flag is set.
#[derive(Clone, Debug, Default)]
pub(crate) struct CorruptionFlag(Rc<Cell<bool>>);

impl CorruptionFlag {
    pub(crate) fn is_set(&self) -> bool {
        self.0.get()
    }

    fn unwrap_or<T>(&self, parsed: Result<T, LoadError>, empty: fn() -> T) -> T {
        parsed.unwrap_or_else(|_| {
            self.0.set(true);
            empty()
        })
    }
}

struct Chunk {
    span: Span,
    text: String,
}

/// An in-memory copy of the chunks read from one journal, excluding audit log chunks.
///
/// Compaction replaces the cache, so lazily parsed values keep their own reference to the chunk
/// text and can still be parsed afterward.
pub(super) struct ChunkCache {
    chunks: Rc<RefCell<BTreeMap<ChunkKey, Chunk>>>,
    spans: BTreeSet<Span>,
    /// Parses the text in `chunks`.
    reader: Rc<RefCell<ChunkReader<'static>>>,
}

impl Default for ChunkCache {
    fn default() -> Self {
        let chunks: Rc<RefCell<BTreeMap<ChunkKey, Chunk>>> = Rc::default();
        let texts = Rc::clone(&chunks);
        let reader =
            ChunkReader::new(move |key| texts.borrow().get(key).map(|chunk| chunk.text.clone()));
        Self {
            chunks,
            spans: BTreeSet::new(),
            reader: Rc::new(RefCell::new(reader)),
        }
    }
}

impl fmt::Debug for ChunkCache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ChunkCache")
            .field("spans", &self.spans)
            .finish_non_exhaustive()
    }
}

impl ChunkCache {
    pub(super) fn insert(&mut self, key: &ChunkKey, span: Span, text: &str) {
        self.spans.insert(span);
        self.chunks.borrow_mut().insert(
            key.clone(),
            Chunk {
                span,
                text: text.to_owned(),
            },
        );
    }

    /// Reads and caches the chunks at `spans`, returning the keys of the newly cached ones. Fails
    /// if the spans add up to more than `end`, the file offset where the chunks end.
    pub(crate) fn read_spans(
        &mut self,
        file: &File,
        spans: &[Span],
        end: u64,
    ) -> Result<Vec<ChunkKey>, Error> {
        check_spans(spans, end)?;

        let mut keys = Vec::new();
        for span in spans {
            if self.spans.contains(span) {
                continue;
            }
            let line = read_span(file, *span)?;
            let (key, text) = str::from_utf8(&line)
                .ok()
                .and_then(split_chunk_line)
                .ok_or(Error::Corrupted)?;
            let key = ChunkKey::from(key);
            self.insert(&key, *span, text);
            keys.push(key);
        }
        Ok(keys)
    }

    /// Returns the keys of the chunks directly referenced by the cached chunk `key`.
    pub(super) fn references(&self, key: &ChunkKey) -> Result<Vec<ChunkKey>, Error> {
        let chunks = self.chunks.borrow();
        let chunk = chunks.get(key).ok_or(Error::Corrupted)?;
        Ok(references(key, &chunk.text)?)
    }

    /// Returns the spans of the chunks with the given keys, in file order.
    pub(super) fn spans<'a>(
        &self,
        keys: impl Iterator<Item = &'a ChunkKey>,
    ) -> Result<Vec<Span>, Error> {
        let chunks = self.chunks.borrow();
        let spans: Option<BTreeSet<Span>> = keys
            .map(|key| chunks.get(key).map(|chunk| chunk.span))
            .collect();
        Ok(spans.ok_or(Error::Corrupted)?.into_iter().collect())
    }

    /// Shares the already parsed pages (batches of users or keys) with `writer`, so that unchanged
    /// pages aren't serialized again.
    pub(crate) fn share_pages(&self, writer: &mut ChunkWriter) {
        writer.cache_pages(&self.reader.borrow());
    }
}

#[derive(Clone)]
struct LazyParser {
    reader: Rc<RefCell<ChunkReader<'static>>>,
    corruption: CorruptionFlag,
}

impl LazyParser {
    fn unparsed<T: 'static>(
        &self,
        key: &ChunkKey,
        parse: impl Fn(&mut ChunkReader<'static>, &ChunkKey) -> Result<T, LoadError> + 'static,
        empty: fn() -> T,
    ) -> Lazy<T> {
        let Self { reader, corruption } = self.clone();
        let owned_key = key.clone();
        Lazy::unparsed(key.as_str(), move || {
            corruption.unwrap_or(parse(&mut reader.borrow_mut(), &owned_key), empty)
        })
    }

    fn backup(&self, key: &ChunkKey) -> Lazy<Cluster> {
        self.unparsed(
            key,
            |reader, key| Ok(reader.backup(key)?.get().clone()),
            Cluster::none,
        )
    }
}

/// A [`ChunkSource`] backed by a [`ChunkCache`]. It defers parsing HSM keys and backups until
/// they're used.
pub(super) struct LazySource<'a> {
    parser: LazyParser,
    /// Supplies audit log chunks, which the `ChunkWriter` caches instead of the `ChunkCache`.
    logs: &'a mut ChunkWriter,
}

impl<'a> LazySource<'a> {
    pub(super) fn new(
        cache: &ChunkCache,
        logs: &'a mut ChunkWriter,
        corruption: &CorruptionFlag,
    ) -> Self {
        Self {
            parser: LazyParser {
                reader: Rc::clone(&cache.reader),
                corruption: corruption.clone(),
            },
            logs,
        }
    }
}

impl ChunkSource for LazySource<'_> {
    fn log(
        &mut self,
        last: Option<&ChunkKey>,
        count: usize,
    ) -> Result<Vec<Rc<AuditChunk>>, LoadError> {
        Ok(self.logs.log(last, count))
    }

    fn users(&mut self, pages: &[ChunkKey]) -> Result<Vec<Rc<User>>, LoadError> {
        self.parser.reader.borrow_mut().users(pages)
    }

    fn key_list(&mut self, index: &ChunkKey, counts: KeyCounts) -> Result<KeyList, LoadError> {
        let parse = move |reader: &mut ChunkReader<'_>, index: &ChunkKey| {
            Ok(reader.key_list(index, counts)?.pages().clone())
        };
        Ok(KeyList::stored(
            self.parser.unparsed(index, parse, KeyPages::default),
            counts,
        ))
    }

    fn backup_list(
        &mut self,
        key: &ChunkKey,
        summary: BackupSummary,
    ) -> Result<BackupList, LoadError> {
        let parser = self.parser.clone();
        let parse = move |reader: &mut ChunkReader<'static>, list: &ChunkKey| {
            reader.backups(list, summary, |_, key| Ok(parser.backup(key)))
        };
        Ok(BackupList::stored(
            self.parser.unparsed(key, parse, Vec::new),
            summary,
        ))
    }
}
