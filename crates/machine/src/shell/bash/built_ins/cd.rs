//! `cd`, which changes the shell's working directory.

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Halt, Version, variables::Variable},
    },
    support::wording,
};

impl Shell {
    pub(super) fn run_cd(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let is_option = |word: &&String| matches!(word.as_str(), "-L" | "-P" | "--");
        let operands = &arguments[arguments.iter().take_while(is_option).count()..];
        if operands.len() > 1 && Version::of(context) == Version::V5_2 {
            return Err(Halt::Error("too many arguments".to_owned()));
        }

        let require = |name| {
            self.variable(name, context)
                .ok_or_else(|| Halt::Error(format!("{name} not set")))
        };
        let operand = operands.first().map(String::as_str);
        let target = match operand {
            None => require("HOME")?,
            Some("-") => require("OLDPWD")?,
            Some(path) => path.to_owned(),
        };

        let previous = context.files().style().display(&self.directory);
        if let Err(error) = self.enter(&target, context) {
            context.report_rejection("cd", "no-such-file");
            let reason = wording::linux_error(error);
            return Err(Halt::Error(format!("{target}: {reason}")));
        }
        if operand == Some("-") {
            context.print_line(&target);
        }
        context.directory = self.directory.clone();
        self.store("OLDPWD", Some(Variable::new_exported(previous)), context);
        // `PWD` is computed from the directory unless it's been assigned.
        self.store("PWD", None, context);
        Ok(0)
    }

    fn enter(&mut self, target: &str, context: &ProgramContext) -> Result<(), FileError> {
        // Resolving the path drops the directory before `..`, but that directory has to exist.
        if let Some((before, _)) = target.split_once("/..") {
            let directory = context.resolve(&format!("{before}/"));
            context.files().check_can_enter(&directory, &context.user)?;
        }
        self.change_directory(&context.resolve(target), context)
    }
}
