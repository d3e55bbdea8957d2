//! The Bash interpreter, which runs a compiled script's steps until it has to wait for a program,
//! wait for input, or pause a long-running script.

use std::ops::{Not, Range};

use dojo_base::program::Outcome;
use serde::{Deserialize, Serialize};

use super::{
    Expander, Halt, Shell, Version, arithmetic,
    loops::Loop,
    script::{CommandStep, Script, Step},
    suspension::Suspension,
    variables::Variable,
};
use crate::kernel::{
    context::ProgramContext,
    run::INTERRUPTED,
    streams::{PipeId, Streams},
};

const FOREGROUND_NOTICE: &str = "In a real shell, a trailing & runs the command in the background. \
    In this lab, the command runs in the foreground, so the prompt returns when the command \
    finishes.";

const EXTGLOB_NOTICE: &str = "A pattern such as @(a|b) is a syntax error unless an earlier line has \
    run shopt -s extglob. To negate a subshell, put a space after the !.";

/// The number of steps that the shell runs before it yields, so that Ctrl-C can stop a busy loop.
const STEPS_PER_TURN: usize = 500;

/// The maximum depth of the call stack. This limits recursion in functions and scripts.
pub const FRAMES_MAX: usize = 200;

/// An entry on the call stack: a running script, its position, and what to restore when it ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    pub script: Script,
    /// The index of the next step to run.
    pub next: usize,
    /// The line number of the current command, for error messages.
    pub line: usize,
    /// The active loops, innermost last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub loops: Vec<Loop>,
    /// The streams to restore when the frame ends.
    #[serde(rename = "streams", default, skip_serializing_if = "Option::is_none")]
    pub saved_streams: Option<Streams>,
    /// The caller's positional parameters, if this frame has its own.
    #[serde(rename = "arguments", default, skip_serializing_if = "Option::is_none")]
    pub saved_arguments: Option<Vec<String>>,
    /// The variables shadowed by this frame's locals, as `(name, previous value)` pairs to restore
    /// when the frame ends. `None` means the variable was unset.
    #[serde(rename = "variables", default, skip_serializing_if = "Vec::is_empty")]
    pub saved_variables: Vec<(String, Option<Variable>)>,
    /// The shadowed variables that come from assignments before the command's name, not `local`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub temporary_variables: Vec<String>,
    /// The function's name, if this frame is a function call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub function: Option<String>,
    /// The file that defined the function, unless it's the shell's own script or input.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub function_file: Option<String>,
    /// The file's path, if this frame is a sourced file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// The caller's `ERR` trap, which a function doesn't inherit without `set -E`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub saved_error_trap: Option<String>,
    /// The steps of the outermost condition that the frame has entered most recently.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    condition: Option<Range<usize>>,
    /// Whether this frame's commands are outside of any condition that its caller is in.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub ignores_outer_condition: bool,
    /// The error handling that the current step has suspended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suspension: Option<Suspension>,
    /// Whether the current step ran something through the `command` built-in.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub used_command_built_in: bool,
    /// The pipes behind the current step's `<(...)` arguments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub process_pipes: Vec<PipeId>,
    /// Whether the frames above this one are running a trap.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub is_trap: bool,
    /// The value of `PIPESTATUS` to restore when the trap ends.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub saved_pipe_statuses: Vec<i32>,
    /// Whether there was no `ERR` trap when this frame's current call started. If the callee sets
    /// one and then fails, the call doesn't trigger it.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub predates_error_trap: bool,
    /// What to add to the script's line numbers. Text from `eval` or a trap starts on the line of
    /// the command that ran it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line_offset: Option<usize>,
}

impl Frame {
    pub fn new(script: Script) -> Self {
        Self {
            script,
            next: 0,
            line: 1,
            loops: Vec::new(),
            saved_streams: None,
            saved_arguments: None,
            saved_variables: Vec::new(),
            temporary_variables: Vec::new(),
            function: None,
            function_file: None,
            source: None,
            saved_error_trap: None,
            condition: None,
            ignores_outer_condition: false,
            suspension: None,
            used_command_built_in: false,
            process_pipes: Vec::new(),
            is_trap: false,
            saved_pipe_statuses: Vec::new(),
            predates_error_trap: false,
            line_offset: None,
        }
    }

    /// Creates a frame that restores `streams` when it ends.
    pub fn restoring(script: Script, streams: Streams) -> Self {
        Self {
            saved_streams: Some(streams),
            ..Self::new(script)
        }
    }

    /// Returns `true` if `return` can exit this frame, meaning it's a function or a sourced file.
    pub fn can_return(&self) -> bool {
        self.saved_arguments.is_some() || self.source.is_some()
    }

    pub fn set_line(&mut self, line: usize) {
        self.line = line.saturating_add(self.line_offset.unwrap_or(0));
    }

