//! Reads, locks and atomically replaces state files.
//!
//! A state file holds either a world, which processes can share, or the lab of a lesson or drill. A large world is
//! stored as a [`Journal`], which saves append to. A file that isn't a valid state file is rejected and left untouched.
//! Reading and saving enforce the same limits, so anything that's saved can be opened again.
//!
//! # Locking
//!
//! Processes that share a state file coordinate through a lock file next to it. For each change, a process takes the
//! lock, loads the world, drops the sessions of processes that have exited, applies the change, saves and unlocks. It
//! doesn't hold the lock while it waits or accesses a real file. A lab includes its terminal, so a lab's file stays
//! locked until the shell exits.
//!
//! A process that can hold HSM sessions also keeps its own small file locked, so that the others can tell when it has
//! exited (see [`lock_file`](super::lock_file)).
//!
//! # Durability
//!
//! Saves aren't flushed to disk, because that would take longer than the command itself. A power failure can therefore
//! leave an empty state file. The lock file distinguishes it from a new file, so it's rejected instead of
//! reinitialized.

use std::{
    cell::RefCell,
    ffi::OsString,
    fs::{self, File, OpenOptions, Permissions},
    io::{self, Read, Write},
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::{Path, PathBuf},
    string::FromUtf8Error,
    thread,
    time::Duration,
};

use dojo_base::saved;
use dojo_cluster::hsm::Client;
use rustix::{
    fs::{Access, access},
    process::geteuid,
};

use crate::{
    FileError, StateError, journal,
    journal::{Damage, Journal, Save, Scope, format_2, format_3},
    lock_file,
    lock_file::LockFile,
    paths::{copy_ownership, folder_of},
    state::{Kind, SharedWorld, State, kind, parse},
};

/// The size limit for a state file. Reading and saving share it, so whatever is saved can be opened again.
pub const BYTES_MAX: u64 = 1 << 30;
/// How every state file starts. A large file that starts differently is rejected without being read.
const SIGNATURE: &[u8] = b"{\"program\":\"hsm-dojo\"";
/// How often the lock of a lab is tried. A shell keeps the lock as long as it runs; any other command is done sooner.
const TRIES: u32 = 100;
/// Time between two tries.
const PAUSE: Duration = Duration::from_millis(10);
/// The client of the first process that works on a state file. Those of the terminals of a lab are smaller.
const FIRST_PROCESS: u32 = 1 << 31;

/// A state file, which need not exist yet.
#[derive(Debug)]
pub struct StateFile {
    path: PathBuf,
    journal: RefCell<Journal>,
    /// The world of the last save that the journal knows.
    known: RefCell<Option<SharedWorld>>,
    scope: Scope,
    damage: Damage,
    /// [`BYTES_MAX`], except in tests.
    bytes_max: u64,
}

/// An exclusive lock on a state file, released on drop.
#[derive(Debug)]
pub struct FileLock<'a> {
    file: &'a StateFile,
    lock: LockFile,
}

/// A process that works on a state file, until it ends. Its number is the smallest free one, so that equal runs have
/// equal numbers.
#[derive(Debug)]
pub struct ProcessSlot {
    /// The client that holds this process's HSM sessions.
    pub client: Client,
    lock: LockFile,
}

impl StateFile {
    /// Opens the state file at a path. A file that exists must be a state file.
    pub fn open(path: &Path) -> Result<Self, FileError> {
        if path.as_os_str().is_empty() {
            return Err(FileError {
                path: PathBuf::new(),
                error: StateError::NoName,
            });
        }
        // Resolves symbolic links, so that replacing the file keeps the link.
        let path = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
        let file = Self {
            path,
            journal: RefCell::default(),
            known: RefCell::default(),
            scope: Scope {
                old_records: true,
                backup_contents: true,
            },
            damage: Damage::default(),
            bytes_max: BYTES_MAX,
        };
        if let Ok(target) = fs::read_link(&file.path) {
            return Err(file.error(StateError::DanglingLink(target)));
        }
        file.kind()?;
        Ok(file)
    }

