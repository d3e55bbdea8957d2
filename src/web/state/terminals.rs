//! Opens and closes terminals and keeps them in sync with the lab's sessions.

use dojo_base::console::PromptKind;
use dojo_lab::{FIRST_TERMINAL, Input, TerminalId};
use dojo_machine::MachineId;
use dojo_view::Screen;

use super::{Model, Terminal, snapshots::Screens};

const WAITING_FOR_PASSWORD: &str =
    "The terminal is waiting for a password. Enter the password first, or press Ctrl-D to cancel.";

impl Model {
    /// Returns a copy of every terminal's screen.
    pub fn screens(&self) -> Screens {
        self.terminals
            .iter()
            .map(|terminal| (terminal.id, terminal.screen.clone()))
            .collect()
    }

    /// Calls `update` on the terminal with this ID, if it's open.
    pub(super) fn with_terminal(&mut self, id: TerminalId, update: impl FnOnce(&mut Terminal)) {
        if let Some(terminal) = self.terminals.iter_mut().find(|terminal| terminal.id == id) {
            update(terminal);
        }
    }

    /// Switches a terminal to the command history of its foreground program.
    pub(super) fn sync_history(&mut self, id: TerminalId) {
        let key = self
            .lab
            .session(id)
            .map(|session| (session.program(), session.is_connected()));
        self.with_terminal(id, |terminal| {
            terminal.select_history(key.unwrap_or_default());
        });
    }

    /// Loads the shells' saved histories so that the arrow keys can recall earlier commands after a
    /// reload.
    pub(super) fn restore_histories(&mut self) {
        for terminal in &mut self.terminals {
            let Some(session) = self.lab.session(terminal.id) else {
                continue;
            };
            for (machine, command) in session.remembered_commands() {
                terminal.select_history(("shell", machine == MachineId::Instance));
                terminal.history_mut().submit(&self.lab.recall(command));
            }
        }
        for id in self.lab.terminals().collect::<Vec<_>>() {
            self.sync_history(id);
        }
    }

    pub(super) fn open_terminal(&mut self) {
        let opened = self.lab_mut().open_shell();
        self.show_terminal(opened);
    }

    /// Makes `id` the active terminal, first creating its UI state if the lab has just opened it.
    pub(super) fn show_terminal(&mut self, id: TerminalId) {
        if self.active_terminal != id {
            self.active_terminal = id;
            self.sync_terminals(self.screens());
            self.change_count += 1;
        }
    }

    pub(super) fn close_terminal(&mut self, id: TerminalId) {
        self.lab_mut().close_shell(id);
        self.sync_terminals(self.screens());
        self.change_count += 1;
        // Ending the terminal's HSM sessions can complete a step, so check the goals again.
        let no_wait = Input::WaitUntil(self.lab.world().clock);
        self.apply(self.last_input_micros, self.active_terminal, no_wait);
    }

    /// Starts inserting `lines` in a terminal's input field. At a password prompt, this shows a
    /// notice instead.
    pub(super) fn insert(&mut self, id: TerminalId, lines: Vec<String>) {
        let prompt = self
            .terminals
            .iter()
            .find(|terminal| terminal.id == id)
            .and_then(|terminal| terminal.screen.prompt());
        if prompt.is_some_and(|prompt| prompt.kind == PromptKind::Hidden) {
            return self.notes.notify(WAITING_FOR_PASSWORD);
        }
        self.with_terminal(id, |terminal| terminal.insert(lines));
        self.change_count += 1;
        self.reveal_requests += 1;
    }

    /// Adds and removes UI terminals to match those in the lab. Each terminal takes its screen from
    /// `screens`, or keeps its current screen if it isn't listed there.
    pub(super) fn sync_terminals(&mut self, mut screens: Screens) {
        let mut previous = std::mem::take(&mut self.terminals);
        for id in self.lab.terminals().collect::<Vec<_>>() {
            let mut terminal = match previous.iter().position(|terminal| terminal.id == id) {
                Some(index) => previous.swap_remove(index),
                None => Terminal::new(id),
            };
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
            .any(|terminal| terminal.id == self.active_terminal)
        {
            self.active_terminal = FIRST_TERMINAL;
        }
    }
}

fn take_screen(screens: &mut Screens, id: TerminalId) -> Option<Screen> {
    screens
        .iter_mut()
        .find(|(screen_id, _)| *screen_id == id)
        .map(|(_, screen)| std::mem::take(screen))
}
