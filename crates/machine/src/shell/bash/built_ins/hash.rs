//! The shell's `PATH` search, the table that remembers its results, and the `hash` built-in.

use super::Invocation;
use crate::{
    kernel::{context::ProgramContext, search_path::SearchPath},
    shell::{Shell, bash::Halt},
};

const USAGE: &str = "hash [-lr] [-p pathname] [-dt] [name ...]";

impl Invocation<'_> {
    fn has_own_path(&self) -> bool {
        self.uses_default_path || self.variable("PATH").is_some()
    }
}

impl Shell {
    /// Returns the directories to search. The shell uses `PATH` even if it isn't exported.
    pub(super) fn search_path(
        &self,
        invocation: &Invocation,
        context: &ProgramContext,
    ) -> SearchPath {
        let home = self.variable("HOME", context).unwrap_or_default();
        self.variable_for(invocation, "PATH", context)
            .filter(|_| !invocation.uses_default_path)
            .map(|value| SearchPath::new(&value).expand_tildes(&home))
            .unwrap_or_default()
    }

    /// Returns the remembered path of the program `name`, even if that file no longer exists.
    pub(super) fn hashed_path(
        &self,
        name: &str,
        invocation: &Invocation,
        context: &ProgramContext,
    ) -> Option<String> {
        let path = self
            .bash
            .hashed
            .get(name)
            .filter(|_| !invocation.has_own_path())?;

        // Bash checks again wherever the result depends on the working directory.
        let local = format!("./{name}");
        if path.starts_with('/') {
            let found =
                self.search_path(invocation, context)
                    .find_program(name, &context.user, context);
            Some(
                found
                    .filter(|found| *found == local)
                    .unwrap_or_else(|| path.clone()),
            )
        } else if context.is_executable(path, &context.user) {
            Some(format!("./{}", path.trim_start_matches("./")))
        } else {
            (*path != local).then(|| path.clone())
        }
    }

    /// Finds the file that a command refers to, and remembers it for next time.
    pub(in crate::shell::bash) fn locate_and_hash(
        &mut self,
        invocation: &Invocation,
        context: &ProgramContext,
    ) -> Option<String> {
        let name = invocation.name;
        if let Some(path) = self.hashed_path(name, invocation, context) {
            return Some(path);
        }
        let path =
            self.search_path(invocation, context)
                .find_command(name, &context.user, context)?;
        if !name.contains('/') && !invocation.has_own_path() {
            self.bash.hashed.insert(name.to_owned(), path.clone());
        }
        Some(path)
    }

    pub(super) fn run_hash(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let flags = match self.parse_flags(invocation.arguments, "dlp:rt", USAGE, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };
        if let Some(letter) = flags.any_of("dlpt") {
            return Err(Halt::Unsupported(format!("hash -{letter}")));
        }
        if flags.has('r') {
            self.bash.hashed.clear();
        } else if flags.operands.is_empty() {
            return Err(Halt::Unsupported("listing commands with hash".to_owned()));
        }

        let search_path = self.search_path(invocation, context);
        let mut status = 0;
        for name in flags.operands {
            if name.contains('/') || self.runs_in_shell(name) {
                continue;
            }
            self.bash.hashed.remove(name);
            match search_path.find_program(name, &context.user, context) {
                Some(_) if invocation.has_own_path() => {}
                Some(path) => {
                    self.bash.hashed.insert(name.clone(), path);
                }
                None => {
                    self.print_error(&format!("hash: {name}: not found"), context);
                    status = 1;
                }
            }
        }
        Ok(status)
    }
}
