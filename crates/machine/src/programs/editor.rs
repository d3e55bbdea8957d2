//! The text editors `vi`, `vim`, `nano`, and `notepad` (`docs/reference/host.md` §5).
//!
//! They all open the front end's own editor. If the file can't be saved, the learner sees the error
//! that the real program would show.

use dojo_base::{
    SIMULATOR,
    program::{Event, Outcome, Waiting},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use crate::{
    files::{FileError, QUOTA},
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::wording,
};

const VIM: char = 'v';
const NANO: char = 'n';
const NOTEPAD: char = 'w';

pub(crate) type Vim = Editor<VIM>;
pub(crate) type Nano = Editor<NANO>;
pub(crate) type Notepad = Editor<NOTEPAD>;

/// An editing session, which lasts until the learner closes the editor. `KIND`
/// selects the program to imitate.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Editor<const KIND: char> {
    /// The absolute path of the file being edited.
    path: String,
    /// The unsaved text, or `None` if the learner hasn't typed anything yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    draft: Option<String>,
}

impl<const KIND: char> Interactive for Editor<KIND> {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Editor(self.path.clone())
    }

    fn is_always_saved(&self) -> bool {
        true
    }

    fn draft(&self) -> Option<&str> {
        self.draft.as_deref()
    }
}

impl<const KIND: char> Run for Editor<KIND> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => self.open(&arguments, context),
            // The front end sent the unsaved text. Ignore it if it exceeds the disk quota, because
            // drafts are saved with the session and browser storage is limited.
            Event::Bytes(text) if text.len() <= QUOTA => {
                self.draft = String::from_utf8(text).ok();
                Outcome::Running
            }
            Event::File(Ok(text)) => {
                if self.save(text, context) {
                    Outcome::Exited(0)
                } else {
                    Outcome::Running
                }
            }
            // The learner saved without quitting. See `Session::save_in_editor`.
            Event::Line(text) => {
                if self.save(text.into_bytes(), context) {
                    self.draft = None;
                }
                Outcome::Running
            }
            Event::File(Err(_)) => Outcome::Exited(0),
            Event::Interrupt => Outcome::Exited(INTERRUPTED),
            _ => Outcome::Running,
        }
    }
}

impl<const KIND: char> Editor<KIND> {
    const NAME: &'static str = match KIND {
        VIM => "vim",
        NANO => "nano",
        _ => "notepad",
    };

    fn open(&mut self, arguments: &[String], context: &mut ProgramContext) -> Outcome {
        let Some(file) = arguments
            .iter()
            .rfind(|argument| !argument.starts_with(['-', '+']))
        else {
            context.console.not_simulated(format!(
                "The {SIMULATOR} editor needs a file name. Run the command again with the name of \
                 the file to edit."
            ));
            return Outcome::Exited(1);
        };
        let path = context.resolve(file);
        self.path = context.files().style().display(&path);

        let problem = match context.read(file) {
            Ok(bytes) if is_text(bytes) => return Outcome::Running,
            Err(FileError::Missing) => return Outcome::Running,
            Ok(_) => "The editor can only open text files.".to_owned(),
            Err(error) => format!("{}.", wording::linux_error(error)),
        };
        context
            .console
            .notice(format!("Couldn't open {}. {problem}", self.path));
        context.reject(Self::NAME, Reason::NoPermission);
        Outcome::Exited(1)
    }

    /// Writes the file, or reports an error and returns `false`.
    fn save(&self, mut text: Vec<u8>, context: &mut ProgramContext) -> bool {
        // The Linux editors add a final newline if it's missing.
        if KIND != NOTEPAD && text.last().is_some_and(|last| *last != b'\n') {
            text.push(b'\n');
        }

        let path = context.resolve(&self.path);
        let user = context.user.clone();
        let now = context.now();
        let Err(error) = context.files_mut().write_as(&path, text, &user, now) else {
            return true;
        };

        let message = match KIND {
            VIM => format!("\"{}\" E212: Can't open file for writing", self.path),
            NANO => format!(
                "[ Error writing {}: {} ]",
                self.path,
                wording::linux_error(error)
            ),
            _ => format!("{}\n{}", self.path, wording::ACCESS_DENIED),
        };
        context.console.notice(format!(
            "{message}\nYour changes weren't saved. The editor is still open."
        ));
        context.reject(Self::NAME, Reason::NoPermission);
        false
    }
}

fn is_text(bytes: &[u8]) -> bool {
    std::str::from_utf8(bytes).is_ok_and(|text| !text.contains('\0'))
}
