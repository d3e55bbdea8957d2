//! Runs a simple command: resolves aliases, expands words, opens redirections, and then calls a
//! function, a built-in, or a program.

use dojo_base::event::ToolEvent;

use super::{
    Expander, Halt, Shell,
    expansion::EXPANSION_BYTES_MAX,
    interpreter::{FRAMES_MAX, Flow, Frame},
    script::{Assignment, CommandStep, Script},
};
use crate::{
    files::FileError,
    kernel::{
        context::{Launch, PipelineStage, ProgramContext},
        launch::{self, LaunchError},
        streams::{Source, Streams},
    },
    shell::redirection::{Redirection, sink_mut},
    support::wording,
};

/// The definition of the `ll` alias, which Amazon Linux predefines for interactive shells.
pub const LL_ALIAS: &str = "ls -l --color=auto";

impl Shell {
    pub(super) fn run_command(
        &mut self,
        command: CommandStep,
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        self.current_frame().line = command.line;

        let mut raw_words = command.words;
        if let Some(alias) = raw_words.first().and_then(|name| self.alias(name)) {
            if alias.contains(['\'', '"', ';', '|', '&', '<', '>']) {
                // The alias contains shell syntax beyond plain words, so it has to be parsed.
                let text = substitute_alias(alias, &raw_words);
                if let Some(streams) = self.open_redirections(&command.redirections, 0, context)? {
                    let outer = std::mem::replace(&mut context.streams, streams);
                    self.bash
                        .frames
                        .push(Frame::restoring(Script::default(), outer));
                    self.load_script(&text, context);
                }
                return Ok(Flow::Continue);
            }
            raw_words.splice(..1, alias.split_whitespace().map(String::from));
        }

        let mut expander = Expander::new(self, context);
        let words = expand_words(&mut expander, &raw_words)?;
        let variables = expand_assignments(&mut expander, &command.assignments, words.is_empty())?;
        let substitutions_used = expander.substitutions_used;
        if self.bash.has_option('x') {
            print_trace(&variables, &words, context);
        }

        let Some(streams) =
            self.open_redirections(&command.redirections, substitutions_used, context)?
        else {
            return Ok(Flow::Continue);
        };
        let Some((name, arguments)) = words.split_first() else {
            // With no command name, the exit status comes from the last command substitution, or is
            // 0 if there wasn't one.
            if substitutions_used == 0 {
                self.status = 0;
            }
            return Ok(Flow::Continue);
        };

        if let Some(body) = self.bash.functions.get(name).cloned() {
            if self.bash.frames.len() >= FRAMES_MAX {
                return Err(Halt::Fatal(format!(
                    "{name}: maximum function nesting level exceeded ({FRAMES_MAX})"
                )));
            }
            self.call_function(body, arguments, &variables, streams, context);
            return Ok(Flow::Continue);
        }
        Ok(self.run_with_streams(name, arguments, &variables, streams, context))
    }

    fn alias(&self, name: &str) -> Option<&str> {
        if let Some(definition) = self.bash.aliases.get(name) {
            return Some(definition);
        }
        (name == "ll" && self.bash.is_interactive()).then_some(LL_ALIAS)
    }

    /// Pushes a frame for a function call. `variables` holds the assignments before the function's
    /// name, as in `NAME=value func`. Those variables stay exported until the function returns.
    fn call_function(
        &mut self,
        body: Script,
        arguments: &[String],
        variables: &[(String, String)],
        streams: Streams,
        context: &mut ProgramContext,
    ) {
        let outer_arguments = std::mem::replace(&mut self.bash.arguments, arguments.to_vec());
        let outer_streams = std::mem::replace(&mut context.streams, streams);
        let mut frame = Frame::restoring(body, outer_streams);
        frame.saved_arguments = Some(outer_arguments);
        self.bash.frames.push(frame);

        for (name, value) in variables {
            self.set_local(name, value, context);
            self.export(name, context);
        }
    }

