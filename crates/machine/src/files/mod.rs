//! The in-memory file system of an emulated machine.
//!
//! [`Files`] maps each absolute [`Path`] to an [`Entry`], which has an owner, a mode, and
//! [`Contents`]. Files hold arbitrary bytes. [`PathStyle`] covers the differences between Linux and
//! Windows paths: separators, drives, and case sensitivity.
//!
//! Methods that take a `user` enforce that user's permissions. The others ignore permissions so
//! that the simulator can set up and inspect a machine. Failures are returned as a [`FileError`],
//! which each program turns into its own message.

mod changes;
mod contents;
mod path;
mod private_keys;
mod search;

use std::{collections::BTreeMap, rc::Rc};

pub use contents::Contents;
use dojo_base::clock::LabTime;
pub use path::{Path, PathStyle};
pub use private_keys::{StoredKey, record_encrypted_key};
use serde::{Deserialize, Serialize};

/// The maximum total size of a machine's files, in bytes. The limit is small because the
/// simulator's entire state, including these files, has to fit in browser storage.
pub const QUOTA: usize = 1 << 20;

/// The number of bytes that each entry counts toward [`QUOTA`], in addition to its contents.
const ENTRY_OVERHEAD: usize = 256;

/// The maximum length of a file name on either operating system, in bytes.
const NAME_MAX: usize = 255;

// Permission bits for `Entry::allows`.
const READ: u16 = 0o4;
pub(crate) const WRITE: u16 = 0o2;
pub(crate) const EXECUTE: u16 = 0o1;

/// A file or directory, along with its metadata.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The last component of the entry's path, in its original case.
    pub name: String,
    /// The entry's type and data.
    pub contents: Contents,
    /// The owner's username, which also serves as the group name.
    pub owner: String,
    /// The Unix permission bits, such as `0o644`.
    pub mode: u16,
    /// The modification time that directory listings show.
    pub modified: LabTime,
}

impl Entry {
    /// Returns the size in bytes. A directory's size is one 4 KiB block.
    pub fn size(&self) -> u64 {
        match &self.contents {
            Contents::Directory => 4096,
            Contents::Program { size, .. } => *size,
            file => file.bytes().len() as u64,
        }
    }

    /// Returns `true` if the entry is a directory.
    pub fn is_directory(&self) -> bool {
        self.contents == Contents::Directory
    }

    /// Returns `true` if `user` has every permission in `bits` (4 for read, 2 for write, and 1 for
    /// execute). The root user has all permissions.
    pub fn allows(&self, user: &str, bits: u16) -> bool {
        let granted = if self.owner == user {
            self.mode >> 6
        } else {
            self.mode
        };
        user == "root" || granted & bits == bits
    }
}

/// Why a file operation failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileError {
    /// The file or directory doesn't exist.
    Missing,
    /// A path component that must be a directory is a file.
    NotADirectory,
    /// The operation needs a file, but the path is a directory.
    IsADirectory,
    /// The user doesn't have permission, or the file name is invalid.
    Denied,
    /// The operation would exceed [`QUOTA`].
    Full,
}

/// An error from [`Files::copy`], identifying whether the source or the destination was at fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CopyError {
    /// The source couldn't be read.
    Source(FileError),
    /// The destination couldn't be written. Holds `(destination path, error)`. When copying into a
    /// directory, the path includes the file name.
    Target(Path, FileError),
}

/// One machine's file system. Clones are cheap because the entries are copy-on-write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Files {
    style: PathStyle,
    /// Every entry except the Linux root, keyed by [`PathStyle::key`].
    entries: Rc<BTreeMap<String, Entry>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    encrypted_keys: private_keys::EncryptedKeys,
}

impl Files {
    /// Creates an empty file system.
    pub fn new(style: PathStyle) -> Self {
        Self {
            style,
            entries: Rc::default(),
            encrypted_keys: Rc::default(),
        }
    }

    /// Restores the text of each [asset](Contents::Asset) after deserializing, since only asset
    /// names are saved. `lookup` maps a name to its text. Unrecognized assets are left empty.
    pub fn attach_assets(&mut self, lookup: fn(&str) -> Option<&'static str>) {
        for entry in Rc::make_mut(&mut self.entries).values_mut() {
            if let Contents::Asset(name, text) = &mut entry.contents {
                *text = lookup(name).unwrap_or_default();
            }
        }
    }