    /// Skips a world's old audit records and the contents of its backups, so that reading doesn't get slower as they
    /// pile up. Saving still keeps them.
    pub fn recent_records_only(self) -> Self {
        self.with_scope(Scope {
            old_records: false,
            backup_contents: false,
        })
    }

    /// Reads the contents of backups from now on, which a command needs in order to restore one.
    pub fn with_backup_contents(self) -> Self {
        let scope = Scope {
            backup_contents: true,
            ..self.scope
        };
        self.with_scope(scope)
    }

    /// Reads everything from now on.
    pub fn with_old_records(self) -> Self {
        self.with_scope(Scope {
            old_records: true,
            backup_contents: true,
        })
    }

    fn with_scope(self, scope: Scope) -> Self {
        self.forget();
        Self { scope, ..self }
    }

    #[cfg(test)]
    pub(crate) fn with_size_limit(self, bytes_max: u64) -> Self {
        Self { bytes_max, ..self }
    }

    /// Fails if any keys or backups were damaged. They're parsed on first use, so call this after using a world and
    /// before showing the result. Saving does its own check.
    pub fn ensure_intact(&self) -> Result<(), FileError> {
        if self.damage.was_found() {
            Err(self.unreadable(journal::Error::Damaged))
        } else {
            Ok(())
        }
    }

    /// Returns the path, without symbolic links if the file exists.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Forgets what was read and written, so that the next reading begins anew.
    fn forget(&self) {
        self.journal.take();
        self.known.take();
    }

    /// Returns the kind of state; `None` if nothing is saved yet.
    fn kind(&self) -> Result<Option<Kind>, FileError> {
        Ok(match self.contents()? {
            None => None,
            Some(Contents::Journal(_) | Contents::Format3(_) | Contents::Format2(_)) => {
                Some(Kind::World)
            }
            Some(Contents::Text(text)) => Some(kind(&text).map_err(|error| self.error(error))?),
        })
    }

