//! Handles the lab's requests to edit a file, and keeps text that couldn't be saved for a retry.

use dojo_base::{
    console::{EditRequest, Effect, Prompt},
    program::FileFailure,
};
use dojo_lab::Input;

use super::Shell;
use crate::{
    failure::Failure,
    interactive::file_editor,
    terminal::{keyboard::KeyboardInput, screen},
};

impl Shell<'_> {
    /// Opens a simulated file in the user's real editor and passes the result to the lab. If the
    /// previous edit couldn't be saved, offers to reopen the editor with the unsaved text.
    pub(super) fn edit_file(&mut self, editing: EditRequest) -> Result<Vec<Effect>, Failure> {
        let unsaved = self.unsaved_text.take();
        let edited = if !self.keyboard.is_terminal() || !self.screen.is_terminal() {
            screen::print_notice(
                "Can't open an editor without a terminal. The file wasn't changed.",
            );
            None
        } else if unsaved.is_some() && !self.confirm_reopen_editor()? {
            None
        } else {
            let editing = EditRequest {
                text: unsaved.or(editing.draft).unwrap_or(editing.text),
                draft: None,
                ..editing
            };
            self.keyboard.hand_over(|| file_editor::edit(&editing))
        };

        self.unsaved_text.clone_from(&edited);
        let contents = edited.map(String::into_bytes).ok_or(FileFailure);
        let effects = self.apply(Input::File(contents))?;
        // The lab requests another edit if it couldn't save the file.
        if !matches!(effects.last(), Some(Effect::Edit(_))) {
            self.unsaved_text = None;
        }
        Ok(effects)
    }

    fn confirm_reopen_editor(&mut self) -> Result<bool, Failure> {
        let prompt = Prompt::answer("Reopen the editor with your unsaved changes (y/n)? ");
        let answer = self.keyboard.read_line(&mut self.screen, &prompt)?;
        Ok(matches!(answer, KeyboardInput::Line(line) if line.trim().starts_with('y')))
    }
}
