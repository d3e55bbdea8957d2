//! `move` of cmd: moves files and folders; and where `copy` and `move` put files.

use serde::{Deserialize, Serialize};

use super::Arguments;
use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::FileWork,
        wording,
        wording::{NO_FILE, SYNTAX},
    },
};

/// Where files go.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Target {
    /// As it was typed.
    written: String,
    /// It is a folder, into which the files go.
    is_folder: bool,
    /// It replaces files without a question.
    replaces: bool,
}

impl Target {
    pub fn new(written: &str, replaces: bool, context: &ProgramContext) -> Self {
        let is_folder = context
            .files()
            .enter(&context.resolve(written), &context.user)
            .is_ok();
        Self {
            written: written.into(),
            is_folder,
            replaces,
        }
    }

    /// Returns where a file goes, as messages write it.
    pub fn of(&self, file: &str) -> String {
        let name = file.rsplit(['\\', '/', ':']).next().unwrap_or_default();
        match (self.is_folder, &*self.written) {
            (true, ".") => name.to_owned(),
            (true, folder) => format!(r"{}\{name}", folder.trim_end_matches('\\')),
            (false, written) => written.to_owned(),
        }
    }

    /// Returns what a command asks before it replaces a file, which it names in this way.
    pub fn question(&self, shown: &str, file: &str, context: &ProgramContext) -> Option<String> {
        let to = context.resolve(&self.of(file));
        let replaces = context
            .files()
            .find(&to, &context.user)
            .is_ok_and(|entry| !entry.is_folder());
        let is_same = to == context.resolve(file);
        (replaces && !is_same && !self.replaces)
            .then(|| format!("Overwrite {shown}? (Yes/No/All): "))
    }

    /// Takes the answer, and returns true if the file may be replaced.
    pub fn may_replace(&mut self, answer: &str) -> bool {
        self.replaces |= answer.trim_start().starts_with(['a', 'A']);
        self.replaces || answer.trim_start().starts_with(['y', 'Y'])
    }
}

/// `move`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Move {
    target: Target,
    files: usize,
    folders: usize,
    is_explained: bool,
}

impl FileWork for Move {
    const NAME: &'static str = "move";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read("move", arguments, &["/y", "/-y"], &[], context)?;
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
        let shown = context
            .files()
            .style()
            .display(&context.resolve(&self.target.of(file)));
        let is_there = context
            .files()
            .find(&context.resolve(file), &context.user)
            .is_ok();
        self.target
            .question(&shown, file, context)
            .filter(|_| is_there)
    }

    fn may_work(&mut self, answer: &str) -> bool {
        self.target.may_replace(answer)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let (from, to) = (
            context.resolve(file),
            context.resolve(&self.target.of(file)),
        );
        let user = context.user.clone();
        let is_folder = context.files().enter(&from, &user).is_ok();
        let moved = match context.files().find(&from, &user) {
            Err(_) => Err(NO_FILE),
            Ok(_) if is_folder && to.parts().starts_with(from.parts()) => Err(
                "The process cannot access the file because it is being used by another process.",
            ),
            Ok(_) => context
                .files_mut()
                .rename(&from, &to, &user)
                .map_err(wording::windows),
        };
        let Err(words) = moved else {
            *if is_folder {
                &mut self.folders
            } else {
                &mut self.files
            } += 1;
            return Ok(());
        };
        self.is_explained = true;
        context.error_line(words);
        context.refuse(Self::NAME, Self::REFUSAL);
        Err(String::new())
    }

    fn finish(&mut self, context: &mut ProgramContext) {
        match (self.folders, self.files) {
            (0, 0) if self.is_explained => {}
            (0, files) => context.line(&format!("        {files} file(s) moved.")),
            (folders, _) => context.line(&format!("        {folders} dir(s) moved.")),
        }
    }
}
