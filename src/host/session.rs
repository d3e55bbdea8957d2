//! The session of a terminal: its processes, one of which has the keyboard.
//!
//! A session does for its programs what an operating system does: it hands them events with their surroundings, starts
//! what they ask for, moves bytes through pipes, gives them the files of their machine, and passes exit status on.
//! After every input it goes on until no program has anything to do, or for a bounded number of turns; then it asks to
//! be woken at once, so that a front end can draw, and hears Ctrl-C. The texts of the devices' certificates come with
//! each event, because they are no part of the world.

use serde::{Deserialize, Serialize};

use super::{
    greeting,
    machine::{Machine, MachineId},
    process::{News, Process, ProcessId, Processes, Tie},
    registry::{INSTALLED, Program, ProgramId},
    run::{Interactive, View},
    shell::Shell,
    streams::{Pipes, Sink, Source, Streams},
    surroundings::{Launch, Stage, Surroundings, Variables},
    world::World,
};
use crate::{
    assets::Certificates,
    clock::LabTime,
    cloudhsm_cli::Environment,
    console::{Console, Editing, Effect, Prompt},
    crypto::{Answer, Job},
    event::ToolEvent,
    files::Path,
    hsm::{Client, User},
    program::{Event, FileFailure, Outcome, Waiting},
    text::Text,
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

/// The program that a session starts with, and that starts again after the last program has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum FirstProgram {
    /// A shell on one of the machines.
    Shell(MachineId),
    /// A program without a shell.
    #[serde(rename = "cmu")]
    Alone,
}

/// The programs that run without a shell, as scripts start them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    /// `cloudhsm_mgmt_util`.
    Cmu,
    /// `configure`.
    Configure,
    /// `cloudhsm-cli`.
    Cli,
    /// `configure-cli`.
    ConfigureCli,
}

impl Tool {
    const fn program(self) -> ProgramId {
        match self {
            Self::Cmu => ProgramId::Cmu,
            Self::Configure => ProgramId::Configure,
            Self::Cli => ProgramId::Cli,
            Self::ConfigureCli => ProgramId::ConfigureCli,
        }
    }
}

/// The processes of one terminal. There is none only if a tool had no shell above it and has ended.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "SavedSession", into = "SavedSession")]
pub struct Session {
    client: Client,
    first: FirstProgram,
    processes: Processes,
    pipes: Pipes,
    /// The variables of a program without a shell. It reads them while a front end runs it, so they are not saved.
    environment: Environment,
}

/// The saved form of a session.
#[derive(Serialize, Deserialize)]
struct SavedSession {
    client: Client,
    #[serde(rename = "opening")]
    first: FirstProgram,
    stack: Vec<Program>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ties: Vec<Tie>,
    #[serde(default, skip_serializing_if = "Pipes::is_empty")]
    pipes: Pipes,
}

impl From<Session> for SavedSession {
    fn from(session: Session) -> Self {
        let (stack, ties) = session.processes.into_saved();
        Self { client: session.client, first: session.first, stack, ties, pipes: session.pipes }
    }
}

impl TryFrom<SavedSession> for Session {
    type Error = &'static str;

    fn try_from(saved: SavedSession) -> Result<Self, Self::Error> {
        let SavedSession { client, first, stack, ties, pipes } = saved;
        let processes = Processes::from_saved(stack, ties)?;
        Ok(Self { client, first, processes, pipes, environment: Environment::default() })
    }
}

impl Session {
    /// Returns a session with a shell on one of the machines.
    pub fn shell(client: Client, machine: MachineId, world: &World) -> Self {
        let mut session = Self::new(client, FirstProgram::Shell(machine), Environment::default());
        session.open_shell(None, world.machine(machine));
        session
    }

    fn new(client: Client, first: FirstProgram, environment: Environment) -> Self {
        Self { client, first, processes: Processes::default(), pipes: Pipes::default(), environment }
    }

    /// Returns a session with the management utility and no shell, started with these arguments. The front end serves
    /// its [file requests](Waiting::File). If the start fails, the session has ended with status 1. The start needs no
    /// certificates of devices.
    pub fn cmu(client: Client, arguments: &[String], world: &mut World, console: &mut Console) -> Self {
        Self::alone(Tool::Cmu, client, arguments, Environment::default(), world, console)
    }

