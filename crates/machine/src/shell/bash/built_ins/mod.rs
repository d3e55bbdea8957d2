//! The Bash built-ins that need access to the shell's state (`docs/reference/host.md` §4).
//!
//! Bash's other built-ins, such as `echo`, are implemented as ordinary programs. Most of the
//! `run_*` methods here return the command's exit status.

mod alias;
mod cd;
mod declare;
mod fields;
mod flags;
mod getopts;
mod hash;
mod listing;
mod lookup;
mod options;
mod read;
mod source;
mod trap;
mod unset;

use std::collections::BTreeMap;

pub(crate) use self::{options::report_no_effect, read::PendingRead};
use dojo_base::reason::Reason;

use super::{
    Expander, Halt, Shell, Version, arithmetic,
    assignment::Elements,
    frame::Frame,
    interpreter::Flow,
    script::Step,
    variables::{mentions, split_reference},
};
use crate::{kernel::context::ProgramContext, programs::printf, support::integer::parse_integer};

/// A command whose words have been expanded.
#[derive(Clone, Copy)]
pub(super) struct Invocation<'a> {
    pub name: &'a str,
    pub arguments: &'a [String],
    /// The assignments before the command name, such as the `IFS=:` in `IFS=: read a b`.
    pub variables: &'a [(String, String)],
    /// The array literals among the arguments, by variable name.
    pub arrays: &'a BTreeMap<String, Elements>,
    /// Whether to ignore `PATH`, as `command -p` does.
    pub uses_default_path: bool,
}

impl Invocation<'_> {
    /// Returns the value that's assigned to `name` for just this command, if any.
    fn variable(&self, name: &str) -> Option<&str> {
        let (_, value) = self.variables.iter().rfind(|(other, _)| other == name)?;
        Some(value)
    }
}

/// Returns `true` if the command `name` treats its arguments as assignments.
pub(crate) fn is_declaration(name: &str) -> bool {
    matches!(
        name,
        "declare" | "export" | "local" | "readonly" | "typeset"
    )
}

impl Shell {
    /// Runs a command that isn't an alias or a function. An error in a built-in fails only that
    /// command.
    pub(super) fn run_built_in_or_program(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        self.dispatch(invocation, context).or_else(|halt| {
            let status = self.report_failure(invocation.name, halt, context)?;
            Ok(self.finish_with(status))
        })
    }

    fn dispatch(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        let Invocation {
            name, arguments, ..
        } = *invocation;
        let words: Vec<_> = arguments.iter().map(String::as_str).collect();
        // An earlier command on the same line may have changed the environment.
        context.variables = self.exported();

        self.warn_about_temporary_variables(invocation, context);
        if !is_declaration(name) {
            context.examine_command(name, arguments);
        }
        let status = match (name, words.as_slice()) {
            (_, ["--help", ..]) if Version::of(context) == Version::V5_2 && has_help(name) => {
                return Err(Halt::Unsupported(format!("{name} --help")));
            }
            // This usually comes from `"$!"`, whose command has already run in the foreground.
            ("wait", [""]) => {
                options::report_no_effect("wait with an empty process ID", context);
                0
            }
            ("wait", [_, ..]) => {
                return Err(Halt::Unsupported(
                    "waiting for background processes".to_owned(),
                ));
            }
            (":" | "wait", _) => 0,
            ("cd", _) => self.run_cd(invocation, context)?,
            _ if is_declaration(name) => self.run_declare(invocation, context)?,
            ("unset", _) => self.run_unset(invocation, context)?,
            ("let", _) => self.run_let(arguments, context)?,
            ("umask", []) => {
                context.print_line("0002");
                0
            }
            ("umask", _) => {
                options::report_no_effect(&format!("umask {}", words.join(" ")), context);
                0
            }
            ("set", _) => self.run_set(arguments, context)?,
            ("shopt", _) => self.run_shopt(arguments, context)?,
            ("shift", _) => self.run_shift(arguments)?,
            ("getopts", _) => self.run_getopts(arguments, context)?,
            ("trap", _) => self.run_trap(arguments, context)?,
            ("alias", _) => self.run_alias(arguments, context),
            ("unalias", _) => self.run_unalias(arguments, context),
            ("history", _) => self.run_history(arguments, context)?,
            ("read", _) => return self.run_read(invocation, context),
            ("mapfile" | "readarray", _) => return self.run_mapfile(arguments, context),
            ("break" | "continue", _) => self.run_break(name, arguments, context)?,
            ("return", _) => self.run_return(arguments, context)?,
            ("exit" | "logout", _) => return Ok(self.run_exit(name, arguments, context)),
            ("source" | ".", _) => self.run_source(invocation, context)?,
            ("eval", _) => self.run_eval(arguments, context),
            ("command" | "builtin", _) => return self.run_wrapped(*invocation, context),
            ("exec", [option, ..]) if option.starts_with('-') && *option != "--" => {
                return Err(Halt::Unsupported(format!("exec {option}")));
            }
            ("exec", _) => return Ok(self.run_exec(invocation, context)),
            ("type", _) => self.run_type(invocation, context)?,
            ("hash", _) => self.run_hash(invocation, context)?,
            ("printf", ["-v", reference, ..]) => {
                self.run_printf_v(reference, &arguments[2..], context)?
            }
            ("printf", [option, ..]) if let Some(reference) = option.strip_prefix("-v") => {
                self.run_printf_v(reference, &arguments[1..], context)?
            }
            ("test", ["-v", reference]) | ("[", ["-v", reference, "]"]) => {
                i32::from(!Expander::for_built_in(self, context).is_set(reference)?)
            }
            _ if Self::is_shell_built_in(name) => return Ok(self.launch(name, invocation, context)),
            _ => return Ok(self.start_program(invocation, context)),
        };
        Ok(self.finish_with(status))
    }

