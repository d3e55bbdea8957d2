//! `rmdir`: removes empty directories.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        each_file::{FileOperation, report_missing_operand},
        options::{flag, parse},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Rmdir {
    with_parents: bool,
    verbose: bool,
}

impl FileOperation for Rmdir {
    const NAME: &'static str = "rmdir";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [flag('p', "parents"), flag('v', "verbose")];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.with_parents = options.has('p');
        self.verbose = options.has('v');
        if options.operands.is_empty() {
            return Err(report_missing_operand(Self::NAME, "operand", context));
        }
        Ok(options.operands)
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        if context.is_root(file) {
            return Err(format!(
                "failed to remove ‘{file}’: Device or resource busy"
            ));
        }
        let mut name = file.trim_end_matches('/');
        loop {
            if self.verbose {
                context.print_line(&format!("rmdir: removing directory, ‘{name}’"));
            }

            if name.rsplit('/').next() == Some(".") {
                return Err(format!("failed to remove ‘{name}’: Invalid argument"));
            }

            if name.rsplit('/').next() == Some("..") && context.check_path(name).is_ok() {
                return Err(format!("failed to remove ‘{name}’: Directory not empty"));
            }

            let path = context.resolve(name);
            let user = context.user.clone();
            let result = match context.find(name) {
                Ok(entry) if !entry.is_directory() => Err(FileError::NotADirectory),
                Ok(_) => context.files_mut().remove_as(&path, &user),
                Err(error) => Err(error),
            };
            if let Err(error) = result {
                let reason = if error == FileError::IsADirectory {
                    "Directory not empty"
                } else {
                    wording::linux_error(error)
                };
                return Err(format!("failed to remove ‘{name}’: {reason}"));
            }

            match name.rsplit_once('/') {
                Some((parent, _)) if self.with_parents && !parent.is_empty() => name = parent,
                _ => return Ok(()),
            }
        }
    }
}
