//! The Bash built-ins that need access to the shell's state (`docs/reference/host.md` §4).
//!
//! Bash's other built-ins, such as `echo`, are implemented as ordinary programs. Most of the
//! `run_*` methods here return the command's exit status.

use std::str::FromStr;

use super::{
    Expander, PendingRead, Shell,
    command::LL_ALIAS,
    interpreter::{Flow, Frame},
    script::Step,
    variables::is_identifier,
};
use crate::{
    kernel::{context::ProgramContext, streams::Source},
    support::wording,
};

const READ_USAGE: &str = "read: usage: read [-ers] [-a array] [-d delim] [-i text] [-n nchars] \
                          [-N nchars] [-p prompt] [-t timeout] [-u fd] [name ...]";

impl Shell {
    /// Runs the built-in `name`, or returns `None` if there's no such built-in. `variables` holds
    /// the assignments before the command name, such as the `IFS=:` in `IFS=: read a b`.
    pub(super) fn run_built_in(
        &mut self,
        name: &str,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Option<Flow> {
        self.status = match name {
            ":" | "wait" => 0,
            "cd" => self.run_cd(arguments, context),
            "export" => self.run_export(arguments, context),
            "unset" => {
                for name in arguments.iter().filter(|name| !name.starts_with('-')) {
                    self.unset(name, context);
                    self.bash.functions.remove(name);
                }
                0
            }
            "local" => {
                for argument in arguments {
                    let (name, value) = argument.split_once('=').unwrap_or((argument, ""));
                    self.set_local(name, value, context);
                }
                0
            }
            "let" => self.run_let(arguments, context),
            "umask" => {
                context.print_line("0002");
                0
            }
            "set" => self.run_set(arguments, context),
            "shift" => self.run_shift(arguments),
            "alias" => self.run_alias(arguments, context),
            "unalias" => {
                for name in arguments {
                    self.bash.aliases.remove(name);
                }
                0
            }
            "history" => self.run_history(arguments, context),
            "read" => return Some(self.run_read(arguments, variables, context)),
            "break" | "continue" => {
                let levels = parse_first(arguments).unwrap_or(1);
                self.break_or_continue(levels, name == "continue", context);
                0
            }
            "return" => self.run_return(arguments, context),
            "exit" | "logout" => return Some(self.run_exit(name, arguments, context)),
            "source" | "." => self.run_source(name, arguments, context),
            "eval" => {
                self.load_script(&arguments.join(" "), context);
                self.status
            }
            "command" => match arguments {
                [] => 0,
                [option, names @ ..] if option == "-v" => self.run_command_v(names, context),
                [name, arguments @ ..] => {
                    return Some(self.run_built_in_or_program(name, arguments, variables, context));
                }
            },
            "exec" => return Some(self.run_exec(arguments, variables, context)),
            "type" => self.run_type(arguments, context),
            _ => return None,
        };
        Some(Flow::Continue)
    }

    fn run_cd(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let home = self.variable("HOME", context).unwrap_or_default();
        let target = match arguments {
            [] => home.as_str(),
            [path] => path,
            _ => {
                self.print_error("cd: too many arguments", context);
                return 1;
            }
        };

        let directory = if target == "-" {
            let Some(directory) = self.last_directory.clone() else {
                self.print_error("cd: OLDPWD not set", context);
                return 1;
            };
            context.print_line(&context.files().style().display(&directory));
            directory
        } else {
            context.resolve(target)
        };

        if let Err(error) = self.change_directory(&directory, context) {
            self.print_error(
                &format!("cd: {target}: {}", wording::linux_error(error)),
                context,
            );
            context.report_rejection("cd", "no-such-file");
            return 1;
        }
        0
    }

    fn run_export(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() || arguments == ["-p"] {
            for (name, value) in self.exported() {
                context.print_line(&format!("declare -x {name}=\"{value}\""));
            }
            return 0;
        }

        let mut status = 0;
        for argument in arguments {
            let (name, value) = match argument.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (argument.as_str(), None),
            };
            if !is_identifier(name) {
                let message = format!("export: `{argument}': not a valid identifier");
                self.print_error(&message, context);
                context.report_rejection("export", "usage");
                status = 1;
                continue;
            }
            if let Some(value) = value {
                self.set_variable(name, value, context);
            }
            self.export(name, context);
        }
        status
    }

