//! The append-only state file format for large worlds.
//!
//! A world is saved as a single JSON document until an audit log reaches 64 records, an HSM has more than 64 users or
//! keys, or its backups no longer fit inline. After that, it's a journal, and each save appends the new chunks, the
//! rest of the world and a footer. (A lab is never a journal, and it keeps all of its audit records.)
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":4}     the header
//! {"key":"...","chunk":{...}}                          any number of chunks, the same ones a browser stores
//! {"program":"hsm-dojo","kind":"world","format":1,...} the world without what is in the chunks
//! {"devices":[...],"account":{...},"spans":[...],...}  the footer, which says which chunks belong where
//! ```
//!
//! The current state is the last complete footer, along with the line before it and the chunks it refers to. Anything
//! after it is left over from an interrupted save, so readers ignore it and the next save removes it.
//!
//! Once the file has doubled in size and grown by more than 1 MB, it's compacted. Only what the latest save needs is
//! written to `.NAME.hsm-dojo-new`, which is then renamed over the original.
//!
//! # What a command reads
//!
//! The footer locates the users and keys of every cluster and the list of backups, so reading them doesn't require a
//! search. Old audit records and the contents of backups are found by scanning the file, which a process does only if
//! its [`Scope`] includes them.
//!
//! | Data | Read from the file | Parsed |
//! | --- | --- | --- |
//! | Users, and everything that isn't in a chunk | Always | Always |
//! | Every cluster's keys, and the backup list | Always | On first use |
//! | The contents of backups | By the shell, `audit`, and two `aws` commands (see below) | On first use |
//! | Audit records in chunks | By the shell and `audit` | When read |
//!
//! The two `aws` commands are `cloudhsmv2 create-cluster` and `kms update-custom-key-store`.
//!
//! A chunk is checked against its digest when it's parsed. If it's corrupted, the command prints no result, saves
//! nothing and exits with status 1. Commands that don't need that chunk keep working.

mod cache;
pub(super) mod format_2;
pub(super) mod format_3;
mod lines;
#[cfg(test)]
mod tests;

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{self, ErrorKind},
    os::unix::fs::MetadataExt,
};

pub(super) use cache::Damage;
use cache::{ChunkCache, LazySource};
use dojo_base::saved;
use dojo_lab::{
    host::World,
    lab::{
        LoadError,
        chunks::{
            AccountChunks, ChunkKey, ChunkSource, ChunkWriter, DeviceChunks, is_log_chunk,
            reachable, references,
        },
    },
};
pub(super) use lines::append;
use lines::{Span, chunk_line, chunk_lines, last_line, read_span};
use serde::{Deserialize, Serialize};

/// The first line.
pub(super) const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":4}\n";
/// The format version in [`HEADER`].
pub(super) const FORMAT: u32 = 4;
/// How many chunks of each audit log survive compaction: the newest 32,768 records.
const LOG_CHUNKS_KEPT: usize = 512;
/// More chunks than any audit log reaches. A footer that claims more is damaged.
const LOG_CHUNKS_MAX: usize = 1 << 20;
/// How much even a small file may grow between compactions.
const GROWTH_BYTES_MIN: u64 = 1 << 20;
/// How every footer starts.
const FOOTER_START: &[u8] = b"{\"devices\":";

/// What a process reads in addition to the clusters' users, keys and latest audit records. Whatever it leaves out
/// still survives its saves.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scope {
    pub old_records: bool,
    pub backup_contents: bool,
}

/// The last line of a save.
#[derive(Debug, Serialize, Deserialize)]
struct Footer {
    devices: Vec<DeviceChunks>,
    account: AccountChunks,
    /// Where the chunks are that every process reads: the backup list, and the users and keys outside of backups.
    spans: Vec<Span>,
    /// Where this line started after the last compaction.
    compacted_bytes: u64,
    /// The length of the line before this one.
    world_bytes: u64,
}

/// A world that has been split up for saving.
struct Split {
    devices: Vec<DeviceChunks>,
    account: AccountChunks,
    /// The line with everything that isn't in a chunk.
    world_line: String,
}

