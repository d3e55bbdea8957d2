//! The append-only state file format for large worlds.
//!
//! A world (the simulated environment) is saved as a single JSON document until an audit log
//! reaches 64 records, an HSM has more than 64 users or keys, or its backups no longer fit inline.
//! After that, the file becomes a journal, which stores bulky data in separate lines called chunks.
//! Each save appends the new chunks, the rest of the world, and a footer. The PKCS #11 library
//! saves a journal at any size. (A lab is never saved as a journal, and it keeps all of its audit
//! records.)
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":5}     the header
//! {"key":"...","chunk":{...}}                          any number of chunks, as in the web app
//! {"program":"hsm-dojo","kind":"world","format":6,...} the world line: everything not in a chunk
//! {"devices":[...],"account":{...},"spans":[...],...}  the footer: which chunks belong where
//! {"amends":"cluster-...",...}                         any number of changes to session keys
//! ```
//!
//! The current state is the last complete footer, along with the line before it, the chunks it
//! refers to, and the amendments after it. Anything else that follows is left over from an
//! interrupted save, so readers ignore it and the next save removes it. The same goes for a last
//! save that a power failure left with holes (see `torn`).
//!
//! Once the file has doubled in size and grown by more than 1 MB, it's compacted. Only what the
//! latest save needs is written to `.NAME.hsm-dojo-new`, which is then renamed over the original.
//!
//! # What a command reads
//!
//! The footer locates the users and keys of every cluster and the list of backups, so reading them
//! doesn't require a search. Old audit records and the contents of backups are found by scanning
//! the file, which a process does only if its [`Scope`] includes them.
//!
//! | Data | Read from the file | Parsed |
//! | --- | --- | --- |
//! | Users, and everything that isn't in a chunk | Always | Always |
//! | Every cluster's keys, and the backup list | Always | On first use |
//! | The contents of backups | By the shell, `audit`, and two `aws` commands | On first use |
//! | Audit records in chunks | By the shell and `audit` | When read |
//!
//! The two `aws` commands are `cloudhsmv2 create-cluster` and `kms update-custom-key-store`.
//!
//! A chunk is checked against its digest when it's parsed. If it's corrupted, the command prints no
//! result, saves nothing, and exits with status 1. Commands that don't need that chunk keep
//! working.

mod amendment;
mod cache;
pub(super) mod lines;
#[cfg(test)]
mod tests;
mod torn;

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    fs::{File, Metadata},
    io::{self, ErrorKind},
    os::unix::fs::MetadataExt,
    path::Path,
};

pub(super) use cache::CorruptionFlag;
use cache::{ChunkCache, LazySource};
use dojo_base::saved;
use dojo_lab::save::{
    LoadError,
    chunks::{
        AccountChunks, ChunkKey, ChunkSource, ChunkWriter, HsmChunks, is_log_chunk, reachable,
        references,
    },
};
use dojo_world::World;
use lines::{Span, chunk_lines, format_chunk_line, read_rest, read_span};
pub(super) use lines::{append, append_and_flush};
use serde::{Deserialize, Serialize};

use crate::SharedWorld;

/// The first line of a new or newly compacted journal.
pub(super) const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":5}\n";
/// The newest journal format version.
pub(super) const FORMAT: u32 = 5;
/// How many of each audit log's newest chunks are kept during compaction (32,768 records).
const LOG_CHUNKS_KEPT: usize = 512;
/// A sanity limit on an audit log's chunk count. A footer that exceeds it is treated as corrupted.
pub(super) const LOG_CHUNKS_MAX: usize = 1 << 20;
/// The minimum growth before a file is compacted, so that small files aren't rewritten constantly.
const GROWTH_BYTES_MIN: u64 = 1 << 20;
const FOOTER_START: &[u8] = dojo_lab::save::state_file::FOOTER_START.as_bytes();

/// Selects the optional data to read from a journal. Users, keys, and the latest audit records are
/// always read. Saving preserves any data that wasn't read.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scope {
    pub old_records: bool,
    pub backup_contents: bool,
}

