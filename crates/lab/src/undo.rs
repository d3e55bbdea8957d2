//! Undo, redo, and starting over.
//!
//! The lab takes a snapshot of its state before each command. Undo restores that snapshot and never
//! replays any input.

use std::rc::Rc;

use dojo_base::{
    console::{Console, Effect},
    passwords::PasswordMemory,
};
use serde::{Deserialize, Serialize};

use super::{Lab, TerminalId, state::State};
use crate::course::{Counter, Tally};

/// The maximum number of commands that can be undone.
const UNDO_MAX: usize = 100;

/// The memory budget for undo snapshots, in bytes. Data shared between snapshots isn't counted. The
/// newest snapshot is always kept, even if it exceeds the budget.
const BYTES_MAX: usize = 16_000_000;

/// The state before a command (for undo) or after it (for redo), labeled with that command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Snapshot {
    /// An ID that's unique within the lab, so a front end can use it as a key for its own data.
    number: u64,
    pub label: String,
    pub state: Rc<State>,
    /// The attempt statistics to restore when undoing or redoing a reset, which switches attempts.
    /// Other snapshots have `None`, because undo doesn't roll back statistics within an attempt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    tally: Option<Tally>,
    /// Where the command was typed. Other changes, such as saving a file, have `None`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    terminal: Option<TerminalId>,
}

impl Snapshot {
    /// Returns `true` if this snapshot belongs to the current attempt, so restoring it won't undo
    /// or redo a reset.
    pub(crate) fn is_same_attempt(&self) -> bool {
        self.tally.is_none()
    }
}

/// The undo and redo stacks. In each, the last snapshot is the next to be restored.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct UndoHistory {
    undo: Vec<Snapshot>,
    redo: Vec<Snapshot>,
    /// The number given to the most recent snapshot.
    #[serde(skip)]
    last_number: u64,
}

impl UndoHistory {
    fn push(
        &mut self,
        label: String,
        state: &State,
        tally: Option<Tally>,
        terminal: Option<TerminalId>,
    ) {
        if self.undo.len() == UNDO_MAX {
            self.undo.remove(0);
        }
        self.last_number += 1;
        self.undo.push(Snapshot {
            number: self.last_number,
            label,
            state: Rc::new(state.clone()),
            tally,
            terminal,
        });
        self.redo.clear();
        self.enforce_memory_limit();
    }

    fn enforce_memory_limit(&mut self) {
        let mut bytes = 0;
        let newest_to_drop = self.undo.windows(2).rposition(|pair| {
            bytes += pair[0].state.world.unshared_bytes(&pair[1].state.world);
            bytes > BYTES_MAX
        });
        if let Some(index) = newest_to_drop {
            self.undo.drain(..=index);
        }
    }

    pub(crate) fn next_undo(&self) -> Option<&Snapshot> {
        self.undo.last()
    }

    pub(crate) fn next_redo(&self) -> Option<&Snapshot> {
        self.redo.last()
    }

    /// Iterates over the current attempt's undo snapshots, newest first.
    pub(crate) fn undoable(&self) -> impl Iterator<Item = &Snapshot> {
        self.undo
            .iter()
            .rev()
            .take_while(|snapshot| snapshot.is_same_attempt())
    }

    pub(crate) fn snapshots(&self) -> impl Iterator<Item = &Snapshot> {
        self.undo.iter().chain(&self.redo)
    }

    pub(crate) fn snapshots_mut(&mut self) -> impl Iterator<Item = &mut Snapshot> {
        self.undo.iter_mut().chain(&mut self.redo)
    }

    /// Returns a copy with only the top `steps_max` snapshots of each stack. A label can predate
    /// one of the `passwords`, so they're masked again.
    pub(crate) fn to_save(&self, steps_max: usize, passwords: &PasswordMemory) -> Self {
        let masked = |snapshot: &Snapshot| Snapshot {
            label: passwords.mask(&snapshot.label),
            ..snapshot.clone()
        };
        let top = |stack: &[Snapshot]| {
            let kept = &stack[stack.len().saturating_sub(steps_max)..];
            kept.iter().map(masked).collect()
        };
        Self {
            undo: top(&self.undo),
            redo: top(&self.redo),
            last_number: self.last_number,
        }
    }

    /// Assigns new numbers to all snapshots, starting at `last_number + 1`.
    pub(crate) fn renumber(&mut self, last_number: u64) {
        self.last_number = last_number;
        for snapshot in self.undo.iter_mut().chain(&mut self.redo) {
            self.last_number += 1;
            snapshot.number = self.last_number;
        }
    }

    pub(crate) fn last_number(&self) -> u64 {
        self.last_number
    }
}

impl Lab {
    /// Returns the labels of the commands that can be undone, most recent first. Passwords are
    /// masked.
    pub fn undo_labels(&self) -> impl Iterator<Item = &str> {
        self.history
            .undo
            .iter()
            .rev()
            .map(|snapshot| snapshot.label.as_str())
    }

