//! The cmd built-in `rd` (or `rmdir`), which removes directories.

use serde::{Deserialize, Serialize};

use super::Arguments;
use crate::{
    files::{FileError, Path},
    kernel::context::ProgramContext,
    support::{each_file::FileOperation, wording},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Rd {
    #[serde(rename = "is_deep")]
    is_recursive: bool,
    /// Whether to skip the confirmation before a recursive removal (`/q`).
    is_quiet: bool,
}

impl FileOperation for Rd {
    const NAME: &'static str = "rd";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::parse("rd", arguments, &["/s", "/q"], &[], context)?;
        self.is_recursive = arguments.has("/s");
        self.is_quiet = arguments.has("/q");
        if arguments.operands.is_empty() {
            context.print_error_line(wording::INCORRECT_SYNTAX);
            return Err(1);
        }
        Ok(arguments.operands)
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let exists = context
            .files()
            .check_can_enter(&context.resolve(file), &context.user)
            .is_ok();
        (exists && self.is_recursive && !self.is_quiet)
            .then(|| format!("{file}, Are you sure (Y/N)? "))
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let Err(message) = self.remove(&context.resolve(file), context) else {
            return Ok(());
        };
        context.print_error_line(message);
        context.reject(Self::NAME, Self::REJECTION_REASON);
        Err(String::new())
    }
}

impl Rd {
    fn remove(&self, path: &Path, context: &mut ProgramContext) -> Result<(), &'static str> {
        let user = context.user.clone();
        context
            .files()
            .check_can_enter(path, &user)
            .map_err(|error| match error {
                FileError::NotADirectory => "The directory name is invalid.",
                _ => wording::windows_error(error),
            })?;
        if context
            .directory
            .components()
            .starts_with(path.components())
        {
            return Err(
                "The process cannot access the file because it is being used by another process.",
            );
        }

        let descendants = if self.is_recursive {
            context.files().descendants(path)
        } else {
            Vec::new()
        };
        // Iterate in reverse so that each directory is empty by the time it's removed.
        for path in descendants.iter().rev().chain([path]) {
            context
                .files_mut()
                .remove_as(path, &user)
                .map_err(|error| match error {
                    FileError::IsADirectory => "The directory is not empty.",
                    _ => wording::windows_error(error),
                })?;
        }
        Ok(())
    }
}
