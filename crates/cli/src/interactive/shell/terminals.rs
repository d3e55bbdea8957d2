//! Switches between the lab's two simulated terminals.

use dojo_base::console::Effect;
use dojo_lab::{FIRST_TERMINAL, TerminalId};

use super::{Shell, storage::Storage};
use crate::{failure::Failure, terminal::screen};

impl Shell<'_> {
    /// Switches between the lab's two terminals, opening the second one if necessary.
    pub(super) fn switch_terminal(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Storage::World(_) = &self.storage {
            let message = "To open a second shell in this environment, run hsm-dojo with the same \
                state file in another terminal window.";
            return Ok(self.print_and_resume(vec![message.to_owned()]));
        }

        // Use a separate statement so that this borrow ends before the `borrow_mut` below.
        let existing = self.lab().terminals().find(|id| *id != self.terminal);
        let other = existing.unwrap_or_else(|| self.lab.borrow_mut().open_shell());
        self.set_terminal(other);

        let name = if other == FIRST_TERMINAL {
            "first"
        } else {
            "second"
        };
        screen::print_notice(&format!("Switched to the {name} terminal."));
        self.update_lab(|lab| lab.resume(other))
    }

    fn set_terminal(&mut self, terminal: TerminalId) {
        self.terminal = terminal;
        if let Some(editor) = &mut self.editor {
            editor.set_terminal(terminal);
        }
    }

    /// Switches back to the first terminal if the second one has exited or was closed by an undo.
    /// In that case, any `Effect::Exit` in `effects` is replaced with the first terminal's prompt.
    pub(super) fn leave_closed_terminal(
        &mut self,
        mut effects: Vec<Effect>,
    ) -> Result<Vec<Effect>, Failure> {
        let terminal = self.terminal;
        let is_closed = effects
            .iter()
            .any(|effect| matches!(effect, Effect::Exit(_)))
            || self.lab().session(terminal).is_none();
        if terminal == FIRST_TERMINAL || !is_closed {
            return Ok(effects);
        }

        effects.retain(|effect| !matches!(effect, Effect::Exit(_) | Effect::Prompt(_)));
        self.set_terminal(FIRST_TERMINAL);
        effects.extend(self.update_lab(|lab| {
            lab.close_shell(terminal);
            lab.resume(FIRST_TERMINAL)
        })?);
        Ok(effects)
    }
}