    /// Returns the labels of the commands that can be redone, in the order that redo restores them.
    pub fn redo_labels(&self) -> impl Iterator<Item = &str> {
        self.history
            .redo
            .iter()
            .rev()
            .map(|snapshot| snapshot.label.as_str())
    }

    /// Returns the snapshot numbers as `[undo, redo]`. Each list starts with the snapshot that
    /// would be restored next.
    pub fn snapshot_numbers(&self) -> [Vec<u64>; 2] {
        [&self.history.undo, &self.history.redo]
            .map(|list| list.iter().rev().map(|snapshot| snapshot.number).collect())
    }

    /// Returns the number of the snapshot that the next undo restores. A snapshot keeps its number
    /// when it moves between the undo and redo stacks.
    pub fn next_undo_snapshot(&self) -> Option<u64> {
        self.history.next_undo().map(|snapshot| snapshot.number)
    }

    /// Returns the number of the snapshot that the next redo restores.
    pub fn next_redo_snapshot(&self) -> Option<u64> {
        self.history.next_redo().map(|snapshot| snapshot.number)
    }

    /// Returns the terminal where the command of snapshot `number` was typed, if it's a command.
    pub fn snapshot_terminal(&self, number: u64) -> Option<TerminalId> {
        let mut snapshots = self.history.snapshots();
        snapshots.find(|it| it.number == number)?.terminal
    }

    /// Returns `true` if snapshot `number` is still on the undo or redo stack.
    pub fn has_snapshot(&self, number: u64) -> bool {
        self.history
            .snapshots()
            .any(|snapshot| snapshot.number == number)
    }

    /// Clears the undo and redo stacks. Call this after another process changes the world, because
    /// restoring a snapshot would also undo that process's changes.
    pub fn clear_undo_history(&mut self) {
        let last_number = self.history.last_number;
        self.history = UndoHistory {
            last_number,
            ..UndoHistory::default()
        };
    }

    /// Takes a snapshot so that the upcoming change can be undone. Does nothing during an exam.
    /// `terminal` is where the command was typed, if the change is a command.
    pub(super) fn push_undo(&mut self, label: String, terminal: Option<TerminalId>) {
        if !self.is_exam() {
            self.history.push(label, &self.state, None, terminal);
        }
    }

    pub(super) fn undo(&mut self, terminal: TerminalId, console: &mut Console) {
        let Some(snapshot) = self.history.undo.pop() else {
            console.notice("There's nothing to undo.");
            return;
        };
        console.notice(format!("Undone: {}", snapshot.label));

        let replaced = self.restore(snapshot, terminal);
        if replaced.is_same_attempt() {
            self.count(Counter::Undone, 1);
        }
        self.history.redo.push(replaced);
        console.emit(Effect::Progress);
    }

    pub(super) fn redo(&mut self, terminal: TerminalId, console: &mut Console) {
        let Some(snapshot) = self.history.redo.pop() else {
            console.notice("There's nothing to redo.");
            return;
        };
        console.notice(format!("Redone: {}", snapshot.label));

        let replaced = self.restore(snapshot, terminal);
        self.history.undo.push(replaced);
        console.emit(Effect::Progress);
    }

    /// Restores `snapshot` and returns a snapshot of the replaced state. The returned snapshot has
    /// the same label and number, so it can go on the opposite stack.
    fn restore(&mut self, snapshot: Snapshot, terminal: TerminalId) -> Snapshot {
        self.record_outcome();
        let replaced = self.replace_state(Rc::unwrap_or_clone(snapshot.state));
        self.state.reopen_terminals(&replaced);
        self.failures.forget();
        self.align_baseline();

        let replaced_tally = snapshot
            .tally
            .map(|tally| std::mem::replace(&mut self.tally, tally));
        if replaced_tally.is_some() {
            self.switch_attempt(terminal, false);
        }

        Snapshot {
            number: snapshot.number,
            label: snapshot.label,
            state: Rc::new(replaced),
            tally: replaced_tally,
            terminal: snapshot.terminal,
        }
    }

    pub(super) fn starting_state(&self, revision: u32) -> State {
        let task_state = self
            .custom_lesson
            .as_ref()
            .and_then(|custom| custom.state.clone());
        task_state.unwrap_or_else(|| self.start.state_at_revision(self.lesson(), revision))
    }

    /// Resets the lab to its starting state and begins a new attempt.
    pub(super) fn reset(&mut self, terminal: TerminalId, console: &mut Console) {
        self.record_outcome();
        let tally = std::mem::take(&mut self.tally);
        self.history
            .push("Start over".to_owned(), &self.state, Some(tally), None);

        self.replace_state(self.starting_state(self.lesson().map_or(0, |lesson| lesson.revision)));
        self.failures.forget();
        self.switch_attempt(terminal, true);

        console.notice("The lab was reset to its starting state. You can undo this.");
        console.emit(Effect::Clear);
        console.emit(Effect::Progress);
    }
}
