//! `rm`: removes files, and folders with everything in them (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    files::{Entry, FileError},
    kernel::context::ProgramContext,
    support::{
        each_file::{FileWork, missing_operand},
        options::{flag, parse},
        wording,
    },
};

/// `rm`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rm {
    recursive: bool,
    force: bool,
    asks: bool,
    verbose: bool,
    empty_folders: bool,
    /// What could not be removed. The folders above it stay, and nothing more is said about them.
    kept: Vec<String>,
}

impl FileWork for Rm {
    const NAME: &'static str = "rm";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('r', "recursive"),
            flag('R', ""),
            flag('f', "force"),
            flag('i', "interactive"),
            flag('v', "verbose"),
            flag('d', "dir"),
        ];
        let options = parse(Self::NAME, arguments, &known, "I", context)?;
        self.recursive = options.has('r') || options.has('R');
        // The last one of the two counts.
        let last = options
            .given
            .iter()
            .rfind(|(letter, _)| "fi".contains(*letter))
            .map(|(letter, _)| *letter);
        (self.force, self.asks) = (last == Some('f'), last == Some('i'));
        (self.verbose, self.empty_folders) = (options.has('v'), options.has('d'));
        if options.operands.is_empty() && !options.has('f') {
            return Err(missing_operand(Self::NAME, "operand", context));
        }
        Ok(options
            .operands
            .iter()
            .flat_map(|file| self.with_contents(file, context))
            .collect())
    }

    fn question(
        &self,
        file: &str,
        is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let entry = context
            .files()
            .find(&context.resolve(file), &context.user)
            .ok()?;
        let is_protected = !entry.allows(&context.user, 2) && is_at_terminal;
        let is_left = entry.is_folder() && !self.recursive && !self.empty_folders;
        let protected = if is_protected { "write-protected " } else { "" };
        let asks = (self.asks || is_protected) && !self.force && !is_left;
        asks.then(|| format!("rm: remove {protected}{} ‘{file}’? ", kind(entry)))
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let (path, user) = (context.resolve(file), context.user.clone());
        if self
            .kept
            .iter()
            .any(|kept| kept.starts_with(&format!("{file}/")))
        {
            return Err(String::new());
        }
        if matches!(
            file.trim_end_matches('/').rsplit('/').next(),
            Some("." | "..")
        ) {
            return Err(format!(
                "refusing to remove ‘.’ or ‘..’ directory: skipping ‘{file}’"
            ));
        }
        if path.parts().is_empty() {
            return Err(
                "it is dangerous to operate recursively on ‘/’\nrm: use --no-preserve-root to override this failsafe"
                    .to_owned(),
            );
        }
        let entry = context.files().find(&path, &user).cloned();
        let is_folder = entry.as_ref().is_ok_and(Entry::is_folder);
        let removed = match entry {
            Ok(_) if is_folder && !self.recursive && !self.empty_folders => {
                Err(FileError::IsAFolder)
            }
            Ok(_) => context.files_mut().remove_as(&path, &user),
            Err(error) => Err(error),
        };
        let words = match removed {
            Ok(()) if self.verbose && is_folder => {
                context.line(&format!("removed directory: ‘{file}’"));
                return Ok(());
            }
            Ok(()) if self.verbose => {
                context.line(&format!("removed ‘{file}’"));
                return Ok(());
            }
            Ok(()) => return Ok(()),
            Err(FileError::Missing | FileError::NotAFolder) if self.force => return Ok(()),
            Err(FileError::IsAFolder) if self.recursive || self.empty_folders => {
                "Directory not empty"
            }
            Err(error) => wording::linux(error),
        };
        self.kept.push(file.into());
        Err(format!("cannot remove ‘{file}’: {words}"))
    }
}

impl Rm {
    /// Returns a file, or a folder behind everything in it, as they are written.
    fn with_contents(&self, file: &str, context: &ProgramContext) -> Vec<String> {
        let path = context.resolve(file);
        let name = file.trim_end_matches('/');
        let is_special =
            path.parts().is_empty() || matches!(name.rsplit('/').next(), Some("." | ".."));
        let inside = if self.recursive && !is_special {
            context.files().below(&path)
        } else {
            Vec::new()
        };
        let written = inside
            .iter()
            .rev()
            .map(|inner| format!("{name}/{}", inner.parts()[path.parts().len()..].join("/")));
        written.chain([file.to_owned()]).collect()
    }
}

/// Returns what kind of file an entry is, in the words of a question.
fn kind(entry: &Entry) -> &'static str {
    match entry {
        entry if entry.is_folder() => "directory",
        entry if entry.size() == 0 => "regular empty file",
        _ => "regular file",
    }
}
