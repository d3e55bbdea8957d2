//! Searches `PATH` on Linux. Standard programs have no files, but they act as if they were in the
//! system directories.

use super::{context::ProgramContext, installed};
use crate::files::{EXECUTE, Entry};

const SYSTEM_DIRECTORIES: [&str; 4] = ["/bin", "/usr/bin", "/sbin", "/usr/sbin"];

pub(crate) fn is_system_directory(path: &str) -> bool {
    SYSTEM_DIRECTORIES.contains(&path.trim_end_matches('/'))
}

/// Returns `ls` for `/usr/bin/ls`, or `None` for a path that isn't in a system directory.
pub(super) fn system_name(path: &str) -> Option<&str> {
    let (directory, name) = path.rsplit_once('/')?;
    is_system_directory(directory).then_some(name)
}

/// The directories in a `PATH` value, without trailing slashes.
pub(crate) struct SearchPath(Vec<String>);

impl Default for SearchPath {
    /// Returns the directories that are searched when `PATH` is unset.
    fn default() -> Self {
        Self::new("/usr/bin")
    }
}

impl SearchPath {
    /// Parses a `PATH` value. An empty entry means the working directory.
    pub(crate) fn new(value: &str) -> Self {
        let directories = value.split(':').map(|directory| match directory {
            "" => ".",
            _ => directory.trim_end_matches('/'),
        });
        Self(directories.map(String::from).collect())
    }

    /// Replaces each directory's leading `~` with `home`. Bash does this, but `env` doesn't.
    pub(crate) fn expand_tildes(mut self, home: &str) -> Self {
        for directory in &mut self.0 {
            if directory == "~" || directory.starts_with("~/") {
                directory.replace_range(..1, home);
            }
        }
        self
    }

    /// Finds a program that `user` can execute. Standard programs are always found, even if no
    /// system directory is listed.
    pub(crate) fn find_program(
        &self,
        name: &str,
        user: &str,
        context: &ProgramContext,
    ) -> Option<String> {
        if name.contains('/') {
            let exists = context.is_standard_path(name) || context.is_executable(name, user);
            return exists.then(|| name.to_owned());
        }
        let is_standard = context.is_standard_program(name);
        let is_in_bin = |path: &str| matches!(path.strip_suffix(name), Some("/bin/" | "/usr/bin/"));
        self.candidates(name)
            .find(|path| (is_standard && is_in_bin(path)) || context.is_executable(path, user))
            .or_else(|| is_standard.then(|| format!("/usr/bin/{name}")))
    }

    /// Like [`Self::find_program`], but falls back to a file that isn't executable, so that running
    /// it fails with "Permission denied".
    pub(crate) fn find_command(
        &self,
        name: &str,
        user: &str,
        context: &ProgramContext,
    ) -> Option<String> {
        self.find_program(name, user, context).or_else(|| {
            self.candidates(name)
                .find(|path| context.regular_file(path, user).is_some())
        })
    }

    /// Finds a readable file called `name`.
    pub(crate) fn find_script(&self, name: &str, context: &ProgramContext) -> Option<String> {
        self.candidates(name)
            .find(|path| context.read(path).is_ok())
    }

    /// Joins each directory with `name`. A name that's already a path isn't searched for.
    fn candidates(&self, name: &str) -> impl Iterator<Item = String> {
        self.0
            .iter()
            .filter(|_| !name.contains('/'))
            .map(move |directory| format!("{directory}/{name}"))
    }
}

impl ProgramContext<'_> {
    /// Returns the path that `which` reports for a Linux command, or `None` if there's no such
    /// program.
    pub(crate) fn program_path(&self, name: &str) -> Option<String> {
        self.search_path().find_program(name, &self.user, self)
    }

    pub(crate) fn search_path(&self) -> SearchPath {
        self.variable("PATH")
            .map(|value| SearchPath::new(&value))
            .unwrap_or_default()
    }

    /// Returns `true` for a standard program's path, such as `/usr/bin/jq`.
    pub(crate) fn is_standard_path(&self, path: &str) -> bool {
        system_name(path).is_some_and(|name| self.is_standard_program(name))
    }

    fn is_standard_program(&self, name: &str) -> bool {
        self.is_installed_on(self.machine, name)
            || (installed::is_unsupported(self.flavour(), name)
                && !installed::is_bash_built_in(name))
    }

    pub(crate) fn is_executable(&self, path: &str, user: &str) -> bool {
        self.regular_file(path, user)
            .is_some_and(|entry| entry.allows(user, EXECUTE))
    }

    fn regular_file(&self, path: &str, user: &str) -> Option<&Entry> {
        let entry = self
            .files()
            .find(&self.resolve(&follow_bin_link(path)), user);
        entry.ok().filter(|entry| !entry.is_directory())
    }
}

/// Returns `/usr/bin/x` for `/bin/x`. On a real machine, `/bin` and `/sbin` are symbolic links.
pub(super) fn follow_bin_link(path: &str) -> String {
    if path.starts_with("/bin/") || path.starts_with("/sbin/") {
        format!("/usr{path}")
    } else {
        path.to_owned()
    }
}