    /// Waits for the lock of a world. A lab that a shell has open is [`StateError::Busy`].
    pub fn lock(&self) -> Result<FileLock<'_>, FileError> {
        self.check_writable()?;
        let (path, mut tries) = (self.beside("", ".lock"), 0);
        let failed = |error| self.system("can't write the lock file", error);
        loop {
            if let Some(lock) = LockFile::try_take(&path).map_err(failed)? {
                return Ok(FileLock { file: self, lock });
            }
            match self.kind()? {
                Some(Kind::World) => {
                    let lock = LockFile::take(&path).map_err(failed)?;
                    return Ok(FileLock { file: self, lock });
                }
                Some(Kind::Lab) if tries == TRIES => return Err(self.error(StateError::Busy)),
                Some(Kind::Lab) => tries += 1,
                // Another process is just making the file, and it is not known yet of which kind.
                None => {}
            }
            thread::sleep(PAUSE);
        }
    }

    /// Refuses a file that this user may not write, or may not replace. Replacing a read-only file would ignore that
    /// mark, so root is refused, too.
    fn check_writable(&self) -> Result<(), FileError> {
        // Other errors are reported when the file is read or written.
        let Ok(metadata) = fs::metadata(&self.path) else {
            return Ok(());
        };
        if metadata.permissions().readonly() || access(&self.path, Access::WRITE_OK).is_err() {
            return Err(self.error(StateError::ReadOnly));
        }
        let user = geteuid();
        let is_ours = user.is_root() || metadata.uid() == user.as_raw();
        let only_owners =
            |folder: fs::Metadata| folder.mode() & 0o1000 != 0 && folder.uid() != user.as_raw();
        match !is_ours && fs::metadata(folder_of(&self.path)).is_ok_and(only_owners) {
            true => Err(self.error(StateError::OwnersOnly)),
            false => Ok(()),
        }
    }

    /// True while the process of a client works on this file. A client that is a terminal of a saved lab has no
    /// process, and stays.
    pub fn is_present(&self, state: &State, client: Client) -> bool {
        let is_terminal = matches!(state, State::Lab(lab) if lab.has_terminal_of(client));
        is_terminal || client.0 >= FIRST_PROCESS && lock_file::is_taken(&self.presence(client))
    }

    /// Returns the path of the file that the process of a client keeps locked.
    fn presence(&self, client: Client) -> PathBuf {
        self.beside(".", &format!(".hsm-dojo-{}", client.0 - FIRST_PROCESS))
    }

    /// Returns the path of a file whose name has the name of this one between two parts.
    fn beside(&self, before: &str, behind: &str) -> PathBuf {
        let mut name = OsString::from(before);
        name.push(self.path.file_name().unwrap_or_default());
        name.push(behind);
        folder_of(&self.path).join(name)
    }

    /// Returns the error for this file.
    pub fn error(&self, error: StateError) -> FileError {
        FileError {
            path: self.path.clone(),
            error,
        }
    }

    fn system(&self, doing: &'static str, error: io::Error) -> FileError {
        self.error(StateError::System(doing, error))
    }

    /// Returns what the file has; `None` if it does not exist or is empty.
    fn contents(&self) -> Result<Option<Contents>, FileError> {
        let metadata = match fs::metadata(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(self.system("can't read this file", error)),
            Ok(metadata) => metadata,
        };
        if !metadata.is_file() {
            return Err(self.error(StateError::NotAFile));
        }
        let unreadable = |error| self.system("can't read this file", error);
        let mut file = File::open(&self.path).map_err(unreadable)?;
        let mut bytes = Vec::new();
        (&file)
            .take(journal::HEADER.len() as u64)
            .read_to_end(&mut bytes)
            .map_err(unreadable)?;
        if metadata.len() > self.bytes_max
            || metadata.len() > saved::BYTES_MAX as u64 && !bytes.starts_with(SIGNATURE)
        {
            return Err(self.error(StateError::TooLarge));
        }
        match str::from_utf8(&bytes) {
            Ok(journal::HEADER) => return Ok(Some(Contents::Journal(file))),
            Ok(format_3::HEADER) => return Ok(Some(Contents::Format3(file))),
            Ok(format_2::HEADER) => return Ok(Some(Contents::Format2(file))),
            _ => file.read_to_end(&mut bytes).map_err(unreadable)?,
        };
        if bytes.is_empty() {
            // An empty file, as mktemp creates it, holds nothing to lose.
            return Ok(None);
        }
        let no_text = |error: FromUtf8Error| {
            self.error(StateError::Unreadable(saved::Error::NotJson(
                error.to_string(),
            )))
        };
        String::from_utf8(bytes)
            .map_err(no_text)
            .map(|text| Some(Contents::Text(text)))
    }

    /// Reads the state; `None` if nothing is saved yet. Needs no lock, because a save is there as a whole or not at
    /// all.
    pub fn read(&self) -> Result<Option<State>, FileError> {
        let read = match self.contents()? {
            None => Ok(None),
            Some(Contents::Text(text)) => parse(&text).map(Some).map_err(|error| self.error(error)),
            Some(Contents::Format2(file)) => self
                .read_format_2(file)
                .map(|shared| Some(State::World(Box::new(shared)))),
            Some(Contents::Format3(file)) => self
                .read_format_3(&file)
                .map(|shared| Some(State::World(Box::new(shared)))),
            Some(Contents::Journal(file)) => {
                let shared = self.read_journal(&file).inspect_err(|_| self.forget())?;
                return Ok(Some(State::World(Box::new(shared))));
            }
        };
        self.forget();
        read
    }

    fn read_journal(&self, file: &File) -> Result<SharedWorld, FileError> {
        let mut journal = self.journal.borrow_mut();
        if let Some(known) = self
            .known
            .borrow()
            .as_ref()
            .filter(|_| journal.is_current(file))
        {
            return Ok(known.clone());
        }
        let mut shared = self.parse_world(
            &journal
                .read(file, self.scope)
                .map_err(|error| self.unreadable(error))?,
        )?;
        journal
            .attach(&mut shared.world, &self.damage)
            .map_err(|error| self.unreadable(error))?;
        self.known.replace(Some(shared.clone()));
        Ok(shared)
    }

    fn read_format_3(&self, file: &File) -> Result<SharedWorld, FileError> {
        let mut saved = format_3::Saved::read(file).map_err(|error| self.unreadable(error))?;
        let mut shared = self.parse_world(&saved.text)?;
        saved
            .attach(&mut shared.world)
            .map_err(|error| self.unreadable(error))?;
        Ok(shared)
    }

    fn read_format_2(&self, mut file: File) -> Result<SharedWorld, FileError> {
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)
            .map_err(|error| self.system("can't read this file", error))?;
        let saved = format_2::Saved::read(&bytes).map_err(|error| self.unreadable(error))?;
        let mut shared = self.parse_world(&saved.text)?;
        saved
            .attach(&mut shared.world)
            .map_err(|error| self.unreadable(error))?;
        Ok(shared)
    }

    /// Reads the line of a journal that has the world.
    fn parse_world(&self, text: &str) -> Result<SharedWorld, FileError> {
        match parse(text) {
            Ok(State::World(shared)) => Ok(*shared),
            Err(error @ (StateError::Damaged(_) | StateError::Newer(_))) => Err(self.error(error)),
            _ => Err(self.unreadable(journal::Error::Damaged)),
        }
    }

    /// Returns the error for a journal that cannot be read.
    fn unreadable(&self, error: journal::Error) -> FileError {
        match error {
            journal::Error::System(error) => self.system("can't read this file", error),
            journal::Error::Damaged => self.error(StateError::Damaged(
                "part of it is missing or \
                unreadable"
                    .to_owned(),
            )),
        }
    }

    /// Saves a world, by appending what has changed if it's large.
    fn write_world(&self, shared: &SharedWorld) -> Result<(), FileError> {
        // A file that is about to be replaced may be damaged.
        let old = if let Ok(Some(Contents::Journal(file))) = self.contents() {
            Some(file)
        } else {
            None
        };
        let mut is_too_deep = false;
        let save =
            self.journal
                .borrow_mut()
                .save(old.as_ref(), &shared.world, self.bytes_max, |world| {
                    let text = shared.text(world);
                    is_too_deep = saved::is_too_deep(&text);
                    text
                });
        let Some(save) = save.map_err(|error| self.unreadable(error))? else {
            self.forget();
            return self.write(&shared.text(&shared.world));
        };
        let written = match save {
            Save::Whole(bytes) => {
                self.check_reopens(bytes.len() as u64, is_too_deep)?;
                self.replace(&bytes)
            }
            Save::Append(offset, bytes) => {
                self.check_reopens(offset + bytes.len() as u64, is_too_deep)?;
                let opened = OpenOptions::new().write(true).open(&self.path);
                opened.and_then(|mut file| journal::append(&mut file, offset, &bytes))
            }
        };
        let metadata = written.and_then(|()| fs::metadata(&self.path));
        self.journal.borrow_mut().saved(
            metadata
                .map_err(|error| {
                    self.system(
                        "can't write to this \
            file",
                        error,
                    )
                })?
                .ino(),
        );
        self.known.replace(Some(shared.clone()));
        Ok(())
    }

    fn write(&self, text: &str) -> Result<(), FileError> {
        self.check_reopens(text.len() as u64, saved::is_too_deep(text))?;
        self.replace(text.as_bytes())
            .map_err(|error| self.system("can't write to this file", error))
    }

    /// Rejects a save that couldn't be opened again, or that was computed from damaged data.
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

    /// Writes a temporary file and renames it, so that a reader sees either the old text or the new one. The caller has
    /// the lock.
    fn replace(&self, bytes: &[u8]) -> io::Result<()> {
        let new = self.beside(".", ".hsm-dojo-new");
        // The lock keeps others away, so a file of this name is from a process that was killed.
        let _ = fs::remove_file(&new);
        let mut builder = tempfile::Builder::new();
        // A new state file is made as any other file; the system takes from these rights what the umask denies.
        builder
            .prefix(new.file_name().unwrap_or_default())
            .rand_bytes(0)
            .permissions(Permissions::from_mode(0o666));
        let mut file = builder.tempfile_in(folder_of(&self.path))?;
        file.as_file_mut().write_all(bytes)?;
        if let Ok(metadata) = fs::metadata(&self.path) {
            copy_ownership(file.as_file(), &metadata)?;
        }
        file.persist(&self.path)?;
        Ok(())
    }

    /// Returns the length of the file in bytes; `None` if there is none.
    fn length(&self) -> Option<u64> {
        fs::metadata(&self.path).ok().map(|metadata| metadata.len())
    }
}

