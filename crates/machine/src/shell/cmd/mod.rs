//! Emulates cmd on Windows Server 2019, and the subset of PowerShell that setup guides use
//! (`docs/reference/host.md` §14).
//!
//! Both shells parse a line into a [`Node`] and push it onto a stack of [`Task`]s. The
//! [`Interpreter`] pops and runs tasks, which can push more, until it has to wait for a program or
//! for the user. The stack is part of [`Cmd`], so a lab can be saved in the middle of a batch file.

mod arithmetic;
mod ast;
mod batch;
mod built_ins;
mod expansion;
mod for_loop;
mod parser;
mod powershell;
mod programs;
mod state;
mod text;
mod words;

use dojo_base::{
    SIMULATOR,
    program::{Event, Outcome},
    reason::Reason,
};

pub(super) use self::state::Cmd;
use self::{
    ast::{Condition, ListOperator, Node, Test},
    parser::ParseError,
    state::{Batch, Mode, PendingPrompt, Task},
};
use super::{
    Shell,
    redirection::{Redirection, sink_mut},
};
use crate::{
    files::{FileError, Path},
    kernel::{
        context::{Launch, PipelineStage, ProgramContext},
        program::Program,
        run::INTERRUPTED,
        streams::{PipeId, Sink, Source, Streams},
    },
    support::wording::{self, INCORRECT_SYNTAX, PATH_NOT_FOUND},
};

/// How many tasks the shell runs before yielding. Yielding lets Ctrl-C stop a busy loop.
const TASKS_PER_TURN: usize = 500;

/// Handles an event, then runs the shell until it has to wait again or exits.
pub(super) fn handle(shell: &mut Shell, event: Event, context: &mut ProgramContext) -> Outcome {
    let mut interpreter = Interpreter::new(shell, context);
    match event {
        Event::Line(line) => match interpreter.shell.cmd.pending_prompt.take() {
            Some(prompt) => interpreter.handle_answer(prompt, Some(&line)),
            None => interpreter.handle_line(&line),
        },
        Event::EndOfInput => {
            let Some(prompt) = interpreter.shell.cmd.pending_prompt.take() else {
                interpreter.context.print("\n");
                return Outcome::Exited(0);
            };
            interpreter.handle_answer(prompt, None);
        }
        Event::ChildrenExited(status) => interpreter.handle_child_exit(status),
        Event::Interrupt => interpreter.interrupt(),
        Event::Time => interpreter.shell.cmd.has_yielded = false,
        Event::Started(_) | Event::Bytes(_) | Event::File(_) | Event::Job(_) => {}
    }
    interpreter.resume()
}

/// Returns the value of an environment variable or a dynamic variable such as `%CD%`. Returns
/// `None` if the variable is unset.
fn variable(shell: &Shell, name: &str, context: &ProgramContext) -> Option<String> {
    // cmd parses a line after expanding it, so every character matters.
    variable_to_pass_on(shell, name, context).inspect(|value| context.examine(value))
}

/// Like [`variable`], for a value that's only displayed or passed on.
fn variable_to_pass_on(shell: &Shell, name: &str, context: &ProgramContext) -> Option<String> {
    if let Some(value) = shell.cmd.get(name) {
        return (!value.is_empty()).then(|| value.to_owned());
    }
    match name.to_ascii_lowercase().as_str() {
        "cd" => Some(context.files().style().display(&shell.directory)),
        "errorlevel" => Some(shell.status.to_string()),
        "date" => Some(wording::windows_date(context.now())),
        "time" => Some(wording::windows_time(context.now())),
        "random" => Some((context.now().micros() / 1000 % 32768).to_string()),
        _ => context.password_variable(name),
    }
}

/// Sets an environment variable. An empty value unsets it.
fn set_variable(shell: &mut Shell, name: &str, value: &str, context: &ProgramContext) {
    shell.cmd.set(name, value);
    shell.update_derived(&name.to_ascii_uppercase(), value, context.world);
}

/// The cmd and PowerShell interpreter. It lives only long enough to handle one event, so any state
/// that's needed later belongs in [`Cmd`].
struct Interpreter<'a, 'b> {
    shell: &'a mut Shell,
    context: &'a mut ProgramContext<'b>,
    /// The shell's exit status, or `None` until `exit` runs.
    exit_status: Option<i32>,
    /// Whether the current command was started by the `call` built-in.
    in_call: bool,
}

impl<'a, 'b> Interpreter<'a, 'b> {
    fn new(shell: &'a mut Shell, context: &'a mut ProgramContext<'b>) -> Self {
        Self {
            shell,
            context,
            exit_status: None,
            in_call: false,
        }
    }

