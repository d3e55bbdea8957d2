//! Reads, locks, and atomically replaces state files.
//!
//! A state file holds either a world (a simulated environment that processes can share) or a lab
//! for a lesson or drill. A large world is stored as an append-only [`Journal`]. A file that isn't
//! a valid state file is rejected and left untouched. Reading and saving enforce the same limits,
//! so anything that's saved can be opened again.
//!
//! # Locking
//!
//! Processes that share a state file coordinate through a lock file next to it. For each change, a
//! process takes the lock, loads the world, drops the sessions of processes that have exited,
//! applies the change, saves, and unlocks. It releases the lock while it waits or accesses
//! a file on behalf of a tool. A lab includes its terminal, so a lab's file stays locked until the
//! shell exits.
//!
//! A process that can hold HSM sessions also keeps its own lock file locked, so that other
//! processes can tell when it has exited (see `lock_file`).
//!
//! # Durability
//!
//! A rewrite is flushed to disk before it's renamed, and so is an append that has chunks, so no save
//! depends on earlier data that a power failure could lose. Other appends, such as a login's, are
//! too frequent to wait for. If the last append is torn, the save before it opens, with a notice.
//!
//! If an empty file already has a lock file, it's assumed to have lost its contents and is rejected
//! instead of reinitialized.

use std::{
    cell::RefCell,
    ffi::OsString,
    fs::{self, File, Metadata, OpenOptions},
    io::{self, Read, Write},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Once,
    thread,
    time::Duration,
};

use dojo_base::saved;
use dojo_cluster::hsm::Client;
use dojo_world::World;
use rustix::{
    fs::{Access, access},
    process::geteuid,
};

use crate::{
    FileError, StateError,
    journal::{self, CorruptionFlag, Journal, Save, Scope},
    lock_file::{self, LockFile},
    migrate::{FORMAT_4_HEADER, format_2, format_3},
    notice::print_notice,
    paths::{copy_ownership, directory_of},
    state::{Kind, SharedWorld, State, detect_kind, parse},
};

/// The maximum size of a state file, in bytes. It applies to both reading and saving, so anything
/// that's saved can be opened again.
pub(crate) const BYTES_MAX: u64 = 1 << 30;
/// The first bytes of every state file. A large file without this prefix is rejected before the
/// rest of it is read.
pub(crate) const SIGNATURE: &[u8] = b"{\"program\":\"hsm-dojo\"";
/// The first bytes of a world that HSM Dojo saved.
const WORLD_START: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\"";
/// How many times to retry locking a file that contains a lab. A shell holds that lock until it
/// exits, so wait only long enough for a short command to finish.
const LAB_LOCK_RETRIES: u32 = 100;
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(10);
/// The HSM client ID for the first `ProcessSlot`. Lower IDs are reserved for a lab's terminals.
const FIRST_PROCESS_CLIENT: u32 = 1 << 31;
/// The directory mode bit that stops users from replacing each other's files.
const STICKY_BIT: u32 = 0o1000;
const TORN_NOTICE: &str = "the last save is incomplete, probably because of a power failure, so \
    HSM Dojo is using the one before it. Check whether you need to repeat your last command.";

/// A process can read its state file many times before it saves.
static TORN_REPORTED: Once = Once::new();

/// A handle to a state file, which doesn't have to exist yet.
#[derive(Debug)]
pub struct StateFile {
    path: PathBuf,
    journal: RefCell<Journal>,
    /// The world most recently read or written by `journal`. Reads reuse it until the file changes.
    cached_world: RefCell<Option<SharedWorld>>,
    /// The text of the small world that was most recently read or saved, and its parsed form.
    cached_json: RefCell<Option<(String, Box<SharedWorld>)>>,
    scope: Scope,
    /// Whether even a small world is saved as a journal.
    always_appends: bool,
    corruption: CorruptionFlag,
    /// The file size limit, which is [`BYTES_MAX`] unless a test overrides it.
    bytes_max: u64,
}

/// An exclusive lock on a state file, released on drop.
#[derive(Debug)]
pub struct FileLock<'a> {
    file: &'a StateFile,
    lock: LockFile,
}

/// A guard that tells other processes that this one is still using a state file.
///
/// Each process takes the lowest free slot, so identical runs get identical client IDs.
#[derive(Debug)]
pub(crate) struct ProcessSlot {
    /// The client ID that owns this process's HSM sessions.
    pub client: Client,
    lock: LockFile,
}

