//! `vi`, `vim`, `nano` and `notepad`: the editor of the front end, with what the real program says where a file cannot
//! be saved (`docs/reference/host.md` 5).

use dojo_base::{
    SIMULATOR,
    program::{Event, Outcome, Waiting},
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

/// `vim`, and `vi`, which is the same program.
pub type Vim = Editor<'v'>;
/// `nano`.
pub type Nano = Editor<'n'>;
/// `notepad`.
pub type Notepad = Editor<'w'>;

/// An editor. It waits until the front end has saved the file, or was left.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Editor<const KIND: char> {
    /// The whole path of the file.
    path: String,
    /// The text in the editor, once the learner has typed there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    draft: Option<String>,
}

impl<const KIND: char> Interactive for Editor<KIND> {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Editor(self.path.clone())
    }

    fn draft(&self) -> Option<&str> {
        self.draft.as_deref()
    }
}

impl<const KIND: char> Run for Editor<KIND> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => self.open(&arguments, context),
            // A larger text fits neither into the file nor into the storage of a browser.
            Event::Bytes(text) if text.len() <= QUOTA => {
                self.draft = String::from_utf8(text).ok();
                Outcome::Running
            }
            Event::File(Ok(text)) => self.save(text, context),
            Event::File(Err(_)) => Outcome::Ended(0),
            Event::Interrupt => Outcome::Ended(INTERRUPTED),
            _ => Outcome::Running,
        }
    }
}

impl<const KIND: char> Editor<KIND> {
    fn open(&mut self, arguments: &[String], context: &mut ProgramContext) -> Outcome {
        let Some(file) = arguments.iter().rfind(|word| !word.starts_with(['-', '+'])) else {
            context.console.not_simulated(format!(
                "The {SIMULATOR} editor needs a file name. Run the command again with the name of the file to edit."
            ));
            return Outcome::Ended(1);
        };
        let path = context.resolve(file);
        self.path = context.files().style().display(&path);
        let problem = match context.read(file) {
            Ok(bytes) if std::str::from_utf8(bytes).is_ok_and(|text| !text.contains('\0')) => None,
            Ok(_) => Some("The editor can only open text files.".to_owned()),
            Err(FileError::Missing) => None,
            Err(error) => Some(format!("{}.", wording::linux(error))),
        };
        let Some(problem) = problem else {
            return Outcome::Running;
        };
        context
            .console
            .notice(format!("Couldn't open {}. {problem}", &self.path));
        context.refuse(Self::NAME, "no-permission");
        Outcome::Ended(1)
    }

    fn save(&self, mut text: Vec<u8>, context: &mut ProgramContext) -> Outcome {
        // The editors of Linux end the last line.
        if KIND != 'w' && text.last().is_some_and(|last| *last != b'\n') {
            text.push(b'\n');
        }
        let (path, user, now) = (
            context.resolve(&self.path),
            context.user.clone(),
            context.now(),
        );
        let Err(error) = context.files_mut().write_as(&path, text, &user, now) else {
            return Outcome::Ended(0);
        };
        let (path, why) = (&self.path, wording::linux(error));
        let words = match KIND {
            'v' => format!("\"{path}\" E212: Can't open file for writing"),
            'n' => format!("[ Error writing {path}: {why} ]"),
            _ => format!("{path}\n{}", wording::DENIED),
        };
        context.console.notice(format!(
            "{words}\nYour changes weren't saved. The editor is still open."
        ));
        context.refuse(Self::NAME, "no-permission");
        Outcome::Running
    }

    const NAME: &'static str = match KIND {
        'v' => "vim",
        'n' => "nano",
        _ => "notepad",
    };
}
