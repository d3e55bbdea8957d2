//! `chown`: gives files to another user (`docs/reference/host.md` 5). The machines here have one name for owner and
//! group.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::{FileWork, missing_operand, with_contents},
        options::{flag, parse},
        wording,
    },
};

/// `chown`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Chown {
    owner: String,
    verbose: bool,
}

impl FileWork for Chown {
    const NAME: &'static str = "chown";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('R', "recursive"),
            flag('v', "verbose"),
            flag('c', "changes"),
            flag('f', "silent"),
        ];
        let options = parse(Self::NAME, arguments, &known, "hHLP", context)?;
        self.verbose = options.has('v') || options.has('c');
        let mut files = options.operands.clone();
        if files.is_empty() {
            return Err(missing_operand(Self::NAME, "operand", context));
        }
        let written = files.remove(0);
        if files.is_empty() {
            return Err(missing_operand(
                Self::NAME,
                &format!("operand after ‘{written}’"),
                context,
            ));
        }
        let (owner, group) = written.split_once([':', '.']).unwrap_or((&written, ""));
        let is_known = |name: &str| context.user_number(name).is_some();
        let wrong = match () {
            () if !owner.is_empty() && !is_known(owner) && written.ends_with(':') => Some("spec"),
            () if !owner.is_empty() && !is_known(owner) => Some("user"),
            () if !group.is_empty() && !is_known(group) => Some("group"),
            () => None,
        };
        if let Some(wrong) = wrong {
            context.error_line(&format!("chown: invalid {wrong}: ‘{written}’"));
            return Err(1);
        }
        if !group.is_empty() && group != owner {
            return Err(context.report_unsupported("chown with a group other than the user's own"));
        }
        owner.clone_into(&mut self.owner);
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
        let before = entry.owner.clone();
        if user != "root" && (before != user || before != self.owner) {
            return Err(format!(
                "changing ownership of ‘{file}’: Operation not permitted"
            ));
        }
        if let Some(entry) = context.files_mut().entry_mut(&path) {
            entry.owner.clone_from(&self.owner);
        }
        if self.verbose && before != self.owner {
            context.line(&format!(
                "changed ownership of ‘{file}’ from {before} to {}",
                self.owner
            ));
        }
        Ok(())
    }
}