    /// Returns the path syntax that this file system uses.
    pub fn style(&self) -> PathStyle {
        self.style
    }

    /// Estimates the memory, in bytes, that this file system doesn't share with `other`, an earlier
    /// or later snapshot.
    pub fn unshared_bytes(&self, other: &Self) -> usize {
        if Rc::ptr_eq(&self.entries, &other.entries) {
            return 0;
        }

        let mut total = self.entries.len() * size_of::<Entry>();
        for (key, entry) in self.entries.iter() {
            let Contents::Bytes(bytes) = &entry.contents else {
                continue;
            };
            let is_shared = matches!(
                other.entries.get(key).map(|entry| &entry.contents),
                Some(Contents::Bytes(other_bytes)) if Rc::ptr_eq(bytes, other_bytes)
            );
            if !is_shared {
                total += bytes.len();
            }
        }
        total
    }

    /// Creates or replaces the entry at an absolute path, ignoring permissions and the quota.
    /// Missing parent directories are created with mode 755 and belong to `owner`.
    pub fn put(
        &mut self,
        path: &str,
        contents: Contents,
        owner: &str,
        mode: u16,
        modified: LabTime,
    ) {
        self.put_at(&self.style.path(path), contents, owner, mode, modified);
    }

    fn put_at(
        &mut self,
        path: &Path,
        contents: Contents,
        owner: &str,
        mode: u16,
        modified: LabTime,
    ) {
        for depth in 1..path.0.len() {
            let ancestor = Path(path.0[..depth].to_vec());
            Rc::make_mut(&mut self.entries)
                .entry(self.style.key(&ancestor))
                .or_insert_with(|| Entry {
                    name: ancestor.name().unwrap_or_default().to_owned(),
                    contents: Contents::Directory,
                    owner: owner.to_owned(),
                    mode: 0o755,
                    modified,
                });
        }

        let name = path.name().unwrap_or_default().to_owned();
        let entry = Entry {
            name,
            contents,
            owner: owner.to_owned(),
            mode,
            modified,
        };
        Rc::make_mut(&mut self.entries).insert(self.style.key(path), entry);
    }

    /// Looks up an entry as `user`.
    ///
    /// # Errors
    /// Fails if the entry doesn't exist, if one of its ancestors isn't a directory, or if the user
    /// lacks execute permission for an ancestor.
    pub fn find(&self, path: &Path, user: &str) -> Result<&Entry, FileError> {
        for depth in 1..path.0.len() {
            let ancestor = self
                .entries
                .get(&self.style.key(&Path(path.0[..depth].to_vec())))
                .ok_or(FileError::Missing)?;
            if !ancestor.is_directory() {
                return Err(FileError::NotADirectory);
            }
            if !ancestor.allows(user, EXECUTE) {
                return Err(FileError::Denied);
            }
        }
        self.entries
            .get(&self.style.key(path))
            .ok_or(FileError::Missing)
    }

    /// Reads a file as `user`.
    ///
    /// # Errors
    /// Fails if the file can't be found, is a directory, or isn't readable by the user.
    pub fn read(&self, path: &Path, user: &str) -> Result<&[u8], FileError> {
        if self.is_root(path) {
            return Err(FileError::IsADirectory);
        }

        let entry = self.find(path, user)?;
        if !entry.allows(user, READ) {
            return Err(FileError::Denied);
        }
        if entry.is_directory() {
            return Err(FileError::IsADirectory);
        }
        Ok(entry.contents.bytes())
    }

    /// Writes a file, ignoring permissions and creating any missing parent directories. A new file
    /// belongs to `owner`, and an existing file keeps its owner and mode.
    ///
    /// # Errors
    /// Returns [`FileError::Denied`] if the file is a program or the path has an invalid name. Also
    /// fails if the path is a directory, one of its ancestors is a file, or the disk is full.
    pub fn write(
        &mut self,
        path: &Path,
        bytes: Vec<u8>,
        owner: &str,
        at: LabTime,
    ) -> Result<(), FileError> {
        if self.is_root(path) {
            return Err(FileError::IsADirectory);
        }
        if !self.has_valid_names(path) {
            return Err(FileError::Denied);
        }

        let (old_len, owner, mode) = match self.find(path, "root") {
            Ok(entry) => match &entry.contents {
                Contents::Directory => return Err(FileError::IsADirectory),
                Contents::Program { .. } => return Err(FileError::Denied),
                contents => (contents.bytes().len(), entry.owner.clone(), entry.mode),
            },
            Err(FileError::Missing) => (0, owner.to_owned(), 0o644),
            Err(error) => return Err(error),
        };

        self.check_quota(bytes.len().saturating_sub(old_len))?;
        self.put_at(path, Contents::Bytes(bytes.into()), &owner, mode, at);
        Ok(())
    }

