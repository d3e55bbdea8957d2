//! `cmp`: the first byte in which two files differ.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, parse, value},
        pair::Pair,
        wording,
    },
};

/// Exit status of everything that goes wrong.
const TROUBLE: i32 = 2;

/// `cmp`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Cmp {
    is_silent: bool,
    lists: bool,
    /// Bytes that are compared.
    limit: Option<usize>,
    pair: Pair,
}

impl Filter for Cmp {
    const NAME: &'static str = "cmp";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('s', "silent"),
            flag('l', "verbose"),
            value('n', "bytes"),
        ];
        let mut options =
            parse(Self::NAME, arguments, &known, "bi", context).map_err(|_| TROUBLE)?;
        self.is_silent = options.has('s');
        self.lists = options.has('l');
        self.limit = options.get('n').and_then(|limit| limit.parse().ok());
        if options.operands.len() == 1 {
            options.operands.push("-".to_owned());
        }
        if let Err(wrong) = Pair::files(Self::NAME, &options.operands, context) {
            context.error_line(&format!(
                "cmp: {wrong}\ncmp: Try 'cmp --help' for more information."
            ));
            return Err(TROUBLE);
        }
        Ok(options.operands)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.pair.begin(file);
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.pair.take(bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let Some([(one, first), (other, second)]) = self.pair.both() else {
            return TROUBLE;
        };
        let limited = |bytes: &'_ [u8]| {
            self.limit
                .map_or(bytes.len(), |limit| limit.min(bytes.len()))
        };
        let (first, second) = (&first[..limited(first)], &second[..limited(second)]);
        let mut different = (0..first.len().min(second.len()))
            .filter(|index| first[*index] != second[*index])
            .peekable();
        let shorter = match first.len().cmp(&second.len()) {
            std::cmp::Ordering::Less => Some(one),
            std::cmp::Ordering::Equal => None,
            std::cmp::Ordering::Greater => Some(other),
        };
        let is_different = different.peek().is_some();
        if !is_different && shorter.is_none() {
            self.pair.report_equal(context);
            return 0;
        }
        if self.is_silent {
            return 1;
        }
        if self.lists {
            let width = first.len().max(second.len()).to_string().len();
            let row = |index: usize| {
                format!(
                    "{:>width$} {:>3o} {:>3o}\n",
                    index + 1,
                    first[index],
                    second[index]
                )
            };
            context.print(&different.map(row).collect::<String>());
        } else if let Some(index) = different.next() {
            let line = first[..index].iter().filter(|byte| **byte == b'\n').count() + 1;
            context.line(&format!(
                "{one} {other} differ: byte {}, line {line}",
                index + 1
            ));
            return 1;
        }
        if let Some(shorter) = shorter {
            context.error_line(&format!("cmp: EOF on {shorter}"));
        }
        1
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        let words = if self.is_silent {
            String::new()
        } else {
            format!("{file}: {}", wording::linux(error))
        };
        (words, TROUBLE)
    }
}
