//! The Bash interpreter, which runs a compiled script's steps until it has to wait for a program,
//! wait for input, or pause a long-running script.

use dojo_base::program::Outcome;

use super::{Expander, Frame, Halt, Shell, Version, arithmetic, interrupt, script::Step};
use crate::kernel::context::ProgramContext;

const FOREGROUND_NOTICE: &str = "In a real shell, a trailing & runs the command in the background. \
    In this lab, the command runs in the foreground, so the prompt returns when the command \
    finishes.";

const EXTGLOB_NOTICE: &str = "A pattern such as @(a|b) is a syntax error unless an earlier line has \
    run shopt -s extglob. To negate a subshell, put a space after the !.";

/// The number of steps that the shell runs before it yields, so that Ctrl-C can stop a busy loop.
const STEPS_PER_TURN: usize = 500;

/// The maximum depth of the call stack. This limits recursion in functions and scripts.
pub(crate) const FRAMES_MAX: usize = 200;

/// What the interpreter does after a step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Flow {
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
            self.handle_failed_write(context);
            if context.launch.is_some() || self.bash.pending_read.is_some() {
                return Outcome::Running;
            }
            self.record_status(context);
            if self.join_readers(context) {
                return Outcome::Running;
            }
            if self.bash.frames.is_empty() && (self.bash.is_interactive() || self.bash.is_fed) {
                return Outcome::Running;
            }
            if context.output.is_blocked() {
                break;
            }
            match self.advance(context) {
                Flow::Wait => return Outcome::Running,
                Flow::Exit if !self.start_exit_trap(context) && !self.finish_readers(context) => {
                    if self.bash.is_fed {
                        return self.end_fed_script(context);
                    }
                    return Outcome::Exited(self.bash.process.signal_status.unwrap_or(self.status));
                }
                Flow::Continue | Flow::Exit => {}
            }
        }
        self.bash.has_yielded = true;
        Outcome::Running
    }

    fn warn_about_function(&mut self, name: &str, context: &mut ProgramContext) {
        if self.bash.has_option('a') {
            Expander::new(self, context).warn("how set -a exports functions");
        } else if self.alias(name).is_some() {
            Expander::new(self, context).warn("a function that's named after an alias");
        }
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
        self.record_step(&step, context);
        let depth = self.bash.frames.len();
        let had_error_trap = self.has_error_trap();
        let random = self.bash.random;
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
                self.bash.times_before_substitution.clear();
                self.bash.undo_log.clear();
                flow
            }
            Err(halt) => {
                if halt.restarts_step() {
                    self.bash.random = random;
                }
                self.handle_halt(halt, context);
                Flow::Continue
            }
        };
        self.bash.is_expanding_words = false;
        self.bash.substitution_errors = None;
        flow
    }

    pub(super) fn pop_frame(&mut self, context: &mut ProgramContext) {
        self.unwind_error_handling(context);
        let Some(frame) = self.bash.frames.pop() else {
            return;
        };
        interrupt::report_skipped_notice(&frame, context);
        // When a function or sourced file fails, Bash 4.2's `ERR` trap sees its last line.
        if frame.can_return()
            && Version::of(context) == Version::V4_2
            && let Some(caller) = self.bash.frames.last_mut()
        {
            caller.line = frame.line;
        }
        // A subshell's first frame can look like a call, but it has no caller.
        if let Some(caller) = self.bash.frames.last()
            && (frame.can_return()
                || frame.is_reading
                || (frame.line_offset.is_some() && !caller.is_trap))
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
        if let Some(offset) = frame.saved_option_offset {
            self.bash.option_offset = offset;
        }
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
                let output = String::from_utf8_lossy(&bytes).replace('\0', "");
                if let Some(record) = context.console.record() {
                    record.finish_substitution(&output);
                }
                self.bash
                    .substitutions
                    .push(output.trim_end_matches('\n').to_owned());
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
        if context.was_interrupted {
            self.interrupt_after_children(status, context);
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
                    let mut frame = Frame::restoring(script, outer);
                    frame.inherit_line_offset(self.current_frame());
                    self.bash.frames.push(frame);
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
                let status = self.run_test(&words, context)?;
                self.finish_test(status);
            }
            Step::Arithmetic(expression) => {
                let result = self.run_arithmetic(&expression, context)?;
                self.status = i32::from(result.unwrap_or(0) == 0);
            }
            Step::Evaluate(expression) => self.evaluate_loop_header(&expression, context)?,
            Step::DefineFunction(name, script) => {
                self.warn_about_function(&name, context);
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
