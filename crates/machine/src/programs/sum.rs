//! `sha256sum` and `md5sum`: compute and verify checksums.

use dojo_base::{bytes::to_hex, event::ToolEvent};
use md5::Md5;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    kernel::context::ProgramContext,
    support::{
        filter::{BufferedInput, Filter, Wants},
        options::{flag, parse},
        wording,
    },
};

const MD5_BITS: usize = 128;

/// The `md5sum` program if `BITS` is 128, and `sha256sum` if it's 256.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sum<const BITS: usize> {
    /// Whether the input is a list of checksums to verify (`-c`).
    checks: bool,
    /// Whether to omit the `OK` line for files that match (`--quiet`).
    is_quiet: bool,
    /// Whether to report the result only through the exit status (`--status`).
    is_silent: bool,
    /// The character printed before each file name: `*` in binary mode, or a space in text mode.
    #[serde(rename = "mark")]
    mode_indicator: char,
    /// The current input file's name, or `-` for standard input.
    file: String,
    #[serde(rename = "kept")]
    buffer: BufferedInput,
    has_failed: bool,
}

impl<const BITS: usize> Filter for Sum<BITS> {
    const NAME: &'static str = if BITS == MD5_BITS {
        "md5sum"
    } else {
        "sha256sum"
    };
    const BUFFERS_OUTPUT: bool = false;
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('b', "binary"),
            flag('c', "check"),
            flag('t', "text"),
            flag('q', "quiet").long_only(),
            flag('s', "status").long_only(),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.checks = options.has('c');
        self.is_quiet = options.has('q');
        self.is_silent = options.has('s');
        self.mode_indicator = if options.has('b') { '*' } else { ' ' };
        Ok(options.operands)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("-").to_owned();
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer.add(bytes, Self::NAME, context)
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let input = std::mem::take(&mut self.buffer.bytes.0);
        if self.checks {
            self.check(&String::from_utf8_lossy(&input), context);
        } else {
            let digest = Self::hex_digest(&input);
            context.print_line(&format!("{digest} {}{}", self.mode_indicator, self.file));
            context
                .console
                .report(ToolEvent::ChecksumComputed { digest });
        }
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.has_failed || self.buffer.has_failed)
    }
}

impl<const BITS: usize> Sum<BITS> {
    fn hex_digest(bytes: &[u8]) -> String {
        if BITS == MD5_BITS {
            to_hex(&Md5::digest(bytes))
        } else {
            to_hex(&Sha256::digest(bytes))
        }
    }

    /// Splits a line of a checksum list into its digest and file name. Returns `None` if the line
    /// is malformed.
    fn parse_line(line: &str) -> Option<(&str, &str)> {
        let (digest, rest) = line.trim_start_matches('\\').split_once(' ')?;
        let file = rest.strip_prefix([' ', '*'])?;
        let is_valid =
            digest.len() == BITS / 4 && digest.bytes().all(|digit| digit.is_ascii_hexdigit());
        is_valid.then_some((digest, file))
    }

    fn check(&mut self, list: &str, context: &mut ProgramContext) {
        let name = Self::NAME;
        let mut listed = 0;
        let mut mismatched = 0;
        let mut unreadable = 0;
        for (expected, file) in list.lines().filter_map(Self::parse_line) {
            listed += 1;
            let verdict = match context.read(file) {
                Ok(bytes) if Self::hex_digest(bytes).eq_ignore_ascii_case(expected) => {
                    let digest = expected.to_ascii_lowercase();
                    context
                        .console
                        .report(ToolEvent::ChecksumMatched { digest });
                    "OK"
                }
                Ok(_) => {
                    mismatched += 1;
                    "FAILED"
                }
                Err(error) => {
                    context.print_error_line(&format!(
                        "{name}: {file}: {}",
                        wording::linux_error(error)
                    ));
                    unreadable += 1;
                    "FAILED open or read"
                }
            };
            let is_suppressed = self.is_silent || (self.is_quiet && verdict == "OK");
            if !is_suppressed {
                context.print_line(&format!("{file}: {verdict}"));
            }
        }
        self.has_failed |= listed == 0 || mismatched + unreadable > 0;

        if listed == 0 {
            let algorithm = if BITS == MD5_BITS { "MD5" } else { "SHA256" };
            let file = if self.file == "-" {
                "standard input"
            } else {
                &self.file
            };
            context.print_error_line(&format!(
                "{name}: {file}: no properly formatted {algorithm} checksum lines found"
            ));
        }
        if unreadable > 0 && !self.is_silent {
            let files = if unreadable == 1 {
                "listed file"
            } else {
                "listed files"
            };
            context.print_error_line(&format!(
                "{name}: WARNING: {unreadable} {files} could not be read"
            ));
        }
        if mismatched > 0 && !self.is_silent {
            let checksums = if mismatched == 1 {
                "computed checksum"
            } else {
                "computed checksums"
            };
            context.print_error_line(&format!(
                "{name}: WARNING: {mismatched} {checksums} did NOT match"
            ));
        }
    }
}
