//! Checks that a Linux path would resolve on a real machine.

use super::context::ProgramContext;
use crate::{files::FileError, system::flavour::Flavour};

/// Paths that every real machine has, but that the simulated file system might not.
const SYSTEM_PATHS: &str = "\
    /bin /boot /dev /dev/shm /dev/stdin /etc /lib /lib64 /media /mnt /opt /proc /root /run /sbin \
    /srv /sys /usr /usr/bin /usr/lib /usr/lib64 /usr/local /usr/local/bin /usr/sbin /usr/share /var \
    /var/lib /var/log /var/run /var/tmp";

/// Linux's `PATH_MAX`, which counts a final null byte.
const MAX_PATH_LEN: usize = 4096;

pub fn is_system_path(path: &str) -> bool {
    SYSTEM_PATHS.split(' ').any(|it| it == path)
}

impl ProgramContext<'_> {
    /// Checks the directory before each `.` or `..` in `path`. Resolving the path drops those
    /// directories, but Linux requires them to exist.
    pub(crate) fn check_dot_components(&self, path: &str) -> Result<(), FileError> {
        if self.flavour() == Flavour::Windows {
            return Ok(());
        }
        for (end, _) in path.match_indices("/.") {
            if end >= MAX_PATH_LEN {
                return Err(FileError::Missing);
            }
            let directory = self.resolve(&path[..=end]);
            if !is_system_path(&self.files().style().display(&directory)) {
                self.files().check_can_enter(&directory, &self.user)?;
            }
        }
        Ok(())
    }
}
