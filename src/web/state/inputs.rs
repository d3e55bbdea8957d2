//! How inputs reach the lab, and what their effects change on the page.

use dojo_base::{clock::LabTime, crypto::Job};

use super::{
    Model, NoteKind, Terminal,
    dock::{DockChange, DockTab},
    snapshots::ends,
};
use crate::{
    course::HintLadder,
    lab::{Editing, Effect, FIRST_TERMINAL, Input, TerminalId},
};

/// Number of lines that are passed to the lab at once. After that the page can draw and handle Ctrl-C.
const LINES_AT_ONCE: usize = 200;

impl Model {
    /// Passes waiting lines to the lab while the terminal asks for one. If there are very many, the rest follows with
    /// the next action, which [`Model::micros_to_wake`] requests.
    pub(super) fn submit_waiting(&mut self, micros: u64, id: TerminalId) {
        for _ in 0..LINES_AT_ONCE {
            self.note_owner(id);
            let terminal = self.terminals.iter_mut().find(|terminal| terminal.id == id);
            let Some(line) = terminal.and_then(Terminal::next_line) else {
                break;
            };
            self.notes.remove_passing();
            self.apply(micros, id, Input::Line(line));
        }
    }

    pub(super) fn input(&mut self, micros: u64, id: TerminalId, input: Input) {
        match input {
            Input::Undo => return self.undo_redo(micros, id, -1),
            Input::Redo => return self.undo_redo(micros, id, 1),
            Input::Reset => {
                self.terminals.iter_mut().for_each(Terminal::drop_waiting);
                self.terminals.iter_mut().for_each(Terminal::clear_wait);
                self.notes.remove_passing();
            }
            // What was said about the editor no longer holds.
            Input::File(_) => self.notes.remove_passing(),
            // Its program was interrupted or undone in the meantime.
            Input::Job(ref job, _) if !self.waits_for(id, job) => return,
            // A terminal driver drops what was typed ahead, too.
            Input::Interrupt => self.with_terminal(id, Terminal::drop_waiting),
            _ => {}
        }
        self.apply(micros, id, input);
    }

    fn waits_for(&self, id: TerminalId, job: &Job) -> bool {
        self.terminals
            .iter()
            .any(|terminal| terminal.id == id && terminal.job().is_some_and(|own| **own == *job))
    }

    /// Shows the next hint.
    pub(super) fn hint(&mut self, micros: u64, id: TerminalId) {
        self.hints.climb(&self.lab.hints(self.shown));
        self.apply(micros, id, Input::Hint);
    }

    /// Shows what is missing of the current step.
    pub(super) fn check(&mut self, micros: u64, id: TerminalId) {
        self.apply(micros, id, Input::Check);
        self.asks = true;
    }

    /// Wakes the programs that are due next, at the time they asked for. The timer may be early, because the learner
    /// chooses how long to wait.
    pub(super) fn wake(&mut self, micros: u64) {
        if self.terminals.iter().any(Terminal::is_ready) {
            return;
        }
        let Some(due) = self.due() else { return };
        let waiting = self
            .terminals
            .iter()
            .filter(|terminal| terminal.due() == Some(due));
        for id in waiting.map(|terminal| terminal.id).collect::<Vec<_>>() {
            self.apply_at(due, micros, id, Input::Tick);
        }
    }

    /// Undoes or redoes several commands, and restores the screens that belong to them.
    pub(super) fn undo_redo(&mut self, micros: u64, id: TerminalId, steps: i32) {
        // Waiting lines were meant for the state that is left.
        self.terminals.iter_mut().for_each(Terminal::drop_waiting);
        self.notes.remove_passing();
        for _ in 0..steps.unsigned_abs() {
            let is_undo = steps < 0;
            let (input, snapshot) = match is_undo {
                true => (Input::Undo, self.lab.last_snapshot()),
                false => (Input::Redo, self.lab.next_snapshot()),
            };
            let present = self.screens();
            self.terminals.iter_mut().for_each(Terminal::clear_wait);
            self.apply(micros, id, input);
            if let Some(snapshot) = snapshot {
                let screens = match is_undo {
                    true => self.snapshot_screens.undo(snapshot, present),
                    false => self.snapshot_screens.redo(snapshot, present),
                };
                self.sync_terminals(screens);
            }
        }
    }

    pub(super) fn apply(&mut self, micros: u64, id: TerminalId, input: Input) {
        let at = self
            .lab
            .world()
            .clock
            .plus_micros(micros.saturating_sub(self.micros));
        self.apply_at(at, micros, id, input);
    }

    fn apply_at(&mut self, at: LabTime, micros: u64, id: TerminalId, input: Input) {
        let (step, snapshot) = (
            self.current_step().map(|step| step.id.clone()),
            self.lab.last_snapshot(),
        );
        self.micros = micros;
        self.asks &= matches!(input, Input::Hint);
        self.with_terminal(id, Terminal::clear_wait);
        let effects = self.lab_mut().apply(at, id, input);
        self.inputs += 1;
        self.keep_ends_since(snapshot);
        if effects.contains(&Effect::Clear) {
            self.keep_cleared();
        }
        for effect in &effects {
            self.show_effect(id, effect);
            if matches!(effect, Effect::Exit(_)) && id != FIRST_TERMINAL {
                self.lab_mut().close_shell(id);
            }
        }
        if self.terminals.len() != self.lab.terminals().count() {
            self.sync_terminals(self.screens());
        }
        if self.current_step().map(|step| &step.id) != step.as_ref() {
            self.hints = HintLadder::default();
        }
    }

    /// Keeps where the present screens end for a snapshot that is newer than `before`. Called before the effects of the
    /// input are applied: the screens are those with which the snapshot was taken.
    fn keep_ends_since(&mut self, before: Option<u64>) {
        let newer = |number: &u64| before.is_none_or(|before| *number > before);
        if let Some(number) = self.lab.last_snapshot().filter(newer) {
            self.snapshot_screens
                .keep(&self.lab, number, ends(&self.screens()));
        }
    }

    /// Keeps the screens for an undo, before one of them is cleared.
    pub(super) fn keep_cleared(&mut self) {
        if let Some(number) = self.lab.last_snapshot() {
            self.snapshot_screens.keep_cleared(number, &self.screens());
        }
    }

    /// Shows an effect on the page.
    pub(super) fn show_effect(&mut self, id: TerminalId, effect: &Effect) {
        match effect {
            Effect::Notice(text) | Effect::NotSimulated(text) => self.notes.notify(text),
            Effect::Coach(note) => {
                if let Some(note) = self.lab.lesson().and_then(|lesson| lesson.note(note)) {
                    let (text, mistake) = (self.lab.filled(&note.text, id), note.teaches.is_some());
                    self.notes.add(NoteKind::Coach {
                        text,
                        mistake,
                        dead_end: self.lab.is_dead_end(id),
                    });
                }
            }
            Effect::Edit(Editing { path, .. }) => {
                self.dock.apply(DockChange::Tab(DockTab::Files));
                self.notes.notify(format!(
                    "{path} is open in the Files tab. Save or discard your changes there to return to the terminal."
                ));
            }
            Effect::Exit(_) if id == FIRST_TERMINAL => {
                self.notes
                    .notify("You closed the terminal, so HSM Dojo opened a new one.");
            }
            _ => {}
        }
        self.with_terminal(id, |terminal| terminal.apply(effect));
    }
}