impl StateFile {
    /// Opens the state file at `path` without creating or locking it.
    ///
    /// # Errors
    ///
    /// Fails if the path is empty or a dangling symbolic link, or if it refers to something that
    /// isn't a readable state file. A missing or empty file isn't an error.
    pub fn open(path: &Path) -> Result<Self, FileError> {
        if path.as_os_str().is_empty() {
            return Err(FileError {
                path: PathBuf::new(),
                error: StateError::EmptyPath,
            });
        }

        // Resolve symbolic links so that saving replaces the target instead of the link.
        let path = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
        let file = Self {
            path,
            journal: RefCell::default(),
            cached_world: RefCell::default(),
            cached_json: RefCell::default(),
            scope: Scope {
                old_records: true,
                backup_contents: true,
            },
            always_appends: false,
            corruption: CorruptionFlag::default(),
            bytes_max: BYTES_MAX,
        };

        if let Ok(target) = fs::read_link(&file.path) {
            return Err(file.error(StateError::DanglingLink(target)));
        }
        file.kind()?;
        Ok(file)
    }

    /// Makes reads skip old audit records and the contents of backups, so that reading stays fast
    /// as they accumulate. Saving still preserves the skipped data.
    pub fn recent_records_only(self) -> Self {
        self.with_scope(Scope {
            old_records: false,
            backup_contents: false,
        })
    }

    /// Makes later reads include the contents of backups, which are needed to restore a backup.
    pub fn with_backup_contents(self) -> Self {
        let scope = Scope {
            backup_contents: true,
            ..self.scope
        };
        self.with_scope(scope)
    }

    /// Makes later reads load everything, including old audit records and the contents of backups.
    pub fn with_old_records(self) -> Self {
        self.with_scope(Scope {
            old_records: true,
            backup_contents: true,
        })
    }

    /// Saves even a small world as a journal, for a process that saves often. Appending a login to
    /// a journal doesn't wait for the disk, but rewriting a JSON document does.
    pub(crate) fn always_appending(self) -> Self {
        Self {
            always_appends: true,
            ..self
        }
    }

    fn with_scope(self, scope: Scope) -> Self {
        self.clear_cache();
        Self { scope, ..self }
    }

    #[cfg(test)]
    pub(crate) fn with_size_limit(self, bytes_max: u64) -> Self {
        Self { bytes_max, ..self }
    }

    /// Fails if corrupted keys or backups have been found in the state file.
    ///
    /// Keys and backups are parsed on first use, so call this after running a command and before
    /// showing its result. Saving performs this check automatically.
    pub fn ensure_intact(&self) -> Result<(), FileError> {
        if self.corruption.is_set() {
            Err(self.journal_error(journal::Error::Corrupted))
        } else {
            Ok(())
        }
    }

    /// Returns the file's path, which is canonical if the file existed when it was opened.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns `true` if `file` is a journal that hasn't changed since it was last read or saved.
    pub(crate) fn is_current(&self, file: &File) -> bool {
        self.journal.borrow().is_current(file)
    }

    pub(crate) fn is_last_save(&self, metadata: &Metadata) -> bool {
        self.journal.borrow().is_last_save(metadata)
    }

    fn clear_cache(&self) {
        self.journal.take();
        self.cached_world.take();
    }

    /// Returns the kind of state in the file, or `None` if nothing has been saved yet.
    fn kind(&self) -> Result<Option<Kind>, FileError> {
        let kind = match self.contents()? {
            None => return Ok(None),
            Some(Contents::Journal(_) | Contents::Format3(_) | Contents::Format2(_)) => Kind::World,
            // Parsing a world now takes little longer than detecting it, and the next read reuses it.
            Some(Contents::Json(text))
                if text.starts_with(WORLD_START) && self.read_json(&text).is_ok() =>
            {
                Kind::World
            }
            Some(Contents::Json(text)) => detect_kind(&text).map_err(|error| self.error(error))?,
        };
        Ok(Some(kind))
    }

    /// Locks the file, waiting for any other process that holds the lock.
    ///
    /// # Errors
    ///
    /// Fails if the file or its lock file isn't writable. Returns [`StateError::Busy`] if the file
    /// contains a lab and stays locked for about a second, as it does while a shell has it open.
    pub fn lock(&self) -> Result<FileLock<'_>, FileError> {
        self.check_writable()?;

