//! Operations that change the directory tree, such as creating directories and renaming or
//! removing entries, along with their permission and quota checks.

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::{Contents, ENTRY_OVERHEAD, EXECUTE, Entry, FileError, Files, Path, QUOTA, WRITE};

/// The mode bit that stops users from removing each other's files in a directory such as `/tmp`.
const STICKY: u16 = 0o1000;

impl Files {
    /// Returns the approximate number of bytes that count toward [`QUOTA`]. This excludes the
    /// contents of executables and of unmodified built-in files.
    pub(crate) fn used_bytes(&self) -> usize {
        let size = |entry: &Entry| match &entry.contents {
            Contents::Bytes(bytes) => ENTRY_OVERHEAD + bytes.len(),
            _ => ENTRY_OVERHEAD,
        };
        self.entries.values().map(size).sum()
    }

    pub(super) fn check_quota(&self, additional: usize) -> Result<(), FileError> {
        if additional > 0 && self.used_bytes() + additional > QUOTA {
            Err(FileError::Full)
        } else {
            Ok(())
        }
    }

    /// Checks that `user` is allowed to create or remove an entry at `path`.
    ///
    /// # Errors
    /// Fails if the path is the root or has an invalid name, if its parent isn't a directory that
    /// the user can write to, or if the parent's sticky bit protects the entry.
    pub(crate) fn check_can_modify(&self, path: &Path, user: &str) -> Result<(), FileError> {
        if self.is_root(path) || !self.has_valid_names(path) {
            return Err(FileError::Denied);
        }
        if path.0.len() == 1 {
            return if user == "root" {
                Ok(())
            } else {
                Err(FileError::Denied)
            };
        }

        let parent = self.find(&path.parent(), user)?;
        if !parent.is_directory() {
            return Err(FileError::NotADirectory);
        }
        if !parent.allows(user, WRITE | EXECUTE) {
            return Err(FileError::Denied);
        }

        let is_restricted = parent.mode & STICKY != 0 && user != "root" && parent.owner != user;
        if is_restricted && self.find(path, user).is_ok_and(|entry| entry.owner != user) {
            return Err(FileError::Denied);
        }
        Ok(())
    }

    /// Creates a directory as `user`. The caller must make sure that nothing exists at `path`.
    ///
    /// # Errors
    /// Fails if [`Files::check_can_modify`] fails or the disk is full.
    pub(crate) fn create_directory(
        &mut self,
        path: &Path,
        mode: u16,
        user: &str,
        at: LabTime,
    ) -> Result<(), FileError> {
        self.check_can_modify(path, user)?;
        self.check_quota(ENTRY_OVERHEAD)?;
        self.put_at(path, Contents::Directory, user, mode, at);
        Ok(())
    }

    /// Lists everything under a directory recursively, ignoring permissions. The paths are sorted,
    /// so a directory comes before its contents.
    pub fn descendants(&self, directory: &Path) -> Vec<Path> {
        let prefix = self.key_prefix(directory);
        self.entries
            .range(prefix.clone()..)
            .take_while(|(key, _)| key.starts_with(&prefix))
            .map(|(key, _)| self.path_from_key(key))
            .collect()
    }

    /// Returns the path of every entry whose contents pass `test`, ignoring permissions.
    pub fn paths_with_contents(&self, test: impl Fn(&[u8]) -> bool) -> Vec<Path> {
        self.entries
            .iter()
            .filter(|(_, entry)| test(entry.contents.bytes()))
            .map(|(key, _)| self.path_from_key(key))
            .collect()
    }

    /// Returns the paths that exist in only one of the file systems, or that differ in their
    /// contents, owner, or mode.
    pub fn differences(&self, other: &Self) -> Vec<Path> {
        let changed = self.entries.iter().filter(|(key, ours)| {
            other.entries.get(*key).is_none_or(|theirs| {
                (&ours.contents, &ours.owner, ours.mode)
                    != (&theirs.contents, &theirs.owner, theirs.mode)
            })
        });
        let added = other
            .entries
            .keys()
            .filter(|key| !self.entries.contains_key(*key));
        changed
            .map(|(key, _)| self.with_stored_case(&self.path_from_key(key)))
            .chain(added.map(|key| other.with_stored_case(&other.path_from_key(key))))
            .collect()
    }

    /// Removes a file or an empty directory as `user`.
    ///
    /// # Errors
    /// Returns [`FileError::IsADirectory`] if the directory isn't empty. Also fails if the entry
    /// can't be found or [`Files::check_can_modify`] fails.
    pub(crate) fn remove_as(&mut self, path: &Path, user: &str) -> Result<(), FileError> {
        let is_directory = self.find(path, user)?.is_directory();
        if is_directory && !self.descendants(path).is_empty() {
            return Err(FileError::IsADirectory);
        }
        self.check_can_modify(path, user)?;
        Rc::make_mut(&mut self.entries).remove(&self.style.key(path));
        Ok(())
    }

    /// Moves an entry and everything under it as `user`, replacing any entry at the destination.
    ///
    /// # Errors
    /// Fails if the source can't be found, the user isn't allowed to change either path, or the
    /// destination is a directory that isn't empty.
    pub fn rename(&mut self, from: &Path, to: &Path, user: &str) -> Result<(), FileError> {
        self.find(from, user)?;
        self.check_can_modify(from, user)?;
        self.check_can_modify(to, user)?;
        if from == to {
            return Ok(());
        }

        // On Windows, paths that differ only in case name the same entry, so removing the
        // destination would delete the source.
        if self.style.key(from) != self.style.key(to) && self.find(to, user).is_ok() {
            self.remove_as(to, user)?;
        }

        for path in [from.clone()].into_iter().chain(self.descendants(from)) {
            let target = Path([&to.0[..], &path.0[from.0.len()..]].concat());
            let entries = Rc::make_mut(&mut self.entries);
            if let Some(mut entry) = entries.remove(&self.style.key(&path)) {
                target
                    .name()
                    .unwrap_or_default()
                    .clone_into(&mut entry.name);
                entries.insert(self.style.key(&target), entry);
            }
        }
        Ok(())
    }

    /// Returns a mutable reference to the entry at `path`, ignoring permissions.
    pub fn entry_mut(&mut self, path: &Path) -> Option<&mut Entry> {
        Rc::make_mut(&mut self.entries).get_mut(&self.style.key(path))
    }
}
