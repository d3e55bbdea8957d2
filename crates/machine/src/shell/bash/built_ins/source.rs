//! `source` and `eval`, which run commands in the current shell.

use dojo_base::reason::Reason;

use super::Invocation;
use crate::{
    files::FileError,
    kernel::{context::ProgramContext, streams::Source},
    shell::{
        Shell,
        bash::{Halt, startup::report_missing_startup_file},
    },
    support::wording,
};

impl Shell {
    pub(super) fn run_eval(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let text = match self.parse_flags(arguments, "", "eval [arg ...]", context) {
            Ok(flags) => flags.operands.join(" "),
            Err(status) => return status,
        };
        if !has_commands(&text) {
            return 0;
        }
        self.load_script_at_current_line(&text, context);
        self.status
    }

    pub(super) fn run_source(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let Invocation {
            name, arguments, ..
        } = *invocation;
        let usage = format!("{name} filename [arguments]");
        let flags = match self.parse_flags(arguments, "", &usage, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };
        let Some((file, arguments)) = flags.operands.split_first() else {
            return Ok(self.usage_error("filename argument required", &usage, context));
        };
        let file = self
            .search_path(invocation, context)
            .find_script(file, context)
            .unwrap_or_else(|| file.clone());
        let contents = match context.streams.input {
            _ if file != "/dev/stdin" => context.consume(&file),
            Source::Pipe(pipe) if context.input_is_closed(pipe) => Ok(context.pipes.take(pipe)),
            _ => {
                return Err(Halt::Unsupported(
                    "sourcing input that hasn't ended".to_owned(),
                ));
            }
        };
        let text = match contents {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(FileError::IsADirectory) => {
                return Err(Halt::Error(format!("{file}: is a directory")));
            }
            Err(error) => {
                let message = format!("{file}: {}", wording::linux_error(error));
                report_missing_startup_file(&file, context);
                context.reject(name, Reason::NoSuchFile);
                if self.bash.exits_on_error() {
                    return Err(Halt::Strict(message));
                }
                self.print_error(&message, context);
                return Ok(1);
            }
        };
        if !has_commands(&text) {
            return Ok(0);
        }

        let depth = self.bash.frames.len();
        self.load_script(&text, context);
        if let Some(frame) = self.bash.frames.get_mut(depth) {
            frame.source = Some(file);
            // A file that has no arguments of its own can change its caller's.
            if !arguments.is_empty() {
                let outer = std::mem::replace(&mut self.bash.arguments, arguments.to_vec());
                frame.saved_arguments = Some(outer);
            }
        }
        Ok(self.status)
    }

    /// Implements `set --`. Outside of a function, the new arguments outlast a sourced file.
    pub(super) fn replace_arguments(&mut self, arguments: Vec<String>) {
        self.bash.arguments = arguments;
        if self.bash.function_frame().is_none()
            && let Some(frame) = self.bash.frames.iter_mut().rfind(|it| it.can_return())
        {
            frame.saved_arguments = None;
        }
    }
}

fn has_commands(text: &str) -> bool {
    text.lines()
        .map(str::trim_start)
        .any(|line| !line.is_empty() && !line.starts_with('#'))
}