    /// Shows a warning for a command such as `n=1 let n++`, whose built-in uses a variable that was
    /// assigned just for it.
    fn warn_about_temporary_variables(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) {
        let Invocation {
            name,
            arguments,
            variables,
            ..
        } = *invocation;
        let takes_names = match name {
            "getopts" | "let" | "mapfile" | "read" | "readarray" => true,
            "[" | "printf" | "test" => arguments.first().is_some_and(|it| it == "-v"),
            _ => is_declaration(name),
        };
        let is_used =
            |(variable, _): &(String, String)| arguments.iter().any(|it| mentions(it, variable));
        if takes_names && variables.iter().any(is_used) {
            Expander::new(self, context).warn(&format!(
                "how {name} uses a temporary variable, as in x=1 {name} x"
            ));
        }
    }

    fn finish_with(&mut self, status: i32) -> Flow {
        self.status = status;
        Flow::Continue
    }

    /// Returns the value that a built-in sees for the variable `name`.
    fn variable_for(
        &self,
        invocation: &Invocation,
        name: &str,
        context: &ProgramContext,
    ) -> Option<String> {
        let temporary = invocation.variable(name).map(String::from);
        temporary.or_else(|| self.variable(name, context))
    }

    /// Runs `break` or `continue`. An error also ends the loop, which might have no other way out.
    fn run_break(
        &mut self,
        name: &str,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        // Outside of a loop, the arguments aren't checked.
        let arguments = if self.is_in_loop(Version::of(context)) {
            arguments
        } else {
            &[]
        };
        match number_argument(name, arguments) {
            Ok(Some(..=0)) => {
                return Err(Halt::Unsupported(format!(
                    "{name} with a count less than 1"
                )));
            }
            Ok(levels) => {
                let levels = usize::try_from(levels.unwrap_or(1)).unwrap_or(usize::MAX);
                self.break_or_continue(levels, name == "continue", context);
            }
            Err(halt) => {
                self.report_failure(name, halt, context)?;
                self.abort(self.status | 128, context);
            }
        }
        Ok(self.status)
    }

    /// Runs `printf -v`, which assigns its output to the variable or element `reference`.
    fn run_printf_v(
        &mut self,
        reference: &str,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let Some((_, subscript)) = split_reference(reference) else {
            self.report_failure("printf", Halt::invalid_identifier(reference), context)?;
            return Ok(2);
        };
        if subscript.is_some_and(|index| index.parse().is_ok_and(|index: i64| index < 0)) {
            Version::of(context).reject_if_4_2("a negative index after printf -v")?;
        }
        let (output, status) = printf::format(arguments, context);
        // A usage error leaves the variable unchanged.
        if status == 2 {
            return Ok(status);
        }
        let mut expander = Expander::for_built_in(self, context);
        let text = expander.decode("printf -v", &output);
        match expander.assign_reference(reference, &text) {
            // Bash 4.2 reports a failed assignment but ignores it in the exit status.
            Err(halt) if Version::of(context) == Version::V4_2 => {
                self.report_failure("", halt, context).map(|_| status)
            }
            result => result.map(|()| status),
        }
    }

    /// Runs `let`, which evaluates each expression and succeeds if the last result is nonzero.
    fn run_let(
        &mut self,
        expressions: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        if expressions.is_empty() {
            return Err(Halt::Error("expression expected".to_owned()));
        }
        let mut expander = Expander::for_built_in(self, context);
        let mut last = 0;
        for expression in expressions {
            last = arithmetic::evaluate(expression, &mut expander)?;
        }
        Ok(i32::from(last == 0))
    }

    fn run_shift(&mut self, arguments: &[String]) -> Result<i32, Halt> {
        let count = number_argument("shift", arguments)?.unwrap_or(1);
        if count < 0 {
            return Err(Halt::Error(format!("{count}: shift count out of range")));
        }
        let count = usize::try_from(count).unwrap_or(usize::MAX);
        if count > self.bash.arguments.len() {
            return Ok(1);
        }
        self.bash.arguments.drain(..count);
        Ok(0)
    }

