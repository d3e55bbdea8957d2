//! `cp`: copies files and directories (`docs/reference/host.md` §5).

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    files::{CopyError, Entry, FileError, Path},
    kernel::context::ProgramContext,
    support::{
        each_file::FileOperation,
        options::{flag, parse, value},
        target::Target,
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cp {
    target: Target,
    recursive: bool,
    /// Whether to preserve each file's mode and modification time (`-p`). When root runs the
    /// command, the owner is preserved too.
    preserves: bool,
    force: bool,
    verbose: bool,
}

/// The source or destination of one copy.
struct Location {
    /// The path as it appears in messages.
    name: String,
    path: Path,
}

impl Location {
    fn resolve(name: String, context: &ProgramContext) -> Self {
        let path = context.resolve(&name);
        Self { name, path }
    }

    fn join(&self, components: &[String]) -> Self {
        let mut name = self.name.trim_end_matches('/').to_owned();
        let mut path = self.path.clone();
        for component in components {
            name.push('/');
            name.push_str(component);
            path = path.join(component);
        }
        Self { name, path }
    }
}

impl FileOperation for Cp {
    const NAME: &'static str = "cp";
    const REJECTION_REASON: Reason = Reason::NotCopied;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('r', "recursive"),
            flag('R', ""),
            flag('a', "archive"),
            flag('p', "preserve"),
            flag('f', "force"),
            flag('i', "interactive"),
            flag('n', "no-clobber"),
            flag('v', "verbose"),
            value('t', "target-directory"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.recursive = ['r', 'R', 'a'].iter().any(|letter| options.has(*letter));
        self.preserves = options.has('p') || options.has('a');
        self.force = options.has('f');
        self.verbose = options.has('v');
        self.target.start(Self::NAME, options, context)
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        self.target.overwrite_prompt(Self::NAME, file, context)
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let from = Location::resolve(file.to_owned(), context);
        let to = Location::resolve(self.target.path_for(file), context);
        let is_directory = context.files().check_can_enter(&from.path, "root").is_ok();
        if !is_directory {
            return self.copy_file(&from, &to, context);
        }
        if !self.recursive {
            return Err(format!("omitting directory ‘{file}’"));
        }
        if to.path.components().starts_with(from.path.components()) {
            return Err(format!(
                "cannot copy a directory, ‘{file}’, into itself, ‘{}’",
                to.name
            ));
        }
        self.copy_tree(&from, &to, context)
    }
}

impl Cp {
    /// Copies a directory recursively. Keeps going if an entry fails to copy, and returns all the
    /// error messages in one string.
    fn copy_tree(
        &self,
        from: &Location,
        to: &Location,
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let descendants = context.files().descendants(&from.path);
        let mut errors = Vec::new();
        for path in std::iter::once(from.path.clone()).chain(descendants) {
            let relative = &path.components()[from.path.components().len()..];
            let source = from.join(relative);
            let destination = to.join(relative);
            let entry = context.files().find(&path, &context.user);
            let result = if entry.is_ok_and(Entry::is_directory) {
                self.create_directory(&source, &destination, context)
            } else {
                self.copy_file(&source, &destination, context)
            };
            errors.extend(result.err());
        }

        if errors.is_empty() {
            Ok(())
        } else {
            Err(errors.join("\ncp: "))
        }
    }

    /// Creates the directory `to` with the same mode as `from`. Does nothing if `to` is already a
    /// directory.
    fn create_directory(
        &self,
        from: &Location,
        to: &Location,
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let user = context.user.clone();
        let now = context.now();
        let mode = context
            .files()
            .find(&from.path, "root")
            .map_or(0o755, |entry| entry.mode);
        if let Ok(existing) = context.files().find(&to.path, &user) {
            if existing.is_directory() {
                return Ok(());
            }
            return Err(format!(
                "cannot overwrite non-directory ‘{}’ with directory ‘{}’",
                to.name, from.name
            ));
        }

        context
            .files_mut()
            .create_directory(&to.path, mode, &user, now)
            .map_err(|error| {
                format!(
                    "cannot create directory ‘{}’: {}",
                    to.name,
                    wording::linux_error(error)
                )
            })?;
        self.finish_copy(from, to, context);
        Ok(())
    }

    fn copy_file(
        &self,
        from: &Location,
        to: &Location,
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let user = context.user.clone();
        let now = context.now();
        let exists = context.files().find(&to.path, &user).is_ok();
        if from.path == to.path && exists {
            return Err(format!(
                "‘{}’ and ‘{}’ are the same file",
                from.name, to.name
            ));
        }
        if exists && self.target.no_clobber {
            return Ok(());
        }
        if !exists && to.name.ends_with('/') && context.files().find(&from.path, &user).is_ok() {
            return Err(format!(
                "cannot create regular file ‘{}’: Not a directory",
                to.name
            ));
        }

        if context.device(&from.name).is_some() || context.device(&to.name).is_some() {
            copy_contents(from, to, context)
                .map_err(|error| copy_error_message(error, &from.name, &to.name))?;
            self.finish_copy(from, to, context);
            return Ok(());
        }

        let files = context.files_mut();
        let mut result = files.copy(&from.path, &to.path, &user, now);
        // With `-f`, a destination that isn't writable is removed and the copy is retried.
        if self.force
            && matches!(result, Err(CopyError::Target(_, FileError::Denied)))
            && files.remove_as(&to.path, &user).is_ok()
        {
            result = files.copy(&from.path, &to.path, &user, now);
        }
        result.map_err(|error| copy_error_message(error, &from.name, &to.name))?;

        self.finish_copy(from, to, context);
        Ok(())
    }

    /// Preserves attributes (`-p`) and reports the copy (`-v`), if those options are set.
    fn finish_copy(&self, from: &Location, to: &Location, context: &mut ProgramContext) {
        let source = context.files().find(&from.path, "root").cloned();
        let is_root = context.user == "root";
        if self.preserves
            && let (Ok(source), Some(copy)) = (source, context.files_mut().entry_mut(&to.path))
        {
            copy.mode = source.mode;
            copy.modified = source.modified;
            if is_root {
                copy.owner = source.owner;
            }
        }
        if self.verbose {
            context.print_line(&format!("‘{}’ -> ‘{}’", from.name, to.name));
        }
    }
}

/// Copies to or from a device or pipe, which has no entry in the file system.
fn copy_contents(
    from: &Location,
    to: &Location,
    context: &mut ProgramContext,
) -> Result<(), CopyError> {
    let bytes = context.consume(&from.name).map_err(CopyError::Source)?;
    context
        .replace(&to.name, bytes)
        .map_err(|error| CopyError::Target(to.path.clone(), error))
}

fn copy_error_message(error: CopyError, from: &str, to: &str) -> String {
    match error {
        CopyError::Source(FileError::Denied) => {
            format!("cannot open ‘{from}’ for reading: Permission denied")
        }
        CopyError::Source(error) => {
            format!("cannot stat ‘{from}’: {}", wording::linux_error(error))
        }
        CopyError::Target(_, FileError::Full) => {
            format!("error writing ‘{to}’: No space left on device")
        }
        CopyError::Target(_, error) => format!(
            "cannot create regular file ‘{to}’: {}",
            wording::linux_error(error)
        ),
    }
}
