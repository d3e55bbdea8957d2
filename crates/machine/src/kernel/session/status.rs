//! Read-only queries about a session, such as what it's waiting for and which program is in the
//! foreground.

use std::any::Any;

use dojo_base::{
    clock::LabTime,
    console::{EditRequest, Prompt},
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
    /// Returns what the session is waiting for, or `None` if it has no processes.
    ///
    /// If there's still work to do, this returns `Waiting::Time` with the current time, so that the
    /// front end wakes the session immediately.
    pub fn waiting(&self, world: &dyn World) -> Option<Waiting> {
        let foreground = self.processes.foreground()?;
        if let Some(prompt) = &self.passwords.prompt {
            return Some(Waiting::Line(Prompt::hidden(prompt)));
        }
        if self.unsaved_programs().next().is_some() {
            return Some(Waiting::Time(world.now()));
        }
        if self.lacks_code(world) {
            return Some(Waiting::Code);
        }
        if self.next_action(world).is_some() {
            return Some(Waiting::Time(world.now()));
        }
        if let Some(job) = self
            .processes
            .iter()
            .find_map(|process| self.job_of(process.id, world))
        {
            return Some(Waiting::Job(job));
        }

        let mut wake_time = self
            .processes
            .iter()
            .filter(|process| !process.is_suspended())
            .filter_map(|process| process.program.interactive().deadline())
            .min();
        for process in self.processes.leaves().filter(|it| !it.is_suspended()) {
            let view = self.view(process, world);
            match process.program.interactive().waiting(view) {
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
                Waiting::Time(time) => {
                    wake_time = Some(wake_time.map_or(time, |earliest| earliest.min(time)));
                }
                Waiting::Line(_)
                | Waiting::Input
                | Waiting::Turn
                | Waiting::Code
                | Waiting::File(_)
                | Waiting::Job(_)
                | Waiting::Editor(_) => {}
            }
        }
        Some(Waiting::Time(wake_time.unwrap_or(world.now())))
    }

    /// Returns the file that a program has asked the front end to edit, if any.
    pub fn edit_request(&self, world: &dyn World) -> Option<EditRequest> {
        let Some(Waiting::Editor(path)) = self.waiting(world) else {
            return None;
        };
        let editor = self.processes.foreground()?;
        let machine = world.machine(self.location(editor.id, world).machine);

        // A file that doesn't exist yet starts out empty.
        let bytes = machine.read_file(&path).unwrap_or_default();
        Some(EditRequest {
            path,
            text: String::from_utf8_lossy(bytes).into_owned(),
            draft: editor.program.interactive().draft().map(str::to_owned),
        })
    }

    /// Returns the command history of all running shells as `(machine, line)` pairs, oldest first.
    pub fn history(&self) -> impl Iterator<Item = (MachineId, &str)> {
        self.processes
            .shells()
            .flat_map(|shell| shell.history().map(|line| (shell.machine(), line)))
    }

    /// Returns the current prompt, or `None` if the session isn't waiting for a line.
    pub fn prompt(&self, world: &dyn World) -> Option<Prompt> {
        match self.waiting(world)? {
            Waiting::Line(prompt) => Some(prompt),
            _ => None,
        }
    }

    /// Returns when to call [`Session::tick`], or `None` if the session isn't waiting on a timer.
    pub fn wake_time(&self, world: &dyn World) -> Option<LabTime> {
        match self.waiting(world)? {
            Waiting::Time(time) => Some(time),
            _ => None,
        }
    }

    fn foreground_program(&self) -> Option<&Program> {
        // A paused tool is the one that just ran a command, even in the middle of a pipeline.
        if let Some(pause) = &self.pause {
            return Some(&self.processes.get(pause.process)?.program);
        }
        self.processes.foreground().map(|process| &process.program)
    }

    /// Returns the name of the foreground program, such as `shell` or `ssh`.
    ///
    /// The name is empty while the program's code is loading. After a standalone program exits, the
    /// name is `shell`, because the user is back in the real computer's shell.
    pub fn program(&self) -> &'static str {
        match self.foreground_program() {
            Some(Program::Other(_, None)) => "",
            Some(program) => program.name(),
            None => "shell",
        }
    }

    /// Returns `true` if the foreground program is a shell.
    pub fn is_at_shell(&self) -> bool {
        self.foreground_program()
            .is_some_and(|program| program.as_shell().is_some())
    }

    /// Returns `true` if the foreground program is a shell whose last command failed.
    pub fn has_failed(&self) -> bool {
        self.foreground_program()
            .and_then(Program::as_shell)
            .is_some_and(Shell::has_failed)
    }

    /// Returns `true` if the foreground program is PowerShell.
    pub fn is_at_powershell(&self) -> bool {
        self.foreground_program()
            .and_then(Program::as_shell)
            .is_some_and(Shell::is_powershell)
    }

    /// Returns the kind of input the current prompt expects, or `None` if the program is busy or
    /// reading standard input.
    pub fn input_kind(&self) -> Option<InputKind> {
        if self.passwords.prompt.is_some() {
            return Some(InputKind::Answer);
        }
        self.foreground_program()?.interactive().input_kind()
    }

    /// Returns the shell's working directory, or `None` if the foreground program isn't a shell.
    pub fn directory(&self, world: &dyn World) -> Option<String> {
        let shell = self.foreground_program()?.as_shell()?;
        let style = world.machine(shell.machine()).files.style();
        Some(style.display(shell.directory()))
    }

    /// Returns the foreground program's state if it has type `T`.
    pub fn foreground<T: Any>(&self) -> Option<&T> {
        self.foreground_program()?.downcast()
    }

    /// Returns `true` if the session was created to run a single program without a shell.
    pub fn is_standalone(&self) -> bool {
        self.first == FirstProgram::Standalone
    }

    /// Returns `true` if the session has a shell running on the instance.
    pub fn is_connected(&self) -> bool {
        self.processes
            .shells()
            .any(|shell| shell.machine() == MachineId::Instance)
    }

    /// Returns `true` if a line or script will run more commands once the current one ends. What
    /// follows `ssh` on the laptop doesn't count while the connection is open.
    pub fn has_commands_left(&self) -> bool {
        let is_connected = self.is_connected();
        self.processes
            .shells()
            .filter(|shell| !is_connected || shell.machine() == MachineId::Instance)
            .any(Shell::has_commands_left)
    }

    /// Returns `true` if a program is reading the terminal without a prompt, as `cat` does.
    pub fn reads_input(&self, world: &dyn World) -> bool {
        self.reader(world)
            .is_some_and(|id| self.waiting_of(id, world) == Some(Waiting::Input))
    }

    /// Returns the text to echo if `line` is entered now, with any passwords tagged so that they
    /// can be masked in saved output. The text is empty at a prompt that hides its input.
    pub fn echo(&self, line: &str, world: &dyn World) -> Text {
        if self.prompt(world).is_some_and(|prompt| !prompt.echoes()) {
            return Text::default();
        }

        let passwords = match self.reader(world).and_then(|id| self.processes.get(id)) {
            Some(reader) => {
                let view = self.view(reader, world);
                reader.program.interactive().password_ranges(line, view)
            }
            None => Vec::new(),
        };
        Text::typed(line, passwords)
    }

    /// Returns `line` as it should be recorded for replay. The program that reads the line may
    /// replace passwords with placeholders that have the same effect when replayed.
    pub fn line_to_record(&self, line: &str, world: &dyn World) -> String {
        let Some(reader) = self.reader(world).and_then(|id| self.processes.get(id)) else {
            return line.to_owned();
        };
        let view = self.view(reader, world);
        let replacement = reader.program.interactive().line_to_record(line, view);
        replacement.unwrap_or_else(|| line.to_owned())
    }

    /// Returns the foreground program's tab completions for a partially typed line.
    pub fn complete(&self, line: &str, world: &dyn World) -> Vec<String> {
        let Some(process) = self.processes.foreground() else {
            return Vec::new();
        };
        let view = self.view(process, world);
        process.program.interactive().complete(line, view)
    }

    pub(super) fn job_of(&self, id: ProcessId, world: &dyn World) -> Option<Job> {
        match self.waiting_of(id, world) {
            Some(Waiting::Job(job)) => Some(job),
            _ => None,
        }
    }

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

    /// Returns what a process is waiting for, or `None` if it has exited, is suspended, or has
    /// running children.
    pub(super) fn waiting_of(&self, id: ProcessId, world: &dyn World) -> Option<Waiting> {
        let process = self.processes.get(id)?;
        if process.is_suspended() || self.processes.has_children(id) {
            return None;
        }
        let view = self.view(process, world);
        Some(process.program.interactive().waiting(view))
    }

    /// Returns the process that receives keyboard input. This is the first process that's waiting
    /// for the keyboard, with the foreground process as a fallback.
    pub(super) fn reader(&self, world: &dyn World) -> Option<ProcessId> {
        self.processes
            .iter()
            .find(|process| match self.waiting_of(process.id, world) {
                Some(Waiting::Keyboard(_)) => true,
                Some(Waiting::Line(_) | Waiting::Input) => {
                    process.streams.input == Source::Terminal
                }
                _ => false,
            })
            .or_else(|| self.processes.foreground().filter(|it| !it.is_suspended()))
            .map(|process| process.id)
    }
}