    /// Returns a session with one program and no shell, started with these arguments and variables. The front end
    /// serves its [file requests](Waiting::File). A program that configures a tool has ended already.
    pub fn alone(
        tool: Tool,
        client: Client,
        arguments: &[String],
        environment: Environment,
        world: &mut World,
        console: &mut Console,
    ) -> Self {
        let mut session = Self::new(client, FirstProgram::Alone, environment);
        let stage = Stage {
            program: Program::new(tool.program()),
            arguments: arguments.to_vec(),
            user: None,
            streams: Streams { errors: Sink::Errors, ..Streams::default() },
            variables: Vec::new(),
        };
        session.start(None, vec![stage], world);
        session.run(world, None, console);
        session
    }

    /// Returns the session as it was when its terminal was opened; `None` for one without a shell.
    pub fn reopened(&self, world: &World) -> Option<Self> {
        match self.first {
            FirstProgram::Shell(machine) => Some(Self::shell(self.client, machine, world)),
            FirstProgram::Alone => None,
        }
    }

    /// Returns the process that holds the device sessions of these programs.
    pub fn client(&self) -> Client {
        self.client
    }

    /// Returns what the session waits for; `None` where there is no program.
    pub fn waiting(&self, world: &World) -> Option<Waiting> {
        let foreground = self.processes.foreground()?;
        if self.next(world).is_some() {
            return Some(Waiting::Time(world.clock));
        }
        if let Some(job) = self.processes.0.iter().find_map(|process| self.job_of(process.id, world)) {
            return Some(Waiting::Job(job));
        }
        let mut due = self.processes.0.iter().filter_map(|process| process.program.deadline()).min();
        for process in self.processes.0.iter().filter(|process| !self.processes.has_children(process.id)) {
            match process.program.waiting(self.view(process, world)) {
                Waiting::Keyboard(prompt) => return Some(Waiting::Line(prompt)),
                Waiting::Line(prompt) if process.streams.input == Source::Terminal => {
                    return Some(Waiting::Line(prompt));
                }
                Waiting::Input if process.streams.input == Source::Terminal => {
                    return Some(Waiting::Line(Prompt::answer("")));
                }
                Waiting::File(request) if process.id == foreground.id => return Some(Waiting::File(request)),
                Waiting::Editor(path) if process.id == foreground.id => return Some(Waiting::Editor(path)),
                Waiting::Time(time) => due = Some(due.map_or(time, |due: LabTime| due.min(time))),
                Waiting::Line(_)
                | Waiting::Input
                | Waiting::Turn
                | Waiting::File(_)
                | Waiting::Job(_)
                | Waiting::Editor(_) => {}
            }
        }
        Some(Waiting::Time(due.unwrap_or(world.clock)))
    }

    /// Returns the file that a program has opened in the editor of the front end.
    pub fn editing(&self, world: &World) -> Option<Editing> {
        let Some(Waiting::Editor(path)) = self.waiting(world) else { return None };
        let (machine, ..) = self.location(self.processes.foreground()?.id, world);
        // A new file has no bytes yet.
        let text = String::from_utf8_lossy(world.machine(machine).bytes(&path).unwrap_or_default()).into_owned();
        Some(Editing { path, text, draft: self.top()?.draft().map(str::to_owned) })
    }

    /// Hands the program that has opened the editor the present text there.
    pub fn keep_draft(&mut self, text: String, world: &mut World) {
        if let (Some(Waiting::Editor(_)), Some(editor)) = (self.waiting(world), self.processes.foreground()) {
            self.step(editor.id, Event::Bytes(text.into_bytes()), world, None, &mut Console::default());
        }
    }

    /// Returns the lines in the histories of its shells, oldest first, each with its machine.
    pub fn history(&self) -> impl Iterator<Item = (MachineId, &str)> {
        let shells = self.processes.0.iter().filter_map(|process| process.program.as_shell());
        shells.flat_map(|shell| shell.history().map(|line| (shell.machine(), line)))
    }

