//! `head`: prints the first lines or bytes of each input.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{
        context::ProgramContext,
        run::DIRECT_READ_SIZE,
        streams::{PipeRole, Source},
    },
    support::{
        filter::{BufferedInput, Filter, Wants},
        head_tail::HeadTailRange,
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Head {
    #[serde(rename = "extent")]
    range: HeadTailRange,
    /// The number of lines or bytes left to print from the current input.
    #[serde(rename = "left")]
    remaining: usize,
    /// The input read so far. It's buffered only for a negative count ("all but the last N").
    #[serde(rename = "kept")]
    buffer: BufferedInput,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_reading_stdin: bool,
}

impl Filter for Head {
    const NAME: &'static str = "head";
    // Process bytes as they arrive, so that `head -c` can finish even if no newline ever comes.
    const BY_LINES: bool = false;
    const OPENS_DIRECTORIES: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let (range, options) = HeadTailRange::parse(Self::NAME, arguments, &[], context)?;
        self.range = range;
        let reads_only_stdin = options.operands.is_empty() || options.operands == ["-"];
        // With nothing to print, `head` doesn't wait for input.
        if self.range.count == 0 && self.range.sign != Some('-') && reads_only_stdin {
            self.range.print_header(None, context);
            return Err(0);
        }
        Ok(options.operands)
    }

    fn start_input(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        self.range.print_header(file, context);
        self.remaining = self.range.count;
        self.is_reading_stdin = file.is_none();
    }

    fn read_size(&self, _unread: &[u8]) -> usize {
        DIRECT_READ_SIZE
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        if self.range.sign == Some('-') {
            return self.buffer.add(bytes, Self::NAME, context);
        }

        let (part, rest) = bytes.split_at(self.range.head_end(self.remaining, bytes));
        context.write(part);
        // The next command gets the rest, unless `head` had to read past it in a real pipe.
        if let Source::Pipe(pipe) = context.streams.input
            && self.is_reading_stdin
            && (self.range.is_bytes || context.pipes.role(pipe) == Some(PipeRole::File))
        {
            context.pipes.put_back(pipe, rest);
        }
        self.remaining -= if self.range.is_bytes {
            part.len()
        } else {
            part.iter().filter(|byte| **byte == b'\n').count()
        };
        if self.remaining == 0 {
            Wants::NextInput
        } else {
            Wants::MoreInput
        }
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let input = std::mem::take(&mut self.buffer).bytes.0;
        context.write(&input[..self.range.tail_start(&input)]);
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.buffer.has_failed)
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        (wording::read_error(file, error), 1)
    }
}