/// Returns the user pages and key indexes of all HSMs, including pending ones.
fn users_and_keys<'a>(
    devices: &'a [DeviceChunks],
    account: &'a AccountChunks,
) -> BTreeSet<&'a ChunkKey> {
    devices
        .iter()
        .chain(&account.pending)
        .flat_map(DeviceChunks::users_and_keys)
        .collect()
}

/// What this process knows about a file, so that it never reads or writes a chunk twice.
#[derive(Debug, Default)]
pub(super) struct Journal {
    writer: ChunkWriter,
    cache: ChunkCache,
    last: Option<LastSave>,
}

/// The latest save that this process has read or written.
#[derive(Debug)]
struct LastSave {
    inode: u64,
    /// The offset just after it.
    end: u64,
    /// Its world line and its footer line.
    lines: Vec<u8>,
    footer: Footer,
}

impl LastSave {
    /// Returns `true` if the save is still in the file, which may have grown since.
    fn is_in(&self, file: &File) -> bool {
        let length = self.lines.len() as u64;
        file.metadata()
            .is_ok_and(|metadata| metadata.ino() == self.inode)
            && read_span(file, (self.end - length, length)).is_ok_and(|lines| lines == self.lines)
    }
}

/// What a save has to write.
pub(super) enum Save {
    /// The whole file.
    Whole(Vec<u8>),
    /// These bytes at this offset, replacing whatever an interrupted save left there.
    Append(u64, Vec<u8>),
}

/// Why a journal can't be read or saved.
#[derive(Debug)]
pub(super) enum Error {
    System(io::Error),
    Damaged,
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        if error.kind() == ErrorKind::UnexpectedEof {
            Self::Damaged
        } else {
            Self::System(error)
        }
    }
}

impl From<LoadError> for Error {
    fn from(_: LoadError) -> Self {
        Self::Damaged
    }
}

impl Journal {
    /// Returns `true` if nobody has saved since this process last read or wrote the file.
    pub fn is_current(&self, file: &File) -> bool {
        let is_at_end = |last: &LastSave| {
            file.metadata()
                .is_ok_and(|metadata| metadata.len() == last.end)
        };
        self.last
            .as_ref()
            .is_some_and(|last| is_at_end(last) && last.is_in(file))
    }

    /// Reads the latest save and returns its world line. [`Journal::attach`] completes the world parsed from it.
    pub fn read(&mut self, file: &File, scope: Scope) -> Result<String, Error> {
        if !self.last.as_ref().is_some_and(|last| last.is_in(file)) {
            *self = Self::default();
        }
        let (footer, (footer_start, footer_bytes)) = last_line::<Footer>(file, FOOTER_START)?;
        let start = footer_start
            .checked_sub(footer.world_bytes)
            .ok_or(Error::Damaged)?;
        let lines = read_span(file, (start, footer.world_bytes + footer_bytes))?;
        if scope.old_records || scope.backup_contents {
            let scanned = self.last.as_ref().map_or(0, |last| last.end);
            self.scan(
                &read_span(file, (scanned, start.saturating_sub(scanned)))?,
                scanned,
                scope,
            )?;
        }
        for key in self.cache.read_spans(file, &footer.spans, start)? {
            self.writer.mark_stored(key);
        }
        for key in footer
            .devices
            .iter()
            .filter_map(|device| device.log.as_ref())
        {
            self.writer.mark_stored(key.clone());
        }
        let world_line = str::from_utf8(&lines[..footer.world_bytes as usize])
            .map_err(|_| Error::Damaged)?
            .to_owned();
        let inode = file.metadata()?.ino();
        self.last = Some(LastSave {
            inode,
            end: footer_start + footer_bytes,
            lines,
            footer,
        });
        Ok(world_line)
    }

