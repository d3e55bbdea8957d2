//! Checks that a Linux path would resolve on a real machine.

use dojo_base::SIMULATOR;

use super::context::ProgramContext;
use crate::{
    files::{Entry, FileError, Path},
    system::flavour::Flavour,
};

/// Paths that every real machine has, but that the simulated file system might not.
const SYSTEM_PATHS: &str = "\
    /bin /boot /dev /dev/shm /dev/stdin /etc /lib /lib64 /media /mnt /opt /proc /root /run /sbin \
    /srv /sys /usr /usr/bin /usr/lib /usr/lib64 /usr/local /usr/local/bin /usr/sbin /usr/share /var \
    /var/lib /var/log /var/run /var/tmp";

/// Linux's `PATH_MAX`, which counts a final null byte.
const MAX_PATH_LEN: usize = 4096;

fn is_system_path(path: &str) -> bool {
    SYSTEM_PATHS.split(' ').any(|it| it == path)
}

impl ProgramContext<'_> {
    /// Looks up a path operand as the program's user.
    pub(crate) fn find(&self, path: &str) -> Result<&Entry, FileError> {
        self.check_path(path)?;
        self.files().find(&self.resolve(path), &self.user)
    }

    /// Returns `true` if `path` names `/`, which has no entry for [`Self::find`] to return.
    pub(crate) fn is_root(&self, path: &str) -> bool {
        self.check_path(path).is_ok() && self.resolve(path).name().is_none()
    }

    /// Checks that `path` isn't empty, and that a directory comes before each `.`, `..`, or final
    /// slash. [`Self::resolve`] doesn't check either.
    pub(crate) fn check_path(&self, path: &str) -> Result<(), FileError> {
        if self.flavour() == Flavour::Windows {
            return Ok(());
        }
        if path.is_empty() || path.len() >= MAX_PATH_LEN {
            return Err(FileError::Missing);
        }
        if !path.contains("/.") && !path.ends_with('/') {
            return Ok(());
        }

        let style = self.files().style();
        let mut current = self.resolve(if path.starts_with('/') { "/" } else { "." });
        for name in path.split('/') {
            if matches!(name, "." | "..") {
                self.check_directory(&current)?;
            }
            current = style.resolve(&current, name);
        }
        // A final slash doesn't enter the directory, so it needs no execute permission.
        if path.ends_with('/')
            && !self
                .files()
                .find(&current, &self.user)
                .is_ok_and(Entry::is_directory)
        {
            self.check_directory(&current)?;
        }
        Ok(())
    }

    /// Shows a notice if `path` is in a standard directory that only a real machine has. The caller
    /// must rule out devices and standard programs, which work without an entry.
    pub(crate) fn report_missing_system_path(&mut self, path: &str) {
        if self.flavour() == Flavour::Windows {
            return;
        }
        let files = self.files();
        let resolved = self.resolve(path);
        let missing = SYSTEM_PATHS.split(' ').rfind(|name| {
            let directory = files.style().path(name);
            resolved.components().starts_with(directory.components())
                && files.find(&directory, "root").is_err()
        });
        if let Some(directory) = missing {
            self.report_partial_path(directory);
        }
    }

    pub(crate) fn report_partial_path(&mut self, path: &str) {
        self.console.notice_once(format!(
            "{SIMULATOR} doesn't fully simulate {path}, so the result might differ on a real machine."
        ));
    }

    /// Checks that a path can pass through `directory`.
    pub(crate) fn check_directory(&self, directory: &Path) -> Result<(), FileError> {
        // `..` works even if the working directory has been deleted.
        let is_ancestor = self
            .directory
            .components()
            .starts_with(directory.components());
        if is_ancestor || is_system_path(&self.files().style().display(directory)) {
            return Ok(());
        }
        self.files().check_can_enter(directory, &self.user)
    }
}
