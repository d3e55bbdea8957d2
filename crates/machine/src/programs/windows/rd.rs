//! `rd` and `rmdir` of cmd: remove folders.

use serde::{Deserialize, Serialize};

use super::Arguments;
use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{each_file::FileWork, wording},
};

/// `rd`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rd {
    /// It removes what is in a folder, too.
    is_deep: bool,
    is_quiet: bool,
}

impl FileWork for Rd {
    const NAME: &'static str = "rd";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read("rd", arguments, &["/s", "/q"], &[], context)?;
        (self.is_deep, self.is_quiet) = (arguments.has("/s"), arguments.has("/q"));
        if arguments.operands.is_empty() {
            context.error_line(wording::SYNTAX);
            return Err(1);
        }
        Ok(arguments.operands)
    }

    fn question(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let exists = context
            .files()
            .enter(&context.resolve(file), &context.user)
            .is_ok();
        (exists && self.is_deep && !self.is_quiet).then(|| format!("{file}, Are you sure (Y/N)? "))
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let (path, user) = (context.resolve(file), context.user.clone());
        let words = match context.files().enter(&path, &user) {
            Ok(()) if context.folder.parts().starts_with(path.parts()) => {
                "The process cannot access the file because it is being used by another process."
            }
            Ok(()) => {
                let inside = if self.is_deep {
                    context.files().below(&path)
                } else {
                    Vec::new()
                };
                let files = context.files_mut();
                // What is below comes first.
                let removed = inside
                    .iter()
                    .rev()
                    .chain([&path])
                    .try_for_each(|path| files.remove_as(path, &user));
                match removed {
                    Ok(()) => return Ok(()),
                    Err(FileError::IsAFolder) => "The directory is not empty.",
                    Err(error) => wording::windows(error),
                }
            }
            Err(FileError::NotAFolder) => "The directory name is invalid.",
            Err(error) => wording::windows(error),
        };
        context.error_line(words);
        context.refuse(Self::NAME, Self::REFUSAL);
        Err(String::new())
    }
}
