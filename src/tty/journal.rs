//! The file of a world with a long audit log. A save appends what has changed, and the whole file is written anew only
//! when most of it is out of date.
//!
//! An audit log only grows, and its full chunks never change. So each chunk is a line that is written once:
//!
//! ```text
//! {"program":"hsm-dojo","kind":"world","format":2}     what this is
//! {"log":0,"chunk":0,"events":[...]}                   a chunk of an audit log
//! {"program":"hsm-dojo","kind":"world","format":1,...} the world without the chunks of its logs
//! {"sealed":[[0,1]],"next":1,"kept":...,"state":...}   the end of a save: what belongs to it
//! ```
//!
//! The last complete end counts, with the line before it and the chunks that it names. What follows it is of a save
//! that was cut off. It is ignored, and removed by the next save. The number of a log is given once, and a chunk of it
//! never changes. A log that does not go on where it was, as after an undo, gets a new number.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, ErrorKind, Read, Seek, SeekFrom, Write},
    os::unix::fs::{FileExt, MetadataExt},
    rc::Rc,
};

use dojo_base::saved;
use dojo_cluster::hsm::{AuditChunk, AuditEvent};
use serde::{Deserialize, Serialize};

use crate::host::World;

/// The first line.
const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":2}\n";
/// Format version of this form.
pub(super) const FORMAT: u32 = 2;
/// Bytes of a file at most. The bound of the logs keeps it far smaller.
pub(super) const BYTES_MAX: u64 = 1 << 30;
/// Chunks of an audit log that are kept: its 32,768 newest records. Older ones are dropped when the file is written
/// anew.
const CHUNKS_MAX: usize = 512;
/// Chunks of an audit log that have ever been: more than any log reaches.
const COUNT_MAX: usize = 1 << 20;
/// Bytes out of date that a file may have in any case, before it is written anew.
const STALE_BYTES_MIN: u64 = 1 << 20;
/// Bytes at the end of a file in which the end of the last save is looked for first.
const END_BYTES: u64 = 4096;
/// The start of a line that is the end of a save.
const END: &[u8] = b"{\"sealed\":";
/// The start of a line that is a chunk.
const CHUNK: &[u8] = b"{\"log\":";

/// The end of a save.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct End {
    /// For each device, the number of its log and how many chunks that has. A log without chunks has no number yet.
    sealed: Vec<(u32, usize)>,
    /// The number of the next log.
    next: u32,
    /// Bytes of the lines of all chunks that belong to the save.
    kept: u64,
    /// Bytes of the line before this one.
    state: u64,
}

/// A line with a chunk.
#[derive(Serialize, Deserialize)]
struct Line<E> {
    log: u32,
    chunk: usize,
    events: E,
}

/// A chunk of a log that is not in memory stands for all that are not.
type Chunks = Vec<Rc<AuditChunk>>;

/// What this process knows of a file, so that it neither reads nor writes a chunk twice.
#[derive(Debug, Default)]
pub(super) struct Journal {
    logs: BTreeMap<u32, Chunks>,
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
    /// Returns true for a file of this form.
    pub fn is_one(file: &mut File) -> io::Result<bool> {
        let mut first = Vec::new();
        file.rewind()?;
        file.take(HEADER.len() as u64).read_to_end(&mut first)?;
        Ok(first == HEADER.as_bytes())
    }

    /// Forgets the file, because it has another form now.
    pub fn forget(&mut self) {
        *self = Self::default();
    }

    /// Returns the text of the last save, without the chunks of its logs. They are in memory after that: all that the
    /// file has, or with `recent` only those of this process.
    pub fn read(&mut self, file: &mut File, recent: bool) -> Result<String, Error> {
        let inode = file.metadata()?.ino();
        if !self.last.as_ref().is_some_and(|last| last.inode == inode && last.is_in(file)) {
            self.forget();
        }
        let (end, line, at) = last_end(file)?;
        let size = end.state.checked_add(line).filter(|size| *size <= at).ok_or(Error::Damaged)?;
        let mut lines = vec![0; usize::try_from(size).map_err(|_| Error::Damaged)?];
        file.read_exact_at(&mut lines, at - size)?;
        if !recent {
            let known = self.last.as_ref().map_or(0, |last| last.at);
            self.read_chunks(file, known, at - size)?;
        }
        for (log, chunks) in end.sealed.iter().filter(|(_, chunks)| *chunks > 0) {
            let known = self.logs.entry(*log).or_default();
            let missing = chunks.checked_sub(known.len()).filter(|_| *chunks <= COUNT_MAX).ok_or(Error::Damaged)?;
            // One for each log, because it tells which log it is.
            known.extend(std::iter::repeat_n(AuditChunk::absent(), missing));
        }
        let state = usize::try_from(end.state).map_err(|_| Error::Damaged)?;
        let text = String::from_utf8(lines[..state].to_vec()).map_err(|_| Error::Damaged)?;
        self.last = Some(Last { inode, at, lines, end });
        Ok(text)
    }

