//! Runs a session's processes: finds the ones that are ready, delivers their events, and carries
//! out their requests.

use dojo_base::{
    console::Console,
    program::{Event, Outcome, Waiting},
};

use super::{
    Session,
    budget::Budget,
    pauses::{Pause, is_between_commands},
};
use crate::{
    World,
    kernel::{
        context::{Launch, PipelineStage, ProgramContext},
        process::{PendingEvent, Process, ProcessId},
        program::Program,
        streams::{PipeId, PipeRole, Source},
    },
    system::flavour::Flavour,
};

/// The exit status of a command that can't start because there are too many processes.
const CANNOT_FORK: i32 = 254;

/// The scheduler's next step for a process.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Action {
    /// Deliver the process's [`PendingEvent`].
    DeliverPending,
    /// Complete a write that was waiting for room in a pipe.
    FinishWrite,
    /// Deliver one line from the process's input pipe.
    ReadLine,
    /// Deliver unread bytes from the process's input pipe.
    ReadBytes,
    /// Tell the process that its input pipe is closed and empty.
    EndInput,
    /// Carry out the process's file request and deliver the result.
    ServeFile,
    /// Let a busy program such as `yes` do its next batch of work.
    Turn,
    /// Add more random bytes to the input pipe of a process that's reading `/dev/urandom`.
    Refill,
}

/// The outcome of delivering an event to a program, plus any launch request or write failure.
struct StepResult {
    outcome: Outcome,
    launch: Option<Launch>,
    background: Vec<(PipeId, PipelineStage)>,
    written_pipes: Vec<PipeId>,
    broken_pipe: bool,
    clear_env: bool,
}

impl StepResult {
    fn take(outcome: Outcome, context: &mut ProgramContext) -> Self {
        Self {
            outcome,
            launch: context.launch.take(),
            background: std::mem::take(&mut context.background),
            written_pipes: std::mem::take(&mut context.written_pipes),
            broken_pipe: context.broken_pipe,
            clear_env: context.clear_env,
        }
    }
}

impl Session {
    pub(super) fn handle(
        &mut self,
        id: ProcessId,
        event: Event,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        self.step(id, event, world, console);
        self.run(world, console);
    }

    /// Runs processes until they're all idle or it's time to yield to the front end.
    pub(super) fn run(&mut self, world: &mut dyn World, console: &mut Console) {
        for process in &mut self.processes.0 {
            process.program.load(world.extension());
        }
        self.run_within(Budget::FULL, world, console);
    }

    pub(super) fn run_within(
        &mut self,
        mut budget: Budget,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        while !budget.is_spent()
            && let Some((process, action)) = self.next_action(world)
        {
            budget.charge(action, process, self, console);
            if self.pauses && is_between_commands(process, action, world) {
                self.pause = Some(Pause {
                    process: process.id,
                    action,
                    budget,
                });
                return;
            }
            self.perform(process.id, action, world, console);
        }

        if self.processes.leaves().count() > 1 {
            self.advance_each_process(world, console);
        }
        if !self.lacks_code(world) && self.next_action(world).is_none() {
            self.pipes.close_abandoned();
        }

        if let Some(Program::Shell(shell)) = self.foreground_mut() {
            shell.print_pending_newline(console);
        }
    }

    pub(super) fn perform(
        &mut self,
        id: ProcessId,
        action: Action,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        if let Some(event) = self.prepare_event(id, action, world, console) {
            self.step(id, event, world, console);
        }
    }

    /// Runs one step of each ready process, so that a busy loop can't hold up the rest of its
    /// pipeline.
    fn advance_each_process(&mut self, world: &mut dyn World, console: &mut Console) {
        let ids: Vec<_> = self
            .ordered_leaves()
            .iter()
            .map(|process| process.id)
            .collect();
        for id in ids.into_iter().rev() {
            if !self.lacks_code(world)
                && let Some(process) = self.processes.get(id)
                && let Some(action) = self.action_for(process, world)
                && let Some(event) = self.prepare_event(id, action, world, console)
            {
                self.step(id, event, world, console);
            }
        }
    }

    /// Returns `true` if any program is still waiting for its code to load. The whole session
    /// pauses during the wait, so that other programs don't fill up their pipes.
    pub(super) fn lacks_code(&self, world: &dyn World) -> bool {
        self.processes
            .iter()
            .any(|process| process.program.lacks_code(world.extension()))
    }

    fn foreground_mut(&mut self) -> Option<&mut Program> {
        let index = self.processes.index(self.processes.foreground()?.id)?;
        Some(&mut self.processes.0[index].program)
    }

    /// Picks the next process to run and the action to take, or returns `None` if all are idle.
    pub(super) fn next_action(&self, world: &dyn World) -> Option<(&Process, Action)> {
        if self.lacks_code(world) {
            return None;
        }

        let ready = self
            .ordered_leaves()
            .into_iter()
            .filter_map(|process| Some((process, self.action_for(process, world)?)))
            .collect();
        self.pick(ready)
    }

