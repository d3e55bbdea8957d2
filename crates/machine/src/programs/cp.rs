//! `cp`: copies files and folders (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    files::{CopyError, Entry, FileError, Path},
    kernel::context::ProgramContext,
    support::{
        each_file::FileWork,
        options::{flag, parse, value},
        target::Target,
        wording,
    },
};

/// Options that only the real one has.
const OTHERS: &str = "bdHlLPsSTuxZ attributes-only backup context dereference link no-dereference no-preserve \
                      no-target-directory one-file-system parents reflink remove-destination sparse \
                      strip-trailing-slashes suffix symbolic-link update";

/// `cp`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cp {
    target: Target,
    recursive: bool,
    preserves: bool,
    force: bool,
    verbose: bool,
}

impl FileWork for Cp {
    const NAME: &'static str = "cp";
    const REFUSAL: &'static str = "not-copied";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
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
        let options = parse(Self::NAME, arguments, &known, OTHERS, context)?;
        self.recursive = ['r', 'R', 'a'].iter().any(|letter| options.has(*letter));
        self.preserves = options.has('p') || options.has('a');
        (self.force, self.verbose) = (options.has('f'), options.has('v'));
        self.target.start(Self::NAME, options, context)
    }

    fn question(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        self.target.question(Self::NAME, file, context)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let to = self.target.of(file);
        let (from_path, to_path) = (context.resolve(file), context.resolve(&to));
        let files = context.files();
        if files.enter(&from_path, "root").is_err() {
            return self.copy(file, &from_path, &to, &to_path, context);
        }
        if !self.recursive {
            return Err(format!("omitting directory ‘{file}’"));
        }
        if to_path.parts().starts_with(from_path.parts()) {
            return Err(format!(
                "cannot copy a directory, ‘{file}’, into itself, ‘{to}’"
            ));
        }
        let mut complaints = Vec::new();
        for path in [from_path.clone()]
            .into_iter()
            .chain(files.below(&from_path))
        {
            let rest = &path.parts()[from_path.parts().len()..];
            let into = rest
                .iter()
                .fold(to_path.clone(), |folder, name| folder.join(name));
            let inner = |written: &str| {
                [
                    &[written.trim_end_matches('/')],
                    &*rest.iter().map(String::as_str).collect::<Vec<_>>(),
                ]
                .concat()
                .join("/")
            };
            let (shown, to_shown) = (inner(file), inner(&to));
            let copied = match context
                .files()
                .find(&path, &context.user)
                .is_ok_and(Entry::is_folder)
            {
                true => self.create_folder(&shown, &path, &to_shown, &into, context),
                false => self.copy(&shown, &path, &to_shown, &into, context),
            };
            complaints.extend(copied.err());
        }
        if complaints.is_empty() {
            Ok(())
        } else {
            Err(complaints.join("\ncp: "))
        }
    }
}

impl Cp {
    fn create_folder(
        &self,
        from: &str,
        from_path: &Path,
        to: &str,
        path: &Path,
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let (user, now) = (context.user.clone(), context.now());
        let mode = context
            .files()
            .find(from_path, "root")
            .map_or(0o755, |entry| entry.mode);
        match context.files().find(path, &user).map(Entry::is_folder) {
            Ok(true) => return Ok(()),
            Ok(false) => {
                return Err(format!(
                    "cannot overwrite non-directory ‘{to}’ with directory ‘{from}’"
                ));
            }
            Err(_) => {}
        }
        let created = context.files_mut().create_folder(path, mode, &user, now);
        created.map_err(|error| {
            format!("cannot create directory ‘{to}’: {}", wording::linux(error))
        })?;
        self.finish(from, from_path, to, path, context);
        Ok(())
    }

    /// Copies a file.
    fn copy(
        &self,
        from: &str,
        from_path: &Path,
        to: &str,
        to_path: &Path,
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let (user, now) = (context.user.clone(), context.now());
        let exists = context.files().find(to_path, &user).is_ok();
        if from_path == to_path && exists {
            return Err(format!("‘{from}’ and ‘{to}’ are the same file"));
        }
        if exists && self.target.keeps {
            return Ok(());
        }
        if !exists && to.ends_with('/') && context.files().find(from_path, &user).is_ok() {
            return Err(format!(
                "cannot create regular file ‘{to}’: Not a directory"
            ));
        }
        let files = context.files_mut();
        let mut copied = files.copy(from_path, to_path, &user, now);
        if self.force
            && matches!(copied, Err(CopyError::Target(_, FileError::Denied)))
            && files.remove_as(to_path, &user).is_ok()
        {
            copied = files.copy(from_path, to_path, &user, now);
        }
        copied.map_err(|error| match error {
            CopyError::Source(FileError::Denied) => {
                format!("cannot open ‘{from}’ for reading: Permission denied")
            }
            CopyError::Source(error) => format!("cannot stat ‘{from}’: {}", wording::linux(error)),
            CopyError::Target(_, FileError::Full) => {
                format!("error writing ‘{to}’: No space left on device")
            }
            CopyError::Target(_, error) => format!(
                "cannot create regular file ‘{to}’: {}",
                wording::linux(error)
            ),
        })?;
        self.finish(from, from_path, to, to_path, context);
        Ok(())
    }

    /// Gives a copy what it keeps of its source, and says what was done.
    fn finish(
        &self,
        from: &str,
        from_path: &Path,
        to: &str,
        to_path: &Path,
        context: &mut ProgramContext,
    ) {
        let source = context.files().find(from_path, "root").cloned();
        let is_root = context.user == "root";
        if self.preserves
            && let (Ok(source), Some(copy)) = (source, context.files_mut().entry_mut(to_path))
        {
            (copy.mode, copy.modified) = (source.mode, source.modified);
            if is_root {
                copy.owner = source.owner;
            }
        }
        if self.verbose {
            context.line(&format!("‘{from}’ -> ‘{to}’"));
        }
    }
}
