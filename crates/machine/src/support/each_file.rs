//! Programs that do something to each file that they are given, and may ask before they do it: `rm`, `mv`, `chmod`.

use std::collections::VecDeque;

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::kernel::{
    context::ProgramContext,
    run::{INTERRUPTED, Interactive, Run, View},
    streams::Source,
};

/// What a program does to each file. It is in the registry as [`EachFile`] of it.
pub trait FileWork {
    /// Its name, for messages.
    const NAME: &'static str;

    /// The reason that events name where it cannot do its work.
    const REFUSAL: &'static str = "not-done";

    /// Reads the arguments, and returns the files in their order.
    ///
    /// # Errors
    /// The exit status, after the program has said what is wrong.
    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32>;

    /// Returns what it asks before it works on a file. `is_at_terminal` is true where somebody can answer.
    fn question(
        &self,
        _file: &str,
        _is_at_terminal: bool,
        _context: &ProgramContext,
    ) -> Option<String> {
        None
    }

    /// Takes the answer to the question, and returns true if it may work on the file.
    fn may_work(&mut self, answer: &str) -> bool {
        answer.trim_start().starts_with(['y', 'Y'])
    }

    /// Works on a file.
    ///
    /// # Errors
    /// What the program says then, after its name; nothing where it has said it before.
    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String>;

    /// Learns that there are no more files.
    fn finish(&mut self, _context: &mut ProgramContext) {}
}

/// Such a program with the files that are left.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct EachFile<W> {
    work: W,
    files: VecDeque<String>,
    /// What it asks about the first of them.
    question: String,
    status: i32,
}

impl<W> Interactive for EachFile<W> {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer(&*self.question))
    }
}

impl<W: FileWork> Run for EachFile<W> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.work.start(&arguments, context) {
                Ok(files) => self.files = files.into(),
                Err(status) => return Outcome::Ended(status),
            },
            Event::Line(answer) => {
                let may = self.work.may_work(&answer);
                self.answered(may, context);
            }
            Event::EndOfInput => self.answered(false, context),
            _ => return Outcome::Ended(INTERRUPTED),
        }
        while let Some(file) = self.files.front() {
            let is_at_terminal = context.streams.input == Source::Terminal;
            if let Some(question) = self.work.question(file, is_at_terminal, context) {
                self.question = question;
                return Outcome::Running;
            }
            self.answered(true, context);
        }
        self.work.finish(context);
        Outcome::Ended(self.status)
    }
}

impl<W: FileWork> EachFile<W> {
    /// Works on the next file, if it may.
    fn answered(&mut self, may: bool, context: &mut ProgramContext) {
        let Some(file) = self.files.pop_front().filter(|_| may) else {
            return;
        };
        if let Err(complaint) = self.work.work(&file, context) {
            if !complaint.is_empty() {
                context.error_line(&format!("{}: {complaint}", W::NAME));
                context.refuse(W::NAME, W::REFUSAL);
            }
            self.status = 1;
        }
    }
}

/// Says that an operand is missing. Returns the exit status.
pub fn missing_operand(program: &str, what: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!(
        "{program}: missing {what}\nTry '{program} --help' for more information."
    ));
    1
}

/// Returns files as they are written, each folder with everything in it behind it.
pub fn with_contents(files: Vec<String>, context: &ProgramContext) -> Vec<String> {
    let mut all = Vec::new();
    for file in files {
        let (path, above) = (
            context.resolve(&file),
            file.trim_end_matches('/').to_owned(),
        );
        let inside = context.files().below(&path);
        all.push(file);
        all.extend(
            inside
                .iter()
                .map(|inner| format!("{above}/{}", inner.parts()[path.parts().len()..].join("/"))),
        );
    }
    all
}
