//! Programs that read files, or standard input where none is named, and write something else: `head`, `grep`, `sort`.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{
    run::{INTERRUPTED, Interactive, Run},
    surroundings::Surroundings,
    wording,
};
use crate::{
    bytes::Bytes,
    files::FileError,
    program::{Event, Outcome},
};

/// What a filter wants after a piece of its input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wants {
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
pub(super) struct Kept {
    /// The bytes.
    pub bytes: Bytes,
    /// There was too much of it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_failed: bool,
}

impl Kept {
    /// Keeps more bytes; says that this is too much, and wants nothing more, where it is.
    pub fn add(&mut self, bytes: &[u8], program: &str, surroundings: &mut Surroundings) -> Wants {
        if self.bytes.0.len() + bytes.len() > KEPT_MAX {
            surroundings.error_line(&format!("{program}: memory exhausted"));
            *self = Self { has_failed: true, ..Self::default() };
            return Wants::Nothing;
        }
        self.bytes.0.extend_from_slice(bytes);
        Wants::More
    }
}

/// A program that goes through its input piece by piece. It is in the registry as [`Reads`] of it.
pub(super) trait Filter {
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
    fn start(&mut self, arguments: &[String], surroundings: &mut Surroundings) -> Result<Vec<String>, i32>;

    /// Learns that the next input begins: a file, or standard input (`None`).
    fn begin(&mut self, _file: Option<&str>, _surroundings: &mut Surroundings) {}

    /// Returns true for an operand that is no file, but is meant for the program at this point of its input.
    fn takes_operand(&mut self, _operand: &str) -> bool {
        false
    }

    /// Takes the next bytes of an input: whole lines if it wants these, but for the end of an input without a line
    /// break.
    fn take(&mut self, bytes: &[u8], surroundings: &mut Surroundings) -> Wants;

    /// Learns that an input has ended.
    fn end(&mut self, _surroundings: &mut Surroundings) {}

    /// Learns that there is no more input. Returns the exit status, if nothing has failed before.
    fn finish(&mut self, _surroundings: &mut Surroundings) -> i32 {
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
pub(super) struct Reads<F> {
    pub filter: F,
    /// The files that come after the present input.
    files: VecDeque<String>,
    /// The beginning of a line of standard input, whose end has not come yet.
    rest: Kept,
    /// Exit status of a file that could not be read.
    failure: i32,
}

impl<F: Filter> Interactive for Reads<F> {}

impl<F: Filter> Run for Reads<F> {
    fn handle(&mut self, event: Event, surroundings: &mut Surroundings) -> Outcome {
        match event {
            Event::Started(arguments) => match self.filter.start(&arguments, surroundings) {
                Ok(files) if files.is_empty() => self.files.push_back("-".to_owned()),
                Ok(files) => self.files = files.into(),
                Err(status) => return Outcome::Ended(status),
            },
            Event::Bytes(bytes) => {
                if self.rest.add(&bytes, F::NAME, surroundings) == Wants::Nothing {
                    return Outcome::Ended(1);
                }
                let rest = &mut self.rest.bytes.0;
                let end = rest.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
                let after = rest.split_off(if F::BY_LINES { end } else { rest.len() });
                let whole = std::mem::replace(rest, after);
                if whole.is_empty() {
                    return Outcome::Running;
                }
                match self.filter.take(&whole, surroundings) {
                    Wants::More => return Outcome::Running,
                    Wants::Next => self.filter.end(surroundings),
                    Wants::Nothing => return self.finish(surroundings),
                }
                self.rest = Kept::default();
            }
            Event::EndOfInput => {
                let rest = std::mem::take(&mut self.rest).bytes.0;
                if !rest.is_empty() && self.filter.take(&rest, surroundings) == Wants::Nothing {
                    return self.finish(surroundings);
                }
                self.filter.end(surroundings);
            }
            Event::Interrupt => return Outcome::Ended(INTERRUPTED),
            Event::Line(_) | Event::Time | Event::ProgramsEnded(_) | Event::File(_) | Event::Job(_) => {
                return Outcome::Running;
            }
        }
        self.read_files(surroundings)
    }
}

impl<F: Filter> Reads<F> {
    /// Goes through the files up to standard input, or to the end.
    fn read_files(&mut self, surroundings: &mut Surroundings) -> Outcome {
        while let Some(file) = self.files.pop_front() {
            if file == "-" {
                self.filter.begin(None, surroundings);
                return Outcome::Running;
            }
            if self.filter.takes_operand(&file) {
                continue;
            }
            let bytes = match surroundings.read(&file).map(<[u8]>::to_vec) {
                Ok(bytes) => bytes,
                Err(error) => {
                    let is_open = F::OPENS_FOLDERS && error == FileError::IsAFolder;
                    if is_open {
                        self.filter.begin(Some(&file), surroundings);
                    }
                    let (complaint, status) = self.filter.complaint(&file, error);
                    if !complaint.is_empty() {
                        surroundings.error_line(&format!("{}: {complaint}", F::NAME));
                    }
                    self.failure = status;
                    if is_open {
                        self.filter.end(surroundings);
                    }
                    continue;
                }
            };
            self.filter.begin(Some(&file), surroundings);
            if !bytes.is_empty() && self.filter.take(&bytes, surroundings) == Wants::Nothing {
                return self.finish(surroundings);
            }
            self.filter.end(surroundings);
        }
        self.finish(surroundings)
    }

    fn finish(&mut self, surroundings: &mut Surroundings) -> Outcome {
        let status = self.filter.finish(surroundings);
        Outcome::Ended(if self.failure == 0 { status } else { self.failure })
    }
}