    /// Runs a built-in or program with the redirected `streams`, then restores the shell's own
    /// streams. If the command starts a script or has to wait in `read`, the redirections stay in
    /// place until the script or `read` finishes.
    fn run_with_streams(
        &mut self,
        name: &str,
        arguments: &[String],
        variables: &[(String, String)],
        streams: Streams,
        context: &mut ProgramContext,
    ) -> Flow {
        let outer = std::mem::replace(&mut context.streams, streams);
        let depth = self.bash.frames.len();
        let flow = self.run_built_in_or_program(name, arguments, variables, context);

        if self.bash.frames.len() > depth {
            // The command started a script, which keeps the redirections until it ends.
            self.current_frame().saved_streams = Some(outer);
        } else if name == "exec" && arguments.is_empty() {
            // A bare `exec` makes its redirections permanent.
        } else if self.bash.frames.len() < depth {
            // The command ended a script. Popping the script's frame already restored the streams.
        } else if self.bash.pending_read.is_some() {
            // Keep the redirections in place until `read` receives a line.
            self.bash
                .frames
                .push(Frame::restoring(Script::default(), outer));
        } else {
            context.streams = outer;
        }
        flow
    }

    pub(super) fn run_built_in_or_program(
        &mut self,
        name: &str,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Flow {
        self.run_built_in(name, arguments, variables, context)
            .unwrap_or_else(|| self.start_program(name, arguments, variables, context))
    }

    /// Launches a program with `variables` added to its environment, or reports why it can't run.
    pub(super) fn start_program(
        &mut self,
        name: &str,
        arguments: &[String],
        variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Flow {
        match launch::find(name, &context.user, context) {
            Ok(program) => {
                let stage = PipelineStage {
                    program,
                    arguments: arguments.to_vec(),
                    user: None,
                    streams: context.streams.clone(),
                    variables: variables.to_vec(),
                };
                context.launch = Some(Launch::Programs(vec![stage]));
                Flow::Wait
            }
            Err(error) => {
                self.report_launch_error(name, error, context);
                Flow::Continue
            }
        }
    }

    fn report_launch_error(
        &mut self,
        name: &str,
        error: LaunchError,
        context: &mut ProgramContext,
    ) {
        let message = match error {
            LaunchError::Unsupported => return self.report_unsupported(name, context),
            LaunchError::OtherMachine => return self.report_other_machine(name, context),
            LaunchError::NotFound => "command not found",
            LaunchError::InvalidFormat => "cannot execute binary file",
            LaunchError::File(error) => wording::linux_error(error),
        };
        self.print_error(&format!("{name}: {message}"), context);
        self.reject(name, error.reason(), error.status(), context);
    }

    /// Returns the shell's streams with `redirections` applied. If a file can't be opened, prints
    /// an error and returns `None`.
    ///
    /// `substitutions_used` is the number of command substitutions in the command's words and
    /// assignments. Their stored outputs are skipped when expanding the redirections.
    pub(super) fn open_redirections(
        &mut self,
        redirections: &[Redirection],
        substitutions_used: usize,
        context: &mut ProgramContext,
    ) -> Result<Option<Streams>, Halt> {
        let mut streams = context.streams.clone();
        let mut expander = Expander::new(self, context);
        expander.substitutions_used = substitutions_used;

        for redirection in redirections {
            match redirection {
                Redirection::Read(file) => {
                    let path = expander.expand_string(file)?;
                    match expander.context.open_input(&path) {
                        Ok(source) => streams.input = source,
                        Err(error) => {
                            self.report_redirection_error(&path, error, context);
                            return Ok(None);
                        }
                    }
                }
                Redirection::Write {
                    streams: descriptors,
                    file,
                    appends,
                } => {
                    let path = expander.expand_string(file)?;
                    match expander.context.open_output(&path, *appends) {
                        Ok(sink) => {
                            for descriptor in descriptors {
                                *sink_mut(&mut streams, *descriptor) = sink.clone();
                            }
                        }
                        Err(error) => {
                            self.report_redirection_error(&path, error, context);
                            return Ok(None);
                        }
                    }
                }
                Redirection::Duplicate { stream, target } => {
                    let sink = sink_mut(&mut streams, *target).clone();
                    *sink_mut(&mut streams, *stream) = sink;
                }
                Redirection::HereDocument { text, expands } => {
                    let text = if *expands {
                        expander.expand_here_document(text)?
                    } else {
                        text.clone()
                    };
                    expander.context.console.report(ToolEvent::HereDocument);
                    streams.input = Source::Pipe(expander.context.pipes.open(text.into_bytes()));
                }
                Redirection::HereString(word) => {
                    let text = expander.expand_string(word)? + "\n";
                    streams.input = Source::Pipe(expander.context.pipes.open(text.into_bytes()));
                }
            }
        }
        Ok(Some(streams))
    }

    fn report_redirection_error(
        &mut self,
        path: &str,
        error: FileError,
        context: &mut ProgramContext,
    ) {
        self.print_error(&format!("{path}: {}", wording::linux_error(error)), context);
        self.reject(path, "redirection", 1, context);
    }
}

/// Joins `words` into a command line, replacing the first word with the alias `definition`.
fn substitute_alias(definition: &str, words: &[String]) -> String {
    // An alias such as `ls='ls -l'` would expand forever. Only the first word is alias-expanded, so
    // putting `command` in front stops the recursion.
    let is_recursive = definition.split_whitespace().next() == Some(words[0].as_str());
    let prefix = if is_recursive { "command" } else { "" };

    let mut parts = vec![prefix, definition];
    parts.extend(words[1..].iter().map(String::as_str));
    parts.join(" ")
}

fn expand_words(expander: &mut Expander, raw_words: &[String]) -> Result<Vec<String>, Halt> {
    let takes_assignments = raw_words
        .first()
        .is_some_and(|name| matches!(name.as_str(), "export" | "local" | "alias"));

    let mut words = Vec::new();
    for word in raw_words {
        // The value in `export NAME=value` isn't split into fields.
        if takes_assignments && word.contains('=') && !word.starts_with('=') {
            words.push(expander.expand_string(word)?);
        } else {
            words.extend(expander.expand_fields(word)?);
        }
    }
    Ok(words)
}

/// Expands a command's leading `NAME=value` assignments. If `sets_variables` is `true`, each one is
/// also applied to the shell right away, so that `b` sees the new `a` in `a=1 b=$a`.
fn expand_assignments(
    expander: &mut Expander,
    assignments: &[Assignment],
    sets_variables: bool,
) -> Result<Vec<(String, String)>, Halt> {
    let mut variables = Vec::new();
    for assignment in assignments {
        let name = &assignment.name;
        let mut value = if assignment.appends {
            expander
                .shell
                .variable(name, expander.context)
                .unwrap_or_default()
        } else {
            String::new()
        };
        value += &expander.expand_string(&assignment.value)?;
        if value.len() > EXPANSION_BYTES_MAX {
            return Err(Halt::out_of_memory(value.len()));
        }

        if sets_variables {
            expander
                .shell
                .set_tentatively(name, &value, expander.context);
        }
        variables.push((name.clone(), value));
    }
    Ok(variables)
}

/// Prints an expanded command to standard error for `set -x`.
fn print_trace(variables: &[(String, String)], words: &[String], context: &mut ProgramContext) {
    let parts: Vec<String> = variables
        .iter()
        .map(|(name, value)| format!("{name}={}", quote_for_trace(value)))
        .chain(words.iter().map(|word| quote_for_trace(word)))
        .collect();
    context.print_error_line(&format!("+ {}", parts.join(" ")));
}

fn quote_for_trace(word: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"_-./:=@%+,".contains(&byte);
    if !word.is_empty() && word.bytes().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}