    /// Writes a file as `user`, who becomes the owner if the file is new.
    ///
    /// # Errors
    /// Fails if the user doesn't have permission, the parent directory doesn't exist, or
    /// [`Files::write`] fails.
    pub fn write_as(
        &mut self,
        path: &Path,
        bytes: Vec<u8>,
        user: &str,
        at: LabTime,
    ) -> Result<(), FileError> {
        match self.find(path, user) {
            Ok(entry) if !entry.is_directory() && !entry.allows(user, WRITE) => {
                return Err(FileError::Denied);
            }
            Ok(_) => {}
            Err(FileError::Missing) if self.is_root(path) => return Err(FileError::IsADirectory),
            Err(FileError::Missing) => self.check_can_modify(path, user)?,
            Err(error) => return Err(error),
        }
        self.write(path, bytes, user, at)
    }

    /// Appends to a file, ignoring permissions. If the file doesn't exist, it's created and belongs
    /// to `owner`.
    ///
    /// # Errors
    /// Fails for the same reasons as [`Files::write`].
    pub fn append(
        &mut self,
        path: &Path,
        bytes: &[u8],
        owner: &str,
        at: LabTime,
    ) -> Result<(), FileError> {
        let existing = match self.read(path, "root") {
            Ok(existing) => existing,
            Err(FileError::Missing) => &[],
            Err(error) => return Err(error),
        };
        self.write(path, [existing, bytes].concat(), owner, at)
    }

