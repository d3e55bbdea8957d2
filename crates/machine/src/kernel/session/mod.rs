//! [`Session`] runs one terminal's processes.
//!
//! A session acts as the operating system for its programs. It delivers events, starts child
//! processes, moves bytes through pipes, serves file requests, and propagates exit statuses. This
//! file handles input, [`scheduler`] runs the processes in the order that [`priority`] picks,
//! [`lifecycle`] starts and removes them, [`pipelines`] handles full and closed pipes, [`signals`]
//! delivers Ctrl-C, [`pauses`] stops between commands, [`recording`] keeps track of what ran,
//! [`saved_form`] saves it without its [`passwords`], and [`status`] and [`line_editor`] have the
//! read-only queries.
//!
//! After each input, the session runs until every program is idle or its [`budget`] is spent. If
//! there's work left, it asks to be woken immediately, which gives the front end a chance to render
//! and to deliver Ctrl-C.

mod budget;
mod context;
mod lifecycle;
mod line_editor;
pub(crate) mod line_use;
mod passwords;
mod pauses;
mod pipelines;
mod priority;
mod recording;
mod saved_form;
mod scheduler;
mod signals;
mod status;

use dojo_base::{
    console::Console,
    crypto::{Job, JobOutput},
    program::{Event, FileFailure, Waiting},
    saved::Value,
};
use serde::{Deserialize, Serialize};

pub use self::{passwords::PasswordPlace, saved_form::SavedSession};
use super::{
    context::PipelineStage,
    process::Processes,
    program::Program,
    streams::{Pipes, Sink, Streams},
};
use crate::{InstalledProgram, World, system::machine::MachineId};

/// The kind of program at the root of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum FirstProgram {
    /// A shell on the given machine, which restarts whenever it exits.
    Shell(MachineId),
    /// A program that the front end started without a shell.
    #[serde(rename = "cmu")]
    Standalone,
}

/// The processes and pipes of one terminal.
///
/// A session always has at least one process, unless it was started without a shell and its program
/// has exited.
#[derive(Clone, Debug, PartialEq)]
pub struct Session {
    number: u32,
    first: FirstProgram,
    processes: Processes,
    pipes: Pipes,
    /// How many child shells and subshells have been started.
    shell_count: u32,
    /// Whether a script or program has caught Ctrl-C since the last line of input.
    has_trapped_interrupt: bool,
    /// Whether a pipeline race has been reported since the last line of input.
    has_reported_race: bool,
    has_listed_environment: bool,
    /// The [data derived from environment variables](World::variable_set) for a program that runs
    /// without a shell. The front end supplies it, so it isn't saved.
    derived: Value,
    /// Whether to pause between commands.
    pauses: bool,
    pause: Option<pauses::Pause>,
    passwords: passwords::Passwords,
}