    pub fn is_function(&self) -> bool {
        self.can_return() && self.source.is_none()
    }

    /// Returns `true` if the frames above this one are running the `EXIT` trap.
    pub fn is_exit_trap(&self) -> bool {
        self.is_trap && matches!(self.script.last(), Some(Step::Exit))
    }

    /// Returns the value of `$?` to restore, if this is a trap's frame.
    pub fn status_before_trap(&self) -> Option<i32> {
        match self.script.first() {
            Some(Step::SetStatus(status)) if self.is_trap => Some(*status),
            _ => None,
        }
    }

    /// Returns the step that ran last, if it's a simple command.
    pub fn last_command(&self) -> Option<&CommandStep> {
        match self.script.get(self.next.checked_sub(1)?)? {
            Step::Command(command) => Some(command),
            _ => None,
        }
    }

    /// Returns `true` if the step that ran last redirects `descriptor`.
    pub fn redirects(&self, descriptor: u8) -> bool {
        match self
            .next
            .checked_sub(1)
            .and_then(|last| self.script.get(last))
        {
            Some(
                Step::Command(CommandStep { redirections, .. }) | Step::Group(_, redirections),
            ) => redirections.iter().any(|it| it.applies_to(descriptor)),
            _ => false,
        }
    }

    /// Returns `true` if the frame has its own variable called `name`.
    pub fn shadows(&self, name: &str) -> bool {
        self.saved_variables.iter().any(|(other, _)| other == name)
    }

    /// Marks the steps up to `end` as a condition, unless they're already inside one.
    fn enter_condition(&mut self, end: usize) {
        let is_nested = self
            .condition
            .as_ref()
            .is_some_and(|it| it.contains(&self.next));
        if !is_nested {
            self.condition = Some(self.next..end);
        }
    }

    /// Returns `true` if the step that ran last is part of a condition.
    pub fn is_in_condition(&self) -> bool {
        let last = self.next.saturating_sub(1);
        // Scripts in older saves have no `Step::Condition`.
        self.condition
            .as_ref()
            .is_some_and(|steps| steps.contains(&last))
            || matches!(self.script.get(self.next), Some(Step::JumpUnless(..)))
    }

    /// Returns `true` if the exit status of the step that ran last is about to be inverted.
    pub fn is_negated(&self) -> bool {
        matches!(self.script.get(self.next), Some(Step::Not))
    }
}

/// What the interpreter does after a step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Flow {
    Continue,
    /// The interpreter pauses until a child process exits or a line of input arrives.
    Wait,
    Exit,
}

impl Shell {
    /// Runs steps until the shell has to wait, has nothing left to run, or yields after
    /// `STEPS_PER_TURN` steps.
    pub(super) fn resume(&mut self, context: &mut ProgramContext) -> Outcome {
        for _ in 0..STEPS_PER_TURN {
            if context.launch.is_some() || context.broken_pipe || self.bash.pending_read.is_some() {
                return Outcome::Running;
            }
            if self.join_readers(context) {
                return Outcome::Running;
            }
            if self.bash.frames.is_empty() && self.bash.is_interactive() {
                return Outcome::Running;
            }
            match self.advance(context) {
                Flow::Wait => return Outcome::Running,
                Flow::Exit if !self.start_exit_trap(context) && !self.finish_readers(context) => {
                    return Outcome::Exited(self.status);
                }
                Flow::Continue | Flow::Exit => {}
            }
        }
        self.bash.has_yielded = true;
        Outcome::Running
    }

    /// Runs one step, or handles the end of a frame or the failure of the previous command.
    fn advance(&mut self, context: &mut ProgramContext) -> Flow {
        if self.bash.pipe_statuses.is_empty() {
            self.bash.pipe_statuses.push(self.status);
        }
        if let Some(flow) = self.handle_failure(context) {
            return flow;
        }
        self.restore_error_handling(context);
        let Some(frame) = self.bash.frames.last_mut() else {
            return Flow::Exit;
        };
        let Some(step) = frame.script.get(frame.next).cloned() else {
            self.pop_frame(context);
            return Flow::Continue;
        };
        frame.next += 1;
        frame.predates_error_trap = false;
        frame.used_command_built_in = false;
        if self.bash.substitutions.is_empty() {
            frame.process_pipes.clear();
        }

        let sets_pipe_status = matches!(
            step,
            Step::Command(_) | Step::Pipeline(_) | Step::Subshell(..)
        );
        self.bash.errexit_applies = sets_pipe_status
            || matches!(
                step,
                Step::Group(..) | Step::Test(_) | Step::CheckStatus | Step::Arithmetic(_)
            );
        self.report_untraced(&step, context);
        let depth = self.bash.frames.len();
        let had_error_trap = self.has_error_trap();
        let result = self.run_step(step, context);
        if self.bash.frames.len() > depth {
            self.bash.frames[depth - 1].predates_error_trap = !had_error_trap;
            // A function or script has no exit status until it ends.
            self.bash.errexit_applies = false;
        } else if sets_pipe_status && matches!(result, Ok(Flow::Continue | Flow::Wait)) {
            self.bash.reset_pipe_statuses();
        }
        let flow = match result {
            Ok(flow) => {
                self.bash.substitutions.clear();
                self.bash.undo_log.clear();
                flow
            }
            Err(halt) => {
                self.handle_halt(halt, context);
                Flow::Continue
            }
        };
        self.bash.is_expanding_words = false;
        flow
    }

