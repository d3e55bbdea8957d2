//! Runs a simple command: resolves aliases, expands words, opens redirections, and then calls a
//! function, a built-in, or a program.

use std::collections::BTreeMap;

use dojo_base::{SIMULATOR, record::Kind};

use super::{
    Expander, Halt, Shell, Version,
    built_ins::{Invocation, report_no_effect},
    command_words::{check_subscripts, expand_assignments, expand_words, warn_about_array_order},
    frame::Frame,
    interpreter::{FRAMES_MAX, Flow},
    recording,
    script::{Assignment, CommandStep, Script},
    variables::Variable,
};
use crate::{
    kernel::{
        context::{Launch, PipelineStage, ProgramContext},
        launch::{self, LaunchError},
        streams::{Sink, Streams},
    },
    support::wording,
};

const ARGUMENT_BYTES_MAX: usize = 128 << 10;

impl Shell {
    pub(super) fn run_command(
        &mut self,
        command: CommandStep,
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        self.current_frame().set_line(command.line);

        let Some(raw_words) = self.expand_alias(&command, context)? else {
            return Ok(Flow::Continue);
        };
        check_subscripts(&raw_words)?;
        self.bash.is_expanding_words = true;
        let mut expander = Expander::new(self, context);
        expander.passes_values_on = true;
        let words = expand_words(&mut expander, &raw_words)?;
        warn_about_array_order(&mut expander, &raw_words, &command.arrays);
        let mut arrays = BTreeMap::new();
        for Assignment { name, elements, .. } in &command.arrays {
            let words = elements.clone().unwrap_or_default();
            arrays.insert(name.clone(), expander.expand_elements(&words)?);
        }
        let variables = expand_assignments(&mut expander, &command.assignments, words.is_empty())?;
        let substitutions_used = expander.substitutions_used;
        self.bash.is_expanding_words = false;
        recording::describe(context, |recorded| {
            recorded.words.clone_from(&words);
            recorded.assignments.clone_from(&variables);
        });
        if self.bash.has_option('x') {
            self.trace(&variables, &words, context);
        }

        let shadowed = self.bind_separators(&words, &variables, context);
        // Bash 5.2 looks past `command` before it forks.
        let skipped = usize::from(
            Version::of(context) == Version::V5_2
                && matches!(&*words, [first, next, ..] if first == "command" && !next.starts_with('-')),
        );
        let opened = match words.get(skipped) {
            Some(name) if !self.runs_in_shell(name) => {
                let opened =
                    self.open_for_program(&command.redirections, substitutions_used, context);
                opened.inspect(|_| self.drop_error_trap_if_replaced())
            }
            _ => self.open_redirections(&command.redirections, substitutions_used, context),
        };
        // A substitution inherits the value too, and restarting the step restores it afterward.
        if !opened.as_ref().is_err_and(Halt::restarts_step) {
            self.restore_variables(shadowed, context);
        }
        let Some(streams) = opened? else {
            return Ok(Flow::Continue);
        };
        // The terminal displays prompts itself, so they can't be sent through the reader.
        if words
            .split_first()
            .is_some_and(|(name, arguments)| is_bare_exec(name, arguments))
            && self.bash.is_interactive()
            && self.bash.readers.iter().any(|reader| {
                [&streams.output, &streams.errors].contains(&&Sink::Pipe(reader.pipe))
            })
        {
            self.bash
                .readers
                .retain(|reader| !streams.writes_to(reader.pipe));
            context.background.clear();
            return Err(Halt::Unsupported(
                "exec with >(…) outside of a script".to_owned(),
            ));
        }
        let Some((name, arguments)) = words.split_first() else {
            // With no command name, the exit status comes from the last command substitution, or is
            // 0 if there wasn't one.
            if !self.has_run_command_substitution(context) {
                self.status = 0;
            }
            return Ok(Flow::Continue);
        };

        let invocation = Invocation {
            name,
            arguments,
            variables: &variables,
            arrays: &arrays,
            uses_default_path: false,
        };
        if let Some(body) = self.bash.functions.get(name).cloned() {
            if self.bash.frames.len() >= FRAMES_MAX {
                context.console.notice(format!(
                    "{SIMULATOR} limits how deeply functions can call each other. A real shell \
                     allows much deeper recursion."
                ));
                return Err(Halt::Fatal(format!(
                    "{name}: maximum function nesting level exceeded ({FRAMES_MAX})"
                )));
            }
            self.call_function(body, &invocation, streams, context);
            return Ok(Flow::Continue);
        }
        self.run_with_streams(&invocation, streams, context)
    }

    /// In Bash 4.2, an `IFS` that's set for one built-in or function also affects its redirections,
    /// as in `IFS=: read a b <<< $line`. Returns the variables to restore afterward.
    fn bind_separators(
        &mut self,
        words: &[String],
        variables: &[(String, String)],
        context: &ProgramContext,
    ) -> Vec<(String, Option<Variable>)> {
        if Version::of(context) == Version::V4_2
            && let Some((name, value)) = variables.iter().rfind(|(name, _)| name == "IFS")
            && let Some(command) = words.first()
            && self.runs_in_shell(command)
        {
            let previous = self.store(name, Some(Variable::new(value.clone())), context);
            return vec![(name.clone(), previous)];
        }
        Vec::new()
    }

