//! Destination handling for `cp` and `mv`.

use serde::{Deserialize, Serialize};

use super::{each_file::report_missing_operand, options::Options};
use crate::kernel::context::ProgramContext;

/// The destination of `cp` or `mv`, and what to do if a file already exists there.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Target {
    /// The destination path as it was typed.
    #[serde(rename = "written")]
    path: String,
    #[serde(rename = "is_folder")]
    is_directory: bool,
    /// Whether to prompt before overwriting a file (`-i`).
    #[serde(rename = "asks")]
    interactive: bool,
    /// Whether to leave existing files alone (`-n`).
    #[serde(rename = "keeps")]
    pub no_clobber: bool,
}

impl Target {
    /// Sets the destination from `-t` or the last operand, and returns the source operands.
    ///
    /// # Errors
    /// Prints a message and returns the exit status if an operand is missing, or if the destination
    /// has to be a directory and isn't one.
    pub(crate) fn start(
        &mut self,
        program: &str,
        options: Options,
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let overwrite_option = options.last_of("fin").map(|(letter, _)| letter);
        self.interactive = overwrite_option == Some('i');
        self.no_clobber = overwrite_option == Some('n');

        let target_option = options.get('t').map(str::to_owned);
        let has_target_option = target_option.is_some();
        let mut sources = options.operands;
        let Some(path) = target_option.or_else(|| sources.pop()) else {
            return Err(report_missing_operand(program, "file operand", context));
        };
        if context.device(&path).is_none() {
            context.report_missing_system_path(&path);
        }
        if sources.is_empty() {
            let operand = if has_target_option {
                "file operand".to_owned()
            } else {
                format!("destination file operand after ‘{path}’")
            };
            return Err(report_missing_operand(program, &operand, context));
        }

        self.is_directory = context
            .files()
            .check_can_enter(&context.resolve(&path), "root")
            .is_ok();
        if !self.is_directory && (sources.len() > 1 || has_target_option) {
            context.print_error_line(&format!("{program}: target ‘{path}’ is not a directory"));
            return Err(1);
        }

        self.path = path;
        Ok(sources)
    }

    /// Returns the destination path for `source`, as it appears in messages.
    pub(crate) fn path_for(&self, source: &str) -> String {
        let name = source
            .trim_end_matches('/')
            .rsplit('/')
            .next()
            .unwrap_or_default();
        if !self.is_directory || name.is_empty() || name == "." {
            self.path.clone()
        } else if self.path.ends_with('/') {
            format!("{}{name}", self.path)
        } else {
            format!("{}/{name}", self.path)
        }
    }

    /// Returns the overwrite prompt if `-i` is in effect and `source` would replace a file.
    pub(crate) fn overwrite_prompt(
        &self,
        program: &str,
        source: &str,
        context: &ProgramContext,
    ) -> Option<String> {
        let destination = self.path_for(source);
        let existing = context
            .files()
            .find(&context.resolve(&destination), &context.user)
            .ok()?;
        let needs_prompt = self.interactive && !existing.is_directory();
        needs_prompt.then(|| format!("{program}: overwrite ‘{destination}’? "))
    }
}
