//! Runs the processes of a session: whose turn it is, what each is handed, and how they start and end.

use dojo_base::{
    console::{Console, Effect},
    event::ToolEvent,
    program::{Event, Outcome, Waiting},
    saved::Value,
};

use super::Session;
use crate::{
    World,
    files::Path,
    kernel::{
        context::{Launch, ProgramContext, Stage, Variables},
        process::{PendingEvent, Process, ProcessId},
        program::Program,
        streams::{Source, Streams},
    },
    shell::Shell,
    system::{
        greeting,
        machine::{Machine, MachineId},
    },
};

/// Events that the programs of a session handle in all after an input. Then the front end has its turn.
const EVENTS: usize = 256;

/// Turns among them, which are for programs that work without waiting for anything: they may print a lot.
const TURNS: usize = 6;

/// Programs that run at the same time. A machine has such a limit, too (`ulimit -u`).
const PROCESSES_MAX: usize = 128;

/// Exit status of a command for which there is no process any more.
const CANNOT_FORK: i32 = 254;

/// Exit status of a program that writes to a pipe that nobody reads any more.
const BROKEN_PIPE: i32 = 141;

impl Session {
    /// Hands an event to a process, and then runs what has something to do.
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

    /// Runs the programs until none has anything to do, or the front end has its turn.
    pub(super) fn run(&mut self, world: &mut dyn World, console: &mut Console) {
        self.processes
            .0
            .iter_mut()
            .for_each(|process| process.program.load(world.extension()));
        let mut turns = 0;
        for _ in 0..EVENTS {
            if turns == TURNS {
                break;
            }
            let Some((id, next)) = self.next(world) else {
                break;
            };
            turns += usize::from(matches!(next, Next::Turn | Next::Refill));
            if let Some(event) = self.take(id, next, world, console) {
                self.step(id, event, world, console);
            }
        }
        if let Some(Program::Shell(shell)) = self.foreground_mut() {
            shell.print_pending_newline(console);
        }
    }

    /// Returns true while the code of a program is on its way. All programs wait then, so that no pipe fills up.
    pub(super) fn lacks_code(&self, world: &dyn World) -> bool {
        self.processes
            .0
            .iter()
            .any(|process| process.program.lacks_code(world.extension()))
    }

    fn foreground_mut(&mut self) -> Option<&mut Program> {
        let index = self.processes.index(self.processes.foreground()?.id)?;
        Some(&mut self.processes.0[index].program)
    }

    /// Returns the process that has something to do, and what. One that has been told something, or that can read, goes
    /// before one that only wants its turn, so that pipes stay short.
    pub(super) fn next(&self, world: &dyn World) -> Option<(ProcessId, Next)> {
        if self.lacks_code(world) {
            return None;
        }
        let mut turn = None;
        for process in self
            .processes
            .0
            .iter()
            .rev()
            .filter(|process| !self.processes.has_children(process.id))
        {
            if process.news.is_some() {
                return Some((process.id, Next::News));
            }
            let waiting = process
                .program
                .interactive()
                .waiting(self.view(process, world));
            match (waiting, process.streams.input) {
                (Waiting::Turn, _) => turn = Some((process.id, Next::Turn)),
                (Waiting::File(_), _) if !self.has_no_shell() => {
                    return Some((process.id, Next::File));
                }
                (waiting @ (Waiting::Line(_) | Waiting::Input), Source::Pipe(pipe)) => {
                    let (unread, is_random) = (self.pipes.unread(pipe), self.pipes.is_random(pipe));
                    let is_closed = !is_random && !self.processes.write_to(pipe);
                    let is_line = matches!(waiting, Waiting::Line(_));
                    let needs_more =
                        unread.is_empty() || is_line && !is_closed && !unread.contains(&b'\n');
                    match unread {
                        [] if is_closed => return Some((process.id, Next::EndOfInput)),
                        _ if needs_more && is_random => turn = Some((process.id, Next::Refill)),
                        _ if needs_more => {}
                        _ => {
                            return Some((
                                process.id,
                                if is_line { Next::Line } else { Next::Bytes },
                            ));
                        }
                    }
                }
                _ => {}
            }
        }
        turn
    }

