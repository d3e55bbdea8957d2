//! Changes that bypass the terminals: direct file edits, and simulated changes to HSMs.

use dojo_base::console::Console;
use dojo_machine::{MachineId, files::FileError};

use super::{Input, Lab};

/// The size limit, in bytes, for a file written with [`Input::PutFile`]. It's small because the
/// whole lab has to fit in browser storage.
pub const FILE_MAX: usize = 64 * 1024;

impl Lab {
    /// Writes or deletes a file for [`Input::PutFile`] and reports the outcome in a notice. The
    /// change can be undone.
    pub(super) fn put_file(
        &mut self,
        machine: MachineId,
        path: &str,
        text: Option<String>,
        console: &mut Console,
    ) {
        let (label, past_tense, verb) = match text {
            Some(_) => ("Edit", "Saved", "save"),
            None => ("Delete", "Deleted", "delete"),
        };
        if text.as_ref().is_some_and(|text| text.len() > FILE_MAX) {
            console.notice(format!(
                "Couldn't save {path}: the file is larger than the {FILE_MAX}-byte limit."
            ));
            return;
        }

        let mut world = self.state.world.clone();
        match world.put_file(machine, path, text) {
            Ok(()) => {
                self.push_undo(format!("{label} {path}"), None);
                self.state.world = world;
                console.notice(format!("{past_tense} {path}. You can undo this."));
            }
            Err(error) => console.notice(format!("Couldn't {verb} {path}: {}.", reason(error))),
        }
    }

    /// Handles [`Input::Fault`] or [`Input::AddHsm`] as an undoable change and reports the outcome
    /// in a notice.
    pub(super) fn change_hsms(&mut self, input: Input, console: &mut Console) {
        let mut world = self.state.world.clone();
        let outcome = match input {
            Input::Fault { address, change } => world.change_hsm(&address, change),
            _ => world.add_hsm(),
        };
        match outcome {
            Ok(description) => {
                console.notice(format!("{description}. You can undo this."));
                self.push_undo(description, None);
                self.set_world(world);
            }
            Err(unchanged) => console.notice(format!("Nothing was changed: {}.", unchanged.reason)),
        }
    }
}

fn reason(error: FileError) -> &'static str {
    match error {
        FileError::Missing => "the file doesn't exist",
        FileError::NotADirectory => "part of the path is a file, not a directory",
        FileError::IsADirectory => "it's a directory",
        FileError::Denied => "the file is a program, or its name isn't allowed on this computer",
        FileError::Full => "the disk is full",
    }
}
