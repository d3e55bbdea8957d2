//! Programs that read files, or standard input where none is named, and write something else: `head`, `grep`, `sort`.

use std::collections::VecDeque;

use dojo_base::{
    bytes::Bytes,
    program::{Event, Outcome},
};
use serde::{Deserialize, Serialize};

use super::wording;
use crate::{
    files::FileError,
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run},
        streams::Source,
    },
};

/// What a filter wants after a piece of its input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wants {
    /// The rest of this input.
    More,
    /// The next input.
    Next,
    /// Nothing.
    Nothing,
}

/// Bytes of input that a program can keep.
const KEPT_MAX: usize = 16 << 20;

/// Input that a program needs as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BufferedInput {
    /// The bytes.
    pub bytes: Bytes,
    /// There was too much of it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_failed: bool,
}

impl BufferedInput {
    /// Keeps more bytes; says that this is too much, and wants nothing more, where it is.
    pub fn add(&mut self, bytes: &[u8], program: &str, context: &mut ProgramContext) -> Wants {
        if self.bytes.0.len() + bytes.len() > KEPT_MAX {
            context.error_line(&format!("{program}: memory exhausted"));
            *self = Self {
                has_failed: true,
                ..Self::default()
            };
            return Wants::Nothing;
        }
        self.bytes.0.extend_from_slice(bytes);
        Wants::More
    }

    /// The same for a program that needs only `length` bytes behind the first `skipped` ones, if it has such a limit.
    pub fn add_up_to(
        &mut self,
        (skipped, length): (usize, Option<usize>),
        bytes: &[u8],
        program: &str,
        context: &mut ProgramContext,
    ) -> Wants {
        match self.add(bytes, program, context) {
            Wants::More
                if length
                    .is_some_and(|length| self.bytes.0.len() >= skipped.saturating_add(length)) =>
            {
                Wants::Next
            }
            wants => wants,
        }
    }
}

/// A program that goes through its input piece by piece. It is in the registry as [`FilterProgram`] of it.
pub trait Filter {
    /// Its name, for messages.
    const NAME: &'static str;

    /// It takes whole lines. Otherwise it takes any piece, as soon as that is there.
    const BY_LINES: bool = true;

    /// A folder counts as an input in which nothing is: its beginning and its end are told, too.
    const OPENS_FOLDERS: bool = false;

    /// Reads the arguments, and returns the files to read in their order: `-` is standard input, and so is an empty
    /// list.
    ///
    /// # Errors
    /// The exit status, after the program has said what is wrong.
    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32>;

    /// Returns true if the program decodes its input as UTF-8, so that other bytes don't survive in its output.
    fn decodes_input(&self) -> bool {
        false
    }

    /// Learns that the next input begins: a file, or standard input (`None`).
    fn begin(&mut self, _file: Option<&str>, _context: &mut ProgramContext) {}

    /// Returns true for an operand that is no file, but is meant for the program at this point of its input.
    fn takes_operand(&mut self, _operand: &str) -> bool {
        false
    }

    /// Takes the next bytes of an input: whole lines if it wants these, but for the end of an input without a line
    /// break.
    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants;

    /// Learns that an input has ended.
    fn end(&mut self, _context: &mut ProgramContext) {}

    /// Learns that there is no more input. Returns the exit status, if nothing has failed before.
    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        0
    }

    /// Returns what it says of a file that it cannot read, after its name, and the exit status. An empty text is not
    /// said.
    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        (format!("{file}: {}", wording::linux(error)), 1)
    }
}

/// A filter with the input that is left.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FilterProgram<F> {
    pub filter: F,
    /// The files that come after the present input.
    files: VecDeque<String>,
    /// The beginning of a line of standard input, whose end has not come yet.
    rest: BufferedInput,
    /// Exit status of a file that could not be read.
    failure: i32,
    /// Input that isn't UTF-8 has already been reported.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_reported_encoding: bool,
}

impl<F: Filter> Interactive for FilterProgram<F> {}

impl<F: Filter> Run for FilterProgram<F> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.filter.start(&arguments, context) {
                Ok(files) if files.is_empty() => self.files.push_back("-".to_owned()),
                Ok(files) => self.files = files.into(),
                Err(status) => return Outcome::Ended(status),
            },
            Event::Bytes(bytes) => {
                if self.rest.add(&bytes, F::NAME, context) == Wants::Nothing {
                    return Outcome::Ended(1);
                }
                let rest = &mut self.rest.bytes.0;
                let end = rest
                    .iter()
                    .rposition(|byte| *byte == b'\n')
                    .map_or(0, |end| end + 1);
                let after = rest.split_off(if F::BY_LINES { end } else { rest.len() });
                let whole = std::mem::replace(rest, after);
                if whole.is_empty() {
                    return Outcome::Running;
                }
                match self.take(&whole, context) {
                    Wants::More => return Outcome::Running,
                    Wants::Next => self.filter.end(context),
                    Wants::Nothing => return self.finish(context),
                }
                self.rest = BufferedInput::default();
            }
            Event::EndOfInput => {
                let rest = std::mem::take(&mut self.rest).bytes.0;
                if !rest.is_empty() && self.take(&rest, context) == Wants::Nothing {
                    return self.finish(context);
                }
                self.filter.end(context);
            }
            Event::Interrupt => return Outcome::Ended(INTERRUPTED),
            Event::Line(_)
            | Event::Time
            | Event::ProgramsEnded(_)
            | Event::File(_)
            | Event::Job(_) => {
                return Outcome::Running;
            }
        }
        self.read_files(context)
    }
}

impl<F: Filter> FilterProgram<F> {
    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if self.filter.decodes_input() && !self.has_reported_encoding {
            self.has_reported_encoding = context.report_invalid_utf_8(F::NAME, bytes);
        }
        self.filter.take(bytes, context)
    }

    /// Goes through the files up to standard input, or to the end.
    fn read_files(&mut self, context: &mut ProgramContext) -> Outcome {
        while let Some(file) = self.files.pop_front() {
            if file == "-" {
                self.filter.begin(None, context);
                return Outcome::Running;
            }
            if self.filter.takes_operand(&file) {
                continue;
            }
            if context.is_random(&file) {
                context.streams.input = Source::Pipe(context.pipes.open_random());
                self.filter.begin(Some(&file), context);
                return Outcome::Running;
            }
            let bytes = match context.read(&file).map(<[u8]>::to_vec) {
                Ok(bytes) => bytes,
                Err(error) => {
                    let is_open = F::OPENS_FOLDERS && error == FileError::IsAFolder;
                    if is_open {
                        self.filter.begin(Some(&file), context);
                    }
                    let (complaint, status) = self.filter.complaint(&file, error);
                    if !complaint.is_empty() {
                        context.error_line(&format!("{}: {complaint}", F::NAME));
                    }
                    self.failure = status;
                    if is_open {
                        self.filter.end(context);
                    }
                    continue;
                }
            };
            self.filter.begin(Some(&file), context);
            if !bytes.is_empty() && self.take(&bytes, context) == Wants::Nothing {
                return self.finish(context);
            }
            self.filter.end(context);
        }
        self.finish(context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> Outcome {
        let status = self.filter.finish(context);
        Outcome::Ended(if self.failure == 0 {
            status
        } else {
            self.failure
        })
    }
}