    /// Reads the chunks between two offsets.
    fn read_chunks(&mut self, file: &File, from: u64, to: u64) -> Result<(), Error> {
        let mut bytes = vec![0; usize::try_from(to.saturating_sub(from)).map_err(|_| Error::Damaged)?];
        file.read_exact_at(&mut bytes, from)?;
        for line in bytes.split(|byte| *byte == b'\n').filter(|line| line.starts_with(CHUNK)) {
            let text = str::from_utf8(line).map_err(|_| Error::Damaged)?;
            let Line { log, chunk, events } = saved::read::<Line<Vec<AuditEvent>>>(text).map_err(|_| Error::Damaged)?;
            let events = AuditChunk::new(events).ok_or(Error::Damaged)?;
            let known = self.logs.entry(log).or_default();
            // Older ones were dropped.
            let missing = chunk.checked_sub(known.len()).filter(|_| chunk < COUNT_MAX).ok_or(Error::Damaged)?;
            known.extend(std::iter::repeat_n(AuditChunk::absent(), missing));
            known.push(events);
        }
        Ok(())
    }

    /// Puts the chunks in front of the logs of a world that was read.
    pub fn attach(&self, world: &mut World) -> Result<(), Error> {
        let last = self.last.as_ref().ok_or(Error::Damaged)?;
        let devices: Vec<_> = world.cluster.devices_mut().collect();
        if devices.len() != last.end.sealed.len() {
            return Err(Error::Damaged);
        }
        for (hsm, (log, chunks)) in devices.into_iter().zip(&last.end.sealed) {
            let known = self.logs.get(log).map_or(&[][..], Vec::as_slice);
            hsm.attach_sealed(known.get(..*chunks).ok_or(Error::Damaged)?.to_vec());
        }
        Ok(())
    }

    /// Returns what is to be written so that the file holds a world. `old` is the file, if it has this form, and `text`
    /// returns the text of the world without its chunks. `None` for a world without chunks, which needs no journal.
    pub fn save(
        &mut self,
        old: Option<&mut File>,
        mut world: World,
        text: impl FnOnce(&World) -> String,
    ) -> Result<Option<Save>, Error> {
        let sealed: Vec<Chunks> = world.cluster.devices_mut().map(|hsm| hsm.detach_sealed()).collect();
        if sealed.iter().all(Vec::is_empty) {
            self.forget();
            return Ok(None);
        }
        let mut next = self.last.as_ref().map_or(0, |last| last.end.next);
        let (mut numbers, mut new, mut begins_anew) = (Vec::new(), Vec::new(), false);
        for chunks in &sealed {
            if chunks.is_empty() {
                numbers.push((0, 0));
                continue;
            }
            let log = self.log_of(chunks, &numbers).unwrap_or(next);
            let known = self.logs.entry(log).or_default();
            if log == next {
                next += 1;
                begins_anew |= chunks.len() > 1;
            }
            for (index, chunk) in chunks.iter().enumerate().skip(known.len()) {
                if !chunk.events().is_empty() {
                    new.extend(line(&Line { log, chunk: index, events: chunk.events() }));
                }
                known.push(Rc::clone(chunk));
            }
            numbers.push((log, chunks.len()));
        }
        let mut state = text(&world).into_bytes();
        state.push(b'\n');
        let kept = self.last.as_ref().map_or(0, |last| last.end.kept) + new.len() as u64;
        let end = End { sealed: numbers, next, kept, state: state.len() as u64 };
        let mut lines = state;
        lines.extend(line(&end));
        let size = (new.len() + lines.len()) as u64;
        let append = match (&self.last, &old) {
            (Some(last), Some(_)) if !begins_anew => {
                let stale = (last.at + size).saturating_sub(HEADER.len() as u64 + kept + lines.len() as u64);
                (stale <= kept.max(STALE_BYTES_MIN)).then_some((last.at, last.inode))
            }
            _ => None,
        };
        let (save, at, inode) = match append {
            Some((at, inode)) => {
                new.extend(&lines);
                (Save::Append(at, new), at + size, inode)
            }
            None => {
                let mut whole = HEADER.as_bytes().to_vec();
                if let (Some(old), Some(last)) = (old, &self.last) {
                    whole.extend(kept_lines(old, last.at, &end)?);
                }
                whole.extend(&new);
                let end = End { kept: whole.len() as u64 - HEADER.len() as u64, ..end.clone() };
                lines.truncate(usize::try_from(end.state).unwrap_or(usize::MAX));
                lines.extend(line(&end));
                whole.extend(&lines);
                let at = whole.len() as u64;
                // The chunks of other logs are not in the file any more.
                self.logs.retain(|log, _| end.sealed.iter().any(|(kept, chunks)| kept == log && *chunks > 0));
                self.last = Some(Last { inode: 0, at, lines, end });
                return Ok(Some(Save::Whole(whole)));
            }
        };
        self.last = Some(Last { inode, at, lines, end });
        Ok(Some(save))
    }