        let path = self.sibling_path("", ".lock");
        let lock_error = |error| self.io_error("can't write the lock file", error);
        let mut retries = 0;
        loop {
            if let Some(lock) = LockFile::try_acquire(&path).map_err(lock_error)? {
                return Ok(FileLock { file: self, lock });
            }
            match self.kind()? {
                Some(Kind::World) => {
                    let lock = LockFile::acquire(&path).map_err(lock_error)?;
                    return Ok(FileLock { file: self, lock });
                }
                Some(Kind::Lab) if retries == LAB_LOCK_RETRIES => {
                    return Err(self.error(StateError::Busy));
                }
                Some(Kind::Lab) => retries += 1,
                // Another process is still creating the file, so its kind isn't known yet.
                None => {}
            }
            thread::sleep(LOCK_RETRY_INTERVAL);
        }
    }

    /// Checks that the current user can both write to the file and replace it.
    ///
    /// The permissions need an explicit check, because saving renames a new file over the old one
    /// and would bypass them. A read-only file is rejected even for root.
    fn check_writable(&self) -> Result<(), FileError> {
        // If this fails, reading or writing the file will report the problem.
        let Ok(metadata) = fs::metadata(&self.path) else {
            return Ok(());
        };
        if metadata.permissions().readonly() || access(&self.path, Access::WRITE_OK).is_err() {
            return Err(self.error(StateError::ReadOnly));
        }

        let user = geteuid();
        if user.is_root() || metadata.uid() == user.as_raw() {
            return Ok(());
        }
        if let Ok(parent) = fs::metadata(directory_of(&self.path))
            && parent.mode() & STICKY_BIT != 0
            && parent.uid() != user.as_raw()
        {
            return Err(self.error(StateError::StickyDirectory));
        }
        Ok(())
    }

    /// Returns `true` if `client` belongs to a process that's still using this file, or to a
    /// terminal in the saved lab. A saved terminal doesn't need a running process.
    pub fn is_client_alive(&self, state: &State, client: Client) -> bool {
        if matches!(state, State::Lab(lab) if lab.has_client(client)) {
            return true;
        }
        client.0 >= FIRST_PROCESS_CLIENT && lock_file::is_locked(&self.slot_path(client))
    }

    fn slot_path(&self, client: Client) -> PathBuf {
        self.sibling_path(
            ".",
            &format!(".hsm-dojo-{}", client.0 - FIRST_PROCESS_CLIENT),
        )
    }

    fn sibling_path(&self, prefix: &str, suffix: &str) -> PathBuf {
        let mut name = OsString::from(prefix);
        name.push(self.path.file_name().unwrap_or_default());
        name.push(suffix);
        directory_of(&self.path).join(name)
    }

    /// Attaches this file's path to `error`.
    pub fn error(&self, error: StateError) -> FileError {
        FileError {
            path: self.path.clone(),
            error,
        }
    }

    fn io_error(&self, context: &'static str, error: io::Error) -> FileError {
        self.error(StateError::Io(context, error))
    }

    fn read_error(&self, error: io::Error) -> FileError {
        self.io_error("can't read this file", error)
    }

    fn write_error(&self, error: io::Error) -> FileError {
        self.io_error("can't write to this file", error)
    }

    fn journal_error(&self, error: journal::Error) -> FileError {
        match error {
            journal::Error::Io(error) => self.read_error(error),
            journal::Error::Corrupted => self.error(StateError::Corrupted(
                "part of it is missing or unreadable".to_owned(),
            )),
        }
    }

    /// Opens the file and detects its format. Returns `None` if it's empty or doesn't exist.
    fn contents(&self) -> Result<Option<Contents>, FileError> {
        let read_error = |error| self.read_error(error);
        let metadata = match fs::metadata(&self.path) {
            Ok(metadata) => metadata,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(read_error(error)),
        };
        if !metadata.is_file() {
            return Err(self.error(StateError::NotAFile));
        }

        let mut file = File::open(&self.path).map_err(read_error)?;
        let mut bytes = Vec::with_capacity(journal::HEADER.len());
        (&file)
            .take(journal::HEADER.len() as u64)
            .read_to_end(&mut bytes)
            .map_err(read_error)?;
        if metadata.len() > self.bytes_max
            || (metadata.len() > saved::BYTES_MAX as u64 && !bytes.starts_with(SIGNATURE))
        {
            return Err(self.error(StateError::TooLarge));
        }
        match str::from_utf8(&bytes) {
            Ok(journal::HEADER | FORMAT_4_HEADER) => {
                return Ok(Some(Contents::Journal(file)));
            }
            Ok(format_3::HEADER) => return Ok(Some(Contents::Format3(file))),
            Ok(format_2::HEADER) => return Ok(Some(Contents::Format2(file))),
            _ => {}
        }

        file.read_to_end(&mut bytes).map_err(read_error)?;
        if bytes.is_empty() {
            // An empty file, such as one from `mktemp`, is safe to overwrite.
            return Ok(None);
        }
        let text = String::from_utf8(bytes).map_err(|error| {
            self.error(StateError::Unreadable(saved::Error::NotJson(
                error.to_string(),
            )))
        })?;
        Ok(Some(Contents::Json(text)))
    }

    /// Reads the state, or returns `None` if nothing has been saved yet.
    ///
    /// This doesn't need the lock, because saves are atomic.
    pub fn read(&self) -> Result<Option<State>, FileError> {
        let result = match self.contents()? {
            None => Ok(None),
            Some(Contents::Json(text)) => self.read_json(&text).map(Some),
            Some(Contents::Format2(file)) => self
                .read_format_2(file)
                .map(|shared| Some(State::World(Box::new(shared)))),
            Some(Contents::Format3(file)) => self
                .read_format_3(&file)
                .map(|shared| Some(State::World(Box::new(shared)))),
            Some(Contents::Journal(file)) => {
                let shared = self
                    .read_journal(&file)
                    .inspect_err(|_| self.clear_cache())?;
                return Ok(Some(State::World(Box::new(shared))));
            }
        };

        // The file isn't a journal in the current format, so any cached journal data is stale.
        self.clear_cache();
        result
    }

    fn read_json(&self, text: &str) -> Result<State, FileError> {
        let mut cache = self.cached_json.borrow_mut();
        if let Some((cached_text, shared)) = &*cache
            && cached_text == text
        {
            return Ok(State::World(shared.clone()));
        }
        let state = parse(text).map_err(|error| self.error(error))?;
        if let State::World(shared) = &state {
            *cache = Some((text.to_owned(), shared.clone()));
        }
        Ok(state)
    }

    fn read_journal(&self, file: &File) -> Result<SharedWorld, FileError> {
        let mut journal = self.journal.borrow_mut();
        if let Some(cached) = self.cached_world.borrow().as_ref()
            && journal.is_current(file)
        {
            return Ok(cached.clone());
        }

        let world_line = journal
            .read(file, self.scope)
            .map_err(|error| self.journal_error(error))?;
        let mut shared = self.parse_world(&world_line)?;
        journal
            .attach(&mut shared.world, &self.corruption)
            .map_err(|error| self.journal_error(error))?;
        if journal.is_torn {
            TORN_REPORTED
                .call_once(|| print_notice(&format!("{}: {TORN_NOTICE}", self.path.display())));
        }
        self.cached_world.replace(Some(shared.clone()));
        Ok(shared)
    }

    fn read_format_3(&self, file: &File) -> Result<SharedWorld, FileError> {
        let mut save = format_3::LastSave::read(file).map_err(|error| self.journal_error(error))?;
        let mut shared = self.parse_world(&save.world_line)?;
        save.attach(&mut shared.world)
            .map_err(|error| self.journal_error(error))?;
        Ok(shared)
    }

    fn read_format_2(&self, mut file: File) -> Result<SharedWorld, FileError> {
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)
            .map_err(|error| self.read_error(error))?;

        let save = format_2::LastSave::read(&bytes).map_err(|error| self.journal_error(error))?;
        let mut shared = self.parse_world(&save.world_line)?;
        save.attach(&mut shared.world)
            .map_err(|error| self.journal_error(error))?;
        Ok(shared)
    }

    /// Parses the journal line that holds the world. The result lacks the data stored in chunks.
    fn parse_world(&self, world_line: &str) -> Result<SharedWorld, FileError> {
        match parse(world_line) {
            Ok(State::World(shared)) => Ok(*shared),
            Err(error @ (StateError::Corrupted(_) | StateError::NewerFormat(_))) => {
                Err(self.error(error))
            }
            _ => Err(self.journal_error(journal::Error::Corrupted)),
        }
    }

    /// Saves a small world as a single JSON document, or a large one as a journal.
    fn write_world(&self, shared: &SharedWorld) -> Result<(), FileError> {
        self.ensure_intact()?;
        if let Some(old) = self.cached_world.take() {
            let is_amended = self
                .journal
                .borrow_mut()
                .amend(&self.path, old, shared, self.bytes_max)
                .map_err(|error| self.write_error(error))?;
            if is_amended {
                self.cached_world.replace(Some(shared.clone()));
                return Ok(());
            }
        }

        if !self.always_appends && !journal::is_needed(&shared.world) {
            self.clear_cache();
            let text = shared.to_json(&shared.world);
            self.write_json(&text)?;
            self.cached_json
                .replace(Some((text, Box::new(shared.clone()))));
            return Ok(());
        }

        // Treat an unreadable file as missing, so that a corrupted file can still be overwritten.
        let old_file = match self.contents() {
            Ok(Some(Contents::Journal(file))) => Some(file),
            _ => None,
        };

        let mut is_too_deep = false;
        let serialize = |world: &World| {
            let text = shared.to_json(world);
            is_too_deep = saved::is_too_deep(&text);
            text
        };
        let save = self
            .journal
            .borrow_mut()
            .prepare_save(old_file.as_ref(), &shared.world, self.bytes_max, serialize)
            .map_err(|error| self.journal_error(error))?;

        let written = match save {
            Save::Whole(bytes) => {
                self.check_reopens(bytes.len() as u64, is_too_deep)?;
                self.replace(&bytes)
            }
            Save::Append {
                offset,
                bytes,
                has_chunks,
            } => {
                self.check_reopens(offset + bytes.len() as u64, is_too_deep)?;
                let opened = OpenOptions::new().write(true).open(&self.path);
                let append = if has_chunks {
                    journal::append_and_flush
                } else {
                    journal::append
                };
                opened.and_then(|mut file| append(&mut file, offset, &bytes))
            }
        };
        let metadata = written
            .and_then(|()| fs::metadata(&self.path))
            .map_err(|error| self.write_error(error))?;

        self.journal.borrow_mut().finish_save(metadata.ino());
        self.cached_world.replace(Some(shared.clone()));
        Ok(())
    }

    fn write_json(&self, text: &str) -> Result<(), FileError> {
        self.check_reopens(text.len() as u64, saved::is_too_deep(text))?;
        self.replace(text.as_bytes())
            .map_err(|error| self.write_error(error))
    }

    /// Rejects a save if it's too large or too deeply nested to reopen, or if it was computed from
    /// corrupted data.
    fn check_reopens(&self, file_bytes: u64, is_too_deep: bool) -> Result<(), FileError> {
        self.ensure_intact()?;
        if file_bytes > self.bytes_max {
            Err(self.error(StateError::WouldBeTooLarge))
        } else if is_too_deep {
            Err(self.error(StateError::WouldBeTooDeep))
        } else {
            Ok(())
        }
    }

    /// Replaces the file by renaming a temporary file over it, so that readers see either the old
    /// contents or the new ones. The caller must hold the lock.
    fn replace(&self, bytes: &[u8]) -> io::Result<()> {
        let temp_path = self.sibling_path(".", ".hsm-dojo-new");
        // We hold the lock, so an existing temporary file must be from a process that was killed.
        let _ = fs::remove_file(&temp_path);

        // A temporary file has mode 600, which a new state file keeps because it has private keys.
        let mut file = tempfile::Builder::new()
            .prefix(temp_path.file_name().unwrap_or_default())
            .rand_bytes(0)
            .tempfile_in(directory_of(&self.path))?;
        file.as_file_mut().write_all(bytes)?;
        if let Ok(metadata) = fs::metadata(&self.path) {
            copy_ownership(file.as_file(), &metadata)?;
        }
        file.as_file().sync_all()?;
        file.persist(&self.path)?;
        Ok(())
    }

    fn size(&self) -> Option<u64> {
        fs::metadata(&self.path).ok().map(|metadata| metadata.len())
    }
}