    /// Returns the prompt at which a program waits; `None` while all are busy, or when there is none.
    pub fn prompt(&self, world: &World) -> Option<Prompt> {
        match self.waiting(world)? {
            Waiting::Line(prompt) => Some(prompt),
            _ => None,
        }
    }

    /// Returns when the session wants to continue by itself.
    pub fn due(&self, world: &World) -> Option<LabTime> {
        match self.waiting(world)? {
            Waiting::Time(due) => Some(due),
            _ => None,
        }
    }

    /// Returns the program that has the terminal.
    fn top(&self) -> Option<&Program> {
        self.processes.foreground().map(|process| &process.program)
    }

    /// Returns the name of the program that has the terminal, such as `shell` or `ssh`. A tool without a shell that has
    /// ended has left the user at a shell of the real machine: `shell`.
    pub fn program(&self) -> &'static str {
        self.top().map_or("shell", Program::name)
    }

    /// Returns true where a shell has the terminal.
    pub fn is_at_shell(&self) -> bool {
        self.top().is_some_and(|program| program.as_shell().is_some())
    }

    /// Returns the mode of the utility, where that has the terminal: `global`, `server` or `limited`; else empty.
    pub fn mode(&self, world: &World) -> &'static str {
        match self.top() {
            Some(Program::Cmu(cmu)) => cmu.mode(&world.cluster),
            _ => "",
        }
    }

    /// Returns the kind of the present prompt: one of [`cmu::PROMPTS`](crate::cmu::PROMPTS), or `host-key`; empty while
    /// the program is busy.
    pub fn prompt_kind(&self) -> &'static str {
        self.top().map_or("", Interactive::prompt_kind)
    }

    /// Returns the folder of the shell, where that has the terminal.
    pub fn folder(&self, world: &World) -> Option<String> {
        let shell = self.top()?.as_shell()?;
        Some(world.machine(shell.machine()).files.style().display(shell.folder()))
    }

    /// Returns who is logged in on each server of the program that has the terminal, by address; nothing where that is
    /// no tool for HSMs.
    pub fn logins<'a>(&'a self, world: &'a World) -> Vec<(&'a str, Option<&'a User>)> {
        self.top().map_or_else(Vec::new, |program| program.logins(&world.cluster))
    }

    /// Returns true if the utility asks what to do about a deletion that a roll-back would take back on some server.
    pub fn can_restore(&self) -> bool {
        matches!(self.top(), Some(Program::Cmu(cmu)) if cmu.can_restore())
    }

    /// Returns true for a session of one program without a shell.
    pub fn has_no_shell(&self) -> bool {
        self.first == FirstProgram::Alone
    }

    /// Returns true while a shell of the client instance runs.
    pub fn is_connected(&self) -> bool {
        let shells = self.processes.0.iter().filter_map(|process| process.program.as_shell());
        shells.into_iter().any(|shell| shell.machine() == MachineId::Instance)
    }

    /// Returns true if a program such as `cat` reads what is typed now.
    pub fn reads_input(&self, world: &World) -> bool {
        self.reader(world).is_some_and(|id| self.waiting_of(id, world) == Some(Waiting::Input))
    }

    /// Returns how the terminal shows a line that is typed now, with its secrets marked.
    pub fn echo(&self, line: &str, world: &World) -> Text {
        if self.prompt(world).is_some_and(|prompt| !prompt.echoes()) {
            return Text::default();
        }
        let reader = self.reader(world).and_then(|id| self.processes.index(id));
        Text::typed(
            line,
            reader.into_iter().flat_map(|index| self.processes.0[index].program.passwords(line, &world.cluster)),
        )
    }

    /// Returns the completions of a line that is typed now.
    pub fn complete(&self, line: &str, world: &World) -> Vec<String> {
        let complete = |process: &Process| process.program.complete(line, self.view(process, world));
        self.processes.foreground().map_or_else(Vec::new, complete)
    }

    /// Handles a line that was submitted at the present prompt.
    pub fn line(&mut self, line: &str, world: &mut World, certificates: Option<&Certificates>, console: &mut Console) {
        let Some(id) = self.reader(world) else { return };
        let event = match self.waiting_of(id, world) {
            Some(Waiting::Input) => Event::Bytes(format!("{line}\n").into_bytes()),
            _ => Event::Line(line.to_owned()),
        };
        self.handle(id, event, world, certificates, console);
    }

    /// Handles Ctrl-C: every program that works or waits hears it.
    pub fn interrupt(&mut self, world: &mut World, certificates: Option<&Certificates>, console: &mut Console) {
        let at_work = self.processes.0.iter().filter(|process| !self.processes.has_children(process.id));
        for id in at_work.map(|process| process.id).collect::<Vec<_>>() {
            self.step(id, Event::Interrupt, world, certificates, console);
        }
        self.run(world, certificates, console);
    }

    /// Handles Ctrl-D, or the end of a pipe.
    pub fn end_of_input(&mut self, world: &mut World, certificates: Option<&Certificates>, console: &mut Console) {
        if let Some(id) = self.reader(world) {
            self.handle(id, Event::EndOfInput, world, certificates, console);
        }
    }

    /// Handles that time has passed.
    pub fn tick(&mut self, world: &mut World, certificates: Option<&Certificates>, console: &mut Console) {
        let is_due = |process: &&Process| {
            let due = match self.waiting_of(process.id, world) {
                Some(Waiting::Time(due)) => Some(due),
                _ => process.program.deadline(),
            };
            due.is_some_and(|due| due <= world.clock)
        };
        for id in self.processes.0.iter().filter(is_due).map(|process| process.id).collect::<Vec<_>>() {
            self.step(id, Event::Time, world, certificates, console);
        }
        self.run(world, certificates, console);
    }

    /// Handles the result of a file request that the front end has served.
    pub fn file(
        &mut self,
        file: Result<Vec<u8>, FileFailure>,
        world: &mut World,
        certificates: Option<&Certificates>,
        console: &mut Console,
    ) {
        if let Some(id) = self.processes.foreground().map(|process| process.id) {
            self.handle(id, Event::File(file), world, certificates, console);
        }
    }

    /// Handles the answer to a job. It goes to a program that waits for this very job: a job always gives the same, so
    /// it does not matter who has asked for it.
    pub fn job(
        &mut self,
        job: &Job,
        answer: Answer,
        world: &mut World,
        certificates: Option<&Certificates>,
        console: &mut Console,
    ) {
        let waits = |process: &&Process| self.job_of(process.id, world).as_ref() == Some(job);
        if let Some(id) = self.processes.0.iter().find(waits).map(|process| process.id) {
            self.handle(id, Event::Job(answer), world, certificates, console);
        }
    }

    /// Returns the job that a process waits for.
    fn job_of(&self, id: ProcessId, world: &World) -> Option<Job> {
        match self.waiting_of(id, world) {
            Some(Waiting::Job(job)) => Some(job),
            _ => None,
        }
    }

    /// Serves a file request that is pending in a saved state. No input would ever serve it, because a shell serves
    /// requests right after the event that leads to them. The output is dropped.
    pub fn serve_files(&mut self, world: &mut World) {
        if matches!(self.waiting(world), Some(Waiting::File(_))) && !self.has_no_shell() {
            self.run(world, None, &mut Console::default());
        }
    }

    /// Goes to the client instance without typing. It works at the prompt of the learner's own computer. Anywhere else
    /// a notice says why it does not.
    pub fn connect(&mut self, world: &mut World, console: &mut Console) {
        match self.processes.foreground() {
            Some(Process { id, program: Program::Shell(shell), .. }) if shell.machine() == MachineId::Laptop => {
                self.log_in(Some(*id), MachineId::Instance, world, console);
            }
            _ if self.is_connected() => console.notice("You are on the client instance already."),
            _ => console.notice("Answer the question in the terminal first. Then connect."),
        }
    }

    /// Returns what a process may look at between two events.
    fn view<'a>(&'a self, process: &'a Process, world: &'a World) -> View<'a> {
        let machine = self.processes.shell_of(process.id).map_or(MachineId::Instance, Shell::machine);
        let user = process.user.as_deref().unwrap_or(&world.machine(machine).user);
        View { world, installed: INSTALLED, user }
    }

    /// Returns what a process waits for; `None` while it waits for others.
    fn waiting_of(&self, id: ProcessId, world: &World) -> Option<Waiting> {
        let process = &self.processes.0[self.processes.index(id)?];
        let is_free = !self.processes.has_children(id);
        is_free.then(|| process.program.waiting(self.view(process, world)))
    }

    /// Returns the process that takes what is typed now.
    fn reader(&self, world: &World) -> Option<ProcessId> {
        let reads = |process: &&Process| match self.waiting_of(process.id, world) {
            Some(Waiting::Keyboard(_)) => true,
            Some(Waiting::Line(_) | Waiting::Input) => process.streams.input == Source::Terminal,
            _ => false,
        };
        self.processes.0.iter().find(reads).or_else(|| self.processes.foreground()).map(|process| process.id)
    }

    /// Hands an event to a process, and then runs what has something to do.
    fn handle(
        &mut self,
        id: ProcessId,
        event: Event,
        world: &mut World,
        certificates: Option<&Certificates>,
        console: &mut Console,
    ) {
        self.step(id, event, world, certificates, console);
        self.run(world, certificates, console);
    }

    /// Runs the programs until none has anything to do, or the front end has its turn.
    fn run(&mut self, world: &mut World, certificates: Option<&Certificates>, console: &mut Console) {
        let mut turns = 0;
        for _ in 0..EVENTS {
            if turns == TURNS {
                break;
            }
            let Some((id, event)) = self.take_next(world, console) else { break };
            turns += usize::from(event == Event::Time);
            self.step(id, event, world, certificates, console);
        }
        if let Some(Program::Shell(shell)) = self.foreground_mut() {
            shell.print_pending_newline(console);
        }
    }

    fn foreground_mut(&mut self) -> Option<&mut Program> {
        let index = self.processes.index(self.processes.foreground()?.id)?;
        Some(&mut self.processes.0[index].program)
    }

    /// Returns the process that has something to do, and what. One that has been told something, or that can read, goes
    /// before one that only wants its turn, so that pipes stay short.
    fn next(&self, world: &World) -> Option<(ProcessId, Next)> {
        let mut turn = None;
        for process in self.processes.0.iter().rev().filter(|process| !self.processes.has_children(process.id)) {
            if process.news.is_some() {
                return Some((process.id, Next::News));
            }
            let waiting = process.program.waiting(self.view(process, world));
            match (waiting, process.streams.input) {
                (Waiting::Turn, _) => turn = Some((process.id, Next::Turn)),
                (Waiting::File(_), _) if !self.has_no_shell() => return Some((process.id, Next::File)),
                (waiting @ (Waiting::Line(_) | Waiting::Input), Source::Pipe(pipe)) => {
                    let (unread, is_closed) = (self.pipes.unread(pipe), !self.processes.write_to(pipe));
                    let is_line = matches!(waiting, Waiting::Line(_));
                    match unread {
                        [] if is_closed => return Some((process.id, Next::EndOfInput)),
                        [] => {}
                        unread if is_line && !is_closed && !unread.contains(&b'\n') => {}
                        _ => return Some((process.id, if is_line { Next::Line } else { Next::Bytes })),
                    }
                }
                _ => {}
            }
        }
        turn
    }

    /// Takes what a process has to do next, as an event.
    fn take_next(&mut self, world: &mut World, console: &mut Console) -> Option<(ProcessId, Event)> {
        let (id, next) = self.next(world)?;
        let index = self.processes.index(id)?;
        let pipe = match self.processes.0[index].streams.input {
            Source::Pipe(pipe) => pipe,
            Source::Terminal => 0,
        };
        let event = match next {
            Next::News => match self.processes.0[index].news.take()? {
                News::Started(arguments) => Event::Started(arguments),
                News::Ended(status) => Event::ProgramsEnded(status),
            },
            Next::Turn => Event::Time,
            Next::Bytes => Event::Bytes(self.pipes.take(pipe)),
            Next::EndOfInput => Event::EndOfInput,
            Next::Line => {
                // There is no echo, so the answer follows the prompt on the same line.
                if let Some(Waiting::Line(prompt)) = self.waiting_of(id, world) {
                    self.with(id, world, None, console, |_, surroundings| surroundings.print(&prompt.text));
                }
                let line = self.pipes.take_line(pipe);
                match line.strip_suffix(b"\n") {
                    // For a shell, a line without its end is none.
                    None if self.processes.0[index].program.as_shell().is_some() => Event::Bytes(line),
                    whole => Event::Line(String::from_utf8_lossy(whole.unwrap_or(&line)).into_owned()),
                }
            }
            Next::File => {
                let Some(Waiting::File(request)) = self.waiting_of(id, world) else { return None };
                let (machine, user, folder) = self.location(id, world);
                Event::File(world.serve(request, machine, &folder, &user))
            }
        };
        Some((id, event))
    }

    /// Hands one event to a process, and does what follows from it.
    fn step(
        &mut self,
        id: ProcessId,
        event: Event,
        world: &mut World,
        certificates: Option<&Certificates>,
        console: &mut Console,
    ) {
        let handle = |program: &mut Program, surroundings: &mut Surroundings| {
            let mut outcome = program.as_run_mut().handle(event, surroundings);
            if surroundings.disk_is_full && program.as_shell().is_none() {
                surroundings.error_line(&format!("{}: write error: No space left on device", program.name()));
                (outcome, surroundings.launch) = (Outcome::Ended(1), None);
            }
            (outcome, surroundings.launch.take(), surroundings.writes_in_vain)
        };
        let Some((outcome, launch, writes_in_vain)) = self.with(id, world, certificates, console, handle) else {
            return;
        };
        match (launch, outcome) {
            (Some(Launch::Programs(stages)), _) if self.processes.0.len() + stages.len() > PROCESSES_MAX => {
                self.with(id, world, None, console, |_, surroundings| {
                    surroundings.error_line("-bash: fork: retry: Resource temporarily unavailable");
                });
                self.tell(id, News::Ended(CANNOT_FORK));
            }
            (Some(Launch::Programs(stages)), _) => self.start(Some(id), stages, world),
            (Some(Launch::Login(machine)), _) => {
                let parent = self.processes.remove(id).and_then(|process| process.parent);
                self.log_in(parent, machine, world, console);
            }
            (None, Outcome::Ended(status)) => self.end(id, status, world, console),
            (None, Outcome::Running) if writes_in_vain => self.end(id, BROKEN_PIPE, world, console),
            (None, Outcome::Running) => {}
        }
        let processes = &self.processes;
        self.pipes.close_unread(|pipe| processes.read(pipe));
    }

    /// Runs a function with a program and its surroundings.
    fn with<T>(
        &mut self,
        id: ProcessId,
        world: &mut World,
        certificates: Option<&Certificates>,
        console: &mut Console,
        run: impl FnOnce(&mut Program, &mut Surroundings) -> T,
    ) -> Option<T> {
        let index = self.processes.index(id)?;
        let (machine, user, folder) = self.location(id, world);
        let (variables, environment) = self.variables(id, world);
        let mut surroundings = Surroundings {
            world,
            console,
            certificates,
            client: self.client,
            machine,
            user,
            folder,
            shell: self.processes.shell_of(id).map(Shell::speaker).unwrap_or_default(),
            streams: std::mem::take(&mut self.processes.0[index].streams),
            written: self.pipes.numbers().filter(|pipe| self.processes.write_to(*pipe)).collect(),
            pipes: std::mem::take(&mut self.pipes),
            variables,
            environment,
            installed: INSTALLED,
            launch: None,
            writes_in_vain: false,
            disk_is_full: false,
        };
        let process = &mut self.processes.0[index];
        let result = run(&mut process.program, &mut surroundings);
        process.streams = surroundings.streams;
        self.pipes = surroundings.pipes;
        Some(result)
    }

    /// Starts programs together, each above its parent.
    fn start(&mut self, parent: Option<ProcessId>, stages: Vec<Stage>, world: &World) {
        let user = parent.and_then(|parent| self.processes.lineage(parent).next()?.user.clone());
        let count = stages.len();
        for (index, stage) in stages.into_iter().enumerate() {
            let Stage { mut program, arguments, user: own, streams, mut variables } = stage;
            if let Program::Shell(shell) = &mut program {
                shell.inherit(std::mem::take(&mut variables), world);
            }
            self.processes.0.push(Process {
                id: self.processes.next_id(),
                parent,
                program,
                is_apart: own.is_some(),
                user: own.or_else(|| user.clone()),
                streams,
                variables,
                news: Some(News::Started(arguments)),
                decides: index + 1 == count,
            });
        }
    }

    /// Opens a shell that waits for the learner.
    fn open_shell(&mut self, parent: Option<ProcessId>, machine: &Machine) {
        self.processes.0.push(Process {
            id: self.processes.next_id(),
            parent,
            program: Program::Shell(Shell::new(machine)),
            user: None,
            streams: Streams::default(),
            variables: Vec::new(),
            is_apart: false,
            news: None,
            decides: true,
        });
    }

    /// Opens a shell on a machine, with the greeting of its system.
    fn log_in(&mut self, parent: Option<ProcessId>, machine: MachineId, world: &mut World, console: &mut Console) {
        let now = world.clock;
        greeting::greet(world.machine_mut(machine), now, console);
        console.report(ToolEvent::Connected);
        self.open_shell(parent, world.machine(machine));
    }

    /// Returns machine, user and folder of a process: those of the shell above it, but for a user of its own.
    fn location(&self, id: ProcessId, world: &World) -> (MachineId, String, Path) {
        let process = self.processes.lineage(id).next();
        let own = process.and_then(|process| process.user.clone());
        match (self.processes.shell_of(id), process.map(|process| &process.program)) {
            (Some(shell), _) => {
                let machine = world.machine(shell.machine());
                (machine.id, own.unwrap_or_else(|| machine.user.clone()), shell.folder().clone())
            }
            // Whether these programs may write their files was decided by the real machine that started it.
            (None, Some(Program::Configure(_) | Program::ConfigureCli(_))) => {
                (MachineId::Instance, "root".to_owned(), world.instance.home.clone())
            }
            (None, _) => (MachineId::Instance, world.instance.user.clone(), world.instance.home.clone()),
        }
    }

    /// Returns the environment variables of a process, and those among them that CloudHSM CLI reads: those of the shell
    /// above it, and what the programs between them have added.
    fn variables(&self, id: ProcessId, world: &World) -> (Variables, Environment) {
        let Some(shell) = self.processes.shell_of(id) else { return (Variables::new(), self.environment.clone()) };
        let mut added = Vec::new();
        let (mut variables, mut environment) = (shell.exported(), shell.environment().clone());
        for process in self.processes.lineage(id).take_while(|process| process.program.as_shell().is_none()) {
            added.push(&process.variables);
            if process.is_apart {
                (variables, environment) = Default::default();
                break;
            }
        }
        for (name, value) in added.into_iter().rev().flatten() {
            environment.set(name, value, &world.salt);
            variables.insert(name.clone(), value.clone());
        }
        (variables, environment)
    }

    /// Removes a process that has ended, and tells the one that waits for it.
    fn end(&mut self, id: ProcessId, status: i32, world: &World, console: &mut Console) {
        let Some(ended) = self.processes.remove(id) else { return };
        if ended.streams.input != Source::Terminal {
            console.report(ToolEvent::ScriptEnded { program: ended.program.name() });
        }
        if ended.program.as_shell().is_some_and(Shell::is_login) {
            console.report(ToolEvent::Disconnected);
            if ended.parent.is_some() {
                greeting::say_farewell(&world.instance, console);
            }
        }
        match ended.parent {
            Some(parent) if ended.decides => self.tell(parent, News::Ended(status)),
            Some(_) => {}
            None => {
                console.ask(Effect::Exit(status));
                self.processes = self.reopened(world).map(|session| session.processes).unwrap_or_default();
            }
        }
    }

    fn tell(&mut self, id: ProcessId, news: News) {
        if let Some(index) = self.processes.index(id) {
            self.processes.0[index].news = Some(news);
        }
    }
}

/// What a process can do next.
#[derive(Clone, Copy)]
enum Next {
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
}