    /// Takes what a process has to do next, as an event; `None` where the process is told nothing.
    fn take(
        &mut self,
        id: ProcessId,
        next: Next,
        world: &mut dyn World,
        console: &mut Console,
    ) -> Option<Event> {
        let index = self.processes.index(id)?;
        let pipe = match self.processes.0[index].streams.input {
            Source::Pipe(pipe) => pipe,
            Source::Terminal => 0,
        };
        let event = match next {
            Next::News => match self.processes.0[index].news.take()? {
                PendingEvent::Started(arguments) => Event::Started(arguments),
                PendingEvent::Ended(status) => Event::ProgramsEnded(status),
            },
            Next::Turn => Event::Time,
            Next::Refill => {
                let (session, now) = (self.number, world.now().micros());
                self.pipes.refill(pipe, |words| {
                    world.chance(&format!("urandom {session} {now} {words}"))
                });
                return None;
            }
            Next::Bytes => Event::Bytes(self.pipes.take(pipe)),
            Next::EndOfInput => Event::EndOfInput,
            Next::Line => {
                // There is no echo, so the answer follows the prompt on the same line.
                if let Some(Waiting::Line(prompt)) = self.waiting_of(id, world) {
                    self.with(id, world, console, |_, context| context.print(&prompt.text));
                }
                let line = self.pipes.take_line(pipe);
                self.with(id, world, console, |program, context| {
                    context.report_invalid_utf_8(program.name(), &line)
                });
                match line.strip_suffix(b"\n") {
                    // For a shell, a line without its end is none.
                    None if self.processes.0[index].program.as_shell().is_some() => {
                        Event::Bytes(line)
                    }
                    whole => {
                        Event::Line(String::from_utf8_lossy(whole.unwrap_or(&line)).into_owned())
                    }
                }
            }
            Next::File => {
                let Some(Waiting::File(request)) = self.waiting_of(id, world) else {
                    return None;
                };
                let (machine, user, folder) = self.location(id, world);
                let now = world.now();
                Event::File(
                    world
                        .machine_mut(machine)
                        .serve(request, &folder, &user, now),
                )
            }
        };
        Some(event)
    }

    /// Hands one event to a process, and does what follows from it.
    pub(super) fn step(
        &mut self,
        id: ProcessId,
        event: Event,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        let handle = |program: &mut Program, context: &mut ProgramContext| {
            let mut outcome = program.handle(event, context);
            if context.disk_is_full && program.as_shell().is_none() {
                context.error_line(&format!(
                    "{}: write error: No space left on device",
                    program.name()
                ));
                (outcome, context.launch) = (Outcome::Ended(1), None);
            }
            (
                outcome,
                context.launch.take(),
                context.broken_pipe,
                context.clear_env,
            )
        };
        let Some((outcome, launch, broken_pipe, clear_env)) = self.with(id, world, console, handle)
        else {
            return;
        };
        match (launch, outcome) {
            (Some(Launch::Programs(stages)), _)
                if self.processes.0.len() + stages.len() > PROCESSES_MAX =>
            {
                self.with(id, world, console, |_, context| {
                    context.error_line("-bash: fork: retry: Resource temporarily unavailable");
                });
                self.tell(id, PendingEvent::Ended(CANNOT_FORK));
            }
            (Some(Launch::Programs(stages)), _) => self.start(Some(id), stages, clear_env, world),
            (Some(Launch::Login(machine)), _) => {
                let parent = self.processes.remove(id).and_then(|process| process.parent);
                self.log_in(parent, machine, world, console);
            }
            (None, Outcome::Ended(status)) => self.end(id, status, world, console),
            (None, Outcome::Running) if broken_pipe => self.end(id, BROKEN_PIPE, world, console),
            (None, Outcome::Running) => {}
        }
        let processes = &self.processes;
        self.pipes.close_unread(|pipe| processes.read(pipe));
    }

    /// Runs a function with a program and its context.
    fn with<T>(
        &mut self,
        id: ProcessId,
        world: &mut dyn World,
        console: &mut Console,
        run: impl FnOnce(&mut Program, &mut ProgramContext) -> T,
    ) -> Option<T> {
        let index = self.processes.index(id)?;
        let (machine, user, folder) = self.location(id, world);
        let (variables, derived) = self.variables(id, world);
        let mut context = ProgramContext {
            world,
            console,
            session: self.number,
            machine,
            user,
            folder,
            shell: self
                .processes
                .shell_of(id)
                .map(Shell::speaker)
                .unwrap_or_default(),
            streams: std::mem::take(&mut self.processes.0[index].streams),
            written: self
                .pipes
                .numbers()
                .filter(|pipe| self.processes.write_to(*pipe))
                .collect(),
            pipes: std::mem::take(&mut self.pipes),
            variables,
            clear_env: self.processes.0[index].clear_env,
            derived,
            launch: None,
            broken_pipe: false,
            disk_is_full: false,
        };
        let process = &mut self.processes.0[index];
        let result = run(&mut process.program, &mut context);
        process.streams = context.streams;
        self.pipes = context.pipes;
        Some(result)
    }