    pub(super) fn pop_frame(&mut self, context: &mut ProgramContext) {
        self.unwind_error_handling(context);
        let Some(frame) = self.bash.frames.pop() else {
            return;
        };
        // When a function or sourced file fails, Bash 4.2's `ERR` trap sees its last line.
        if frame.can_return()
            && Version::of(context) == Version::V4_2
            && let Some(caller) = self.bash.frames.last_mut()
        {
            caller.line = frame.line;
        }
        // A subshell's first frame can look like a call, but it has no caller.
        if let Some(caller) = self.bash.frames.last()
            && (frame.can_return() || (frame.line_offset.is_some() && !caller.is_trap))
        {
            self.bash.errexit_applies = true;
            self.bash.reset_pipe_statuses();
        }
        if frame.is_trap {
            self.bash.pipe_statuses = frame.saved_pipe_statuses;
        }
        if let Some(streams) = frame.saved_streams {
            context.streams = streams;
        }
        if let Some(arguments) = frame.saved_arguments {
            self.bash.arguments = arguments;
        }
        // Only Bash 5.2 lets a function replace its caller's trap.
        if let Some(command) = frame.saved_error_trap
            && (Version::of(context) == Version::V4_2 || !self.bash.traps.contains_key("ERR"))
        {
            self.bash.traps.insert("ERR".to_owned(), command);
        }
        self.restore_variables(frame.saved_variables, context);
    }

    /// Records the exit status of the shell's child processes, along with their output if they were
    /// running a command substitution.
    pub(super) fn handle_child_exit(&mut self, status: i32, context: &mut ProgramContext) {
        let mut stages = std::mem::take(&mut self.bash.stage_statuses);
        stages.sort_unstable();
        let statuses: Vec<_> = stages
            .into_iter()
            .map(|(_, status)| status)
            .chain([status])
            .collect();

        match self.bash.capture.take() {
            // The command in a `>(...)` doesn't affect `$?`.
            None if std::mem::take(&mut self.bash.is_running_reader) => {}
            Some(pipe) if std::mem::take(&mut self.bash.captures_file) => {
                self.bash.substitutions.push(context.pipes.path_for(pipe));
                if let Some(frame) = self.bash.frames.last_mut() {
                    frame.process_pipes.push(pipe);
                }
            }
            Some(pipe) => {
                self.status = status;
                let bytes = context.pipes.take(pipe);
                context.report_invalid_utf_8("command substitution", &bytes);
                let output = String::from_utf8_lossy(&bytes)
                    .trim_end_matches('\n')
                    .replace('\0', "");
                self.bash.substitutions.push(output);
            }
            None => {
                let failure = statuses.iter().rfind(|status| **status != 0);
                let uses_failure = self.bash.has_named_option("pipefail");
                self.status = *failure.filter(|_| uses_failure).unwrap_or(&status);
                if statuses.len() > 1 {
                    self.bash.pipe_statuses = statuses;
                }
            }
        }
        if status == INTERRUPTED {
            self.interrupt(context);
        }
    }

    pub(super) fn current_frame(&mut self) -> &mut Frame {
        self.bash
            .frames
            .last_mut()
            .expect("the call stack should have a frame while a step is running")
    }

