//! The file of a world with long audit logs, many users or many keys. A save appends what has changed, and the whole
//! file is written anew only when most of it is out of date.
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":3}     what this is
//! {"key":"...","chunk":{...}}                          a chunk of an audit log, as a browser stores it
//! [{"id":1,...},...]                                   a page of users or of keys; HSMs share equal pages
//! {"program":"hsm-dojo","kind":"world","format":1,...} the world without these chunks and pages
//! {"sealed":[["...",1]],"pages":...}                   the end of a save: what belongs to it
//! ```
//!
//! The last complete end counts, with the line before it and the chunks and pages that it names. What follows it is of
//! a save that was cut off. It is ignored, and removed by the next save.

pub(super) mod format_2;
mod pages;
#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{self, ErrorKind, Seek, SeekFrom, Write},
    os::unix::fs::{FileExt, MetadataExt},
    rc::Rc,
};

use dojo_base::saved;
use dojo_cluster::hsm::{Key, User, key_pages};
use pages::Pages;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::{
    host::World,
    lab::{ChunkKey, ChunkWriter},
};

/// The first line.
pub(super) const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":3}\n";
/// Format version of this form.
pub(super) const FORMAT: u32 = 3;
/// Bytes of a file at most. The bound of the logs keeps it far smaller.
pub(super) const BYTES_MAX: u64 = 1 << 30;
/// Chunks of an audit log that are kept: its 32,768 newest records. Older ones are dropped when the file is written
/// anew.
const CHUNKS_MAX: usize = 512;
/// Chunks of an audit log that have ever been: more than any log reaches.
const COUNT_MAX: usize = 1 << 20;
/// Users whose ids, divided by this, are equal belong to one page. A device with no more users, or no more
/// keys, has no pages of them.
const PAGE_USERS: u32 = 64;
/// Bytes out of date that a file may have in any case, before it is written anew.
const STALE_BYTES_MIN: u64 = 1 << 20;
/// Bytes at the end of a file in which the end of the last save is looked for first.
const END_BYTES: u64 = 1 << 15;
/// The start of a line that is the end of a save.
const END: &[u8] = b"{\"sealed\":";

/// Offset and length of a line.
type Span = (u64, u64);

/// The end of a save.
#[derive(Debug, Serialize, Deserialize)]
struct End {
    /// For each device, the last chunk of its log and how many chunks that has.
    sealed: Vec<(Option<ChunkKey>, usize)>,
    pages: Vec<Span>,
    /// For each device, the numbers of its pages; none where its users are in the world.
    users: Vec<Vec<usize>>,
    /// The same two for keys.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    key_pages: Vec<Span>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    keys: Vec<Vec<usize>>,
    /// Bytes of all lines that are chunks.
    kept: u64,
    /// Bytes of the line before this one.
    state: u64,
}

/// What this process knows of a file, so that it neither reads nor writes a chunk or a page twice.
#[derive(Debug, Default)]
pub(super) struct Journal {
    chunks: ChunkWriter,
    /// Chunks that the file has, each with those before it.
    stored: BTreeSet<ChunkKey>,
    /// The pages of the last save.
    pages: (Pages<User>, Pages<Key>),
    last: Option<Last>,
}

/// The last save, as far as this process has seen it.
#[derive(Debug)]
struct Last {
    inode: u64,
    /// Offset behind it.
    at: u64,
    /// Its two lines.
    lines: Vec<u8>,
    end: End,
}

/// A world, divided as a save has it.
struct Divided {
    sealed: Vec<(Option<ChunkKey>, usize)>,
    pages: (Pages<User>, Pages<Key>),
    users: Vec<Vec<usize>>,
    keys: Vec<Vec<usize>>,
    /// The line of the rest.
    state: Vec<u8>,
}

/// What a save has to write.
pub(super) enum Save {
    /// The whole file.
    Whole(Vec<u8>),
    /// These bytes at this offset. What is there is of a save that was cut off.
    Append(u64, Vec<u8>),
}

/// Why a file cannot be read.
#[derive(Debug)]
pub(super) enum Error {
    System(io::Error),
    Damaged,
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        if error.kind() == ErrorKind::UnexpectedEof { Self::Damaged } else { Self::System(error) }
    }
}

impl Journal {
    /// Returns true if nobody has saved since this process has last read or written the file.
    pub fn is_current(&self, file: &File) -> bool {
        let is_last = |last: &Last| file.metadata().is_ok_and(|metadata| metadata.len() == last.at);
        self.last.as_ref().is_some_and(|last| is_last(last) && last.is_in(file))
    }

