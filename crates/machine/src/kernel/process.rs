//! A session's process tree and its saved form.

use serde::{Deserialize, Serialize};

use super::{
    output::PendingOutput,
    program::Program,
    streams::{PipeId, Sink, Source, Streams},
};
use crate::{migrate, shell::Shell, system::flavour::Flavour};

/// Identifies a process within a session. A new process gets a higher ID than any running one.
pub(crate) type ProcessId = u32;

/// Far above any real ID, and low enough that the IDs of later processes can't overflow.
const MAX_SAVED_ID: ProcessId = ProcessId::MAX / 2;

/// A running program, along with its user, streams, and environment.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Process {
    pub id: ProcessId,
    /// The process that started this one and is waiting for it to exit, or `None` for the root.
    pub parent: Option<ProcessId>,
    pub program: Program,
    /// The user that the process runs as, or `None` for the machine's default user.
    pub user: Option<String>,
    pub streams: Streams,
    pub output: PendingOutput,
    /// Environment variables that were set for this process, on top of the inherited ones.
    pub variables: Vec<(String, String)>,
    /// Whether the process starts without its parent's variables, as with `sudo`.
    pub is_isolated: bool,
    /// Whether the operating system's default variables are omitted, as with `env -i`.
    pub clear_env: bool,
    pub pending_event: Option<PendingEvent>,
    /// Whether this is the last command in its pipeline, and so determines the pipeline's exit
    /// status.
    pub is_last_stage: bool,
    /// The pipe that a `>(...)` command reads from, as long as its parent isn't waiting for it.
    pub background_pipe: Option<PipeId>,
    /// Whether Ctrl-C was pressed while the process was waiting for its current children.
    pub was_interrupted: bool,
}

impl Process {
    pub(crate) fn as_bash(&self) -> Option<&Shell> {
        self.program
            .as_shell()
            .filter(|shell| shell.flavour() == Flavour::Linux)
    }

    pub(crate) fn is_exiting(&self) -> bool {
        matches!(self.pending_event, Some(PendingEvent::Exiting(_)))
    }

    /// Returns `true` if the process is waiting on its output, so its program can't take events.
    pub(crate) fn is_suspended(&self) -> bool {
        self.is_exiting() || self.output.is_blocked()
    }

    /// Returns `true` if stopping the process now could affect more than its output and exit
    /// status.
    pub(crate) fn has_side_effects(&self) -> bool {
        !self.is_exiting() && self.program.interactive().has_side_effects()
    }

    /// Returns `true` if the process writes to `pipe`, or will when a redirection ends.
    pub(crate) fn writes_to(&self, pipe: PipeId) -> bool {
        self.streams.writes_to(pipe)
            || self
                .program
                .as_shell()
                .is_some_and(|shell| shell.will_write_to(pipe))
    }
}

/// An event that's waiting to be delivered to a process.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum PendingEvent {
    /// The process was started with these arguments.
    Started(Vec<String>),
    /// The process's child pipeline finished with this exit status. The event isn't delivered until
    /// every process in the pipeline has exited.
    #[serde(rename = "ended")]
    ChildrenExited(i32),
    /// The program ended with this exit status, but the process hasn't finished writing its output.
    Exiting(i32),
}

/// A session's processes, sorted by ID. The first one is the root of the tree.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Processes(pub Vec<Process>);

impl Processes {
    pub(crate) fn next_id(&self) -> ProcessId {
        self.0.last().map_or(1, |last| last.id + 1)
    }

    pub(crate) fn index(&self, id: ProcessId) -> Option<usize> {
        self.0.binary_search_by_key(&id, |process| process.id).ok()
    }

