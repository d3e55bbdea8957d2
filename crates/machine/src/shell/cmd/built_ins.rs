//! The cmd built-ins that change the shell's state or parse their own command line
//! (`docs/reference/host.md` §14.4).
//!
//! cmd's other built-ins, such as `dir`, are implemented as ordinary programs. In this module,
//! `tail` is the text that follows the command's name.

use dojo_base::reason::Reason;

use super::{
    Interpreter, expansion,
    parser::{LINE_MAX, ParseError},
    set_variable,
    state::{Mode, PendingPrompt},
    variable,
    words::{CommandLine, strip_prefix_ignoring_case},
};
use crate::{
    files::FileError,
    support::wording::{ACCESS_DENIED, INCORRECT_SYNTAX, PATH_NOT_FOUND},
};

impl Interpreter<'_, '_> {
    /// Expands a simple command, then runs it as a built-in or an external program.
    pub(super) fn run_command(&mut self, text: &str) {
        let text = self.expand_at_run_time(text.strip_prefix('@').unwrap_or(text));
        if text.len() > LINE_MAX {
            self.report_parse_error(ParseError::TooLong);
            return;
        }

        let line = CommandLine::new(&text);
        let name = if line.quoted {
            String::new()
        } else {
            line.command.to_ascii_lowercase()
        };
        let tail = line.tail.trim_matches([' ', '\t']);

        // Assume success. If the command fails, it sets `has_failed` itself.
        self.shell.cmd.has_failed = false;
        match name.as_str() {
            "" if !line.quoted => {}
            "c:" => {}
            drive if drive.len() == 2 && drive.ends_with(':') => {
                let message = "The system cannot find the drive specified.";
                self.fail(drive, Reason::NoSuchFile, 1, message);
            }
            command if tail == "/?" && self.context.is_built_in(command) => {
                self.shell
                    .report_unsupported(&format!("{command} /?"), self.context);
            }
            "cd" | "chdir" => self.run_cd(tail),
            "pushd" => {
                let previous = self.shell.directory.clone();
                self.run_cd(tail);
                if !self.shell.cmd.has_failed {
                    self.shell.cmd.directories.push(previous);
                }
            }
            "popd" => {
                if let Some(directory) = self.shell.cmd.directories.pop() {
                    self.shell.directory = directory;
                }
            }
            "echo" => self.run_echo(&line.tail),
            "set" => self.run_set(line.tail.trim_start_matches([' ', '\t'])),
            "path" if tail.is_empty() => {
                let path = variable(self.shell, "path", self.context).unwrap_or_default();
                self.context.print_line(&format!("PATH={path}"));
            }
            "path" => set_variable(
                self.shell,
                "Path",
                tail.trim_start_matches('='),
                self.context,
            ),
            "rem" | "title" | "color" => {}
            "pause" => self.shell.cmd.pending_prompt = Some(PendingPrompt::Pause),
            "goto" => self.run_goto(tail),
            "shift" => {
                if let Some(batch) = self.shell.cmd.current_batch()
                    && batch.arguments.len() > 1
                {
                    batch.arguments.remove(1);
                }
            }
            "setlocal" => self.run_setlocal(tail),
            "endlocal" => self.run_endlocal(),
            "call" => self.run_call(tail),
            "exit" => self.run_exit(tail),
            _ => self.start_program(&line),
        }
    }

    /// Changes the working directory, or prints it if there's no argument. All of `tail` is the
    /// path, so a path with spaces doesn't need quotes.
    fn run_cd(&mut self, tail: &str) {
        let unquoted = tail
            .strip_prefix("/d ")
            .or_else(|| tail.strip_prefix("/D "))
            .unwrap_or(tail)
            .replace('"', "");
        let target = unquoted.trim();
        if target.is_empty() || target.eq_ignore_ascii_case("c:") {
            let directory = self.display_directory();
            self.context.print_line(&directory);
            return;
        }

        let style = self.context.files().style();
        let directory = style.resolve(&self.shell.directory, target);
        if let Err(error) = self.shell.change_directory(&directory, self.context) {
            let message = match error {
                FileError::NotADirectory => "The directory name is invalid.",
                FileError::Missing | FileError::IsADirectory => PATH_NOT_FOUND,
                _ => ACCESS_DENIED,
            };
            self.fail("cd", Reason::NoSuchFile, 1, message);
        }
    }

    /// Runs `echo`, which prints a message, turns command echoing on or off, or shows the current
    /// setting. `tail` starts with the delimiter after `echo`, which isn't printed.
    fn run_echo(&mut self, tail: &str) {
        match tail.trim().to_ascii_lowercase().as_str() {
            "on" => self.shell.cmd.echo_off = false,
            "off" => self.shell.cmd.echo_off = true,
            "" => {
                let state = if self.shell.cmd.echo_off { "off" } else { "on" };
                self.context.print_line(&format!("ECHO is {state}."));
            }
            _ => self.context.print_line(tail.get(1..).unwrap_or_default()),
        }
    }