    /// Returns the action that lets a process make progress, or `None` if it's blocked.
    fn action_for(&self, process: &Process, world: &dyn World) -> Option<Action> {
        if process.output.is_blocked() {
            return self
                .can_finish_write(process, world)
                .then_some(Action::FinishWrite);
        }
        if process.pending_event.is_some() {
            return Some(Action::DeliverPending);
        }

        let view = self.view(process, world);
        let waiting = process.program.interactive().waiting(view);
        match (waiting, process.streams.input) {
            (Waiting::Turn, _) => Some(Action::Turn),
            (Waiting::File(_), _) if !self.is_standalone() => Some(Action::ServeFile),
            (Waiting::Line(_), Source::Pipe(pipe)) => self.pipe_action(pipe, Action::ReadLine),
            (Waiting::Input, Source::Pipe(pipe)) => self.pipe_action(pipe, Action::ReadBytes),
            _ => None,
        }
    }

    /// Returns the next action for a process that's reading `pipe`: `read` if data is ready,
    /// `EndInput` or `Refill` if the data has run out, or `None` to wait for the writer.
    fn pipe_action(&self, pipe: PipeId, read: Action) -> Option<Action> {
        let unread = self.pipes.unread(pipe);
        let is_random = self.pipes.is_random(pipe);
        let is_closed = !is_random && !self.processes.has_writer(pipe);
        if is_closed && unread.is_empty() {
            return Some(Action::EndInput);
        }

        let is_ready = match read {
            Action::ReadLine => is_closed || unread.contains(&b'\n'),
            _ => !unread.is_empty(),
        };
        if is_ready {
            Some(read)
        } else if is_random {
            Some(Action::Refill)
        } else {
            None
        }
    }

    /// Carries out an action and returns the event to deliver to the process, if there is one.
    fn prepare_event(
        &mut self,
        id: ProcessId,
        action: Action,
        world: &mut dyn World,
        console: &mut Console,
    ) -> Option<Event> {
        let index = self.processes.index(id)?;
        let pipe = match self.processes.0[index].streams.input {
            Source::Pipe(pipe) => pipe,
            // A placeholder that's never used, because terminal input can't trigger a pipe action.
            Source::Terminal => 0,
        };

        let event = match action {
            Action::DeliverPending => match self.processes.0[index].pending_event.take()? {
                PendingEvent::Started(arguments) => Event::Started(arguments),
                PendingEvent::ChildrenExited(status) => Event::ChildrenExited(status),
                PendingEvent::Exiting(status) => {
                    self.continue_exit(id, status, world, console);
                    return None;
                }
            },
            Action::Turn => Event::Time,
            Action::Refill => {
                let session = self.number;
                let now = world.now().micros();
                self.pipes.refill(pipe, |label| {
                    world.chance(&format!("urandom {session} {now} {label}"))
                });
                return None;
            }
            Action::FinishWrite => {
                self.finish_write(id, console);
                return None;
            }
            Action::ReadBytes => Event::Bytes(self.read_bytes(index, pipe)),
            Action::EndInput => {
                self.pipes.report_script_read(pipe, console);
                Event::EndOfInput
            }
            Action::ReadLine => {
                self.print_prompt(id, world, console);
                if self.processes.get(id)?.is_exiting() {
                    return None;
                }

                let line = self.pipes.take_line(pipe);
                self.with_context(id, world, console, |program, context| {
                    context.report_invalid_utf_8(program.name(), &line)
                });

                let is_shell = self.processes.0[index].program.as_shell().is_some();
                if is_shell && !line.ends_with(b"\n") {
                    // `Event::Line` would hide the missing newline. A shell needs to detect this
                    // case because `read` fails on an unterminated line.
                    Event::Bytes(line)
                } else {
                    let text = line.strip_suffix(b"\n").unwrap_or(&line);
                    let line = String::from_utf8_lossy(text).into_owned();
                    self.examine_piped_line(&self.processes.0[index], &line, world);
                    Event::Line(line)
                }
            }
            Action::ServeFile => {
                let Some(Waiting::File(request)) = self.waiting_of(id, world) else {
                    return None;
                };
                let result =
                    self.with_context(id, world, console, |_, context| context.serve(request))?;
                Event::File(result)
            }
        };
        Some(event)
    }

    /// Prints the prompt of a program whose input is piped. The input isn't echoed, so the
    /// program's next output appears on the same line.
    fn print_prompt(&mut self, id: ProcessId, world: &mut dyn World, console: &mut Console) {
        let Some(Waiting::Line(prompt)) = self.waiting_of(id, world) else {
            return;
        };
        self.run_in_process(id, world, console, |program, context| {
            if program.interactive().prompts_on_stderr() && context.flavour() == Flavour::Linux {
                context.print_error(&prompt.text);
            } else {
                context.print(&prompt.text);
            }
            Outcome::Running
        });
    }