    pub(crate) fn get(&self, id: ProcessId) -> Option<&Process> {
        self.index(id).map(|index| &self.0[index])
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &Process> {
        self.0.iter()
    }

    /// Returns the processes that process `id` is waiting for.
    pub(crate) fn children(&self, id: ProcessId) -> impl DoubleEndedIterator<Item = &Process> {
        self.iter()
            .filter(move |process| process.parent == Some(id) && process.background_pipe.is_none())
    }

    /// Returns `true` if process `id` or one of its ancestors runs alongside its parent.
    pub(crate) fn is_in_background(&self, id: ProcessId) -> bool {
        self.lineage(id)
            .any(|process| process.background_pipe.is_some())
    }

    /// Returns `true` if any process is writing to `sink`, or will when a redirection ends.
    pub(crate) fn has_sink(&self, sink: &Sink) -> bool {
        self.iter().any(|process| {
            let mut saved = process
                .program
                .as_shell()
                .into_iter()
                .flat_map(Shell::saved_streams);
            process.streams.has_sink(sink) || saved.any(|streams| streams.has_sink(sink))
        })
    }

    /// Returns `true` if process `id` stands in for a built-in of the Bash shell that started it.
    pub(crate) fn is_built_in(&self, id: ProcessId) -> bool {
        let mut lineage = self.lineage(id);
        match (lineage.next(), lineage.next().and_then(Process::as_bash)) {
            (Some(process), Some(shell)) => shell.is_running_built_in(process.program.name()),
            _ => false,
        }
    }

    pub(crate) fn bash_mut(&mut self, id: ProcessId) -> Option<&mut Shell> {
        let index = self.index(id)?;
        match &mut self.0[index].program {
            Program::Shell(shell) if shell.flavour() == Flavour::Linux => Some(shell),
            _ => None,
        }
    }

    /// Records Ctrl-C in the ancestors of process `id` that should react to it.
    pub(crate) fn interrupt_ancestors(&mut self, id: ProcessId) {
        let mut affected = Vec::new();
        let mut is_caught = false;
        for process in self.lineage(id) {
            let shell = process.program.as_shell();
            let catches = shell.is_some_and(Shell::catches_interrupt);
            // A shell without a trap keeps running if its child handles the signal.
            if process.id != id && (shell.is_none() || catches || !is_caught) {
                affected.push(process.id);
            }
            // An interactive shell runs its commands in their own process group.
            if shell.is_some_and(Shell::is_interactive_bash) {
                break;
            }
            is_caught = catches
                || (is_caught
                    && process
                        .program
                        .interactive()
                        .status_on_interrupt()
                        .is_none());
        }
        for process in &mut self.0 {
            process.was_interrupted |= affected.contains(&process.id);
        }
    }

    /// Makes the parent of each background process that reads one of `pipes` wait for it.
    pub(crate) fn join(&mut self, pipes: &[PipeId]) {
        for process in &mut self.0 {
            process.background_pipe.take_if(|pipe| pipes.contains(pipe));
        }
    }

    pub(crate) fn has_children(&self, id: ProcessId) -> bool {
        self.children(id).next().is_some()
    }

    /// Returns the processes that aren't waiting for children.
    pub(crate) fn leaves(&self) -> impl DoubleEndedIterator<Item = &Process> {
        self.iter().filter(|process| !self.has_children(process.id))
    }

    /// Returns the running shells, oldest first.
    pub(crate) fn shells(&self) -> impl Iterator<Item = &Shell> {
        self.iter().filter_map(|process| process.program.as_shell())
    }

    /// Returns the process that controls the terminal.
    ///
    /// The search descends from the root. At each level, it picks the first child whose standard
    /// input is the terminal, or the newest child if there isn't one.
    pub(crate) fn foreground(&self) -> Option<&Process> {
        let mut process = self.0.first()?;
        loop {
            let child = self
                .children(process.id)
                .find(|child| child.streams.input == Source::Terminal)
                .or_else(|| self.children(process.id).next_back());
            match child {
                Some(child) => process = child,
                None => return Some(process),
            }
        }
    }

    /// Returns process `id` followed by its ancestors, nearest first.
    pub(crate) fn lineage(&self, id: ProcessId) -> impl Iterator<Item = &Process> {
        std::iter::successors(self.get(id), |process| self.get(process.parent?))
    }

    /// Returns the nearest shell, starting at process `id` and walking up through its ancestors.
    pub(crate) fn shell_of(&self, id: ProcessId) -> Option<&Shell> {
        self.lineage(id)
            .find_map(|process| process.program.as_shell())
    }

    /// Removes a process and all its descendants. Returns the removed process.
    pub(crate) fn remove(&mut self, id: ProcessId) -> Option<Process> {
        let children: Vec<_> = self
            .iter()
            .filter(|process| process.parent == Some(id))
            .map(|child| child.id)
            .collect();
        for child in children {
            self.remove(child);
        }
        self.index(id).map(|index| self.0.remove(index))
    }

    /// Returns `true` if any process may still write to `pipe`.
    pub(crate) fn has_writer(&self, pipe: PipeId) -> bool {
        self.iter().any(|process| process.writes_to(pipe))
    }

    /// Returns `true` if any process may still read from `pipe`.
    pub(crate) fn has_reader(&self, pipe: PipeId) -> bool {
        self.iter()
            .any(|process| process.streams.input == Source::Pipe(pipe))
            || self.shells().any(|shell| shell.reads_from(pipe))
    }
}

/// The saved form of a [`Process`], without its program.
///
/// A session doesn't save these if its processes form a simple stack, where each process was
/// started by the previous one and every stream is connected to the terminal.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedProcess {
    id: ProcessId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    parent: Option<ProcessId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    #[serde(default)]
    streams: Streams,
    #[serde(default, skip_serializing_if = "dojo_base::saved::is_default")]
    output: PendingOutput,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    variables: Vec<(String, String)>,
    #[serde(
        rename = "is_apart",
        default,
        skip_serializing_if = "std::ops::Not::not"
    )]
    is_isolated: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    clear_env: bool,
    #[serde(rename = "news", default, skip_serializing_if = "Option::is_none")]
    pending_event: Option<PendingEvent>,
    #[serde(rename = "decides", default)]
    is_last_stage: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    background_pipe: Option<PipeId>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    was_interrupted: bool,
}