/// The last line of each save. It records which chunks belong to each HSM and to the account.
#[derive(Debug, Serialize, Deserialize)]
struct Footer {
    #[serde(rename = "devices")]
    hsms: Vec<HsmChunks>,
    account: AccountChunks,
    /// The locations of the chunks that every process reads: the backup list and each HSM's users
    /// and keys. The contents of backups aren't included.
    spans: Vec<Span>,
    /// The file's size right after the last compaction, not counting the footer.
    compacted_bytes: u64,
    /// The length of the line that holds the serialized world, just before the footer.
    world_bytes: u64,
}

/// A world prepared for saving, split into chunk references and the remaining JSON.
struct SplitWorld {
    hsms: Vec<HsmChunks>,
    account: AccountChunks,
    /// The serialized world, without the data that's stored in chunks.
    world_line: String,
}

/// Returns the keys of the chunks that hold each HSM's users and its index of key pages. Includes
/// HSMs that are still being created.
fn users_and_keys<'a>(hsms: &'a [HsmChunks], account: &'a AccountChunks) -> BTreeSet<&'a ChunkKey> {
    hsms.iter()
        .chain(&account.pending)
        .flat_map(HsmChunks::users_and_keys)
        .collect()
}

/// Returns `true` if `world` is too large to save as a single JSON document.
pub(super) fn is_needed(world: &World) -> bool {
    let account = world.account();
    account.is_some_and(|account| account.has_bulky_backups())
        || (world.clone().hsms_mut())
            .any(|hsm| hsm.exceeds_one_page() || !hsm.audit_log().sealed().is_empty())
}

/// Reads and writes one journal file, caching its chunks so that none is read or written twice.
#[derive(Debug, Default)]
pub(super) struct Journal {
    writer: ChunkWriter,
    cache: ChunkCache,
    last: Option<LastSave>,
    /// Whether the latest read skipped a torn append.
    pub is_torn: bool,
}

/// The latest save that this process has read or written.
#[derive(Debug)]
struct LastSave {
    inode: u64,
    /// The offset of the first byte after the footer and its amendments.
    end: u64,
    /// The world line, the footer, and the amendments, exactly as they appear in the file.
    lines: Vec<u8>,
    /// The index in `lines` of the first byte after the footer.
    amendments_start: usize,
    footer: Footer,
    /// Whether the file has an earlier format's header, so that the next save has to rewrite it.
    is_outdated: bool,
}

impl LastSave {
    /// Returns `true` if `file` still contains this save, even if later saves have been appended.
    fn is_in(&self, file: &File) -> bool {
        file.metadata()
            .is_ok_and(|metadata| metadata.ino() == self.inode)
            && self.has_same_lines(file)
    }

    fn has_same_lines(&self, file: &File) -> bool {
        let length = self.lines.len() as u64;
        read_span(file, (self.end - length, length)).is_ok_and(|lines| lines == self.lines)
    }
}

/// The bytes to write to save a world, either as a whole new file or as an append.
pub(super) enum Save {
    /// The complete contents of a new or compacted file.
    Whole(Vec<u8>),
    /// An append to the existing file, which replaces anything left by an interrupted save.
    Append {
        offset: u64,
        bytes: Vec<u8>,
        /// Whether the bytes include chunks, which later saves will depend on.
        has_chunks: bool,
    },
}

/// Why a journal can't be read or saved.
#[derive(Debug)]
pub(super) enum Error {
    Io(io::Error),
    Corrupted,
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        if error.kind() == ErrorKind::UnexpectedEof {
            Self::Corrupted
        } else {
            Self::Io(error)
        }
    }
}

impl From<LoadError> for Error {
    fn from(_: LoadError) -> Self {
        Self::Corrupted
    }
}

impl Journal {
    /// Returns `true` if the file hasn't changed since this process last read or wrote it.
    pub(crate) fn is_current(&self, file: &File) -> bool {
        self.last.as_ref().is_some_and(|last| {
            file.metadata()
                .is_ok_and(|metadata| self.is_last_save(&metadata))
                && last.has_same_lines(file)
        })
    }

