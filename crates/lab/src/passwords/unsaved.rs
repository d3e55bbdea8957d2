//! Cancels a command that was saved without its state, because that had a password in it.
//!
//! Such a terminal asks to be woken as soon as it's reopened or restored by undo. The recording then
//! gets a [`RecordedInput::Forget`] and a Ctrl-C, so a replay loses the same state at the same point.

use dojo_base::{
    clock::LabTime,
    console::{Console, Effect},
};

use super::Prepared;
use crate::{Input, Lab, RecordedInput, TerminalId};

impl Lab {
    pub(crate) fn has_unsaved_program(&self, terminal: TerminalId) -> bool {
        (self.session(terminal)).is_some_and(|it| it.unsaved_programs().next().is_some())
    }

    /// Presses Ctrl-C for the unsaved programs in `terminal`. Returns `None` if it has none.
    pub(crate) fn cancel_unsaved(
        &mut self,
        at: LabTime,
        terminal: TerminalId,
    ) -> Option<Vec<Effect>> {
        let session = self.session(terminal)?;
        let (_, name) = session.unsaved_programs().next()?;
        let ids = session.unsaved_programs().map(|(id, _)| id).collect();
        self.record(terminal, RecordedInput::Forget(ids));

        let mut console = Console::default();
        console.notice(format!(
            "HSM Dojo canceled {name} with Ctrl-C. It was still running when this lab was saved, \
             and it couldn't be saved without one of your passwords. Run the command again."
        ));
        let interrupt = Prepared::without_line(Input::Interrupt);
        let effects = self.handle(at, terminal, interrupt, console);

        // An HSM tool that ends this way hasn't closed its sessions.
        if let Some(session) = self.session(terminal).filter(|it| it.is_at_shell()) {
            let ended = session.client();
            self.drop_lost_clients(|client| client != ended);
        }
        Some(effects)
    }
}
