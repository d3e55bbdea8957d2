//! `chown`: changes the owner of files (`docs/reference/host.md` §5).
//!
//! The emulated file system doesn't track groups, so a file's group always matches its owner.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::{FileOperation, report_missing_operand, with_descendants},
        options::{flag, parse},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Chown {
    owner: String,
    verbose: bool,
}

impl FileOperation for Chown {
    const NAME: &'static str = "chown";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('R', "recursive"),
            flag('v', "verbose"),
            flag('c', "changes"),
            flag('f', "silent"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.verbose = options.has('v') || options.has('c');

        let mut files = options.operands.clone();
        if files.is_empty() {
            return Err(report_missing_operand(Self::NAME, "operand", context));
        }
        let spec = files.remove(0);
        if files.is_empty() {
            return Err(report_missing_operand(
                Self::NAME,
                &format!("operand after ‘{spec}’"),
                context,
            ));
        }

        let (owner, group) = spec.split_once([':', '.']).unwrap_or((&spec, ""));
        let is_unknown = |name: &str| !name.is_empty() && context.uid_of(name).is_none();
        let invalid_part = if is_unknown(owner) {
            Some(if spec.ends_with(':') { "spec" } else { "user" })
        } else if is_unknown(group) {
            Some("group")
        } else {
            None
        };
        if let Some(part) = invalid_part {
            context.print_error_line(&format!("chown: invalid {part}: ‘{spec}’"));
            return Err(1);
        }
        if !group.is_empty() && group != owner {
            return Err(context.report_unsupported("chown with a group other than the user's own"));
        }
        owner.clone_into(&mut self.owner);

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
        let old_owner = entry.owner.clone();
        if user != "root" && (old_owner != user || old_owner != self.owner) {
            return Err(format!(
                "changing ownership of ‘{file}’: Operation not permitted"
            ));
        }

        if let Some(entry) = context.files_mut().entry_mut(&path) {
            entry.owner.clone_from(&self.owner);
        }
        if self.verbose && old_owner != self.owner {
            context.print_line(&format!(
                "changed ownership of ‘{file}’ from {old_owner} to {}",
                self.owner
            ));
        }
        Ok(())
    }
}
