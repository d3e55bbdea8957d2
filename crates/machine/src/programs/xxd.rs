//! `xxd`: converts bytes to a hex dump and back.

use dojo_base::bytes::{from_hex, to_hex};
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        wording,
    },
};

const EXIT_INPUT_ERROR: i32 = 2;
const EXIT_OUTPUT_ERROR: i32 = 3;

/// The maximum number of bytes per line (`-c`). The limit doesn't apply with `-p` or `-r`.
const MAX_COLUMNS: usize = 256;

const DEFAULT_COLUMNS: usize = 16;
const DEFAULT_PLAIN_COLUMNS: usize = 30;
const DEFAULT_GROUP_SIZE: usize = 2;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Xxd {
    /// Whether the dump has only hex digits, without offsets or text (`-p`).
    is_plain: bool,
    /// Whether to convert a dump back to bytes (`-r`).
    reverts: bool,
    #[serde(rename = "is_upper")]
    is_uppercase: bool,
    /// The number of bytes per line (`-c`).
    columns: Option<usize>,
    /// The number of bytes in each space-separated group of hex digits (`-g`).
    #[serde(rename = "group")]
    group_size: Option<usize>,
    /// The offset of the first byte to dump (`-s`).
    start: usize,
    /// The maximum number of bytes to dump (`-l`).
    length: Option<usize>,
    #[serde(rename = "output")]
    output_file: Option<String>,
    #[serde(rename = "kept")]
    buffer: BufferedInput,
}

impl Filter for Xxd {
    const NAME: &'static str = "xxd";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let mut files = Vec::new();
        let mut rest = arguments.iter();
        while let Some(argument) = rest.next() {
            // An option's value is either attached, as in `-c8`, or in the next argument.
            let mut number = || match argument.get(2..)? {
                "" => parse_number(rest.next()?),
                attached => parse_number(attached),
            };
            match argument.as_str() {
                "-" => files.push("-".to_owned()),
                "-p" | "-ps" | "-plain" | "-postscript" => self.is_plain = true,
                "-r" | "-revert" => self.reverts = true,
                "-u" => self.is_uppercase = true,
                option if option.starts_with("-c") => self.columns = number(),
                option if option.starts_with("-g") => self.group_size = number(),
                option if option.starts_with("-l") => self.length = number(),
                option if option.starts_with("-s") => self.start = number().unwrap_or(0),
                option if option.starts_with('-') => {
                    return Err(context.report_unsupported(&format!("xxd {option}")));
                }
                file => files.push(file.to_owned()),
            }
        }

        if !self.is_plain
            && !self.reverts
            && self.columns.is_some_and(|columns| columns > MAX_COLUMNS)
        {
            context.print_error_line(&format!(
                "xxd: invalid number of columns (max. {MAX_COLUMNS})."
            ));
            return Err(1);
        }
        self.output_file = files.get(1).cloned();
        files.truncate(1);
        Ok(files)
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let limit = if self.reverts { None } else { self.length };
        self.buffer
            .add_up_to((self.start, limit), bytes, Self::NAME, context)
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let input = std::mem::take(&mut self.buffer.bytes.0);
        let output = if self.reverts {
            self.revert(&String::from_utf8_lossy(&input))
        } else if self.is_plain {
            self.plain_dump(self.select(&input)).into_bytes()
        } else {
            self.dump(self.select(&input)).into_bytes()
        };

        let Some(file) = &self.output_file else {
            context.write(&output);
            return;
        };
        match context.open_output(file, false) {
            Ok(sink) => context.write_to(&sink, &output),
            Err(error) => {
                context.print_error_line(&format!("xxd: {file}: {}", wording::linux_error(error)));
                self.buffer.has_failed = true;
            }
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        if self.buffer.has_failed {
            EXIT_OUTPUT_ERROR
        } else {
            0
        }
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        match error {
            FileError::IsADirectory => (wording::linux_error(error).to_owned(), EXIT_INPUT_ERROR),
            _ => (
                format!("{file}: {}", wording::linux_error(error)),
                EXIT_INPUT_ERROR,
            ),
        }
    }
}

impl Xxd {
    /// Returns the part of the input that `-s` and `-l` select.
    fn select<'a>(&self, bytes: &'a [u8]) -> &'a [u8] {
        let bytes = bytes.get(self.start..).unwrap_or_default();
        &bytes[..self.length.unwrap_or(bytes.len()).min(bytes.len())]
    }

    fn hex(&self, bytes: &[u8]) -> String {
        let digits = to_hex(bytes);
        if self.is_uppercase {
            digits.to_ascii_uppercase()
        } else {
            digits
        }
    }

    fn plain_dump(&self, bytes: &[u8]) -> String {
        let columns = self.columns.unwrap_or(DEFAULT_PLAIN_COLUMNS).max(1);
        bytes
            .chunks(columns)
            .map(|line| self.hex(line) + "\n")
            .collect()
    }

    fn dump(&self, bytes: &[u8]) -> String {
        let columns = self.columns.unwrap_or(DEFAULT_COLUMNS).max(1);
        let group_size = self
            .group_size
            .unwrap_or(DEFAULT_GROUP_SIZE)
            .clamp(1, columns);
        let width = columns * 2 + columns.div_ceil(group_size);

        let row = |(index, line): (usize, &[u8])| {
            let digits: String = line
                .chunks(group_size)
                .map(|group| self.hex(group) + " ")
                .collect();
            let text: String = line.iter().map(|byte| printable_or_dot(*byte)).collect();
            format!(
                "{:08x}: {digits:<width$} {text}\n",
                self.start + index * columns
            )
        };
        bytes.chunks(columns).enumerate().map(row).collect()
    }

    /// Converts a hex dump back into bytes (`-r`), ignoring the offset and text columns.
    fn revert(&self, dump: &str) -> Vec<u8> {
        let mut digits = if self.is_plain {
            dump.to_owned()
        } else {
            dump.lines()
                .filter_map(|line| line.split_once(": "))
                .map(|(_, row)| row.split("  ").next().unwrap_or_default())
                .collect()
        };
        digits.retain(|character| character.is_ascii_hexdigit());

        // Each byte takes two hex digits, so drop a leftover digit at the end.
        digits.truncate(digits.len() / 2 * 2);
        from_hex(&digits).unwrap_or_default()
    }
}

fn parse_number(text: &str) -> Option<usize> {
    match text.strip_prefix("0x") {
        Some(digits) => usize::from_str_radix(digits, 16).ok(),
        None => text.parse().ok(),
    }
}

fn printable_or_dot(byte: u8) -> char {
    if matches!(byte, b' '..=b'~') {
        char::from(byte)
    } else {
        '.'
    }
}
