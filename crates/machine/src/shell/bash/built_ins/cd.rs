//! `cd`, which changes the shell's working directory.

use dojo_base::reason::Reason;

use super::{Invocation, flags::Flags};
use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Expander, Halt, Version},
    },
    support::wording,
};

impl Shell {
    pub(super) fn run_cd(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let (usage, usage_status) = match Version::of(context) {
            Version::V4_2 => ("cd [-L|[-P [-e]]] [dir]", 1),
            Version::V5_2 => ("cd [-L|[-P [-e]] [-@]] [dir]", 2),
        };
        let Ok(Flags { operands, .. }) =
            self.parse_flags(invocation.arguments, "LPe", usage, context)
        else {
            return Ok(usage_status);
        };
        if operands.len() > 1 && Version::of(context) == Version::V5_2 {
            return Err(Halt::Error("too many arguments".to_owned()));
        }

        let require = |name| {
            self.variable_for(invocation, name, context)
                .ok_or_else(|| Halt::Error(format!("{name} not set")))
        };
        let operand = operands.first().map(String::as_str);
        let target = match operand {
            None => require("HOME")?,
            Some("-") => require("OLDPWD")?,
            Some(path) => path.to_owned(),
        };

        let previous = self.variable("PWD", context);
        if let Err(error) = self.enter(&target, context) {
            if target == "." || (error == FileError::Denied && target.contains("/..")) {
                Expander::new(self, context).warn("cd through a deleted or inaccessible directory");
            }
            context.report_missing_system_path(&target);
            context.reject("cd", Reason::NoSuchFile);
            let reason = wording::linux_error(error);
            return Err(Halt::Error(format!("{target}: {reason}")));
        }
        if target.starts_with("//") && !target.starts_with("///") {
            context
                .console
                .notice("A real shell would keep both leading slashes in PWD.");
        }
        if operand == Some("-") {
            context.print_line(&target);
        }
        context.directory = self.directory.clone();

        let mut status = self.set_directory_variable("OLDPWD", previous, context)?;
        // `PWD` is computed from the directory unless a script has changed it.
        if self.bash.variables.contains_key("PWD") {
            let current = context.files().style().display(&self.directory);
            status |= self.set_directory_variable("PWD", Some(current), context)?;
        }
        Ok(status)
    }

    /// Changes a variable's value but not its attributes. Returns the exit status.
    fn set_directory_variable(
        &mut self,
        name: &str,
        value: Option<String>,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let mut variable = match Expander::for_built_in(self, context).writable(name) {
            Ok(variable) => variable,
            Err(halt) => return self.report_failure("", halt, context),
        };
        variable.is_unset = value.is_none();
        variable.value = value.unwrap_or_default();
        self.store(name, Some(variable), context);
        Ok(0)
    }

    fn enter(&mut self, target: &str, context: &ProgramContext) -> Result<(), FileError> {
        // Unlike other commands, `cd` treats an empty path as the current directory.
        let target = if target.is_empty() { "." } else { target };
        context.check_path(target)?;
        self.change_directory(&context.resolve(target), context)
    }
}
