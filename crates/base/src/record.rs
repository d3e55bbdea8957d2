//! A record of what a terminal ran, for a caller that has to judge each command.
//!
//! The record is a tree. A function call, a pipeline, a substitution, or a program such as `sudo`
//! is the parent of the commands that it runs. A [`Console`](crate::console::Console) that holds a
//! record adds each effect and event to the command that caused it. A record is never saved.

use std::collections::{BTreeMap, BTreeSet};

use crate::{console::Effect, event::ToolEvent};

/// The index of the [`Kind::Input`] command, which is the ancestor of all the others.
pub const ROOT: usize = 0;

/// Roughly how much memory a record can use before it's [full](Record::is_full).
const BYTES_MAX: usize = 32 << 20;
const OUTPUT_BYTES_MAX: usize = 64 << 10;
const VALUE_CHARS_MAX: usize = 8;

/// What sort of thing a [`Command`] is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// Everything that was typed. It gets the events that belong to no other command.
    #[default]
    Input,
    /// A program, a built-in, or an assignment.
    Simple,
    /// A call to a shell function.
    Call,
    /// A function definition. The only word is the function's name.
    Definition,
    /// A pipeline, a subshell, or a group with redirections.
    Compound,
    /// The words after `for` or `case`, or an arithmetic command. None records an exit status.
    Header,
    /// One stage of a pipeline, or the inside of a subshell.
    Stage,
    /// The inside of `$(...)` or `<(...)`.
    Substitution,
    /// A line that a tool read at its own command prompt, from the terminal or a pipe.
    ToolLine,
}

/// How a script uses a command's exit status. The same goes for that command's descendants.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Check {
    /// Nothing tests it.
    #[default]
    None,
    /// It comes before `&&`, so a failure skips the rest of the list and nothing else.
    And,
    /// It's tested by `if`, `while`, `until`, `!`, or `||`.
    Condition,
}

/// One thing that ran.
#[derive(Clone, Debug, Default)]
pub struct Command {
    /// What sort of thing this is.
    pub kind: Kind,
    /// The index of the command that ran this one, which is always lower than its own.
    pub parent: usize,
    /// The program and its arguments, after expansion.
    pub words: Vec<String>,
    /// The variables that were assigned before the words, with their expanded values.
    pub assignments: Vec<(String, String)>,
    /// The files after `<`.
    pub inputs: Vec<String>,
    /// The files after `>` or `>>`.
    pub outputs: Vec<String>,
    /// The expanded here-document or here-string.
    pub document: String,
    /// The assignments, words, and redirections before expansion, or a tool's whole line.
    pub source: String,
    /// The line within what was typed, or within what defined `function`, counting from 1. It's
    /// `None` for text from anywhere else, such as a file or `eval`.
    pub line: Option<usize>,
    /// The function that this is written in.
    pub function: Option<String>,
    /// How the exit status is used, without regard to the command's ancestors.
    pub check: Check,
    /// With [`Check::And`], the name of the command after the `&&`, if it has one.
    pub guarded: String,
    /// The variables that the command read although they weren't set and had no default value, each
    /// with whether the command allows for that, as `${NAME:-}` does.
    pub unset: BTreeMap<String, bool>,
    /// The first few characters of a command substitution's value.
    pub value: Option<String>,
    /// Whether `set -e` was on.
    pub exits_on_error: bool,
    /// The exit status. It's `None` for a tool's line, or for a command that hasn't ended.
    pub status: Option<i32>,
    /// The events that the command reported.
    pub events: Vec<ToolEvent>,
    /// The start of what the command printed on the terminal. It's dropped after a success.
    pub output: String,
    /// The simulator's notices about the command.
    pub notices: Vec<String>,
    /// The notice that part of the command isn't simulated.
    pub unsimulated: Option<String>,
}

impl Command {
    /// Creates a command with nothing filled in.
    pub fn new(kind: Kind) -> Self {
        Self {
            kind,
            ..Self::default()
        }
    }

    fn is_rejected(&self) -> bool {
        let mut events = self.events.iter();
        events.any(|event| matches!(event, ToolEvent::CommandRejected(_)))
    }

    fn size(&self) -> usize {
        let values = self.assignments.iter().map(|(_, value)| value);
        let texts = self.words.iter().chain(values);
        let bytes: usize = texts
            .chain([&self.document, &self.source, &self.output])
            .map(|text| size_of::<String>() + text.len())
            .sum();
        size_of::<Self>() + bytes
    }
}

#[derive(Clone, Debug, Default)]
struct Process {
    /// The command that started the process.
    origin: usize,
    /// The unfinished commands, outermost first, as `(depth of the call stack, index)` pairs.
    open: Vec<(usize, usize)>,
}

/// The commands that one terminal has run, and the secrets that its programs have read.
#[derive(Clone, Debug)]
pub struct Record {
    commands: Vec<Command>,
    secrets: BTreeSet<String>,
    processes: BTreeMap<u32, Process>,
    /// The process that's running, if any.
    process: Option<u32>,
    bytes: usize,
    was_cut_short: bool,
    operator: Operator,
}

