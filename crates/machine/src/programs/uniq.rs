//! `uniq`: lines that differ from the one before.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, streams::Sink},
    support::{
        filter::{Filter, Wants},
        options::{flag, parse, value},
        wording,
    },
};

/// `uniq`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Uniq {
    counts: bool,
    ignores_case: bool,
    /// Only lines that are there several times, or only once.
    only_repeated: bool,
    only_single: bool,
    /// Fields and characters that are not compared, and the number of those that are.
    skipped: (usize, usize),
    compared: Option<usize>,
    output: Option<Sink>,
    /// The last line, and how often it was there.
    line: Bytes,
    count: usize,
}

impl Filter for Uniq {
    const NAME: &'static str = "uniq";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('c', "count"),
            flag('d', "repeated"),
            flag('u', "unique"),
            flag('i', "ignore-case"),
            value('f', "skip-fields"),
            value('s', "skip-chars"),
            value('w', "check-chars"),
        ];
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "Dz all-repeated zero-terminated",
            context,
        )?;
        self.counts = options.has('c');
        self.only_repeated = options.has('d');
        self.only_single = options.has('u');
        self.ignores_case = options.has('i');
        let number = |letter, what: &str| match options.get(letter).map(str::parse::<usize>) {
            None => Ok(None),
            Some(Ok(number)) => Ok(Some(number)),
            Some(Err(_)) => Err(format!(
                "{}: invalid number of {what}",
                options.get(letter).unwrap_or_default()
            )),
        };
        let numbers = || {
            let skipped = (
                number('f', "fields to skip")?,
                number('s', "bytes to skip")?,
            );
            Ok((skipped, number('w', "bytes to compare")?))
        };
        let result = match &options.operands[..] {
            [_, _, other, ..] => Err(format!(
                "extra operand ‘{other}’\nTry 'uniq --help' for more information."
            )),
            _ => numbers(),
        };
        match result {
            Ok((skipped, compared)) => {
                self.skipped = (skipped.0.unwrap_or(0), skipped.1.unwrap_or(0));
                self.compared = compared;
            }
            Err(wrong) => {
                context.error_line(&format!("uniq: {wrong}"));
                return Err(1);
            }
        }
        if let Some(file) = options.operands.get(1) {
            match context.open(file, false) {
                Ok(sink) => self.output = Some(sink),
                Err(error) => {
                    context.error_line(&format!("uniq: {file}: {}", wording::linux(error)));
                    return Err(1);
                }
            }
        }
        Ok(options.operands.into_iter().take(1).collect())
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut output = Vec::new();
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.count == 0 || self.key(&self.line.0) != self.key(line) {
                self.print(&mut output);
                self.line = Bytes(line.to_vec());
                self.count = 0;
            }
            self.count += 1;
        }
        self.write(&output, context);
        Wants::More
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let mut output = Vec::new();
        self.print(&mut output);
        self.write(&output, context);
        0
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        let words = match error {
            FileError::IsAFolder => format!("error reading ‘{file}’"),
            _ => format!("{file}: {}", wording::linux(error)),
        };
        (words, 1)
    }
}

impl Uniq {
    /// Returns the part of a line that is compared.
    fn key(&self, line: &[u8]) -> Vec<u8> {
        let mut rest = line;
        for _ in 0..self.skipped.0 {
            rest = rest.trim_ascii_start();
            let end = rest
                .iter()
                .position(u8::is_ascii_whitespace)
                .unwrap_or(rest.len());
            rest = &rest[end..];
        }
        let rest = rest.get(self.skipped.1..).unwrap_or_default();
        let key = &rest[..self.compared.unwrap_or(rest.len()).min(rest.len())];
        if self.ignores_case {
            key.to_ascii_lowercase()
        } else {
            key.to_vec()
        }
    }

    /// Adds the last line to the output, if it belongs there.
    fn print(&self, output: &mut Vec<u8>) {
        let is_left_out =
            self.only_repeated && self.count == 1 || self.only_single && self.count > 1;
        if self.count == 0 || is_left_out {
            return;
        }
        if self.counts {
            output.extend(format!("{:>7} ", self.count).bytes());
        }
        output.extend(&self.line.0);
        output.push(b'\n');
    }

    fn write(&self, output: &[u8], context: &mut ProgramContext) {
        match &self.output {
            Some(sink) => context.write_to(sink, output),
            None => context.write(output),
        }
    }
}