    fn run_step(&mut self, step: Step, context: &mut ProgramContext) -> Result<Flow, Halt> {
        let succeeded = self.status == 0;
        match step {
            Step::Command(command) => return self.run_command(command, context),
            Step::Pipeline(scripts) => {
                self.start_pipeline(scripts, context);
                return Ok(Flow::Wait);
            }
            Step::Subshell(script, redirections) => {
                if let Some(streams) = self.open_for_program(&redirections, 0, context)? {
                    self.start_subshell(script, streams, context);
                    return Ok(Flow::Wait);
                }
                self.warn_about_failed_redirection(context);
            }
            Step::Group(script, redirections) => {
                if let Some(streams) = self.open_redirections(&redirections, 0, context)? {
                    let outer = std::mem::replace(&mut context.streams, streams);
                    self.bash.frames.push(Frame::restoring(script, outer));
                } else {
                    self.warn_about_failed_redirection(context);
                    self.bash.errexit_applies = Version::of(context) == Version::V5_2;
                }
            }
            Step::Line(line) => self.current_frame().set_line(line),
            Step::Not => self.status = i32::from(succeeded),
            Step::Jump(target) => self.current_frame().next = target,
            Step::JumpUnless(needs_success, target) => {
                if succeeded != needs_success {
                    self.current_frame().next = target;
                }
            }
            Step::Loop(end) => self.push_loop(end, None),
            Step::CountedLoop { first, end } => {
                self.push_loop(end, None);
                self.current_frame().next = first;
            }
            Step::Negation(_) if !self.bash.exits_on_error() => {}
            Step::Condition(end) | Step::Negation(end) => self.current_frame().enter_condition(end),
            Step::For {
                variable,
                words,
                end,
            } => {
                self.start_for_loop(variable, words.as_deref(), end, context)?;
            }
            Step::NextWord => self.advance_for_loop(context)?,
            Step::Repeat => self.repeat_loop(),
            Step::EndLoop => {
                let finished = self.current_frame().loops.pop();
                self.status = finished.map_or(0, |finished| finished.status);
            }
            Step::Case {
                word,
                patterns,
                end,
            } => {
                let target = self.match_case(&word, &patterns, context)?;
                self.current_frame().next = target.unwrap_or(end);
            }
            Step::Test(words) => {
                self.bash.is_expanding_words = true;
                self.status = self.run_test(&words, context)?;
            }
            Step::Arithmetic(expression) => {
                let result = self.run_arithmetic(&expression, context)?;
                self.status = i32::from(result.unwrap_or(0) == 0);
            }
            Step::Evaluate(expression) => self.evaluate_loop_header(&expression, context)?,
            Step::DefineFunction(name, script) => {
                self.bash
                    .define_function(name, script, Version::of(context));
                self.status = 0;
            }
            Step::SetStatus(status) => self.status = status,
            Step::SetPipeStatus => self.bash.reset_pipe_statuses(),
            Step::StartTimer => self.bash.timers.push(context.now()),
            Step::PrintTime => self.print_elapsed_time(context),
            Step::PrintPosixTime => self.print_posix_time(context),
            Step::Unsupported(feature) => return Err(Halt::Unsupported(feature)),
            Step::SyntaxError(text) => self.report_syntax_error(&text, context),
            Step::RequireExtglob if !self.bash.has_named_option("extglob") => {
                self.abort_with_notice(EXTGLOB_NOTICE, context);
            }
            Step::ExitOnError if self.bash.exits_on_error() => {
                self.bash.pipe_statuses = self.current_frame().saved_pipe_statuses.clone();
                return Ok(self.exit_on_error(context));
            }
            Step::Boundary | Step::CheckStatus | Step::ExitOnError | Step::RequireExtglob => {}
            Step::Exit => return Ok(Flow::Exit),

            Step::Notice(text) => context.console.notice_once(text),
            Step::ForegroundNotice => context.console.notice(FOREGROUND_NOTICE),
        }
        Ok(Flow::Continue)
    }

    /// Runs `((...))`. If the expanded expression is invalid, this prints an error and returns `None`.
    pub(super) fn run_arithmetic(
        &mut self,
        expression: &str,
        context: &mut ProgramContext,
    ) -> Result<Option<i64>, Halt> {
        let mut expander = Expander::new(self, context);
        let text = expander.expand_arithmetic_command(expression)?;
        match arithmetic::evaluate(&text, &mut expander) {
            Ok(result) => Ok(Some(result)),
            Err(halt) => self.report_failure("((", halt, context).map(|_| None),
        }
    }

    /// Stops the innermost `time` command's timer, and returns the elapsed milliseconds.
    fn stop_timer(&mut self, context: &ProgramContext) -> u64 {
        let start = self.bash.timers.pop().unwrap_or_default();
        context.now().micros().saturating_sub(start.micros()) / 1000
    }

    fn print_posix_time(&mut self, context: &mut ProgramContext) {
        let millis = self.stop_timer(context);
        let seconds = format!("{}.{:02}", millis / 1000, millis % 1000 / 10);
        context.print_error_line(&format!("real {seconds}\nuser 0.00\nsys 0.00"));
    }

    fn print_elapsed_time(&mut self, context: &mut ProgramContext) {
        let total_millis = self.stop_timer(context);
        let minutes = total_millis / 60_000;
        let seconds = total_millis / 1000 % 60;
        let millis = total_millis % 1000;
        context.print_error_line(&format!(
            "\nreal\t{minutes}m{seconds}.{millis:03}s\nuser\t0m0.000s\nsys\t0m0.000s"
        ));
    }
}
