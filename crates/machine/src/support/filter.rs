//! The event loop for programs that read files or standard input, such as `head`, `grep`, and
//! `sort`.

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
        run::{INTERRUPTED, Interactive, READ_SIZE, Run},
        streams::Source,
    },
};

/// Whether a [`Filter`] wants to keep reading, skip to the next input, or stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wants {
    /// Keep reading the current input.
    MoreInput,
    /// Skip the rest of the current input and go to the next one.
    NextInput,
    /// Skip all remaining input and finish the program.
    Nothing,
}

/// The maximum size of a [`BufferedInput`], in bytes.
const BUFFER_MAX: usize = 16 << 20;

/// A size-limited buffer for input that a program can't process incrementally.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct BufferedInput {
    pub bytes: Bytes,
    /// Whether the input couldn't be buffered, for example because it exceeded the size limit.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_failed: bool,
}

impl BufferedInput {
    /// Appends `bytes`. If they don't fit, this prints an error, discards the buffer, and returns
    /// [`Wants::Nothing`].
    pub(crate) fn add(
        &mut self,
        bytes: &[u8],
        program: &str,
        context: &mut ProgramContext,
    ) -> Wants {
        if self.bytes.0.len() + bytes.len() > BUFFER_MAX {
            context.print_error_line(&format!("{program}: memory exhausted"));
            *self = Self {
                has_failed: true,
                ..Self::default()
            };
            return Wants::Nothing;
        }
        self.bytes.0.extend_from_slice(bytes);
        Wants::MoreInput
    }

    /// Appends `bytes` like [`BufferedInput::add`], but returns [`Wants::NextInput`] once the
    /// buffer holds at least `offset + length` bytes. A `length` of `None` means there's no limit.
    pub(crate) fn add_up_to(
        &mut self,
        (offset, length): (usize, Option<usize>),
        bytes: &[u8],
        program: &str,
        context: &mut ProgramContext,
    ) -> Wants {
        let wants = self.add(bytes, program, context);
        let has_enough =
            length.is_some_and(|length| self.bytes.0.len() >= offset.saturating_add(length));
        if wants == Wants::MoreInput && has_enough {
            Wants::NextInput
        } else {
            wants
        }
    }
}

/// A program that processes its input incrementally. Register it as [`FilterProgram<Self>`].
///
/// [`Filter::start`] is called first. Each input then gets a call to [`Filter::start_input`], any
/// number of calls to [`Filter::process`], and a call to [`Filter::end_input`]. [`Filter::finish`]
/// is called last.
pub(crate) trait Filter {
    /// The program name that prefixes error messages.
    const NAME: &'static str;

    /// Whether input is delivered in whole lines. If not, bytes are delivered as they arrive.
    const BY_LINES: bool = true;

    /// Whether to call [`Filter::start_input`] before reporting that an operand is a directory, and
    /// [`Filter::end_input`] afterward. This imitates programs that open a directory successfully
    /// and fail only when they read it.
    const OPENS_DIRECTORIES: bool = false;

    /// Whether the real program fails if an input file is also its standard output.
    const REJECTS_OWN_OUTPUT: bool = false;

    /// Whether the real program writes to pipes and files in blocks.
    const BUFFERS_OUTPUT: bool = true;

    /// Whether the real program flushes its output before it reports an unreadable file.
    const FLUSHES_ON_ERROR: bool = true;

    /// Whether the program writes to files in addition to standard output.
    const WRITES_FILES: bool = false;

    /// Parses the arguments and returns the files to read, in order. Both `-` and an empty list
    /// mean standard input.
    ///
    /// # Errors
    /// Prints a message and returns the exit status if the arguments are invalid.
    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32>;

    /// Returns `true` if the program decodes its input as UTF-8. Such a program can't pass invalid
    /// bytes through unchanged.
    fn decodes_input(&self) -> bool {
        false
    }

    /// See [`Interactive::read_size`].
    fn read_size(&self, _unread: &[u8]) -> usize {
        READ_SIZE
    }

    /// Called at the start of each input. `file` is `None` for standard input.
    fn start_input(&mut self, _file: Option<&str>, _context: &mut ProgramContext) {}

    /// Lets the program handle an operand that isn't a file name, such as awk's `name=value`.
    /// Operands are passed in order. Returns `false` if `operand` should be read as a file.
    fn handle_operand(&mut self, _operand: &str) -> bool {
        false
    }

    /// Processes the next chunk of input. If [`Filter::BY_LINES`] is set, `bytes` consists of
    /// whole lines, although an input's last line may not have a newline.
    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants;

    /// Called for each file that can't be read.
    fn skip_input(&mut self) {}

    /// Called at the end of each input.
    fn end_input(&mut self, _context: &mut ProgramContext) {}

    /// Called after all input has been processed. Returns the exit status. If a file couldn't be
    /// read, the status for that error is used instead.
    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        0
    }

    /// Returns the error message and exit status for a file that can't be read. The message is
    /// printed after the program name. Return an empty message to print nothing.
    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        (format!("{file}: {}", wording::linux_error(error)), 1)
    }
}

