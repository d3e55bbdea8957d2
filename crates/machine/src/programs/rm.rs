//! `rm`: removes files and directories (`docs/reference/host.md` §5).

use serde::{Deserialize, Serialize};

use crate::{
    files::{Entry, FileError},
    kernel::context::ProgramContext,
    support::{
        each_file::{FileOperation, report_missing_operand, with_descendants},
        options::{flag, parse},
        wording,
    },
};

const WRITE_PERMISSION: u16 = 0o2;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Rm {
    recursive: bool,
    force: bool,
    #[serde(rename = "asks")]
    interactive: bool,
    verbose: bool,
    /// Whether `-d` was given, which allows removing empty directories without `-r`.
    #[serde(rename = "empty_folders")]
    empty_directories: bool,
    /// The paths that couldn't be removed. `rm` skips their parent directories without an error.
    #[serde(rename = "kept")]
    failed: Vec<String>,
}

impl FileOperation for Rm {
    const NAME: &'static str = "rm";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('r', "recursive"),
            flag('R', ""),
            flag('f', "force"),
            flag('i', "interactive"),
            flag('v', "verbose"),
            flag('d', "dir"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.recursive = options.has('r') || options.has('R');
        self.verbose = options.has('v');
        self.empty_directories = options.has('d');

        // If both `-f` and `-i` are given, the last one wins.
        let last = options
            .occurrences
            .iter()
            .rfind(|(letter, _)| "fi".contains(*letter))
            .map(|(letter, _)| *letter);
        self.force = last == Some('f');
        self.interactive = last == Some('i');

        if options.operands.is_empty() && !options.has('f') {
            return Err(report_missing_operand(Self::NAME, "operand", context));
        }
        Ok(options
            .operands
            .iter()
            .flat_map(|file| self.expand_operand(file, context))
            .collect())
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let entry = context.find(file).ok()?;
        if self.force || (entry.is_directory() && !self.removes_directories()) {
            return None;
        }

        let is_protected = !entry.allows(&context.user, WRITE_PERMISSION) && is_at_terminal;
        let protected = if is_protected { "write-protected " } else { "" };
        (self.interactive || is_protected)
            .then(|| format!("rm: remove {protected}{} ‘{file}’? ", file_type(entry)))
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let path = context.resolve(file);
        let user = context.user.clone();
        let prefix = format!("{file}/");
        if self.failed.iter().any(|failed| failed.starts_with(&prefix)) {
            return Err(String::new());
        }
        if is_dot_or_dot_dot(file) {
            return Err(format!(
                "refusing to remove ‘.’ or ‘..’ directory: skipping ‘{file}’"
            ));
        }
        if context.is_root(file) {
            return Err("it is dangerous to operate recursively on ‘/’\n\
                        rm: use --no-preserve-root to override this failsafe"
                .to_owned());
        }

        let entry = context.find(file).cloned();
        let is_directory = entry.as_ref().is_ok_and(Entry::is_directory);
        let result = match entry {
            Ok(_) if is_directory && !self.removes_directories() => Err(FileError::IsADirectory),
            Ok(_) => context
                .files_mut()
                .remove_as(&path, &user)
                .inspect(|()| context.report_replaced_file(&path)),
            Err(error) => Err(error),
        };
        if let Err(error) = result {
            let reason = match error {
                FileError::Missing | FileError::NotADirectory if self.force => return Ok(()),
                FileError::IsADirectory if self.removes_directories() => "Directory not empty",
                _ => wording::linux_error(error),
            };
            self.failed.push(file.into());
            return Err(format!("cannot remove ‘{file}’: {reason}"));
        }

        if self.verbose && is_directory {
            context.print_line(&format!("removed directory: ‘{file}’"));
        } else if self.verbose {
            context.print_line(&format!("removed ‘{file}’"));
        }
        Ok(())
    }
}

impl Rm {
    fn removes_directories(&self) -> bool {
        self.recursive || self.empty_directories
    }

    /// Returns the paths to remove for one operand. With `-r`, a directory's contents come before
    /// the directory itself, so that it's empty by the time it's removed.
    fn expand_operand(&self, file: &str, context: &ProgramContext) -> Vec<String> {
        if !self.recursive || context.is_root(file) || is_dot_or_dot_dot(file) {
            return vec![file.to_owned()];
        }

        let mut paths = with_descendants(vec![file.to_owned()], context);
        paths.reverse();
        paths
    }
}

fn is_dot_or_dot_dot(path: &str) -> bool {
    matches!(
        path.trim_end_matches('/').rsplit('/').next(),
        Some("." | "..")
    )
}

fn file_type(entry: &Entry) -> &'static str {
    if entry.is_directory() {
        "directory"
    } else if entry.size() == 0 {
        "regular empty file"
    } else {
        "regular file"
    }
}
