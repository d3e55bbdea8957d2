//! `mv`: moves or renames files and directories (`docs/reference/host.md` §5).

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        each_file::FileOperation,
        options::{flag, parse, value},
        permissions,
        target::Target,
        wording,
    },
};

const WRITE_PERMISSION: u16 = 0o2;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Mv {
    target: Target,
    force: bool,
    verbose: bool,
}

impl FileOperation for Mv {
    const NAME: &'static str = "mv";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('f', "force"),
            flag('i', "interactive"),
            flag('n', "no-clobber"),
            flag('v', "verbose"),
            value('t', "target-directory"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.force = options.has('f');
        self.verbose = options.has('v');
        self.target.start(Self::NAME, options, context)
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        if let Some(question) = self.target.overwrite_prompt(Self::NAME, file, context) {
            return Some(question);
        }

        let to = self.target.path_for(file);
        let entry = context
            .files()
            .find(&context.resolve(&to), &context.user)
            .ok()?;
        let is_protected =
            !entry.allows(&context.user, WRITE_PERMISSION) && is_at_terminal && !self.force;
        let mode = entry.mode;
        is_protected.then(|| {
            format!(
                "mv: try to overwrite ‘{to}’, overriding mode {mode:04o} ({})? ",
                permissions::format_mode(mode)
            )
        })
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let to = self.target.path_for(file);
        let from_path = context.resolve(file);
        let to_path = context.resolve(&to);
        let user = context.user.clone();
        let files = context.files();
        let from = files
            .find(&from_path, &user)
            .map_err(|error| format!("cannot stat ‘{file}’: {}", wording::linux_error(error)))?;
        let source_is_directory = from.is_directory();
        let target_is_directory = files.check_can_enter(&to_path, "root").is_ok();
        let target_exists = files.find(&to_path, &user).is_ok();

        if from_path == to_path {
            return Err(format!("‘{file}’ and ‘{to}’ are the same file"));
        }
        if target_exists {
            if self.target.no_clobber {
                return Ok(());
            }
            if source_is_directory && !target_is_directory {
                return Err(format!(
                    "cannot overwrite non-directory ‘{to}’ with directory ‘{file}’"
                ));
            }
            if target_is_directory && !source_is_directory {
                return Err(format!(
                    "cannot overwrite directory ‘{to}’ with non-directory"
                ));
            }
        }
        if to_path.components().starts_with(from_path.components()) {
            return Err(format!(
                "cannot move ‘{file}’ to a subdirectory of itself, ‘{to}’"
            ));
        }
        if !target_exists && to.ends_with('/') && !source_is_directory {
            return Err(format!("cannot move ‘{file}’ to ‘{to}’: Not a directory"));
        }

        context
            .files_mut()
            .rename(&from_path, &to_path, &user)
            .map_err(|error| {
                let reason = if error == FileError::IsADirectory {
                    "Directory not empty"
                } else {
                    wording::linux_error(error)
                };
                format!("cannot move ‘{file}’ to ‘{to}’: {reason}")
            })?;
        context.report_replaced_file(&from_path);
        context.report_replaced_file(&to_path);
        if context
            .directory
            .components()
            .starts_with(from_path.components())
        {
            context.console.notice(
                "You moved the working directory. A real shell would follow it, but in this lab, \
                 you need to cd to the new path.",
            );
        }
        if self.verbose {
            context.print_line(&format!("‘{file}’ -> ‘{to}’"));
        }
        Ok(())
    }
}