    /// Returns `true` if `metadata` has the inode and size that this process last read or wrote.
    pub(crate) fn is_last_save(&self, metadata: &Metadata) -> bool {
        let last = self.last.as_ref();
        last.is_some_and(|last| metadata.ino() == last.inode && metadata.len() == last.end)
    }

    /// Reads the latest save and returns its world line: the JSON for everything that isn't in a
    /// chunk. Parse that line, then pass the world to [`Journal::attach`] to restore the rest.
    pub(crate) fn read(&mut self, file: &File, scope: Scope) -> Result<String, Error> {
        if !self.last.as_ref().is_some_and(|last| last.is_in(file)) {
            *self = Self::default();
        }

        let (footer, (footer_start, footer_bytes)) = torn::last_footer(file)?;
        let start = footer_start
            .checked_sub(footer.world_bytes)
            .ok_or(Error::Corrupted)?;
        let mut lines = read_span(file, (start, footer.world_bytes + footer_bytes))?;
        let amendments_start = lines.len();
        let rest = read_rest(file, footer_start + footer_bytes)?;
        torn::check_rest(&rest)?;
        lines.extend(amendment::lines(&rest).flatten());
        self.is_torn = torn::is_torn(&rest);

        if scope.old_records || scope.backup_contents {
            let scan_start = self.last.as_ref().map_or(0, |last| last.end);
            let unscanned = read_span(file, (scan_start, start.saturating_sub(scan_start)))?;
            self.scan(&unscanned, scan_start, scope)?;
        }
        for key in self.cache.read_spans(file, &footer.spans, start)? {
            self.writer.mark_stored(key);
        }
        for key in footer.hsms.iter().filter_map(|hsm| hsm.log.as_ref()) {
            self.writer.mark_stored(key.clone());
        }

        let world_line = str::from_utf8(&lines[..footer.world_bytes as usize])
            .map_err(|_| Error::Corrupted)?
            .to_owned();
        let inode = file.metadata()?.ino();
        self.last = Some(LastSave {
            inode,
            end: start + lines.len() as u64,
            amendments_start,
            lines,
            footer,
            is_outdated: read_span(file, (0, HEADER.len() as u64))? != HEADER.as_bytes(),
        });
        Ok(world_line)
    }

    /// Caches the chunks in `bytes` that `scope` selects. `offset` is the file position of `bytes`.
    fn scan(&mut self, bytes: &[u8], offset: u64, scope: Scope) -> Result<(), Error> {
        for line in chunk_lines(bytes, offset) {
            let is_log = is_log_chunk(line.text);
            if is_log && scope.old_records {
                self.writer.cache_log_chunk(&line.key, line.text)?;
            } else if !is_log && scope.backup_contents {
                self.cache.insert(&line.key, line.span, line.text);
            } else {
                continue;
            }
            self.writer.mark_stored(line.key);
        }
        Ok(())
    }

    /// Fills in the parts of `world` that are stored in chunks. `world` must have been parsed from
    /// the line returned by [`Journal::read`].
    ///
    /// Keys and backups are parsed on first use. If that fails, `corruption` is set.
    pub(crate) fn attach(
        &mut self,
        world: &mut World,
        corruption: &CorruptionFlag,
    ) -> Result<(), Error> {
        let last = self.last.as_ref().ok_or(Error::Corrupted)?;
        let Footer { hsms, account, .. } = &last.footer;
        if hsms
            .iter()
            .chain(&account.pending)
            .any(|hsm| hsm.log_chunks > LOG_CHUNKS_MAX)
        {
            return Err(Error::Corrupted);
        }

        let mut source = LazySource::new(&self.cache, &mut self.writer, corruption);
        source.attach_hsms(world.hsms_mut(), hsms)?;
        source.attach_account(world.cluster.account_mut(), account)?;
        amendment::apply_all(&last.lines[last.amendments_start..], world)
    }

