//! The cmd built-in `move`, which moves or renames files and folders.

use serde::{Deserialize, Serialize};

use super::{Arguments, target::Target};
use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::FileWork,
        wording::{self, NO_FILE, SYNTAX},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Move {
    target: Target,
    #[serde(rename = "files")]
    files_moved: usize,
    #[serde(rename = "folders")]
    folders_moved: usize,
    #[serde(rename = "is_explained")]
    has_failed: bool,
}

impl FileWork for Move {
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
                context.error_line(SYNTAX);
                context.refuse(Self::NAME, "usage");
                return Err(1);
            }
        };
        self.target = Target::new(target, arguments.has("/y"), context);

        let found = context.matching(&source);
        Ok(if found.is_empty() {
            vec![source]
        } else {
            found
        })
    }

    fn question(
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

    fn may_work(&mut self, answer: &str) -> bool {
        self.target.confirm_overwrite(answer)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let from = context.resolve(file);
        let to = context.resolve(&self.target.path_for(file));
        let user = context.user.clone();
        let is_folder = context.files().enter(&from, &user).is_ok();
        let result = match context.files().find(&from, &user) {
            Err(_) => Err(NO_FILE),
            Ok(_) if is_folder && to.parts().starts_with(from.parts()) => Err(
                "The process cannot access the file because it is being used by another process.",
            ),
            Ok(_) => context
                .files_mut()
                .rename(&from, &to, &user)
                .map_err(wording::windows),
        };
        if let Err(message) = result {
            self.has_failed = true;
            context.error_line(message);
            context.refuse(Self::NAME, Self::REFUSAL);
            return Err(String::new());
        }

        if is_folder {
            self.folders_moved += 1;
        } else {
            self.files_moved += 1;
        }
        Ok(())
    }

    fn finish(&mut self, context: &mut ProgramContext) {
        match (self.folders_moved, self.files_moved) {
            (0, 0) if self.has_failed => {}
            (0, files) => context.line(&format!("        {files} file(s) moved.")),
            (folders, _) => context.line(&format!("        {folders} dir(s) moved.")),
        }
    }
}