    fn run_set(&mut self, tail: &str) {
        match tail.get(..2) {
            Some("/p" | "/P") => self.prompt_for_variable(&tail[2..]),
            Some("/a" | "/A") => self.evaluate_arithmetic(&tail[2..]),
            _ => {
                let assignment = strip_outer_quotes(tail);
                match assignment.split_once('=') {
                    Some(("", _)) => self.fail("set", Reason::Usage, 1, INCORRECT_SYNTAX),
                    Some((name, value)) => set_variable(self.shell, name, value, self.context),
                    None => self.list_variables(assignment.trim()),
                }
            }
        }
    }

    /// Prints the variables whose names start with `prefix`, ignoring case.
    fn list_variables(&mut self, prefix: &str) {
        let mut names: Vec<String> = self.context.all_variables().into_keys().collect();
        names.extend(self.shell.cmd.variables.keys().cloned());
        names.sort_by_key(|name| name.to_ascii_lowercase());
        names.dedup_by(|a, b| a.eq_ignore_ascii_case(b));

        let lines: Vec<String> = names
            .iter()
            .filter(|name| strip_prefix_ignoring_case(name, prefix).is_some())
            .filter_map(|name| {
                let value = super::variable_to_pass_on(self.shell, name, self.context)?;
                Some(format!("{name}={value}"))
            })
            .collect();
        if lines.is_empty() {
            let message = format!("Environment variable {prefix} not defined");
            self.fail("set", Reason::Usage, 1, &message);
        } else {
            self.context.print_line(&lines.join("\n"));
        }
    }

    /// Runs `set /p NAME=prompt`, which shows `prompt` and stores the user's answer in `NAME`.
    fn prompt_for_variable(&mut self, tail: &str) {
        match strip_outer_quotes(tail.trim_start()).split_once('=') {
            Some((name, prompt)) if !name.is_empty() => {
                let text = strip_outer_quotes(prompt).to_owned();
                self.shell.cmd.pending_prompt =
                    Some(PendingPrompt::Variable(name.to_owned(), text));
            }
            _ => self.fail("set", Reason::Usage, 1, INCORRECT_SYNTAX),
        }
    }

    /// Saves the variables so that they can be restored by `endlocal` or when the batch file ends.
    /// Only one level is saved per batch file, and `setlocal` has no effect outside a batch file.
    fn run_setlocal(&mut self, tail: &str) {
        let cmd = &mut self.shell.cmd;
        let variables = cmd.variables.clone();
        let Some(batch) = cmd.current_batch() else {
            return;
        };
        batch.saved_variables.get_or_insert(variables);

        for option in tail.split_whitespace() {
            match option.to_ascii_lowercase().as_str() {
                "enabledelayedexpansion" => cmd.delayed_expansion = true,
                "disabledelayedexpansion" => cmd.delayed_expansion = false,
                _ => {}
            }
        }
    }

    fn run_endlocal(&mut self) {
        let cmd = &mut self.shell.cmd;
        if let Some(batch) = cmd.current_batch()
            && let Some(variables) = batch.saved_variables.take()
        {
            cmd.delayed_expansion = batch.saved_delayed_expansion;
            cmd.variables = variables;
        }
    }

    /// Implements `call`, which runs a command, batch file, or label and then returns to the
    /// caller. `%` variables were already expanded before parsing, but `call` expands them again.
    fn run_call(&mut self, tail: &str) {
        let batch = self.shell.cmd.current_batch().cloned();
        let parameters = batch
            .as_ref()
            .map(|batch| (batch.name.as_str(), batch.arguments.as_slice()));
        let text = expansion::expand_percent(tail, parameters, |name| {
            variable(self.shell, name, self.context)
        });

        if text.starts_with(':') {
            let (label, tail) = text.split_at(text.find([' ', '\t']).unwrap_or(text.len()));
            self.call_label(label, tail);
            return;
        }

        // Strip repeated `call` keywords here, since recursing on each could overflow the stack.
        let mut command = text.trim_start();
        while let Some(rest) = strip_prefix_ignoring_case(command, "call ") {
            command = rest.trim_start();
        }
        self.in_call = true;
        self.run_command(command);
        self.in_call = false;
    }

    /// Exits the shell. In a batch file, `exit /b` exits only that file.
    fn run_exit(&mut self, tail: &str) {
        let after_switch = strip_prefix_ignoring_case(tail, "/b");
        let status = after_switch.unwrap_or(tail).trim().parse().ok();

        if after_switch.is_some()
            && let Some(batch) = self.unwind_to_batch()
        {
            self.end_batch(batch);
            self.shell.status = status.unwrap_or(self.shell.status);
            self.shell.cmd.has_failed = self.shell.status != 0;
            return;
        }

        let default_status = match self.shell.cmd.mode {
            Mode::OneShot => self.shell.status,
            Mode::Login | Mode::Interactive => 0,
        };
        self.exit_status = Some(status.unwrap_or(default_status));
    }
}

/// If `text` starts with a quote, returns what's between that quote and the last one. Otherwise,
/// returns `text` unchanged.
fn strip_outer_quotes(text: &str) -> &str {
    let Some(rest) = text.strip_prefix('"') else {
        return text;
    };
    rest.rsplit_once('"').map_or(rest, |(quoted, _)| quoted)
}