    /// Saves `new` as an amendment to `old`, which must be the latest state in the file at `path`.
    /// Returns `false` without writing anything if the change needs a whole save.
    pub(crate) fn amend(
        &mut self,
        path: &Path,
        old: SharedWorld,
        new: &SharedWorld,
        bytes_max: u64,
    ) -> io::Result<bool> {
        let Some((last, line)) = self.last.as_mut().zip(amendment::line(old, new)) else {
            return Ok(false);
        };
        let amended = (last.lines.len() - last.amendments_start) as u64;
        let length = line.len() as u64;
        if last.is_outdated
            || amended + length > amendment::BYTES_MAX
            || last.end + length > bytes_max
        {
            return Ok(false);
        }

        let mut file = File::options().write(true).open(path)?;
        append(&mut file, last.end, line.as_bytes())?;
        last.end += length;
        last.lines.extend(line.as_bytes());
        Ok(true)
    }

    /// Prepares the write that will save `world`.
    ///
    /// `old_file` is the current file, if it's a journal. If appending would grow the file past
    /// `bytes_max`, the file is compacted instead.
    ///
    /// After a successful write, call [`Journal::finish_save`]. Otherwise, discard this `Journal`,
    /// because its cache may no longer match the file.
    pub(crate) fn prepare_save(
        &mut self,
        old_file: Option<&File>,
        world: &World,
        bytes_max: u64,
        serialize: impl FnOnce(&World) -> String,
    ) -> Result<Save, Error> {
        let split = self.split(world.clone(), serialize)?;

        // Prefer to append, unless that would make the file large enough to need compaction.
        let mut old_bytes = Vec::new();
        if let Some((old_file, last)) = old_file.zip(self.last.take()) {
            let mut bytes = Vec::new();
            let chunks =
                self.chunks_to_write(&split, |key| self.writer.is_stored(key), &BTreeMap::new())?;
            let next = self.lay_out(&split, &chunks, Some(&last), &mut bytes)?;

            let compacted = last.footer.compacted_bytes;
            let allowed_growth = compacted.max(GROWTH_BYTES_MIN);
            let size_limit = compacted.saturating_add(allowed_growth).min(bytes_max);
            if next.end <= size_limit && !last.is_outdated {
                self.last = Some(next);
                return Ok(Save::Append {
                    offset: last.end,
                    bytes,
                    has_chunks: !chunks.is_empty(),
                });
            }
            old_bytes = read_span(old_file, (0, last.end))?;
        }

        // Otherwise, write a new file with only the chunks that are still in use.
        let old_chunks = chunk_lines(&old_bytes, 0)
            .map(|line| (line.key, line.text))
            .collect();
        let chunks = self.chunks_to_write(&split, |_| false, &old_chunks)?;
        self.writer
            .retain(&chunks.keys().cloned().collect::<Vec<_>>());
        self.cache = ChunkCache::default();
        let mut bytes = HEADER.as_bytes().to_vec();
        self.last = Some(self.lay_out(&split, &chunks, None, &mut bytes)?);
        Ok(Save::Whole(bytes))
    }

    /// Records that the prepared save was written to the file with this inode.
    pub(crate) fn finish_save(&mut self, inode: u64) {
        if let Some(last) = &mut self.last {
            last.inode = inode;
        }
    }

    /// Moves the bulk of `world` into chunks.
    fn split(
        &mut self,
        mut world: World,
        serialize: impl FnOnce(&World) -> String,
    ) -> Result<SplitWorld, Error> {
        self.cache.share_pages(&mut self.writer);

        // When the backup list changes, it's rewritten along with any backups not marked as stored.
        // The old list's backups are already in the file, but this process may never have read
        // them, so mark them as stored here.
        let list_digest = world
            .account()
            .and_then(|account| account.backups.contents().digest());
        let old_list = self
            .last
            .as_ref()
            .and_then(|last| last.footer.account.backup_list());
        if let Some(old_list) = old_list
            && Some(old_list.as_str()) != list_digest
        {
            for key in self.cache.references(old_list)? {
                self.writer.mark_stored(key);
            }
        }

        let hsms = world
            .hsms_mut()
            .map(|hsm| self.writer.detach_hsm(hsm))
            .collect();
        let account = world
            .cluster
            .account_mut()
            .map(|account| self.writer.detach_account(account));
        Ok(SplitWorld {
            hsms,
            account: account.unwrap_or_default(),
            world_line: serialize(&world) + "\n",
        })
    }

