//! `chmod`: changes who may do what with files (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::{FileWork, missing_operand, with_contents},
        options::{flag, parse},
        permissions,
        permissions::changed,
        wording,
    },
};

/// `chmod`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Chmod {
    mode: String,
    verbose: bool,
    says_changes: bool,
}

impl FileWork for Chmod {
    const NAME: &'static str = "chmod";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        // `-x` is a mode here, and no option.
        let is_mode = |word: &&String| {
            word.len() > 1
                && word.starts_with('-')
                && word[1..].chars().all(|c| "rwxXst".contains(c))
        };
        let minus = arguments.iter().find(is_mode);
        let others: Vec<String> = arguments
            .iter()
            .filter(|word| !is_mode(word))
            .cloned()
            .collect();
        let known = [
            flag('R', "recursive"),
            flag('v', "verbose"),
            flag('c', "changes"),
            flag('f', "silent"),
        ];
        let options = parse(Self::NAME, &others, &known, "", context)?;
        (self.verbose, self.says_changes) =
            (options.has('v'), options.has('v') || options.has('c'));
        let mut files = options.operands.clone();
        let Some(mode) = minus
            .cloned()
            .or_else(|| (!files.is_empty()).then(|| files.remove(0)))
        else {
            return Err(missing_operand(Self::NAME, "operand", context));
        };
        if files.is_empty() {
            return Err(missing_operand(
                Self::NAME,
                &format!("operand after ‘{mode}’"),
                context,
            ));
        }
        if changed(&mode, 0, false).is_none() {
            context.error_line(&format!(
                "chmod: invalid mode: ‘{mode}’\nTry 'chmod --help' for more information."
            ));
            return Err(1);
        }
        self.mode = mode;
        Ok(if options.has('R') {
            with_contents(files, context)
        } else {
            files
        })
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let (path, user) = (context.resolve(file), context.user.clone());
        let entry = context.files().find(&path, &user);
        let entry =
            entry.map_err(|error| format!("cannot access ‘{file}’: {}", wording::linux(error)))?;
        if user != "root" && entry.owner != user {
            return Err(format!(
                "changing permissions of ‘{file}’: Operation not permitted"
            ));
        }
        let (before, is_folder) = (entry.mode, entry.is_folder());
        let after = changed(&self.mode, before, is_folder).unwrap_or(before);
        if let Some(entry) = context.files_mut().entry_mut(&path) {
            entry.mode = after;
        }
        let shown = |mode| format!("{mode:04o} ({})", permissions::shown(mode));
        if before != after && self.says_changes {
            context.line(&format!(
                "mode of ‘{file}’ changed from {} to {}",
                shown(before),
                shown(after)
            ));
        } else if self.verbose {
            context.line(&format!("mode of ‘{file}’ retained as {}", shown(before)));
        }
        Ok(())
    }
}
