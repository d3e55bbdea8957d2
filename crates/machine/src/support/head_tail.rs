//! Option parsing and `==> file <==` headers, shared by `head` and `tail`.

use serde::{Deserialize, Serialize};

use super::options::{Opt, Options, flag, parse, value};
use crate::kernel::context::ProgramContext;

/// How much of each input `head` or `tail` prints, and whether it prints headers.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct HeadTailRange {
    /// Whether `count` is in bytes (`-c`) instead of lines (`-n`).
    pub is_bytes: bool,
    pub count: usize,
    /// The count's `-` or `+` prefix, if any. It can switch which end of the input the count is
    /// measured from, as in `head -n -5` or `tail -n +5`.
    pub sign: Option<char>,
    #[serde(rename = "has_titles")]
    prints_headers: bool,
    /// Whether a header has already been printed. Later headers are preceded by a blank line.
    #[serde(rename = "has_title_before")]
    has_printed_header: bool,
}

impl HeadTailRange {
    /// Parses the options common to `head` and `tail`, plus the program-specific options in
    /// `extra`. Returns the range of input to print and all the parsed arguments.
    ///
    /// # Errors
    /// Prints a message and returns the exit status if the arguments are invalid.
    pub(crate) fn parse(
        program: &str,
        arguments: &[String],
        extra: &[Opt],
        context: &mut ProgramContext,
    ) -> Result<(Self, Options), i32> {
        let shared = [
            value('n', "lines"),
            value('c', "bytes"),
            flag('q', "quiet"),
            flag('v', "verbose"),
        ];
        let supported = [&shared, extra].concat();

        // The first argument can be a line count in the obsolete form `-20`.
        let obsolete_count = arguments
            .first()
            .and_then(|first| first.strip_prefix('-'))
            .filter(|digits| is_number(digits));
        let (default_count, arguments) = match obsolete_count {
            Some(digits) => (digits, &arguments[1..]),
            None => ("10", arguments),
        };
        let options = parse(program, arguments, &supported, context)?;

        let (unit_option, count_text) = options.last_of("nc").unwrap_or(('n', default_count));
        let is_bytes = unit_option == 'c';
        let (sign, digits) = match count_text.chars().next() {
            Some(sign @ ('-' | '+')) => (Some(sign), &count_text[1..]),
            _ => (None, count_text),
        };
        let Some(count) = parse_count(digits) else {
            let unit = if is_bytes { "bytes" } else { "lines" };
            context.print_error_line(&format!("{program}: {digits}: invalid number of {unit}"));
            return Err(1);
        };

        let prints_headers = match options.last_of("qv") {
            Some((letter, _)) => letter == 'v',
            None => options.operands.len() > 1,
        };
        let range = Self {
            is_bytes,
            count,
            sign,
            prints_headers,
            has_printed_header: false,
        };
        Ok((range, options))
    }

    /// Prints an input's `==> file <==` header if headers are enabled. `file` is `None` for
    /// standard input.
    pub(crate) fn print_header(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        if !self.prints_headers {
            return;
        }
        let separator = if self.has_printed_header { "\n" } else { "" };
        let name = file.unwrap_or("standard input");
        context.print_line(&format!("{separator}==> {name} <=="));
        self.has_printed_header = true;
    }

    /// Returns the byte offset where the last `self.count` lines or bytes begin.
    pub(crate) fn tail_start(&self, bytes: &[u8]) -> usize {
        if self.is_bytes {
            return bytes.len().saturating_sub(self.count);
        }
        let tail_len: usize = bytes
            .split_inclusive(|byte| *byte == b'\n')
            .rev()
            .take(self.count)
            .map(<[u8]>::len)
            .sum();
        bytes.len() - tail_len
    }

    /// Returns the offset just past the first `count` lines or bytes.
    pub(crate) fn head_end(&self, count: usize, bytes: &[u8]) -> usize {
        if self.is_bytes {
            return bytes.len().min(count);
        }
        bytes
            .split_inclusive(|byte| *byte == b'\n')
            .take(count)
            .map(<[u8]>::len)
            .sum()
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses a count with an optional size suffix, such as `20`, `2K`, or `1MB`.
fn parse_count(text: &str) -> Option<usize> {
    let digits = text.trim_end_matches(|c: char| !c.is_ascii_digit());
    let multiplier = match &text[digits.len()..] {
        "" => 1,
        "b" => 512,
        "kB" | "KB" => 1000,
        "k" | "K" | "KiB" => 1 << 10,
        "MB" => 1_000_000,
        "M" | "MiB" => 1 << 20,
        "GB" => 1_000_000_000,
        "G" | "GiB" => 1 << 30,
        _ => return None,
    };
    if !is_number(digits) {
        return None;
    }

    // Saturating is safe because any count that exceeds the input's length gives the same result.
    let count = digits.parse().unwrap_or(usize::MAX);
    Some(count.saturating_mul(multiplier))
}
