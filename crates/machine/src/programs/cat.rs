//! `cat`: concatenates files or standard input to standard output (`docs/reference/host.md` §5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, streams::PIPE_CAPACITY},
    support::{
        filter::{Filter, Wants},
        options::{flag, parse},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cat {
    numbers_all: bool,
    #[serde(rename = "numbers_text")]
    numbers_nonblank: bool,
    /// Whether to collapse each run of empty lines into one (`-s`).
    #[serde(rename = "joins_empty")]
    squeezes_blank: bool,
    shows_ends: bool,
    shows_tabs: bool,
    #[serde(rename = "shows_controls")]
    shows_nonprinting: bool,
    /// The most recently printed line number, when lines are being numbered.
    #[serde(rename = "number")]
    line_number: usize,
    /// Whether the input so far ends partway through a line.
    #[serde(rename = "is_within_line")]
    is_mid_line: bool,
    #[serde(rename = "is_behind_empty")]
    last_line_was_empty: bool,
}

impl Filter for Cat {
    const NAME: &'static str = "cat";
    const BUFFERS_OUTPUT: bool = false;
    const REJECTS_OWN_OUTPUT: bool = true;
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('A', "show-all"),
            flag('b', "number-nonblank"),
            flag('e', ""),
            flag('E', "show-ends"),
            flag('n', "number"),
            flag('s', "squeeze-blank"),
            flag('t', ""),
            flag('T', "show-tabs"),
            flag('u', ""),
            flag('v', "show-nonprinting"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;

        let has_any = |letters: &str| letters.chars().any(|letter| options.has(letter));
        self.numbers_nonblank = has_any("b");
        self.numbers_all = has_any("n") && !self.numbers_nonblank;
        self.squeezes_blank = has_any("s");
        self.shows_ends = has_any("AeE");
        self.shows_tabs = has_any("AtT");
        self.shows_nonprinting = has_any("Aetv");
        Ok(options.operands)
    }

    fn read_size(&self, _unread: &[u8]) -> usize {
        PIPE_CAPACITY
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        // Without options, the input is copied unchanged.
        if *self == Self::default() {
            context.write(bytes);
            return Wants::MoreInput;
        }

        let mut output = Vec::with_capacity(bytes.len() * 2);
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.format_line(line, &mut output);
        }
        context.write(&output);
        Wants::MoreInput
    }
}

impl Cat {
    /// Appends a complete or partial line to `output`, formatted according to the options.
    fn format_line(&mut self, line: &[u8], output: &mut Vec<u8>) {
        let has_newline = line.ends_with(b"\n");
        let text = line.strip_suffix(b"\n").unwrap_or(line);

        let starts_line = !self.is_mid_line;
        self.is_mid_line = !has_newline;
        if starts_line {
            let is_empty = text.is_empty();
            if self.squeezes_blank && is_empty && self.last_line_was_empty {
                return;
            }
            self.last_line_was_empty = is_empty;
            if self.numbers_all || (self.numbers_nonblank && !is_empty) {
                self.line_number += 1;
                output.extend(format!("{:>6}\t", self.line_number).bytes());
            }
        }

        for byte in text {
            self.format_byte(*byte, output);
        }
        if has_newline {
            output.extend(if self.shows_ends { &b"$\n"[..] } else { b"\n" });
        }
    }

    /// Appends `byte` to `output`. Depending on the options, tabs and nonprinting characters are
    /// shown in `^` and `M-` notation.
    fn format_byte(&self, byte: u8, output: &mut Vec<u8>) {
        match byte {
            b'\t' if self.shows_tabs => push_escaped(byte, output),
            b'\t' => output.push(byte),
            _ if self.shows_nonprinting => push_escaped(byte, output),
            _ => output.push(byte),
        }
    }
}

/// Appends `byte` to `output`, using `^` for a control character and `M-` for a non-ASCII byte.
fn push_escaped(byte: u8, output: &mut Vec<u8>) {
    match byte {
        128.. => {
            output.extend(b"M-");
            push_escaped(byte - 128, output);
        }
        127 => output.extend(b"^?"),
        0..32 => output.extend([b'^', byte + b'@']),
        _ => output.push(byte),
    }
}
