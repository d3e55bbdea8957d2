//! Destination handling and the overwrite prompt, shared by `copy` and `move`.

use serde::{Deserialize, Serialize};

use crate::kernel::context::ProgramContext;

/// The destination of a `copy` or `move` command.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Target {
    /// The path as the user typed it.
    #[serde(rename = "written")]
    path: String,
    /// Whether the path is an existing directory, in which case files go inside it.
    #[serde(rename = "is_folder")]
    is_directory: bool,
    /// Whether to overwrite files without prompting, because of `/y` or an answer of "All".
    #[serde(rename = "replaces")]
    overwrite_all: bool,
}

impl Target {
    pub(super) fn new(path: &str, overwrite_all: bool, context: &ProgramContext) -> Self {
        let is_directory = context
            .files()
            .check_can_enter(&context.resolve(path), &context.user)
            .is_ok();
        Self {
            path: path.into(),
            is_directory,
            overwrite_all,
        }
    }

    /// Returns the destination path for the source `file`. The path is relative if the target is.
    pub(crate) fn path_for(&self, file: &str) -> String {
        let name = file.rsplit(['\\', '/', ':']).next().unwrap_or_default();
        if !self.is_directory {
            self.path.clone()
        } else if self.path == "." {
            name.to_owned()
        } else {
            format!(r"{}\{name}", self.path.trim_end_matches('\\'))
        }
    }

    /// Returns the prompt to display before `file` overwrites its destination, or `None` if no
    /// prompt is needed. The prompt refers to the destination as `display_path`.
    pub(crate) fn overwrite_prompt(
        &self,
        display_path: &str,
        file: &str,
        context: &ProgramContext,
    ) -> Option<String> {
        let destination = context.resolve(&self.path_for(file));
        let exists = context
            .files()
            .find(&destination, &context.user)
            .is_ok_and(|entry| !entry.is_directory());
        let is_same = destination == context.resolve(file);
        (exists && !is_same && !self.overwrite_all)
            .then(|| format!("Overwrite {display_path}? (Yes/No/All): "))
    }

    /// Returns `true` if `answer` allows the overwrite. Answering "All" also skips later prompts.
    pub(crate) fn confirm_overwrite(&mut self, answer: &str) -> bool {
        self.overwrite_all |= answer.trim_start().starts_with(['a', 'A']);
        self.overwrite_all || answer.trim_start().starts_with(['y', 'Y'])
    }
}
