//! What happens on a lab page before the part of the program that carries it out has come. It is kept, and carried out
//! in its order as soon as that part is there.

use std::sync::OnceLock;

use super::{Action, Model, TimedAction};
use crate::lab::{Input, Lab, TerminalId};

/// What a page needs to work in its lab.
struct Later {
    /// Carries out an action.
    carry_out: fn(&mut Model, TimedAction),
    /// Returns the completions of a line.
    complete: fn(&Lab, TerminalId, &str) -> Vec<String>,
    /// Gives the terminals the lines that their shells have saved.
    restore_histories: fn(&mut Model),
}

/// It comes later.
static LATER: OnceLock<Later> = OnceLock::new();

/// Provides what comes later.
pub fn provide() {
    _ = LATER.set(Later {
        carry_out: Model::carry_out,
        complete: Lab::complete,
        restore_histories: Model::restore_histories,
    });
}

impl Model {
    /// Takes up the work in a lab that was stored. Such a lab is opened only when everything has come.
    pub(super) fn resume_work(&mut self) {
        if let Some(later) = LATER.get() {
            (later.restore_histories)(self);
        }
    }

    /// Carries out an action in the lab, or keeps it until that is possible.
    pub(super) fn carry_out_or_keep(&mut self, timed: TimedAction) {
        match LATER.get() {
            Some(later) => (later.carry_out)(self, timed),
            None => self.keep(timed),
        }
    }

    fn keep(&mut self, timed: TimedAction) {
        // A terminal driver drops what was typed ahead.
        if matches!(timed.action, Action::Input(Input::Interrupt)) {
            let is_line = |early: &TimedAction| matches!(early.action, Action::Submit(_));
            self.early.retain(|early| early.terminal != timed.terminal || !is_line(early));
        }
        self.early.push(timed);
    }

    /// Returns true while something waits for the part that carries it out.
    pub fn is_early(&self) -> bool {
        !self.early.is_empty()
    }

    /// Returns true when that part has come, and what was kept for it can be carried out.
    pub(super) fn can_catch_up(&self) -> bool {
        self.is_early() && LATER.get().is_some()
    }

    /// Returns how many lines of a terminal wait until its program asks for them.
    pub fn waiting_lines(&self, id: TerminalId) -> usize {
        let lines = |early: &TimedAction| match &early.action {
            Action::Submit(lines) if early.terminal == id => lines.len(),
            _ => 0,
        };
        let terminal = self.terminals.iter().find(|terminal| terminal.id == id);
        terminal.map_or(0, |terminal| terminal.waiting()) + self.early.iter().map(lines).sum::<usize>()
    }

    /// Returns the completions of a line that is being typed; `None` while they have not come.
    pub fn complete(&self, id: TerminalId, line: &str) -> Option<Vec<String>> {
        LATER.get().map(|later| (later.complete)(&self.lab, id, line))
    }
}
