//! `wc`: counts lines, words, characters and bytes.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, streams::Source},
    support::{
        filter::{Filter, Wants},
        options::{flag, parse},
    },
};

/// The counts in the order in which they are printed, by the letters of their options.
const COUNTS: [char; 5] = ['l', 'w', 'm', 'c', 'L'];

/// `wc`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Wc {
    shown: [bool; 5],
    /// Columns of each number.
    width: usize,
    file: Option<String>,
    counts: [usize; 5],
    total: [usize; 5],
    /// Inputs that were named.
    inputs: usize,
}

impl Filter for Wc {
    const NAME: &'static str = "wc";
    const OPENS_FOLDERS: bool = true;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('l', "lines"),
            flag('w', "words"),
            flag('m', "chars"),
            flag('c', "bytes"),
            flag('L', "max-line-length"),
        ];
        let options = parse(Self::NAME, arguments, &known, "", context)?;
        self.shown = COUNTS.map(|letter| options.has(letter));
        if self.shown == [false; 5] {
            self.shown = [true, true, false, true, false];
        }
        self.inputs = options.operands.len();
        let is_single = self.inputs < 2 && self.shown.iter().filter(|shown| **shown).count() == 1;
        self.width = if is_single {
            1
        } else {
            width(&options.operands, context)
        };
        Ok(options.operands)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file
            .map(str::to_owned)
            .or_else(|| (self.inputs > 0).then(|| "-".to_owned()));
        self.counts = [0; 5];
    }

    fn take(&mut self, bytes: &[u8], _context: &mut ProgramContext) -> Wants {
        let text = String::from_utf8_lossy(bytes);
        let found = [
            bytes.iter().filter(|byte| **byte == b'\n').count(),
            text.split_ascii_whitespace().count(),
            text.chars().count(),
            bytes.len(),
        ];
        self.counts
            .iter_mut()
            .zip(found)
            .for_each(|(count, found)| *count += found);
        self.counts[4] = text.lines().map(columns).fold(self.counts[4], usize::max);
        Wants::More
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let file = self.file.take();
        self.print(self.counts, file.as_deref(), context);
        for (index, count) in self.counts.into_iter().enumerate() {
            let total = &mut self.total[index];
            *total = if index == 4 {
                count.max(*total)
            } else {
                *total + count
            };
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        if self.inputs > 1 {
            self.print(self.total, Some("total"), context);
        }
        0
    }
}

impl Wc {
    fn print(&self, counts: [usize; 5], name: Option<&str>, context: &mut ProgramContext) {
        let shown = counts
            .iter()
            .zip(self.shown)
            .filter(|(_, is_shown)| *is_shown);
        let numbers = shown.map(|(count, _)| format!("{count:>width$}", width = self.width));
        context.line(
            &numbers
                .chain(name.map(str::to_owned))
                .collect::<Vec<_>>()
                .join(" "),
        );
    }
}

/// Returns the columns of the largest number that the sizes of the files allow; seven where one is no file.
fn width(files: &[String], context: &ProgramContext) -> usize {
    let size_of = |file: &String| match file.as_str() {
        "-" => None,
        file => match context.files().find(&context.resolve(file), &context.user) {
            Ok(entry) if entry.is_folder() => None,
            Ok(entry) => Some(entry.size()),
            Err(_) => Some(0),
        },
    };
    let size = match (files, context.streams.input) {
        // A pipe to which nobody writes is a file.
        ([], Source::Pipe(pipe)) if context.input_is_closed(pipe) => {
            Some(context.pipes.unread(pipe).len() as u64)
        }
        ([], _) => None,
        _ => files.iter().map(size_of).sum(),
    };
    size.map_or(7, |size| size.to_string().len())
}

/// Returns how many columns of a terminal a line takes.
fn columns(line: &str) -> usize {
    line.chars().fold(0, |column, character| {
        if character == '\t' {
            column / 8 * 8 + 8
        } else {
            column + 1
        }
    })
}