    /// Runs `let`, which evaluates each expression and succeeds if the last result is nonzero.
    fn run_let(&mut self, expressions: &[String], context: &mut ProgramContext) -> i32 {
        let mut last = 0;
        for expression in expressions {
            match Expander::new(self, context).expand_arithmetic(expression) {
                Ok(result) => last = result,
                Err(halt) => {
                    self.handle_halt(halt, context);
                    return self.status;
                }
            }
        }
        i32::from(last == 0)
    }

    /// Runs `set`, which changes shell options or positional parameters. With no arguments, it
    /// lists the exported variables.
    fn run_set(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        match arguments.first().map(String::as_str) {
            Some("--") => self.bash.arguments = arguments[1..].to_vec(),
            Some(flags) if flags.starts_with(['-', '+']) => {
                let long_name = arguments.get(1).map_or("", String::as_str);
                self.apply_option_flags(flags, long_name, context);
            }
            Some(_) => self.bash.arguments = arguments.to_vec(),
            None => {
                for (name, value) in self.exported() {
                    context.print_line(&format!("{name}={value}"));
                }
            }
        }
        0
    }

    /// Applies a group of `set` flags, such as `-eu` or `+x`. `long_name` is the argument of `-o`.
    fn apply_option_flags(&mut self, flags: &str, long_name: &str, context: &mut ProgramContext) {
        let enables = flags.starts_with('-');
        for flag in flags[1..].chars() {
            let letter = match (flag, long_name) {
                ('o', "errexit") => 'e',
                ('o', "nounset") => 'u',
                ('o', "xtrace") => 'x',
                _ => flag,
            };
            self.bash.options.retain(|enabled| enabled != letter);
            match letter {
                'e' | 'u' | 'x' if enables => self.bash.options.push(letter),
                'o' if enables => context.console.notice(format!(
                    "set -o {long_name} has no effect in the simulator."
                )),
                _ => {}
            }
        }
    }

    fn run_shift(&mut self, arguments: &[String]) -> i32 {
        let count = parse_first(arguments).unwrap_or(1);
        if count > self.bash.arguments.len() {
            return 1;
        }
        self.bash.arguments.drain(..count);
        0
    }

    fn run_alias(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            // `ll` is predefined and isn't stored in `aliases`, so print it separately.
            if self.bash.is_interactive() && !self.bash.aliases.contains_key("ll") {
                context.print_line(&format!("alias ll='{LL_ALIAS}'"));
            }
            for (name, definition) in &self.bash.aliases {
                context.print_line(&format!("alias {name}='{definition}'"));
            }
            return 0;
        }

