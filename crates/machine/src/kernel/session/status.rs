//! What a session tells between two inputs: what it waits for, and which program has the terminal.

use std::any::Any;

use dojo_base::{
    clock::LabTime,
    console::{Editing, Prompt},
    crypto::Job,
    program::{InputKind, Waiting},
    text::Text,
};

use super::{FirstProgram, Session};
use crate::{
    World,
    kernel::{
        process::{Process, ProcessId},
        program::Program,
        run::View,
        streams::Source,
    },
    shell::Shell,
    system::machine::MachineId,
};

impl Session {
    /// Returns what the session waits for; `None` where there is no program.
    pub fn waiting(&self, world: &dyn World) -> Option<Waiting> {
        let foreground = self.processes.foreground()?;
        if self.lacks_code(world) {
            return Some(Waiting::Code);
        }
        if self.next(world).is_some() {
            return Some(Waiting::Time(world.now()));
        }
        if let Some(job) = self
            .processes
            .0
            .iter()
            .find_map(|process| self.job_of(process.id, world))
        {
            return Some(Waiting::Job(job));
        }
        let mut due = self
            .processes
            .0
            .iter()
            .filter_map(|process| process.program.interactive().deadline())
            .min();
        for process in self
            .processes
            .0
            .iter()
            .filter(|process| !self.processes.has_children(process.id))
        {
            match process
                .program
                .interactive()
                .waiting(self.view(process, world))
            {
                Waiting::Keyboard(prompt) => return Some(Waiting::Line(prompt)),
                Waiting::Line(prompt) if process.streams.input == Source::Terminal => {
                    return Some(Waiting::Line(prompt));
                }
                Waiting::Input if process.streams.input == Source::Terminal => {
                    return Some(Waiting::Line(Prompt::answer("")));
                }
                Waiting::File(request) if process.id == foreground.id => {
                    return Some(Waiting::File(request));
                }
                Waiting::Editor(path) if process.id == foreground.id => {
                    return Some(Waiting::Editor(path));
                }
                Waiting::Time(time) => due = Some(due.map_or(time, |due: LabTime| due.min(time))),
                Waiting::Line(_)
                | Waiting::Input
                | Waiting::Turn
                | Waiting::Code
                | Waiting::File(_)
                | Waiting::Job(_)
                | Waiting::Editor(_) => {}
            }
        }
        Some(Waiting::Time(due.unwrap_or(world.now())))
    }

    /// Returns the file that a program has opened in the editor of the front end.
    pub fn editing(&self, world: &dyn World) -> Option<Editing> {
        let Some(Waiting::Editor(path)) = self.waiting(world) else {
            return None;
        };
        let (machine, ..) = self.location(self.processes.foreground()?.id, world);
        // A new file has no bytes yet.
        let text = String::from_utf8_lossy(world.machine(machine).bytes(&path).unwrap_or_default())
            .into_owned();
        Some(Editing {
            path,
            text,
            draft: self.top()?.interactive().draft().map(str::to_owned),
        })
    }

    /// Returns the lines in the histories of its shells, oldest first, each with its machine.
    pub fn history(&self) -> impl Iterator<Item = (MachineId, &str)> {
        let shells = self
            .processes
            .0
            .iter()
            .filter_map(|process| process.program.as_shell());
        shells.flat_map(|shell| shell.history().map(|line| (shell.machine(), line)))
    }

    /// Returns the prompt at which a program waits; `None` while all are busy, or when there is none.
    pub fn prompt(&self, world: &dyn World) -> Option<Prompt> {
        match self.waiting(world)? {
            Waiting::Line(prompt) => Some(prompt),
            _ => None,
        }
    }

    /// Returns when the session wants to continue by itself.
    pub fn due(&self, world: &dyn World) -> Option<LabTime> {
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
        match self.top() {
            // It does not run yet, and asks nothing.
            Some(Program::Other(_, None)) => "",
            top => top.map_or("shell", Program::name),
        }
    }

    /// Returns true where a shell has the terminal.
    pub fn is_at_shell(&self) -> bool {
        self.top()
            .is_some_and(|program| program.as_shell().is_some())
    }

    /// Returns true where that shell is PowerShell.
    pub fn is_at_powershell(&self) -> bool {
        self.top()
            .and_then(Program::as_shell)
            .is_some_and(|shell| shell.is_powershell())
    }

    /// Returns what the current prompt asks for, or `None` if the program is busy or reading standard input.
    pub fn input_kind(&self) -> Option<InputKind> {
        self.top()?.interactive().input_kind()
    }

