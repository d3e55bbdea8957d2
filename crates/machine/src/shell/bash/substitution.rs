//! Starts the commands in `$(...)`, `<(...)`, and `>(...)`.
//!
//! The command in `>(...)` runs alongside the one that writes to it, and the shell waits for it
//! once its input ends. The command in `<(...)` finishes before the one that reads from it starts.

use serde::{Deserialize, Serialize};

use super::{
    Expander, Halt, Shell, Version,
    built_ins::is_declaration,
    compiler, format_warning,
    frame::Frame,
    parser::{
        self, ParseError, Program,
        syntax::{CommandKind, Redirect},
    },
    script::{CommandStep, Script, Step},
    subshells::{SubshellKind, set_substitution_tested},
};
use crate::kernel::{
    context::{Launch, ProgramContext},
    streams::{PipeId, Sink, Source, Streams},
};

/// The command in a `>(...)` whose input hasn't ended yet.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct PendingReader {
    /// The command, until it has started.
    pub script: Option<Script>,
    pub pipe: PipeId,
    /// The streams that the command inherits.
    pub streams: Streams,
    /// The depth of the call stack at the writing command.
    depth: usize,
    /// Whether the command is part of a condition.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_tested: bool,
}

impl Shell {
    /// Launches a command substitution and rewinds the script, so that the current step runs again
    /// once the substitution's output is available.
    pub(super) fn start_substitution(&mut self, command: &str, context: &mut ProgramContext) {
        let errors = self.bash.substitution_errors.take();
        let script = match self.compile_substitution(command, context) {
            Ok(script) => script,
            Err(halt) => return self.handle_halt(halt, context),
        };
        let pipe = context.pipes.open(Vec::new());
        self.bash.capture = Some(pipe);
        let streams = Streams {
            output: Sink::Pipe(pipe),
            errors: errors.unwrap_or_else(|| context.streams.errors.clone()),
            input: context.streams.input,
        };
        let kind = if self.bash.captures_file {
            SubshellKind::ProcessSubstitution
        } else {
            SubshellKind::CommandSubstitution
        };
        let mut stage = self.subshell(kind, script, streams, Version::of(context));
        set_substitution_tested(&mut stage, self.is_substitution_tested());
        context.launch = Some(Launch::Programs(vec![stage]));
        self.rewind_for_substitution(context);
    }

    /// Returns `true` if the substitution being expanded is part of a condition. A condition doesn't
    /// carry over to one in a redirection, `for`, `case`, or `((...))`.
    fn is_substitution_tested(&self) -> bool {
        self.bash.is_in_tested_substitution
            || (self.bash.is_expanding_words && self.is_in_condition())
    }

    fn compile_substitution(
        &self,
        text: &str,
        context: &mut ProgramContext,
    ) -> Result<Script, Halt> {
        if text.contains('\n') && text.contains("LINENO") {
            context
                .console
                .notice_once("Inside a multiline substitution, $LINENO might not match real Bash.");
        }
        let text = text.trim_start();
        let mut program = parser::parse(text, Version::of(context));
        if let Some(step) = bare_input(&mut program) {
            step.words = vec!["/bin/cat".to_owned()];
            if let [read @ Step::Command(_), Step::Boundary] = &*compiler::compile(&program, text) {
                return Ok(self.file_reading_script(read.clone(), Version::of(context)));
            }
        }
        self.warn_about_open_document(&program, context);
        match program.error {
            Some(error @ ParseError::Unsupported(_)) => Err(error.into()),
            None if program.statements.is_empty() => Ok([Step::SetStatus(0)].into()),
            _ => Ok(compiler::compile(&program, text)),
        }
    }

    /// Returns the script for `$(< file)`. It's a condition, so a failure doesn't trigger a second
    /// `ERR` trap.
    fn file_reading_script(&self, read: Step, version: Version) -> Script {
        let mut steps = vec![Step::Condition(2), read];
        if version == Version::V5_2 && self.bash.options.contains(['e', 'u']) {
            let reason =
                "With set -e or -u, Bash 5.2 can exit when $(< file) fails, even in a condition.";
            steps.extend([
                Step::JumpUnless(false, 4),
                Step::Notice(format_warning(reason)),
            ]);
        }
        steps.into()
    }

    /// Like [`Self::start_substitution`], for `<(...)`.
    pub(super) fn start_file_substitution(&mut self, command: &str, context: &mut ProgramContext) {
        if bare_input(&mut parser::parse(command, Version::of(context))).is_some()
            && let Err(halt) = Version::of(context).reject_if_4_2("<(< file)")
        {
            return self.handle_halt(halt, context);
        }
        self.warn_about_file_substitution(context);
        self.bash.captures_file = true;
        self.start_substitution(command, context);
    }

    /// Opens the pipe for a `>(...)`, and reruns the current step with its path.
    pub(super) fn add_reader(&mut self, command: &str, context: &mut ProgramContext) {
        let script = match self.compile_substitution(command, context) {
            Ok(script) => script,
            Err(halt) => return self.handle_halt(halt, context),
        };
        let pipe = context.pipes.open_pipeline();
        self.bash.substitutions.push(context.pipes.path_for(pipe));
        self.bash.readers.push(PendingReader {
            script: Some(script),
            pipe,
            streams: context.streams.clone(),
            depth: self.bash.frames.len(),
            is_tested: self.is_substitution_tested(),
        });
        self.rewind_for_substitution(context);
    }

