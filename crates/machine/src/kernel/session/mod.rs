//! The session of a terminal: its processes, one of which has the keyboard.
//!
//! A session does for its programs what an operating system does: it hands them events with their context, starts
//! what they ask for, moves bytes through pipes, gives them the files of their machine, and passes exit status on.
//! After every input it goes on until no program has anything to do, or for a bounded number of turns; then it asks to
//! be woken at once, so that a front end can draw, and hears Ctrl-C.

mod scheduler;
mod status;

use dojo_base::{
    console::Console,
    crypto::{Job, JobOutput},
    program::{Event, FileFailure, Waiting},
    saved::Value,
};
use serde::{Deserialize, Serialize, Serializer};

use super::{
    context::Stage,
    process::{Process, Processes, SavedProcess},
    program::{Program, SavedProgram},
    streams::{Pipes, Sink, Streams},
};
use crate::{Extension, Installed, World, system::machine::MachineId};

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

/// The processes of one terminal. There is none only if a program had no shell above it and has ended.
#[derive(Clone, Debug, PartialEq)]
pub struct Session {
    number: u32,
    first: FirstProgram,
    processes: Processes,
    pipes: Pipes,
    /// What a program without a shell has of its variables. A front end hands that in, so it is not saved.
    derived: Value,
}

/// The saved form of a [`Session`].
#[derive(Serialize, Deserialize)]
pub struct SavedSession<P = SavedProgram> {
    #[serde(rename = "client")]
    number: u32,
    #[serde(rename = "opening")]
    first: FirstProgram,
    stack: Vec<P>,
    #[serde(rename = "ties", default, skip_serializing_if = "Vec::is_empty")]
    processes: Vec<SavedProcess>,
    #[serde(default, skip_serializing_if = "Pipes::is_empty")]
    pipes: Pipes,
}

impl Serialize for Session {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let stack = self
            .processes
            .0
            .iter()
            .map(|process| &process.program)
            .collect();
        let (processes, pipes) = (self.processes.to_saved(), self.pipes.clone());
        SavedSession {
            number: self.number,
            first: self.first,
            stack,
            processes,
            pipes,
        }
        .serialize(serializer)
    }
}

impl SavedSession {
    /// Opens the session. The code of its programs must be there.
    ///
    /// # Errors
    /// What is damaged.
    pub fn open(self, extension: &Extension) -> Result<Session, String> {
        let Self {
            number,
            first,
            stack,
            processes,
            pipes,
        } = self;
        let programs = stack
            .into_iter()
            .map(|program| program.open(extension))
            .collect::<Result<_, _>>()?;
        Ok(Session {
            number,
            first,
            processes: Processes::from_saved(programs, processes)?,
            pipes,
            derived: Value::Null,
        })
    }
}

impl Session {
    /// Returns a session with a shell on one of the machines. Its programs learn its `number`.
    pub fn shell(number: u32, machine: MachineId, world: &dyn World) -> Self {
        let mut session = Self::new(number, FirstProgram::Shell(machine), Value::Null);
        session.open_shell(None, world.machine(machine));
        session
    }

    fn new(number: u32, first: FirstProgram, derived: Value) -> Self {
        Self {
            number,
            first,
            processes: Processes::default(),
            pipes: Pipes::default(),
            derived,
        }
    }

    /// Returns a session with one program and no shell. The front end serves its [file requests](Waiting::File). The
    /// real machine has decided what the program may do, so on the instance it runs as root.
    pub fn alone(
        number: u32,
        program: &'static Installed,
        arguments: &[String],
        derived: Value,
        world: &mut dyn World,
        console: &mut Console,
    ) -> Self {
        let mut session = Self::new(number, FirstProgram::Alone, derived);
        let stage = Stage {
            program: Program::new(program),
            arguments: arguments.to_vec(),
            user: None,
            streams: Streams {
                errors: Sink::Errors,
                ..Streams::default()
            },
            variables: Vec::new(),
        };
        session.start(None, vec![stage], false, world);
        session.run(world, console);
        session
    }

    /// Returns the session as it was when its terminal was opened; `None` for one without a shell.
    pub fn reopened(&self, world: &dyn World) -> Option<Self> {
        match self.first {
            FirstProgram::Shell(machine) => Some(Self::shell(self.number, machine, world)),
            FirstProgram::Alone => None,
        }
    }

