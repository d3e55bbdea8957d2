//! The processes of a terminal: which program started which, and where their streams lead.

use serde::{Deserialize, Serialize};

use super::{
    program::Program,
    streams::{PipeId, Source, Streams},
};
use crate::shell::Shell;

/// The number of a process. Later ones have higher numbers.
pub type ProcessId = u32;

/// A program that was started, and where its streams lead.
#[derive(Clone, Debug, PartialEq)]
pub struct Process {
    pub id: ProcessId,
    /// The process that has started it, and waits for it.
    pub parent: Option<ProcessId>,
    pub program: Program,
    /// Who runs it, where that is another than the user of the machine.
    pub user: Option<String>,
    pub streams: Streams,
    /// Environment variables that it has apart from those of the program above it.
    pub variables: Vec<(String, String)>,
    /// It has no other variables: `sudo` has started it.
    pub is_apart: bool,
    /// It has none of the variables of the system, as after `env -i`.
    pub clear_env: bool,
    /// What it will be told next.
    pub news: Option<PendingEvent>,
    /// Its exit status is that of all programs that were started together with it.
    pub decides: bool,
}

/// What a process will be told next.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PendingEvent {
    /// It starts with these arguments.
    Started(Vec<String>),
    /// The programs that it has started have ended, once none of them is left.
    Ended(i32),
}

/// The processes of a terminal, in the order of their numbers. The first one has no parent.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Processes(pub Vec<Process>);

impl Processes {
    /// Returns the number of the next process.
    pub fn next_id(&self) -> ProcessId {
        self.0.last().map_or(1, |last| last.id + 1)
    }

    /// Returns the place of a process in the list.
    pub fn index(&self, id: ProcessId) -> Option<usize> {
        self.0.binary_search_by_key(&id, |process| process.id).ok()
    }

    /// Returns the processes that a process has started and waits for.
    pub fn children(&self, id: ProcessId) -> impl DoubleEndedIterator<Item = &Process> {
        self.0
            .iter()
            .filter(move |process| process.parent == Some(id))
    }

    /// Returns true if a process waits for others.
    pub fn has_children(&self, id: ProcessId) -> bool {
        self.children(id).next().is_some()
    }

    /// Returns the process that has the terminal: that which reads it, or else the last one that was started.
    pub fn foreground(&self) -> Option<&Process> {
        let mut process = self.0.first()?;
        loop {
            let reads_terminal = |child: &&Process| child.streams.input == Source::Terminal;
            let next = self
                .children(process.id)
                .find(reads_terminal)
                .or_else(|| self.children(process.id).next_back());
            match next {
                Some(next) => process = next,
                None => return Some(process),
            }
        }
    }

    /// Returns a process and those above it, the nearest first.
    pub fn lineage(&self, id: ProcessId) -> impl Iterator<Item = &Process> {
        let find = |id| self.index(id).map(|index| &self.0[index]);
        std::iter::successors(find(id), move |process| find(process.parent?))
    }

    /// Returns the shell that a process is, or else the nearest one above it.
    pub fn shell_of(&self, id: ProcessId) -> Option<&Shell> {
        self.lineage(id)
            .find_map(|process| process.program.as_shell())
    }

    /// Removes a process and everything that it has started. Returns the process.
    pub fn remove(&mut self, id: ProcessId) -> Option<Process> {
        for child in self.children(id).map(|child| child.id).collect::<Vec<_>>() {
            self.remove(child);
        }
        self.index(id).map(|index| self.0.remove(index))
    }

    /// Returns true if somebody may still write to a pipe.
    pub fn write_to(&self, pipe: PipeId) -> bool {
        let kept = |process: &Process| {
            process
                .program
                .as_shell()
                .is_some_and(|shell| shell.will_write_to(pipe))
        };
        self.0
            .iter()
            .any(|process| process.streams.write_to(pipe) || kept(process))
    }