impl SavedProcess {
    /// Returns the default record for the process at `index`. The previous process is the parent,
    /// and all streams are connected to the terminal.
    fn simple(index: usize) -> Self {
        let id = ProcessId::try_from(index).map_or(ProcessId::MAX, |index| index + 1);
        Self {
            id,
            parent: id.checked_sub(1).filter(|parent| *parent > 0),
            user: None,
            streams: Streams::default(),
            output: PendingOutput::default(),
            variables: Vec::new(),
            is_isolated: false,
            clear_env: false,
            pending_event: None,
            is_last_stage: true,
            background_pipe: None,
            was_interrupted: false,
        }
    }

    fn from_process(process: &Process) -> Self {
        Self {
            id: process.id,
            parent: process.parent,
            user: process.user.clone(),
            streams: process.streams.clone(),
            output: process.output.clone(),
            variables: process.variables.clone(),
            is_isolated: process.is_isolated,
            clear_env: process.clear_env,
            pending_event: process.pending_event.clone(),
            is_last_stage: process.is_last_stage,
            background_pipe: process.background_pipe,
            was_interrupted: process.was_interrupted,
        }
    }

    fn into_process(self, program: Program) -> Process {
        Process {
            id: self.id,
            parent: self.parent,
            program,
            user: self.user,
            streams: self.streams,
            output: self.output,
            variables: self.variables,
            is_isolated: self.is_isolated,
            clear_env: self.clear_env,
            pending_event: self.pending_event,
            is_last_stage: self.is_last_stage,
            background_pipe: self.background_pipe,
            was_interrupted: self.was_interrupted,
        }
    }
}

impl Processes {
    /// Returns a record for each process, to be saved along with the programs. If `from_saved` can
    /// infer every record from the order of the programs, this returns an empty list instead.
    pub(crate) fn to_saved(&self) -> Vec<SavedProcess> {
        let records: Vec<_> = self.iter().map(SavedProcess::from_process).collect();
        let is_simple = records
            .iter()
            .enumerate()
            .all(|(index, record)| *record == SavedProcess::simple(index));
        if is_simple { Vec::new() } else { records }
    }

    /// Rebuilds the process tree from saved programs and their records.
    ///
    /// # Errors
    /// Fails if there isn't one record per program, if an ID is implausibly large, or if the
    /// records don't form a tree that's sorted by ID.
    pub(crate) fn from_saved(
        programs: Vec<Program>,
        mut records: Vec<SavedProcess>,
    ) -> Result<Self, &'static str> {
        let is_simple = records.is_empty();
        if is_simple {
            records = (0..programs.len()).map(SavedProcess::simple).collect();
        }

        let has_valid_parent = |index: usize| match records[index].parent {
            Some(parent) => records[..index].iter().any(|record| record.id == parent),
            None => index == 0,
        };
        let is_consistent = records.len() == programs.len()
            && records.is_sorted_by(|a, b| a.id < b.id)
            && records.iter().all(|record| record.id <= MAX_SAVED_ID)
            && (0..records.len()).all(has_valid_parent);
        if !is_consistent {
            return Err("a terminal's saved processes are inconsistent");
        }

        let mut processes: Vec<_> = records
            .into_iter()
            .zip(programs)
            .map(|(record, program)| record.into_process(program))
            .collect();
        if is_simple {
            migrate::move_users_to_children(&mut processes);
        }
        processes.iter_mut().for_each(migrate::process);
        Ok(Self(processes))
    }
}