    /// Runs tasks until the shell has to wait, runs out of work, or reaches `TASKS_PER_TURN`.
    fn resume(&mut self) -> Outcome {
        for _ in 0..TASKS_PER_TURN {
            if let Some(status) = self.exit_status {
                return Outcome::Exited(status);
            }
            let is_waiting =
                self.context.launch.is_some() || self.shell.cmd.pending_prompt.is_some();
            if is_waiting || self.context.broken_pipe {
                return Outcome::Running;
            }
            match self.shell.cmd.tasks.pop() {
                Some(task) => self.run_task(task),
                None if self.shell.cmd.mode == Mode::OneShot => {
                    return Outcome::Exited(self.shell.status);
                }
                None => return Outcome::Running,
            }
        }
        self.shell.cmd.has_yielded = true;
        Outcome::Running
    }

    /// Schedules `task` to run before everything that's already on the stack.
    fn push(&mut self, task: Task) {
        self.shell.cmd.tasks.push(task);
    }

    fn run_task(&mut self, task: Task) {
        match task {
            Task::Run(node) => self.run_node(node),
            Task::ContinueList(operator, remaining) => {
                let should_continue = match operator {
                    ListOperator::Sequence => true,
                    ListOperator::And => !self.shell.cmd.has_failed,
                    ListOperator::Or => self.shell.cmd.has_failed,
                };
                if should_continue {
                    self.push_next_in_list(operator, remaining);
                }
            }
            Task::RestoreStreams(streams) => self.context.streams = streams,
            Task::ContinueLoop(for_loop) => self.next_iteration(for_loop),
            Task::LoopOverOutput {
                pipe,
                options,
                variable,
                body,
            } => {
                let output = self.context.pipes.take(pipe);
                self.loop_over_lines(&String::from_utf8_lossy(&output), &options, variable, body);
            }
            Task::AssignOutput(name, pipe) => self.assign_output(&name, pipe),
            Task::Batch(batch) => self.continue_batch(batch),
        }
    }

    /// Schedules the next command in a list. `remaining` is in reverse order.
    fn push_next_in_list(&mut self, operator: ListOperator, mut remaining: Vec<Node>) {
        if let Some(next) = remaining.pop() {
            self.push(Task::ContinueList(operator, remaining));
            self.push(Task::Run(next));
        }
    }

    fn run_node(&mut self, node: Node) {
        match node {
            Node::Command(text) if self.shell.cmd.is_powershell() => {
                self.run_powershell_command(&text);
            }
            Node::Command(text) => self.run_command(&text),
            Node::List(operator, mut commands) => {
                commands.reverse();
                self.push_next_in_list(operator, commands);
            }
            Node::Pipe(commands) => self.start_pipeline(commands),
            Node::Redirected(node, redirections) => match self.open_redirections(&redirections) {
                Ok(streams) => {
                    let outer = std::mem::replace(&mut self.context.streams, streams);
                    self.push(Task::RestoreStreams(outer));
                    self.push(Task::Run(*node));
                }
                Err(message) => self.fail("", Reason::NoSuchFile, 1, message),
            },
            Node::If {
                condition,
                then,
                otherwise,
            } => {
                if self.evaluate_condition(&condition) {
                    self.push(Task::Run(*then));
                } else if let Some(otherwise) = otherwise {
                    self.push(Task::Run(*otherwise));
                }
            }
            Node::For {
                kind,
                variable,
                set,
                body,
            } => self.start_for_loop(kind, variable, &set, *body),
        }
    }

    /// Creates a pipeline stage that runs `node` in a copy of this shell.
    fn subshell(&self, node: Node, streams: Streams) -> PipelineStage {
        let mut shell = self.shell.clone();
        shell.cmd.mode = Mode::OneShot;
        shell.cmd.tasks = vec![Task::Run(node)];
        PipelineStage {
            program: Program::Shell(shell),
            arguments: Vec::new(),
            user: None,
            streams,
            variables: Vec::new(),
        }
    }

    /// Launches `node` in a subshell and returns the pipe that collects its output.
    fn capture_output(&mut self, node: Node) -> PipeId {
        let pipe = self.context.pipes.open(Vec::new());
        let streams = Streams {
            output: Sink::Pipe(pipe),
            ..self.context.streams.clone()
        };
        self.context.launch = Some(Launch::Programs(vec![self.subshell(node, streams)]));
        pipe
    }

    fn start_pipeline(&mut self, commands: Vec<Node>) {
        let count = commands.len();
        let mut input = self.context.streams.input;
        let mut stages = Vec::with_capacity(count);
        for (index, command) in commands.into_iter().enumerate() {
            let mut streams = Streams {
                input,
                ..self.context.streams.clone()
            };
            if index + 1 < count {
                let pipe = self.context.pipes.open(Vec::new());
                streams.output = Sink::Pipe(pipe);
                input = Source::Pipe(pipe);
            }
            stages.push(self.subshell(command, streams));
        }
        self.context.launch = Some(Launch::Programs(stages));
    }

