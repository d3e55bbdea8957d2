//! The event loop for programs such as `rm`, `mv`, and `chmod`, which act on each file operand in
//! turn and may prompt for confirmation.

use std::collections::VecDeque;

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use crate::kernel::{
    context::ProgramContext,
    run::{INTERRUPTED, Interactive, Run, View},
    streams::Source,
};

/// An operation that a program applies to each of its files. Register it as [`EachFile<Self>`].
pub(crate) trait FileOperation {
    /// The program name that prefixes error messages.
    const NAME: &'static str;

    /// The reason code to report when the operation fails on a file. Lessons use it to detect the
    /// failure.
    const REJECTION_REASON: Reason = Reason::NotDone;

    /// Parses the arguments and returns the files to process, in order.
    ///
    /// # Errors
    /// Prints a message and returns the exit status if the arguments are invalid.
    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32>;

    /// Returns the confirmation prompt for `file`, or `None` to process it without prompting.
    /// `is_at_terminal` is `true` if standard input is the terminal.
    fn confirmation_prompt(
        &self,
        _file: &str,
        _is_at_terminal: bool,
        _context: &ProgramContext,
    ) -> Option<String> {
        None
    }

    /// Returns `true` if the user's answer to the confirmation prompt means yes.
    fn is_confirmed(&mut self, answer: &str) -> bool {
        answer.trim_start().starts_with(['y', 'Y'])
    }

    /// Applies the operation to one file.
    ///
    /// # Errors
    /// Returns the message to print after the program name, or an empty string if the failure has
    /// already been reported.
    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String>;

    /// Called after the last file, unless the program was interrupted.
    fn finish(&mut self, _context: &mut ProgramContext) {}
}

/// A program that applies a [`FileOperation`] to each of its files in turn.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct EachFile<W> {
    #[serde(rename = "work")]
    operation: W,
    /// The files that haven't been processed yet.
    files: VecDeque<String>,
    /// The confirmation prompt for the next file in `files`.
    question: String,
    status: i32,
}

impl<W> Interactive for EachFile<W> {
    fn prompts_on_stderr(&self) -> bool {
        true
    }

    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer(&*self.question))
    }
}

impl<W: FileOperation> Run for EachFile<W> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.operation.start(&arguments, context) {
                Ok(files) => self.files = files.into(),
                Err(status) => return Outcome::Exited(status),
            },
            Event::Line(answer) => {
                let confirmed = self.operation.is_confirmed(&answer);
                self.process_next(confirmed, context);
            }
            Event::EndOfInput => self.process_next(false, context),
            _ => return Outcome::Exited(INTERRUPTED),
        }

        while let Some(file) = self.files.front() {
            let is_at_terminal = context.streams.input == Source::Terminal;
            if let Some(question) =
                self.operation
                    .confirmation_prompt(file, is_at_terminal, context)
            {
                self.question = question;
                return Outcome::Running;
            }
            self.process_next(true, context);
        }

        self.operation.finish(context);
        Outcome::Exited(self.status)
    }
}

impl<W: FileOperation> EachFile<W> {
    /// Dequeues the next file. Applies the operation to that file only if `confirmed` is `true`.
    fn process_next(&mut self, confirmed: bool, context: &mut ProgramContext) {
        let Some(file) = self.files.pop_front() else {
            return;
        };
        if !confirmed {
            return;
        }

        if let Err(message) = self.operation.apply(&file, context) {
            if !message.is_empty() {
                context.print_error_line(&format!("{}: {message}", W::NAME));
                context.reject(W::NAME, W::REJECTION_REASON);
            }
            context.report_missing_system_path(&file);
            self.status = 1;
        }
    }
}

/// Prints GNU's "missing operand" error and returns the exit status. `operand` describes what's
/// missing, such as `file operand`.
pub(crate) fn report_missing_operand(
    program: &str,
    operand: &str,
    context: &mut ProgramContext,
) -> i32 {
    context.print_error_line(&format!(
        "{program}: missing {operand}\nTry '{program} --help' for more information."
    ));
    1
}

/// Expands operands for a recursive operation, so that each directory is followed by everything
/// under it. The added paths start with the operand as it was typed.
pub(crate) fn with_descendants(files: Vec<String>, context: &ProgramContext) -> Vec<String> {
    let mut expanded = Vec::new();
    for file in files {
        let path = context.resolve(&file);
        let prefix = file.trim_end_matches('/').to_owned();
        let is_valid = context.check_path(&file).is_ok();
        expanded.push(file);
        if !is_valid {
            continue;
        }

        for descendant in context.files().descendants(&path) {
            let relative = descendant.components()[path.components().len()..].join("/");
            expanded.push(format!("{prefix}/{relative}"));
        }
    }
    expanded
}
