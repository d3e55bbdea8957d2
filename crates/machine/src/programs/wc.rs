//! `wc`: counts lines, words, characters, and bytes.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, streams::Source},
    support::{
        filter::{Filter, Wants},
        options::{flag, parse},
    },
};

/// The option letter for each count, in output order. The arrays in [`Wc`] use the same order.
const COUNT_OPTIONS: [char; 5] = ['l', 'w', 'm', 'c', 'L'];

/// The index of the longest-line length (`-L`) in the count arrays. In the totals row, this column
/// is the maximum across inputs, not the sum.
const LONGEST_LINE_INDEX: usize = 4;

/// The column width to use when the size of the input isn't known in advance.
const DEFAULT_WIDTH: usize = 7;

const TAB_WIDTH: usize = 8;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Wc {
    /// Which counts to print, with one flag for each entry in `COUNT_OPTIONS`.
    #[serde(rename = "shown")]
    selected: [bool; 5],
    #[serde(rename = "width")]
    column_width: usize,
    /// The file name to print after the current input's counts.
    file: Option<String>,
    counts: [usize; 5],
    total: [usize; 5],
    #[serde(rename = "inputs")]
    operand_count: usize,
}

impl Filter for Wc {
    const NAME: &'static str = "wc";
    const BUFFERS_OUTPUT: bool = false;
    const OPENS_DIRECTORIES: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('l', "lines"),
            flag('w', "words"),
            flag('m', "chars"),
            flag('c', "bytes"),
            flag('L', "max-line-length"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.selected = COUNT_OPTIONS.map(|letter| options.has(letter));
        if self.selected == [false; 5] {
            self.selected = COUNT_OPTIONS.map(|letter| matches!(letter, 'l' | 'w' | 'c'));
        }

        self.operand_count = options.operands.len();
        let selected_count = self.selected.iter().filter(|selected| **selected).count();
        self.column_width = if self.operand_count < 2 && selected_count == 1 {
            1
        } else {
            column_width(&options.operands, context)
        };
        Ok(options.operands)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file
            .map(str::to_owned)
            .or_else(|| (self.operand_count > 0).then(|| "-".to_owned()));
        self.counts = [0; 5];
    }

    fn process(&mut self, bytes: &[u8], _context: &mut ProgramContext) -> Wants {
        let text = String::from_utf8_lossy(bytes);
        let counts = [
            bytes.iter().filter(|byte| **byte == b'\n').count(),
            text.split_ascii_whitespace().count(),
            text.chars().count(),
            bytes.len(),
            text.lines().map(display_width).max().unwrap_or(0),
        ];
        accumulate(&mut self.counts, counts);
        Wants::MoreInput
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let file = self.file.take();
        self.print(self.counts, file.as_deref(), context);
        accumulate(&mut self.total, self.counts);
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.operand_count > 1 {
            self.print(self.total, Some("total"), context);
        }
        0
    }
}

impl Wc {
    fn print(&self, counts: [usize; 5], name: Option<&str>, context: &mut ProgramContext) {
        let width = self.column_width;
        let mut cells = Vec::new();
        for (count, is_selected) in counts.into_iter().zip(self.selected) {
            if is_selected {
                cells.push(format!("{count:>width$}"));
            }
        }
        cells.extend(name.map(str::to_owned));
        context.print_line(&cells.join(" "));
    }
}

fn accumulate(totals: &mut [usize; 5], counts: [usize; 5]) {
    for (index, (total, count)) in totals.iter_mut().zip(counts).enumerate() {
        if index == LONGEST_LINE_INDEX {
            *total = count.max(*total);
        } else {
            *total += count;
        }
    }
}

/// Returns the width of each count column: the number of digits in the total input size. That's
/// wide enough for any byte, word, or line count. Falls back to [`DEFAULT_WIDTH`] if any input
/// isn't a regular file.
fn column_width(files: &[String], context: &ProgramContext) -> usize {
    let file_size = |file: &String| {
        if file == "-" {
            return None;
        }
        match context.files().find(&context.resolve(file), &context.user) {
            Ok(entry) if entry.is_directory() => None,
            Ok(entry) => Some(entry.size()),
            Err(_) => Some(0),
        }
    };
    let total_size = match (files, context.streams.input) {
        // The shell implements `< file` as a closed pipe that holds the whole file, so the pipe's
        // length is the file's size.
        ([], Source::Pipe(pipe))
            if context.input_is_closed(pipe) && !context.pipes.is_pipeline(pipe) =>
        {
            Some(context.pipes.unread(pipe).len() as u64)
        }
        ([], _) => None,
        _ => files.iter().map(file_size).sum(),
    };
    total_size.map_or(DEFAULT_WIDTH, |size| size.to_string().len())
}

/// Returns the number of terminal columns that `line` occupies once its tabs are expanded.
fn display_width(line: &str) -> usize {
    line.chars().fold(0, |column, character| {
        if character == '\t' {
            (column / TAB_WIDTH + 1) * TAB_WIDTH
        } else {
            column + 1
        }
    })
}
