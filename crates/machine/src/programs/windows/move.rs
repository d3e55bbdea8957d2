//! The cmd built-in `move`, which moves or renames files and directories.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use super::{Arguments, target::Target};
use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::FileOperation,
        wording::{self, FILE_NOT_FOUND, INCORRECT_SYNTAX},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Move {
    target: Target,
    #[serde(rename = "files")]
    files_moved: usize,
    #[serde(rename = "folders")]
    directories_moved: usize,
    #[serde(rename = "is_explained")]
    has_failed: bool,
}

impl FileOperation for Move {
    const NAME: &'static str = "move";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::parse("move", arguments, &["/y", "/-y"], &[], context)?;
        let (source, target) = match arguments.operands.as_slice() {
            [source] => (source.clone(), "."),
            [source, target] => (source.clone(), target.as_str()),
            _ => {
                context.print_error_line(INCORRECT_SYNTAX);
                context.reject(Self::NAME, Reason::Usage);
                return Err(1);
            }
        };
        self.target = Target::new(target, arguments.has("/y"), context);

        let found = context.files_matching(&source);
        Ok(if found.is_empty() {
            vec![source]
        } else {
            found
        })
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let files = context.files();
        if files.find(&context.resolve(file), &context.user).is_err() {
            return None;
        }
        let destination = context.resolve(&self.target.path_for(file));
        self.target
            .overwrite_prompt(&files.style().display(&destination), file, context)
    }

    fn is_confirmed(&mut self, answer: &str) -> bool {
        self.target.confirm_overwrite(answer)
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let from = context.resolve(file);
        let to = context.resolve(&self.target.path_for(file));
        let user = context.user.clone();
        let is_directory = context.files().check_can_enter(&from, &user).is_ok();
        let result = match context.files().find(&from, &user) {
            Err(_) => Err(FILE_NOT_FOUND),
            Ok(_) if is_directory && to.components().starts_with(from.components()) => Err(
                "The process cannot access the file because it is being used by another process.",
            ),
            Ok(_) => context
                .files_mut()
                .rename(&from, &to, &user)
                .map_err(wording::windows_error),
        };
        if let Err(message) = result {
            self.has_failed = true;
            context.print_error_line(message);
            context.reject(Self::NAME, Self::REJECTION_REASON);
            return Err(String::new());
        }

        if is_directory {
            self.directories_moved += 1;
        } else {
            self.files_moved += 1;
        }
        Ok(())
    }

    fn finish(&mut self, context: &mut ProgramContext) {
        match (self.directories_moved, self.files_moved) {
            (0, 0) if self.has_failed => {}
            (0, files) => context.print_line(&format!("        {files} file(s) moved.")),
            (directories, _) => context.print_line(&format!("        {directories} dir(s) moved.")),
        }
    }
}
