//! `del` and `erase` of cmd: remove files.

use serde::{Deserialize, Serialize};

use super::{Arguments, below};
use crate::{
    kernel::context::ProgramContext,
    support::{each_file::FileWork, wording},
};

/// `del`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Del {
    is_quiet: bool,
    asks_always: bool,
    /// It also removes files in the folders below.
    #[serde(default)]
    is_deep: bool,
}

impl FileWork for Del {
    const NAME: &'static str = "del";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read(
            "del",
            arguments,
            &["/q", "/f", "/p", "/s"],
            &["/a"],
            context,
        )?;
        (self.is_quiet, self.asks_always) = (arguments.has("/q"), arguments.has("/p"));
        self.is_deep = arguments.has("/s");
        if arguments.operands.is_empty() {
            context.error_line(wording::SYNTAX);
            return Err(1);
        }
        Ok(arguments.operands)
    }

    fn question(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let path = context.resolve(file);
        let shown = context.files().style().display(&path);
        if self.asks_always {
            return Some(format!("{shown}, Delete (Y/N)? "));
        }
        let is_folder = context.files().enter(&path, &context.user).is_ok();
        let is_all = is_folder || matches!(path.name(), Some("*" | "*.*"));
        let shown = if is_folder {
            format!(r"{shown}\*")
        } else {
            shown
        };
        (is_all && !self.is_quiet).then(|| format!("{shown}, Are you sure (Y/N)? "))
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let (path, user) = (context.resolve(file), context.user.clone());
        let is_folder = context.files().enter(&path, &user).is_ok();
        let written = if is_folder {
            format!(r"{file}\*")
        } else {
            file.to_owned()
        };
        let found = if self.is_deep {
            below(&written, context)
        } else {
            context.matching(&written)
        };
        if found.is_empty() && !is_folder {
            let shown = context.files().style().display(&path);
            context.error_line(&format!("Could Not Find {shown}"));
            context.refuse(Self::NAME, "no-such-file");
            // The real one does not take that for a failure.
            return Ok(());
        }
        for file in found {
            let path = context.resolve(&file);
            let shown = context.files().style().display(&path);
            let removed = context.files_mut().remove_as(&path, &user);
            if self.is_deep && removed.is_ok() {
                context.line(&format!("Deleted file - {shown}"));
            }
            if let Err(error) = removed {
                context.error_line(&format!("{shown}\n{}", wording::windows(error)));
                context.refuse(Self::NAME, Self::REFUSAL);
                return Err(String::new());
            }
        }
        Ok(())
    }
}