    /// Returns the text of the last save, without its chunks and pages. These are in memory after that; with `recent`
    /// only the chunks that this process has made.
    pub fn read(&mut self, file: &File, recent: bool) -> Result<String, Error> {
        if !self.last.as_ref().is_some_and(|last| last.is_in(file)) {
            *self = Self::default();
        }
        let (end, line, at) = last_end(file)?;
        let size = end.state.checked_add(line).filter(|size| *size <= at).ok_or(Error::Damaged)?;
        let lines = read_span(file, (at - size, size))?;
        if !recent {
            let known = self.last.as_ref().map_or(0, |last| last.at);
            for (key, text) in chunk_lines(&read_span(file, (known, (at - size).saturating_sub(known)))?) {
                self.chunks.learn(&key.into(), text).map_err(|_| Error::Damaged)?;
                self.stored.insert(key.into());
            }
        }
        self.stored.extend(end.sealed.iter().filter_map(|(last, _)| last.clone()));
        let (users, keys) = self.spans();
        self.pages =
            (self.pages.0.read(users, file, &end.pages, at)?, self.pages.1.read(keys, file, &end.key_pages, at)?);
        let text = String::from_utf8(lines[..(size - line) as usize].to_vec()).map_err(|_| Error::Damaged);
        self.last = Some(Last { inode: file.metadata()?.ino(), at, lines, end });
        text
    }

    /// Puts the chunks, the users and the keys into the world that was read.
    pub fn attach(&mut self, world: &mut World) -> Result<(), Error> {
        let End { sealed, users, keys, .. } = &self.last.as_ref().ok_or(Error::Damaged)?.end;
        let devices: Vec<_> = world.devices_mut().collect();
        if devices.len() != sealed.len() || devices.len() != users.len() || ![0, devices.len()].contains(&keys.len()) {
            return Err(Error::Damaged);
        }
        for (index, (hsm, (last, count))) in devices.into_iter().zip(sealed).enumerate() {
            if *count > COUNT_MAX {
                return Err(Error::Damaged);
            }
            hsm.attach_sealed(self.chunks.log(last.as_ref(), *count));
            self.pages.0.joined(&users[index])?.into_iter().for_each(|users| hsm.attach_users(users));
            self.pages
                .1
                .joined(keys.get(index).map_or(&[], Vec::as_slice))?
                .into_iter()
                .for_each(|keys| hsm.attach_keys(keys));
        }
        Ok(())
    }

    /// Returns the places of the pages of the last save: those of users, and those of keys.
    fn spans(&self) -> (&[Span], &[Span]) {
        self.last.as_ref().map_or((&[], &[]), |last| (&last.end.pages, &last.end.key_pages))
    }

    /// Returns what is to be written so that the file holds a world. `old` is the file, if it has this form, and `text`
    /// returns the text of a world. `None` for a world without chunks and pages, which needs no journal.
    pub fn save(
        &mut self,
        old: Option<&File>,
        world: &World,
        text: impl FnOnce(&World) -> String,
    ) -> Result<Option<Save>, Error> {
        let Some(divided) = self.divide(world.clone(), text) else { return Ok(None) };
        if let Some(last) = self.last.as_ref().filter(|_| old.is_some()) {
            let from = last.at;
            let (keys, mut bytes) = self.chunks_of(&divided, &self.stored, &BTreeMap::new());
            let kept = last.end.kept.saturating_add(bytes.len() as u64);
            let next = finish(&divided, from, kept, Some(self), &mut bytes);
            let pages: u64 = next.end.pages.iter().chain(&next.end.key_pages).map(|(_, length)| length).sum();
            let needed = kept.saturating_add(pages + next.lines.len() as u64);
            if next.at.saturating_sub(needed) <= needed.max(STALE_BYTES_MIN) {
                self.stored.extend(keys);
                (self.pages, self.last) = (divided.pages, Some(next));
                return Ok(Some(Save::Append(from, bytes)));
            }
        }
        let before = old.zip(self.last.as_ref()).map(|(old, last)| read_span(old, (0, last.at))).transpose()?;
        let before = chunk_lines(before.as_deref().unwrap_or_default()).collect();
        let (keys, chunks) = self.chunks_of(&divided, &BTreeSet::new(), &before);
        let mut bytes = [HEADER.as_bytes(), &chunks].concat();
        self.last = Some(finish(&divided, 0, chunks.len() as u64, None, &mut bytes));
        (self.stored, self.pages) = (keys, divided.pages);
        Ok(Some(Save::Whole(bytes)))
    }

    /// Remembers that the save was written, to the file with this inode.
    pub fn saved(&mut self, inode: u64) {
        if let Some(last) = &mut self.last {
            last.inode = inode;
        }
    }

    fn divide(&mut self, mut world: World, text: impl FnOnce(&World) -> String) -> Option<Divided> {
        let (mut sealed, mut users, mut keys) = (Vec::new(), Vec::new(), Vec::new());
        let mut pages = (Pages::default(), Pages::default());
        for hsm in world.devices_mut() {
            let log = hsm.detach_sealed();
            sealed.push((self.chunks.seal_end(&log), log.len()));
            let many = if hsm.users().len() > PAGE_USERS as usize { hsm.detach_users() } else { Rc::default() };
            users.push(pages.0.add(many.chunk_by(|one, next| one.id() / PAGE_USERS == next.id() / PAGE_USERS)));
            let many = if hsm.keys().len() > PAGE_USERS as usize { hsm.detach_keys() } else { Rc::default() };
            keys.push(pages.1.add(key_pages(&many)));
        }
        if pages.1.is_empty() {
            keys.clear();
        }
        let is_needed = !pages.0.is_empty() || !pages.1.is_empty() || sealed.iter().any(|(_, count)| *count > 0);
        is_needed.then(|| Divided { sealed, pages, users, keys, state: (text(&world) + "\n").into_bytes() })
    }

