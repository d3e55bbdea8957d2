//! `mv`: moves files and folders, or gives them another name (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        each_file::FileWork,
        options::{flag, parse, value},
        permissions,
        target::Target,
        wording,
    },
};

/// `mv`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Mv {
    target: Target,
    force: bool,
    verbose: bool,
}

impl FileWork for Mv {
    const NAME: &'static str = "mv";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('f', "force"),
            flag('i', "interactive"),
            flag('n', "no-clobber"),
            flag('v', "verbose"),
            value('t', "target-directory"),
        ];
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "bSTuZ backup context no-target-directory strip-trailing-slashes suffix update",
            context,
        )?;
        (self.force, self.verbose) = (options.has('f'), options.has('v'));
        self.target.start(Self::NAME, options, context)
    }

    fn question(
        &self,
        file: &str,
        is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        if let Some(question) = self.target.question(Self::NAME, file, context) {
            return Some(question);
        }
        let to = self.target.of(file);
        let entry = context
            .files()
            .find(&context.resolve(&to), &context.user)
            .ok()?;
        let is_protected = !entry.allows(&context.user, 2) && is_at_terminal && !self.force;
        let mode = entry.mode;
        is_protected.then(|| {
            format!(
                "mv: try to overwrite ‘{to}’, overriding mode {mode:04o} ({})? ",
                permissions::shown(mode)
            )
        })
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let to = self.target.of(file);
        let (from_path, to_path) = (context.resolve(file), context.resolve(&to));
        let user = context.user.clone();
        let files = context.files();
        let from = files
            .find(&from_path, &user)
            .map_err(|error| format!("cannot stat ‘{file}’: {}", wording::linux(error)))?;
        let (is_folder, is_to_folder) = (from.is_folder(), files.enter(&to_path, "root").is_ok());
        match files.find(&to_path, &user).is_ok() {
            _ if from_path == to_path => {
                return Err(format!("‘{file}’ and ‘{to}’ are the same file"));
            }
            true if self.target.keeps => return Ok(()),
            true if is_folder && !is_to_folder => {
                return Err(format!(
                    "cannot overwrite non-directory ‘{to}’ with directory ‘{file}’"
                ));
            }
            true if is_to_folder && !is_folder => {
                return Err(format!(
                    "cannot overwrite directory ‘{to}’ with non-directory"
                ));
            }
            _ if to_path.parts().starts_with(from_path.parts()) => {
                return Err(format!(
                    "cannot move ‘{file}’ to a subdirectory of itself, ‘{to}’"
                ));
            }
            false if to.ends_with('/') && !is_folder => {
                return Err(format!("cannot move ‘{file}’ to ‘{to}’: Not a directory"));
            }
            _ => {}
        }
        context
            .files_mut()
            .rename(&from_path, &to_path, &user)
            .map_err(|error| {
                let words = if error == FileError::IsAFolder {
                    "Directory not empty"
                } else {
                    wording::linux(error)
                };
                format!("cannot move ‘{file}’ to ‘{to}’: {words}")
            })?;
        if self.verbose {
            context.line(&format!("‘{file}’ -> ‘{to}’"));
        }
        Ok(())
    }
}