    fn has_valid_names(&self, path: &Path) -> bool {
        let is_forbidden = |c: char| {
            c.is_control() || (self.style == PathStyle::Windows && r#"<>:"|?*"#.contains(c))
        };
        path.0
            .iter()
            .skip(self.style.root_len())
            .all(|name| name.len() <= NAME_MAX && !name.contains(is_forbidden))
    }

    /// Copies a file as `user`. The destination can be a directory, a new path, or an existing
    /// file. An overwritten file keeps its owner and mode.
    ///
    /// # Errors
    /// Fails if the user can't read the source or write the destination, or if the disk is full.
    pub fn copy(
        &mut self,
        from: &Path,
        to: &Path,
        user: &str,
        at: LabTime,
    ) -> Result<(), CopyError> {
        self.read(from, user).map_err(CopyError::Source)?;
        let source = self.find(from, user).map_err(CopyError::Source)?;
        let contents = source.contents.clone();
        let mode = source.mode;

        let to = if self.is_root(to) || self.find(to, user).is_ok_and(Entry::is_directory) {
            to.join(&source.name)
        } else {
            to.clone()
        };
        self.write_copy(&to, contents, mode, user, at)
            .map_err(|error| CopyError::Target(to, error))
    }

    /// Writes copied `contents` to `path`. `mode` applies only if the file is new.
    pub(crate) fn write_copy(
        &mut self,
        path: &Path,
        contents: Contents,
        mode: u16,
        user: &str,
        at: LabTime,
    ) -> Result<(), FileError> {
        let existing = self.find(path, user);
        if let Contents::Bytes(bytes) = &contents {
            let old_len = existing.map_or(0, |entry| entry.contents.bytes().len());
            self.check_quota(bytes.len().saturating_sub(old_len))?;
        }

        let (owner, mode) = match existing {
            Ok(entry) if entry.is_directory() => return Err(FileError::IsADirectory),
            Ok(entry) if !entry.allows(user, WRITE) => return Err(FileError::Denied),
            Ok(entry) => (entry.owner.clone(), entry.mode),
            Err(FileError::Missing) => {
                if self.check_can_enter(&path.parent(), user) == Err(FileError::Missing) {
                    return Err(FileError::Missing);
                }
                if !self.has_valid_names(path) || !self.can_write(path, user) {
                    return Err(FileError::Denied);
                }
                (user.to_owned(), mode)
            }
            Err(error) => return Err(error),
        };
        self.put_at(path, contents, &owner, mode, at);
        Ok(())
    }

    /// Returns `true` if `user` has permission to overwrite or create a file at `path`.
    pub(crate) fn can_write(&self, path: &Path, user: &str) -> bool {
        match self.find(path, user) {
            Ok(entry) => entry.allows(user, WRITE),
            // `/` has no entry, so treat it as owned by root with mode 755.
            Err(FileError::Missing) if path.0.len() == 1 => user == "root",
            Err(FileError::Missing) => self
                .find(&path.parent(), user)
                .is_ok_and(|parent| parent.allows(user, WRITE | EXECUTE)),
            Err(_) => false,
        }
    }

    /// Removes a file, ignoring permissions.
    ///
    /// # Errors
    /// Fails if the entry can't be found, or if it's a directory or a program.
    pub fn remove(&mut self, path: &Path) -> Result<(), FileError> {
        match self.find(path, "root")?.contents {
            Contents::Directory => Err(FileError::IsADirectory),
            Contents::Program { .. } => Err(FileError::Denied),
            _ => {
                Rc::make_mut(&mut self.entries).remove(&self.style.key(path));
                Ok(())
            }
        }
    }

    /// Sets the modification time of every entry.
    pub(crate) fn set_all_modified(&mut self, time: LabTime) {
        for entry in Rc::make_mut(&mut self.entries).values_mut() {
            entry.modified = time;
        }
    }

    /// Returns the path of every directory in sorted order, starting with the root.
    pub fn directories(&self) -> Vec<Path> {
        let mut paths = Vec::new();
        if self.style == PathStyle::Linux {
            paths.push(Path(Vec::new()));
        }
        for (key, entry) in self.entries.iter() {
            if entry.is_directory() {
                paths.push(self.path_from_key(key));
            }
        }
        paths
    }

    /// Lists a directory as `user`, sorted by name (ignoring case on Windows).
    ///
    /// # Errors
    /// Fails if the path isn't a directory that the user can both enter and read.
    pub fn list(&self, path: &Path, user: &str) -> Result<Vec<&Entry>, FileError> {
        self.check_can_enter(path, user)?;
        if !self.is_root(path)
            && let Some(entry) = self.entries.get(&self.style.key(path))
            && !entry.allows(user, READ)
        {
            return Err(FileError::Denied);
        }

        let prefix = self.key_prefix(path);
        let children = self
            .entries
            .range(prefix.clone()..)
            .take_while(|(key, _)| key.starts_with(&prefix))
            .filter(|(key, _)| !key[prefix.len()..].contains('/'))
            .map(|(_, entry)| entry)
            .collect();
        Ok(children)
    }

    /// Checks that `user` can make `path` the working directory.
    ///
    /// # Errors
    /// Fails if the entry can't be found or isn't a directory, or if the user doesn't have execute
    /// permission for it.
    pub fn check_can_enter(&self, path: &Path, user: &str) -> Result<(), FileError> {
        if self.is_root(path) {
            return Ok(());
        }

        let entry = self.find(path, user)?;
        if !entry.is_directory() {
            return Err(FileError::NotADirectory);
        }
        if !entry.allows(user, EXECUTE) {
            return Err(FileError::Denied);
        }
        Ok(())
    }

    /// Corrects the capitalization of `path` to match the stored file and directory names.
    /// Components that don't exist are left unchanged.
    #[must_use]
    pub(crate) fn with_stored_case(&self, path: &Path) -> Path {
        let stored_name = |depth: usize| {
            let entry = self
                .entries
                .get(&self.style.key(&Path(path.0[..=depth].to_vec())));
            entry.map_or_else(|| path.0[depth].clone(), |entry| entry.name.clone())
        };
        Path((0..path.0.len()).map(stored_name).collect())
    }

    fn path_from_key(&self, key: &str) -> Path {
        self.with_stored_case(&Path(key.split('/').map(str::to_owned).collect()))
    }

    /// Returns the map key prefix shared by all entries under the directory at `path`.
    fn key_prefix(&self, path: &Path) -> String {
        if path.0.is_empty() {
            String::new()
        } else {
            self.style.key(path) + "/"
        }
    }

    fn is_root(&self, path: &Path) -> bool {
        path.0.is_empty()
            || (self.style == PathStyle::Windows && path.0.len() == 1 && path.0[0] == "C:")
    }
}

#[cfg(test)]
mod tests;