    /// Returns `true` if `return` has somewhere to go. After a fatal signal, it can't leave the `EXIT`
    /// trap.
    fn can_return(&self) -> bool {
        let is_killed = self.bash.process.signal_status.is_some();
        self.bash
            .frames
            .iter()
            .rev()
            .take_while(|frame| !(is_killed && frame.is_exit_trap()))
            .any(Frame::can_return)
    }

    fn run_return(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        // Bash 4.2 mistakes a negative status for an option.
        if Version::of(context) == Version::V4_2
            && let Err(status) = self.parse_flags(arguments, "", "return [n]", context)
        {
            return Ok(status);
        }
        if !self.can_return() {
            let message = "return: can only `return' from a function or sourced script";
            self.print_error(message, context);
            let is_4_2 = Version::of(context) == Version::V4_2;
            return Ok(if is_4_2 { 1 } else { 2 });
        }
        let mut status = match number_argument("return", arguments) {
            Ok(Some(number)) => (number & 0xff) as i32,
            Ok(None) if Version::of(context) == Version::V4_2 => self.status,
            Ok(None) => self.implicit_status(|frame| frame.is_trap, context),
            Err(halt) => {
                self.report_failure("return", halt, context)?;
                invalid_number_status(context)
            }
        };
        while let Some(frame) = self.bash.frames.last()
            && !frame.can_return()
        {
            // Bash 4.2 ignores the argument when returning out of a trap.
            if frame.is_trap && Version::of(context) == Version::V4_2 {
                status = self.status;
            }
            self.pop_frame(context);
        }
        self.warn_about_return_from_subshell(context);
        self.pop_frame(context);
        Ok(status)
    }

    /// Runs `exit` or `logout`. Without an argument, the shell exits with the last command's
    /// status. Commands in the `EXIT` trap don't count.
    fn run_exit(&mut self, name: &str, arguments: &[String], context: &mut ProgramContext) -> Flow {
        if name == "logout" && !self.can_log_out() {
            self.print_error("logout: not login shell: use `exit'", context);
            self.reject(name, Reason::Usage, 1, context);
            return Flow::Continue;
        }

        self.print_exit_message(context);
        let Some((argument, extra)) = operands(arguments).split_first() else {
            self.status = self.implicit_status(Frame::is_exit_trap, context);
            return Flow::Exit;
        };
        let Ok(status) = parse_integer::<i64>(argument) else {
            self.print_error(
                &format!("exit: {argument}: numeric argument required"),
                context,
            );
            self.status = invalid_number_status(context);
            return Flow::Exit;
        };
        if !extra.is_empty() {
            self.print_error("exit: too many arguments", context);
            self.reject("exit", Reason::Usage, 1, context);
            self.unwind_to_top_level(context);
            return Flow::Continue;
        }

        // The operating system keeps only the low byte of an exit status.
        self.status = (status & 0xff) as i32;
        if self.record_exit(self.status, context) {
            self.abort(self.status, context);
            return Flow::Continue;
        }
        Flow::Exit
    }

    /// Runs `exec`. The program doesn't really replace the shell: the shell runs it and then exits.
    fn run_exec(&mut self, invocation: &Invocation, context: &mut ProgramContext) -> Flow {
        let Some((name, arguments)) = operands(invocation.arguments).split_first() else {
            return self.finish_with(0);
        };
        let program = Invocation {
            name,
            arguments,
            ..*invocation
        };
        let flow = self.start_program(&program, context);

        // An interactive shell keeps running if the program couldn't be started.
        if flow != Flow::Continue || !self.bash.is_interactive() {
            if flow == Flow::Continue && self.bash.traps.contains_key("EXIT") {
                Expander::new(self, context).warn("the EXIT trap after exec fails");
            }
            self.bash.traps.clear();
            self.bash.process.signal_status = None;
            self.bash.frames.push(Frame::new([Step::Exit].into()));
        }
        flow
    }
}

/// Returns `true` if `name` is a built-in that accepts `--help` in Bash 5.2.
fn has_help(name: &str) -> bool {
    Shell::is_shell_built_in(name)
        && !matches!(name, ":" | "[" | "echo" | "false" | "test" | "true")
}

/// Skips the `--` that even a built-in with no options accepts.
fn operands(arguments: &[String]) -> &[String] {
    match arguments {
        [first, rest @ ..] if first == "--" => rest,
        _ => arguments,
    }
}

/// Parses the optional number that a built-in such as `shift` takes.
fn number_argument(command: &str, arguments: &[String]) -> Result<Option<i64>, Halt> {
    let Some((text, extra)) = operands(arguments).split_first() else {
        return Ok(None);
    };
    let number = parse_integer(text)
        .map_err(|_| Halt::Error(format!("{text}: numeric argument required")))?;
    if !extra.is_empty() {
        return Err(Halt::Uncaught(format!("{command}: too many arguments")));
    }
    Ok(Some(number))
}

/// Returns the exit status of `exit` or `return` when its argument isn't a number.
fn invalid_number_status(context: &ProgramContext) -> i32 {
    match Version::of(context) {
        Version::V4_2 => 255,
        Version::V5_2 => 2,
    }
}
