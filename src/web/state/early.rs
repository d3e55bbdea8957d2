//! What happens on a lab page before the part of the program that carries it out has come. It is kept, and carried out
//! in its order as soon as that part is there.

use dojo_base::clock::LabTime;

use super::{Action, Model, Terminal, TimedAction};
use crate::{
    lab::{Input, TerminalId},
    web::{
        deferred,
        deferred::{Part, ShellPart},
    },
};

impl Model {
    /// Returns what it takes to work in this lab, once the shell of its machines has come.
    fn work(&self) -> Option<&'static ShellPart> {
        deferred::shell().filter(|_| deferred::has(Part::Shell(self.lab.start().flavour)))
    }

    /// Carries out an action in the lab, or keeps it until that is possible.
    pub(super) fn carry_out_or_keep(&mut self, timed: TimedAction) {
        match self.work() {
            Some(work) => (work.carry_out)(self, timed),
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

    /// Returns true while an action, a program or the saving of work waits for a part that has not come.
    pub fn waits_for_part(&self) -> bool {
        let waits = |terminal: &Terminal| terminal.awaits_code() || terminal.job().is_some();
        let is_unsaved = self.inputs() > 0 && !deferred::has(Part::Tools);
        !deferred::has(Part::Rest) && (is_unsaved || !self.early.is_empty() || self.terminals.iter().any(waits))
    }

    /// Returns when the program of a terminal wants to be woken. One that has waited for its code wants it when that
    /// is there.
    pub(super) fn due_of(&self, terminal: &Terminal) -> Option<LabTime> {
        match terminal.awaits_code() {
            true => self.lab.session(terminal.id)?.due(self.lab.world()),
            false => terminal.due(),
        }
    }

    /// Returns true when the shell has come, and what was kept for it can be carried out.
    pub(super) fn can_catch_up(&self) -> bool {
        !self.early.is_empty() && self.work().is_some()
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
        self.work().map(|work| (work.complete)(&self.lab, id, line))
    }
}