    /// Returns the name of the [input kind](Self::input_kind), such as `host-key`, or an empty string if there's none.
    #[deprecated(note = "use `input_kind`")]
    pub fn prompt_kind(&self) -> &'static str {
        self.input_kind().map_or("", Into::into)
    }

    /// Returns the folder of the shell, where that has the terminal.
    pub fn folder(&self, world: &dyn World) -> Option<String> {
        let shell = self.top()?.as_shell()?;
        Some(
            world
                .machine(shell.machine())
                .files
                .style()
                .display(shell.folder()),
        )
    }

    /// Returns the state of the program that has the terminal, if that is of this type.
    pub fn foreground<T: Any>(&self) -> Option<&T> {
        self.top()?.downcast()
    }

    /// Returns true for a session of one program without a shell.
    pub fn has_no_shell(&self) -> bool {
        self.first == FirstProgram::Alone
    }

    /// Returns true while a shell of the client instance runs.
    pub fn is_connected(&self) -> bool {
        let shells = self
            .processes
            .0
            .iter()
            .filter_map(|process| process.program.as_shell());
        shells
            .into_iter()
            .any(|shell| shell.machine() == MachineId::Instance)
    }

    /// Returns true if a program such as `cat` reads what is typed now.
    pub fn reads_input(&self, world: &dyn World) -> bool {
        self.reader(world)
            .is_some_and(|id| self.waiting_of(id, world) == Some(Waiting::Input))
    }

    /// Returns how the terminal shows a line that is typed now, with its secrets marked.
    pub fn echo(&self, line: &str, world: &dyn World) -> Text {
        if self.prompt(world).is_some_and(|prompt| !prompt.echoes()) {
            return Text::default();
        }
        let reader = self.reader(world).and_then(|id| self.processes.index(id));
        let passwords = |process: &Process| {
            process
                .program
                .interactive()
                .passwords(line, self.view(process, world))
        };
        Text::typed(
            line,
            reader
                .into_iter()
                .flat_map(|index| passwords(&self.processes.0[index])),
        )
    }

    /// Returns a line that is typed now as it may be kept: typed again, it has the same effect.
    pub fn recorded(&self, line: &str, world: &dyn World) -> String {
        let reader = self
            .reader(world)
            .and_then(|id| self.processes.index(id))
            .map(|index| &self.processes.0[index]);
        let recorded = reader.and_then(|reader| {
            reader
                .program
                .interactive()
                .recorded(line, self.view(reader, world))
        });
        recorded.unwrap_or_else(|| line.to_owned())
    }

    /// Returns the completions of a line that is typed now.
    pub fn complete(&self, line: &str, world: &dyn World) -> Vec<String> {
        let complete = |process: &Process| {
            process
                .program
                .interactive()
                .complete(line, self.view(process, world))
        };
        self.processes.foreground().map_or_else(Vec::new, complete)
    }

    /// Returns the job that a process waits for.
    pub(super) fn job_of(&self, id: ProcessId, world: &dyn World) -> Option<Job> {
        match self.waiting_of(id, world) {
            Some(Waiting::Job(job)) => Some(job),
            _ => None,
        }
    }

    /// Returns what a process may look at between two events.
    pub(super) fn view<'a>(&'a self, process: &'a Process, world: &'a dyn World) -> View<'a> {
        let machine = self
            .processes
            .shell_of(process.id)
            .map_or(MachineId::Instance, Shell::machine);
        let user = process
            .user
            .as_deref()
            .unwrap_or(&world.machine(machine).user);
        View { world, user }
    }

    /// Returns what a process waits for; `None` while it waits for others.
    pub(super) fn waiting_of(&self, id: ProcessId, world: &dyn World) -> Option<Waiting> {
        let process = &self.processes.0[self.processes.index(id)?];
        let is_free = !self.processes.has_children(id);
        is_free.then(|| {
            process
                .program
                .interactive()
                .waiting(self.view(process, world))
        })
    }

    /// Returns the process that takes what is typed now.
    pub(super) fn reader(&self, world: &dyn World) -> Option<ProcessId> {
        let reads = |process: &&Process| match self.waiting_of(process.id, world) {
            Some(Waiting::Keyboard(_)) => true,
            Some(Waiting::Line(_) | Waiting::Input) => process.streams.input == Source::Terminal,
            _ => false,
        };
        self.processes
            .0
            .iter()
            .find(reads)
            .or_else(|| self.processes.foreground())
            .map(|process| process.id)
    }
}