impl FileLock<'_> {
    /// Reads the state, or returns `None` if nothing has been saved yet.
    ///
    /// # Errors
    ///
    /// Unlike [`StateFile::read`], this also returns [`StateError::Emptied`] if the file has lost
    /// its contents.
    pub fn read(&self) -> Result<Option<State>, FileError> {
        let state = self.file.read()?;
        // The lock file only persists after a save, so if it already existed, the state file once
        // had contents. An empty state file with no lock file is new (from `mktemp`, for example).
        if state.is_none() && self.lock.already_existed && self.file.size() == Some(0) {
            return Err(self.file.error(StateError::Emptied));
        }
        Ok(state)
    }

    /// Marks the state file as in use by this process until the returned slot is dropped.
    pub(crate) fn register_process(&self) -> Result<ProcessSlot, FileError> {
        for client in (FIRST_PROCESS_CLIENT..Client::ELSEWHERE.0).map(Client) {
            let lock = LockFile::try_acquire(&self.file.slot_path(client)).map_err(|error| {
                self.file
                    .io_error("can't create a lock file in the same directory", error)
            })?;
            if let Some(lock) = lock {
                return Ok(ProcessSlot { client, lock });
            }
        }
        Err(self.file.error(StateError::Busy))
    }

    /// Saves an updated version of the state that was read from this file. To save an unrelated
    /// state, use [`replace`](Self::replace).
    pub fn save(&self, state: &State) -> Result<(), FileError> {
        match state {
            // The journal updates its cache before writing, so the cache is stale if a write fails.
            State::World(shared) => self
                .file
                .write_world(shared)
                .inspect_err(|_| self.file.clear_cache()),
            State::Lab(lab) => self.file.write_json(&lab.save()),
        }
    }

    /// Overwrites the file with `state`, without reusing any of its previous contents.
    pub fn replace(&self, state: &State) -> Result<(), FileError> {
        self.file.clear_cache();
        self.save(state)
    }

    /// Overwrites the file with a lab that's already serialized.
    pub fn save_lab(&self, text: &str) -> Result<(), FileError> {
        self.file.write_json(text)
    }
}

