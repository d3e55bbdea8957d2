//! `rmdir`: removes empty folders.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        each_file::{FileWork, missing_operand},
        options::{flag, parse},
        wording,
    },
};

/// `rmdir`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Rmdir {
    with_parents: bool,
    verbose: bool,
}

impl FileWork for Rmdir {
    const NAME: &'static str = "rmdir";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let options = parse(
            Self::NAME,
            arguments,
            &[flag('p', "parents"), flag('v', "verbose")],
            "",
            context,
        )?;
        (self.with_parents, self.verbose) = (options.has('p'), options.has('v'));
        if options.operands.is_empty() {
            return Err(missing_operand(Self::NAME, "operand", context));
        }
        Ok(options.operands)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let mut written = file.trim_end_matches('/');
        loop {
            if self.verbose {
                context.line(&format!("rmdir: removing directory, ‘{written}’"));
            }
            let (path, user) = (context.resolve(written), context.user.clone());
            let files = context.files_mut();
            let removed = match files.find(&path, &user) {
                Ok(entry) if !entry.is_folder() => Err(FileError::NotAFolder),
                Ok(_) => files.remove_as(&path, &user),
                Err(error) => Err(error),
            };
            removed.map_err(|error| {
                let words = if error == FileError::IsAFolder {
                    "Directory not empty"
                } else {
                    wording::linux(error)
                };
                format!("failed to remove ‘{written}’: {words}")
            })?;
            match written
                .rsplit_once('/')
                .filter(|(above, _)| self.with_parents && !above.is_empty())
            {
                Some((above, _)) => written = above,
                None => return Ok(()),
            }
        }
    }
}
