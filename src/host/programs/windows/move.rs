//! `move` of cmd: moves files and folders; and where `copy` and `move` put files.

use serde::{Deserialize, Serialize};

use super::Arguments;
use crate::host::{
    each_file::FileWork,
    surroundings::Surroundings,
    wording::{self, NO_FILE, SYNTAX},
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
    pub fn new(written: &str, replaces: bool, surroundings: &Surroundings) -> Self {
        let is_folder = surroundings.files().enter(&surroundings.resolve(written), &surroundings.user).is_ok();
        Self { written: written.into(), is_folder, replaces }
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
    pub fn question(&self, shown: &str, file: &str, surroundings: &Surroundings) -> Option<String> {
        let to = surroundings.resolve(&self.of(file));
        let replaces = surroundings.files().find(&to, &surroundings.user).is_ok_and(|entry| !entry.is_folder());
        let is_same = to == surroundings.resolve(file);
        (replaces && !is_same && !self.replaces).then(|| format!("Overwrite {shown}? (Yes/No/All): "))
    }

    /// Takes the answer, and returns true if the file may be replaced.
    pub fn may_replace(&mut self, answer: &str) -> bool {
        self.replaces |= answer.trim_start().starts_with(['a', 'A']);
        self.replaces || answer.trim_start().starts_with(['y', 'Y'])
    }
}

/// `move`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(in crate::host) struct Move {
    target: Target,
    files: usize,
    folders: usize,
    is_explained: bool,
}

impl FileWork for Move {
    const NAME: &'static str = "move";

    fn start(&mut self, arguments: &[String], surroundings: &mut Surroundings) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read("move", arguments, &["/y", "/-y"], &[], surroundings)?;
        let (source, target) = match arguments.operands.as_slice() {
            [source] => (source.clone(), "."),
            [source, target] => (source.clone(), target.as_str()),
            _ => {
                surroundings.error_line(SYNTAX);
                surroundings.refuse(Self::NAME, "usage");
                return Err(1);
            }
        };
        self.target = Target::new(target, arguments.has("/y"), surroundings);
        let found = surroundings.matching(&source);
        Ok(if found.is_empty() { vec![source] } else { found })
    }

    fn question(&self, file: &str, _is_at_terminal: bool, surroundings: &Surroundings) -> Option<String> {
        let shown = surroundings.files().style().display(&surroundings.resolve(&self.target.of(file)));
        let is_there = surroundings.files().find(&surroundings.resolve(file), &surroundings.user).is_ok();
        self.target.question(&shown, file, surroundings).filter(|_| is_there)
    }

    fn may_work(&mut self, answer: &str) -> bool {
        self.target.may_replace(answer)
    }

    fn work(&mut self, file: &str, surroundings: &mut Surroundings) -> Result<(), String> {
        let (from, to) = (surroundings.resolve(file), surroundings.resolve(&self.target.of(file)));
        let user = surroundings.user.clone();
        let is_folder = surroundings.files().enter(&from, &user).is_ok();
        let moved = match surroundings.files().find(&from, &user) {
            Err(_) => Err(NO_FILE),
            Ok(_) if is_folder && to.parts().starts_with(from.parts()) => {
                Err("The process cannot access the file because it is being used by another process.")
            }
            Ok(_) => surroundings.files_mut().rename(&from, &to, &user).map_err(wording::windows),
        };
        let Err(words) = moved else {
            *if is_folder { &mut self.folders } else { &mut self.files } += 1;
            return Ok(());
        };
        self.is_explained = true;
        surroundings.error_line(words);
        surroundings.refuse(Self::NAME, Self::REFUSAL);
        Err(String::new())
    }

    fn finish(&mut self, surroundings: &mut Surroundings) {
        match (self.folders, self.files) {
            (0, 0) if self.is_explained => {}
            (0, files) => surroundings.line(&format!("        {files} file(s) moved.")),
            (folders, _) => surroundings.line(&format!("        {folders} dir(s) moved.")),
        }
    }
}
