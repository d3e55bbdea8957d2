//! `tail`: prints the last lines or bytes of each input.
//!
//! With `-f`, it keeps running and checks the files for new data each time the user presses Enter.
//! It doesn't poll on a timer, because an emulated machine has no background process that writes to
//! files.

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{
        context::ProgramContext,
        run::{Interactive, Run, View},
        streams::Sink,
    },
    support::{
        filter::{BufferedInput, Filter, FilterProgram, Wants},
        head_tail::HeadTailRange,
        options::{flag, value},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tail {
    #[serde(rename = "reads")]
    reader: FilterProgram<TailFilter>,
    /// Whether the initial output is done and the program is now watching for new data.
    #[serde(rename = "follows")]
    is_following: bool,
}

/// The first phase of `tail`, which prints the end of each input before `-f` starts following.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct TailFilter {
    #[serde(rename = "extent")]
    range: HeadTailRange,
    #[serde(rename = "kept")]
    buffer: BufferedInput,
    /// Whether `-f` or `-F` was given along with at least one operand.
    #[serde(rename = "follows")]
    should_follow: bool,
    /// The files for `-f` to follow, as `(name, byte offset to resume reading from)` pairs.
    files: Vec<(String, usize)>,
}

const PIPED_FOLLOW_NOTICE: &str = "In this lab, output from tail -f can reach other commands earlier \
    or later than on a real machine. Press Enter to check for new lines, or Ctrl-C to stop.";

impl Interactive for Tail {
    fn waiting(&self, view: View) -> Waiting {
        if self.is_following {
            Waiting::Keyboard(Prompt::answer(""))
        } else {
            self.reader.waiting(view)
        }
    }
}

impl Run for Tail {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        if self.is_following && matches!(event, Event::Line(_)) {
            self.reader.filter.print_appended(context);
            return Outcome::Running;
        }

        let outcome = self.reader.handle(event, context);
        let filter = &self.reader.filter;
        if self.is_following || !filter.should_follow || outcome == Outcome::Running {
            return outcome;
        }
        if filter.files.is_empty() {
            context.print_error_line("tail: no files remaining");
            return outcome;
        }
        if matches!(context.streams.output, Sink::Pipe(_)) {
            context.console.notice_once(PIPED_FOLLOW_NOTICE);
        }
        self.is_following = true;
        Outcome::Running
    }
}

impl Filter for TailFilter {
    const NAME: &'static str = "tail";
    const BUFFERS_OUTPUT: bool = false;
    const OPENS_DIRECTORIES: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let extra_options = [
            flag('f', "follow"),
            flag('F', ""),
            flag('r', "retry").long_only(),
            value('s', "sleep-interval"),
        ];
        let (range, options) =
            HeadTailRange::parse(Self::NAME, arguments, &extra_options, context)?;
        self.range = range;
        self.should_follow = (options.has('f') || options.has('F')) && !options.operands.is_empty();
        Ok(options.operands)
    }

    fn start_input(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        self.range.print_header(file, context);
        self.files.extend(file.map(|file| (file.to_owned(), 0)));
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer.add(bytes, Self::NAME, context)
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let input = std::mem::take(&mut self.buffer).bytes.0;
        let start = if self.range.sign == Some('+') {
            // `+N` starts at line or byte N, counting from 1.
            self.range
                .head_end(self.range.count.saturating_sub(1), &input)
        } else {
            self.range.tail_start(&input)
        };
        context.write(&input[start..]);
        if let Some((_, offset)) = self.files.last_mut() {
            *offset = input.len();
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.buffer.has_failed)
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        (wording::read_error(file, error), 1)
    }
}

impl TailFilter {
    /// Prints the data that was appended to each file since the last read.
    fn print_appended(&mut self, context: &mut ProgramContext) {
        for (file, offset) in &mut self.files {
            let contents = context.read(file).unwrap_or_default();
            let appended = contents.get(*offset..).unwrap_or_default().to_vec();
            if !appended.is_empty() {
                self.range.print_header(Some(file), context);
                context.write(&appended);
                *offset += appended.len();
            }
        }
    }
}
