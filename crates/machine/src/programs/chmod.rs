//! `chmod`: changes file permissions (`docs/reference/host.md` §5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::{FileOperation, report_missing_operand, with_descendants},
        options::{flag, parse},
        permissions, wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Chmod {
    /// The mode as typed, such as `600` or `u+x`.
    mode: String,
    verbose: bool,
    #[serde(rename = "says_changes")]
    reports_changes: bool,
}

impl FileOperation for Chmod {
    const NAME: &'static str = "chmod";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        // A mode such as `-x` looks like an option, so set it aside before parsing the rest.
        let (minus_modes, arguments): (Vec<String>, Vec<String>) = arguments
            .iter()
            .cloned()
            .partition(|argument| is_minus_mode(argument));
        let supported = [
            flag('R', "recursive"),
            flag('v', "verbose"),
            flag('c', "changes"),
            flag('f', "silent"),
        ];
        let options = parse(Self::NAME, &arguments, &supported, context)?;
        self.verbose = options.has('v');
        self.reports_changes = options.has('v') || options.has('c');

        let mut files = options.operands.clone();
        let mode = match minus_modes.into_iter().next() {
            Some(mode) => mode,
            None if files.is_empty() => {
                return Err(report_missing_operand(Self::NAME, "operand", context));
            }
            None => files.remove(0),
        };
        if files.is_empty() {
            return Err(report_missing_operand(
                Self::NAME,
                &format!("operand after ‘{mode}’"),
                context,
            ));
        }
        if permissions::apply_mode_change(&mode, 0, false).is_none() {
            context.print_error_line(&format!(
                "chmod: invalid mode: ‘{mode}’\nTry 'chmod --help' for more information."
            ));
            return Err(1);
        }
        self.mode = mode;

        Ok(if options.has('R') {
            with_descendants(files, context)
        } else {
            files
        })
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let path = context.resolve(file);
        let user = context.user.clone();
        let entry = context
            .find(file)
            .map_err(|error| format!("cannot access ‘{file}’: {}", wording::linux_error(error)))?;
        if user != "root" && entry.owner != user {
            return Err(format!(
                "changing permissions of ‘{file}’: Operation not permitted"
            ));
        }

        let old_mode = entry.mode;
        let new_mode = permissions::apply_mode_change(&self.mode, old_mode, entry.is_directory())
            .unwrap_or(old_mode);
        if let Some(entry) = context.files_mut().entry_mut(&path) {
            entry.mode = new_mode;
        }

        let describe = |mode| format!("{mode:04o} ({})", permissions::format_mode(mode));
        if old_mode != new_mode && self.reports_changes {
            context.print_line(&format!(
                "mode of ‘{file}’ changed from {} to {}",
                describe(old_mode),
                describe(new_mode)
            ));
        } else if self.verbose {
            context.print_line(&format!(
                "mode of ‘{file}’ retained as {}",
                describe(old_mode)
            ));
        }
        Ok(())
    }
}

fn is_minus_mode(argument: &str) -> bool {
    argument
        .strip_prefix('-')
        .is_some_and(|letters| !letters.is_empty() && letters.chars().all(|c| "rwxXst".contains(c)))
}