impl Session {
    /// Creates a session with a shell on `machine`. `number` identifies the session to the programs
    /// that run in it.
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
            shell_count: 0,
            has_trapped_interrupt: false,
            has_reported_race: false,
            has_listed_environment: false,
            derived,
            pauses: false,
            pause: None,
            passwords: passwords::Passwords::default(),
        }
    }

    /// Creates a session that runs a single program without a shell, and starts the program.
    ///
    /// The front end serves the program's [file requests](Waiting::File) from the real computer,
    /// which enforces its own permissions. Within the emulation, the program runs as root on the
    /// instance. `derived` stands in for the data that `World::variable_set` would compute from a
    /// shell's environment variables.
    pub fn standalone(
        number: u32,
        program: &'static InstalledProgram,
        arguments: &[String],
        derived: Value,
        world: &mut dyn World,
        console: &mut Console,
    ) -> Self {
        let mut session = Self::new(number, FirstProgram::Standalone, derived);
        let stage = PipelineStage {
            program: Program::new(program),
            arguments: arguments.to_vec(),
            user: None,
            streams: Streams {
                errors: Sink::Stderr,
                ..Streams::default()
            },
            variables: Vec::new(),
        };
        session.start(None, vec![stage], false, world);
        session.run(world, console);
        session
    }

    /// Returns a fresh session with the same number and initial shell, or `None` if this session
    /// was started without a shell.
    pub fn reopened(&self, world: &dyn World) -> Option<Self> {
        match self.first {
            FirstProgram::Shell(machine) => Some(Self::shell(self.number, machine, world)),
            FirstProgram::Standalone => None,
        }
    }

    /// Returns the number that identifies this session to its programs.
    pub fn number(&self) -> u32 {
        self.number
    }

    /// Sends the editor's unsaved text to the program that opened the editor. Does nothing if no
    /// editor is open.
    pub fn store_draft(&mut self, text: String, world: &mut dyn World) {
        if let Some(Waiting::Editor(_)) = self.waiting(world)
            && let Some(editor) = self.processes.foreground()
        {
            self.step(
                editor.id,
                Event::Bytes(text.into_bytes()),
                world,
                &mut Console::default(),
            );
        }
    }

    /// Has the program that opened the editor save `text` and keep running. Does nothing if no
    /// editor is open.
    pub fn save_in_editor(&mut self, text: String, world: &mut dyn World, console: &mut Console) {
        if let Some(Waiting::Editor(_)) = self.waiting(world)
            && let Some(editor) = self.processes.foreground()
        {
            self.handle(editor.id, Event::Line(text), world, console);
        }
    }

    /// Sends a line, without its newline, to the process that's reading the terminal.
    pub fn line(&mut self, line: &str, world: &mut dyn World, console: &mut Console) {
        let Some(id) = self.reader(world) else { return };
        self.has_trapped_interrupt = false;
        self.has_reported_race = false;
        let event = match self.waiting_of(id, world) {
            Some(Waiting::Input) => Event::Bytes(format!("{line}\n").into_bytes()),
            _ => Event::Line(line.to_owned()),
        };
        self.handle(id, event, world, console);
    }

    /// Sends end-of-file (Ctrl-D) to the process that's reading the terminal.
    pub fn end_of_input(&mut self, world: &mut dyn World, console: &mut Console) {
        if let Some(id) = self.reader(world) {
            self.handle(id, Event::EndOfInput, world, console);
        }
    }

    /// Wakes the processes whose timers have expired, and resumes any unfinished work.
    pub fn tick(&mut self, world: &mut dyn World, console: &mut Console) {
        let mut expired = Vec::new();
        for process in self.processes.iter().filter(|it| !it.is_suspended()) {
            let deadline = match self.waiting_of(process.id, world) {
                Some(Waiting::Time(time)) => Some(time),
                _ => process.program.interactive().deadline(),
            };
            if deadline.is_some_and(|deadline| deadline <= world.now()) {
                expired.push(process.id);
            }
        }

        for id in expired {
            self.step(id, Event::Time, world, console);
        }
        self.run(world, console);
    }

    /// Delivers the result of a file request to the foreground process. Call this after the front
    /// end has carried out the request.
    pub fn deliver_file(
        &mut self,
        result: Result<Vec<u8>, FileFailure>,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        if let Some(process) = self.processes.foreground() {
            self.handle(process.id, Event::File(result), world, console);
        }
    }

    /// Delivers a job's output to the first process that's waiting for an identical job. Identical
    /// jobs produce identical output, so it doesn't matter which process requested this one.
    pub fn deliver_job_output(
        &mut self,
        job: &Job,
        output: JobOutput,
        world: &mut dyn World,
        console: &mut Console,
    ) {
        let recipient = self
            .processes
            .iter()
            .map(|process| process.id)
            .find(|id| self.job_of(*id, world).as_ref() == Some(job));
        if let Some(id) = recipient {
            self.handle(id, Event::Job(output), world, console);
        }
    }

    /// Serves a file request that was pending when the session was saved, discarding any output.
    ///
    /// Call this after restoring a session. File requests are served only while the session runs,
    /// and a session that's waiting for a file has no prompt or timer that would make it run.
    pub fn serve_files(&mut self, world: &mut dyn World) {
        if matches!(self.waiting(world), Some(Waiting::File(_))) && !self.is_standalone() {
            self.run(world, &mut Console::default());
        }
    }

    /// Logs in to the instance without running `ssh` or `mstsc`.
    ///
    /// This works only when the laptop's shell is in the foreground. Otherwise, it prints a notice
    /// that explains why it can't connect.
    pub fn connect(&mut self, world: &mut dyn World, console: &mut Console) {
        if let Some(process) = self.processes.foreground()
            && let Program::Shell(shell) = &process.program
            && shell.machine() == MachineId::Laptop
        {
            self.log_in(Some(process.id), MachineId::Instance, world, console);
        } else if self.is_connected() {
            console.notice("You're already connected to the client instance.");
        } else {
            console.notice("Answer the prompt in the terminal before you connect.");
        }
    }
}