impl FileLock<'_> {
    /// Reads the state; `None` if nothing is saved yet.
    pub fn read(&self) -> Result<Option<State>, FileError> {
        // The lock file stays beside a state that was saved. Without one the empty file is new, as mktemp makes it.
        match self.lock.is_old && self.file.length() == Some(0) {
            true => Err(self.file.error(StateError::Emptied)),
            false => self.file.read(),
        }
    }

    /// Makes this process known to the others until the result is dropped.
    pub fn enter(&self) -> Result<ProcessSlot, FileError> {
        for client in (FIRST_PROCESS..Client::ELSEWHERE.0).map(Client) {
            let taken = LockFile::try_take(&self.file.presence(client));
            let taken = taken.map_err(|error| {
                self.file.system(
                    "can't create a lock file in the same \
                directory",
                    error,
                )
            })?;
            if let Some(lock) = taken {
                return Ok(ProcessSlot { client, lock });
            }
        }
        Err(self.file.error(StateError::Busy))
    }

    /// Replaces the state.
    pub fn save(&self, state: &State) -> Result<(), FileError> {
        match state {
            // The journal assumes that its last save was written.
            State::World(shared) => self
                .file
                .write_world(shared)
                .inspect_err(|_| self.file.forget()),
            State::Lab(lab) => self.file.write(&lab.save()),
        }
    }

    /// Replaces the state by one that has nothing to do with it.
    pub fn replace(&self, state: &State) -> Result<(), FileError> {
        self.file.forget();
        self.save(state)
    }

    /// Replaces the state by the text of a lab.
    pub fn save_lab(&self, text: &str) -> Result<(), FileError> {
        self.file.write(text)
    }
}

