//! What `head` and `tail` have in common: how much of each input is meant, and the titles of several inputs.

use serde::{Deserialize, Serialize};

use super::options::{Opt, Options, flag, parse, value};
use crate::kernel::context::ProgramContext;

/// How much of an input is meant, and from which end it counts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct HeadTailRange {
    /// Bytes and not lines.
    pub is_bytes: bool,
    /// The number.
    pub count: usize,
    /// The sign that was written before it: `-` or `+`.
    pub sign: Option<char>,
    /// Each input has a title.
    has_titles: bool,
    has_title_before: bool,
}

impl HeadTailRange {
    /// Reads the arguments of a program, which has some options of its own. Returns the rest of them, too.
    ///
    /// # Errors
    /// The exit status, after the program has said what is wrong.
    pub fn read(
        program: &str,
        arguments: &[String],
        own: &[Opt],
        others: &str,
        context: &mut ProgramContext,
    ) -> Result<(Self, Options), i32> {
        let shared = [
            value('n', "lines"),
            value('c', "bytes"),
            flag('q', "quiet"),
            flag('v', "verbose"),
        ];
        let known = [&shared, own].concat();
        // The old form of the first argument: `-20`.
        let old = arguments
            .first()
            .and_then(|first| first.strip_prefix('-'))
            .filter(|digits| is_number(digits));
        let (old, rest) = old.map_or((None, arguments), |digits| {
            (Some(digits.to_owned()), &arguments[1..])
        });
        let options = parse(program, rest, &known, others, context)?;
        let given = options
            .given
            .iter()
            .rfind(|(letter, _)| matches!(letter, 'n' | 'c'));
        let (letter, written) = given
            .cloned()
            .unwrap_or(('n', old.unwrap_or_else(|| "10".to_owned())));
        let (sign, digits) = match written.chars().next() {
            Some(sign @ ('-' | '+')) => (Some(sign), &written[1..]),
            _ => (None, &*written),
        };
        let Some(count) = count(digits) else {
            let unit = if letter == 'c' { "bytes" } else { "lines" };
            context.error_line(&format!("{program}: {digits}: invalid number of {unit}"));
            return Err(1);
        };
        let titled = options
            .given
            .iter()
            .rfind(|(letter, _)| matches!(letter, 'q' | 'v'));
        let has_titles = titled.map_or(options.operands.len() > 1, |(letter, _)| *letter == 'v');
        Ok((
            Self {
                is_bytes: letter == 'c',
                count,
                sign,
                has_titles,
                has_title_before: false,
            },
            options,
        ))
    }

    /// Prints the title of an input, where there are titles.
    pub fn begin(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        if self.has_titles {
            let space = if std::mem::replace(&mut self.has_title_before, true) {
                "\n"
            } else {
                ""
            };
            context.line(&format!(
                "{space}==> {} <==",
                file.unwrap_or("standard input")
            ));
        }
    }

    /// Returns where the last lines or bytes begin.
    pub fn last(&self, bytes: &[u8]) -> usize {
        if self.is_bytes {
            return bytes.len().saturating_sub(self.count);
        }
        let lines = bytes.split_inclusive(|byte| *byte == b'\n');
        lines
            .rev()
            .take(self.count)
            .fold(bytes.len(), |start, line| start - line.len())
    }

    /// Returns where the first `count` lines or bytes end.
    pub fn first(&self, count: usize, bytes: &[u8]) -> usize {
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

/// Reads a number with a unit: `20`, `2K`, `1MB`.
fn count(written: &str) -> Option<usize> {
    let digits = written.trim_end_matches(|letter: char| !letter.is_ascii_digit());
    let unit = match &written[digits.len()..] {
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
    // A number that is too large is as good as any that is larger than the input.
    is_number(digits).then(|| {
        digits
            .parse::<usize>()
            .unwrap_or(usize::MAX)
            .saturating_mul(unit)
    })
}
