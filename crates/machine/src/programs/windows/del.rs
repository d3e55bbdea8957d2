//! The cmd built-in `del` (or `erase`), which deletes files.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use super::{Arguments, find_recursively};
use crate::{
    kernel::context::ProgramContext,
    support::{each_file::FileOperation, wording},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Del {
    /// Whether to skip the confirmation before deleting everything in a directory (`/q`).
    is_quiet: bool,
    #[serde(rename = "asks_always")]
    always_prompt: bool,
    #[serde(default, rename = "is_deep")]
    is_recursive: bool,
}

impl FileOperation for Del {
    const NAME: &'static str = "del";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::parse(
            "del",
            arguments,
            &["/q", "/f", "/p", "/s"],
            &["/a"],
            context,
        )?;
        self.is_quiet = arguments.has("/q");
        self.always_prompt = arguments.has("/p");
        self.is_recursive = arguments.has("/s");
        if arguments.operands.is_empty() {
            context.print_error_line(wording::INCORRECT_SYNTAX);
            return Err(1);
        }
        Ok(arguments.operands)
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let path = context.resolve(file);
        let display_path = context.files().style().display(&path);
        if self.always_prompt {
            return Some(format!("{display_path}, Delete (Y/N)? "));
        }

        let is_directory = context
            .files()
            .check_can_enter(&path, &context.user)
            .is_ok();
        let deletes_all = is_directory || matches!(path.name(), Some("*" | "*.*"));
        if self.is_quiet || !deletes_all {
            return None;
        }
        let pattern = if is_directory {
            format!(r"{display_path}\*")
        } else {
            display_path
        };
        Some(format!("{pattern}, Are you sure (Y/N)? "))
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let path = context.resolve(file);
        let user = context.user.clone();
        let is_directory = context.files().check_can_enter(&path, &user).is_ok();
        let pattern = if is_directory {
            format!(r"{file}\*")
        } else {
            file.to_owned()
        };
        let found = if self.is_recursive {
            find_recursively(&pattern, context)
        } else {
            context.files_matching(&pattern)
        };
        if found.is_empty() && !is_directory {
            let display_path = context.files().style().display(&path);
            context.print_error_line(&format!("Could Not Find {display_path}"));
            context.reject(Self::NAME, Reason::NoSuchFile);
            // The real `del` exits with status 0 even if it can't find the file.
            return Ok(());
        }

        for file in found {
            let path = context.resolve(&file);
            let display_path = context.files().style().display(&path);
            if let Err(error) = context.files_mut().remove_as(&path, &user) {
                context.print_error_line(&format!(
                    "{display_path}\n{}",
                    wording::windows_error(error)
                ));
                context.reject(Self::NAME, Self::REJECTION_REASON);
                return Err(String::new());
            }
            if self.is_recursive {
                context.print_line(&format!("Deleted file - {display_path}"));
            }
        }
        Ok(())
    }
}