    /// Returns the keys and the lines of the newest chunks of all logs, back to those that are `stored`. `before` has
    /// the texts that need not be in memory.
    fn chunks_of(
        &self,
        divided: &Divided,
        stored: &BTreeSet<ChunkKey>,
        before: &BTreeMap<&str, &str>,
    ) -> (BTreeSet<ChunkKey>, Vec<u8>) {
        let (mut keys, mut bytes) = (BTreeSet::new(), Vec::new());
        for (last, _) in &divided.sealed {
            let mut next = last.clone();
            for _ in 0..CHUNKS_MAX {
                let Some(key) = next.take().filter(|key| !stored.contains(key)) else { break };
                let known = before.get(key.as_str()).map(|text| (*text).to_owned());
                let Some(text) = known.or_else(|| self.chunks.text(&key)) else { break };
                next = previous_of(&text);
                if keys.insert(key.clone()) {
                    bytes.extend(format!("{{\"key\":\"{}\",\"chunk\":{text}}}\n", key.as_str()).into_bytes());
                }
            }
        }
        (keys, bytes)
    }
}

/// Adds the pages that are not `known`, the world and the end to bytes that will be written at the offset `from`.
fn finish(divided: &Divided, from: u64, kept: u64, known: Option<&Journal>, bytes: &mut Vec<u8>) -> Last {
    let none = Journal::default();
    let (Divided { sealed, pages, users, keys, state }, known) = (divided, known.unwrap_or(&none));
    let end = End {
        sealed: sealed.clone(),
        pages: pages.0.write((known.spans().0, &known.pages.0), from, bytes),
        users: users.clone(),
        key_pages: pages.1.write((known.spans().1, &known.pages.1), from, bytes),
        keys: keys.clone(),
        kept,
        state: state.len() as u64,
    };
    let lines = [&state[..], &line(&end)].concat();
    bytes.extend(&lines);
    Last { inode: 0, at: from + bytes.len() as u64, lines, end }
}

impl Last {
    /// Returns true if the save is still in the file, which may have grown since.
    fn is_in(&self, file: &File) -> bool {
        let length = self.lines.len() as u64;
        file.metadata().is_ok_and(|metadata| metadata.ino() == self.inode)
            && read_span(file, (self.at - length, length)).is_ok_and(|lines| lines == self.lines)
    }
}

/// Writes bytes at an offset, and removes what follows. Nothing is left of a write that fails.
pub(super) fn append(file: &mut File, at: u64, bytes: &[u8]) -> io::Result<()> {
    file.set_len(at)?;
    file.seek(SeekFrom::Start(at))?;
    file.write_all(bytes).inspect_err(|_| {
        // The next save does it if this one cannot.
        let _ = file.set_len(at);
    })
}

fn line<T: Serialize>(value: &T) -> Vec<u8> {
    (saved::write(value) + "\n").into_bytes()
}

fn read_line<T: DeserializeOwned>(line: &[u8]) -> Result<T, Error> {
    str::from_utf8(line).ok().and_then(|text| saved::read(text).ok()).ok_or(Error::Damaged)
}

fn read_span(file: &File, (at, length): Span) -> Result<Vec<u8>, Error> {
    if at.saturating_add(length) > BYTES_MAX {
        return Err(Error::Damaged);
    }
    let mut bytes = vec![0; length as usize];
    file.read_exact_at(&mut bytes, at)?;
    Ok(bytes)
}

/// Returns the end of the last complete save, the bytes of its line, and the offset behind it.
fn last_end(file: &File) -> Result<(End, u64, u64), Error> {
    let size = file.metadata()?.len();
    for bytes in [END_BYTES.min(size), size] {
        let mut behind = size;
        // The last line is complete if a line break ends it.
        for line in read_span(file, (size - bytes, bytes))?.split_inclusive(|byte| *byte == b'\n').rev() {
            let length = line.len() as u64;
            if line.starts_with(END)
                && line.ends_with(b"\n")
                && let Ok(end) = read_line(line)
            {
                return Ok((end, length, behind));
            }
            behind -= length;
        }
    }
    Err(Error::Damaged)
}

/// Returns the key and the text of each chunk in some lines. They are not parsed, because a file may have thousands.
fn chunk_lines(bytes: &[u8]) -> impl Iterator<Item = (&str, &str)> {
    bytes
        .utf8_chunks()
        .flat_map(|valid| valid.valid().lines())
        .filter_map(|line| line.strip_prefix("{\"key\":\"")?.strip_suffix('}')?.split_once("\",\"chunk\":"))
}

/// Returns the key of the chunk before the one that has this text.
fn previous_of(text: &str) -> Option<ChunkKey> {
    Some(text.strip_prefix("{\"previous\":\"")?.split_once('"')?.0.into())
}
