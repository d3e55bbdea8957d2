//! Opening and closing terminals, and keeping them in step with the lab.

use super::{Model, Terminal, snapshots::Screens};
use crate::{
    host::MachineId,
    lab::{FIRST_TERMINAL, PromptKind, TerminalId},
    view::Screen,
};

/// Shown where a text cannot be put into the terminal.
const HIDDEN_PROMPT: &str =
    "The terminal is waiting for a password. Enter the password first, or press Ctrl-D to cancel.";

impl Model {
    /// Returns the screens of all terminals.
    pub fn screens(&self) -> Screens {
        self.terminals
            .iter()
            .map(|terminal| (terminal.id, terminal.screen.clone()))
            .collect()
    }

    pub(super) fn with_terminal(&mut self, id: TerminalId, act: impl FnOnce(&mut Terminal)) {
        if let Some(terminal) = self.terminals.iter_mut().find(|terminal| terminal.id == id) {
            act(terminal);
        }
    }

    /// Notes which program reads the lines of a terminal.
    pub(super) fn note_owner(&mut self, id: TerminalId) {
        let owner = self
            .lab
            .session(id)
            .map(|session| (session.program(), session.is_connected()));
        self.with_terminal(id, |terminal| terminal.set_owner(owner.unwrap_or_default()));
    }

    /// Lets the arrow keys recall the lines that the shells have saved.
    pub(super) fn restore_histories(&mut self) {
        for terminal in &mut self.terminals {
            for (machine, line) in self
                .lab
                .session(terminal.id)
                .into_iter()
                .flat_map(|session| session.history())
            {
                terminal.set_owner(("shell", machine == MachineId::Instance));
                terminal.history_mut().submit(line);
            }
        }
        for id in self.lab.terminals().collect::<Vec<_>>() {
            self.note_owner(id);
        }
    }

    pub(super) fn open_terminal(&mut self) {
        let opened = self.lab_mut().open_shell();
        self.show_terminal(opened);
    }

    /// Shows a terminal of the lab, which may be new.
    pub(super) fn show_terminal(&mut self, id: TerminalId) {
        if self.shown != id {
            self.shown = id;
            self.sync_terminals(self.screens());
            self.inputs += 1;
        }
    }

    pub(super) fn close_terminal(&mut self, id: TerminalId) {
        self.lab_mut().close_shell(id);
        self.sync_terminals(self.screens());
        self.inputs += 1;
    }

    /// Puts a text into a terminal's input, unless a password is asked for there.
    pub(super) fn fill(&mut self, id: TerminalId, text: String) {
        let prompt = |terminal: &Terminal| terminal.screen.prompt().map(|prompt| prompt.kind);
        let kind = self
            .terminals
            .iter()
            .find(|terminal| terminal.id == id)
            .and_then(prompt);
        if kind == Some(PromptKind::Hidden) {
            return self.notes.notify(HIDDEN_PROMPT);
        }
        self.with_terminal(id, |terminal| terminal.put(text));
        self.terminal_requests += 1;
    }

    /// Makes one terminal for each terminal of the lab. Each gets its screen of `screens`, or keeps its own.
    pub(super) fn sync_terminals(&mut self, mut screens: Screens) {
        let mut left = std::mem::take(&mut self.terminals);
        for id in self.lab.terminals().collect::<Vec<_>>() {
            let known = left
                .iter()
                .position(|terminal| terminal.id == id)
                .map(|index| left.swap_remove(index));
            let mut terminal = known.unwrap_or_else(|| Terminal::new(id));
            if let Some(screen) = take_screen(&mut screens, id) {
                terminal.screen = screen;
            }
            self.terminals.push(terminal);
            for effect in self.lab.resume(id) {
                self.show_effect(id, &effect);
            }
        }
        if !self
            .terminals
            .iter()
            .any(|terminal| terminal.id == self.shown)
        {
            self.shown = FIRST_TERMINAL;
        }
    }
}

fn take_screen(screens: &mut Screens, id: TerminalId) -> Option<Screen> {
    screens
        .iter_mut()
        .find(|(of, _)| *of == id)
        .map(|(_, screen)| std::mem::take(screen))
}
