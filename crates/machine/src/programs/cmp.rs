//! `cmp`: compares two files byte by byte.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, parse, value},
        pair::InputPair,
        wording,
    },
};

/// The exit status for errors. Status 1 is reserved for files that differ.
const EXIT_ERROR: i32 = 2;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cmp {
    is_silent: bool,
    /// Whether to list every differing byte instead of only the first (`-l`).
    #[serde(rename = "lists")]
    lists_all: bool,
    /// The maximum number of bytes to compare (`-n`).
    limit: Option<usize>,
    pair: InputPair,
}

impl Filter for Cmp {
    const NAME: &'static str = "cmp";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('s', "silent"),
            flag('l', "verbose"),
            value('n', "bytes"),
        ];
        let mut options =
            parse(Self::NAME, arguments, &supported, context).map_err(|_| EXIT_ERROR)?;
        self.is_silent = options.has('s');
        self.lists_all = options.has('l');
        self.limit = options.get('n').and_then(|limit| limit.parse().ok());

        if options.operands.len() == 1 {
            options.operands.push("-".to_owned());
        }
        if let Err(message) = InputPair::files(Self::NAME, &options.operands, context) {
            context.print_error_line(&format!(
                "cmp: {message}\ncmp: Try 'cmp --help' for more information."
            ));
            return Err(EXIT_ERROR);
        }
        Ok(options.operands)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.pair.start_input(file);
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.pair.append(bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let Some([(first_name, first), (second_name, second)]) = self.pair.contents() else {
            return EXIT_ERROR;
        };
        let limit = self.limit.unwrap_or(usize::MAX);
        let first = &first[..first.len().min(limit)];
        let second = &second[..second.len().min(limit)];

        let mut differences = (0..first.len().min(second.len()))
            .filter(|index| first[*index] != second[*index])
            .peekable();
        let shorter = match first.len().cmp(&second.len()) {
            Ordering::Less => Some(first_name),
            Ordering::Equal => None,
            Ordering::Greater => Some(second_name),
        };
        if differences.peek().is_none() && shorter.is_none() {
            self.pair.report_equal(context);
            return 0;
        }
        if self.is_silent {
            return 1;
        }

        if self.lists_all {
            let width = first.len().max(second.len()).to_string().len();
            let row = |index: usize| {
                format!(
                    "{:>width$} {:>3o} {:>3o}\n",
                    index + 1,
                    first[index],
                    second[index]
                )
            };
            context.print(&differences.map(row).collect::<String>());
        } else if let Some(index) = differences.next() {
            let line = first[..index].iter().filter(|byte| **byte == b'\n').count() + 1;
            context.print_line(&format!(
                "{first_name} {second_name} differ: byte {}, line {line}",
                index + 1
            ));
            return 1;
        }
        if let Some(shorter) = shorter {
            context.print_error_line(&format!("cmp: EOF on {shorter}"));
        }
        1
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let message = if self.is_silent {
            String::new()
        } else {
            format!("{file}: {}", wording::linux_error(error))
        };
        (message, EXIT_ERROR)
    }
}
