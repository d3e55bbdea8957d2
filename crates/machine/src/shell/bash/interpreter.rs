//! The Bash interpreter, which runs a compiled script's steps until it has to wait for a program,
//! wait for input, or pause a long-running script.

use std::collections::VecDeque;

use dojo_base::{SIMULATOR, program::Outcome};
use serde::{Deserialize, Serialize};

use super::{
    Expander, Halt, Shell, parser,
    script::{Script, Step},
    variables::{Variable, is_identifier},
};
use crate::{
    kernel::{
        context::{Launch, PipelineStage, ProgramContext},
        program::Program,
        run::INTERRUPTED,
        streams::{Sink, Source, Streams},
    },
    programs::test,
};

/// The number of steps that the shell runs before it yields, so that Ctrl-C can stop a busy loop.
const STEPS_PER_TURN: usize = 500;

/// The maximum depth of the call stack. This limits recursion in functions and scripts.
pub const FRAMES_MAX: usize = 200;

/// An entry on the call stack: a running script, its position, and what to restore when it ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    script: Script,
    /// The index of the next step to run.
    next: usize,
    /// The line number of the current command, for error messages.
    pub line: usize,
    /// The active loops, innermost last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    loops: Vec<Loop>,
    /// The streams to restore when the frame ends.
    #[serde(rename = "streams", default, skip_serializing_if = "Option::is_none")]
    pub saved_streams: Option<Streams>,
    /// The caller's positional parameters, if this frame is a function or a sourced file.
    #[serde(rename = "arguments", default, skip_serializing_if = "Option::is_none")]
    pub saved_arguments: Option<Vec<String>>,
    /// The variables shadowed by this frame's locals, as `(name, previous value)` pairs to restore
    /// when the frame ends. `None` means the variable was unset.
    #[serde(rename = "variables", default, skip_serializing_if = "Vec::is_empty")]
    pub saved_variables: Vec<(String, Option<Variable>)>,
}