    /// Returns the shell's streams with `redirections` applied, or cmd's error message if a file
    /// can't be opened.
    fn open_redirections(&mut self, redirections: &[Redirection]) -> Result<Streams, &'static str> {
        let mut streams = self.context.streams.clone();
        for redirection in redirections {
            match redirection {
                Redirection::Read(file) => {
                    let path = self.expand_word(file);
                    let bytes = self
                        .context
                        .read(&path)
                        .map_err(wording::windows_error)?
                        .to_vec();
                    streams.input = Source::Pipe(self.context.pipes.open(bytes));
                }
                Redirection::Write {
                    streams: descriptors,
                    file,
                    appends,
                } => {
                    let path = self.expand_word(file);
                    let sink = match self.context.open_output(&path, *appends) {
                        Ok(sink) => sink,
                        Err(FileError::Missing) => return Err(PATH_NOT_FOUND),
                        Err(error) => return Err(wording::windows_error(error)),
                    };
                    for descriptor in descriptors {
                        *sink_mut(&mut streams, *descriptor) = sink.clone();
                    }
                }
                Redirection::Duplicate { stream, target } => {
                    let sink = sink_mut(&mut streams, *target).clone();
                    *sink_mut(&mut streams, *stream) = sink;
                }
                // Only Bash has here-documents and here-strings.
                Redirection::HereDocument { .. } | Redirection::HereString(_) => {}
            }
        }
        Ok(streams)
    }

    /// Expands the variables that cmd resolves when a command runs rather than when it's parsed:
    /// `for` variables and, with delayed expansion, `!NAME!`.
    fn expand_at_run_time(&self, text: &str) -> String {
        let text = expansion::expand_for_variables(text, &self.shell.cmd.for_variables);
        if self.shell.cmd.delayed_expansion {
            expansion::expand_delayed(&text, |name| variable(self.shell, name, self.context))
        } else {
            text
        }
    }

    /// Expands the variables in a single word and removes its quotes.
    fn expand_word(&self, word: &str) -> String {
        if self.shell.cmd.is_powershell() {
            return self.expand_powershell_word(word);
        }
        self.expand_at_run_time(word).replace('"', "")
    }

    fn display_directory(&self) -> String {
        self.context.files().style().display(&self.shell.directory)
    }

    fn evaluate_condition(&self, condition: &Condition) -> bool {
        let result = match &condition.test {
            Test::Exist(path) => self.exists(&self.expand_word(path)),
            Test::ErrorLevel(level) => self
                .expand_word(level)
                .parse()
                .is_ok_and(|level| self.shell.status >= level),
            Test::Defined(name) => {
                variable(self.shell, &self.expand_word(name), self.context).is_some()
            }
            Test::Compare(left, operator, right) => {
                let left = self.expand_at_run_time(left);
                let right = self.expand_at_run_time(right);
                if condition.ignores_case {
                    compare(&left.to_lowercase(), operator, &right.to_lowercase())
                } else {
                    compare(&left, operator, &right)
                }
            }
        };
        result != condition.is_negated
    }

    /// Returns `true` if a file or directory matches `pattern`. The last path component can contain
    /// wildcards.
    fn exists(&self, pattern: &str) -> bool {
        self.can_enter(&self.context.resolve(pattern))
            || !self.context.files_matching(pattern).is_empty()
    }

    fn can_enter(&self, path: &Path) -> bool {
        self.context
            .files()
            .check_can_enter(path, &self.context.user)
            .is_ok()
    }

    /// Handles a line entered at the prompt, and schedules the command if it's now complete.
    fn handle_line(&mut self, line: &str) {
        if self.shell.cmd.is_powershell() {
            self.handle_powershell_line(line);
            return;
        }

        let pending = self.shell.cmd.pending_input.take();
        let is_blank = pending.is_none() && line.trim().is_empty();
        self.shell.newline_pending = !is_blank;
        if is_blank || batch::is_label(line) {
            return;
        }

        let only_displays = words::strip_prefix_ignoring_case(line, "echo ")
            .is_some_and(|text| !text.contains(['|', '>', '&', ':']));
        let lookup = if only_displays {
            variable_to_pass_on
        } else {
            variable
        };
        let line =
            expansion::expand_percent(line, None, |name| lookup(self.shell, name, self.context));
        let text = match pending {
            Some(pending) => format!("{pending}\n{line}"),
            None => line,
        };
        match parser::parse(&text) {
            Ok(node) => self.push(Task::Run(node)),
            Err(ParseError::Incomplete) => self.shell.cmd.pending_input = Some(text),
            Err(error) => self.report_parse_error(error),
        }
    }

    fn report_parse_error(&mut self, error: ParseError) {
        match error {
            ParseError::Unexpected(token) => {
                let message = format!("{token} was unexpected at this time.");
                self.fail("", Reason::Syntax, 255, &message);
            }
            ParseError::Incomplete | ParseError::Syntax => {
                self.fail("", Reason::Syntax, 255, INCORRECT_SYNTAX);
            }
            ParseError::TooLong => self.fail("", Reason::Syntax, 1, "The input line is too long."),
            ParseError::Unsupported(feature) => {
                self.context.console.not_simulated(format!(
                    "{SIMULATOR} doesn't simulate {feature} in Command Prompt. Nothing was run."
                ));
                self.reject("", Reason::NotSimulated, 1);
            }
        }
    }

    /// Prints `message` to standard error, marks the current command as failed, and sets
    /// `%ERRORLEVEL%` to `status`. `command` and `reason` go into an event that lessons can match.
    fn fail(&mut self, command: &str, reason: Reason, status: i32, message: &str) {
        self.context.print_error_line(message);
        self.reject(command, reason, status);
    }

    /// Marks the current command as failed and sets `%ERRORLEVEL%` to `status`, without printing
    /// anything. `command` and `reason` go into an event that lessons can match.
    fn reject(&mut self, command: &str, reason: Reason, status: i32) {
        self.shell.reject(command, reason, status, self.context);
        self.shell.cmd.has_failed = true;
    }

    fn handle_child_exit(&mut self, status: i32) {
        self.shell.status = status;
        self.shell.cmd.has_failed = status != 0;
        if self.context.was_interrupted && status == INTERRUPTED {
            self.interrupt();
        }
    }

    /// Handles Ctrl-C. In a batch file, cmd prompts for confirmation first, and a second Ctrl-C at
    /// that prompt counts as yes.
    fn interrupt(&mut self) {
        let cmd = &mut self.shell.cmd;
        let previous_prompt = cmd.pending_prompt.take();
        cmd.pending_input = None;
        cmd.has_yielded = false;
        self.shell.status = INTERRUPTED;

        if cmd.is_in_batch() && previous_prompt != Some(PendingPrompt::Terminate) {
            cmd.pending_prompt = Some(PendingPrompt::Terminate);
        } else {
            self.abort();
        }
    }

    /// Handles the answer to a prompt from the shell itself, such as `set /p`. `answer` is `None`
    /// at end of input.
    fn handle_answer(&mut self, prompt: PendingPrompt, answer: Option<&str>) {
        match prompt {
            PendingPrompt::Variable(name, _) => match answer {
                None | Some("") => {
                    self.shell.status = 1;
                    self.shell.cmd.has_failed = true;
                }
                Some(value) => {
                    set_variable(self.shell, &name, value, self.context);
                    self.shell.cmd.has_failed = false;
                }
            },
            PendingPrompt::Pause => {}
            PendingPrompt::Terminate => {
                if answer.is_none_or(|answer| answer.trim_start().starts_with(['y', 'Y'])) {
                    self.abort();
                }
            }
        }
    }

    fn abort(&mut self) {
        while let Some(batch) = self.unwind_to_batch() {
            self.end_batch(batch);
        }
    }

    /// Pops tasks up to and including the innermost [`Task::Batch`] and returns its batch file.
    /// Streams and `for` variables are restored along the way. If no batch file is running, this
    /// empties the stack and returns `None`.
    fn unwind_to_batch(&mut self) -> Option<Batch> {
        while let Some(task) = self.shell.cmd.tasks.pop() {
            match task {
                Task::Batch(batch) => return Some(batch),
                Task::RestoreStreams(streams) => self.context.streams = streams,
                Task::ContinueLoop(for_loop) => {
                    self.shell.cmd.for_variables = for_loop.saved_variables;
                }
                Task::Run(_)
                | Task::ContinueList(..)
                | Task::LoopOverOutput { .. }
                | Task::AssignOutput(..) => {}
            }
        }
        None
    }
}

/// Evaluates a comparison in an `if`. Operators other than `==` compare numerically when both sides
/// are integers.
fn compare(left: &str, operator: &str, right: &str) -> bool {
    let order = match (left.parse::<i64>(), right.parse::<i64>()) {
        (Ok(left), Ok(right)) if operator != "==" => left.cmp(&right),
        _ => left.cmp(right),
    };
    match operator {
        "==" | "equ" => order.is_eq(),
        "neq" => order.is_ne(),
        "lss" => order.is_lt(),
        "leq" => order.is_le(),
        "gtr" => order.is_gt(),
        _ => order.is_ge(),
    }
}