    /// Remembers that the save was written, to the file with this inode.
    pub fn saved(&mut self, inode: u64) {
        if let Some(last) = &mut self.last {
            last.inode = inode;
        }
    }

    /// Returns the number of the log that goes on with these chunks, and is not one of those that are `taken`.
    fn log_of(&self, chunks: &[Rc<AuditChunk>], taken: &[(u32, usize)]) -> Option<u32> {
        let is_same = |(one, other): (&Rc<AuditChunk>, &Rc<AuditChunk>)| {
            Rc::ptr_eq(one, other) || !one.events().is_empty() && one == other
        };
        let goes_on =
            |known: &Chunks| !known.is_empty() && known.len() <= chunks.len() && known.iter().zip(chunks).all(is_same);
        let is_free = |log: u32| taken.iter().all(|(other, chunks)| *other != log || *chunks == 0);
        self.logs.iter().find(|(log, known)| is_free(**log) && goes_on(known)).map(|(log, _)| *log)
    }
}

impl Last {
    /// Returns true if the save is still in the file, which may have grown since.
    fn is_in(&self, file: &File) -> bool {
        let mut lines = vec![0; self.lines.len()];
        let from = self.at.checked_sub(lines.len() as u64);
        from.is_some_and(|from| file.read_exact_at(&mut lines, from).is_ok()) && lines == self.lines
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
    let mut line = saved::write(value).into_bytes();
    line.push(b'\n');
    line
}

/// Returns the end of the last complete save, the bytes of its line, and the offset behind it.
fn last_end(file: &mut File) -> Result<(End, u64, u64), Error> {
    let size = file.metadata()?.len();
    for bytes in [END_BYTES.min(size), size] {
        let mut tail = vec![0; usize::try_from(bytes).map_err(|_| Error::Damaged)?];
        file.read_exact_at(&mut tail, size - bytes)?;
        let mut behind = size;
        // The last line is complete if a line break ends it.
        for line in tail.split_inclusive(|byte| *byte == b'\n').rev() {
            let length = line.len() as u64;
            if line.starts_with(END)
                && line.ends_with(b"\n")
                && let Ok(text) = str::from_utf8(line)
                && let Ok(end) = saved::read(text)
            {
                return Ok((end, length, behind));
            }
            behind -= length;
        }
    }
    Err(Error::Damaged)
}

/// Returns the lines of the chunks that belong to a save: those of its logs, without the oldest of a very long one.
fn kept_lines(file: &mut File, to: u64, end: &End) -> Result<Vec<u8>, Error> {
    let mut bytes = vec![0; usize::try_from(to).map_err(|_| Error::Damaged)?];
    file.read_exact_at(&mut bytes, 0)?;
    let is_kept = |line: &&[u8]| {
        let Some((log, chunk)) = chunk_of(line) else { return false };
        end.sealed
            .iter()
            .any(|(other, chunks)| *other == log && (chunks.saturating_sub(CHUNKS_MAX)..*chunks).contains(&chunk))
    };
    Ok(bytes.split_inclusive(|byte| *byte == b'\n').filter(is_kept).flatten().copied().collect())
}

/// Returns the log and the number of the chunk in a line.
fn chunk_of(line: &[u8]) -> Option<(u32, usize)> {
    let text = str::from_utf8(line.strip_prefix(CHUNK)?).ok()?;
    let (log, rest) = text.split_once(",\"chunk\":")?;
    Some((log.parse().ok()?, rest.split_once(',')?.0.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use std::{fs, path::PathBuf};

    use dojo_cluster::hsm::UserType;
    use tempfile::TempDir;

    use super::*;
    use crate::{
        host::{Flavour, Preset},
        tty::{
            failure::{Failure, StateError},
            state_file::{SharedWorld, State, StateFile},
        },
    };

    const IPS: [&str; 3] = ["10.0.2.9", "10.0.3.11", "10.0.1.12"];

    /// A folder with a state file.
    struct Folder {
        _folder: TempDir,
        path: PathBuf,
    }

    impl Folder {
        fn new() -> Self {
            let folder = tempfile::tempdir().unwrap();
            Self { path: folder.path().join("world"), _folder: folder }
        }

        fn file(&self) -> StateFile {
            StateFile::open(&self.path).unwrap()
        }

        fn size(&self) -> u64 {
            fs::metadata(&self.path).unwrap().len()
        }

        fn is_journal(&self) -> bool {
            fs::read(&self.path).unwrap().starts_with(HEADER.as_bytes())
        }

        fn read(&self) -> World {
            read(&self.file())
        }
    }

    fn read(file: &StateFile) -> World {
        match file.read().unwrap() {
            Some(State::World(shared)) => shared.world,
            other => panic!("{other:?}"),
        }
    }

    fn save(file: &StateFile, world: &World) {
        let state = State::World(Box::new(SharedWorld { world: world.clone(), origin: None }));
        file.lock().unwrap().save(&state).unwrap();
    }

    fn world() -> World {
        Preset::ThreeHsms.world(Flavour::Linux, 1)
    }

    /// Adds records to the audit log of an HSM: an even number.
    fn record(world: &mut World, ip: &str, records: usize) {
        for _ in 0..records / 2 {
            world.clock = world.clock.plus_micros(1);
            let at = world.clock;
            world.cluster.change_device(ip, |hsm| {
                hsm.log_in_elsewhere(at, UserType::Co, "admin").unwrap();
                hsm.log_out_elsewhere(at);
            });
        }
    }

    fn lengths(world: &World) -> Vec<usize> {
        world.cluster.nodes().iter().map(|node| node.hsm().audit_log().len()).collect()
    }

    #[test]
    fn a_world_with_a_short_log_is_one_text_and_a_long_one_is_read_back_unchanged() {
        let (folder, mut world) = (Folder::new(), world());
        let file = folder.file();
        for (records, is_journal) in [(0, false), (20, false), (80, true), (2, true), (500, true), (64, true)] {
            for ip in IPS {
                record(&mut world, ip, records);
            }
            save(&file, &world);
            assert_eq!((folder.is_journal(), read(&file) == world, folder.read() == world), (is_journal, true, true));
        }
        save(&file, &self::world());
        assert_eq!((folder.is_journal(), folder.read() == self::world()), (false, true));
    }

    #[test]
    fn the_bytes_of_a_save_do_not_grow_with_the_log() {
        let (folder, mut world) = (Folder::new(), world());
        let file = folder.file();
        let (mut appended, mut rewritten) = (Vec::new(), 0);
        for round in 0..600 {
            record(&mut world, IPS[round % 3], 16);
            let before = if round > 100 { folder.size() } else { u64::MAX };
            save(&file, &world);
            match folder.size().checked_sub(before) {
                Some(bytes) => appended.push(bytes),
                None => rewritten += usize::from(round > 100),
            }
        }
        let (first, last) = (&appended[..50], &appended[appended.len() - 50..]);
        assert!(last.iter().max() <= first.iter().max().map(|most| most * 11 / 10).as_ref(), "{first:?} {last:?}");
        assert!((1..=40).contains(&rewritten), "the file is written anew now and then: {rewritten}");
        let whole = fs::read_to_string(&folder.path).unwrap();
        let log = whole.lines().filter(|line| line.starts_with("{\"log\":")).map(str::len).sum::<usize>() as u64;
        assert!(folder.size() < 2 * log.max(STALE_BYTES_MIN) + (1 << 16), "{} for {log}", folder.size());
        assert_eq!(folder.read(), world);
    }

    #[test]
    fn a_save_that_is_cut_off_at_any_byte_leaves_the_one_before() {
        let (folder, mut before) = (Folder::new(), world());
        record(&mut before, IPS[0], 100);
        save(&folder.file(), &before);
        let size = folder.size();
        let mut after = before.clone();
        record(&mut after, IPS[0], 64);
        let file = folder.file();
        // As the program does: the world that is changed is the one that was read.
        let mut world = read(&file);
        record(&mut world, IPS[0], 64);
        save(&file, &world);
        assert!(world == after);
        let whole = fs::read(&folder.path).unwrap();
        assert!(whole.len() as u64 > size, "it was appended");
        for end in (size..whole.len() as u64).step_by(997).chain([size, whole.len() as u64 - 1]) {
            fs::write(&folder.path, &whole[..usize::try_from(end).unwrap()]).unwrap();
            let file = folder.file();
            let mut world = read(&file);
            assert_eq!(world, before, "cut off at {end}");
            record(&mut world, IPS[0], 64);
            save(&file, &world);
            assert_eq!(folder.read(), after, "and the next save removes what is left");
        }
    }

    #[test]
    fn processes_that_take_turns_lose_no_record() {
        let (folder, mut expected) = (Folder::new(), world());
        save(&folder.file(), &expected);
        let processes = [folder.file(), folder.file().recent_records_only(), folder.file().recent_records_only()];
        for round in 0..120 {
            let file = if round % 7 == 0 { &folder.file().recent_records_only() } else { &processes[round % 3] };
            let mut world = read(file);
            assert_eq!(lengths(&world), lengths(&expected), "{round}");
            for world in [&mut world, &mut expected] {
                record(world, IPS[round % 2], 10);
            }
            save(file, &world);
        }
        assert_eq!(folder.read(), expected);
        assert_eq!(read(&processes[0]), expected);
        let recent = read(&folder.file().recent_records_only());
        let log = recent.cluster.at(IPS[0]).unwrap().audit_log();
        assert!(log.get(0).is_none() && log.len() > 600, "old records are not in memory");
    }

    #[test]
    fn a_log_that_goes_back_is_saved_as_it_is() {
        let (folder, mut world) = (Folder::new(), world());
        let file = folder.file();
        let mut states = Vec::new();
        for _ in 0..6 {
            states.push(world.clone());
            record(&mut world, IPS[1], 50);
            save(&file, &world);
        }
        for index in [5, 2, 4, 1, 5, 0, 3] {
            save(&file, &states[index]);
            assert_eq!((read(&file), folder.read()), (states[index].clone(), states[index].clone()), "{index}");
            // Another way from there.
            let mut other = states[index].clone();
            record(&mut other, IPS[1], 150);
            record(&mut other, IPS[2], 80);
            save(&file, &other);
            assert_eq!((read(&file), folder.read()), (other.clone(), other), "{index}");
        }
    }

    #[test]
    fn an_hsm_that_is_removed_and_added_again_begins_a_log_of_its_own() {
        let (folder, mut world) = (Folder::new(), world());
        let file = folder.file();
        for ip in IPS {
            record(&mut world, ip, 150);
        }
        save(&file, &world);
        let mut world = read(&file);
        world.cluster.remove(IPS[0]);
        world.add_hsm().unwrap();
        let added = world.cluster.nodes()[2].eni_ip.clone();
        save(&file, &world);
        for _ in 0..3 {
            let mut now = read(&file);
            assert_eq!(now, world);
            record(&mut now, &added, 90);
            save(&file, &now);
            world = now;
        }
        assert_eq!(folder.read(), world);
    }

    #[test]
    fn a_file_that_was_replaced_by_a_copy_is_read_anew() {
        let (folder, mut world) = (Folder::new(), world());
        let file = folder.file();
        record(&mut world, IPS[0], 100);
        save(&file, &world);
        let copy = fs::read(&folder.path).unwrap();
        let first = read(&file);
        let mut one = first.clone();
        record(&mut one, IPS[0], 100);
        save(&file, &one);
        fs::write(&folder.path, copy).unwrap();
        let mut other = read(&file);
        assert_eq!(other, first);
        other.clock = other.clock.plus_micros(1_000_000);
        record(&mut other, IPS[0], 100);
        save(&file, &other);
        assert_eq!((read(&file), folder.read()), (other.clone(), other));
    }

    #[test]
    fn the_newest_records_of_a_very_long_log_are_kept() {
        let (folder, mut world) = (Folder::new(), world());
        let file = folder.file();
        let bound = CHUNKS_MAX * 64;
        record(&mut world, IPS[0], bound + 10_000);
        save(&file, &world);
        let mut journal = Journal::default();
        let mut old = File::open(&folder.path).unwrap();
        journal.read(&mut old, false).unwrap();
        let end = journal.last.unwrap().end;
        let kept = kept_lines(&mut old, folder.size(), &end).unwrap();
        assert_eq!(kept.iter().filter(|byte| **byte == b'\n').count(), CHUNKS_MAX);
        let text = String::from_utf8(fs::read(&folder.path).unwrap()).unwrap();
        let rest = text.lines().skip(1).filter(|line| !line.starts_with("{\"log\":")).collect::<Vec<_>>().join("\n");
        fs::write(&folder.path, [HEADER.as_bytes(), &kept, rest.as_bytes(), b"\n"].concat()).unwrap();
        let read = folder.read();
        let log = read.cluster.at(IPS[0]).unwrap().audit_log();
        assert_eq!(lengths(&read), lengths(&world));
        assert!(log.iter().count() >= bound && log.iter().count() < bound + 64);
        assert_eq!(log.last(), world.cluster.at(IPS[0]).unwrap().audit_log().last());
        let (rows, _) = crate::view::audit(&read, &crate::view::AuditFilter::default(), usize::MAX);
        assert!(rows.len() >= bound, "the rest can be shown");
    }

    #[test]
    fn a_damaged_file_is_refused_and_left_as_it_is() {
        let (folder, mut world) = (Folder::new(), world());
        record(&mut world, IPS[0], 200);
        save(&folder.file(), &world);
        let text = fs::read_to_string(&folder.path).unwrap();
        let lines: Vec<&str> = text.lines().collect();
        let huge = text.replace("\"sealed\":[[0,4]", "\"sealed\":[[0,99999999999]");
        assert!(huge != text);
        let mut damaged = vec![
            HEADER.to_owned(),
            huge,
            text.replace("\"chunk\":1,", "\"chunk\":99999999999,"),
            text.replace("\"chunk\":1,", "\"chunk\":0,"),
            text.replace("\"sealed\":[[0,4],", "\"sealed\":["),
            text.replace("\"state\":", "\"state\":9"),
            text.replace("{\"log\":0,\"chunk\":2", "{\"log\":0,\"chunk\":\"2\""),
            text.replace("\"sequence\":70,", ""),
        ];
        damaged.push(lines[..lines.len() - 2].join("\n") + "\n");
        damaged.push([&lines[..lines.len() - 2], &lines[lines.len() - 1..]].concat().join("\n") + "\n");
        for text in damaged {
            fs::write(&folder.path, &text).unwrap();
            let refused = folder.file().read();
            let is_damaged = matches!(&refused, Err(Failure::State { error: StateError::Damaged(_), .. }));
            assert!(is_damaged, "{}", &text[text.len().saturating_sub(300)..]);
            assert!(fs::read_to_string(&folder.path).unwrap() == text);
        }
        let newer = text.replacen("\"format\":2", "\"format\":3", 1);
        fs::write(&folder.path, newer).unwrap();
        let refused = StateFile::open(&folder.path);
        assert!(matches!(refused, Err(Failure::State { error: StateError::Newer(3), .. })), "{refused:?}");
    }
}