impl Drop for FileLock<'_> {
    fn drop(&mut self) {
        let has_new_file = !self.lock.is_old && self.file.length() == Some(0);
        if has_new_file || self.file.length().is_none() {
            // Nothing was saved, so nothing is to stay.
            self.lock.remove();
        }
    }
}

impl Drop for ProcessSlot {
    fn drop(&mut self) {
        self.lock.remove();
    }
}

/// What a file has.
enum Contents {
    /// One text.
    Text(String),
    /// A world with what was appended.
    Journal(File),
    /// A journal of format 3.
    Format3(File),
    /// A journal of format 2, read up to the end of its first line.
    Format2(File),
}

#[cfg(test)]
mod tests {
    use dojo_lab::host::{Flavour, Preset};

    use super::*;
    use crate::Origin;

    #[test]
    fn what_cannot_be_read_is_told_apart() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("lab");
        for (bytes, words) in [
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
                br#"{"program":"hsm-dojo","format":4}"#,
                "saved by a newer version of HSM Dojo (format 4)",
            ),
        ] {
            fs::write(&path, bytes).unwrap();
            let opened = StateFile::open(&path).and_then(|file| file.read());
            let told = opened.unwrap_err().to_string();
            assert!(told.contains(words), "{words}: {told}");
            assert_eq!(fs::read(&path).unwrap(), bytes);
        }
    }

    #[test]
    fn a_saved_world_is_read_back_unchanged() {
        let folder = tempfile::tempdir().unwrap();
        let file = StateFile::open(&folder.path().join("w")).unwrap();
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
            let Some(State::World(read)) = lock.read().unwrap() else {
                panic!("another kind")
            };
            assert_eq!(*read, shared());
        }
    }
}