    /// Takes in the chunks in a part of the file that starts at `offset`.
    fn scan(&mut self, bytes: &[u8], offset: u64, scope: Scope) -> Result<(), Error> {
        for line in chunk_lines(bytes, offset) {
            match (is_log_chunk(line.text), scope) {
                (
                    true,
                    Scope {
                        old_records: true, ..
                    },
                ) => self.writer.learn(&line.key, line.text)?,
                (
                    false,
                    Scope {
                        backup_contents: true,
                        ..
                    },
                ) => self.cache.insert(&line.key, line.span, line.text),
                _ => continue,
            }
            self.writer.mark_stored(line.key);
        }
        Ok(())
    }

    /// Puts the chunks of the save that was just read back into its world. Keys and backups are parsed on first use,
    /// and any that turn out to be damaged then are reported to `damage`.
    pub fn attach(&mut self, world: &mut World, damage: &Damage) -> Result<(), Error> {
        let Footer {
            devices, account, ..
        } = &self.last.as_ref().ok_or(Error::Damaged)?.footer;
        if devices
            .iter()
            .chain(&account.pending)
            .any(|device| device.log_chunks > LOG_CHUNKS_MAX)
        {
            return Err(Error::Damaged);
        }
        let mut source = LazySource::new(&self.cache, &mut self.writer, damage);
        source.attach_devices(world.devices_mut(), devices)?;
        source.attach_account(world.cluster.account_mut(), account)?;
        Ok(())
    }

    /// Works out what to write so that the file holds `world`, or returns `None` if the world is small enough not to
    /// need a journal. After anything but a successful write, this journal must be discarded.
    ///
    /// `old` is the current file, if it's a journal, and `text` serializes a world. An append that would take the file
    /// past `bytes_max` becomes a compaction.
    pub fn save(
        &mut self,
        old: Option<&File>,
        world: &World,
        bytes_max: u64,
        text: impl FnOnce(&World) -> String,
    ) -> Result<Option<Save>, Error> {
        let Some(split) = self.split(world.clone(), text)? else {
            return Ok(None);
        };
        let mut old_bytes = Vec::new();
        if let Some((old, last)) = old.zip(self.last.take()) {
            let mut bytes = Vec::new();
            let chunks =
                self.chunks_to_write(&split, |key| self.writer.is_stored(key), &BTreeMap::new())?;
            let next = self.lay_out(&split, &chunks, Some(&last), &mut bytes)?;
            let compacted = last.footer.compacted_bytes;
            if next.end
                <= compacted
                    .saturating_add(compacted.max(GROWTH_BYTES_MIN))
                    .min(bytes_max)
            {
                self.last = Some(next);
                return Ok(Some(Save::Append(last.end, bytes)));
            }
            old_bytes = read_span(old, (0, last.end))?;
        }
        let old_chunks = chunk_lines(&old_bytes, 0)
            .map(|line| (line.key, line.text))
            .collect();
        let chunks = self.chunks_to_write(&split, |_| false, &old_chunks)?;
        self.writer
            .retain(&chunks.keys().cloned().collect::<Vec<_>>());
        self.cache = ChunkCache::default();
        let mut bytes = HEADER.as_bytes().to_vec();
        self.last = Some(self.lay_out(&split, &chunks, None, &mut bytes)?);
        Ok(Some(Save::Whole(bytes)))
    }

    /// Notes that the save was written to the file with this inode.
    pub fn saved(&mut self, inode: u64) {
        if let Some(last) = &mut self.last {
            last.inode = inode;
        }
    }

    fn split(
        &mut self,
        mut world: World,
        text: impl FnOnce(&World) -> String,
    ) -> Result<Option<Split>, Error> {
        let is_large = world
            .account()
            .is_some_and(|account| account.has_bulky_backups())
            || world
                .devices_mut()
                .any(|hsm| hsm.exceeds_one_page() || !hsm.audit_log().sealed().is_empty());
        if !is_large {
            return Ok(None);
        }
        self.cache.share_pages(&mut self.writer);
        // A changed backup list is written again, but the backups in the old one aren't, and may not have been read.
        let list = world
            .account()
            .and_then(|account| account.backups.contents().digest());
        let old_list = self
            .last
            .as_ref()
            .and_then(|last| last.footer.account.backup_list());
        if let Some(old_list) = old_list.filter(|old_list| Some(old_list.as_str()) != list) {
            for key in self.cache.references(old_list)? {
                self.writer.mark_stored(key);
            }
        }
        let devices = world
            .devices_mut()
            .map(|hsm| self.writer.detach_device(hsm))
            .collect();
        let account = world
            .cluster
            .account_mut()
            .map(|account| self.writer.detach_account(account));
        Ok(Some(Split {
            devices,
            account: account.unwrap_or_default(),
            world_line: text(&world) + "\n",
        }))
    }