    /// Returns the number of the session.
    pub fn number(&self) -> u32 {
        self.number
    }

    /// Hands the program that has opened the editor the present text there.
    pub fn keep_draft(&mut self, text: String, world: &mut dyn World) {
        if let (Some(Waiting::Editor(_)), Some(editor)) =
            (self.waiting(world), self.processes.foreground())
        {
            self.step(
                editor.id,
                Event::Bytes(text.into_bytes()),
                world,
                &mut Console::default(),
            );
        }
    }

    /// Handles a line that was submitted at the present prompt.
    pub fn line(&mut self, line: &str, world: &mut dyn World, console: &mut Console) {
        let Some(id) = self.reader(world) else { return };
        let event = match self.waiting_of(id, world) {
            Some(Waiting::Input) => Event::Bytes(format!("{line}\n").into_bytes()),
            _ => Event::Line(line.to_owned()),
        };
        self.handle(id, event, world, console);
    }

    /// Handles Ctrl-C: every program that works or waits hears it.
    pub fn interrupt(&mut self, world: &mut dyn World, console: &mut Console) {
        let at_work = self
            .processes
            .0
            .iter()
            .filter(|process| !self.processes.has_children(process.id));
        for id in at_work.map(|process| process.id).collect::<Vec<_>>() {
            self.step(id, Event::Interrupt, world, console);
        }
        self.run(world, console);
    }

    /// Handles Ctrl-D, or the end of a pipe.
    pub fn end_of_input(&mut self, world: &mut dyn World, console: &mut Console) {
        if let Some(id) = self.reader(world) {
            self.handle(id, Event::EndOfInput, world, console);
        }
    }

    /// Handles that time has passed.
    pub fn tick(&mut self, world: &mut dyn World, console: &mut Console) {
        let is_due = |process: &&Process| {
            let due = match self.waiting_of(process.id, world) {
                Some(Waiting::Time(due)) => Some(due),
                _ => process.program.interactive().deadline(),
            };
            due.is_some_and(|due| due <= world.now())
        };
        for id in self
            .processes
            .0
            .iter()
            .filter(is_due)
            .map(|process| process.id)
            .collect::<Vec<_>>()
        {
            self.step(id, Event::Time, world, console);
        }
        self.run(world, console);
    }

    /// Handles the result of a file request that the front end has served.
    pub fn file(
        &mut self,
        file: Result<Vec<u8>, FileFailure>,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        if let Some(id) = self.processes.foreground().map(|process| process.id) {
            self.handle(id, Event::File(file), world, console);
        }
    }

    /// Handles the answer to a job. It goes to a program that waits for this very job: a job always gives the same, so
    /// it does not matter who has asked for it.
    pub fn job(
        &mut self,
        job: &Job,
        answer: JobOutput,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        let waits = |process: &&Process| self.job_of(process.id, world).as_ref() == Some(job);
        if let Some(id) = self
            .processes
            .0
            .iter()
            .find(waits)
            .map(|process| process.id)
        {
            self.handle(id, Event::Job(answer), world, console);
        }
    }

    /// Serves a file request that is pending in a saved state. No input would ever serve it, because a shell serves
    /// requests right after the event that leads to them. The output is dropped.
    pub fn serve_files(&mut self, world: &mut dyn World) {
        if matches!(self.waiting(world), Some(Waiting::File(_))) && !self.has_no_shell() {
            self.run(world, &mut Console::default());
        }
    }

    /// Goes to the client instance without typing. It works at the prompt of the learner's own computer. Anywhere else
    /// a notice says why it does not.
    pub fn connect(&mut self, world: &mut dyn World, console: &mut Console) {
        match self.processes.foreground() {
            Some(Process {
                id,
                program: Program::Shell(shell),
                ..
            }) if shell.machine() == MachineId::Laptop => {
                self.log_in(Some(*id), MachineId::Instance, world, console);
            }
            _ if self.is_connected() => {
                console.notice("You're already connected to the client instance.")
            }
            _ => console.notice("Answer the prompt in the terminal before you connect."),
        }
    }
}