        let mut status = 0;
        for argument in arguments {
            if let Some((name, definition)) = argument.split_once('=') {
                self.bash.aliases.insert(name.to_owned(), definition.into());
            } else if let Some(definition) = self.bash.aliases.get(argument) {
                context.print_line(&format!("alias {argument}='{definition}'"));
            } else {
                self.print_error(&format!("alias: {argument}: not found"), context);
                status = 1;
            }
        }
        status
    }

    fn run_history(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let count = match arguments.first().map(String::as_str) {
            None => self.bash.history.len(),
            Some("-c") => {
                self.bash.history.clear();
                return 0;
            }
            Some(argument) => {
                let Ok(count) = argument.parse() else {
                    let message = format!("history: {argument}: numeric argument required");
                    self.print_error(&message, context);
                    return 1;
                };
                count
            }
        };

        let skipped = self.bash.history.len().saturating_sub(count);
        for (index, command) in self.bash.history.iter().enumerate().skip(skipped) {
            let number = self.bash.history_offset + index + 1;
            context.print_line(&format!("{number:>5}  {command}"));
        }
        0
    }

    /// Runs `read`. If standard input is a pipe that holds a full line or is closed, the command
    /// finishes right away. Otherwise, the shell waits for a line and calls [`Self::finish_read`].
    fn run_read(
        &mut self,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Flow {
        let Some(mut read) = self.parse_read_arguments(arguments, context) else {
            return Flow::Continue;
        };
        read.separators = variables
            .iter()
            .find(|(name, _)| name == "IFS")
            .map(|(_, value)| value.clone());

        let Source::Pipe(pipe) = context.streams.input else {
            self.bash.pending_read = Some(read);
            return Flow::Wait;
        };

        // `read` shows its prompt only when the input is a terminal.
        read.prompt.clear();
        let has_line = context.pipes.unread(pipe).contains(&b'\n');
        if !has_line && !context.input_is_closed(pipe) {
            self.bash.pending_read = Some(read);
            return Flow::Wait;
        }

        let bytes = context.pipes.take_line(pipe);
        context.report_invalid_utf_8("read", &bytes);
        let text = String::from_utf8_lossy(&bytes);
        let full_line = text.strip_suffix('\n');
        self.status = i32::from(full_line.is_none());
        self.assign_fields(&read, full_line.unwrap_or(&text), context);
        Flow::Continue
    }

    /// Parses the arguments of `read`. If an option is invalid or unsupported, reports it, sets the
    /// exit status, and returns `None`.
    fn parse_read_arguments(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Option<PendingRead> {
        let mut read = PendingRead {
            prompt: String::new(),
            hidden: false,
            names: Vec::new(),
            separators: None,
        };
        let mut arguments = arguments.iter();
        while let Some(argument) = arguments.next() {
            let Some(flags) = argument.strip_prefix('-').filter(|flags| !flags.is_empty()) else {
                read.names.push(argument.clone());
                continue;
            };
            for (index, flag) in flags.char_indices() {
                match flag {
                    's' => read.hidden = true,
                    'r' | 'e' => {}
                    'p' => {
                        let attached = &flags[index + 1..];
                        read.prompt = if attached.is_empty() {
                            arguments.next().cloned().unwrap_or_default()
                        } else {
                            attached.to_owned()
                        };
                        break;
                    }
                    'a' | 'd' | 'i' | 'n' | 'N' | 't' | 'u' => {
                        self.report_unsupported(&format!("read -{flag}"), context);
                        return None;
                    }
                    _ => {
                        self.print_error(&format!("read: -{flag}: invalid option"), context);
                        context.print_error_line(READ_USAGE);
                        self.status = 2;
                        return None;
                    }
                }
            }
        }
        Some(read)
    }

    /// Assigns `line` to the variables of the waiting `read` command, if there is one.
    pub(super) fn finish_read(&mut self, line: &str, context: &ProgramContext) {
        if let Some(read) = self.bash.pending_read.take() {
            self.status = 0;
            self.assign_fields(&read, line, context);
        }
    }

    /// Splits `line` into fields and assigns them to the `read` command's variables in order. The
    /// last variable gets the rest of the line.
    fn assign_fields(&mut self, read: &PendingRead, line: &str, context: &ProgramContext) {
        let separators = read
            .separators
            .clone()
            .unwrap_or_else(|| self.field_separators(context));
        let is_separator = |c: char| separators.contains(c);
        let is_padding = |c: char| c.is_whitespace() && is_separator(c);

        let mut rest = line.trim_matches(is_padding);
        let Some((last_name, names)) = read.names.split_last() else {
            self.set_variable("REPLY", rest, context);
            return;
        };
        for name in names {
            let (field, after) = rest.split_at(rest.find(is_separator).unwrap_or(rest.len()));
            self.set_variable(name, field, context);

            // Skip one separator, along with the whitespace around it.
            rest = after.trim_start_matches(is_padding);
            rest = rest.strip_prefix(is_separator).unwrap_or(rest);
            rest = rest.trim_start_matches(is_padding);
        }
        self.set_variable(last_name, rest, context);
    }

    fn run_return(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let status = parse_first(arguments).unwrap_or(self.status);
        while let Some(frame) = self.bash.frames.last()
            && !frame.can_return()
        {
            self.pop_frame(context);
        }
        self.pop_frame(context);
        status
    }

    /// Runs `exit` or `logout`. Without an argument, the shell exits with the last command's
    /// status.
    fn run_exit(&mut self, name: &str, arguments: &[String], context: &mut ProgramContext) -> Flow {
        if name == "logout" && !self.can_log_out() {
            self.print_error("logout: not login shell: use `exit'", context);
            self.reject(name, "usage", 1, context);
            return Flow::Continue;
        }

        self.print_exit_message(context);
        let Some((argument, extra)) = arguments.split_first() else {
            return Flow::Exit;
        };
        let Ok(status) = argument.trim().parse::<i64>() else {
            self.print_error(
                &format!("exit: {argument}: numeric argument required"),
                context,
            );
            self.status = 255;
            return Flow::Exit;
        };
        if !extra.is_empty() {
            self.print_error("exit: too many arguments", context);
            self.reject("exit", "usage", 1, context);
            return Flow::Continue;
        }

        // The operating system keeps only the low byte of an exit status.
        self.status = (status & 0xff) as i32;
        Flow::Exit
    }

    /// Runs a file's commands in the current shell. `name` is either `source` or `.`.
    fn run_source(
        &mut self,
        name: &str,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> i32 {
        let Some((file, arguments)) = arguments.split_first() else {
            self.print_error(&format!("{name}: filename argument required"), context);
            context.print_error_line(&format!("{name}: usage: {name} filename [arguments]"));
            return 2;
        };
        let text = match context.read(file) {
            Ok(bytes) => String::from_utf8_lossy(bytes).into_owned(),
            Err(error) => {
                self.print_error(&format!("{file}: {}", wording::linux_error(error)), context);
                context.report_rejection(name, "no-such-file");
                return 1;
            }
        };

        let outer_arguments = self.bash.arguments.clone();
        if !arguments.is_empty() {
            self.bash.arguments = arguments.to_vec();
        }

        let depth = self.bash.frames.len();
        self.load_script(&text, context);
        if self.bash.frames.len() > depth {
            self.current_frame().saved_arguments = Some(outer_arguments);
        } else {
            self.bash.arguments = outer_arguments;
        }
        self.status
    }

    /// Runs `exec`. The program doesn't really replace the shell: the shell runs it and then exits.
    fn run_exec(
        &mut self,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Flow {
        let Some((name, arguments)) = arguments.split_first() else {
            return Flow::Continue;
        };
        let flow = self.start_program(name, arguments, variables, context);

        // An interactive shell keeps running if the program couldn't be started.
        if flow != Flow::Continue || !self.bash.is_interactive() {
            self.bash.frames.push(Frame::new([Step::Exit].into()));
        }
        flow
    }

    /// Runs `command -v`, which succeeds if it finds at least one of `names`.
    fn run_command_v(&self, names: &[String], context: &mut ProgramContext) -> i32 {
        let descriptions: Vec<String> = names
            .iter()
            .filter_map(|name| self.describe_command(name, context))
            .collect();
        for description in &descriptions {
            context.print_line(description);
        }
        i32::from(descriptions.is_empty())
    }

    /// Returns the line that `command -v` prints for `name`, or `None` if there's no such command.
    fn describe_command(&self, name: &str, context: &ProgramContext) -> Option<String> {
        if let Some(definition) = self.bash.aliases.get(name) {
            Some(format!("alias {name}='{definition}'"))
        } else if self.bash.functions.contains_key(name) || context.is_built_in(name) {
            Some(name.to_owned())
        } else {
            context.program_path(name)
        }
    }

    fn run_type(&self, names: &[String], context: &mut ProgramContext) -> i32 {
        let mut status = 0;
        for name in names {
            if let Some(definition) = self.bash.aliases.get(name) {
                context.print_line(&format!("{name} is aliased to `{definition}'"));
            } else if self.bash.functions.contains_key(name) {
                context.print_line(&format!("{name} is a function"));
            } else if context.is_built_in(name) {
                context.print_line(&format!("{name} is a shell builtin"));
            } else if let Some(path) = context.program_path(name) {
                context.print_line(&format!("{name} is {path}"));
            } else {
                self.print_error(&format!("type: {name}: not found"), context);
                status = 1;
            }
        }
        status
    }
}

fn parse_first<T: FromStr>(arguments: &[String]) -> Option<T> {
    arguments.first()?.parse().ok()
}
