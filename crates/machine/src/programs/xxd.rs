//! `xxd`: bytes in hexadecimal digits, and back.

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

/// Exit status of a file that cannot be read.
const TROUBLE: i32 = 2;

/// Bytes of a line at most.
const COLUMNS_MAX: usize = 256;

/// `xxd`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Xxd {
    /// Only digits.
    is_plain: bool,
    reverts: bool,
    is_upper: bool,
    columns: Option<usize>,
    group: Option<usize>,
    start: usize,
    length: Option<usize>,
    output: Option<String>,
    kept: BufferedInput,
}

impl Filter for Xxd {
    const NAME: &'static str = "xxd";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let (mut files, mut rest) = (Vec::new(), arguments.iter());
        while let Some(argument) = rest.next() {
            let mut number = |letters: usize| {
                let written = if argument.len() > letters {
                    argument.get(letters..)
                } else {
                    rest.next().map(String::as_str)
                };
                let written = written.unwrap_or_default();
                let hex = written.strip_prefix("0x");
                hex.map_or_else(
                    || written.parse().ok(),
                    |digits| usize::from_str_radix(digits, 16).ok(),
                )
            };
            match argument.as_str() {
                "-" => files.push("-".to_owned()),
                "-p" | "-ps" | "-plain" | "-postscript" => self.is_plain = true,
                "-r" | "-revert" => self.reverts = true,
                "-u" => self.is_upper = true,
                option if option.starts_with("-c") => self.columns = number(2),
                option if option.starts_with("-g") => self.group = number(2),
                option if option.starts_with("-l") => self.length = number(2),
                option if option.starts_with("-s") => self.start = number(2).unwrap_or(0),
                option if option.starts_with('-') => {
                    return Err(context.report_unsupported(&format!("xxd {option}")));
                }
                file => files.push(file.to_owned()),
            }
        }
        if !self.is_plain
            && !self.reverts
            && self.columns.is_some_and(|columns| columns > COLUMNS_MAX)
        {
            context.error_line(&format!(
                "xxd: invalid number of columns (max. {COLUMNS_MAX})."
            ));
            return Err(1);
        }
        self.output = files.get(1).cloned();
        files.truncate(1);
        Ok(files)
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept.add_up_to(
            (self.start, self.length.filter(|_| !self.reverts)),
            bytes,
            Self::NAME,
            context,
        )
    }

    fn end(&mut self, context: &mut ProgramContext) {
        let kept = std::mem::take(&mut self.kept.bytes.0);
        let shown = match (self.reverts, self.is_plain) {
            (true, _) => self.revert(&String::from_utf8_lossy(&kept)),
            (false, true) => self.digits(self.part(&kept)).into_bytes(),
            (false, false) => self.dump(self.part(&kept)).into_bytes(),
        };
        let Some(file) = &self.output else {
            return context.write(&shown);
        };
        match context.open(file, false) {
            Ok(sink) => context.write_to(&sink, &shown),
            Err(error) => {
                context.error_line(&format!("xxd: {file}: {}", wording::linux(error)));
                self.kept.has_failed = true;
            }
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        if self.kept.has_failed { 3 } else { 0 }
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        match error {
            FileError::IsAFolder => (wording::linux(error).to_owned(), TROUBLE),
            _ => (format!("{file}: {}", wording::linux(error)), TROUBLE),
        }
    }
}

impl Xxd {
    /// Returns the bytes that are meant.
    fn part<'a>(&self, bytes: &'a [u8]) -> &'a [u8] {
        let bytes = bytes.get(self.start..).unwrap_or_default();
        &bytes[..self.length.unwrap_or(bytes.len()).min(bytes.len())]
    }

    fn hex(&self, bytes: &[u8]) -> String {
        let digits = to_hex(bytes);
        if self.is_upper {
            digits.to_ascii_uppercase()
        } else {
            digits
        }
    }

    fn digits(&self, bytes: &[u8]) -> String {
        let columns = self.columns.unwrap_or(30).max(1);
        bytes
            .chunks(columns)
            .map(|line| self.hex(line) + "\n")
            .collect()
    }

    fn dump(&self, bytes: &[u8]) -> String {
        let columns = self.columns.unwrap_or(16).max(1);
        let group = self.group.unwrap_or(2).clamp(1, columns);
        let width = columns * 2 + columns.div_ceil(group);
        let row = |(index, line): (usize, &[u8])| {
            let digits: String = line
                .chunks(group)
                .map(|group| self.hex(group) + " ")
                .collect();
            let text: String = line.iter().map(|byte| shown(*byte)).collect();
            format!(
                "{:08x}: {digits:<width$} {text}\n",
                self.start + index * columns
            )
        };
        bytes.chunks(columns).enumerate().map(row).collect()
    }

    /// Returns the bytes that digits stand for. In a dump they are between the place and the text.
    fn revert(&self, text: &str) -> Vec<u8> {
        let digits = |line: &str| {
            line.chars()
                .filter(char::is_ascii_hexdigit)
                .collect::<String>()
        };
        let written: String = match self.is_plain {
            true => digits(text),
            false => {
                let rows = text.lines().filter_map(|line| line.split_once(": "));
                rows.map(|(_, row)| digits(row.split("  ").next().unwrap_or_default()))
                    .collect()
            }
        };
        from_hex(&written[..written.len() / 2 * 2]).unwrap_or_default()
    }
}

fn shown(byte: u8) -> char {
    if matches!(byte, b' '..=b'~') {
        char::from(byte)
    } else {
        '.'
    }
}