/// Who runs the commands, and so has to wait while AWS creates or deletes something.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Operator {
    /// A person is typing the commands, so the lab skips ahead for them.
    #[default]
    Person,
    /// Time passes only as it would for a real script, which has to wait for itself.
    Script,
}

impl Default for Record {
    fn default() -> Self {
        Self::new(Operator::default())
    }
}

impl Record {
    /// Creates an empty record.
    pub fn new(operator: Operator) -> Self {
        Self {
            commands: vec![Command::default()],
            secrets: BTreeSet::new(),
            processes: BTreeMap::new(),
            process: None,
            bytes: 0,
            was_cut_short: false,
            operator,
        }
    }

    /// Returns who runs the recorded commands.
    pub const fn operator(&self) -> Operator {
        self.operator
    }

    /// Returns the commands in the order that they started, beginning with [`ROOT`].
    pub fn commands(&self) -> &[Command] {
        &self.commands
    }

    /// Returns the passwords that programs have read from the terminal or a pipe.
    pub const fn secrets(&self) -> &BTreeSet<String> {
        &self.secrets
    }

    /// Returns `true` if later commands were left out to save memory.
    pub const fn is_full(&self) -> bool {
        self.bytes > BYTES_MAX
    }

    /// Returns `true` if `set -e` or `exit` would have closed a real terminal's shell.
    pub const fn was_cut_short(&self) -> bool {
        self.was_cut_short
    }

    /// Returns the index of the command that `process` is running.
    pub fn command_of(&self, process: u32) -> usize {
        self.processes.get(&process).map_or(ROOT, |process| {
            let innermost = process.open.last();
            innermost.map_or(process.origin, |(_, index)| *index)
        })
    }

    /// Returns the command that's running, so that the shell can fill it in.
    pub fn current_mut(&mut self) -> Option<&mut Command> {
        let index = self.process.map_or(ROOT, |id| self.command_of(id));
        (!self.is_full()).then(|| &mut self.commands[index])
    }

    /// Attributes what happens next to `process`.
    pub const fn enter(&mut self, process: u32) {
        self.process = Some(process);
    }

    /// Adds a process that `parent` started. Without a `command` of its own, it carries out the
    /// parent's current one.
    pub fn fork(&mut self, parent: u32, child: u32, command: Option<Command>) {
        let process = Process {
            origin: self.command_of(parent),
            open: Vec::new(),
        };
        self.processes.insert(child, process);
        if let Some(command) = command {
            self.begin_in(child, 0, command);
        }
    }

    /// Starts a command in the running process, whose call stack is `depth` frames deep.
    pub fn begin(&mut self, depth: usize, command: Command) {
        if let Some(process) = self.process {
            self.begin_in(process, depth, command);
        }
    }

    fn begin_in(&mut self, process: u32, depth: usize, mut command: Command) {
        if !self.is_full() {
            command.parent = self.command_of(process);
            let open = &mut self.processes.entry(process).or_default().open;
            open.push((depth, self.commands.len()));
            self.commands.push(command);
        }
    }

    /// Ends the running process's commands that started at `depth` or deeper.
    pub fn finish(&mut self, depth: usize, status: i32) {
        let Some(process) = self.process.and_then(|id| self.processes.get_mut(&id)) else {
            return;
        };
        while let Some((_, index)) = process.open.pop_if(|(own, _)| *own >= depth) {
            let command = &mut self.commands[index];
            if !matches!(command.kind, Kind::Header | Kind::ToolLine) {
                command.status = Some(status);
            }
            if status == 0 && !command.is_rejected() {
                command.output = String::new();
            }
            self.bytes += command.size();
        }
    }

    /// Gives the running command's latest substitution its value.
    pub fn finish_substitution(&mut self, value: &str) {
        let parent = self.process.map_or(ROOT, |id| self.command_of(id));
        let is_own = |it: &&mut Command| it.kind == Kind::Substitution && it.parent == parent;
        if let Some(command) = self.commands[parent..].iter_mut().rfind(is_own) {
            command.value = Some(value.trim().chars().take(VALUE_CHARS_MAX).collect());
        }
    }

    /// Adds a password.
    pub fn add_secret(&mut self, secret: &str) {
        self.secrets.insert(secret.to_owned());
    }

    /// See [`Self::was_cut_short`].
    pub const fn cut_short(&mut self) {
        self.was_cut_short = true;
    }

    pub(crate) fn add_event(&mut self, event: &ToolEvent) {
        if let Some(command) = self.current_mut() {
            command.events.push(event.clone());
        }
    }

    pub(crate) fn add_effect(&mut self, effect: &Effect) {
        let Some(command) = self.current_mut() else {
            return;
        };
        match effect {
            Effect::Print(text) | Effect::PrintError(text) => {
                for span in &text.0 {
                    let room = OUTPUT_BYTES_MAX - command.output.len();
                    command.output += &span.text[..span.text.floor_char_boundary(room)];
                }
            }
            Effect::Notice(text) => command.notices.push(text.clone()),
            Effect::NotSimulated(text) if command.unsimulated.is_none() => {
                command.unsimulated = Some(text.clone());
            }
            _ => {}
        }
    }
}