    /// Starts programs together, each above its parent.
    pub(super) fn start(
        &mut self,
        parent: Option<ProcessId>,
        stages: Vec<Stage>,
        clear_env: bool,
        world: &dyn World,
    ) {
        let user = parent.and_then(|parent| self.processes.lineage(parent).next()?.user.clone());
        let count = stages.len();
        for (index, stage) in stages.into_iter().enumerate() {
            let Stage {
                mut program,
                arguments,
                user: own,
                streams,
                mut variables,
            } = stage;
            program.load(world.extension());
            if let Program::Shell(shell) = &mut program {
                shell.inherit(std::mem::take(&mut variables), world);
            }
            self.processes.0.push(Process {
                id: self.processes.next_id(),
                parent,
                program,
                is_apart: own.is_some(),
                clear_env,
                user: own.or_else(|| user.clone()),
                streams,
                variables,
                news: Some(PendingEvent::Started(arguments)),
                decides: index + 1 == count,
            });
        }
    }

    /// Opens a shell that waits for the learner.
    pub(super) fn open_shell(&mut self, parent: Option<ProcessId>, machine: &Machine) {
        self.processes.0.push(Process {
            id: self.processes.next_id(),
            parent,
            program: Program::Shell(Shell::new(machine)),
            user: None,
            streams: Streams::default(),
            variables: Vec::new(),
            is_apart: false,
            clear_env: false,
            news: None,
            decides: true,
        });
    }

    /// Opens a shell on a machine, with the greeting of its system.
    pub(super) fn log_in(
        &mut self,
        parent: Option<ProcessId>,
        machine: MachineId,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        let now = world.now();
        greeting::greet(world.machine_mut(machine), now, console);
        console.report(ToolEvent::Connected);
        self.open_shell(parent, world.machine(machine));
    }

    /// Returns machine, user and folder of a process: those of the shell above it, but for a user of its own.
    pub(super) fn location(&self, id: ProcessId, world: &dyn World) -> (MachineId, String, Path) {
        let Some(shell) = self.processes.shell_of(id) else {
            return (
                MachineId::Instance,
                "root".to_owned(),
                world.machine(MachineId::Instance).home.clone(),
            );
        };
        let own = self
            .processes
            .lineage(id)
            .next()
            .and_then(|process| process.user.clone());
        let machine = world.machine(shell.machine());
        (
            machine.id,
            own.unwrap_or_else(|| machine.user.clone()),
            shell.folder().clone(),
        )
    }

    /// Returns the environment variables of a process, and what the simulator derives from them: those of the shell
    /// above it, and what the programs between them have added.
    fn variables(&self, id: ProcessId, world: &dyn World) -> (Variables, Value) {
        let Some(shell) = self.processes.shell_of(id) else {
            return (Variables::new(), self.derived.clone());
        };
        let mut added = Vec::new();
        let (mut variables, mut derived) = (shell.exported(), shell.derived().clone());
        for process in self
            .processes
            .lineage(id)
            .take_while(|process| process.program.as_shell().is_none())
        {
            added.push(&process.variables);
            if process.is_apart {
                (variables, derived) = Default::default();
                break;
            }
        }
        for (name, value) in added.into_iter().rev().flatten() {
            world.variable_set(name, value, &mut derived);
            variables.insert(name.clone(), value.clone());
        }
        (variables, derived)
    }

    /// Removes a process that has ended, and tells the one that waits for it.
    fn end(&mut self, id: ProcessId, status: i32, world: &dyn World, console: &mut Console) {
        let Some(ended) = self.processes.remove(id) else {
            return;
        };
        if ended.streams.input != Source::Terminal {
            console.report(ToolEvent::ScriptEnded {
                program: ended.program.name(),
            });
        }
        if ended.program.as_shell().is_some_and(Shell::is_login) {
            console.report(ToolEvent::Disconnected);
            if ended.parent.is_some() {
                greeting::say_farewell(world.machine(MachineId::Instance), console);
            }
        }
        match ended.parent {
            Some(parent) if ended.decides => self.tell(parent, PendingEvent::Ended(status)),
            Some(_) => {}
            None => {
                console.ask(Effect::Exit(status));
                self.processes = self
                    .reopened(world)
                    .map(|session| session.processes)
                    .unwrap_or_default();
            }
        }
    }

    fn tell(&mut self, id: ProcessId, news: PendingEvent) {
        if let Some(index) = self.processes.index(id) {
            self.processes.0[index].news = Some(news);
        }
    }
}

/// What a process can do next.
#[derive(Clone, Copy)]
pub(super) enum Next {
    /// It is told something.
    News,
    /// It reads a line from a pipe.
    Line,
    /// It reads everything that is in a pipe.
    Bytes,
    /// It learns that its pipe has ended.
    EndOfInput,
    /// It gets the file that it has asked for.
    File,
    /// It has its turn.
    Turn,
    /// It needs more of the random bytes that it reads.
    Refill,
}