    /// Collects the chunks to write for a save. If `skip` returns `true` for a chunk, that chunk
    /// and its descendants are left out. Chunk text comes from `old_chunks` or from memory.
    fn chunks_to_write<'a>(
        &self,
        split: &SplitWorld,
        skip: impl Fn(&ChunkKey) -> bool,
        old_chunks: &BTreeMap<ChunkKey, &'a str>,
    ) -> Result<BTreeMap<ChunkKey, Cow<'a, str>>, Error> {
        let text_of = |key: &ChunkKey| {
            old_chunks
                .get(key)
                .map(|text| Cow::from(*text))
                .or_else(|| self.writer.text(key).map(Cow::from))
        };
        let mut chunks = BTreeMap::new();

        // Walk each log from newest to oldest. A missing chunk isn't an error here, because earlier
        // compactions may have dropped the oldest ones.
        for hsm in &split.hsms {
            let mut next = hsm.log.clone();
            for _ in 0..LOG_CHUNKS_KEPT {
                let Some(key) = next.filter(|key| !skip(key)) else {
                    break;
                };
                let Some(text) = text_of(&key) else { break };
                next = references(&key, &text)?.pop();
                chunks.insert(key, text);
            }
        }

        let roots = split
            .hsms
            .iter()
            .flat_map(HsmChunks::users_and_keys)
            .chain(split.account.roots());
        reachable::<Error>(roots, |key| {
            if skip(key) {
                return Ok(Vec::new());
            }
            let text = text_of(key).ok_or(Error::Corrupted)?;
            let children = references(key, &text)?;
            chunks.insert(key.clone(), text);
            Ok(children)
        })?;
        Ok(chunks)
    }

    /// Returns the file locations of the user, key, and backup list chunks, for a new footer.
    /// Reuses the `previous` footer's locations if those chunks haven't changed.
    fn spans(&self, split: &SplitWorld, previous: Option<&Footer>) -> Result<Vec<Span>, Error> {
        let roots = users_and_keys(&split.hsms, &split.account);
        let backup_list = split.account.backup_list();
        if let Some(footer) = previous
            && users_and_keys(&footer.hsms, &footer.account) == roots
            && footer.account.backup_list() == backup_list
        {
            return Ok(footer.spans.clone());
        }
        let with_pages = reachable(roots, |key| self.cache.references(key))?;
        self.cache.spans(with_pages.iter().chain(backup_list))
    }

    /// Appends a save's chunks, world line, and footer to `bytes`. Offsets assume that `bytes` will
    /// be written right after the `previous` save, or at the start of a new file if that's `None`.
    fn lay_out(
        &mut self,
        split: &SplitWorld,
        chunks: &BTreeMap<ChunkKey, Cow<'_, str>>,
        previous: Option<&LastSave>,
        bytes: &mut Vec<u8>,
    ) -> Result<LastSave, Error> {
        let offset = previous.map_or(0, |previous| previous.end);
        for (key, text) in chunks {
            let line = format_chunk_line(key, text);
            if !is_log_chunk(text) {
                let span = (offset + bytes.len() as u64, line.len() as u64);
                self.cache.insert(key, span, text);
            }
            self.writer.mark_stored(key.clone());
            bytes.extend(line.as_bytes());
        }

        let start = bytes.len();
        bytes.extend(split.world_line.as_bytes());

        let previous = previous.map(|previous| &previous.footer);
        let footer = Footer {
            hsms: split.hsms.clone(),
            account: split.account.clone(),
            spans: self.spans(split, previous)?,
            compacted_bytes: previous.map_or(bytes.len() as u64, |footer| footer.compacted_bytes),
            world_bytes: split.world_line.len() as u64,
        };
        bytes.extend((saved::write(&footer) + "\n").as_bytes());

        Ok(LastSave {
            // Set by `finish_save` once the file has been written.
            inode: 0,
            end: offset + bytes.len() as u64,
            lines: bytes[start..].to_vec(),
            amendments_start: bytes.len() - start,
            footer,
            is_outdated: false,
        })
    }
}