    /// Returns true if somebody may still read a pipe.
    pub fn read(&self, pipe: PipeId) -> bool {
        let reads = |process: &Process| {
            process.streams.input == Source::Pipe(pipe)
                || process
                    .program
                    .as_shell()
                    .is_some_and(|shell| shell.reads(pipe))
        };
        self.0.iter().any(reads)
    }
}

/// What is saved of a process besides its program. Nothing is saved of a simple stack, in which each program was
/// started by the one before it, and all streams lead to the terminal.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SavedProcess {
    id: ProcessId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    parent: Option<ProcessId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    #[serde(default)]
    streams: Streams,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    variables: Vec<(String, String)>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_apart: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    clear_env: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    news: Option<PendingEvent>,
    #[serde(default)]
    decides: bool,
}

impl SavedProcess {
    /// Returns a process in a simple stack.
    fn simple(index: usize) -> Self {
        let id = ProcessId::try_from(index).map_or(ProcessId::MAX, |index| index + 1);
        Self {
            id,
            parent: id.checked_sub(1).filter(|above| *above > 0),
            user: None,
            streams: Streams::default(),
            variables: Vec::new(),
            is_apart: false,
            clear_env: false,
            news: None,
            decides: true,
        }
    }
}

impl Processes {
    /// Returns what is saved besides the programs; nothing for a simple stack.
    pub fn to_saved(&self) -> Vec<SavedProcess> {
        let save = |process: &Process| {
            let Process {
                id,
                parent,
                is_apart,
                clear_env,
                decides,
                ..
            } = *process;
            let (user, streams) = (process.user.clone(), process.streams.clone());
            let (variables, news) = (process.variables.clone(), process.news.clone());
            SavedProcess {
                id,
                parent,
                user,
                streams,
                variables,
                is_apart,
                clear_env,
                news,
                decides,
            }
        };
        let all: Vec<_> = self.0.iter().map(save).collect();
        let is_simple = all
            .iter()
            .enumerate()
            .all(|(index, saved)| *saved == SavedProcess::simple(index));
        if is_simple { Vec::new() } else { all }
    }

    /// Puts saved programs and their processes together.
    ///
    /// # Errors
    /// Where the processes are those of other programs.
    pub fn from_saved(
        mut programs: Vec<Program>,
        mut all: Vec<SavedProcess>,
    ) -> Result<Self, &'static str> {
        if all.is_empty() {
            all = (0..programs.len()).map(SavedProcess::simple).collect();
            for index in 1..programs.len() {
                if let Program::Shell(shell) = &mut programs[index - 1] {
                    all[index].user = shell.take_program_user();
                    all[index].is_apart = all[index].user.is_some();
                }
            }
        }
        let is_above = |saved: &SavedProcess, index: usize| match saved.parent {
            Some(parent) => all[..index].iter().any(|above| above.id == parent),
            None => index == 0,
        };
        let is_sound = all.len() == programs.len()
            && all.is_sorted_by(|one, next| one.id < next.id)
            && all
                .iter()
                .enumerate()
                .all(|(index, saved)| is_above(saved, index));
        if !is_sound {
            return Err("a terminal's saved processes are inconsistent");
        }
        let together = |(mut program, mut saved): (Program, SavedProcess)| {
            // Some records have a variable without a name in place of `clear_env`.
            saved.clear_env |= match &mut program {
                Program::Shell(shell) => shell.remove_variable(""),
                Program::Other(..) => {
                    saved
                        .variables
                        .extract_if(.., |(name, _)| name.is_empty())
                        .count()
                        > 0
                }
            };
            let SavedProcess {
                id,
                parent,
                user,
                streams,
                variables,
                is_apart,
                clear_env,
                news,
                decides,
            } = saved;
            Process {
                id,
                parent,
                program,
                user,
                streams,
                variables,
                is_apart,
                clear_env,
                news,
                decides,
            }
        };
        Ok(Self(programs.into_iter().zip(all).map(together).collect()))
    }
}
