//! What users do to whole entries: create folders, move, remove, change owners and modes.

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::{Contents, ENTRY_BYTES, Entry, FileError, Files, Path, QUOTA};

/// The bit of a folder in which users may remove only what is theirs, such as `/tmp`.
const STICKY: u16 = 0o1000;

impl Files {
    /// Returns about how many bytes the files of users take of [`QUOTA`].
    pub fn used(&self) -> usize {
        let size = |entry: &Entry| match &entry.contents {
            Contents::Bytes(bytes) => ENTRY_BYTES + bytes.len(),
            _ => ENTRY_BYTES,
        };
        self.entries.values().map(size).sum()
    }

    /// Checks that there is room for this many bytes more.
    pub(super) fn check_room(&self, more: usize) -> Result<(), FileError> {
        if more > 0 && self.used() + more > QUOTA {
            Err(FileError::Full)
        } else {
            Ok(())
        }
    }

    /// Checks that a user may add or remove an entry at a path.
    ///
    /// # Errors
    /// As [`Files::find`]; also [`FileError::NotAFolder`] and [`FileError::Denied`].
    pub fn check_change(&self, path: &Path, user: &str) -> Result<(), FileError> {
        if self.is_root(path) || !self.takes_names(path) {
            return Err(FileError::Denied);
        }
        if path.0.len() == 1 {
            return if user == "root" {
                Ok(())
            } else {
                Err(FileError::Denied)
            };
        }
        let above = self.find(&path.parent(), user)?;
        let is_others = |entry: &Entry| entry.owner != user && above.owner != user;
        match () {
            () if !above.is_folder() => Err(FileError::NotAFolder),
            () if !above.allows(user, 3) => Err(FileError::Denied),
            () if user != "root"
                && above.mode & STICKY != 0
                && self.find(path, user).is_ok_and(is_others) =>
            {
                Err(FileError::Denied)
            }
            () => Ok(()),
        }
    }

    /// Creates a folder for a user. There must be nothing at its path.
    ///
    /// # Errors
    /// As [`Files::check_change`]; also [`FileError::Full`].
    pub fn create_folder(
        &mut self,
        path: &Path,
        mode: u16,
        user: &str,
        at: LabTime,
    ) -> Result<(), FileError> {
        self.check_change(path, user)?;
        self.check_room(ENTRY_BYTES)?;
        self.put_at(path, Contents::Folder, user, mode, at);
        Ok(())
    }

    /// Returns everything in a folder and in the folders below it, in order of the keys.
    pub fn below(&self, folder: &Path) -> Vec<Path> {
        let above = if folder.0.is_empty() {
            String::new()
        } else {
            self.style.key(folder) + "/"
        };
        let inside = self
            .entries
            .range(above.clone()..)
            .take_while(|(key, _)| key.starts_with(&above));
        inside
            .map(|(key, _)| self.spelled(&Path(key.split('/').map(str::to_owned).collect())))
            .collect()
    }

    /// Removes a file, or an empty folder, for a user.
    ///
    /// # Errors
    /// As [`Files::check_change`]; also [`FileError::Missing`], and [`FileError::IsAFolder`] for a folder that is not
    /// empty.
    pub fn remove_as(&mut self, path: &Path, user: &str) -> Result<(), FileError> {
        let is_folder = self.find(path, user)?.is_folder();
        if is_folder && !self.below(path).is_empty() {
            return Err(FileError::IsAFolder);
        }
        self.check_change(path, user)?;
        Rc::make_mut(&mut self.entries).remove(&self.style.key(path));
        Ok(())
    }

    /// Gives an entry another path, for a user. What was there is replaced.
    ///
    /// # Errors
    /// As [`Files::remove_as`].
    pub fn rename(&mut self, from: &Path, to: &Path, user: &str) -> Result<(), FileError> {
        self.find(from, user)?;
        self.check_change(from, user)?;
        self.check_change(to, user)?;
        if from == to {
            return Ok(());
        }
        // On Windows a name can change its capitals only.
        if self.style.key(from) != self.style.key(to) && self.find(to, user).is_ok() {
            self.remove_as(to, user)?;
        }
        for path in [from.clone()].into_iter().chain(self.below(from)) {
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

    /// Returns an entry to be changed, regardless of its owner; `None` where there is none.
    pub fn entry_mut(&mut self, path: &Path) -> Option<&mut Entry> {
        Rc::make_mut(&mut self.entries).get_mut(&self.style.key(path))
    }
}