    /// Has the `>(...)` behind `sink`, if any, inherit `streams`, because Bash applies redirections
    /// from left to right.
    pub(super) fn set_reader_streams(&mut self, sink: &Sink, streams: &Streams) {
        for reader in &mut self.bash.readers {
            if reader.script.is_some()
                && *sink == Sink::Pipe(reader.pipe)
                && !streams.writes_to(reader.pipe)
            {
                reader.streams = streams.clone();
            }
        }
    }

    /// Launches each `>(...)` that hasn't started yet.
    pub(super) fn start_readers(&mut self, context: &mut ProgramContext) {
        let mut readers = std::mem::take(&mut self.bash.readers);
        for reader in &mut readers {
            if let Some(script) = reader.script.take() {
                let streams = Streams {
                    input: Source::Pipe(reader.pipe),
                    ..reader.streams.clone()
                };
                let mut stage = self.subshell(
                    SubshellKind::ProcessSubstitution,
                    script,
                    streams,
                    Version::of(context),
                );
                set_substitution_tested(&mut stage, reader.is_tested);
                context.background.push((reader.pipe, stage));
            }
        }
        self.bash.readers = readers;
    }

    /// Waits for each `>(...)` whose writers have finished. Returns `false` if there are none.
    pub(super) fn join_readers(&mut self, context: &mut ProgramContext) -> bool {
        if !self.bash.substitutions.is_empty() {
            return false;
        }
        self.start_readers(context);

        let mut finished = Vec::new();
        // Go backward, because a reader can write to an earlier one.
        for index in (0..self.bash.readers.len()).rev() {
            let PendingReader { pipe, depth, .. } = self.bash.readers[index];
            let is_in_use = depth < self.bash.frames.len()
                || context.streams.writes_to(pipe)
                || self
                    .bash
                    .saved_streams()
                    .any(|streams| streams.writes_to(pipe));
            if !is_in_use {
                self.bash.readers.remove(index);
                finished.push(pipe);
            }
        }
        if finished.is_empty() {
            return false;
        }
        context.launch = Some(Launch::Join(finished));
        self.bash.is_running_reader = true;
        true
    }

    /// Delays the shell's exit until each `>(...)` has run. Returns `false` if there are none.
    pub(super) fn finish_readers(&mut self, context: &mut ProgramContext) -> bool {
        if self.bash.readers.is_empty() {
            return false;
        }
        self.abort(self.status, context);
        context.streams.output = Sink::Null;
        context.streams.errors = Sink::Null;
        self.bash.frames.push(Frame::new([Step::Exit].into()));
        true
    }

    /// Returns `true` if any of the current step's substitutions was a `$(...)`.
    pub(super) fn has_run_command_substitution(&self, context: &ProgramContext) -> bool {
        let frame = self.bash.frames.last();
        let is_own = |pipe| {
            self.bash.feeds(pipe) || frame.is_some_and(|it| it.process_pipes.contains(&pipe))
        };
        self.bash
            .substitutions
            .iter()
            .any(|result| !context.pipes.find_path(result).is_some_and(is_own))
    }

    /// Shows a warning if Bash 4.2 would treat the current step's `<(...)` differently. It keeps one
    /// that a function stores open, and lets one in a redirection see temporary variables.
    fn warn_about_file_substitution(&mut self, context: &mut ProgramContext) {
        let is_in_function = self.bash.function_frame().is_some();
        let Some(command) = self.bash.frames.last().and_then(Frame::last_command) else {
            return;
        };
        let might_differ = if self.bash.is_expanding_words {
            is_in_function
                && command
                    .words
                    .first()
                    .is_none_or(|name| is_declaration(name))
        } else {
            command.assignments.iter().any(|it| it.name != "IFS")
        };
        if might_differ && Version::of(context) == Version::V4_2 {
            Expander::new(self, context).warn("how Bash 4.2 combines <(…) with an assignment");
        }
    }

    fn rewind_for_substitution(&mut self, context: &ProgramContext) {
        let bash = &mut self.bash;
        bash.errexit_applies = false;
        if let Some(frame) = bash.frames.last_mut() {
            frame.next -= 1;
        }
        bash.statuses_before_substitution
            .truncate(bash.substitutions.len());
        bash.statuses_before_substitution.push(self.status);
        bash.times_before_substitution
            .truncate(bash.substitutions.len());
        bash.times_before_substitution.push(context.now());
    }
}

/// Returns the command in `$(< file)`, which is short for `$(cat < file)`.
fn bare_input(program: &mut Program) -> Option<&mut CommandStep> {
    if let [statement] = &mut program.statements[..]
        && let [chain] = &mut statement.list[..]
        && chain.rest.is_empty()
        && let [command] = &mut chain.first.commands[..]
        && let [Redirect { operator: "<", .. }] = command.redirects[..]
        && let CommandKind::Simple(step) = &mut command.kind
    {
        (step.words.is_empty() && step.assignments.is_empty()).then_some(step)
    } else {
        None
    }
}