/// A running `for`, `while`, or `until` loop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Loop {
    /// The index of the step that starts each iteration.
    start: usize,
    /// The index of the loop's [`Step::EndLoop`].
    end: usize,
    /// A `for` loop's variable name and remaining words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    words: Option<(String, VecDeque<String>)>,
    /// The exit status of the most recent iteration.
    status: i32,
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
        self.saved_arguments.is_some()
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
            let Some(frame) = self.bash.frames.last() else {
                return if self.bash.is_interactive() {
                    Outcome::Running
                } else {
                    Outcome::Exited(self.status)
                };
            };
            let Some(step) = frame.script.get(frame.next).cloned() else {
                self.pop_frame(context);
                continue;
            };
            if self.should_exit_on_error() {
                self.abort(self.status, context);
                return Outcome::Exited(self.status);
            }

            self.current_frame().next += 1;
            self.bash.errexit_applies = matches!(
                step,
                Step::Command(_)
                    | Step::Pipeline(_)
                    | Step::Subshell(..)
                    | Step::Test(_)
                    | Step::Arithmetic(_)
            );
            match self.run_step(step, context) {
                Ok(flow) => {
                    self.bash.substitutions.clear();
                    self.bash.undo_log.clear();
                    match flow {
                        Flow::Continue => {}
                        Flow::Wait => return Outcome::Running,
                        Flow::Exit => return Outcome::Exited(self.status),
                    }
                }
                Err(halt) => self.handle_halt(halt, context),
            }
        }
        self.bash.has_yielded = true;
        Outcome::Running
    }

    fn should_exit_on_error(&self) -> bool {
        self.status != 0
            && self.bash.errexit_applies
            && self.bash.has_option('e')
            && !self.bash.is_interactive()
            && !self.is_status_tested()
    }

    /// Returns `true` if the current command is part of a condition (`if`, `while`, `&&`, `||`, or
    /// `!`), where `set -e` doesn't apply.
    fn is_status_tested(&self) -> bool {
        self.bash.frames.iter().any(|frame| {
            let next_step = frame.script.get(frame.next);
            matches!(next_step, Some(Step::JumpUnless(..) | Step::Not))
        })
    }

    /// Handles a step that couldn't finish. Undoes the step's variable assignments, then either
    /// starts the command substitution that the step needs or reports the error.
    pub(super) fn handle_halt(&mut self, halt: Halt, context: &mut ProgramContext) {
        let changes = std::mem::take(&mut self.bash.undo_log);
        self.restore_variables(changes, context);

        match halt {
            Halt::NeedsOutput(command) => self.start_substitution(&command, context),
            Halt::Error(message) => {
                self.print_error(&message, context);
                self.skip_top_level_command(context);
            }
            Halt::Fatal(message) => {
                self.print_error(&message, context);
                self.abort(1, context);
            }
            Halt::Unsupported(feature) => {
                context.console.not_simulated(format!(
                    "{SIMULATOR} doesn't simulate {feature} in Bash. The command wasn't run."
                ));
                context.report_rejection("", "not-yet");
                self.abort(1, context);
            }
        }
    }

    /// Launches a command substitution and rewinds the script, so that the current step runs again
    /// once the substitution's output is available.
    fn start_substitution(&mut self, command: &str, context: &mut ProgramContext) {
        let bash = &mut self.bash;
        bash.errexit_applies = false;
        if let Some(frame) = bash.frames.last_mut() {
            frame.next -= 1;
        }
        bash.statuses_before_substitution
            .truncate(bash.substitutions.len());
        bash.statuses_before_substitution.push(self.status);

        let Ok(script) = parser::parse(command) else {
            self.bash.substitutions.push(String::new());
            self.print_error("command substitution: syntax error", context);
            return;
        };
        let pipe = context.pipes.open(Vec::new());
        self.bash.capture = Some(pipe);
        let streams = Streams {
            output: Sink::Pipe(pipe),
            ..context.streams.clone()
        };
        context.launch = Some(Launch::Programs(vec![self.subshell(script, streams)]));
    }

    /// Sets the exit status to 1 and skips to the end of the current top-level command, breaking
    /// out of any active functions and loops.
    fn skip_top_level_command(&mut self, context: &mut ProgramContext) {
        while self.bash.frames.len() > 1 {
            self.pop_frame(context);
        }
        self.status = 1;
        self.bash.substitutions.clear();

        if let Some(frame) = self.bash.frames.last_mut() {
            let end = frame.script.len();
            frame.next = (frame.next..end)
                .find(|&index| matches!(frame.script[index], Step::Boundary))
                .unwrap_or(end);
            frame.loops.clear();
        }
    }

    /// Abandons every running script and sets the exit status.
    pub(super) fn abort(&mut self, status: i32, context: &mut ProgramContext) {
        while !self.bash.frames.is_empty() {
            self.pop_frame(context);
        }
        self.status = status;
        self.bash.pending_read = None;
        self.bash.capture = None;
        self.bash.has_yielded = false;
        self.bash.substitutions.clear();
        self.bash.timers.clear();
    }

    pub(super) fn pop_frame(&mut self, context: &mut ProgramContext) {
        let Some(frame) = self.bash.frames.pop() else {
            return;
        };
        if let Some(streams) = frame.saved_streams {
            context.streams = streams;
        }
        if let Some(arguments) = frame.saved_arguments {
            self.bash.arguments = arguments;
            self.bash.errexit_applies = true;
        }
        self.restore_variables(frame.saved_variables, context);
    }

    /// Records the exit status of the shell's child processes, along with their output if they were
    /// running a command substitution.
    pub(super) fn handle_child_exit(&mut self, status: i32, context: &mut ProgramContext) {
        self.status = status;
        if let Some(pipe) = self.bash.capture.take() {
            let bytes = context.pipes.take(pipe);
            context.report_invalid_utf_8("command substitution", &bytes);
            let output = String::from_utf8_lossy(&bytes)
                .trim_end_matches('\n')
                .replace('\0', "");
            self.bash.substitutions.push(output);
        }
        if status == INTERRUPTED {
            self.abort(status, context);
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
                if let Some(streams) = self.open_redirections(&redirections, 0, context)? {
                    context.launch = Some(Launch::Programs(vec![self.subshell(script, streams)]));
                    return Ok(Flow::Wait);
                }
            }
            Step::Group(script, redirections) => {
                if let Some(streams) = self.open_redirections(&redirections, 0, context)? {
                    let outer = std::mem::replace(&mut context.streams, streams);
                    self.bash.frames.push(Frame::restoring(script, outer));
                }
            }
            Step::Not => self.status = i32::from(succeeded),
            Step::Jump(target) => self.current_frame().next = target,
            Step::JumpUnless(needs_success, target) => {
                if succeeded != needs_success {
                    self.current_frame().next = target;
                }
            }
            Step::Loop(end) => self.push_loop(end, None),
            Step::For {
                variable,
                words,
                end,
            } => {
                self.start_for_loop(variable, words.as_deref(), end, context)?;
            }
            Step::NextWord => self.advance_for_loop(context),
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
            Step::Test(words) => self.status = self.run_test(&words, context)?,
            Step::Arithmetic(expression) => {
                let result = Expander::new(self, context).expand_arithmetic(&expression)?;
                self.status = i32::from(result == 0);
            }
            Step::DefineFunction(name, script) => {
                self.bash.functions.insert(name, script);
                self.status = 0;
            }
            Step::SetStatus(status) => self.status = status,
            Step::StartTimer => self.bash.timers.push(context.now()),
            Step::PrintTime => self.print_elapsed_time(context),
            Step::Unsupported(feature) => return Err(Halt::Unsupported(feature)),
            Step::SyntaxError(text) => {
                if let Err(error) = parser::parse(&text) {
                    self.report_parse_error(&error, &text, context);
                }
            }
            Step::Boundary => {}
            Step::Exit => return Ok(Flow::Exit),
            Step::ForegroundNotice => context.console.notice(
                "In a real shell, a trailing & runs the command in the background. In this lab, \
                 the command runs in the foreground, so the prompt returns when the command \
                 finishes.",
            ),
        }
        Ok(Flow::Continue)
    }

    /// Returns the step index of the first `case` branch whose pattern matches `word`, or `None` if
    /// no pattern matches.
    fn match_case(
        &mut self,
        word: &str,
        patterns: &[(String, usize)],
        context: &mut ProgramContext,
    ) -> Result<Option<usize>, Halt> {
        let mut expander = Expander::new(self, context);
        let text = expander.expand_string(word)?;
        for (pattern, target) in patterns {
            if expander.expand_pattern(pattern)?.matches(&text) {
                return Ok(Some(*target));
            }
        }
        Ok(None)
    }

    /// Evaluates one test in `[[ ... ]]` and returns its exit status.
    fn run_test(&mut self, words: &[String], context: &mut ProgramContext) -> Result<i32, Halt> {
        let mut expander = Expander::new(self, context);
        if let [left, operator, pattern] = words
            && matches!(operator.as_str(), "=" | "==" | "!=" | "=~")
        {
            let text = expander.expand_string(left)?;
            let is_true = match operator.as_str() {
                "=~" => expander.expand_regex(pattern)?.is_match(&text),
                "!=" => !expander.expand_pattern(pattern)?.matches(&text),
                _ => expander.expand_pattern(pattern)?.matches(&text),
            };
            return Ok(i32::from(!is_true));
        }

        let arguments = words
            .iter()
            .map(|word| expander.expand_string(word))
            .collect::<Result<Vec<_>, _>>()?;
        Ok(test::evaluate_condition("[[", &arguments, context))
    }

    fn print_elapsed_time(&mut self, context: &mut ProgramContext) {
        let start = self.bash.timers.pop().unwrap_or_default();
        let total_millis = context.now().micros().saturating_sub(start.micros()) / 1000;
        let minutes = total_millis / 60_000;
        let seconds = total_millis / 1000 % 60;
        let millis = total_millis % 1000;
        context.print_error_line(&format!(
            "\nreal\t{minutes}m{seconds}.{millis:03}s\nuser\t0m0.000s\nsys\t0m0.000s"
        ));
    }

    fn push_loop(&mut self, end: usize, words: Option<(String, VecDeque<String>)>) {
        let frame = self.current_frame();
        frame.loops.push(Loop {
            start: frame.next,
            end,
            words,
            status: 0,
        });
    }

    fn start_for_loop(
        &mut self,
        variable: String,
        words: Option<&[String]>,
        end: usize,
        context: &mut ProgramContext,
    ) -> Result<(), Halt> {
        if !is_identifier(&variable) {
            return Err(Halt::Error(format!("`{variable}': not a valid identifier")));
        }

        let mut values = VecDeque::new();
        if let Some(words) = words {
            let mut expander = Expander::new(self, context);
            for word in words {
                values.extend(expander.expand_fields(word)?);
            }
        } else {
            values.extend(self.bash.arguments.iter().cloned());
        }
        self.push_loop(end, Some((variable, values)));
        Ok(())
    }

    fn advance_for_loop(&mut self, context: &ProgramContext) {
        let frame = self.current_frame();
        let Some(current) = frame.loops.last_mut() else {
            return;
        };
        let Some((variable, words)) = &mut current.words else {
            return;
        };

        if let Some(word) = words.pop_front() {
            let variable = variable.clone();
            self.set_variable(&variable, &word, context);
        } else {
            frame.next = current.end;
        }
    }

    fn repeat_loop(&mut self) {
        let status = self.status;
        let frame = self.current_frame();
        if let Some(current) = frame.loops.last_mut() {
            current.status = status;
            frame.next = current.start;
        }
    }

    /// Implements `break N` and `continue N`. `levels` is `N`, where 1 means the innermost loop.
    pub(super) fn break_or_continue(
        &mut self,
        levels: usize,
        is_continue: bool,
        context: &mut ProgramContext,
    ) {
        self.status = 0;
        if self.bash.frames.iter().all(|frame| frame.loops.is_empty()) {
            let name = if is_continue { "continue" } else { "break" };
            let message = format!("{name}: only meaningful in a `for', `while', or `until' loop");
            self.print_error(&message, context);
            return;
        }

        // A group with redirections, such as `{ break; } > file`, has its own frame, so the target
        // loop may be in an outer frame.
        let mut levels = levels.max(1);
        while self.current_frame().loops.len() < levels && self.has_outer_loop() {
            levels -= self.current_frame().loops.len();
            self.pop_frame(context);
        }

        // If `levels` exceeds the number of enclosing loops, target the outermost one.
        let frame = self.current_frame();
        let remaining = frame.loops.len().saturating_sub(levels - 1).max(1);
        frame.loops.truncate(remaining);
        if let Some(target) = frame.loops.last_mut() {
            target.status = 0;
            frame.next = if is_continue {
                target.start
            } else {
                target.end
            };
        }
    }

    /// Returns `true` if an enclosing frame within the current function is running a loop.
    fn has_outer_loop(&self) -> bool {
        let frames = &self.bash.frames;
        let function_start = frames.iter().rposition(Frame::can_return).unwrap_or(0);
        let innermost = frames.len().saturating_sub(1);
        frames[function_start..innermost]
            .iter()
            .any(|frame| !frame.loops.is_empty())
    }

    /// Creates a pipeline stage that runs `script` in a subshell (a copy of this shell).
    fn subshell(&self, script: Script, streams: Streams) -> PipelineStage {
        let mut shell = self.clone();
        // `set -e` doesn't apply inside a command substitution or a condition.
        if self.bash.capture.is_some() || self.is_status_tested() {
            shell.bash.options.retain(|letter| letter != 'e');
        }
        shell.bash.become_subshell(script);
        PipelineStage {
            program: Program::Shell(shell),
            arguments: Vec::new(),
            user: None,
            streams,
            variables: Vec::new(),
        }
    }

    fn start_pipeline(&self, scripts: Vec<Script>, context: &mut ProgramContext) {
        let count = scripts.len();
        let mut input = context.streams.input;
        let mut stages = Vec::with_capacity(count);
        for (index, script) in scripts.into_iter().enumerate() {
            let mut streams = Streams {
                input,
                ..context.streams.clone()
            };
            if index + 1 < count {
                let pipe = context.pipes.open(Vec::new());
                streams.output = Sink::Pipe(pipe);
                input = Source::Pipe(pipe);
            }
            stages.push(self.subshell(script, streams));
        }
        context.launch = Some(Launch::Programs(stages));
    }
}