/// A program that feeds files and standard input to a [`Filter`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct FilterProgram<F> {
    pub filter: F,
    /// The file operands that are left to read after the current input.
    files: VecDeque<String>,
    /// An incomplete line from standard input, buffered until the rest of it arrives.
    #[serde(rename = "rest")]
    partial_line: BufferedInput,
    /// The exit status from the most recent read failure, or 0 if no file has failed.
    #[serde(rename = "failure")]
    error_status: i32,
    /// Whether the notice about invalid UTF-8 has already been shown.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_reported_encoding: bool,
}

impl<F: Filter> Interactive for FilterProgram<F> {
    fn read_size(&self, unread: &[u8]) -> usize {
        self.filter.read_size(unread)
    }

    fn has_side_effects(&self) -> bool {
        F::WRITES_FILES
    }
}

impl<F: Filter> Run for FilterProgram<F> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                if F::BUFFERS_OUTPUT {
                    context.enable_buffering();
                }
                match self.filter.start(&arguments, context) {
                    Ok(files) if files.is_empty() => self.files.push_back("-".to_owned()),
                    Ok(files) => self.files = files.into(),
                    Err(status) => return Outcome::Exited(status),
                }
            }
            Event::Bytes(bytes) => {
                if self.partial_line.add(&bytes, F::NAME, context) == Wants::Nothing {
                    return Outcome::Exited(1);
                }
                if F::BY_LINES && !bytes.contains(&b'\n') {
                    return Outcome::Running;
                }
                let ready = self.take_ready_input();
                if ready.is_empty() {
                    return Outcome::Running;
                }

                match self.feed(&ready, context) {
                    Wants::MoreInput => return Outcome::Running,
                    Wants::NextInput => self.filter.end_input(context),
                    Wants::Nothing => return self.finish(context),
                }
                self.partial_line = BufferedInput::default();
            }
            Event::EndOfInput => {
                let last_line = std::mem::take(&mut self.partial_line).bytes.0;
                if !last_line.is_empty() && self.feed(&last_line, context) == Wants::Nothing {
                    return self.finish(context);
                }
                self.filter.end_input(context);
            }
            Event::Interrupt => return Outcome::Exited(INTERRUPTED),
            Event::Line(_)
            | Event::Time
            | Event::ChildrenExited(_)
            | Event::File(_)
            | Event::Job(_) => {
                return Outcome::Running;
            }
        }
        self.read_files(context)
    }
}

impl<F: Filter> FilterProgram<F> {
    /// Removes and returns the buffered input. If the filter needs whole lines, an incomplete last
    /// line stays in the buffer.
    fn take_ready_input(&mut self) -> Vec<u8> {
        let buffer = &mut self.partial_line.bytes.0;
        let end = if F::BY_LINES {
            let last_newline = buffer.iter().rposition(|byte| *byte == b'\n');
            last_newline.map_or(0, |index| index + 1)
        } else {
            buffer.len()
        };
        let remainder = buffer.split_off(end);
        std::mem::replace(buffer, remainder)
    }

    fn feed(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if self.filter.decodes_input() && !self.has_reported_encoding {
            self.has_reported_encoding = context.report_invalid_utf_8(F::NAME, bytes);
        }
        self.filter.process(bytes, context)
    }

    /// Processes the remaining operands, then finishes the program. Pauses at any operand that has
    /// to be read as a stream, such as standard input.
    fn read_files(&mut self, context: &mut ProgramContext) -> Outcome {
        while let Some(file) = self.files.pop_front() {
            if F::REJECTS_OWN_OUTPUT {
                context.report_reading_output(&file);
            }
            if file == "-" {
                self.filter.start_input(None, context);
                return Outcome::Running;
            }
            if file == "/dev/stdin" {
                self.filter.start_input(Some(&file), context);
                return Outcome::Running;
            }
            if self.filter.handle_operand(&file) {
                continue;
            }
            if context.is_random_device(&file) {
                context.streams.input = Source::Pipe(context.pipes.open_random());
                self.filter.start_input(Some(&file), context);
                return Outcome::Running;
            }

            let bytes = match context.consume(&file) {
                Ok(bytes) => bytes,
                Err(error) => {
                    self.report_read_error(&file, error, context);
                    continue;
                }
            };
            self.filter.start_input(Some(&file), context);
            if !bytes.is_empty() && self.feed(&bytes, context) == Wants::Nothing {
                return self.finish(context);
            }
            self.filter.end_input(context);
        }
        self.finish(context)
    }

    fn report_read_error(&mut self, file: &str, error: FileError, context: &mut ProgramContext) {
        let was_opened = F::OPENS_DIRECTORIES && error == FileError::IsADirectory;
        if was_opened {
            self.filter.start_input(Some(file), context);
        }

        let (message, status) = self.filter.read_error(file, error);
        if !message.is_empty() {
            if F::FLUSHES_ON_ERROR {
                context.flush();
            }
            context.write_error(&format!("{}: {message}\n", F::NAME));
        }
        self.error_status = status;
        self.filter.skip_input();

        if was_opened {
            self.filter.end_input(context);
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> Outcome {
        let status = self.filter.finish(context);
        if self.error_status == 0 {
            Outcome::Exited(status)
        } else {
            Outcome::Exited(self.error_status)
        }
    }
}