    /// Reads from `pipe` for the process at `index`. A file is read all at once, unless a closed
    /// pipe could stop the reader partway through its work.
    fn read_bytes(&mut self, index: usize, pipe: PipeId) -> Vec<u8> {
        let process = &self.processes.0[index];
        let can_stop_partway =
            process.has_side_effects() && self.pipes.feeds_pipeline(&process.streams);
        let is_linux = self
            .processes
            .shell_of(process.id)
            .is_some_and(|it| it.flavour() == Flavour::Linux);
        let is_file = self.pipes.role(pipe) == Some(PipeRole::File);
        if !is_linux || (is_file && !can_stop_partway) {
            return self.pipes.take(pipe);
        }
        let limit = process
            .program
            .interactive()
            .read_size(self.pipes.unread(pipe));
        self.pipes.take_chunk(pipe, limit)
    }

    /// Delivers one event to a process, then starts any programs that the process requested.
    /// Removes the process if it exited.
    pub(super) fn step(
        &mut self,
        id: ProcessId,
        event: Event,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        if let Event::Line(line) = &event {
            self.record_line(id, line, world, console);
        }
        self.run_in_process(id, world, console, |program, context| {
            deliver(event, program, context)
        });
    }

    /// Flushes the output of a process whose program has ended, or removes it if there's none left.
    fn continue_exit(
        &mut self,
        id: ProcessId,
        status: i32,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        if self
            .processes
            .get(id)
            .is_some_and(|it| it.output.has_buffered_bytes())
        {
            self.run_in_process(id, world, console, |_, context| {
                context.flush();
                Outcome::Exited(status)
            });
        } else {
            self.exit(id, status, world, console);
            self.update_pipes(console);
        }
    }

    /// Calls `work` for process `id`, then acts on its outcome, launch requests, and writes.
    fn run_in_process(
        &mut self,
        id: ProcessId,
        world: &mut dyn World,
        console: &mut Console,
        work: impl FnOnce(&mut Program, &mut ProgramContext) -> Outcome,
    ) {
        let result = self.with_context(id, world, console, |program, context| {
            StepResult::take(work(program, context), context)
        });
        if let Some(result) = result {
            self.apply(id, result, world, console);
        }
    }

    fn apply(
        &mut self,
        id: ProcessId,
        result: StepResult,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        for (pipe, stage) in result.background {
            if self.fork(id, vec![stage], result.clear_env, world, console)
                && let Some(process) = self.processes.0.last_mut()
            {
                process.background_pipe = Some(pipe);
            }
        }
        let is_writing = self.writes_to_pipeline(id) || !result.written_pipes.is_empty();
        match result.launch {
            Some(Launch::Join(pipes)) => {
                self.processes.join(&pipes);
                self.queue_event(id, PendingEvent::ChildrenExited(0));
            }
            Some(Launch::Programs(stages)) => {
                if !self.fork(id, stages, result.clear_env, world, console) {
                    self.queue_event(id, PendingEvent::ChildrenExited(CANNOT_FORK));
                }
            }
            Some(Launch::Login(machine)) => {
                let parent = self.processes.remove(id).and_then(|process| process.parent);
                self.log_in(parent, machine, world, console);
            }
            None => match result.outcome {
                // Later stages get a chance to react to the output before the process is gone.
                Outcome::Exited(status) if is_writing && !self.processes.has_children(id) => {
                    self.queue_event(id, PendingEvent::Exiting(status));
                }
                Outcome::Exited(status) => self.exit(id, status, world, console),
                Outcome::Running => {}
            },
        }

        for pipe in result.written_pipes {
            self.record_write(pipe, console);
        }
        if result.broken_pipe {
            self.send_sigpipe(id, console);
        }
        self.update_pipes(console);
    }

    fn writes_to_pipeline(&self, id: ProcessId) -> bool {
        self.processes
            .get(id)
            .is_some_and(|process| self.pipes.feeds_pipeline(&process.streams))
    }

    pub(super) fn queue_event(&mut self, id: ProcessId, event: PendingEvent) {
        if let Some(index) = self.processes.index(id) {
            self.processes.0[index].pending_event = Some(event);
        }
    }
}

fn deliver(mut event: Event, program: &mut Program, context: &mut ProgramContext) -> Outcome {
    match &mut event {
        Event::Started(arguments) => {
            context.report_files(arguments);
            context.examine_command(program.name(), arguments);
        }
        Event::Bytes(bytes) => context.receive(bytes),
        _ => {}
    }
    let has_finished_waiting = matches!(event, Event::ChildrenExited(_));
    let is_interrupt =
        matches!(event, Event::Interrupt) || (has_finished_waiting && context.was_interrupted);
    let mut outcome = match program.interactive().status_on_interrupt() {
        Some(status) if is_interrupt => Outcome::Exited(status),
        _ => program.handle(event, context),
    };
    if has_finished_waiting {
        context.was_interrupted = false;
    }
    if outcome != Outcome::Running && !context.pipes.feeds_pipeline(&context.streams) {
        context.flush();
    }
    // `SIGPIPE` would have stopped the program before it started anything else.
    if context.broken_pipe && program.as_shell().is_none() {
        context.launch = None;
    }
    if context.disk_is_full && program.as_shell().is_none() {
        context.print_error_line(&format!(
            "{}: write error: No space left on device",
            program.name()
        ));
        outcome = Outcome::Exited(1);
        context.launch = None;
    }
    outcome
}