    pub(super) fn runs_in_shell(&self, name: &str) -> bool {
        self.bash.functions.contains_key(name) || Self::is_shell_built_in(name)
    }

    /// Pushes a frame for a function call. The assignments before the function's name, as in
    /// `NAME=value func`, stay exported until the function returns.
    fn call_function(
        &mut self,
        body: Script,
        invocation: &Invocation,
        streams: Streams,
        context: &mut ProgramContext,
    ) {
        recording::describe(context, |recorded| recorded.kind = Kind::Call);
        let arguments = invocation.arguments.to_vec();
        let mut frame = Frame::restoring(body, std::mem::replace(&mut context.streams, streams));
        frame.saved_arguments = Some(std::mem::replace(&mut self.bash.arguments, arguments));
        frame.function = Some(invocation.name.to_owned());
        frame.function_file = self.bash.function_files.get(invocation.name).cloned();
        if !self.bash.has_option('E') {
            frame.saved_error_trap = self.take_error_trap();
        }
        self.bash.frames.push(frame);
        self.bind_to_frame(invocation.variables, context);
    }

    /// Runs a built-in or program with the redirected `streams`, then restores the shell's own
    /// streams. If the command starts a script or has to wait in `read`, the redirections stay in
    /// place until the script or `read` finishes.
    fn run_with_streams(
        &mut self,
        invocation: &Invocation,
        streams: Streams,
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        let outer = std::mem::replace(&mut context.streams, streams);
        let depth = self.bash.frames.len();
        self.suspend_error_handling(invocation.name, Version::of(context));
        let flow = self.run_built_in_or_program(invocation, context);

        if self.bash.frames.len() > depth {
            // The command started a script, which keeps the redirections until it ends.
            self.bash.frames[depth].saved_streams = Some(outer);
            self.bash.frames[depth].ignores_outer_condition = true;
            self.bind_to_frame(invocation.variables, context);
        } else if is_bare_exec(invocation.name, invocation.arguments) {
            self.keep_streams(&context.streams);
        } else if self.bash.frames.len() < depth {
            // The command ended a script. Popping the script's frame already restored the streams.
        } else if self.bash.pending_read.is_some() {
            // Keep the redirections in place until `read` receives a line.
            self.bash
                .frames
                .push(Frame::restoring(Script::default(), outer));
            self.current_frame().is_reading = true;
        } else {
            context.streams = outer;
        }
        flow
    }

    /// Searches for a program and launches it, or reports why it can't run.
    pub(super) fn start_program(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Flow {
        context.report_changed_input();
        if invocation
            .arguments
            .iter()
            .chain(context.variables.values())
            .any(|it| it.len() >= ARGUMENT_BYTES_MAX)
        {
            Expander::new(self, context)
                .warn("Linux's 128 KiB limit on an argument or environment variable");
        }
        let path = self.locate_and_hash(invocation, context);
        self.launch(
            path.as_deref().unwrap_or(invocation.name),
            invocation,
            context,
        )
    }

    /// Launches the program at `path`, which can also be the name of a built-in such as `echo`.
    pub(super) fn launch(
        &mut self,
        path: &str,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Flow {
        self.record_launch(path);
        match launch::load(path, &context.user, context) {
            Ok(program) => {
                let stage = PipelineStage {
                    program,
                    arguments: invocation.arguments.to_vec(),
                    user: None,
                    streams: context.streams.clone(),
                    variables: invocation.variables.to_vec(),
                };
                context.launch = Some(Launch::Programs(vec![stage]));
                Flow::Wait
            }
            Err(error) => {
                self.report_launch_error(invocation.name, path, error, context);
                Flow::Continue
            }
        }
    }

    fn report_launch_error(
        &mut self,
        name: &str,
        path: &str,
        error: LaunchError,
        context: &mut ProgramContext,
    ) {
        let message = match error {
            LaunchError::Unsupported(part) => {
                return self.report_unsupported(&part.describe(name), context);
            }
            LaunchError::OtherMachine => return self.report_other_machine(name, context),
            LaunchError::NotFound if name.starts_with('%') => {
                return self.report_unsupported("job control", context);
            }
            LaunchError::NotFound => {
                if self.bash.functions.contains_key("command_not_found_handle") {
                    report_no_effect("command_not_found_handle", context);
                }
                "command not found"
            }
            LaunchError::InvalidFormat => "cannot execute binary file",
            LaunchError::File(error) => {
                context.report_missing_system_path(path);
                wording::linux_error(error)
            }
        };
        self.print_error(&format!("{path}: {message}"), context);
        self.reject(name, error.reason(), error.status(), context);
    }
}

/// Returns `true` for an `exec` with no program, which makes its redirections permanent.
fn is_bare_exec(name: &str, arguments: &[String]) -> bool {
    match name {
        "exec" => arguments.is_empty() || arguments == ["--"],
        "command" => arguments == ["exec"] || arguments == ["exec", "--"],
        _ => false,
    }
}
