//! `uniq`: collapses or reports adjacent duplicate lines.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, streams::Sink},
    support::{
        filter::{Filter, Wants},
        options::{Options, flag, parse, value},
        wording,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Uniq {
    #[serde(rename = "counts")]
    shows_counts: bool,
    ignores_case: bool,
    only_repeated: bool,
    #[serde(rename = "only_single")]
    only_unique: bool,
    /// How much of each line to skip before comparing, as `(fields, bytes)` from `-f` and `-s`.
    skipped: (usize, usize),
    /// The maximum number of bytes to compare (`-w`).
    #[serde(rename = "compared")]
    compare_limit: Option<usize>,
    /// The output file, or `None` for standard output.
    output: Option<Sink>,
    /// The first line in the current run of duplicates.
    line: Bytes,
    /// The number of lines in the current run of duplicates, or 0 before any input.
    count: usize,
}

impl Filter for Uniq {
    const NAME: &'static str = "uniq";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('c', "count"),
            flag('d', "repeated"),
            flag('u', "unique"),
            flag('i', "ignore-case"),
            value('f', "skip-fields"),
            value('s', "skip-chars"),
            value('w', "check-chars"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        if let Err(message) = self.configure(&options) {
            context.print_error_line(&format!("uniq: {message}"));
            return Err(1);
        }

        if let Some(file) = options.operands.get(1) {
            match context.open_output(file, false) {
                Ok(sink) => self.output = Some(sink),
                Err(error) => {
                    context.print_error_line(&format!(
                        "uniq: {file}: {}",
                        wording::linux_error(error)
                    ));
                    return Err(1);
                }
            }
        }
        Ok(options.operands.into_iter().take(1).collect())
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let mut output = Vec::new();
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.count == 0 || self.comparison_key(&self.line.0) != self.comparison_key(line) {
                self.format_run(&mut output);
                self.line = Bytes(line.to_vec());
                self.count = 0;
            }
            self.count += 1;
        }
        self.write(&output, context);
        Wants::MoreInput
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let mut output = Vec::new();
        self.format_run(&mut output);
        self.write(&output, context);
        0
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let message = match error {
            FileError::IsADirectory => format!("error reading ‘{file}’"),
            _ => format!("{file}: {}", wording::linux_error(error)),
        };
        (message, 1)
    }
}

impl Uniq {
    fn configure(&mut self, options: &Options) -> Result<(), String> {
        if let Some(extra) = options.operands.get(2) {
            return Err(format!(
                "extra operand ‘{extra}’\nTry 'uniq --help' for more information."
            ));
        }

        self.shows_counts = options.has('c');
        self.only_repeated = options.has('d');
        self.only_unique = options.has('u');
        self.ignores_case = options.has('i');

        let parse_count = |letter, description: &str| {
            let Some(text) = options.get(letter) else {
                return Ok(None);
            };
            text.parse::<usize>()
                .map(Some)
                .map_err(|_| format!("{text}: invalid number of {description}"))
        };
        let skipped_fields = parse_count('f', "fields to skip")?.unwrap_or(0);
        let skipped_bytes = parse_count('s', "bytes to skip")?.unwrap_or(0);
        self.skipped = (skipped_fields, skipped_bytes);
        self.compare_limit = parse_count('w', "bytes to compare")?;
        Ok(())
    }

    /// Returns the part of `line` to compare when checking for duplicates.
    fn comparison_key(&self, line: &[u8]) -> Vec<u8> {
        let (skipped_fields, skipped_bytes) = self.skipped;
        let mut rest = line;
        for _ in 0..skipped_fields.min(line.len()) {
            rest = rest.trim_ascii_start();
            let end = rest
                .iter()
                .position(u8::is_ascii_whitespace)
                .unwrap_or(rest.len());
            rest = &rest[end..];
        }
        rest = rest.get(skipped_bytes..).unwrap_or_default();

        let key = &rest[..self.compare_limit.unwrap_or(rest.len()).min(rest.len())];
        if self.ignores_case {
            key.to_ascii_lowercase()
        } else {
            key.to_vec()
        }
    }

    /// Appends the current run of duplicates to `output` as a single line, unless `-d` or `-u`
    /// filters it out.
    fn format_run(&self, output: &mut Vec<u8>) {
        let is_excluded =
            (self.only_repeated && self.count == 1) || (self.only_unique && self.count > 1);
        if self.count == 0 || is_excluded {
            return;
        }
        if self.shows_counts {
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
