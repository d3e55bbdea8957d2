//! Searches `PATH` on Linux. Standard programs have no files, but they act as if they were in the
//! system directories.

use super::{context::ProgramContext, installed};
use crate::files::EXECUTE;

const SYSTEM_DIRECTORIES: [&str; 4] = ["/bin", "/usr/bin", "/sbin", "/usr/sbin"];

pub(crate) fn is_system_directory(path: &str) -> bool {
    SYSTEM_DIRECTORIES.contains(&path.trim_end_matches('/'))
}

/// Returns `ls` for `/usr/bin/ls`, or `None` for a path that isn't in a system directory.
pub(super) fn system_name(path: &str) -> Option<&str> {
    let (directory, name) = path.rsplit_once('/')?;
    is_system_directory(directory).then_some(name)
}

impl ProgramContext<'_> {
    /// Returns the path that `which` reports for a Linux command, or `None` if there's no such
    /// program.
    pub fn program_path(&self, name: &str) -> Option<String> {
        if name.contains('/') {
            let exists = self.is_standard_path(name) || self.is_executable(name);
            exists.then(|| name.to_owned())
        } else if self.is_standard_program(name) {
            let replacement = self.overriding_program(name);
            Some(replacement.unwrap_or_else(|| format!("/usr/bin/{name}")))
        } else {
            let mut paths = self.candidates(name).into_iter();
            paths.find(|path| self.is_executable(path))
        }
    }

    /// Finds an executable called `name` that comes before the system directories in `PATH`.
    pub(crate) fn overriding_program(&self, name: &str) -> Option<String> {
        self.candidates(name)
            .into_iter()
            .take_while(|path| system_name(path).is_none())
            .find(|path| self.is_executable(path))
    }

    /// Finds a readable file called `name` in `PATH`.
    pub(crate) fn find_script(&self, name: &str) -> Option<String> {
        let mut paths = self.candidates(name).into_iter();
        paths.find(|path| self.read(path).is_ok())
    }

    /// Returns `true` for a standard program's path, such as `/usr/bin/jq`.
    pub(crate) fn is_standard_path(&self, path: &str) -> bool {
        system_name(path).is_some_and(|name| self.is_standard_program(name))
    }

    /// Joins each directory in `PATH` with `name`. A name that's already a path isn't searched for.
    pub(super) fn candidates(&self, name: &str) -> Vec<String> {
        let search_path = self.variable("PATH").unwrap_or_default();
        search_path
            .split(':')
            .filter(|directory| !directory.is_empty() && !name.contains('/'))
            .map(|directory| format!("{}/{name}", directory.trim_end_matches('/')))
            .collect()
    }

    fn is_standard_program(&self, name: &str) -> bool {
        self.is_installed_on(self.machine, name)
            || (installed::is_unsupported(self.flavour(), name) && !self.is_built_in(name))
    }

    fn is_executable(&self, path: &str) -> bool {
        self.files()
            .find(&self.resolve(path), &self.user)
            .is_ok_and(|entry| !entry.is_directory() && entry.allows(&self.user, EXECUTE))
    }
}