impl Drop for FileLock<'_> {
    fn drop(&mut self) {
        let is_new_and_empty = !self.lock.already_existed && self.file.size() == Some(0);
        if is_new_and_empty || self.file.size().is_none() {
            // Nothing was saved, so don't leave a lock file behind.
            self.lock.remove();
        }
    }
}

impl Drop for ProcessSlot {
    fn drop(&mut self) {
        self.lock.remove();
    }
}

/// A state file whose format has been detected from its first line.
enum Contents {
    /// The complete text of a file that isn't a journal.
    Json(String),
    /// A journal in the current format.
    Journal(File),
    Format3(File),
    /// A format 2 journal, with the cursor just after the header.
    Format2(File),
}

#[cfg(test)]
mod tests {
    use dojo_machine::Flavour;
    use dojo_world::Preset;

    use super::*;
    use crate::Origin;

    #[test]
    fn each_kind_of_invalid_file_gets_its_own_error() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("lab");
        for (bytes, expected) in [
            (
                &b"{\n\"program\": 7,,"[..],
                "isn't valid JSON (key must be a string at line 2 column 14)",
            ),
            (
                b"{\"a\":\xff}",
                "isn't valid JSON (invalid utf-8 sequence of 1 bytes from index 5)",
            ),
            (
                &[b'['; 200],
                "the JSON is nested deeper than HSM Dojo allows",
            ),
            (
                b"{\"program\":\"other\"}",
                "this isn't an HSM Dojo state file. The file wasn't changed",
            ),
            (
                br#"{"program":"hsm-dojo","format":2,"sealed":[]}"#,
                "choose \"Export this lab\" in Settings",
            ),
            (
                br#"{"program":"hsm-dojo","format":10}"#,
                "saved by a newer version of HSM Dojo (format 10)",
            ),
        ] {
            fs::write(&path, bytes).unwrap();
            let opened = StateFile::open(&path).and_then(|file| file.read());
            let message = opened.unwrap_err().to_string();
            assert!(message.contains(expected), "{expected}: {message}");
            assert_eq!(fs::read(&path).unwrap(), bytes);
        }
    }

    #[test]
    fn saved_world_round_trips() {
        let directory = tempfile::tempdir().unwrap();
        let file = StateFile::open(&directory.path().join("w")).unwrap();
        let origin = Origin {
            preset: Preset::ThreeHsms,
            flavour: Flavour::Windows,
            seed: 3,
            fixed_clock: true,
            ..Origin::default()
        };
        let lock = file.lock().unwrap();
        assert!(lock.read().unwrap().is_none());

        for origin in [Some(origin.clone()), None] {
            let shared =
                || SharedWorld::new(Preset::ThreeHsms.world(Flavour::Windows, 3), origin.clone());
            lock.save(&State::World(Box::new(shared()))).unwrap();
            for file in [&file, &StateFile::open(file.path()).unwrap()] {
                let Some(State::World(read)) = file.read().unwrap() else {
                    panic!("expected a world")
                };
                assert_eq!(*read, shared());
            }
        }
    }
}
