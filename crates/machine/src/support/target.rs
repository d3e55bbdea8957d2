//! Where `cp` and `mv` put files.

use serde::{Deserialize, Serialize};

use super::{each_file::missing_operand, options::Options};
use crate::kernel::context::ProgramContext;

/// The last operand of `cp` and `mv`, or the folder that an option names.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Target {
    /// As it was typed.
    written: String,
    /// It is a folder, into which the files go.
    is_folder: bool,
    /// It asks before it replaces a file.
    asks: bool,
    /// It replaces no file.
    pub keeps: bool,
}

impl Target {
    /// Takes the last operand as the target, and returns the others.
    pub fn start(
        &mut self,
        program: &str,
        mut options: Options,
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let last = options
            .given
            .iter()
            .rfind(|(letter, _)| "fin".contains(*letter))
            .map(|(letter, _)| *letter);
        (self.asks, self.keeps) = (last == Some('i'), last == Some('n'));
        let named = options.get('t').map(str::to_owned);
        let is_named = named.is_some();
        let files = &mut options.operands;
        let Some(written) = named.or_else(|| files.pop()) else {
            return Err(missing_operand(program, "file operand", context));
        };
        if files.is_empty() {
            let what = if is_named {
                "file operand".to_owned()
            } else {
                format!("destination file operand after ‘{written}’")
            };
            return Err(missing_operand(program, &what, context));
        }
        self.is_folder = context
            .files()
            .enter(&context.resolve(&written), "root")
            .is_ok();
        if !self.is_folder && (files.len() > 1 || is_named) {
            context.error_line(&format!("{program}: target ‘{written}’ is not a directory"));
            return Err(1);
        }
        self.written = written;
        Ok(options.operands)
    }

    /// Returns where a file goes, as messages write it.
    pub fn of(&self, file: &str) -> String {
        let name = file
            .trim_end_matches('/')
            .rsplit('/')
            .next()
            .unwrap_or_default();
        match self.is_folder {
            true if name.is_empty() || name == "." => self.written.clone(),
            true if self.written.ends_with('/') => format!("{}{name}", self.written),
            true => format!("{}/{name}", self.written),
            false => self.written.clone(),
        }
    }

    /// Returns what a program asks before it replaces a file.
    pub fn question(&self, program: &str, file: &str, context: &ProgramContext) -> Option<String> {
        let to = self.of(file);
        let entry = context
            .files()
            .find(&context.resolve(&to), &context.user)
            .ok()?;
        (self.asks && !entry.is_folder()).then(|| format!("{program}: overwrite ‘{to}’? "))
    }
}