    /// Returns the chunks that a save needs, except for those that are `skipped` and everything they refer to. A chunk
    /// that isn't in memory is copied from `old_chunks`.
    fn chunks_to_write<'a>(
        &self,
        split: &Split,
        skipped: impl Fn(&ChunkKey) -> bool,
        old_chunks: &BTreeMap<ChunkKey, &'a str>,
    ) -> Result<BTreeMap<ChunkKey, Cow<'a, str>>, Error> {
        let text_of = |key: &ChunkKey| {
            old_chunks
                .get(key)
                .map(|text| Cow::from(*text))
                .or_else(|| self.writer.text(key).map(Cow::from))
        };
        let mut chunks = BTreeMap::new();
        // A log may end early, because earlier compactions have dropped its oldest chunks.
        for device in &split.devices {
            let mut next = device.log.clone();
            for _ in 0..LOG_CHUNKS_KEPT {
                let Some(key) = next.filter(|key| !skipped(key)) else {
                    break;
                };
                let Some(text) = text_of(&key) else { break };
                next = references(&key, &text)?.pop();
                chunks.insert(key, text);
            }
        }
        let roots = split
            .devices
            .iter()
            .flat_map(DeviceChunks::users_and_keys)
            .chain(split.account.roots());
        reachable::<Error>(roots, |key| {
            if skipped(key) {
                return Ok(Vec::new());
            }
            let text = text_of(key).ok_or(Error::Damaged)?;
            let referred = references(key, &text)?;
            chunks.insert(key.clone(), text);
            Ok(referred)
        })?;
        Ok(chunks)
    }

    /// Returns the positions for a footer, reusing the previous ones if nothing has moved.
    fn spans(&self, split: &Split, previous: Option<&Footer>) -> Result<Vec<Span>, Error> {
        let roots = users_and_keys(&split.devices, &split.account);
        let backup_list = split.account.backup_list();
        if let Some(footer) = previous
            && users_and_keys(&footer.devices, &footer.account) == roots
            && footer.account.backup_list() == backup_list
        {
            return Ok(footer.spans.clone());
        }
        let with_pages = reachable(roots, |key| self.cache.references(key))?;
        self.cache.spans(with_pages.iter().chain(backup_list))
    }

    /// Adds the lines of a save to `bytes`, which will be written after `previous`, or at the start of a new file.
    fn lay_out(
        &mut self,
        split: &Split,
        chunks: &BTreeMap<ChunkKey, Cow<'_, str>>,
        previous: Option<&LastSave>,
        bytes: &mut Vec<u8>,
    ) -> Result<LastSave, Error> {
        let offset = previous.map_or(0, |previous| previous.end);
        for (key, text) in chunks {
            let line = chunk_line(key, text);
            if !is_log_chunk(text) {
                self.cache
                    .insert(key, (offset + bytes.len() as u64, line.len() as u64), text);
            }
            self.writer.mark_stored(key.clone());
            bytes.extend(line.as_bytes());
        }
        let start = bytes.len();
        bytes.extend(split.world_line.as_bytes());

        let previous = previous.map(|previous| &previous.footer);
        let footer = Footer {
            devices: split.devices.clone(),
            account: split.account.clone(),
            spans: self.spans(split, previous)?,
            compacted_bytes: previous.map_or(bytes.len() as u64, |footer| footer.compacted_bytes),
            world_bytes: split.world_line.len() as u64,
        };
        bytes.extend((saved::write(&footer) + "\n").as_bytes());
        Ok(LastSave {
            inode: 0,
            end: offset + bytes.len() as u64,
            lines: bytes[start..].to_vec(),
            footer,
        })
    }
}
